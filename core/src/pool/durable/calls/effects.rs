//! The writes of any handler: progress, log lines, new tasks, and a result with an atomic step. A replay does not repeat them.

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::command::{Command, Reply, Write};
use ponos_pool_model::pool::inspect::log::{LONGEST_LINE, LogEntry};
use ponos_pool_model::pool::keys::part;
use ponos_pool_model::pool::task::Outcome;
use ponos_pool_model::pool::wire::Wire;

use crate::pool::durable::ordering::Written;
use crate::pool::worker::job::Job;
use crate::pool::worker::run::Control;
use crate::pool::{Task, TaskOptions};
use crate::step::StepBuilder;

impl Job {
    /// Reports progress, which [`Task::info`] and [`Task::next_progress`] return.
    ///
    /// *Errors*: `Fenced` if another worker owns the task now: stop; `Invalid` above `max_value`. *Cost*: one
    /// round trip, shared with others.
    pub async fn progress(&self, progress: impl Into<Bytes>) -> Result<()> {
        let progress = progress.into();
        self.check_size("job.progress", "the progress", &progress)?;
        let written = async {
            if self.is_replaying() {
                self.check_run()
            } else {
                self.write_part(part::PROGRESS, progress.clone()).await
            }
        };
        self.in_turn(Written("progress", &progress), written)
            .await
            .map_err(|error| error.at("job.progress", self.kind()))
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
        let logged = self.in_turn(Written("log", text.as_bytes()), self.log_line(text)).await;
        logged.map_err(|error| error.at("job.log", self.kind()))
    }

    async fn log_line(&self, text: &str) -> Result<()> {
        let is_replaying = self.is_replaying();
        self.check_run()?;
        let is_beside_function = !self.run.durable.functions.lock().is_empty();
        if !self.run.task.is_resident()
            && !self.run.journal().replay.is_new_line(text, is_beside_function, is_replaying)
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
        self.write_line(command).await
    }

    /// Whether an earlier run has made this call, which has no checkpoint.
    pub(super) fn is_replaying(&self) -> bool {
        self.note_activity();
        !self.run.task.is_resident() && self.run.journal().is_replaying()
    }

    #[boxed]
    pub(crate) async fn write_part(&self, part: &[u8], value: Bytes) -> Result<()> {
        let write = Write { claim: self.run.task.claim(), part: Bytes::copy_from_slice(part), value };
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
        let step = step.into();
        let done = async {
            self.until_on_path("done_with").await?;
            let settle = |control: &mut Control, reply: Option<&Reply>| {
                control.outcome = control.outcome.take().or_else(|| reply.map(|_| Outcome::Postponed(0)));
            };
            self.write(Command::End(end), Some(step), settle).await
        };
        self.unless_refused("done_with", done)
            .await
            .map(drop)
            .map_err(|error| error.at("job.done_with", self.kind()))
    }
}
