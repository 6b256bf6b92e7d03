//! Promises of streams that depend on time: `ack_wait`, leases, replay and merging.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use ponos::stream::{
    Delivery, Event, Item, MAX_WAIT, Merged, Order, PublishOptions, REPLY_TO, Reader, ReaderOptions, Sink,
    SinkOptions, Start, StreamOptions, WhenBehind, merge,
};
use ponos::{ErrorKind, Ponos, Result, Stream};
use ponos_sim::net::Net;
use ponos_sim::run::stage;
use tokio::time::Instant;

use crate::timing::client;

const PATIENCE: Duration = Duration::from_secs(20);

enum Engine {
    Memory(String),
    Redis(Net),
}

impl Engine {
    async fn open(&self) -> Result<Ponos> {
        match self {
            Self::Memory(url) => Ponos::open(url).await,
            Self::Redis(net) => Ok(client(net, 0).await),
        }
    }
}

/// Runs a test in memory and on the simulated server.
fn everywhere(test: impl AsyncFn(Engine) -> Result<()> + Sync) -> Result<()> {
    // Under `cargo test` all tests share one process, and so the stores in its memory.
    static STORES: AtomicUsize = AtomicUsize::new(0);
    let url = format!("memory://streams-{}", STORES.fetch_add(1, Ordering::Relaxed));
    stage(0, 1, &[], async |_| test(Engine::Memory(url)).await)?;
    stage(0, 1, &[], async |net| test(Engine::Redis(net)).await)
}

async fn within<T>(future: impl Future<Output = T>) -> T {
    tokio::time::timeout(PATIENCE, future).await.expect("it takes too long")
}

async fn read(reader: &mut Reader) -> Event {
    let item = within(reader.next()).await.expect("not closed").expect("no error");
    item.event().expect("an event")
}

async fn next(sink: &Sink) -> Delivery {
    let item = within(sink.next()).await.expect("not closed").expect("no error");
    item.event().expect("an event")
}

async fn nothing(sink: &Sink) {
    let more = tokio::time::timeout(Duration::from_millis(150), sink.next()).await;
    assert!(more.is_err(), "there is more: {more:?}");
}

fn text(event: &Event) -> String {
    String::from_utf8(event.payload().to_vec()).unwrap()
}

async fn publish(stream: &Stream, texts: impl IntoIterator<Item = impl ToString>) -> Result<()> {
    for text in texts {
        stream.publish("t", text.to_string()).await?;
    }
    Ok(())
}

fn short() -> SinkOptions {
    SinkOptions::default().ack_wait(Duration::from_millis(60))
}

#[test]
fn who_has_only_published_so_far_reads_at_once() -> Result<()> {
    everywhere(async |engine| {
        let (one, two) = (engine.open().await?, engine.open().await?);
        let start = Instant::now();
        for round in 0..20 {
            let name = format!("late-{round}");
            let (stream, other) = (one.stream(&name).await?, two.stream(&name).await?);
            publish(&stream, [1]).await?;
            publish(&other, [2, 3]).await?;
            let sink = stream.sink_with("g", SinkOptions::default().from(Start::First)).await?;
            let mut reader = other.reader_with(ReaderOptions::default().from(Start::First)).await?;
            for wanted in ["1", "2", "3"] {
                assert_eq!(
                    (text(&*next(&sink).await), &*text(&read(&mut reader).await)),
                    (wanted.into(), wanted)
                );
            }
            publish(&stream, [4]).await?;
            assert_eq!((text(&*next(&sink).await), text(&read(&mut reader).await)), ("4".into(), "4".into()));
        }
        // By the look alone, which is made once a second, it would take more than twice as long.
        assert!(start.elapsed() < Duration::from_secs(8), "{:?}", start.elapsed());
        Ok(())
    })
}

#[test]
fn the_past_can_be_read_as_fast_as_it_went() -> Result<()> {
    everywhere(async |engine| {
        let client = engine.open().await?;
        let stream = client.stream("replay").await?;
        publish(&stream, [1]).await?;
        tokio::time::sleep(Duration::from_millis(200)).await;
        publish(&stream, [2]).await?;
        let at = |speed| ReaderOptions::default().from(Start::First).replay(speed);
        let mut reader = stream.reader_with(at(2.0)).await?;
        read(&mut reader).await;
        let start = Instant::now();
        read(&mut reader).await;
        assert!(start.elapsed().as_millis() >= 60, "{:?}", start.elapsed());
        publish(&stream, [3]).await?;
        read(&mut reader).await;
        assert_eq!(stream.reader_with(at(0.0)).await.unwrap_err().kind(), ErrorKind::Invalid);
        Ok(())
    })
}

