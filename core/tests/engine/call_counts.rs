//! The commands and the allocations of one call. If a change lowers a count, lower it here too.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own and may panic"
)]

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use ponos::pool::{Handlers, Job, Limit, Rate, TaskOptions, Whose};
use ponos::ring::Ring;
use ponos::{Error, Ponos, Result, StreamOptions};
use ponos_test_support::{RedisServer, patient, until};
use tokio::runtime::{Builder, Runtime};

const VALUE: &[u8] = &[b'v'; 100];

/// A heartbeat or a buffer that grows may add to some calls, so the lowest count of these many is that of a call.
const CALLS: usize = 40;

/// All tasks run on the thread of the test, whose allocations are counted.
fn runtime() -> Runtime {
    Builder::new_current_thread().enable_all().build().unwrap()
}

/// Calls in a quick loop share some work. Each call here follows a pause, so that the count does not depend on the machine.
fn allocations<T>(runtime: &Runtime, call: &impl AsyncFn() -> Result<T>) -> u64 {
    let count = |_| {
        std::thread::sleep(Duration::from_millis(4));
        allocation_counter::measure(|| drop(runtime.block_on(call()).unwrap())).count_total
    };
    (0..CALLS).map(count).min().unwrap()
}

/// Each command that the server runs for a call, with those of its script.
fn commands<T>(runtime: &Runtime, server: &RedisServer, call: &impl AsyncFn() -> Result<T>) -> String {
    let of_one_call = |_| {
        assert!(server.command(&["CONFIG", "RESETSTAT"]).contains("OK"));
        runtime.block_on(call()).unwrap();
        let mut calls = server.calls();
        // Whether a ping goes with the call depends on the time since the last one.
        calls.retain(|name, _| !["config|resetstat", "ping", "quit"].contains(&name.as_str()));
        calls
    };
    let total = |calls: &BTreeMap<String, u64>| calls.values().sum::<u64>();
    let fewest = (0..CALLS).map(of_one_call).min_by_key(total).unwrap();
    let names = fewest.iter().flat_map(|(name, count)| std::iter::repeat_n(name.as_str(), *count as usize));
    names.collect::<Vec<_>>().join(" ")
}

fn assert_at_most(allocations: u64, most: u64) {
    assert!(allocations <= most, "a call makes {allocations} allocations, and has made {most}");
}

#[test]
fn a_set_is_one_script_of_five_commands() -> Result<()> {
    let runtime = runtime();
    let server = RedisServer::start();
    let client = runtime.block_on(Ponos::open(&patient(&server.url())))?;
    let map = runtime.block_on(client.map("m"))?;
    let set = async || map.set("key", VALUE).await;
    assert_eq!(commands(&runtime, &server, &set), "evalsha hget hmget hset publish xadd");
    assert_at_most(allocations(&runtime, &set), 19);
    Ok(())
}

#[test]
fn a_publish_is_one_script_of_five_commands() -> Result<()> {
    let runtime = runtime();
    let server = RedisServer::start();
    let client = runtime.block_on(Ponos::open(&patient(&server.url())))?;
    let stream = runtime.block_on(client.stream("s"))?;
    let publish = async || stream.publish("topic", VALUE).await;
    assert_eq!(commands(&runtime, &server, &publish), "evalsha hget hget hset publish xadd");
    assert_at_most(allocations(&runtime, &publish), 14);
    Ok(())
}

#[test]
fn a_publish_at_the_retention_limit_only_adds_a_read_of_the_groups_and_a_trim() -> Result<()> {
    let runtime = runtime();
    let server = RedisServer::start();
    let client = runtime.block_on(Ponos::open(&patient(&server.url())))?;
    let stream = runtime.block_on(client.stream_with("s", StreamOptions::default().max_len(1)))?;
    let publish = async || stream.publish("topic", VALUE).await;
    assert_eq!(commands(&runtime, &server, &publish), "evalsha hget hget hgetall hset publish xadd xtrim");
    Ok(())
}

