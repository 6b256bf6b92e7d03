//! Waiting for a task: its start, progress and result. Also the end of one that its handler has left open.

use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_engine::pool::Topic;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_pool_model::pool::TaskId;
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::records::{self, State};
use ponos_pool_model::pool::task::Outcome;

use crate::handle::Handle;
use crate::pool::Pool;
use crate::pool::options::TaskOptions;
use crate::pool::shared::Shared;
use crate::pool::shared::patience::Patience;
use crate::pool::shared::task::Task;

/// How long a caller waits for a notice, at least, before it looks by itself.
const LOOK: Duration = Duration::from_secs(1);

/// How long it waits for a handler that has not returned yet, before it looks again.
const EARLY: Duration = Duration::from_millis(10);

impl Pool {
    /// Ends a task whose handler has returned [`Done::Later`](crate::pool::Done::Later), with a result or an error.
    /// Any process can do this, once. If the handler has not returned yet, this waits for it.
    ///
    /// *Errors*: `Conflict` if the task does not wait for this (any more); `Invalid` for a bad token;
    /// `NotFound`, `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    #[boxed]
    pub async fn complete(&self, token: &str, end: Result<Bytes, String>) -> Result<()> {
        let completed = async {
            let _pass = self.shared.enter()?;
            let wrong = || Error::invalid(format!("{} is no token of a task of this pool", quoted(token)));
            let (prefix, rest) = token.split_once('.').ok_or_else(wrong)?;
            let (start, name) = rest.split_once('.').ok_or_else(wrong)?;
            let start = start.parse().map_err(|_| wrong())?;
            let task = self.task(&format!("{prefix}.{name}")).map_err(|_| wrong())?;
            end.iter().try_for_each(|result| self.shared.check_size("the result", result))?;
            task.complete(start, end.map_or_else(Outcome::Failed, Outcome::Done)).await
        };
        completed.await.map_err(|error: Error| error.at("pool.complete", self.name()))
    }
}

impl Task {
    /// Waits until its handler has [reported](crate::pool::Job::progress) a progress other than `seen`, and returns it; `None` if
    /// the task has ended without one.
    ///
    /// *Errors*: as [`Task::info`]. Cancel safe. *Consistency*: the latest report; earlier ones may be skipped. *Cost*: as
    /// [`Task::result`], and a round trip for each report.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use ponos::pool::{Handlers, Job};
    /// let pool = ponos::Ponos::open("memory://").await?.pool("videos").await?;
    /// let _worker = pool.work(Handlers::new().on("encode", async |job: Job| job.progress("100 %").await)).await?;
    /// let (task, mut seen) = (pool.enqueue("encode", "").await?, ponos::Bytes::new());
    /// while let Some(progress) = task.next_progress(&seen).await? {
    ///     seen = progress;
    /// }
    /// assert_eq!(seen, "100 %");
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[boxed]
    pub async fn next_progress(&self, seen: &[u8]) -> Result<Option<Bytes>> {
        drop(self.enter().await.map_err(self.at("task.next_progress"))?);
        let next = || async {
            let task = self.shared.or_gone(self.shared.task(&self.id).await?).await?;
            let progress = self.shared.get(&[keys::parts(&task).then(part::PROGRESS)]).await?.pop().flatten();
            let progress = progress.filter(|progress| !progress.is_empty() && progress != seen);
            Ok((progress.is_some() || task.head.state.has_ended()).then_some(progress))
        };
        self.shared.wait(&self.id, next).await.map_err(self.at("task.next_progress"))
    }

    /// Returns its payload, for example to export or correct a task that was given up.
    ///
    /// *Errors*: as [`Task::info`]; `NotFound` also if it is done, and its [record](crate::pool::WorkOptions::keep_record_bytes) is not kept.
    /// *Cost*: one round trip; two if it is done.
    pub async fn payload(&self) -> Result<Bytes> {
        let payload = async {
            let _pass = self.enter().await?;
            Ok(self.input().await?.2)
        };
        payload.await.map_err(self.at("task.payload"))
    }

    /// Returns the headers that it was added with, such as the context of its trace.
    ///
    /// *Errors*, *cost*: as [`Task::payload`].
    pub async fn headers(&self) -> Result<Vec<(String, Bytes)>> {
        let headers = async {
            let _pass = self.enter().await?;
            Ok(self.input().await?.1.headers.into_iter().map(|(name, value)| (name, value.into())).collect())
        };
        headers.await.map_err(self.at("task.headers"))
    }

    /// Ends the run that was left open at this start.
    #[boxed]
    async fn complete(&self, start: u32, outcome: Outcome) -> Result<()> {
        let _pass = self.enter().await?;
        let deadline = time::now() + self.shared.timeout;
        loop {
            let (task, body) = self.shared.or_gone(self.shared.task_with_body(&self.id).await?).await?;
            match (task.head.state, task.head.starts == start) {
                (State::Open, true) => return self.shared.complete(&task, &body, outcome).await,
                (State::Running, true) if time::now() + EARLY <= deadline => {
                    time::sleep(time::jitter(EARLY)).await;
                }
                _ => return Err(not_open()),
            }
        }
    }

