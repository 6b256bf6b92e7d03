//! Rings with disks, and wall clocks that are set by hours. `tools/test/sim.sh ring --disks` runs many more of them.

use std::collections::BTreeMap;

use ponos_sim::ring::case::{Case, case};
use ponos_sim::ring::fault::{DiskFault, Fault, HOUR_MS};
use ponos_sim::ring::history::Call;
use ponos_sim::ring::run::{Report, Story, run};

const THEN: u64 = 20_000;

fn play(case: &Case) -> Report {
    let report = run(case, Story::default());
    assert!(report.broken.is_empty(), "seed {}: {:#?}", case.seed, report.broken);
    report
}

fn on_disks(seats: usize, faults: &[(u64, Fault)]) -> Case {
    Case { disks_from: Some(0), ..case(seats, 0, 3, faults) }
}

fn succeeded_after(report: &Report, time: u64) -> usize {
    let has_succeeded = |call: &&Call| call.began > time && call.seen().is_some();
    report.history.calls.iter().filter(has_succeeded).count()
}

#[test]
fn no_promise_breaks_through_power_cuts_and_bad_disks() {
    let mut reached = BTreeMap::new();
    for seed in 1..=24 {
        for (what, times) in play(&Case::with_disks(seed, 300_000)).history.reached {
            *reached.entry(what).or_insert(0) += times;
        }
    }
    for what in [
        "blackouts",
        "restarts",
        "compactions",
        "clock steps",
        "full disks",
        "damaged disks",
        "unmounted disks",
    ] {
        assert!(reached.get(what).is_some_and(|times| *times >= 3), "{what}: {reached:?}");
    }
}

#[test]
fn durations_hold_when_all_wall_clocks_are_set_by_hours() {
    for hours in [-5, 5] {
        let faults = [0, 1, 2].map(|seat| (THEN, Fault::Clock(seat, hours * HOUR_MS.cast_signed())));
        assert!(succeeded_after(&play(&case(3, 0, 3, &faults)), THEN) > 1_000);
    }
}

#[test]
fn one_wrong_clock_does_not_set_the_time_after_a_power_cut() {
    for hours in [-5, 5] {
        let cut = Fault::PowerCut(vec![0, 1, 2, 3, 4], 8_000);
        let faults = [(THEN, cut), (THEN, Fault::Clock(1, hours * HOUR_MS.cast_signed()))];
        assert!(succeeded_after(&play(&on_disks(5, &faults)), THEN) > 1_000);
    }
}

#[test]
fn a_running_ring_gains_disks_one_peer_at_a_time() {
    let cut = THEN + 40_000;
    let faults = [(THEN, Fault::Roll(500)), (cut, Fault::PowerCut(vec![0, 1, 2], 1_000))];
    let report = play(&Case { disks_from: Some(THEN), ..case(3, 0, 3, &faults) });
    assert_eq!(report.history.reached.get("restarts"), Some(&3));
    assert!(succeeded_after(&report, cut) > 1_000);
}

#[test]
fn peers_without_their_disks_take_no_seats_that_the_ring_needs() {
    let unmounted = [0, 1].map(|seat| (THEN, Fault::Disk(seat, DiskFault::Unmounted(40_000))));
    let reached = play(&on_disks(5, &unmounted)).history.reached;
    assert_eq!([reached.get("unmounted disks"), reached.get("replaced disks")], [Some(&2), None]);
}

#[test]
fn an_old_disk_and_a_second_process_on_a_copy_are_noticed() {
    let faults = [
        (THEN, Fault::Disk(0, DiskFault::Backup)),
        (THEN + 10_000, Fault::Disk(1, DiskFault::Copied)),
        (THEN + 30_000, Fault::Disk(0, DiskFault::Restored)),
    ];
    let reached = play(&Case { keeps: false, ..on_disks(3, &faults) }).history.reached;
    assert_eq!(["copied disks", "old disks", "stale"].map(|what| reached.get(what)), [Some(&1); 3]);
}

#[test]
fn a_slow_disk_removes_no_member() {
    let report = play(&on_disks(3, &[(THEN, Fault::Disk(0, DiskFault::Slow(3_000, 50_000)))]));
    assert_eq!(report.history.views.len(), 1);
}
