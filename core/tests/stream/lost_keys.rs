//! The server loses a single key of a stream or a group: that is reported, and open readers and sinks go on.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

use ponos::stream::{Item, PublishOptions, Reader, ReaderOptions, Sink, SinkOptions, Start, StreamOptions};
use ponos::{Ponos, Result, Stream};
use ponos_test_support::{Log, RedisServer, patient, soon, until};

const INFO: &str = "ponos:{s}:s:s:i";
const GROUP: &str = "ponos:{s}:g:1:s:g";
const LEASES: &str = "ponos:{s}:p:1:s:g";

fn lose(server: &RedisServer, key: &str) {
    assert_eq!(server.command(&["UNLINK", key]), ":1\r\n", "{key}");
}

/// A stream of three events, and a sink that has acknowledged them.
async fn used(server: &RedisServer) -> Result<(Ponos, Stream, Sink)> {
    let client = Ponos::open(&patient(&server.url())).await?;
    let stream = client.stream("s").await?;
    let sink = stream.sink("g").await?;
    for id in ["1", "2", "3"] {
        stream.publish_with("t", id, PublishOptions::default().dedup_id(id)).await?;
        assert_eq!(take(&sink).await?, id);
    }
    Ok((client, stream, sink))
}

async fn take(sink: &Sink) -> Result<String> {
    Ok(match soon("an item", sink.next()).await.unwrap()? {
        Item::Event(event) => event.ack().await.map(|()| String::from_utf8_lossy(&event.payload()).into())?,
        Item::Gap(gap) => format!("gap of {}", gap.count),
        other => format!("{other:?}"),
    })
}

async fn read(reader: &mut Reader) -> Result<String> {
    Ok(match soon("an item", reader.next()).await.unwrap()? {
        Item::Event(event) => String::from_utf8_lossy(&event.payload()).into(),
        Item::Gap(gap) => format!("gap of {}", gap.count),
        other => format!("{other:?}"),
    })
}

async fn warns(log: &Log, words: &str) -> Result<()> {
    until(words, async || Ok(log.lines().iter().any(|line| line.starts_with("WARN") && line.contains(words))))
        .await
}

#[tokio::test]
async fn without_the_info_readers_and_sinks_go_on_in_a_new_life() -> Result<()> {
    let server = RedisServer::start();
    let (_client, stream, sink) = used(&server).await?;
    let mut reader = stream.reader().await?;
    lose(&server, INFO);
    stream.publish("t", "new").await?;
    assert_eq!([take(&sink).await?, take(&sink).await?], ["Deleted", "new"]);
    assert_eq!([read(&mut reader).await?, read(&mut reader).await?], ["Deleted", "new"]);
    lose(&server, INFO);
    assert_eq!(take(&sink).await?, "Deleted", "also if nothing is published");
    Ok(())
}

#[tokio::test]
async fn without_the_info_no_id_and_no_removal_of_the_old_life_counts() -> Result<()> {
    let server = RedisServer::start();
    let (_client, stream, _sink) = used(&server).await?;
    assert!(stream.remove(stream.info().await?.unwrap().first.unwrap()).await?);
    lose(&server, INFO);
    stream.publish("t", "new").await?;
    assert!(!stream.publish_with("t", "3", PublishOptions::default().dedup_id("3")).await?.duplicate);
    let other = Ponos::open(&patient(&server.url())).await?;
    let mut reader =
        other.stream("s").await?.reader_with(ReaderOptions::default().from(Start::First)).await?;
    assert_eq!([read(&mut reader).await?, read(&mut reader).await?], ["new", "3"]);
    assert_eq!(server.command(&["XLEN", "ponos:{s}:s:s:log"]), ":2\r\n");
    Ok(())
}

