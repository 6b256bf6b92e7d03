//! Streams on Redis when things go wrong: each test tries to break one promise.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own and may panic"
)]

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use ponos::stream::{
    Delivery, EventId, Item, Message, Order, PublishOptions, ReaderOptions, Sink, SinkOptions, Start,
    StreamOptions,
};
use ponos::{ErrorKind, Ponos, Result, Stream};
use ponos_test_support::{HANG_TIMEOUT, Proxy, RedisServer, SavedServer, Victim, real_time_bound, until};

async fn within<T>(future: impl Future<Output = T>) -> T {
    tokio::time::timeout(HANG_TIMEOUT, future).await.expect("it takes too long")
}

async fn next(sink: &Sink) -> Delivery {
    match within(sink.next()).await.expect("not closed").expect("no error") {
        Item::Event(event) => event,
        other => panic!("no event: {other:?}"),
    }
}

fn from_first() -> SinkOptions {
    SinkOptions::default().from(Start::First)
}

async fn fill(stream: &Stream, count: usize) -> Result<()> {
    let mut left = count;
    while left > 0 {
        let now = left.min(500);
        let batch = (0..now).map(|number| Message::new("t", (count - left + number).to_string())).collect();
        stream.publish_batch(batch).await?;
        left -= now;
    }
    Ok(())
}

/// Takes and acknowledges until `count` different events were seen; how often each was.
async fn drain(sink: &Sink, count: usize) -> Result<BTreeMap<u64, u32>> {
    let mut seen = BTreeMap::new();
    while seen.len() < count {
        let events: Vec<Delivery> =
            within(sink.next_batch(500)).await?.into_iter().filter_map(Item::event).collect();
        sink.ack_batch(&events).await?;
        for event in events {
            *seen.entry(event.id().seq).or_default() += 1;
        }
    }
    Ok(seen)
}

async fn pending(stream: &Stream, group: &str) -> Result<u64> {
    let info = stream.info().await?;
    let groups = info.map(|info| info.groups).unwrap_or_default();
    Ok(groups.iter().find(|it| it.name == group).map_or(0, |it| it.pending))
}

/// Takes 10,000 events and answers none: the other end of the tests that kill it.
#[tokio::test]
#[ignore = "a process that other tests start and kill"]
async fn victim_takes_and_never_answers() -> Result<()> {
    let Some(url) = Victim::url() else { return Ok(()) };
    let client = Ponos::open(&url).await?;
    let stream = client.stream("work").await?;
    let options = from_first().prefetch(10_000).max_in_flight(20_000);
    let sink = stream.sink_with("g", options).await?;
    let mut held = Vec::new();
    loop {
        held.extend(sink.next_batch(1_000).await?);
    }
}

#[tokio::test]
#[ignore = "make ci: it has a bound in real time"]
async fn what_a_killed_consumer_held_is_delivered_to_another_soon_after_its_lease() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let stream = client.stream("work").await?;
    fill(&stream, 10_000).await?;
    let victim = Victim::start("stream::faults::victim_takes_and_never_answers", &server.url());
    until("it holds all", async || Ok(pending(&stream, "g").await? == 10_000)).await?;
    let sink = stream.sink_with("g", from_first()).await?;
    victim.kill();
    let start = Instant::now();
    let seen = drain(&sink, 10_000).await?;
    real_time_bound(start.elapsed(), Duration::from_secs(9));
    assert!(seen.values().all(|times| *times == 1), "after its death each is delivered once");
    assert_eq!(pending(&stream, "g").await?, 0);
    client.close().await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_paused_consumer_learns_that_others_have_its_events() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let (near, far) = (Ponos::open(&server.url()).await?, Ponos::open(&proxy.url()).await?);
    let stream = near.stream("work").await?;
    fill(&stream, 10).await?;
    let paused = far.stream("work").await?.sink_with("g", from_first()).await?;
    let held = next(&paused).await;
    proxy.freeze();
    let other = stream.sink_with("g", from_first()).await?;
    let seen = drain(&other, 10).await?;
    assert_eq!(seen.len(), 10);
    // Nine lie ready, and are another's by now: nobody gets them here.
    let ready = tokio::time::timeout(Duration::from_millis(300), paused.next()).await;
    assert!(ready.is_err(), "{ready:?}");
    proxy.thaw();
    let late = within(async {
        loop {
            match held.ack().await {
                Err(error) if error.kind() == ErrorKind::Timeout => {}
                other => return other,
            }
        }
    });
    let late = late.await.unwrap_err();
    assert!(matches!(late.kind(), ErrorKind::Fenced | ErrorKind::Conflict), "{late}");
    // It is a member again, and gets what comes.
    other.close().await?;
    fill(&stream, 1).await?;
    let event = next(&paused).await;
    assert_eq!(event.id().seq, 11);
    event.ack().await?;
    near.close().await;
    far.close().await;
    Ok(())
}

