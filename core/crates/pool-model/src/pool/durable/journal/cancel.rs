//! Which calls of a handler that compensates get the error of its cancel.
//!
//! Guarantees: the cancel is raised once, in the call at which each branch stands, and every later run gets it in the same calls.
//!
//! A handler that has got another error may be compensating for that already, which only its end shows. Then the steps that the cancel
//! has hit are *spared*: the next run makes them, and gets the cancel one call later.

use std::collections::BTreeSet;

use smol_str::SmolStr;

use super::{Journal, Wait};
use crate::pool::checkpoint::{CANCEL_SIGNAL, CANCELLED, CheckpointKind, EXPIRED, Stored, start_name};
use crate::pool::durable::replay::CallId;
use crate::pool::durable::replay::events::{Event, Interruption};

/// What the error with which a handler ends has to do with its cancel.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum CancelShare {
    /// Its language has found no cancel in it.
    #[default]
    Unknown,
    /// The cancel is one of its causes, or is in a group with other errors.
    Some,
    /// It is the cancel, or a group of nothing else.
    All,
}

#[derive(Debug, Default)]
pub(super) struct Cancel {
    share: CancelShare,
    /// The calls that have yet to raise it in this run.
    calls: BTreeSet<SmolStr>,
    /// Whether all of them are known. Later calls are compensations.
    is_decided: bool,
    /// The calls that have raised it in this run.
    raised: Vec<SmolStr>,
    /// The calls whose errors the handler had got by then.
    earlier_failures: Vec<SmolStr>,
    /// Whether it may have been compensating for one of them.
    may_hit_compensation: bool,
    /// The last call that it had begun by then.
    last_call: CallId,
    /// Whether it has made a call since.
    has_reacted: bool,
    spared: BTreeSet<SmolStr>,
    cut_off: Option<SmolStr>,
}

impl Journal {
    pub(super) fn load_cancel(&mut self) {
        let Some(signal) = self.checkpoints.get(CANCEL_SIGNAL) else { return };
        let cancel = &mut self.cancel;
        for event in self.replay.events() {
            match event {
                Event::Interrupted(Interruption { cancel_began, calls })
                    if *cancel_began == signal.checkpoint.began =>
                {
                    cancel.calls = calls.iter().cloned().collect();
                    cancel.is_decided = true;
                }
                Event::Spared(()) => {
                    cancel.spared.append(&mut cancel.calls);
                    cancel.is_decided = false;
                }
                _ => {}
            }
        }
    }

    /// Whether a cancel has come, and its calls are not decided yet.
    #[must_use]
    pub fn is_cancel_pending(&self) -> bool {
        !self.cancel.is_decided && self.get(CANCEL_SIGNAL).is_some()
    }

    /// Whether this step runs in spite of the cancel.
    #[must_use]
    pub fn is_spared(&self, name: &str) -> bool {
        self.cancel.spared.iter().any(|spared| spared == name || *spared == start_name(name))
    }

    /// Whether this new step gets the cancel.
    #[must_use]
    pub fn cancel_hits_step(&self, name: &str) -> bool {
        self.is_cancel_pending() && !self.is_spared(name)
    }

    /// Whether this wait gets the cancel.
    #[must_use]
    pub fn cancel_ends_wait(&self, wait: &Wait) -> bool {
        let is_child = |name: &SmolStr| self.kind_of(name) == Some(CheckpointKind::Call);
        let may_await_compensation = || self.may_be_compensating() && wait.names.iter().any(is_child);
        // Another branch may end the handler, and this one would then never compensate.
        let joins_other_branch = self.is_workflow && !self.cancel.calls.is_empty();
        let is_spared = || wait.is_spared || wait.names.iter().any(|name| self.is_spared(name));
        self.is_cancel_pending() && !is_spared() && (joins_other_branch || !may_await_compensation())
    }

    /// Whether this call is a step, or waits for a child.
    fn is_work(&self, name: &str) -> bool {
        self.get(name).is_none_or(|Stored { checkpoint, .. }| match checkpoint.kind {
            CheckpointKind::Once | CheckpointKind::Call => true,
            CheckpointKind::First => {
                checkpoint.candidates().iter().any(|name| self.kind_of(name) == Some(CheckpointKind::Call))
            }
            CheckpointKind::Sleep | CheckpointKind::Signal => false,
        })
    }

    /// A workflow that has gone far beyond its last error has handled it. Otherwise no cancel could ever stop it.
    fn may_be_compensating(&self) -> bool {
        !self.failed_calls().is_empty() && (!self.is_workflow || self.replay.may_be_undoing())
    }

    fn failed_calls(&self) -> Vec<SmolStr> {
        self.all_failures.iter().chain(self.replay.failed_functions()).cloned().collect()
    }

    /// This call will raise the cancel.
    pub fn interrupt(&mut self, name: &str) {
        self.cancel.calls.insert(name.into());
    }

    /// Whether this call has to raise it.
    #[must_use]
    pub fn is_interrupted(&self, name: &str) -> bool {
        self.cancel.calls.contains(name)
    }

