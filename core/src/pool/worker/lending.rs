//! Handlers that wait for the result of another task of their pool. They lend their room meanwhile: if such handlers filled a
//! worker, the tasks that they wait for could never start.

use std::collections::HashMap;
use std::pin::pin;
use std::sync::{Arc, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_macros::boxed;

use super::job::Job;
use super::run::Run;
use super::runner::Runner;
use crate::handler::Condition;
use crate::model::pool::TaskId;
use crate::model::pool::checkpoint::MAX_CHECKPOINTS;
use crate::time;

/// How long a handler waits for a result before it lends its room.
const BRIEF: Duration = Duration::from_millis(20);

tokio::task_local! {
    /// The handler in Rust that runs.
    static HANDLER: (Arc<Runner>, Arc<Run>);
}

/// By task: the run that a wait for its result belongs to. Other languages cannot say that with each call.
#[derive(Default)]
pub(crate) struct Parents(Mutex<HashMap<TaskId, Vec<Parent>>>);

type Parent = (Weak<Runner>, Weak<Run>);

impl Parents {
    pub(super) fn remove(&self, run: &Arc<Run>, children: Vec<TaskId>) {
        for child in children {
            let mut all = self.0.lock();
            let parents = all.entry(child.clone()).or_default();
            parents.retain(|(_, parent)| parent.as_ptr() != Arc::as_ptr(run));
            if parents.is_empty() {
                all.remove(&child);
            }
        }
    }

    /// The runs that wait for a task, if a call does.
    fn of(&self, id: &TaskId) -> Vec<(Arc<Runner>, Arc<Run>)> {
        let is_here = |(runner, _): &(Arc<Runner>, _)| std::ptr::eq(&runner.pool.shared.parents, self);
        if let Ok(handler) = HANDLER.try_with(Clone::clone) {
            return Some(handler).filter(is_here).into_iter().collect();
        }
        let parents = self.0.lock().get(id).cloned().unwrap_or_default();
        parents.into_iter().filter_map(|(runner, run)| runner.upgrade().zip(run.upgrade())).collect()
    }

    /// Waits for the result of a task. A handler that does so lends its room, and has it again when this returns.
    pub(crate) async fn lend_during<T>(&self, id: &TaskId, result: impl Future<Output = T>) -> T {
        let parents = self.of(id);
        if parents.is_empty() {
            return result.await;
        }
        let mut result = pin!(result);
        tokio::select! {
            biased;
            result = &mut result => return result,
            () = time::sleep_awake(time::awake() + BRIEF) => {}
        }
        let loans: Vec<_> = parents.into_iter().map(|(runner, run)| Loan::new(runner, run)).collect();
        let result = result.await;
        for loan in loans {
            loan.end().await;
        }
        result
    }
}

/// One call of a handler that waits for a result. The last one to end takes the room back.
struct Loan {
    runner: Arc<Runner>,
    run: Arc<Run>,
}

impl Loan {
    fn new(runner: Arc<Runner>, run: Arc<Run>) -> Self {
        run.control.send_modify(|control| control.lenders += 1);
        run.call.with(|calls, id| calls.lend_room(id));
        runner.sync_now();
        Self { runner, run }
    }

    #[boxed]
    async fn end(self) {
        let Self { runner, run } = &self;
        while run.control.borrow().lenders == 1 && !run.call.with(|calls, id| calls.reclaim_room(id, false)) {
            tokio::select! {
                biased;
                () = run.call.cancellation.cancelled() => return,
                () = runner.runtime.until(Condition::MayStart) => {}
            }
        }
    }
}

impl Drop for Loan {
    fn drop(&mut self) {
        self.run.control.send_modify(|control| control.lenders -= 1);
        // A handler that stops waiting runs on at once.
        if self.run.control.borrow().lenders == 0 {
            self.run.call.with(|calls, id| calls.reclaim_room(id, true));
        }
    }
}

impl Runner {
    /// Runs a handler in Rust.
    pub(super) fn in_handler<F: Future>(
        self: &Arc<Self>,
        run: &Arc<Run>,
        handler: F,
    ) -> impl Future<Output = F::Output> {
        HANDLER.scope((self.clone(), run.clone()), handler)
    }
}

impl Job {
    /// Says that a call which waits for the result of this task is one of this handler.
    #[doc(hidden)]
    pub fn adopt(&self, id: &str) {
        self.run.control.send_if_modified(|control| {
            if !control.is_over && control.children.len() < MAX_CHECKPOINTS {
                let mut all = self.runner.pool.shared.parents.0.lock();
                let parents = all.entry(id.into()).or_default();
                if parents.iter().all(|(_, parent)| parent.as_ptr() != Arc::as_ptr(&self.run)) {
                    parents.push((Arc::downgrade(&self.runner), Arc::downgrade(&self.run)));
                    control.children.push(id.into());
                }
            }
            false
        });
    }
}
