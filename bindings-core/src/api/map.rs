//! Replicated maps.

use std::ops::Bound;
use std::sync::Arc;
use std::time::Duration;

use ponos::model::map::value::Deadline;
use ponos::{
    Bytes, Condition, Counted, Edited, Entry, Error, Event, Key, Position, Result, Shape, Snapshot, TxnDone,
    Written,
};

use crate::args::{Compare, Max, Needed, Part, Sum, Value, condition};
use crate::plain::Object;
use crate::source::SharedWatcher;

/// A replicated map. Reads use the local copy and do not fail; writes are atomic operations at the engine.
#[doc(alias = "map")]
#[cfg_attr(apigen, extended, extends = "Reads", node_name = "PonosMap")]
pub struct Map(pub ponos::Map);

/// The state of a map's local copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// It is up to date: changes arrive as they happen.
    Live,
    /// The engine cannot be reached; reads show the last known state.
    Stale,
    /// It is being loaded again; reads show the state from before.
    Resyncing,
    /// The map is closed; reads show the last state.
    Closed,
}

/// Whether a map's local copy is up to date.
#[derive(Clone, Copy, Debug)]
#[cfg_attr(apigen, was_tuple, by_hand = "node")]
pub struct Status {
    /// The state of the local copy.
    pub state: State,
    /// When it became stale, by the local clock.
    pub since: Option<Deadline>,
}

impl From<ponos::Status> for Status {
    fn from(status: ponos::Status) -> Self {
        let (state, since) = match status {
            ponos::Status::Live => (State::Live, None),
            ponos::Status::Stale { since } => (State::Stale, Deadline::new(since)),
            ponos::Status::Resyncing => (State::Resyncing, None),
            _ => (State::Closed, None),
        };
        Self { state, since }
    }
}

/// How a map is opened.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "MapOption")]
pub struct MapOptions {
    /// Keeps the keys sorted in a second index. Then `prefix` and `range` do not have to search all keys, but
    /// each change takes about 3 µs longer.
    pub ordered: bool,
    /// How many events may wait for a slow watcher. After that, waiting events of the same key are merged.
    /// Default: 4,096.
    pub watch_queue: Option<usize>,
    /// The scope of the map. Maps and streams of one scope can be changed together in one atomic step.
    pub scope: Needed<String>,
    /// The time to live of the whole map, from its creation on. After it, the map is destroyed with all its keys. Default: the stored one, or none.
    pub ttl: Option<Duration>,
    /// A time to live of the whole map that each write renews. Default: the stored one, or none.
    #[cfg_attr(apigen, go_option = "Expiry", lifetime)]
    pub sliding_ttl: Option<Duration>,
    /// Removes the time to live of the whole map.
    #[cfg_attr(apigen, go_option = "Expiry")]
    pub persist: bool,
    /// Whenever this handle creates the map, the first revision comes from the clock, and is not 1. So revisions never repeat or fall
    /// after a `destroy`, an expiry or a loss of the map. Give it in each program that writes.
    pub rising_revisions: bool,
}

/// When and for how long a key is set. Only one condition can be given.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "SetOption")]
pub struct SetOptions {
    /// Only if the key is present.
    #[cfg_attr(apigen, go_option = "Match")]
    pub if_present: bool,
    /// Only if this revision was the last to change the key.
    pub if_revision: Needed<u64>,
    /// Only if the key has exactly this value.
    #[cfg_attr(apigen, go_option = "Match")]
    pub if_value: Option<Value>,
    /// Only if the key is absent.
    #[cfg_attr(apigen, go_option = "Match")]
    pub if_absent: bool,
    /// How long the entry lives, by the engine's clock: from 1 ms to 100 years. Default: for ever.
    #[cfg_attr(apigen, go_option = "Life", lifetime)]
    pub ttl: Option<Duration>,
}

/// When a key is removed. Only one condition can be given.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "Condition")]
pub struct DeleteOptions {
    /// Only if the key is present.
    pub if_present: bool,
    /// Only if this revision was the last to change the key.
    pub if_revision: Needed<u64>,
    /// Only if the key has exactly this value.
    pub if_value: Option<Value>,
    /// Only if the key is absent: nothing is removed, and it is a conflict if the key is present.
    #[doc(hidden)]
    pub if_absent: bool,
}

