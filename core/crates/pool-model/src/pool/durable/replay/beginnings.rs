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

    /// A workflow is about to run the function of an open call that has no checkpoint.
    pub fn log_beginning(&mut self, name: &str) {
        self.beginnings.logged.insert(name.into());
        self.events.push(Marker::Begun(name.into(), self.last_number).event());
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