    /// Waits until a worker has started it, at most for this time.
    ///
    /// *Errors*: `Timeout` if it still waits, and it may start later; `Conflict` if it has ended without a start; those
    /// of [`Task::info`]. *Cost*: it polls, at first after 2 ms and at last four times a second.
    #[boxed]
    pub async fn started(&self, within: Duration) -> Result<()> {
        let started = async {
            let mut patience = Patience::new(within);
            loop {
                drop(self.enter().await?);
                let task = self.shared.or_gone(self.shared.task(&self.id).await?).await?;
                if task.head.starts > 0 {
                    return Ok(());
                }
                if task.head.state.has_ended() {
                    return Err(Error::conflict(self.shared.explain(&task).await?));
                }
                if !patience.pause().await {
                    return Err(Error::timeout("the task is stored, but no worker has started it yet"));
                }
            }
        };
        started.await.map_err(self.at("task.started"))
    }

    /// Waits until the task has ended, and returns the result of its handler; an empty one if that is not
    /// [kept](TaskOptions::keep_result). A handler of the same pool that waits here does not count for the concurrency of its
    /// worker meanwhile. [`Job::call`](crate::pool::Job::call) also frees its memory and its place in the limits.
    ///
    /// *Errors*: `Conflict` if it was given up or cancelled, with the reason; `NotFound` if it ended long
    /// ago; `Closed`, `Timeout`, `Unavailable`. Cancel safe: you can call it again. *Cost*: a round trip, another
    /// when it has ended, and some while it runs, in case a message was lost: about 60 in the first hour.
    #[boxed]
    pub async fn result(&self) -> Result<Bytes> {
        drop(self.enter().await.map_err(self.at("task.result"))?);
        let end = || async {
            let (task, result) = self.shared.or_gone(self.shared.task_with_body(&self.id).await?).await?;
            match task.head.state {
                State::Done => Ok(Some(if task.head.discards { Bytes::new() } else { result })),
                State::Dead | State::Cancelled => Err(Error::conflict(self.shared.explain(&task).await?)),
                _ => Ok(None),
            }
        };
        let result = self.shared.parents.lend_during(&self.id, self.shared.wait(&self.id, end));
        result.await.map_err(self.at("task.result"))
    }

    /// As [`Task::result`], but waits at most for this time.
    ///
    /// *Errors*: `Timeout` if it has not ended by then: it goes on; those of [`Task::result`].
    #[boxed]
    pub async fn result_within(&self, timeout: Duration) -> Result<Bytes> {
        let late =
            || Error::timeout(format!("the task has not ended within {timeout:?}; it is not cancelled"));
        let result = within(timeout, self.result()).await;
        result.unwrap_or_else(|| Err(late()).map_err(self.at("task.result")))
    }
}

/// Returns nothing if a caller's time to wait is over first.
pub(super) async fn within<T>(timeout: Duration, waiting: impl Future<Output = T>) -> Option<T> {
    tokio::select! {
        biased;
        found = waiting => Some(found),
        () = time::sleep(timeout.min(Duration::from_millis(ponos_pool_model::pool::NEVER))) => None,
    }
}

fn not_open() -> Error {
    Error::conflict("the task is not open: it has ended, or nobody completed it in time")
}

impl Handle<Shared> {
    /// Calls `look` now and whenever a task changes, until it finds something. A notice may be lost, so it is also called after an
    /// eighth of the time that the caller has waited.
    pub(super) async fn wait<T, F: Future<Output = Result<Option<T>>>>(
        &self,
        id: &TaskId,
        look: impl Fn() -> F,
    ) -> Result<T> {
        drop(self.enter()?); // who waits does not keep the pool from closing
        let mut waiter = self.waiters.add(id);
        self.read(|| self.link.listen(Topic::Callers)).await?;
        let (began, mut found) = (time::awake(), look().await?);
        loop {
            let (None, Some(changed)) = (&found, &mut waiter.changed) else {
                return found.ok_or_else(|| self.closed());
            };
            let pause = time::jitter(((time::awake() - began) / 8).max(LOOK));
            tokio::select! {
                biased;
                _ = changed.changed() => {}
                () = time::sleep_awake(time::awake() + pause) => {}
            }
            found = match look().await {
                // It goes on waiting while the engine is out of reach.
                Err(error) if error.is_outage() => None,
                found => found?,
            };
        }
    }

    /// Ends a task that is open.
    #[boxed]
    pub(crate) async fn complete(&self, task: &records::Task, body: &Bytes, outcome: Outcome) -> Result<()> {
        let options = task.input(body).unwrap_or_default().0;
        let end = task.end(&options, outcome, self.engine.now(), time::random_u64());
        self.apply(Command::Complete(end)).await.map(drop).map_err(|error| match error.kind() {
            ErrorKind::Fenced => not_open().with_maybe_applied(error.maybe_applied()),
            _ => error,
        })
    }
}

impl TaskOptions {
    /// Makes it depend on `task`: it starts only when that task is done, and is cancelled with it. Call this
    /// again for several tasks.
    #[must_use]
    pub fn after(mut self, task: &Task) -> Self {
        self.after.push(task.id());
        self
    }
}
