//! Runs without faults, and with one kind of them, in which nothing is broken.
//!
//! `tools/test/sim.sh` runs many more, with all kinds of faults.

use ponos_sim::case::{Act, Case, Errand, Step};
use ponos_sim::fault::{Climate, Fault, Trouble, Which};
use ponos_sim::net::{Door, Weather};
use ponos_sim::run::run;

const TWO_MINUTES: u64 = 120_000;

/// No new line can be made.
const SHUT: Weather = Weather { delay: (0, 2), rate: 0, torn: 0, door: Door::Shut };

#[test]
fn nothing_breaks_while_all_goes_well() {
    let (mut calls, mut commands) = (0, 0);
    for seed in 1..=5 {
        let case = Case { faults: Vec::new(), ..Case::new(seed, TWO_MINUTES, Climate::Rough) };
        let report = run(&case);
        assert!(report.broken.is_empty(), "seed {seed}: {:#?}", report.broken);
        calls += report.calls;
        commands += report.commands;
    }
    assert!(calls > 500 && commands > 5_000, "{calls} calls and {commands} commands are next to nothing");
}

/// Clients and workers come and go, and some die.
#[test]
fn nothing_breaks_in_memory() {
    for seed in 1..=6 {
        let report = run(&Case::new(seed, 2 * TWO_MINUTES, Climate::Embedded));
        assert!(report.broken.is_empty(), "seed {seed}: {:#?}", report.broken);
    }
}

/// Leases, delays, lives of keys and generations go by elapsed time, whatever the server's clock says meanwhile.
#[test]
fn a_clock_that_jumps_by_an_hour_breaks_nothing() {
    const HOUR: i64 = 3_600_000;
    for (seed, first) in (11..).zip([HOUR, -HOUR]) {
        let faults = vec![(10_000, Fault::Clock(first)), (75_000, Fault::Clock(-first))];
        let report = run(&Case { faults, ..Case::new(seed, TWO_MINUTES, Climate::Rough) });
        assert!(report.broken.is_empty(), "seed {seed}: {:#?}", report.broken);
    }
}

/// The tasks of a pool run, whatever becomes of messages, lines, workers and writes.
#[test]
fn a_pool_goes_on_after_lost_messages_refused_writes_and_cuts() {
    let faults = vec![
        (15_000, Fault::Trouble(Trouble::Mute, 10_000)),
        (35_000, Fault::Trouble(Trouble::ReadOnly, 8_000)),
        (50_000, Fault::Cut(0, Which::All)),
        (60_000, Fault::Trouble(Trouble::Full, 3_000)),
        (70_000, Fault::Restart(0)),
        (80_000, Fault::Trouble(Trouble::Mute, 20_000)),
    ];
    for seed in 21..=24 {
        let report = run(&Case { faults: faults.clone(), ..Case::new(seed, TWO_MINUTES, Climate::Rough) });
        assert!(report.broken.is_empty(), "seed {seed}: {:#?}", report.broken);
    }
}

/// Replies with claims are lost, and workers lose their leases in the middle of tasks.
#[test]
fn a_worker_that_is_cut_off_loses_and_doubles_nothing() {
    for seed in 31..=33 {
        let mut case = Case::new(seed, 60_000, Climate::Rough);
        let tasks = case.steps.iter_mut().filter(|step| step.id.is_multiple_of(3));
        tasks.for_each(|step| step.act = Act::Task(Errand::Long));
        let lost =
            |step: &Step| (step.at + 3, Fault::Break { client: 0, which: Which::All, up: false, bytes: 0 });
        case.faults = case.steps.iter().step_by(9).map(lost).collect();
        case.faults.extend([5_000, 20_000].map(|at| (at, Fault::Weather(1, SHUT, 9_000))));
        case.faults.extend([5_000, 20_000].map(|at| (at, Fault::Cut(1, Which::All))));
        let report = run(&case);
        assert!(report.broken.is_empty(), "seed {seed}: {:#?}", report.broken);
    }
}
