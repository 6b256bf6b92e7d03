//! Jobs that have ended, and how long they are kept.
//!
//! Dead letters are counted apart: somebody may still resume them, so jobs that succeed must not push them out.

use std::collections::BTreeSet;

use super::super::JobId;
use super::super::job::State;

/// A day in milliseconds.
const DAY: u64 = 86_400_000;

/// How many jobs of a slot are kept, and for how long.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Keep {
    /// The newest so many.
    pub count: usize,
    /// So many milliseconds after their end.
    pub age: u64,
}

/// What is kept of the jobs of a slot that have ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Retention {
    /// Of those that are done or cancelled.
    pub done: Keep,
    /// Of dead letters.
    pub dead: Keep,
}

impl Default for Retention {
    fn default() -> Self {
        Self { done: Keep { count: 100, age: DAY }, dead: Keep { count: 1_000, age: 14 * DAY } }
    }
}

#[cfg(test)]
impl Retention {
    /// The same for both.
    pub const fn all(count: usize, age: u64) -> Self {
        Self { done: Keep { count, age }, dead: Keep { count, age } }
    }
}

/// Jobs by the time of their end.
type ByTime = BTreeSet<(u64, JobId)>;

/// The jobs of a slot that have ended.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Ended {
    pub(super) done: ByTime,
    pub(super) dead: ByTime,
}

impl Ended {
    /// Adds a job, if it has ended in this state.
    pub(super) fn insert(&mut self, id: &str, state: State) {
        if let Some(at) = state.ended() {
            self.like(state).insert((at, id.into()));
        }
    }

    /// Removes a job that was in this state.
    pub(super) fn remove(&mut self, id: &str, state: State) {
        if let Some(at) = state.ended() {
            self.like(state).remove(&(at, id.into()));
        }
    }

    const fn like(&mut self, state: State) -> &mut ByTime {
        if state.is_dead() { &mut self.dead } else { &mut self.done }
    }

    /// A job that is not to be kept.
    pub(super) fn surplus(&self, now: u64, keep: Retention) -> Option<&(u64, JobId)> {
        self.over(now, keep, |count| count)
    }

    /// Whether it is worth a step to remove some: there are a quarter more than are to be kept, or one is too old.
    pub(super) fn needs_sweep(&self, now: u64, keep: Retention) -> bool {
        self.over(now, keep, |count| count.saturating_add(count / 4)).is_some()
    }

    fn over(&self, now: u64, keep: Retention, most: fn(usize) -> usize) -> Option<&(u64, JobId)> {
        [(&self.done, keep.done), (&self.dead, keep.dead)].into_iter().find_map(|(jobs, keep)| {
            jobs.first().filter(|(at, _)| jobs.len() > most(keep.count) || at.saturating_add(keep.age) <= now)
        })
    }
}
