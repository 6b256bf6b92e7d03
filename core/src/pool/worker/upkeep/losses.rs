//! What a worker does when the server has lost a single key of its pool.

use std::sync::Arc;

use ponos_macros::boxed;
use ponos_pool_model::pool::{WorkerId, keys};

use crate::pool::worker::runner::Runner;

/// How many members get their heartbeats back in one call.
const MEMBERS: usize = 250;

impl Runner {
    /// Gives all members a heartbeat that have none. Without one, a worker can neither renew its lease nor be taken for dead.
    pub(in crate::pool::worker) async fn restore_heartbeats(self: Arc<Self>, me: WorkerId) {
        let Ok(entries) = self.pool.shared.entries(keys::MEMBERS).await else { return };
        let members: Vec<WorkerId> =
            entries.iter().filter_map(|entry| entry.last_chunk().copied().map(u64::from_be_bytes)).collect();
        for members in members.chunks(MEMBERS) {
            self.mend(me, members).await;
        }
    }

    /// Looks for lost keys if the pool was used since the last look, so an idle pool pays nothing. The timekeeper does it for all.
    pub(in crate::pool::worker) async fn check_for_losses(&self, me: WorkerId, stamp: u64) {
        let is_due = {
            let session = &mut self.state.lock().session;
            session.last.keeps_time && std::mem::replace(&mut session.checked, stamp) != stamp
        };
        if is_due {
            self.mend(me, &[]).await;
        }
    }

    #[boxed]
    async fn mend(&self, me: WorkerId, members: &[WorkerId]) {
        let pool = self.pool.name();
        let lost = match self.pool.shared.read(|| self.link.mend(me, members)).await {
            Ok(lost) => lost,
            Err(error) => {
                self.state.lock().session.checked = 0;
                return self.report(&error);
            }
        };
        if lost.heartbeats || lost.routes || lost.index {
            self.sync_now();
        }
        if lost.heartbeats {
            tracing::warn!(pool, "the server has lost the heartbeats of the pool: they begin again");
        }
        if lost.routes {
            tracing::warn!(pool, "the server has lost the routes of the pool: they are computed again");
        }
        if lost.index {
            tracing::error!(
                pool,
                "the server has lost the index of the pool, and tasks may never start: destroy the pool, and add them again"
            );
        }
    }
}
