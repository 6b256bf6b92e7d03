//! `confirm=replica`, and what a server says of its durability.

use ponos::{ErrorKind, Persistence, Ponos, Result, StepBuilder};
use ponos_test_support::{Cluster, RedisServer, STEADY};

use super::{eventually, pair, refused};

/// All kinds of write in the scope `s` fail while its replica stands still, and each is applied once.
async fn writes_wait_for(replica: &RedisServer, url: &str) -> Result<()> {
    let client = Ponos::open(&format!("{url}?confirm=replica&timeout=3s")).await?;
    let (map, stream, pool) = (client.map("s").await?, client.stream("s").await?, client.pool("s").await?);
    replica.pause();
    let step = StepBuilder::new().map(map.txn().incr("n", 10));
    let (counted, published, enqueued, stepped) =
        tokio::join!(map.incr("n", 1), stream.publish("t", ""), pool.enqueue("k", ""), step.commit());
    for error in [counted.unwrap_err(), published.unwrap_err(), enqueued.unwrap_err(), stepped.unwrap_err()] {
        assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Unavailable, true), "{error}");
        assert!(error.message().contains("replicas have not confirmed"), "{error}");
    }
    replica.resume();
    assert_eq!(map.incr("n", 1).await?.value, 12);
    assert_eq!((stream.info().await?.unwrap().len, pool.backlog().await?[0].tasks), (1, 1));
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_write_fails_without_its_replica_also_when_it_is_repeated() -> Result<()> {
    let (log, (primary, replica)) = (ponos_test_support::Log::capture(), pair());
    writes_wait_for(&replica, &primary.url()).await?;
    assert!(super::warnings(&log, &["too few replicas"]) > 0);
    Ok(())
}

#[tokio::test]
#[ignore = "make ci-long: it runs several servers"]
async fn a_write_in_a_cluster_waits_for_the_replica_of_its_shard() -> Result<()> {
    let cluster = Cluster::start(1, STEADY);
    let (primary, replica) = (&cluster.nodes[cluster.primary("s")], &cluster.nodes[cluster.primary("s") + 3]);
    replica.catch_up(primary);
    writes_wait_for(replica, &cluster.url()).await?;
    // A replica does as a seed.
    assert_eq!(Ponos::open(&replica.url()).await?.durability().await?.replicas, Some(1));
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn the_wait_for_replicas_blocks_a_connection_of_its_own() -> Result<()> {
    let (primary, replica) = pair();
    let client = Ponos::open(&format!("{}?confirm=replica&timeout=40s", primary.url())).await?;
    let map = client.map("m").await?;
    replica.pause();
    let beside = async {
        eventually("a blocked connection beside that of the write", || {
            let connections = primary.run("CLIENT LIST");
            connections.contains("flags=b") && connections.contains("cmd=eval")
        })
        .await;
        replica.resume();
    };
    tokio::join!(map.set("k", "v"), beside).0.map(drop)
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_server_that_cannot_confirm_is_refused() {
    let (alone, forbidding) = (RedisServer::start(), RedisServer::with(&["--rename-command", "WAIT", ""]));
    let said = refused(&format!("{}?confirm=replica", alone.url()), ErrorKind::Unavailable).await;
    assert!(said.contains("needs 1 connected replica") && said.contains("has 0"), "{said}");
    let said = refused(&format!("{}?confirm=replica", forbidding.url()), ErrorKind::Invalid).await;
    assert!(said.contains("needs the command WAIT"), "{said}");
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn durability_is_what_the_server_tells() -> Result<()> {
    let (primary, _replica) = pair();
    let client = Ponos::open(&format!("{}?confirm=replica", primary.url())).await?;
    let told = client.durability().await?;
    assert_eq!(
        (told.replicas, told.confirmed_by, told.eviction.as_deref()),
        (Some(1), 1, Some("noeviction"))
    );
    for (name, value, wanted) in [
        ("save", "", Persistence::Off),
        ("save", "3600 1", Persistence::Snapshots),
        ("appendonly", "yes", Persistence::Log),
        ("appendfsync", "always", Persistence::SyncedLog),
    ] {
        assert_eq!(primary.command(&["CONFIG", "SET", name, value]), "+OK\r\n");
        assert_eq!(client.durability().await?.persistence, wanted);
    }
    primary.run("ACL SETUSER default -@dangerous");
    let told = client.durability().await?;
    assert_eq!((told.persistence, told.replicas, told.eviction), (Persistence::Unknown, None, None));
    Ok(())
}
