//! What a store has, page by page.

use std::collections::VecDeque;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::limits::check_key;
use ponos_ring_model::data::page::{KeyPosition, Wanted};
use ponos_ring_model::data::record::Record;

use super::store::{Found, Store};

/// How many keys are asked for at once.
const MANY: usize = 1_000;

/// Where the first page begins.
const FIRST: KeyPosition = (0, Bytes::new());

/// The keys of a store, and perhaps their values: what [`Store::entries`] and [`Store::keys`] give.
#[derive(Debug)]
pub struct Entries {
    store: Store,
    values: bool,
    /// Where the next page begins; none after the last one.
    next: Option<KeyPosition>,
    found: VecDeque<(String, Found)>,
}

impl Store {
    /// Returns all keys of the store with their values, page by page, in an order of the ring's own.
    ///
    /// *Errors*: those of [`Entries::next`]. *Consistency*: it has each key once at most. A key that is there all the time is among them, and one
    /// that is absent all the time is not. If a key is written meanwhile, it may be shown as it was before or after.
    #[must_use]
    pub fn entries(&self) -> Entries {
        Entries::new(self.clone(), true)
    }

    /// Returns up to 1,000 keys with their values: those that follow the key `after` in the ring's order, or the first ones if it is empty. Give
    /// the last key of a page to get the next one. An empty page is the end.
    ///
    /// *Errors*: those of [`Entries::next`]. *Consistency*: that of [`Store::entries`]. *Cost*: one round trip to all peers.
    pub async fn page(&self, after: &str) -> Result<Vec<(String, Found)>> {
        let mut entries = self.entries();
        entries.next = Some(self.behind(after)?);
        entries.fill().await?;
        Ok(entries.found.into())
    }

    /// Returns how many keys the store has in the whole ring.
    ///
    /// *Errors*: `Quorum` if not enough peers answer in time; `Closed`. *Consistency*: keys that are written meanwhile may be counted or not.
    /// *Cost*: it lists all keys, with one round trip to all peers for each 1,000.
    pub async fn count(&self) -> Result<usize> {
        self.keys().sum(|_, _| 1).await
    }

    /// Returns how many bytes the keys and values of the store have in the whole ring. Copies are not counted.
    ///
    /// *Errors*: as `count`. *Consistency*: as `count`. *Cost*: it reads all values, with one round trip to all peers for each 1,000 keys or
    /// megabyte.
    pub async fn total_bytes(&self) -> Result<usize> {
        self.entries().sum(|key, value| key.len() + value.len()).await
    }

    /// Where the page behind a key begins, or the first one.
    pub(crate) fn behind(&self, after: &str) -> Result<KeyPosition> {
        if after.is_empty() {
            return Ok(FIRST);
        }
        check_key(after)?;
        self.ring().peer(|peer| peer.position(self.key(after)))
    }

    /// Fetches the next page that has something, and notes where the one behind it begins.
    #[boxed]
    pub(crate) async fn next_page(
        &self,
        next: &mut Option<KeyPosition>,
        values: bool,
    ) -> Result<Vec<(String, Record)>> {
        let prefix = self.key("");
        while let Some(after) = next.clone() {
            let wanted = Wanted { after, prefix: prefix.clone(), most: MANY, values };
            let page = self.fetch(wanted).await?;
            *next = page.next;
            if !page.records.is_empty() {
                let name = |key: Bytes| String::from_utf8_lossy(&key[prefix.len()..]).into_owned();
                return Ok(page.records.into_iter().map(|(key, record)| (name(key), record)).collect());
            }
        }
        Ok(Vec::new())
    }

    /// As [`Store::entries`], without the values: those are empty.
    #[must_use]
    pub fn keys(&self) -> Entries {
        Entries::new(self.clone(), false)
    }
}

impl Entries {
    const fn new(store: Store, values: bool) -> Self {
        Self { store, values, next: Some(FIRST), found: VecDeque::new() }
    }

    /// Returns the next key with what it has; nothing after the last one.
    ///
    /// *Errors*: `Quorum` if not enough peers answer in time: a later call goes on from here; `Closed`. *Cost*: one round trip to all peers
    /// for each 1,000 keys or megabyte.
    pub async fn next(&mut self) -> Result<Option<(String, Found)>> {
        self.fill().await?;
        Ok(self.found.pop_front())
    }

    async fn sum(mut self, of: fn(&str, &[u8]) -> usize) -> Result<usize> {
        let mut sum = 0;
        while let Some((key, found)) = self.next().await? {
            sum += found.value.map_or(0, |value| of(&key, &value));
        }
        Ok(sum)
    }

    /// Fetches the next page that has something, if all that was fetched has been returned.
    async fn fill(&mut self) -> Result<()> {
        if self.found.is_empty() {
            let page = self.store.next_page(&mut self.next, self.values).await?;
            self.found =
                page.into_iter().map(|(key, record)| (key, self.store.found(Some(record)))).collect();
        }
        Ok(())
    }
}
