//! The latest runs of a handler, and the rule that tells a hung run from a slow one. Workers and consumers share it.

use std::time::Duration;

use crate::why::rounded;

/// How often a worker or a consumer reports its activity at most, in milliseconds.
pub const REPORT: u64 = 5_000;

/// An event loop that has not answered for this long is reported as blocked.
pub const BLOCKED: Duration = Duration::from_secs(3);

/// No run is taken for hung before it has been silent for this long,
const LEAST_SILENCE: u64 = 10_000;
/// and for this many times as long as the longest run that has succeeded.
const FACTOR: u64 = 8;

/// The number of successes that are needed before a run is compared with them.
const LEAST_SUCCESSES: u8 = 3;
/// The least value of [`Runs::longest`]. It keeps the reports of quick handlers from changing.
const SHORTEST: u64 = 250;

/// How long failures count as recent.
const RECENT: u64 = 600_000;

/// The latest runs of one handler.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Runs {
    longest: u64,
    successes: u8,
    /// A bit for each run, the latest lowest. It is set for a failure.
    outcomes: u32,
    count: u8,
    last_failure: u64,
}

impl Runs {
    /// Adds a run that has succeeded after this time.
    pub fn succeed(&mut self, took: u64) {
        self.longest = self.longest.max(took);
        self.successes = self.successes.saturating_add(1);
        self.add(false);
    }

    /// Adds a run that has failed. Its length says nothing: a failure may be much quicker or slower than a success.
    pub fn fail(&mut self, now: u64) {
        self.last_failure = now;
        self.add(true);
    }

    fn add(&mut self, has_failed: bool) {
        self.outcomes = self.outcomes << 1 | u32::from(has_failed);
        self.count = (self.count + 1).min(u32::BITS as u8);
    }

    /// A time within which all successes have ended, at most twice the longest; 0 if they are too few to tell.
    #[must_use]
    pub const fn longest(&self) -> u64 {
        if self.successes < LEAST_SUCCESSES {
            return 0;
        }
        SHORTEST.saturating_mul(self.longest.div_ceil(SHORTEST).next_power_of_two())
    }

    /// How many of the latest runs have failed, and of how many. Without a recent failure it is none of none.
    #[must_use]
    pub const fn failures(&self, now: u64) -> (u8, u8) {
        if self.outcomes == 0 || now > self.last_failure + RECENT {
            return (0, 0);
        }
        (self.outcomes.count_ones() as u8, self.count)
    }
}

/// Whether a run hangs that has given no sign of life for `silence`. `longest` is as in [`Runs::longest`].
#[must_use]
pub fn is_hung(silence: u64, longest: u64) -> bool {
    longest > 0 && silence >= LEAST_SILENCE.max(longest.saturating_mul(FACTOR))
}

/// Says what a long run can be compared with.
#[must_use]
pub fn comparison(longest: u64) -> String {
    match longest {
        0 => "too few such runs have succeeded to tell slow from hung".to_owned(),
        _ => format!("such runs have taken at most {}", rounded(longest)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_hangs_only_beside_enough_quicker_ones() {
        let mut runs = Runs::default();
        runs.succeed(3);
        runs.succeed(40);
        runs.fail(0);
        assert!(!is_hung(u64::MAX, runs.longest()), "two successes are too few");
        runs.succeed(7);
        assert_eq!([9_999, 10_000].map(|silence| is_hung(silence, runs.longest())), [false, true]);
        runs.succeed(3_100);
        assert_eq!([31_999, 32_000].map(|silence| is_hung(silence, runs.longest())), [false, true]);
    }

    #[test]
    fn failures_are_forgotten_after_successes_or_after_a_while() {
        let mut runs = Runs::default();
        runs.succeed(1);
        runs.fail(1_000);
        assert_eq!(runs.failures(1_000 + RECENT), (1, 2));
        assert_eq!(runs.failures(1_001 + RECENT), (0, 0));
        (0..32).for_each(|_| runs.succeed(1));
        assert_eq!(runs.failures(1_000), (0, 0));
    }
}
