//! When a peer gives up its ring for another one, and what it brings along.

use super::*;
use crate::data::record::{Key, Record};
use crate::data::stamp::{Stamp, Version};
use crate::membership::layout::{Member, Sizes};
use crate::membership::placement::Seat;
use crate::peer::Rules;
use crate::timekeeper::Now;

const LATE: u64 = 1_700_000_000_000;

fn member(id: u64) -> Member {
    Member { id, seat: Seat { name: id, weight: 1, zone: id } }
}

fn ring(partitions: u16, members: &[u64]) -> View {
    View::first(members[0], Sizes { partitions, copies: 3 }, members.iter().copied().map(member).collect())
}

/// A peer in a ring that it has begun, with these keys.
fn peer(id: u64, keys: &[(&'static str, u32)]) -> Peer {
    let mut peer = Peer::new(member(id), Rules::default());
    peer.now = Now { here: 1_000, time: LATE };
    peer.install_view(Arc::new(ring(16, &[id])));
    for (key, change) in keys {
        let version = Version { stamp: Stamp::at(LATE), by: id, change: *change };
        let key = Key::from_static(key.as_bytes());
        peer.keep(peer.partition_of(&key), &key, Record::plain(version, Some("v".into()), None));
    }
    peer
}

#[test]
fn a_peer_gives_up_its_ring_only_when_an_older_one_has_taken_it_in() {
    let mut peer = peer(5, &[]);
    let own = peer.view_id();
    peer.install_view(Arc::new(ring(4, &[7]).moving(vec![member(5), member(7)])));
    assert_eq!(peer.view_id(), own, "that one began later");
    let older = ring(4, &[3]);
    peer.install_view(Arc::new(older.clone()));
    assert_eq!(peer.view_id(), own, "it may have lost its majority, and never take in anybody");
    let next = older.moving(vec![member(3), member(5)]);
    peer.install_view(Arc::new(next.clone()));
    assert_eq!(peer.view_id(), Some(next.id()));
}

#[test]
fn it_brings_its_keys_along_and_is_not_ready_before_others_have_them() {
    let mut peer = peer(5, &[("set", 0), ("created", Version::CREATED + 2)]);
    peer.install_view(Arc::new(ring(4, &[3]).moving(vec![member(3), member(5)])));
    let stamp =
        |key: &'static str| peer.stored(&Key::from_static(key.as_bytes())).map(|stored| stored.version.stamp);
    assert_eq!(stamp("set"), Some(Stamp::at(LATE)));
    assert!(stamp("created") < Some(Stamp::at(LATE / 2)), "it gives way to whatever the other ring has");
    assert!(matches!(peer.out.last(), Some(Output::ChangedRings(2))));
    let view = peer.view.clone().expect("it has one");
    peer.mix(&view);
    assert_eq!(peer.mixes, Some(1_000));
    for partition in 0..4 {
        peer.sync.gave(partition, 3, 1_001);
    }
    peer.mix(&view);
    assert_eq!(peer.mixes, None);
}

#[test]
fn a_founder_goes_over_to_the_ring_whose_beginning_it_has_missed() {
    let mut peer = peer(5, &[]);
    let without_it = ring(4, &[3, 5]).moving(vec![member(3)]);
    peer.install_view(Arc::new(without_it.clone()));
    assert_eq!(peer.view_id(), Some(without_it.id()), "the hand-over waits for it");
}

#[test]
fn after_a_split_the_changes_of_a_peer_that_was_given_up_lose() {
    let version = |peer: &Peer, key: &'static str| peer.stored(&Key::from(key)).expect("it is kept").version;
    let mut peer = peer(5, &[("set", 0), ("changed", 1)]);
    let set = version(&peer, "set");
    let changed = version(&peer, "changed");

    let other_part = ring(16, &[5]).moving(vec![member(7)]).settled().forced(1);
    peer.install_view(Arc::new(other_part));

    assert_eq!(version(&peer, "set"), set);
    assert!(version(&peer, "changed") < changed, "the other part may have another value with that version");
}
