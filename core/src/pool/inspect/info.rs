//! What users can see of tasks: their states, and why they have ended or wait.

use std::collections::BTreeSet;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result, excerpt};
use ponos_model::map::value::Deadline;
use ponos_pool_model::pool::NEVER;
use ponos_pool_model::pool::checkpoint::StepFailure;
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::records::{self, Cause, Head, State};
use ponos_pool_model::pool::task::{Options, is_shadow};
use ponos_pool_model::pool::wire::Wire;

use crate::pool::Pool;
use crate::pool::control::repair::Repair;
use crate::pool::produce::task::{Task, gone};
use crate::pool::shared::Shared;

/// How many predecessors are searched for a dead one.
const SEARCHED: usize = 100;

/// How many errors one call reads.
const ERRORS: usize = 125;

/// The state of a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TaskState {
    /// It waits for a worker, or for other tasks of its key.
    Queued,
    /// Its delay has not ended, or its handler has postponed it.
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
    /// Its handler sleeps, or waits for a signal or a child task. It holds no worker.
    Waiting,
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
            Self::Waiting => "waiting",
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
    /// Why it was given up, or cannot start because of a dead predecessor; otherwise the error of its last failure, or of its failing step.
    pub error: Option<String>,
    /// The progress that its handler has reported last.
    pub progress: Bytes,
    /// Its priority.
    pub priority: u8,
    /// The worker that runs it, or has done it.
    pub worker: Option<u64>,
    /// When it was enqueued, in milliseconds since 1970.
    pub enqueued: Option<Deadline>,
    /// When its delay, its sleep or the pause before its retry ends, while it waits for that.
    pub due: Option<Deadline>,
    /// When it was last started.
    pub started: Option<Deadline>,
    /// When it has ended, or was parked.
    pub ended: Option<Deadline>,
    /// About how many bytes its payload has, or had.
    pub size: usize,
    /// Whether it was cancelled, and its handler has not returned yet.
    pub cancelling: bool,
    /// The id of the task that has started it as a child, or for whose death it was added.
    pub parent: Option<String>,
}

impl TaskState {
    /// The stored states that it stands for.
    pub(crate) const fn stored(self) -> &'static [State] {
        match self {
            Self::Queued => &[State::Ready, State::Held, State::InLine, State::Blocked],
            Self::Delayed => &[State::Delayed],
            Self::Running => &[State::Running, State::Open],
            Self::Retrying => &[State::Retrying],
            Self::Parked => &[State::Parked],
            Self::Done => &[State::Done],
            Self::Dead => &[State::Dead],
            Self::Cancelled => &[State::Cancelled],
            Self::Waiting => &[State::Waiting],
        }
    }

    pub(crate) fn of(state: State) -> Self {
        let others = [
            Self::Delayed,
            Self::Running,
            Self::Retrying,
            Self::Parked,
            Self::Done,
            Self::Dead,
            Self::Cancelled,
            Self::Waiting,
        ];
        others.into_iter().find(|each| each.stored().contains(&state)).unwrap_or(Self::Queued)
    }

    const fn waits(self) -> bool {
        matches!(self, Self::Queued | Self::Delayed | Self::Retrying | Self::Waiting)
    }
}

/// Why a task was given up or cancelled, if that was not by its handler's failure or a user. `error` is that of its last failure.
pub(crate) fn reason(task: &records::Task, error: Option<&str>) -> Option<String> {
    let reason = match task.head.cause {
        Cause::Failed => return None,
        Cause::Crashed => format!("{} workers died under it", task.head.crashes),
        Cause::Expired => "its time was over".to_owned(),
        Cause::Predecessor => {
            "a task that it waited for was cancelled, or dropped as a dead letter".to_owned()
        }
    };
    Some(error.map_or_else(|| reason.clone(), |error| format!("{reason}; its last failure was: {error}")))
}

/// Says why a task has ended without a result, or is parked. `error` is that of its last failure.
pub(super) fn explain(task: &records::Task, error: Option<String>) -> String {
    let (reason, said, failures) =
        (reason(task, error.as_deref()), error.unwrap_or_default(), task.head.failures);
    let ending = if task.head.state == State::Parked { "is parked" } else { "was given up" };
    match (task.head.state, reason) {
        (State::Cancelled, None) => "the task was cancelled".to_owned(),
        (State::Cancelled, Some(why)) => format!("the task was cancelled: {why}"),
        (_, Some(why)) => format!("the task {ending}: {why}"),
        (_, None) if failures == 1 => format!("the task {ending}: it failed with: {said}"),
        (_, None) => format!("the task {ending}: it failed {failures} times, the last time with: {said}"),
    }
}