/// The limits of an integer counter.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "Bound")]
pub struct IncrOptions {
    /// The smallest result that is allowed. Default: no limit.
    #[cfg_attr(apigen, go_name = "AtLeast", bound)]
    pub min: Option<i64>,
    /// The largest result that is allowed. Default: no limit.
    #[cfg_attr(apigen, go_name = "AtMost", bound)]
    pub max: Option<i64>,
}

/// The limits of a floating-point counter.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "Bound")]
pub struct IncrFloatOptions {
    /// The smallest result that is allowed. Default: no limit.
    pub min: Option<f64>,
    /// The largest result that is allowed. Default: no limit.
    pub max: Option<f64>,
}

/// A condition of a transaction on one key: exactly one of these.
#[derive(Default)]
#[cfg_attr(apigen, verbatim)]
pub struct CompareOptions {
    /// The key is present.
    pub present: bool,
    /// This revision was the last to change the key.
    pub revision: Needed<u64>,
    /// The key has exactly this value.
    pub value: Option<Value>,
    /// The key is absent.
    pub absent: bool,
}

/// Where a watcher starts.
#[derive(Default)]
#[cfg_attr(apigen, by_hand = "node go")]
pub struct WatchOptions {
    /// `now` (the default), `snapshot` for an event for each entry first, or a position: then the changes
    /// after it.
    pub start: Option<ponos::From>,
}

/// # Writes
///
/// Each write is one atomic operation at the engine. It is applied at most once, even if the client has to
/// retry it. When it returns, reads in this process show it; other processes see it when the change arrives.
///
/// *Errors*: `Invalid` for a bad key (empty, over 64 KiB) or value (over `max_value`), `Closed`, `Timeout`,
/// `Unavailable`. *Cost*: one round trip; on Redis, concurrent writes share it.
impl Map {
    /// Sets a key. An earlier time to live of the key ends, unless a new one is given.
    ///
    /// *Errors*: `Conflict` if the condition does not hold; then nothing has changed.
    pub async fn set(self, key: String, value: Value, options: SetOptions) -> Result<Written> {
        let when = options.condition()?;
        self.0.set_with(&key, value, ponos::SetOptions { when, ttl: options.ttl }).await
    }

    /// Removes a key. If it is absent, nothing changes.
    ///
    /// *Errors*: `Conflict` if the condition does not hold; then nothing has changed.
    pub async fn delete(self, key: String, options: DeleteOptions) -> Result<Written> {
        let when = options.condition()?;
        self.0.delete_with(&key, ponos::DeleteOptions { when }).await
    }

    /// Is as `set`, but a condition that does not hold is no error. The result then is not `changed`, and its `previous` and
    /// `revision` are the current ones of the key.
    ///
    /// *Cost*: one round trip, and a second one if the condition does not hold.
    pub async fn try_set(self, key: String, value: Value, options: SetOptions) -> Result<Written> {
        let when = options.condition()?;
        self.0.try_set(&key, value, ponos::SetOptions { when, ttl: options.ttl }).await
    }

    /// Is as `delete`, with the result and the cost of `try_set`.
    pub async fn try_delete(self, key: String, options: DeleteOptions) -> Result<Written> {
        let when = options.condition()?;
        self.0.try_delete(&key, ponos::DeleteOptions { when }).await
    }

    /// Adds to an integer counter, which is stored as decimal text. An absent key counts as 0. The time to
    /// live stays as it is.
    ///
    /// *Errors*: `Conflict` if the result would exceed a limit or 64 bits; then nothing has changed;
    /// `Invalid` if the value is not an integer.
    pub async fn incr(self, key: String, by: Sum, options: IncrOptions) -> Result<Counted<Sum>> {
        let (min, max) = options.of(by);
        let done = self.0.incr_with(&key, by.whole(), ponos::IncrOptions { min, max }).await?;
        Ok(Counted { revision: done.revision, value: by.like(done.value) })
    }

