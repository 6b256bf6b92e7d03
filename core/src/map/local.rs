//! A client's copy of one map: takes in the engine's changes, and shows them to readers, watchers and writers.
//!
//! Everything here is short work under one lock, done on whichever thread brings the change; what has to
//! wait for the engine (loading, repair) is asked of [`super::task`] by a [`Need`].

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use arc_swap::ArcSwap;
use foldhash::fast::RandomState;
use parking_lot::Mutex;
use ponos_base::rt;
use ponos_base::time::{self, Instant};
use ponos_engine::{MapListener, Source};
use ponos_model::map::change::{Batch, Effect};
use ponos_model::map::entries::Applied;
use ponos_model::map::entries::Touched;
use ponos_model::map::event::{self, Event, Reason};
use ponos_model::map::replica::{Replica, Snapshot, Standing, Step};
use ponos_model::map::value::{Entry, Key, Position};
use ponos_model::op_id::OpId;
use tokio::sync::{Notify, watch};

use super::channel::Channel;
use super::snapshot::View;

/// Whether a map's local copy is up to date.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Status {
    /// It is up to date: changes arrive as they happen.
    Live,
    /// The engine cannot be reached, or the stored map cannot be read: reads show the last known state.
    Stale {
        /// Since when: milliseconds since 1970, by the local clock.
        since: u64,
    },
    /// It is being loaded again; reads show the state from before.
    Resyncing,
    /// The map is closed; reads show the last state.
    Closed,
}

/// What the map's task has to do next, most urgent last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Need {
    Nothing,
    /// Changes may be missing: read the log from the replica's position.
    Repair,
    /// The replica cannot follow: load the map.
    Rejoin(Cause),
}

/// [`Reason`], ordered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Cause {
    Trimmed,
    NewGeneration,
    Forked,
}

impl Cause {
    pub(super) const fn reason(self) -> Reason {
        match self {
            Self::Trimmed => Reason::Trimmed,
            Self::Forked => Reason::Forked,
            Self::NewGeneration => Reason::NewGeneration,
        }
    }
}

/// What a write in flight wants to know of its change.
#[derive(Debug, Default)]
pub(super) struct Captured {
    pub(super) before: Option<Arc<Entry>>,
    pub(super) after: Option<Arc<Entry>>,
    /// How many items it has after an append.
    pub(super) count: Option<usize>,
}

/// The copy, as its readers, its writers, its task and its engine share it.
pub(super) struct LocalMap {
    /// Names this replica among all writers.
    pub(super) writer: u64,
    view: ArcSwap<View>,
    live: Mutex<Live>,
    progress: watch::Sender<Position>,
    status: watch::Sender<Status>,
    /// Since when changes may be missed, as [`Status::Stale`] says it; 0 while they come.
    deaf: AtomicU64,
    /// The last generation that was found replaced by another when the copy was loaded.
    replaced: AtomicU64,
    /// Where the copy was when it last crossed a bridge,
    left: Mutex<Position>,
    /// and when it last found the map gone.
    end: Mutex<End>,
    /// Wakes the task when there is a [`Need`].
    pub(super) kick: Notify,
    stamps: Stamps,
}

/// The end of a map's incarnation, as its copy has seen it.
#[derive(Clone, Copy, Default)]
struct End {
    position: Position,
    /// Whether the map had a time to live, so that its end was no loss.
    is_expected: bool,
}

/// What changes with every batch.
struct Live {
    replica: Replica,
    order: Option<imbl::OrdSet<Key>>,
    channels: Vec<Arc<Channel>>,
    writes: HashMap<u64, Captured, RandomState>,
    deadlines: BTreeSet<(u64, Key)>,
    need: Need,
    /// Set while the map is loaded again: what the old copy would make of changes is of no use.
    paused: bool,
    /// Since when a change waits for the ones before it.
    early_since: Option<Instant>,
    /// How far the engine has come, as far as its answers said.
    tip: Position,
    scratch: Vec<Applied>,
}

impl LocalMap {
    pub(super) fn new() -> Self {
        Self {
            writer: time::random_u64(),
            view: ArcSwap::default(),
            live: Mutex::new(Live {
                replica: Replica::default(),
                order: None,
                channels: Vec::new(),
                writes: HashMap::default(),
                deadlines: BTreeSet::new(),
                need: Need::Nothing,
                paused: true,
                early_since: None,
                tip: Position::default(),
                scratch: Vec::new(),
            }),
            progress: watch::Sender::new(Position::default()),
            status: watch::Sender::new(Status::Resyncing),
            deaf: AtomicU64::new(0),
            replaced: AtomicU64::new(0),
            left: Mutex::default(),
            end: Mutex::default(),
            kick: Notify::new(),
            stamps: Stamps::default(),
        }
    }

