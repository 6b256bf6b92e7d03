//! What happens while tasks run: children, progress, shares of tenants, and handlers that are stuck.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::convert::Infallible;
use std::time::Duration;

use ponos::pool::{
    BatchOptions, Handlers, Job, KindOptions, Limit, Pool, PoolOptions, TaskOptions, Whose, WorkOptions,
    Worker,
};
use ponos::{Error, ErrorKind, Ponos, Result};
use ponos_test_support::{RedisServer, patient, until};
use tokio::sync::mpsc;

use super::everywhere;

/// A worker whose handlers never end, and the jobs that they are given.
async fn holding(pool: &Pool, options: WorkOptions) -> Result<(Worker, mpsc::Receiver<Job>)> {
    let (tell, jobs) = mpsc::channel(9);
    let hold = move |job: Job| {
        tell.try_send(job).expect("there is room");
        std::future::pending::<Result<(), Infallible>>()
    };
    Ok((pool.work_with(Handlers::new().on("hold", hold), options).await?, jobs))
}

#[tokio::test]
async fn a_run_that_is_over_adds_no_child() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let (_worker, mut jobs) = holding(&pool, WorkOptions::default()).await?;
        let task = pool.enqueue("hold", "").await?;
        let job = jobs.recv().await.expect("it runs");
        let child = job.enqueue("child", "early", TaskOptions::default()).await?;
        assert_eq!(child.payload().await?, "early");
        job.done_with(ponos::StepBuilder::new(), "").await?;
        task.result().await?;
        let late = job.enqueue("child", "late", TaskOptions::default()).await;
        assert_eq!(late.expect_err("its task has ended").kind(), ErrorKind::Fenced);
        Ok(())
    })
    .await;
}

/// The worker does not know yet that it was evicted: only the server can refuse the child.
#[tokio::test]
async fn a_worker_that_was_taken_for_dead_adds_no_child() -> Result<()> {
    let server = RedisServer::start();
    let options = PoolOptions::default().lease(Duration::from_secs(300));
    let pool = Ponos::open(&patient(&server.url())).await?.pool_with("p", options).await?;
    let (_worker, mut jobs) = holding(&pool, WorkOptions::default()).await?;
    pool.enqueue("hold", "").await?;
    let job = jobs.recv().await.expect("it runs");
    job.progress("its start is written").await?;
    let evict = "for _, worker in ipairs(redis.call('ZRANGE', KEYS[1], 0, -1)) do return redis.call('HDEL', KEYS[2], 'w' .. worker) end";
    assert_eq!(server.command(&["EVAL", evict, "2", "ponos:{p}:w:p:h", "ponos:{p}:w:p:t"]), ":1\r\n");
    let child = job.enqueue("child", "", TaskOptions::default()).await;
    assert_eq!(child.expect_err("it is no member").kind(), ErrorKind::Fenced);
    assert!(pool.counts().await?.iter().all(|count| count.whose != Whose::Kind("child".into())));
    Ok(())
}

/// A caller also looks by itself, but not within half a second.
#[tokio::test(start_paused = true)]
async fn progress_wakes_a_caller_who_waits_for_it() -> Result<()> {
    let pool = Ponos::open("memory://progress").await?.pool("p").await?;
    let (_worker, mut jobs) = holding(&pool, WorkOptions::default()).await?;
    let task = pool.enqueue("hold", "").await?;
    let job = jobs.recv().await.expect("it runs");
    let next = tokio::time::timeout(Duration::from_millis(100), task.next_progress(b""));
    let (next, reported) = tokio::join!(biased; next, job.progress("half"));
    assert_eq!((next.expect("it is told")?, reported?), (Some("half".into()), ()));
    Ok(())
}

#[tokio::test]
async fn tenants_start_tasks_by_their_shares() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool_with("p", PoolOptions::default().slots(1)).await?;
        pool.limit(&Whose::Tenant("large".into()), Limit { weight: 3, ..Limit::default() }).await?;
        for tenant in ["large", "small"] {
            pool.for_tenant(tenant).enqueue_many("work", [""; 40], BatchOptions::default()).await?;
        }
        let (tell, mut started) = mpsc::channel(80);
        let work = move |job: Job| std::future::ready(tell.try_send(job.tenant() == "large"));
        let _worker =
            pool.work_with(Handlers::new().on("work", work), WorkOptions::default().concurrency(1)).await?;
        let mut large = 0;
        for _ in 0..40 {
            large += usize::from(started.recv().await.expect("a start"));
        }
        assert!((28..=32).contains(&large), "{large} of 40");
        Ok(())
    })
    .await;
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn others_take_over_from_an_event_loop_that_stays_blocked_and_it_joins_again() {
    everywhere(async |url| {
        let options = PoolOptions::default().slots(1).lease(Duration::from_secs(1));
        let pool = Ponos::open(&url).await?.pool_with("p", options).await?;
        let mut options = WorkOptions::default();
        (options.max_blocked, options.grace) = (Duration::from_secs(1), Duration::from_secs(3_600));
        let blocked = pool.work_hosted(vec![("work".into(), 0..=0, KindOptions::default())], options).await?;
        let task = pool.enqueue("work", "").await?;
        super::fetch(&blocked).await;
        let _other =
            pool.work(Handlers::new().on("work", async |_: Job| Ok::<_, Infallible>("other"))).await?;
        assert_eq!(task.result().await?, "other");
        until("it is not listed", async || Ok::<_, Error>(pool.workers().await?.len() == 1)).await?;
        assert!(blocked.runtime().exchange(Vec::new(), 1, drop).is_some(), "it has not ended");
        until("it is back", async || Ok::<_, Error>(pool.workers().await?.len() == 2)).await
    })
    .await;
}
