//! How far hand-over and repair are, for the status of a peer.

use std::collections::BTreeSet;

use super::super::message::{Beat, Load};
use super::super::{PartitionId, PeerId};
use super::Peer;
use crate::data::store::Partition;
use crate::membership::quorum::{Level, Owners};
use crate::membership::view::{enough, majority};

/// How many records a peer has pulled from others that it did not have.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Pulled {
    /// For partitions whose owners have changed.
    pub transferred: u64,
    /// For partitions that it had already.
    pub repaired: u64,
}

impl Peer {
    /// Whether the ring can bear the end of another peer: nothing moves, and every member is there, has all that it owns, and stays.
    #[must_use]
    pub fn is_ready(&self) -> bool {
        let Some(view) = self.view.as_ref().filter(|view| !view.is_moving()) else { return false };
        let layout = view.newest();
        let is_sound = |id| {
            let is_synced = self.liveness.synced(id, view.id().ring) >= Some(layout.number());
            self.hears(id) && is_synced && !self.leaves(id)
        };
        let mut others = layout.members().iter().map(|member| member.id).filter(|id| *id != self.me.id);
        let is_well = self.rules.is_client || (layout.has(self.me.id) && self.is_complete() && !self.leaves);
        is_well && !self.is_fenced() && !self.is_restoring() && others.all(is_sound)
    }

    /// Whether it takes calls, and hears most members or most owners of some partition. In a split, no peer on
    /// the other side can serve that partition.
    #[must_use]
    pub fn is_serving(&self) -> bool {
        let Some(view) =
            self.view.as_ref().filter(|_| !self.is_closing && !self.is_fenced() && !self.is_restoring())
        else {
            return false;
        };
        let members = view.oldest().members().iter().map(|member| member.id).filter(|id| !view.is_lost(*id));
        let (heard, all) =
            members.fold((0, 0), |(heard, all), id| (heard + usize::from(self.hears(id)), all + 1));
        let can_serve = |partition| {
            let owners = Owners::of(view, partition);
            owners.reach(Level::Quorum, &owners.all().filter(|id| self.hears(*id)).collect(), 0)
        };
        heard >= majority(all).min(all) || view.oldest().partitions().any(can_serve)
    }

    /// The members that have long been silent, and without which there can be no next view, or no hand-over of some partition.
    #[must_use]
    pub fn awaited(&self) -> BTreeSet<PeerId> {
        self.awaited_for(self.rules.remove_after)
    }

    /// The same for a silence of this many milliseconds.
    #[must_use]
    pub fn awaited_for(&self, silence: u64) -> BTreeSet<PeerId> {
        let Some(view) = &self.view else { return BTreeSet::new() };
        let (old, now) = (view.oldest(), self.now.here);
        let voters = || old.members().iter().map(|member| member.id);
        // A client may have come after they fell silent: it takes the word of a member.
        let is_told = self.rules.is_client && self.callers().any(|beat| beat.load.is_waiting);
        let is_silent = |id: &PeerId| {
            let heard = self.liveness.heard(*id).or(self.awake).unwrap_or(now);
            let is_long = now >= heard + silence || (is_told && !self.hears(*id));
            *id != self.me.id && is_long && !view.is_lost(*id)
        };
        let silent: BTreeSet<PeerId> = voters().filter(is_silent).collect();
        if silent.is_empty() {
            return silent;
        }
        let lacking = |mut group: Vec<PeerId>, quorum: fn(usize) -> usize| {
            let needed = quorum(group.len());
            group.retain(|id| !view.is_lost(*id));
            let has_quorum = group.iter().filter(|id| !silent.contains(id)).count() >= needed;
            group.retain(|id| !has_quorum && silent.contains(id));
            group
        };
        let owners = (0..old.sizes().partitions).flat_map(|id| lacking(old.owners(id).collect(), enough));
        owners.chain(lacking(voters().collect(), majority)).collect()
    }

    /// All whose heartbeats arrive, with what they have said last.
    pub fn callers(&self) -> impl Iterator<Item = &Beat> {
        self.liveness.callers(self.now.here).filter(|beat| beat.member.id != self.me.id)
    }

    /// What a peer has said last.
    #[must_use]
    pub fn last_beat(&self, peer: PeerId) -> Option<&Beat> {
        self.liveness.last(peer)
    }

    /// Its figures, for clients.
    #[must_use]
    pub fn load(&self) -> Load {
        Load {
            keys: self.partitions.values().map(|partition| partition.len() as u64).sum(),
            bytes: self.bytes() as u64,
            hints: self.hints() as u64,
            incoming: self.incoming() as u32,
            outgoing: self.outgoing() as u32,
            is_waiting: !self.awaited().is_empty(),
        }
    }

    /// What it has pulled so far.
    #[must_use]
    pub const fn pulled(&self) -> Pulled {
        self.pulled
    }

    /// How many records it holds of partitions that it does not own.
    #[must_use]
    pub fn hints(&self) -> usize {
        self.strays.keys().filter_map(|partition| self.partitions.get(partition)).map(Partition::len).sum()
    }

    /// How many partitions it owns and has not got yet.
    #[must_use]
    pub fn incoming(&self) -> usize {
        self.view.as_ref().map_or(0, |view| self.sync.lacking(view.newest()).count())
    }

    /// How many partitions it gives up that their new owners have not confirmed yet.
    #[must_use]
    pub fn outgoing(&self) -> usize {
        let Some(view) = &self.view else { return 0 };
        let (old, new, me) = (view.oldest(), view.newest(), self.me.id);
        let waits = |&partition: &PartitionId| {
            if new.owns(me, partition) {
                return self.leaves;
            }
            let lacks = |owner| !old.owns(owner, partition) && !self.sync.has_given(partition, owner);
            old.owns(me, partition) && new.owners(partition).any(lacks)
        };
        old.partitions().filter(waits).count()
    }
}

#[cfg(test)]
#[path = "progress_tests.rs"]
mod tests;
