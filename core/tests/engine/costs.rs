//! What a call costs the server: it does nothing else meanwhile, so no call reads, frees or sends more than it has to.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own and may panic"
)]

use std::collections::BTreeSet;
use std::time::Duration;

use ponos::stream::{Message, PublishOptions, ReaderOptions, SinkOptions, Start, StreamOptions};
use ponos::{Bytes, Ponos, Result};
use ponos_test_support::{Proxy, RedisServer, Spent, patient, soon, until};

/// The commands that the server has run since it was asked last, those of scripts as well.
fn ran(server: &RedisServer) -> BTreeSet<String> {
    let calls = server.calls();
    assert!(server.command(&["CONFIG", "RESETSTAT"]).contains("OK"));
    calls.into_keys().collect()
}

fn batch(events: usize) -> Vec<Message> {
    (0..events).map(|_| Message::new("t", vec![7; 1 << 20])).collect()
}

/// An idle client looks once a second where its streams are: that reads none of what is stored.
#[tokio::test]
async fn a_look_reads_no_events() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let stream = client.stream("s").await?;
    stream.publish_batch(batch(3)).await?;
    let (_reader, _sink) = (stream.reader().await?, stream.sink("g").await?);
    tokio::time::sleep(Duration::from_millis(1_500)).await; // what follows from opening them is over
    ran(&server);
    let mut seen = BTreeSet::new();
    let looks = async || Ok::<_, ponos::Error>(server.calls().contains_key("evalsha"));
    for _ in 0..2 {
        until("a look", looks).await?;
        seen.extend(ran(&server));
    }
    for reads in ["xrange", "xrevrange", "xread", "xinfo", "xinfo|stream", "hgetall"] {
        assert!(!seen.contains(reads), "{reads} is among {seen:?}");
    }
    Ok(())
}

/// A hash of many keys takes a server long to free: it does so beside its other work.
#[tokio::test]
async fn what_is_cleared_or_destroyed_is_freed_in_the_background() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let (map, stream) = (client.map("m").await?, client.stream("s").await?);
    let fill = async || (0..500).fold(map.txn(), |txn, key| txn.set(&format!("k{key}"), "x")).commit().await;
    fill().await?;
    stream.publish("t", "x").await?;
    ran(&server);
    map.clear().await?;
    let cleared = ran(&server);
    fill().await?;
    ran(&server);
    map.destroy().await?;
    let destroyed = ran(&server);
    stream.destroy().await?;
    for commands in [cleared, destroyed, ran(&server)] {
        assert!(commands.contains("unlink") && !commands.contains("del"), "{commands:?}");
    }
    Ok(())
}

/// A server disconnects subscribers whose output buffer is full, so a large change is only announced to them.
#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn what_is_large_is_announced_and_cuts_off_no_listener() -> Result<()> {
    let server = RedisServer::with(&["--client-output-buffer-limit", "pubsub 1mb 0 0", "--logfile", "log"]);
    let (writer, hearer) = (Ponos::open(&server.url()).await?, Ponos::open(&server.url()).await?);
    let (map, copy) = (writer.map("m").await?, hearer.map("m").await?);
    let (stream, heard) = (writer.stream("s").await?, hearer.stream("s").await?);
    let (mut reader, sink) = (heard.reader().await?, heard.sink("g").await?);
    // The first batch behind it goes the short way through the server, the others the long one.
    stream.publish("t", "small").await?;
    for _ in 0..3 {
        let txn = (0..7).fold(map.txn(), |txn, key| txn.set(&format!("k{key}"), vec![7; 1 << 20]));
        txn.commit().await?;
        stream.publish_batch(batch(7)).await?;
    }
    for seq in 1..=22 {
        let (read, given) = (soon("an event", reader.next()).await, soon("an event", sink.next()).await);
        assert_eq!(read.unwrap()?.event().unwrap().id().seq, seq);
        given.unwrap()?.event().unwrap().ack().await?;
    }
    soon("the last change", copy.wait_for(map.revision())).await?;
    assert_eq!(copy.len(), 7);
    // The server's log decides: on a busy machine a client may also connect again by itself.
    let has_cut_off = || server.file("log").contains("output buffer limits");
    assert!(!has_cut_off(), "{}", server.file("log"));
    let overflows = async || {
        if let Some(channel) = server.command(&["PUBSUB", "CHANNELS"]).lines().nth(2) {
            server.run(&format!("PUBLISH {channel} {}", "x".repeat(2 << 20)));
        }
        Ok(has_cut_off())
    };
    until("the log tells of a message that is too large", overflows).await?;
    Ok(())
}

