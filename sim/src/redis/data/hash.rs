//! Hashes: fields in the order in which they came, as a small one has them at the server.

use bytes::Bytes;
use foldhash::fast::FixedState;
use indexmap::IndexMap;
use ponos::model::hash;

/// The fields of a key with their values.
#[derive(Clone, Debug, Default)]
pub(crate) struct Hash {
    fields: IndexMap<Bytes, Bytes, FixedState>,
}

impl Hash {
    pub(crate) fn get(&self, field: &[u8]) -> Option<&Bytes> {
        self.fields.get(field)
    }

    /// Whether the field is new.
    pub(crate) fn set(&mut self, field: Bytes, value: Bytes) -> bool {
        self.fields.insert(field, value).is_none()
    }

    pub(crate) fn remove(&mut self, field: &[u8]) -> bool {
        self.fields.shift_remove(field).is_some()
    }

    pub(crate) fn len(&self) -> usize {
        self.fields.len()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&Bytes, &Bytes)> {
        self.fields.iter()
    }
}

/// About `count` names behind a cursor, and the cursor to go on with: 0 at the end. Names are visited by their hashes, so one
/// that is there all the time is seen. Each `life` of a server has its own hashes, so the cursor of another gives wrong pages.
pub(crate) fn scan<'a>(
    names: impl Iterator<Item = &'a Bytes>,
    life: u64,
    cursor: u64,
    count: usize,
) -> (u64, Vec<&'a Bytes>) {
    let mut left: Vec<_> = names.map(|name| (hash::mix(hash::stable(name) ^ life) >> 16, name)).collect();
    left.retain(|(at, _)| *at >= cursor);
    left.sort_unstable();
    let last = left.get(count.saturating_sub(1)).map(|(at, _)| *at);
    let end = last.map_or(left.len(), |last| left.partition_point(|(at, _)| *at <= last));
    let next = if end == left.len() { 0 } else { last.map_or(0, |last| last + 1) };
    (next, left[..end].iter().map(|(_, name)| *name).collect())
}
