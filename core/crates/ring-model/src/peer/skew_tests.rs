//! Which heartbeats a peer ignores because of the sender's clock.

use super::super::super::message::Beat;
use super::super::Rules;
use super::*;
use crate::data::stamp::Stamp;
use crate::membership::layout::Member;
use crate::membership::placement::Seat;
use crate::timekeeper::Now;

const NOW_MS: u64 = 1_700_000_000_000;

fn verdict_on_heartbeat(age_ms: u64, is_behind: bool) -> Verdict {
    let member = Member { id: 1, seat: Seat { name: 1, weight: 1, zone: 1 } };
    let mut peer = Peer::new(member, Rules::default());
    peer.now = Now { here: 1_000, time: NOW_MS };
    let body = Body::Beat(Beat { is_behind, ..peer.hello() }, Box::default());
    peer.check_clock(2, &Message { view: None, stamp: Stamp::at(NOW_MS - age_ms), body })
}

#[test]
fn a_sender_whose_clock_is_behind_is_ignored_when_it_ignores_this_peer() {
    assert_eq!(verdict_on_heartbeat(AHEAD + 1, true), Verdict::Skewed);
    assert_eq!(verdict_on_heartbeat(AHEAD + 1, false), Verdict::Accepted, "the heartbeat is only late");
    assert_eq!(verdict_on_heartbeat(AHEAD, true), Verdict::Accepted, "the sender ignores a third peer");
}
