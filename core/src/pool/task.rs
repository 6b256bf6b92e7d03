//! A task, for the programs that wait for it.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

use super::Pool;
use super::options::TaskOptions;
use super::patience::Patience;
use super::shared::{Shared, after};
use crate::error::{Error, ErrorKind, Result};
use crate::model::pool::backlog::Change;
use crate::model::pool::groups::MOST;
use crate::model::pool::job::{Cause, Kind, Outcome, Record, State};
use crate::model::pool::store::{Store, job_cell, record};
use crate::model::pool::{JobId, Refused, SlotId};
use crate::time;

/// How long it waits for a handler that has not returned yet, before it looks again.
const EARLY: Duration = Duration::from_millis(10);

/// A task of a pool.
#[derive(Clone, Debug)]
pub struct Task {
    pub(super) shared: Arc<Shared>,
    pub(super) slot: SlotId,
    pub(super) id: JobId,
}

/// The state of a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TaskState {
    /// It waits for a worker, or for other tasks of its key.
    Queued,
    /// Its delay has not ended.
    Delayed,
    /// A worker runs it.
    Running,
    /// It failed and waits for a retry.
    Retrying,
    /// Its retries are used up, and tasks of its key wait until somebody resumes or cancels it.
    Parked,
    /// It has succeeded.
    Done,
    /// It was given up.
    Dead,
    /// It was cancelled.
    Cancelled,
}

impl TaskState {
    /// Its name, the same in every language.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Queued => "queued",
            Self::Delayed => "delayed",
            Self::Running => "running",
            Self::Retrying => "retrying",
            Self::Parked => "parked",
            Self::Done => "done",
            Self::Dead => "dead",
            Self::Cancelled => "cancelled",
        }
    }
}

/// Information about a task.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TaskInfo {
    /// Its kind.
    pub kind: String,
    /// The version of its payload.
    pub version: u32,
    /// Its key, if it has one.
    pub key: Option<String>,
    /// Its tenant; empty if it has none.
    pub tenant: String,
    /// Its state.
    pub state: TaskState,
    /// Whether it waits, and no worker of its group has a handler for its kind and version.
    pub unserved: bool,
    /// How often it was started.
    pub starts: u64,
    /// How often it has failed, since it was resumed last.
    pub failures: u32,
    /// How often its worker died while it was running; for a resident, since it handled messages last.
    pub crashes: u32,
    /// The error of its last failure.
    pub error: Option<String>,
    /// The progress that its handler has reported last.
    pub progress: Bytes,
}

impl TaskInfo {
    fn new(record: &Record) -> Self {
        let state = match record.state {
            State::Blocked | State::Queued => TaskState::Queued,
            State::Delayed(_) => TaskState::Delayed,
            State::Running(..) | State::Awaiting(..) => TaskState::Running,
            State::Retrying(_) => TaskState::Retrying,
            State::Parked => TaskState::Parked,
            State::Done(_) => TaskState::Done,
            State::Dead(..) => TaskState::Dead,
            State::Cancelled(_) => TaskState::Cancelled,
        };
        Self {
            kind: record.spec.kind.name.to_string(),
            version: record.spec.kind.version,
            key: record.spec.key.clone(),
            tenant: record.spec.tenant.to_string(),
            state,
            unserved: false,
            starts: record.starts,
            failures: record.failures,
            crashes: record.crashes,
            error: record.history.last().map(|failure| failure.error.clone()),
            progress: record.progress.clone().into(),
        }
    }

    const fn waits(&self) -> bool {
        matches!(self.state, TaskState::Queued | TaskState::Delayed | TaskState::Retrying)
    }

    /// Looks whether a worker can run it in this slot.
    fn check_workers(&mut self, board: &Store, slot: SlotId) {
        let kind = Kind { name: self.kind.as_str().into(), version: self.version };
        self.unserved = self.waits() && board.able(slot, &kind).is_none();
    }
}

fn gone() -> Error {
    Error::not_found(
        "there is no such task, or it has ended and is not kept any more: see keep_done of the workers",
    )
}

