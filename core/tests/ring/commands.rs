//! Commands of a ring: they run where their key is kept, and their callers learn how they have ended.
#![allow(clippy::disallowed_methods, reason = "real time passes here")]

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use ponos::ErrorKind;
use ponos::ring::{Command, ExecuteOptions, Level, Ring, Store};

/// Peers that keep each key on so many of them.
async fn ring(count: usize, copies: usize) -> Vec<Ring> {
    let first = Ring::join(&format!("ring://127.0.0.1:0/test?partitions=16&copies={copies}")).await;
    let mut peers = vec![first.expect("a ring")];
    while peers.len() < count {
        let url = format!("ring://127.0.0.1:0/test?peers={}", peers[0].address());
        peers.push(Ring::join(&url).await.expect("it joins"));
    }
    for peer in &peers {
        let is_ready = async || {
            let status = peer.status().await.expect("a status");
            status.ready && status.members.len() == count
        };
        while !is_ready().await {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }
    peers
}

/// The same store on each peer.
fn users(peers: &[Ring]) -> Vec<Store> {
    peers.iter().map(|peer| peer.store("users").expect("a store")).collect()
}

/// Has each peer answer a command with its place among them, the key and the payload.
fn register(peers: &[Store], name: &str) {
    for (place, peer) in peers.iter().enumerate() {
        let answer = move |command: Command| async move {
            let payload = String::from_utf8_lossy(&command.payload).into_owned();
            Ok::<_, String>(format!("{place} {} {payload}", command.key))
        };
        peer.register(name, answer).expect("it is registered");
    }
}

fn options(answers: usize) -> ExecuteOptions {
    let mut options = ExecuteOptions::default();
    (options.answers, options.timeout) = (Some(Level::Count(answers)), Some(Duration::from_secs(5)));
    options
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_runs_where_its_key_is_kept() {
    let ring = ring(3, 1).await;
    let peers = users(&ring);
    register(&peers, "where");
    let mut places = std::collections::BTreeSet::new();
    // Similar keys have similar hashes: so many are needed to have one in each partition, and so on each peer.
    for number in 0..100 {
        let key = format!("key {number}");
        let results = [
            peers[0].execute("where", &key, "x").await.expect("a result"),
            peers[2].execute("where", &key, "x").await.expect("a result"),
        ];
        assert_eq!(results[0], results[1], "all peers get the same answer");
        let result = String::from_utf8_lossy(&results[0]).into_owned();
        assert!(result.ends_with(&format!(" {key} x")), "{result}");
        places.insert(result.split(' ').next().map(str::to_owned));
    }
    assert_eq!(places.len(), 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_handler_finds_the_key_of_a_store_on_its_own_peer() {
    let ring = ring(2, 1).await;
    let peers = users(&ring);
    for peer in &peers {
        let store = peer.clone();
        let read = move |command: Command| {
            let store = store.clone();
            async move { store.get(&command.key).await.map(Option::unwrap_or_default) }
        };
        peer.register("read", read).expect("it is registered");
    }
    peers[0].set("ann", "admin").await.expect("it is set");
    for peer in &peers {
        assert_eq!(peer.execute("read", "ann", "").await.expect("a result"), "admin");
    }
    let others = ring[0].store("others").expect("a store");
    let refused = others.execute("read", "ann", "").await.expect_err("that store has no handlers");
    assert_eq!(refused.kind(), ErrorKind::NotFound);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn several_answers_are_the_results_of_several_peers() {
    let ring = ring(3, 3).await;
    let peers = users(&ring);
    register(&peers, "all");
    let mut results = peers[1].execute_with("all", "k", "", options(3)).await.expect("three results");
    results.sort();
    assert_eq!(results, ["0 k ", "1 k ", "2 k "]);
    let mut two = options(1);
    (two.answers, two.fanout) = (Some(Level::All), Some(2));
    let count = peers[1].execute_reconciled("all", "k", "", two, |results| results.len());
    assert_eq!(count.await.expect("two results"), 2);
    let refused = peers[1].execute_with("all", "k", "", options(4)).await.expect_err("there are three");
    assert_eq!((refused.kind(), refused.maybe_applied()), (ErrorKind::Quorum, false));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_caller_learns_why_there_is_no_result() {
    let ring = ring(2, 2).await;
    let peers = users(&ring);
    for peer in &peers {
        peer.register("fail", async |_| Err::<String, _>("no such user")).expect("it is registered");
        peer.register("panic", async |command: Command| {
            assert!(command.key.is_empty(), "a bad key");
            Ok::<_, String>("")
        })
        .expect("it is registered");
        peer.register("hang", |_| std::future::pending::<Result<String, String>>())
            .expect("it is registered");
    }
    let fails = async |name: &str, kind: ErrorKind, says: &str| {
        let mut options = options(1);
        if name == "hang" {
            options.timeout = Some(Duration::from_millis(300));
        }
        let error = peers[0].execute_with(name, "k", "", options).await.expect_err("it fails");
        assert_eq!(error.kind(), kind, "{error}");
        assert!(error.to_string().contains(says) && error.to_string().contains(name), "{error}");
    };
    fails("nobody", ErrorKind::NotFound, "has a handler").await;
    fails("fail", ErrorKind::Conflict, "no such user").await;
    fails("panic", ErrorKind::Conflict, "a bad key").await;
    fails("hang", ErrorKind::Quorum, "0 of 1").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn a_command_is_run_by_another_peer_if_the_first_one_dies() {
    let ring = ring(3, 3).await;
    let peers = users(&ring);
    let begun = Arc::new(AtomicUsize::new(usize::MAX));
    for (place, peer) in peers.iter().enumerate() {
        let begun = begun.clone();
        let answer = move |_| {
            let is_first =
                begun.compare_exchange(usize::MAX, place, Ordering::SeqCst, Ordering::SeqCst).is_ok();
            async move {
                if is_first {
                    std::future::pending::<()>().await;
                }
                Ok::<_, String>(place.to_string())
            }
        };
        peer.register("once", answer).expect("it is registered");
    }
    for (place, peer) in peers.iter().enumerate() {
        let answer = move |_| async move { Ok::<_, String>(place.to_string()) };
        peer.register("probe", answer).expect("it is registered");
    }
    // A key whose first owner is another peer than the caller.
    let called = peers[0].clone();
    let call = tokio::spawn(async move {
        let mut options = options(1);
        options.timeout = Some(Duration::from_secs(20));
        for number in 0.. {
            let key = format!("key {number}");
            let tried = called.execute_with("probe", &key, "", options).await.expect("a result");
            if tried != ["0"] {
                return called.execute_with("once", &key, "", options).await;
            }
        }
        unreachable!("some key has another owner")
    });
    while begun.load(Ordering::SeqCst) == usize::MAX {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    let first = begun.load(Ordering::SeqCst);
    ring[first].close().await;
    let results = call.await.expect("no panic").expect("a result");
    assert_ne!(results, [first.to_string()]);
}
