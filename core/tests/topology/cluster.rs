//! Redis Cluster: scopes on their shards, moving slots, failed shards.

use std::time::Duration;

use ponos::pool::{Handlers, Job};
use ponos::{ClientStatus, Error, ErrorKind, Event, Map, Ponos, Result, Status};
use ponos_test_support::{Cluster, Log, Proxy, RedisServer, STEADY, free_address, soon, until};

use super::{eventually, refused, warnings};

/// A scope on each shard, in their order.
const SCOPES: [&str; 3] = ["b", "c", "a"];

fn calls(nodes: &[RedisServer], command: &str) -> u64 {
    nodes.iter().filter_map(|node| node.calls().get(command).copied()).sum()
}

#[tokio::test]
#[ignore = "make ci-long: it runs several servers"]
async fn each_scope_stays_on_its_shard_with_its_messages_and_replies() -> Result<()> {
    let cluster = Cluster::start(0, STEADY);
    for node in &cluster.nodes {
        node.run("ACL SETUSER app on >pw ~ponos:* &ponos:* +@all -@dangerous -@admin");
    }
    let url = |node: usize| format!("redis://app:pw@{},{}", free_address(), cluster.nodes[node].address());
    let (asker, replier) = (Ponos::open(&url(0)).await?, Ponos::open(&url(1)).await?);
    for (scope, node) in SCOPES.into_iter().zip(&cluster.nodes) {
        let (asks, replies) = (asker.stream(scope).await?, replier.stream(scope).await?);
        let sink = replies.sink("g").await?;
        let reply = async { replies.reply(&sink.next().await.unwrap()?.event().unwrap(), "answer").await };
        assert_eq!(
            tokio::try_join!(asks.request("t", vec![7; 5_000], Duration::from_secs(30)), reply)?,
            ("answer".into(), true)
        );
        let channels = node.run("PUBSUB SHARDCHANNELS");
        assert_eq!(channels.matches(&format!("{{{scope}}}")).count(), 2, "{channels}");
    }
    let before = calls(&cluster.nodes, "evalsha");
    eventually("heartbeats", || calls(&cluster.nodes, "evalsha") > before + 20).await;
    assert!(cluster.nodes.iter().all(|node| !node.run("INFO errorstats").contains("CROSSSLOT")));
    assert_eq!(
        (calls(&cluster.nodes, "publish"), calls(&cluster.nodes, "cluster|slots")),
        (0, 2),
        "no refresh while all is well"
    );
    assert!(refused(&format!("{}/1", cluster.url()), ErrorKind::Invalid).await.contains("only database 0"));
    assert!(
        refused(&format!("{}?confirm=replica", cluster.url()), ErrorKind::Unavailable)
            .await
            .contains("replica")
    );
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn while_a_slot_moves_scripts_are_not_applied_and_leases_and_reads_go_on() -> Result<()> {
    let cluster = Cluster::start(0, STEADY);
    let client = Ponos::open(&format!("{}?timeout=3s", cluster.url())).await?;
    let (map, pool) = (client.map("b").await?, client.pool("b").await?);
    let _worker = pool.work(Handlers::new().on("k", |_: Job| async { Ok::<_, Error>("done") })).await?;
    map.set("k", "v").await?;
    cluster.nodes.iter().for_each(|node| drop(node.run("CONFIG RESETSTAT"))); // any seed may have run the probe
    let moving = cluster.begin_move("b");
    for _ in 0..2 {
        // A clear has all its keys, deletes one and creates it again: it would stop half way.
        let (cleared, enqueued) = tokio::join!(map.clear(), pool.enqueue("k", ""));
        for error in [cleared.unwrap_err(), enqueued.unwrap_err()] {
            assert!(!error.maybe_applied() && error.message().contains("being moved"), "{error}");
        }
        assert!(map.get_latest("k").await?.is_some());
        moving.move_keys();
    }
    assert!(calls(&cluster.nodes[1..], "zadd") > 0, "a lease follows its key");
    assert_eq!(calls(&cluster.nodes[1..], "eval"), 0, "no script does");
    moving.finish();
    assert_eq!(soon("a result", pool.enqueue("k", "").await?.result()).await?, "done");
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn writes_wait_for_a_move_in_their_order_and_subscribers_follow_without_a_loss() -> Result<()> {
    let (log, cluster) = (Log::capture(), Cluster::start(0, STEADY));
    let url = format!("{}?timeout=40s", cluster.url());
    let (writer, hearer) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
    let (map, copy) = (writer.map("b").await?, hearer.map("b").await?);
    let mut watcher = copy.watch("*");
    watcher.next().await;
    for _ in 0..3 {
        let (source, moving) = (&cluster.nodes[cluster.primary("b")], cluster.begin_move("b"));
        source.run("CONFIG RESETSTAT");
        let sets =
            futures_util::future::try_join_all((0..600).map(|number| map.set("k", number.to_string())));
        let finish = async {
            eventually("a refusal", || source.run("INFO errorstats").contains("errorstat_")).await;
            moving.finish();
        };
        tokio::join!(sets, finish).0?;
        for number in 0..600 {
            let event = soon("a change", watcher.next()).await;
            assert!(
                matches!(&event, Some(Event::Set { value, .. }) if *value == number.to_string()),
                "{number}: {event:?}"
            );
        }
        let target = &cluster.nodes[cluster.primary("b")];
        eventually("both subscriptions", || {
            target.run("PUBSUB SHARDNUMSUB ponos:{b}:m:b:c0").ends_with(":2\r\n")
        })
        .await;
    }
    assert_eq!(warnings(&log, &["lost"]), 0);
    Ok(())
}

#[tokio::test]
#[ignore = "make ci-long: it runs several servers"]
async fn the_channels_of_many_slots_are_subscribed_to_again_and_given_up() -> Result<()> {
    let cluster = Cluster::start(0, STEADY);
    let (client, mut maps) = (Ponos::open(&cluster.url()).await?, Vec::<Map>::new());
    for number in 0..60 {
        maps.push(client.map(&format!("m{number}")).await?);
    }
    let channels = || {
        cluster.nodes.iter().map(|node| node.info("stats", "pubsubshard_channels") as usize).sum::<usize>()
    };
    for node in &cluster.nodes {
        node.run("ACL SETUSER default -ssubscribe");
        node.run("CLIENT KILL TYPE pubsub");
    }
    eventually("none is live", || maps.iter().all(|map| map.status() != Status::Live)).await;
    cluster.nodes.iter().for_each(|node| drop(node.run("ACL SETUSER default +@all")));
    eventually("all are live", || channels() == 60 && maps.iter().all(|map| map.status() == Status::Live))
        .await;
    for map in maps {
        map.close().await;
    }
    let _last = client.map("last").await?;
    eventually("only one is left", || channels() == 1).await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci-long: it runs several servers"]
async fn a_shard_that_hangs_delays_only_its_own_scopes() -> Result<()> {
    let cluster = Cluster::start(0, STEADY);
    let client = Ponos::open(&format!("{}?timeout=60s", cluster.url())).await?;
    // It is also the one that tells the time.
    let hung = cluster.primary("ponos:clock");
    let (stuck, other) = (client.map(SCOPES[hung]).await?, SCOPES[(hung + 1) % 3]);
    cluster.nodes[hung].pause();
    let beside = async {
        eventually("lost", || client.status() == ClientStatus::Lost && stuck.status() != Status::Live).await;
        for client in [&client, &Ponos::open(&cluster.url()).await?] {
            client.map(other).await?.set("k", "v").await?;
            client.stream(other).await?.sink("g").await?;
        }
        cluster.nodes[hung].resume();
        Ok(())
    };
    assert_eq!(tokio::try_join!(stuck.incr("n", 1), beside)?.0.value, 1);
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_lost_answer_is_not_sent_again_like_a_redirect() -> Result<()> {
    let cluster = Cluster::start(0, STEADY);
    let proxy = Proxy::start(cluster.nodes[0].port()).await;
    let client = Ponos::open(&format!(
        "{}?address_map={}={}",
        cluster.url(),
        cluster.nodes[0].address(),
        proxy.address()
    ))
    .await?;
    let map = client.map("b").await?;
    map.incr("n", 1).await?;
    proxy.swallow_answer_to(b"EVALSHA");
    assert_eq!((map.incr("n", 1).await?.value, proxy.swallowed()), (2, true));
    Ok(())
}

#[tokio::test]
#[ignore = "make ci-long: it runs several servers"]
async fn the_seed_leads_to_the_cluster_when_all_its_addresses_have_changed() -> Result<()> {
    let (old, new) = (Cluster::start(0, STEADY), Cluster::start(0, STEADY));
    let seed = Proxy::start(old.nodes[0].port()).await;
    let client = Ponos::open(&seed.url()).await?;
    let map = client.map("a").await?;
    seed.point_at(new.nodes[0].port());
    drop(old);
    until("a write", async || Ok::<_, Error>(map.set("k", "v").await.is_ok())).await?;
    eventually("live", || client.status() == ClientStatus::Live && map.status() == Status::Live).await;
    Ok(())
}
