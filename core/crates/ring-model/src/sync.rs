//! Which partitions a peer has, and how it gets what it lacks: from others that have them, a few at a time.
//!
//! Guarantees: an owner is *synced* in a layout only when it has all that a majority could have acknowledged before the view that
//! began that layout. It has pulled the partition from [enough] synced owners of the oldest layout, all in the
//! present view. So none of them took writes of earlier views meanwhile.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use super::message::{Page, Pull};
use super::{PartitionId, PeerId};
use crate::data::record::{Key, Record};
use crate::data::store::{LEAVES, Partition, leaf};
use crate::membership::layout::Layout;
use crate::membership::view::{FIRST, View, enough};

/// How many pulls may be under way at once. Each asks for its next page when the last one has come, so only the network and the
/// processors limit a hand-over.
const PULLS: usize = 8;
/// The [work] that a page is, unless its last record is large: a call that comes behind one waits for a fraction of a millisecond.
const PAGE: usize = 128;
/// How many bytes are as much work as a record without any.
const BYTES: usize = 256;
/// When a question is asked again, and when somebody else is asked, in milliseconds.
const PATIENCE: u64 = 300;
const GIVE_UP: u64 = 1_500;
/// From how many bytes on a page may hold up others on a slow line, and how many milliseconds the next one may take then.
const LARGE: usize = 16 << 10;
const LOADED: u64 = 3_000;

/// How far a pull is.
#[derive(Clone, Copy, Debug)]
struct Cursor {
    from: u64,
    since: Option<u64>,
    /// When the next page was asked for last, and when for the first time. None if it was not yet.
    asked: Option<(u64, u64)>,
}

impl Cursor {
    const fn at(from: u64, since: Option<u64>) -> Self {
        Self { from, since, asked: None }
    }

    fn is_due(&self, now: u64, loaded: u64) -> bool {
        self.asked.is_none_or(|(last, _)| now >= loaded.max(last + PATIENCE))
    }

    fn is_hopeless(&self, now: u64, loaded: u64) -> bool {
        // At most the pages of all other pulls are ahead of its own.
        self.asked
            .is_some_and(|(_, first)| now >= loaded.clamp(first + GIVE_UP, first + PULLS as u64 * LOADED))
    }
}

/// What a peer knows about its partitions, beside their records.
#[derive(Clone, Debug)]
pub struct Sync {
    me: PeerId,
    /// The number of the newest layout in which each partition was synced. It is a list, because each tick reads all of it.
    synced: Vec<Option<u64>>,
    /// How often that list has changed.
    changes: u64,
    /// Those that it has pulled each partition from, in this view.
    got: BTreeMap<PartitionId, BTreeSet<PeerId>>,
    pulls: BTreeMap<(PartitionId, PeerId), Cursor>,
    /// What others have offered and differs from what is here. It is pulled when there is capacity.
    wanted: BTreeSet<(PartitionId, PeerId)>,
    /// The last of those that was begun. They take turns: some stay different until all have forgotten what was deleted.
    last_begun: (PartitionId, PeerId),
    /// Up to when others have what is here, by the clock here.
    given: BTreeMap<(PartitionId, PeerId), u64>,
    /// Until when pages may be late because large values are ahead of them. To ask again would only make that worse.
    loaded: u64,
}

impl Sync {
    /// A peer that has nothing yet.
    #[must_use]
    pub fn new(me: PeerId) -> Self {
        Self {
            me,
            synced: Vec::new(),
            changes: 0,
            got: BTreeMap::new(),
            pulls: BTreeMap::new(),
            wanted: BTreeSet::new(),
            last_begun: (0, 0),
            given: BTreeMap::new(),
            loaded: 0,
        }
    }

    /// A peer that has [synced](Self::synced) these layouts.
    #[must_use]
    pub fn restored(me: PeerId, synced: Vec<Option<u64>>) -> Self {
        Self { synced, ..Self::new(me) }
    }

    /// For each partition, the newest layout in which it was synced.
    #[must_use]
    pub fn synced(&self) -> &[Option<u64>] {
        &self.synced
    }

    /// A number that changes with those.
    #[must_use]
    pub const fn changes(&self) -> u64 {
        self.changes
    }

    /// A peer gets its first view. If it has owned a partition since the ring began, it has what there was then: nothing.
    pub fn begin(&mut self, layout: &Layout) {
        self.synced.clear();
        for partition in layout.partitions() {
            if layout.since(partition) == FIRST && layout.owns(self.me, partition) {
                self.set_synced(partition, FIRST);
            }
        }
    }

