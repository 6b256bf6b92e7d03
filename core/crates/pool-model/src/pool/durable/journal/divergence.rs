//! Whether a run of a declared workflow is still on the path that earlier runs have recorded.
//!
//! Guarantees: a run is [behind](Journal::is_behind) until it has made every call that an earlier run has stored, and has got those
//! outcomes. The driver lets no effect begin before that, and stores no event. If the run cannot catch up, it has *diverged*.
//! A new outcome waits for those calls too, because the handler may answer it by cancelling their branches.
//! An open divergence ends when a later run catches up, or when an operator accepts the new path.

use std::collections::BTreeSet;

use ponos_model::error::quoted;
use smol_str::{SmolStr, format_smolstr};

use super::Journal;
use crate::pool::checkpoint::{CheckpointKind, DIVERGENCE_PREFIX, acceptance_name, timeout_name};
use crate::pool::durable::replay::events::Event;
use crate::pool::durable::replay::markers::Marker;
use crate::pool::durable::replay::{Next, is_turn};

/// The shortest and the longest time after which a diverged task is tried again. In a rolling deploy the next worker may have other code.
const MIN_RECHECK_MS: u64 = 10_000;
const MAX_RECHECK_MS: u64 = 600_000;

/// A divergence that no run has ended yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenDivergence {
    /// The name of the checkpoint that ends it.
    pub name: SmolStr,
    /// When a run first diverged.
    pub since: u64,
}

impl OpenDivergence {
    /// When the task is tried again. The pause grows with the age of the divergence.
    #[must_use]
    pub fn recheck_at(&self, now: u64) -> u64 {
        now + (now.saturating_sub(self.since) / 4).clamp(MIN_RECHECK_MS, MAX_RECHECK_MS)
    }
}

#[derive(Debug, Default)]
pub(super) struct Path {
    /// How many divergences the task has had.
    count: usize,
    open: Option<OpenDivergence>,
    is_repaired: bool,
    /// Whether an operator has accepted a divergence just before this run.
    is_accepted: bool,
    /// See [`Marker::CancelledCall`].
    cancelled_calls: BTreeSet<SmolStr>,
    /// Those of earlier runs that are not waived yet.
    unwaived_calls: BTreeSet<SmolStr>,
    /// See [`Marker::Unreadable`].
    unreadable: BTreeSet<SmolStr>,
    /// See [`Marker::NewWay`].
    new_ways: BTreeSet<SmolStr>,
    /// Whether new outcomes wait for the calls of earlier runs.
    expects_earlier_calls: bool,
}

fn name_of(number: usize) -> SmolStr {
    format_smolstr!("{DIVERGENCE_PREFIX}{number})")
}

pub(super) fn last_repair(events: &[Event]) -> Option<u64> {
    events.iter().rev().find_map(|event| match Marker::of(event)? {
        Marker::Repaired(time) => Some(time),
        _ => None,
    })
}

impl Journal {
    pub(super) fn load_path(&mut self) {
        self.path.is_repaired = last_repair(self.replay.events()).is_some();
        for event in self.replay.events() {
            match Marker::of(event) {
                Some(Marker::Diverged(since)) => {
                    self.path.count += 1;
                    self.path.open = Some(OpenDivergence { name: name_of(self.path.count), since });
                }
                Some(Marker::CancelledCall(name)) => drop(self.path.cancelled_calls.insert(name)),
                Some(Marker::Unreadable(name)) => drop(self.path.unreadable.insert(name)),
                Some(Marker::NewWay(name)) => drop(self.path.new_ways.insert(name)),
                // The new path may not lead there.
                Some(Marker::Repaired(_)) => self.path.new_ways.clear(),
                _ => {}
            }
        }
        self.path.new_ways.retain(|name| self.checkpoints.contains_key(name));
        self.unreached.extend(self.path.new_ways.iter().chain(self.replay.unfinished_steps()).cloned());
        self.path.unwaived_calls = self.path.cancelled_calls.clone();
        self.path.open.take_if(|open| self.checkpoints.contains_key(&open.name));
        if self.has_acceptance() {
            self.path.is_accepted = true;
            self.replay.leave_recorded_path(&self.checkpoints);
            self.unreached = BTreeSet::new();
        }
    }