    /// Keeps the keys sorted in a second index from now on.
    pub(super) fn keep_order(&self) {
        let mut live = self.live.lock();
        if live.order.is_none() {
            live.sort_keys();
            self.show(&live);
        }
    }

    pub(super) fn view(&self) -> arc_swap::Guard<Arc<View>> {
        self.view.load()
    }

    pub(super) fn view_full(&self) -> Arc<View> {
        self.view.load_full()
    }

    pub(super) fn stamps(&self) -> &Stamps {
        &self.stamps
    }

    pub(super) fn status(&self) -> Status {
        *self.status.borrow()
    }

    /// Whether changes do not come by themselves now: they have to be asked for.
    pub(super) fn is_deaf(&self) -> bool {
        self.deaf.load(Ordering::Relaxed) != 0
    }

    /// Changes the status; a closed copy stays closed, and one that gets no changes is not live.
    pub(super) fn set_status(&self, status: Status) {
        self.status.send_if_modified(|now| {
            // Read while the status is locked: if the connection is lost just when a repair ends, the map must not become live.
            let status = match (status, self.deaf.load(Ordering::Relaxed)) {
                (Status::Live, since @ 1..) => Status::Stale { since },
                (status, _) => status,
            };
            let changes = *now != status && *now != Status::Closed;
            let since_when = matches!((*now, status), (Status::Stale { .. }, Status::Stale { .. }));
            if changes && !since_when {
                tracing::debug!(from = ?now, to = ?status, "map status");
                *now = status;
            }
            changes && !since_when
        });
    }

    pub(super) fn watch_status(&self) -> watch::Receiver<Status> {
        self.status.subscribe()
    }

    /// Whether the copy has reached `position`, or has gone on to a later generation.
    pub(super) fn has_reached(&self, position: Position) -> bool {
        // Not the view: caches above the core are notified after the view is shown, and this after them.
        *self.progress.borrow() >= position
    }

    /// Waits until it has.
    pub(super) async fn reached(&self, position: Position) {
        if self.has_reached(position) {
            return;
        }
        let mut progress = self.progress.subscribe();
        // The sender lives as long as this borrow, so waiting cannot fail.
        drop(progress.wait_for(|reached| *reached >= position).await);
    }

    /// Waits until it has, or until the map is found gone. Returns whether it has got there.
    pub(super) async fn reached_unless_gone(&self, position: Position) -> bool {
        let mut progress = self.progress.subscribe();
        loop {
            let reached = *progress.borrow_and_update();
            let gone = self.end.lock().position;
            if reached >= position || (reached.generation == 0 && gone.generation >= position.generation) {
                return reached.max(gone) >= position;
            }
            drop(progress.changed().await);
        }
    }

    /// Whether the generation that `position` belongs to was found replaced, instead of being heard to end: what was written there
    /// may be lost. Generation 0 is that of a map that does not exist: nothing is written there.
    pub(super) fn is_replaced(&self, position: Position) -> bool {
        let left = *self.left.lock();
        (position.generation == left.generation && position > left)
            || (1..=self.replaced.load(Ordering::Acquire)).contains(&position.generation)
    }

    /// Expects the change that the write `seq` makes, to be taken with [`LocalMap::captured`].
    pub(super) fn expect(&self, seq: u64) {
        self.live.lock().writes.insert(seq, Captured::default());
    }

    /// What is known of the write `seq`.
    pub(super) fn captured(&self, seq: u64) -> Captured {
        self.live.lock().writes.remove(&seq).unwrap_or_default()
    }

    /// Adds a watcher; gives the state that it begins with.
    pub(super) fn attach(&self, channel: &Arc<Channel>) -> Arc<View> {
        let mut live = self.live.lock();
        live.channels.push(channel.clone());
        self.view.load_full()
    }

    /// Ends a watcher, once it has read what waits for it.
    pub(super) fn detach(&self, channel: &Arc<Channel>) {
        self.live.lock().channels.retain(|other| !Arc::ptr_eq(other, channel));
        channel.end();
    }

    pub(super) fn has_watchers(&self) -> bool {
        !self.live.lock().channels.is_empty()
    }

    /// Takes no more changes, and ends every watcher once it has read what waits for it.
    pub(super) fn close(&self) {
        self.status.send_if_modified(|status| std::mem::replace(status, Status::Closed) != Status::Closed);
        let mut live = self.live.lock();
        live.paused = true;
        for channel in live.channels.drain(..) {
            channel.end();
        }
    }

