//! The values that a task has published, as its run knows them.
//!
//! Guarantee: each name has the value that the last run has published last, or a step that this run has got past.
//! A replay publishes old values again. Only the last one of each name counts, when the replay ends, so readers never see it go back.

use std::collections::BTreeMap;

use bytes::Bytes;
use smol_str::SmolStr;

use super::{MAX_PUBLISHED_BYTES, Published, PublishedValue, TooLarge};
use crate::pool::durable::journal::Journal;
use crate::pool::wire::Wire;

#[derive(Debug, Default)]
pub(super) struct Values {
    current: BTreeMap<SmolStr, PublishedValue>,
    /// What the replay has published so far.
    replayed: BTreeMap<SmolStr, PublishedValue>,
    pub(super) has_changes: bool,
}

impl Values {
    pub(super) fn new(stored: Published) -> Self {
        Self {
            current: stored.into_iter().map(|known| (known.name.clone(), known)).collect(),
            ..Self::default()
        }
    }

    /// `replay` is the journal of a run that is still replaying.
    pub(super) fn publish(&mut self, new: PublishedValue, replay: Option<&Journal>) -> Result<(), TooLarge> {
        let (Some(known), Some(journal)) = (self.current.get(&new.name), replay) else {
            self.replayed.remove(&new.name);
            return self.set(new);
        };
        // A replay skips a finished step, so the value of one that is still ahead is the later one.
        let is_before_step = journal.is_done(&known.step) && !journal.replay.has_finished(&known.step);
        if !is_before_step {
            self.replayed.insert(new.name.clone(), new);
        }
        Ok(())
    }

    pub(super) fn end_replay(&mut self) {
        for value in std::mem::take(&mut self.replayed).into_values() {
            // Its handler has gone on, and cannot get an error. A value that no longer fits leaves the stored one.
            let _: Result<(), TooLarge> = self.set(value);
        }
    }

    fn set(&mut self, new: PublishedValue) -> Result<(), TooLarge> {
        if self.current.get(&new.name) == Some(&new) {
            return Ok(());
        }
        let others = self.current.values().filter(|other| other.name != new.name);
        let bytes = others.chain([&new]).map(|each| each.name.len() + each.value.len()).sum();
        if bytes > MAX_PUBLISHED_BYTES {
            return Err(TooLarge(bytes));
        }
        self.current.insert(new.name.clone(), new);
        self.has_changes = true;
        Ok(())
    }

    /// All values, encoded, if one has changed since the last call; otherwise nothing.
    pub(super) fn take_changes(&mut self) -> Bytes {
        if !std::mem::take(&mut self.has_changes) {
            return Bytes::new();
        }
        Published::from_iter(self.current.values().cloned()).encode()
    }
}