/// Cuts all connections again and again while `all` things are being done, each time after some more of them: who is cut
/// often makes pauses before it connects.
async fn cut_on_the_way(proxy: &Proxy, done: &AtomicUsize, all: usize, ended: impl Fn() -> bool) -> usize {
    let mut cuts = 0;
    while !ended() {
        if done.load(Ordering::SeqCst) >= cuts * all / 14 {
            proxy.cut();
            cuts += 1;
        }
        tokio::time::sleep(Duration::from_micros(300)).await;
    }
    cuts
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn cuts_at_any_moment_lose_and_double_nothing_that_is_published() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let (near, far) = (Ponos::open(&server.url()).await?, Ponos::open(&proxy.url()).await?);
    let (stream, shaky) = (near.stream("s").await?, far.stream("s").await?);
    let mut reader = stream.reader().await?;
    let done = Arc::new(AtomicUsize::new(0));
    let progress = done.clone();
    let publisher = tokio::spawn(async move {
        let mut acknowledged = Vec::new();
        for number in 0..3_000_u32 {
            // With an id now and then: both kinds of call are cut.
            let options = match number % 5 {
                0 => PublishOptions::default().dedup_id(&format!("id-{number}")),
                _ => PublishOptions::default(),
            };
            loop {
                match shaky.publish_with("t", number.to_string(), options.clone()).await {
                    Ok(_) => {
                        progress.fetch_add(1, Ordering::SeqCst);
                        break acknowledged.push(number);
                    }
                    Err(error) if !error.maybe_applied() => {}
                    Err(error) => panic!("{error}: nothing may be open, the log reaches back"),
                }
            }
        }
        acknowledged
    });
    let cuts = cut_on_the_way(&proxy, &done, 3_000, || publisher.is_finished()).await;
    let acknowledged = publisher.await.unwrap();
    assert!(cuts > 10, "only {cuts} cuts");
    for number in acknowledged {
        let event = within(reader.next()).await.unwrap()?.event().unwrap();
        assert_eq!(event.payload(), number.to_string(), "lost, doubled or out of order");
    }
    assert_eq!(stream.info().await?.unwrap().len, 3_000);
    near.close().await;
    far.close().await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn cuts_at_any_moment_keep_every_acknowledgement() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let (near, far) = (Ponos::open(&server.url()).await?, Ponos::open(&proxy.url()).await?);
    let (stream, shaky) = (near.stream("s").await?, far.stream("s").await?);
    fill(&stream, 2_000).await?;
    let options = from_first().prefetch(20).ack_wait(Duration::from_secs(60));
    let sink = shaky.sink_with("g", options).await?;
    let done = Arc::new(AtomicUsize::new(0));
    let progress = done.clone();
    let worker = tokio::spawn(async move {
        let mut acknowledged = BTreeSet::new();
        while acknowledged.len() < 2_000 {
            let event = next(&sink).await;
            match event.ack().await {
                Ok(()) => {
                    assert!(acknowledged.insert(event.id().seq), "{event:?} comes after its acknowledgement");
                    progress.fetch_add(1, Ordering::SeqCst);
                }
                // Left open: it is acknowledged later, or comes again.
                Err(error) => {
                    assert!(matches!(error.kind(), ErrorKind::Timeout | ErrorKind::Fenced), "{error}");
                }
            }
        }
        sink
    });
    let cuts = cut_on_the_way(&proxy, &done, 2_000, || worker.is_finished()).await;
    assert!(cuts > 10, "only {cuts} cuts");
    let sink = worker.await.unwrap();
    until("nothing is pending", async || Ok(pending(&stream, "g").await? == 0)).await?;
    assert!(tokio::time::timeout(Duration::from_millis(300), sink.next()).await.is_err(), "there is more");
    near.close().await;
    far.close().await;
    Ok(())
}

