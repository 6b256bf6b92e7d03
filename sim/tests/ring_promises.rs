//! What a ring promises when one thing happens to it, while clients work all the time.

use std::ops::Range;

use ponos::model::ring::commands::stateful::Mode;
use ponos::model::ring::message::Loss;
use ponos::model::ring::peer::Rules;
use ponos_sim::ring::case::{Applications, Beginning, Case, case};
use ponos_sim::ring::fault::Fault;
use ponos_sim::ring::history::{Act, BOUND, Call, Way};
use ponos_sim::ring::mail::Heard;
use ponos_sim::ring::mixed::CALLS_PER_KEY;
use ponos_sim::ring::run::{Report, Story, run};

/// When the thing happens.
const THEN: u64 = 20_000;

fn play(case: &Case) -> Report {
    let report = run(case, Story::default());
    assert!(report.broken.is_empty(), "{:#?}", report.broken);
    assert!(report.history.calls.len() > 1_000);
    report
}

/// How long a change may take that depends on what is there: several of one key wait for each other.
const CHANGED: u64 = BOUND;

/// The calls that failed, or took longer than so many milliseconds. A change may end without knowing whether it was made, if others have
/// written the key since.
fn late(report: &Report, most: u64) -> Vec<&Call> {
    let is_late = |call: &&Call| {
        let time = call.ended.map(|ended| ended - call.began);
        let (fails, most) =
            if call.act.is_change() { (false, CHANGED) } else { (call.seen().is_none(), most) };
        fails || time.is_none_or(|time| time > most)
    };
    report.history.calls.iter().filter(is_late).collect()
}

/// The time in which all calls have to be answered: that of a message that is lost, and of another one that takes its place.
const SOON: u64 = 1_000;

#[test]
fn a_join_lets_no_call_fail() {
    for copies in 1..=3 {
        let report = play(&case(3, 2, copies, &[]));
        assert_eq!(late(&report, SOON), Vec::<&Call>::new());
    }
}

#[test]
fn who_leaves_takes_nothing_along_and_lets_no_call_fail() {
    for copies in 1..=3 {
        let report = play(&case(4, 0, copies, &[(THEN, Fault::Leave(1, 20_000))]));
        assert_eq!(report.history.reached.get("left"), Some(&1));
        assert_eq!(late(&report, SOON), Vec::<&Call>::new());
    }
}

#[test]
fn a_rolling_restart_without_memories_loses_nothing() {
    let report = play(&case(5, 0, 3, &[(THEN, Fault::Roll(2_000)), (THEN + 120_000, Fault::Loss(0, 0))]));
    assert_eq!(report.history.reached.get("left"), Some(&5));
    // The simulation also calls a peer that has just begun and has no view. A program has no handle then: it still waits for its join.
    let failed =
        late(&report, SOON).into_iter().filter(|call| call.view > 0 || call.ended != Some(call.began));
    assert_eq!(failed.collect::<Vec<_>>(), Vec::<&Call>::new());
}

/// Calls of a dead peer's own clients end with it. Those of others do not notice, if what they ask for needs no more than one owner
/// or two of three.
#[test]
fn a_killed_peer_lets_no_call_of_others_fail() {
    for copies in [2, 3] {
        let killed = case(3, 0, copies, &[(THEN, Fault::Lose(1, 10_000))]);
        let report = play(&Case { keeps: false, ..killed });
        assert_eq!(report.history.reached.get("lost memory"), Some(&1));
        let has_enough = |call: &&Call| match Way::of(call.key) {
            Way::Strict | Way::Beside => copies == 3,
            Way::Wide => call.act == Act::Get,
            Way::Loose | Way::LooseBeside => true,
        };
        let failed = late(&report, SOON).into_iter().filter(has_enough).filter(|call| call.seat != 1);
        assert_eq!(failed.collect::<Vec<_>>(), Vec::<&Call>::new());
    }
}

