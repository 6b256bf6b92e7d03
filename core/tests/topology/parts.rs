//! Pools and streams with parts: their creation, and shards that come back empty.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use ponos::pool::{PoolOptions, TaskOptions};
use ponos::stream::{PublishOptions, SinkOptions};
use ponos::{ErrorKind, Ponos, Result, StreamOptions};
use ponos_test_support::{Cluster, RedisServer, STEADY, patient};
use tokio::time::{Instant, sleep_until};

use super::random_controls::{FAULT_AFTER, PHASE_TIME, run};

/// Whether an export of the scope succeeds, and the metrics name no missing part.
async fn is_whole(client: &Ponos) -> Result<bool> {
    let mut options = ponos::MetricsOptions::default();
    options.server = true;
    let is_named = client.metrics(options).await?.contains("ponos_part_missing{");
    let exported = client.scope("shop").export(&mut Vec::new()).await;
    assert_eq!(exported.is_err(), is_named, "{exported:?}");
    Ok(!is_named)
}

#[tokio::test]
async fn a_user_without_rights_on_the_parts_creates_nothing() -> Result<()> {
    let server = RedisServer::start();
    server.run("ACL SETUSER app on >pw ~ponos:{shop}* ~ponos:alarms* ~ponos:clock* &ponos:* +@all");
    let client = Ponos::open(&patient(&format!("redis://app:pw@{}", server.address()))).await?;
    let shop = client.scope("shop");
    let refusals = [
        shop.pool_with("jobs", PoolOptions::default().parts(3)).await.unwrap_err(),
        shop.stream_with("orders", StreamOptions::default().parts(3)).await.unwrap_err(),
    ];
    for error in refusals {
        assert!(error.kind() == ErrorKind::Invalid && error.message().contains("lacks the right"), "{error}");
    }
    assert_eq!(shop.pool("jobs").await?.info().await?.parts, 1);
    assert_eq!(shop.stream("orders").await?.parts(), 1);
    Ok(())
}

#[tokio::test]
async fn a_pool_whose_creator_was_killed_has_lost_nothing() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&patient(&server.url())).await?;
    client.scope("shop").pool_with("jobs", PoolOptions::default().parts(3)).await?.close().await;
    server.delete_keys("ponos:{shop#1of3*");
    assert!(!is_whole(&client).await?);
    server.delete_keys("ponos:{shop#copy*");
    assert!(is_whole(&client).await?);
    Ok(())
}

#[tokio::test]
async fn the_first_dead_letter_of_each_life_creates_all_parts_of_its_stream() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&patient(&server.url())).await?;
    let orders = client.scope("shop").stream_with("orders", StreamOptions::default().parts(3)).await?;
    let sink = orders.sink_with("billing", SinkOptions::default().dead_letter("dead")).await?;
    for _ in 0..2 {
        orders.publish_with("paid", "", PublishOptions::default().key("ann")).await?;
        sink.next().await.unwrap()?.event().unwrap().term("no such account").await?;
        assert!(is_whole(&client).await?);
        server.delete_keys("ponos:{shop#?of3*}:s:dead:*");
    }
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn parts_whose_number_is_lost_twice_stop_an_export_until_they_are_opened() -> Result<()> {
    let cluster = Cluster::start(0, STEADY);
    let open = async || Ok::<_, ponos::Error>(Ponos::open(&patient(&cluster.url())).await?.scope("shop"));
    let with_parts = || PoolOptions::default().parts(6);
    let pool = open().await?.pool_with("jobs", with_parts()).await?;
    for number in 0..60 {
        pool.enqueue_with("send", "", TaskOptions::default().key(number.to_string())).await?;
    }
    pool.close().await;
    let has_number = |node: &&RedisServer| {
        ["KEYS ponos:{shop}*", "KEYS ponos:{shop#copy*"].iter().any(|keys| node.run(keys).contains("jobs"))
    };
    for node in cluster.nodes.iter().filter(has_number) {
        node.run("FLUSHALL");
    }

    let shop = open().await?;
    let refusal = async || shop.export(&mut Vec::new()).await.unwrap_err().to_string();
    assert!(refusal().await.contains("open it once with parts=6"));
    shop.pool("jobs").await?.enqueue("send", "").await?;
    assert!(refusal().await.contains("open it once with parts=6"));

    shop.destroy_pool("jobs").await?;
    let shop = open().await?;
    assert!(shop.pool_with("jobs", with_parts()).await?.info().await?.kinds[0].queued > 0);
    shop.export(&mut Vec::new()).await.map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make ci-long: it takes two minutes"]
async fn after_each_loss_of_a_shard_parts_behave_as_one() -> Result<()> {
    const PHASE_COUNT: usize = 3;
    let mut cluster = Cluster::start(0, STEADY);
    let (url, began) = (cluster.url(), Instant::now());
    let restarts = async {
        for (phase, node) in cluster.nodes[..PHASE_COUNT].iter_mut().enumerate() {
            sleep_until(began + PHASE_TIME * phase as u32 + FAULT_AFTER).await;
            tokio::task::block_in_place(|| node.restart());
        }
    };
    let (many, one, ()) = tokio::join!(
        Box::pin(run(1, PHASE_COUNT, 6, async || Ponos::open(&url).await)),
        Box::pin(run(1, PHASE_COUNT, 1, async || Ponos::open("memory://parts-as-one").await)),
        restarts
    );
    assert_eq!(many?, one?);
    Ok(())
}
