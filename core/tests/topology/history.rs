//! One address in front of a primary that is replaced, as managed services have it.

use ponos::pool::{Handlers, Job, TaskOptions};
use ponos::{
    ClientStatus, Error, ErrorKind, Event, From, Ponos, Reason, Result, SetOptions, Status, WatchOptions,
};
use ponos_test_support::{Log, Proxy, RedisServer, soon, until};

use super::{eventually, pair, warnings};

struct Service {
    old: RedisServer,
    new: RedisServer,
    address: Proxy,
}

impl Service {
    async fn start() -> Self {
        let (old, new) = pair();
        Self { address: Proxy::start(old.port()).await, old, new }
    }

    async fn open(&self) -> Result<Ponos> {
        Ponos::open(&self.address.url()).await
    }

    /// What is written from now on will be lost.
    fn detach_replica(&self) {
        self.new.catch_up(&self.old);
        self.new.run("REPLICAOF NO ONE");
    }

    fn fail_over(&mut self) {
        self.address.point_at(self.new.port());
        self.old.kill();
    }
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_lost_task_is_called_lost_and_reported_to_a_client_that_calls_no_more() -> Result<()> {
    let (log, mut service) = (Log::capture(), Service::start().await);
    let client = service.open().await?;
    let (hit, spared) = (client.pool("hit").await?, client.pool("spared").await?);
    let kept = (hit.enqueue("k", "").await?, spared.enqueue("k", "").await?);
    service.detach_replica();
    let lost = hit.enqueue("k", "").await?;
    // Others have written more on the new primary than was lost.
    let other = Ponos::open(&service.new.url()).await?;
    for _ in 0..3 {
        other.pool("hit").await?.enqueue("k", "").await?;
    }
    service.fail_over();
    eventually("a warning", || warnings(&log, &["has lost writes", "hit"]) == 1).await;
    let error = lost.result().await.unwrap_err();
    assert!(error.kind() == ErrorKind::NotFound && error.message().contains("has lost writes"), "{error}");
    tokio::try_join!(kept.0.info(), kept.1.info(), spared.enqueue("k", ""), hit.enqueue("k", ""))?;
    assert_eq!(warnings(&log, &["has lost"]), 1);
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn lost_events_are_reported_to_a_client_that_only_publishes() -> Result<()> {
    let (log, mut service) = (Log::capture(), Service::start().await);
    let client = service.open().await?;
    let (hit, spared) = (client.stream("hit").await?, client.stream("spared").await?);
    tokio::try_join!(hit.publish("t", ""), spared.publish("t", ""))?;
    service.detach_replica();
    hit.publish("t", "lost").await?;
    let other = Ponos::open(&service.new.url()).await?;
    other.stream("hit").await?.publish("t", "has the same number").await?;
    service.fail_over();
    eventually("a warning", || warnings(&log, &["has lost events", "hit"]) == 1).await;
    tokio::try_join!(hit.publish("t", ""), spared.publish("t", ""))?;
    assert_eq!(warnings(&log, &["has lost"]), 1);
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_fence_is_above_those_of_a_lost_history() -> Result<()> {
    async fn fence(service: &Service) -> Result<u64> {
        let client = service.open().await?;
        let pool = client.pool("p").await?;
        let handler = |job: Job| async move { Ok::<_, Error>(job.fence().to_string()) };
        let _worker = pool.work(Handlers::new().on("k", handler)).await?;
        let fence = pool.enqueue_with("k", "", TaskOptions::default().key("ann")).await?.result().await?;
        client.close().await;
        Ok(String::from_utf8_lossy(&fence).parse().unwrap())
    }
    let mut service = Service::start().await;
    fence(&service).await?;
    service.detach_replica();
    let lost = [fence(&service).await?, fence(&service).await?];
    service.fail_over();
    assert!(fence(&service).await? > lost[1] && lost[1] > lost[0]);
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_lost_revision_matches_nothing_though_no_client_remembers_it() -> Result<()> {
    let mut service = Service::start().await;
    let before = service.open().await?;
    let map = before.map("m").await?;
    map.set("cleared", "").await?;
    map.clear().await?;
    let kept = map.set("kept", "").await?.revision;
    service.detach_replica();
    let (lost, position) = (map.set("lock", "ann").await?.revision, map.position());
    before.close().await;
    service.fail_over();
    let after = service.open().await?;
    let map = after.map("m").await?;
    assert!(map.set("lock", "bob").await?.revision > lost);
    let set = |key, revision| map.set_with(key, "new", SetOptions::default().if_revision(revision));
    assert_eq!(set("lock", lost).await.unwrap_err().kind(), ErrorKind::Conflict);
    set("kept", kept).await?;
    let resumed = map.watch_with(WatchOptions::default().from(From::Behind(position))).next().await;
    assert!(matches!(resumed, Some(Event::Resynced { reason: Reason::Forked, .. })), "{resumed:?}");
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn only_a_copy_that_has_lost_changes_is_loaded_again() -> Result<()> {
    let mut service = Service::start().await;
    let (client, other) = (service.open().await?, async || Ponos::open(&service.new.url()).await);
    let (hit, spared) = (client.map("hit").await?, client.map("spared").await?);
    tokio::try_join!(hit.set("k", "1"), spared.set("k", "1"))?;
    service.detach_replica();
    hit.set("k", "lost").await?;
    let (position, other) = (spared.position(), other().await?);
    let mut watchers = [hit.watch("*"), spared.watch("*")];
    for name in ["hit", "spared"] {
        other.map(name).await?.set("k", "2").await?;
    }
    service.fail_over();
    for (watcher, has_lost) in watchers.iter_mut().zip([true, false]) {
        watcher.next().await;
        match soon("an event", watcher.next()).await.unwrap() {
            Event::Resynced { reason: Reason::Forked, .. } if has_lost => {}
            Event::Set { value, .. } if !has_lost => assert_eq!(value, "2"),
            event => panic!("{event:?}"),
        }
    }
    let resumed = spared.watch_with(WatchOptions::default().from(From::Behind(position))).next().await;
    assert!(matches!(resumed, Some(Event::Set { .. })), "{resumed:?}");
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_write_whose_answer_is_lost_in_a_failover_is_applied_once() -> Result<()> {
    let mut service = Service::start().await;
    let client = Ponos::open(&format!("{}?timeout=30s", service.address.url())).await?;
    let map = client.map("m").await?;
    map.incr("n", 1).await?;
    service.address.refuse();
    service.address.swallow_answer_to(b"EVALSHA");
    let failover = async {
        eventually("a lost answer", || service.address.swallowed()).await;
        service.detach_replica();
        service.fail_over();
        service.address.open();
    };
    assert_eq!(tokio::join!(map.incr("n", 1), failover).0?.value, 2);
    assert_eq!(map.incr("n", 1).await?.value, 3);
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_client_that_only_reads_leaves_a_demoted_primary() -> Result<()> {
    let service = Service::start().await;
    let client = service.open().await?;
    let map = client.map("m").await?;
    service.detach_replica();
    // It stays without a primary, so it keeps its old data.
    service.old.run(&format!("REPLICAOF 127.0.0.1 {}", ponos_test_support::free_port()));
    eventually("stale", || {
        matches!(map.status(), Status::Stale { .. }) && client.status() == ClientStatus::Lost
    })
    .await;
    service.address.point_at(service.new.port());
    service.open().await?.map("m").await?.set("k", "after").await?;
    eventually("the new value", || map.get("k").is_some() && map.status() == Status::Live).await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn all_connections_follow_one_that_has_reached_another_server() -> Result<()> {
    let service = Service::start().await;
    let client = service.open().await?;
    let _map = client.map("m").await?;
    service.detach_replica();
    service.address.point_at(service.new.port());
    service.old.run("CLIENT KILL TYPE pubsub");
    until("both have left", async || {
        Ok(service.old.info("clients", "connected_clients") < 2.0 && client.ping().await.is_ok())
    })
    .await
}
