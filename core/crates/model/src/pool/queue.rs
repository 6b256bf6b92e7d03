//! Which job a node starts next, of all the slots that it works on.
//!
//! Guarantees: what can start is found, whatever order things happen in: a job that is due, whose key is free, whose tenant
//! and kind are not held back, and whose kind has a handler here. Tenants take turns ([`super::fair`]); within one, priority
//! and age decide, so that nothing waits for ever; jobs of a key start in order. A choice costs the logarithm of what
//! waits, and looks at the kinds of one tenant.
//! Relies on: it is told of every change of a job of its slots ([`Queue::put`]). It is only an index: what it gives is started
//! at the engine, which may refuse, and it can be made anew from the records at any time.

mod entries;
mod lane;
mod misplaced;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use smol_str::SmolStr;

use self::entries::Entries;
use self::lane::Lane;
use super::fair::Fair;
use super::job::{Kind, Kinds, Phase, Record, State};
use super::limit;
use super::{JobId, Refused, SlotId};

/// How much longer one must have waited to come before another of one priority more, in milliseconds.
const AGEING: u64 = 30_000;

/// A job of a slot.
pub type Place = (SlotId, JobId);

/// The places of all jobs of a slot.
#[must_use]
pub const fn places(slot: SlotId) -> Range<Place> {
    (slot, JobId::new_static(""))..(slot + 1, JobId::new_static(""))
}

/// The order of jobs: when they were asked for, earlier by their priority, and their number in the slot.
type Rank = (u64, u64);

/// Jobs that can start, by kind, in their order.
type Ready = BTreeMap<Kind, BTreeSet<(Rank, Place)>>;

/// What is known of a job.
#[derive(Clone, Debug)]
struct Entry {
    kind: Kind,
    tenant: SmolStr,
    key: Option<(SlotId, String)>,
    at_once: u32,
    rank: Rank,
    /// From when on it can start, if it can.
    startable: Option<u64>,
    /// Whether it has its key, so that others wait for it.
    has_key: bool,
    /// When time alone ends something about it.
    ends: Option<u64>,
    /// The limit that it waits for.
    asleep: Option<SmolStr>,
}

/// A limit that allows nothing for now.
#[derive(Clone, Debug, Default)]
struct Hold {
    /// [`limit::Meter::freed`] when it was last seen.
    freed: u64,
    /// Tenants and jobs that wait for it.
    tenants: BTreeSet<String>,
    jobs: BTreeSet<Place>,
}

impl Entry {
    /// Among the jobs of a key, the number decides: times come from clients, whose clocks differ.
    const fn rank_in_key(&self) -> Rank {
        (self.rank.1, self.rank.0)
    }

    fn new((slot, _): &Place, record: &Record) -> Self {
        let spec = &record.spec;
        let keeps_key = spec.at_once <= 1 && matches!(record.state, State::Retrying(_) | State::Parked);
        Self {
            kind: spec.kind.clone(),
            tenant: spec.tenant.clone(),
            key: spec.key.clone().map(|key| (*slot, key)),
            at_once: spec.at_once.max(1),
            rank: (record.asked.saturating_sub(u64::from(spec.priority) * AGEING), record.seq),
            startable: record.startable(),
            has_key: keeps_key || record.state.phase() == Phase::Running,
            ends: record.ends(),
            asleep: None,
        }
    }
}

/// The jobs of a node's slots.
#[derive(Clone, Debug, Default)]
pub struct Queue {
    kinds: Kinds,
    jobs: Entries,
    lanes: BTreeMap<(SlotId, String), Lane>,
    /// What can start, by tenant and kind.
    ready: BTreeMap<SmolStr, Ready>,
    /// What could start if there were a handler here.
    foreign: Ready,
    /// What can start later.
    due: BTreeSet<(u64, Place)>,
    /// What time alone ends.
    ends: BTreeSet<(u64, Place)>,
    fair: Fair,
    /// Limits that allow nothing for now.
    held: BTreeMap<SmolStr, Hold>,
    /// When limits allow something again.
    timers: BTreeSet<(u64, SmolStr)>,
}

impl Queue {
    /// No jobs yet, of a node that can run these kinds.
    #[must_use]
    pub fn new(kinds: Kinds) -> Self {
        Self { kinds, ..Self::default() }
    }

    /// The kinds that the node can run.
    #[must_use]
    pub const fn kinds(&self) -> &Kinds {
        &self.kinds
    }

    /// Sets how much a tenant gets beside the others.
    pub fn set_weight(&mut self, tenant: &str, weight: u32) {
        self.fair.set_weight(tenant, weight);
    }

