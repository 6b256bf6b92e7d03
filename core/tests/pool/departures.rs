//! When the handler of a resident is cancelled, after the resident was stopped or has to move.

use std::time::Duration;

use ponos::pool::{
    Handlers, Job, KindOptions, Moves, Pool, PoolOptions, Resident, TaskOptions, TaskState, WorkOptions,
    Worker,
};
use ponos::stream::CancelLevel;
use ponos::{Error, Ponos, Result};
use ponos_test_support::{HANG_TIMEOUT, until};

use super::{Effects, everywhere};

/// No test outlasts this grace.
const LONG_GRACE: Duration = Duration::from_secs(3_600);

async fn open(client: &Ponos) -> Result<Pool> {
    client.pool_with("p", PoolOptions::default().slots(1).lease(Duration::from_secs(60))).await
}

async fn work(pool: &Pool, handlers: Handlers, weight: u32) -> Result<Worker> {
    let handlers = handlers.defaults("poll", KindOptions::default().cancel_on_stop());
    pool.work_with(handlers, WorkOptions::default().grace(LONG_GRACE).weight(weight)).await
}

/// A handler that waits for its cancellation, cleans up, and fails if its payload says so.
fn poller(effects: &Effects) -> Handlers {
    effects.on("poll", async |job, effects| {
        effects.make("start").await?;
        job.report_ready().await?;
        job.cancelled().await;
        job.progress("it still has its claim").await?;
        effects.make("stop").await?;
        if job.payload() == b"fail" { Err(Error::closed("cancelled")) } else { Ok(()) }
    })
}

async fn until_told(job: &Job) {
    while job.stop_reason().is_none() {
        tokio::task::yield_now().await;
    }
}

#[tokio::test]
async fn a_cancelled_poller_moves_or_ends_whatever_it_returns() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let pool = open(&client).await?;
        for (payload, moves) in [("return", Moves::Always), ("fail", Moves::Idle)] {
            let effects = Effects::default();
            let first = work(&pool, poller(&effects), 1).await?;
            let task = pool.dispatch_with("poll", "k", payload, TaskOptions::default().moves(moves)).await?;
            task.wait_ready(HANG_TIMEOUT).await?;
            let second = work(&pool, poller(&effects), 100_000).await?;
            until("it has moved", async || Ok::<_, Error>(effects.all().len() == 3)).await?;
            second.close().await;
            until("it has moved back", async || Ok::<_, Error>(effects.all().len() == 5)).await?;
            pool.stop("k").await?;
            task.result().await?;
            assert_eq!(effects.all(), ["start", "stop"].repeat(3));
            assert_eq!(task.info().await?.failures, 0);
            first.close().await;
        }
        client.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_stopped_resident_gets_its_messages_before_it_is_cancelled() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let pool = open(&client).await?;
        let task = pool.dispatch("poll", "k", "").await?;
        pool.notify("k", "message").await?;
        pool.stop("k").await?;
        let read = async |mut resident: Resident| {
            resident.job().report_ready().await?;
            let mut letters = 0;
            while let Some(turn) = resident.turn().await {
                letters += turn.letters().count();
                resident.done(turn).await?;
            }
            resident.job().cancelled().await;
            resident.job().progress(letters.to_string()).await
        };
        let _worker = work(&pool, Handlers::new().resident("poll", read), 1).await?;
        task.result().await?;
        assert_eq!(task.next_progress(b"").await?.unwrap_or_default(), "1");
        client.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_resident_of_another_kind_keeps_its_grace() -> Result<()> {
    let client = Ponos::open("memory://departures-grace").await?;
    let pool = open(&client).await?;
    let finish = async |resident: Resident| {
        let job = resident.job();
        job.report_ready().await?;
        until_told(job).await;
        job.progress("cleaning up").await?;
        job.progress(job.stop_reason().map_or("none", CancelLevel::as_str)).await
    };
    let _worker = work(&pool, poller(&Effects::default()).resident("finish", finish), 1).await?;
    let task = pool.dispatch("finish", "k", "").await?;
    task.wait_ready(HANG_TIMEOUT).await?;
    pool.stop("k").await?;
    task.result().await?;
    assert_eq!(task.next_progress(b"").await?.unwrap_or_default(), "draining");
    client.close().await;
    Ok(())
}

#[tokio::test]
async fn a_poller_that_returns_before_its_cancellation_comes_still_moves() -> Result<()> {
    let client = Ponos::open("memory://departures-early").await?;
    let pool = open(&client).await?;
    let poll = async |job: Job| {
        job.report_ready().await?;
        until_told(&job).await;
        Ok::<_, Error>(())
    };
    let worker = work(&pool, Handlers::new().on("poll", poll), 1).await?;
    let task = pool.dispatch("poll", "k", "").await?;
    task.wait_ready(HANG_TIMEOUT).await?;
    worker.close().await;
    assert_eq!(task.info().await?.state, TaskState::Queued);
    client.close().await;
    Ok(())
}
