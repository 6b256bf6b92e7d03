//! How an owner answers direct writes.

use super::super::Rules;
use super::*;
use crate::data::stamp::{Stamp, Version};
use crate::membership::layout::{Member, Sizes};
use crate::membership::placement::Seat;

fn member(id: u64) -> Member {
    Member { id, seat: Seat { name: id, weight: 1, zone: id } }
}

/// Whether the owner acknowledges a write with a version of this time.
fn accepts(owner: &mut Peer, request: u64, ms: u64) -> bool {
    let record = Record::plain(Version { stamp: Stamp::at(ms), by: 9, change: 0 }, Some("v".into()), None);
    owner.serve(9, Body::TryWrite(Round { request, round: 1 }, "k".into(), record, 1));
    let Some(Output::Send(9, answer)) = owner.out.pop() else { panic!("there is no answer") };
    matches!(answer.body, Body::Written(_))
}

#[test]
fn a_direct_write_keeps_its_answer_and_no_new_one_is_taken_during_a_hand_over() {
    let view = Arc::new(View::first(1, Sizes { partitions: 1, copies: 1 }, vec![member(1)]));
    let owner = &mut Peer::new(member(1), Rules::default());
    owner.install_view(view.clone());
    assert!(accepts(owner, 1, 10) && accepts(owner, 2, 30));
    assert!(!accepts(owner, 3, 20), "it is older than an acknowledged write");
    assert!(accepts(owner, 1, 10), "it was kept when it came first");
    owner.install_view(Arc::new(view.moving(vec![member(2)])));
    assert!(!accepts(owner, 4, 40), "the next owner may have acknowledged a newer one");
    assert!(accepts(owner, 1, 10) && !accepts(owner, 3, 20));
}
