//! Stores whose keys can have several values: no write is lost to another one that did not know of it.

use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_model::error::{Error, Result, quoted};
use ponos_ring_model::data::counter::{self, Uncounted};
use ponos_ring_model::data::record::Record;
use ponos_ring_model::data::siblings::{Edit, Sibling, Siblings};
use ponos_ring_model::data::stamp::Version;
use ponos_ring_model::membership::quorum::Level;
use ponos_ring_model::request::{Done, Op, Options};

use super::store::{Kept, ReadOptions, Store};

/// Keys with several values, which the peers of a ring keep together.
///
/// A write replaces the values that it has seen. If two programs write a key at the same time, the key keeps both values until
/// a program replaces them with one, as [`Multistore::merge`] does. In a [`Store`] one of the two writes would win.
///
/// A key can also be a set: [`Multistore::add`] and [`Multistore::remove`] change one value, whatever others do meanwhile.
///
/// No write needs the others to agree. So with [`Level::Count`] of 1 and `stand_in`, both sides of a split network take writes, and nothing of them is
/// lost when it heals.
#[derive(Clone, Debug)]
pub struct Multistore {
    store: Store,
}

/// How a key with several values is written.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct EditOptions {
    /// The versions of the values that the writer has seen: exactly these are replaced. Default: all that the key has now, which costs a read.
    pub seen: Option<Vec<Version>>,
    /// How many peers have to have it. Default: most of those that keep the key.
    pub answers: Option<Level>,
    /// How long it may take, 150 s at most. Default: the `timeout` of the ring.
    pub timeout: Option<Duration>,
    /// How long the value lives. Default: for ever.
    pub ttl: Option<Duration>,
    /// Whether other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for a while.
    pub stand_in: bool,
}

impl Multistore {
    pub(crate) const fn new(store: Store) -> Self {
        Self { store }
    }

    pub(crate) const fn store(&self) -> &Store {
        &self.store
    }

    /// The name of the store.
    #[must_use]
    pub fn name(&self) -> &str {
        self.store.name()
    }

    /// Returns the values of a key, each once; none if it is absent.
    ///
    /// *Errors*: `Invalid` for a bad key (empty, over 64 KiB); `Quorum` if not enough peers answer in time; `Closed`. *Consistency*: shows
    /// every write that had returned. *Cost*: one round trip to the peers that keep the key.
    pub async fn get(&self, key: &str) -> Result<Vec<Bytes>> {
        self.get_with(key, ReadOptions::default()).await
    }

    /// As [`Multistore::get`], with options.
    pub async fn get_with(&self, key: &str, options: ReadOptions) -> Result<Vec<Bytes>> {
        self.read("multistore.get", key, options).await.map(distinct)
    }

    /// Returns the values of a key with their versions. If several programs have written one value, it is there several times.
    ///
    /// *Errors*, *consistency*, *cost*: as [`Multistore::get`].
    pub async fn entries(&self, key: &str, options: ReadOptions) -> Result<Vec<Sibling>> {
        self.read("multistore.entries", key, options).await
    }

    /// Returns up to 1,000 keys with their values: those that follow the key `after` in the ring's order, or the first ones if it is empty. Give
    /// the last key of a page to get the next one. An empty page is the end.
    ///
    /// *Errors*, *consistency*, *cost*: as [`Store::page`].
    pub async fn page(&self, after: &str) -> Result<Vec<(String, Vec<Sibling>)>> {
        let mut next = Some(self.store.behind(after)?);
        let page = self.store.next_page(&mut next, true).await?;
        let values = |record: Record| record.siblings().map(|found| self.live(found)).unwrap_or_default();
        Ok(page.into_iter().map(|(key, record)| (key, values(record))).collect())
    }

    /// Sets a key: this value takes the place of those that were `seen`, by default of all that it has now.
    ///
    /// *Errors*: `Invalid` for a bad key or a value over `max_value`; `Limited` if the key has 1,000 values, or 64 MiB of them, and would get
    /// one more, or if a peer that keeps it has reached its `max_memory`; `Quorum` if not enough peers answer in time: the write may still
    /// be applied then, see [`Error::maybe_applied`]; `Closed`. *Consistency*: a value that somebody else writes at the same time stays
    /// beside this one. *Cost*: one round trip to the peers that keep the key with `seen`, two without.
    pub async fn set(&self, key: &str, value: impl Into<Bytes>) -> Result<Kept> {
        self.set_with(key, value, EditOptions::default()).await
    }

    /// As [`Multistore::set`], with options.
    pub async fn set_with(&self, key: &str, value: impl Into<Bytes>, options: EditOptions) -> Result<Kept> {
        self.write("multistore.set", key, Some(value.into()), options, |_| true).await
    }