/// Lua reads each byte of a string that it makes, so a longer batch is not joined with its head; subscribers get both all the same.
#[tokio::test]
async fn a_longer_event_is_sent_to_its_readers_and_not_fetched() -> Result<()> {
    let server = RedisServer::start();
    let (writer, hearer) = (Ponos::open(&server.url()).await?, Ponos::open(&server.url()).await?);
    let (stream, heard) = (writer.stream("s").await?, hearer.stream("s").await?);
    let mut reader = heard.reader().await?;
    let mut event = async |payload: &[u8]| -> Result<()> {
        stream.publish("t", payload.to_vec()).await?;
        let read = soon("an event", reader.next()).await.unwrap()?;
        assert_eq!(read.event().unwrap().payload(), payload);
        Ok(())
    };
    event(b"the first one subscribes").await?;
    ran(&server);
    for size in [900, 1_100, 10_000, 100_000, 1, 200_000] {
        event(&vec![7; size]).await?;
    }
    let commands = ran(&server);
    assert!(commands.contains("publish") && !commands.contains("xrange"), "{commands:?}");
    Ok(())
}

/// Each item is looked for in what is there: by its bytes for a few, but not for thousands.
#[tokio::test]
async fn many_items_are_added_to_a_large_set_at_once() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let map = client.map("m").await?;
    let items = |from: u32| (from..from + 30_000).map(|number| format!("{number}").into()).collect();
    map.set_add("k", items(100_000)).await?;
    let before = Spent::now(&server);
    assert_eq!(map.set_add("k", items(200_000)).await?.len, 60_000);
    let cost = before.each(&server, 1);
    assert!(cost.cpu_us < 1e6, "{cost:?}");
    Ok(())
}

/// A page of large events may take longer than a call over a slow line: then the next one is smaller, until one arrives.
#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_slow_line_carries_large_events_a_few_at_a_time() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let far = Ponos::open(&format!("{}?timeout=1s", proxy.url())).await?;
    let (near, slow) = (Ponos::open(&server.url()).await?, far.stream("s").await?);
    let stream = near.stream("s").await?;
    for _ in 0..8 {
        stream.publish_batch(batch(1)).await?;
    }
    proxy.pace(2_500_000);
    let mut reader = slow.reader_with(ReaderOptions::default().from(Start::First)).await?;
    for seq in 1..=8 {
        let item = soon("the next event", reader.next()).await.unwrap()?;
        assert_eq!(item.event().unwrap().id().seq, seq);
    }
    Ok(())
}

/// Compared with a call that makes a string of each item, so that the speed of the machine does not count.
#[tokio::test]
#[ignore = "make ci: it measures time"]
async fn removing_one_item_costs_less_than_removing_many() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let map = client.map("m").await?;
    let items = |numbers: std::ops::Range<u32>| numbers.map(|number| format!("{number:06}").into()).collect();
    map.list_append("k", items(0..50_000)).await?;
    let mut least = [f64::MAX; 2];
    for from in (25_000..25_500).step_by(100) {
        for (least, numbers) in least.iter_mut().zip([from..from + 1, from + 1..from + 100]) {
            let spent = || server.info("cpu", "used_cpu_user") + server.info("cpu", "used_cpu_sys");
            let before = spent();
            assert!(map.list_remove("k", items(numbers)).await?.changed);
            *least = least.min(spent() - before);
        }
    }
    let [one, many] = least.map(Duration::from_secs_f64);
    assert!(one <= many / 2, "one item took {one:?} of processor time, and many took {many:?}");
    Ok(())
}

