//! Garbage collection: expired values, and the hints and tombstones that all owners have.

use super::super::stamp::Stamp;
use super::super::store::Partition;
use super::super::view::{View, enough};
use super::super::{PartitionId, PeerId};
use super::{Output, Peer};

/// How many records are looked at in a tick, unless a single partition has more: calls wait as long as that takes.
const MANY: usize = 1_024;

impl Peer {
    /// Looks at the next partitions, some in each tick.
    pub(super) fn forget(&mut self) {
        let Some(view) = self.view.clone() else { return };
        // After that time, their writes are too old to be read.
        self.receipts.retain(|_, receipts| self.now.here < receipts.heard + self.rules.remember);
        let mut looked = 0;
        while looked < MANY
            && let Some(partition) = self.unseen.pop()
        {
            let Some(mut held) = self.partitions.remove(&partition) else { continue };
            looked += held.len();
            if held.has_expired(self.clock.now(self.now.wall)) {
                // With a stamp that the clock keeps: if the machine's clock is set back, these values stay expired.
                held.drop_expired(self.clock.next(self.now.wall));
            }
            if self.keeps(&view, partition, &mut held) {
                self.partitions.insert(partition, held);
            } else {
                self.strays.remove(&partition);
            }
        }
    }

    /// After a pause: messages come before the next tick, and no hint may get out that has become too old meanwhile.
    pub(super) fn forget_old_hints(&mut self) {
        let oldest = self.oldest_hint();
        for (partition, since) in &self.strays {
            if let Some(held) = self.partitions.get_mut(partition) {
                drop_old_hints(held, *since, oldest);
            }
        }
    }

    /// Hints from before this time could bring back a deleted key: the owners remember those only for so long. It is given by the clock
    /// here, and as a stamp.
    pub(super) fn oldest_hint(&self) -> (u64, Stamp) {
        let delay = self.rules.max_delay();
        (self.now.here.saturating_sub(delay), Stamp::at(self.now.wall).minus(delay))
    }

    /// Leaves the ring if that is wanted, and nothing depends on this peer any more.
    pub(super) fn go(&mut self) {
        let may_go = self.leaves && self.may_go();
        self.is_closing |= may_go;
        let is_idle = || self.applying.is_empty() && self.open.values().all(|open| open.request.is_told());
        if may_go && is_idle() && self.is_mail_delivered() && self.say_farewell() {
            self.is_over = true;
            self.out.push(Output::Left);
        }
    }

    /// Whether it has handed everything over, and waits for its calls in flight. It must get no new ones, or it may wait for ever.
    #[must_use]
    pub const fn is_closing(&self) -> bool {
        self.is_closing
    }

    /// Forgets what is old in a partition. Whether the rest is still needed.
    fn keeps(&self, view: &View, partition: PartitionId, held: &mut Partition) -> bool {
        let now = self.now.here;
        if let Some(since) = self.strays.get(&partition) {
            // Also while partitions move, however long that takes.
            drop_old_hints(held, *since, self.oldest_hint());
            return !held.is_empty() && !self.is_taken(view, partition, held);
        }
        if !view.is_moving() && self.turned + self.rules.remember < now {
            let time = self.clock.now(self.now.wall);
            let old = time.ms().saturating_sub(self.rules.remember);
            held.collect(time, old, self.sync.given(view.newest(), partition));
        }
        true
    }

    /// Whether all owners have what is here of a partition.
    pub(super) fn is_taken(&self, view: &View, partition: PartitionId, held: &Partition) -> bool {
        !view.is_moving() && self.sync.given(view.newest(), partition) > held.changed()
    }

    /// Whether no other peer needs this one.
    fn may_go(&self) -> bool {
        let Some(view) = &self.view else { return true };
        if self.rules.is_client {
            return true;
        }
        let members = view.members();
        if members.contains(&self.me.id) {
            // The last one takes what it has with it, when nobody is about to join, or still has something for it.
            return members.len() == 1 && self.company.is_last(self.me.id, self.now.here);
        }
        // Those who stay have to know that: they cannot choose another view without this peer before.
        let knows = |id: &PeerId| self.company.view(*id) >= Some(view.id());
        let mut held = self.partitions.iter();
        members.iter().all(|id| knows(id) || !self.company.is_there(*id, self.now.here))
            && held.all(|(partition, held)| held.is_empty() || self.is_handed_over(view, *partition, held))
    }

    /// Whether enough owners have what is here of a partition, and all that are there. A silent one gets it from the others.
    fn is_handed_over(&self, view: &View, partition: PartitionId, held: &Partition) -> bool {
        let owners = view.newest().owners(partition);
        let (have, lack): (Vec<_>, Vec<_>) =
            owners.partition(|owner| self.sync.given_to(partition, *owner) > held.changed());
        !view.is_moving()
            && have.len() >= enough(have.len() + lack.len())
            && !lack.iter().any(|owner| self.hears(*owner))
    }
}

/// Records are hints `since` their partition belongs to others, or since they came.
fn drop_old_hints(held: &mut Partition, since: u64, oldest: (u64, Stamp)) {
    if since < oldest.0 {
        held.drop_old(oldest);
    }
}
