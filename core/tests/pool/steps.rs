//! Effects of tasks and residents on maps and streams are exact, however often a task runs.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::time::Duration;

use ponos::StepBuilder;
use ponos::pool::{Handlers, Job, Pool, PoolOptions, Resident, TaskOptions};
use ponos::stream::Message;
use ponos::{Condition, ErrorKind, Map, Ponos, Result};
use ponos_test_support::{Proxy, RedisServer, Victim, soon, until};

const TASKS: usize = 300;

/// A pool and a map in one scope.
async fn open(client: &Ponos) -> Result<(Pool, Map)> {
    let scope = client.scope("shop");
    let options = PoolOptions::default().slots(16).lease(Duration::from_secs(1));
    Ok((scope.pool_with("orders", options).await?, scope.map("sold").await?))
}

/// Sells one of what the task names.
fn seller(sold: &Map) -> Handlers {
    let sold = sold.clone();
    Handlers::new().on("sell", move |job: Job| {
        let what = String::from_utf8_lossy(job.payload()).into_owned();
        let step = StepBuilder::new().map(sold.txn().incr(&what, 1));
        async move { job.done_with(step, what).await }
    })
}

async fn sell(pool: &Pool, sold: &Map) -> Result<()> {
    let mut tasks = Vec::new();
    for number in 0..TASKS {
        tasks.push(pool.enqueue("sell", format!("thing {}", number % 7)).await?);
    }
    for (number, task) in tasks.iter().enumerate() {
        assert_eq!(soon("a sale", task.result()).await?, format!("thing {}", number % 7));
    }
    sold.sync().await?;
    let counts: usize = (0..7)
        .filter_map(|thing| sold.get(&format!("thing {thing}")))
        .map(|count| String::from_utf8_lossy(&count).parse::<usize>().expect("a number"))
        .sum();
    assert_eq!(counts, TASKS, "each sale counts once");
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_task_and_what_it_writes_are_stored_together() -> Result<()> {
    let server = RedisServer::start();
    let file = ponos_test_support::SqliteFile::new();
    for url in ["memory://pool-steps", &file.url(), &server.url()] {
        let client = Ponos::open(url).await?;
        let (pool, sold) = open(&client).await?;
        let events = client.scope("shop").stream("events").await?;
        let mut reader = events.reader().await?;
        let _worker = pool.work(seller(&sold)).await?;
        sell(&pool, &sold).await?;

        // A condition that does not hold leaves the task as it was, and nothing of the step.
        let (map, stream) = (sold.clone(), events.clone());
        let picky = move |job: Job| {
            let (map, stream) = (map.clone(), stream.clone());
            async move {
                let step = |txn| StepBuilder::new().map(txn).publish(&stream, [Message::new("sold", "it")]);
                let refused = job
                    .done_with(step(map.txn().when("thing 1", Condition::Absent).incr("x", 1)), "no")
                    .await;
                assert_eq!(refused.expect_err("it is there").kind(), ErrorKind::Conflict);
                job.done_with(step(map.txn().when("y", Condition::Absent).incr("x", 1)), "yes").await?;
                job.done_with(step(map.txn().incr("x", 1)), "late").await.expect_err("it has ended");
                Ok::<_, ponos::Error>("ignored")
            }
        };
        let _picky = pool.work(Handlers::new().on("picky", picky)).await?;
        let task = pool.enqueue_with("picky", "", TaskOptions::default()).await?;
        assert_eq!(soon("its end", task.result()).await?, "yes");
        assert_eq!(sold.get("x").as_deref(), Some(&b"1"[..]));
        let event = soon("an event", reader.next()).await.expect("one")?.event().expect("no gap");
        assert_eq!((event.topic(), event.id().seq), ("sold", 1));
        client.close().await;
    }
    Ok(())
}

#[tokio::test]
async fn what_is_of_another_scope_is_refused_before_anything_is_done() -> Result<()> {
    let client = Ponos::open("memory://pool-steps-scope").await?;
    let (pool, _) = open(&client).await?;
    let other = client.map("other").await?;
    let written = other.clone();
    let stray = move |job: Job| {
        let step = StepBuilder::new().map(written.txn().incr("n", 1));
        async move { Ok::<_, ponos::Error>(job.done_with(step, "").await.expect_err("another scope").to_string()) }
    };
    let _worker = pool.work(Handlers::new().on("stray", stray)).await?;
    let said = pool.enqueue("stray", "").await?.result().await?;
    let said = String::from_utf8_lossy(&said);
    assert!(said.contains("one scope") && other.is_empty(), "{said}");
    client.close().await;
    Ok(())
}

#[tokio::test]
async fn a_turn_of_a_resident_and_what_it_writes_are_stored_together() -> Result<()> {
    let server = RedisServer::start();
    let file = ponos_test_support::SqliteFile::new();
    for url in ["memory://resident-steps", &file.url(), &server.url()] {
        let client = Ponos::open(url).await?;
        let (pool, sold) = open(&client).await?;
        let map = sold.clone();
        let reside = move |mut resident: Resident| {
            let map = map.clone();
            async move {
                while let Some(mut turn) = resident.turn().await {
                    let mut txn = map.txn();
                    for letter in turn.letters() {
                        txn = txn.incr("heard", 1);
                        if letter.asks {
                            turn.answer(&letter, "heard");
                        }
                    }
                    if turn.letters().next().is_none() {
                        resident.done(turn).await?;
                    } else {
                        resident.done_with(turn, StepBuilder::new().map(txn)).await?;
                    }
                }
                Ok::<_, ponos::Error>(())
            }
        };
        let _worker = pool.work(Handlers::new().resident("shop", reside)).await?;
        pool.dispatch("shop", "k", "").await?;
        for _ in 0..50 {
            pool.notify("k", "x").await?;
        }
        assert_eq!(soon("an answer", pool.ask("k", "all?", Duration::from_secs(10))).await?, "heard");
        sold.sync().await?;
        assert_eq!(sold.get("heard").as_deref(), Some(&b"51"[..]));
        client.close().await;
    }
    Ok(())
}

/// A worker in a process of its own.
#[tokio::test]
#[ignore = "a process that other tests start and kill"]
async fn victim_sells() {
    let Some(url) = Victim::url() else { return };
    let client = Ponos::open(&url).await.expect("a client");
    let (pool, sold) = open(&client).await.expect("a pool");
    let _worker = pool.work(seller(&sold)).await.expect("a worker");
    std::future::pending::<()>().await;
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn sales_are_exact_though_workers_are_killed_and_lines_are_cut() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let (client, cut) = (Ponos::open(&server.url()).await?, Ponos::open(&proxy.url()).await?);
    let (pool, sold) = open(&client).await?;
    let (theirs, their_map) = open(&cut).await?;
    let _worker = theirs.work(seller(&their_map)).await?;
    let faults = async {
        for _ in 0..6 {
            let victim = Victim::start("pool::steps::victim_sells", &server.url());
            until("it works", async || Ok::<_, ponos::Error>(pool.workers().await?.len() > 1)).await?;
            tokio::time::sleep(Duration::from_millis(50)).await;
            victim.kill();
            proxy.cut();
        }
        Ok::<_, ponos::Error>(())
    };
    let (sales, faults) = tokio::join!(sell(&pool, &sold), faults);
    sales?;
    faults?;
    client.close().await;
    cut.close().await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn sales_are_exact_though_workers_stand_still_for_longer_than_their_lease() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let (pool, sold) = open(&client).await?;
    let _worker = pool.work(seller(&sold)).await?;
    let workers = async |count| {
        let what = format!("the pool has {count} workers");
        until(&what, async || Ok::<_, ponos::Error>(pool.workers().await?.len() == count)).await
    };
    for round in 0..3 {
        let victim = Victim::start("pool::steps::victim_sells", &server.url());
        workers(2).await?;
        let stop = async {
            tokio::time::sleep(Duration::from_millis(10 * round)).await;
            victim.pause();
            workers(1).await
        };
        let (sales, stopped) = tokio::join!(sell(&pool, &sold), stop);
        sales?;
        stopped?;
        victim.resume();
        workers(2).await?;
        victim.kill();
        workers(1).await?;
        sold.clear().await?;
    }
    client.close().await;
    Ok(())
}
