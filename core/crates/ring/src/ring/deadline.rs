//! The time limit of a call that waits for a change of the members.

use std::time::Duration;

use ponos_base::time::{self, Instant};

/// A time limit that begins again whenever a hand-over makes progress. A hand-over takes as long as its data needs.
pub(super) struct Deadline {
    limit: Duration,
    last_progress: Instant,
    moving_partitions: usize,
}

impl Deadline {
    pub(super) fn after(limit: Duration) -> Self {
        Self { limit, last_progress: time::now(), moving_partitions: 0 }
    }

    pub(super) fn note_progress(&mut self, moving_partitions: usize) {
        if moving_partitions < self.moving_partitions {
            self.last_progress = time::now();
        }
        self.moving_partitions = moving_partitions;
    }

    pub(super) fn has_passed(&self) -> bool {
        time::since(self.last_progress) >= self.limit
    }
}
