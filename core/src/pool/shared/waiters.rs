//! Callers that wait for a task to end, or to report progress.

use std::collections::HashMap;

use parking_lot::Mutex;
use ponos_engine::pool::PoolListener;
use ponos_pool_model::pool::TaskId;
use ponos_pool_model::pool::command::Notice;
use tokio::sync::watch;

/// The tasks that somebody waits for.
#[derive(Default)]
pub(crate) struct Waiters(Mutex<HashMap<TaskId, watch::Sender<()>>>);

impl PoolListener for Waiters {
    fn notice(&self, notice: &Notice) {
        if let Notice::Changed(id) = notice
            && let Some(waiting) = self.0.lock().get(id)
        {
            waiting.send_replace(());
        }
    }

    fn restored(&self) {
        self.0.lock().values().for_each(|waiting| waiting.send_replace(()));
    }
}

/// One caller. The last one of a task removes it.
pub(crate) struct Waiter<'a> {
    all: &'a Waiters,
    id: &'a TaskId,
    pub(crate) changed: Option<watch::Receiver<()>>,
}

impl Drop for Waiter<'_> {
    fn drop(&mut self) {
        let mut all = self.all.0.lock();
        self.changed = None;
        if all.get(self.id).is_some_and(watch::Sender::is_closed) {
            all.remove(self.id);
        }
    }
}

impl Waiters {
    pub(crate) fn add<'a>(&'a self, id: &'a TaskId) -> Waiter<'a> {
        Waiter { all: self, id, changed: Some(self.0.lock().entry(id.clone()).or_default().subscribe()) }
    }
}