    /// A job is new or has changed.
    pub fn put(&mut self, place: &Place, record: &Record) {
        self.remove(place);
        if record.state.phase() == Phase::Ended {
            return;
        }
        let entry = Entry::new(place, record);
        if let Some(end) = entry.ends {
            self.ends.insert((end, place.clone()));
        }
        let (startable, key) = (entry.startable, entry.key.clone().filter(|_| entry.has_key));
        self.jobs.insert(place.clone(), Arc::new(entry));
        if let Some(key) = key {
            self.lanes.entry(key.clone()).or_default().open.insert(place.clone());
            self.refresh(&key);
        }
        match startable {
            Some(0) => self.offer(place),
            Some(due) => {
                self.due.insert((due, place.clone()));
            }
            None => {}
        }
    }

    /// A job is not there any more.
    pub fn remove(&mut self, place: &Place) {
        let Some(entry) = self.jobs.remove(place) else { return };
        if let Some(end) = entry.ends {
            self.ends.remove(&(end, place.clone()));
        }
        if let Some(hold) = entry.asleep.as_ref().and_then(|name| self.held.get_mut(name)) {
            hold.jobs.remove(place);
        }
        if let Some(due) = entry.startable.filter(|due| *due > 0) {
            self.due.remove(&(due, place.clone()));
        }
        self.withdraw(place, &entry);
        if let Some(key) = &entry.key
            && let Some(lane) = self.lanes.get_mut(key)
        {
            lane.remove(entry.rank_in_key(), place);
            if lane.is_empty() {
                self.lanes.remove(key);
            } else {
                self.refresh(key);
            }
        }
    }

    /// A slot is not ours any more.
    pub fn drop_slot(&mut self, slot: SlotId) {
        let places: Vec<Place> = self.jobs.of_slot(slot).map(|(place, _)| place).collect();
        for place in places {
            self.remove(&place);
        }
    }

    /// The job to start now, if there is one. It is not given again before it is [`put`](Self::put).
    pub fn next(&mut self, now: u64) -> Option<Place> {
        self.pass(now);
        let Self { fair, ready, held, .. } = self;
        let place = fair.next(|tenant| {
            let any_held = !held.is_empty();
            if any_held && let Some(hold) = held.get_mut(&limit::tenant(tenant)) {
                hold.tenants.insert(tenant.to_owned());
                return None;
            }
            let mut first: Option<&(Rank, Place)> = None;
            for (kind, jobs) in ready.get(tenant)? {
                if any_held && let Some(hold) = held.get_mut(&limit::kind(kind)) {
                    hold.tenants.insert(tenant.to_owned());
                    continue;
                }
                first = first.into_iter().chain(jobs.first()).min();
            }
            first.map(|(_, place)| place.clone())
        })?;
        self.take(&place);
        Some(place)
    }

    /// A job that was [given](Self::next) before is so still, though the queue had forgotten it.
    pub fn put_given(&mut self, place: &Place, record: &Record) {
        self.put(place, record);
        if let Some(due) = self.jobs.get_mut(place).and_then(|entry| Arc::make_mut(entry).startable.take()) {
            self.due.remove(&(due, place.clone()));
        }
        self.take(place);
        // Another job of its key may have come back before it.
        if let Some(key) = self.jobs.get(place).and_then(|entry| entry.key.clone()) {
            self.refresh(&key);
        }
    }

    /// A job is given: it has its key from now on.
    fn take(&mut self, place: &Place) {
        let Some(entry) = self.jobs.get(place).cloned() else { return };
        self.withdraw(place, &entry);
        if let Some(lane) = entry.key.as_ref().and_then(|key| self.lanes.get_mut(key)) {
            lane.remove(entry.rank_in_key(), place);
            lane.open.insert(place.clone());
        }
    }

    /// The engine has refused to start a job that was [given](Self::next). If that is because of a limit, nothing that the
    /// limit concerns is given until its time has come, or until it is [released](Self::release).
    pub fn refused(&mut self, place: &Place, record: &Record, why: &Refused) {
        self.put(place, record);
        let Refused::Limited { name, until, freed } = why else { return };
        let Some(entry) = self.jobs.get_mut(place) else { return };
        Arc::make_mut(entry).asleep = Some(name.clone());
        let entry = entry.clone();
        self.withdraw(place, &entry);
        let hold = self.held.entry(name.clone()).or_default();
        hold.freed = hold.freed.max(*freed);
        hold.jobs.insert(place.clone());
        if let Some(until) = until {
            self.timers.insert((*until, name.clone()));
        }
    }

    /// The limits that keep something back. After each refusal their meters are to be looked at, and whenever they change.
    pub fn held(&self) -> impl Iterator<Item = &str> {
        self.held.keys().map(SmolStr::as_str)
    }

