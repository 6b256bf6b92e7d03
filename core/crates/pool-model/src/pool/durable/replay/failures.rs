//! Which errors of functions stay when an attempt fails, and whether that attempt has made progress.

use std::collections::BTreeSet;

use bytes::Bytes;
use smol_str::SmolStr;

use super::Replay;
use super::events::{AttemptProgress, CallEnd, Delivery, DeliveryRange, Event};
use super::markers::{Marker, last_blamed};
use crate::pool::checkpoint::is_subject_of;

/// A call of this run that has ended without its outcome.
#[derive(Debug)]
struct CallError {
    name: SmolStr,
    number: u64,
    end: CallEnd,
}

#[derive(Debug, Default)]
pub(super) struct Failures {
    errors: Vec<CallError>,
    /// How many of them the handler has gone past: it has begun another call since.
    passed: usize,
    /// The names whose error the handler has failed with.
    blamed: BTreeSet<SmolStr>,
    /// The names whose outcomes this run has got.
    outcomes: BTreeSet<SmolStr>,
    /// How many of them it had at its last error.
    outcomes_at_error: usize,
    /// The number of the last of them.
    last_outcome: u64,
    /// The functions that run again in the next run, whatever the handler has done after their errors.
    released: BTreeSet<SmolStr>,
    /// How far the last failed attempt has got that made progress: see [`Event::Failed`].
    pub(super) last_failure: AttemptProgress,
}

/// What the next attempt does about the errors of this one.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct FailedAttempt {
    /// The functions that run again, although the handler has made other calls after their errors.
    pub repeated: BTreeSet<SmolStr>,
    /// The same, for those that were [released](Replay::release_errors).
    pub released: BTreeSet<SmolStr>,
    /// The functions whose errors it gets again.
    pub kept: BTreeSet<SmolStr>,
}

impl Failures {
    pub(super) fn note(&mut self, Delivery { name, number, end, .. }: &Delivery) {
        if *end == CallEnd::Outcome {
            self.outcomes.insert(name.clone());
            self.last_outcome = *number;
        } else if *end != CallEnd::Interrupted {
            if end.is_failure() {
                self.outcomes_at_error = self.outcomes.len() + 1;
            }
            self.errors.push(CallError { name: name.clone(), number: *number, end: *end });
        }
    }

    pub(super) const fn go_on(&mut self) {
        self.passed = self.errors.len();
    }
}

impl Replay {
    /// The handler fails with the error of this call.
    pub fn blame(&mut self, name: &str) {
        self.failures.blamed.insert(name.into());
    }

    /// The outcome that the handler has just got is an error.
    pub(crate) fn note_stored_error(&mut self) {
        self.failures.outcomes_at_error = self.failures.outcomes.len();
    }

    /// Whether the handler may still be undoing its work because of its last error. That takes at most one call for each call up to
    /// the error, and one more to tell someone.
    #[must_use]
    pub fn may_be_undoing(&self) -> bool {
        self.failures.outcomes.len() <= 2 * self.failures.outcomes_at_error
    }

    /// Whether this run or an earlier one has got the outcome of this checkpoint.
    #[must_use]
    pub fn has_delivered(&self, name: &str) -> bool {
        let mut recorded = self.recorded.get(name).into_iter().flatten();
        self.failures.outcomes.contains(name) || recorded.any(|delivery| delivery.end == CallEnd::Outcome)
    }

    /// The functions whose errors the handler has got, and that have not succeeded since.
    pub fn failed_functions(&self) -> impl Iterator<Item = &SmolStr> {
        let Failures { errors, outcomes, .. } = &self.failures;
        errors
            .iter()
            .filter(|error| error.end.is_failure() && !outcomes.contains(&error.name))
            .map(|error| &error.name)
    }

    /// Whether a handler that fails with this text does so with the error of this call. The text counts only if the failure has no
    /// error of a call among its causes: a handler in Rust fails with a text alone, and so does one in Go that wraps with `%v`.
    #[must_use]
    pub fn is_blamed(&self, name: &str, text: &str) -> bool {
        let blamed = &self.failures.blamed;
        if blamed.is_empty() { is_subject_of(text, name) } else { blamed.contains(name) }
    }

    /// The calls that the handler has cancelled, and after which it has neither begun another nor got an outcome. A language may
    /// report that it has cancelled the loser of a race only after its next call has begun.
    pub fn last_abandoned(&self) -> impl Iterator<Item = &SmolStr> {
        let Failures { errors, passed, last_outcome, .. } = &self.failures;
        errors
            .iter()
            .skip(*passed)
            .filter(move |error| error.end == CallEnd::Abandoned && error.number > *last_outcome)
            .map(|error| &error.name)
    }

