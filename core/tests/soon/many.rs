//! Very many tasks wait: a new worker starts at once, all run though a worker is killed, and no call keeps the server busy for long.
#![allow(clippy::print_stdout, reason = "it says what it measures")]

use std::convert::Infallible;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use ponos::pool::{BatchOptions, Handlers, Job, Pool, PoolOptions, Task, TaskState, WorkOptions};
use ponos::{Error, Ponos, Result};
use ponos_test_support::{
    RedisServer, Victim, checks_real_time, real_time_bound, skipped_without_proc, until,
};

/// How many tasks are asked for in one step.
const STEP: usize = 100;

/// The microseconds after which a call is slow. The default is the goal that `make soak` measures.
fn slow_call() -> String {
    std::env::var("PONOS_SLOW_CALL").unwrap_or_else(|_| "5000".to_owned())
}

/// How many tasks there are: `make soak` has a million.
fn tasks() -> usize {
    let said = std::env::var("PONOS_TASKS").ok().and_then(|text| text.parse().ok());
    said.unwrap_or(20_000)
}

/// Lets no other process interrupt the server, if this user may: its log of slow calls also counts the time in which it did not run.
fn prefer(server: &RedisServer) -> bool {
    let process = server.info("server", "process_id").to_string();
    Command::new("chrt")
        .args(["--fifo", "--pid", "1", &process])
        .status()
        .is_ok_and(|status| status.success())
}

/// A server that logs its slow calls, and whether it has priority.
struct Watched(RedisServer, bool);

impl Watched {
    fn start() -> Self {
        let server =
            RedisServer::with(&["--slowlog-log-slower-than", &slow_call(), "--slowlog-max-len", "100000"]);
        let has_priority = checks_real_time() && prefer(&server);
        Self(server, has_priority)
    }

    fn slow_calls(&self) -> usize {
        self.0.command(&["SLOWLOG", "LEN"]).trim_matches([':', '\r', '\n']).parse().expect("a number")
    }

    /// Checks all calls but the first `earlier` slow ones.
    fn assert_no_slow_calls(&self, when: &str, earlier: usize) {
        let slow = self.slow_calls() - earlier;
        println!("{slow} calls took more than {} us {when}", slow_call());
        // Without priority the server is interrupted now and then.
        let interrupted = if self.1 { 0 } else { tasks() / 10_000 };
        if checks_real_time() {
            assert!(slow <= interrupted, "{}", self.0.command(&["SLOWLOG", "GET", "3"]));
        }
    }
}

async fn open(client: &Ponos) -> Result<Pool> {
    client.pool_with("p", PoolOptions::default().lease(Duration::from_secs(2))).await
}

#[tokio::test]
#[ignore = "a process that other tests start and kill"]
async fn victim_runs_them_for_ever() {
    let Some(url) = Victim::url() else { return };
    let client = Ponos::open(&url).await.expect("the server is there");
    let pool = open(&client).await.expect("the pool is there");
    let options = WorkOptions::default().concurrency(tasks() / 10);
    let handlers =
        Handlers::new().on("count", |_: Job| std::future::pending::<std::result::Result<(), Infallible>>());
    let _worker = pool.work_with(handlers, options).await.expect("it can join");
    std::future::pending::<()>().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make ci-long: it has a bound in real time"]
async fn very_many_tasks_all_run_though_their_worker_dies() -> Result<()> {
    let tasks = tasks();
    let server = Watched::start();
    let client = Ponos::open(&server.0.url()).await?;
    let pool = open(&client).await?;
    let victim = Victim::start("soon::many::victim_runs_them_for_ever", &server.0.url());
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
    println!("{tasks} tasks ran {took:.1?} after their worker had died");
    server.assert_no_slow_calls("in all", 0);
    client.close().await;
    Ok(())
}

#[tokio::test]
#[ignore = "a process that other tests start and kill"]
async fn victim_runs_a_few() -> Result<()> {
    let Some(url) = Victim::url() else { return Ok(()) };
    let pool = open(&Ponos::open(&url).await?).await?;
    let _worker =
        pool.work(Handlers::new().on("count", |_: Job| std::future::pending::<Result<()>>())).await?;
    std::future::pending().await
}

/// How long a new process takes until it runs this task, and its memory in bytes when it has worked for a second.
async fn start_worker(url: &str, first: &Task) -> Result<(Duration, usize)> {
    let (began, victim) = (Instant::now(), Victim::start("soon::many::victim_runs_a_few", url));
    first.started(Duration::from_secs(30)).await?;
    let took = began.elapsed();
    tokio::time::sleep(Duration::from_secs(1)).await;
    Ok((took, victim.peak_memory()))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make ci-long: it has a bound in real time"]
async fn a_new_worker_starts_at_once_and_holds_nothing_of_what_waits_or_has_ended() -> Result<()> {
    if skipped_without_proc() {
        return Ok(());
    }
    let tasks = tasks();
    let server = Watched::start();
    let empty = RedisServer::start();
    let only = open(&Ponos::open(&empty.url()).await?).await?.enqueue("count", "").await?;
    let (_, least) = start_worker(&empty.url(), &only).await?;
    let pool = open(&Ponos::open(&server.0.url()).await?).await?;
    let echo = Handlers::new().on("echo", async |job: Job| Ok::<_, Error>(job.payload().to_vec()));
    let worker =
        pool.work_with(echo, WorkOptions::default().keep_done(tasks, Duration::from_secs(3_600))).await?;
    let (first, payloads) = (pool.enqueue("count", "").await?, vec![vec![7; 100]; STEP]);
    for step in 0..tasks / STEP {
        pool.enqueue_many("count", payloads.clone(), BatchOptions::default()).await?;
        if step % 10 == 0 {
            pool.enqueue_many("echo", payloads.clone(), BatchOptions::default()).await?.tasks[STEP - 1]
                .result()
                .await?;
        }
    }
    worker.close().await;
    let while_filled = server.slow_calls();
    assert_eq!(pool.tasks(TaskState::Done, tasks).await?.len(), tasks / 10);
    let (took, memory) = start_worker(&server.0.url(), &first).await?;
    println!(
        "beside {tasks} tasks a new worker ran one after {took:.1?}, with {memory} bytes; {least} on an empty pool"
    );
    assert!(memory <= least + 20_000_000, "{memory} bytes, and {least} on an empty pool");
    real_time_bound(took, Duration::from_secs(1));
    use_pool(&pool, tasks / 50).await?;
    server.assert_no_slow_calls("in the full pool", while_filled);
    server.assert_no_slow_calls("in all", 0);
    Ok(())
}

/// A mixed workload: runs `tasks` tasks of the backlog, enqueues as many, and reads counts and pages meanwhile.
async fn use_pool(pool: &Pool, tasks: usize) -> Result<()> {
    let ran = Arc::new(AtomicUsize::new(0));
    let counter = ran.clone();
    let count = move |_: Job| {
        counter.fetch_add(1, Ordering::Relaxed);
        async { Ok::<_, Infallible>(()) }
    };
    let worker = pool.work(Handlers::new().on("count", count)).await?;
    for _ in 0..tasks / 20 {
        futures_util::future::try_join_all((0..20).map(|_| pool.enqueue("count", vec![7; 100]))).await?;
        pool.counts().await?;
        pool.tasks(TaskState::Done, 20).await?;
    }
    until("they have run", async || Ok::<_, Error>(ran.load(Ordering::Relaxed) >= tasks)).await?;
    worker.close().await;
    Ok(())
}
