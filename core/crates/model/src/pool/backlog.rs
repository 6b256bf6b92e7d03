//! The jobs of one slot, with what ties them to each other: unique names, and jobs that wait for others.
//!
//! Guarantees: of two jobs with one unique name the second is refused, or becomes a part of the first, as long as the first
//! holds the name; a job starts only after all that it waits for are done, and is cancelled with them; what has ended is
//! removed by count and by age, a bounded number at a time.
//! Relies on: each step is atomic. Only a slot's owner [starts](Backlog::start) jobs and reports on them; anybody may add,
//! cancel and resume.

mod after;
mod change;
mod copy;
mod ended;
mod names;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

pub use self::change::{Change, announced, counts};
use self::ended::Ended;
pub use self::ended::{Keep, Retention};
use self::names::Names;
use super::job::{Outcome, Phase, Record, Spec, State, Taken, Token, Unique, While};
use super::{JobId, Refused};
use crate::hash::FixedMap;

/// How many jobs are told in one step that others have ended.
const AT_ONCE: usize = 100;

/// How many of the requests that became a part of a job are recognised if they are repeated: the last ones.
const REPEATS: usize = 8;

/// What became of a request for a job.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Added {
    /// There is a new job, or the same request had made it before.
    New,
    /// It has become a part of this job, which has not started.
    Joined(JobId),
}

/// The jobs of a slot.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Backlog {
    /// Shared with the handlers that run them. A record is copied only if it changes meanwhile.
    records: FixedMap<JobId, Arc<Record>>,
    names: Names,
    /// Which jobs wait for each.
    dependents: BTreeMap<JobId, BTreeSet<JobId>>,
    /// What has ended and has not told all who wait for it.
    loose: BTreeSet<JobId>,
    /// What a node works on.
    running: BTreeSet<JobId>,
    ended: Ended,
    /// The place of the next job.
    next: u64,
}

impl Backlog {
    /// A job by its id.
    #[must_use]
    pub fn get(&self, id: &str) -> Option<&Record> {
        self.records.get(id).map(Arc::as_ref)
    }

    /// A job as it is now, for a handler to keep.
    #[must_use]
    pub fn snapshot(&self, id: &str) -> Option<Arc<Record>> {
        self.records.get(id).cloned()
    }

    /// All jobs that are kept, in no particular order.
    pub fn iter(&self) -> impl Iterator<Item = (&JobId, &Record)> {
        self.records.iter().map(|(id, record)| (id, record.as_ref()))
    }

    /// The job that has a unique name and has not ended.
    #[must_use]
    pub fn holder(&self, name: &str) -> Option<&JobId> {
        let id = &self.names.get(name)?.id;
        self.records.get(id).is_some_and(|record| record.state.phase() != Phase::Ended).then_some(id)
    }

    /// The jobs that are said to be worked on. Their owner [sees to](Self::orphan) those that it does not work on.
    pub fn running(&self) -> impl Iterator<Item = (&JobId, Token)> {
        let token = |id| match self.records.get(id)?.state {
            State::Running(token, _) => Some((id, token)),
            _ => None,
        };
        self.running.iter().filter_map(token)
    }

    /// Whether such a request would make a new job: it is no repeat, and its unique name is free.
    #[must_use]
    pub fn is_new(&self, now: u64, id: &str, spec: &Spec) -> bool {
        let is_free = |unique: &Unique| {
            self.joined(id, &unique.name).is_none() && self.taken(now, &unique.name).is_none()
        };
        !self.records.contains_key(id) && spec.unique.as_ref().is_none_or(is_free)
    }

    /// Asks for a job. The same id again changes nothing.
    ///
    /// # Errors
    /// [`Refused::Conflict`] if its unique name is taken, [`Refused::NotFound`] if it is to wait for an unknown job.
    pub fn add(
        &mut self,
        now: u64,
        id: &str,
        mut spec: Spec,
        changes: &mut Vec<Change>,
    ) -> Result<Added, Refused> {
        if self.records.contains_key(id) {
            return Ok(Added::New);
        }
        if spec.after.iter().any(|other| !self.records.contains_key(other)) {
            return Err(Refused::NotFound);
        }
        if let Some(unique) = spec.unique.clone() {
            if let Some(other) = self.joined(id, &unique.name) {
                return Ok(Added::Joined(other));
            }
            if let Some(other) = self.taken(now, &unique.name) {
                return self.join(now, (id, other), &spec, changes);
            }
            if let Taken::Debounce { delay, .. } = unique.taken {
                spec.due = spec.due.max(now.saturating_add(delay));
            }
            self.names.give(now, id, &unique);
        }
        let open = |other: &&JobId| !matches!(self.records[*other].state, State::Done(_));
        let before: BTreeSet<JobId> = spec.after.iter().filter(open).cloned().collect();
        let record = Record::new(now, self.next, spec, !before.is_empty());
        self.next += 1;
        changes.push(Change::of(id, &record, None));
        self.records.insert(id.into(), Arc::new(record));
        self.wait(id, &before);
        self.settle(now, AT_ONCE, changes);
        Ok(Added::New)
    }

