//! The entries of a queue. One is found by hashing, however many wait, and those of a slot without looking at the others.

use std::sync::Arc;

use super::super::{JobId, SlotId};
use super::{Entry, Place};
use crate::hash::FixedMap;

/// Entries by their places.
#[derive(Clone, Debug, Default)]
pub(super) struct Entries(FixedMap<SlotId, FixedMap<JobId, Arc<Entry>>>);

impl Entries {
    pub(super) fn get(&self, (slot, id): &Place) -> Option<&Arc<Entry>> {
        self.0.get(slot)?.get(id)
    }

    pub(super) fn get_mut(&mut self, (slot, id): &Place) -> Option<&mut Arc<Entry>> {
        self.0.get_mut(slot)?.get_mut(id)
    }

    pub(super) fn insert(&mut self, (slot, id): Place, entry: Arc<Entry>) {
        self.0.entry(slot).or_default().insert(id, entry);
    }

    pub(super) fn remove(&mut self, (slot, id): &Place) -> Option<Arc<Entry>> {
        let entries = self.0.get_mut(slot)?;
        let entry = entries.remove(id)?;
        entries.shrink_to(4 * (entries.len() + 1)); // after a burst
        Some(entry)
    }

    /// Those of a slot, in no particular order.
    pub(super) fn of_slot(&self, slot: SlotId) -> impl Iterator<Item = (Place, &Entry)> {
        let entries = self.0.get(&slot).into_iter().flatten();
        entries.map(move |(id, entry)| ((slot, id.clone()), entry.as_ref()))
    }
}
