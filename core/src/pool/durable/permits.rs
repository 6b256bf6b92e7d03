//! A handler that only waits frees its place in the worker, and stays in memory.
//!
//! That memory is bounded. When it is used up, handlers keep their places, so the worker claims more slowly.

use std::convert::Infallible;
use std::future::pending;
use std::time::Duration;

use ponos_base::time;
use ponos_handler::Condition;
use ponos_pool_model::pool::task::Outcome;

use super::state::WAITING_HANDLERS_BYTES;
use crate::pool::worker::job::Job;
use crate::pool::worker::lending::LentRoom;

/// What a handler is taken to need beside its payload and its checkpoints.
const HANDLER_BYTES: usize = 32 << 10;

/// How long a handler whose wait is over waits for a place, before its task goes back to the queue.
const MAX_PLACE_WAIT: Duration = Duration::from_secs(5);

impl Job {
    /// Says that its handler holds a thread or a process, and so keeps its place while it waits.
    #[doc(hidden)]
    pub fn keep_place(&self) {
        self.run.journal().keeps_place = true;
    }

    /// Returns when the handler has its place, or has to stop.
    pub(super) async fn until_placed(&self) {
        loop {
            let placed = self.run.durable.wakers.placed.notified();
            {
                let mut journal = self.run.journal();
                if !journal.has_lent_place {
                    return;
                }
                journal.needs_place = true;
            }
            self.run.durable.wakers.place.notify_one();
            tokio::select! {
                biased;
                () = placed => {}
                () = self.cancelled() => return,
            }
        }
    }

    pub(super) async fn lend_place_while_idle(&self) -> Infallible {
        let Self { runner, run, .. } = self;
        if run.task.is_resident() {
            return pending().await;
        }
        loop {
            while !run.journal().may_lend_place() {
                run.durable.wakers.place.notified().await;
            }
            let bytes = HANDLER_BYTES + run.body.len() + run.journal().bytes();
            let _memory = runner
                .crew
                .durable
                .waiting_handlers
                .acquire_many(bytes.min(WAITING_HANDLERS_BYTES) as u32)
                .await;
            // Its wait may have ended meanwhile.
            let Some(is_retry_pause) = run.journal().lend_place() else { continue };
            let room = LentRoom::new(runner.clone(), run.clone());
            while !run.journal().needs_place {
                run.durable.wakers.place.notified().await;
            }
            // A handler may hold a lock around a function, for which all the others wait. So it goes on above the limit.
            if !self.take_place_back(&room).await && !is_retry_pause {
                run.stop(Outcome::Postponed(0));
            }
            drop(room);
            run.journal().has_lent_place = false;
            run.durable.wakers.placed.notify_waiters();
        }
    }

    /// Returns whether a place was free in time. Meanwhile no new task gets one.
    async fn take_place_back(&self, room: &LentRoom) -> bool {
        let in_line = async {
            if room.try_reclaim() {
                return;
            }
            // Only the first in line is woken when a place is free.
            let _first = self.runner.crew.durable.line_for_places.lock().await;
            while !room.try_reclaim() {
                self.runner.runtime.until(Condition::MayStart).await;
            }
        };
        tokio::select! {
            biased;
            () = in_line => true,
            () = time::sleep_awake(time::awake() + MAX_PLACE_WAIT) => false,
        }
    }
}
