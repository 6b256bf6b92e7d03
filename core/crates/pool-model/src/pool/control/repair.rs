//! Which checkpoints of a task a retry runs again.
//!
//! Guarantees: it chooses nothing that has succeeded, and no error after which the handler has begun another step. That step may
//! have replaced the failed one, or undone earlier ones.

use std::collections::BTreeSet;

use smol_str::SmolStr;

use crate::pool::checkpoint::{
    CANCEL_SIGNAL, Checkpoint, CheckpointKind, CheckpointState, awaited_by_timeout, is_subject_of,
};
use crate::pool::durable::journal::{Journal, Snapshot, is_internal_signal};
use crate::pool::durable::mailbox::mailbox_of;
use crate::pool::durable::replay::UNORDERED;
use crate::pool::durable::replay::events::{CAUGHT_SUFFIX, Event, step_after};
use crate::pool::durable::replay::markers::last_blamed;

/// What a retry does with a checkpoint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Remedy {
    /// Nothing is wrong with it, or the handler has not needed it.
    Keep,
    /// It is deleted, so that its call is made again.
    Forget,
    /// Its child goes on from where it stands.
    RetryChild,
    /// Its error stays, because the handler has gone on to this step.
    WentPast(SmolStr),
    /// Its function runs again as in any attempt, although the handler has gone on to this step.
    RunsAgainAfter(SmolStr),
    /// It stays: its function has succeeded, but the result could not be stored.
    Unstorable,
}

/// What a retry has to know of a task.
#[derive(Debug)]
pub struct Diagnosis {
    /// Its checkpoints and its events.
    pub snapshot: Snapshot,
    last_error: String,
    /// The calls whose errors were among the causes of that failure.
    blamed: Vec<SmolStr>,
    /// When it was cancelled, which has also cancelled its children.
    cancelled_at: Option<u64>,
    /// The checkpoints that have lost a race of `first`.
    losers: BTreeSet<SmolStr>,
}

/// Whether a checkpoint stands for something that the handler has done, and not for a wait, a cursor or a caught error.
#[must_use]
pub fn is_step(checkpoint: &Checkpoint) -> bool {
    matches!(checkpoint.kind, CheckpointKind::Once | CheckpointKind::Call)
        && checkpoint.number() != Some(UNORDERED)
}

impl Diagnosis {
    /// Of a task with this journal.
    #[must_use]
    pub fn new(snapshot: Snapshot, last_error: String, cancelled_at: Option<u64>) -> Self {
        let mut losers = BTreeSet::new();
        for stored in snapshot.checkpoints.values() {
            if stored.checkpoint.kind == CheckpointKind::First && !stored.checkpoint.is_pending() {
                losers.extend(
                    stored.checkpoint.candidates().into_iter().filter(|name| name.as_bytes() != stored.value),
                );
            }
        }
        // In a sliding window, a child loses some races before it wins one.
        for stored in
            snapshot.checkpoints.values().filter(|stored| stored.checkpoint.kind == CheckpointKind::First)
        {
            losers.remove(&*String::from_utf8_lossy(&stored.value));
        }
        let blamed = last_blamed(&snapshot.events);
        Self { snapshot, last_error, blamed, cancelled_at, losers }
    }

    /// The checkpoints, oldest first.
    #[must_use]
    pub fn checkpoints(&self) -> Vec<(&SmolStr, &Checkpoint)> {
        let mut all: Vec<_> =
            self.snapshot.checkpoints.iter().map(|(name, stored)| (name, &stored.checkpoint)).collect();
        all.sort_by_key(|(_, checkpoint)| checkpoint.order);
        all
    }

    /// Whether the task has failed with the error of this checkpoint.
    #[must_use]
    pub fn is_blamed(&self, name: &str) -> bool {
        self.blamed.iter().any(|blamed| blamed == name) || is_subject_of(&self.last_error, name)
    }

    /// The signals that no run has taken. Their senders were told that they are stored, so no retry forgets them unasked.
    #[must_use]
    pub fn untaken_signals(&self) -> Vec<SmolStr> {
        let Snapshot { checkpoints, events, .. } = &self.snapshot;
        let copy =
            Snapshot { checkpoints: checkpoints.clone(), events: events.clone(), ..Snapshot::default() };
        let (untaken, _) = Journal::new(copy).untaken_signals();
        untaken.into_iter().map(|(name, _)| name).collect()
    }