    pub(super) fn position(&self) -> Position {
        self.view.load().position
    }

    /// How far the engine has come, as far as it is known here.
    pub(super) fn tip(&self) -> Position {
        let live = self.live.lock();
        live.tip.max(live.replica.position())
    }

    /// The map was found gone after its tip was `tip`. The copy will never get there, so no write may wait for that.
    pub(super) fn note_end(&self, tip: Position, is_expected: bool) {
        self.end.lock().is_expected = is_expected;
        let mut live = self.live.lock();
        if live.tip <= tip {
            live.tip = Position::default();
        }
    }

    /// Waits until the copy shows nothing of the incarnation of `gone`.
    pub(super) async fn emptied(&self, gone: Position) {
        let mut progress = self.progress.subscribe();
        let over =
            |reached: &Position| reached.generation != gone.generation || self.view().entries.is_empty();
        drop(progress.wait_for(over).await);
    }

    /// Takes what is to be done, and whether a change has been waiting since some moment.
    pub(super) fn need(&self) -> (Need, Option<Instant>) {
        let live = self.live.lock();
        (live.need, live.early_since)
    }

    /// Says that something is to be done.
    pub(super) fn ask(&self, need: Need) {
        let mut live = self.live.lock();
        live.need = live.need.max(need);
        drop(live);
        self.kick.notify_one();
    }

    /// Begins to do what is needed: asking again from now on counts again.
    pub(super) fn begin(&self) {
        let mut live = self.live.lock();
        live.need = Need::Nothing;
        live.early_since = None;
    }

    /// Takes no more changes until [`LocalMap::install`].
    pub(super) fn pause(&self) {
        self.live.lock().paused = true;
    }

    pub(super) fn is_paused(&self) -> bool {
        self.live.lock().paused
    }

    /// See [`Replica::standing`].
    pub(super) fn standing(&self, before: Position, tip: Option<(Position, OpId)>) -> Standing {
        self.live.lock().replica.standing(before, tip)
    }

    /// Shows a freshly loaded state; with a reason, watchers get the difference as events.
    pub(super) fn install(&self, snapshot: Snapshot, reason: Option<Reason>) {
        let mut guard = self.live.lock();
        let live = &mut *guard;
        let mut events = Vec::new();
        let deadlines = snapshot.deadlines;
        let before = live.replica.entries().clone();
        let generation = live.replica.position().generation;
        if reason.is_some() && generation < snapshot.position.generation {
            self.replaced.fetch_max(generation, Ordering::AcqRel);
        }
        if snapshot.position.generation == 0 && generation > 0 {
            self.end.lock().position = live.replica.position();
        }
        live.replica.install(snapshot, reason, |event| events.push(event));
        live.need = Need::Nothing;
        live.early_since = None;
        live.paused = false;
        if live.order.is_some() {
            live.sort_keys();
        }
        let entries = live.replica.entries();
        let with_deadline =
            entries.iter().filter_map(|(key, entry)| Some((entry.expires?.get(), key.clone())));
        // Mostly there is none, and looking at every entry takes a while.
        live.deadlines = if deadlines { with_deadline.collect() } else { BTreeSet::new() };
        self.stamps.begin(None);
        rt::free(before.len(), (before, self.show(live)));
        self.stamps.end(None);
        events.iter().for_each(|event| tell(&live.channels, event));
        self.wake(live);
    }

    /// The earliest deadline of a key.
    pub(super) fn first_deadline(&self) -> Option<u64> {
        self.live.lock().deadlines.first().map(|(deadline, _)| *deadline)
    }

    /// The keys whose deadline is past at `now`, and the next deadline after that.
    pub(super) fn expired(&self, now: u64, most: usize) -> (Vec<Key>, Option<u64>) {
        let live = self.live.lock();
        let past = live.deadlines.iter().take_while(|(deadline, _)| *deadline <= now);
        let keys = past.take(most).map(|(_, key)| key.clone()).collect();
        let next = live.deadlines.iter().find(|(deadline, _)| *deadline > now);
        (keys, next.map(|(deadline, _)| *deadline))
    }

    /// Goes on in the next generation, if this batch is a bridge from where the copy is.
    fn cross(&self, live: &mut Live, batch: &Batch) -> bool {
        let from = live.replica.position();
        if live.need == Need::Rejoin(Cause::Forked) || !live.replica.cross(batch) {
            return false;
        }
        *self.left.lock() = from;
        // Changes of the new generation may have come too early.
        live.need = Need::Repair;
        self.show(live);
        self.wake(live);
        self.kick.notify_one();
        true
    }