/// The time in which three of four calls were answered that the first two seats have taken after [`THEN`]: plain ones, and changes.
fn upper_quartiles(report: &Report) -> [u64; 2] {
    let calls = report.history.calls.iter().filter(|call| call.seat < 2 && Way::of(call.key) == Way::Strict);
    let calls = calls.filter(|call| (THEN + 2_000..THEN + 25_000).contains(&call.began));
    [false, true].map(|is_change| {
        let of_kind = calls.clone().filter(|call| call.act.is_change() == is_change);
        let mut times: Vec<u64> = of_kind.filter_map(|call| Some(call.ended? - call.began)).collect();
        times.sort_unstable();
        times[times.len() * 3 / 4]
    })
}

#[test]
fn calls_keep_their_speed_beside_an_owner_that_is_dead_frozen_slow_or_deaf() {
    const LONG: u64 = 28_000;
    let busy =
        |faults: &[(u64, Fault)]| upper_quartiles(&play(&Case { clients: 40, ..case(3, 0, 3, faults) }));
    let healthy = busy(&[(THEN, Fault::Loss(0, 0))]);
    for fault in
        [Fault::Crash(2, LONG), Fault::Pause(2, LONG), Fault::Lag(2, 150, LONG), Fault::Deaf(2, LONG)]
    {
        let times = busy(&[(THEN, fault.clone())]);
        assert!(
            times[0] <= 2 * healthy[0] && times[1] <= 3 * healthy[1],
            "{fault:?}: {times:?}, not {healthy:?}"
        );
    }
}

#[test]
fn exact_commands_do_not_wait_for_a_slow_runner() {
    let slow = case(3, 0, 3, &[(THEN, Fault::Lag(2, 400, 40_000))]);
    let history = play(&Case { applications: Applications::Faulty, clients: 4, ..slow }).history;
    let calls = history.invocations.iter().filter(|call| call.seat < 2 && call.mode == Mode::Exact);
    let calls = calls.filter(|call| (THEN + 2_000..THEN + 35_000).contains(&call.began));
    let times: Vec<u64> = calls.map(|call| call.result().expect("a result").0 - call.began).collect();
    let slow = times.iter().filter(|time| **time >= 800).count();
    assert!(slow * 10 < times.len(), "{slow} of {}", times.len());
}

#[test]
fn a_split_of_two_minutes_heals_by_itself() {
    let report =
        play(&case(3, 0, 3, &[(THEN, Fault::Split(vec![0], 120_000)), (THEN + 120_000, Fault::Loss(0, 0))]));
    let strict = |call: &&Call| Way::of(call.key) == Way::Strict && call.seat != 0;
    assert_eq!(late(&report, SOON).into_iter().filter(strict).count(), 0, "the larger part goes on");
    let during = |call: &&Call| call.began > THEN + 5_000 && call.began < THEN + 110_000;
    let own = report.history.calls.iter().filter(|call| call.seat == 0 && Way::of(call.key) == Way::Strict);
    assert!(own.filter(during).all(|call| call.seen().is_none()), "the smaller part answers nothing");
    assert!(report.history.converged < Some(15_000));
}

#[test]
fn both_parts_of_a_split_write_keys_with_several_values_and_lose_none() {
    let faults = [(THEN, Fault::Split(vec![0], 120_000)), (THEN + 120_000, Fault::Loss(0, 0))];
    let report = play(&Case { has_siblings: true, ..case(3, 0, 3, &faults) });
    let during = |call: &&Call| call.began > THEN + 5_000 && call.began < THEN + 110_000;
    let calls = report.history.calls.iter().filter(|call| Way::of(call.key) == Way::LooseBeside);
    let calls: Vec<&Call> = calls.filter(during).collect();
    assert!(calls.iter().filter(|call| call.seat == 0).count() > 20);
    assert!(calls.iter().all(|call| call.seen().is_some()), "one answer is enough");
}

/// How many calls that need a majority have failed between two times, of those that these seats have taken.
fn failed(report: &Report, seats: &[usize], times: Range<u64>) -> usize {
    let is_wanted = |call: &&Call| {
        let is_plain = Way::of(call.key) == Way::Strict && !call.act.is_change();
        is_plain && seats.contains(&call.seat) && times.contains(&call.began)
    };
    let calls: Vec<&Call> = report.history.calls.iter().filter(is_wanted).collect();
    assert!(!calls.is_empty(), "no calls of {seats:?} in {times:?}");
    calls.iter().filter(|call| call.seen().is_none()).count()
}

