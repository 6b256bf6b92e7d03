//! Worker pools on Redis: asking for tasks, running them, how soon a handler starts, and what the server pays for it.

use std::convert::Infallible;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use ponos::pool::{Handlers, Job, Pool, PoolOptions, Resident, WorkOptions};
use ponos::{Ponos, Result};
use ponos_test_support::{Cost, RedisServer, Spent};
use serde_json::json;
use tokio::sync::{Notify, mpsc};
use tokio::task::JoinSet;

use super::callers::repeat;
use crate::sample::Sample;

/// How many tasks are there to be run.
const BACKLOG: usize = 64 * 1_500;
/// How many run at once.
const CONCURRENCY: usize = 64;
/// How many tasks an idle worker gets, one after the other, and how long it has nothing to do between them.
const PICKED_UP: usize = 200;
const PAUSE: Duration = Duration::from_millis(23);
/// So many residents are dispatched to a worker that has none, and to one that runs so many.
const DISPATCHED: usize = 3_000;
const RUNNING: usize = 10_000;

fn payload() -> Vec<u8> {
    vec![b't'; 100]
}

/// All of them.
///
/// # Errors
/// Those of the calls.
pub async fn all(server: &RedisServer) -> Result<Vec<Sample>> {
    let client = Ponos::open(&server.url()).await?;
    let mut samples = vec![enqueue(&client.pool("enqueue").await?, 1).await?];
    samples.push(enqueue(&client.pool("enqueue").await?, CONCURRENCY).await?);
    samples.extend(process(server, &client.pool_with("process", with_few_slots()).await?).await?);
    samples.push(pick_up(&client.pool("pick-up").await?).await?);
    samples.extend(dispatch(&client.pool("dispatch").await?).await?);
    client.close().await;
    samples.push(embedded().await?);
    samples.extend(super::application::all().await?);
    Ok(samples)
}

/// `enqueue` by so many callers.
async fn enqueue(pool: &Pool, callers: usize) -> Result<Sample> {
    let pool = pool.clone();
    let call = move |_, _| {
        let pool = pool.clone();
        async move { pool.enqueue("work", payload()).await.map(drop) }
    };
    Ok(repeat(callers, call).await?.sample("enqueue"))
}

/// `dispatch` of residents by 16 callers, each under a key of its own, while a worker runs them.
async fn dispatch(pool: &Pool) -> Result<[Sample; 3]> {
    let reside = |mut resident: Resident| async move {
        while let Some(turn) = resident.turn().await {
            resident.done(turn).await?;
        }
        Ok::<_, ponos::Error>(())
    };
    let worker = pool.work(Handlers::new().resident("reside", reside)).await?;
    // Not measured: the worker joins meanwhile.
    dispatch_keys(pool, 0..100).await?;
    let idle = dispatch_keys(pool, 100..DISPATCHED).await?;
    dispatch_keys(pool, DISPATCHED..RUNNING).await?;
    let busy = dispatch_keys(pool, RUNNING..RUNNING + DISPATCHED).await?;
    let called = pool.clone();
    let call = move |caller, number| {
        let pool = called.clone();
        async move { pool.dispatch("reside", &format!("{caller}-{number}"), payload()).await.map(drop) }
    };
    let sample = repeat(16, call).await?.sample("dispatch");
    drop(worker);
    let beside = |running: usize, rate| Sample {
        ops_per_s: Some(rate),
        ..Sample::new("dispatch_and_start", &[("running", json!(running))])
    };
    Ok([sample, beside(0, idle), beside(RUNNING, busy)])
}

/// 16 callers dispatch residents with these keys. Returns how many a second, until all of them run.
async fn dispatch_keys(pool: &Pool, keys: Range<usize>) -> Result<f64> {
    let start = Instant::now();
    let caller = |caller| {
        let (pool, keys) = (pool.clone(), keys.clone());
        async move {
            for key in keys.skip(caller).step_by(16) {
                pool.dispatch("reside", &key.to_string(), payload()).await?;
            }
            Ok(())
        }
    };
    (0..16).map(caller).collect::<JoinSet<_>>().join_all().await.into_iter().collect::<Result<()>>()?;
    while pool.counts().await?.iter().any(|count| count.waiting > 0) {}
    Ok(keys.len() as f64 / start.elapsed().as_secs_f64())
}

