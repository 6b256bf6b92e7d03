//! Tasks that call slow and metered services: output, published values, budgets, holds, and many tasks in one call.

use std::sync::Arc;
use std::time::Duration;

use ponos::border::Origin;
use ponos::pool::{Budget, Done, OutputItem};
use ponos::{Error, Result};

use super::{Job, Pool, Task};
use crate::args::{CallEnd, Delay, Value};
use crate::hosted::HostedJob;

/// Options of waiting for output.
#[derive(Default)]
pub struct OutputOptions {
    /// How long the call waits at most. The task goes on after that. Default: no limit.
    pub timeout: Option<Duration>,
}

/// Options of reading a published value.
#[derive(Default)]
pub struct PublishedOptions {
    /// How long the call waits at most, if there is no such value yet. Default: it does not wait.
    pub timeout: Option<Duration>,
}

/// How many units handlers may spend. Without a rate, the budget is removed.
#[derive(Default)]
pub struct BudgetOptions {
    /// The units in any `period`, for all tenants together. Default: no limit.
    #[cfg_attr(apigen, zero_matters)]
    pub rate: Option<u64>,
    /// The units in any `period`, for each tenant. Default: no limit.
    #[cfg_attr(apigen, zero_matters)]
    pub tenant_rate: Option<u64>,
    /// The period of both rates. A rate needs one.
    pub period: Option<Duration>,
}

/// A budget that is set.
pub struct BudgetInfo {
    /// Its name.
    pub name: String,
    /// The units in a period, for all tenants together.
    pub rate: Option<usize>,
    /// The units in a period, for each tenant.
    pub tenant_rate: Option<usize>,
    /// The period.
    pub period: Duration,
    /// The units of the last period that count for `rate`, with the estimates that are not settled. It is 0 without that rate.
    pub used: u64,
}

/// # Writes
///
/// *Errors*: `Suspended` if the task goes on in a later run, and `Fenced` if another worker has it: pass these on.
impl Job {
    /// Adds a chunk of text to the output of the task, which `watch_output` of the task reads in any program. If its step or its attempt
    /// does not succeed, readers are told to discard it. A replay does not write it again.
    ///
    /// *Errors*: `Limited` above 4 MiB, where each chunk counts 8 bytes and the name of its step too; `Invalid` for a resident.
    /// *Consistency*: it is stored before the next checkpoint, and before the task ends. *Cost*: it does not wait. The chunks of 100 ms
    /// share one write.
    pub async fn output(self, origin: Origin, text: String) -> Result<()> {
        self.0.job()?.output_from(origin, &text)
    }

    /// Stores a value under a name, in the place of the last one. `published` of the task reads it in any program, for as long as the task
    /// is kept. A replay does not set it back.
    ///
    /// *Errors*: `Limited` if all values and their names have over 64 KiB. *Cost*: one round trip, which sends all values of the task.
    pub async fn publish(self, name: String, origin: Origin, value: Value) -> Result<()> {
        let job = self.0.job()?;
        job.check_try_counts(origin).map_err(|error| error.at("job.publish", job.kind()))?;
        job.publish(&name, value).await
    }

    /// Takes an estimate from a budget of the pool, and returns a receipt for `settle`. Call it just before the request that it pays for; in
    /// a durable function, inside the step.
    ///
    /// If the budget is used up, the handler is stopped as in a suspension. The task goes back to its place in the queue, and uses no retry.
    /// If the next run would repeat an earlier spend or another step, the call waits instead.
    ///
    /// *Errors*: `NotFound` for an unknown budget; `Invalid` for an estimate above its rate. *Consistency*: each call counts once, and a replay
    /// does not count. An estimate that is never settled stays spent. *Cost*: one round trip, which concurrent calls share.
    pub async fn spend(self, origin: Origin, budget: String, estimate: usize) -> Result<String> {
        self.0.job()?.spend_from(origin, &budget, estimate as u64).await
    }

    /// Replaces the estimate of a `spend` with its true cost. What that frees goes to the tasks that wait.
    ///
    /// *Errors*: `Invalid` for a text that is no receipt. *Consistency*: only the first call for a receipt counts. A later step of its task
    /// may make it, unless the worker has died in between. If the engine cannot be reached, the estimate stays, with a warning. *Cost*: one round trip, which concurrent calls share.
    pub async fn settle(self, receipt: String, cost: usize) -> Result<()> {
        self.0.job()?.settle(&receipt, cost as u64).await
    }