#[tokio::test]
async fn a_lost_answer_to_a_take_hides_no_event() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let (near, far) = (Ponos::open(&server.url()).await?, Ponos::open(&proxy.url()).await?);
    let (stream, shaky) = (near.stream("s").await?, far.stream("s").await?);
    let sink = shaky.sink("g").await?;
    // The consumer's first change of the group is done, and it does not hear of that.
    proxy.swallow_answer_to(b"EVALSHA");
    fill(&stream, 20).await?;
    let seen = drain(&sink, 20).await?;
    assert!(proxy.swallowed(), "no answer was lost");
    assert!(seen.values().all(|times| *times == 1), "{seen:?}");
    near.close().await;
    far.close().await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_server_that_comes_back_empty_is_a_deleted_stream() -> Result<()> {
    let mut server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let stream = client.stream("s").await?;
    let (mut reader, sink) = (stream.reader().await?, stream.sink("g").await?);
    let old = stream.publish("t", "old").await?;
    assert_eq!(within(reader.next()).await.unwrap()?.event().unwrap().id(), old);
    let held = next(&sink).await;
    server.kill();
    server.restart();
    assert!(matches!(within(reader.next()).await.unwrap()?, Item::Deleted));
    assert!(matches!(within(sink.next()).await.unwrap()?, Item::Deleted));
    assert_eq!(held.ack().await.unwrap_err().kind(), ErrorKind::Fenced);
    let new = within(async {
        loop {
            if let Ok(id) = stream.publish("t", "new").await {
                return id;
            }
        }
    });
    let new = new.await;
    assert!(new.generation > old.generation);
    assert_eq!(within(reader.next()).await.unwrap()?.event().unwrap().id(), new);
    assert_eq!(next(&sink).await.id(), new);
    client.close().await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_server_that_keeps_what_it_holds_loses_nothing_by_a_restart() -> Result<()> {
    let folder = std::env::temp_dir().join(format!("ponos-stream-{}", std::process::id()));
    std::fs::create_dir_all(&folder).unwrap();
    let path = folder.display().to_string();
    let mut server = RedisServer::with(&["--appendonly", "yes", "--appendfsync", "always", "--dir", &path]);
    let client = Ponos::open(&server.url()).await?;
    let stream = client.stream("s").await?;
    let mut reader = stream.reader().await?;
    let sink = stream.sink("g").await?;
    fill(&stream, 50).await?;
    for _ in 0..20 {
        next(&sink).await.ack().await?;
    }
    server.kill();
    server.restart();
    for seq in 1..=50 {
        assert_eq!(within(reader.next()).await.unwrap()?.event().unwrap().id().seq, seq);
    }
    let seen = drain(&sink, 30).await?;
    assert_eq!(seen.keys().copied().collect::<Vec<_>>(), (21..=50).collect::<Vec<_>>());
    client.close().await;
    drop(server);
    std::fs::remove_dir_all(folder).unwrap();
    Ok(())
}

#[tokio::test]
async fn a_reader_from_the_end_gets_all_that_follows_also_of_a_quiet_stream() -> Result<()> {
    let server = RedisServer::start();
    let (one, two) = (Ponos::open(&server.url()).await?, Ponos::open(&server.url()).await?);
    for round in 0..100 {
        let (busy, quiet) = (one.stream("busy").await?, one.stream("quiet").await?);
        let (mut left, mut right) =
            (two.stream("busy").await?.reader().await?, two.stream("quiet").await?.reader().await?);
        let first = quiet.publish("t", round.to_string()).await?;
        fill(&busy, 200).await?;
        for number in 0..200 {
            let event = within(left.next()).await.unwrap()?.event().unwrap();
            assert_eq!(event.payload(), number.to_string(), "round {round}");
        }
        assert_eq!(within(right.next()).await.unwrap()?.event().unwrap().id(), first, "round {round}");
    }
    one.close().await;
    two.close().await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn the_order_of_a_key_holds_when_its_consumer_dies() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let (near, far) = (Ponos::open(&server.url()).await?, Ponos::open(&proxy.url()).await?);
    let stream = near.stream("keys").await?;
    for number in 0..200 {
        let options = PublishOptions::default().key(&format!("k{}", number % 10));
        stream.publish_with("t", number.to_string(), options).await?;
    }
    let options = || from_first().order(Order::ByKey(16)).prefetch(40);
    let doomed = far.stream("keys").await?.sink_with("g", options()).await?;
    let mut done = BTreeMap::<String, Vec<u64>>::new();
    for _ in 0..60 {
        let event = next(&doomed).await;
        event.ack().await?;
        done.entry(event.key().unwrap().to_owned()).or_default().push(event.id().seq);
    }
    let _held = next(&doomed).await;
    let heir = stream.sink_with("g", options()).await?;
    proxy.freeze();
    while done.values().map(Vec::len).sum::<usize>() < 200 {
        let event = next(&heir).await;
        event.ack().await?;
        done.entry(event.key().unwrap().to_owned()).or_default().push(event.id().seq);
    }
    for (key, seqs) in &done {
        assert!(seqs.is_sorted() && seqs.len() == 20, "{key}: {seqs:?}");
    }
    near.close().await;
    Ok(())
}

/// The server publishes nothing for a while: consumers hear neither of a join nor of events, and have to find out.
#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn who_joins_gets_its_share_though_nobody_hears_of_it() -> Result<()> {
    let server = RedisServer::start();
    let (first, second) = (Ponos::open(&server.url()).await?, Ponos::open(&server.url()).await?);
    let (stream, other) = (first.stream("s").await?, second.stream("s").await?);
    let options = || from_first().order(Order::ByKey(16));
    let old = stream.sink_with("g", options()).await?;
    stream.publish("t", "before").await?;
    next(&old).await.ack().await?;
    assert_eq!(server.command(&["ACL", "SETUSER", "default", "-publish"]), "+OK\r\n");
    let new = other.sink_with("g", options()).await?;
    let (mut of_old, mut of_new) = (0, 0);
    let begun = Instant::now();
    while of_new == 0 {
        assert!(begun.elapsed() < HANG_TIMEOUT, "the old consumer keeps all: {of_old} events");
        for number in 0..16 {
            stream.publish_with("t", "after", PublishOptions::default().key(&format!("k{number}"))).await?;
        }
        for (sink, count) in [(&old, &mut of_old), (&new, &mut of_new)] {
            while let Ok(item) = tokio::time::timeout(Duration::from_millis(1_200), sink.next()).await {
                item.expect("not closed")?.event().expect("an event").ack().await?;
                *count += 1;
            }
        }
    }
    first.close().await;
    second.close().await;
    Ok(())
}

