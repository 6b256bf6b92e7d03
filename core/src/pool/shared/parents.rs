//! Handlers that wait for the result of another task of their pool. They lend their permit meanwhile: if such handlers filled a
//! worker, the tasks that they wait for could never start.

use std::collections::{BTreeMap, HashMap};
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::time;
use ponos_pool_model::pool::TaskId;

/// How long a handler waits for a result before it lends its permit.
const BRIEF: Duration = Duration::from_millis(20);

tokio::task_local! {
    /// The handler in Rust that runs.
    pub(crate) static HANDLER: Arc<dyn Parent>;
}

/// The run of a handler.
pub(crate) trait Parent: Send + Sync {
    fn is_in(&self, pool: &Parents) -> bool;

    /// Lends its permit; nothing if the run is over.
    fn lend(&self) -> Option<Box<dyn Loan>>;
}

/// The permit that one call of a handler has lent. To drop it takes the permit back at once, also above the limit.
pub(crate) trait Loan: Send {
    /// Takes the permit back when it is free.
    fn end(self: Box<Self>) -> Pin<Box<dyn Future<Output = ()> + Send>>;
}

/// The runs that wait for one task, by their fences.
type Runs = BTreeMap<u64, Arc<dyn Parent>>;

/// By task: the runs that a wait for its result belongs to. Other languages cannot say that with each call.
#[derive(Default)]
pub(crate) struct Parents(Mutex<HashMap<TaskId, Runs>>);

impl Parents {
    /// Returns whether the run is new for this child.
    pub(crate) fn insert(&self, child: TaskId, fence: u64, parent: Arc<dyn Parent>) -> bool {
        self.0.lock().entry(child).or_default().insert(fence, parent).is_none()
    }

    pub(crate) fn remove(&self, child: &TaskId, fence: u64) {
        let mut all = self.0.lock();
        let Some(parents) = all.get_mut(child) else { return };
        parents.remove(&fence);
        if parents.is_empty() {
            all.remove(child);
        }
    }

    /// The runs that wait for a task, if a call does.
    fn of(&self, child: &TaskId) -> Vec<Arc<dyn Parent>> {
        match HANDLER.try_with(Arc::clone) {
            Ok(handler) => handler.is_in(self).then_some(handler).into_iter().collect(),
            Err(_) => self.0.lock().get(child).into_iter().flat_map(BTreeMap::values).cloned().collect(),
        }
    }

    /// Waits for the result of a task. A handler that does so lends its permit, and has it again when this returns.
    pub(crate) async fn lend_during<T>(&self, child: &TaskId, result: impl Future<Output = T>) -> T {
        let parents = self.of(child);
        if parents.is_empty() {
            return result.await;
        }
        let mut result = pin!(result);
        tokio::select! {
            biased;
            result = &mut result => return result,
            () = time::sleep_awake(time::awake() + BRIEF) => {}
        }
        let loans: Vec<_> = parents.iter().filter_map(|parent| parent.lend()).collect();
        let result = result.await;
        for loan in loans {
            loan.end().await;
        }
        result
    }
}
