//! Very many tasks wait, and a tenth of them run on a worker that is killed: all run, and no call keeps the server busy for long.
#![allow(clippy::print_stdout, reason = "it says what it measures")]

use std::convert::Infallible;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use ponos::pool::{BatchOptions, Handlers, Job, Pool, PoolOptions, WorkOptions};
use ponos::{Error, Ponos, Result};
use ponos_test_support::{RedisServer, Victim, until};

use crate::ALONE;

/// How many tasks are asked for in one step.
const STEP: usize = 100;

/// A call that takes longer than so many microseconds is slow.
const SLOW: &str = "5000";

/// How many tasks there are, and whether nothing else runs beside: `make soak` has a million.
fn tasks() -> (usize, bool) {
    let said = std::env::var("PONOS_TASKS").ok().and_then(|text| text.parse().ok());
    (said.unwrap_or(20_000), said.is_some())
}

/// Lets no other process interrupt the server, if this user may: its log of slow calls also counts the time in which it did not run.
fn prefer(server: &RedisServer) -> bool {
    let process = server.info("server", "process_id").to_string();
    Command::new("chrt")
        .args(["--fifo", "--pid", "1", &process])
        .status()
        .is_ok_and(|status| status.success())
}

async fn open(client: &Ponos) -> Result<Pool> {
    client.pool_with("p", PoolOptions::default().lease(Duration::from_secs(2))).await
}

#[tokio::test]
#[ignore = "run by others, to be killed"]
async fn runs_them_for_ever() {
    let client = Ponos::open(&Victim::url()).await.expect("the server is there");
    let pool = open(&client).await.expect("the pool is there");
    let options = WorkOptions::default().concurrency(tasks().0 / 10);
    let handlers =
        Handlers::new().on("count", |_: Job| std::future::pending::<std::result::Result<(), Infallible>>());
    let _worker = pool.work_with(handlers, options).await.expect("it can join");
    std::future::pending::<()>().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn very_many_tasks_all_run_though_their_worker_dies() -> Result<()> {
    let _alone = ALONE.lock().await;
    let (tasks, is_alone) = tasks();
    let server = RedisServer::start();
    for (name, value) in [("slowlog-log-slower-than", SLOW), ("slowlog-max-len", "100000")] {
        assert_eq!(server.command(&["CONFIG", "SET", name, value]), "+OK\r\n");
    }
    let has_priority = is_alone && prefer(&server);
    let client = Ponos::open(&server.url()).await?;
    let pool = open(&client).await?;
    let victim = Victim::start("many::runs_them_for_ever", &server.url());
    until("it works", async || Ok::<_, Error>(!pool.workers().await?.is_empty())).await?;
    let numbers: Vec<String> = (0..tasks).map(|number| number.to_string()).collect();
    for step in numbers.chunks(STEP) {
        pool.enqueue_many("count", step.to_vec(), BatchOptions::default()).await?;
    }
    let are_running = async || {
        let running: u64 = pool.counts().await?.iter().map(|count| count.running).sum();
        Ok::<_, Error>(running >= tasks as u64 / 10)
    };
    until("a tenth runs", are_running).await?;
    victim.kill();

    let begun = Instant::now();
    let runs: Arc<Vec<AtomicU8>> = Arc::new((0..tasks).map(|_| AtomicU8::new(0)).collect());
    let all = Arc::new(AtomicUsize::new(0));
    let count = {
        let (runs, all) = (runs.clone(), all.clone());
        move |job: Job| {
            let number: usize = String::from_utf8_lossy(job.payload()).parse().expect("a number");
            runs[number].fetch_add(1, Ordering::Relaxed);
            all.fetch_add(1, Ordering::Relaxed);
            async { Ok::<_, Infallible>(()) }
        }
    };
    let worker = pool.work(Handlers::new().on("count", count)).await?;
    while all.load(Ordering::Relaxed) < tasks {
        let before = all.load(Ordering::Relaxed);
        until("more of them run", async || Ok::<_, Error>(all.load(Ordering::Relaxed) > before)).await?;
    }
    let took = begun.elapsed();
    worker.close().await;
    let again = runs.iter().filter(|runs| runs.load(Ordering::Relaxed) != 1).count();
    assert_eq!(again, 0, "each runs once: the worker that died had not ended any");
    let slow = server.command(&["SLOWLOG", "LEN"]);
    let slow: usize = slow.trim_matches([':', '\r', '\n']).parse().expect("a number");
    println!(
        "{tasks} tasks ran {took:.1?} after their worker had died; {slow} calls took more than {SLOW} us"
    );
    // Beside other tests the server itself has to wait.
    let interrupted = if has_priority { 0 } else { tasks / 10_000 };
    assert!(!is_alone || slow <= interrupted, "{slow} calls kept the server busy for long");
    client.close().await;
    Ok(())
}