/// Plays a case in which some promises cannot be kept.
fn play_without(case: &Case, promises: &[&str]) -> Report {
    let mut report = run(case, Story::default());
    report.broken.retain(|(promise, _)| !promises.contains(promise));
    assert!(report.broken.is_empty(), "{:#?}", report.broken);
    report
}

/// The smaller part may have acknowledged writes that nobody else has.
#[test]
fn a_long_split_never_makes_the_larger_part_give_up_what_the_smaller_one_has() {
    const LONG: u64 = 420_000;
    let split = case(5, 0, 3, &[(THEN, Fault::Split(vec![1, 2], LONG)), (THEN + LONG, Fault::Loss(0, 0))]);
    let report = play(&Case { keeps: false, active: THEN + LONG + 20_000, ..split });
    assert!(failed(&report, &[0, 3, 4], THEN + LONG - 60_000..THEN + LONG - 5_000) > 0, "they still wait");
}

/// Nobody can tell two dead peers from two that are cut off.
#[test]
fn a_ring_waits_for_two_dead_owners_until_they_are_declared_lost() {
    let told = THEN + 90_000;
    let dead = [1, 2].map(|seat| (THEN, Fault::Wipe(seat, 300_000)));
    let case = case(5, 0, 3, &[&dead[..], &[(told, Fault::Forsake(0, vec![1, 2]))]].concat());
    let report = play(&Case { keeps: false, ..case });
    assert_eq!(report.history.probes.awaited, 2);
    assert!(failed(&report, &[0, 3, 4], told - 20_000..told - 5_000) > 0);
    assert_eq!(failed(&report, &[0, 3, 4], told + 10_000..told + 55_000), 0);
}

#[test]
fn a_ring_waits_for_two_dead_owners_until_they_are_restarted() {
    // By then the ring has removed both, one after the other.
    let back = THEN + 90_000;
    let dead = [1, 2].map(|seat| (THEN, Fault::Wipe(seat, back - THEN)));
    let case = case(5, 0, 3, &[&dead[..], &[(back, Fault::Loss(0, 0))]].concat());
    let report = play(&Case { keeps: false, ..case });
    assert!(failed(&report, &[0, 3, 4], back - 20_000..back - 5_000) > 0);
    assert_eq!(failed(&report, &[0, 1, 2, 3, 4], back + 15_000..back + 55_000), 0);
}

#[test]
fn all_peers_may_stop_in_one_order_and_come_back_with_their_memories_in_any_other() {
    for order in [[0, 1, 2, 3, 4], [4, 3, 2, 1, 0], [2, 4, 0, 3, 1]] {
        // Slowly enough that the ring removes the first ones before the last ones stop.
        let (down, back) = (|seat: usize| THEN + 35_000 * seat as u64, THEN + 200_000);
        let crash = |seat| (down(seat), Fault::Crash(seat, back + 10_000 * order[seat] - down(seat)));
        let faults: Vec<_> = (0..5).map(crash).chain([(back + 40_000, Fault::Loss(0, 0))]).collect();
        let report = play(&case(5, 0, 3, &faults));
        assert_eq!(failed(&report, &[0, 1, 2, 3, 4], back + 55_000..back + 95_000), 0, "{order:?}");
    }
}

/// As a ring that has a member of 0.4.0.
fn by_wall_clocks(case: Case) -> Case {
    Case { follows_wall: true, ..case }
}

/// What a peer with a wrong clock writes without asking others has wrong versions.
const TRUE_VERSIONS: &str = "clock skew is bounded";
/// If it is heard, its values also expire at the wrong time, which a read cannot tell from a lost write.
const NEED_CLOCKS: &[&str] = &[TRUE_VERSIONS, "lent values expire", "calls are in order"];

