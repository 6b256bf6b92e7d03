//! The steps that an earlier run has begun and not ended.
//!
//! A step has no checkpoint until it ends, but may have its effect earlier. After a crash, a deploy, a timer or a slow thread could lead
//! the replay to another step, and both would have an effect. So a workflow logs each step before it begins, at the cost of one write.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use super::events::{DeliveryRange, Event};
use super::markers::Marker;
use super::{Rank, Replay};
use crate::pool::checkpoint::Stored;

#[derive(Debug, Default)]
pub(super) struct Beginnings {
    /// The steps that this run has called and not begun yet, each with the number of deliveries before its call.
    planned: BTreeMap<SmolStr, u64>,
    /// The steps for which this run has logged a [`Marker::Begun`].
    logged: BTreeSet<SmolStr>,
    /// The steps of earlier runs, each with the number of deliveries before it.
    unfinished: BTreeMap<SmolStr, u64>,
}

impl Replay {
    pub(super) fn load_beginnings(&mut self, checkpoints: &BTreeMap<SmolStr, Stored>) {
        let unfinished = &mut self.beginnings.unfinished;
        for event in &self.events {
            match (event, Marker::of(event)) {
                (Event::Delivered(delivery), _) => drop(unfinished.remove(&delivery.name)),
                (_, Some(Marker::Begun(name, deliveries))) => drop(unfinished.insert(name, deliveries)),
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

    /// An operator has accepted another path.
    pub(super) fn forget_unfinished_steps(&mut self) {
        self.beginnings.unfinished.clear();
    }

    /// A workflow calls a step that has no checkpoint. Nothing is logged yet, because a drain may hand the task over first.
    pub fn plan_beginning(&mut self, name: &str) {
        self.beginnings.planned.insert(name.into(), self.last_number);
    }

    /// Whether this step has to log its beginning.
    #[must_use]
    pub fn is_planned(&self, name: &str) -> bool {
        self.beginnings.planned.contains_key(name)
    }

    /// A planned step begins.
    pub fn log_beginning(&mut self, name: &str) {
        let Some((name, deliveries)) = self.beginnings.planned.remove_entry(name) else { return };
        self.events.push(Marker::Begun(name.clone(), deliveries).event());
        self.beginnings.logged.insert(name);
    }

    /// Whether an earlier run has begun this step and not ended it.
    #[must_use]
    pub fn is_unfinished(&self, name: &str) -> bool {
        self.beginnings.unfinished.contains_key(name)
    }

    /// If so, its end has to be logged too. Otherwise the step would seem unfinished when an operator deletes its checkpoint.
    pub(super) fn has_logged_beginning(&self, name: &str) -> bool {
        self.beginnings.logged.contains(name) || self.is_unfinished(name)
    }

    /// The steps that an earlier run has begun and not ended.
    pub(in crate::pool::durable) fn unfinished_steps(&self) -> impl Iterator<Item = &SmolStr> {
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
