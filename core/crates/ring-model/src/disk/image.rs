//! The replay of a log.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::{Entry, State};
use crate::PartitionId;
use crate::data::pins::Pins;
use crate::data::record::Key;
use crate::data::store::Partition;

/// The memory that a log stands for.
#[derive(Clone, Debug, Default)]
pub struct Image {
    /// `None` if the log is empty.
    pub state: Option<Box<State>>,
    /// The records.
    pub partitions: BTreeMap<PartitionId, Partition>,
    /// The number of the last batch.
    pub last_batch: u64,
    /// Tells the file of the log from its copies, as far as the driver can.
    pub file_id: u64,
    pub(crate) pins: Pins,
    pub(crate) ledgers: BTreeMap<Key, Bytes>,
    pub(crate) log_bytes: usize,
}

impl Image {
    /// Takes in the next entry, which is of this batch.
    pub fn apply(&mut self, batch: u64, entry: Entry) {
        self.last_batch = batch;
        self.log_bytes += entry.size();
        match entry {
            Entry::Put(partition, key, record, since) => {
                let records = self.partitions.entry(partition).or_default();
                records.remove_if(&key, |_| true);
                records.put(&key, record, since);
            }
            Entry::Remove(partition, key) => {
                self.partitions.entry(partition).or_default().remove_if(&key, |_| true);
            }
            Entry::Clear(partition) => {
                self.partitions.remove(&partition);
                self.pins.release(partition, u64::MAX);
            }
            Entry::Pin(partition, hash, pin) => self.pins.insert(partition, hash, pin),
            Entry::Ledger(key, ledger) => drop(self.ledgers.insert(key, ledger)),
            Entry::State(state) => self.state = Some(state),
            Entry::Trim(_) => {}
        }
    }
}
