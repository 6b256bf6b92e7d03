//! The steps that an earlier run has begun and not ended.
//!
//! A step has no checkpoint until it ends. So a replay could take another path after a crash, and both paths would have an effect. A timer
//! of the language may have won against a call that is still open. After parallel calls, a slow thread or a timer may change the winner
//! of a race. And after a pause outside Ponos, a timer may fire at another place, because a replay has the earlier results at once.
//! In those three situations a workflow logs that it begins a step. That costs a write, which steps in a row save.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use super::events::{DeliveryRange, Event};
use super::markers::Marker;
use super::{Rank, Replay};
use crate::pool::checkpoint::Stored;

/// A handler that takes this long from an outcome to its next call may have waited for a timer of its language.
const MIN_PAUSE_MS: u64 = 10;

#[derive(Debug, Default)]
pub(super) struct Beginnings {
    /// When the handler has got its last outcome, counted from the start of the run.
    last_outcome_ms: Option<u64>,
    /// Whether it has paused outside Ponos since it has begun its last step.
    has_paused: bool,
    /// Whether a call has ended while another was open.
    pub(super) may_have_raced: bool,
    /// The steps for which this run has logged a [`Marker::Begun`].
    logged: BTreeSet<SmolStr>,
    /// The steps of earlier runs, each with the number of deliveries before it.
    unfinished: BTreeMap<SmolStr, u64>,
}

impl Beginnings {
    /// The handler begins a call so long after the start of its run.
    pub(super) fn note_time(&mut self, running_ms: u64) {
        self.has_paused |=
            self.last_outcome_ms.is_some_and(|outcome_ms| running_ms >= outcome_ms + MIN_PAUSE_MS);
    }
}

impl Replay {
    pub(super) fn load_beginnings(&mut self, checkpoints: &BTreeMap<SmolStr, Stored>) {
        let Beginnings { may_have_raced, unfinished, .. } = &mut self.beginnings;
        for event in &self.events {
            match (event, Marker::of(event)) {
                (Event::Delivered(delivery), _) => drop(unfinished.remove(&delivery.name)),
                (_, Some(Marker::Begun(name, deliveries))) => {
                    *may_have_raced = true;
                    unfinished.insert(name, deliveries);
                }
                // The path from here on may not lead there.
                (Event::PassedOver(_), _) | (_, Some(Marker::Postponed)) => unfinished.clear(),
                _ => {}
            }
        }
        unfinished.retain(|name, _| !checkpoints.contains_key(name));
        // An operator has deleted the last steps before one of them, whose numbers were only in their checkpoints.
        if unfinished.values().any(|deliveries| *deliveries > self.last_number) {
            unfinished.clear();
            let end = self.last_number + 1;
            self.events.push(Event::PassedOver(DeliveryRange { start: end, end }));
        }
    }

    /// The handler gets an outcome so long after the start of its run.
    pub const fn note_outcome_time(&mut self, running_ms: u64) {
        self.beginnings.last_outcome_ms = Some(running_ms);
    }

    /// A workflow is about to run the function of an open call that has no checkpoint.
    pub fn log_beginning(&mut self, name: &str) {
        let has_paused = std::mem::take(&mut self.beginnings.has_paused);
        if self.open.len() > 1 || self.beginnings.may_have_raced || has_paused {
            self.beginnings.logged.insert(name.into());
            self.events.push(Marker::Begun(name.into(), self.last_number).event());
        }
    }

    /// If so, its end has to be logged too. Otherwise the step would seem unfinished when an operator deletes its checkpoint.
    pub(super) fn has_logged_beginning(&self, name: &str) -> bool {
        self.beginnings.logged.contains(name) || self.beginnings.unfinished.contains_key(name)
    }

    /// The steps that an earlier run has begun and not ended.
    pub fn unfinished_steps(&self) -> impl Iterator<Item = &SmolStr> {
        self.beginnings.unfinished.keys()
    }

    /// Those of them that had begun before an earlier run got the first of the ready outcomes.
    pub(in crate::pool::durable) fn steps_before_next_outcome(&self) -> impl Iterator<Item = &SmolStr> {
        let number = match self.ready.first() {
            Some((Rank::Recorded { number }, _)) => *number,
            _ => 0,
        };
        self.beginnings.unfinished.iter().filter(move |(_, before)| **before < number).map(|(name, _)| name)
    }
}
