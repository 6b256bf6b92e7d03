//! What a worker reads depends on what it runs, not on what waits or has ended. `soon::many` has the times and the memory.

use ponos::pool::{BatchOptions, TaskState, WorkOptions};
use ponos::{Ponos, Result};
use ponos_test_support::{Proxy, RedisServer, soon};

use super::sleepers;

/// How many bytes a new client gets from the server until it runs a task, has the counts, and has a page of tasks.
async fn bytes_to_start(server: &RedisServer) -> Result<usize> {
    let (proxy, (handlers, mut started)) = (Proxy::start(server.port()).await, sleepers("k"));
    let pool = Ponos::open(&proxy.url()).await?.pool("p").await?;
    let _worker = pool.work_with(handlers, WorkOptions::default().concurrency(1)).await?;
    soon("a start", started.recv()).await;
    pool.counts().await?;
    assert_eq!(pool.tasks(TaskState::Queued, 10).await?.len(), 10);
    let (one_way, other_way) = proxy.passed();
    Ok(one_way + other_way)
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn a_new_worker_reads_no_more_of_a_large_pool_than_of_a_small_one() -> Result<()> {
    let server = RedisServer::start();
    let pool = Ponos::open(&server.url()).await?.pool("p").await?;
    pool.enqueue_many("k", ["3600000"; 20], BatchOptions::default()).await?;
    bytes_to_start(&server).await?; // the server gets the scripts
    let small = bytes_to_start(&server).await?;
    let _worker = pool.work(sleepers("short").0).await?;
    for _ in 0..10 {
        pool.enqueue_many("k", ["3600000"; 1_000], BatchOptions::default()).await?;
        let batch = pool.enqueue_many("short", [""; 300], BatchOptions::default()).await?;
        soon("results", batch.tasks[299].result()).await?;
    }
    let large = bytes_to_start(&server).await?;
    assert!(large < small + 10_000, "{large} bytes, and {small} of a small pool");
    Ok(())
}
