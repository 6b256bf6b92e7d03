//! A first look at maps, as a user sees them: on the memory engine, or on both where Redis could differ.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own and may panic"
)]

use std::time::Duration;

use ponos::{Bytes, ErrorKind, Event, From, Json, Ponos, SetOptions, Text, WatchOptions};
use ponos_test_support::{RedisServer, patient};

/// On every engine.
#[tokio::test]
async fn two_clients_share_a_map_and_hear_of_each_other() -> ponos::Result<()> {
    let server = RedisServer::start();
    let file = ponos_test_support::SqliteFile::new();
    for url in ["memory://shared", &file.url(), &server.url()] {
        share(url).await?;
    }
    Ok(())
}

async fn share(url: &str) -> ponos::Result<()> {
    let (one, two) = (Ponos::open(url).await?, Ponos::open(url).await?);
    let (left, right) = (one.map("m").await?, two.map("m").await?);
    let mut changes = right.watch("*");
    let written = left.set("k", "v").await?;
    assert_eq!((written.revision, written.changed, written.previous), (1, true, None));
    assert_eq!(left.get("k").as_deref(), Some(&b"v"[..]));
    assert_eq!(changes.next().await, Some(Event::Synced { revision: 0 }));
    assert!(matches!(changes.next().await, Some(Event::Set { revision: 1, .. })));
    assert_eq!(right.get("k").as_deref(), Some(&b"v"[..]));
    assert_eq!(right.incr("n", 2).await?.value, 2);
    assert_eq!(left.list_append("l", vec![Bytes::from("a"), Bytes::from("b")]).await?.len, 2);
    right.sync().await?;
    assert_eq!(right.items_of("l").map(|items| items.len()), Some(2));
    assert_eq!(right.incr("l", 1).await.unwrap_err().kind(), ErrorKind::Invalid);
    let taken = right.set_with("k", "x", SetOptions::default().if_absent()).await;
    assert_eq!(taken.unwrap_err().kind(), ErrorKind::Conflict);
    let three = Ponos::open(url).await?;
    let late = three.map("m").await?;
    assert_eq!((late.len(), late.revision()), (3, left.revision()));
    one.close().await;
    assert_eq!(left.set("k", "w").await.unwrap_err().kind(), ErrorKind::Closed);
    Ok(())
}

#[tokio::test]
async fn a_map_opened_again_hears_on_when_the_old_handle_goes() -> ponos::Result<()> {
    let server = RedisServer::start();
    let (one, two) =
        (Ponos::open(&patient(&server.url())).await?, Ponos::open(&patient(&server.url())).await?);
    let writer = two.map("m").await?;
    let old = one.map("m").await?;
    writer.set("k", "1").await?;
    old.wait_for(1).await?;
    old.close().await;
    let new = one.map("m").await?;
    drop(old);
    for revision in 2..50 {
        writer.set("k", revision.to_string()).await?;
        assert_eq!(new.wait_for(revision).await?, revision);
    }
    Ok(())
}

#[tokio::test]
async fn a_key_expires_and_is_told() -> ponos::Result<()> {
    let client = Ponos::open("memory://ttl").await?;
    let map = client.map("m").await?;
    let mut changes = map.watch("*");
    map.set_with("k", "v", SetOptions::default().ttl(Duration::from_millis(30))).await?;
    let seen = async {
        while let Some(event) = changes.next().await {
            if let Event::Expire { key, .. } = event {
                return Some(key);
            }
        }
        None
    };
    let key = tokio::time::timeout(Duration::from_secs(5), seen).await.expect("an expiry");
    assert_eq!(key.as_deref(), Some("k"));
    assert!(!map.contains("k"));
    client.close().await;
    assert_eq!(changes.next().await, None);
    Ok(())
}

/// An event never comes before a read on the same handle shows its change.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make ci-long: it is slow"]
async fn an_event_comes_after_its_change_is_shown() -> ponos::Result<()> {
    let client = Ponos::open("memory://order").await?;
    let map = client.map("m").await?;
    let mut changes = map.watch("*");
    let writer = map.clone();
    let writing = tokio::spawn(async move {
        for number in 0..20_000_u32 {
            writer.set("k", number.to_string()).await?;
        }
        Ok::<_, ponos::Error>(())
    });
    let mut last = 0;
    while last < 20_000 {
        let event = changes.next().await.expect("an event");
        assert!(map.revision() >= event.revision());
        last = event.revision();
    }
    writing.await.expect("the writer ends")
}