    /// Whether a function or a write is under way. Calls that wait to raise the cancel count their work under its name.
    #[must_use]
    pub fn has_work_before_cancel(&self) -> bool {
        self.working.iter().any(|name| name != CANCEL_SIGNAL) || self.replay.has_ready()
    }

    /// Decides which calls raise the cancel, unless that is done. Returns the children that have to be cancelled now.
    pub fn decide_cancel(&mut self) -> Vec<SmolStr> {
        let pending = self.get(CANCEL_SIGNAL).filter(|_| !self.cancel.is_decided);
        let Some(began) = pending.map(|signal| signal.checkpoint.began) else { return Vec::new() };
        self.cancel.is_decided = true;
        let calls = self.cancel.calls.iter().cloned().collect();
        self.replay.log(Event::Interrupted(Interruption { cancel_began: began, calls }));
        // Otherwise they may be compensations, and end with their parent.
        if self.may_be_compensating() { Vec::new() } else { self.unfinished_children().cloned().collect() }
    }

    /// The handler gets the cancel from this call.
    pub fn raise_cancel(&mut self, name: &str) {
        if self.cancel.raised.is_empty() {
            self.cancel.earlier_failures = self.failed_calls();
            self.cancel.may_hit_compensation = self.may_be_compensating();
            self.cancel.last_call = self.replay.last_call();
        }
        self.cancel.calls.remove(name);
        self.cancel.raised.push(name.into());
    }

    /// Whether a handler that fails with this text does so with the error of any call.
    #[must_use]
    pub fn blames_failure(&self, error: &str) -> bool {
        self.failed_calls().iter().any(|name| self.replay.is_blamed(name, error))
    }

    /// The handler ends with an error that has the cancel in it.
    pub const fn blame_cancel(&mut self, share: CancelShare) {
        self.cancel.share = share;
    }

    /// See [`Journal::blame_cancel`].
    #[must_use]
    pub const fn cancel_share(&self) -> CancelShare {
        self.cancel.share
    }

    /// The handler begins a call, or adds a task.
    pub const fn note_reaction(&mut self) {
        self.cancel.has_reacted = !self.cancel.raised.is_empty();
    }

    /// Why the task ends, once a call of this run has told the handler.
    #[must_use]
    pub fn cancel_cause(&self) -> Option<&'static str> {
        let signal = self.get(CANCEL_SIGNAL).filter(|_| !self.cancel.raised.is_empty())?;
        Some(if signal.value == EXPIRED { EXPIRED } else { CANCELLED })
    }

    /// Whether several branches have got the cancel, or will.
    #[must_use]
    pub fn has_parallel_compensations(&self) -> bool {
        !self.cancel.raised.is_empty() && self.cancel.raised.len() + self.cancel.calls.len() > 1
    }

    /// A call of a compensation that has not ended. A wait for a signal, or a sleep beyond `horizon`, has more likely lost a race.
    #[must_use]
    pub fn open_compensation(&self, horizon: u64) -> Option<&SmolStr> {
        let is_short_sleep = |Stored { checkpoint, .. }: &Stored| {
            checkpoint.kind == CheckpointKind::Sleep && checkpoint.due <= horizon
        };
        self.replay
            .open_after(self.cancel.last_call)
            .find(|name| self.is_work(name) || self.get(name).is_some_and(is_short_sleep))
    }

    /// Notes that the run ends without this compensation.
    pub fn cut_off(&mut self, compensation: Option<SmolStr>) {
        self.cancel.cut_off = compensation;
    }

    /// A compensation that has not ended, because another branch has ended the handler.
    #[must_use]
    pub fn cut_compensation(&self) -> Option<&SmolStr> {
        // No handler is kept for a signal either, if the language does not cancel that wait.
        let is_compensation = |name: &&SmolStr| {
            !self.is_interrupted(name) && self.kind_of(name) != Some(CheckpointKind::Signal)
        };
        let abandoned = self.replay.last_abandoned().find(is_compensation);
        abandoned
            .filter(|_| self.has_parallel_compensations() && self.cancel.has_reacted)
            .or(self.cancel.cut_off.as_ref())
    }

    /// The handler has failed with this line. Spares the steps that the cancel has hit, if they may have been compensations: it has
    /// made no call after them, or has gone on to fail with its earlier error. Returns whether it did.
    pub fn spare_compensations(&mut self, error: &str) -> bool {
        let Cancel { calls, raised, earlier_failures, has_reacted, may_hit_compensation, .. } = &self.cancel;
        let are_steps = raised.iter().all(|name| self.is_work(name));
        let is_earlier_error = earlier_failures.iter().any(|name| self.replay.is_blamed(name, error));
        if !are_steps || !(is_earlier_error || (*may_hit_compensation && !has_reacted)) {
            return false;
        }
        for name in raised.iter().chain(calls) {
            self.replay.log(Event::Retried(name.clone()));
        }
        self.replay.log(Event::Spared(()));
        true
    }
}
