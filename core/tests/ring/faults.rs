//! What a ring promises when its processes are killed, stopped, or cut off from each other.
#![allow(clippy::disallowed_methods, clippy::print_stdout, reason = "real time passes here, and is told")]

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant, SystemTime};

use ponos::ring::{Command, Level, ReadOptions, Ring, RingStatus, Store, WriteOptions};
use ponos::{ErrorKind, Result};
use ponos_test_support::{Line, Log, Victim, free_address, real_time_bound, report_skip, soon};

/// Members that are silent for so long are replaced.
const REMOVED: Duration = Duration::from_secs(30);

pub(crate) fn addresses<const N: usize>() -> [String; N] {
    [(); N].map(|()| free_address())
}

pub(crate) fn url(own: &str, all: &[String], more: &str) -> String {
    format!("ring://{own}/test?peers={}&partitions=32{more}", all.join(","))
}

/// A peer in a process of its own. It reads a counter for as long as it lives, and writes down when and what.
#[tokio::test]
#[ignore = "a process that other tests start and kill"]
async fn victim_peer() {
    let Some(url) = Victim::url() else { return };
    let ring = loop {
        match Ring::join(&url).await {
            Ok(ring) => break ring,
            // Its network is not there yet.
            Err(error) if error.kind() == ErrorKind::Invalid => tokio::task::yield_now().await,
            Err(error) => panic!("{error}"),
        }
    };
    let store = ring.store("s").expect("a name");
    let (peer, own) = (ring.clone(), store.clone());
    store
        .register("look", move |command| look(peer.clone(), own.clone(), command))
        .expect("it is registered");
    let mut number = 0;
    loop {
        let began = micros();
        if let Ok(Some(seen)) = store.get("counter").await {
            let read = [&began.to_be_bytes(), &seen[..]].concat();
            number += u64::from(store.set(&format!("read {number}"), read).await.is_ok());
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

/// What a peer knows by itself: whether it is ready, how many members it hears, and the value of its own copy of a key.
async fn look(ring: Ring, store: Store, command: Command) -> Result<String> {
    let (status, own) = (ring.status().await?, store.get_with(&command.key, one().0).await?);
    let live = status.members.iter().filter(|member| member.live).count();
    let value = own.value.map(|value| String::from_utf8_lossy(&value).into_owned());
    Ok(format!("ready={} live={live} value={value:?}", status.ready))
}

/// Waits until the peer in the other process, the only one with the handler, answers [`look`] so.
async fn looks(store: &Store, key: &str, wanted: &str) {
    let seen = async {
        while !store.execute("look", key, "").await.is_ok_and(|seen| seen == wanted) {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    soon(wanted, seen).await;
}

fn micros() -> u64 {
    let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).expect("it is after 1970");
    u64::try_from(now.as_micros()).expect("it is before the year 500,000")
}

pub(crate) async fn until(peer: &Ring, within: Duration, is: impl Fn(&RingStatus) -> bool) -> Duration {
    let begun = Instant::now();
    loop {
        let status = peer.status().await.expect("a status");
        if is(&status) {
            return begun.elapsed();
        }
        assert!(begun.elapsed() < within, "after {within:?} it is still {status:?}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

pub(crate) fn is_complete(members: usize) -> impl Fn(&RingStatus) -> bool {
    move |status| status.ready && status.members.len() == members
}

pub(crate) async fn join_all(own: &[String], all: &[String], more: &str) -> Vec<Ring> {
    let urls = own.iter().map(|address| url(address, all, more));
    let joining: Vec<_> = urls.map(|url| tokio::spawn(async move { Ring::join(&url).await })).collect();
    let mut peers = Vec::new();
    for peer in joining {
        peers.push(peer.await.expect("no panic").expect("it joins"));
    }
    for peer in &peers {
        until(peer, REMOVED, is_complete(all.len())).await;
    }
    peers
}

fn one() -> (ReadOptions, WriteOptions) {
    let (mut read, mut write) = (ReadOptions::default(), WriteOptions::default());
    (read.answers, write.answers) = (Some(Level::Count(1)), Some(Level::Count(1)));
    (read, write)
}

/// Writes and reads until it is told to end, each key once; gives the keys, and the longest time that a call took.
async fn load(store: Store, ends: Arc<AtomicBool>) -> Result<(Vec<String>, Duration)> {
    let (mut keys, mut slowest, (read, write)) = (Vec::new(), Duration::ZERO, one());
    while !ends.load(Ordering::Relaxed) {
        let (key, begun) = (format!("{}", keys.len()), Instant::now());
        store.set_with(&key, key.clone(), write.clone()).await?;
        store.get_with(&key, read).await?;
        slowest = slowest.max(begun.elapsed());
        keys.push(key);
    }
    Ok((keys, slowest))
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it has a bound in real time"]
async fn all_calls_succeed_soon_when_one_of_three_is_killed() {
    let all: [String; 3] = addresses();
    let victim = Victim::start("ring::faults::victim_peer", &url(&all[2], &all, "&copies=2"));
    let peers = join_all(&all[..2], &all, "&copies=2").await;
    let ends = Arc::new(AtomicBool::new(false));
    let stores =
        [(0, "a"), (1, "b"), (0, "c"), (1, "d")].map(|(at, name)| peers[at].store(name).expect("a name"));
    let loads = stores.clone().map(|store| tokio::spawn(load(store, ends.clone())));
    tokio::time::sleep(Duration::from_millis(500)).await;
    victim.kill();
    tokio::time::sleep(Duration::from_secs(3)).await;
    ends.store(true, Ordering::Relaxed);
    for (load, store) in loads.into_iter().zip(stores) {
        let (keys, slowest) = load.await.expect("no panic").expect("no call fails");
        println!("{} writes and reads, the slowest took {slowest:?}", keys.len());
        real_time_bound(slowest, Duration::from_secs(1));
        for key in keys {
            let found = store.get_with(&key, one().0).await.expect("an answer").value;
            assert_eq!(found.as_deref(), Some(key.as_bytes()));
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it kills a process"]
async fn two_peers_may_die_one_after_the_other_with_two_copies() {
    const KEYS: usize = 500;
    let all: [String; 3] = addresses();
    let [first, second] =
        [1, 2].map(|at| Victim::start("ring::faults::victim_peer", &url(&all[at], &all, "&copies=2")));
    let peer = join_all(&all[..1], &all, "&copies=2").await.remove(0);
    let store = peer.store("kept").expect("a name");
    for key in 0..KEYS {
        store.set(&key.to_string(), "v").await.expect("two peers have it");
    }
    first.kill();
    let moved = until(&peer, REMOVED * 3, is_complete(2)).await;
    println!("the others had new copies after {moved:?}");
    second.kill();
    for key in 0..KEYS {
        let found = store.get_with(&key.to_string(), one().0).await.expect("an answer");
        assert!(found.value.is_some(), "{key} is lost");
    }
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn status_and_log_name_a_dead_peer_that_had_the_only_copies_until_it_is_declared_lost() {
    let (all, log): ([String; 3], _) = (addresses(), Log::capture());
    let peers = join_all(&all, &all, "&copies=1").await;
    peers[2].close().await;
    until(&peers[0], REMOVED * 3, |status| status.members.len() == 2 && !status.waiting_for.is_empty()).await;
    let status = peers[0].status().await.expect("a status");
    assert_eq!((&status.waiting_for[..], status.ready), (&all[2..], false));
    let warns =
        |line: &String| line.starts_with("WARN") && line.contains("declare_lost") && line.contains(&all[2]);
    until(&peers[0], REMOVED, |_| log.lines().iter().any(warns)).await;
    peers[0].declare_lost(&status.waiting_for).await.expect("the others agree");
    until(&peers[0], REMOVED, |status| status.ready && status.waiting_for.is_empty()).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it kills a process"]
async fn a_peer_that_was_stopped_reads_nothing_old() {
    let all: [String; 3] = addresses();
    let victim = Victim::start("ring::faults::victim_peer", &url(&all[2], &all, ""));
    let peers = join_all(&all[..2], &all, "").await;
    let store = peers[0].store("s").expect("a name");
    let (mut written, mut next) = (Vec::new(), 1_u64);
    for pause in [0, 300, 0, 1_500, 0, 3_000, 0] {
        if pause > 0 {
            victim.pause();
        }
        let end = Instant::now() + Duration::from_millis(pause.max(400));
        while Instant::now() < end {
            store.set("counter", next.to_be_bytes().to_vec()).await.expect("two of three are there");
            written.push((micros(), next));
            next += 1;
        }
        victim.resume();
    }
    let (mut reads, number) = (0, |bytes: &[u8]| u64::from_be_bytes(bytes.try_into().expect("eight bytes")));
    while let Some(read) = store.get(&format!("read {reads}")).await.expect("an answer") {
        let (began, seen) = (number(&read[..8]), number(&read[8..]));
        let known = written.iter().take_while(|(ended, _)| *ended < began).last();
        assert!(known.is_none_or(|(_, known)| seen >= *known), "read {seen} after {known:?}");
        reads += 1;
    }
    println!("{reads} reads beside {next} writes");
    assert!(reads > 20, "only {reads}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it has a bound in real time"]
async fn a_ring_that_was_split_soon_heals_by_itself_and_deleted_keys_stay_deleted() {
    let Some(line) = Line::new() else {
        report_skip("it needs root, to make a network");
        return;
    };
    // By default it is cut off for just longer than it takes to replace it.
    let split = std::env::var("PONOS_SPLIT").ok().and_then(|seconds| seconds.parse().ok()).unwrap_or(35);
    let all = [(&line.here, 7401), (&line.here, 7402), (&line.there, 7401)];
    let all = all.map(|(host, port)| format!("{host}:{port}"));
    let _victim = Victim::start_apart(&line, "ring::faults::victim_peer", &url(&all[2], &all, "&secret=s"));
    let peers = join_all(&all[..2], &all, "&secret=s").await;
    let store = peers[0].store("s").expect("a name");
    let everywhere = {
        let mut options = ReadOptions::default();
        options.answers = Some(Level::All);
        options
    };
    store.set("counter", "old").await.expect("they are there");
    assert!(store.get_with("counter", everywhere).await.expect("all answer").value.is_some());
    // No peer reads this key with others, so only hand-over or anti-entropy can bring its deletion.
    store.set("unread", "old").await.expect("they are there");
    looks(&store, "unread", r#"ready=true live=3 value=Some("old")"#).await;
    line.cut(true);
    for key in ["counter", "unread"] {
        store.delete(key).await.expect("two of three are there");
    }
    tokio::time::sleep(Duration::from_secs(split)).await;
    line.cut(false);
    let healed = until(&peers[1], REMOVED * 3, is_complete(3)).await;
    real_time_bound(healed, Duration::from_secs(15));
    println!("split for {split} s, whole again after {healed:?}");
    looks(&store, "unread", "ready=true live=3 value=None").await;
    let found = soon("an answer of all", async {
        loop {
            if let Ok(found) = store.get_with("counter", everywhere).await {
                return found;
            }
        }
    });
    assert_eq!(found.await.value, None, "a deleted key is back");
    // The line ends with the other process, and its address must not be dialled after that.
    for peer in peers {
        peer.close().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn competing_changes_succeed_while_one_of_three_is_down() -> Result<()> {
    let all: [String; 3] = addresses();
    let peers = join_all(&all, &all, "&lost_after=1h&timeout=30s").await;
    let one = peers[0].store("s")?;
    let other = peers[1].store("s")?;
    peers[2].close().await;
    for round in 1..=100 {
        let (first, second) = tokio::try_join!(one.incr("n", 1), other.incr("n", 1))?;
        assert_eq!(first.value.max(second.value), 2 * round);
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it kills a process"]
async fn a_frozen_peer_is_not_blamed_on_its_version_or_certificate() -> Result<()> {
    let all: [String; 3] = addresses();
    let victim = Victim::start("ring::faults::victim_peer", &url(&all[2], &all, ""));
    let _peers = join_all(&all[..2], &all, "").await;
    let client = Ring::connect(&format!("ring://{}/test", all[0])).await?;
    until(&client, REMOVED, |status| status.members.iter().all(|member| member.live)).await;
    victim.pause();
    let is_named = |problem: &String| problem.contains(&all[2]);
    until(&client, REMOVED * 3, |status| status.problems.iter().any(is_named)).await;
    let problems = client.status().await?.problems.join("; ");
    assert!(!problems.contains("Ponos 0.") && !problems.contains("certificate"), "{problems}");
    Ok(())
}