    /// Adds to a floating-point counter, which is stored as decimal text. An absent key counts as 0. The time
    /// to live stays as it is.
    ///
    /// *Errors*: `Conflict` if the result would exceed a limit or not be finite; `Invalid` if the given
    /// number is not finite or the value is not a number.
    pub async fn incr_float(self, key: String, by: f64, options: IncrFloatOptions) -> Result<Counted<f64>> {
        let (min, max) = options.core();
        self.0.incr_float_with(&key, by, ponos::IncrFloatOptions { min, max }).await
    }

    /// Appends items to a list. An absent key counts as an empty list. Only the new items are sent.
    ///
    /// *Errors*: `Invalid` if there are no items, if the value is not a list, or if it would become larger
    /// than `max_value`.
    pub async fn list_append(self, key: String, items: Vec<Value>) -> Result<Edited> {
        self.0.list_append(&key, items).await
    }

    /// Appends only those items that the list does not contain yet.
    ///
    /// *Errors*: as `list_append`.
    pub async fn list_append_unique(self, key: String, items: Vec<Value>) -> Result<Edited> {
        self.0.list_append_unique(&key, items).await
    }

    /// Removes every occurrence of the items from a list. If the list is empty then, the key is deleted.
    ///
    /// *Errors*: `Invalid` if there are no items, or if the value is not a list. *Cost*: the engine searches
    /// the whole list.
    pub async fn list_remove(self, key: String, items: Vec<Value>) -> Result<Edited> {
        self.0.list_remove(&key, items).await
    }

    /// Adds members to a set. An absent key counts as an empty set.
    ///
    /// *Errors*: `Invalid` if there are no members, if the value is not a set, or if it would become larger
    /// than `max_value`.
    pub async fn set_add(self, key: String, items: Vec<Value>) -> Result<Edited> {
        self.0.set_add(&key, items).await
    }

    /// Removes members from a set. If the set is empty then, the key is deleted.
    ///
    /// *Errors*: `Invalid` if there are no members, or if the value is not a set. *Cost*: the engine searches
    /// the whole set.
    pub async fn set_remove(self, key: String, items: Vec<Value>) -> Result<Edited> {
        self.0.set_remove(&key, items).await
    }

    /// Gives an entry a new time to live, counted from now, or none. If the key is absent, nothing changes.
    /// Watchers get no event, because the value stays the same.
    pub async fn touch(self, key: String, ttl: Option<Duration>) -> Result<Written> {
        self.0.touch(&key, ttl).await
    }

    /// Removes all keys in one atomic step.
    pub async fn clear(self) -> Result<Written> {
        self.0.clear().await
    }

    /// Removes all keys in one atomic step, if a condition on one key holds.
    ///
    /// *Errors*: `Conflict` if it does not; then nothing has changed. `Invalid` without a condition.
    pub async fn clear_if(self, key: String, options: DeleteOptions) -> Result<Written> {
        self.0.clear_if(&key, options.condition()?).await
    }

    /// Deletes the map at the engine, with its entries, its log and its codec. The next write creates it
    /// again, with a new generation. Maps that are open stay usable.
    pub async fn destroy(self) -> Result<Written> {
        self.0.destroy().await
    }

    /// Does the first operations if all conditions hold, otherwise the second ones; all in one atomic step.
    ///
    /// *Errors*: `Invalid` if it is empty, has over 1,000 parts, or a part is bad; `Conflict` or `Invalid` if
    /// an operation is refused: then nothing has changed. *Consistency*: all of it has one revision, and no
    /// reader sees only a part of it.
    pub async fn txn(self, compare: Vec<Compare>, then: Vec<Part>, otherwise: Vec<Part>) -> Result<TxnDone> {
        let parts = |parts: Vec<Part>| parts.into_iter().map(|Part(key, op)| (key, op)).collect();
        let compare = compare.into_iter().map(|Compare(key, when)| (key, when)).collect();
        self.0.commit(ponos::Txn { compare, then: parts(then), otherwise: parts(otherwise) }).await
    }
}