#[tokio::test]
async fn without_the_leases_every_member_gets_a_new_one() -> Result<()> {
    let (server, log) = (RedisServer::start(), Log::capture());
    let (_client, stream, sink) = used(&server).await?;
    stream.publish("t", "held").await?;
    let held = soon("an event", sink.next()).await.unwrap()?.event().unwrap();
    // A dead member needs a count too: nobody would evict it otherwise.
    assert_eq!(server.command(&["HSET", GROUP, "m000000000000dead", "version1\0\0"]), ":1\r\n");
    lose(&server, LEASES);
    warns(&log, "lost the leases").await?;
    assert_eq!(stream.info().await?.unwrap().groups[0].consumers, 2);
    held.ack().await?;
    stream.publish("t", "new").await?;
    assert_eq!(take(&sink).await?, "new");
    Ok(())
}

#[tokio::test]
async fn a_lost_group_goes_on_behind_what_it_had_settled() -> Result<()> {
    for start in [Start::First, Start::End] {
        let (server, log) = (RedisServer::start(), Log::capture());
        let (_client, stream, sink) = used(&server).await?;
        sink.close().await?;
        stream.publish("t", "new").await?;
        lose(&server, GROUP);
        assert_eq!(take(&stream.sink_with("g", SinkOptions::default().from(start)).await?).await?, "new");
        warns(&log, "lost a group").await?;
    }
    Ok(())
}

#[tokio::test]
async fn a_lost_log_is_a_gap_and_is_not_counted() -> Result<()> {
    let server = RedisServer::start();
    let (_client, stream, sink) = used(&server).await?;
    lose(&server, "ponos:{s}:s:s:log");
    let id = stream.publish("t", "new").await?;
    assert_eq!(take(&sink).await?, "new");
    assert_eq!(stream.info().await?.map(|info| (info.len, info.first)), Some((1, Some(id))));
    let other = Ponos::open(&patient(&server.url())).await?;
    let mut reader =
        other.stream("s").await?.reader_with(ReaderOptions::default().from(Start::First)).await?;
    assert_eq!([read(&mut reader).await?, read(&mut reader).await?], ["gap of 3", "new"]);
    Ok(())
}

#[tokio::test]
async fn without_the_marks_a_stream_keeps_as_many_bytes_as_before() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&patient(&server.url())).await?;
    let stream = client.stream_with("s", StreamOptions::default().max_bytes(100_000)).await?;
    for number in 0..50 {
        if number == 20 {
            lose(&server, "ponos:{s}:s:s:b");
        }
        stream.publish("t", vec![7; 9_900]).await?;
        assert_eq!(stream.info().await?.unwrap().len, 10.min(number + 1), "at {number}");
    }
    Ok(())
}

#[tokio::test]
async fn a_reader_is_told_of_a_life_that_has_come_and_gone() -> Result<()> {
    let server = RedisServer::start();
    let file = ponos_test_support::SqliteFile::new();
    for url in ["memory://come-and-gone".to_owned(), file.url(), server.url()] {
        let client = Ponos::open(&url).await?;
        let stream = client.stream("s").await?;
        let mut reader = stream.reader().await?;
        stream.publish("t", "1").await?;
        stream.destroy().await?;
        stream.publish("t", "2").await?;
        let mut items = Vec::new();
        while items.last().is_none_or(|item| item != "2") {
            items.push(read(&mut reader).await?);
        }
        assert!(items == ["Deleted", "2"] || items == ["1", "Deleted", "2"], "{url}: {items:?}");
    }
    Ok(())
}

#[tokio::test]
async fn a_reader_finds_the_log_of_a_life_that_another_client_has_begun() -> Result<()> {
    let server = RedisServer::start();
    let (client, other) =
        (Ponos::open(&patient(&server.url())).await?, Ponos::open(&patient(&server.url())).await?);
    let stream = client.stream("s").await?;
    stream.publish("t", "old").await?;
    let mut reader = other.stream("s").await?.reader().await?;
    stream.destroy().await?;
    assert_eq!(read(&mut reader).await?, "Deleted");
    // They are too large to be sent, and to be read in one page.
    for size in 1_000_000..1_000_020 {
        stream.publish("t", vec![7; size]).await?;
        assert_eq!(read(&mut reader).await?.len(), size);
    }
    Ok(())
}
