//! What a worker pool does while its server refuses writes, and when messages are lost though all connections live.
#![allow(
    clippy::disallowed_methods,
    clippy::print_stdout,
    reason = "tests have a clock of their own, and say what they measure"
)]

use std::convert::Infallible;
use std::sync::Arc;
use std::time::{Duration, Instant};

use ponos::pool::{Handlers, Job, Pool, PoolOptions, Task, TaskOptions, TaskState, Worker};
use ponos::{Ponos, Result};
use ponos_test_support::{RedisServer, SavedServer, Spent, real_time_bound, soon, until};
use tokio::sync::Notify;

const LEASE: Duration = Duration::from_secs(1);

fn set(server: &RedisServer, name: &str, value: &str) {
    assert_eq!(server.command(&["CONFIG", "SET", name, value]), "+OK\r\n");
}

/// A pool with a worker, whose handler returns when it is told to.
async fn at_work(server: &RedisServer, lease: Duration) -> Result<(Pool, Worker, Arc<Notify>)> {
    let pool = Ponos::open(&server.url()).await?.pool_with("p", PoolOptions::default().lease(lease)).await?;
    let told = Arc::new(Notify::new());
    let wait = told.clone();
    let work = move |_: Job| {
        let told = wait.clone();
        async move {
            told.notified().await;
            Ok::<_, Infallible>("done")
        }
    };
    let worker = pool.work(Handlers::new().on("work", work)).await?;
    Ok((pool, worker, told))
}

async fn runs(task: &Task) -> Result<()> {
    until("it runs", async || Ok(task.info().await?.state == TaskState::Running)).await
}

#[tokio::test]
async fn the_end_of_a_task_is_written_again_after_pauses_while_the_server_refuses_it() -> Result<()> {
    let server = RedisServer::start();
    let (pool, _worker, told) = at_work(&server, 60 * LEASE).await?;
    let task = pool.enqueue("work", "").await?;
    runs(&task).await?;
    set(&server, "min-replicas-to-write", "1");
    let before = Spent::now(&server);
    told.notify_one();
    tokio::time::sleep(Duration::from_secs(2)).await; // what is measured is how much it asks in this time
    let asked = before.each(&server, 1).commands;
    assert!(asked < 200.0, "{asked} commands in two seconds");
    set(&server, "min-replicas-to-write", "0");
    assert_eq!(soon("the end", task.result()).await?, "done");
    Ok(())
}

#[tokio::test]
async fn a_worker_can_be_closed_while_the_server_refuses_all_writes() -> Result<()> {
    let server = RedisServer::start();
    let (pool, worker, _) = at_work(&server, LEASE).await?;
    let task = pool.enqueue("work", "").await?;
    runs(&task).await?;
    set(&server, "min-replicas-to-write", "1");
    soon("the end of the worker", worker.close()).await;
    set(&server, "min-replicas-to-write", "0");
    let finish = async |_: Job| Ok::<_, Infallible>("elsewhere");
    let _other = pool.work(Handlers::new().on("work", finish)).await?;
    assert_eq!(soon("the end", task.result()).await?, "elsewhere");
    Ok(())
}

/// Scripts publish messages, and whoever calls them is not told if that fails.
#[tokio::test]
async fn a_task_runs_and_ends_though_every_message_is_lost() -> Result<()> {
    let server = RedisServer::start();
    let (pool, _worker, told) = at_work(&server, LEASE).await?;
    assert_eq!(server.command(&["ACL", "SETUSER", "default", "-publish"]), "+OK\r\n");
    told.notify_one();
    let task = pool.enqueue("work", "").await?;
    assert_eq!(soon("the end", task.result()).await?, "done");
    Ok(())
}

/// The worker has heard of more changes than the server knows of: what is new has numbers that it has seen.
#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_task_runs_after_its_server_came_back_with_older_data() -> Result<()> {
    let mut server = SavedServer::start("older-pool");
    let (pool, _worker, told) = at_work(&server, 5 * LEASE).await?;
    server.save();
    let ask = async || pool.enqueue_with("work", "", TaskOptions::default().key("k")).await;
    for _ in 0..3 {
        told.notify_one();
        assert_eq!(soon("the end", ask().await?.result()).await?, "done");
    }
    server.restore();
    until("the server is there", async || Ok::<_, ponos::Error>(pool.workers().await.is_ok())).await?;
    told.notify_one();
    assert_eq!(soon("the end", ask().await?.result()).await?, "done");
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it has a bound in real time"]
async fn work_goes_on_soon_after_its_server_was_restarted_with_its_data() -> Result<()> {
    let mut server = SavedServer::start("restarted-pool");
    let (pool, _worker, told) = at_work(&server, 5 * LEASE).await?;
    let ask = async |key: &str| pool.enqueue_with("work", "", TaskOptions::default().key(key)).await;
    let (runs_now, waits) = (ask("a").await?, ask("a").await?);
    runs(&runs_now).await?;
    let ended = [runs_now.clone(), waits].map(|task| tokio::spawn(async move { task.result().await }));
    server.save();
    server.restore();
    let restarted = Instant::now();
    for end in ended {
        told.notify_one();
        assert_eq!(soon("the end", end).await.expect("it does not panic")?, "done");
    }
    let took = restarted.elapsed();
    println!("what ran and what waited was done {took:.1?} after the server was back");
    until("it can be read", async || Ok::<_, ponos::Error>(runs_now.info().await.is_ok())).await?;
    assert_eq!(runs_now.info().await?.starts, 1, "it ran on meanwhile");
    real_time_bound(took, Duration::from_secs(2));
    Ok(())
}

#[tokio::test]
async fn workers_keep_their_lease_and_work_off_a_backlog_while_the_server_is_full() -> Result<()> {
    let server = RedisServer::start();
    let (pool, _worker, told) = at_work(&server, LEASE).await?;
    let ask = async || pool.enqueue_with("work", "", TaskOptions::default().key("k")).await;
    let backlog = [ask().await?, ask().await?, ask().await?];
    runs(&backlog[0]).await?;
    set(&server, "maxmemory", "1");
    assert_eq!(ask().await.expect_err("there is no room").kind(), ponos::ErrorKind::Limited);
    tokio::time::sleep(2 * LEASE).await; // a lease that was not renewed has ended by then
    for task in &backlog {
        told.notify_one();
        assert_eq!(soon("the end", task.result()).await?, "done");
    }
    Ok(())
}
