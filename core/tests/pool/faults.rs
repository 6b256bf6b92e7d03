//! What the worker pool promises when workers are killed, stopped or cut off, and when the server is.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use ponos::pool::{Handlers, Job, Pool, PoolOptions, ScheduleOptions, Task, TaskOptions, TaskState, When};
use ponos::{Error, Ponos, Result};
use ponos_test_support::{Proxy, RedisServer, Victim, real_time_bound, soon, until};

const LEASE: Duration = Duration::from_secs(1);

async fn open(client: &Ponos) -> Result<Pool> {
    client.pool_with("p", PoolOptions::default().slots(64).lease(LEASE)).await
}

async fn runs(task: &Task) -> Result<()> {
    until("it runs", async || Ok(task.info().await?.state == TaskState::Running)).await
}

/// A worker that never ends what it begins, in a process of its own: it says what it does as often as it can.
#[tokio::test]
#[ignore = "a process that other tests start and kill"]
async fn victim_holds() {
    let Some(url) = Victim::url() else { return };
    let client = Ponos::open(&url).await.expect("the server is there");
    let pool = open(&client).await.expect("the pool is there");
    let hold = async |job: Job| -> Result<()> {
        loop {
            job.progress("old").await?;
        }
    };
    let _worker = pool.work(Handlers::new().on("hold", hold)).await.expect("it can join");
    std::future::pending::<()>().await;
}

#[tokio::test]
#[ignore = "make ci: it has a bound in real time"]
async fn what_a_killed_worker_had_runs_elsewhere_soon_after_a_lease_and_costs_no_retry() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let pool = open(&client).await?;
    let victim = Victim::start("pool::faults::victim_holds", &server.url());
    let mut tasks = Vec::new();
    for _ in 0..50 {
        tasks.push(pool.enqueue_with("hold", "", TaskOptions::default().retries(0)).await?);
    }
    for task in &tasks {
        runs(task).await?;
    }
    let finish = async |_: Job| Ok::<_, Infallible>("elsewhere");
    let _worker = pool.work(Handlers::new().on("hold", finish)).await?;
    victim.kill();
    let killed = Instant::now();
    for task in &tasks {
        assert_eq!(soon("the end", task.result()).await?, "elsewhere");
        let info = task.info().await?;
        assert!(info.failures == 0 && info.crashes <= 1, "{info:?}");
    }
    let took = killed.elapsed();
    println!("all have run elsewhere {took:?} after the kill, with a lease of {LEASE:?}");
    real_time_bound(took, LEASE * 4);
    client.close().await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_worker_that_was_stopped_for_a_while_writes_nothing_over_what_others_did() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let pool = open(&client).await?;
    let victim = Victim::start("pool::faults::victim_holds", &server.url());
    let task = pool.enqueue("hold", "").await?;
    until("it says something", async || Ok::<_, Error>(task.info().await?.progress == "old")).await?;
    victim.pause();
    let hold = async |job: Job| -> Result<&'static str> {
        job.progress("new").await?;
        job.cancelled().await;
        Ok("new")
    };
    let _worker = pool.work(Handlers::new().on("hold", hold)).await?;
    until("another has it", async || Ok::<_, Error>(task.info().await?.progress == "new")).await?;
    victim.resume();
    // The other joins again when it has stopped all that it did.
    let joined = async || Ok::<_, Error>(server.command(&["ZCARD", "ponos:{p}:w:p:h"]) == ":2\r\n");
    until("it has joined again", joined).await?;
    let info = task.info().await?;
    assert_eq!((&*info.progress, info.starts, info.crashes), (&b"new"[..], 2, 1));
    task.cancel().await?;
    assert_eq!(soon("the end", task.result()).await?, "new");
    victim.kill();
    client.close().await;
    Ok(())
}

/// Counts those that are at work, whatever ends them.
struct AtWork(Arc<AtomicUsize>);

impl Drop for AtWork {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::SeqCst);
    }
}

