//! Pools use a library of Redis Functions where the server allows it, and their script at any refusal.

use ponos::pool::{Handlers, Job, Pool, Worker};
use ponos::{Error, Ponos, Result};
use ponos_test_support::{Cluster, RedisServer, STEADY, patient, until};

/// A pool with a worker that returns its payloads.
async fn echo(url: &str, name: &str) -> Result<(Pool, Worker)> {
    let pool = Ponos::open(url).await?.pool(name).await?;
    let worker = pool
        .work(Handlers::new().on("echo", async |job: Job| Ok::<_, Error>(job.payload().to_vec())))
        .await?;
    Ok((pool, worker))
}

async fn run_tasks(pool: &Pool, count: usize) -> Result<()> {
    for number in 0..count {
        assert_eq!(pool.enqueue("echo", number.to_string()).await?.result().await?, number.to_string());
    }
    Ok(())
}

/// Whether the calls of one more task are all `FCALL`.
async fn uses_functions(pool: &Pool, server: &RedisServer) -> Result<bool> {
    server.run("CONFIG RESETSTAT");
    run_tasks(pool, 1).await?;
    let calls = server.calls();
    Ok(calls.contains_key("fcall") && !calls.contains_key("evalsha") && !calls.contains_key("eval"))
}

async fn until_functions(pool: &Pool, server: &RedisServer) -> Result<()> {
    until("calls of functions", async || {
        run_tasks(pool, 20).await?;
        uses_functions(pool, server).await
    })
    .await
}

#[tokio::test]
async fn a_busy_pool_loads_its_library_again_when_the_server_has_lost_it() -> Result<()> {
    let server = RedisServer::start();
    let (pool, _worker) = echo(&patient(&server.url()), "p").await?;
    assert!(!uses_functions(&pool, &server).await?, "a program of a few calls loads nothing");
    until_functions(&pool, &server).await?;
    server.run("FUNCTION FLUSH");
    run_tasks(&pool, 1).await?;
    until_functions(&pool, &server).await
}

#[tokio::test]
async fn a_user_without_the_rights_for_functions_and_pushes_leaves_no_refusal_in_the_log() -> Result<()> {
    let server = RedisServer::start();
    for (user, lacks) in [("caller", "-function"), ("neither", "-fcall -function -pubsub")] {
        server.run(&format!("ACL SETUSER {user} on >pw ~* &* +@all {lacks}"));
        let (pool, _worker) =
            echo(&patient(&format!("redis://{user}:pw@{}", server.address())), user).await?;
        run_tasks(&pool, 80).await?;
        assert!(!uses_functions(&pool, &server).await?);
    }
    let log = server.run("ACL LOG");
    assert!(!log.contains("reason"), "{log}");
    Ok(())
}

#[tokio::test]
async fn a_right_that_is_taken_away_fails_no_call() -> Result<()> {
    let server = RedisServer::start();
    server.run("ACL SETUSER app on >pw ~* &* +@all");
    let (pool, _worker) = echo(&patient(&format!("redis://app:pw@{}", server.address())), "p").await?;
    until_functions(&pool, &server).await?;
    server.run("ACL SETUSER app -fcall");
    run_tasks(&pool, 3).await?;
    assert!(!uses_functions(&pool, &server).await?);
    Ok(())
}

#[tokio::test]
async fn a_server_without_functions_and_a_url_that_declines_them_get_no_library() -> Result<()> {
    let without = RedisServer::with(&["--rename-command", "FCALL", ""]);
    let with = RedisServer::start();
    for (server, parameters) in [(&without, ""), (&with, "&functions=false")] {
        let (pool, _worker) = echo(&(patient(&server.url()) + parameters), "p").await?;
        run_tasks(&pool, 80).await?;
        assert!(!server.run("FUNCTION LIST").contains("ponos_"));
    }
    Ok(())
}

#[tokio::test]
async fn a_full_server_refuses_a_new_task_by_its_function_and_still_lets_tasks_end() -> Result<()> {
    let server = RedisServer::start();
    let (pool, worker) = echo(&patient(&server.url()), "p").await?;
    until_functions(&pool, &server).await?;
    worker.close().await;
    let task = pool.enqueue("echo", "waits").await?;
    server.run("CONFIG SET maxmemory 1");
    server.run("CONFIG RESETSTAT");
    assert_eq!(pool.enqueue("echo", "more").await.unwrap_err().kind(), ponos::ErrorKind::Limited);
    task.cancel().await?;
    assert!(!server.calls().contains_key("evalsha"));
    Ok(())
}

#[tokio::test]
async fn an_error_in_a_function_names_its_source() -> Result<()> {
    let server = RedisServer::start();
    let (pool, worker) = echo(&patient(&server.url()), "p").await?;
    until_functions(&pool, &server).await?;
    worker.close().await;
    server.run("SET ponos:{p}:w:p:m damaged");
    let error = pool.enqueue("echo", "").await.unwrap_err();
    assert!(
        error.message().contains("user_function") && error.message().contains("(in lua/pool/counts.lua:"),
        "{error}"
    );
    Ok(())
}

#[tokio::test]
async fn the_check_names_the_libraries_of_other_releases() -> Result<()> {
    let server = RedisServer::start();
    let (pool, _worker) = echo(&patient(&server.url()), "p").await?;
    until_functions(&pool, &server).await?;
    let client = Ponos::open(&server.url()).await?;
    let finding =
        async || Ok::<_, Error>(client.check().await?.into_iter().find(|it| it.subject == "functions"));
    assert!(finding().await?.is_none());
    let old = "#!lua name=ponos_old\nredis.register_function('ponos_old_apply', function() end)";
    assert!(server.command(&["FUNCTION", "LOAD", old]).contains("ponos_old"));
    assert!(finding().await?.is_some_and(|it| it.message.contains("loaded ponos_old:")));
    Ok(())
}

#[tokio::test]
#[ignore = "make ci-long: it runs several servers"]
async fn each_node_of_a_cluster_gets_the_library_when_a_pool_moves_there() -> Result<()> {
    let cluster = Cluster::start(0, STEADY);
    let (pool, _worker) = echo(&patient(&cluster.url()), "p").await?;
    let first = cluster.primary("p");
    until_functions(&pool, &cluster.nodes[first]).await?;
    assert!(cluster.nodes[first].calls().contains_key("pubsub|shardnumsub"));
    let moving = cluster.begin_move("p");
    moving.move_keys();
    moving.finish();
    let second = cluster.primary("p");
    assert_ne!(first, second);
    until_functions(&pool, &cluster.nodes[second]).await
}
