//! A step that somebody takes in a slot that is not theirs: they read the cells that it needs, and write what it changes if
//! these are still the same.
//!
//! Guarantees: the step is done as the model has it, on the slot as it is when it is written, or not at all. A new job without
//! a unique name, and without others before it, needs nothing to be read.
//! Relies on: jobs that wait for one that ends here are told by the slot's owner, which hears of the end.

use std::collections::BTreeMap;

use super::backlog::{Change, announced, counts};
use super::cells::{Asks, By, Cell, Write};
use super::fence::Fence;
use super::job::Record;
use super::pack::pack;
use super::store::{Store, job_cell};
use super::{JobId, Refused, SlotId};

/// What has been read for a step.
#[derive(Clone, Debug)]
pub struct Visit {
    slot: SlotId,
    /// It knows of one slot, which is called 0 there.
    store: Store,
    seen: BTreeMap<String, Option<Vec<u8>>>,
}

impl Visit {
    /// Nothing yet, of this slot.
    #[must_use]
    pub fn new(slot: SlotId) -> Self {
        let mut store = Store::copy();
        store.table.grow(1);
        store.hold(0);
        Self { slot, store, seen: BTreeMap::new() }
    }

    /// These cells have been read.
    ///
    /// # Errors
    /// The first cell that is unreadable.
    pub fn put(&mut self, cells: Vec<Cell>) -> Result<(), Cell> {
        for (name, value) in cells {
            if self.store.put(0, &name, value.as_deref()).is_none() {
                return Err((name, value));
            }
            self.seen.insert(name, value);
        }
        Ok(())
    }

    /// Cells that have to be read as well, because of those that were.
    #[must_use]
    pub fn missing(&self) -> Vec<String> {
        let found = self.seen.iter().filter(|(_, value)| value.is_some());
        let missing = found.flat_map(|(name, _)| self.store.missing(0, name));
        missing.filter(|name| !self.seen.contains_key(name)).collect()
    }

    /// Takes the step, in slot 0 of the store that it is given: what comes of it, and what is to be written, if anything.
    /// `new` is the job that is asked for, with the version of the [assignments](super::groups) by which its slot was found.
    ///
    /// # Errors
    /// Those of the step.
    pub fn step<T>(
        mut self,
        new: Option<(&JobId, u64)>,
        step: impl FnOnce(&mut Store) -> Result<(T, Vec<Change>), Refused>,
    ) -> Result<(T, Option<Write>), Refused> {
        // Compared as this release writes them: a stored cell may have extension fields.
        let others = self.seen.keys().filter(|name| name.starts_with(['i', 's']));
        let before: Vec<Cell> = others.map(|name| (name.clone(), self.store.cell(0, name))).collect();
        let (value, changes) = step(&mut self.store)?;
        let others = before.into_iter().filter(|(name, value)| self.store.cell(0, name) != *value);
        let others = others.map(|(name, _)| name).collect();
        let mut cells = self.store.changed(0, &changes, others);
        let is_new = |change: &&Change| change.from.is_none() && new.is_some_and(|(id, _)| change.id == *id);
        let made = changes.iter().find(is_new).and_then(|change| {
            let at = cells.iter().position(|(name, _)| *name == job_cell(&change.id))?;
            let (name, value) = cells.swap_remove(at);
            Some((name, value?.split_off(8))) // its place is given by the engine
        });
        if made.is_none() && cells.is_empty() {
            return Ok((value, None));
        }
        let ended = announced(&changes);
        let by = By::Anybody(self.seen.into_iter().collect());
        let (slot, counts) = (self.slot, counts(&changes));
        let asks = new.filter(|_| made.is_some()).map_or(Asks::Nothing, |(_, known)| Asks::Wait(known));
        Ok((value, Some(Write { slot, by, new: made, more: Vec::new(), cells, ended, counts, asks })))
    }
}

/// New jobs in any slots, all of which are added, or none. Each has no unique name and waits for no others. `known` is the version of
/// the [assignments](super::groups) by which their slots were found. Nothing if there are none.
#[must_use]
pub fn add_all<'a>(
    jobs: impl IntoIterator<Item = (SlotId, &'a JobId, &'a Record)>,
    known: u64,
) -> Option<Write> {
    let mut changes = Vec::new();
    let mut new = jobs.into_iter().map(|(slot, id, record)| {
        changes.push(Change::of(id, record, None));
        (slot, job_cell(id), pack(record)) // its place is given by the engine
    });
    let (slot, name, value) = new.next()?;
    Some(Write {
        slot,
        by: By::Anybody(Vec::new()),
        new: Some((name, value)),
        more: new.collect(),
        cells: Vec::new(),
        ended: Vec::new(),
        counts: counts(&changes),
        asks: Asks::Wait(known),
    })
}

/// The jobs of [`add_all`], added only if `fence` still owns its slot. They may be in any slots.
#[must_use]
pub fn as_owner(mut write: Write, fence: Fence) -> Write {
    let first = write.new.take().map(|(name, value)| (write.slot, name, value));
    write.more.splice(0..0, first);
    // It changes no cell of that slot, so it does not matter what the owner has heard.
    Write { slot: fence.slot, by: By::Owner(fence, 0), ..write }
}