/// When a task was last started. A fence is a time, unless it comes from format 2.
pub(super) fn started(head: &Head) -> Option<Deadline> {
    Deadline::new(head.fence / 1_000).filter(|_| head.starts > 0 && head.fence >= head.order)
}

fn error_keys(task: &records::Task) -> [keys::Key; 2] {
    [part::ERROR, part::STEP_FAILURE].map(|name| keys::parts(task).then(name))
}

impl Shared {
    /// The error of a task's last failure.
    pub(crate) async fn last_error(&self, task: &records::Task) -> Result<Option<String>> {
        let error = self.get(&[keys::parts(task).then(part::ERROR)]).await?.pop().flatten();
        Ok(error.map(|error| String::from_utf8_lossy(&error).into_owned()))
    }

    /// The error that matters now. `next` gives the values of its [`error_keys`].
    fn current_error(&self, task: &records::Task, mut next: impl FnMut() -> Option<Bytes>) -> Option<String> {
        let own = next();
        let of_step = next().and_then(|stored| self.step_failure(task, stored));
        let error = of_step.map(|failure| failure.error).or(own)?;
        Some(String::from_utf8_lossy(&error).into_owned())
    }

    /// Decodes the failure of a step, unless it is old or the task has failed itself.
    pub(super) fn step_failure(&self, task: &records::Task, stored: Bytes) -> Option<StepFailure> {
        let goes_on =
            !task.head.state.has_ended() && !matches!(task.head.state, State::Retrying | State::Parked);
        StepFailure::decode(stored).filter(|failure| goes_on && failure.is_current(self.engine.now()))
    }

    /// The errors of several tasks, with the reasons for which they were given up. It is empty for a task that has neither.
    pub(crate) async fn errors(&self, tasks: &[records::Task]) -> Result<Vec<String>> {
        let mut errors = Vec::with_capacity(tasks.len());
        for tasks in tasks.chunks(ERRORS) {
            let keys: Vec<_> = tasks.iter().flat_map(error_keys).collect();
            let mut parts = self.get(&keys).await?.into_iter();
            for task in tasks {
                let error = self.current_error(task, || parts.next().flatten());
                errors.push(reason(task, error.as_deref()).or(error).unwrap_or_default());
            }
        }
        Ok(errors)
    }

    pub(crate) async fn explain(&self, task: &records::Task) -> Result<String> {
        Ok(explain(task, self.last_error(task).await?.as_deref().map(excerpt)))
    }

    /// Names a predecessor that was given up, direct or not, which keeps a task waiting.
    #[boxed]
    async fn dead_predecessor(&self, task: &records::Task) -> Result<Option<String>> {
        let (mut blocked, mut seen) = (vec![task.id.clone()], BTreeSet::new());
        while let Some(id) = blocked.pop().filter(|_| seen.len() < SEARCHED) {
            let body = self.get(&[keys::body(&*id)]).await?.pop().flatten().unwrap_or_default();
            let mut after = Options::of_body(&body).unwrap_or_default().0.after;
            after.retain(|id| seen.insert(id.clone()));
            for before in self.tasks(&after).await? {
                match before.head.state {
                    State::Blocked => blocked.push(before.id),
                    state @ (State::Dead | State::Parked) => {
                        let (id, state) = (before.id, TaskState::of(state).as_str());
                        return Ok(Some(format!(
                            "it waits for the task {id:?}, which is {state}: resume that, or cancel this"
                        )));
                    }
                    _ => {}
                }
            }
        }
        Ok(None)
    }

