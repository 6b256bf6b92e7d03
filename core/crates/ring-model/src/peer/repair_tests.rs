//! What a peer takes from others, and what it forgets.

use std::sync::Arc;

use bytes::Bytes;

use super::super::super::message::{Beat, Echo};
use super::super::{Input, Moment, Rules};
use super::*;
use crate::data::record::Record;
use crate::data::stamp::{Stamp, Version};
use crate::membership::layout::{Member, Sizes};
use crate::membership::placement::Seat;
use crate::membership::view::View;
use crate::timekeeper::Now;

/// A peer at this time, one of two that own the only partition, in a view that it has had since `turned`.
fn peer(now: u64, turned: u64) -> Peer {
    let member = |id| Member { id, seat: Seat { name: id, weight: 1, zone: id } };
    let mut peer = Peer::new(member(1), Rules::default());
    let view = View::first(1, Sizes { partitions: 1, copies: 2 }, vec![member(1), member(2)]);
    (peer.view, peer.turned, peer.now) = (Some(Arc::new(view)), turned, Now { here: now, time: now });
    peer
}

/// A key that was deleted at a time.
fn deleted(key: &'static str, at: u64) -> (Bytes, Record) {
    let version = Version { stamp: Stamp::at(at), by: 2, change: 0 };
    (Bytes::from_static(key.as_bytes()), Record::plain(version, None, None))
}

#[test]
fn what_all_are_about_to_forget_is_taken_only_while_somebody_may_have_an_older_value() {
    let remember = Rules::default().remember;
    let now = 10 * remember;
    let takes = |turned, at| {
        let mut peer = peer(now, turned);
        let records = vec![deleted("k", at)];
        peer.take(2, Page { partition: 0, from: 0, next: None, records, since: 0 });
        peer.partitions().get(&0).is_some_and(|records| records.get(&b"k".to_vec().into()).is_some())
    };
    assert!(takes(0, now - remember / 2), "it was deleted just now");
    assert!(!takes(0, now - 2 * remember), "the others forget it as well");
    assert!(
        takes(now - remember / 2, now - 2 * remember),
        "in a new view somebody may still come with an old value"
    );
}

#[test]
fn others_are_offered_the_next_partition_at_once_and_not_what_they_have_again_and_again() {
    let mut peer = peer(1_000, 0);
    let (key, record) = deleted("k", 1);
    peer.keep(0, &key, record);
    peer.strays.insert(0, 1_000);
    let mut offers_after = |since| {
        peer.offer = 9_000;
        peer.exchange(2, Body::Taken(vec![0], since));
        peer.offer
    };
    assert_eq!(offers_after(1_001), 1_100, "it is new that the other has it");
    assert_eq!(offers_after(1_002), 9_000);
}

#[test]
fn neither_old_heartbeats_nor_a_new_view_are_contact_with_the_ring() {
    let mut peer = peer(1_000, 0);
    let view = peer.view.clone().unwrap();
    let members = view.oldest().members();
    for &member in members {
        let beat = Beat { member, ..peer.hello() };
        peer.liveness.beat(
            beat,
            Echo { sent: 1_000, heard: Some(1_000), ..Echo::default() },
            peer.view_id(),
            1_000,
        );
    }
    peer.step(Moment { here: 1_000, wall: 1_000 }, Input::Tick);
    assert_eq!(peer.contact, 1_000);
    peer.step(Moment { here: 601_000, wall: 601_000 }, Input::Tick);
    assert_eq!(peer.contact, 1_000, "the other one was heard before the pause");
    peer.install_view(Arc::new(view.moving(members[..1].to_vec())));
    assert_eq!(peer.contact, 1_000, "the ring may be many views further");
}
