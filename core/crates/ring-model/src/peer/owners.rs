//! Which owners a call can count on. Reads, changes and commands all wait only for owners that keep up with the others.

use super::super::message::Body;
use super::super::{AGAIN, PartitionId, PeerId};
use super::Peer;
use crate::data::record::Key;
use crate::liveness::{BEAT, THERE};
use crate::membership::quorum::{Level, Owners, Peers};
use crate::membership::view::View;
use ponos_model::hash::mix;

/// Delays below this many milliseconds count as equal: a healthy process under load has them too.
pub(super) const JITTER: u64 = 20;

impl Peer {
    /// Measures the delays of the owners of a partition, unless that was done a moment ago.
    pub(super) fn probe(&mut self, owners: &Owners, partition: PartitionId) {
        for owner in owners.all() {
            if owner != self.me.id
                && let Some(round) = self.delays.probe(owner, self.now.here)
            {
                self.send(owner, Body::Hear(round, partition));
            }
        }
    }

    /// Whether a peer has missed no heartbeat. Callers pass over a peer sooner than the ring suspects it, because they wait for it.
    pub(super) fn is_responsive(&self, peer: PeerId) -> bool {
        peer == self.me.id || self.liveness.heard(peer).is_some_and(|at| self.now.here <= at + 2 * BEAT)
    }

    fn delay(&self, peer: PeerId) -> u64 {
        if self.is_responsive(peer) { self.delays.of(peer, self.now.here) } else { u64::MAX }
    }

    /// Owners with a lower distance are asked first: this peer itself, then quick ones, a different one for each request.
    pub(super) fn distance(&self, peer: PeerId, request: u64) -> (Option<u32>, u64) {
        if peer == self.me.id {
            return (None, 0);
        }
        ((self.delay(peer) / JITTER).checked_ilog2(), mix(peer ^ mix(request)))
    }

    /// The owners that take more than twice as long as the quickest majority, and a `margin` of milliseconds more. The others can decide
    /// without them.
    pub(super) fn stragglers(&self, owners: &Owners, margin: u64) -> Peers {
        let majority = owners.few(Level::Quorum, |owner| (self.delay(owner), ()));
        let usual = majority.iter().map(|owner| self.delay(*owner)).max().unwrap_or(0);
        let longest = usual.saturating_mul(2).saturating_add(margin);
        owners.all().filter(|owner| self.delay(*owner) > longest).collect()
    }

    /// The owners that are asked last to run a command: the slow ones, and those that still lack partitions. Such an owner
    /// [may not answer](Peer::may_answer), and with a broken link it stays so.
    pub(super) fn poor_runners(&self, view: &View, owners: &Owners) -> Peers {
        let lacks_partitions = |owner: &PeerId| {
            self.liveness.synced(*owner, view.id().ring).is_some_and(|layout| layout < view.oldest().number())
        };
        let slow = self.stragglers(owners, AGAIN);
        owners.all().filter(lacks_partitions).chain(slow.iter().copied()).collect()
    }

    /// Whether most owners have been silent for so long that nobody should wait for them.
    pub(super) fn is_cut_off(&self, owners: &Owners) -> bool {
        let heard = owners.all().filter(|id| self.hears(*id) || self.silence(*id) < 2 * THERE).collect();
        !owners.reach(Level::Quorum, &heard, 0)
    }

    /// Whether a peer has reached its memory limit. The last word of a silent one stops no write.
    #[must_use]
    pub fn is_full(&self, peer: PeerId) -> bool {
        self.liveness.last(peer).is_some_and(|beat| beat.lacks_memory) && self.hears(peer)
    }

    /// Whether no owner of a key is [full](Peer::is_full).
    #[must_use]
    pub fn has_memory_for(&self, key: &Key) -> bool {
        let Some(view) = &self.view else { return true };
        !Owners::of(view, self.partition_of(key)).all().any(|owner| self.is_full(owner))
    }
}

#[cfg(test)]
#[path = "owners_tests.rs"]
mod tests;
