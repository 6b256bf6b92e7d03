//! The server loses a single key of a pool while a worker is there.

use std::convert::Infallible;
use std::time::Duration;

use ponos::pool::{Handlers, Job, PoolOptions, TaskOptions};
use ponos::{Error, Ponos, Result};
use ponos_test_support::{Log, RedisServer, patient, soon, until};

/// Loses a key and adds tasks; checks that this is logged, and that they run.
async fn goes_on_without(part: &str, logged: &str) -> Result<()> {
    let (server, log) = (RedisServer::start(), Log::capture());
    let client = Ponos::open(&patient(&server.url())).await?;
    let pool = client.pool_with("p", PoolOptions::default().slots(64).lease(Duration::from_secs(1))).await?;
    let _worker = pool.work(Handlers::new().on("work", async |_: Job| Ok::<_, Infallible>("done"))).await?;
    soon("the first task", pool.enqueue("work", "").await?.result()).await?;
    assert_eq!(server.command(&["UNLINK", &format!("ponos:{{p}}:w:p:{part}")]), ":1\r\n");
    let keyed = pool.enqueue_with("work", "", TaskOptions::default().key("k")).await?;
    until(logged, async || Ok::<_, Error>(log.lines().iter().any(|line| line.contains(logged)))).await?;
    for task in [keyed, pool.enqueue("work", "").await?] {
        assert_eq!(soon("the end", task.result()).await?, "done");
    }
    client.close().await;
    Ok(())
}

#[tokio::test]
async fn lost_heartbeats_begin_again() -> Result<()> {
    goes_on_without("h", "lost the heartbeats").await
}

#[tokio::test]
async fn lost_routes_are_computed_again() -> Result<()> {
    goes_on_without("r", "lost the routes").await
}

#[tokio::test]
async fn a_lost_index_is_reported() -> Result<()> {
    goes_on_without("i", "lost the index").await
}

#[tokio::test]
async fn without_the_records_a_worker_joins_a_new_pool() -> Result<()> {
    goes_on_without("t", "has lost").await
}