    /// Who has this name now.
    fn taken(&self, now: u64, name: &str) -> Option<JobId> {
        let holder = self.names.get(name)?;
        let record = self.get(&holder.id);
        let hold = record.and_then(|record| record.spec.unique.as_ref()).map(|unique| unique.hold);
        let has = match hold {
            Some(While::Queued) => record.is_some_and(Record::is_fresh),
            Some(While::Open) => record.is_some_and(|record| record.state.phase() != Phase::Ended),
            Some(While::Time(_)) | None => now < holder.until,
        };
        has.then(|| holder.id.clone())
    }

    /// The job that this request has become a part of before.
    fn joined(&self, id: &str, name: &str) -> Option<JobId> {
        let holder = &self.names.get(name)?.id;
        let parts = &self.records.get(holder)?.joined;
        parts.iter().any(|part| part == id).then(|| holder.clone())
    }

    /// A request whose name is taken becomes a part of the job that has it, if it wants that and the job has not started.
    fn join(
        &mut self,
        now: u64,
        (id, other): (&str, JobId),
        spec: &Spec,
        changes: &mut Vec<Change>,
    ) -> Result<Added, Refused> {
        let record = self.records.get_mut(&other).filter(|record| record.is_fresh());
        let record = record.map(Arc::make_mut).ok_or(Refused::Conflict)?;
        match spec.unique.as_ref().map(|unique| unique.taken) {
            Some(Taken::Replace) => {}
            Some(Taken::Debounce { delay, longest }) => {
                let due = now.saturating_add(delay).min(record.asked.saturating_add(longest));
                record.spec.due = due;
                if record.state != State::Blocked {
                    record.state = State::Delayed(due);
                }
            }
            Some(Taken::Refuse) | None => return Err(Refused::Conflict),
        }
        record.spec.payload.clone_from(&spec.payload);
        record.joined.push(id.into());
        if record.joined.len() > REPEATS {
            record.joined.remove(0);
        }
        changes.push(Change::of(&other, record, Some(Phase::Waiting)));
        Ok(Added::Joined(other))
    }

    /// Changes a job, and does what follows from it for others.
    fn change<T>(
        &mut self,
        now: u64,
        id: &str,
        changes: &mut Vec<Change>,
        step: impl FnOnce(&mut Record) -> Result<T, Refused>,
    ) -> Result<T, Refused> {
        let result = self.set(id, changes, step)?;
        self.settle(now, AT_ONCE, changes);
        Ok(result)
    }

    fn set<T>(
        &mut self,
        id: &str,
        changes: &mut Vec<Change>,
        step: impl FnOnce(&mut Record) -> Result<T, Refused>,
    ) -> Result<T, Refused> {
        let record = self.records.get_mut(id).map(Arc::make_mut).ok_or(Refused::NotFound)?;
        let before = record.state;
        let result = step(record)?;
        let after = record.state;
        changes.push(Change::of(id, record, Some(before.phase())));
        if before == State::Blocked && after != State::Blocked && !record.spec.after.is_empty() {
            let waited_for = record.spec.after.clone();
            self.wait_no_more(id, &waited_for);
        }
        match after {
            State::Running(..) => self.running.insert(id.into()),
            _ => self.running.remove(id),
        };
        self.ended.remove(id, before);
        self.ended.insert(id, after);
        // A dead one may still be resumed, so others go on waiting for it.
        if after.phase() == Phase::Ended && !after.is_dead() && self.dependents.contains_key(id) {
            self.loose.insert(id.into());
        }
        Ok(result)
    }

    /// The owner begins to work on a job.
    ///
    /// # Errors
    /// Those of [`Record::start`].
    pub fn start(
        &mut self,
        now: u64,
        id: &str,
        token: Token,
        changes: &mut Vec<Change>,
    ) -> Result<(), Refused> {
        self.change(now, id, changes, |record| record.start(now, token))
    }

    /// The owner reports how a run ended.
    ///
    /// # Errors
    /// Those of [`Record::finish`].
    pub fn finish(
        &mut self,
        now: u64,
        (id, token): (&str, Token),
        (outcome, chance): (Outcome, u64),
        changes: &mut Vec<Change>,
    ) -> Result<(), Refused> {
        self.change(now, id, changes, |record| record.finish(now, token, outcome, chance))
    }

