//! What a handler gets: a task that it works on.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use ponos_base::handler::Cancellation;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::call::CancelLevel;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::command::{Command, Write};
use ponos_pool_model::pool::keys::part;
use ponos_pool_model::pool::log::{LONGEST_LINE, LogEntry};
use ponos_pool_model::pool::task::Outcome;
use ponos_pool_model::pool::wire::Wire;

use super::run::Run;
use super::runner::Runner;
use crate::pool::resident::readiness::check_resident;
use crate::pool::shared::fenced;
use crate::pool::{BatchCounts, Task, TaskOptions};
use crate::step::StepBuilder;

/// A run of a task in a handler. If another worker owns the task by then, its writes are refused.
#[derive(Clone)]
pub struct Job {
    pub(crate) runner: Arc<Runner>,
    pub(crate) run: Arc<Run>,
    batch: Option<BatchCounts>,
    cancellation: Cancellation,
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
        let batch = run
            .task
            .spec
            .ends_batch()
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

    /// The id of its task: see [`Task::id`].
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

    /// Its [headers](TaskOptions::headers), sorted by name.
    pub fn headers(&self) -> impl Iterator<Item = (&str, &[u8])> {
        self.run.options.headers.iter().map(|(name, value)| (name.as_str(), value.as_slice()))
    }

    /// The header of this name.
    #[must_use]
    pub fn header(&self, name: &str) -> Option<&[u8]> {
        self.run.options.headers.get(name).map(Vec::as_slice)
    }

    /// The time until its [time limit](TaskOptions::time_limit) ends, if it has one.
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

    /// The results of the tasks that it came [after](TaskOptions::after), or of its [batch](crate::pool::BatchOptions::then), in
    /// their order. That of a task that has failed or was cancelled is `None`.
    ///
    /// *Errors*: `Fenced` if another worker owns the task now; `NotFound` if a result was not [kept](TaskOptions::keep_result) until this
    /// task was added; `Timeout`, `Unavailable`. *Cost*: one round trip; two with large results.
    #[boxed]
    pub async fn results(&self) -> Result<Vec<Option<Bytes>>> {
        let results = self.runner.read_results(&self.run).await;
        // They are deleted when the task is done, so they only count while this run does.
        let results = self.check_run().and(results);
        results.map_err(|error| error.at("job.results", self.kind()))
    }

    pub(crate) fn check_run(&self) -> Result<()> {
        self.check_awake()?;
        if self.runner.counts(&self.run) { Ok(()) } else { Err(fenced()) }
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
        // Other languages get the time in whole milliseconds, so their timers may end that much earlier.
        let is_over = self.time_left().is_some_and(|left| left < Duration::from_millis(1));
        self.cancellation.level().max(is_over.then_some(CancelLevel::Deadline))
    }

