//! The calls that were open when an earlier run got an outcome: its *rivals*. A replay makes them before it gets that outcome.
//!
//! The handler may answer an outcome by cancelling the other branches. A replay has the outcome at once, and a branch that is cancelled
//! before it begins never makes its call. On an event loop, branches begin in one order, so it is enough to wait for the newest call
//! ([`Delivery::after`](super::Delivery::after)). Threads begin in any order, so a workflow on them logs each open call.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use super::events::Event;
use super::markers::Marker;
use super::{CallId, Rank, Replay, is_turn};
use crate::pool::checkpoint::Stored;

#[derive(Debug, Default)]
pub(super) struct Rivals {
    /// The calls that the log has as open, each with the number of deliveries before that.
    logged: BTreeMap<SmolStr, u64>,
    /// Those of them that this run has to make and has not made, by that number.
    unasked: BTreeSet<(u64, SmolStr)>,
    /// The calls up to this one were considered for the log.
    last_seen: CallId,
}

impl Rivals {
    /// No outcome waits for this call any more.
    pub(super) fn remove(&mut self, name: &str) {
        if let Some((name, deliveries)) = self.logged.get_key_value(name) {
            self.unasked.remove(&(*deliveries, name.clone()));
        }
    }

    pub(super) fn remove_all(&mut self) {
        self.unasked.clear();
    }

    /// A call that this run has to make before it gets the outcome of this rank.
    pub(super) fn missing_before(&self, rank: Rank) -> Option<&SmolStr> {
        let (deliveries, name) = self.unasked.first()?;
        matches!(rank, Rank::Recorded { number } if *deliveries < number).then_some(name)
    }
}

impl Replay {
    pub(super) fn load_rivals(&mut self, checkpoints: &BTreeMap<SmolStr, Stored>) {
        let Rivals { logged, unasked, .. } = &mut self.rivals;
        for event in &self.events {
            match (event, Marker::of(event)) {
                (_, Some(Marker::Begun(name, deliveries) | Marker::Open(name, deliveries))) => {
                    logged.entry(name).or_insert(deliveries);
                }
                // The path from here on may not lead there.
                (Event::PassedOver(_), _) => logged.clear(),
                _ => {}
            }
        }
        // A step that is cancelled just after its failure has a checkpoint, and no delivery.
        let is_expected = |name: &SmolStr| self.recorded.contains_key(name) || checkpoints.contains_key(name);
        let expected = logged.iter().filter(|(name, _)| is_expected(name));
        *unasked = expected.map(|(name, deliveries)| (*deliveries, name.clone())).collect();
    }

    /// No longer waits for rivals: they may be behind a semaphore that the winner holds. Returns whether an outcome has waited.
    pub(in crate::pool::durable) fn waive_rivals(&mut self) -> bool {
        let has_waited =
            self.ready.first().is_some_and(|(rank, _)| self.rivals.missing_before(*rank).is_some());
        if has_waited {
            self.rivals.remove_all();
        }
        has_waited
    }

    /// A workflow on threads has begun this call, or is about to get its end. By then, a step may be between two of its tries.
    pub fn log_rivals(&mut self, call: CallId) {
        if !self.open.get(&call).is_some_and(|open| open.delivery.number == 0 && !is_turn(&open.delivery)) {
            return;
        }
        let newest_other = self.last_call - u64::from(call == self.last_call);
        let last_seen = std::mem::replace(&mut self.rivals.last_seen, newest_other);
        for (_, open) in self.open.range(last_seen + 1..).filter(|(other, _)| **other != call) {
            let name = &open.delivery.name;
            let is_logged = self.rivals.logged.contains_key(name) || self.has_logged_beginning(name);
            if !is_logged && !is_turn(&open.delivery) {
                self.rivals.logged.insert(name.clone(), self.last_number);
                self.events.push(Marker::Open(name.clone(), self.last_number).event());
            }
        }
    }
}
