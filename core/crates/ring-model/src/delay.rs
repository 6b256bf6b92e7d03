//! The round-trip times of other peers, measured by probes.
//!
//! Heartbeats show that a peer is dead only after a second, and never that it is slow. So a peer that has calls also probes their owners.

use std::collections::BTreeMap;

use super::PeerId;
use super::message::Round;

/// The request number of a probe. Those of calls begin at 1.
pub const PROBE: u64 = 0;

/// The least time between two probes of one peer, in milliseconds.
const INTERVAL: u64 = 100;

/// The delays of the peers that were probed.
#[derive(Clone, Debug, Default)]
pub struct Delays(BTreeMap<PeerId, Delay>);

#[derive(Clone, Copy, Debug, Default)]
struct Delay {
    next_probe: u64,
    /// When the oldest probe since the last answer was sent.
    unanswered: Option<u64>,
    /// How long the last answer took.
    round_trip: u64,
}

impl Delays {
    /// The round of a probe for this peer, if one is due. Its number is the time, so the answer says when it was asked for.
    pub fn probe(&mut self, peer: PeerId, now: u64) -> Option<Round> {
        let delay = self.0.entry(peer).or_default();
        if now < delay.next_probe {
            return None;
        }
        delay.next_probe = now + INTERVAL;
        delay.unanswered.get_or_insert(now);
        Some(Round { request: PROBE, round: now as u32 })
    }

    /// Takes in the answer to a probe.
    pub fn answer(&mut self, peer: PeerId, probe: Round, now: u64) {
        if let Some(delay) = self.0.get_mut(&peer) {
            delay.round_trip = (now as u32).wrapping_sub(probe.round).into();
            delay.unanswered = None;
        }
    }

    /// How many milliseconds a peer needs at least. It is 0 before the first probe.
    #[must_use]
    pub fn of(&self, peer: PeerId, now: u64) -> u64 {
        let Some(delay) = self.0.get(&peer) else { return 0 };
        delay.round_trip.max(delay.unanswered.map_or(0, |sent| now.saturating_sub(sent)))
    }

    /// Forgets the peers that are no members.
    pub fn retain(&mut self, is_member: impl Fn(PeerId) -> bool) {
        self.0.retain(|peer, _| is_member(*peer));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_delay_grows_while_no_answer_comes_and_falls_with_the_next_quick_one() {
        let mut delays = Delays::default();
        let start = u64::from(u32::MAX) - 150;
        let first = delays.probe(1, start).unwrap();
        assert_eq!(delays.probe(1, start + INTERVAL - 1), None);
        assert!(delays.probe(1, start + INTERVAL).is_some());
        assert_eq!([1, 2].map(|peer| delays.of(peer, start + 300)), [300, 0]);
        delays.answer(1, first, start + 400);
        assert_eq!(delays.of(1, start + 9_000), 400);
        let next = delays.probe(1, start + 9_000).unwrap();
        delays.answer(1, next, start + 9_002);
        assert_eq!(delays.of(1, start + 20_000), 2);
    }
}
