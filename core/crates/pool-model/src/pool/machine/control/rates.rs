//! Which starts count for a rate.
//!
//! Rates follow the generic cell rate algorithm (ITU-T I.371): only the time of the next even start is stored.
//! A start counts if a handler sees it. A declared workflow counts once, however often it wakes.

use crate::pool::checkpoint::WORKFLOW;
use crate::pool::keys::{self, Fields, Key, part};
use crate::pool::machine::{Machine, include};
use crate::pool::records::{Account, Bounds, Task};

impl Machine<'_> {
    /// The limits of a task that have a rate.
    fn rates_of(&self, task: &Task) -> Vec<(Key, Bounds)> {
        let with_rate = |name: Key| {
            let rate = self.bounds(&name).filter(|bounds| bounds.interval > 0)?;
            Some((name, rate))
        };
        keys::limits_of(task).into_iter().filter_map(with_rate).collect()
    }

    fn resumes_workflow(&self, task: &Task) -> bool {
        let declaration = || self.get(&keys::parts(task).then(part::COMPENSATES));
        task.head.starts > 0 && task.head.has_parts && declaration().is_some_and(|value| value == WORKFLOW)
    }

    /// The rates that count the next start of a task.
    fn counting_rates(&self, task: &Task) -> Vec<(Key, Bounds)> {
        let rates = self.rates_of(task);
        if rates.is_empty() || self.resumes_workflow(task) { Vec::new() } else { rates }
    }

    /// Whether it is a workflow that a rate has admitted before. It must not wait behind the tasks that the rate holds back.
    pub(crate) fn resumes_under_rate(&self, task: &Task) -> bool {
        task.head.starts > 0 && !self.rates_of(task).is_empty() && self.resumes_workflow(task)
    }

    pub(crate) fn count_start(&mut self, task: &mut Task) {
        for (name, rate) in self.counting_rates(task) {
            let account = self.account(&name);
            let next = account.next.max(self.now * 1_000) + rate.interval;
            self.set_account(name, Account { next, ..account });
        }
        task.head.starts = task.head.starts.saturating_add(1);
    }

    /// Takes back the start of a running task that no handler has seen.
    pub(crate) fn undo_start(&mut self, task: &mut Task) {
        task.head.starts = task.head.starts.saturating_sub(1);
        for (name, rate) in self.counting_rates(task) {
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
