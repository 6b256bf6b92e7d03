//! Reading a map: from the local copy, at the engine, and by watching.

use std::ops::RangeBounds;
use std::sync::Arc;

use bytes::Bytes;
use ponos_base::time::{self, Instant};
use ponos_engine::{Log, MapEngine};
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::limits;
use ponos_model::map::event::{Event, Reason};
use ponos_model::map::filter::Filter;
use ponos_model::map::history::History;
use ponos_model::map::value::{Entry, Key, Position};

use super::Map;
use super::channel::{Channel, present};
use super::local::{Stamps, Status};
use super::options::{From, WatchOptions};
use super::shared::at_least;
use super::snapshot::{Snapshot, View};
use super::watch::Watcher;

/// How many keys are sorted where a watcher begins; more take longer than its caller should wait.
const AT_ONCE: usize = 10_000;

/// Local reads: synchronous, without errors and round trips. While the engine cannot be reached, and after
/// `close`, they show the last known state.
impl Map {
    /// The map's name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.shared.id.name
    }

    /// The name of the map's codec.
    #[must_use]
    pub fn codec(&self) -> &str {
        &self.shared.id.codec
    }

    /// The value of `key` in the local copy. For a list or set, use [`Map::items_of`].
    ///
    /// *Consistency*: shows every write of this client that has returned, and writes of others as they
    /// arrive; never a value after its time to live, by the engine's clock as it is known here. *Cost*: no
    /// round trip, no lock; the bytes are shared, not copied.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let prices = client.map("prices").await?;
    /// prices.set("btc", "64000").await?;
    /// assert_eq!(prices.get("btc").as_deref(), Some(&b"64000"[..]));
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[must_use]
    pub fn get(&self, key: &str) -> Option<Bytes> {
        self.with(key, |entry| entry.value.clone())
    }

    /// Calls `look` with the entry of `key`, without changing its reference count: the cheapest read.
    ///
    /// *Consistency* and *cost* as [`Map::get`]. `look` should be short: it keeps the current view of the map
    /// in memory.
    pub fn with<T>(&self, key: &str, look: impl FnOnce(&Entry) -> T) -> Option<T> {
        let view = self.shared.local.view();
        let entry = view.entries.get(key)?;
        if entry.expires.is_some() && !entry.alive(self.shared.engine.now()) {
            return None;
        }
        Some(look(entry))
    }

    /// The value of `key` with its revision, its shape and the end of its time to live.
    ///
    /// *Consistency* and *cost* as [`Map::get`].
    #[must_use]
    pub fn entry(&self, key: &str) -> Option<Entry> {
        self.with(key, Entry::clone)
    }

    /// The items of a list or set, in order; `None` if the key is absent or a plain value.
    ///
    /// *Consistency* as [`Map::get`]. *Cost*: O(items), sharing their bytes.
    #[must_use]
    pub fn items_of(&self, key: &str) -> Option<Vec<Bytes>> {
        self.with(key, Entry::items)?
    }

    /// Whether `key` is present. As [`Map::get`].
    #[must_use]
    pub fn contains(&self, key: &str) -> bool {
        self.with(key, |_| ()).is_some()
    }

    /// How many keys there are. *Cost*: O(1); a key that has expired in the last moments may still count.
    #[must_use]
    pub fn len(&self) -> usize {
        self.shared.local.view().entries.len()
    }

    /// Whether there are no keys. As [`Map::len`].
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// All keys, in no particular order. *Consistency*: all from one revision. *Cost*: O(keys).
    #[must_use]
    pub fn keys(&self) -> Vec<Key> {
        self.snapshot().iter().map(|(key, _)| key.clone()).collect()
    }

    /// The entries whose keys begin with `prefix`, sorted by key. *Consistency*: all from one revision.
    /// *Cost*: O(keys), or O(log keys + results) for a map opened with `ordered`.
    #[must_use]
    pub fn prefix(&self, prefix: &str) -> Vec<(Key, Entry)> {
        self.snapshot().prefix(prefix)
    }

    /// The entries whose keys are in `range`, sorted by the UTF-8 bytes of the keys. As [`Map::prefix`].
    #[must_use]
    pub fn range<'a>(&self, range: impl RangeBounds<&'a str>) -> Vec<(Key, Entry)> {
        self.snapshot().range(range)
    }

    /// The whole map at one revision. *Cost*: O(1), but the snapshot keeps its entries in memory.
    #[must_use]
    pub fn snapshot(&self) -> Snapshot {
        Snapshot { view: self.shared.local.view_full(), now: self.shared.engine.now() }
    }

    /// The generation and the revision of the last change that the local copy shows.
    #[must_use]
    pub fn position(&self) -> Position {
        self.shared.local.position()
    }

    /// The revision of the last change that the local copy shows; 0 for a map that does not exist.
    #[must_use]
    pub fn revision(&self) -> u64 {
        self.position().revision
    }

    /// Whether the local copy is up to date.
    #[must_use]
    pub fn status(&self) -> Status {
        if self.shared.calls.is_closed() { Status::Closed } else { self.shared.local.status() }
    }

    /// Waits until [`Map::status`] satisfies `wanted`, and returns it.
    pub async fn status_is(&self, mut wanted: impl FnMut(&Status) -> bool) -> Status {
        let mut status = self.shared.local.watch_status();
        let mut end = self.shared.end.subscribe();
        loop {
            let current = self.status();
            if wanted(&current) {
                return current;
            }
            // The senders live as long as the handle, so waiting cannot fail.
            tokio::select! {
                biased;
                _ = status.changed() => {}
                _ = end.changed() => {}
            }
        }
    }

    /// Counters that rise when a key of their group changes. Caches of decoded values use them to see whether
    /// a value is still valid.
    #[doc(hidden)]
    #[must_use]
    pub fn stamps(&self) -> &Stamps {
        self.shared.local.stamps()
    }
}