/// Others hand out events early as long as they know of no rival: they have to find out first.
#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn who_joins_unheard_takes_nothing_for_a_while() -> Result<()> {
    let server = RedisServer::start();
    let (first, second) = (Ponos::open(&server.url()).await?, Ponos::open(&server.url()).await?);
    let (stream, other) = (first.stream("s").await?, second.stream("s").await?);
    let options = || from_first().prefetch(1);
    let old = stream.sink_with("g", options()).await?;
    assert_eq!(server.command(&["ACL", "SETUSER", "default", "-publish"]), "+OK\r\n");
    let new = other.sink_with("g", options()).await?;
    assert_eq!(server.command(&["ACL", "SETUSER", "default", "+publish"]), "+OK\r\n");
    fill(&stream, 3).await?;
    let early = tokio::time::timeout(Duration::from_secs(1), new.next()).await;
    assert!(early.is_err(), "the other consumer may know of nobody, and hand it out too: {early:?}");
    next(&new).await.ack().await?;
    next(&old).await.ack().await?;
    first.close().await;
    second.close().await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_poison_event_that_kills_its_consumers_ends_in_the_dead_letter_once() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let scope = client.scope("shop");
    let (stream, dead) = (scope.stream("orders").await?, scope.stream("dead").await?);
    let options = || from_first().max_deliver(4).lease(Duration::from_secs(3)).dead_letter("dead");
    stream.publish("t", "poison").await?;
    for count in 1..=4 {
        let proxy = Proxy::start(server.port()).await;
        let doomed = Ponos::open(&proxy.url()).await?;
        let sink = doomed.scope("shop").stream("orders").await?.sink_with("g", options()).await?;
        let event = next(&sink).await;
        assert_eq!(event.count(), count);
        proxy.freeze(); // as if it had died
        std::mem::forget((doomed, proxy));
    }
    let sink = stream.sink_with("g", options()).await?;
    until("it is in the dead letter", async || Ok(dead.info().await?.is_some_and(|info| info.len == 1)))
        .await?;
    stream.publish("t", "fine").await?;
    let event = next(&sink).await;
    assert_eq!((event.payload(), event.count()), ("fine".into(), 1));
    event.ack().await?;
    assert_eq!(dead.info().await?.unwrap().len, 1);
    let mut letters = dead.reader_with(ReaderOptions::default().from(Start::First)).await?;
    let letter = within(letters.next()).await.unwrap()?.event().unwrap();
    assert_eq!(letter.header("ponos-deliveries").as_deref(), Some(&b"4"[..]));
    client.close().await;
    Ok(())
}

