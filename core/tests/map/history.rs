//! A map whose server has other data than before: what returns is shown, nothing is done twice, and everybody is told.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own and may panic"
)]

use std::time::Duration;

use futures_util::future::try_join_all;
use ponos::{ErrorKind, Event, From, IncrOptions, Map, Ponos, Reason, Result, SetOptions, WatchOptions};
use ponos_test_support::{Proxy, RedisServer, SavedServer, soon, until};

/// Sets a key for as long as the server is away.
async fn insist(map: &Map, key: &str, value: &str) {
    soon("a set", async {
        while map.set(key, value.to_owned()).await.is_err() {
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    })
    .await;
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_write_is_shown_when_it_returns_also_by_a_server_with_older_data() -> Result<()> {
    let mut server = SavedServer::start("shown");
    let (one, two) = (Ponos::open(&server.url()).await?, Ponos::open(&server.url()).await?);
    let (map, other) = (one.map("m").await?, two.map("m").await?);
    for number in 0..50 {
        map.set("kept", number.to_string()).await?;
    }
    server.save();
    for number in 0..100 {
        map.set("lost", number.to_string()).await?;
    }
    let before = map.position();
    server.restore();
    insist(&map, "new", "1").await;
    assert_eq!(map.get("new").as_deref(), Some(&b"1"[..]), "it is shown when it returns");
    assert!(map.position().generation > before.generation, "another history has another name");
    assert_eq!((map.get("kept").as_deref(), map.get("lost")), (Some(&b"49"[..]), None));
    other.sync().await?;
    assert_eq!(other.snapshot().iter().count(), 2);
    assert_eq!(other.get("new").as_deref(), Some(&b"1"[..]));
    Ok(())
}

/// Without `INFO`, no script can see that the server has restarted.
#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_client_that_only_reads_begins_a_generation_after_a_hidden_restore() -> Result<()> {
    let mut server = SavedServer::start("hidden");
    server.run("ACL SETUSER default -info");
    let writer = Ponos::open(&server.url()).await?;
    let written = writer.map("m").await?;
    written.set("k", "kept").await?;
    server.save();
    written.set("k", "lost").await?;
    writer.close().await;
    let line = Proxy::start(server.port()).await;
    let reader = Ponos::open(&line.url()).await?;
    let map = reader.map("m").await?;
    let before = map.position();

    line.close();
    server.restore();
    server.run("ACL SETUSER default -info");
    line.open();
    until("the older value", async || {
        Ok::<_, ponos::Error>(map.get("k").is_some_and(|value| value == "kept"))
    })
    .await?;
    assert!(map.position().generation > before.generation, "{:?} after {before:?}", map.position());
    Ok(())
}

/// The server has done a write and has answered, but the message that shows it never comes, because the server is set back.
#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_write_that_a_restore_has_undone_before_it_was_shown_is_not_said_to_be_done() -> Result<()> {
    let mut server = SavedServer::start("unshown");
    let url = format!("{}?timeout=20s", server.url());
    let (one, two) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
    let (map, other) = (one.map("m").await?, two.map("m").await?);
    map.set("kept", "1").await?;
    server.save();
    for number in 0..20 {
        map.set("seen", number.to_string()).await?;
    }
    other.sync().await?;
    // From now on nobody hears of changes, nor can look for them.
    let rights = ["resetchannels", "-xrange", "-xrevrange", "-hscan", "-hgetall"];
    assert_eq!(server.command(&[&["ACL", "SETUSER", "default"], &rights[..]].concat()), "+OK\r\n");
    other.set("between", "1").await?;
    let writer = map.clone();
    let writing = tokio::spawn(async move { writer.set("lost", "1").await });
    while server.command(&["HEXISTS", "ponos:{m}:m:m:h", "lost"]) != ":1\r\n" {
        tokio::task::yield_now().await;
    }
    assert!(!writing.is_finished(), "it cannot be shown without the one before it");
    server.restore();
    insist(&other, "new", "1").await;
    let written = soon("an answer", writing).await.unwrap();
    map.sync().await?;
    assert_eq!((map.get("new").is_some(), map.get("lost")), (true, None));
    let error = written.expect_err("what it has written is gone");
    assert!(error.maybe_applied(), "{error}");
    Ok(())
}

/// A write is under way when the server is replaced by its older self, and answers are lost after that.
#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn what_is_not_known_after_a_restore_is_said_and_not_done_again() -> Result<()> {
    for lost in 0..2 {
        let mut server = SavedServer::start(&format!("once-{lost}"));
        let proxy = Proxy::start(server.port()).await;
        let client = Ponos::open(&proxy.url()).await?;
        let map = client.map("m").await?;
        let count = |key: &'static str| map.incr_with(key, 1, IncrOptions::default());
        for _ in 0..20 {
            count("warm").await?;
        }
        server.save();
        for _ in 0..30 {
            count("warm").await?;
        }
        proxy.freeze();
        let counting = map.clone();
        let counted = tokio::spawn(async move { counting.incr("k", 1).await });
        tokio::time::sleep(Duration::from_millis(50)).await; // it has left
        server.restore();
        for _ in 0..lost {
            proxy.swallow_answer_to(b"EVALSHA");
        }
        proxy.cut();
        proxy.thaw();
        let counted = soon("an answer", counted).await.unwrap();
        let direct = Ponos::open(&server.url()).await?;
        let there = direct.map("m").await?.get("k").map(|value| value.to_vec());
        match counted {
            Ok(_) => assert_eq!(there.as_deref(), Some(&b"1"[..])),
            Err(error) => {
                assert!(error.maybe_applied(), "{error}");
                assert!(there.is_none_or(|there| there == b"1"), "it is not done again");
            }
        }
    }
    Ok(())
}