    /// Removes the values that were `seen`, by default all that the key has now.
    ///
    /// *Errors*, *consistency*, *cost*: as [`Multistore::set`].
    pub async fn delete(&self, key: &str) -> Result<Kept> {
        self.delete_with(key, EditOptions::default()).await
    }

    /// As [`Multistore::delete`], with options; `ttl` means nothing.
    pub async fn delete_with(&self, key: &str, options: EditOptions) -> Result<Kept> {
        self.write("multistore.delete", key, None, options, |_| true).await
    }

    /// Adds a value to those of a key, unless it is among them.
    ///
    /// *Errors*: as [`Multistore::set`]. *Consistency*: if somebody removes the same value at the same time, it stays. *Cost*: two round trips to the peers that keep the key.
    pub async fn add(&self, key: &str, value: impl Into<Bytes>) -> Result<Kept> {
        self.add_with(key, value, EditOptions::default()).await
    }

    /// As [`Multistore::add`], with options; `seen` means nothing.
    pub async fn add_with(&self, key: &str, value: impl Into<Bytes>, options: EditOptions) -> Result<Kept> {
        let value = value.into();
        let options = EditOptions { seen: None, ..options };
        self.write("multistore.add", key, Some(value.clone()), options, |known| *known == value).await
    }

    /// Removes a value from those of a key. If it is not among them, nothing changes.
    ///
    /// *Errors*, *cost*: as [`Multistore::set`]. *Consistency*: as [`Multistore::add`].
    pub async fn remove(&self, key: &str, value: impl Into<Bytes>) -> Result<Kept> {
        self.remove_with(key, value, EditOptions::default()).await
    }

    /// As [`Multistore::remove`], with options; `seen` and `ttl` mean nothing.
    pub async fn remove_with(
        &self,
        key: &str,
        value: impl Into<Bytes>,
        options: EditOptions,
    ) -> Result<Kept> {
        let (value, options) = (value.into(), EditOptions { seen: None, ..options });
        self.write("multistore.remove", key, None, options, |known| *known == value).await
    }

    /// Returns one value for a key: if it has several, what `merge` makes of them, which takes their place. Nothing if the key is absent.
    ///
    /// Several programs may merge at the same time. So `merge` should make the same of the same values, in whatever order they are.
    ///
    /// *Errors*: as [`Multistore::set`]. *Cost*: one round trip to the peers that keep the key, two if it has several values.
    pub async fn merge(
        &self,
        key: &str,
        merge: impl FnOnce(Vec<Bytes>) -> Bytes + Send,
    ) -> Result<Option<Bytes>> {
        const NAME: &str = "multistore.merge";
        let found = self.read(NAME, key, ReadOptions::default()).await?;
        let seen = Some(found.iter().map(|sibling| sibling.version).collect());
        let mut values = distinct(found);
        if values.len() < 2 {
            return Ok(values.pop());
        }
        let merged = merge(values);
        let options = EditOptions { seen, ..EditOptions::default() };
        self.write(NAME, key, Some(merged.clone()), options, |_| true).await?;
        Ok(Some(merged))
    }

    /// Adds to a counter, and returns its sum as this peer knows it. An absent key counts as 0.
    ///
    /// The key has several numbers as its values, and the counter is their sum. Each process that counts keeps one of them. Those
    /// that are 20 minutes old are folded into one, so up to 1,000 processes may count a key within that time. Do not set such a key; [`Multistore::delete`] sets it back to 0.
    ///
    /// *Errors*: as [`Multistore::set`]; `Invalid` if a value of the key is no whole number; `Conflict` if the sum would have more than 64
    /// bits. *Consistency*: nothing that was added is lost, on whatever side of a split. If somebody deletes the key at the same time, this
    /// may stay with all that the process has added. *Cost*: two round trips to the peers that keep the key.
    pub async fn incr(&self, key: &str, by: i64) -> Result<i64> {
        self.incr_with(key, by, EditOptions::default()).await
    }

    /// As [`Multistore::incr`], with options; `seen` and `ttl` mean nothing.
    pub async fn incr_with(&self, key: &str, by: i64, options: EditOptions) -> Result<i64> {
        self.count_up(key, by, options).await
    }

    /// Returns the sum of a counter; 0 if the key is absent.
    ///
    /// *Errors*: as [`Multistore::get`]; `Invalid` if a value of the key is no whole number. *Consistency*, *cost*: as [`Multistore::get`].
    pub async fn count(&self, key: &str) -> Result<i64> {
        self.count_with(key, ReadOptions::default()).await
    }

