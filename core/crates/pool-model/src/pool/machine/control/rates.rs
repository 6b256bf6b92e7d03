//! Which starts count for a rate.
//!
//! Rates follow the generic cell rate algorithm (ITU-T I.371): only the time of the next even start is stored.
//! A start counts if a handler sees it, unless a budget or a hold sends it back, or it is a waking of a declared workflow.
//! A waking is known by its rank, which is that of
//! the workflow's first start. So a start after `again`, a postponement or a failure counts.

use crate::pool::checkpoint::WORKFLOW;
use crate::pool::inspect::oldest::rank_offset;
use crate::pool::keys::{self, Fields, Key, part};
use crate::pool::machine::{Machine, include};
use crate::pool::records::{Account, Bounds, State, Task};

fn first_rank(task: &Task) -> u64 {
    task.head.order + rank_offset(task.spec.priority)
}

impl Machine<'_> {
    /// The limits of a task that have a rate.
    fn rates_of(&self, task: &Task) -> Vec<(Key, Bounds)> {
        let with_rate = |name: Key| {
            let rate = self.bounds(&name).filter(|bounds| bounds.interval > 0)?;
            Some((name, rate))
        };
        keys::limits_of(task).into_iter().filter_map(with_rate).collect()
    }

    /// Whether it is a workflow that has run before. `again` gives it a new order, behind its last fence.
    fn resumes_workflow(&self, task: &Task) -> bool {
        let declaration = || self.get(&keys::parts(task).then(part::COMPENSATES));
        let has_run = task.head.starts > 0 && task.head.fence > task.head.order;
        has_run && task.head.has_parts && declaration().is_some_and(|value| value == WORKFLOW)
    }

    /// The rank of a workflow that wakes under a rate. It must not wait behind the tasks that the rate holds back.
    pub(crate) fn rank_of_waking(&self, task: &Task) -> Option<u64> {
        let wakes = matches!(task.head.state, State::Waiting | State::Running);
        (wakes && !self.rates_of(task).is_empty() && self.resumes_workflow(task)).then(|| first_rank(task))
    }

    pub(crate) fn count_start(&mut self, task: &mut Task) {
        let mut rates = self.rates_of(task);
        if !rates.is_empty() && task.head.at == first_rank(task) && self.resumes_workflow(task) {
            rates.clear();
        }
        for (name, rate) in rates {
            let account = self.account(&name);
            let next = account.next.max(self.now * 1_000) + rate.interval;
            self.set_account(name, Account { next, ..account });
        }
        self.pace_start(task);
        task.head.starts = task.head.starts.saturating_add(1);
    }

    /// Takes back the start of a running task that no handler has seen. A workflow keeps its count, and comes back as a waking.
    pub(crate) fn undo_start(&mut self, task: &mut Task) {
        task.head.starts = task.head.starts.saturating_sub(1);
        self.uncount_start(task);
    }

    /// Gives the start of a running task back to its rates.
    pub(crate) fn uncount_start(&mut self, task: &Task) {
        if self.resumes_workflow(task) {
            return;
        }
        for (name, rate) in self.rates_of(task) {
            let account = self.account(&name);
            let next = account.next.saturating_sub(rate.interval);
            // Otherwise later tasks have started in their own time, and one more would exceed the burst.
            if next <= task.head.at * 1_000 + rate.tolerance {
                include(&mut self.freed, &name);
                self.set_account(name, Account { next, ..account });
            }
        }
    }
}
