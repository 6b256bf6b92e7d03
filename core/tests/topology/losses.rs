//! Each sort of write, under each sort of loss, is reported once: by a warning and by a metric.

use std::time::Duration;

use futures_util::future::try_join_all;
use ponos::stream::{Message, PublishOptions};
use ponos::{MetricsOptions, Ponos, Result, Scope, SetOptions, Sink, StepBuilder, StreamOptions};
use ponos_test_support::{Log, SavedServer, soon};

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
async fn after_a_restart_from_an_older_snapshot() -> Result<()> {
    let mut server = prepare("older").await?;
    let log = Log::capture();
    let (client, _sink) = write(&server).await?;
    server.restore();
    all_are_reported(&log, &client).await
}

#[tokio::test]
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