/// Stronger reads and watching.
impl Map {
    /// Reads the entry of `key` from the engine instead of the local copy.
    ///
    /// *Errors*: `Invalid` for a bad key, `Closed`, `Timeout`, `Unavailable`. *Consistency*: linearizable
    /// with all writes. *Cost*: one round trip.
    pub async fn get_latest(&self, key: &str) -> Result<Option<Entry>> {
        let key = limits::check_key(key).map_err(|error| error.at("map.get_latest", self.name()))?;
        let read = async {
            let may_have_expired =
                self.shared.tracker.has_ttl() || self.shared.tracker.reading().generation == 0;
            if may_have_expired && self.shared.tip().await?.is_none() {
                return Ok(None);
            }
            self.shared.link.read(key.into()).await
        };
        self.ask("map.get_latest", self.shared.deadline(), read).await
    }

    /// Waits until the local copy has every write that the engine had accepted before this call; returns the
    /// revision of the copy.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Consistency*: later reads show every write that had
    /// returned in any process before the call. *Cost*: one round trip, more if changes were missed.
    #[boxed]
    pub async fn sync(&self) -> Result<u64> {
        let (local, until) = (&self.shared.local, self.shared.deadline());
        let before = local.position();
        let tip = self.ask("map.sync", until, self.shared.tip()).await?;
        let Some(tip) = tip else {
            // There is no such map (any more): the copy may not know of its end yet.
            if before.generation != 0 && !local.view().entries.is_empty() {
                local.ask(super::local::Need::Repair);
                self.wait("map.sync", until, local.emptied(before)).await?;
            }
            return Ok(self.revision());
        };
        if tip.position > local.position() {
            local.ask(super::local::Need::Repair);
        }
        self.wait("map.sync", until, local.reached(tip.position)).await
    }

    /// Waits until the local copy has reached `revision`, or a later generation of the map; returns the
    /// revision of the copy. Use it when another process has told you the revision of its write.
    ///
    /// *Errors*: `Closed`, `Timeout`. *Cost*: none if the copy is there already.
    #[boxed]
    pub async fn wait_for(&self, revision: u64) -> Result<u64> {
        let until = self.shared.deadline();
        if self.position().generation == 0 && revision > 0 {
            // Nobody has written yet: the incarnation that the revision is of begins with the first write.
            let begun = Position { generation: 1, revision: 0 };
            self.wait("map.wait_for", until, self.shared.local.reached(begun)).await?;
        }
        let wanted = at_least(self.position(), revision);
        self.wait("map.wait_for", until, self.shared.local.reached(wanted)).await
    }

    /// Watches the changes from now on; `filter` is a key, a pattern such as `btc*`, or a [`Filter`].
    ///
    /// No change is missed after this returns. The first event is [`Event::Synced`].
    ///
    /// *Consistency*: when an event arrives, the local copy already shows its change. *Cost*: no round trip;
    /// for the memory of waiting events see [`Watcher`].
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use ponos::Event;
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let prices = client.map("watched").await?;
    /// let mut changes = prices.watch("btc*");
    /// prices.set("btc", "64000").await?;
    /// assert!(matches!(changes.next().await, Some(Event::Synced { .. })));
    /// assert!(matches!(changes.next().await, Some(Event::Set { .. })));
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[must_use]
    pub fn watch(&self, filter: impl Into<Filter>) -> Watcher {
        self.watch_with(WatchOptions::default().filter(filter))
    }

