//! Stores whose keys can have several values: what programs write at the same time is all there.
#![allow(clippy::disallowed_methods, reason = "programs work side by side")]

use bytes::Bytes;
use ponos::ErrorKind;
use ponos::ring::{EditOptions, Level, Multistore, ReadOptions, Ring};

use super::faults::{addresses, join_all};

/// One answer is enough.
fn alone() -> EditOptions {
    let mut options = EditOptions::default();
    options.answers = Some(Level::Count(1));
    options
}

/// The values of a key as text, in order.
async fn values(store: &Multistore, key: &str) -> Vec<String> {
    let found = store.get(key).await.expect("an answer");
    let mut values: Vec<String> =
        found.iter().map(|value| String::from_utf8_lossy(value).into_owned()).collect();
    values.sort();
    values
}

async fn three(name: &str) -> (Vec<Ring>, Vec<Multistore>) {
    let all = addresses::<3>();
    let peers = join_all(&all, &all, "").await;
    let stores = peers.iter().map(|peer| peer.multistore(name).expect("a name")).collect();
    (peers, stores)
}

/// Puts all that was bought into one cart.
fn merged(carts: Vec<Bytes>) -> Bytes {
    let text = carts.iter().map(|cart| String::from_utf8_lossy(cart)).collect::<Vec<_>>().join(" ");
    let mut things: Vec<&str> = text.split(' ').collect();
    things.sort_unstable();
    things.dedup();
    things.join(" ").into()
}

#[tokio::test]
async fn what_two_write_at_the_same_time_is_merged_by_who_reads_it() {
    let (_peers, stores) = three("carts").await;
    stores[0].set("ann", "milk").await.expect("it is kept");
    let seen = stores[1].entries("ann", ReadOptions::default()).await.expect("an answer");
    let seen = Some(seen.iter().map(|sibling| sibling.version).collect::<Vec<_>>());
    let mut options = EditOptions::default();
    options.seen = seen;
    stores[1].set_with("ann", "milk tea", options.clone()).await.expect("it is kept");
    stores[2].set_with("ann", "milk rice", options).await.expect("it is kept");
    assert_eq!(values(&stores[0], "ann").await, ["milk rice", "milk tea"]);
    for store in &stores {
        assert_eq!(store.merge("ann", merged).await.expect("a value"), Some("milk rice tea".into()));
    }
    assert_eq!(values(&stores[1], "ann").await, ["milk rice tea"]);
    assert_eq!(stores[1].merge("bob", merged).await.expect("an answer"), None);
}

#[tokio::test]
async fn all_that_many_add_to_a_set_is_in_it() {
    const EACH: usize = 40;
    let (_peers, stores) = three("tags").await;
    let add = |(at, store): (usize, &Multistore)| {
        let store = store.clone();
        tokio::spawn(async move {
            for number in 0..EACH {
                store.add_with("ann", format!("{at} {number:02}"), alone()).await.expect("it is kept");
            }
        })
    };
    let adding: Vec<_> = stores.iter().enumerate().map(add).collect();
    for task in adding {
        task.await.expect("no panic");
    }
    let all = values(&stores[0], "ann").await;
    let wanted: Vec<String> =
        (0..3).flat_map(|at| (0..EACH).map(move |number| format!("{at} {number:02}"))).collect();
    assert_eq!(all, wanted);
    stores[1].remove("ann", "2 07").await.expect("it is removed");
    assert_eq!(values(&stores[2], "ann").await.len(), 3 * EACH - 1);
}

#[tokio::test]
async fn a_write_is_newer_than_what_it_replaces_and_its_version_replaces_it() {
    let ring = Ring::join("ring://127.0.0.1:0?partitions=4").await.expect("a ring of one");
    let store = ring.multistore("s").expect("a name");
    let mut last = None;
    for number in 0..50 {
        let mut options = alone();
        options.seen = Some(last.into_iter().collect());
        let kept = store.set_with("k", number.to_string(), options).await.expect("it is kept");
        assert!(Some(kept.version) > last);
        last = Some(kept.version);
    }
    assert_eq!(values(&store, "k").await, ["49"]);
}

#[tokio::test]
async fn who_never_says_what_it_has_seen_reaches_a_limit() {
    let ring = Ring::join("ring://127.0.0.1:0?partitions=4").await.expect("a ring of one");
    let store = ring.multistore("s").expect("a name");
    let mut blind = alone();
    blind.seen = Some(Vec::new());
    for number in 0..1_000 {
        store.set_with("k", number.to_string(), blind.clone()).await.expect("there is room");
    }
    let refused = store.set_with("k", "more", blind).await.expect_err("it is full");
    assert_eq!((refused.kind(), refused.maybe_applied()), (ErrorKind::Limited, false));
    assert_eq!(store.add("k", "more").await.map_err(|error| error.kind()), Err(ErrorKind::Limited));
    store.remove("k", "7").await.expect("that makes room");
    store.add("k", "more").await.expect("there is room");
    store.set("k", "one").await.expect("it takes the place of all");
    assert_eq!(values(&store, "k").await, ["one"]);
}

#[tokio::test]
async fn a_counter_has_all_that_was_added_to_it_on_any_peer() {
    const EACH: i64 = 100;
    let (_peers, stores) = three("hits").await;
    let count = |store: &Multistore, options: EditOptions| {
        let store = store.clone();
        tokio::spawn(async move {
            for _ in 0..EACH {
                store.incr_with("home", 2, options.clone()).await.expect("it is added");
            }
        })
    };
    // Two programs on each peer; half of them ask for one answer only.
    let all: Vec<_> = stores
        .iter()
        .flat_map(|store| [count(store, alone()), count(store, EditOptions::default())])
        .collect();
    for one in all {
        one.await.expect("no panic");
    }
    let mut every = ReadOptions::default();
    every.answers = Some(Level::All);
    assert_eq!(stores[0].count_with("home", every).await.expect("an answer"), 2 * 6 * EACH);
    let parts = stores[1].entries("home", every).await.expect("an answer").len();
    assert!(parts <= 6, "two for each peer are enough, and not {parts}");
    assert_eq!(stores[2].incr("home", -7).await.expect("it is added"), 2 * 6 * EACH - 7);
    stores[0].delete("home").await.expect("it is gone");
    assert_eq!(stores[2].count("home").await.expect("an answer"), 0);
    assert_eq!(stores[2].incr("home", 5).await.expect("it is added"), 5, "what was deleted does not count");
    stores[0].set("home", "five").await.expect("it is kept");
    let refused = stores[1].incr("home", 1).await.expect_err("it is no counter");
    assert_eq!(refused.kind(), ErrorKind::Invalid);
}