    fn set_synced(&mut self, partition: PartitionId, layout: u64) {
        let at = usize::from(partition);
        self.synced.resize(self.synced.len().max(at + 1), None);
        self.synced[at] = Some(layout);
        self.changes += 1;
    }

    /// Another view has begun. What others had they may have dropped, if they were away for some views.
    pub fn begin_view(&mut self) {
        self.stop();
        self.given.clear();
    }

    /// Forgets what was under way.
    pub fn stop(&mut self) {
        self.got.clear();
        self.pulls.clear();
        self.wanted.clear();
    }

    /// Whether an owner has what it owns in a layout.
    #[must_use]
    pub fn is_synced(&self, layout: &Layout, partition: PartitionId) -> bool {
        let synced = self.synced.get(usize::from(partition)).copied().flatten();
        synced.is_some_and(|number| number >= layout.since(partition)) || !layout.uses(partition)
    }

    /// The partitions that it owns and has not got.
    pub fn lacking<'a>(&'a self, layout: &'a Layout) -> impl Iterator<Item = PartitionId> + 'a {
        let partitions = layout.partitions();
        partitions.filter(|partition| layout.owns(self.me, *partition) && !self.is_synced(layout, *partition))
    }

    /// Whether it has all that it owns in a layout.
    #[must_use]
    pub fn is_complete(&self, layout: &Layout) -> bool {
        self.lacking(layout).next().is_none()
    }

    /// Whether an owner in the oldest layout may give others what it has of a partition. One that is not synced may if so many owners
    /// are lost that all others are asked, and in a tier with fewer copies, where there may be no other.
    #[must_use]
    pub fn is_source(&self, view: &View, partition: PartitionId) -> bool {
        let oldest = view.oldest();
        let is_needed = || {
            let left = oldest.owners(partition).filter(|owner| !view.is_lost(*owner)).count();
            left <= enough(oldest.owners(partition).count()) || oldest.sizes().tier(partition) > 0
        };
        self.is_synced(oldest, partition) || is_needed()
    }

    /// Takes note of what follows from the view, and begins the pulls that are needed next. `is_there` says who may answer, and
    /// `is_skipped` which owner of a partition nobody waits for.
    pub fn go_on(
        &mut self,
        view: &View,
        now: u64,
        is_there: impl Fn(PeerId) -> bool,
        is_skipped: impl Fn(PartitionId, PeerId) -> bool,
    ) {
        self.pulls.retain(|_, cursor| !cursor.is_hopeless(now, self.loaded));
        let lacking: Vec<PartitionId> = self.lacking(view.newest()).collect();
        for partition in lacking {
            let oldest = view.oldest();
            let owners: Vec<PeerId> = oldest.owners(partition).collect();
            // Others may have given something too, but they need not have all.
            let got = self.got.get(&partition);
            let has: Vec<PeerId> =
                owners.iter().copied().filter(|owner| got.is_some_and(|got| got.contains(owner))).collect();
            let left = owners.iter().filter(|owner| !is_skipped(partition, **owner)).count();
            let needed = if oldest.uses(partition) { enough(owners.len()).min(left) } else { 0 };
            let itself = usize::from(owners.contains(&self.me) && self.is_source(view, partition));
            if has.len() + itself >= needed {
                self.set_synced(partition, view.newest().number());
                continue;
            }
            let is_asked = self.pulls.range((partition, 0)..=(partition, PeerId::MAX)).next().is_some();
            let sources = owners.into_iter().filter(|owner| *owner != self.me && !has.contains(owner));
            // Another one each time, as a source may be there and not have what it owns.
            let sources: Vec<PeerId> = sources.filter(|owner| is_there(*owner)).collect();
            if !is_asked && !sources.is_empty() {
                let attempt = usize::try_from(now / GIVE_UP).unwrap_or(0);
                self.pull(partition, sources[attempt % sources.len()]);
            }
        }
        self.wanted.retain(|(_, from)| is_there(*from));
        self.pull_wanted();
    }

    /// Gets what a peer has of these partitions, a few at a time.
    pub fn want(&mut self, partitions: impl Iterator<Item = PartitionId>, from: PeerId) {
        let places = partitions.map(|partition| (partition, from));
        self.wanted.extend(places.filter(|place| !self.pulls.contains_key(place)));
        self.pull_wanted();
    }

