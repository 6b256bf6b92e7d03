//! Congestion control for the producers of a scope. The applier tells them an interval, in which each lets its concurrent calls gather.
//!
//! A batch costs the server as much as ten commands in it, so a crowd of busy producers gets a short interval. If they go on adding more
//! tasks than the store can hand to waiting workers, it grows: each further task would only slow those workers down.

use std::collections::BTreeSet;

const WINDOW_MS: u64 = 2_000;
/// Fewer producers or commands in a window are no crowd.
const MIN_PRODUCERS: usize = 8;
const MIN_COMMANDS: usize = 2_000;
/// A crowd sends at most about one batch in this time.
const MS_PER_BATCH: u64 = 2;
/// With fewer claims in a window, it is not the store that holds the workers back.
const MIN_CLAIMS: usize = 1_000;
/// The interval grows by this much in each window of overload, so a short burst is taken in at once.
const INTERVAL_STEP_MS: u64 = 400;
const MAX_INTERVAL_MS: u64 = 1_500;

/// The traffic of the current window.
#[derive(Default)]
pub(crate) struct Crowd {
    since: u64,
    producers: BTreeSet<u64>,
    commands: usize,
    claims: usize,
    /// Those of workers that finish their tasks faster than they can claim the next ones.
    starved_claims: usize,
    /// The least time between two batches of a producer with concurrent calls.
    pub(crate) interval_ms: u64,
}

impl Crowd {
    pub(crate) fn note_batch(&mut self, producer: u64, commands: usize) {
        self.producers.insert(producer);
        self.commands += commands;
    }

    pub(crate) const fn note_claims(&mut self, all: usize, starved: usize) {
        self.claims += all;
        self.starved_claims += starved;
    }

    /// Ends the window if its time is over. Returns whether there is anything left to remember.
    pub(crate) fn advance(&mut self, now: u64) -> bool {
        let windows = now.abs_diff(self.since) / WINDOW_MS;
        if windows > 0 {
            let interval_ms = if windows == 1 { self.next_interval_ms() } else { 0 };
            *self = Self { interval_ms, ..Self::new(now) };
        }
        windows == 0 || self.interval_ms > 0
    }

    pub(crate) fn new(now: u64) -> Self {
        Self { since: now, ..Self::default() }
    }

    fn next_interval_ms(&self) -> u64 {
        if self.producers.len() < MIN_PRODUCERS || self.commands < MIN_COMMANDS {
            return 0;
        }
        let are_workers_starved = self.starved_claims >= MIN_CLAIMS.max(self.claims / 2);
        // A tenth more may be chance.
        let is_overloaded = are_workers_starved && self.commands > self.claims + self.claims / 10;
        let interval_ms = if is_overloaded {
            self.interval_ms + INTERVAL_STEP_MS
        } else {
            self.interval_ms.saturating_sub(INTERVAL_STEP_MS)
        };
        interval_ms.max(MS_PER_BATCH * self.producers.len() as u64).min(MAX_INTERVAL_MS)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The intervals after windows with these commands of each of 50 producers, and these claims.
    fn intervals(windows: &[(usize, usize)]) -> Vec<u64> {
        let mut crowd = Crowd::new(0);
        let play = |(number, (commands, claims)): (u64, &(usize, usize))| {
            (0..50).for_each(|producer| crowd.note_batch(producer, *commands));
            crowd.note_claims(*claims, *claims);
            crowd.advance(number * WINDOW_MS);
            crowd.interval_ms
        };
        (1..).zip(windows).map(play).collect()
    }

    #[test]
    fn the_interval_grows_only_while_the_store_holds_the_workers_back() {
        assert_eq!(intervals(&[(200, 4_000); 5]), [400, 800, 1_200, 1_500, 1_500]);
        assert_eq!(intervals(&[(200, 4_000), (200, 12_000), (10, 4_000)]), [400, 100, 0]);
        assert_eq!(intervals(&[(200, 0); 2]), [100, 100]);
    }
}
