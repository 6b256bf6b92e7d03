//! Pins: the sloppy writes of multistores that the owners may still lack.
//!
//! A peer drops other records that it cannot deliver in time, because they could bring back a deleted key. A
//! sloppy write of a multistore must survive a split of any length, so a pin exempts it from that.

use std::collections::BTreeMap;

use ponos_model::hash::stable;

use super::stamp::Stamp;
use crate::PartitionId;

/// The pins of a peer, by partition and by the hash of the key.
#[derive(Clone, Debug, Default)]
pub struct Pins(BTreeMap<(PartitionId, u64), Pin>);

/// The pin of one key.
#[derive(Clone, Copy, Debug)]
pub struct Pin {
    /// The oldest write that it keeps.
    pub oldest_write: Stamp,
    /// When the last write came, by the clock of this peer.
    pub renewed: u64,
}

impl Pins {
    /// Pins the values of a key that were `written` at this time or later.
    pub fn add(&mut self, partition: PartitionId, key: &[u8], written: Stamp, now: u64) -> Pin {
        let pin =
            self.0.entry((partition, stable(key))).or_insert(Pin { oldest_write: written, renewed: now });
        pin.oldest_write = pin.oldest_write.min(written);
        pin.renewed = now;
        *pin
    }

    /// Replaces the pin of the key with this hash.
    pub fn insert(&mut self, partition: PartitionId, hash: u64, pin: Pin) {
        self.0.insert((partition, hash), pin);
    }

    /// The pins of a partition, with the hashes of their keys.
    pub fn of(&self, partition: PartitionId) -> impl Iterator<Item = (u64, Pin)> {
        self.0.range((partition, u64::MIN)..=(partition, u64::MAX)).map(|((_, hash), pin)| (*hash, *pin))
    }

    /// The time of a key's oldest pinned write.
    #[must_use]
    pub fn oldest_write(&self, partition: PartitionId, key: &[u8]) -> Option<Stamp> {
        self.0.get(&(partition, stable(key))).map(|pin| pin.oldest_write)
    }

    /// Whether no key is pinned.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Releases the keys of a partition whose last write came `before` this time.
    pub fn release(&mut self, partition: PartitionId, before: u64) {
        let keys = (partition, u64::MIN)..=(partition, u64::MAX);
        self.0.extract_if(keys, |_, pin| pin.renewed < before).for_each(drop);
    }
}
