//! How a job that failed is tried again: after pauses that double, up to a longest one, and spread by chance.
//!
//! No pause is shorter than the first. Of the later ones, half is certain and half is drawn, so that those who failed together do not come back together ("Equal
//! Jitter" of the AWS Architecture Blog, "Exponential Backoff And Jitter", 2015).

use ponos_model::backoff;

use super::constants::DEFAULT_CRASHES;
use super::pack::{sparse, variants};

/// What becomes of a job that has been tried often enough.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum UsedUp {
    /// It steps aside: jobs of its key go on without it.
    #[default]
    DeadLetter,
    /// It keeps its place: jobs of its key wait until somebody has resumed or cancelled it.
    Park,
}

/// How often and when a job is tried again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Retry {
    /// How many failures it may have beside the first one. Residents have no such limit.
    pub limit: u32,
    /// The pause after the first failure, in milliseconds.
    pub first: u64,
    /// The longest pause, in milliseconds.
    pub longest: u64,
    /// How often its node may die under it. A job that kills whoever runs it has to end, but who dies by accident must not
    /// cost it a retry.
    pub crashes: u32,
    /// What becomes of it then.
    pub used_up: UsedUp,
}

impl Default for Retry {
    fn default() -> Self {
        Self {
            limit: 5,
            first: 1_000,
            longest: 300_000,
            crashes: DEFAULT_CRASHES,
            used_up: UsedUp::default(),
        }
    }
}

impl Retry {
    /// The pause after so many failures, with a number drawn by chance.
    #[must_use]
    pub fn pause(&self, failures: u32, chance: u64) -> u64 {
        let pause = backoff::doubled(self.first, self.longest, failures);
        let certain = pause / 2;
        (certain + chance % (pause - certain + 1)).max(self.first.min(pause))
    }
}

sparse!(Retry { limit, first, longest, crashes, used_up });
variants!(UsedUp { 0 => DeadLetter, 1 => Park });

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_double_up_to_the_longest_one() {
        let retry = Retry { first: 1_000, longest: 10_000, ..Retry::default() };
        let longest = |failures| (0..20_000).map(|chance| retry.pause(failures, chance)).max();
        let shortest = |failures| (0..20_000).map(|chance| retry.pause(failures, chance)).min();
        let pauses =
            [1, 2, 3, 4, 5, 64, 65, u32::MAX].map(|failures| (shortest(failures), longest(failures)));
        let pauses = pauses.map(|(shortest, longest)| (shortest.unwrap(), longest.unwrap()));
        let last = (5_000, 10_000);
        assert_eq!(
            pauses,
            [(1_000, 1_000), (1_000, 2_000), (2_000, 4_000), (4_000, 8_000), last, last, last, last]
        );
    }

    #[test]
    fn no_pause_is_too_long_to_add_up() {
        let retry = Retry { first: u64::MAX, longest: u64::MAX, ..Retry::default() };
        assert!(retry.pause(9, u64::MAX) >= u64::MAX / 2);
        assert_eq!(Retry { first: 0, ..retry }.pause(9, 7), 0);
        assert_eq!(Retry { first: 0, ..retry }.pause(u32::MAX, 7), 0);
    }
}
