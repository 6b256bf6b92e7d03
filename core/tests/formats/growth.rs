//! Records with optional fields of a later release are read as if they had none.

use ponos::pool::{Handlers, Job};
use ponos::{Error, ErrorKind, Item, MapOptions, Ponos, Result};
use ponos_test_support::{Log, patient, soon};

use super::{digest, has_warned, lua, read, server, text};

#[tokio::test]
async fn the_head_and_the_changes_of_a_map_can_grow() -> Result<()> {
    let (server, log) = (server(), Log::capture());
    Ponos::open(&patient(&server.url())).await?.map("m").await?.set("a", "1").await?;
    lua(
        &server,
        r"append('ponos:{m}:m:m:h', '', '\255' .. field(1, 'kept'))
        rewrite_log('ponos:{m}:m:m:log', 1, function(name, value)
          return name, value:sub(1, 28) .. framed(value:sub(33) .. field(1, 'new'))
        end)",
    );
    let map = Ponos::open(&patient(&server.url())).await?.map("m").await?;
    map.set("b", "2").await?;
    map.incr("a", 1).await?;
    assert_eq!([map.get("a"), map.get("b")], [Some("2".into()), Some("2".into())]);
    assert!(server.command(&["HGET", "ponos:{m}:m:m:h", ""]).ends_with("kept\r\n"));
    assert!(!has_warned(&log, &[]), "{:?}", log.lines());

    lua(&server, "append('ponos:{m}:m:m:h', '', field(200, ''))");
    let error = map.set("c", "3").await.unwrap_err();
    assert!(error.kind() == ErrorKind::Invalid && error.message().contains("required field 200"), "{error}");
    Ok(())
}

#[tokio::test]
async fn a_map_keeps_the_name_of_its_codec_for_the_clients_that_know_only_that() -> Result<()> {
    let server = server();
    for url in [server.url(), "memory://codecs".into()] {
        let (old, new) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        old.map_with("m", MapOptions::default().codec("str")).await?.set("a", "1").await?;
        let map = new.map_with("m", MapOptions::default().codec("text")).await?;
        map.set("b", "2").await?;
        map.delete("a").await?;
        assert_eq!(new.map_with("m", MapOptions::default().codec("str")).await?.len(), 1);
    }
    assert!(server.command(&["HGET", "ponos:{m}:m:m:h", ""]).ends_with("\0str\r\n"));
    Ok(())
}

#[tokio::test]
async fn the_head_the_batches_and_the_groups_of_a_stream_can_grow() -> Result<()> {
    let server = server();
    let client = Ponos::open(&patient(&server.url())).await?;
    let stream = client.stream("s").await?;
    stream.sink("g").await?.close().await?;
    stream.publish("t", "1").await?;
    client.close().await;
    lua(
        &server,
        r"append('ponos:{s}:s:s:i', '', '\255' .. field(1, 'kept'))
        rewrite_log('ponos:{s}:s:s:log', 1, function(head, events) return head, events .. field(1, 'new') end)
        append('ponos:{s}:g:1:s:g', 'l0', field(1, 'new'))
        append('ponos:{s}:g:1:s:g', 'o', 'colour blue\n')",
    );
    let client = Ponos::open(&patient(&server.url())).await?;
    let stream = client.stream("s").await?;
    stream.publish("t", "2").await?;
    assert_eq!(read(&stream, 2).await?, ["1", "2"]);
    let Some(Ok(Item::Event(event))) = soon("a delivery", stream.sink("g").await?.next()).await else {
        panic!()
    };
    assert_eq!(text(&event.payload()), "1");
    assert!(server.command(&["HGET", "ponos:{s}:s:s:i", ""]).ends_with("kept\r\n"));

    lua(&server, r"append('ponos:{s}:g:1:s:g', 'o', '!paused yes\n')");
    assert_eq!(stream.sink("g").await.unwrap_err().kind(), ErrorKind::Invalid);
    Ok(())
}

#[tokio::test]
async fn the_records_of_a_pool_can_grow() -> Result<()> {
    let (server, log) = (server(), Log::capture());
    let id = Ponos::open(&patient(&server.url())).await?.pool("p").await?.enqueue("k", "x").await?.id();
    lua(
        &server,
        "each_record('^[HCjr]', function(key, name) append(key, name, 'kept') end)
        redis.call('HSET', RECORDS, 'Znew', 'kept')
        redis.call('ZADD', 'ponos:{p}:w:p:i', 0, 'Znew')",
    );
    let before = digest(&server, "*");
    let pool = Ponos::open(&patient(&server.url())).await?.pool("p").await?;
    assert_eq!(digest(&server, "*"), before, "opening writes nothing");
    let _worker =
        pool.work(Handlers::new().on("k", async |job: Job| Ok::<_, Error>(text(job.payload())))).await?;
    assert_eq!(soon("the result", pool.task(&id)?.result()).await?, "x");
    assert_eq!(server.command(&["HMGET", "ponos:{p}:w:p:t", "C", "Znew"]).matches("kept").count(), 2);
    assert!(!has_warned(&log, &[]), "{:?}", log.lines());
    Ok(())
}
