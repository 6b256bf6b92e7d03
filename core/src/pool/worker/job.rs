//! What a handler gets: a task that it works on, and how it can end.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use tokio::sync::{oneshot, watch};

use super::node::Node;
use super::run::Signals;
use super::slots::Stepped;
use crate::error::{Error, Result};
use crate::model::pool::fence::Fence;
use crate::model::pool::job::{Outcome, Record, Token};
use crate::model::pool::store::Store;
use crate::model::pool::{JobId, Refused};
use crate::pool::options::check_name;
use crate::pool::shared::error;
use crate::pool::{BatchCounts, Pool, Task, TaskOptions};
use crate::step::StepBuilder;
use crate::stream::Cancellation;
use crate::time;

/// How a handler ends without an error.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Done {
    /// The task is done, with this result. If it is larger than `max_value`, the task is given up instead.
    Result(Bytes),
    /// The task goes back to the queue for this time, for any worker. This uses up no retry.
    Back(Duration),
    /// The task continues elsewhere. Another program ends it by its [token](Job::token), within this time:
    /// see [`Pool::complete`].
    Later(Duration),
    /// A retry makes no sense: the task is given up, for this reason.
    GiveUp(String),
}

impl From<()> for Done {
    fn from((): ()) -> Self {
        Self::Result(Bytes::new())
    }
}

/// Results that are bytes already.
macro_rules! results {
    ($($type:ty),*) => {
        $(impl From<$type> for Done {
            fn from(result: $type) -> Self {
                Self::Result(Bytes::from(result))
            }
        })*
    };
}

results!(Bytes, Vec<u8>, String, &'static str);

impl Done {
    pub(super) fn outcome(self, now: u64) -> Outcome {
        match self {
            Self::Later(time) => Outcome::Later(now.saturating_add(time::whole_ms(time))),
            Self::Result(result) => Outcome::Done(result.to_vec()),
            Self::Back(time) => Outcome::HandedBack(time::whole_ms(time)),
            Self::GiveUp(error) => Outcome::Failed { error, pause: None, for_good: true },
        }
    }
}

/// A run of a task in a handler. If another worker owns the task by then, its writes are refused.
#[derive(Clone)]
pub struct Job {
    pub(super) node: Arc<Node>,
    pub(super) fence: Fence,
    pub(super) id: JobId,
    /// Which start of the task it is.
    pub(super) start: u64,
    pub(super) record: Arc<Record>,
    pub(super) cancellation: Cancellation,
    /// How the tasks of the batch have ended that it waited for.
    pub(super) batch: Option<BatchCounts>,
    /// What the run of a resident before this one has kept.
    pub(super) kept: Option<Bytes>,
    /// Says when a letter may have come.
    pub(super) signals: watch::Receiver<Signals>,
}

impl std::fmt::Debug for Job {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Job({:?} {:?}, start {})", self.record.spec.kind.name, self.id(), self.start)
    }
}

impl Job {
    /// The id of its task: see [`Task::id`].
    #[must_use]
    pub fn id(&self) -> String {
        format!("{}.{}", self.fence.slot, self.id)
    }

    /// Its kind.
    #[must_use]
    pub fn kind(&self) -> &str {
        &self.record.spec.kind.name
    }

    /// The version of its payload.
    #[must_use]
    pub fn version(&self) -> u32 {
        self.record.spec.kind.version
    }

    /// Its payload.
    #[must_use]
    pub fn payload(&self) -> &[u8] {
        &self.record.spec.payload
    }

    /// Its key, if it has one.
    #[must_use]
    pub fn key(&self) -> Option<&str> {
        self.record.spec.key.as_deref()
    }

    /// Its tenant.
    #[must_use]
    pub fn tenant(&self) -> &str {
        &self.record.spec.tenant
    }

    /// The number of this attempt, from 1: one more than it has failed.
    #[must_use]
    pub fn attempt(&self) -> u32 {
        self.record.failures + 1
    }

    /// How the tasks of a batch have ended, if it is the task that was [added](crate::pool::BatchOptions::then)
    /// to run after them.
    #[must_use]
    pub const fn batch(&self) -> Option<BatchCounts> {
        self.batch
    }

    /// A fencing token: a number that is higher for each later owner of the task. Other systems can store the
    /// highest one that they have seen, and refuse requests with a lower one. It is comparable between tasks
    /// of one key.
    #[must_use]
    pub fn fence(&self) -> u64 {
        let Token { epoch, .. } = self.fence.token(self.start);
        epoch
    }

    /// A token of this run, for [`Pool::complete`] in any process.
    #[must_use]
    pub fn token(&self) -> String {
        format!("{}.{}.{}", self.fence.slot, self.start, self.id)
    }

    /// Tells the handler to stop, because the task was cancelled or moves to another worker.
    #[must_use]
    pub const fn cancellation(&self) -> &Cancellation {
        &self.cancellation
    }

    /// Waits until the handler should stop.
    pub async fn cancelled(&self) {
        self.cancellation.cancelled().await;
    }

    /// Reports progress, which [`Task::info`] and [`Task::next_progress`] return.
    ///
    /// *Errors*: `Fenced` if another worker owns the task now: stop; `Invalid` above `max_value`. *Cost*: one
    /// round trip, shared with others.
    pub async fn progress(&self, progress: impl Into<Bytes>) -> Result<()> {
        let progress = progress.into().to_vec();
        self.check_size("job.progress", "the progress", &progress)?;
        let written = self.write(move |store, fence, run, _| {
            Ok(((), store.progress(fence, run, progress.clone())?, Vec::new()))
        });
        written.await.map_err(|error| error.at("job.progress", self.kind()))
    }

