//! Clock skew: which messages a peer ignores because of their stamps, and how a peer with a wrong clock gets back into its ring.
//! It matters where peers go by their wall clocks, as those before protocol 6 and their rings do.
//!
//! Guarantees: two peers whose clocks are more than [`AHEAD`] apart take each other for silent, so a hand-over waits for neither. A peer
//! whose clock was behind goes on as after a split. One whose clock was ahead may have versions that would win over all later writes:
//! it is ignored until their time has come, or gives up its memory once the ring has gone on without it.

use super::super::PeerId;
use super::super::message::{Body, Message};
use super::{Output, Peer};
use crate::data::stamp::AHEAD;
use crate::liveness::MAYBE_THERE;

/// For how many milliseconds heartbeats say that a peer has ignored a stamp. Peers that are no members hear of the ring only now and then.
const BEHIND: u64 = 30_000;

/// The messages that a peer has ignored because of their stamps.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Skew {
    /// How many there were.
    pub ignored: u64,
    /// Who has sent the last one.
    pub peer: PeerId,
    /// How many milliseconds its stamp was ahead of the machine's clock; negative if it was behind.
    pub ahead: i64,
    pub(super) behind_until: u64,
}

/// What the stamp of a message says about it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    Accepted,
    /// The two clocks are too far apart.
    Skewed,
    /// It is so old that it could bring back what was deleted and is forgotten.
    Old,
}

impl Peer {
    /// What it has ignored so far.
    #[must_use]
    pub const fn skew(&self) -> Skew {
        self.skew
    }

    /// The peers that it does not hear because of their clocks, each with the milliseconds that it is ahead.
    pub fn skewed_peers(&self) -> impl Iterator<Item = (PeerId, i64)> {
        let recent = self
            .skewed
            .iter()
            .filter(|(peer, (at, _))| self.now.here < at + MAYBE_THERE && !self.hears(**peer));
        recent.map(|(peer, (_, ahead))| (*peer, *ahead))
    }

    /// Takes in the stamp of a message, or counts the message as ignored.
    pub(super) fn check_clock(&mut self, from: PeerId, message: &Message) -> Verdict {
        let (wall, sent) = (self.now.time, message.stamp.ms());
        let is_ahead = self.clock.is_ahead(wall);
        let now = if is_ahead { wall } else { self.clock.now(wall).ms() };
        let is_behind = matches!(message.body, Body::Beat(beat, _) if beat.is_behind);
        let verdict = if sent + self.rules.max_delay() < now {
            Verdict::Old
        } else if !self.clock.hear(message.stamp, wall) {
            self.skew.behind_until = self.now.here + BEHIND;
            Verdict::Skewed
        } else if is_behind && sent + AHEAD < now {
            Verdict::Skewed // its sender ignores this peer
        } else {
            Verdict::Accepted
        };
        if verdict != Verdict::Accepted {
            let ahead = sent.wrapping_sub(wall).cast_signed();
            self.skewed.retain(|_, (at, _)| self.now.here < *at + MAYBE_THERE);
            self.skewed.insert(from, (self.now.here, ahead));
            self.skew = Skew { ignored: self.skew.ignored + 1, peer: from, ahead, ..self.skew };
        } else if is_ahead && is_behind && sent <= wall + AHEAD && message.view == self.view_id() {
            // The sender agrees with the machine's clock, so the stamps here are the wrong ones.
            self.give_up_stamps();
        }
        verdict
    }

    /// Ends this incarnation, unless the ring still depends on its memory.
    fn give_up_stamps(&mut self) {
        if self.view.as_ref().is_none_or(|view| !view.members().contains(&self.me.id)) {
            self.is_over = true;
            self.out.push(Output::ClockWasAhead);
        }
    }
}

#[cfg(test)]
#[path = "skew_tests.rs"]
mod tests;
