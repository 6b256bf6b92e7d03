//! Each sort of write, under each sort of loss, is reported once: by a warning and by a metric.

use std::time::Duration;

use futures_util::future::try_join_all;
use ponos::stream::{Message, PublishOptions};
use ponos::{
    ImportOptions, MetricsOptions, Ponos, Result, Scope, SetOptions, Sink, StepBuilder, StreamOptions,
};
use ponos_test_support::{Log, Proxy, RedisServer, SavedServer, soon};

use super::{eventually, warnings};

/// Each object gets one sort of write.
const MAPS: [&str; 4] = ["set", "closed-map", "unopened", "step-map"];
const STREAMS: [&str; 6] = ["publish", "closed-stream", "inspected", "step-stream", "delayed", "ack"];
const POOLS: [&str; 2] = ["enqueue", "closed-pool"];

/// Another client creates the objects.
async fn prepare(name: &str) -> Result<SavedServer> {
    let server = SavedServer::start(name);
    let client = Ponos::open(&server.url()).await?;
    create(&client.scope("shop")).await?;
    client.close().await;
    Ok(server)
}

async fn create(shop: &Scope) -> Result<()> {
    try_join_all(MAPS.map(async |name| shop.map(name).await?.set("k", "").await)).await?;
    try_join_all(STREAMS.map(async |name| shop.stream(name).await?.publish("t", "").await)).await?;
    try_join_all(POOLS.map(async |name| shop.pool(name).await?.enqueue("k", "").await)).await.map(drop)
}

/// The server saves before the writes.
async fn write(server: &SavedServer) -> Result<(Ponos, Sink)> {
    let client = Ponos::open(&server.url()).await?;
    let shop = client.scope("shop");
    let sink = shop.stream("ack").await?.sink("g").await?;
    shop.stream("ack").await?.publish("t", "").await?;
    server.save();
    soon("an event", sink.next()).await.unwrap()?.event().unwrap().ack().await?;
    for [map, stream, pool] in [["set", "publish", "enqueue"], ["closed-map", "closed-stream", "closed-pool"]]
    {
        shop.map(map).await?.set("k", "v").await?;
        shop.stream(stream).await?.publish("t", "").await?;
        shop.pool(pool).await?.enqueue("k", "").await?;
    }
    shop.map("closed-map").await?.close().await;
    shop.stream("closed-stream").await?.close().await;
    shop.pool("closed-pool").await?.close().await;
    shop.map_set("unopened", "k", "v", SetOptions::default()).await?;
    shop.stream_with("inspected", StreamOptions::default().inspect()).await?.publish("t", "").await?;
    let later = PublishOptions::default().delay(Duration::from_secs(3_600));
    shop.stream("delayed").await?.publish_with("t", "", later).await?;
    let step = StepBuilder::new().map(shop.map("step-map").await?.txn().set("k", "v"));
    step.publish(&shop.stream("step-stream").await?, [Message::new("t", "")]).commit().await?;
    Ok((client, sink))
}

async fn all_are_reported(log: &Log, client: &Ponos) -> Result<()> {
    for (kind, names) in [("map", &MAPS[..]), ("stream", &STREAMS), ("pool", &POOLS)] {
        for name in names {
            let object = format!("scope=\"shop\" kind=\"{kind}\" name=\"{name}\"");
            eventually(name, || warnings(log, &["has lost", &object]) == 1).await;
            let metrics = client.metrics(MetricsOptions::default()).await?;
            assert!(
                metrics.contains(&format!("ponos_losses_total{{scope=\"shop\",{kind}=\"{name}\"}} 1")),
                "{metrics}"
            );
        }
    }
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn after_a_restart_from_an_older_snapshot() -> Result<()> {
    let mut server = prepare("older").await?;
    let log = Log::capture();
    let (client, _sink) = write(&server).await?;
    server.restore();
    all_are_reported(&log, &client).await
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn after_a_flush_also_if_the_objects_are_created_again() -> Result<()> {
    for is_created_again in [false, true] {
        let server = prepare("flush").await?;
        let log = Log::capture();
        let (client, _sink) = write(&server).await?;
        server.run("FLUSHALL");
        if is_created_again {
            create(&Ponos::open(&server.url()).await?.scope("shop")).await?;
        }
        all_are_reported(&log, &client).await?;
    }
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn an_idle_producer_notices_a_flush() -> Result<()> {
    let server = SavedServer::start("idle");
    let log = Log::capture();
    let client = Ponos::open(&server.url()).await?;
    client.pool("p").await?.enqueue("k", "").await?;
    server.run("FLUSHALL");
    eventually("a warning", || warnings(&log, &["has lost"]) == 1).await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_restart_with_all_data_is_no_loss_and_neither_is_a_destroy() -> Result<()> {
    for is_destroyed in [false, true] {
        let mut server = prepare("kept").await?;
        let log = Log::capture();
        let (client, _sink) = write(&server).await?;
        if is_destroyed {
            let shop = Ponos::open(&server.url()).await?.scope("shop");
            try_join_all(MAPS.map(|name| shop.destroy_map(name))).await?;
            try_join_all(STREAMS.map(|name| shop.destroy_stream(name))).await?;
            try_join_all(POOLS.map(|name| shop.destroy_pool(name))).await?;
            create(&shop).await?;
        }
        server.save();
        // Its report shows that the client has compared its writes.
        client.map("witness").await?.set("k", "").await?;
        server.restore();
        eventually("the witness", || warnings(&log, &["has lost", "witness"]) == 1).await;
        client.close().await;
        assert_eq!(warnings(&log, &["lost", "shop"]), 0, "{:?}", log.lines());
    }
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_lost_destroy_is_reported_and_one_that_an_import_has_undone_is_not() -> Result<()> {
    let log = Log::capture();
    let mut server = SavedServer::start("lost-destroy");
    let client = Ponos::open(&server.url()).await?;
    for name in ["imported", "lost"] {
        client.map(name).await?.set("k", "").await?;
    }
    let mut export = Vec::new();
    client.scope("imported").export(&mut export).await?;
    client.map("imported").await?.close().await;
    client.destroy_map("imported").await?;
    client.scope("imported").import(&mut &export[..], ImportOptions::default()).await?;
    server.save();
    client.destroy_map("lost").await?;
    server.restore();
    eventually("a warning", || warnings(&log, &["has lost", "name=\"lost\""]) == 1).await;
    client.close().await;
    assert_eq!(warnings(&log, &["imported"]), 0);
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_failover_and_back_is_reported_to_a_client_that_has_missed_both() -> Result<()> {
    let log = Log::capture();
    let [first, second] = [(); 2].map(|()| RedisServer::with(&["--repl-diskless-sync-delay", "0"]));
    let copy = async |to: &RedisServer, from: &RedisServer| {
        to.run(&format!("REPLICAOF 127.0.0.1 {}", from.port()));
        eventually("the copy", || to.run("INFO replication").contains("master_link_status:up")).await;
        to.run("REPLICAOF NO ONE");
    };
    let line = Proxy::start(first.port()).await;
    let client = Ponos::open(&line.url()).await?;
    let pool = client.pool("p").await?;
    pool.enqueue("kept", "").await?;
    copy(&second, &first).await;
    pool.enqueue("lost", "").await?;
    line.close();
    copy(&first, &second).await;
    Ponos::open(&first.url()).await?.pool("p").await?.enqueue("in-its-place", "").await?;
    line.open();
    eventually("a warning", || warnings(&log, &["failed over and back", "name=\"p\""]) == 1).await;
    Ok(())
}
