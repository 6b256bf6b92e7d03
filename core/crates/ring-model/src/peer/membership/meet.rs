//! Two rings of one name that meet: they have begun apart, because their peers did not know of each other.
//!
//! The ring that began first stays, and takes in the peers of the other one, as it takes in all that are there. A peer gives up its own
//! ring only when it is a member of the older one: if that has lost its majority, both go on as they are.
//!
//! Guarantees: nothing that was acknowledged in either ring is lost, except where both have a value for one key. Then the later write
//! counts; but what was [created](Version::CREATED) by a change in the ring that ends does not replace what the other one has.
//! The parts of a ring that have given each other up meet likewise: the later write counts, and the changes of the part that stays.

use std::sync::Arc;

use crate::data::stamp::Version;
use crate::data::store::Partition;
use crate::data::stored::StoredRecord;
use crate::membership::view::View;
use crate::peer::{Output, Peer};
use crate::request::Request;
use crate::sync::Sync;
use crate::{PartitionId, PeerId};

impl Peer {
    /// Whether a peer belongs to an older ring, to which this one will go over as well.
    pub(crate) fn has_gone_over(&self, peer: PeerId) -> bool {
        let (theirs, mine) = (self.liveness.view(peer), self.view_id());
        theirs.zip(mine).is_some_and(|(theirs, mine)| theirs.ring > mine.ring)
    }

    /// There is an older ring, in this view. Once it has this peer as a member, the peer brings along all that it has.
    pub(crate) fn change_rings(&mut self, view: Arc<View>) {
        let is_member = self.view.as_ref().is_some_and(|mine| mine.has(self.me.id));
        // Also in the older layout: a founder may have missed that its ring began, and a hand-over waits for it.
        if is_member && !view.has(self.me.id) {
            return;
        }
        let time_step = self.adopt_time_of(&view);
        let now = self.now.here;
        self.give_up_changes();
        let partitions = std::mem::take(&mut self.partitions);
        (self.view, self.sync) = (None, Sync::new(self.me.id));
        self.contact = now;
        self.strays.clear();
        partitions.keys().for_each(|partition| self.save_partition(*partition));
        self.install_view(view);
        for stored in partitions.values().flat_map(Partition::iter) {
            let (key, record) = stored.entry();
            self.keep(
                self.partition_of(&key),
                &key,
                record.carried_over(Version::in_another_ring).postponed(time_step),
            );
        }
        self.mixes = Some(now);
        self.out.push(Output::ChangedRings(partitions.values().map(Partition::len).sum()));
    }

    /// The ring has given this peer up, and it may have gone on with others in another part of the network.
    pub(crate) fn end_split(&mut self) {
        self.give_up_changes();
        for stored in self.partitions.values_mut() {
            let is_changed = |stored: &StoredRecord| stored.rank().0.change > 0;
            let changed: Vec<_> = stored.iter().filter(|stored| is_changed(stored)).cloned().collect();
            stored.retain(|stored| !is_changed(stored));
            for old in changed {
                let (key, record) = old.entry();
                stored.put(&key, record.carried_over(Version::after_a_split), old.since());
            }
        }
        for partition in self.partitions.keys().copied().collect::<Vec<_>>() {
            self.save_partition(partition);
        }
    }

    /// Changes depend on what the owners had so far: whether one was made cannot be found out from others.
    pub(crate) fn give_up_changes(&mut self) {
        let may_be_made = |request: &Request| {
            request.changes().is_some() && request.give_up().is_some_and(|unmet| unmet.maybe_applied)
        };
        let now = self.now.here;
        self.open.values_mut().filter(|open| may_be_made(&open.request)).for_each(|open| open.end = now);
    }

    /// Whether other owners of a partition may lack what this peer has brought along.
    pub(crate) fn is_unmixed(&self, view: &View, partition: PartitionId) -> bool {
        self.mixes.is_some_and(|since| self.sync.given(view.newest(), partition) <= since)
    }

    /// Takes note when all have it.
    pub(crate) fn mix(&mut self, view: &View) {
        let mut stored = self.partitions.iter().filter(|(_, stored)| !stored.is_empty());
        if !stored.any(|(partition, _)| self.is_unmixed(view, *partition)) {
            self.mixes = None;
        }
    }
}

#[cfg(test)]
#[path = "meet_tests.rs"]
mod tests;