/// The copy is behind, because messages are lost: a write that changes nothing, or is refused, is shown all the same.
#[tokio::test]
async fn what_a_write_has_found_is_shown_whatever_it_returns() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let (near, far) = (Ponos::open(&server.url()).await?, Ponos::open(&proxy.url()).await?);
    let (map, behind) = (near.map("m").await?, far.map("m").await?);
    for key in ["gone", "kept"] {
        map.set(key, "x").await?;
    }
    behind.sync().await?;
    // Its connection for messages is gone, and it gets no other; that for commands goes on.
    proxy.refuse();
    assert!(server.command(&["CLIENT", "KILL", "TYPE", "pubsub"]).starts_with(':'));
    map.delete("gone").await?;
    assert!(!behind.delete("gone").await?.changed);
    assert_eq!(behind.get("gone"), None, "unchanged, and shown");
    map.set("new", "1").await?;
    let absent = SetOptions::default().if_absent();
    let refused = behind.set_with("new", "2", absent).await.unwrap_err();
    assert_eq!(refused.kind(), ErrorKind::Conflict);
    assert_eq!(behind.get("new").as_deref(), Some(&b"1"[..]), "refused, and shown");
    map.destroy().await?;
    behind.sync().await?;
    assert_eq!(behind.len(), 0, "a map that is gone is empty after sync");
    proxy.open();
    map.set("again", "1").await?;
    until("it hears again", async || Ok::<_, ponos::Error>(behind.get("again").is_some())).await
}

/// The server stops a call between the log and the hash, and the next call has as many changes or more.
#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_write_that_was_stopped_halfway_takes_the_place_of_no_other() -> Result<()> {
    tokio::try_join!(stop_a_write(1), stop_a_write(20))?;
    Ok(())
}

async fn stop_a_write(after: usize) -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let map = client.map("m").await?;
    map.set("before", "1").await?;
    let before = map.position();
    assert_eq!(server.command(&["ACL", "SETUSER", "default", "-hset"]), "+OK\r\n");
    map.set("half", "1").await.unwrap_err();
    assert_eq!(server.command(&["ACL", "SETUSER", "default", "+@all"]), "+OK\r\n");
    // The first calls are small. They change nothing, and the sets behind them share a call.
    let keys: Vec<_> = (0..after).map(|number| format!("after{number:02}")).collect();
    let deletes = try_join_all((0..10).map(|_| map.delete("none")));
    let sets = try_join_all(keys.iter().map(|key| map.set(key, "1")));
    tokio::try_join!(biased; deletes, sets)?;

    let newcomer = Ponos::open(&server.url()).await?;
    let loaded = newcomer.map("m").await?;
    let mut events = loaded.watch_with(WatchOptions::default().from(From::Behind(before)));
    let mut seen = Vec::new();
    while seen.last() != keys.last() {
        if let Some(Event::Set { key, .. }) = soon("an event", events.next()).await {
            seen.push(key.to_string());
        }
    }
    assert_eq!(seen, keys);
    Ok(())
}

/// A position that was stored is one of a history: another one has the same numbers for other changes.
#[tokio::test]
async fn a_watch_from_a_stored_position_is_told_of_another_life() -> Result<()> {
    let server = RedisServer::start();
    let file = ponos_test_support::SqliteFile::new();
    for url in ["memory://stored".to_owned(), file.url(), server.url()] {
        for changes in [5, 12] {
            let client = Ponos::open(&url).await?;
            let map = client.map(&format!("m{changes}")).await?;
            for number in 0..10 {
                map.set(&format!("old{number}"), "x").await?;
            }
            let stored: ponos::Position = map.position().to_string().parse().unwrap();
            map.destroy().await?;
            for number in 0..changes {
                map.set(&format!("new{number}"), "x").await?;
            }
            let mut events = map.watch_with(WatchOptions::default().from(From::Behind(stored)));
            let told = soon("an event", events.next()).await;
            let Some(Event::Resynced { reason: Reason::NewGeneration, .. }) = told else {
                panic!("{told:?}")
            };
            for _ in 0..changes {
                assert!(matches!(soon("an entry", events.next()).await, Some(Event::Set { .. })));
            }
            assert!(matches!(soon("the end", events.next()).await, Some(Event::Synced { .. })));
        }
    }
    Ok(())
}
