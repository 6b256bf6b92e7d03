//! Stores of a ring whose keys can have several values.

use std::time::Duration;

use ponos::border::quoted;
use ponos::ring::Version;
use ponos::{Error, Result};

use super::ring::level_of;
use super::{Consistency, Kept, ReadOptions, StoreEntry};
use crate::args::{Needed, Sum, Value};

/// How a key with several values is written.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "EditOption")]
pub struct EditOptions {
    /// How many peers have to have it. Default: as the store says.
    pub answers: Option<usize>,
    /// How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`.
    pub level: Option<Consistency>,
    /// Other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for a while.
    pub stand_in: bool,
    /// How long it may take. Default: the "timeout" of the ring, 5 s.
    pub timeout: Option<Duration>,
}

/// Which values of a key a write replaces.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "ReplaceOption")]
pub struct ReplaceOptions {
    /// The versions of the values that you have seen: exactly these are replaced. Default: all that the key has now, which costs a read.
    #[cfg_attr(apigen, items = "versions")]
    pub seen: Needed<Vec<String>>,
    /// As for every write.
    pub edit: EditOptions,
}

/// Options for setting a key that can have several values.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "ValueOption")]
pub struct ValueOptions {
    /// The time to live. Default: for ever.
    pub ttl: Option<Duration>,
    /// Which values it replaces.
    pub replace: ReplaceOptions,
}

impl EditOptions {
    fn core(self) -> Result<ponos::ring::EditOptions> {
        let mut options = ponos::ring::EditOptions::default();
        (options.answers, options.stand_in) = (level_of(self.answers, self.level)?, self.stand_in);
        options.timeout = self.timeout;
        Ok(options)
    }
}

impl ReplaceOptions {
    fn core(self) -> Result<ponos::ring::EditOptions> {
        let version = |text: String| {
            text.parse::<Version>().map_err(|_| {
                Error::invalid(format!(
                    "seen must have versions that a store has returned, not {}",
                    quoted(&text)
                ))
            })
        };
        let mut options = self.edit.core()?;
        options.seen =
            self.seen.map(|seen| seen.into_iter().map(version).collect::<Result<_>>()).transpose()?;
        Ok(options)
    }
}

/// Keys with several values, which the peers of a ring keep together.
///
/// A write replaces the values that it has seen. If two programs write a key at the same time, the key keeps both values until a program
/// replaces them with one. In other stores, one of the two writes would win. A key can also be a set: `add` and `remove` change one value,
/// whatever others do meanwhile.
///
/// No write needs the others to agree. So with `answers` of 1, both sides of a split network take writes, and nothing of them is lost when
/// it heals.
#[doc(alias = "multistore")]
pub struct Multistore(pub ponos::ring::Multistore);

impl Multistore {
    /// Returns the values of a key, each once; none if it is absent.
    ///
    /// *Errors*: `Invalid` for a bad key (empty, over 64 KiB); `Quorum` if not enough peers answer in time; `Closed`. *Consistency*: shows
    /// every write that had returned. *Cost*: one round trip to the peers that keep the key.
    pub async fn get(self, key: String, options: ReadOptions) -> Result<Vec<Value>> {
        self.0.get_with(&key, options.core()?).await
    }

    /// Returns the values of a key with their versions. If several programs have written one value, it is there several times.
    ///
    /// *Errors*: as `get`. *Consistency*: as `get`. *Cost*: as `get`.
    pub async fn entries(self, key: String, options: ReadOptions) -> Result<Vec<StoreEntry>> {
        let found = self.0.entries(&key, options.core()?).await?;
        Ok(found.into_iter().map(|sibling| StoreEntry::beside(key.clone(), sibling)).collect())
    }

    /// Returns the sum of a counter; 0 if the key is absent.
    ///
    /// *Errors*: as `get`; `Invalid` if a value of the key is no whole number. *Consistency*: as `get`. *Cost*: as `get`.
    pub async fn count(self, key: String, options: ReadOptions) -> Result<i64> {
        self.0.count_with(&key, options.core()?).await
    }

    /// Returns the values of up to 1,000 keys, with their versions: those of the keys that follow `after` in the ring's order, or of the first ones if
    /// it is "". Give the last key of a page to get the next one. An empty page is the end.
    ///
    /// *Errors*: `Quorum` if not enough peers answer in time; `Closed`. *Consistency*: all values of a key are in one page. A key that is there
    /// all the time is listed. If it is written meanwhile, it may be shown as it was before or after. *Cost*: one round trip to all peers.
    #[cfg_attr(apigen, basis_of = "pages")]
    pub async fn page(self, after: String) -> Result<Vec<StoreEntry>> {
        let page = self.0.page(&after).await?.into_iter();
        let all = page.flat_map(|(key, siblings)| {
            siblings.into_iter().map(move |sibling| StoreEntry::beside(key.clone(), sibling))
        });
        Ok(all.collect())
    }
}

/// # Writes
impl Multistore {
    /// Sets a key: this value takes the place of those that you have `seen`, by default of all that the key has now.
    ///
    /// *Errors*: `Invalid` for a bad key or a value over "max_value"; `Limited` if the key has 1,000 values, or 64 MiB of them, and would get
    /// one more, or if a peer that keeps it has reached its "max_memory"; `Quorum` if not enough peers answer in time: the write may still be
    /// applied then; `Closed`. *Consistency*: a value that somebody else writes at the same time stays beside this one. *Cost*: one round trip
    /// to the peers that keep the key with `seen`, two without.
    pub async fn set(self, key: String, value: Value, options: ValueOptions) -> Result<Kept> {
        let mut given = options.replace.core()?;
        given.ttl = options.ttl;
        self.0.set_with(&key, value, given).await.map(Into::into)
    }

    /// Removes the values that you have `seen`, by default all that the key has now.
    ///
    /// *Errors*: as `set`. *Consistency*: as `set`. *Cost*: as `set`.
    pub async fn delete(self, key: String, options: ReplaceOptions) -> Result<Kept> {
        self.0.delete_with(&key, options.core()?).await.map(Into::into)
    }

    /// Adds a value to those of a key, unless it is among them.
    ///
    /// *Errors*: as `set`. *Consistency*: if somebody removes the same value at the same time, it stays. *Cost*: two round trips to the peers that keep the key.
    pub async fn add(self, key: String, value: Value, options: EditOptions) -> Result<Kept> {
        self.0.add_with(&key, value, options.core()?).await.map(Into::into)
    }

    /// Adds to a counter, and returns its sum as this peer knows it. An absent key counts as 0.
    ///
    /// The key has several numbers as its values, and the counter is their sum. Each process that counts keeps one of them, or some if it
    /// counts several times at once; they stay when it has ended. Do not set such a key; `delete` sets it back to 0.
    ///
    /// *Errors*: as `set`; `Invalid` if a value of the key is no whole number; `Conflict` if the sum would have more than 64 bits.
    /// *Consistency*: nothing that was added is lost, on whatever side of a split. If somebody deletes the key at the same time, this may
    /// stay with all that the process has added. *Cost*: two round trips to the peers that keep the key.
    pub async fn incr(self, key: String, by: Sum, options: EditOptions) -> Result<i64> {
        self.0.incr_with(&key, by.whole(), options.core()?).await
    }

    /// Removes a value from those of a key. If it is not among them, nothing changes.
    ///
    /// *Errors*: as `set`. *Consistency*: as `add`. *Cost*: two round trips to the peers that keep the key.
    pub async fn remove(self, key: String, value: Value, options: EditOptions) -> Result<Kept> {
        self.0.remove_with(&key, value, options.core()?).await.map(Into::into)
    }
}
