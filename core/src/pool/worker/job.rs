//! What a handler gets: a task that it works on.

use std::sync::Arc;
use std::time::Duration;

use ponos_base::time;
use ponos_handler::Cancellation;
use ponos_model::error::Result;
use ponos_model::handler::call::CancelLevel;

use super::run::Run;
use super::runner::Runner;
use crate::pool::BatchCounts;

/// A run of a task in a handler. If another worker owns the task by then, its writes are refused.
#[derive(Clone)]
pub struct Job {
    pub(crate) runner: Arc<Runner>,
    pub(crate) run: Arc<Run>,
    batch: Option<BatchCounts>,
    pub(crate) cancellation: Cancellation,
    /// See `Run::job_clones`; absent in the clones of Ponos itself.
    _counted: Option<Arc<()>>,
}

impl std::fmt::Debug for Job {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Job({:?} {:?}, start {})", self.kind(), self.id(), self.run.task.head.starts)
    }
}

impl Job {
    pub(crate) fn new(runner: Arc<Runner>, run: Arc<Run>) -> Self {
        let (tasks, failed) = (u64::from(run.options.batch), u64::from(run.task.head.failed));
        let batch = (run.task.spec.ends_batch() || tasks > 0)
            .then(|| BatchCounts { succeeded: tasks.saturating_sub(failed), failed });
        Self {
            batch,
            cancellation: run.call.cancellation.clone(),
            _counted: Some(run.job_clones.clone()),
            runner,
            run,
        }
    }

    /// A clone that is no sign of another branch of the handler.
    pub(crate) fn uncounted(&self) -> Self {
        Self { _counted: None, ..self.clone() }
    }

    /// The id of its task: see [`Task::id`](crate::pool::Task::id).
    #[must_use]
    pub fn id(&self) -> String {
        self.run.task.id.to_string()
    }

    /// Its kind.
    #[must_use]
    pub fn kind(&self) -> &str {
        &self.run.task.spec.kind
    }

    /// The version of its payload.
    #[must_use]
    pub fn version(&self) -> u32 {
        self.run.task.spec.version
    }

    /// Its payload.
    #[must_use]
    pub fn payload(&self) -> &[u8] {
        &self.run.payload
    }

    /// Its key, if it has one.
    #[must_use]
    pub fn key(&self) -> Option<&str> {
        self.run.task.spec.given_key()
    }

    /// Its tenant.
    #[must_use]
    pub fn tenant(&self) -> &str {
        &self.run.task.spec.tenant
    }

    /// Its [headers](crate::pool::TaskOptions::headers), sorted by name.
    pub fn headers(&self) -> impl Iterator<Item = (&str, &[u8])> {
        self.run.options.headers.iter().map(|(name, value)| (name.as_str(), value.as_slice()))
    }

    /// The header of this name.
    #[must_use]
    pub fn header(&self, name: &str) -> Option<&[u8]> {
        self.run.options.headers.get(name).map(Vec::as_slice)
    }

    /// The time until its [time limit](crate::pool::TaskOptions::time_limit) ends, if it has one.
    #[must_use]
    pub fn time_left(&self) -> Option<Duration> {
        self.run.call.deadline().map(|deadline| deadline.saturating_duration_since(time::now()))
    }

    /// The number of this attempt, from 1: one more than it has failed.
    #[must_use]
    pub fn attempt(&self) -> u32 {
        self.run.task.head.failures + 1
    }

    /// How the tasks of a batch have ended, if it is the task that was [added](crate::pool::BatchOptions::then)
    /// to run after them.
    #[must_use]
    pub const fn batch(&self) -> Option<BatchCounts> {
        self.batch
    }

    /// A fencing token: a number that is higher for each later run in the pool. Other systems can store the
    /// highest one that they have seen for a task or a key, and refuse requests with a lower one.
    #[must_use]
    pub fn fence(&self) -> u64 {
        self.run.task.head.fence
    }

    /// A token of this run, for [`Pool::complete`](crate::pool::Pool::complete) in any process.
    #[must_use]
    pub fn token(&self) -> String {
        let (prefix, name) = self.run.task.id.split_once('.').unwrap_or_default();
        format!("{prefix}.{}.{name}", self.run.task.head.starts)
    }

    /// Tells the handler to stop, because the task was cancelled or moves to another worker.
    #[must_use]
    pub const fn cancellation(&self) -> &Cancellation {
        &self.cancellation
    }

    /// Why the handler should stop, if it should. Unlike [`Job::cancellation`] it checks the lease and the time limit by the clock,
    /// so it is right at once after a pause of the process.
    #[must_use]
    pub fn stop_reason(&self) -> Option<CancelLevel> {
        let is_over = self.time_left() == Some(Duration::ZERO);
        self.cancellation.level().max(is_over.then_some(CancelLevel::Deadline))
    }

    /// Says that this worker cannot run the task, for example because a newer program has written its payload. When the handler
    /// returns or fails, the task goes to another worker without using a retry, unless the handler
    /// [gives it up](super::Done::GiveUp). If all workers have declined it, the attempt fails with this reason.
    ///
    /// ```
    /// use ponos::pool::{Handlers, Job};
    /// use ponos::{Codec, Json};
    /// let handlers = Handlers::new().on("sum", async |job: Job| {
    ///     let numbers: Vec<i64> = Json::decode(job.payload()).inspect_err(|error| job.decline(error.message()))?;
    ///     Json::encode(&numbers.iter().sum::<i64>())
    /// });
    /// ```
    pub fn decline(&self, reason: impl Into<String>) {
        let reason = reason.into();
        self.run.control.send_modify(|control| control.declined = Some(reason));
    }

    /// Refuses a value that is too large to be stored with the task.
    pub(crate) fn check_size(&self, operation: &'static str, what: &str, value: &[u8]) -> Result<()> {
        self.runner.pool.shared.check_size(what, value).map_err(|error| error.at(operation, self.kind()))
    }
}