    /// As [`Map::watch`], with a start in the past.
    #[must_use]
    pub fn watch_with(&self, options: WatchOptions) -> Watcher {
        let shared = &self.shared;
        let channel = Arc::new(Channel::new(options.filter, self.watch_queue));
        let now = shared.engine.now();
        let view = shared.local.attach(&channel);
        shared.own.add_watcher(&channel);
        let (link, begins) = (shared.link.clone(), channel.clone());
        #[allow(deprecated, reason = "the variant still has to work")]
        match options.from {
            From::Now => channel.start_with_events([Event::Synced { revision: view.position.revision }]),
            From::Snapshot if view.entries.len() <= AT_ONCE || shared.is_closed() => {
                channel.start_with_snapshot(view, now);
            }
            From::Snapshot => shared.tasks.spawn(async move { begins.start_with_snapshot(view, now) }),
            From::Behind(from) => shared.tasks.spawn(async move {
                let events = past(&*link, from, &view, now).await;
                begins.start_with_events(events);
            }),
            From::Revision(revision) => shared.tasks.spawn(async move {
                let events = past(&*link, Position { generation: 0, revision }, &view, now).await;
                begins.start_with_events(events);
            }),
        }
        if shared.is_closed() {
            shared.local.detach(&channel);
        }
        Watcher::new(channel, shared.local.clone())
    }

    pub(super) async fn ask<T>(
        &self,
        operation: &'static str,
        until: Instant,
        call: impl Future<Output = Result<T>>,
    ) -> Result<T> {
        let shared = &self.shared;
        let result = if shared.is_closed() {
            Err(shared.closed())
        } else {
            time::within(until, "the read", call).await
        };
        result.map_err(|error| error.at(operation, &shared.id.name))
    }

    async fn wait(
        &self,
        operation: &'static str,
        until: Instant,
        shown: impl Future<Output = ()>,
    ) -> Result<u64> {
        let reached = async {
            tokio::select! {
                () = shown => Ok(self.revision()),
                _ = self.status_is(|status| *status == Status::Closed) => {
                    Err(self.shared.closed())
                }
            }
        };
        self.ask(operation, until, reached).await
    }
}

/// The events behind a position up to what `view` shows, then `Synced`.
async fn past(link: &dyn MapEngine, mut from: Position, view: &View, now: u64) -> Vec<Event> {
    let end = view.position;
    if from.generation == 0 {
        from.generation = end.generation;
    }
    let (start, mut past) = (from, History::default());
    let reason = Reason::of_gap(from, end);
    while from != end {
        let (reached, next) = (from, Position { revision: from.revision.saturating_add(1), ..from });
        let Ok(Log { batches, .. }) = link.log(next).await else {
            return restarted(view, start, reason, now);
        };
        for batch in batches.iter().filter(|batch| batch.generation <= end.generation) {
            match batch.bridges_from() {
                Some(before) if before == from => from = batch.last(),
                None if from.revision == 0 && batch.begins_incarnation() => {
                    from.revision = batch.changes[0].revision.saturating_sub(1);
                }
                Some(before) if before.generation > 0 && before < from => {
                    return restarted(view, start, Reason::Forked, now);
                }
                _ => {}
            }
            for change in &batch.changes {
                if from < end
                    && batch.generation == from.generation
                    && change.revision.wrapping_sub(1) == from.revision
                {
                    past.push(change);
                    from.revision = change.revision;
                }
            }
        }
        if from == reached {
            return restarted(view, start, reason, now);
        }
    }
    past.finish(&view.entries, now).into_iter().chain([Event::Synced { revision: end.revision }]).collect()
}

/// The changes since then are lost: gives the reason, and everything that is there.
fn restarted(view: &View, from: Position, reason: Reason, now: u64) -> Vec<Event> {
    let to = view.position;
    let mut present: Vec<Event> = view
        .entries
        .iter()
        .filter(|(_, entry)| entry.alive(now))
        .map(|(key, entry)| present(key.clone(), entry))
        .collect();
    present.sort_by(|left, right| left.key().cmp(&right.key()));
    let resynced = Event::Resynced { reason, from, to };
    [resynced].into_iter().chain(present).chain([Event::Synced { revision: to.revision }]).collect()
}