#[test]
fn a_peer_whose_clock_is_behind_holds_up_no_leave_and_comes_back_with_its_memory() {
    let set = THEN + 80_000;
    let faults = [
        (THEN, Fault::Clock(1, -60_000)),
        (THEN + 12_000, Fault::Leave(2, 1_000)),
        (set, Fault::Clock(1, 0)),
    ];
    let report = play_without(&by_wall_clocks(case(5, 0, 3, &faults)), NEED_CLOCKS);
    assert!(report.history.probes.ignored > 100);
    assert_eq!(report.history.reached.get("left"), Some(&1));
    assert!(report.history.probes.left < set, "it has left at {}", report.history.probes.left);
    assert_eq!(report.history.reached.get("over"), None);
    assert_eq!(failed(&report, &[1], set + 20_000..set + 55_000), 0);
}

#[test]
fn a_peer_whose_clock_has_jumped_ahead_once_joins_again() {
    for jump in [120_000, 86_400_000] {
        let faults = [(THEN, Fault::Clock(1, jump)), (THEN + 2_000, Fault::Clock(1, 0))];
        let jumps = Case { keeps: false, active: THEN + 80_000, ..case(4, 0, 3, &faults) };
        let report = play_without(&by_wall_clocks(jumps), &[TRUE_VERSIONS]);
        assert!(report.history.probes.ignored > 10);
        assert_eq!(report.history.reached.get("over"), Some(&1));
        assert_eq!(failed(&report, &[0, 1, 2, 3], THEN + 55_000..THEN + 75_000), 0);
    }
}

#[test]
fn a_peer_whose_clock_has_jumped_ahead_keeps_what_only_it_has() {
    let faults = [(THEN, Fault::Clock(1, 70_000)), (THEN + 1_000, Fault::Clock(1, 0))];
    let jumps = Case { active: THEN + 100_000, ..case(3, 0, 1, &faults) };
    let report = play_without(&by_wall_clocks(jumps), &[TRUE_VERSIONS]);
    // Nobody answers its heartbeats, so it waits for both others.
    assert_eq!((report.history.probes.awaited, report.history.reached.get("over")), (2, None));
}

#[test]
fn a_ring_goes_on_when_all_its_clocks_are_set_back() {
    let faults = [0, 1, 2].map(|seat| (THEN, Fault::Clock(seat, -3_600_000)));
    let report = play_without(&by_wall_clocks(case(3, 0, 3, &faults)), NEED_CLOCKS);
    assert_eq!(failed(&report, &[0, 1, 2], THEN..THEN + 55_000), 0);
}

#[test]
fn two_peers_go_on_when_one_comes_back_without_its_memory() {
    let mut case = case(2, 0, 2, &[(THEN, Fault::Lose(1, 2_000)), (THEN + 30_000, Fault::Lose(0, 2_000))]);
    case.keeps = false;
    let report = play(&case);
    assert_eq!(report.history.reached.get("lost memory"), Some(&2));
    assert!(report.history.calls.iter().filter(|call| call.began > THEN + 45_000).count() > 100);
    assert!(late(&report, SOON).iter().all(|call| call.began < THEN + 45_000));
}

#[test]
fn the_first_peer_finds_its_ring_again_when_it_has_lost_its_memory() {
    for pause in [100, 3_000, 60_000] {
        let lost = case(3, 0, 3, &[(THEN, Fault::Lose(0, pause)), (THEN + pause, Fault::Loss(0, 0))]);
        let report = play(&Case { keeps: false, beginning: Beginning::First, ..lost });
        assert_eq!(report.history.reached.get("lost memory"), Some(&1));
        assert_eq!(report.history.reached.get("changed rings"), None);
        let others =
            late(&report, SOON).into_iter().filter(|call| call.seat != 0 && Way::of(call.key) == Way::Strict);
        assert_eq!(others.collect::<Vec<_>>(), Vec::<&Call>::new());
    }
}

#[test]
fn two_rings_that_began_apart_become_one_and_lose_nothing() {
    let apart = case(5, 0, 3, &[(THEN, Fault::Loss(0, 0))]);
    let report = play(&Case { has_siblings: true, beginning: Beginning::Apart(THEN), ..apart });
    assert_eq!(
        report.history.reached.get("changed rings"),
        Some(&3),
        "the ring of the later seats has given up"
    );
}