    /// Swaps the view that readers see; gives the one before.
    fn show(&self, live: &Live) -> Arc<View> {
        let position = live.replica.position();
        let entries = live.replica.entries().clone();
        self.view.swap(Arc::new(View { position, entries, order: live.order.clone() }))
    }

    /// Wakes the callers that wait for events or for a revision: reads show the changes by now.
    fn wake(&self, live: &Live) {
        for channel in &live.channels {
            channel.wake();
        }
        self.progress.send_if_modified(|reached| {
            *reached = live.replica.position();
            self.progress.receiver_count() > 0 // mostly nobody waits, and waking nobody takes a while too
        });
    }
}

impl std::fmt::Debug for LocalMap {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "LocalMap({:?}, {:?})", self.position(), self.status())
    }
}

impl Live {
    fn sort_keys(&mut self) {
        self.order = Some(self.replica.entries().iter().map(|(key, _)| key.clone()).collect());
    }

    /// Whether the engine is known to have changes that are not applied here.
    fn is_behind(&self) -> bool {
        self.replica.waits() || self.tip > self.replica.position()
    }

    /// Keeps what this replica's own writes stored, even if it never applies them one by one.
    fn capture_values(&mut self, batch: &Batch, writer: u64) {
        if self.writes.is_empty() {
            return;
        }
        for change in batch.changes.iter().filter(|change| change.id.writer == writer) {
            if let (Some(captured), [Effect::Put { value, shape, deadline, .. }, ..]) =
                (self.writes.get_mut(&change.id.seq), &change.effects[..])
            {
                let (value, revision) = (value.clone(), change.revision);
                let entry = Entry { value, revision, expires: *deadline, shape: *shape };
                captured.after = Some(Arc::new(entry));
            }
        }
    }

    /// Notifies watchers, and caches above the core, of an effect that readers see by now.
    fn tell(&self, applied: &Applied, stamps: &Stamps) {
        stamps.end(applied.effect.key());
        if !self.channels.is_empty() {
            event::of_applied(applied, |event| tell(&self.channels, &event));
        }
    }

    /// Keeps what follows from an applied effect: the order of keys, their deadlines, what a write waits for.
    fn note(&mut self, applied: &Applied, writer: u64) {
        let (Some(key), Some(Touched { old, new, count })) = (applied.effect.key(), &applied.touched) else {
            self.order.iter_mut().for_each(imbl::OrdSet::clear);
            return rt::free(self.deadlines.len(), std::mem::take(&mut self.deadlines));
        };
        if let Some(order) = &mut self.order {
            if new.is_none() {
                order.remove(key);
            } else if old.is_none() {
                order.insert(key.clone());
            }
        }
        let deadline = |entry: &Option<Arc<Entry>>| entry.as_ref()?.expires.map(|deadline| deadline.get());
        let (was, is) = (deadline(old), deadline(new));
        if was != is {
            was.map(|deadline| self.deadlines.remove(&(deadline, key.clone())));
            is.map(|deadline| self.deadlines.insert((deadline, key.clone())));
        }
        if applied.id.writer == writer
            && let Some(captured) = self.writes.get_mut(&applied.id.seq)
        {
            captured.before = old.clone().filter(|entry| entry.alive(applied.at));
            captured.after = new.clone();
            captured.count = *count;
        }
    }
}

impl MapListener for LocalMap {
    fn position(&self) -> Position {
        let position = Self::position(self);
        if position.generation > 0 {
            return position;
        }
        // If the engine has lost the whole map, it must not give out the old revisions again.
        let end = *self.end.lock();
        if end.is_expected { position } else { end.position }
    }

    fn reached(&self, position: Position) {
        let mut live = self.live.lock();
        live.tip = live.tip.max(position);
        if live.is_behind() {
            live.early_since = live.early_since.or_else(|| Some(time::now()));
            drop(live);
            self.kick.notify_one();
        }
    }

