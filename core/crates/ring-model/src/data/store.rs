//! What a peer holds of one partition, with sums by which two peers find out where they differ.
//!
//! Guarantees: a record is replaced by newer ones only, in whatever order they come; one with several values is put together with them.
//! Two partitions with equal sums hold the same records (unless two hashes of 64 bits collide).
//!
//! A write changes one of [`LEAVES`] sums, and costs two hashes. Sums and not XOR: there, what is in twice is not in at all.

use super::record::{Key, LINGER, Rank, Record};
use super::stamp::Stamp;
use super::stored::StoredRecord;
use super::table::Table;
use ponos_model::hash::{mix, stable};

/// How many parts a partition is compared by. Each has an equal range of hashes.
pub const LEAVES: usize = 64;

/// How many hashes belong to a part.
const SPAN: u64 = u64::MAX / LEAVES as u64 + 1;

/// The records of one partition.
#[derive(Clone, Debug)]
pub struct Partition {
    records: Table,
    leaves: [u64; LEAVES],
    /// When it was changed last, by the clock of its holder.
    changed: u64,
    /// About how many bytes of memory its records take.
    bytes: usize,
    /// No value expires before this time.
    expires: u64,
    /// A Bloom filter of the stores that it has had keys of.
    stores: u64,
}

/// About how many bytes a record takes beside its key and its values.
const OWN: usize = 128;

impl Default for Partition {
    fn default() -> Self {
        Self {
            records: Table::default(),
            leaves: [0; LEAVES],
            changed: 0,
            bytes: 0,
            expires: u64::MAX,
            stores: 0,
        }
    }
}

/// The part that a hash belongs to.
#[must_use]
pub const fn leaf(hash: u64) -> usize {
    (hash / SPAN) as usize
}

/// The bit of the store that a key or a prefix begins with; all bits if it names none. The name of a store ends at a byte below 2, and
/// the byte in front of it may be a tier.
fn store_bit(key: &[u8]) -> u64 {
    let end = key.iter().skip(1).position(|byte| *byte < 2);
    end.map_or(u64::MAX, |end| 1 << (stable(&key[..end + 2]) % u64::from(u64::BITS)))
}

fn term(hash: u64, (version, ballot): Rank) -> u64 {
    let of = |hash, stamp: Stamp, by| mix(hash ^ mix(stamp.number() ^ mix(by)));
    let written = of(hash ^ u64::from(version.change), version.stamp, version.by);
    ballot.map_or(written, |ballot| of(written ^ ballot.view, ballot.stamp, ballot.by))
}

impl Partition {
    /// About how many bytes of memory a record takes.
    #[must_use]
    pub fn size_of(stored: &StoredRecord) -> usize {
        OWN + stored.size()
    }

    /// The record of a key.
    #[must_use]
    pub fn get(&self, key: &Key) -> Option<Record> {
        self.records.get(stable(key), key).map(StoredRecord::record)
    }

    /// The rank of that record.
    #[must_use]
    pub fn rank_of(&self, key: &Key) -> Option<Rank> {
        self.records.get(stable(key), key).map(StoredRecord::rank)
    }

    /// Of a record and the one that is held for its key: the older one, if it has a ledger that the newer one does not come from.
    #[must_use]
    pub fn replaced<'a>(&'a self, key: &Key, record: &'a Record) -> Option<&'a Record> {
        let stored = self.records.get(stable(key), key)?;
        let (version, _) = stored.rank();
        if version.has_origin_of(record.version) || record.change_of(version).is_some() {
            None
        } else if version < record.version {
            stored.with_ledger()
        } else {
            record.ledger().map(|_| record)
        }
    }

    /// Takes in a record, unless it has one that is as new. Whether it did.
    pub fn put(&mut self, key: &Key, record: Record, now: u64) -> bool {
        let hash = stable(key);
        let stored = self.records.get(hash, key);
        let before = stored.map(StoredRecord::rank);
        let merged = stored.and_then(|stored| stored.merged(&record));
        let freed = stored.map_or(0, Self::size_of);
        let is_known = match &merged {
            Some(merged) => before == Some(merged.rank()),
            None => before >= Some(record.rank()),
        };
        if is_known {
            return false;
        }
        if before.is_none() {
            self.stores |= store_bit(key);
        }
        let record = merged.unwrap_or(record);
        let sum = &mut self.leaves[leaf(hash)];
        let old = before.map_or(0, |rank| term(hash, rank));
        *sum = sum.wrapping_sub(old).wrapping_add(term(hash, record.rank()));
        self.expires = self.expires.min(record.next_expiry().unwrap_or(u64::MAX));
        let stored = StoredRecord::new(key, record, now);
        self.bytes = self.bytes - freed + Self::size_of(&stored);
        self.records.insert(hash, stored);
        self.changed = now;
        true
    }

    /// The stored form of that record.
    #[must_use]
    pub fn stored(&self, key: &Key) -> Option<&StoredRecord> {
        self.records.get(stable(key), key)
    }

    /// Whether it may have a key that begins like this.
    #[must_use]
    pub fn may_have(&self, prefix: &[u8]) -> bool {
        self.stores & store_bit(prefix) != 0
    }

    /// The bytes of its keys and values.
    #[must_use]
    pub const fn payload_bytes(&self) -> usize {
        self.bytes - OWN * self.len()
    }

