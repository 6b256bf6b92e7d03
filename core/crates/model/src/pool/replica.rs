//! What a node knows of the jobs of its slots: a copy on which it takes steps, and which of them it can start.
//!
//! Guarantees: a step is taken on all that is known to the copy, and counts when the engine has written what it changes
//! ([`Write`]); until then nothing else changes the slot here, and if it does not count, what it has changed is read again.
//! What others change is taken in by its number: nothing twice, and a gap is noticed.
//! Relies on: one step of a slot at a time. [`super::holding`] says which slots there are.

use std::collections::BTreeSet;
use std::sync::Arc;

use smol_str::SmolStr;

use super::backlog::{Change, Retention, announced, counts};
use super::cells::{Asks, By, Cell, News, Write};
use super::fence::Fence;
use super::job::{Kinds, Phase, Record, Token, Work};
use super::limit::{self, Limit};
use super::queue::{Place, Queue, places};
use super::store::{Store, job_cell, record};
use super::{JobId, Refused, SlotId};
use crate::hash::FixedMap;

/// How many jobs without a node are seen to in one step, and about how many bytes they have.
const STEP: (usize, usize) = (100, 64 << 10);

/// A slot as it is known here.
#[derive(Clone, Debug, Default)]
struct Held {
    /// Up to which change by others it is known.
    heard: u64,
    /// Whether it cannot change here just now: it is being read, or a step is on its way.
    busy: bool,
    /// How often it was to be read,
    asked: u64,
    /// the last of these for which a read has begun,
    reading: u64,
    /// and for which one has ended. What was asked for since is not answered by it.
    read: u64,
    /// Up to which change by others it was known when it was read last.
    loaded: u64,
    /// What came meanwhile.
    later: Vec<News>,
    /// Jobs that may have been read before the news of them came. By then they may have run here, or be gone.
    ahead: BTreeSet<JobId>,
    /// Whether jobs may be started.
    starts: bool,
    /// Whether a job may be said to run and not be here. Looking for it costs a step for each that runs.
    may_have_lost: bool,
    /// Cells that cannot be read. The copy does without them, so no step changes them.
    unreadable: BTreeSet<String>,
}

impl Held {
    /// A job is so, and is not worked on here. Whether it may be started.
    fn see(&mut self, record: &Record) -> bool {
        self.may_have_lost |= record.state.phase() == Phase::Running;
        self.starts
    }
}

fn borrowed((name, value): &Cell) -> (&str, Option<&[u8]>) {
    (name, value.as_deref())
}

/// What has become of news.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Heard {
    /// These jobs are others by now.
    Jobs(Vec<JobId>),
    /// It will be taken in later.
    Later,
    /// Something before it, or its cells, are missing: the slot is to be read again.
    Missing,
}

/// What is to be done in a slot beside running jobs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Care {
    /// Jobs are said to run in these runs and are not here: their node is dead, or has given them up.
    Orphans(Vec<(JobId, Token)>),
    /// Time has ended something about a job.
    Expire(JobId),
    /// A schedule has ticked.
    Tick(String),
    /// Jobs that have ended are to go, or are to tell others.
    Sweep,
}

/// The slots of a node.
#[derive(Clone, Debug)]
pub struct Replica {
    /// The copy, with the board.
    pub store: Store,
    /// What can start.
    pub queue: Queue,
    held: FixedMap<SlotId, Held>,
    /// Jobs that are worked on here: they are in no queue.
    here: BTreeSet<Place>,
    /// Slots with schedules.
    ticking: BTreeSet<SlotId>,
    /// Unreadable cells that are not reported yet.
    pub unreported: Vec<(SlotId, String)>,
}

impl Replica {
    /// A node that knows no slots yet, and can run these kinds.
    #[must_use]
    pub fn new(kinds: Kinds) -> Self {
        Self {
            store: Store::copy(),
            queue: Queue::new(kinds),
            held: FixedMap::default(),
            here: BTreeSet::new(),
            ticking: BTreeSet::new(),
            unreported: Vec::new(),
        }
    }

    /// A slot is to be read, for the first time or again. A step that is on its way goes on.
    pub fn outdate(&mut self, slot: SlotId) {
        self.held.entry(slot).or_insert_with(|| Held { starts: true, ..Held::default() }).asked += 1;
        self.queue.drop_slot(slot);
    }