    #[boxed]
    pub(crate) async fn infos(&self, tasks: &[records::Task]) -> Result<Vec<TaskInfo>> {
        let keys = |task: &records::Task| {
            error_keys(task)
                .into_iter()
                .chain([keys::parts(task).then(part::PROGRESS), keys::cancel_signal(task)])
        };
        let keys: Vec<_> = tasks.iter().filter(|task| task.head.has_parts).flat_map(keys).collect();
        let (mut parts, mut infos) = (self.get(&keys).await?.into_iter(), Vec::new());
        let any_waits = tasks.iter().any(|task| TaskState::of(task.head.state).waits());
        let workers = if any_waits { self.living_workers().await? } else { Vec::new() };
        let tasks = self.with_groups(tasks).await?;
        for task @ records::Task { head, spec, .. } in &tasks {
            let mut next = || if head.has_parts { parts.next().flatten() } else { None };
            let error = self.current_error(task, &mut next);
            let progress = next();
            let is_compensating = next().is_some() && !head.state.has_ended();
            let is_blocked = head.state == State::Blocked && !spec.ends_batch();
            let reason =
                if is_blocked { self.dead_predecessor(task).await? } else { reason(task, error.as_deref()) };
            let state = TaskState::of(head.state);
            infos.push(TaskInfo {
                kind: spec.kind.to_string(),
                version: spec.version,
                key: spec.given_key().map(Into::into),
                tenant: spec.tenant.to_string(),
                state,
                unserved: state.waits()
                    && !workers.iter().any(|worker| !worker.draining && worker.member.serves(task)),
                starts: head.starts.into(),
                failures: head.failures,
                crashes: head.crashes,
                error: reason.or(error),
                progress: progress.unwrap_or_default(),
                priority: spec.priority,
                worker: (matches!(head.state, State::Running | State::Done) && head.worker != 0)
                    .then_some(self.role.public_id(head.worker)),
                enqueued: Deadline::new(head.order / 1_000),
                due: Deadline::new(head.at).filter(|_| head.state.is_timed() && head.at < NEVER),
                started: started(head),
                ended: Deadline::new(head.at / 1_000)
                    .filter(|_| head.state.has_ended() || head.state == State::Parked),
                size: head.size as usize,
                cancelling: is_compensating || (head.cancelled && head.state.runs()),
                parent: task.origin().map(|origin| origin.id.into()),
            });
        }
        Ok(infos)
    }

    /// The first tasks in a state.
    async fn first_tasks(&self, state: TaskState, most: usize) -> Result<Vec<records::Task>> {
        let mut found = Vec::new();
        for state in state.stored() {
            let visit = self.each_task_up_to(*state, most - found.len(), |task| {
                found.extend((!is_shadow(&task.id)).then_some(task));
                found.len() < most
            });
            visit.await?;
        }
        if (1..most).contains(&found.len()) {
            self.check_reached(1).await?;
        }
        Ok(found)
    }
}

impl Task {
    /// Returns the current state of the task.
    ///
    /// *Errors*: `NotFound` if it ended long ago; `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip;
    /// up to four if it waits, has failed or has reported progress.
    #[boxed]
    pub async fn info(&self) -> Result<TaskInfo> {
        let info = async {
            let _pass = self.enter().await?;
            let task = self.shared.or_gone(self.shared.task(&self.id).await?).await?;
            self.shared.infos(&[task]).await?.pop().ok_or_else(gone)
        };
        info.await.map_err(self.at("task.info"))
    }
}

impl Pool {
    pub(super) async fn with_infos(&self, tasks: Vec<records::Task>) -> Result<Vec<(Task, TaskInfo)>> {
        let infos = self.shared.infos(&tasks).await?;
        Ok(tasks.into_iter().map(|task| self.handle(task.id)).zip(infos).collect())
    }

    /// Returns tasks in a state, at most `most`: for example those that were [given up](TaskState::Dead). Those that
    /// have ended come oldest first, and those that wait for a time in the order of their times.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Consistency*: each as it was at some moment of the
    /// search. *Cost*: a few round trips for some hundreds, however many other tasks there are.
    #[boxed]
    pub async fn tasks(&self, state: TaskState, most: usize) -> Result<Vec<(Task, TaskInfo)>> {
        let found = async {
            if let Some(whole) = self.parts() {
                return whole.tasks(state, most).await;
            }
            let _pass = self.shared.enter()?;
            self.with_infos(self.shared.first_tasks(state, most).await?).await
        };
        found.await.map_err(|error: Error| error.at("pool.tasks", self.name()))
    }

    /// [Resumes](Task::resume) the tasks that are dead, parked or retrying, at most `most`, and returns how many.
    ///
    /// *Errors*: `Invalid` for another state; `Closed`, `Timeout`, `Unavailable`. *Consistency*: not atomic; a task
    /// is skipped if it has changed meanwhile, or if its unique name is taken. *Cost*: that of [`Pool::tasks`], and one
    /// round trip for each.
    #[boxed]
    pub async fn resume_all(&self, state: TaskState, most: usize) -> Result<usize> {
        let resumed = async {
            if let Some(whole) = self.parts() {
                return whole.resume_all(state, most).await;
            }
            if !matches!(state, TaskState::Dead | TaskState::Parked | TaskState::Retrying) {
                let state = state.as_str();
                return Err(Error::invalid(format!("state={state} must be dead, parked or retrying")));
            }
            let _pass = self.shared.enter()?;
            Repair::new(&self.shared).resume_many(self.shared.first_tasks(state, most).await?).await
        };
        resumed.await.map_err(|error| error.at("pool.resume_all", self.name()))
    }
}
