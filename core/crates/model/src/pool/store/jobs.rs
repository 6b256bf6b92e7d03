//! The steps in the life of a job. Each gives the jobs that it changed.

use super::super::backlog::{Added, Change, Retention};
use super::super::fence::Fence;
use super::super::job::{Batch, Outcome, Record, Spec, Token};
use super::super::limit::{self, Limit};
use super::super::{JobId, Refused, SlotId};
use super::Store;

/// The jobs that a step has changed, or why it was refused.
type Changed = Result<Vec<Change>, Refused>;

impl Store {
    /// Somebody asks for a job in a slot. The same id again changes nothing.
    ///
    /// # Errors
    /// Those of [`Backlog::add`](super::super::backlog::Backlog::add), and [`Refused::Limited`] if too much waits already.
    pub fn add(
        &mut self,
        now: u64,
        slot: SlotId,
        id: &str,
        spec: Spec,
    ) -> Result<(Added, Vec<Change>), Refused> {
        self.table.slot(slot)?;
        let mut spec = spec.named();
        if !self.is_copy {
            spec.metered = self.groups.metered(&spec); // a copy may lack the board: its caller says it
        }
        if self.part(slot).is_none_or(|part| part.backlog.is_new(now, id, &spec)) {
            for name in limit::names(&spec) {
                if let Some(limit) = self.limit(&name) {
                    self.meter(&name).may_wait(&name, limit, 1)?;
                }
            }
        }
        self.parts.entry(slot).or_default();
        self.change(slot, |part, changes| part.add(now, id, spec, changes))
    }

    /// The owner begins to work on a job; `start` says for which time. The same start again changes nothing.
    ///
    /// # Errors
    /// [`Refused::Fenced`], [`Refused::Limited`], and those of [`Record::start`].
    pub fn start(&mut self, now: u64, fence: Fence, id: &str, start: u64) -> Changed {
        self.check(fence)?;
        let token = fence.token(start);
        let record = self.job(fence.slot, id).ok_or(Refused::NotFound)?;
        if record.check(token).is_ok() {
            return Ok(Vec::new());
        }
        let names = if self.is_copy { Vec::new() } else { limit::names(&record.spec) };
        let limits = names.into_iter().filter_map(|name| Some((*self.limit(&name)?, name)));
        let limits: Vec<(Limit, _)> = limits.collect();
        for (limit, name) in &limits {
            self.meter(name).may_start(now, name, limit)?;
        }
        if let Some(Batch::End(batch, _)) = record.spec.batch.as_ref().filter(|_| !self.is_copy) {
            self.meter(&limit::batch(batch)).may_end(batch)?;
        }
        let step = self.change(fence.slot, |part, changes| part.backlog.start(now, id, token, changes));
        let ((), mut changes) = step?;
        changes.iter_mut().filter(|change| change.id == *id).for_each(|change| change.asks = Some(now));
        for (limit, name) in &limits {
            self.meters.entry(name.clone()).or_default().started(now, limit);
        }
        Ok(changes)
    }

    /// The owner speaks of a run. If its start was not written, it is now, and limits have no say in it any more: see
    /// [`Replica::may_begin_unwritten`].
    ///
    /// # Errors
    /// [`Refused::Fenced`] if the job cannot start any more: then this run does not count.
    ///
    /// [`Replica::may_begin_unwritten`]: super::super::replica::Replica::may_begin_unwritten
    pub fn begun(&mut self, now: u64, fence: Fence, (id, start): (&str, u64)) -> Changed {
        if self.job(fence.slot, id).is_none_or(|record| record.starts >= start) {
            return Ok(Vec::new());
        }
        let mut changes = self.start(now, fence, id, start).map_err(|_| Refused::Fenced)?;
        changes.iter_mut().for_each(|change| change.asks = None);
        Ok(changes)
    }

    /// The owner reports how a run ended; `chance` is drawn. The same report again changes nothing.
    ///
    /// # Errors
    /// [`Refused::Fenced`] if the run does not count (any more).
    pub fn finish(
        &mut self,
        now: u64,
        fence: Fence,
        (id, start): (&str, u64),
        end: (Outcome, u64),
    ) -> Changed {
        let run = (id, fence.token(start));
        let step = self.change_owned(fence, |part, changes| part.backlog.finish(now, run, end, changes));
        step.map(|((), changes)| changes)
    }

    /// Whether the end of a run counts already.
    #[must_use]
    pub fn has_ended(&self, slot: SlotId, (id, start): (&str, u64)) -> bool {
        self.job(slot, id).is_some_and(|record| record.reported == start)
    }