#[tokio::test]
async fn a_worker_that_is_cut_off_stops_before_another_begins() -> Result<()> {
    let server = RedisServer::start();
    let line = Proxy::start(server.port()).await;
    let (near, far) = (Ponos::open(&server.url()).await?, Ponos::open(&line.url()).await?);
    let (at_work, pool) = (Arc::new(AtomicUsize::new(0)), open(&near).await?);
    let counted = at_work.clone();
    let stay = move |_: Job| {
        counted.fetch_add(1, Ordering::SeqCst);
        let at_work = AtWork(counted.clone());
        async move {
            std::future::pending::<()>().await;
            drop(at_work);
            Ok::<_, Infallible>(())
        }
    };
    let _worker = open(&far).await?.work(Handlers::new().on("stay", stay)).await?;
    let mut tasks = Vec::new();
    for _ in 0..20 {
        tasks.push(pool.enqueue("stay", "").await?);
    }
    // A task is said to run a moment before its handler is called.
    until("all are at work", async || Ok::<_, Error>(at_work.load(Ordering::SeqCst) == 20)).await?;
    line.freeze();
    let check = move |_: Job| {
        let overlap = at_work.load(Ordering::SeqCst);
        async move { Ok::<_, Infallible>(overlap.to_string()) }
    };
    let _next = pool.work(Handlers::new().on("stay", check)).await?;
    for task in &tasks {
        assert_eq!(soon("the end", task.result()).await?, "0", "nobody else is at work");
    }
    line.thaw();
    near.close().await;
    far.close().await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn lost_connections_lose_no_task_and_cost_none_a_retry() -> Result<()> {
    let server = RedisServer::start();
    let line = Proxy::start(server.port()).await;
    let (near, far) = (Ponos::open(&server.url()).await?, Ponos::open(&line.url()).await?);
    let work = async |_: Job| Ok::<_, Infallible>("done");
    let _worker = open(&far).await?.work(Handlers::new().on("work", work)).await?;
    let pool = open(&near).await?;
    let mut tasks = Vec::new();
    for round in 0..400 {
        tasks.push(pool.enqueue("work", "").await?);
        if round % 40 == 20 {
            line.cut();
        }
    }
    for task in &tasks {
        assert_eq!(soon("the end", task.result()).await?, "done");
        let info = task.info().await?;
        assert_eq!(info.failures, 0, "{info:?}");
    }
    near.close().await;
    far.close().await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn after_a_restart_of_the_server_the_same_handles_work_on() -> Result<()> {
    let mut server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let pool = open(&client).await?;
    let work = async |_: Job| Ok::<_, Infallible>("done");
    let worker = pool.work(Handlers::new().on("work", work)).await?;
    assert_eq!(pool.enqueue("work", "").await?.result().await?, "done");
    server.restart(); // it has forgotten all
    let again = async || {
        let Ok(task) = pool.enqueue("work", "").await else { return Ok(false) };
        Ok::<_, Error>(soon("the end", task.result()).await? == "done")
    };
    until("tasks run again", again).await?;
    worker.close().await;
    client.close().await;
    Ok(())
}

/// A schedule is overdue while the server does not answer: the worker waits, and the program's only thread is free for others.
#[test]
fn what_is_overdue_while_the_server_hangs_keeps_no_thread_busy() {
    let (tell, done) = std::sync::mpsc::channel();
    // On a thread of its own: one that is kept busy could not even say that it is too late.
    std::thread::spawn(move || {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
        drop(tell.send(runtime.block_on(overdue())));
    });
    done.recv_timeout(Duration::from_secs(30)).expect("the thread is free").expect("it ticks again");
}

async fn overdue() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let pool = Ponos::open(&proxy.url()).await?.pool("p").await?;
    let (ticks, mut ticked) = tokio::sync::mpsc::unbounded_channel();
    let tick = move |_: Job| {
        let ticks = ticks.clone();
        async move { ticks.send(()) }
    };
    let _worker = pool.work(Handlers::new().on("tick", tick)).await?;
    let each = When::Every(Duration::from_millis(5));
    pool.schedule("s", each, "tick", "", ScheduleOptions::default()).await?;
    for _ in 0..5 {
        ticked.recv().await;
        proxy.freeze();
        tokio::time::sleep(Duration::from_millis(50)).await;
        proxy.thaw();
    }
    Ok(())
}
