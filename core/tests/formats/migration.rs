//! A stream of format 1 is migrated when it is opened, whatever happens to the client meanwhile.

use std::io::{Read, Write};
use std::net::TcpStream;

use ponos::stream::SinkOptions;
use ponos::{ErrorKind, Item, Ponos, Result, StreamOptions};
use ponos_test_support::{Proxy, RedisServer, soon, until};

use super::{digest, keys, lua, read, server, text};

/// More than two steps of a migration copy.
const EVENTS: usize = 2_500;

/// Publishes as format 1 does, one entry for each event. The payload of an event is its number, behind `prefix`.
fn publish(server: &RedisServer, generation: u64, events: usize, codec: &str, prefix: &str) {
    let script = format!(
        "local info, generation = 'ponos:{{s}}:s:s:i', {generation}
        local head = redis.call('HGET', info, '')
        local last, total, cut = 0, 0, 1
        if head then last, total, cut = struct.unpack('>I8I8I8', head, 9) end
        for seq = last + 1, last + {events} do
          local bytes = event('{prefix}' .. seq)
          local batch = struct.pack('>c1I8I8I8I8I4', 'e', generation, seq, generation, total, 1) .. framed(bytes)
          redis.call('XADD', 'ponos:{{s}}:s:s:log', generation .. '-' .. seq, 'e', batch)
          last, total = seq, total + #bytes
        end
        redis.call('HSET', info, '', struct.pack('>I8I8I8I8I8I8I8I8', generation, last, total, cut, 0, 0, 0, 0) .. '{codec}')"
    );
    lua(server, &script);
}

/// Creates a group as format 1 does, which has settled all events up to `cursor`.
fn create_group(server: &RedisServer, name: &str, cursor: usize) {
    let script = format!(
        r"local settings = 'topics \norder none\nack_wait 30000\nbackoff \nmax_deliver 0\ndead_letter \n'
        local lane = 'version1' .. struct.pack('>I8I8I4', {cursor}, 0, 0)
        redis.call('HSET', 'ponos:{{s}}:s:s:g:{name}', 'o', settings, 'g', '1000', 'l0', lane)
        redis.call('HSET', 'ponos:{{s}}:s:s:i', '{name}', {cursor})"
    );
    lua(server, &script);
}

fn numbers(from: usize, to: usize) -> Vec<String> {
    (from..=to).map(|number| number.to_string()).collect()
}

/// Opens the stream over a connection that ends for good at a request; whether it was open by then.
async fn open_until(server: &RedisServer, request: usize) -> Result<bool> {
    let proxy = Proxy::start(server.port()).await;
    let client = Ponos::open(&format!("{}?timeout=1s", proxy.url())).await?;
    proxy.close_at_request(request);
    Ok(client.stream("s").await.is_ok())
}

/// Begins a migration, and stops it while the copy of the log is incomplete.
async fn interrupt(server: &RedisServer) -> Result<()> {
    for request in 1.. {
        assert!(!open_until(server, request).await?);
        if !keys(server, "*:log2").is_empty() {
            break;
        }
    }
    Ok(())
}

