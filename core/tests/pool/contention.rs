//! A client that is far from the server changes records that their worker writes all the time.

use std::time::Duration;

use ponos::pool::{Handlers, Job, Overlap, Pool, PoolOptions, ScheduleOptions, When};
use ponos::{ErrorKind, Ponos, Result};
use ponos_test_support::{Proxy, RedisServer, until};

/// Runs a story on the pool of the slow client.
async fn beside_a_busy_worker(story: impl AsyncFnOnce(Pool) -> Result<()>) -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let (near, far) = (Ponos::open(&server.url()).await?, Ponos::open(&proxy.url()).await?);
    let options = || PoolOptions::default().slots(4);
    let (pool, slow) = (near.pool_with("p", options()).await?, far.pool_with("p", options()).await?);
    let _worker = pool.work(Handlers::new().on("report", report)).await?;
    proxy.pace(2_000);
    story(slow).await
}

async fn report(job: Job) -> Result<Vec<u8>> {
    for step in (0_u64..).take_while(|_| !job.cancellation().is_cancelled()) {
        job.progress(step.to_string()).await?;
    }
    Err(ponos::Error::closed("it was told to stop"))
}

#[tokio::test]
async fn a_task_that_reports_progress_all_the_time_can_be_cancelled() -> Result<()> {
    beside_a_busy_worker(async |pool| {
        let task = pool.enqueue("report", "").await?;
        task.started(Duration::from_secs(20)).await?;
        task.cancel().await?;
        assert!(task.result().await.is_err_and(|error| error.to_string().contains("cancelled")));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn a_schedule_that_ticks_faster_than_a_round_trip_can_be_removed() -> Result<()> {
    beside_a_busy_worker(async |pool| {
        let options = ScheduleOptions::default().overlap(Overlap::Allow);
        pool.schedule("s", When::Every(Duration::from_millis(5)), "waits", "", options).await?;
        until("a tick", async || pool.schedule_info("s").await.map(|info| info.last.is_some())).await?;
        pool.unschedule("s").await?;
        assert!(pool.schedule_info("s").await.is_err_and(|error| error.kind() == ErrorKind::NotFound));
        Ok(())
    })
    .await
}