async fn add_backlog(pool: &Pool) -> Result<()> {
    let caller = |_| {
        let pool = pool.clone();
        tokio::spawn(async move {
            for _ in 0..BACKLOG / CONCURRENCY {
                pool.enqueue("work", payload()).await?;
            }
            Ok::<_, ponos::Error>(())
        })
    };
    let callers: Vec<_> = (0..CONCURRENCY).map(caller).collect();
    for caller in callers {
        caller.await.unwrap_or(Ok(()))?;
    }
    Ok(())
}

pub(super) fn with_few_slots() -> PoolOptions {
    PoolOptions::default().slots(128)
}

/// A pool that has run for a while deletes a task for each that ends. With these options and few slots, it does so from the 1,280th on.
pub(super) fn with_short_retention() -> WorkOptions {
    let mut options = WorkOptions::default().keep_done(10, Duration::from_secs(1));
    options.keep_ids_for = Duration::ZERO;
    options
}

/// Returns how many tasks ran in a second.
async fn run_backlog(pool: &Pool) -> Result<f64> {
    let (done, all) = (AtomicUsize::new(0), Arc::new(Notify::new()));
    let told = all.clone();
    let work = move |_: Job| {
        if done.fetch_add(1, Ordering::Relaxed) + 1 == BACKLOG {
            told.notify_one();
        }
        async { Ok::<_, Infallible>(()) }
    };
    let start = Instant::now();
    let options = with_short_retention().concurrency(CONCURRENCY);
    let worker = pool.work_with(Handlers::new().on("work", work), options).await?;
    all.notified().await;
    let rate = BACKLOG as f64 / start.elapsed().as_secs_f64();
    worker.close().await;
    Ok(rate)
}

/// The same backlog on `memory://`.
///
/// # Errors
/// Those of the calls.
pub async fn embedded() -> Result<Sample> {
    let client = Ponos::open("memory://").await?;
    let pool = client.pool_with("embedded", with_few_slots()).await?;
    add_backlog(&pool).await?;
    let ops_per_s = Some(run_backlog(&pool).await?);
    client.close().await;
    Ok(Sample { ops_per_s, ..Sample::new("process_embedded", &[]) })
}

/// A backlog is asked for and then run by one worker: how fast, and what both cost the server.
async fn process(server: &RedisServer, pool: &Pool) -> Result<[Sample; 4]> {
    let before = Spent::now(server);
    let memory = server.info("memory", "used_memory");
    add_backlog(pool).await?;
    let waiting = (server.info("memory", "used_memory") - memory) / BACKLOG as f64;
    let ops_per_s = Some(run_backlog(pool).await?);
    let Cost { commands, cpu_us, .. } = before.each(server, BACKLOG);
    Ok([
        Sample { ops_per_s, ..Sample::new("process", &[("concurrency", json!(CONCURRENCY))]) },
        Sample { count: Some(commands), ..Sample::new("commands", &[]) },
        Sample { ns_per_op: Some(cpu_us * 1e3), ..Sample::new("server_cpu", &[]) },
        Sample { count: Some(waiting), ..Sample::new("bytes_waiting", &[]) },
    ])
}

/// From the call of `enqueue` to the start of the handler, of a worker that has nothing else to do.
async fn pick_up(pool: &Pool) -> Result<Sample> {
    let (starts, mut started) = mpsc::unbounded_channel();
    let work = move |_: Job| {
        let _ = starts.send(Instant::now()); // the last one may come when nobody waits any more
        async { Ok::<_, Infallible>(()) }
    };
    let worker = pool.work(Handlers::new().on("work", work)).await?;
    let mut nanos = Vec::new();
    for _ in 0..PICKED_UP {
        tokio::time::sleep(PAUSE).await;
        let asked = Instant::now();
        pool.enqueue("work", payload()).await?;
        let start = started.recv().await.unwrap_or(asked);
        nanos.push(start.saturating_duration_since(asked).as_nanos() as u64);
    }
    worker.close().await;
    Ok(Sample::new("pick_up", &[]).latencies(nanos.split_off(PICKED_UP / 10)))
}
