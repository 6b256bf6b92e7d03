//! Which calls of a handler that compensates get the error of its cancel.
//!
//! Guarantees: the cancel is raised once, in the call at which each branch stands, and every later run gets it in the same calls.
//! A handler that has got another error may be compensating already, so only its sleeps and its waits for signals are ended.

use std::collections::BTreeSet;

use smol_str::SmolStr;

use super::{Journal, Wait};
use crate::pool::checkpoint::{CANCEL_SIGNAL, CANCELLED, CheckpointKind, EXPIRED};
use crate::pool::replay::events::Event;

#[derive(Debug, Default)]
pub(super) struct Cancel {
    /// The calls that have yet to raise it in this run.
    calls: BTreeSet<SmolStr>,
    /// Whether all of them are known. Later calls are compensations.
    is_decided: bool,
    is_raised: bool,
}

impl Journal {
    pub(super) fn load_cancel(&mut self) {
        let Some(signal) = self.checkpoints.get(CANCEL_SIGNAL) else { return };
        for event in self.replay.events() {
            if let Event::Interrupted((began, calls)) = event
                && *began == signal.checkpoint.began
            {
                self.cancel =
                    Cancel { calls: calls.iter().cloned().collect(), is_decided: true, is_raised: false };
            }
        }
    }

    /// Whether a cancel has come, and its calls are not decided yet.
    #[must_use]
    pub fn is_cancel_pending(&self) -> bool {
        !self.cancel.is_decided && self.get(CANCEL_SIGNAL).is_some()
    }

    /// Whether a new step gets the cancel instead.
    #[must_use]
    pub fn cancel_ends_step(&self) -> bool {
        self.is_cancel_pending() && !self.has_got_failure && !self.replay.has_failed_function()
    }

    /// Whether this wait gets it.
    #[must_use]
    pub fn cancel_ends_wait(&self, wait: &Wait) -> bool {
        let is_child = |name: &SmolStr| self.kind_of(name) == Some(CheckpointKind::Call);
        let is_for_step = || wait.is_retry_pause || wait.names.iter().any(is_child);
        self.is_cancel_pending() && (self.cancel_ends_step() || !is_for_step())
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

    /// Decides which calls raise the cancel, unless that is done. Returns the children that have to be cancelled with the task.
    pub fn decide_cancel(&mut self) -> Vec<SmolStr> {
        let pending = self.get(CANCEL_SIGNAL).filter(|_| !self.cancel.is_decided);
        let Some(began) = pending.map(|signal| signal.checkpoint.began) else { return Vec::new() };
        let children =
            if self.cancel_ends_step() { self.unfinished_children().cloned().collect() } else { Vec::new() };
        self.cancel.is_decided = true;
        self.replay.log(Event::Interrupted((began, self.cancel.calls.iter().cloned().collect())));
        children
    }

    /// The handler gets the cancel from this call.
    pub fn raise_cancel(&mut self, name: &str) {
        self.cancel.calls.remove(name);
        self.cancel.is_raised = true;
    }

    /// Why the task ends, once a call of this run has told the handler.
    #[must_use]
    pub fn cancel_cause(&self) -> Option<&'static str> {
        let signal = self.get(CANCEL_SIGNAL).filter(|_| self.cancel.is_raised)?;
        Some(if signal.value == EXPIRED { EXPIRED } else { CANCELLED })
    }
}
