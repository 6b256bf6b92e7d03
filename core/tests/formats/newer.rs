//! An object of a newer format is refused with both versions, is left as it is, and stops no other object.

use std::time::Duration;

use ponos::pool::{Handlers, Job};
use ponos::{Error, ErrorKind, Item, Ponos, Result, Status};
use ponos_test_support::{Log, patient, soon, until};

use super::{digest, has_warned, keys, lua, server};

#[track_caller]
fn assert_refused<T: std::fmt::Debug>(result: Result<T>) {
    assert_refused_above(2, result);
}

#[track_caller]
fn assert_refused_above<T: std::fmt::Debug>(format: u8, result: Result<T>) {
    let error = result.unwrap_err();
    assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Invalid, false), "{error}");
    let versions = [format!("has format {}", format + 1), format!("up to format {format}")];
    assert!(versions.iter().all(|version| error.message().contains(version)), "{error}");
}

#[tokio::test]
async fn a_newer_map() -> Result<()> {
    let (server, log) = (server(), Log::capture());
    let (running, late) =
        (Ponos::open(&patient(&server.url())).await?, Ponos::open(&patient(&server.url())).await?);
    let map = running.map("m").await?;
    map.set("k", "v").await?;
    lua(&server, r"append('ponos:{m}:m:m:h', '', '\255' .. field(1, 'other') .. field(128, '3'))");
    let before = digest(&server, "*");
    assert_refused(late.map("m").await);
    assert_refused(map.set("k", "w").await);
    assert_refused(map.delete("k").await);
    until("the map is stale", async || Ok::<_, Error>(matches!(map.status(), Status::Stale { .. }))).await?;
    assert!(has_warned(&log, &["map=\"m\"", "format 3"]), "{:?}", log.lines());
    assert_eq!(digest(&server, "*"), before);

    assert!(late.destroy_map("m").await? && !late.destroy_map("m").await?);
    late.map("m").await?.set("new", "v").await?;
    let follows = async || Ok(map.status() == Status::Live && map.get("new").is_some() && map.len() == 1);
    until("the copy follows the new map", follows).await
}

#[tokio::test]
async fn a_newer_stream() -> Result<()> {
    let (server, log) = (server(), Log::capture());
    let (running, late) =
        (Ponos::open(&patient(&server.url())).await?, Ponos::open(&patient(&server.url())).await?);
    let (stream, healthy) = (running.stream("s").await?, running.stream("healthy").await?);
    let (sink, idle, other) = (stream.sink("g").await?, stream.sink("idle").await?, healthy.sink("g").await?);
    let id = stream.publish("t", "x").await?;
    let (Some(Ok(Item::Event(held))), Some(Ok(Item::Event(settled)))) =
        (sink.next().await, idle.next().await)
    else {
        panic!()
    };
    settled.ack().await?;
    let mut reader = stream.reader().await?;
    lua(&server, r"append('ponos:{s}:s:s:i', '', '\255' .. field(128, '3'))");
    let before = digest(&server, "ponos:{s}*");
    assert_refused(late.stream("s").await);
    assert_refused(stream.publish("t", "y").await);
    assert_refused(stream.sink("new").await);
    assert_refused(stream.remove(id).await);
    assert_refused(stream.delete_group("g").await);
    assert!(held.ack().await.is_err());
    assert_refused(soon("the reader's error", reader.next()).await.unwrap());
    assert_refused(soon("the sink's error", idle.next()).await.unwrap());
    assert!(has_warned(&log, &["stream=\"s\"", "format 3"]), "{:?}", log.lines());

    let lease = || digest(&server, "ponos:{healthy}:p:*");
    let renewed = lease();
    until("the other lease is renewed", async || Ok::<_, Error>(lease() != renewed)).await?;
    healthy.publish("t", "x").await?;
    assert!(matches!(soon("the other event", other.next()).await, Some(Ok(Item::Event(_)))));
    assert_eq!(digest(&server, "ponos:{s}*"), before);

    assert!(late.destroy_stream("s").await? && !late.destroy_stream("s").await?);
    assert_eq!(keys(&server, "ponos:{s}*"), ["ponos:{s}:s:s:i-", "ponos:{s}:s:s:log"]);
    late.stream("s").await?.publish("t", "x").await.map(drop)
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_newer_pool() -> Result<()> {
    let (server, log) = (server(), Log::capture());
    let (running, late) =
        (Ponos::open(&patient(&server.url())).await?, Ponos::open(&patient(&server.url())).await?);
    let pool = running.pool("p").await?;
    let task = pool.enqueue("later", "x").await?;
    let _worker = pool.work(Handlers::new().on("k", async |_: Job| Ok::<_, Error>(()))).await?;
    soon("a task", pool.enqueue("k", "x").await?.result()).await?;
    lua(
        &server,
        r"redis.call('HSET', RECORDS, 'H', '\5 in another layout') redis.call('DEL', 'ponos:{p}:w:p:h')",
    );
    let before = digest(&server, "*");
    assert_refused_above(4, late.pool("p").await);
    assert_refused_above(4, pool.enqueue("k", "y").await);
    assert_refused_above(4, task.cancel().await);
    assert_refused_above(4, task.info().await);
    assert_refused_above(4, pool.workers().await);
    until("the worker warns", async || Ok::<_, Error>(has_warned(&log, &["pool=\"p\"", "format 5"]))).await?;
    assert_eq!(digest(&server, "*"), before);

    tokio::time::timeout(Duration::from_secs(30), running.close()).await.expect("the worker can be closed");
    assert!(late.destroy_pool("p").await? && !late.destroy_pool("p").await?);
    assert_eq!(keys(&server, "*"), ["ponos:{p}:w:p:t-"], "only its tombstone");
    late.pool("p").await.map(drop)
}