/// Who says that others are lost may be wrong. Then two parts of a ring have gone on alone.
#[test]
fn members_that_were_taken_for_lost_bring_back_what_they_have() {
    let faults = [
        (THEN, Fault::Split(vec![0, 1], 90_000)),
        (THEN + 5_000, Fault::Forsake(0, vec![2, 3, 4])),
        (THEN + 90_000, Fault::Loss(0, 0)),
    ];
    let report = play(&Case { has_siblings: true, beginning: Beginning::Apart(0), ..case(5, 0, 3, &faults) });
    for part in [0..2, 2..5] {
        let own = report
            .history
            .calls
            .iter()
            .filter(|call| part.contains(&call.seat) && Way::of(call.key) == Way::Strict);
        let during = |call: &&Call| call.began > THEN + 50_000 && call.began < THEN + 85_000;
        assert!(own.filter(during).filter(|call| call.seen().is_some()).count() > 20, "{part:?} goes on");
    }
}

/// Pods of a ring with the settings that users have.
fn deployment(pods: usize, loss: Loss, faults: &[(u64, Fault)]) -> Case {
    let rules = Rules { loss, ..Rules::default() };
    Case {
        rules,
        has_registry: true,
        has_leases: loss == Loss::Registry,
        keeps: false,
        ..case(pods, 0, 3, faults)
    }
}

#[test]
fn pods_that_have_ended_are_replaced_within_ten_seconds_and_their_keys_reported() {
    for loss in [Loss::Proven, Loss::Registry] {
        let report = play(&deployment(5, loss, &[(THEN, Fault::Kill(vec![1, 2, 3], 1_000))]));
        assert_eq!(failed(&report, &[0, 1, 2, 3, 4], THEN + 10_000..THEN + 55_000), 0, "{loss:?}");
        assert!(
            (1..256).contains(&report.history.reached["lost partitions"]),
            "{:?}",
            report.history.reached
        );
    }
}

#[test]
fn a_loss_by_leaves_that_time_out_is_reported_before_a_read_misses_a_write() {
    let report = play(&deployment(5, Loss::Proven, &[(THEN, Fault::Rollout(vec![1, 2, 3], 20))]));
    assert_eq!(report.history.reached["leave timed out"], 3);
    assert!(report.history.reached["lost partitions"] > 0 && report.history.before_losses.len() > 100);
}

#[test]
fn a_rolling_update_by_kills_goes_on_when_registrations_expire_and_prove_nothing() {
    let kills = [0, 1, 2].map(|seat| (THEN + 12_000 * seat as u64, Fault::Wipe(seat, 1_000)));
    let report = play(&Case { has_leases: true, ..deployment(3, Loss::Proven, &kills) });
    assert_eq!(report.history.reached["lost partitions"], 0);
    assert_eq!(failed(&report, &[0, 1, 2], THEN + 30_000..THEN + 60_000), 0);
}

#[test]
fn a_registry_that_is_down_or_empty_removes_nobody_and_stops_nothing() {
    for loss in [Loss::Proven, Loss::Registry] {
        let faults = [
            (THEN, Fault::RegistryDown(vec![0, 1, 2], 40_000)),
            (THEN + 45_000, Fault::RegistryEmpty(40_000)),
        ];
        let report = play(&deployment(3, loss, &faults));
        assert_eq!((report.history.views.len(), failed(&report, &[0, 1, 2], THEN..THEN + 100_000)), (1, 0));
    }
}

#[test]
fn a_pod_that_is_cut_off_while_all_others_are_replaced_does_not_go_on_alone() {
    let faults = [
        (THEN, Fault::Split(vec![0], 120_000)),
        (THEN + 45_000, Fault::Wipe(1, 1_000)),
        (THEN + 60_000, Fault::Wipe(2, 1_000)),
        (THEN + 75_000, Fault::Wipe(3, 1_000)),
        (THEN + 90_000, Fault::Wipe(4, 1_000)),
        (THEN + 120_000, Fault::Loss(0, 0)),
    ];
    let report = play(&deployment(5, Loss::Proven, &faults));
    let is_own = |call: &&Call| call.seat == 0 && Way::of(call.key) == Way::Strict;
    let during = |call: &&Call| call.began > THEN + 5_000 && call.began < THEN + 110_000;
    assert!(report.history.calls.iter().filter(is_own).filter(during).all(|call| call.seen().is_none()));
    assert_eq!(report.history.reached["lost partitions"], 0);
}

