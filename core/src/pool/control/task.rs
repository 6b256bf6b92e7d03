//! Cancelling, promoting and deleting one task.

use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_pool_model::pool::command::{Command, Reply};
use ponos_pool_model::pool::records::State;

use crate::pool::shared::task::Task;

impl Task {
    /// Cancels the task. If it waits, it does not start. If it runs, its handler is
    /// [notified](crate::pool::Job::cancelled), and it is not retried. One that [compensates](crate::pool::KindOptions::compensates) ends when it has done so.
    /// A task whose stored record is unreadable is deleted.
    ///
    /// *Errors*: `NotFound` if it ended long ago; `Closed`, `Timeout`, `Unavailable`. *Consistency*:
    /// idempotent. *Cost*: one round trip; three if it runs. If the last worker of the pool has died with it, this waits for a
    /// lease to be sure of that.
    #[boxed]
    pub async fn cancel(&self) -> Result<()> {
        let cancelled = async {
            let _pass = self.enter().await?;
            let reply = self.shared.apply(Command::Cancel(self.id.clone())).await?;
            if matches!(reply, Reply::Existing(_)) {
                self.end_if_orphaned().await.map_err(|error| error.with_maybe_applied(true))?;
            }
            Ok(())
        };
        cancelled.await.map_err(self.at("task.cancel"))
    }

    /// Ends a cancelled task whose worker has died, if no other worker is there to do so.
    async fn end_if_orphaned(&self) -> Result<()> {
        let running = self.shared.task(&self.id).await?.filter(|task| task.head.state == State::Running);
        let Some(task) = running.filter(|task| task.head.cancelled) else { return Ok(()) };
        if self.shared.evict_if_last(task.head.worker).await? {
            // Its id may have another task by now.
            let is_same =
                self.shared.task(&self.id).await?.is_some_and(|now| now.head.order == task.head.order);
            if is_same {
                self.shared.apply(Command::Cancel(self.id.clone())).await?;
            }
        }
        Ok(())
    }

    /// Ends its delay, or the pause before its retry. It still waits for its key, the limits and a worker. A task that is
    /// [waiting](crate::pool::TaskState::Waiting) runs, and waits again if its code still has that wait.
    ///
    /// *Errors*: `Conflict` if it is not delayed, retrying or waiting; `NotFound`, `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    #[boxed]
    pub async fn run_now(&self) -> Result<()> {
        let promoted = async {
            let _pass = self.enter().await?;
            let reply = self.shared.apply(Command::RunNow(self.id.clone())).await;
            reply.map(drop).map_err(conflict("the task is neither delayed nor retrying: ask why it waits"))
        };
        promoted.await.map_err(self.at("task.run_now"))
    }

    /// Deletes the task with its payload, result and attempts. If it waits, it is cancelled first; so are tasks that wait for it.
    /// Its id is free again. One that runs has to be cancelled first; until its handler returns, that still counts for its key and limits.
    ///
    /// *Errors*: `Conflict` if it runs and is not cancelled; `NotFound`, `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    #[boxed]
    pub async fn delete(&self) -> Result<()> {
        let deleted = async {
            let _pass = self.enter().await?;
            self.delete_in(self.shared.or_gone(self.shared.task(&self.id).await?).await?.head.state).await
        };
        deleted.await.map_err(self.at("task.delete"))
    }

    /// Deletes it unless it has left this state: a dead letter that was resumed meanwhile is wanted again.
    #[boxed]
    pub(crate) async fn delete_in(&self, mut state: State) -> Result<()> {
        let _pass = self.enter().await?;
        loop {
            match self.shared.apply(Command::Delete((self.id.clone(), state))).await {
                Ok(Reply::Existing(_)) if state.has_ended() => {}
                Ok(Reply::Existing(_)) => state = State::Cancelled,
                // The reply to the first attempt was lost.
                Err(error) if error.kind() == ErrorKind::NotFound && error.maybe_applied() => return Ok(()),
                reply => {
                    return reply
                        .map(drop)
                        .map_err(conflict("the task runs, or has just changed: cancel it first"));
                }
            }
        }
    }
}

/// Gives a conflict its message.
fn conflict(message: &'static str) -> impl FnOnce(Error) -> Error {
    move |error| match error.kind() {
        ErrorKind::Conflict => Error::conflict(message).with_maybe_applied(error.maybe_applied()),
        _ => error,
    }
}
