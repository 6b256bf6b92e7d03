//! Rolling updates: readiness, graceful leaves, replacement of dead peers, and secret rotation.
#![allow(clippy::disallowed_methods, reason = "real time passes here")]

use std::time::{Duration, Instant};

use bytes::Bytes;
use ponos::ring::{Level, Ring, RingEventKind, Store, WriteOptions};
use ponos::{ErrorKind, Result};
use ponos_test_support::{free_address, soon};

use super::faults::{addresses, is_complete, join_all, until, url};

pub(crate) const PATIENCE: Duration = Duration::from_secs(20);

/// Writes 200 keys at this consistency level.
pub(crate) async fn fill(store: &Store, level: Level) -> Result<()> {
    let mut options = WriteOptions::default();
    options.answers = Some(level);
    for key in 0..200 {
        store.set_with(&key.to_string(), "v", options.clone()).await?;
    }
    Ok(())
}

/// Joins a new peer that knows the address of one member.
async fn join_through(member: &str) -> Result<Ring> {
    Ring::join(&format!("ring://{}/test?peers={member}", free_address())).await
}

pub(crate) async fn assert_filled(store: &Store) -> Result<()> {
    for key in 0..200 {
        assert!(store.get(&key.to_string()).await?.is_some(), "{key} is lost");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn no_peer_is_ready_while_a_dead_member_owns_keys_but_all_serve() -> Result<()> {
    let all: [String; 3] = addresses();
    let peers = join_all(&all, &all, "").await;
    peers[2].close().await;
    let new = join_through(&all[0]).await?;
    until(&new, PATIENCE, |status| status.serving).await;
    // The hand-over to the new peer ends, and the dead one is a member for 30 seconds.
    let mut last = 0;
    let moved = async {
        while let Ok(events) = new.events(last).await {
            if events.iter().any(|event| event.kind == RingEventKind::Moved) {
                return;
            }
            last = events[events.len() - 1].number;
        }
    };
    soon("the hand-over ends", moved).await;
    for peer in [&peers[0], &peers[1], &new] {
        until(peer, PATIENCE, |status| status.serving).await;
        assert!(!peer.status().await?.ready, "{peer:?}");
    }
    peers[1].close().await;
    until(&new, PATIENCE, |status| status.members.iter().filter(|member| member.live).count() == 2).await;
    assert!(new.status().await?.serving, "the two that are left are most owners of some keys");
    peers[0].close().await;
    until(&new, PATIENCE, |status| !status.serving).await;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_leave_does_not_wait_for_a_dead_peer() -> Result<()> {
    let all: [String; 5] = addresses();
    let peers = join_all(&all, &all, "").await;
    fill(&peers[0].store("s")?, Level::All).await?;
    peers[4].close().await;
    // It would fail: the dead peer is removed after 30 seconds, and a leave has 25.
    peers[3].leave().await?;
    assert_filled(&peers[0].store("s")?).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leave_that_nobody_can_take_keys_from_ends_at_its_time_limit() {
    let all: [String; 2] = addresses();
    let peers = join_all(&all, &all, "&leave_timeout=500ms").await;
    peers[1].close().await;
    let began = Instant::now();
    let late =
        soon("the leave ends", peers[0].leave()).await.expect_err("the other half of the ring is dead");
    assert!(late.kind() == ErrorKind::Timeout && late.message().contains("leave_timeout"), "{late}");
    assert!(began.elapsed() >= Duration::from_millis(500));
    assert_eq!(peers[0].status().await.expect_err("it has ended").kind(), ErrorKind::Closed);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn short_programs_that_quit_leave_the_ring_as_it_was() -> Result<()> {
    let all: [String; 3] = addresses();
    let peers = join_all(&all, &all, "").await;
    fill(&peers[0].store("s")?, Level::All).await?;
    for _ in 0..2 {
        let script = join_through(&all[0]).await?;
        script.store("s")?.get("1").await?;
        script.quit().await;
        script.quit().await;
    }
    until(&peers[0], PATIENCE, is_complete(3)).await;
    assert_filled(&peers[0].store("s")?).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_replacement_that_waits_for_lost_peers_can_declare_them_lost() -> Result<()> {
    let all: [String; 5] = addresses();
    let peers = join_all(&all, &all, "").await;
    fill(&peers[0].store("s")?, Level::All).await?;
    peers[3].close().await;
    peers[4].close().await;
    let new = join_through(&all[0]).await?;
    until(&new, PATIENCE, |status| status.members.iter().filter(|member| member.live).count() == 4).await;
    new.declare_lost(&all[3..]).await?;
    until(&new, PATIENCE, is_complete(4)).await;
    assert_filled(&new.store("s")?).await
}

#[tokio::test(flavor = "multi_thread")]
async fn expired_values_make_room_for_new_ones() -> Result<()> {
    let ring = Ring::join("ring://127.0.0.1:0?max_memory=2MB").await?;
    let (store, value, mut options) =
        (ring.store("s")?, Bytes::from(vec![0; 100_000]), WriteOptions::default());
    options.ttl = Some(Duration::from_secs(3));
    for key in 0..20 {
        store.set_with(&key.to_string(), value.clone(), options.clone()).await?;
    }
    // A peer looks at its memory ten times a second.
    let write_gives = async |wanted: Option<ErrorKind>| {
        while store.set("more", "v").await.err().map(|error| error.kind()) != wanted {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    soon("it is full", write_gives(Some(ErrorKind::Limited))).await;
    soon("it has room", write_gives(None)).await;
    until(&ring, PATIENCE, |status| status.bytes < 10_000).await;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_secret_is_changed_in_two_rolling_restarts_and_the_keys_stay() -> Result<()> {
    let all: [String; 2] = addresses();
    let mut peers = join_all(&all, &all, "&secret=old").await;
    fill(&peers[0].store("s")?, Level::All).await?;
    for secrets in ["&secret=new&old_secret=old", "&secret=new&old_secret="] {
        for at in 0..2 {
            peers[at].leave().await?;
            peers[at] = Ring::join(&url(&all[at], &all, secrets)).await?;
            until(&peers[at], PATIENCE, is_complete(2)).await;
            assert_filled(&peers[at].store("s")?).await?;
        }
    }
    let join = async |secret: &str| {
        let refused =
            Ring::join(&url(&free_address(), &all, &format!("&join_timeout=4s&secret={secret}"))).await;
        assert!(refused.expect_err("it counts no more").message().contains("the secrets differ"));
    };
    tokio::join!(join("old"), join(""));
    Ok(())
}
