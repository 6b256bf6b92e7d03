//! Nodes of a pool over one store, with clocks of their own, under faults: what holds for every seed.
//!
//! One seed gives the work, all chance, and what goes wrong and when. `PONOS_POOL_SEED=7` runs that one alone and tells what
//! happened; `PONOS_POOL_SEEDS=100000` runs as many.

mod invariants;
mod node;
mod world;

use self::world::World;

const SEEDS: u64 = 1_000;

fn number(name: &str) -> Option<u64> {
    std::env::var(name).ok()?.parse().ok()
}

#[test]
fn whatever_happens_to_nodes_no_promise_of_the_pool_breaks() {
    if let Some(seed) = number("PONOS_POOL_SEED") {
        let mut world = World::new(seed, true);
        assert_eq!(world.run(), Ok(()), "seed {seed}");
        return;
    }
    let seeds = number("PONOS_POOL_SEEDS").unwrap_or(SEEDS);
    let broken: Vec<String> = std::thread::scope(|scope| {
        let part = |first: u64| {
            scope.spawn(move || {
                let run = |seed| World::new(seed, false).run().err().map(|why| format!("seed {seed}: {why}"));
                (first..seeds).step_by(2).filter_map(run).collect::<Vec<String>>()
            })
        };
        let parts = [part(0), part(1)];
        parts.into_iter().flat_map(|part| part.join().expect("a part of the seeds")).collect()
    });
    let first: Vec<&String> = broken.iter().take(5).collect();
    assert!(broken.is_empty(), "{} of {seeds} seeds: {first:#?}", broken.len());
}

#[test]
fn a_seed_repeats_its_run() {
    let story = |seed| {
        let mut world = World::new(seed, false);
        assert_eq!(world.run(), Ok(()));
        (world.steps, world.store)
    };
    assert!(story(5) == story(5));
    assert!(story(5) != story(6));
}

/// How often each thing happened in some runs: a simulation in which nothing goes wrong shows nothing.
#[test]
fn the_simulation_reaches_what_it_is_about() {
    let mut seen = std::collections::BTreeMap::new();
    for seed in 0..40 {
        let mut world = World::new(seed, false);
        assert_eq!(world.run(), Ok(()));
        for (what, times) in world.seen {
            *seen.entry(what).or_insert(0) += times;
        }
    }
    for what in [
        "evicted",
        "suspended",
        "fenced",
        "handed over",
        "orphaned",
        "limited",
        "cancelled",
        "released",
        "misplaced",
        "unwritten",
        "hasty",
    ] {
        assert!(seen.get(what).is_some_and(|times| *times >= 10), "{what}: {seen:?}");
    }
}
