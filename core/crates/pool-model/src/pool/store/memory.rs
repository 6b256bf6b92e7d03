//! The store on which tests and repartitions run the machine of pools.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use ponos_model::hash::FixedMap;

use super::{Store, Table};
use crate::pool::WorkerId;
use crate::pool::keys::Key;
use crate::pool::wire::Wire;

/// A store in memory.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MemoryStore {
    /// In the order of [`Table`].
    pub tables: [FixedMap<Key, Bytes>; 4],
    /// The index.
    pub index: BTreeSet<Key>,
    /// The heartbeats.
    pub heartbeats: BTreeMap<WorkerId, u64>,
}

impl MemoryStore {
    pub(crate) const fn records(&self) -> &FixedMap<Key, Bytes> {
        &self.tables[Table::Records as usize]
    }

    pub(crate) fn record<T: Wire>(&self, key: &[u8]) -> Option<T> {
        T::decode(self.get(Table::Records, key)?)
    }

    pub(crate) fn put(&mut self, key: &[u8], value: Bytes) {
        self.set(Table::Records, key, Some(value));
    }
}

impl Store for MemoryStore {
    fn get(&self, table: Table, key: &[u8]) -> Option<Bytes> {
        self.tables[table as usize].get(key).cloned()
    }

    fn set(&mut self, table: Table, key: &[u8], value: Option<Bytes>) {
        let table = &mut self.tables[table as usize];
        match (value, table.get_mut(key)) {
            (Some(value), Some(stored)) => *stored = value,
            (Some(value), None) => drop(table.insert(key.to_vec(), value)),
            (None, _) => drop(table.remove(key)),
        }
    }

    fn clear(&mut self, table: Table) {
        self.tables[table as usize].clear();
    }

    fn insert(&mut self, entry: Key) {
        self.index.insert(entry);
    }

    fn remove(&mut self, entry: &[u8]) {
        self.index.remove(entry);
    }

    fn range(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Key> {
        let bounds = (std::ops::Bound::Included(from.max(prefix)), std::ops::Bound::Unbounded);
        let entries = self.index.range::<[u8], _>(bounds);
        entries.take_while(|entry| entry.starts_with(prefix)).take(limit).cloned().collect()
    }

    fn heartbeat(&self, worker: WorkerId) -> Option<u64> {
        self.heartbeats.get(&worker).copied()
    }

    fn set_heartbeat(&mut self, worker: WorkerId, beat: Option<u64>) {
        match beat {
            Some(beat) => self.heartbeats.insert(worker, beat),
            None => self.heartbeats.remove(&worker),
        };
    }
}
