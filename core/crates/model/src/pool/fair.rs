//! Whose turn it is among tenants that have work: each by its weight, however much the others have waiting.
//!
//! Guarantees: as long as some tenants all have work, each gets as many starts as its weight says, to within one round;
//! each choice looks at one tenant, unless some have nothing to start. Relies on: whoever finds work for a tenant
//! [says so](Fair::wake).
//!
//! Deficit round robin (Shreedhar and Varghese, "Efficient Fair Queueing Using Deficit Round Robin", 1995) with jobs of equal
//! cost: a tenant whose turn it is gets credit for a round, and who has nothing left to start loses it.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Tenants that have work.
#[derive(Clone, Debug, Default)]
pub struct Fair {
    /// Weights other than 1.
    weights: BTreeMap<String, u32>,
    /// Each tenant that may have work, with what is left of its round.
    ring: VecDeque<(String, u32)>,
    awake: BTreeSet<String>,
}

impl Fair {
    /// Sets how much a tenant gets beside the others.
    pub fn set_weight(&mut self, tenant: &str, weight: u32) {
        self.weights.insert(tenant.to_owned(), weight.max(1));
    }

    /// A tenant may have something to start.
    pub fn wake(&mut self, tenant: &str) {
        if !self.awake.contains(tenant) {
            self.awake.insert(tenant.to_owned());
            self.ring.push_back((tenant.to_owned(), 0));
        }
    }

    /// The tenant that starts something now, by what `start` finds for it. One for which it finds nothing sleeps until it
    /// is woken.
    pub fn next<T>(&mut self, mut start: impl FnMut(&str) -> Option<T>) -> Option<T> {
        while let Some((tenant, left)) = self.ring.pop_front() {
            let Some(started) = start(&tenant) else {
                self.awake.remove(&tenant);
                continue;
            };
            let credit = if left == 0 { self.weights.get(&tenant).copied().unwrap_or(1) } else { left };
            match credit - 1 {
                0 => self.ring.push_back((tenant, 0)),
                left => self.ring.push_front((tenant, left)),
            }
            return Some(started);
        }
        None
    }
}

#[cfg(test)]
#[path = "fair_tests.rs"]
mod tests;