    /// A read of a slot begins; no step is on its way.
    pub fn begin(&mut self, slot: SlotId) {
        self.outdate(slot);
        if let Some(held) = self.held.get_mut(&slot) {
            (held.busy, held.reading) = (true, held.asked);
        }
        self.store.hold(slot);
    }

    /// Its cells were read, after it was seen to be at the change `heard`. Gives nothing if the slot is not ours.
    pub fn load<'a>(
        &mut self,
        slot: SlotId,
        heard: u64,
        cells: impl IntoIterator<Item = (&'a str, &'a [u8])>,
    ) -> Option<Heard> {
        self.held.get_mut(&slot)?.unreadable.clear();
        self.put(slot, cells.into_iter().map(|(name, value)| (name, Some(value))));
        let held = self.held.get_mut(&slot)?;
        (held.heard, held.loaded, held.read) = (heard, heard, held.reading);
        let backlog = &self.store.part(slot)?.backlog;
        held.ahead = backlog.iter().filter(|(_, job)| job.seq > heard).map(|(id, _)| id.clone()).collect();
        let jobs: Vec<JobId> = backlog.iter().map(|(id, _)| id.clone()).collect();
        self.offer(slot, &jobs);
        // Others of their keys wait for those that are here.
        let here = jobs.into_iter().map(|id| (slot, id)).filter(|place| self.here.contains(place));
        for place in here.collect::<Vec<Place>>() {
            if let Some(record) = self.store.job(slot, &place.1) {
                self.queue.put_given(&place, record);
            }
        }
        self.note_schedules(slot);
        Some(self.go_on(slot))
    }

    fn note_schedules(&mut self, slot: SlotId) {
        if self.store.part(slot).is_some_and(|part| !part.schedules.is_empty()) {
            self.ticking.insert(slot);
        } else {
            self.ticking.remove(&slot);
        }
    }

    /// Only these slots are still ours.
    pub fn keep(&mut self, ours: impl Fn(SlotId) -> bool) {
        let gone: Vec<SlotId> = self.held.keys().copied().filter(|slot| !ours(*slot)).collect();
        gone.into_iter().for_each(|slot| self.end(slot));
    }

    /// The slot is not ours any more.
    pub fn end(&mut self, slot: SlotId) {
        self.ticking.remove(&slot);
        self.held.remove(&slot);
        self.store.let_go(slot);
        self.queue.drop_slot(slot);
    }

    /// Nothing more of the slot is to be started.
    pub fn drain(&mut self, slot: SlotId) {
        if let Some(held) = self.held.get_mut(&slot) {
            held.starts = false;
        }
        self.queue.drop_slot(slot);
    }

    /// Up to which change by others a slot is known.
    #[must_use]
    pub fn heard(&self, slot: SlotId) -> Option<u64> {
        self.held.get(&slot).map(|held| held.heard)
    }

    /// Whether a slot has been read, and no step of it is on its way.
    #[must_use]
    pub fn is_quiet(&self, slot: SlotId) -> bool {
        self.held.get(&slot).is_some_and(|held| !held.busy && held.read == held.asked)
    }

    /// Others have changed a slot.
    pub fn hear(&mut self, news: News) -> Heard {
        let Some(held) = self.held.get_mut(&news.slot) else { return Heard::Jobs(Vec::new()) };
        if held.busy || held.read != held.asked {
            held.later.push(news);
            return Heard::Later;
        }
        if news.number <= held.heard {
            return Heard::Jobs(Vec::new());
        }
        if news.number != held.heard + 1 || news.cells.is_empty() {
            return Heard::Missing;
        }
        held.heard = news.number;
        let cells: Vec<&Cell> = news.cells.iter().filter(|cell| !self.is_past(&news, cell)).collect();
        self.put(news.slot, cells.into_iter().map(borrowed));
        let jobs = news.cells.iter().filter_map(|(name, _)| name.strip_prefix(['j', 'i'])).map(JobId::new);
        let jobs: Vec<JobId> = jobs.collect();
        self.offer(news.slot, &jobs);
        self.note_schedules(news.slot);
        Heard::Jobs(jobs)
    }

    /// Whether a cell shows how a job began that was read before this news came, and has gone on here.
    ///
    /// Its number alone does not tell: the jobs of schedules are numbered by the slot's owner, and others may get the same numbers.
    fn is_past(&self, news: &News, (name, value): &Cell) -> bool {
        let ahead = self.held.get(&news.slot).map(|held| &held.ahead);
        let Some(id) = name.strip_prefix('j').filter(|id| ahead.is_some_and(|ahead| ahead.contains(*id)))
        else {
            return false;
        };
        let is_untouched = |job: &Record| job.starts == 0 && job.state.phase() == Phase::Waiting;
        let begins =
            value.as_deref().and_then(record).is_some_and(|job| job.seq == news.number && is_untouched(&job));
        begins && !self.store.job(news.slot, id).is_some_and(is_untouched)
    }

    fn put<'a>(&mut self, slot: SlotId, cells: impl IntoIterator<Item = (&'a str, Option<&'a [u8]>)>) {
        let Some(Held { unreadable, .. }) = self.held.get_mut(&slot) else { return };
        for (name, value) in cells {
            if self.store.put(slot, name, value).is_some() {
                unreadable.remove(name);
                continue;
            }
            self.store.put(slot, name, None);
            if unreadable.insert(name.to_owned()) {
                self.unreported.push((slot, name.to_owned()));
            }
        }
        // A resident that ran without its inbox would overwrite its messages and its state.
        for id in unreadable.iter().filter_map(|name| name.strip_prefix('i')) {
            self.store.put(slot, &job_cell(id), None);
        }
    }

    /// Takes a step as the slot's owner. What comes back is to be written, and then [`done`](Self::done) or
    /// [`undone`](Self::undone) to be called; without that the step has changed nothing. The step names the cells that it has
    /// changed beside jobs.
    ///
    /// # Errors
    /// Those of the step.
    pub fn step<T>(
        &mut self,
        fence: Fence,
        step: impl FnOnce(&mut Store) -> Result<(T, Vec<Change>, Vec<String>), Refused>,
    ) -> Result<(T, Option<Write>), Refused> {
        let held = self.held.get_mut(&fence.slot).ok_or(Refused::Fenced)?;
        let (value, changes, others) = step(&mut self.store)?;
        let cells = self.store.changed(fence.slot, &changes, others);
        if changes.is_empty() && cells.is_empty() {
            return Ok((value, None));
        }
        held.busy = true;
        let ended = announced(&changes);
        let by = By::Owner(fence, held.heard);
        let asks = changes.iter().find_map(|change| change.asks).map_or(Asks::Nothing, Asks::Start);
        let (slot, counts) = (fence.slot, counts(&changes));
        Ok((value, Some(Write { slot, by, new: None, more: Vec::new(), cells, ended, counts, asks })))
    }

    /// A step counts.
    pub fn done(&mut self, slot: SlotId, write: &[String]) -> Heard {
        let jobs: Vec<JobId> =
            write.iter().filter_map(|name| name.strip_prefix('j')).map(JobId::new).collect();
        self.offer(slot, &jobs);
        self.go_on(slot)
    }

    /// A step does not count: these cells that it had changed are so.
    pub fn undone(&mut self, slot: SlotId, cells: &[Cell]) -> Heard {
        self.put(slot, cells.iter().map(borrowed));
        let names: Vec<String> = cells.iter().map(|(name, _)| name.clone()).collect();
        self.done(slot, &names)
    }

    /// The slot can change again: takes in what came meanwhile.
    fn go_on(&mut self, slot: SlotId) -> Heard {
        let Some(held) = self.held.get_mut(&slot) else { return Heard::Jobs(Vec::new()) };
        held.busy = false;
        let mut jobs = Vec::new();
        if held.read != held.asked {
            return Heard::Jobs(jobs);
        }
        for news in std::mem::take(&mut held.later) {
            match self.hear(news) {
                Heard::Jobs(more) => jobs.extend(more),
                other => return other,
            }
        }
        Heard::Jobs(jobs)
    }

    /// Jobs may be startable, or not any more.
    fn offer(&mut self, slot: SlotId, jobs: &[JobId]) {
        let Some(held) = self.held.get_mut(&slot) else { return };
        for job in jobs {
            let place = (slot, job.clone());
            match self.store.job(slot, job) {
                Some(record) if !self.here.contains(&place) && held.see(record) => {
                    self.queue.put(&place, record);
                }
                Some(_) => {}
                None => self.queue.remove(&place),
            }
        }
    }

    /// The job to start now, if there is one; it is here from now on.
    pub fn next(&mut self, now: u64) -> Option<(Place, Arc<Record>)> {
        loop {
            let place = self.queue.next(now)?;
            if let Some(record) = self.store.part(place.0).and_then(|part| part.backlog.snapshot(&place.1))
                && self.here.insert(place.clone())
            {
                return Some((place, record));
            }
        }
    }

    /// The limits that may hold back the start of a job.
    #[must_use]
    pub fn limits(&self, record: &Record) -> Vec<SmolStr> {
        let limits = self.store.limits();
        let mut names = if limits.is_empty() { Vec::new() } else { limit::names(&record.spec) };
        names.retain(|name| limits.get(name).is_some_and(Limit::counts_starts));
        names
    }

    /// Whether a handler may be called before the start of its job is written, which saves a short run a third of what it costs. It needs
    /// a [permit](super::permits) of each of its `limits` then.
    ///
    /// Nobody else may depend on that start: nothing can change the job just before, and no rate counts it. And the job must not
    /// have been there when an earlier owner of the slot died, which may have been its fault: such a death is counted.
    #[must_use]
    pub fn may_begin_unwritten(&self, fence: Fence, record: &Record, limits: &[SmolStr]) -> bool {
        let Record { spec, seq, starts, .. } = record;
        let is_first = fence.epoch == 1 || self.held.get(&fence.slot).is_some_and(|held| *seq > held.loaded);
        let is_plain = *starts == 0
            && spec.work == Work::Task
            && spec.unique.is_none()
            && spec.deadline.is_none()
            && !spec.ends_batch();
        let has_permits = |name: &SmolStr| self.store.limits().get(name).is_some_and(Limit::has_permits);
        is_first && is_plain && limits.iter().all(has_permits)
    }

    /// A job is not worked on here any more; `refused` says why it was not even started.
    pub fn leave(&mut self, place: &Place, refused: Option<&Refused>) {
        self.here.remove(place);
        let held = self.held.get_mut(&place.0);
        let record = self.store.job(place.0, &place.1);
        match record.filter(|record| held.is_some_and(|held| held.see(record))) {
            Some(record) => match refused {
                Some(why) => self.queue.refused(place, record, why),
                None => self.queue.put(place, record),
            },
            None => self.queue.remove(place),
        }
    }

    /// How many jobs of a slot are worked on here.
    #[must_use]
    pub fn running(&self, slot: SlotId) -> usize {
        self.here.range(places(slot)).count()
    }

    /// What is to be done next in a slot, if anything is.
    #[must_use]
    pub fn care(&mut self, slot: SlotId, now: u64, keep: Retention) -> Option<Care> {
        if !self.is_quiet(slot) {
            return None;
        }
        let part = self.store.part(slot)?;
        let is_here = |id: &JobId| self.here.contains(&(slot, id.clone()));
        if let Some(held) = self.held.get_mut(&slot).filter(|held| held.may_have_lost) {
            let mut bytes = 0;
            let fits = |(id, _): &(&JobId, Token)| {
                let fits = bytes < STEP.1;
                bytes += part.backlog.get(id).map_or(0, |record| record.spec.payload.len());
                fits
            };
            let lost = part.backlog.running().filter(|(id, _)| !is_here(id)).take_while(fits).take(STEP.0);
            let lost: Vec<_> = lost.map(|(id, token)| (id.clone(), token)).collect();
            if !lost.is_empty() {
                return Some(Care::Orphans(lost));
            }
            held.may_have_lost = false;
        }
        if part.backlog.is_loose() || part.backlog.has_old(now, keep) {
            return Some(Care::Sweep);
        }
        let mut ticks =
            part.schedules.iter().filter(|(_, schedule)| schedule.next.is_some_and(|next| next <= now));
        let starts = self.held.get(&slot).is_some_and(|held| held.starts);
        if let Some((name, _)) = ticks.next().filter(|_| starts) {
            return Some(Care::Tick(name.clone()));
        }
        let mut overdue = self.queue.overdue(now).filter(|(of, id)| *of == slot && !is_here(id));
        overdue.next().map(|(_, id)| Care::Expire(id.clone()))
    }

    /// When time alone brings something.
    #[must_use]
    pub fn next_turn(&self) -> Option<u64> {
        let parts = self.ticking.iter().filter_map(|slot| self.store.part(*slot));
        let ticks = parts.flat_map(|part| part.schedules.values()).filter_map(|schedule| schedule.next);
        ticks.chain(self.queue.next_turn()).min()
    }
}

#[cfg(test)]
#[path = "replica_tests.rs"]
mod tests;
