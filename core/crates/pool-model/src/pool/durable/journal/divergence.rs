//! Whether a run of a declared workflow is still on the path that earlier runs have recorded.
//!
//! Guarantees: a run is [behind](Journal::is_behind) until it has made every call that an earlier run has stored, and has got those
//! outcomes. The driver lets no effect begin before that, and stores no event. If the run cannot catch up, it has *diverged*.
//! An open divergence ends when a later run catches up, or when an operator accepts the new path.

use std::collections::BTreeSet;

use ponos_model::error::quoted;
use smol_str::{SmolStr, format_smolstr};

use super::Journal;
use crate::pool::checkpoint::{DIVERGENCE_PREFIX, acceptance_name};
use crate::pool::durable::replay::events::Event;
use crate::pool::durable::replay::markers::Marker;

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
            if let Some(Marker::Diverged(since)) = Marker::of(event) {
                self.path.count += 1;
                self.path.open = Some(OpenDivergence { name: name_of(self.path.count), since });
            }
        }
        self.path.open.take_if(|open| self.checkpoints.contains_key(&open.name));
        if self.is_accepted() {
            self.replay.leave_recorded_path(&self.checkpoints);
            self.unreached = BTreeSet::new();
        }
    }

    fn is_accepted(&self) -> bool {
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

    /// The oldest call of an earlier run that this one has not made.
    #[must_use]
    pub fn first_unreached(&self) -> Option<&SmolStr> {
        let order = |name: &&SmolStr| self.get(name).map(|stored| stored.checkpoint.order);
        self.replay.first_unasked().or_else(|| self.unreached.iter().min_by_key(order))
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
                format!("it {action}, but has not asked for {}, as an earlier run did", quoted(name))
            }
            None => format!("it {action}, but has not cancelled a call that an earlier run has cancelled"),
        }
    }

    /// Ends a run that has diverged. Only that fact is logged, because its other events may belong to the wrong path.
    pub fn diverge(&mut self, now: u64) -> OpenDivergence {
        self.replay.discard_unstored();
        // An acceptance counts for one run, and not for whatever code comes later.
        if self.path.open.is_none() || self.is_accepted() {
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