/// The commands for one task with an id and a priority, under limits that are not reached, while four workers wait.
fn commands_of_lone_task(options: &TaskOptions) -> Result<String> {
    let runtime = runtime();
    let server = RedisServer::start();
    let client = runtime.block_on(Ponos::open(&format!("{}&functions=false", patient(&server.url()))))?;
    let pool = runtime.block_on(client.pool("p"))?;
    let rate = Some(Rate { count: 1_000_000, per: 1_000, burst: 1 });
    for (whose, limit) in [
        (
            Whose::Kind("kind".into()),
            Limit { running: Some(1_000), waiting: Some(1_000), ..Limit::default() },
        ),
        (Whose::Tenant("acme".into()), Limit { rate, ..Limit::default() }),
        (Whose::Kind("other".into()), Limit { paused: true, ..Limit::default() }),
    ] {
        runtime.block_on(pool.limit(&whose, limit))?;
    }
    let handlers = || Handlers::new().on("kind", async |_: Job| Ok::<_, Error>(""));
    let _workers = (0..4).map(|_| runtime.block_on(pool.work(handlers()))).collect::<Result<Vec<_>>>()?;
    let tasks = AtomicU32::new(0);
    let run_task = async || {
        let id = format!("task-{}", tasks.fetch_add(1, Ordering::Relaxed));
        pool.enqueue_with("kind", VALUE, options.clone().tenant("acme").priority(3).id(id))
            .await?
            .result()
            .await
    };
    Ok(commands(&runtime, &server, &run_task))
}

#[test]
fn a_lone_task_under_limits_is_two_scripts_on_their_fast_path() -> Result<()> {
    let commands = commands_of_lone_task(&TaskOptions::default())?;
    assert_eq!(commands.matches("evalsha").count(), 2, "{commands}");
    // The wait for the result is among them.
    assert!(commands.split(' ').count() <= 35, "{commands}");
    Ok(())
}

#[test]
fn a_lone_task_that_may_not_be_pushed_is_three_scripts_on_their_fast_path() -> Result<()> {
    let mut options = TaskOptions::default();
    options.retry.crashes = 0;
    let commands = commands_of_lone_task(&options)?;
    assert_eq!(commands.matches("evalsha").count(), 3, "{commands}");
    // The wait for the result reads too, and so may a worker on standby.
    assert!(commands.split(' ').count() <= 48, "{commands}");
    Ok(())
}

#[test]
fn an_enqueue_is_one_script_on_its_fast_path() -> Result<()> {
    let runtime = runtime();
    let server = RedisServer::start();
    let client = runtime.block_on(Ponos::open(&patient(&server.url())))?;
    let pool = runtime.block_on(client.pool("p"))?;
    let enqueue = async || pool.enqueue("kind", VALUE).await;
    let wanted = "evalsha hget hget hmget hmget hmget hset hset zadd zrangebylex";
    assert_eq!(commands(&runtime, &server, &enqueue), wanted);
    assert_at_most(allocations(&runtime, &enqueue), 32);
    Ok(())
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn a_set_in_a_ring_allocates_little_on_its_three_peers() -> Result<()> {
    let runtime = runtime();
    let first = runtime.block_on(Ring::join("ring://127.0.0.1:0/counts"))?;
    let url = format!("ring://127.0.0.1:0/counts?peers={}", first.address());
    let others = [runtime.block_on(Ring::join(&url))?, runtime.block_on(Ring::join(&url))?];
    for peer in others.iter().chain([&first]) {
        let is_ready = async || peer.status().await.map(|status| status.ready && status.members.len() == 3);
        runtime.block_on(until("a ready peer", is_ready))?;
    }
    let store = first.store("s")?;
    assert_at_most(allocations(&runtime, &async || store.set("key", VALUE).await), 36);
    Ok(())
}
