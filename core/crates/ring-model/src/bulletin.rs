//! The announcements of one peer: a versioned map, of which every other peer has a replica.
//!
//! Guarantees: a replica is always the map as it was at some version, and its version only rises. So a withdrawal never overtakes its
//! announcement.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;

/// How many changes are kept for replicas that are behind. One that lacks more gets the whole map.
const LOG: usize = 1_024;

/// A name with its new value; none if it is withdrawn.
pub type Entry = (Bytes, Option<Bytes>);

/// Brings a replica to a version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Update {
    /// The version after it.
    pub version: u64,
    /// Whether the entries are the whole map. Otherwise they are the last changes, one for each version.
    pub is_complete: bool,
    /// The entries.
    pub entries: Vec<Entry>,
}

impl Update {
    /// About how many bytes it has.
    #[must_use]
    pub fn size(&self) -> usize {
        self.entries.iter().map(|(name, value)| weight(name, value.as_deref().unwrap_or_default())).sum()
    }
}

/// The bytes that an announcement counts as.
#[must_use]
pub const fn weight(name: &[u8], value: &[u8]) -> usize {
    16 + name.len() + value.len()
}

/// The map, or a replica of it.
#[derive(Clone, Debug, Default)]
pub struct Bulletin {
    version: u64,
    entries: BTreeMap<Bytes, Bytes>,
    bytes: usize,
    log: VecDeque<Entry>,
}

impl Bulletin {
    /// An empty map that replaces all earlier versions.
    #[must_use]
    pub fn at(version: u64) -> Self {
        Self { version, ..Self::default() }
    }

    /// How many changes it has had.
    #[must_use]
    pub const fn version(&self) -> u64 {
        self.version
    }

    /// The announcements, by name.
    #[must_use]
    pub const fn entries(&self) -> &BTreeMap<Bytes, Bytes> {
        &self.entries
    }

    /// The sum of their [weights](weight).
    #[must_use]
    pub const fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns whether the entry has changed anything.
    fn put(&mut self, (name, value): &Entry) -> bool {
        let old = match value {
            Some(value) => self.entries.insert(name.clone(), value.clone()),
            None => self.entries.remove(name),
        };
        let weigh = |value: &Option<Bytes>| value.as_ref().map_or(0, |value| weight(name, value));
        self.bytes = self.bytes + weigh(value) - weigh(&old);
        old != *value
    }

    /// Changes the map.
    pub fn set(&mut self, entry: Entry) {
        if self.put(&entry) {
            self.version += 1;
            self.log.push_back(entry);
            self.log.drain(..self.log.len().saturating_sub(LOG));
        }
    }

    /// The update for a replica that has this version.
    #[must_use]
    pub fn since(&self, version: u64) -> Update {
        let known =
            self.log.len().checked_sub(self.version.saturating_sub(version) as usize).filter(|_| version > 0);
        let entries = match known {
            Some(known) => self.log.range(known..).cloned().collect(),
            None => self.entries.iter().map(|(name, value)| (name.clone(), Some(value.clone()))).collect(),
        };
        Update { version: self.version, is_complete: known.is_none(), entries }
    }

    /// Updates a replica, and returns the changes. An update that is old, or that leaves out a change, does nothing.
    pub fn take(&mut self, Update { version, is_complete, mut entries }: Update) -> Vec<Entry> {
        let lacking = version.saturating_sub(self.version);
        if lacking == 0 || (!is_complete && lacking > entries.len() as u64) {
            return Vec::new();
        }
        if is_complete {
            let gone = self.entries.keys().map(|name| (name.clone(), None));
            entries = gone.chain(entries).collect::<BTreeMap<_, _>>().into_iter().collect();
        } else {
            entries.drain(..entries.len() - lacking as usize);
        }
        self.version = version;
        entries.retain(|entry| self.put(entry));
        entries
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_replica_is_a_version_of_the_map_in_whatever_order_updates_come(
            changes in prop::collection::vec((0..4_u8, prop::option::of(0..3_u8), 0..5_u64), 1..30),
            order in prop::collection::vec(any::<prop::sample::Index>(), 0..60),
        ) {
            let (mut map, mut replica) = (Bulletin::default(), Bulletin::default());
            let (mut updates, mut versions) = (Vec::new(), BTreeMap::from([(0, BTreeMap::new())]));
            for (name, value, behind) in changes {
                map.set((vec![name].into(), value.map(|value| vec![value].into())));
                versions.insert(map.version, map.entries.clone());
                updates.push(map.since(map.version.saturating_sub(behind)));
            }
            for index in order {
                let before = replica.version;
                replica.take(index.get(&updates).clone());
                prop_assert!(replica.version >= before);
                prop_assert_eq!(&replica.entries, &versions[&replica.version]);
            }
            replica.take(map.since(replica.version));
            prop_assert_eq!((replica.entries, replica.bytes), (map.entries, map.bytes));
        }
    }
}
