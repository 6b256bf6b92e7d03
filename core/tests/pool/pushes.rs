//! On Redis, an idle worker gets a lone task in the call that adds it, unless that would be a risk.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::collections::BTreeSet;

use futures_util::future::try_join_all;
use ponos::model::pool::keys;
use ponos::pool::{Handlers, Job, Pool, Task, TaskState, Whose, WorkOptions, Worker};
use ponos::{Error, Ponos, Result};
use ponos_test_support::{Proxy, RedisServer, patient, soon, until};

use super::Effects;

async fn open(url: &str) -> Result<Pool> {
    Ponos::open(url).await?.pool("p").await
}

/// A worker of a client of its own, once it is idle. Its tasks never end.
async fn idle_worker(url: &str, server: &RedisServer) -> Result<Worker> {
    let handlers = Handlers::new().on("wait", async |_: Job| std::future::pending::<Result<()>>().await);
    let worker = open(url).await?.work(handlers).await?;
    let letter = keys::idle("")[0];
    let [first, behind] = [letter, letter + 1].map(char::from);
    let is_idle = || server.run(&format!("ZLEXCOUNT ponos:{{p}}:w:p:i [{first} ({behind}")).contains('1');
    until("an idle worker", async || Ok::<_, Error>(is_idle())).await?;
    Ok(worker)
}

async fn state(task: &Task) -> Result<TaskState> {
    Ok(task.info().await?.state)
}

#[tokio::test]
async fn a_worker_that_has_just_frozen_has_the_task_and_one_that_is_silent_has_not() -> Result<()> {
    let server = RedisServer::start();
    let (pool, proxy) = (open(&patient(&server.url())).await?, Proxy::start(server.port()).await);
    let _worker = idle_worker(&patient(&proxy.url()), &server).await?;
    proxy.freeze();
    let set_heartbeat = |time: &str| {
        let script = "redis.call('ZADD', KEYS[1], ARGV[1] + redis.call('TIME')[1] * 1000, redis.call('ZRANGE', KEYS[1], 0, 0)[1])";
        let _ = server.command(&["EVAL", script, "1", "ponos:{p}:w:p:h", time]);
    };
    set_heartbeat("1000");
    assert_eq!(state(&pool.enqueue("wait", "").await?).await?, TaskState::Running);
    set_heartbeat("-2000");
    assert_eq!(state(&pool.enqueue("wait", "").await?).await?, TaskState::Queued);
    Ok(())
}

#[tokio::test]
async fn pushes_that_have_piled_up_are_claimed_again_but_for_the_first() -> Result<()> {
    let server = RedisServer::start();
    let (pool, proxy) = (open(&patient(&server.url())).await?, Proxy::start(server.port()).await);
    let _worker = idle_worker(&patient(&proxy.url()), &server).await?;
    proxy.freeze();
    let heartbeat = "redis.call('ZADD', KEYS[1], 1000 + redis.call('TIME')[1] * 1000, redis.call('ZRANGE', KEYS[1], 0, 0)[1])";
    let mut pushed = Vec::new();
    for _ in 0..2 {
        tokio::time::sleep(std::time::Duration::from_millis(500)).await;
        let _ = server.command(&["EVAL", heartbeat, "1", "ponos:{p}:w:p:h"]);
        pushed.push(pool.enqueue("wait", "").await?);
    }
    pool.pause(&Whose::Pool).await?;
    assert_eq!(state(&pushed[1]).await?, TaskState::Running);
    proxy.thaw();
    super::reaches(&pushed[1], TaskState::Queued).await?;
    assert_eq!(state(&pushed[0]).await?, TaskState::Running);
    Ok(())
}

#[tokio::test]
async fn a_worker_whose_connections_have_ended_gets_no_task() -> Result<()> {
    let server = RedisServer::start();
    let (pool, proxy) = (open(&patient(&server.url())).await?, Proxy::start(server.port()).await);
    let _worker = idle_worker(&patient(&proxy.url()), &server).await?;
    proxy.close();
    until("the end of its subscription", async || {
        Ok::<_, Error>(!server.run("PUBSUB CHANNELS").contains("e0-"))
    })
    .await?;
    assert_eq!(state(&pool.enqueue("wait", "").await?).await?, TaskState::Queued);
    Ok(())
}

#[tokio::test]
async fn a_worker_that_confirms_its_claims_by_a_replica_gets_no_push() -> Result<()> {
    let (server, replica) = (RedisServer::replicating(&[]), RedisServer::replicating(&[]));
    replica.follow(&server);
    let (pool, proxy) = (open(&patient(&server.url())).await?, Proxy::start(server.port()).await);
    let _worker = idle_worker(&format!("{}&confirm=replica", patient(&proxy.url())), &server).await?;
    proxy.freeze();
    assert_eq!(state(&pool.enqueue("wait", "").await?).await?, TaskState::Queued);
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_task_runs_once_while_syncs_cross_pushes_and_pushes_are_lost() -> Result<()> {
    const TASKS: usize = 300;
    let server = RedisServer::start();
    let effects = Effects::default();
    let note = async |job: Job, effects: Effects| effects.make(&String::from_utf8_lossy(job.payload())).await;
    let options = WorkOptions::default().concurrency(8);
    let _worker = open(&patient(&server.url())).await?.work_with(effects.on("note", note), options).await?;
    let produce = async |producer: usize| {
        let pool = open(&patient(&server.url())).await?;
        for number in 0..TASKS {
            pool.enqueue("note", format!("{producer} {number}")).await?;
            if number % 100 == 50 {
                server.run("CLIENT KILL TYPE pubsub");
            }
        }
        Ok::<_, Error>(())
    };
    soon("the producers", try_join_all((0..2).map(produce))).await?;
    until("all tasks", async || Ok::<_, Error>(effects.all().len() >= 2 * TASKS)).await?;
    assert_eq!(effects.all().into_iter().collect::<BTreeSet<_>>().len(), effects.all().len());
    Ok(())
}