#[test]
fn a_majority_that_is_cut_off_from_the_registry_stops_before_the_others_give_it_up() {
    let faults = [(THEN, Fault::Split(vec![0], 40_000)), (THEN, Fault::RegistryDown(vec![1, 2], 30_000))];
    let report = play(&deployment(3, Loss::Registry, &faults));
    let is_strict = |call: &&Call| Way::of(call.key) == Way::Strict && call.seat != 0;
    let during = |call: &&Call| call.began > THEN + 4_000 && call.began < THEN + 36_000;
    let answered =
        report.history.probes.acks.iter().map(|acks| &report.history.calls[acks.call as usize - 1]);
    assert_eq!(answered.filter(is_strict).filter(during).count(), 0, "also after it has registered again");
    assert_eq!(report.history.reached["lost partitions"], 256, "the other pod has gone on");
}

#[test]
fn with_lost_silent_both_parts_of_a_split_go_on_and_become_one_ring_again() {
    let split =
        case(5, 0, 3, &[(THEN, Fault::Split(vec![0, 1], 90_000)), (THEN + 90_000, Fault::Loss(0, 0))]);
    let report =
        play(&Case { rules: Rules { loss: Loss::Silent, ..split.rules }, has_siblings: true, ..split });
    assert_eq!(failed(&report, &[0, 1, 2, 3, 4], THEN + 40_000..THEN + 85_000), 0);
}

#[test]
fn a_rolling_restart_fails_no_command_and_loses_no_state_or_message() {
    for (founders, copies) in [(3, 3), (3, 1), (5, 2)] {
        let roll = case(founders, 1, copies, &[(THEN, Fault::Roll(500))]);
        let history = play(&Case { applications: Applications::Planned, clients: 4, ..roll }).history;
        let failed = history.invocations.iter().find(|call| call.began > THEN && call.result().is_none());
        assert!(failed.is_none(), "{failed:?}");
        let allowed = history.invocations.iter().filter(|call| call.is_allowed()).count();
        assert!(allowed > 250 && history.reached["left"] > 3, "{allowed} tokens, {:?}", history.reached);
        assert!(
            history
                .mail
                .values()
                .flat_map(|mail| &mail.heard)
                .all(|heard| !matches!(heard, Heard::Down | Heard::Gap(None)))
        );
    }
}

#[test]
fn the_death_of_a_runner_fails_no_command_of_the_others() {
    let kill = case(3, 0, 3, &[(THEN, Fault::Lose(0, 40_000))]);
    let history =
        play(&Case { applications: Applications::Faulty, keeps: false, clients: 4, ..kill }).history;
    let mut calls = history.invocations.iter().filter(|call| call.began > THEN - 1_000 && call.seat != 0);
    let late = calls.find(|call| call.result().is_none_or(|(at, _)| at > call.began + 3 * SOON));
    assert!(late.is_none(), "{late:?}");
}

#[test]
fn a_minority_runs_fast_commands_and_refuses_exact_ones_at_once() {
    let split = case(3, 0, 3, &[(THEN, Fault::Split(vec![0], 20_000))]);
    let history = play(&Case { applications: Applications::Faulty, clients: 4, ..split }).history;
    let apart = THEN + 8_000..THEN + 19_000;
    let calls: Vec<_> =
        history.invocations.iter().filter(|call| call.seat == 0 && apart.contains(&call.began)).collect();
    assert!(calls.len() > 100);
    for call in calls {
        let is_soon = call.answer.as_ref().is_some_and(|(at, _)| *at < call.began + SOON);
        assert!(is_soon && call.result().is_some() == (call.mode == Mode::Fast), "{call:?}");
    }
}

#[test]
fn an_exact_command_that_has_returned_undoes_no_later_write() {
    for seed in 0..100 {
        let mixed = Case { seed, applications: Applications::Mixed, clients: 0, ..case(3, 0, 3, &[]) };
        let report = run(&mixed, Story::default());
        assert!(report.broken.is_empty(), "seed {seed}: {:#?}", report.broken);
        assert_eq!(report.history.sequences[0].calls.len(), CALLS_PER_KEY, "seed {seed}: a call has failed");
    }
}