    /// Keeps all tasks of its kind queued for this time, as the header "Retry-After" asks. The call does not return: the handler is stopped as in
    /// a suspension, once its other steps have ended. The task goes back to its place in the queue, and uses no retry. `resume` of the pool
    /// ends a hold early.
    ///
    /// *Errors*: `Invalid` for a resident, or for over 366 days. *Cost*: one round trip.
    pub async fn hold_kind(self, origin: Origin, time: Delay) -> Result<()> {
        self.0.job()?.hold_kind_from(origin, time.0).await
    }

    /// Keeps all tasks of its tenant queued for this time, as `hold_kind` does.
    pub async fn hold_tenant(self, origin: Origin, time: Delay) -> Result<()> {
        self.0.job()?.hold_tenant_from(origin, time.0).await
    }
}

/// # Local
impl Job {
    /// Returns the tasks of this call, for a handler that takes many.
    #[doc(hidden)]
    #[expect(clippy::use_self, reason = "the generator reads the name of the class")]
    pub fn gathered(&self) -> Result<Vec<Job>> {
        let tasks = self.0.task()?.gathered().into_iter();
        Ok(tasks.map(|task| Self(Arc::new(HostedJob::Task(Box::new(task))))).collect())
    }

    /// Says how each of those tasks has ended, with its place among them. The handler then returns, or fails with the error of this call.
    #[doc(hidden)]
    pub fn end_gathered(&self, ends: Vec<CallEnd>) -> Result<()> {
        let ends =
            ends.into_iter().map(|CallEnd(place, end)| (place as usize, end.map(Done::Result))).collect();
        let end = self.0.job()?.end_gathered(ends).map_err(Error::invalid)?;
        self.0.means(end);
        Ok(())
    }
}

/// # Reads
///
/// *Errors*: `NotFound` if it has ended long ago; `Closed`, `Timeout`, `Unavailable`.
impl Task {
    /// Returns the chunks that its handler has written so far, without those that were discarded. They are kept as long as the task.
    ///
    /// *Cost*: two round trips; more for long output of a task that has not ended.
    pub async fn output(self) -> Result<Vec<OutputItem>> {
        self.0.output().await
    }

    /// Waits for output behind the cursor of an earlier item, or from the start if that is empty text. It returns no item once the task is
    /// done and all is read.
    ///
    /// *Errors*: `Invalid` for a text that is no cursor; `Timeout` if the time to wait is over; after the last output, `Conflict` if the
    /// task is a dead letter or was cancelled.
    /// *Consistency*: a reader that obeys each discard ends with the output of the tries that count, from any cursor. *Cost*: two round trips.
    #[cfg_attr(apigen, basis_of = "watch_output")]
    pub async fn next_output(self, after: String, options: OutputOptions) -> Result<Vec<OutputItem>> {
        match options.timeout {
            Some(timeout) => self.0.next_output_within(&after, timeout).await,
            None => self.0.next_output(&after).await,
        }
    }

    /// Returns the value that its handler has published last under this name; nothing if there is none when the `timeout` is over, or the
    /// task has ended. It needs no worker.
    ///
    /// *Cost*: two round trips, and as many whenever the task changes while this waits.
    #[cfg_attr(apigen, from_handler, lookup)]
    pub async fn published(self, name: String, options: PublishedOptions) -> Result<Option<Value>> {
        self.0.published(&name, options.timeout.unwrap_or_default()).await
    }

    /// Returns the names under which its handler has published values, sorted.
    ///
    /// *Cost*: two round trips.
    pub async fn published_names(self) -> Result<Vec<String>> {
        self.0.published_names().await
    }
}

/// # Writes
impl Pool {
    /// Sets a budget, such as the tokens of a provider, which handlers `spend` over all workers. All units of a period may be spent at once.
    ///
    /// *Errors*: `Invalid`, `Closed`, `Timeout`, `Unavailable`. *Consistency*: when this returns, no spend exceeds it. What was spent still
    /// counts, and the same budget again changes nothing. *Cost*: one round trip; a few more if it changes.
    pub async fn limit_budget(self, name: String, options: BudgetOptions) -> Result<()> {
        let mut budget = Budget::default();
        budget.rate = options.rate;
        budget.tenant_rate = options.tenant_rate;
        budget.period = options.period.unwrap_or_default();
        self.0.limit_budget(&name, budget).await
    }
}

/// # Reads
impl Pool {
    /// Returns the budgets that are set, sorted by name.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    pub async fn budgets(self) -> Result<Vec<BudgetInfo>> {
        let of = |info: ponos::pool::BudgetInfo| BudgetInfo {
            name: info.name,
            rate: info.rate.map(|rate| rate as usize),
            tenant_rate: info.tenant_rate.map(|rate| rate as usize),
            period: info.period,
            used: info.used,
        };
        Ok(self.0.budgets().await?.into_iter().map(of).collect())
    }
}
