//! How many tasks run at once when limits say so, on every engine.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use ponos::pool::{Handlers, Job, KindOptions, Limit, Pool, PoolOptions, Rate, TaskState, Whose};
use ponos::{Ponos, Result};
use ponos_test_support::{Log, until};

use super::{everywhere, reaches};
use crate::topology::warnings;

/// What the handlers of a test do together.
#[derive(Default)]
struct Count {
    now: AtomicUsize,
    most: AtomicUsize,
    done: AtomicUsize,
}

/// A handler that runs, until it is dropped.
struct Running(Arc<Count>);

impl Running {
    fn new(count: &Arc<Count>) -> Self {
        let now = count.now.fetch_add(1, Ordering::SeqCst) + 1;
        count.most.fetch_max(now, Ordering::SeqCst);
        Self(count.clone())
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        self.0.now.fetch_sub(1, Ordering::SeqCst);
    }
}

/// Handlers of which every eighth takes 20 ms, and the others nothing. The first ones wait until three run at once.
fn counted(count: &Arc<Count>) -> Handlers {
    let count = count.clone();
    Handlers::new().on("work", move |job: Job| {
        let count = count.clone();
        async move {
            let _running = Running::new(&count);
            while count.most.load(Ordering::SeqCst) < 3 {
                tokio::time::sleep(Duration::from_millis(2)).await;
            }
            if job.payload()[0].is_multiple_of(8) {
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
            count.done.fetch_add(1, Ordering::SeqCst);
            Ok::<_, Infallible>(())
        }
    })
}

async fn enqueue(pool: &Pool, tasks: usize) -> Result<()> {
    let payloads = |round: usize| (0..100).map(move |number: usize| vec![(round + number) as u8]);
    for round in 0..tasks / 100 {
        pool.enqueue_many("work", payloads(round), ponos::pool::BatchOptions::default()).await?;
    }
    Ok(())
}

/// Three workers, of which one dies, run tasks of which so many may run at once. Gives how many did.
async fn at_once(url: &str, most: usize) -> Result<usize> {
    const TASKS: usize = 800;
    let clients = [Ponos::open(url).await?, Ponos::open(url).await?, Ponos::open(url).await?];
    let (count, mut workers) = (Arc::new(Count::default()), Vec::new());
    let open = async |client: &Ponos| {
        let options = PoolOptions::default().slots(64).lease(Duration::from_secs(1));
        client.pool_with(&format!("p{most}"), options).await
    };
    let pool = open(&clients[0]).await?;
    pool.limit(&Whose::Kind("work".into()), Limit { running: Some(most as u64), ..Limit::default() }).await?;
    enqueue(&pool, TASKS).await?;
    for client in &clients {
        workers.push(open(client).await?.work(counted(&count)).await?);
    }
    let done = async || Ok::<_, ponos::Error>(count.done.load(Ordering::SeqCst) >= TASKS / 2);
    until("half of them are done", done).await?;
    drop(workers.pop()); // with what it was allowed to start
    let none = async || Ok::<_, ponos::Error>(pool.counts().await?.is_empty());
    until("nothing waits and nothing runs", none).await?;
    for client in clients {
        client.close().await;
    }
    Ok(count.most.load(Ordering::SeqCst))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make ci: it is slow"]
async fn no_more_tasks_run_than_a_limit_allows_whoever_runs_them() {
    for most in [3, 40, 400] {
        everywhere(async |url| {
            let ran = at_once(&url, most).await?;
            assert!(ran <= most && ran >= 3, "{ran} at once, and {most} are allowed");
            Ok(())
        })
        .await;
    }
}

#[tokio::test]
async fn a_function_that_wakes_under_a_rate_is_warned_unless_it_is_a_workflow() {
    everywhere(async |url| {
        let log = Log::capture();
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let rate = Some(Rate { count: 2, per: 3_600_000, burst: 2 });
        let nap = async |job: Job| {
            job.wait("first", None).await?;
            job.wait("second", None).await.map(drop)
        };
        let handlers = Handlers::new().on("declared", nap).on("undeclared", nap);
        let _worker = pool.work(handlers.defaults("declared", KindOptions::default().workflow())).await?;
        for kind in ["declared", "undeclared"] {
            pool.limit(&Whose::Kind(kind.into()), Limit { rate, ..Limit::default() }).await?;
        }
        let workflow = pool.enqueue("declared", "").await?;
        for signal in ["first", "second"] {
            reaches(&workflow, TaskState::Waiting).await?;
            workflow.signal(signal, "").await?;
        }
        workflow.result().await?;
        assert_eq!(warnings(&log, &["each waking"]), 0);
        pool.enqueue("undeclared", "").await?;
        until("the warning", async || Ok::<_, ponos::Error>(warnings(&log, &["each waking"]) == 1)).await
    })
    .await;
}