    fn pull_wanted(&mut self) {
        while self.pulls.len() < PULLS {
            let behind = self.wanted.range((Bound::Excluded(self.last_begun), Bound::Unbounded));
            let Some(&next) = behind.chain(&self.wanted).next() else { return };
            self.wanted.remove(&next);
            self.last_begun = next;
            self.pull(next.0, next.1);
        }
    }

    /// Begins to get what a peer has of a partition, if it is not busy with others.
    pub fn pull(&mut self, partition: PartitionId, from: PeerId) {
        if self.pulls.len() < PULLS {
            self.pulls.entry((partition, from)).or_insert(Cursor::at(0, None));
        }
    }

    /// The questions that are to be asked now.
    pub fn asks(&mut self, now: u64, leaves: impl Fn(PartitionId) -> [u64; LEAVES]) -> Vec<(PeerId, Pull)> {
        let mut asks = Vec::new();
        for (&(partition, peer), cursor) in
            self.pulls.iter_mut().filter(|(_, cursor)| cursor.is_due(now, self.loaded))
        {
            cursor.asked = Some((now, cursor.asked.map_or(now, |(_, first)| first)));
            let leaves = Box::new(leaves(partition));
            asks.push((peer, Pull { partition, from: cursor.from, leaves, since: cursor.since }));
        }
        asks
    }

    /// A page has come, and its records are about to be kept. Whether it was the last one: then this peer has all that the other had.
    pub fn took(&mut self, from: PeerId, page: &Page, now: u64) -> bool {
        if page.records.iter().map(|(_, record)| record.size()).sum::<usize>() >= LARGE {
            self.loaded = now + LOADED;
        }
        let place = (page.partition, from);
        let Some(cursor) = self.pulls.get_mut(&place) else { return false };
        if cursor.from != page.from || cursor.since.is_some_and(|since| since != page.since) {
            return false;
        }
        if let Some(next) = page.next {
            *cursor = Cursor::at(next, Some(page.since));
            return false;
        }
        self.pulls.remove(&place);
        self.got.entry(page.partition).or_default().insert(from);
        true
    }

    /// A peer has what was here at `since`. Up to when it was known to have that before.
    pub fn gave(&mut self, partition: PartitionId, to: PeerId, since: u64) -> u64 {
        let given = self.given.entry((partition, to)).or_default();
        std::mem::replace(given, since.max(*given))
    }

    /// Whether a peer has confirmed a partition in this view.
    #[must_use]
    pub fn has_given(&self, partition: PartitionId, to: PeerId) -> bool {
        self.given.contains_key(&(partition, to))
    }

    /// Up to when a peer has what is here.
    #[must_use]
    pub fn given_to(&self, partition: PartitionId, to: PeerId) -> u64 {
        self.given.get(&(partition, to)).copied().unwrap_or(0)
    }

    /// Up to when all owners have what is here, this peer aside.
    #[must_use]
    pub fn given(&self, layout: &Layout, partition: PartitionId) -> u64 {
        let others = layout.owners(partition).filter(|owner| *owner != self.me);
        others.map(|owner| self.given_to(partition, owner)).min().unwrap_or(u64::MAX)
    }
}

/// The work that it is to bring a record from one peer to another.
fn work(key: &Key, record: &Record) -> usize {
    1 + (key.len() + record.size()) / BYTES
}

/// The answer to a pull: what is in the parts that are different, until the page is full.
#[must_use]
pub fn answer(pull: &Pull, partition: Option<&Partition>, now: u64) -> Page {
    let since = pull.since.unwrap_or(now);
    let mut page =
        Page { partition: pull.partition, from: pull.from, next: None, records: Vec::new(), since };
    let Some(partition) = partition else { return page };
    let parts = (leaf(pull.from)..LEAVES).filter(|part| partition.leaves()[*part] != pull.leaves[*part]);
    let mut done = 0;
    // The hash of the last record: the next page begins behind it, so that it has all records of one hash.
    let mut last = None;
    for (hash, stored) in parts.flat_map(|part| partition.list(part, pull.from)) {
        if done >= PAGE && last != Some(hash) {
            page.next = Some(hash);
            break;
        }
        let (key, record) = stored.entry();
        (done, last) = (done + work(&key, &record), Some(hash));
        page.records.push((key, record));
    }
    page
}

#[cfg(test)]
#[path = "sync_tests.rs"]
mod tests;
