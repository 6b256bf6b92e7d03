//! A worker takes over from a dead one, and loses its connections at each request of that in turn: nothing is lost or done twice.
#![allow(clippy::disallowed_methods, reason = "tests start tasks of their own")]

use std::future::pending;
use std::time::Duration;

use ponos::StepBuilder;
use ponos::pool::{Handlers, Job, Pool, PoolOptions, TaskOptions};
use ponos::{Error, Map, Ponos, Result};
use ponos_test_support::{Proxy, RedisServer, soon, until};
use tokio::task::{JoinSet, LocalSet};

const TASKS: usize = 4;

/// How many steps are tried at the same time.
const AT_ONCE: usize = 6;

/// Heartbeats are requests too, so on a slow machine a recovery has any number of them.
const MOST_STEPS: usize = 60;

/// What happens to the worker that takes over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    /// It can connect again.
    Cut,
    /// The server never hears of it again, and a third worker takes over.
    Death,
}

async fn open(url: &str, scope: &str) -> Result<(Pool, Map)> {
    let scope = Ponos::open(&format!("{url}?timeout=60s")).await?.scope(scope);
    let options = PoolOptions::default().slots(2).lease(Duration::from_secs(1));
    Ok((scope.pool_with("p", options).await?, scope.map("counts").await?))
}

fn counter(counts: Map) -> Handlers {
    Handlers::new().on("count", move |job: Job| {
        let step = StepBuilder::new().map(counts.txn().incr("all", 1));
        async move { job.done_with(step, "").await }
    })
}

/// The answer to the request number `step` is lost. Returns whether the recovery had so many requests.
async fn recover(port: u16, step: usize, fault: Fault) -> Result<bool> {
    let scope = format!("{fault:?}-{step}");
    let (pool, counts) = open(&format!("redis://127.0.0.1:{port}"), &scope).await?;
    let (first, second) = (Proxy::start(port).await, Proxy::start(port).await);
    let (dying, _) = open(&first.url(), &scope).await?;
    let _dead = dying.work(Handlers::new().on("count", |_: Job| pending::<Result<()>>())).await?;
    let mut tasks = Vec::new();
    for number in 0..TASKS {
        tasks.push(pool.enqueue_with("count", "", TaskOptions::default().id(number.to_string())).await?);
    }
    let all_run = async || Ok::<_, Error>(pool.counts().await?.iter().all(|count| count.waiting == 0));
    until("all tasks run", all_run).await?;
    first.close();

    let (rescuing, its_counts) = open(&second.url(), &scope).await?;
    let _rescuer = rescuing.work(counter(its_counts)).await?;
    second.close_at_request(step);
    let are_done = || counts.get("all").is_some_and(|all| all == TASKS.to_string());
    until("the fault or the end", async || Ok::<_, Error>(second.is_closed() || are_done())).await?;
    let is_reached = second.is_closed();
    second.close_at_request(0);
    let _third = match fault {
        Fault::Cut => {
            second.open();
            None
        }
        Fault::Death => Some(pool.work(counter(counts.clone())).await?),
    };
    for task in tasks {
        soon(&scope, task.result()).await?;
    }
    counts.sync().await?;
    assert!(are_done(), "{scope}: {:?} of {TASKS} tasks have counted", counts.get("all"));
    Ok(is_reached)
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn a_recovery_that_is_cut_or_dies_at_any_step_loses_nothing() -> Result<()> {
    let server = RedisServer::start();
    let mut faults = 0;
    for first in (1..=MOST_STEPS).step_by(AT_ONCE) {
        let both = |step| [Fault::Cut, Fault::Death].map(|fault| recover(server.port(), step, fault));
        let (local, mut runs) = (LocalSet::new(), JoinSet::new());
        for run in (first..first + AT_ONCE).flat_map(both) {
            runs.spawn_local_on(run, &local);
        }
        let reached = local.run_until(runs.join_all()).await.into_iter().collect::<Result<Vec<bool>>>()?;
        if !reached.contains(&true) {
            break;
        }
        faults += reached.iter().filter(|is_reached| **is_reached).count();
    }
    assert!(faults >= 20, "only {faults} faults have hit a recovery");
    Ok(())
}
