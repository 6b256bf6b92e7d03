//! How a run lends its permit in the worker, and takes it back: see `pool/shared/parents.rs`.

use std::pin::Pin;
use std::sync::{Arc, Weak};

use ponos_handler::Condition;
use ponos_pool_model::pool::checkpoint::MAX_CHECKPOINTS;

use super::job::Job;
use super::run::Run;
use super::runner::Runner;
use crate::pool::shared::parents::{HANDLER, Loan, Parent, Parents};

/// It does not keep a worker alive that was dropped.
struct Lender {
    runner: Weak<Runner>,
    run: Weak<Run>,
}

impl Parent for Lender {
    fn is_in(&self, pool: &Parents) -> bool {
        self.runner.upgrade().is_some_and(|runner| std::ptr::eq(&*runner.pool.shared.parents, pool))
    }

    fn lend(&self) -> Option<Box<dyn Loan>> {
        let (runner, run) = self.runner.upgrade().zip(self.run.upgrade())?;
        Some(Box::new(LentPermit::new(runner, run)))
    }
}

/// Of several, the last one to end takes the permit back.
pub(crate) struct LentPermit {
    runner: Arc<Runner>,
    run: Arc<Run>,
}

impl LentPermit {
    pub(crate) fn new(runner: Arc<Runner>, run: Arc<Run>) -> Self {
        run.control.send_modify(|control| control.loans += 1);
        run.call.with(|calls, id| calls.lend_permit(id));
        runner.sync_unless_idle();
        Self { runner, run }
    }

    /// Returns whether this loan can end now.
    pub(crate) fn try_reclaim(&self) -> bool {
        let has_other_loans = self.run.control.borrow().loans > 1;
        has_other_loans || self.run.call.with(|calls, id| calls.reclaim_permit(id, false))
    }
}

impl Loan for LentPermit {
    fn end(self: Box<Self>) -> Pin<Box<dyn Future<Output = ()> + Send>> {
        Box::pin(async move {
            let Self { runner, run } = &*self;
            while !self.try_reclaim() {
                tokio::select! {
                    biased;
                    () = run.call.cancellation.cancelled() => return,
                    () = runner.runtime.until(Condition::MayStart) => {}
                }
            }
        })
    }
}

impl Drop for LentPermit {
    fn drop(&mut self) {
        self.run.control.send_modify(|control| {
            control.loans -= 1;
            control.last_sign = self.runner.pool.shared.engine.now();
        });
        if self.run.control.borrow().loans == 0 {
            self.run.call.with(|calls, id| calls.reclaim_permit(id, true));
        }
    }
}

impl Runner {
    fn lender(self: &Arc<Self>, run: &Arc<Run>) -> Arc<dyn Parent> {
        Arc::new(Lender { runner: Arc::downgrade(self), run: Arc::downgrade(run) })
    }

    /// Runs a handler in Rust.
    pub(super) fn in_handler<F: Future>(
        self: &Arc<Self>,
        run: &Arc<Run>,
        handler: F,
    ) -> impl Future<Output = F::Output> {
        HANDLER.scope(self.lender(run), handler)
    }
}

impl Job {
    /// Says that a call which waits for the result of this task is one of this handler.
    #[doc(hidden)]
    pub fn adopt(&self, id: &str) {
        let Self { runner, run, .. } = self;
        // Under the lock of the control, so that the end of the run removes every child.
        run.control.send_if_modified(|control| {
            let has_capacity = !control.is_over && control.children.len() < MAX_CHECKPOINTS;
            if has_capacity
                && runner.pool.shared.parents.insert(id.into(), run.task.head.fence, runner.lender(run))
            {
                control.children.push(id.into());
            }
            false
        });
    }
}