    /// Waits until the handler should stop.
    pub async fn cancelled(&self) {
        crate::pool::durable::branches::unobserved(self.cancellation.cancelled()).await;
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

    /// Reports progress, which [`Task::info`] and [`Task::next_progress`] return.
    ///
    /// *Errors*: `Fenced` if another worker owns the task now: stop; `Invalid` above `max_value`. *Cost*: one
    /// round trip, shared with others.
    pub async fn progress(&self, progress: impl Into<Bytes>) -> Result<()> {
        let progress = progress.into();
        self.check_size("job.progress", "the progress", &progress)?;
        if self.is_replaying() {
            return self.check_run();
        }
        self.write_part(part::PROGRESS, progress).await.map_err(|error| error.at("job.progress", self.kind()))
    }

    /// Reports that a resident has started well, which [`Task::wait_ready`] waits for. One that takes
    /// [turns](super::Resident::turn) need not call this.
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

    /// Adds a line to the [log](Task::logs) of the task, which its page in the dashboard shows. A line is cut after 2,000 bytes.
    ///
    /// *Errors*: `Fenced` if another worker owns the task now: stop. *Consistency*: the line is sent at once, and is stored before the
    /// task ends. A crash loses at most the last line. *Cost*: one write; the call waits only for earlier lines.
    ///
    /// ```
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// use ponos::pool::{Handlers, Job};
    /// let pool = ponos::Ponos::open("memory://").await?.pool("mails").await?;
    /// let _worker = pool.work(Handlers::new().on("send", async |job: Job| job.log("connected").await)).await?;
    /// let task = pool.enqueue("send", "").await?;
    /// task.result().await?;
    /// assert_eq!(task.logs().await?.lines[0].text, "connected");
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn log(&self, text: &str) -> Result<()> {
        let is_replaying = self.is_replaying();
        self.check_run().map_err(|error| error.at("job.log", self.kind()))?;
        let is_beside_function = !self.run.functions.lock().is_empty();
        if !self.run.task.is_resident()
            && !self.run.journal.lock().replay.is_new_line(text, is_beside_function, is_replaying)
        {
            return self.check_run();
        }
        let end = text.floor_char_boundary(LONGEST_LINE);
        let text = [&text[..end], if end < text.len() { "…" } else { "" }].concat();
        let at = self.runner.pool.shared.engine.now();
        let command = |number| {
            let line = LogEntry { at, start: self.run.task.head.starts, number, text: text.into() };
            Command::Write(Write {
                claim: self.run.task.claim(),
                part: part::LOG.into(),
                value: line.encode(),
            })
        };
        self.write_line(command).await.map_err(|error| error.at("job.log", self.kind()))
    }

    /// Whether an earlier run has made this call of `log` or `progress`.
    fn is_replaying(&self) -> bool {
        self.note_activity();
        !self.run.task.is_resident() && self.run.journal.lock().is_replaying()
    }

    #[boxed]
    async fn write_part(&self, part: &'static [u8], value: Bytes) -> Result<()> {
        let write = Write { claim: self.run.task.claim(), part: part.into(), value };
        self.write(Command::Write(write), None, |_, _| {}).await.map(drop)
    }

    /// Enqueues a child task in the same pool, unless another worker owns this task by now. It has the same tenant, if
    /// `options` name none.
    ///
    /// *Errors*: `Fenced` if another worker owns the task now; those of
    /// [`Pool::enqueue_with`](crate::pool::Pool::enqueue_with). *Consistency*: as that. If this task
    /// is retried, it enqueues those children again that no checkpoint has followed: give them [ids](TaskOptions::id) to get each once. *Cost*: one round trip.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use ponos::pool::{Handlers, Job, TaskOptions};
    /// let pool = ponos::Ponos::open("memory://").await?.pool("orders").await?;
    /// let order = async |job: Job| {
    ///     let once = TaskOptions::default().id(format!("mail-{}", job.id()));
    ///     job.enqueue("mail", "thank you", once).await.map(|child| child.id())
    /// };
    /// let _worker = pool.work(Handlers::new().on("order", order)).await?;
    /// let child = pool.enqueue("order", "").await?.result().await?;
    /// assert_eq!(pool.task(std::str::from_utf8(&child).expect("an id"))?.payload().await?, "thank you");
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn enqueue(&self, kind: &str, payload: impl Into<Bytes>, options: TaskOptions) -> Result<Task> {
        self.enqueue_once(kind, payload.into(), options)
            .await
            .map_err(|error| error.at("job.enqueue", self.kind()))
    }

    /// Ends the task with this result, together with a step on maps and streams: all is stored, or nothing. What
    /// the handler returns after that changes nothing.
    ///
    /// So the effects of a task are exact, however often it runs. The pool and all maps and streams of the step
    /// have to be in one [scope](crate::Ponos::scope).
    ///
    /// *Errors*: `Fenced` if another worker owns the task now; `Conflict` if a condition of the step does not
    /// hold; otherwise those of [`StepBuilder::commit`]. Then nothing was stored, and the task goes on.
    /// *Consistency*: as [`StepBuilder::commit`]. *Cost*: one round trip.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use ponos::pool::{Handlers, Job};
    /// let shop = ponos::Ponos::open("memory://").await?.scope("shop");
    /// let (stock, pool) = (shop.map("stock").await?, shop.pool("orders").await?);
    /// let sold = stock.clone();
    /// let sell = move |job: Job| {
    ///     let step = sold.txn().incr("pen", -1);
    ///     async move { job.done_with(step, "sold").await }
    /// };
    /// let _worker = pool.work(Handlers::new().on("sell", sell)).await?;
    /// assert_eq!(pool.enqueue("sell", "").await?.result().await?, "sold");
    /// stock.sync().await?; // the result may be here before the local copy has the change
    /// assert_eq!(stock.get("pen").as_deref(), Some(&b"-1"[..]));
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn done_with(&self, step: impl Into<StepBuilder>, result: impl Into<Bytes>) -> Result<()> {
        let (result, run) = (result.into(), &self.run);
        self.check_size("job.done_with", "the result", &result)?;
        if run.control.borrow().outcome.is_some() {
            return Err(Error::conflict("the task has ended already").at("job.done_with", self.kind()));
        }
        self.crash_before_done_with()?;
        let end = run.task.end(&run.options, Outcome::Done(result), 0, 0);
        // The end that the worker sends later changes nothing. But if the engine has lost this one, it makes the task run again.
        let done = self.write(Command::End(end), Some(step.into()), |control, reply| {
            control.outcome = control.outcome.take().or_else(|| reply.map(|_| Outcome::Postponed(0)));
        });
        done.await.map(drop).map_err(|error| error.at("job.done_with", self.kind()))
    }

    /// Refuses a value that is too large to be stored with the task.
    pub(crate) fn check_size(&self, operation: &'static str, what: &str, value: &[u8]) -> Result<()> {
        self.runner.pool.shared.check_size(what, value).map_err(|error| error.at(operation, self.kind()))
    }
}