    /// The owner sees to a job that was left running: see [`Record::orphan`].
    ///
    /// # Errors
    /// [`Refused::Conflict`] if it was not.
    pub fn orphan(
        &mut self,
        now: u64,
        (id, left): (&str, Token),
        epoch: u64,
        changes: &mut Vec<Change>,
    ) -> Result<(), Refused> {
        self.change(now, id, changes, |record| {
            if record.orphan(now, left, epoch) { Ok(()) } else { Err(Refused::Conflict) }
        })
    }

    /// Nobody wants a job any more.
    ///
    /// # Errors
    /// [`Refused::NotFound`] if there is none.
    pub fn cancel(&mut self, now: u64, id: &str, changes: &mut Vec<Change>) -> Result<(), Refused> {
        self.change(now, id, changes, |record| {
            record.cancel(now);
            Ok(())
        })
    }

    /// The time of a job that nobody here works on is over: see [`Record::expire`].
    ///
    /// # Errors
    /// [`Refused::Conflict`] if it is not.
    pub fn expire(
        &mut self,
        now: u64,
        id: &str,
        chance: u64,
        changes: &mut Vec<Change>,
    ) -> Result<(), Refused> {
        self.change(now, id, changes, |record| {
            if record.expire(now, chance) { Ok(()) } else { Err(Refused::Conflict) }
        })
    }

    /// Somebody says how a job ended that was left open: see [`Record::complete`].
    ///
    /// # Errors
    /// Those of [`Record::complete`].
    pub fn complete(
        &mut self,
        now: u64,
        (id, start): (&str, u64),
        (outcome, chance): (Outcome, u64),
        changes: &mut Vec<Change>,
    ) -> Result<(), Refused> {
        self.change(now, id, changes, |record| record.complete(now, start, outcome, chance))
    }

    /// The owner writes something to a job that it works on, such as its progress.
    ///
    /// # Errors
    /// [`Refused::Fenced`] if this run does not count (any more).
    pub fn write(
        &mut self,
        (id, token): (&str, Token),
        changes: &mut Vec<Change>,
        write: impl FnOnce(&mut Record),
    ) -> Result<(), Refused> {
        self.set(id, changes, |record| {
            record.check(token)?;
            write(record);
            Ok(())
        })
    }

    /// Somebody has seen to a job that was given up.
    ///
    /// # Errors
    /// [`Refused::Conflict`] if it was not, or if its unique name is another's by now.
    pub fn resume(
        &mut self,
        now: u64,
        id: &str,
        payload: Option<Vec<u8>>,
        changes: &mut Vec<Change>,
    ) -> Result<(), Refused> {
        let record = self.records.get(id).ok_or(Refused::NotFound)?;
        let unique = record.spec.unique.clone().filter(|_| record.state.phase() == Phase::Ended);
        let holder = unique.as_ref().and_then(|unique| self.taken(now, &unique.name));
        if holder.is_some_and(|holder| holder != id) {
            return Err(Refused::Conflict);
        }
        self.change(now, id, changes, |record| record.resume(now, payload))?;
        if let Some(unique) = unique.filter(|unique| !matches!(unique.hold, While::Time(_))) {
            self.names.give(now, id, &unique);
        }
        Ok(())
    }

    /// Removes at most `most` of what has ended and is not to be kept, and of names whose time is over. Gives the jobs. The
    /// owner calls it now and then, and at once if something [`is_loose`](Self::is_loose).
    pub fn sweep(&mut self, now: u64, keep: Retention, most: usize, changes: &mut Vec<Change>) -> Vec<JobId> {
        self.settle(now, most, changes);
        let mut removed = Vec::new();
        while removed.len() < most
            && let Some((at, id)) = self.ended.surplus(now, keep).cloned()
        {
            if self.dependents.contains_key(&id) {
                // Nobody can resume it any more: those that wait for it end with it.
                _ = self.set(&id, changes, |record| {
                    if record.state.is_dead() {
                        record.state = State::Cancelled(at);
                    }
                    Ok(())
                });
                self.settle(now, most, changes);
                break;
            }
            self.forget(&id);
            removed.push(id);
        }
        self.names.sweep(now, most, |id| self.records.contains_key(id));
        self.records.shrink_to(4 * self.records.len()); // after a burst
        removed
    }

    fn forget(&mut self, id: &str) {
        let Some(record) = self.records.remove(id) else { return };
        self.ended.remove(id, record.state);
        if let Some(unique) = &record.spec.unique {
            self.names.free(id, &unique.name);
        }
    }

    /// How many jobs are kept that have ended.
    #[must_use]
    pub fn kept(&self) -> usize {
        self.ended.done.len() + self.dead()
    }

    /// How many of them are dead letters.
    #[must_use]
    pub fn dead(&self) -> usize {
        self.ended.dead.len()
    }
}

#[cfg(test)]
#[path = "backlog_tests.rs"]
mod tests;
