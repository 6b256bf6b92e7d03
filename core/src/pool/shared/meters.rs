//! The metrics of what this process has done with a pool.

use std::time::Duration;

use ponos_base::metrics::{Calls, Counter, Exposition, Histogram, Labels, Named, names};
use ponos_pool_model::pool::records::Task;
use ponos_pool_model::pool::task::Outcome;

#[derive(Debug, Default)]
pub(crate) struct PoolMeters {
    pub(crate) enqueues: Calls,
    pub(crate) kinds: Named<KindMeters>,
}

#[derive(Debug, Default)]
pub(crate) struct KindMeters {
    wait: Histogram,
    run: Histogram,
    pub(crate) errors: Counter,
}

impl KindMeters {
    /// Records a run that has ended. Its claim has the times, so no clock is read for this.
    pub(crate) fn record(&self, task: &Task, outcome: &Outcome, now: u64) {
        self.errors.add(matches!(outcome, Outcome::Failed(_) | Outcome::GiveUp(_)).into());
        if !task.is_resident() && !matches!(outcome, Outcome::Unstarted) {
            self.wait.record(Duration::from_millis(task.head.at.saturating_sub(task.head.since)));
            self.run.record(Duration::from_millis(now.saturating_sub(task.head.at)));
        }
    }
}

impl PoolMeters {
    pub(crate) fn expose(&self, out: &mut Exposition, labels: &Labels) {
        self.enqueues.expose(out, labels);
        for (kind, meters) in self.kinds.all(out) {
            let labels = labels.with("kind", &kind);
            meters.wait.expose(out, &names::TASK_WAIT, &labels);
            meters.run.expose(out, &names::TASK_RUN, &labels);
            out.add(&names::TASK_RUN_ERRORS, &labels, meters.errors.get());
        }
    }
}
