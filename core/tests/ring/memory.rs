//! What takes room in a ring: stores with fewer copies, eviction, and what is gone.
#![allow(clippy::disallowed_methods, reason = "real time passes here")]

use std::time::Duration;

use bytes::Bytes;
use futures_util::future::join_all as all_of;
use ponos::ring::{EditOptions, Level, ReadOptions, Ring, Store, StoreOptions};
use ponos::{ErrorKind, Result};

use super::deployments::{PATIENCE, assert_filled, fill};
use super::faults::{addresses, is_complete, join_all, until};

fn store(ring: &Ring, copies: Option<usize>, answers: Option<Level>) -> Result<Store> {
    let mut options = StoreOptions::default();
    (options.copies, options.answers) = (copies, answers);
    ring.store_with("s", options)
}

async fn keys(peers: &[Ring]) -> Result<usize> {
    all_of(peers.iter().map(Ring::status)).await.into_iter().map(|status| Ok(status?.keys)).sum()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn stores_keep_their_own_number_of_copies_through_a_leave() -> Result<()> {
    let all: [String; 4] = addresses();
    let peers = join_all(&all, &all, "").await;
    for copies in 1..=3 {
        fill(&store(&peers[0], Some(copies), None)?, Level::All).await?;
    }
    assert_eq!(keys(&peers).await?, 200 + 400 + 600);
    peers[0].leave().await?;
    until(&peers[1], PATIENCE, is_complete(3)).await;
    for copies in 1..=3 {
        let store = store(&peers[1], Some(copies), None)?;
        assert_filled(&store).await?;
        assert_eq!((store.count().await?, store.owners("1", false)?.peers.len()), (200, copies));
    }
    assert_eq!(store(&peers[1], Some(4), None).expect_err("the ring has 3").kind(), ErrorKind::Invalid);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_store_with_one_copy_does_not_make_the_ring_wait_for_a_dead_peer() -> Result<()> {
    let all: [String; 3] = addresses();
    let peers = join_all(&all, &all, "&lost_after=5s").await;
    let (cache, safe) = (store(&peers[0], Some(1), None)?, peers[0].store("s")?);
    tokio::try_join!(fill(&cache, Level::All), fill(&safe, Level::All))?;
    peers[2].close().await;
    until(&peers[0], 2 * PATIENCE, is_complete(2)).await;
    assert!((1..200).contains(&cache.count().await?));
    tokio::try_join!(fill(&cache, Level::All), assert_filled(&safe)).map(drop)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn the_level_of_a_store_holds_for_listing_and_counting() -> Result<()> {
    let all: [String; 3] = addresses();
    let peers = join_all(&all, &all, "&timeout=2s").await;
    let at = |level| store(&peers[0], None, Some(level));
    fill(&at(Level::All)?, Level::All).await?;
    assert!(at(Level::Count(4))?.count().await.expect_err("there are 3").message().contains("too many"));
    peers[2].close().await;
    assert_eq!(at(Level::All)?.count().await.expect_err("one is dead").kind(), ErrorKind::Quorum);
    peers[1].close().await;
    let one = at(Level::Count(1))?;
    assert_eq!((one.count().await?, one.page("").await?.len()), (200, 200));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_cache_evicts_its_oldest_writes_and_refuses_none() -> Result<()> {
    let all: [String; 3] = addresses();
    let peers = join_all(&all, &all, "&max_memory=2MB&evict=oldest").await;
    let (store, value) = (peers[0].store("s")?, Bytes::from(vec![0; 10_000]));
    for key in 0..1_000 {
        store.set(&key.to_string(), value.clone()).await?;
    }
    for peer in &peers {
        until(peer, PATIENCE, |status| status.bytes < 2_000_000 && status.evicted > 0).await;
    }
    assert!(store.get("0").await?.is_none() && store.get("900").await?.is_some());
    assert_eq!((store.incr("n", 1).await?.value, store.incr("n", 1).await?.value), (1, 2));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn deletes_of_absent_keys_and_expired_siblings_take_no_room() -> Result<()> {
    let all: [String; 3] = addresses();
    let peers = join_all(&all, &all, "").await;
    let (store, sets) = (peers[0].store("s")?, peers[0].multistore("m")?);
    for key in (0..200).map(|key| key.to_string()) {
        let mut after = ReadOptions::default();
        after.min_version = Some(store.delete(&key).await?.version);
        assert_eq!(store.get_with(&key, after).await?.value, None);
        tokio::try_join!(sets.delete(&key), sets.remove(&key, "v"))?;
    }
    // If an owner is late, as on a busy machine, a delete leaves a tombstone on each of them.
    assert!(keys(&peers).await? < 200);

    let mut short = EditOptions::default();
    short.ttl = Some(Duration::from_millis(500));
    sets.add("k", "stays").await?;
    sets.add_with("k", vec![0; 500_000], short).await?;
    until(&peers[0], PATIENCE, |status| status.bytes < 100_000).await;
    assert_eq!(sets.get("k").await?, ["stays"]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_process_leaves_one_part_in_a_counter_however_many_callers_it_has() -> Result<()> {
    let ring = Ring::join("ring://127.0.0.1:0?partitions=16").await?;
    for pod in 0..5 {
        let counters = Ring::connect(&format!("ring://{}", ring.address())).await?.multistore("m")?;
        let sums = all_of((0..300).map(|_| counters.incr("hits", 1))).await;
        let mut sums = sums.into_iter().collect::<Result<Vec<_>>>()?;
        sums.sort_unstable();
        assert_eq!(sums, (1..=300).map(|sum| pod * 300 + sum).collect::<Vec<_>>());
    }
    assert_eq!(ring.multistore("m")?.entries("hits", ReadOptions::default()).await?.len(), 5);
    Ok(())
}
