//! The entries that are on their way to the disk, and the outputs that wait for them.

use std::collections::{BTreeMap, VecDeque};

use ponos_model::hash::stable;

use crate::data::stamp::Stamp;
use crate::disk::Entry;
use crate::peer::Output;

/// The entries of a peer. Those of one step are a batch, and batches are numbered from 1.
#[derive(Clone, Debug, Default)]
pub(crate) struct Journal {
    /// The entries of this step.
    entries: Vec<Entry>,
    /// The last batch that the driver has got, and the last one that it has saved.
    last: u64,
    saved: u64,
    unsaved: VecDeque<Unsaved>,
    /// Of the next batch.
    open: Unsaved,
    unsaved_bytes: usize,
    /// The last batch of each unsaved key, by its hash.
    keys: BTreeMap<u64, u64>,
    saved_ceiling: Stamp,
    /// By the batch that they wait for.
    held: BTreeMap<u64, Vec<Output>>,
    /// The size of all entries that were not trimmed.
    pub(crate) log_bytes: usize,
}

#[derive(Clone, Debug, Default)]
struct Unsaved {
    batch: u64,
    bytes: usize,
    keys: Vec<u64>,
    ceiling: Stamp,
}

impl Journal {
    pub(crate) fn after(batch: u64, log_bytes: usize) -> Self {
        Self { last: batch, saved: batch, log_bytes, ..Self::default() }
    }

    pub(crate) fn add(&mut self, entry: Entry) {
        match &entry {
            Entry::Put(_, key, ..) | Entry::Remove(_, key) | Entry::Ledger(key, _) => {
                let hash = stable(key);
                self.keys.insert(hash, self.next_batch());
                self.open.keys.push(hash);
            }
            Entry::State(state) => self.open.ceiling = state.ceiling,
            Entry::Clear(_) | Entry::Pin(..) | Entry::Trim(_) => {}
        }
        self.add_copy(entry);
    }

    /// Adds an entry that no read has to wait for, because the log has its content already.
    pub(crate) fn add_copy(&mut self, entry: Entry) {
        let bytes = entry.size();
        self.open.bytes += bytes;
        self.unsaved_bytes += bytes;
        self.log_bytes += bytes;
        self.entries.push(entry);
    }

    /// Ends the batch of this step, unless it is empty.
    pub(crate) fn seal(&mut self) -> Option<Output> {
        if self.entries.is_empty() {
            return None;
        }
        self.last += 1;
        self.unsaved.push_back(Unsaved { batch: self.last, ..std::mem::take(&mut self.open) });
        Some(Output::Save(self.last, std::mem::take(&mut self.entries)))
    }

    /// The disk has all batches up to this one. Returns the outputs that have waited for those.
    pub(crate) fn note_saved(&mut self, batch: u64) -> Vec<Output> {
        self.saved = self.saved.max(batch.min(self.last));
        while let Some(done) = self.unsaved.pop_front_if(|unsaved| unsaved.batch <= self.saved) {
            self.unsaved_bytes -= done.bytes;
            self.saved_ceiling = self.saved_ceiling.max(done.ceiling);
            for hash in done.keys {
                if self.keys.get(&hash) == Some(&done.batch) {
                    self.keys.remove(&hash);
                }
            }
        }
        let later = self.held.split_off(&(self.saved + 1));
        std::mem::replace(&mut self.held, later).into_values().flatten().collect()
    }

    /// Keeps an output until a batch is saved. Returns it if that is so already.
    pub(crate) fn hold(&mut self, batch: u64, output: Output) -> Option<Output> {
        if batch <= self.saved {
            return Some(output);
        }
        self.held.entry(batch).or_default().push(output);
        None
    }

    pub(crate) const fn next_batch(&self) -> u64 {
        self.last + 1
    }

    /// The batch of the newest entry.
    pub(crate) const fn newest_batch(&self) -> u64 {
        if self.entries.is_empty() { self.last } else { self.next_batch() }
    }

    /// The batch with the newest record of a key; 0 if that is saved.
    pub(crate) fn batch_of(&self, key: &[u8]) -> u64 {
        if self.keys.is_empty() { 0 } else { self.keys.get(&stable(key)).copied().unwrap_or(0) }
    }

    pub(crate) const fn saved_batch(&self) -> u64 {
        self.saved
    }

    pub(crate) const fn saved_ceiling(&self) -> Stamp {
        self.saved_ceiling
    }

    pub(crate) const fn unsaved_bytes(&self) -> usize {
        self.unsaved_bytes
    }
}