/// # Reads at the engine, and the life of the map
impl Map {
    /// Reads the entry of a key from the engine instead of the local copy.
    ///
    /// *Errors*: `Invalid` for a bad key, `Closed`, `Timeout`, `Unavailable`. *Consistency*: linearizable
    /// with all writes. *Cost*: one round trip.
    pub async fn get_latest(self, key: String) -> Result<Option<Entry>> {
        self.0.get_latest(&key).await
    }

    /// Waits until the local copy has every write that the engine had accepted before this call; returns the
    /// revision of the copy.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Consistency*: later reads show every write that had
    /// returned in any process before the call. *Cost*: one round trip, more if changes were missed.
    pub async fn sync(self) -> Result<u64> {
        self.0.sync().await
    }

    /// Waits until the local copy has reached this revision, or a later generation of the map; returns the
    /// revision of the copy. Use it when another process has told you the revision of its write.
    ///
    /// *Errors*: `Closed`, `Timeout`. *Cost*: none if the copy is there already.
    pub async fn wait_for(self, revision: u64) -> Result<u64> {
        self.0.wait_for(revision).await
    }

    /// Ends this handle: waits for its writes, and ends its watchers. Its reads still work, but may show an old state. Other handles
    /// of the map go on. A second call does nothing.
    pub async fn release(self) -> Result<()> {
        self.0.release().await;
        Ok(())
    }

    /// Ends this handle, as `release` does.
    pub async fn close(self) -> Result<()> {
        self.0.close().await;
        Ok(())
    }

    /// Watches the changes of the keys that match a filter: a key, or a pattern such as "btc*". No change is
    /// missed after this returns.
    ///
    /// *Consistency*: when an event arrives, the local copy already shows its change. *Cost*: no round trip.
    #[cfg_attr(apigen, by_hand = "python go")]
    pub fn watch(&self, filter: ponos::Filter, options: WatchOptions) -> Result<Watcher> {
        let from = options.start.unwrap_or_default();
        let watcher = self.0.watch_with(ponos::WatchOptions { filter, from });
        Ok(Watcher(SharedWatcher::watch(watcher, self.0.name())))
    }

    /// Returns whether the local copy is up to date.
    #[cfg_attr(apigen, by_hand = "node", reports_closed)]
    pub fn status(&self) -> Result<Status> {
        Ok(self.0.status().into())
    }
}

impl MapOptions {
    pub(super) fn core(self, codec: String) -> ponos::MapOptions {
        let mut options = ponos::MapOptions { codec, ..ponos::MapOptions::default() };
        options.ordered = self.ordered;
        options.watch_queue = self.watch_queue.unwrap_or(options.watch_queue);
        options
    }
}

impl SetOptions {
    pub(crate) fn condition(&self) -> Result<Condition> {
        condition(self.if_present, self.if_revision, self.if_value.clone(), self.if_absent)
    }
}

impl DeleteOptions {
    pub(crate) fn condition(&self) -> Result<Condition> {
        condition(self.if_present, self.if_revision, self.if_value.clone(), self.if_absent)
    }
}

impl IncrOptions {
    /// The bounds, for a caller who has this kind of number.
    pub(crate) fn of(&self, by: Sum) -> (i64, i64) {
        let (least, most) = by.range();
        (self.min.unwrap_or(least), self.max.unwrap_or(most))
    }
}

impl IncrFloatOptions {
    pub(crate) fn core(&self) -> (f64, f64) {
        (self.min.unwrap_or(f64::NEG_INFINITY), self.max.unwrap_or(f64::INFINITY))
    }
}

/// The local copy of a map, or a snapshot of it.
#[doc(alias = "map")]
#[cfg_attr(apigen, extended)]
pub struct Reads(pub Object);

/// # Local
///
/// *Consistency*: the result shows one revision. *Cost*: no round trip.
impl Reads {
    /// Returns the map as it is now; the snapshot never changes. *Cost*: O(1), but the snapshot keeps its
    /// entries in memory.
    #[cfg_attr(apigen, snapshot)]
    pub fn snapshot(&self) -> Result<Object> {
        self.shown().map(Object::Snapshot)
    }

    /// Returns the position of the last change that the local copy shows. A watch that starts there, also in
    /// another process, gets all later changes.
    pub fn position(&self) -> Result<Position> {
        Ok(self.shown()?.position())
    }

