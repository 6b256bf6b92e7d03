//! One of three workers is killed in the middle of a thousand residents and ten thousand tasks: how soon all of it runs elsewhere.
#![allow(
    clippy::disallowed_methods,
    clippy::print_stdout,
    reason = "tests have a clock of their own, and say what they measure"
)]

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use ponos::pool::{Handlers, Job, Pool, PoolOptions, Resident, Task, TaskOptions, Worker};
use ponos::{Error, Ponos, Result};
use ponos_test_support::{RedisServer, Victim, real_time_bound, soon, until};

/// Tasks that run until their worker is killed, if it is the one that is.
const LONG: usize = 60;
const CALLERS: usize = 50;
/// Residents that are dispatched right after the kill.
const LATE: usize = 30;

/// How much is under way.
#[derive(Clone, Copy)]
struct Load {
    residents: usize,
    tasks: usize,
}

/// Who has started first in this process, and when.
type Starts = Arc<Mutex<BTreeMap<String, Instant>>>;

/// The pool of a test; its lease is said in a map.
async fn open(client: &Ponos) -> Result<Pool> {
    let lease = client.map("options").await?.get("lease").unwrap_or_default();
    let lease = String::from_utf8_lossy(&lease).parse().expect("a number of seconds");
    client.pool_with("p", PoolOptions::default().lease(Duration::from_secs(lease))).await
}

/// A worker for residents that do nothing until they are stopped, and for tasks. The long ones end at once unless it is to be killed.
async fn work(pool: &Pool, starts: &Starts, is_to_die: bool) -> Result<Worker> {
    let (residents, tasks) = (starts.clone(), starts.clone());
    let note = |starts: &Starts, job: &Job| {
        starts.lock().entry(job.key().unwrap_or_default().to_owned()).or_insert_with(Instant::now);
    };
    let stay = move |mut resident: Resident| {
        note(&residents, resident.job());
        async move {
            while let Some(turn) = resident.turn().await {
                resident.done(turn).await?;
            }
            Ok::<_, Error>(())
        }
    };
    let long = move |job: Job| {
        note(&tasks, &job);
        async move {
            if is_to_die {
                std::future::pending::<()>().await;
            }
            Ok::<_, Error>(())
        }
    };
    let short = async |_: Job| {
        tokio::time::sleep(Duration::from_millis(5)).await;
        Ok::<_, Error>(())
    };
    pool.work(Handlers::new().resident("stay", stay).on("long", long).on("short", short)).await
}

#[tokio::test]
#[ignore = "a process that other tests start and kill"]
async fn victim_one_of_three() {
    let Some(url) = Victim::url() else { return };
    let client = Ponos::open(&url).await.expect("the server is there");
    let pool = open(&client).await.expect("the pool is there");
    let _worker = work(&pool, &Starts::default(), true).await.expect("it can join");
    std::future::pending::<()>().await;
}

/// Asks for many tasks, without retries, and waits until each has succeeded.
async fn ask(pool: Pool, caller: usize, tasks: usize) -> Result<()> {
    let mut asked = Vec::new();
    for number in 0..tasks {
        let options = TaskOptions::default().id(format!("{caller}-{number}")).retries(0);
        asked.push(pool.enqueue_with("short", "", options).await?);
    }
    for task in asked {
        soon("the end of a task", task.result()).await?;
    }
    Ok(())
}

/// Starts what is to be under way when the worker is killed.
async fn begin(pool: &Pool, residents: usize) -> Result<Vec<Task>> {
    let mut jobs = Vec::new();
    for number in 0..residents {
        jobs.push(pool.dispatch("stay", &format!("stay {number}"), "").await?);
    }
    for number in 0..LONG {
        let options = TaskOptions::default().key(format!("long {number}")).retries(0);
        jobs.push(pool.enqueue_with("long", "", options).await?);
    }
    let begun = async || {
        let counts = pool.counts().await?;
        Ok::<_, Error>(counts.iter().all(|count| count.waiting == 0))
    };
    until("all run", begun).await?;
    Ok(jobs)
}