#[tokio::test]
async fn a_restricted_user_can_do_all_of_it() -> Result<()> {
    let server = RedisServer::start();
    let _ = server.command(&[
        "ACL",
        "SETUSER",
        "app",
        "on",
        ">secret",
        "~ponos:*",
        "&ponos:*",
        "+@all",
        "-@dangerous",
        "-@admin",
    ]);
    let url = server.url().replace("redis://", "redis://app:secret@");
    let client = Ponos::open(&url).await?;
    let stream = client.stream_with("s", StreamOptions::default().max_len(50)).await?;
    let sink = stream.sink_with("g", from_first()).await?;
    stream
        .publish_with("t", "x", PublishOptions::default().dedup_id("1").delay(Duration::from_millis(5)))
        .await?;
    fill(&stream, 100).await?;
    drain(&sink, 101).await?;
    assert!(stream.info().await?.is_some() && stream.destroy().await?);
    client.close().await;
    Ok(())
}

#[tokio::test]
async fn who_only_publishes_is_not_sent_what_is_published() -> Result<()> {
    let server = RedisServer::start();
    let (one, two) = (Ponos::open(&server.url()).await?, Ponos::open(&server.url()).await?);
    let (publisher, listener) = (one.stream("s").await?, two.stream("s").await?);
    let channel = "ponos:{s}:s:s:c0";
    let heard_by = || server.command(&["PUBSUB", "NUMSUB", channel]).replace(['\r', '\n'], " ");
    publisher.publish("t", "1").await?;
    assert!(heard_by().trim_end().ends_with('0'), "{}", heard_by());
    let mut reader = listener.reader_with(ReaderOptions::default().from(Start::First)).await?;
    assert!(heard_by().trim_end().ends_with('1'), "{}", heard_by());
    assert_eq!(&within(reader.next()).await.unwrap()?.event().unwrap().payload()[..], b"1");
    two.close().await;
    until("nobody listens", async || Ok(heard_by().trim_end().ends_with('0'))).await?;
    one.close().await;
    Ok(())
}