/// How a task has ended, if it has.
fn end(record: Option<Record>) -> Option<Result<Bytes>> {
    let Some(record) = record else { return Some(Err(gone())) };
    let said = record.history.last().map(|failure| failure.error.as_str()).unwrap_or_default();
    match record.state {
        State::Done(_) => Some(Ok(record.result.into())),
        State::Cancelled(_) => Some(Err(Error::conflict("the task was cancelled"))),
        State::Dead(_, cause) => {
            let why = match cause {
                Cause::Failed if record.failures == 1 => format!("it failed with: {said}"),
                Cause::Failed => format!("it failed {} times, the last time with: {said}", record.failures),
                Cause::Crashed => format!("{} workers died under it", record.crashes),
                Cause::Deadline => "its time was over".to_owned(),
            };
            Some(Err(Error::new(ErrorKind::Conflict, format!("the task was given up: {why}"))))
        }
        _ => None,
    }
}

impl Pool {
    /// Returns a task by its id, as [`Task::id`] returns it, in any process.
    ///
    /// *Errors*: `Invalid` for a bad id. *Cost*: none; it does not check whether the task exists.
    pub fn task(&self, id: &str) -> Result<Task> {
        let parts = id.split_once('.').and_then(|(slot, id)| Some((slot.parse().ok()?, id.into())));
        let slots = self.shared.options.slots * MOST as SlotId; // a group may be newer than what is known here
        let (slot, id) = parts.filter(|(slot, _)| *slot < slots).ok_or_else(|| {
            Error::invalid(format!(
                "{id:?} is no id of a task of this pool: use the one that `enqueue` has returned"
            ))
            .at("pool.task", self.name())
        })?;
        Ok(Task { shared: self.shared.clone(), slot, id })
    }
}

