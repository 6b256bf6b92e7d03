//! The writes that the cache has and the server may still lack.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use bytes::Bytes;
use ponos_store::machine::catalog;
use ponos_store::rows::{Buffer, Key, Table};

use crate::cache::{Before, Cache};
use crate::server::{Commit, Need, Part};

struct Change {
    before: Before,
    value: Option<Bytes>,
}

/// The size of some work.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Load {
    pub(crate) rows: usize,
    pub(crate) bytes: usize,
}

impl Load {
    /// A row costs the server about as much as this many bytes.
    const BYTES_PER_ROW: usize = 256;

    /// Both in one number.
    pub(crate) const fn in_rows(self) -> usize {
        self.rows + self.bytes / Self::BYTES_PER_ROW
    }
}

impl std::ops::AddAssign for Load {
    fn add_assign(&mut self, other: Self) {
        self.rows += other.rows;
        self.bytes += other.bytes;
    }
}

/// The writes of one commit.
#[derive(Default)]
pub(crate) struct Changes(BTreeMap<Table, BTreeMap<Key, Change>>);

impl Changes {
    /// Makes writes in the cache, and notes them.
    pub(crate) fn write(&mut self, writes: &Buffer, cache: &mut Cache) -> Load {
        let mut load = Load::default();
        let mut dropped = Vec::new();
        for (table, key, value) in writes.writes() {
            if value.is_none() {
                dropped.extend(catalog::tables_dropped_with(table, key, || {
                    cache.get(table, key).ok().flatten()
                }));
            }
            // A value may be a slice of a whole batch, which it must not keep in memory.
            let value = value.map(|value| Bytes::copy_from_slice(value));
            let before = cache.set(table, key, value.clone());
            if before.is(value.as_ref()) {
                continue;
            }
            load += Load { rows: 1, bytes: value.as_ref().map_or(0, Bytes::len) };
            match self.0.entry(table).or_default().entry(Key::from_slice(key)) {
                Entry::Occupied(change) => change.into_mut().value = value,
                Entry::Vacant(place) => _ = place.insert(Change { before, value }),
            }
        }
        dropped.into_iter().for_each(|table| cache.forget_if_empty(table));
        load
    }

    /// Brings fetched rows up to these writes. It does no harm if the server had them already.
    pub(crate) fn patch(&self, need: &Need, part: &mut Part) {
        let end = part.cut.as_ref().unwrap_or(&need.end).max(&need.from);
        let Some(changes) = self.0.get(&need.table) else { return };
        part.rows.retain(|(key, _)| !changes.contains_key(key));
        for (key, change) in changes.range::<Key, _>(&need.from..end) {
            part.rows.extend(change.value.clone().map(|value| (key.clone(), value)));
        }
    }

    /// Adds them to a commit.
    pub(crate) fn add_to(&self, commit: &mut Commit) {
        for (table, changes) in &self.0 {
            for (key, change) in changes.iter().filter(|(_, change)| !change.before.is(change.value.as_ref()))
            {
                if !change.before.is(None) {
                    commit.deleted.push((*table, Key::from_slice(key)));
                }
                commit
                    .inserted
                    .extend(change.value.clone().map(|value| (*table, Key::from_slice(key), value)));
            }
        }
    }
}