    /// Enqueues a child task in the same pool, unless another worker owns this task by now. It has the same tenant, if
    /// `options` name none.
    ///
    /// *Errors*: `Fenced` if another worker owns the task now; `Invalid` with a [unique](TaskOptions::unique) name or
    /// [others before it](TaskOptions::after); those of [`Pool::enqueue`]. *Consistency*: as [`Pool::enqueue`]. If this task
    /// is retried, it enqueues its children again: give them [ids](TaskOptions::id) to get each once. *Cost*: one round trip.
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
        let (pool, payload) =
            (Pool { shared: self.node.pool.clone(), tenant: self.tenant().into() }, payload.into());
        let added = async {
            // The worker knows whether this run counts, and the engine whether the worker still owns the slot.
            self.write(|store, fence, run, _| Ok((store.check_run(fence, run)?, Vec::new(), Vec::new())))
                .await?;
            pool.enqueue_child(self.fence, kind, payload, options).await
        };
        added.await.map_err(|error| error.at("job.enqueue", self.kind()))
    }

    /// Runs `step` and stores its result, so that a retry of the task does not run it again but gets the
    /// stored result.
    ///
    /// *Errors*: those of `step`; `Fenced` if another worker owns the task now. *Consistency*: if the worker
    /// dies after `step` and before its result is stored, it runs again. *Cost*: one round trip, shared with
    /// others.
    pub async fn once<E: From<Error>>(
        &self,
        name: &str,
        step: impl Future<Output = Result<Bytes, E>>,
    ) -> Result<Bytes, E> {
        if let Some(result) = self.recall(name) {
            return Ok(result);
        }
        let result = step.await?;
        self.remember(name, result.clone()).await?;
        Ok(result)
    }

    /// The result that this run or an earlier one has [stored](Job::remember) under this name.
    #[must_use]
    pub fn recall(&self, name: &str) -> Option<Bytes> {
        let stored =
            self.node.job(self.fence.slot, &self.id).and_then(|mut record| record.steps.remove(name));
        // The worker has no copy of a slot that it has lost, or reads again.
        stored.or_else(|| self.record.steps.get(name).cloned()).map(Bytes::from)
    }

    /// Stores the result of a finished part of the task until the task is done: see [`Job::once`].
    ///
    /// *Errors*: `Fenced` if another worker owns the task now; `Invalid` above `max_value`. *Cost*: one round
    /// trip, shared with others.
    pub async fn remember(&self, name: &str, result: impl Into<Bytes>) -> Result<()> {
        let (step, kept) = (name.to_owned(), result.into().to_vec());
        check_name("the name", name).map_err(|error| error.at("job.remember", self.kind()))?;
        self.check_size("job.remember", "the result", &kept)?;
        let written = self.write(move |store, fence, run, _| {
            Ok(((), store.step(fence, run, &step, kept.clone())?, Vec::new()))
        });
        written.await.map_err(|error| error.at("job.remember", self.kind()))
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
    /// assert_eq!(stock.get("pen").as_deref(), Some(&b"-1"[..]));
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn done_with(&self, step: impl Into<StepBuilder>, result: impl Into<Bytes>) -> Result<()> {
        let result = result.into().to_vec();
        self.check_size("job.done_with", "the result", &result)?;
        let outcome = Outcome::Done(result);
        let done = self.write_with(Some(step.into()), move |store, fence, run, now| {
            if store.has_ended(fence.slot, run) {
                return Err(Refused::Conflict);
            }
            Ok(((), store.finish(now, fence, run, (outcome.clone(), 0))?, Vec::new()))
        });
        done.await.map_err(|error| error.at("job.done_with", self.kind()))
    }

    /// Refuses a value that is too large to be stored with the task.
    pub(super) fn check_size(&self, operation: &'static str, what: &str, value: &[u8]) -> Result<()> {
        self.node.pool.check_size(what, value).map_err(|error| error.at(operation, self.kind()))
    }

    /// Writes something for the task, at the engine's time. What is begun is ended also if the handler does not wait for it.
    pub(super) async fn write<T: Default + Send + 'static>(
        &self,
        write: impl Fn(&mut Store, Fence, (&str, u64), u64) -> Stepped<T> + Send + Sync + 'static,
    ) -> Result<T> {
        self.write_with(None, write).await
    }

    /// As [`Job::write`], together with a step. Then `write` has to refuse with `Conflict` what counts already.
    pub(super) async fn write_with<T: Default + Send + 'static>(
        &self,
        step: Option<StepBuilder>,
        write: impl Fn(&mut Store, Fence, (&str, u64), u64) -> Stepped<T> + Send + Sync + 'static,
    ) -> Result<T> {
        let Self { node, fence, id, start, .. } = self.clone();
        let companion = step.map(|step| node.companion(step)).transpose()?;
        let (done, written) = oneshot::channel();
        let task = node.clone();
        node.tasks.spawn(async move {
            let written = async {
                let run = (&*id, start);
                task.begun(fence, &id, start).await?;
                task.own_with(fence, companion.as_ref(), |store, now| write(store, fence, run, now)).await
            };
            let written = written.await.map_err(|refused| error(&refused));
            // Of a refusal the step knows more than the pool.
            let known = companion.filter(|companion| written.is_ok() || companion.is_refused());
            let shown = match known {
                Some(companion) => companion.shown().await,
                None => Ok(()),
            };
            drop(done.send(shown.and(written)));
        });
        written.await.unwrap_or_else(|_| Err(error(&Refused::Fenced)))
    }
}