impl Pool {
    /// Ends a task whose handler has returned [`Done::Later`](super::Done::Later), with a result or an error.
    /// Any process can do this, once. If the handler has not returned yet, this waits for it.
    ///
    /// *Errors*: `Conflict` if the task does not wait for this (any more); `Invalid` for a bad token;
    /// `NotFound`, `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    pub async fn complete(&self, token: &str, end: Result<Bytes, String>) -> Result<()> {
        let completed = async {
            let _pass = self.shared.enter()?;
            let wrong = || Error::invalid(format!("{token:?} is no token of a task of this pool"));
            let (slot, rest) = token.split_once('.').ok_or_else(wrong)?;
            let (start, id) = rest.split_once('.').ok_or_else(wrong)?;
            let start: u64 = start.parse().map_err(|_| wrong())?;
            let Task { slot, id, .. } = self.task(&format!("{slot}.{id}")).map_err(|_| wrong())?;
            let outcome = match end {
                Ok(result) => {
                    self.shared.check_size("the result", &result)?;
                    Outcome::Done(result.to_vec())
                }
                Err(error) => Outcome::Failed { error, pause: None, for_good: false },
            };
            let (end, chance) = (time::now() + self.shared.timeout, time::random_u64());
            loop {
                let now = self.shared.engine.now();
                let complete =
                    |store: &mut Store| store.complete(now, 0, (&id, start), (outcome.clone(), chance));
                let completed = self.shared.change(slot, job_cell(&id), complete).await;
                let is_early = completed.as_ref().is_err_and(|error| error.kind() == ErrorKind::Conflict)
                    && self.shared.job(slot, &id).await?.is_some_and(|record| record.may_be_completed(start));
                if !is_early || time::now() + EARLY > end {
                    return completed;
                }
                time::sleep(time::jitter(EARLY)).await;
            }
        };
        completed.await.map_err(|error: Error| error.at("pool.complete", self.name()))
    }

    /// Returns tasks in a state, at most `most`: for example those that were [given up](TaskState::Dead).
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Consistency*: each as it was at some moment of the
    /// search. *Cost*: it reads the tasks of the pool, some hundreds at a time, until it has found enough.
    pub async fn tasks(&self, state: TaskState, most: usize) -> Result<Vec<(Task, TaskInfo)>> {
        let pick =
            |task, record| Some((task, TaskInfo::new(&record))).filter(|(_, info)| info.state == state);
        let found = async {
            let mut found = self.search(most, pick).await?;
            let board = self.shared.board().await?;
            found.iter_mut().for_each(|(task, info)| info.check_workers(&board, task.slot));
            Ok(found)
        };
        found.await.map_err(|error: Error| error.at("pool.tasks", self.name()))
    }

    /// [Resumes](Task::resume) the tasks that are dead, parked or retrying, at most `most`, and returns how many.
    ///
    /// *Errors*: `Invalid` for another state; `Closed`, `Timeout`, `Unavailable`. *Consistency*: not atomic; a task
    /// is skipped if it has changed meanwhile, or if its unique name is taken. *Cost*: that of [`Pool::tasks`], and two
    /// round trips for each.
    pub async fn resume_all(&self, state: TaskState, most: usize) -> Result<usize> {
        let resumed = async {
            if !matches!(state, TaskState::Dead | TaskState::Parked | TaskState::Retrying) {
                let state = state.as_str();
                return Err(Error::invalid(format!("state={state} must be dead, parked or retrying")));
            }
            let pick = |task, record: Record| {
                (TaskInfo::new(&record).state == state).then_some(((record.asked, record.seq), task))
            };
            let (mut found, mut resumed) = (self.search(most, pick).await?, 0);
            found.sort_by_key(|(age, _)| *age); // tasks of one key start in their order
            for (_, task) in found {
                match task.resume(None).await {
                    Ok(()) => resumed += 1,
                    Err(error) if matches!(error.kind(), ErrorKind::Conflict | ErrorKind::NotFound) => {}
                    Err(error) => return Err(after(resumed, error)),
                }
            }
            Ok(resumed)
        };
        resumed.await.map_err(|error| error.at("pool.resume_all", self.name()))
    }

    /// Reads the tasks of the pool until `pick` has picked enough.
    pub(super) async fn search<T>(
        &self,
        most: usize,
        pick: impl Fn(Task, Record) -> Option<T>,
    ) -> Result<Vec<T>> {
        let task = |slot, name: &str, cell: &[u8]| {
            let id = name.strip_prefix('j')?.into();
            let record = record(cell).or_else(|| self.left_out(slot, name))?;
            pick(Task { shared: self.shared.clone(), slot, id }, record)
        };
        self.scan(most, task).await
    }

    /// Leaves an unreadable cell out of a listing, with a warning.
    pub(super) fn left_out<T>(&self, slot: SlotId, cell: &str) -> Option<T> {
        super::unreadable::warn(self.name(), slot, cell);
        None
    }

    /// Reads the cells of all slots, each once, until `pick` has picked enough.
    pub(super) async fn scan<T>(
        &self,
        most: usize,
        pick: impl Fn(SlotId, &str, &[u8]) -> Option<T>,
    ) -> Result<Vec<T>> {
        let _pass = self.shared.enter()?;
        self.shared.look().await?;
        let slots: Vec<SlotId> = self.shared.groups().all_slots().collect();
        let ((_, news), mut found) = (self.shared.link.news(slots.clone()).await?, Vec::new());
        for (slot, _) in slots.into_iter().zip(news).filter(|(_, news)| *news > 0) {
            // An engine may give a cell again if its slot shrinks meanwhile.
            let (mut cursor, mut seen) = (0, HashSet::new());
            while found.len() < most {
                let page = self.shared.link.scan(slot, cursor).await?;
                for (name, cell) in page.cells {
                    found.extend(pick(slot, &name, &cell).filter(|_| seen.insert(name)));
                }
                cursor = page.cursor;
                if cursor == 0 {
                    break;
                }
            }
        }
        found.truncate(most);
        Ok(found)
    }
}

impl Task {
    /// Its id, which is valid in all processes: see [`Pool::task`].
    #[must_use]
    pub fn id(&self) -> String {
        format!("{}.{}", self.slot, self.id)
    }

