//! A proxy delivers calls after their retries, across many lost connections. The simulated server has no `CLIENT`.

use ponos_sim::case::Case;
use ponos_sim::fault::{Climate, Fault};
use ponos_sim::run::run;
use ponos_sim::topology::Topology;
use ponos_test_support::Chance;

const TWO_MINUTES: u64 = 120_000;
/// So long before the end of the faults, the last one begins: its calls have arrived by then.
const LAST_HOLD_MS: u64 = 20_000;

/// Plays all kinds of writes to maps, streams, atomic steps and pools, and returns the invariants that are broken.
fn broken_by_late_calls(topology: Topology, seed: u64) -> Vec<(&'static str, String)> {
    let mut case = Case::on(topology, seed, TWO_MINUTES, Climate::Rough);
    // Failovers and moves of slots stay.
    case.faults.retain(|(_, fault)| matches!(fault, Fault::Failover(_) | Fault::Move(..)));
    let mut chance = Chance::new(seed);
    for step in case.steps.iter().step_by(12).filter(|step| step.at + LAST_HOLD_MS < case.active) {
        let lines = *chance.pick(&[1, 1, 2, 3, 7]);
        let time = *chance.pick(&[20, 300, 2_000, 8_000]);
        case.faults.push((step.at, Fault::Hold { client: step.client, lines, time }));
    }
    run(&case).broken
}

#[test]
fn nothing_is_applied_twice_on_one_server() {
    for seed in 1..=6 {
        assert_eq!(broken_by_late_calls(Topology::Single, seed), [], "seed {seed}");
    }
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn nothing_is_applied_twice_while_primaries_change_and_slots_move() {
    for topology in [Topology::Single, Topology::Sentinel, Topology::Cluster] {
        for seed in 7..=16 {
            assert_eq!(broken_by_late_calls(topology, seed), [], "{topology:?}, seed {seed}");
        }
    }
}
