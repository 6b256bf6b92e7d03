//! The data model of a store: numbered tables of rows, sorted by the bytes of their keys. An index is a table with empty values.

use std::collections::BTreeMap;
use std::ops::Bound;

use bytes::Bytes;
use ponos_model::error::Result;
use ponos_model::hash::FixedMap;
use ponos_pool_model::pool::store::TASKS_PER_SYNC;
use smallvec::SmallVec;

/// The number of a table. A table without rows does not exist, so none has to be created.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Table(pub u64);

/// The key of a row. Most are short enough to need no allocation.
pub type Key = SmallVec<[u8; 32]>;

/// Some keys of a table, and the order in which they are read.
#[derive(Clone, Copy, Debug, Default)]
pub struct Range<'a> {
    /// The lowest key.
    pub from: &'a [u8],
    /// The first key that is too high.
    pub end: Option<&'a [u8]>,
    /// Whether the highest key comes first.
    pub is_reversed: bool,
    /// About how many rows the reader wants, or 0 if that is not known. A backend with round trips fetches this many at first.
    pub expected: usize,
}

/// The end of a range that has none. Keys have numbers, text or a hash in front, so none begins like this.
pub const NO_END: &[u8] = &[u8::MAX; 32];

/// The first key that is behind all keys with a prefix.
#[must_use]
pub fn end_of_prefix(prefix: &[u8]) -> Key {
    let Some(last) = prefix.iter().rposition(|byte| *byte < u8::MAX) else { return NO_END.into() };
    let mut end = Key::from_slice(&prefix[..=last]);
    end[last] += 1;
    end
}

impl<'a> Range<'a> {
    /// All keys from this one on.
    #[must_use]
    pub const fn since(from: &'a [u8]) -> Self {
        Self { from, end: None, is_reversed: false, expected: 0 }
    }

    /// The keys from `from` to before `end`.
    #[must_use]
    pub fn between(from: &'a [u8], end: &'a [u8]) -> Self {
        Self { from, end: Some(end.max(from)), is_reversed: false, expected: 0 }
    }

    /// The same for a reader that wants about this many rows.
    #[must_use]
    pub const fn expecting(self, rows: usize) -> Self {
        Self { expected: rows, ..self }
    }

    /// Whether one key is read before another.
    pub(crate) fn precedes(&self, one: &[u8], other: &[u8]) -> bool {
        if self.is_reversed { one > other } else { one < other }
    }
}

/// Gets the key and the value of a row, and returns whether it wants the next one.
pub type Visitor<'a> = &'a mut dyn FnMut(&[u8], &Bytes) -> bool;

/// The rows of a store at one moment. A backend that has not loaded a row answers with an error, never with "absent".
pub trait Snapshot {
    /// Reads a value.
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>>;

    /// Reads rows in order, until the visitor has enough.
    fn scan(&self, table: Table, range: Range<'_>, visit: Visitor<'_>) -> Result<()>;

    /// Counts rows.
    fn count(&self, table: Table, range: Range<'_>) -> Result<usize> {
        let mut count = 0;
        self.scan(table, range, &mut |_, _| {
            count += 1;
            true
        })?;
        Ok(count)
    }

    /// The most tasks that a worker may claim in one command on it: see [`Backend::tasks_per_sync`](crate::backend::Backend::tasks_per_sync).
    fn tasks_per_sync(&self) -> usize {
        TASKS_PER_SYNC
    }
}

/// A written value, or `None` for a deletion.
pub(crate) type Slot = Option<Bytes>;

/// Rows in memory: the writes that a backend has yet to commit, or a whole store.
#[derive(Debug, Default)]
pub struct Buffer {
    tables: FixedMap<Table, BTreeMap<Key, Slot>>,
    /// The values that the writes of the running command have replaced. It is here to keep its memory between commands.
    pub(crate) undo: Vec<(Table, Key, Option<Slot>)>,
}

impl Buffer {
    /// Whether it has no row and no deletion.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.tables.is_empty()
    }

    /// Its rows, and its deletions with `None` as their value.
    pub fn writes(&self) -> impl Iterator<Item = (Table, &[u8], Option<&Bytes>)> {
        self.tables
            .iter()
            .flat_map(|(table, rows)| rows.iter().map(|(key, slot)| (*table, &key[..], slot.as_ref())))
    }

    pub(crate) fn has(&self, table: Table) -> bool {
        self.tables.contains_key(&table)
    }

    pub(crate) fn slot(&self, table: Table, key: &[u8]) -> Option<&Slot> {
        self.tables.get(&table)?.get(key)
    }

    /// Writes a slot, or forgets it. Returns the one before.
    pub(crate) fn replace(&mut self, table: Table, key: &[u8], slot: Option<Slot>) -> Option<Slot> {
        if let Some(slot) = slot {
            return self.tables.entry(table).or_default().insert(Key::from_slice(key), slot);
        }
        let rows = self.tables.get_mut(&table)?;
        let before = rows.remove(key);
        if rows.is_empty() {
            self.tables.remove(&table);
        }
        before
    }

    pub(crate) fn slots(&self, table: Table, range: Range<'_>) -> impl Iterator<Item = (&[u8], &Slot)> {
        let bounds = (Bound::Included(range.from), range.end.map_or(Bound::Unbounded, Bound::Excluded));
        let mut rows = self.tables.get(&table).map(|rows| rows.range::<[u8], _>(bounds)).unwrap_or_default();
        let is_reversed = range.is_reversed;
        std::iter::from_fn(move || if is_reversed { rows.next_back() } else { rows.next() })
            .map(|(key, slot)| (&key[..], slot))
    }
}

impl Snapshot for Buffer {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>> {
        Ok(self.slot(table, key).cloned().flatten())
    }

    fn scan(&self, table: Table, range: Range<'_>, visit: Visitor<'_>) -> Result<()> {
        self.slots(table, range).all(|(key, slot)| slot.as_ref().is_none_or(|value| visit(key, value)));
        Ok(())
    }
}