/// Ten events of 20 ms each, where one may stay unanswered for 60 ms.
#[test]
fn a_batch_stays_with_who_works_through_it() -> Result<()> {
    everywhere(async |engine| {
        let client = engine.open().await?;
        let stream = client.stream("slow").await?;
        let sink = stream.sink_with("g", short().max_deliver(1).dead_letter("dead")).await?;
        publish(&stream, 0..10).await?;
        let mut worked = 0;
        while worked < 10 {
            for item in sink.next_batch(100).await? {
                let Item::Event(event) = item else { panic!("{item:?}") };
                tokio::time::sleep(Duration::from_millis(20)).await;
                event.ack().await?;
                worked += 1;
            }
        }
        assert_eq!(client.stream("dead").await?.info().await?.map_or(0, |info| info.len), 0);
        Ok(())
    })
}

#[test]
fn what_is_not_acknowledged_comes_again() -> Result<()> {
    everywhere(async |engine| {
        let client = engine.open().await?;
        let stream = client.stream("again").await?;
        let sink = stream.sink_with("g", short().backoff([Duration::from_millis(30)])).await?;
        publish(&stream, ["a", "b"]).await?;
        let (forgotten, refused) = (next(&sink).await, next(&sink).await);
        let start = Instant::now();
        refused.nack_after(Duration::from_millis(300)).await?;
        let again = next(&sink).await;
        assert_eq!((again.id(), again.count()), (forgotten.id(), 2));
        assert!(start.elapsed() >= Duration::from_millis(60), "before its time was over");
        for _ in 0..4 {
            tokio::time::sleep(Duration::from_millis(30)).await;
            again.progress()?;
        }
        again.ack().await?;
        assert_eq!(again.ack().await.unwrap_err().kind(), ErrorKind::Fenced);
        let late = forgotten.ack().await.unwrap_err();
        assert_eq!(late.kind(), ErrorKind::Fenced, "{late}");
        let again = next(&sink).await;
        assert_eq!((again.id(), again.count()), (refused.id(), 2));
        assert!(start.elapsed() >= Duration::from_millis(290), "{:?}", start.elapsed());
        again.nack().await?;
        assert_eq!(again.nack().await.unwrap_err().kind(), ErrorKind::Fenced);
        let again = next(&sink).await;
        assert_eq!((again.id(), again.count()), (refused.id(), 3));
        again.ack().await?;
        nothing(&sink).await;
        client.close().await;
        Ok(())
    })
}

#[test]
fn an_event_that_is_given_up_is_in_the_dead_letter_once() -> Result<()> {
    everywhere(async |engine| {
        let client = engine.open().await?;
        let scope = client.scope("shop");
        let (stream, dead) = (scope.stream("orders").await?, scope.stream("dead").await?);
        let mut letters = dead.reader().await?;
        let options = short().max_deliver(3).dead_letter("dead");
        let sink = stream.sink_with("g", options).await?;
        let with = PublishOptions::default().key("k").header("h", "v");
        stream.publish_with("orders.new", "poison", with).await?;
        publish(&stream, ["bad"]).await?;
        for count in 1..=3 {
            let event = next(&sink).await;
            assert_eq!((text(&event), event.count()), ("poison".into(), count));
            if count == 1 {
                next(&sink).await.term("it is bad").await?;
                let letter = read(&mut letters).await;
                assert_eq!((text(&letter), letter.topic()), ("bad".into(), "t"));
                assert_eq!(letter.header("ponos-reason").as_deref(), Some(&b"it is bad"[..]));
            }
            match count {
                2 => {}
                _ => event.nack().await?,
            }
        }
        let letter = read(&mut letters).await;
        assert_eq!((text(&letter), letter.key()), ("poison".into(), Some("k")));
        let header = |name| String::from_utf8(letter.header(name).unwrap().to_vec()).unwrap();
        assert_eq!((header("h"), header("ponos-reason")), ("v".into(), "max_deliver".into()));
        assert_eq!((header("ponos-deliveries"), header("ponos-group")), ("3".into(), "g".into()));
        nothing(&sink).await;
        assert_eq!(dead.info().await?.unwrap().len, 2);
        assert_eq!(stream.info().await?.unwrap().groups[0].pending, 0);
        client.close().await;
        Ok(())
    })
}

