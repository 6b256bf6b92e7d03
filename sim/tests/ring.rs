//! Rings of peers through faults: no promise breaks. `tools/test/sim.sh ring` runs many more of them.

use ponos_sim::ring::case::Case;
use ponos_sim::ring::command::SEEDS;
use ponos_sim::ring::fault::Fault;
use ponos_sim::ring::run::{Report, Story, run};

const TEN_MINUTES: u64 = 600_000;

/// Rings in which wrong changes show that few others notice: those of tools/test/mutants/mutants.toml. If the simulation changes, others do.
const REGRESSIONS: [u64; 9] = [1, 2, 3, 7, 8, 12, 18, 26, 1_258];

/// A ring whose peers reach their memory limit.
const FULL_PEERS: u64 = 21;

/// Runs cases on both cores.
fn run_all(seeds: impl Iterator<Item = u64> + Clone + Send) -> Vec<(u64, Report)> {
    let part = |first: usize| {
        let seeds = seeds.clone().skip(first).step_by(2);
        move || {
            seeds.map(|seed| (seed, run(&Case::new(seed, TEN_MINUTES), Story::default()))).collect::<Vec<_>>()
        }
    };
    std::thread::scope(|scope| {
        let parts = [scope.spawn(part(0)), scope.spawn(part(1))];
        parts.into_iter().flat_map(|part| part.join().expect("a part of the seeds")).collect()
    })
}

#[test]
fn whatever_happens_to_a_ring_no_promise_breaks() {
    let mut reached = std::collections::BTreeMap::new();
    for (seed, report) in run_all((1..10).chain([FULL_PEERS])) {
        assert!(
            report.broken.is_empty(),
            "tools/test/sim.sh ring --shrink --seed {seed}: {:#?}",
            report.broken
        );
        let probes = &report.history.probes;
        let measured = [
            ("acks", probes.acks.len() as u64),
            ("differences", probes.differences.len() as u64),
            ("age of hints", probes.oldest_hint.0),
        ];
        for (what, times) in report.history.reached.into_iter().chain(measured) {
            *reached.entry(what).or_insert(0) += times;
        }
    }
    // A simulation in which nothing goes wrong shows nothing.
    for (what, least) in [
        ("done", 25_000),
        ("refused", 250),
        ("unknown", 10),
        ("lost memory", 5),
        ("left", 12),
        ("leave timed out", 1),
        ("full", 100),
        ("acks", 1_000),
        ("applied", 25_000),
        ("not applied", 250),
        ("gaps", 10),
        ("differences", 100),
        ("age of hints", 10_000),
    ] {
        assert!(reached.get(what).is_some_and(|times| *times >= least), "{what}: {reached:?}");
    }
}

#[test]
fn no_promise_breaks_where_mistakes_show() {
    for (seed, report) in run_all(REGRESSIONS.into_iter()) {
        assert!(
            report.broken.is_empty(),
            "tools/test/sim.sh ring --shrink --seed {seed}: {:#?}",
            report.broken
        );
    }
}

#[test]
fn a_peer_that_wakes_to_old_heartbeats_begins_no_ring_with_their_time() {
    let faults = vec![
        (500, Fault::Loss(50, 3_000)),
        (2_923, Fault::Pause(2, 90_000)),
        (56_046, Fault::Split(vec![2, 3, 4], 90_000)),
    ];
    let report = run(&Case { faults, active: 101_250, ..Case::new(107, 600_000) }, Story::default());
    assert!(report.broken.is_empty(), "{:#?}", report.broken);
}

#[test]
fn a_seed_repeats_its_run() {
    let story = |seed| format!("{:?}", run(&Case::new(seed, 120_000), Story::default()).history);
    assert!(story(5) == story(5));
    assert!(story(5) != story(6));
}

#[test]
fn a_thousand_of_the_default_seeds_have_five_to_nine_peers() {
    let large = (1..=SEEDS).filter(|seed| (5..=9).contains(&Case::new(*seed, TEN_MINUTES).seats)).count();
    assert!(large >= 1_000, "{large}");
}

/// These seeds have members without a common relay, peers without relays, and proposers without a majority.
#[test]
#[ignore = "make ci-long: it is slow"]
fn partial_splits_settle() {
    for seed in [1, 5, 6, 10, 19, 21] {
        let report = run(&Case::with_partial_splits(seed, TEN_MINUTES), Story::default());
        assert!(report.broken.is_empty(), "seed {seed}: {:#?}", report.broken);
    }
}
