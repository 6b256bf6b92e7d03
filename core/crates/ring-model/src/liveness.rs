//! Liveness: what a peer has heard of others, and when, by its own clock.
//!
//! A peer is *there* if messages pass in both directions: its heartbeats [echo](Echo) a recent heartbeat of this peer. One whose
//! heartbeats arrive is a *caller*, whether or not it can be reached.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::PeerId;
use super::message::{Beat, Echo, FIRST_PROTOCOL};
use crate::membership::view::ViewId;

/// How often a peer says that it is there, in milliseconds.
pub const BEAT: u64 = 500;
/// How long somebody is taken to be there after the last sign of life.
pub const THERE: u64 = 3 * BEAT;
/// How old an echo may be. It covers a round trip on a slow network, and some lost heartbeats.
const ECHO: u64 = 10 * BEAT;
/// How long somebody may still be there, behind a network that loses many messages.
pub const MAYBE_THERE: u64 = 20 * BEAT;

/// What was heard of others.
#[derive(Clone, Debug, Default)]
pub struct Liveness {
    heard: BTreeMap<PeerId, Heard>,
}

#[derive(Clone, Copy, Debug)]
struct Heard {
    /// When its last heartbeat came, and the last one with a recent echo.
    called: u64,
    at: Option<u64>,
    /// When it sent its newest heartbeat, by its own clock.
    sent: u64,
    /// When that heartbeat came.
    sent_came: u64,
    /// When the newest heartbeat of this peer was sent that it has echoed.
    echoed: Option<u64>,
    beat: Beat,
    view: Option<ViewId>,
}

impl Liveness {
    /// Takes in a heartbeat of a peer in this view. Whether it says something new.
    pub fn beat(&mut self, beat: Beat, echo: Echo, view: Option<ViewId>, now: u64) -> bool {
        let id = beat.member.id;
        let (before, was_there) = (self.heard.get(&id).copied(), self.is_there(id, now));
        // An echo from the future was meant for an earlier process at this address.
        let echoed =
            if beat.protocol == FIRST_PROTOCOL { Some(now) } else { echo.heard.filter(|sent| *sent <= now) };
        let at = echoed.filter(|sent| now < sent + ECHO).map(|_| now);
        // The clock of a peer may be behind after a restart.
        let newer = before.filter(|before| before.sent > echo.sent && now < before.sent_came + ECHO);
        let heard = Heard {
            called: now,
            at: at.or_else(|| before?.at),
            sent: newer.map_or(echo.sent, |newer| newer.sent),
            sent_came: newer.map_or(now, |newer| newer.sent_came),
            echoed: echoed.max(before.and_then(|before| before.echoed)),
            beat,
            view,
        };
        self.heard.insert(id, heard);
        let differs = |before: Heard| {
            (Beat { load: beat.load, announced: beat.announced, ..before.beat }, before.view) != (beat, view)
        };
        (at.is_some() && !was_there) || before.is_none_or(differs)
    }

    /// The echo for a heartbeat to this peer.
    #[must_use]
    pub fn echo(&self, peer: PeerId, now: u64) -> Echo {
        let heard = self.heard.get(&peer).filter(|heard| now < heard.called + ECHO);
        Echo { sent: now, heard: heard.map(|heard| heard.sent), ..Echo::default() }
    }

    /// A peer has been asleep: it judges nobody by the time in which it heard nothing.
    pub fn wake(&mut self, slept: u64) {
        for heard in self.heard.values_mut() {
            heard.called += slept;
            heard.at = heard.at.map(|at| at + slept);
        }
    }

    /// Forgets who has long been silent, except for members.
    pub fn forget(&mut self, members: &BTreeSet<PeerId>, now: u64) {
        self.heard.retain(|peer, heard| now < heard.called + MAYBE_THERE || members.contains(peer));
    }

    /// When somebody was there last.
    #[must_use]
    pub fn heard(&self, peer: PeerId) -> Option<u64> {
        self.heard.get(&peer)?.at
    }

    /// When the last heartbeat of a peer came.
    #[must_use]
    pub fn called(&self, peer: PeerId) -> Option<u64> {
        self.heard.get(&peer).map(|heard| heard.called)
    }

    /// A time since which a peer has heard this one for sure. A pause of this process does not move it.
    #[must_use]
    pub fn echoed(&self, peer: PeerId) -> Option<u64> {
        self.heard.get(&peer)?.echoed
    }

    /// Whether somebody is there.
    #[must_use]
    pub fn is_there(&self, peer: PeerId, now: u64) -> bool {
        self.heard(peer).is_some_and(|at| now < at + THERE)
    }

    /// Whether the heartbeats of a peer arrive.
    #[must_use]
    pub fn is_caller(&self, peer: PeerId, now: u64) -> bool {
        self.called(peer).is_some_and(|at| now < at + THERE)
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

    /// Whether a peer is the last one: all others have left, were restarted, or have long been silent. Clients do not count.
    #[must_use]
    pub fn is_last(&self, me: PeerId, now: u64) -> bool {
        let is_gone = |Heard { at, beat, .. }: &Heard| {
            let has_ended =
                beat.leaves || self.heard.values().any(|other| other.beat.member.follows(&beat.member));
            beat.is_client || at.is_none_or(|at| now >= at + if has_ended { THERE } else { MAYBE_THERE })
        };
        self.heard.iter().all(|(peer, heard)| *peer == me || is_gone(heard))
    }

    /// All that are there, with what they have said last.
    pub fn there(&self, now: u64) -> impl Iterator<Item = &Beat> {
        let there = self.heard.values().filter(move |heard| heard.at.is_some_and(|at| now < at + THERE));
        there.map(|heard| &heard.beat)
    }

    /// All whose heartbeats arrive.
    pub fn callers(&self, now: u64) -> impl Iterator<Item = &Beat> {
        self.heard.values().filter(move |heard| now < heard.called + THERE).map(|heard| &heard.beat)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::membership::layout::Member;
    use crate::membership::placement::Seat;

    const OTHER: Beat = Beat::new(Member { id: 2, seat: Seat { name: 2, weight: 1, zone: 2 } });

    #[test]
    fn a_few_lost_heartbeats_do_not_make_a_peer_the_last_one() {
        for (leaves, silence) in [(true, THERE), (false, MAYBE_THERE)] {
            let mut company = Liveness::default();
            company.beat(
                Beat { leaves, ..OTHER },
                Echo { sent: 0, heard: Some(0), ..Echo::default() },
                None,
                0,
            );
            company.forget(&BTreeSet::new(), silence - 1);
            assert_eq!([silence - 1, silence].map(|now| company.is_last(1, now)), [false, true]);
        }
    }

    #[test]
    fn a_caller_is_there_only_with_a_recent_echo() {
        let now = 60_000;
        for (heard, is_there) in
            [(None, false), (Some(now - ECHO), false), (Some(now + 1), false), (Some(now - BEAT), true)]
        {
            let mut company = Liveness::default();
            company.beat(OTHER, Echo { sent: 7, heard, ..Echo::default() }, None, now);
            assert_eq!((company.is_caller(2, now), company.is_there(2, now)), (true, is_there), "{heard:?}");
            assert_eq!(company.echo(2, now), Echo { sent: now, heard: Some(7), ..Echo::default() });
        }
    }

    #[test]
    fn a_peer_of_the_first_protocol_is_there_without_an_echo() {
        let mut company = Liveness::default();
        company.beat(Beat { protocol: FIRST_PROTOCOL, ..OTHER }, Echo::default(), None, 60_000);
        assert!(company.is_there(2, 60_000));
    }
}
