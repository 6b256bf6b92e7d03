//! A client knows whom it talks to, on real servers. `sim/tests/right_server.rs` has many more orders of events.

use ponos::{ClientStatus, ErrorKind, Ponos, Result};
use ponos_test_support::{Cluster, Proxy, RedisServer, STEADY, until};

use super::{eventually, refused};

#[tokio::test]
#[ignore = "make ci-long: it runs several servers"]
async fn a_client_does_not_use_another_cluster_at_the_address_of_its_primary() -> Result<()> {
    let own = Cluster::start(1, STEADY);
    let other = Cluster::start(0, STEADY);
    let address = Proxy::start(own.nodes[0].port()).await;
    let url =
        format!("{}?timeout=3s&address_map={}={}", own.url(), own.nodes[0].address(), address.address());
    let client = Ponos::open(&url).await?;
    let map = client.map("b").await?;
    map.set("before", "").await?;
    address.point_at(other.nodes[0].port());
    address.cut();
    eventually("lost", || client.status() == ClientStatus::Lost).await;
    let error = map.set("k", "").await.unwrap_err();
    assert!(error.message().contains("is not in the cluster"), "{error}");
    assert_eq!(client.objects().await?.unreachable, [own.nodes[0].address()]);
    own.wait_for_promotion(3, true);
    until("writes go on", async || Result::<_>::Ok(map.set("after", "").await.is_ok())).await?;
    assert_eq!(map.len(), 2);
    assert_eq!(other.nodes[0].run("DBSIZE"), ":0\r\n");
    // A seed that answers late does not count.
    let mixed = format!("{},{}", own.nodes[1].url(), other.nodes[1].address());
    let is_refused = |error: ponos::Error| error.message().contains("different clusters");
    until("a refusal", async || Ok(Ponos::open(&mixed).await.is_err_and(is_refused))).await
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn nodes_without_a_host_name_and_hidden_endpoints_are_reached() -> Result<()> {
    let cluster = Cluster::start(0, STEADY);
    for preferred in ["hostname", "unknown-endpoint"] {
        for node in &cluster.nodes {
            node.run(&format!("CONFIG SET cluster-preferred-endpoint-type {preferred}"));
        }
        // The name "seed" leads only to the first node, unless the endpoints are hidden.
        let seed = format!("seed:{}", cluster.nodes[0].port());
        let reach = if preferred == "hostname" { cluster.nodes[0].address() } else { "127.0.0.1".to_owned() };
        let client = Ponos::open(&format!("redis://{seed}?address_map=seed={reach}")).await?;
        for scope in ["a", "b", "c"] {
            client.map(scope).await?.set("k", "").await?;
        }
        cluster.begin_move("b").finish();
        client.map("b").await?.set("k", "moved").await?;
        let listing = client.objects().await?;
        assert_eq!((listing.objects.len(), listing.unreachable.len()), (3, 0), "{preferred}");
    }
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_sentinel_that_has_begun_again_at_a_lower_epoch_is_followed() -> Result<()> {
    let old = RedisServer::start();
    let new = RedisServer::start();
    let monitoring = |server: &RedisServer, epoch| {
        RedisServer::sentinel(&format!(
            "sentinel monitor main 127.0.0.1 {} 1\nsentinel config-epoch main {epoch}\n",
            server.port()
        ))
    };
    let sentinels = [monitoring(&old, 3), monitoring(&new, 1)];
    let address = Proxy::start(sentinels[0].port()).await;
    let client = Ponos::open(&format!("redis+sentinel://{}/main", address.address())).await?;
    let _map = client.map("m").await?;
    address.point_at(sentinels[1].port());
    address.cut();
    eventually("the new primary", || new.run("PUBSUB CHANNELS ponos*") != "*0\r\n").await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn open_names_the_shard_that_has_stopped_a_whole_cluster() {
    let mut cluster = Cluster::start(0, STEADY);
    cluster.nodes[1].kill();
    for node in [0, 2] {
        cluster.nodes[node].run("CONFIG SET cluster-require-full-coverage yes cluster-node-timeout 1000");
    }
    let is_down = |node: &usize| cluster.nodes[*node].run("CLUSTER INFO").contains("state:fail");
    eventually("the failure", || [0, 2].iter().all(is_down)).await;
    let said = refused(&cluster.url(), ErrorKind::Unavailable).await;
    assert!(said.starts_with(&cluster.nodes[1].url()), "{said}");
}