/// Waiting for a revision ends when the map is closed, not with the deadline.
#[tokio::test]
async fn closing_ends_waiting() -> ponos::Result<()> {
    let client = Ponos::open("memory://waiting?timeout=60s").await?;
    let map = client.map("m").await?;
    map.set("k", "v").await?;
    let waiter = map.clone();
    let waiting = tokio::spawn(async move { waiter.wait_for(99).await });
    tokio::task::yield_now().await;
    map.close().await;
    let ended = tokio::time::timeout(Duration::from_secs(5), waiting).await.expect("the wait ends");
    assert_eq!(ended.expect("no panic").unwrap_err().kind(), ErrorKind::Closed);
    Ok(())
}

/// What is checked of a single call is checked of the same operation in a transaction.
#[tokio::test]
async fn the_parts_of_a_transaction_are_checked() -> ponos::Result<()> {
    use ponos::{Condition, Op};
    let client = Ponos::open("memory://parts").await?;
    let map = client.map("m").await?;
    let bad = [
        Op::Set { value: "v".into(), ttl: Some(0), when: Condition::Always },
        Op::Touch { ttl: Some(u64::MAX) },
        Op::Incr { by: 1, min: 2, max: 1 },
        Op::IncrFloat { by: f64::NAN, min: 0.0, max: 1.0 },
        Op::IncrFloat { by: 1.0, min: f64::NAN, max: 1.0 },
    ];
    for op in bad {
        let error = map.txn().set("a", "1").op("k", op.clone()).commit().await.unwrap_err();
        assert_eq!(error.kind(), ErrorKind::Invalid, "{op:?}");
    }
    assert!(map.is_empty());
    Ok(())
}

/// Waiting for a revision of a map that nobody has written yet waits for that revision, not for the first.
#[tokio::test]
async fn waiting_for_a_map_to_begin_waits_for_the_revision() -> ponos::Result<()> {
    let client = Ponos::open("memory://beginning").await?;
    let map = client.map("m").await?;
    let waiter = map.clone();
    let waiting = tokio::spawn(async move { waiter.wait_for(3).await });
    tokio::task::yield_now().await;
    for _ in 0..3 {
        map.set("k", "v").await?;
        tokio::task::yield_now().await;
    }
    let reached = tokio::time::timeout(Duration::from_secs(5), waiting).await.expect("it is reached");
    assert_eq!(reached.expect("no panic")?, 3);
    Ok(())
}

/// The log of an embedded map is bounded in bytes as well: large values cost the past, not the process's memory.
#[tokio::test]
async fn large_values_shorten_the_log() -> ponos::Result<()> {
    let client = Ponos::open("memory://large-values").await?;
    let map = client.map("m").await?;
    for number in 0..80_u64 {
        assert_eq!(map.set("k", vec![0; 1 << 20]).await?.revision, number + 1);
    }
    for (from, follows) in [(1, false), (60, true)] {
        let mut events = map.watch_with(
            WatchOptions::default().from(From::Behind(ponos::Position { revision: from, ..map.position() })),
        );
        let first = events.next().await;
        assert_eq!(matches!(first, Some(Event::Set { .. })), follows, "from {from}");
        assert_eq!(matches!(first, Some(Event::Resynced { .. })), !follows, "from {from}");
    }
    Ok(())
}

/// The keys of a large map are sorted aside: what is changed meanwhile comes after them, and nothing is missing.
#[tokio::test]
async fn a_large_map_is_watched_from_its_snapshot_on() -> ponos::Result<()> {
    let client = Ponos::open("memory://large-snapshot").await?;
    let map = client.map("m").await?;
    for part in 0..20 {
        let key = |number| format!("key {}", 1_000_000 - 1_000 * part - number);
        (0..1_000).fold(map.txn(), |txn, number| txn.set(&key(number), "old")).commit().await?;
    }
    let mut events = map.watch_with(WatchOptions::default().from(From::Snapshot));
    map.set("key 1000000", "new").await?;
    let (mut keys, mut value) = (Vec::new(), None);
    loop {
        match tokio::time::timeout(Duration::from_secs(9), events.next()).await.expect("an event") {
            Some(Event::Set { key, value: set, .. }) => {
                keys.push(key.to_string());
                value = Some(set);
            }
            other => break assert!(matches!(other, Some(Event::Synced { revision: 20 })), "{other:?}"),
        }
    }
    assert!(keys.len() == 20_000 && keys.is_sorted() && value.as_deref() == Some(b"old"));
    assert!(matches!(events.next().await, Some(Event::Set { revision: 21, .. })));
    Ok(())
}

