//! P4: the jobs of a node that dies run elsewhere after one lease, and those of a node that leaves at once.

use crate::pool::tests::world::{LEASE, LOOK, MOVING, World};

/// Runs until nothing is left of a node: its slots have living owners, and its jobs were seen to.
fn gone(world: &mut World, node: u64) -> u64 {
    let is_gone = |world: &World| {
        let slots = &world.store.table.slots;
        let others = slots
            .iter()
            .all(|slot| slot.owner().is_some_and(|owner| owner != node && world.store.members.has(owner)));
        others && world.store.orphans().count() == 0
    };
    world.run_until(9_000, is_gone).expect("no promise is broken")
}

#[test]
fn what_a_killed_node_had_runs_elsewhere_after_one_lease() {
    let mut times = Vec::new();
    for seed in 0..60 {
        let mut world = World::calm(seed, false);
        world.run_until(2_000 + seed * 7, |_| false).expect("no promise is broken");
        let node = world.kill(0);
        let evicted =
            world.run_until(9_000, |world| !world.store.members.has(node)).expect("no promise is broken");
        times.push((evicted, evicted + gone(&mut world, node)));
    }
    times.sort_unstable();
    assert!(times[30].0 <= LEASE + 100 && times[59].0 <= LEASE + 2 * LOOK, "{times:?}");
    // Then the others see it, claim its slots, see that they have them, and see to its jobs.
    assert!(times.iter().all(|(evicted, gone)| gone - evicted <= 5 * LOOK), "{times:?}");
}

#[test]
fn what_a_leaving_node_had_runs_elsewhere_at_once_and_no_job_notices() {
    for seed in 0..30 {
        let mut world = World::calm(seed, false);
        world.run_until(2_000, |_| false).expect("no promise is broken");
        let node = world.dismiss(0);
        let time = gone(&mut world, node);
        assert!(time <= MOVING.drain_time + 9 * LOOK, "{time}: it takes a few looks, whatever the lease is");
        assert!(!world.seen.contains_key("orphaned") && !world.seen.contains_key("evicted"), "seed {seed}");
    }
}