/// Publishes for as long as the server is away.
async fn insist(stream: &Stream, text: &str) -> EventId {
    within(async {
        loop {
            match stream.publish("t", text.to_owned()).await {
                Ok(id) => return id,
                Err(error) => assert!(!error.maybe_applied(), "{error}"),
            }
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    })
    .await
}

/// Events that had been seen are gone, and others have their numbers: everybody is told, and gets the others.
#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_server_with_older_data_is_told_to_readers_and_groups() -> Result<()> {
    for order in [Order::None, Order::ByKey(3)] {
        let mut restored = SavedServer::start(&format!("older-{}", order == Order::None));
        let url = restored.url();
        let (one, two) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        let (stream, other) = (one.stream("s").await?, two.stream("s").await?);
        let mut reader = other.reader_with(ReaderOptions::default().from(Start::First)).await?;
        let sink = other.sink_with("g", from_first().order(order)).await?;
        let mut last = EventId::default();
        for text in ["kept 1", "kept 2", "kept 3", "lost 4", "lost 5", "lost 6"] {
            last = stream.publish("t", text).await?;
            next(&sink).await.ack().await?;
            assert_eq!(within(reader.next()).await.unwrap()?.event().unwrap().payload(), text);
            if text == "kept 3" {
                restored.save();
            }
        }
        restored.restore();
        for number in 4..=6 {
            let id = insist(&stream, &format!("new {number}")).await;
            assert!(id.seq == number && id.generation > last.generation, "{id} after {last}");
        }
        for round in 0..2 {
            let item = match round {
                0 => within(reader.next()).await.unwrap()?,
                _ => within(sink.next()).await.unwrap()?.map(|_| panic!("an event before it is told")),
            };
            let Item::Gap(gap) = item else { panic!("{item:?}") };
            assert_eq!((gap.first_missing, gap.count), (EventId { seq: 4, ..last }, 3));
            assert!(gap.next.seq == 4 && gap.next.generation > last.generation, "{gap:?}");
        }
        let mut delivered = BTreeMap::new();
        for number in 4..=6 {
            let event = within(reader.next()).await.unwrap()?.event().unwrap();
            assert_eq!(event.payload(), format!("new {number}"));
            let event = next(&sink).await;
            event.ack().await?;
            delivered.insert(event.id().seq, String::from_utf8(event.payload().to_vec()).unwrap());
        }
        let wanted = [4, 5, 6].map(|number| (number, format!("new {number}")));
        assert_eq!(delivered, BTreeMap::from(wanted));
        // A position that was stored before is recognised as one of the past.
        let mut resumed = stream.reader_with(ReaderOptions::default().from(Start::Behind(last))).await?;
        let first = within(resumed.next()).await.unwrap()?;
        assert!(matches!(&first, Item::Gap(gap) if gap.count == 3), "{first:?}");
        assert_eq!(within(resumed.next()).await.unwrap()?.event().unwrap().payload(), "new 4");
    }
    Ok(())
}

/// After a real restart, a heartbeat mostly notices it first. So this changes the run that the stream has stored.
#[tokio::test]
async fn a_publish_that_is_the_first_call_in_another_run_begins_a_generation() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let stream = client.stream("s").await?;
    let before = stream.publish("t", "x").await?;
    let change_run = "local head = redis.call('HGET', KEYS[1], '')
        return redis.call('HSET', KEYS[1], '', head:sub(1, 72) .. struct.pack('>I8', 1) .. head:sub(81))";
    assert_eq!(server.command(&["EVAL", change_run, "1", "ponos:{s}:s:s:i"]), ":0\r\n");
    let after = stream.publish("t", "y").await?;
    assert!(after.generation > before.generation && after.seq == 2, "{after} after {before}");
    Ok(())
}

/// A restarted server begins a new generation. Events that were published before keep their ids in every answer.
#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn an_event_has_one_name_also_after_a_restart() -> Result<()> {
    let mut restored = SavedServer::start("named");
    let client = Ponos::open(&restored.url()).await?;
    let stream = client.stream("s").await?;
    let once = || PublishOptions::default().dedup_id("once");
    let first = stream.publish_with("t", "x", once()).await?.id;
    restored.save();
    restored.restore();
    let again = within(async {
        loop {
            if let Ok(published) = stream.publish_with("t", "x", once()).await {
                return published;
            }
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    });
    let again = again.await;
    assert!(again.duplicate && again.id == first, "{again:?} after {first:?}");
    let info = stream.info().await?.unwrap();
    assert_eq!((info.first, info.last), (first, first));
    let mut reader = stream.reader_with(ReaderOptions::default().from(Start::First)).await?;
    assert_eq!(within(reader.next()).await.unwrap()?.event().map(|event| event.id()), first);
    assert!(stream.publish("t", "y").await?.generation > first.unwrap().generation);
    Ok(())
}

/// Nobody writes: a reader is told all the same, as soon as the server is back.
#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_silent_server_with_older_data_is_told_too() -> Result<()> {
    let mut restored = SavedServer::start("silent");
    let client = Ponos::open(&restored.url()).await?;
    let stream = client.stream("s").await?;
    let mut reader = stream.reader().await?;
    stream.publish("t", "kept").await?;
    restored.save();
    stream.publish("t", "lost").await?;
    for _ in 0..2 {
        within(reader.next()).await.unwrap()?;
    }
    restored.restore();
    let told = within(reader.next()).await.unwrap()?;
    assert!(matches!(&told, Item::Gap(gap) if gap.count == 1), "{told:?}");
    Ok(())
}