    /// From now on, a new outcome waits for the calls of earlier runs.
    pub const fn expect_earlier_calls(&mut self) {
        self.path.expects_earlier_calls = true;
    }

    /// What to do about the calls that have their outcomes.
    #[must_use]
    pub fn next_delivery(&self) -> Next {
        if self.lacks_earlier_call() { Next::WaitMs(self.replay.catch_up_ms()) } else { self.replay.next() }
    }

    /// Ends the wait of a new outcome for earlier calls. Returns whether there was one.
    ///
    /// This is no divergence yet: release 0.3.0 has logged no deliveries, so its calls may depend on an outcome that counts as new.
    pub fn pass_over_earlier_calls(&mut self) -> bool {
        let is_waiting = self.lacks_earlier_call();
        if is_waiting {
            self.path.expects_earlier_calls = self.end_standstill();
        }
        is_waiting
    }

    fn lacks_earlier_call(&self) -> bool {
        // A call without a checkpoint, such as a line of the log, may be new at any place of the handler.
        let has_new_outcome = || self.replay.first_new_outcome().is_some_and(|name| self.get(name).is_some());
        let lacks_step = || self.replay.steps_before_next_outcome().any(|name| self.unreached.contains(name));
        self.path.expects_earlier_calls
            && !self.unreached.is_empty()
            && self.replay.missing_call().is_none()
            && (has_new_outcome() || lacks_step())
    }

    fn has_acceptance(&self) -> bool {
        self.path
            .open
            .as_ref()
            .is_some_and(|open| self.checkpoints.contains_key(&acceptance_name(&open.name)))
    }

    /// Whether an operator has ever changed its path.
    #[must_use]
    pub const fn is_repaired(&self) -> bool {
        self.path.is_repaired
    }

    /// Whether earlier runs have ended at a call that this one has yet to make, and whose checkpoint a retry has deleted.
    #[must_use]
    pub fn is_before_retried_call(&self) -> bool {
        let last = self.replay.events().iter().rev().find_map(|event| match event {
            // A turn never has a checkpoint.
            Event::Delivered(delivery) if !is_turn(delivery) => Some(&delivery.name),
            _ => None,
        });
        last.is_some_and(|name| self.get(name).is_none() && !self.replay.has_begun(name))
    }

    /// The oldest call of an earlier run that this one has not made.
    #[must_use]
    pub fn first_unreached(&self) -> Option<&SmolStr> {
        let order = |name: &&SmolStr| self.get(name).map(|stored| stored.checkpoint.order);
        self.replay.first_unasked().or_else(|| self.unreached.iter().min_by_key(order))
    }

    /// A call of an earlier run that a handler leaves out by ending now. A wait that an outcome has overtaken is none: it has lost a
    /// race, and its branch need not get to it before the handler ends.
    #[must_use]
    pub fn first_skipped(&self) -> Option<&SmolStr> {
        let unfinished_step = || self.replay.unfinished_steps().find(|name| self.unreached.contains(*name));
        self.replay.first_unasked().or_else(unfinished_step).or_else(|| {
            let began = |name: &&SmolStr| self.get(name).map(|stored| stored.checkpoint.began);
            let newest = self.unreached.iter().max_by_key(began)?;
            let delivered = self.checkpoints.iter().filter(|(name, _)| self.replay.has_delivered(name));
            let last_outcome = delivered.map(|(_, stored)| stored.checkpoint.outcome_time()).max();
            (began(&newest) >= last_outcome).then_some(newest)
        })
    }

    /// The handler has cancelled a call before it began. An earlier run may have got further with it.
    pub fn skip_call(&mut self, name: &str) {
        for name in [name.into(), SmolStr::from(timeout_name(name, 1))] {
            self.replay.waive_next(&name);
            self.unreached.remove(&name);
        }
    }

    /// Logs that the handler has cancelled the call of this child.
    pub fn note_cancelled_call(&mut self, name: &str) {
        if self.path.cancelled_calls.insert(name.into()) {
            self.replay.log(Marker::CancelledCall(name.into()).event());
        }
    }