/// A typed map refuses what it cannot read, and another codec, by name.
#[tokio::test]
async fn a_typed_map_knows_its_codec_and_its_type() -> ponos::Result<()> {
    let server = RedisServer::start();
    let file = ponos_test_support::SqliteFile::new();
    for url in ["memory://typed", &file.url(), &server.url()] {
        let (one, two) = (Ponos::open(url).await?, Ponos::open(url).await?);
        let numbers = one.typed::<Vec<u32>, Json>("numbers").await?;
        numbers.set("🛬", &vec![1, 2, 3]).await?;
        assert_eq!(numbers.get("🛬")?, Some(vec![1, 2, 3]));
        assert_eq!(numbers.get_latest("🛬").await?, Some(vec![1, 2, 3]));
        assert_eq!(numbers.map().get("🛬").as_deref(), Some(&b"[1,2,3]"[..]));
        let (absent, only) = (SetOptions::default().if_absent(), numbers.encode("🛬", &vec![1, 2, 3])?);
        assert_eq!(numbers.set_with("🛬", &vec![], absent).await.unwrap_err().kind(), ErrorKind::Conflict);
        assert!(numbers.set_with("🛬", &vec![4], SetOptions::default().if_value(only)).await?.changed);
        let all: Vec<_> = numbers.iter().map(|(key, value)| (key.to_string(), value.unwrap())).collect();
        assert_eq!(all, [("🛬".to_owned(), vec![4])]);

        let words = two.typed::<String, Json>("numbers").await?;
        let error = words.get("🛬").unwrap_err();
        assert_eq!(error.kind(), ErrorKind::Invalid);
        assert!(error.to_string().contains("key \"🛬\", codec \"json\": not of this type"), "{error}");
        two.close().await;
        let three = Ponos::open(url).await?;
        let error = three.typed::<String, Text>("numbers").await.unwrap_err();
        assert_eq!(error.kind(), ErrorKind::Invalid);
        assert!(error.to_string().contains("json"), "{error}");
    }
    Ok(())
}

/// What is printed tells what it is, and neither all it holds nor a password.
#[tokio::test]
async fn things_print_what_they_are() -> ponos::Result<()> {
    let client = Ponos::open("memory://printed").await?;
    let map = client.map("m").await?;
    map.set("k", "v").await?;
    assert_eq!(format!("{client:?}"), "Ponos(memory://printed)");
    assert_eq!(format!("{map:?}"), r#"Map("m", 1 keys, Live)"#);
    assert_eq!(format!("{:?}", map.snapshot()), "Snapshot(1 keys, revision 1)");
    Ok(())
}

#[tokio::test]
async fn pages_of_an_embedded_map_miss_no_key_while_others_are_deleted() -> ponos::Result<()> {
    let scope = Ponos::open("memory://pages").await?.scope("m");
    let map = scope.map("m").await?;
    (0..100).fold(map.txn(), |txn, number| txn.set(&number.to_string(), "v")).commit().await?;
    let mut options = ponos::map::ScanOptions::default();
    options.max = 30;
    for expected in [30, 30, 30, 10] {
        let page = scope.map_entries("m", options.clone()).await?;
        assert_eq!((page.entries.len(), page.cursor.is_some()), (expected, expected == 30));
        for entry in &page.entries[..10] {
            assert!(scope.map_delete("m", &entry.key).await?);
        }
        options.cursor = page.cursor;
    }
    Ok(())
}

/// Such a map has no generation, which must not be mistaken for one that was replaced.
#[tokio::test]
async fn a_write_that_finds_no_map_succeeds_without_a_change() -> ponos::Result<()> {
    let server = RedisServer::start();
    let file = ponos_test_support::SqliteFile::new();
    for url in ["memory://never-written", &file.url(), &server.url()] {
        let map = Ponos::open(url).await?.map("m").await?;
        assert!(!map.delete("k").await?.changed, "{url}");
        assert!(!map.touch("k", Some(Duration::from_secs(60))).await?.changed, "{url}");
    }
    Ok(())
}

/// Calls on the embedded engine never wait, so tasks that make many have long turns.
#[tokio::test(start_paused = true)]
async fn an_embedded_map_opens_beside_a_task_with_long_turns() -> ponos::Result<()> {
    let writer = Ponos::open("memory://long-turns").await?;
    let reader = Ponos::open("memory://long-turns").await?;
    let map = writer.map("m").await?;
    for key in 0..2_000 {
        map.set(&key.to_string(), "v").await?;
    }
    tokio::spawn(async {
        loop {
            tokio::time::advance(Duration::from_secs(2)).await;
        }
    });
    assert_eq!(reader.map("m").await?.len(), 2_000);
    Ok(())
}
