//! Writes to a ring that depend on what a key has: with conditions, and counters.
#![allow(clippy::disallowed_methods, clippy::print_stdout, reason = "real time passes here, and is told")]

use std::time::{Duration, Instant};

use ponos::ring::{Condition, IncrOptions, Level, ReadOptions, Ring, Store, Version, WriteOptions};
use ponos::{ErrorKind, Result};
use ponos_test_support::Victim;

use super::faults::{addresses, join_all, url};

/// Calls whose peers are dead end soon.
const SHORT: &str = "&timeout=2s";

fn when(when: Condition) -> WriteOptions {
    let mut options = WriteOptions::default();
    options.when = when;
    options
}

async fn version(store: &Store, key: &str) -> Option<Version> {
    store.get_with(key, ReadOptions::default()).await.expect("an answer").version
}

fn kind<T>(result: Result<T>) -> Option<ErrorKind> {
    result.err().map(|error| error.kind())
}

#[tokio::test]
async fn a_write_with_a_condition_is_refused_if_that_does_not_hold() {
    let ring = Ring::join("ring://127.0.0.1:0?partitions=4").await.expect("a ring of one");
    let store = ring.store("s").expect("a name");
    store.set_with("k", "a", when(Condition::Absent)).await.expect("it is absent");
    assert_eq!(kind(store.set_with("k", "b", when(Condition::Absent)).await), Some(ErrorKind::Conflict));
    let first = version(&store, "k").await.expect("it is there");
    let kept = store.set_with("k", "b", when(Condition::Version(first))).await.expect("nobody was faster");
    assert!(kept.version > first && Some(kept.version) == version(&store, "k").await);
    let refused =
        store.set_with("k", "c", when(Condition::Version(first))).await.expect_err("it has changed");
    assert_eq!(refused.to_string(), r#"store.set "s": key "k": another write has changed the key"#);
    assert!(!refused.maybe_applied());
    assert_eq!(
        kind(store.delete_with("k", when(Condition::Value("a".into()))).await),
        Some(ErrorKind::Conflict)
    );
    store.delete_with("k", when(Condition::Value("b".into()))).await.expect("it has that value");
    assert_eq!((store.get("k").await.expect("an answer"), version(&store, "k").await), (None, None));
    assert_eq!(kind(store.delete_with("k", when(Condition::Present)).await), Some(ErrorKind::Conflict));
}

#[tokio::test]
async fn a_counter_has_limits_and_keeps_its_time_to_live() {
    let ring = Ring::join("ring://127.0.0.1:0?partitions=4").await.expect("a ring of one");
    let store = ring.store("s").expect("a name");
    assert_eq!(store.incr("n", 5).await.expect("a sum").value, 5);
    let mut options = IncrOptions::default();
    options.max = 6;
    assert_eq!(store.incr_with("n", 1, options).await.expect("a sum").value, 6);
    assert_eq!(kind(store.incr_with("n", 1, options).await), Some(ErrorKind::Conflict));
    options.min = 7;
    assert_eq!(kind(store.incr_with("n", 1, options).await), Some(ErrorKind::Invalid));
    store.set("text", "x").await.expect("it is set");
    assert_eq!(kind(store.incr("text", 1).await), Some(ErrorKind::Invalid));
    let mut short = WriteOptions::default();
    short.ttl = Some(Duration::from_millis(200));
    store.set_with("short", "1", short).await.expect("it is set");
    store.incr("short", 1).await.expect("a sum");
    while store.get("short").await.expect("an answer").is_some() {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

#[tokio::test]
async fn a_condition_needs_a_majority() {
    let all: [String; 2] = addresses();
    let peers = join_all(&all, &all, SHORT).await;
    let store = peers[0].store("s").expect("a name");
    let mut options = when(Condition::Absent);
    options.answers = Some(Level::Count(1));
    let refused = store.set_with("k", "v", options.clone()).await.expect_err("one is no majority");
    assert!(refused.to_string().contains("leave out answers, or give at least 2"), "{refused}");
    (options.answers, options.stand_in) = (None, true);
    let refused = store.set_with("k", "v", options).await.expect_err("no other peer can say what a key has");
    assert!(refused.to_string().contains("stand_in"), "{refused}");
}

/// A peer in a process of its own.
#[tokio::test]
#[ignore = "a process that other tests start and kill"]
async fn victim_peer() {
    let Some(url) = Victim::url() else { return };
    let _ring = Ring::join(&url).await.expect("it joins");
    std::future::pending::<()>().await;
}

/// Adds one until `end`, and on a slow machine 30 times: how often that was done, and how often it is unknown.
async fn count(store: Store, end: Instant) -> (i64, i64) {
    let (mut done, mut unknown) = (0, 0);
    while Instant::now() < end || done + unknown < 30 {
        match store.incr("total", 1).await {
            Ok(_) => done += 1,
            Err(error) if error.maybe_applied() => unknown += 1,
            Err(error) => assert_eq!(error.kind(), ErrorKind::Quorum, "{error}"),
        }
    }
    (done, unknown)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it kills a process"]
async fn a_counter_is_exact_while_a_peer_is_killed() {
    let all: [String; 4] = addresses();
    let victim = Victim::start("ring::changes::victim_peer", &url(&all[3], &all, SHORT));
    let peers = join_all(&all[..3], &all, SHORT).await;
    let end = Instant::now() + Duration::from_secs(6);
    let counting: Vec<_> =
        (0..9).map(|task| tokio::spawn(count(peers[task % 3].store("s").expect("a name"), end))).collect();
    tokio::time::sleep(Duration::from_secs(2)).await;
    victim.kill();
    let (mut done, mut unknown) = (0, 0);
    for task in counting {
        let (one, other) = task.await.expect("no panic");
        (done, unknown) = (done + one, unknown + other);
    }
    let total =
        peers[0].store("s").expect("a name").incr("total", 0).await.expect("a majority is there").value;
    println!("{total} is the total of {done}, and of {unknown} that may have been done");
    assert!((done..=done + unknown).contains(&total), "{done} done, {unknown} unknown, {total} in all");
    assert!(done > 200 && unknown < done / 10, "{done} done, {unknown} unknown");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_store_lists_its_keys_and_no_others() {
    let all: [String; 3] = addresses();
    let peers = join_all(&all, &all, SHORT).await;
    let (store, other) = (peers[0].store("s").expect("a name"), peers[1].store("s2").expect("a name"));
    other.set("x", "other").await.expect("it is set");
    let keys: Vec<String> = (0..2_500).map(|number| format!("key {number}")).collect();
    for some in keys.chunks(100) {
        let sets = some.iter().cloned().map(|key| {
            let store = store.clone();
            tokio::spawn(async move { store.set(&key, key.clone()).await.expect("it is set") })
        });
        for set in sets.collect::<Vec<_>>() {
            set.await.expect("no panic");
        }
    }
    store.delete("key 7").await.expect("it is deleted");
    let (mut entries, mut found) = (peers[2].store("s").expect("a name").entries(), Vec::new());
    while let Some((key, entry)) = entries.next().await.expect("an answer") {
        assert_eq!(entry.value.as_deref(), Some(key.as_bytes()));
        found.push(key);
    }
    found.sort();
    let mut wanted: Vec<String> = keys.iter().filter(|key| *key != "key 7").cloned().collect();
    wanted.sort();
    assert_eq!(found, wanted);
    let (mut listed, mut after) = (0, String::new());
    while let Some((last, _)) = store.page(&after).await.expect("a page").last() {
        listed += store.page(&after).await.expect("the same page").len();
        after.clone_from(last);
    }
    assert_eq!(listed, wanted.len());
    let (key, entry) = other.keys().next().await.expect("an answer").expect("one key");
    assert_eq!((&*key, entry.value.as_deref()), ("x", Some(&b""[..])));
    let some = store.get_many(&["key 7", "key 8"], ReadOptions::default()).await.expect("an answer");
    assert_eq!(some.iter().map(|found| found.value.is_some()).collect::<Vec<_>>(), [false, true]);
}
