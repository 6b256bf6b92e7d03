//! How rings begin: a peer that could begin one alone finds the one that there is, and two rings of one name become one.
#![allow(clippy::disallowed_methods, reason = "real time passes here")]

use std::future::Future;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use ponos::ring::{Discovery, JoinOptions, Ring};
use ponos::{ErrorKind, Result};
use ponos_test_support::{free_address, soon, until};

use super::faults::{self, addresses, is_complete};

async fn join(address: &str, peers: &str) -> Ring {
    let url = format!("ring://{address}/test?partitions=32{peers}");
    Ring::join(&url).await.expect("it joins")
}

/// Waits until these are the members, and each of them has what it owns.
async fn are_one(peers: &[&Ring]) {
    for peer in peers {
        faults::until(peer, Duration::from_secs(40), is_complete(peers.len())).await;
    }
}

/// The others look for it ever more seldom, and after half a minute it is no member any more.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_first_peer_without_a_list_finds_its_ring_again() {
    const KEYS: usize = 200;
    let [first, second, third] = addresses();
    let mut peer = join(&first, "").await;
    let list = format!("&peers={first}");
    let others = [join(&second, &list).await, join(&third, &list).await];
    are_one(&[&peer, &others[0], &others[1]]).await;
    let store = others[0].store("s").expect("a name");
    for key in 0..KEYS {
        store.set(&key.to_string(), "v").await.expect("it is kept");
    }
    for (visits, pause) in (1..).zip([0, 2, 33]) {
        assert_eq!(store.incr("visits", 1).await.expect("it counts").value, 2 * visits - 1);
        peer.close().await;
        tokio::time::sleep(Duration::from_secs(pause)).await;
        peer = join(&first, "").await;
        let back = peer.store("s").expect("a name");
        assert_eq!(back.incr("visits", 1).await.expect("it counts").value, 2 * visits, "after {pause} s");
        for key in 0..KEYS {
            assert!(back.get(&key.to_string()).await.expect("an answer").is_some(), "{key} is lost");
        }
        are_one(&[&peer, &others[0], &others[1]]).await;
    }
}

/// What a peer is told of others, which may change.
#[derive(Clone, Default)]
struct Told(Arc<Mutex<Vec<String>>>);

impl Discovery for Told {
    fn find(&self) -> Pin<Box<dyn Future<Output = Result<Vec<String>>> + Send + '_>> {
        let told = self.0.lock().expect("no panic").clone();
        Box::pin(async { Ok(told) })
    }
}

/// As when all pods of a service are replaced: for a while its name still gives their old addresses.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn peers_that_all_have_new_addresses_find_each_other_when_discovery_knows_them() {
    let (old, new): ([String; 3], [String; 3]) = (addresses(), addresses());
    let told = Told(Arc::new(Mutex::new(old.to_vec())));
    let join = |address: &String, timeout: &str| {
        let url = format!("ring://{address}/test?partitions=32&min_members=2&join_timeout={timeout}");
        let mut options = JoinOptions::default();
        options.discovery = Some(Arc::new(told.clone()));
        tokio::spawn(async move { Ring::join_with(&url, options).await })
    };
    let joining = new.each_ref().map(|address| join(address, "40s"));
    let alone = join(&free_address(), "1s").await.expect("no panic").expect_err("nobody is there");
    assert!(old.iter().all(|address| alone.message().contains(address)), "it says who is silent: {alone}");
    *told.0.lock().expect("no panic") = new.to_vec();
    let mut peers = Vec::new();
    for peer in joining {
        peers.push(peer.await.expect("no panic").expect("it joins"));
    }
    are_one(&[&peers[0], &peers[1], &peers[2]]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn two_rings_that_began_apart_become_one_and_lose_nothing() {
    let [first, second, third, fourth] = addresses();
    let (told, mut options) = (Told::default(), JoinOptions::default());
    options.discovery = Some(Arc::new(told.clone()));
    let one = [join(&first, "").await, join(&second, &format!("&peers={first}")).await];
    let url = format!("ring://{third}/test?partitions=64&min_members=1");
    let later = Ring::join_with(&url, options).await.expect("it begins a ring");
    let other = [later, join(&fourth, &format!("&peers={third}")).await];
    are_one(&[&one[0], &one[1]]).await;
    are_one(&[&other[0], &other[1]]).await;
    let stores = [&one[0], &other[0]].map(|peer| peer.store("s").expect("a name"));
    let sets = [&one[1], &other[1]].map(|peer| peer.multistore("s").expect("a name"));
    for (store, of) in stores.iter().zip(["one", "other"]) {
        for key in 0..100 {
            store.set(&format!("{of} {key}"), "v").await.expect("it is kept");
        }
        store.set("both", of).await.expect("it is kept");
    }
    for (store, visits) in stores.iter().zip([7, 2]) {
        for _ in 0..visits {
            store.incr("visits", 1).await.expect("it counts");
        }
    }
    for (set, visits) in sets.iter().zip([30, 4]) {
        set.incr("visits", visits).await.expect("it counts");
    }
    told.0.lock().expect("no panic").push(first);
    are_one(&[&one[0], &one[1], &other[0], &other[1]]).await;
    for key in (0..100).flat_map(|key| ["one", "other"].map(|of| format!("{of} {key}"))) {
        let is_there = async || stores[1].get(&key).await.map(|found| found.is_some());
        until("all keys of both", is_there).await.expect("an answer");
    }
    for store in &stores {
        assert_eq!(
            store.get("both").await.expect("an answer").as_deref(),
            Some(&b"other"[..]),
            "it is newer"
        );
        assert_eq!(store.get("visits").await.expect("an answer").as_deref(), Some(&b"7"[..]), "it is older");
    }
    assert_eq!(sets[0].count("visits").await.expect("an answer"), 34);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_ring_that_has_lost_most_members_goes_on_when_it_is_told() {
    let [first, second, third] = addresses();
    let list = format!("&peers={first}");
    let peers = [join(&first, "").await, join(&second, &list).await, join(&third, &list).await];
    are_one(&[&peers[0], &peers[1], &peers[2]]).await;
    let store = peers[0].store("s").expect("a name");
    for key in 0..100 {
        store.set(&key.to_string(), "v").await.expect("it is kept");
    }
    let lost = [second, third];
    let refused = peers[0].declare_lost(&lost).await.expect_err("they are there");
    assert_eq!(refused.kind(), ErrorKind::Invalid, "{refused}");
    peers[1].close().await;
    peers[2].close().await;
    let silent = async {
        while peers[0].declare_lost(&lost).await.is_err() {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    soon("a ring of one peer", silent).await;
    for key in 0..100 {
        assert!(store.get(&key.to_string()).await.expect("an answer").is_some(), "{key} is lost");
    }
    store.incr("visits", 1).await.expect("it takes writes");
    are_one(&[&peers[0]]).await;
}