    /// Anybody says how a run ended whose handler has [left that open](Outcome::Later).
    ///
    /// # Errors
    /// Those of [`Record::complete`].
    pub fn complete(&mut self, now: u64, slot: SlotId, run: (&str, u64), end: (Outcome, u64)) -> Changed {
        let step = self.change(slot, |part, changes| part.backlog.complete(now, run, end, changes));
        step.map(|((), changes)| changes)
    }

    /// A handler says how far it is.
    ///
    /// # Errors
    /// [`Refused::Fenced`] if its run does not count (any more).
    pub fn progress(&mut self, fence: Fence, run: (&str, u64), progress: Vec<u8>) -> Changed {
        let mut changes = self.write(fence, run, |record| record.progress = progress)?;
        changes.iter_mut().for_each(|change| change.has_progress = true);
        Ok(changes)
    }

    /// A handler has finished a step that it need not do again when the job is tried again.
    ///
    /// # Errors
    /// [`Refused::Fenced`] if its run does not count (any more).
    pub fn step(&mut self, fence: Fence, run: (&str, u64), name: &str, result: Vec<u8>) -> Changed {
        self.write(fence, run, |record| {
            record.steps.insert(name.to_owned(), result);
        })
    }

    fn write(&mut self, fence: Fence, (id, start): (&str, u64), write: impl FnOnce(&mut Record)) -> Changed {
        let run = (id, fence.token(start));
        let step = self.change_owned(fence, |part, changes| part.backlog.write(run, changes, write));
        step.map(|((), changes)| changes)
    }

    /// Whether a run counts: its handler may [add other jobs](super::super::visit::as_owner) then.
    ///
    /// # Errors
    /// [`Refused::Fenced`] if it does not (any more).
    pub fn check_run(&self, fence: Fence, (id, start): (&str, u64)) -> Result<(), Refused> {
        self.check(fence)?;
        self.job(fence.slot, id).ok_or(Refused::Fenced)?.check(fence.token(start))
    }

    /// The owner sees to a job that is said to run and that it does not work on: it was left by an owner before it, or a start
    /// was accepted that the owner had given up.
    ///
    /// # Errors
    /// [`Refused::Fenced`], and [`Refused::Conflict`] if the job does not run as it was seen to.
    pub fn orphan(&mut self, now: u64, fence: Fence, id: &str, left: Token) -> Changed {
        let (run, epoch) = ((id, left), fence.epoch);
        let step = self.change_owned(fence, |part, changes| part.backlog.orphan(now, run, epoch, changes));
        step.map(|((), changes)| changes)
    }

    /// The owner sees to a job of which time has ended something: see [`Record::expire`].
    ///
    /// # Errors
    /// [`Refused::Fenced`], and [`Refused::Conflict`] if it has not.
    pub fn expire(&mut self, now: u64, fence: Fence, id: &str, chance: u64) -> Changed {
        let step = self.change_owned(fence, |part, changes| part.backlog.expire(now, id, chance, changes));
        step.map(|((), changes)| changes)
    }

    /// Somebody does not want a job any more. One that runs is told by its owner.
    ///
    /// # Errors
    /// [`Refused::NotFound`] if there is none.
    pub fn cancel(&mut self, now: u64, slot: SlotId, id: &str) -> Changed {
        let step = self.change(slot, |part, changes| part.backlog.cancel(now, id, changes));
        step.map(|((), changes)| changes)
    }

    /// Somebody has seen to a job that was given up. It gets another payload if one is given.
    ///
    /// # Errors
    /// Those of [`Backlog::resume`](super::super::backlog::Backlog::resume).
    pub fn resume(&mut self, now: u64, slot: SlotId, id: &str, payload: Option<Vec<u8>>) -> Changed {
        let step = self.change(slot, |part, changes| part.backlog.resume(now, id, payload, changes));
        step.map(|((), changes)| changes)
    }

    /// The owner removes what has ended long ago, a bounded number at a time. Gives those jobs beside the changed ones.
    ///
    /// # Errors
    /// [`Refused::Fenced`].
    pub fn sweep(
        &mut self,
        now: u64,
        fence: Fence,
        keep: Retention,
        most: usize,
    ) -> Result<(Vec<JobId>, Vec<Change>), Refused> {
        self.change_owned(fence, |part, changes| Ok(part.sweep(now, keep, most, changes)))
    }
}
