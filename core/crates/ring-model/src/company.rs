//! Who is there: what a peer has heard of others, and when, by its own clock.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::PeerId;
use super::message::Beat;
use super::view::ViewId;

/// How often a peer says that it is there, in milliseconds.
pub const BEAT: u64 = 500;
/// How long somebody is taken to be there after the last sign of life.
const THERE: u64 = 3 * BEAT;
/// How long somebody may still be there, behind a network that loses many messages.
const MAYBE_THERE: u64 = 20 * BEAT;

/// What was heard of others.
#[derive(Clone, Debug, Default)]
pub struct Company {
    heard: BTreeMap<PeerId, Heard>,
}

#[derive(Clone, Copy, Debug)]
struct Heard {
    at: u64,
    beat: Beat,
    view: Option<ViewId>,
}

impl Company {
    /// Somebody says that it is there, in this view. Whether it says something new.
    pub fn beat(&mut self, beat: Beat, view: Option<ViewId>, now: u64) -> bool {
        let before = self.heard.insert(beat.member.id, Heard { at: now, beat, view });
        before.is_none_or(|before| (before.beat, before.view) != (beat, view))
    }

    /// A peer has been asleep: it judges nobody by the time in which it heard nothing.
    pub fn wake(&mut self, slept: u64) {
        self.heard.values_mut().for_each(|heard| heard.at += slept);
    }

    /// Forgets who has long been silent, except for members.
    pub fn forget(&mut self, members: &BTreeSet<PeerId>, now: u64) {
        self.heard.retain(|peer, heard| now < heard.at + MAYBE_THERE || members.contains(peer));
    }

    /// When somebody was heard of last.
    #[must_use]
    pub fn heard(&self, peer: PeerId) -> Option<u64> {
        self.heard.get(&peer).map(|heard| heard.at)
    }

    /// Whether somebody is there.
    #[must_use]
    pub fn is_there(&self, peer: PeerId, now: u64) -> bool {
        self.heard(peer).is_some_and(|at| now < at + THERE)
    }

    /// The view in which somebody was last.
    #[must_use]
    pub fn view(&self, peer: PeerId) -> Option<ViewId> {
        self.heard.get(&peer)?.view
    }

    /// The number of the newest layout of a ring of which somebody has all that it owns.
    #[must_use]
    pub fn synced(&self, peer: PeerId, ring: Reverse<PeerId>) -> Option<u64> {
        let heard = self.heard.get(&peer)?;
        heard.view.filter(|view| view.ring == ring).map(|_| heard.beat.synced)
    }

    /// What somebody has said last.
    #[must_use]
    pub fn last(&self, peer: PeerId) -> Option<&Beat> {
        self.heard.get(&peer).map(|heard| &heard.beat)
    }

    /// Whether a peer is the last one: all others have left, were restarted, or have long been silent.
    #[must_use]
    pub fn is_last(&self, me: PeerId, now: u64) -> bool {
        let is_gone = |Heard { at, beat, .. }: &Heard| {
            let has_ended =
                beat.leaves || self.heard.values().any(|other| other.beat.member.follows(&beat.member));
            now >= at + if has_ended { THERE } else { MAYBE_THERE }
        };
        self.heard.iter().all(|(peer, heard)| *peer == me || is_gone(heard))
    }

    /// All that are there, with what they have said last.
    pub fn there(&self, now: u64) -> impl Iterator<Item = &Beat> {
        self.heard.values().filter(move |heard| now < heard.at + THERE).map(|heard| &heard.beat)
    }
}

#[cfg(test)]
mod tests {
    use super::super::layout::Member;
    use super::super::placement::Seat;
    use super::*;

    #[test]
    fn a_few_lost_heartbeats_do_not_make_a_peer_the_last_one() {
        let member = Member { id: 2, seat: Seat { name: 2, weight: 1, zone: 2 } };
        for (leaves, silence) in [(true, THERE), (false, MAYBE_THERE)] {
            let mut company = Company::default();
            company.beat(Beat { member, synced: 0, leaves, lacks_memory: false, is_behind: false }, None, 0);
            company.forget(&BTreeSet::new(), silence - 1);
            assert_eq!([silence - 1, silence].map(|now| company.is_last(1, now)), [false, true]);
        }
    }
}
