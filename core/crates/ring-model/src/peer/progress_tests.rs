//! What a peer counts of hints, hand-over and repair.

use std::sync::Arc;

use super::super::super::message::{Body, Page, Round};
use super::super::{Input, Moment, Output, Rules};
use super::*;
use crate::data::record::{Key, Record};
use crate::data::seen::Written;
use crate::data::siblings::Edit;
use crate::data::stamp::{Stamp, Version};
use crate::membership::layout::{Member, Sizes};
use crate::membership::placement::Seat;
use crate::membership::view::View;

fn member(id: u64) -> Member {
    Member { id, seat: Seat { name: id, weight: 1, zone: id } }
}

/// Peer 1 owns both partitions.
fn first() -> View {
    View::first(1, Sizes { partitions: 2, copies: 1 }, vec![member(1)])
}

/// A peer that has memory for one record.
fn peer(id: u64, view: View) -> Peer {
    let mut peer = Peer::new(member(id), Rules { max_memory: 1, ..Rules::default() });
    peer.install_view(Arc::new(view));
    peer
}

fn record() -> Record {
    Record::plain(Version::default(), Some("v".into()), None)
}

fn page() -> Body {
    Body::Records(Page { partition: 0, from: 0, next: None, records: vec![("k".into(), record())], since: 0 })
}

#[test]
fn a_hand_over_is_counted_down_on_both_sides() {
    let [mut old, mut new] = [1, 2].map(|id| peer(id, first().moving(vec![member(2)])));
    assert_eq!((old.outgoing(), old.incoming(), new.outgoing(), new.incoming()), (2, 0, 0, 2));
    new.sync.pull(0, 1);
    new.exchange(1, page());
    old.exchange(2, Body::Taken(vec![0], 0));
    assert_eq!((old.outgoing(), new.incoming()), (1, 1));
    assert_eq!(new.pulled(), Pulled { transferred: 1, repaired: 0 });
}

#[test]
fn a_record_that_an_owner_has_missed_is_counted_once() {
    let mut owner = peer(1, first());
    owner.exchange(2, page());
    owner.exchange(3, page());
    assert_eq!(owner.pulled(), Pulled { transferred: 0, repaired: 1 });
}

#[test]
fn a_peer_at_its_memory_limit_neither_keeps_nor_acknowledges_a_hint() {
    let mut other = peer(2, first());
    for key in ["fits", "is too much"] {
        other.serve(3, Body::Write(Round { request: 1, round: 1 }, Key::from(key), record()));
        other.tick();
    }
    let acks = other.out.iter().filter(|output| matches!(output, Output::Send(3, _))).count();
    assert_eq!((other.hints(), acks), (1, 1));
}

#[test]
fn a_peer_that_wakes_up_first_drops_the_values_of_hints_that_have_become_too_old() {
    let mut other = Peer::new(member(2), Rules::default());
    other.install_view(Arc::new(first()));
    let key = Key::from("k");
    let oldest = other.rules.max_delay();
    let at = |time| Moment { here: time, wall: 1_000_000 + time };
    for (by, time) in [(3, 10), (4, oldest)] {
        other.step(at(time), Input::Flush);
        let own = Written::default().write(1, Version { stamp: Stamp::at(at(time).wall), by, change: 0 });
        let edit = Edit { value: Some("v".into()), expires: None, replaces: Vec::new(), own };
        let round = Round { request: 1, round: 1 };
        other.serve(by, Body::Write(round, key.clone(), Record::beside(edit.siblings())));
    }
    other.step(at(oldest + 1_000), Input::Flush);
    let stored = other.stored(&key).unwrap();
    let writers: Vec<u64> =
        stored.siblings().unwrap().values().iter().map(|value| value.version.by).collect();
    assert_eq!(writers, [4]);
}