#[test]
fn the_order_of_a_key_holds_through_failure() -> Result<()> {
    everywhere(async |engine| {
        let client = engine.open().await?;
        let stream = client.stream("keys").await?;
        let options = || short().order(Order::ByKey(8)).from(Start::First);
        for number in 0..60 {
            let with = PublishOptions::default().key(&format!("k{}", number % 6));
            stream.publish_with("t", number.to_string(), with).await?;
        }
        let sinks = [stream.sink_with("g", options()).await?, stream.sink_with("g", options()).await?];
        let mut done = BTreeMap::<String, Vec<u64>>::new();
        let mut failed = BTreeSet::new();
        let mut count = 0;
        while count < 60 {
            let event = tokio::select! {
                event = next(&sinks[0]) => event,
                event = next(&sinks[1]) => event,
            };
            let (key, seq) = (event.key().unwrap().to_owned(), event.id().seq);
            let before = done.entry(key).or_default();
            assert!(before.last().is_none_or(|last| *last + 6 == seq), "{seq} after {before:?}");
            // Every seventh fails once, and every eleventh is forgotten once.
            let fails = seq.is_multiple_of(7) || seq.is_multiple_of(11);
            if fails && failed.insert(seq) {
                if seq.is_multiple_of(7) {
                    event.nack_after(Duration::from_millis(20)).await?;
                }
                continue;
            }
            event.ack().await?;
            before.push(seq);
            count += 1;
        }
        assert!(done.values().all(|seqs| seqs.len() == 10), "{done:?}");
        client.close().await;
        Ok(())
    })
}

#[test]
fn closing_ends_who_waits_for_a_reply_and_is_not_held_up_by_it() -> Result<()> {
    everywhere(async |engine| {
        let client = engine.open().await?;
        let stream = client.stream("closed-asking").await?;
        for timeout in [Duration::ZERO, Duration::MAX] {
            let error = stream.request("t", "", timeout).await.unwrap_err();
            assert_eq!((error.kind(), error.operation()), (ErrorKind::Invalid, "stream.request"));
        }
        let mut reader = stream.reader().await?;
        let asks = stream.clone();
        let asked = tokio::spawn(async move { asks.request("t", "", Duration::from_secs(3_600)).await });
        let request = read(&mut reader).await;
        assert!(request.header(REPLY_TO).is_some());
        let start = Instant::now();
        stream.close().await;
        let error = within(asked).await.unwrap().unwrap_err();
        assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Closed, true));
        assert!(start.elapsed() < Duration::from_secs(2), "closing has not waited for the reply");
        assert_eq!(stream.reply(&request, "").await.unwrap_err().kind(), ErrorKind::Closed);
        client.close().await;
        Ok(())
    })
}

#[test]
fn news_of_a_merged_stream_come_where_they_belong_and_who_gives_up_waiting_loses_nothing() -> Result<()> {
    everywhere(async |engine| {
        let client = engine.open().await?;
        let few = StreamOptions::default().max_len(2).when_behind(WhenBehind::Skip);
        let streams = [client.stream_with("n0", few).await?, client.stream("n1").await?];
        let start = ReaderOptions::default();
        assert_eq!(
            merge(&streams, start.clone(), Duration::MAX).await.unwrap_err().kind(),
            ErrorKind::Invalid
        );
        let mut merged = merge(&streams, start, Duration::from_secs(3_600)).await?;
        publish(&streams[0], [1, 2]).await?;
        for _ in 0..9 {
            assert!(tokio::time::timeout(Duration::from_millis(5), merged.next()).await.is_err());
        }
        streams[0].destroy().await?;
        publish(&streams[0], [3]).await?;
        assert!(merged.try_next_batch(9).is_empty(), "the other stream may have earlier ones");
        tokio::time::sleep(Duration::from_millis(5)).await;
        publish(&streams[1], [4]).await?;
        let mut items = Vec::new();
        while items.len() < 4 {
            items.extend(within(merged.next_batch(3)).await?);
        }
        let shown = |merged: &Merged| match &merged.item {
            Item::Event(event) => (merged.stream, text(event)),
            other => (merged.stream, format!("{other:?}")),
        };
        let wanted = [(0, "1"), (0, "2"), (0, "Deleted"), (0, "3")].map(|(at, text)| (at, text.to_owned()));
        assert_eq!(items.iter().map(shown).collect::<Vec<_>>(), wanted);
        assert!(!items.iter().any(|merged| merged.late));
        client.close().await;
        assert_eq!(within(merged.next_batch(9)).await?.len(), 1, "what waited is given at the end");
        assert!(within(merged.next_batch(9)).await?.is_empty());
        merged.close();
        Ok(())
    })
}