    /// The handler has got a stored time, a UUID or the marker of a change, which counts as an outcome there.
    pub const fn note_fixed_value(&mut self) {
        self.failures.last_outcome = self.last_number;
    }

    /// Lets later attempts get the errors of this function again, although the handler fails with them.
    pub fn keep_errors(&mut self, name: &str) {
        let Failures { errors, passed, .. } = &mut self.failures;
        *passed -= errors.iter().take(*passed).filter(|error| error.name == name).count();
        errors.retain(|error| error.name != name);
    }

    /// Lets the next run call each function again that has failed or was cancelled. To be called before [`Replay::fail`].
    pub fn release_errors(&mut self, is_function: impl Fn(&str) -> bool) {
        let names = self.failures.errors.iter().map(|error| &error.name);
        self.failures.released =
            names.filter(|name| is_function(name) && !self.has_delivered(name)).cloned().collect();
    }

    /// What a language needs to make the stored error of this function again.
    #[must_use]
    pub fn error_detail(&self, name: &str) -> Option<Bytes> {
        self.events.iter().rev().find_map(|event| match event {
            Event::ErrorDetail(error) if error.name == name => Some(error.detail.clone()),
            _ => None,
        })
    }

    /// Whether this run has got further than each failed attempt. New names alone are no progress: they may be random.
    #[must_use]
    pub fn is_further(&self) -> bool {
        let AttemptProgress { outcome_count, cursor_hash } = self.failures.last_failure;
        // A loop that goes on at a cursor gets as many outcomes in each run.
        self.failures.outcomes.len() as u64 > outcome_count
            || self.cursor.is_some_and(|now| now != cursor_hash)
    }

    /// The handler has failed with this text, or has postponed its task. A function runs again if the handler has failed
    /// with its error or has made no call after it, or if that error is released. No events may be on their way to the engine.
    pub fn fail(&mut self, text: &str) -> FailedAttempt {
        self.forget_unstored_enqueues();
        self.forget_last_lines();
        let errors = std::mem::take(&mut self.failures.errors);
        // An earlier run has gone on where this one fails. What it did in place of the function must not be doubled.
        let has_diverged = self.required.values().any(|name| !self.begun.contains(name));
        let last_required = self.required.keys().next_back().copied().filter(|_| has_diverged);
        let mut attempt = FailedAttempt::default();
        let mut retried = BTreeSet::new();
        for (position, CallError { name, number, end }) in errors.iter().enumerate() {
            let is_last = position >= self.failures.passed;
            let is_blamed = self.is_blamed(name, text);
            // The failure of one branch cancels the others.
            let is_sibling = *end == CallEnd::Abandoned && !retried.is_empty();
            let is_due = is_last || is_blamed || is_sibling;
            if (is_due || self.failures.released.contains(name)) && Some(*number) > last_required {
                attempt.released.extend((!is_due).then(|| name.clone()));
                retried.insert(name.clone());
                attempt.repeated.extend((is_blamed && !is_last).then(|| name.clone()));
                if is_last {
                    attempt.repeated.remove(name);
                    attempt.released.remove(name);
                }
            } else if *end != CallEnd::Abandoned && !self.has_delivered(name) {
                attempt.kept.insert(name.clone());
            }
        }
        attempt.kept.retain(|name| !retried.contains(name));
        if let Some(first) = errors.iter().find(|error| retried.contains(&error.name)) {
            self.events
                .push(Event::PassedOver(DeliveryRange { start: first.number, end: self.last_number + 1 }));
        }
        self.events.extend(retried.into_iter().map(Event::Retried));
        if self.is_further() {
            self.events.push(Event::Failed(AttemptProgress {
                outcome_count: self.failures.outcomes.len() as u64,
                cursor_hash: self.cursor.unwrap_or(0),
            }));
        }
        let blamed = Vec::from_iter(self.failures.blamed.iter().cloned());
        if !text.is_empty() && blamed != last_blamed(&self.events) {
            self.events.push(Marker::Blamed(blamed).event());
        }
        if self.new_work.is_asked_for {
            self.log_new_work();
        }
        attempt
    }

    /// Whether a later run must get an error that is not stored yet.
    #[must_use]
    pub fn has_unstored_error(&self) -> bool {
        self.unstored_errors().next().is_some()
    }

    /// Those errors.
    pub fn unstored_errors(&self) -> impl Iterator<Item = &Delivery> {
        let mut retried = BTreeSet::new();
        self.unstored().iter().rev().filter_map(move |event| match event {
            Event::Delivered(delivery) if delivery.end != CallEnd::Outcome => {
                (!retried.contains(&delivery.name)).then_some(delivery)
            }
            Event::Retried(name) => {
                retried.insert(name);
                None
            }
            _ => None,
        })
    }
}
