//! Transient keys: those that leave no tombstone when they expire.
//!
//! A tombstone covers older values that a late owner may still have. A transient key needs none.
//! Relies on: only commands write it, and none shortens its life. So when a record has expired, all older ones have too.
//!
//! A late owner may also have a later record that all others have dropped. To stay newer than that, the changes of such a key
//! begin a new series of versions after each [`LINGER`](crate::data::record::LINGER).

use bytes::Bytes;

use super::super::PartitionId;
use super::super::message::TRANSIENT_KEYS;
use super::Peer;
use crate::data::record::{Key, Record};
use crate::data::stamp::{Stamp, Version};

/// The keys that the program has declared transient.
#[derive(Clone, Debug, Default)]
pub(super) struct Transient {
    prefixes: Vec<Bytes>,
    /// Whether all members know such keys. An older one would create a key with a version that the tombstone of another covers.
    is_agreed: bool,
}

impl Transient {
    pub(super) fn has(&self, key: &[u8]) -> bool {
        self.prefixes.iter().any(|prefix| key.starts_with(prefix))
    }

    /// Whether this key goes without a tombstone.
    pub(super) fn drops(&self, key: &[u8]) -> bool {
        self.is_agreed && self.has(key)
    }
}

impl Peer {
    /// How the transient keys begin.
    #[must_use]
    pub fn transient_prefixes(&self) -> &[Bytes] {
        &self.transient.prefixes
    }

    pub(super) fn add_transient(&mut self, prefix: Bytes) {
        if !self.transient.prefixes.contains(&prefix) {
            self.transient.prefixes.push(prefix);
        }
    }

    pub(super) fn review_transient(&mut self) {
        self.transient.is_agreed = !self.transient.prefixes.is_empty() && self.protocol() >= TRANSIENT_KEYS;
    }

    /// Whether a record counts as absent. A message carries the clock of its sender, so its receiver agrees from then on.
    pub(super) fn has_lapsed(&self, key: &Key, record: &Record) -> bool {
        self.transient.drops(key) && record.has_lapsed(self.clock.now(self.now.time))
    }

    /// Removes the record of a key if it has lapsed, and no sweep has removed it yet.
    pub(super) fn drop_lapsed(&mut self, partition: PartitionId, key: &Key) {
        let now = self.clock.now(self.now.time);
        if self.transient.drops(key)
            && let Some(records) = self.partitions.get_mut(&partition)
        {
            records.remove_if(key, |records| records.has_lapsed(now));
        }
    }

    /// The version of a key that a change creates at this time. It is older than all plain writes under way. A transient key has no such
    /// writes, and its version has to be newer than a record that some owner has not dropped yet.
    pub(super) fn first_version(&self, key: &Key, now: Stamp) -> Version {
        if self.transient.has(key) {
            return Version { stamp: now, by: self.me.id, change: 1 };
        }
        Version { stamp: now.minus(self.rules.max_delay()), by: self.me.id, change: Version::CREATED }
    }
}
