//! The whole life of maps and streams on all four engines: their settings, their expiry and their handles.
#![allow(
    clippy::disallowed_methods,
    clippy::print_stdout,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may print and panic"
)]

mod expiry;
mod handles;
mod kept_events;
#[path = "../../../core/tests/engine/random_calls.rs"]
mod random_calls;

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use ponos::{Item, Ponos, Result, Sink, Stream};
use ponos_sim::database::Database;
use ponos_sim::disk::Disk;
use ponos_sim::net::Net;
use ponos_sim::run::stage_on;
use ponos_sim::topology::Topology;
use ponos_test_support::Log;
use random_calls::{Timing, assert_alike, transcript};

pub(crate) const fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}

async fn two_clients(
    engine: &str,
    topology: Topology,
    net: &Net,
    database: &Arc<Database>,
) -> Result<[Ponos; 2]> {
    // Under `cargo test` all tests share one process, and so the stores in its memory.
    static MEMORY_STORES: AtomicUsize = AtomicUsize::new(0);
    let memory = format!("memory://lifetimes-{}", MEMORY_STORES.fetch_add(1, Ordering::Relaxed));
    let open = async |number| match engine {
        "memory" => Ponos::open(&memory).await,
        "postgres" => database.open(number, false).await,
        _ => ponos::simulation::open(&topology.url(false), Arc::new(net.dialer(number))).await,
    };
    Ok([open(0).await?, open(1).await?])
}

/// Runs a story with two clients on each engine. None may report a loss.
pub(crate) fn on_each_engine<T: Send>(
    seed: u64,
    story: impl AsyncFn(&[Ponos; 2], &Log) -> Result<T> + Sync,
) -> Vec<(&'static str, T)> {
    let run = |engine| {
        println!("seed {seed} on {engine}");
        let topology = if engine == "redis cluster" { Topology::Cluster } else { Topology::Single };
        let outcome = stage_on(topology, seed, 2, &[], async |net| {
            let log = Log::capture();
            let disk = Disk::healthy(seed);
            let database = Database::new();
            let clients = match engine {
                "sqlite" => [disk.open(0)?, disk.open(1)?],
                _ => two_clients(engine, topology, &net, &database).await?,
            };
            let outcome =
                tokio::time::timeout(seconds(3_600), story(&clients, &log)).await.expect("it hangs");
            assert!(!warnings(&log).concat().contains("lost"), "{:?}", warnings(&log));
            outcome
        });
        (engine, outcome.unwrap())
    };
    ["memory", "sqlite", "postgres", "redis", "redis cluster"].map(run).into()
}

fn warnings(log: &Log) -> Vec<String> {
    log.lines().into_iter().filter(|line| line.starts_with("WARN")).collect()
}

async fn publish_many(stream: &Stream, count: usize) -> Result<()> {
    for _ in 0..count {
        stream.publish("t", "v").await?;
    }
    Ok(())
}

/// Acknowledges the next event. Returns how many events were reported as gaps before it, and its number.
async fn consume_one(sink: &Sink) -> Result<(u64, u64)> {
    let mut missed = 0;
    loop {
        match sink.next().await.unwrap()? {
            Item::Event(event) => return event.ack().await.map(|()| (missed, event.id().seq)),
            Item::Gap(gap) => missed += gap.count,
            other => panic!("{other:?}"),
        }
    }
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn all_engines_answer_random_calls_alike_while_things_expire() {
    let timing = Timing { interval: seconds(6), lives: [21, 99].map(seconds) };
    let seeds = std::env::var("PONOS_DIFFERENTIAL_SEEDS").ok().and_then(|seeds| seeds.parse().ok());
    for seed in 0..seeds.unwrap_or(8) {
        assert_alike(
            seed,
            &on_each_engine(seed, async |clients, _| transcript(clients, seed, 250, &timing).await),
        );
    }
}
