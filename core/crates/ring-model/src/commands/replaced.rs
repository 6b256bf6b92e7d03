//! The [ledgers](super::ledger) of records that plain writes have replaced.
//!
//! A plain write does not read its key, so its record has no ledger. But a stalled runner may still have an attempt of a call that
//! has returned. So each owner keeps the old ledger until no peer may run its calls, and shows it to those that claim the key.
//!
//! Guarantees: a majority of the owners has the record of each call that has returned, or its ledger here.
//! Relies on: the key stays with these owners meanwhile. These ledgers do not move with it.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::ledger::Ledger;
use crate::data::record::{Key, Record};

/// How many bytes they may take. Beyond that, those that end first are dropped.
const BYTES: usize = 32 << 20;

/// About how many bytes an entry takes beside its key and its ledger.
const OWN: usize = 160;

/// The replaced ledgers of one owner.
#[derive(Clone, Debug, Default)]
pub struct Replaced {
    /// Each encoded, with the time of the ring at which it ends.
    ledgers: BTreeMap<Key, (u64, Bytes)>,
    ends: BTreeSet<(u64, Key)>,
    bytes: usize,
}

impl Replaced {
    /// Keeps the ledger of a record that is replaced, or that comes after a newer one. `now` is the time of the ring.
    pub fn add(&mut self, key: &Key, record: &Record, now: u64) {
        let mut ledger = Ledger::of(Some(record));
        if ledger.until() < now {
            return;
        }
        if let Some(earlier) = self.remove(key) {
            ledger.merge(&earlier);
        }
        // The key may be a slice of a whole frame.
        let key = Key::copy_from_slice(key);
        let (end, encoded) = (ledger.until(), ledger.write(now));
        self.bytes += OWN + key.len() + encoded.len();
        self.ends.insert((end, key.clone()));
        self.ledgers.insert(key, (end, encoded));
        self.forget(now);
    }

    /// The encoded ledger of a key.
    #[must_use]
    pub fn get(&self, key: &Key) -> Option<&Bytes> {
        self.ledgers.get(key).map(|(_, ledger)| ledger)
    }

    /// All encoded ledgers.
    pub fn iter(&self) -> impl Iterator<Item = (&Key, &Bytes)> {
        self.ledgers.iter().map(|(key, (_, ledger))| (key, ledger))
    }

    /// The record of a key, with the replaced ledger added to its own.
    #[must_use]
    pub fn added_to(&self, key: &Key, record: Record) -> Record {
        let Some((_, replaced)) = self.ledgers.get(key) else { return record };
        let mut ledger = Ledger::of(Some(&record));
        ledger.merge(replaced);
        record.with_ledger(ledger.write(0))
    }

    /// Drops the ledgers that have ended, and those that there is no capacity for.
    pub fn forget(&mut self, now: u64) {
        while let Some((end, key)) = self.ends.first()
            && (*end < now || self.bytes > BYTES)
        {
            self.remove(&key.clone());
        }
    }

    fn remove(&mut self, key: &Key) -> Option<Bytes> {
        let (key, (end, encoded)) = self.ledgers.remove_entry(key)?;
        self.bytes -= OWN + key.len() + encoded.len();
        self.ends.remove(&(end, key));
        Some(encoded)
    }
}

#[cfg(test)]
mod tests {
    use super::super::stateful::Apply;
    use super::*;
    use crate::data::stamp::Version;

    const KEY: Key = Key::from_static(b"key");

    fn plain() -> Record {
        Record::plain(Version::default(), None, None)
    }

    fn with_result(caller: u64, until: u64, result: Bytes) -> Record {
        let mut ledger = Ledger::default();
        ledger.add(caller, &Apply { until, ..Apply::default() }, Ok(result));
        plain().with_ledger(ledger.write(0))
    }

    fn callers(replaced: &Replaced, key: &Key) -> Vec<u64> {
        let ledger = Ledger::of(Some(&replaced.added_to(key, plain())));
        (0..3).filter(|caller| ledger.includes(*caller, 0)).collect()
    }

    #[test]
    fn the_ledgers_of_a_key_stay_until_no_peer_may_run_their_calls() {
        let mut replaced = Replaced::default();
        replaced.add(&KEY, &with_result(0, 9, Bytes::new()), 10);
        replaced.add(&KEY, &with_result(1, 70, Bytes::new()), 10);
        replaced.add(&KEY, &with_result(2, 50, Bytes::new()), 10);
        replaced.forget(70);
        assert_eq!(callers(&replaced, &KEY), [1, 2]);
        replaced.forget(71);
        assert!(replaced.ledgers.is_empty() && replaced.ends.is_empty() && replaced.bytes == 0);
    }

    #[test]
    fn the_ledger_that_ends_first_makes_capacity() {
        let (mut replaced, half) = (Replaced::default(), Bytes::from(vec![0; BYTES / 2]));
        replaced.add(&"late".into(), &with_result(1, 70, half.clone()), 10);
        replaced.add(&"early".into(), &with_result(2, 50, half), 10);
        assert_eq!(callers(&replaced, &"late".into()), [1]);
        assert!(callers(&replaced, &"early".into()).is_empty());
    }
}