#[tokio::test]
async fn the_bytes_of_an_item_inside_another_are_no_item() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let map = client.map("m").await?;
    let (item, outer) = (Bytes::from("x"), Bytes::from("\x01\0\0\0x"));
    for run in 0..30 {
        let key = run.to_string();
        let same = || vec![Bytes::from("other"); run];
        let others = [same(), vec!["odd".into()], same(), vec![outer.clone()], same()].concat();
        map.list_append(&key, others.clone()).await?;
        assert!(!map.list_remove(&key, vec![item.clone()]).await?.changed);
        assert!(map.list_append_unique(&key, vec![item.clone()]).await?.changed);
        assert!(map.list_remove(&key, vec![item.clone()]).await?.changed);
        assert_eq!(map.get_latest(&key).await?.unwrap().items(), Some(others));
    }
    Ok(())
}

#[tokio::test]
async fn thousands_of_groups_are_destroyed_in_pages() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let stream = client.stream("s").await?;
    stream.sink("g").await?.close().await?;
    let copy = "for n = 2, 4200 do
        redis.call('HSET', 'ponos:{s}:s:s:i', 'g' .. n, 0)
        for _, key in ipairs(KEYS) do redis.call('COPY', key, key .. n) end
    end";
    assert_eq!(server.command(&["EVAL", copy, "2", "ponos:{s}:g:1:s:g", "ponos:{s}:p:1:s:g"]), "$-1\r\n");
    assert_eq!(stream.info().await?.unwrap().groups.len(), 4_200);
    assert!(stream.destroy().await?);
    assert_eq!(server.command(&["KEYS", "ponos:{s}:[gp]:*"]), "*0\r\n");
    Ok(())
}

#[tokio::test]
async fn large_delayed_events_are_appended_a_few_at_a_time() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let stream = client.stream("s").await?;
    let options = PublishOptions::default().delay(Duration::from_millis(1));
    stream.publish_batch(vec![Message { options, ..Message::new("t", vec![7; 250_000]) }; 15]).await?;
    until("all are due", async || stream.info().await.map(|info| info.unwrap().len == 15)).await?;
    assert_eq!(server.command(&["XLEN", "ponos:{s}:s:s:log"]), ":3\r\n");
    Ok(())
}

#[tokio::test]
async fn a_trimmed_stream_counts_the_bytes_that_it_contains() -> Result<()> {
    let server = RedisServer::start();
    let mut sizes = Vec::new();
    let file = ponos_test_support::SqliteFile::new();
    for url in ["memory://trimmed".to_owned(), file.url(), server.url()] {
        let client = Ponos::open(&url).await?;
        let stream = client.stream_with("s", StreamOptions::default().max_len(20)).await?;
        for _ in 0..10 {
            stream.publish_batch((0..7).map(|size| Message::new("t", vec![7; size])).collect()).await?;
        }
        sizes.push(stream.info().await?.map(|info| (info.len, info.bytes)));
    }
    assert_eq!(sizes[0], sizes[1]);
    assert_eq!(sizes[0], sizes[2]);
    Ok(())
}

#[tokio::test]
async fn the_fast_path_of_a_publish_trims_nothing_that_a_group_needs() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&patient(&server.url())).await?;
    let stream = client.stream_with("s", StreamOptions::default().max_len(3)).await?;
    let length_after_publish = async || {
        stream.publish("t", "v").await?;
        stream.info().await.map(|info| info.unwrap().len)
    };
    for wanted in [1, 2, 3, 3] {
        assert_eq!(length_after_publish().await?, wanted);
    }
    stream.sink_with("late", SinkOptions::default().from(Start::End)).await?.close().await?;
    for wanted in [3, 3, 3, 4, 5] {
        assert_eq!(length_after_publish().await?, wanted);
    }
    Ok(())
}