    fn at(&self, operation: &'static str) -> impl FnOnce(Error) -> Error + '_ {
        move |error| error.at(operation, &self.shared.id.name)
    }

    /// Returns the current state of the task.
    ///
    /// *Errors*: `NotFound` if it ended long ago; `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip;
    /// two if it waits.
    pub async fn info(&self) -> Result<TaskInfo> {
        let info = async {
            let mut info = TaskInfo::new(&self.record().await?);
            if info.waits() {
                info.check_workers(&self.shared.board().await?, self.slot);
            }
            Ok(info)
        };
        info.await.map_err(self.at("task.info"))
    }

    /// Waits until its handler has [reported](super::Job::progress) a progress other than `seen`, and returns it; `None` if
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
    pub async fn next_progress(&self, seen: &[u8]) -> Result<Option<Bytes>> {
        let next = |record: Option<Record>| match record {
            None => Some(Err(gone())),
            Some(Record { progress, .. }) if !progress.is_empty() && progress != seen => {
                Some(Ok(Some(progress.into())))
            }
            Some(record) => record.state.ended().map(|_| Ok(None)),
        };
        self.wait(next).await.map_err(self.at("task.next_progress"))
    }

    /// Waits until `ready` has an answer.
    async fn wait<T>(&self, ready: impl Fn(Option<Record>) -> Option<Result<T>>) -> Result<T> {
        drop(self.shared.enter()?); // who waits does not keep the pool from closing
        self.shared.wait(self.slot, &self.id, ready).await?
    }

    /// Returns its payload, for example to export or correct a task that was given up.
    ///
    /// *Errors*: as [`Task::info`]; `NotFound` also if it is done: then only its result is kept. *Cost*: one round trip.
    pub async fn payload(&self) -> Result<Bytes> {
        let payload = self.record().await.and_then(|record| match record.state {
            State::Done(_) => Err(Error::not_found("the task is done, and only its result is kept")),
            _ => Ok(record.spec.payload.into()),
        });
        payload.map_err(self.at("task.payload"))
    }

    /// Waits until a worker has started it, at most for this time.
    ///
    /// *Errors*: `Timeout` if it still waits, and it may start later; `Conflict` if it has ended without a start; those
    /// of [`Task::info`]. *Cost*: it polls, at first after 2 ms and at last four times a second.
    pub async fn started(&self, within: Duration) -> Result<()> {
        let started = async {
            let mut patience = Patience::new(within);
            loop {
                let record = self.record().await?;
                if record.starts > 0 {
                    return Ok(());
                }
                if let Some(ended) = end(Some(record)) {
                    return ended.map(drop);
                }
                if !patience.pause().await {
                    return Err(Error::timeout("the task is stored, but no worker has started it yet"));
                }
            }
        };
        started.await.map_err(self.at("task.started"))
    }

    async fn record(&self) -> Result<Record> {
        let _pass = self.shared.enter()?;
        let record = self.shared.job(self.slot, &self.id).await?;
        record.ok_or_else(gone)
    }

    /// Waits until the task has ended, and returns the result of its handler.
    ///
    /// *Errors*: `Conflict` if it was given up or cancelled, with the reason; `NotFound` if it ended long
    /// ago; `Closed`, `Timeout`, `Unavailable`. Cancel safe: you can call it again. *Cost*: a round trip, another
    /// when it has ended, and some while it runs, in case a message was lost: about 60 in the first hour.
    pub async fn result(&self) -> Result<Bytes> {
        self.wait(end).await.map_err(self.at("task.result"))
    }

    /// Cancels the task. If it waits, it does not start. If it runs, its handler is
    /// [notified](super::Job::cancelled), and it is not retried. A task whose stored record is unreadable is deleted.
    ///
    /// *Errors*: `NotFound` if it ended long ago; `Closed`, `Timeout`, `Unavailable`. *Consistency*:
    /// idempotent. *Cost*: two round trips.
    pub async fn cancel(&self) -> Result<()> {
        let now = self.shared.engine.now();
        let cancel = || self.change("task.cancel", |store| store.cancel(now, 0, &self.id));
        self.shared.deleting_unreadable(cancel).await.map_err(self.at("task.cancel"))
    }

    /// Starts a task again that was given up or parked, with all its retries, and with another payload if
    /// there is one.
    ///
    /// *Errors*: `Conflict` if it was not given up; `NotFound`, `Closed`, `Timeout`, `Unavailable`. *Cost*:
    /// two round trips.
    pub async fn resume(&self, payload: Option<Bytes>) -> Result<()> {
        let now = self.shared.engine.now();
        payload
            .iter()
            .try_for_each(|payload| self.shared.check_size("the payload", payload))
            .map_err(self.at("task.resume"))?;
        let payload = payload.map(|payload| payload.to_vec());
        self.change("task.resume", |store| store.resume(now, 0, &self.id, payload.clone())).await
    }

    async fn change(
        &self,
        operation: &'static str,
        step: impl Fn(&mut Store) -> Result<Vec<Change>, Refused>,
    ) -> Result<()> {
        let change = async {
            let _pass = self.shared.enter()?;
            self.shared.change(self.slot, job_cell(&self.id), step).await
        };
        change.await.map_err(self.at(operation))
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