    /// What the meter of a limit shows now.
    pub fn release(&mut self, name: &str, freed: u64) {
        if self.held.get(name).is_some_and(|hold| hold.freed < freed) {
            self.wake(name);
        }
    }

    fn wake(&mut self, name: &str) {
        let hold = self.held.remove(name).unwrap_or_default();
        hold.tenants.iter().for_each(|tenant| self.fair.wake(tenant));
        for place in hold.jobs {
            if let Some(entry) = self.jobs.get_mut(&place) {
                Arc::make_mut(entry).asleep = None;
                if self.is_offered(&place) {
                    self.show(&place);
                }
            }
        }
    }

    /// Whether neither time nor earlier jobs of its key keep a job that was not given.
    fn is_offered(&self, place: &Place) -> bool {
        let Some(entry) = self.jobs.get(place) else { return false };
        let waits = entry.startable.is_none_or(|due| self.due.contains(&(due, place.clone())));
        let key = entry.key.as_ref().filter(|_| !entry.has_key);
        let is_first = |key| self.lanes.get(key).is_some_and(|lane| lane.shows(entry.rank_in_key(), place));
        !waits && key.is_none_or(is_first)
    }

    /// Does what time alone brings.
    fn pass(&mut self, now: u64) {
        while let Some((_, place)) = self.due.first().cloned().filter(|(due, _)| *due <= now) {
            self.due.pop_first();
            self.offer(&place);
        }
        while let Some((_, name)) = self.timers.first().cloned().filter(|(until, _)| *until <= now) {
            self.timers.pop_first();
            self.wake(&name);
        }
    }

    /// Time does not keep a job any more: it can start, unless others of its key come first.
    fn offer(&mut self, place: &Place) {
        let Some(entry) = self.jobs.get(place) else { return };
        match entry.key.clone().filter(|_| !entry.has_key) {
            None => self.show(place),
            Some(key) => {
                let waiting = (entry.rank_in_key(), place.clone());
                self.lanes.entry(key.clone()).or_default().waiting.insert(waiting);
                self.refresh(&key);
            }
        }
    }

    /// Jobs of a key have come or gone: shows those that can start.
    fn refresh(&mut self, key: &(SlotId, String)) {
        let Self { lanes, jobs, .. } = self;
        let Some(lane) = lanes.get_mut(key) else { return };
        let at_once = |place: &Place| jobs.get(place).map_or(1, |entry| entry.at_once);
        let (shown, hidden) = lane.refresh(at_once);
        for place in hidden {
            if let Some(entry) = self.jobs.get(&place).cloned() {
                self.withdraw(&place, &entry);
            }
        }
        for place in shown {
            self.show(&place);
        }
    }

    fn show(&mut self, place: &Place) {
        let Some(entry) = self.jobs.get(place).filter(|entry| entry.asleep.is_none()) else { return };
        let is_foreign = !self.kinds.serve(&entry.kind);
        let ready =
            if is_foreign { &mut self.foreign } else { self.ready.entry(entry.tenant.clone()).or_default() };
        ready.entry(entry.kind.clone()).or_default().insert((entry.rank, place.clone()));
        if !is_foreign {
            self.fair.wake(&entry.tenant);
        }
    }

    fn withdraw(&mut self, place: &Place, entry: &Entry) {
        let ready = self.ready.get_mut(&entry.tenant).filter(|_| self.kinds.serve(&entry.kind));
        let ready = ready.unwrap_or(&mut self.foreign);
        if let Some(jobs) = ready.get_mut(&entry.kind) {
            jobs.remove(&(entry.rank, place.clone()));
            if jobs.is_empty() {
                ready.remove(&entry.kind);
            }
        }
        if self.ready.get(&entry.tenant).is_some_and(Ready::is_empty) {
            self.ready.remove(&entry.tenant);
        }
    }

    /// Jobs of which time alone has ended something: the engine is to [see to them](super::store::Store::expire).
    pub fn overdue(&self, now: u64) -> impl Iterator<Item = &Place> {
        self.ends.iter().take_while(move |(end, _)| *end <= now).map(|(_, place)| place)
    }

    /// When time alone brings something.
    #[must_use]
    pub fn next_turn(&self) -> Option<u64> {
        let due = self.due.first().map(|(due, _)| *due);
        let timer = self.timers.first().map(|(until, _)| *until);
        let end = self.ends.first().map(|(end, _)| *end);
        due.into_iter().chain(timer).chain(end).min()
    }
}

#[cfg(test)]
#[path = "queue_tests.rs"]
mod tests;
