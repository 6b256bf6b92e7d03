//! Pages of keys, in the order of partitions and keys.

use std::ops::Range;

use super::record::{Key, Record};
use super::stored::StoredRecord;
use crate::PartitionId;
use crate::membership::layout::Sizes;

/// About how many bytes a page has at most.
const FULL: usize = 1 << 20;

/// A page ends after the partition in which it has passed over this many records. So the peer can answer others in between.
const MAX_SCANNED_RECORDS: usize = 16_384;

/// A position among all keys: behind this key of a partition.
pub type KeyPosition = (PartitionId, Key);

/// What is to be listed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wanted {
    /// Where the page begins.
    pub after: KeyPosition,
    /// How its keys begin.
    pub prefix: Key,
    /// How many keys there may be at most.
    pub most: usize,
    /// Whether the values are wanted too. If not, they are empty.
    pub values: bool,
}

/// Some keys with their records, in order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Page {
    /// The keys; in the answer of an owner also those that were deleted.
    pub records: Vec<(Key, Record)>,
    /// Where the next page begins; none if there is no more.
    pub next: Option<KeyPosition>,
}

impl Wanted {
    /// The partitions that the page may come to.
    #[must_use]
    pub fn partitions(&self, sizes: Sizes) -> Range<PartitionId> {
        let tier = sizes.tier_of(&self.prefix);
        tier.start.max(self.after.0)..tier.end
    }

    /// The page that an owner has, of partitions in their order.
    pub fn find<'a, R>(&self, partitions: impl Iterator<Item = (PartitionId, R)>) -> Page
    where
        R: Iterator<Item = &'a StoredRecord>,
    {
        let (mut page, mut bytes) = (Page::default(), 0);
        let mut scanned = 0;
        for (partition, records) in partitions {
            if scanned >= MAX_SCANNED_RECORDS {
                return Page { next: Some((partition, Key::new())), ..page };
            }
            let is_behind = |key: &[u8]| (partition, key) > (self.after.0, &self.after.1[..]);
            let mut found: Vec<_> = records
                .inspect(|_| scanned += 1)
                .filter(|stored| stored.key().starts_with(&self.prefix) && is_behind(stored.key()))
                .collect();
            found.sort_by_key(|stored| stored.key());
            for (key, record) in found.into_iter().map(StoredRecord::entry) {
                if page.records.len() >= self.most || bytes >= FULL {
                    return page;
                }
                let record = record.listed(self.values);
                bytes += key.len() + record.size();
                page.records.push((key.clone(), record));
                page.next = Some((partition, key));
            }
        }
        Page { next: None, ..page }
    }
}