    /// Returns the value of a key, or nothing if it is absent. Each language has a faster way of its own for
    /// this.
    #[cfg_attr(apigen, mapping, direct, by_hand = "node")]
    pub fn get(&self, key: String) -> Result<Option<(Bytes, Shape)>> {
        Ok(self.0.look(&key, |entry| (entry.value.clone(), entry.shape)))
    }

    /// Returns the value of a key with its revision, its shape and the end of its time to live, or nothing if
    /// it is absent. Unlike `get`, it decodes the value again in each call.
    #[cfg_attr(apigen, by_hand = "go")]
    pub fn entry(&self, key: String) -> Result<Option<Entry>> {
        Ok(self.0.look(&key, Entry::clone))
    }

    /// Returns whether a key is present.
    #[cfg_attr(apigen, mapping, direct)]
    pub fn contains(&self, key: String) -> Result<bool> {
        Ok(self.0.look(&key, |_| ()).is_some())
    }

    /// Returns the number of keys.
    #[doc(alias = "map.len")]
    #[cfg_attr(apigen, mapping)]
    pub fn size(&self) -> Result<usize> {
        Ok(self.0.keys())
    }

    /// Returns all keys, in no particular order.
    #[cfg_attr(apigen, mapping)]
    pub fn keys(&self) -> Result<Vec<String>> {
        Ok(self.shown()?.iter().map(|(key, _)| key.to_string()).collect())
    }

    /// Returns all entries, in no particular order.
    #[cfg_attr(apigen, mapping, iterates)]
    pub fn entries(&self) -> Result<Vec<(Key, Entry)>> {
        Ok(self.shown()?.iter().map(|(key, entry)| (key.clone(), entry.clone())).collect())
    }

    /// Returns the entries whose keys begin with a prefix, sorted by key.
    ///
    /// *Consistency*: all from one revision. *Cost*: O(keys), or O(log keys + results) if the map was opened
    /// with `ordered`.
    pub fn prefix(&self, prefix: String) -> Result<Vec<(Key, Entry)>> {
        Ok(self.shown()?.prefix(&prefix))
    }

    /// Returns the entries from `start` (included) to `end` (excluded), sorted by the UTF-8 bytes of the
    /// keys. Both may be left out. Consistency and cost are those of `prefix`.
    pub fn range(&self, start: Option<String>, end: Option<String>) -> Result<Vec<(Key, Entry)>> {
        let start = start.as_deref().map_or(Bound::Unbounded, Bound::Included);
        Ok(self.shown()?.range((start, end.as_deref().map_or(Bound::Unbounded, Bound::Excluded))))
    }
}

impl Reads {
    fn shown(&self) -> Result<Snapshot> {
        match &self.0 {
            Object::Map(map) => Ok(map.snapshot()),
            Object::Snapshot(snapshot) => Ok(snapshot.clone()),
            _ => Err(Error::internal("this is neither a map nor a snapshot")),
        }
    }
}

/// The changes of a map, in order, with their data and without gaps, until the map or the watcher is closed.
///
/// It records changes from the moment it is created, not from the first read. If the program is slow and more
/// than `watch_queue` events wait, events of the same key are merged into one. No change is lost silently.
#[doc(alias = "watch")]
#[cfg_attr(apigen, by_hand = "go")]
pub struct Watcher(pub Arc<SharedWatcher>);

/// # Waiting
impl Watcher {
    /// Waits for events and returns them; returns none at the end.
    pub async fn next(self, max: Max) -> Result<Vec<Event>> {
        self.0.next(max.0).await
    }

    /// Waits until there is something to take, or the end.
    #[doc(hidden)]
    pub async fn wait(self, max: Max) -> Result<()> {
        self.0.ready(max.0).await
    }

    /// Returns the events that are there, without waiting; nothing at the end.
    #[doc(hidden)]
    pub fn take(&self, max: Max) -> Result<Option<Vec<Event>>> {
        Ok(self.0.take(max.0))
    }
}

/// # Local
impl Watcher {
    /// Stops watching.
    pub fn close(&self) -> Result<()> {
        self.0.close();
        Ok(())
    }
}