    /// The signals whose values may have caused its failure. A retry gets the same values.
    #[must_use]
    pub fn suspect_signals(&self) -> Vec<SmolStr> {
        if self
            .checkpoints()
            .iter()
            .any(|(name, checkpoint)| checkpoint.state != CheckpointState::Done && self.is_blamed(name))
        {
            return Vec::new();
        }
        self.sent_signals()
    }

    /// The signals that programs have sent, oldest first.
    #[must_use]
    pub fn sent_signals(&self) -> Vec<SmolStr> {
        let is_from_sender =
            |name: &str| name != CANCEL_SIGNAL && !is_internal_signal(name) && mailbox_of(name).is_none();
        self.checkpoints()
            .into_iter()
            .filter(|(name, checkpoint)| checkpoint.is_accepted_signal() && is_from_sender(name))
            .map(|(name, _)| name.clone())
            .collect()
    }

    /// What a retry does with this checkpoint.
    #[must_use]
    pub fn remedy(&self, name: &str, checkpoint: &Checkpoint) -> Remedy {
        use CheckpointState::{Cancelled, Done, Failed, Pending, TimedOut};
        if checkpoint.state == TimedOut {
            return self.remedy_of_timeout(name);
        }
        if let Some(function) = name.strip_suffix(CAUGHT_SUFFIX) {
            return self.remedy_of_caught(name, function, checkpoint);
        }
        if !is_step(checkpoint) || checkpoint.state == Done {
            return Remedy::Keep;
        }
        if let Some(step) = self.step_after(name, checkpoint) {
            return Remedy::WentPast(step.clone());
        }
        if checkpoint.child.is_empty() {
            // A function that has failed without a failure has returned a result that could not be stored.
            return if checkpoint.failures == 0 { Remedy::Unstorable } else { Remedy::Forget };
        }
        let is_wanted = match checkpoint.state {
            Pending => true,
            Failed => !self.losers.contains(name),
            // Only a child that was cancelled along with this task is retried. Any other was stopped on purpose.
            Cancelled => self.cancelled_at.is_some_and(|time| time <= checkpoint.ended),
            Done | TimedOut => false,
        };
        if is_wanted || self.is_blamed(name) { Remedy::RetryChild } else { Remedy::Keep }
    }

    fn remedy_of_caught(&self, name: &str, function: &str, checkpoint: &Checkpoint) -> Remedy {
        let Snapshot { checkpoints, events, .. } = &self.snapshot;
        let step = step_after(name, checkpoint, events).filter(|_| !checkpoints.contains_key(function));
        let is_retried =
            || events.iter().any(|event| matches!(event, Event::Retried(retried) if retried == function));
        match step.cloned() {
            Some(step) if self.is_blamed(name) => Remedy::WentPast(step),
            Some(step) if is_retried() => Remedy::RunsAgainAfter(step),
            _ => Remedy::Keep,
        }
    }

    fn remedy_of_timeout(&self, name: &str) -> Remedy {
        let awaited = awaited_by_timeout(name).and_then(|name| self.snapshot.checkpoints.get_key_value(name));
        match awaited {
            Some((name, stored))
                if self.is_blamed(name) && self.step_after(name, &stored.checkpoint).is_none() =>
            {
                Remedy::Forget
            }
            _ => Remedy::Keep,
        }
    }

    fn step_after(&self, name: &str, checkpoint: &Checkpoint) -> Option<&SmolStr> {
        let Snapshot { checkpoints, events, .. } = &self.snapshot;
        // Release 0.3.0 has logged nothing, so any later step counts.
        if events.is_empty() && !checkpoint.is_pending() && !self.last_error.is_empty() {
            let is_later = |other: &Checkpoint| {
                is_step(other) && other.order > checkpoint.order && other.began >= checkpoint.ended
            };
            return checkpoints.iter().find(|(_, other)| is_later(&other.checkpoint)).map(|(name, _)| name);
        }
        step_after(name, checkpoint, events)
    }
}

#[cfg(test)]
#[path = "repair_tests.rs"]
mod tests;