/// A call that the server stops between the log and what it keeps about it: the next one goes on behind it, whether it has fewer
/// events, as many or more, and nothing that was acknowledged is lost.
#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_publish_that_was_stopped_halfway_takes_nothing_along() -> Result<()> {
    tokio::try_join!(stop_a_publish(1, 1), stop_a_publish(3, 2), stop_a_publish(1, 3))?;
    Ok(())
}

async fn stop_a_publish(halfway: usize, after: usize) -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let stream = client.stream("s").await?;
    fill(&stream, 100).await?;
    assert_eq!(server.command(&["ACL", "SETUSER", "default", "-hset"]), "+OK\r\n");
    let stopped = stream.publish_batch(vec![Message::new("t", "half"); halfway]).await.unwrap_err();
    assert!(stopped.maybe_applied(), "{stopped}");
    assert_eq!(server.command(&["ACL", "SETUSER", "default", "+@all"]), "+OK\r\n");
    stream.publish_batch(vec![Message::new("t", "after"); after]).await?;
    stream.publish("t", "end").await?;
    let mut reader = stream.reader_with(ReaderOptions::default().from(Start::First)).await?;
    let mut texts = Vec::new();
    while texts.last().is_none_or(|text| text != "end") {
        let event = within(reader.next()).await.unwrap()?.event().expect("no gap");
        texts.push(String::from_utf8(event.payload().to_vec()).unwrap());
    }
    assert_eq!(texts[..100], (0..100).map(|number| number.to_string()).collect::<Vec<_>>());
    assert_eq!(texts[100..], [vec!["half"; halfway], vec!["after"; after], vec!["end"]].concat());
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_stream_goes_on_after_many_publishes_were_stopped_halfway() -> Result<()> {
    let server = RedisServer::start();
    let mut streams = Vec::new();
    for _ in 0..110 {
        let client = Ponos::open(&server.url()).await?;
        streams.push((client.stream("s").await?, client));
    }
    let stream = &streams[0].0;
    stream.publish("t", "before").await?;
    assert_eq!(server.command(&["ACL", "SETUSER", "default", "-hset"]), "+OK\r\n");
    let stopped = join_all(streams.iter().map(|(stream, _)| stream.publish("t", "half"))).await;
    assert!(stopped.iter().all(Result::is_err));
    assert_eq!(server.command(&["ACL", "SETUSER", "default", "+@all"]), "+OK\r\n");
    let after = stream.publish("t", "after").await?;
    assert_eq!(after.seq, 3, "only the first of the stopped calls has reached the log");
    Ok(())
}

#[tokio::test]
async fn a_consumer_that_lives_is_heard_of_again_and_again() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let _sink = client.stream("s").await?.sink("g").await?;
    let count = || server.command(&["ZRANGE", "ponos:{s}:p:1:s:g", "-1", "-1", "WITHSCORES"]);
    let first = count();
    assert!(first.starts_with("*2"), "{first}");
    until("its count rises", async || Ok(count() != first)).await
}

#[tokio::test]
async fn a_step_without_an_answer_is_not_taken_for_done_because_its_event_was_skipped() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let client = Ponos::open(&format!("{}?timeout=60s", proxy.url())).await?;
    let stream = client.stream("s").await?;
    let totals = client.scope("s").map("totals").await?;
    totals.set("a-text", "no number").await?;
    stream.publish("t", "").await?;
    let sink = stream.sink_with("g", from_first().lease(Duration::from_secs(60))).await?;
    let event = next(&sink).await;
    let operator = Ponos::open(&server.url()).await?.stream("s").await?;
    proxy.refuse();
    proxy.swallow_answer_to(b"a-text");
    let skip = async {
        until("the answer is lost", async || Ok::<_, ponos::Error>(proxy.swallowed())).await?;
        operator.skip("g", event.id()).await?;
        proxy.open();
        Ok(())
    };
    let (acked, skipped) = tokio::join!(event.ack_with(totals.txn().incr("a-text", 1)), skip);
    assert!(acked.is_err_and(|error| error.maybe_applied()));
    skipped
}