    /// When it was changed last.
    #[must_use]
    pub const fn changed(&self) -> u64 {
        self.changed
    }

    /// The sums of its parts.
    #[must_use]
    pub const fn leaves(&self) -> &[u64; LEAVES] {
        &self.leaves
    }

    /// One sum of all.
    #[must_use]
    pub fn root(&self) -> u64 {
        self.leaves.iter().fold(0, |root, leaf| mix(root ^ leaf))
    }

    /// All records of one part whose hashes are not before `from`, with their hashes.
    pub fn list(&self, part: usize, from: u64) -> impl Iterator<Item = (u64, &StoredRecord)> {
        let first = part as u64 * SPAN;
        self.records.between(from.max(first), first + (SPAN - 1))
    }

    /// All records, in an order that is the same on all peers.
    pub fn iter(&self) -> impl Iterator<Item = &StoredRecord> {
        self.records.iter()
    }

    /// How many records there are, those of deleted keys included.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.records.len()
    }

    /// About how many bytes of memory they take.
    #[must_use]
    pub const fn bytes(&self) -> usize {
        self.bytes
    }

    /// Whether there is none.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.records.is_empty()
    }

    /// Forgets all that is here since before `time`. Each write renews a record with several values: of these it forgets those that were
    /// `written` before that moment. A key keeps the values from its `oldest_pinned` write on.
    pub fn drop_old(
        &mut self,
        (time, written): (u64, Stamp),
        oldest_pinned: impl Fn(&[u8]) -> Option<Stamp>,
    ) {
        let (mut rests, changed) = (Vec::new(), self.changed);
        self.retain(|stored| {
            let written = match oldest_pinned(stored.key()) {
                Some(pinned) => pinned.min(written),
                None if stored.since() < time => return false,
                None => written,
            };
            let Some(rest) = stored.siblings_since(written) else { return true };
            rests.push((Key::copy_from_slice(stored.key()), rest, stored.since()));
            false
        });
        for (key, record, since) in rests {
            self.put(&key, record, since);
        }
        self.changed = changed;
    }

    /// Whether a value may have expired that is still stored.
    #[must_use]
    pub const fn has_expired(&self, now: Stamp) -> bool {
        self.expires <= now.ms()
    }

    /// Frees the values that have expired. The record of a single value stays as that of a deleted key, with the same rank: so no sum
    /// changes. One of several values counts as replaced. Of a key that `is_transient`, nothing stays once it has lapsed.
    pub fn drop_expired(&mut self, now: Stamp, is_transient: impl Fn(&[u8]) -> bool) {
        self.expires = u64::MAX;
        let mut has_lapsed = false;
        let (mut rests, changed) = (Vec::new(), self.changed);
        for stored in self.records.iter_mut() {
            if is_transient(stored.key())
                && let Some(since) = stored.gone_since(now)
            {
                if stored.has_lapsed(now) {
                    has_lapsed = true;
                } else {
                    self.expires = self.expires.min(since + LINGER);
                }
                continue;
            }
            let Some(end) = stored.expires() else { continue };
            if end > now.ms() {
                self.expires = self.expires.min(end);
                continue;
            }
            let record = stored.record();
            if let Some(siblings) = record.siblings() {
                rests.push((
                    Key::copy_from_slice(stored.key()),
                    siblings.without_expired(now),
                    stored.since(),
                ));
                continue;
            }
            let rest = StoredRecord::new(stored.key(), Record { value: None, ..record }, stored.since());
            self.bytes -= Self::size_of(stored) - Self::size_of(&rest);
            *stored = rest;
        }
        for (key, siblings, since) in rests {
            self.put(&key, Record::beside(siblings), since);
        }
        if has_lapsed {
            self.retain(|stored| !(is_transient(stored.key()) && stored.has_lapsed(now)));
        }
        self.changed = changed;
    }

    /// Forgets the record of a key if it `is_spent`.
    pub fn remove_if(&mut self, key: &Key, is_spent: impl Fn(&StoredRecord) -> bool) {
        let hash = stable(key);
        if self.records.get(hash, key).is_some_and(is_spent)
            && let Some(stored) = self.records.remove(hash, key)
        {
            let sum = &mut self.leaves[leaf(hash)];
            *sum = sum.wrapping_sub(term(hash, stored.rank()));
            self.bytes -= Self::size_of(&stored);
        }
    }

    /// Forgets the records that do not stay.
    pub fn retain(&mut self, mut stays: impl FnMut(&StoredRecord) -> bool) {
        let (leaves, bytes) = (&mut self.leaves, &mut self.bytes);
        self.records.retain(|hash, stored| {
            let stays = stays(stored);
            if !stays {
                let sum = &mut leaves[leaf(hash)];
                *sum = sum.wrapping_sub(term(hash, stored.rank()));
                *bytes -= Self::size_of(stored);
            }
            stays
        });
    }

    /// Forgets keys without a value that have none since before `old`, and that are here since before `known`: by then all
    /// others that matter must have known of it. Returns how many.
    pub fn collect(&mut self, now: Stamp, old: u64, known: u64) -> usize {
        let before = self.records.len();
        self.retain(|stored| {
            let is_old = stored.gone_since(now).is_some_and(|since| since < old);
            !is_old || stored.since() >= known
        });
        before - self.records.len()
    }
}

#[cfg(test)]
#[path = "store_tests.rs"]
mod tests;