#[test]
fn merged_streams_keep_the_order_of_each_and_of_time() -> Result<()> {
    everywhere(async |engine| {
        let client = engine.open().await?;
        let streams = [client.stream("m0").await?, client.stream("m1").await?, client.stream("m2").await?];
        for number in 0..30 {
            publish(&streams[number % 3], [number]).await?;
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
        let options = ReaderOptions::default().from(Start::First);
        let mut merged = merge(&streams, options, MAX_WAIT).await?;
        for number in 0..30 {
            let next = within(merged.next()).await.unwrap()?;
            assert_eq!((next.stream, next.late), (number % 3, false));
            assert_eq!(text(&next.item.event().unwrap()), number.to_string());
        }
        let start = Instant::now();
        publish(&streams[0], ["alone"]).await?;
        assert_eq!(within(merged.next()).await.unwrap()?.stream, 0);
        assert!(start.elapsed() < Duration::from_secs(1), "a quiet stream holds nobody up for long");
        assert_eq!(
            merge(&[], ReaderOptions::default(), MAX_WAIT).await.unwrap_err().kind(),
            ErrorKind::Invalid
        );
        client.close().await;
        assert!(within(merged.next()).await.is_none());
        Ok(())
    })
}

#[test]
fn thirty_streams_with_the_same_group_do_not_disturb_each_other() -> Result<()> {
    everywhere(async |engine| {
        let client = engine.open().await?;
        let mut sinks = Vec::new();
        for number in 0..30 {
            let stream = client.stream(&format!("s{number}")).await?;
            let sink =
                stream.sink_with("same", SinkOptions::default().ack_wait(Duration::from_millis(200))).await?;
            stream.publish("t", number.to_string()).await?;
            sinks.push(sink);
        }
        let start = Instant::now();
        for sink in &sinks {
            assert_eq!(next(sink).await.count(), 1);
        }
        for (number, sink) in sinks.iter().enumerate() {
            let again = next(sink).await;
            assert_eq!((again.count(), again.payload()), (2, number.to_string().into()));
            again.ack().await?;
        }
        assert!(start.elapsed() < Duration::from_secs(3), "redelivery took {:?}", start.elapsed());
        client.close().await;
        Ok(())
    })
}

/// The group has no other consumer, so the dead one is not evicted when its lease ends.
#[test]
fn a_dead_service_is_not_counted_after_its_lease_and_finds_its_pending_events_later() -> Result<()> {
    const EVENTS: u64 = 1_000;
    stage(0, 2, &[], async |net| {
        let victim = client(&net, 0).await;
        let stream = client(&net, 1).await.stream("work").await?;
        let group = async || stream.info().await.unwrap().unwrap().groups.remove(0);
        let sink =
            victim.stream("work").await?.sink_with("g", SinkOptions::default().prefetch(1_000)).await?;
        publish(&stream, 0..EVENTS).await?;
        let mut held = Vec::new();
        for _ in 0..EVENTS {
            held.push(next(&sink).await);
        }
        assert_eq!(group().await.consumers, 1);

        net.kill(0);
        tokio::time::sleep(Duration::from_secs(6)).await;
        assert_eq!(group().await.consumers, 0);
        assert_eq!(group().await.pending, EVENTS);

        let restarted = stream.sink("g").await?;
        for _ in 0..EVENTS {
            let event = next(&restarted).await;
            assert_eq!(event.count(), 2, "it was handed out before");
            event.ack().await?;
        }
        assert_eq!(group().await.pending, 0);
        Ok(())
    })
}
