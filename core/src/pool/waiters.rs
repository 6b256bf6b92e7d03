//! Callers that wait for a task to end, or to report progress.

use std::collections::HashMap;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::watch;

use super::shared::Shared;
use crate::engine::pool::{PoolSink, Topic};
use crate::error::{ErrorKind, Result};
use crate::model::pool::TaskId;
use crate::model::pool::command::Notice;
use crate::time;

/// How long a caller waits for a notice, at least, before it looks by itself.
const LOOK: Duration = Duration::from_secs(1);

/// The tasks that somebody waits for.
#[derive(Default)]
pub(super) struct Waiters(Mutex<HashMap<TaskId, watch::Sender<()>>>);

impl PoolSink for Waiters {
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
struct Waiter<'a> {
    all: &'a Waiters,
    id: &'a TaskId,
    changed: Option<watch::Receiver<()>>,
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

impl Shared {
    /// Calls `look` now and whenever a task changes, until it finds something. A notice may be lost, so it is also called after an
    /// eighth of the time that the caller has waited.
    pub(super) async fn wait<T, F: Future<Output = Result<Option<T>>>>(
        &self,
        id: &TaskId,
        look: impl Fn() -> F,
    ) -> Result<T> {
        drop(self.enter()?); // who waits does not keep the pool from closing
        let changed = self.waiters.0.lock().entry(id.clone()).or_default().subscribe();
        let mut waiter = Waiter { all: &self.waiters, id, changed: Some(changed) };
        self.read(|| self.link.listen(Topic::Callers)).await?;
        let (began, mut found) = (time::awake(), look().await?);
        loop {
            let (None, Some(changed)) = (&found, &mut waiter.changed) else {
                return found.ok_or_else(|| self.closed());
            };
            let pause = time::jitter(((time::awake() - began) / 8).max(LOOK));
            tokio::select! {
                biased;
                _ = changed.changed() => {}
                () = time::sleep_awake(time::awake() + pause) => {}
            }
            found = match look().await {
                // It goes on waiting while the engine is out of reach.
                Err(error) if matches!(error.kind(), ErrorKind::Timeout | ErrorKind::Unavailable) => None,
                found => found?,
            };
        }
    }
}
