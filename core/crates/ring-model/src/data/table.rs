//! What a partition holds, in the order of the hashes of its keys: so any part of it is found without going through the rest.

use std::collections::BTreeMap;

use smallvec::SmallVec;

use super::stored::StoredRecord;

/// Records by their keys.
#[derive(Clone, Debug, Default)]
pub struct Table {
    /// By hash, and then by key: two keys may have the same hash.
    records: BTreeMap<u64, SmallVec<[StoredRecord; 1]>>,
    len: usize,
}

impl Table {
    /// The record of a key with this hash.
    #[must_use]
    pub fn get(&self, hash: u64, key: &[u8]) -> Option<&StoredRecord> {
        self.records.get(&hash)?.iter().find(|stored| stored.key() == key)
    }

    /// Replaces the record of a key with this hash.
    pub fn insert(&mut self, hash: u64, stored: StoredRecord) {
        let same_hash = self.records.entry(hash).or_default();
        match same_hash.binary_search_by(|other| other.key().cmp(stored.key())) {
            Ok(at) => same_hash[at] = stored,
            Err(at) => {
                same_hash.insert(at, stored);
                self.len += 1;
            }
        }
    }

    /// Removes the record of a key with this hash.
    pub fn remove(&mut self, hash: u64, key: &[u8]) -> Option<StoredRecord> {
        let same_hash = self.records.get_mut(&hash)?;
        let removed = same_hash.remove(same_hash.iter().position(|stored| stored.key() == key)?);
        if same_hash.is_empty() {
            self.records.remove(&hash);
        }
        self.len -= 1;
        Some(removed)
    }

    /// All records.
    pub fn iter(&self) -> impl Iterator<Item = &StoredRecord> {
        self.records.values().flatten()
    }

    /// All records, to be replaced by others with the same keys.
    pub fn iter_mut(&mut self) -> impl Iterator<Item = &mut StoredRecord> {
        self.records.values_mut().flatten()
    }

    /// Those whose keys have a hash from the first to the last one, with that hash.
    pub fn between(&self, first: u64, last: u64) -> impl Iterator<Item = (u64, &StoredRecord)> {
        let hashes = self.records.range(first..).take_while(move |(hash, _)| **hash <= last);
        hashes.flat_map(|(hash, same_hash)| same_hash.iter().map(|stored| (*hash, stored)))
    }

    /// How many there are.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.len
    }

    /// Whether there is none.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Forgets those that do not `stay`, which is told the hash.
    pub fn retain(&mut self, mut stays: impl FnMut(u64, &StoredRecord) -> bool) {
        self.len = 0;
        self.records.retain(|hash, same_hash| {
            same_hash.retain(|stored| stays(*hash, stored));
            self.len += same_hash.len();
            !same_hash.is_empty()
        });
    }
}

#[cfg(test)]
mod tests {
    use super::super::record::Record;
    use super::super::stamp::Version;
    use super::*;

    #[test]
    fn keys_with_the_same_hash_stay_apart() {
        let mut table = Table::default();
        for (key, since) in [(b"b", 1), (b"a", 2), (b"b", 3)] {
            table.insert(7, StoredRecord::new(key, Record::plain(Version::default(), None, None), since));
        }
        assert_eq!((table.len(), table.iter().map(StoredRecord::since).collect()), (2, vec![2, 3]));
        table.retain(|_, stored| stored.key() == b"b");
        assert_eq!(
            (table.len(), table.get(7, b"a"), table.get(7, b"b").map(StoredRecord::since)),
            (1, None, Some(3))
        );
    }
}
