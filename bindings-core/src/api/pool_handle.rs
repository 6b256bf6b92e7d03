//! One task of a pool, as its caller sees it.

use std::time::Duration;

use ponos::Result;

use super::{ResumeOptions, TaskInfo};
use crate::args::Value;

/// Options of waiting for a result.
#[derive(Default)]
#[cfg_attr(apigen, by_hand = "go")]
pub struct ResultOptions {
    /// How long the call waits at most. The task goes on after that. Default: no limit.
    pub timeout: Option<Duration>,
}

/// A task of a pool.
#[doc(alias = "task")]
#[cfg_attr(apigen, shown_by = "id")]
pub struct Task(pub ponos::pool::Task);

/// # Reads
///
/// *Errors*: `NotFound` if it has ended long ago; `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
impl Task {
    /// Returns its id, the same in all programs.
    pub fn id(&self) -> Result<String> {
        Ok(self.0.id())
    }

    /// Returns whether the call that returned this object has added the task. It has not if a task with that `task_id` was there, or has got
    /// the payload by `debounce`. If two calls race and one loses its connection, both may say so.
    pub fn is_new(&self) -> Result<bool> {
        Ok(self.0.is_new())
    }

    /// Returns its state.
    ///
    /// *Cost*: one round trip; up to four if it waits, has failed or has reported progress.
    pub async fn info(self) -> Result<TaskInfo> {
        self.0.info().await.map(|info| TaskInfo::new(&self.0, info))
    }

    /// Waits until its handler has reported a progress other than the one that was seen, and returns it; empty text if the task has ended
    /// without one.
    ///
    /// *Consistency*: the latest report; earlier ones may be skipped. *Cost*: as `result`, and a round trip for each report.
    #[cfg_attr(apigen, basis_of = "watch_progress")]
    pub async fn next_progress(self, seen: String) -> Result<String> {
        let next = self.0.next_progress(seen.as_bytes()).await?;
        Ok(String::from_utf8_lossy(&next.unwrap_or_default()).into_owned())
    }

    /// Waits until a resident has started well, at most for this time: its handler waits for a message, has
    /// called `report_ready`, or has ended without a failure.
    ///
    /// *Errors*: `Conflict`, with the error of the handler, if that has failed before. The resident is retried
    /// all the same, until it is stopped. `Conflict` also if it was cancelled or is a dead letter; `Timeout` if it is not
    /// ready yet; `Invalid` for a task that is no resident. *Consistency*: it stays ready when it moves or is
    /// retried. *Cost*: it polls, at first after 2 ms and at last four times a second.
    pub async fn wait_ready(self, within: Duration) -> Result<()> {
        self.0.wait_ready(within).await
    }

    /// Returns its payload, for example to export or correct a dead letter.
    ///
    /// *Errors*: `NotFound` if it is done, and its record is not kept: see `keep_record_bytes`.
    pub async fn payload(self) -> Result<Value> {
        self.0.payload().await
    }

    /// Waits until it has ended, and returns what its handler returned.
    ///
    /// *Errors*: `Conflict` if it is a dead letter or was cancelled, with the reason; `Timeout` if the time to wait is over: the task goes on.
    /// *Cost*: a round trip, another when it has ended, and some while it runs, in case a message was lost: about 60 in the first hour.
    #[cfg_attr(apigen, from_handler)]
    pub async fn result(self, options: ResultOptions) -> Result<Option<Value>> {
        let result = match options.timeout {
            Some(timeout) => self.0.result_within(timeout).await?,
            None => self.0.result().await?,
        };
        Ok(Some(result).filter(|result| !result.is_empty()))
    }
}

/// # Writes
///
/// *Errors*: `NotFound` if it has ended long ago; `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
impl Task {
    /// Cancels it. If it waits, it does not start; if it runs, its handler is cancelled, and it is not retried. If the last
    /// worker of the pool has died with it, this waits for a lease to be sure of that.
    pub async fn cancel(self) -> Result<()> {
        self.0.cancel().await
    }

    /// Retries a dead letter, or a parked or cancelled task, with all its retries. With a failing step, or to forget
    /// checkpoints, it may also be "waiting".
    ///
    /// Only what has failed runs again, down through its children. Then parents that have failed with it go on too. An error stays if the
    /// handler has begun other steps after it. A cancelled task whose record is not kept begins anew.
    ///
    /// *Errors*: `Conflict` in another state, after a compensation, and for a cancelled task that is a resident or followed others;
    /// `Invalid` for the name of a checkpoint that it does not have.
    #[cfg_attr(apigen, by_hand = "go")]
    pub async fn resume(self, options: ResumeOptions) -> Result<()> {
        self.0.resume_with(None, options.core()).await
    }

    /// Starts it again as `resume` does, with another payload. If the options do not say which checkpoints it keeps, a warning names them.
    #[cfg_attr(apigen, accepts_encoded)]
    #[cfg_attr(apigen, by_hand = "go")]
    pub async fn resume_with(self, payload: Value, options: ResumeOptions) -> Result<()> {
        self.0.resume_with(Some(payload), options.core()).await
    }
}
