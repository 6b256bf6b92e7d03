//! What a peer takes from others, and what it forgets.

use std::sync::Arc;

use bytes::Bytes;

use super::super::super::layout::{Member, Sizes};
use super::super::super::placement::Seat;
use super::super::super::record::Record;
use super::super::super::stamp::{Stamp, Version};
use super::super::super::view::View;
use super::super::{Input, Moment, Output, Rules};
use super::*;

/// A peer at this time, one of two that own the only partition, in a view that it has had since `turned`.
fn peer(now: u64, turned: u64) -> Peer {
    let member = |id| Member { id, seat: Seat { name: id, weight: 1, zone: id } };
    let mut peer = Peer::new(member(1), Rules::default());
    let view = View::first(1, Sizes { partitions: 1, copies: 2 }, vec![member(1), member(2)]);
    (peer.view, peer.turned, peer.now) = (Some(Arc::new(view)), turned, Moment { here: now, wall: now });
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
        peer.partitions().get(&0).is_some_and(|held| held.get(&b"k".to_vec().into()).is_some())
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
fn one_offer_repairs_all_partitions_of_a_ring_of_the_default_size() {
    let (rules, member) =
        (Rules::default(), |id| Member { id, seat: Seat { name: id, weight: 1, zone: id } });
    let view = Arc::new(View::first(1, rules.sizes, vec![member(1), member(2)]));
    let [mut behind, mut ahead] = [1, 2].map(|id| Peer::new(member(id), rules));
    for peer in [&mut behind, &mut ahead] {
        peer.turn(view.clone());
    }
    for key in 0..5_000 {
        let key = Bytes::from(format!("key {key}"));
        ahead.keep(ahead.partition_of(&key), &key, deleted("", 1).1);
    }
    let mut for_behind = ahead.step(Moment::default(), Input::Tick);
    ahead.offer_all(true);
    for_behind.append(&mut ahead.out);
    let deliver = |outputs: Vec<Output>, from, peer: &mut Peer| -> Vec<Output> {
        let messages = outputs.into_iter().filter_map(|output| match output {
            Output::Send(_, message) | Output::Announce(message) => Some(message),
            _ => None,
        });
        messages.flat_map(|message| peer.step(Moment::default(), Input::Message(from, message))).collect()
    };
    while !for_behind.is_empty() {
        for_behind = deliver(deliver(for_behind, 2, &mut behind), 1, &mut ahead);
    }
    assert_eq!(behind.pulled().repaired, 5_000);
}