#[tokio::test]
async fn a_migration_that_is_stopped_at_any_request_leaves_the_stream_whole_and_is_resumed() -> Result<()> {
    let server = server();
    publish(&server, 1_000, EVENTS, "bytes", "");
    create_group(&server, "g", 7);
    let stored = || [digest(&server, "*:i"), digest(&server, "*:log"), digest(&server, "*:g:g")];
    let (before, mut unfinished) = (stored(), 0);
    for request in 1.. {
        if open_until(&server, request).await? {
            break;
        }
        let is_migrated = keys(&server, "*:g:g").is_empty();
        assert!(is_migrated || stored() == before, "format 1 is changed at request {request}");
        unfinished += keys(&server, "*:log2").len();
    }
    assert!(unfinished > 0, "no migration was stopped in its middle");
    let stream = Ponos::open(&server.url()).await?.stream("s").await?;
    assert_eq!(read(&stream, EVENTS).await?, numbers(1, EVENTS));
    assert_eq!(keys(&server, "*"), ["ponos:{s}:g:1:s:g", "ponos:{s}:s:s:i", "ponos:{s}:s:s:log"]);
    assert_eq!(server.command(&["PTTL", "ponos:{s}:s:s:log"]), ":-1\r\n", "the copy had a time to live");
    let Some(Ok(Item::Event(first))) = soon("a delivery", stream.sink("g").await?.next()).await else {
        panic!()
    };
    assert_eq!(text(&first.payload()), "8");
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn several_clients_migrate_one_stream_at_once() -> Result<()> {
    let server = server();
    publish(&server, 1_000, 4 * EVENTS, "bytes", "");
    let open = |url: String| async move {
        let client = Ponos::open(&url).await?;
        client.stream("s").await?.publish("t", "new").await.map(drop)
    };
    let clients: Vec<_> = (0..4).map(|_| tokio::spawn(open(server.url()))).collect();
    for client in clients {
        client.await.unwrap()?;
    }
    let client = Ponos::open(&server.url()).await?;
    let wanted = [numbers(1, 4 * EVENTS), vec!["new".into(); 4]].concat();
    assert_eq!(read(&client.stream("s").await?, wanted.len()).await?, wanted);
    assert_eq!(keys(&server, "*:log2"), [""; 0]);
    Ok(())
}

#[tokio::test]
async fn what_an_old_client_publishes_and_trims_during_a_migration_counts() -> Result<()> {
    let server = server();
    publish(&server, 1_000, EVENTS, "bytes", "");
    interrupt(&server).await?;
    publish(&server, 1_000, 10, "bytes", "");
    create_group(&server, "late", EVENTS);
    lua(
        &server,
        "local head = redis.call('HGET', 'ponos:{s}:s:s:i', '')
        redis.call('HSET', 'ponos:{s}:s:s:i', '', head:sub(1, 24) .. struct.pack('>I8', 500) .. head:sub(33))
        redis.call('XTRIM', 'ponos:{s}:s:s:log', 'MINID', '1000-500')",
    );
    let client = Ponos::open(&server.url()).await?;
    let stream = client.stream("s").await?;
    assert_eq!(read(&stream, EVENTS + 10 - 499).await?, numbers(500, EVENTS + 10));
    assert_eq!(server.command(&["XLEN", "ponos:{s}:s:s:log"]), format!(":{}\r\n", EVENTS + 10 - 499));
    let groups = stream.info().await?.unwrap().groups;
    assert_eq!(groups.iter().map(|group| (&*group.name, group.lag)).collect::<Vec<_>>(), [("late", 10)]);
    Ok(())
}

#[tokio::test]
async fn a_stream_that_is_created_again_during_a_migration_has_no_old_events() -> Result<()> {
    // The lower generation is that of a server whose clock was set back.
    for generation in [2_000, 500] {
        let server = server();
        publish(&server, 1_000, EVENTS, "bytes", "");
        interrupt(&server).await?;
        lua(&server, "redis.call('DEL', 'ponos:{s}:s:s:i', 'ponos:{s}:s:s:log')");
        publish(&server, generation, 2, "bytes", "second ");
        let client = Ponos::open(&server.url()).await?;
        assert_eq!(read(&client.stream("s").await?, 2).await?, ["second 1", "second 2"]);
        assert_eq!(server.command(&["XLEN", "ponos:{s}:s:s:log"]), ":2\r\n");
    }
    Ok(())
}

#[tokio::test]
async fn a_stream_that_an_old_client_creates_later_is_migrated_too() -> Result<()> {
    let server = server();
    let client = Ponos::open(&server.url()).await?;
    let mut reader = client.stream("s").await?.reader().await?;
    publish(&server, 1_000, 1, "bytes", "");
    let Some(Ok(Item::Event(event))) = soon("the event", reader.next()).await else { panic!() };
    assert_eq!(text(&event.payload()), "1");
    Ok(())
}

#[tokio::test]
async fn a_stream_of_dead_letters_is_migrated_without_being_opened() -> Result<()> {
    let server = server();
    publish(&server, 1_000, EVENTS, "bytes", "");
    let client = Ponos::open(&server.url()).await?;
    let orders = client.scope("s").stream("orders").await?;
    let sink = orders.sink_with("g", SinkOptions::default().dead_letter("s")).await?;
    orders.publish("t", "dead").await?;
    let Some(Ok(Item::Event(event))) = soon("a delivery", sink.next()).await else { panic!() };
    event.term("no stock").await?;
    let wanted = [numbers(1, EVENTS), vec!["dead".into()]].concat();
    assert_eq!(read(&client.stream("s").await?, wanted.len()).await?, wanted);
    Ok(())
}

#[tokio::test]
async fn a_stream_is_not_migrated_while_an_old_reader_or_consumer_uses_it() -> Result<()> {
    let server = server();
    publish(&server, 1_000, 1, "bytes", "");
    let mut old = TcpStream::connect(("127.0.0.1", server.port())).unwrap();
    old.write_all(b"SUBSCRIBE ponos:{s}:s:s:c\r\n").unwrap();
    old.read_exact(&mut [0]).unwrap();
    let (client, before) = (Ponos::open(&server.url()).await?, digest(&server, "*"));
    let error = client.stream("s").await.unwrap_err();
    assert!(error.kind() == ErrorKind::Conflict && error.message().contains("stop them"), "{error}");
    assert_eq!(digest(&server, "*"), before);
    drop(old);
    until("it opens", async || Ok(client.stream("s").await.is_ok())).await
}

#[tokio::test]
async fn a_damaged_head_that_looks_like_format_1_is_not_migrated() -> Result<()> {
    let server = server();
    let writer = Ponos::open(&server.url()).await?;
    writer.stream("s").await?.publish("t", "1").await?;
    writer.close().await;
    lua(
        &server,
        "local head = redis.call('HGET', 'ponos:{s}:s:s:i', '')
        redis.call('HSET', 'ponos:{s}:s:s:i', '', head:sub(1, 64) .. 'x' .. head:sub(66))",
    );
    let before = digest(&server, "*");
    let error = Ponos::open(&server.url()).await?.stream("s").await.unwrap_err();
    assert!(error.message().contains("damaged"), "{error}");
    assert_eq!(digest(&server, "*"), before);
    Ok(())
}

#[tokio::test]
async fn the_name_of_a_codec_is_kept_whatever_its_length() -> Result<()> {
    let long = "protobuf:shop.v1.OrderCreated.with.a.name.of.the.greatest.length";
    for (stored, opened) in [("str", "text"), ("str", "str"), (&long[..24], &long[..24]), (long, long)] {
        let server = server();
        publish(&server, 1_000, 1, stored, "");
        let client = Ponos::open(&server.url()).await?;
        let before = digest(&server, "*");
        let other = client.stream_with("s", StreamOptions::default().codec("json")).await.unwrap_err();
        assert_eq!((other.kind(), digest(&server, "*")), (ErrorKind::Invalid, before), "{other}");
        let stream = client.stream_with("s", StreamOptions::default().codec(opened)).await?;
        stream.publish("t", "2").await?;
        assert_eq!(read(&stream, 2).await?, ["1", "2"]);
    }
    Ok(())
}

#[tokio::test]
async fn a_full_server_keeps_the_old_stream_which_can_still_be_destroyed() -> Result<()> {
    let server = server();
    publish(&server, 1_000, EVENTS, "bytes", "");
    create_group(&server, "g", 0);
    let (client, before) = (Ponos::open(&server.url()).await?, digest(&server, "*"));
    assert!(server.command(&["CONFIG", "SET", "maxmemory", "1"]).contains("OK"));
    assert_eq!(client.stream("s").await.unwrap_err().kind(), ErrorKind::Limited);
    assert_eq!(digest(&server, "*"), before);
    assert!(client.destroy_stream("s").await?);
    until("only the tombstone and the empty log are left", async || {
        Ok(keys(&server, "*") == ["ponos:{s}:s:s:i-", "ponos:{s}:s:s:log"])
    })
    .await
}

#[tokio::test]
async fn listing_and_inspecting_migrate_nothing() -> Result<()> {
    let server = server();
    publish(&server, 1_000, 3, "bytes", "");
    create_group(&server, "g", 1);
    server.run("HSET ponos:{p}:w:p:b v 1"); // the board of a pool of format 2
    let (before, client) = (digest(&server, "*"), Ponos::open(&server.url()).await?);
    assert_eq!(
        client.objects().await?.objects.iter().map(|object| &object.name).collect::<Vec<_>>(),
        ["p", "s"]
    );
    let refused = client.stream_with("s", StreamOptions::default().inspect()).await.unwrap_err();
    assert!(refused.message().contains("has format 1"), "{refused}");
    let refused = client.pool_with("p", ponos::PoolOptions::default().inspect()).await.unwrap_err();
    assert!(refused.message().contains("has format 2"), "{refused}");
    assert_eq!(digest(&server, "*"), before);
    Ok(())
}
