//! The steps that an earlier run has begun and not ended.
//!
//! A step has no checkpoint until it ends. So a replay could take another path after a crash, and both paths would have an effect. With
//! threads that needs no mistake in the code: a slow thread changes the winner of a race. So after parallel calls, a run on threads
//! logs that it begins a step. That costs a write, which other runs save.

use std::collections::BTreeMap;

use smol_str::SmolStr;

use super::events::Event;
use super::markers::Marker;
use super::{Rank, Replay};
use crate::pool::checkpoint::Stored;

#[derive(Debug, Default)]
pub(super) struct Beginnings {
    /// Whether a call has ended while another was open.
    pub(super) may_have_raced: bool,
    /// Whether this run has got to a step that needs a [`Marker::Begun`].
    are_logged: bool,
    /// The steps of earlier runs, each with the number of deliveries before it.
    unfinished: BTreeMap<SmolStr, u64>,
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
                (_, Some(Marker::Repaired(_) | Marker::Postponed)) => unfinished.clear(),
                _ => {}
            }
        }
        unfinished.retain(|name, _| !checkpoints.contains_key(name));
    }

    /// A workflow on threads is about to run the function of a step that has no checkpoint.
    pub fn log_beginning(&mut self, name: &str) {
        if self.beginnings.may_have_raced {
            self.beginnings.are_logged = true;
            self.events.push(Marker::Begun(name.into(), self.last_number).event());
        }
    }

    /// If so, the ends of steps have to be logged too. Otherwise a step would seem unfinished when an operator deletes its checkpoint.
    pub(super) const fn logs_beginnings(&self) -> bool {
        self.beginnings.are_logged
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
