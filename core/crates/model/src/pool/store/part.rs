//! What is kept of one slot: its jobs, what waits for its residents, and its schedules.

use std::collections::BTreeMap;

use super::super::backlog::{Added, Backlog, Change, Retention};
use super::super::job::{Metered, Phase, Record, Spec, Work};
use super::super::resident::Inbox;
use super::super::schedule::{Overlap, Schedule, job_of};
use super::super::zone::Zone;
use super::super::{JobId, Refused};

/// What is kept of one slot.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Part {
    /// Its jobs.
    pub backlog: Backlog,
    /// What waits for its residents.
    pub inboxes: BTreeMap<JobId, Inbox>,
    /// Its schedules, by name.
    pub schedules: BTreeMap<String, Schedule>,
}

impl Part {
    pub(super) fn add(
        &mut self,
        now: u64,
        id: &str,
        spec: Spec,
        changes: &mut Vec<Change>,
    ) -> Result<Added, Refused> {
        let is_resident = spec.work == Work::Resident;
        let added = self.backlog.add(now, id, spec, changes)?;
        if is_resident && added == Added::New {
            self.inboxes.entry(id.into()).or_default();
        }
        Ok(added)
    }

    /// Residents that have ended answer nothing any more. A dead one may go on later, with its checkpoint.
    pub(super) fn close(&mut self, changes: &mut [Change]) {
        for change in changes.iter_mut().filter(|change| change.to == Phase::Ended) {
            if let Some(inbox) = self.inboxes.get_mut(&change.id) {
                change.unanswered.extend(inbox.close());
                if self.backlog.get(&change.id).is_none_or(|record| !record.state.is_dead()) {
                    self.inboxes.remove(&change.id);
                }
            }
        }
    }

    pub(super) fn sweep(
        &mut self,
        now: u64,
        keep: Retention,
        most: usize,
        changes: &mut Vec<Change>,
    ) -> Vec<JobId> {
        let removed = self.backlog.sweep(now, keep, most, changes);
        for id in &removed {
            self.inboxes.remove(id);
        }
        removed
    }

    /// Makes the jobs of what has ticked.
    pub(super) fn tick(
        &mut self,
        now: u64,
        name: &str,
        zone: &Zone,
        metered: Metered,
        changes: &mut Vec<Change>,
    ) -> Result<(), Refused> {
        let mut schedule = self.schedules.get(name).ok_or(Refused::NotFound)?.clone();
        for tick in schedule.due(now, zone) {
            let last = schedule.last.as_deref().and_then(|last| Some((last, self.backlog.get(last)?)));
            let last = last.filter(|(_, record)| record.state.phase() != Phase::Ended);
            let has_next = last.is_some_and(|(_, record)| record.is_fresh());
            let mut job = Spec { metered, ..schedule.job.clone() };
            match (schedule.overlap, last) {
                (Overlap::Skip, Some(_)) => {
                    schedule.missed += 1;
                    continue;
                }
                (Overlap::Queue, _) if has_next => {
                    schedule.missed += 1;
                    continue;
                }
                (Overlap::Queue, _) => {
                    job.key.get_or_insert_with(|| name.to_owned());
                }
                (Overlap::Cancel, Some((last, _))) => {
                    let last = last.to_owned();
                    self.backlog.cancel(now, &last, changes)?;
                }
                (Overlap::Allow, _) | (_, None) => {}
            }
            let id = job_of(name, tick);
            match self.add(now, &id, job.named(), changes) {
                Ok(Added::New) => {
                    self.backlog.share_number(&id);
                    schedule.last = Some(id);
                }
                Ok(Added::Joined(other)) => schedule.last = Some(other),
                Err(_) => schedule.missed += 1, // its unique name is taken, or what it comes after is gone
            }
        }
        self.schedules.insert(name.to_owned(), schedule);
        Ok(())
    }

    /// Removes a schedule, with its job if no handler has seen it.
    pub(super) fn unschedule(
        &mut self,
        now: u64,
        name: &str,
        changes: &mut Vec<Change>,
    ) -> Result<(), Refused> {
        let last = self.schedules.remove(name).ok_or(Refused::NotFound)?.last;
        match last.filter(|last| self.backlog.get(last).is_some_and(Record::is_fresh)) {
            Some(last) => self.backlog.cancel(now, &last, changes),
            None => Ok(()),
        }
    }
}