    /// As [`Multistore::count`], with options.
    pub async fn count_with(&self, key: &str, options: ReadOptions) -> Result<i64> {
        const NAME: &str = "multistore.count";
        let options = self.store.options(options.answers, options.timeout, false);
        let found = self.found(NAME, key, options).await?;
        counter::sum(&found, self.store.ring().clock().now()).map_err(|why| self.uncounted(NAME, key, why))
    }

    pub(crate) fn uncounted(&self, operation: &'static str, key: &str, why: Uncounted) -> Error {
        let error = match why {
            Uncounted::NoNumber => Error::invalid(format!(
                "key {} is no counter: it has a value that is no whole number; delete it first",
                quoted(key)
            )),
            Uncounted::TooLarge => {
                Error::conflict(format!("key {}: the sum has more than 64 bits", quoted(key)))
            }
        };
        error.at(operation, self.name())
    }

    pub(crate) async fn found(
        &self,
        operation: &'static str,
        key: &str,
        options: Options,
    ) -> Result<Siblings> {
        let Done { record, .. } = self.store.call(operation, key, Op::Get, options).await?;
        Ok(record.as_ref().and_then(Record::siblings).cloned().unwrap_or_default())
    }

    async fn read(&self, operation: &'static str, key: &str, options: ReadOptions) -> Result<Vec<Sibling>> {
        let options = self.store.options(options.answers, options.timeout, false);
        Ok(self.live(&self.found(operation, key, options).await?))
    }

    /// Writes a value, or deletes, in place of those that are `replaced`.
    pub(crate) async fn write(
        &self,
        operation: &'static str,
        key: &str,
        value: Option<Bytes>,
        options: EditOptions,
        replaced: impl Fn(&Bytes) -> bool + Send,
    ) -> Result<Kept> {
        let EditOptions { seen, answers, timeout, ttl, stand_in } = options;
        let options = self.store.options(answers, timeout, stand_in);
        let placed = |error: Error| error.at(operation, self.name());
        value.as_ref().map_or(Ok(()), |value| self.store.check_value(value)).map_err(placed)?;
        let replaces = if let Some(seen) = seen {
            seen
        } else {
            let mut read = self.store.call(operation, key, Op::Get, options).await?;
            if value.is_none() && read.hinted > 0 && self.versions(&read, &replaced).is_empty() {
                // Only owners can say that there is nothing to remove.
                read = self.store.call(operation, key, Op::Get, Options { sloppy: false, ..options }).await?;
            }
            let replaces = self.versions(&read, &replaced);
            if value.is_none() && replaces.is_empty() {
                let Done { acks, strong, .. } = read;
                return Ok(Kept { version: Version::default(), acks, hinted: 0, strong }); // it would only take room
            }
            replaces
        };
        let ttl = ttl.filter(|_| value.is_some());
        let expires = ttl.map(|ttl| self.store.ring().clock().deadline(time::whole_ms(ttl)));
        let op = Op::Edit(Edit { value, expires, replaces, ..Edit::default() });
        let Done { record, acks, hinted, strong, .. } = self.store.call(operation, key, op, options).await?;
        let version = record.as_ref().and_then(Record::siblings).map(|made| made.seen().newest());
        Ok(Kept { version: version.unwrap_or_default(), acks, hinted, strong })
    }

    /// The versions of the wanted values that a read has found.
    fn versions(&self, read: &Done, wanted: impl Fn(&Bytes) -> bool) -> Vec<Version> {
        let found = read.record.as_ref().and_then(Record::siblings).map(|found| self.live(found));
        found
            .iter()
            .flatten()
            .filter(|sibling| wanted(&sibling.value))
            .map(|sibling| sibling.version)
            .collect()
    }

    /// The values that have not expired, with their deadlines by the wall clock.
    fn live(&self, found: &Siblings) -> Vec<Sibling> {
        let clock = self.store.ring().clock();
        let now = clock.now();
        let shown = |sibling: &Sibling| {
            Sibling::new(
                sibling.value.clone(),
                sibling.version,
                sibling.expires.map(|end| clock.on_wall(end)),
            )
        };
        found.values().iter().filter(|sibling| sibling.is_live(now)).map(shown).collect()
    }
}

/// Each value once, in the order in which they were written first.
fn distinct(siblings: Vec<Sibling>) -> Vec<Bytes> {
    let mut values = Vec::<Bytes>::with_capacity(siblings.len());
    for Sibling { value, .. } in siblings {
        if !values.contains(&value) {
            values.push(value);
        }
    }
    values
}
