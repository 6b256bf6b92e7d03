//! A handler that only waits frees its permit in the worker, and stays in memory.
//!
//! That memory is bounded. When it is used up, handlers keep their permits, so the worker claims more slowly.

use std::convert::Infallible;
use std::future::pending;
use std::time::Duration;

use ponos_base::time;
use ponos_handler::Condition;
use ponos_pool_model::pool::task::Outcome;

use super::state::WAITING_HANDLERS_BYTES;
use crate::pool::worker::job::Job;
use crate::pool::worker::lending::LentPermit;

/// What a handler is taken to need beside its payload and its checkpoints.
const HANDLER_BYTES: usize = 32 << 10;

/// How long a handler whose wait is over waits for a permit, before its task goes back to the queue.
const MAX_PERMIT_WAIT: Duration = Duration::from_secs(5);

impl Job {
    /// Says that its handler holds a thread or a process, and so keeps its permit while it waits.
    #[doc(hidden)]
    pub fn keep_place(&self) {
        self.run.journal().keeps_permit = true;
    }

    /// Returns when the handler has its permit, or has to stop.
    pub(super) async fn until_permit(&self) {
        loop {
            let has_permit = self.run.durable.wakers.has_permit.notified();
            {
                let mut journal = self.run.journal();
                if !journal.has_lent_permit {
                    return;
                }
                journal.needs_permit = true;
            }
            self.run.durable.wakers.permit.notify_one();
            tokio::select! {
                biased;
                () = has_permit => {}
                () = self.cancelled() => return,
            }
        }
    }

    pub(super) async fn lend_permit_while_idle(&self) -> Infallible {
        let Self { runner, run, .. } = self;
        if run.task.is_resident() {
            pending::<()>().await;
        }
        loop {
            while !run.journal().may_lend_permit() {
                run.durable.wakers.permit.notified().await;
            }
            let bytes = HANDLER_BYTES + run.body.len() + run.journal().bytes();
            let _memory = runner
                .supervisor
                .durable
                .waiting_handlers
                .acquire_many(bytes.min(WAITING_HANDLERS_BYTES) as u32)
                .await;
            // Its wait may have ended meanwhile.
            let Some(is_retry_pause) = run.journal().lend_permit() else { continue };
            let capacity = LentPermit::new(runner.clone(), run.clone());
            while !run.journal().needs_permit {
                run.durable.wakers.permit.notified().await;
            }
            // A handler may hold a lock around a function, for which all the others wait. So it goes on above the limit.
            if !self.take_permit_back(&capacity).await && !is_retry_pause {
                run.stop(Outcome::Postponed(0));
            }
            drop(capacity);
            run.journal().has_lent_permit = false;
            run.durable.wakers.has_permit.notify_waiters();
        }
    }

    /// Returns whether a permit was free in time. Meanwhile no new task gets one.
    async fn take_permit_back(&self, capacity: &LentPermit) -> bool {
        let in_line = async {
            if capacity.try_reclaim() {
                return;
            }
            // Only the first in line is woken when a permit is free.
            let _first = self.runner.supervisor.durable.line_for_permits.lock().await;
            while !capacity.try_reclaim() {
                self.runner.runtime.until(Condition::MayStart).await;
            }
        };
        tokio::select! {
            biased;
            () = in_line => true,
            () = time::sleep_awake(time::awake() + MAX_PERMIT_WAIT) => false,
        }
    }
}
