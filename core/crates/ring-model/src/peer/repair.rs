//! How partitions get to those that own them: after a change of the layout, from those that stood in, and where two owners differ.
//!
//! There is one way for all of it. Who holds something *offers* it to those that own it, again and again; who lacks something *pulls*
//! it, and then says that it has *taken* it. What a peer holds and does not own it forgets when all owners have taken it.

use super::super::message::{Body, Page};
use super::super::sync::answer;
use super::super::{PartitionId, PeerId};
use super::Peer;
use crate::data::store::{LEAVES, Partition};

/// How often a peer offers others what it has and does not own, and how many of these times it also compares what both own.
const OFFER: u64 = 1_000;
const COMPARE: u64 = 8;

impl Peer {
    pub(super) fn repair(&mut self) {
        let Some(view) = self.view.clone() else { return };
        let now = self.now.here;
        // Silence is no proof of a loss, however long it lasts: the others may be in another part of a split network.
        self.sync.go_on(
            &view,
            now,
            |peer| self.liveness.is_there(peer, now),
            |id, owner| view.skips(id, owner),
        );
        if now >= self.offer {
            self.offer = now + OFFER;
            self.mix(&view);
            self.offer_all((now / OFFER + self.me.id).is_multiple_of(COMPARE));
            if self.unseen.is_empty() {
                self.unseen = self.partitions.keys().copied().collect();
            }
        }
    }

    /// Asks for the next pages, if it is time for them.
    pub(super) fn pull(&mut self) {
        let partitions = &self.partitions;
        let leaves =
            |partition| partitions.get(&partition).map_or([0; LEAVES], |partition| *partition.leaves());
        for (peer, pull) in self.sync.asks(self.now.here, leaves) {
            self.send(peer, Body::Pull(pull));
        }
    }

    /// Tells each owner what is here of its partitions.
    fn offer_all(&mut self, with_own: bool) {
        let Some(view) = self.view.clone() else { return };
        let layout = view.newest();
        let is_offered =
            |partition: PartitionId, records: &Partition| match self.strays.contains_key(&partition) {
                true => !self.is_taken(&view, partition, records),
                false => with_own || self.is_unmixed(&view, partition),
            };
        let records =
            self.partitions.iter().filter(|(id, records)| !records.is_empty() && is_offered(**id, records));
        let offered: Vec<(PartitionId, u64)> = records.map(|(id, records)| (*id, records.root())).collect();
        let me = self.me.id;
        for member in layout.members().iter().filter(|member| member.id != me) {
            let of = offered.iter().filter(|(partition, _)| layout.owns(member.id, *partition));
            let of: Vec<(PartitionId, u64)> = of.copied().collect();
            if !of.is_empty() {
                self.send(member.id, Body::Offer(of, self.now.here));
            }
        }
    }

    pub(super) fn exchange(&mut self, from: PeerId, body: Body) {
        match body {
            Body::Offer(offered, since) => {
                let empty = Partition::default().root();
                let root =
                    |partition: &PartitionId| self.partitions.get(partition).map_or(empty, Partition::root);
                let (same, other): (Vec<_>, Vec<_>) =
                    offered.into_iter().partition(|(partition, theirs)| root(partition) == *theirs);
                self.sync.want(other.into_iter().map(|(partition, _)| partition), from);
                let same = same.into_iter().map(|(partition, _)| partition).collect();
                self.send(from, Body::Taken(same, since));
            }
            Body::Taken(partitions, since) => {
                for partition in partitions {
                    let before = self.sync.gave(partition, from, since);
                    let is_offered = self.strays.contains_key(&partition) || self.mixes.is_some();
                    let records = self.partitions.get(&partition).filter(|_| is_offered);
                    // Others pull a few partitions at a time: who has got one is offered the next at once.
                    if records.is_some_and(|records| before <= records.changed()) {
                        self.offer = self.offer.min(self.now.here + super::TICK);
                    }
                }
            }
            Body::Pull(pull) if self.may_give(pull.partition) => {
                let page = answer(&pull, self.partitions.get(&pull.partition), self.now.here);
                self.send(from, Body::Records(page));
            }
            Body::Records(page) => self.take(from, page),
            _ => {}
        }
    }

    /// Whether others may count on what it has of a partition.
    fn may_give(&self, partition: PartitionId) -> bool {
        self.view.as_ref().is_some_and(|view| {
            !view.oldest().owns(self.me.id, partition) || self.sync.is_source(view, partition)
        })
    }

    fn take(&mut self, from: PeerId, page: Page) {
        let is_last = self.sync.took(from, &page, self.now.here);
        let now = self.clock.now(self.now.time);
        // What all have forgotten, or are about to forget, does not come back. In a new view somebody may still have an older value.
        let forgets = self.turned + self.rules.remember < self.now.here;
        let mut new = 0;
        for (key, record) in page.records {
            let gone = record.gone_since(now);
            let is_old = forgets && gone.is_some_and(|since| since + self.rules.remember < now.ms());
            let is_old = is_old || self.has_lapsed(&key, &record);
            let records = self.partitions.get(&page.partition);
            if !is_old || records.is_some_and(|records| records.get(&key).is_some()) {
                new += u64::from(self.keep(page.partition, &key, record));
            }
        }
        if self.view.as_ref().is_some_and(|view| self.sync.is_synced(view.newest(), page.partition)) {
            self.pulled.repaired += new;
        } else {
            self.pulled.transferred += new;
        }
        if is_last {
            self.send(from, Body::Taken(vec![page.partition], page.since));
            self.repair();
        }
    }
}

#[cfg(test)]
#[path = "repair_tests.rs"]
mod tests;
