//! Garbage collection: expired values, and the hints and tombstones that all owners have.

use super::super::PartitionId;
use super::Peer;
use crate::data::stamp::Stamp;
use crate::data::store::Partition;
use crate::liveness::MAYBE_THERE;
use crate::membership::view::View;

/// How many records are looked at in a tick, unless a single partition has more: calls wait as long as that takes.
const MANY: usize = 1_024;
/// The same when the memory is nearly full: then refused writes are worse than a short wait.
const URGENT: usize = 32 * MANY;

impl Peer {
    /// Looks at the next partitions, some in each tick.
    pub(super) fn forget(&mut self) {
        let Some(view) = self.view.clone() else { return };
        // After that time, their writes are too old to be read.
        self.receipts.retain(|_, receipts| self.now.here < receipts.heard + self.rules.remember);
        self.replaced.forget(self.clock.now(self.now.time).ms());
        self.review_transient();
        let most = if self.bytes() > self.rules.max_memory / 10 * 9 { URGENT } else { MANY };
        let mut looked = 0;
        while looked < most
            && let Some(partition) = self.unseen.pop()
        {
            self.drop_old_hints(partition);
            let Some(mut records) = self.partitions.remove(&partition) else { continue };
            looked += records.len();
            if records.has_expired(self.clock.now(self.now.time)) {
                // With a stamp that the clock keeps: if the time is set back, these values stay expired.
                records.drop_expired(self.clock.next(self.now.time), |key| self.transient.drops(key));
            }
            if self.keeps(&view, partition, &mut records) {
                self.partitions.insert(partition, records);
                self.release_pins(&view, partition);
            } else {
                self.strays.remove(&partition);
                self.pins.release(partition, u64::MAX);
                self.save_partition(partition);
            }
        }
    }

    /// Releases the pins of the writes that all owners have.
    fn release_pins(&mut self, view: &View, partition: PartitionId) {
        if view.is_moving() {
            return;
        }
        // Owners that are cut off with this peer may be replaced. It takes seconds to notice such a split.
        let connected = self.contact.saturating_sub(MAYBE_THERE);
        self.pins.release(partition, connected.min(self.sync.given(view.newest(), partition)));
    }

    /// Whether it has pinned writes, and is cut off for so long that the owners may forget what has replaced them.
    #[must_use]
    pub fn has_overdue_writes(&self) -> bool {
        !self.pins.is_empty() && self.contact < self.oldest_hint().0
    }

    /// After a pause: messages come before the next tick, and no hint may get out that has become too old meanwhile.
    pub(super) fn forget_old_hints(&mut self) {
        for partition in self.strays.keys().copied().collect::<Vec<_>>() {
            self.drop_old_hints(partition);
        }
    }

    /// Records are hints since their partition belongs to others, or since they came. They go also while partitions move.
    fn drop_old_hints(&mut self, partition: PartitionId) {
        if self.strays.get(&partition).is_some_and(|since| *since < self.oldest_hint().0) {
            self.drop_old_records(partition);
        }
    }

    /// Drops the records of a partition that could bring back a deleted key, unless they are pinned.
    pub(super) fn drop_old_records(&mut self, partition: PartitionId) {
        let oldest = self.oldest_hint();
        let Some(records) = self.partitions.get_mut(&partition) else { return };
        let before = records.root();
        records.drop_old(oldest, |key| self.pins.oldest_write(partition, key));
        if records.root() != before {
            self.save_partition(partition);
        }
    }

    /// Hints from before this time could bring back a deleted key: the owners remember those only for so long. It is given by the clock
    /// here, and as a stamp.
    pub(super) fn oldest_hint(&self) -> (u64, Stamp) {
        let delay = self.rules.max_delay();
        (self.now.here.saturating_sub(delay), Stamp::at(self.now.time).minus(delay))
    }

    /// Forgets what is old in a partition. Whether the rest is still needed.
    fn keeps(&self, view: &View, partition: PartitionId, records: &mut Partition) -> bool {
        let now = self.now.here;
        if self.strays.contains_key(&partition) {
            return !records.is_empty() && !self.is_taken(view, partition, records);
        }
        if !view.is_moving() && self.turned + self.rules.remember < now {
            let time = self.clock.now(self.now.time);
            let old = time.ms().saturating_sub(self.rules.remember);
            records.collect(time, old, self.sync.given(view.newest(), partition));
        }
        true
    }

    /// Whether all owners have what is here of a partition.
    pub(super) fn is_taken(&self, view: &View, partition: PartitionId, records: &Partition) -> bool {
        !view.is_moving() && self.sync.given(view.newest(), partition) > records.changed()
    }
}