#[test]
fn broken_links_change_no_view_and_soon_let_no_call_fail() {
    let both_ways = |links: &[(usize, usize)]| {
        links.iter().flat_map(|&(one, other)| [(one, other), (other, one)]).collect()
    };
    let splits: [Vec<_>; 5] = [
        vec![(0, 1)],
        vec![(0, 4), (1, 4), (2, 4)],
        both_ways(&[(0, 1), (2, 3)]),
        both_ways(&[(0, 3), (0, 4), (1, 3), (1, 4)]),
        both_ways(&[(0, 2), (1, 3), (2, 4), (3, 0), (4, 1)]),
    ];
    for links in splits {
        let faults: Vec<_> =
            links.iter().map(|&(from, to)| (THEN, Fault::OneWay(from, to, 50_000))).collect();
        let report = play(&case(5, 0, 3, &faults));
        assert_eq!(report.history.views.len(), 1, "{links:?}");
        let failed = late(&report, SOON).into_iter().find(|call| call.began > THEN + 10_000);
        assert_eq!(failed, None, "{links:?}");
    }
}

#[test]
fn a_peer_joins_through_a_relay() {
    let links = vec![(4, 0), (0, 4), (1, 4), (4, 2)];
    let history = play(&case(4, 1, 3, &[(0, Fault::BrokenLinks(links, 60_000))])).history;
    assert_eq!(history.views.len(), 3);
    assert!(history.view_times[2] < THEN, "{:?}", history.view_times);
}

#[test]
fn a_peer_that_has_given_up_all_others_leaves_only_when_they_have_its_writes() {
    let healed = THEN + 60_000;
    let faults = [(THEN, Fault::Split(vec![0], healed - THEN)), (THEN + 50_000, Fault::Evict(0, 25_000))];
    let split = Case { has_siblings: true, ..case(3, 0, 1, &faults) };
    let history = play(&Case { rules: Rules { loss: Loss::Silent, ..split.rules }, ..split }).history;
    assert!(history.probes.left > healed, "it has left at {}", history.probes.left);
    assert!(!history.probes.had_overdue_writes);
}

/// The splits last longer than other hints are kept.
#[test]
fn sloppy_writes_of_a_multistore_succeed_for_every_key_on_both_sides_and_none_is_lost() {
    const SPLIT_MS: u64 = 100_000;
    for (seats, copies, apart) in
        [(5, 3, vec![0, 1]), (5, 3, vec![0]), (5, 1, vec![0, 1]), (9, 2, vec![0, 1])]
    {
        let split = case(seats, 0, copies, &[(THEN, Fault::Split(apart, SPLIT_MS))]);
        let rules = Rules { remember: 60_000, ..split.rules };
        let split = Case { rules, has_siblings: true, active: THEN + SPLIT_MS, ..split };
        // Hints of keys with a single value do expire.
        let history = play_without(&split, &["writes are kept"]).history;
        let is_wanted = |call: &&Call| Way::of(call.key) == Way::LooseBeside && call.began > THEN;
        let calls: Vec<&Call> = history.calls.iter().filter(is_wanted).collect();
        assert!(calls.iter().any(|call| call.seat == 0));
        assert!(history.probes.had_overdue_writes);
        assert_eq!(calls.iter().find(|call| call.seen().is_none()), None, "{seats} seats, {copies} copies");
    }
}

/// At first it reaches too few members to join, so the hand-over begins without it, and waits for its old memory.
#[test]
fn the_only_owner_of_a_key_is_taken_in_soon_after_a_restart() {
    let faults = [(THEN, Fault::Wipe(1, 100)), (THEN, Fault::OneWay(1, 2, 1_500))];
    let history = run(&case(3, 0, 1, &faults), Story::default()).history;
    assert_eq!(history.healed, Some(0));
    assert!(history.view_times.iter().all(|at| *at < THEN + 10_000), "{:?}", history.view_times);
}