    /// Tries what may let a replay go on that has stood still for too long. If this returns false, it has diverged.
    pub fn end_standstill(&mut self) -> bool {
        self.replay.release_turns() || (self.replay.waive_rivals() | self.waive_losers())
    }

    /// No longer requires the calls that an earlier run has cancelled. A replay has the winner of a race at once, and may cancel the
    /// loser before that has made its call. Returns whether there were any.
    pub fn waive_losers(&mut self) -> bool {
        let children = std::mem::take(&mut self.path.unwaived_calls);
        let abandoned = self.replay.waive_abandoned();
        for name in children.iter().chain(&abandoned) {
            self.replay.waive_beginning(name);
            // The start of a child has had its effect, also if a later wait for it was cancelled.
            if children.contains(name) || self.kind_of(name) != Some(CheckpointKind::Call) {
                self.unreached.remove(name);
            }
        }
        let has_losers = !children.is_empty() || !abandoned.is_empty();
        if has_losers {
            self.unreached.retain(|name| !self.path.new_ways.contains(name));
        }
        has_losers
    }

    /// Whether the handler gets the error of decoding this value, in place of a divergence. It does for a message that no run has got
    /// before: otherwise any sender could stop the task. Later runs then get that error too.
    pub fn admit_unreadable(&mut self, name: &str, is_message: bool) -> bool {
        if self.path.unreadable.contains(name) {
            return true;
        }
        let is_new = !self.is_behind() || (self.replay.is_live() && !self.replay.is_behind());
        let is_admitted = self.path.is_accepted || (is_message && is_new);
        if is_admitted {
            self.path.unreadable.insert(name.into());
            self.replay.log(Marker::Unreadable(name.into()).event());
        }
        is_admitted
    }

    /// How many calls of earlier runs this one has yet to make or to end.
    #[must_use]
    pub fn calls_behind(&self) -> usize {
        self.unreached.len() + self.replay.required_count()
    }

    /// Says how the run differs from earlier ones. `action` is what it does instead, such as `begins "charge"`.
    #[must_use]
    pub fn describe_divergence(&self, action: &str) -> String {
        match self.first_unreached().or_else(|| self.replay.missing_call()) {
            Some(name) => {
                if self.path.new_ways.contains(name) {
                    return format!(
                        "it {action}, but has not asked is_new for {}, which was true in an earlier run; to remove that call, replace it with assume_new",
                        quoted(name)
                    );
                }
                let hint = self.enclosing_step(name).map(|step| {
                    format!(
                        "; if that call is inside the step {}, move it out, because a replay skips a step",
                        quoted(step)
                    )
                });
                format!(
                    "it {action}, but has not asked for {}, as an earlier run did{}",
                    quoted(name),
                    hint.unwrap_or_default()
                )
            }
            None => format!("it {action}, but has not cancelled a call that an earlier run has cancelled"),
        }
    }

    /// A step that waits for its turn, and whose function ran for all the time of this call.
    fn enclosing_step(&self, name: &str) -> Option<&SmolStr> {
        let inner = &self.get(name)?.checkpoint;
        self.replay.open_after(0).find(|step| {
            self.get(step).map(|stored| &stored.checkpoint).is_some_and(|outer| {
                outer.kind == CheckpointKind::Once && outer.began <= inner.began && outer.order > inner.order
            })
        })
    }

    /// Ends a run that has diverged. Only that fact is logged, because its other events may belong to the wrong path.
    pub fn diverge(&mut self, now: u64) -> OpenDivergence {
        self.replay.discard_unstored();
        // An acceptance counts for one run, and not for whatever code comes later.
        if self.path.open.is_none() || self.has_acceptance() {
            self.path.open = None;
            self.path.count += 1;
            self.replay.log(Marker::Diverged(now).event());
        }
        self.path
            .open
            .get_or_insert_with(|| OpenDivergence { name: name_of(self.path.count), since: now })
            .clone()
    }

    /// The divergence that this run ends, because it has caught up. The caller stores its checkpoint.
    pub fn take_mended_divergence(&mut self) -> Option<OpenDivergence> {
        if self.is_behind() { None } else { self.path.open.take() }
    }
}
