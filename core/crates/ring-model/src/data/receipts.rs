//! Which direct writes an owner has kept, so that a repeated one gets the same answer.
//!
//! Each write names the oldest request that its coordinator has open, and the receipts before that one are dropped (as in Lee and
//! others, "Implementing Linearizability at Large Scale and Low Latency", 2015).

use std::collections::BTreeSet;

/// The receipts for one coordinator.
#[derive(Clone, Debug, Default)]
pub struct Receipts {
    oldest: u64,
    kept: BTreeSet<u64>,
    /// When its last write came.
    pub heard: u64,
}

impl Receipts {
    /// Whether a write that has come was kept before; none if its request has ended.
    pub fn was_kept(&mut self, request: u64, oldest: u64, now: u64) -> Option<bool> {
        (self.oldest, self.heard) = (self.oldest.max(oldest), now);
        while self.kept.first().is_some_and(|first| *first < self.oldest) {
            self.kept.pop_first();
        }
        (request >= self.oldest).then(|| self.kept.contains(&request))
    }

    /// A write is kept.
    pub fn add(&mut self, request: u64) {
        self.kept.insert(request);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_receipt_lasts_as_long_as_its_request() {
        let mut receipts = Receipts::default();
        receipts.add(5);
        assert_eq!([receipts.was_kept(6, 5, 0), receipts.was_kept(5, 4, 0)], [Some(false), Some(true)]);
        assert_eq!([receipts.was_kept(7, 6, 0), receipts.was_kept(5, 4, 0)], [Some(false), None]);
        assert!(receipts.kept.is_empty());
    }
}
