//! The traffic of a durable function with Redis grows as its steps, children and calls do.
#![allow(clippy::unwrap_used, clippy::print_stdout, reason = "a test may panic, and prints its figures")]

use std::time::Duration;

use futures_util::future::try_join_all;
use ponos::pool::{Handlers, Job, TaskOptions, WorkOptions};
use ponos::{Bytes, Error, Ponos, Result};
use ponos_test_support::{RedisServer, patient};

const RESULT_BYTES: usize = 1_000;
/// A task that is suspended 200 times replays 20,000 calls, which takes over a minute on a busy machine.
const HANG_LIMIT: Duration = Duration::from_secs(240);

/// The bytes in both directions, and the commands.
fn traffic(server: &RedisServer) -> [u64; 2] {
    let mut connection = redis::Client::open(server.url()).unwrap().get_connection().unwrap();
    let stats: redis::InfoDict = redis::cmd("INFO").arg("stats").query(&mut connection).unwrap();
    let count = |name| stats.get::<u64>(name).unwrap();
    [count("total_net_input_bytes") + count("total_net_output_bytes"), count("total_commands_processed")]
}

async fn result() -> Result<Bytes> {
    Ok(vec![0; RESULT_BYTES].into())
}

async fn parent(job: Job) -> Result<()> {
    let (shape, count) = std::str::from_utf8(job.payload()).unwrap().split_once(' ').unwrap();
    let names: Vec<_> = (0..count.parse().unwrap()).map(|number: u32| format!("{number:04}")).collect();
    if shape == "children" {
        let mut calls = Vec::new();
        for name in &names {
            calls.push(job.call(name, "child", "", TaskOptions::default()));
        }
        return try_join_all(calls).await.map(drop);
    }
    for name in &names {
        match shape {
            "steps" => job.once(name, result()).await?,
            _ => job.call(name, "child", "", TaskOptions::default()).await?,
        };
    }
    Ok(())
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
#[allow(clippy::disallowed_methods, reason = "children have to end one by one")]
async fn ten_times_the_steps_children_or_calls_cost_at_most_fifteen_times_the_traffic() -> Result<(), Error> {
    let server = RedisServer::start();
    let pool = Ponos::open(&patient(&server.url())).await?.pool("p").await?;
    let full = || WorkOptions::default().concurrency(1);
    let child = async |_: Job| {
        tokio::time::sleep(Duration::from_millis(50)).await;
        result().await
    };
    // A task wakes on either worker, so each has to catch up with the other's runs.
    let _workers = [
        pool.work_with(Handlers::new().on("parent", parent), full()).await?,
        pool.work_with(Handlers::new().on("parent", parent), full()).await?,
        pool.work_with(Handlers::new().on("child", child), full()).await?,
    ];
    // The first calls load the scripts, and a hundred calls later the client sends them again as a library.
    pool.enqueue("parent", "steps 200").await?.result().await?;
    pool.enqueue("parent", "calls 1").await?.result().await?;
    let suspended = TaskOptions::default().time_limit(Duration::from_secs(3_600));
    for options in [TaskOptions::default(), suspended] {
        for shape in ["steps", "children", "calls"] {
            let mut costs = Vec::new();
            for count in [20, 200] {
                let before = traffic(&server);
                let task = pool.enqueue_with("parent", format!("{shape} {count}"), options.clone()).await?;
                task.result_within(HANG_LIMIT).await?;
                let after = traffic(&server);
                costs.push([after[0] - before[0], after[1] - before[1]]);
            }
            println!("{shape}, time limit {:?}: {costs:?}", options.time_limit);
            assert!(costs[1][0] <= 15 * costs[0][0] && costs[1][1] <= 15 * costs[0][1]);
        }
    }
    Ok(())
}
