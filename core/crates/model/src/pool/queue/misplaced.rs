//! Jobs that wait at a node that has no handler for them, while another node has one.
//!
//! A slot belongs to one node, and has jobs of any kind. Guarantees: a slot goes to a node that can run the job that has waited there
//! longest, so each job runs as long as any node has a handler for it.

use std::collections::BTreeMap;

use super::super::limit;
use super::super::{NodeId, SlotId};
use super::{Entry, Kind, Place, Queue, Rank};

/// How many jobs of a kind are looked at in one turn.
const LOOKED_AT: usize = 64;

impl Queue {
    /// Whether a slot has a job for which there is no handler here.
    #[must_use]
    pub fn is_mixed(&self, slot: SlotId) -> bool {
        !self.foreign.is_empty() && self.jobs.of_slot(slot).any(|(_, entry)| !self.kinds.serve(&entry.kind))
    }

    /// The slots that another node should have because of what waits in them. `able` says who should have a slot for a job of
    /// this kind.
    pub fn misplaced(
        &mut self,
        now: u64,
        able: impl Fn(SlotId, &Kind) -> Option<NodeId>,
    ) -> BTreeMap<SlotId, NodeId> {
        self.pass(now);
        let mut first: BTreeMap<SlotId, (Rank, NodeId)> = BTreeMap::new();
        for (kind, jobs) in &self.foreign {
            for (rank, (slot, _)) in jobs.iter().take(LOOKED_AT) {
                let Some(node) = able(*slot, kind) else { break };
                let known = first.entry(*slot).or_insert((*rank, node));
                *known = (*known).min((*rank, node));
            }
        }
        first.retain(|slot, (rank, _)| {
            let ours = self.jobs.of_slot(*slot).filter(|(place, entry)| self.can_start(place, entry));
            ours.map(|(_, entry)| entry.rank).all(|ours| ours > *rank)
        });
        first.into_iter().map(|(slot, (_, node))| (slot, node)).collect()
    }

    /// Whether a job could start here now, if there were room.
    fn can_start(&self, place: &Place, entry: &Entry) -> bool {
        let is_held = |limit| self.held.contains_key(&limit);
        let ready = self.ready.get(&entry.tenant).and_then(|kinds| kinds.get(&entry.kind));
        ready.is_some_and(|jobs| jobs.contains(&(entry.rank, place.clone())))
            && !is_held(limit::tenant(&entry.tenant))
            && !is_held(limit::kind(&entry.kind))
    }
}