/// Kills the third worker, `wait` after all is under way; gives how long each of its residents and long tasks was without one, in order.
async fn fail_over(lease: u64, load: Load, wait: Duration) -> Result<Vec<Duration>> {
    let server = RedisServer::start();
    let clients = [Ponos::open(&server.url()).await?, Ponos::open(&server.url()).await?];
    clients[0].map("options").await?.set("lease", lease.to_string()).await?;
    let (pool, other) = (open(&clients[0]).await?, open(&clients[1]).await?);
    let starts = Starts::default();
    let _workers = [work(&pool, &starts, false).await?, work(&other, &starts, false).await?];
    let victim = Victim::start("soon::failover::victim_one_of_three", &server.url());
    let settled = async || {
        let slots: Vec<usize> = pool.workers().await?.iter().map(|worker| worker.slots).collect();
        let all = slots.len() == 3 && slots.iter().sum::<usize>() == 1_024;
        Ok::<_, Error>(all && slots.iter().all(|slots| *slots > 200))
    };
    until("all have their share", settled).await?;
    let jobs = begin(&pool, load.residents).await?;
    let here = starts.lock().len();
    assert!(jobs.len() - here > jobs.len() / 5, "{here} of {} are not on the one that is killed", jobs.len());
    tokio::time::sleep(wait).await;
    // Tasks are asked for before, while and after it is killed: nobody is told a failure because of that.
    let each = load.tasks / CALLERS;
    let callers: Vec<_> = (0..CALLERS).map(|caller| tokio::spawn(ask(pool.clone(), caller, each))).collect();
    tokio::time::sleep(Duration::from_millis(50)).await; // any moment will do
    victim.kill();
    let killed = Instant::now();
    // A third of these go to slots of the dead worker. They are accepted too, and start with the others.
    for number in 0..LATE {
        pool.dispatch("stay", &format!("late {number}"), "").await?;
    }
    until("all run elsewhere", async || Ok::<_, Error>(starts.lock().len() == jobs.len() + LATE)).await?;
    starts.lock().retain(|key, _| !key.starts_with("late"));
    for caller in callers {
        caller.await.expect("it does not panic")?;
    }
    let mut gaps: Vec<Duration> =
        starts.lock().values().map(|start| start.saturating_duration_since(killed)).collect();
    gaps.retain(|gap| !gap.is_zero());
    gaps.sort_unstable();
    for job in &jobs {
        let info = job.info().await?;
        assert!(info.failures == 0 && info.crashes <= 1, "a death costs no retry: {info:?}");
    }
    for client in clients {
        client.close().await;
    }
    Ok(gaps)
}

/// `wanted` are the median and the longest time, in milliseconds. `PONOS_KILLS` says how often a worker is killed.
async fn within(lease: u64, wanted: [u64; 2]) -> Result<()> {
    let kills = std::env::var("PONOS_KILLS").ok().and_then(|text| text.parse().ok());
    let load = Load { residents: 1_000, tasks: 10_000 };
    let mut gaps = Vec::new();
    let kills = kills.unwrap_or(1);
    for kill in 0..kills {
        // Workers renew their leases at the same moments, once a second: kills are spread evenly between two of them.
        gaps.extend(fail_over(lease, load, Duration::from_secs(1) * kill / kills).await?);
    }
    gaps.sort_unstable();
    let measured = [gaps[gaps.len() / 2], gaps[gaps.len() - 1]];
    println!("{} ran elsewhere after {measured:.2?} (median, last), with a lease of {lease} s", gaps.len());
    for (took, bound) in measured.into_iter().zip(wanted) {
        real_time_bound(took, Duration::from_millis(bound));
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make test-full: it has a bound in real time"]
async fn what_a_killed_worker_had_runs_elsewhere_soon() -> Result<()> {
    within(5, [5_000, 6_500]).await?;
    within(1, [1_500, 1_500]).await
}