    fn batch(&self, batch: &Batch, source: Source) {
        let mut guard = self.live.lock();
        let live = &mut *guard;
        if live.paused {
            return live.capture_values(batch, self.writer);
        }
        let from = live.replica.position();
        if batch.generation > from.generation && self.cross(live, batch) {
            return;
        }
        let mut applied = std::mem::take(&mut live.scratch);
        let effects = batch.changes.iter().flat_map(|change| &change.effects);
        let cleared = live.replica.entries().cleared_by(effects);
        let mut need = Need::Nothing;
        let mut all = true;
        for change in &batch.changes {
            let step = live.replica.offer(batch.generation, batch.at, change, source, &mut applied);
            all &= step == Step::Applied;
            match step {
                Step::Applied | Step::Duplicate => {}
                Step::Early => live.early_since = live.early_since.or_else(|| Some(time::now())),
                Step::Hole => need = need.max(Need::Repair),
                Step::Forked => need = need.max(Need::Rejoin(Cause::Forked)),
                Step::NewGeneration => need = need.max(Need::Rejoin(Cause::NewGeneration)),
            }
        }
        if !all {
            live.capture_values(batch, self.writer);
        }
        if !applied.is_empty() {
            applied.iter().for_each(|effect| live.note(effect, self.writer));
            applied.iter().for_each(|applied| self.stamps.begin(applied.effect.key()));
            let before = self.show(live);
            if let Some(cleared) = cleared {
                rt::free(cleared.len(), (cleared, before));
            } else if let Some(before) = Arc::into_inner(before).filter(|before| before.position == from) {
                // Nobody reads the view before any more: its copy is the next to be changed.
                live.replica.take_over(before.entries, &applied);
            }
            applied.iter().for_each(|effect| live.tell(effect, &self.stamps));
            self.wake(live);
        }
        applied.clear();
        live.scratch = applied;
        if !live.is_behind() {
            live.early_since = None;
        }
        live.need = live.need.max(need);
        let wake = need != Need::Nothing || live.early_since.is_some() || !live.deadlines.is_empty();
        drop(guard);
        if wake {
            self.kick.notify_one();
        }
    }

    fn knows(&self, first: Position, id: OpId, count: u64) -> bool {
        let live = self.live.lock();
        !live.paused && live.replica.has(first, id, count)
    }

    fn lost(&self) {
        let since = time::steady_ms();
        self.deaf.store(since, Ordering::Relaxed);
        self.set_status(Status::Stale { since });
    }

    fn restored(&self) {
        self.deaf.store(0, Ordering::Relaxed);
        self.ask(Need::Repair);
    }
}

fn tell(channels: &[Arc<Channel>], event: &Event) {
    for channel in channels {
        channel.push(event);
    }
}

/// A number for each of 1,024 groups of keys that rises when one of them changes: with it a cache above the
/// core (a decoded value in another language) sees by one atomic read that its entry still holds. It is odd
/// while a change is being shown: what is read then, old or new, is not to be kept.
#[derive(Debug)]
pub struct Stamps(Box<[AtomicU64]>);

impl Default for Stamps {
    fn default() -> Self {
        Self((0..Self::GROUPS).map(|_| AtomicU64::new(0)).collect())
    }
}

impl Stamps {
    /// How many groups there are.
    pub const GROUPS: usize = 1_024;

    /// The numbers.
    #[must_use]
    pub fn all(&self) -> &[AtomicU64] {
        &self.0
    }

    /// The group of `key`.
    #[must_use]
    pub fn group(key: &str) -> usize {
        // FNV-1a: any spread will do, and the group is asked once per key and cache.
        let mix = |hash: u32, byte: u8| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
        key.bytes().fold(0x811c_9dc5, mix) as usize % Self::GROUPS
    }

    /// A key is about to change, or all are: whatever was kept of its group no longer holds.
    fn begin(&self, key: Option<&Key>) {
        for stamp in self.of(key) {
            stamp.fetch_or(1, Ordering::AcqRel);
        }
    }

    /// The change is shown. Several of one batch may be in one group, which ends with the first.
    fn end(&self, key: Option<&Key>) {
        for stamp in self.of(key) {
            stamp.fetch_add(stamp.load(Ordering::Relaxed) & 1, Ordering::Release);
        }
    }

    fn of(&self, key: Option<&Key>) -> &[AtomicU64] {
        match key {
            Some(key) => std::slice::from_ref(&self.0[Self::group(key)]),
            None => &self.0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stamp_is_odd_while_changes_are_shown_and_higher_afterwards() {
        let (stamps, key) = (Stamps::default(), Key::from("k"));
        let now = || stamps.all()[Stamps::group(&key)].load(Ordering::Acquire);
        for before in [0, 2] {
            assert_eq!(now(), before);
            stamps.begin(Some(&key));
            stamps.begin(None);
            assert_eq!(now(), before + 1);
            stamps.end(Some(&key));
            stamps.end(None);
        }
        assert_eq!(now(), 4);
        assert!(stamps.all().iter().all(|stamp| stamp.load(Ordering::Acquire) % 2 == 0));
    }
}
