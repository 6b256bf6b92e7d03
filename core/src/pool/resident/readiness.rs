//! Waiting until a resident has started well.

use std::time::Duration;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result, excerpt};
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::records::{self, Inbox, State};
use ponos_pool_model::pool::wire::Wire;

use crate::pool::shared::patience::Patience;
use crate::pool::shared::task::Task;
use crate::pool::worker::job::Job;

/// Refuses a task that is no resident.
pub(super) fn check_resident(task: &records::Task) -> Result<()> {
    if task.is_resident() {
        return Ok(());
    }
    Err(Error::invalid("only a resident, started by `dispatch`, becomes ready"))
}

impl Task {
    /// Waits until a resident has started well, at most for this time: its handler has ended its first
    /// [turn](crate::pool::Resident::done), has called [`Job::report_ready`](crate::pool::Job::report_ready), or has
    /// ended without a failure.
    ///
    /// *Errors*: `Conflict`, with the error of the handler, if that has failed before. The resident is
    /// retried all the same, until it is [stopped](crate::pool::Pool::stop). `Conflict` also if it was cancelled or
    /// given up; `Timeout` if it is not ready yet; `Invalid` for a task that is no resident; those of
    /// [`Task::info`]. *Consistency*: it stays ready when it moves or is retried. *Cost*: it polls, at first
    /// after 2 ms and at last four times a second.
    ///
    /// ```
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// use std::time::Duration;
    /// use ponos::pool::{Handlers, Job};
    /// let pool = ponos::Ponos::open("memory://").await?.pool("tickers").await?;
    /// let _worker = pool.work(Handlers::new().on("feed", async |_: Job| Err::<(), _>("no such coin"))).await?;
    /// let feed = pool.dispatch("feed", "xyz", "").await?;
    /// let started = feed.wait_ready(Duration::from_secs(20)).await;
    /// assert!(started.is_err_and(|error| error.message().contains("no such coin")));
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[boxed]
    pub async fn wait_ready(&self, within: Duration) -> Result<()> {
        let ready = async {
            let mut patience = Patience::new(within);
            loop {
                drop(self.enter().await?);
                let task = self.shared.or_gone(self.shared.task(&self.id).await?).await?;
                if self.is_ready(&task).await? {
                    return Ok(());
                }
                if !patience.pause().await {
                    return Err(not_ready(&task));
                }
            }
        };
        ready.await.map_err(self.at("task.wait_ready"))
    }

    /// Whether the resident has started well; an error if its start has failed.
    async fn is_ready(&self, task: &records::Task) -> Result<bool> {
        check_resident(task)?;
        if matches!(task.head.state, State::Cancelled | State::Dead | State::Parked) {
            return Err(Error::conflict(self.shared.explain(task).await?));
        }
        let keys = [part::READY, part::INBOX].map(|name| keys::parts(task).then(name));
        let mut parts = self.shared.get(&keys).await?.into_iter();
        let has_reported = parts.next().flatten().is_some();
        let inbox = parts.next().flatten().and_then(Inbox::decode).unwrap_or_default();
        if has_reported || inbox.turns > 0 {
            return Ok(true);
        }
        if task.head.failures == 0 {
            // Both parts are deleted when a resident is done.
            return Ok(task.head.state == State::Done);
        }
        let error = excerpt(&self.shared.last_error(task).await?.unwrap_or_default());
        Err(Error::conflict(match task.head.state {
            State::Done => format!("the resident has ended, after it had failed with: {error}"),
            _ => format!("the resident has failed to start, and is retried until it is stopped: {error}"),
        }))
    }
}

fn not_ready(task: &records::Task) -> Error {
    Error::timeout(match task.head.starts {
        0 => "the resident is stored, but no worker has started it yet",
        _ => "the resident has started, but has neither waited for a message nor reported that it is ready",
    })
}

impl Job {
    /// Reports that a resident has started well, which [`Task::wait_ready`] waits for. One that takes
    /// [turns](crate::pool::Resident::turn) need not call this.
    ///
    /// *Errors*: `Invalid` for a task that is no resident; `Fenced` if another worker owns it now: stop.
    /// *Cost*: one round trip, shared with others.
    #[boxed]
    pub async fn report_ready(&self) -> Result<()> {
        let reported = async {
            check_resident(&self.run.task)?;
            self.write_part(part::READY, Bytes::from_static(b"1")).await
        };
        reported.await.map_err(|error| error.at("job.report_ready", self.kind()))
    }
}
