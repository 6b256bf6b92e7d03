//! The search for the task of a ready queue that has waited longest.
//!
//! A queue is ordered by rank, so that task is the first of its priority. The search goes on until each priority has been seen, or is
//! known to have no older task.

use crate::pool::constants::PRIORITY_AGEING_MICROS;
use crate::pool::records::Task;

/// The offset of a priority. A task's rank is this plus the time at which it became due.
#[must_use]
pub fn rank_offset(priority: u8) -> u64 {
    u64::from(u8::MAX - priority) * PRIORITY_AGEING_MICROS
}

/// A search in progress.
#[derive(Debug)]
pub struct OldestSearch {
    /// The priorities that may still have an older task.
    open: Vec<u8>,
    /// The oldest task so far.
    pub oldest: Option<Task>,
}

impl OldestSearch {
    /// Begins with all priorities that the queue may have.
    #[must_use]
    pub const fn new(priorities: Vec<u8>) -> Self {
        Self { open: priorities, oldest: None }
    }

    /// Takes the next task of the queue.
    pub fn see(&mut self, task: Task) {
        let rank = task.head.at;
        let earliest = |priority: u8| rank.saturating_sub(rank_offset(priority)) / 1_000;
        let since = task.head.since.min(self.oldest.as_ref().map_or(u64::MAX, |oldest| oldest.head.since));
        self.open.retain(|priority| earliest(*priority) < since);
        if self.oldest.as_ref().is_none_or(|oldest| task.head.since < oldest.head.since) {
            self.oldest = Some(task);
        }
    }

    /// Whether no later task can be older.
    #[must_use]
    pub const fn is_complete(&self) -> bool {
        self.open.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::pool::records::{Head, Spec};

    /// A task that a crash has cut short keeps its rank, and has waited for less time than that says.
    fn task((due, priority, cut_short): (u64, u8, u64)) -> Task {
        let head =
            Head { at: due * 1_000 + rank_offset(priority), since: due + cut_short, ..Head::default() };
        Task { id: "t.a".into(), head, spec: Spec { priority, ..Spec::default() } }
    }

    #[test]
    fn with_one_priority_the_first_task_is_enough() {
        let mut search = OldestSearch::new(vec![0]);
        search.see(task((5_000, 0, 0)));
        assert!(search.is_complete());
    }

    proptest! {
        #[test]
        fn it_finds_the_oldest_of_all(
            tasks in prop::collection::vec((0_u64..200_000, 0_u8..4, prop_oneof![4 => Just(0), 1 => 0_u64..90_000]), 1..40),
        ) {
            let mut tasks: Vec<Task> = tasks.into_iter().map(task).collect();
            tasks.sort_by_key(|task| task.head.at);
            let oldest = tasks.iter().map(|task| task.head.since).min();
            let mut search = OldestSearch::new((0..4).collect());
            for task in tasks {
                if !search.is_complete() {
                    search.see(task);
                }
            }
            prop_assert_eq!(search.oldest.map(|task| task.head.since), oldest);
        }
    }
}
