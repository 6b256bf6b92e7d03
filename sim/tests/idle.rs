//! The load that idle clients put on their server.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

use std::ops::Range;
use std::time::Duration;

use ponos::Error;
use ponos::pool::{Handlers, Job, KindOptions, PoolOptions};
use ponos_sim::redis::Asked;
use ponos_sim::run::record_on;
use ponos_sim::topology::Topology;
use tokio::time::{Instant, sleep_until, timeout};

use crate::timing::client;

/// The seconds of a test in which the clients are idle. Opening is over by then.
const IDLE: Range<u64> = 30..90;

fn end_of_idle_time() -> Instant {
    Instant::now() + Duration::from_secs(IDLE.end + 1)
}

/// How many of the commands that match were sent in a second of the idle time.
fn rate(commands: &[Asked], matches: impl Fn(&Asked) -> bool) -> f64 {
    let second = |command: &Asked| (command.at - commands[0].at) / 1_000_000;
    let idle = commands.iter().filter(|command| IDLE.contains(&second(command)));
    idle.filter(|command| matches(command)).count() as f64 / IDLE.count() as f64
}

#[test]
fn a_thousand_idle_readers_and_sinks_cost_four_connections_and_two_commands_a_second() {
    let commands = record_on(Topology::Single, 0, &[], async |net| {
        let end = end_of_idle_time();
        let client = client(&net, 0).await;
        let mut readers = Vec::new();
        let mut sinks = Vec::new();
        for number in 0..500 {
            let stream = client.stream(&format!("s{}", number % 50)).await.unwrap();
            readers.push(stream.reader().await.unwrap());
            sinks.push(stream.sink(&format!("g{}", number / 50)).await.unwrap());
        }
        assert!(net.held(0) <= 4, "{} connections", net.held(0));
        sleep_until(end).await;

        let at_once = Duration::from_millis(20);
        let map = client.map("m").await.unwrap();
        for number in 0..200 {
            timeout(at_once, map.set("k", number.to_string())).await.unwrap().unwrap();
        }
        let id = client.stream("s0").await.unwrap().publish("t", "wakes").await.unwrap();
        let read = timeout(at_once, readers[0].next()).await.unwrap().unwrap().unwrap();
        assert_eq!(read.event().unwrap().id(), id);
        let delivered = timeout(at_once, sinks[0].next()).await.unwrap().unwrap().unwrap();
        assert_eq!(delivered.event().unwrap().id(), id);
    });
    let all = rate(&commands, |_| true);
    assert!((0.9..=2.0).contains(&all), "{all} commands a second");
}

#[test]
fn idle_workers_ask_little() {
    let commands = record_on(Topology::Single, 0, &[], async |net| {
        let end = end_of_idle_time();
        let mut workers = Vec::new();
        for _ in 0..10 {
            let client = client(&net, 0).await;
            let pool = client.pool_with("p", PoolOptions::default().slots(64)).await.unwrap();
            let handlers = Handlers::new().on("count", async |_: Job| Ok::<_, Error>(()));
            workers.push((client, pool.work(handlers).await.unwrap()));
        }
        sleep_until(end).await;
        assert!(net.held(0) <= 2 * workers.len(), "{} connections", net.held(0));
    });
    // One for the lease of each, half a look at the others, and now and then the clock and what has changed.
    let all = rate(&commands, |_| true);
    assert!((10.0..=20.0).contains(&all), "{all} commands a second");
    // The commands inside a script are not recorded.
    assert_eq!(rate(&commands, |command| command.words[0].starts_with(b"EVAL")), 0.0);
}

#[test]
fn on_dead_costs_no_call_while_tasks_succeed() {
    let calls_per_second = |options: KindOptions| {
        let commands = record_on(Topology::Single, 0, &[], async |net| {
            let end = end_of_idle_time();
            let pool = client(&net, 0).await.pool("p").await.unwrap();
            let handlers = Handlers::new().on("k", async |_: Job| Ok::<_, Error>(()));
            let _worker = pool.work(handlers.defaults("k", options.clone())).await.unwrap();
            let mut ticks = tokio::time::interval(Duration::from_secs(1));
            while ticks.tick().await < end {
                pool.enqueue("k", "").await.unwrap();
            }
        });
        rate(&commands, |_| true)
    };
    let without = calls_per_second(KindOptions::default());
    let with = calls_per_second(KindOptions::default().on_dead("other"));
    // Each second has at least an enqueue, a claim, an end and a heartbeat.
    assert!(without >= 4.0 && (with - without).abs() < 0.01, "{without} without, and {with} with it");
}
