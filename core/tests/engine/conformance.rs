//! Every engine passes the conformance suite; two clients of one engine count as one.
#![cfg(feature = "testkit")]

use ponos::engine::memory;
use ponos::engine::redis::Redis;
use ponos::engine::{Engine, testkit};
use ponos::pool::{Handlers, Job};
use ponos::{OpenOptions, Settings};
use ponos_test_support::{Cluster, PostgresServer, RedisServer, STEADY, Sentinels, SqliteFile, patient};

#[tokio::test]
async fn the_memory_engine_conforms() {
    testkit::run(&memory::open("conformance", 1 << 20, 10_000), "m").await;
    assert!(testkit::names().len() >= 20);
}

#[tokio::test]
async fn the_sqlite_engine_conforms() -> ponos::Result<()> {
    let file = SqliteFile::new();
    let (settings, deployment) = Settings::with_deployment(&file.url(), &OpenOptions::default())?;
    let engine = ponos::engine::sqlite::open(&deployment.sqlite.expect("a file"), &settings).await?;
    testkit::run(&engine, "s").await;
    engine.close().await
}

#[tokio::test]
#[ignore = "make ci: it needs Postgres"]
async fn the_postgres_engine_conforms() -> ponos::Result<()> {
    let server = PostgresServer::start();
    let (settings, deployment) = Settings::with_deployment(&server.url(), &OpenOptions::default())?;
    let database = deployment.postgres.expect("a database");
    let engine = ponos::engine::postgres::open(&database, &settings).await?;
    testkit::run(&engine, "applier").await;
    // A client with a worker has the turn, so the commands and answers of the first one go through the inbox.
    let other = ponos::Ponos::open(&patient(&server.url())).await?;
    let handlers = Handlers::new().on("nothing", async |_: Job| Ok::<_, ponos::Error>(""));
    let _worker = other.pool("turn").await?.work(handlers).await?;
    testkit::run(&engine, "sender").await;
    other.close().await;
    engine.close().await
}

async fn conforms(url: &str) -> ponos::Result<()> {
    let engine = Redis::open(url).await?;
    testkit::run(&engine, "r").await;
    engine.close().await
}

#[tokio::test]
async fn the_redis_engine_conforms() -> ponos::Result<()> {
    let server = RedisServer::start();
    conforms(&server.url()).await
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn it_conforms_behind_sentinels_with_confirmed_writes() -> ponos::Result<()> {
    let sentinels = Sentinels::start(STEADY);
    conforms(&format!("{}?confirm=replica", sentinels.url())).await
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn it_conforms_on_a_cluster() -> ponos::Result<()> {
    let cluster = Cluster::start(0, STEADY);
    conforms(&cluster.url()).await
}
