//! What users can see of a task.

use std::collections::BTreeSet;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::map::value::Deadline;
use ponos_pool_model::pool::NEVER;
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::records::{self, Head, State};
use ponos_pool_model::pool::task::Options;

use crate::pool::Pool;
use crate::pool::produce::batch::member_id;
use crate::pool::shared::Shared;
use crate::pool::shared::failures::{error_keys, reason};
use crate::pool::shared::states::TaskState;
use crate::pool::shared::task::{Task, gone};

/// How many predecessors are searched for a dead one.
const SEARCHED: usize = 100;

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

/// When a task was last started. A fence is a time, unless it comes from format 2.
pub(super) fn started(head: &Head) -> Option<Deadline> {
    Deadline::new(head.fence / 1_000).filter(|_| head.starts > 0 && head.fence >= head.order)
}

impl Shared {
    /// Names a predecessor that was given up, direct or not, which keeps a task waiting.
    #[boxed]
    async fn dead_predecessor(&self, task: &records::Task) -> Result<Option<String>> {
        let (mut blocked, mut seen) = (vec![task.id.clone()], BTreeSet::new());
        while let Some(id) = blocked.pop().filter(|_| seen.len() < SEARCHED) {
            let body = self.get(&[keys::body(&*id)]).await?.pop().flatten().unwrap_or_default();
            let Options { mut after, batch, .. } = Options::of_body(&body).unwrap_or_default().0;
            // Another last task of a batch starts in spite of a dead letter.
            if id == task.id && !task.spec.ends_batch() {
                after.extend((0..batch).filter_map(|number| member_id(&id, number)));
            }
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

    /// See [`TaskInfo::cancelling`].
    pub(crate) async fn is_cancelling(&self, task: &records::Task) -> Result<bool> {
        if !task.head.has_parts {
            return Ok(task.head.cancelled);
        }
        Ok(self.infos(std::slice::from_ref(task)).await?.iter().any(|info| info.cancelling))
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
            let [own_error, step_failure] = [next(), next()];
            let has_diverged = Self::divergence(task, step_failure.clone()).is_some();
            let mut errors = [own_error, step_failure].into_iter();
            let error = self.current_error(task, || errors.next().flatten());
            let progress = next();
            let is_compensating = next().is_some() && !head.state.has_ended();
            let is_blocked = head.state == State::Blocked && !spec.ends_batch();
            let reason =
                if is_blocked { self.dead_predecessor(task).await? } else { reason(task, error.as_deref()) };
            let state = if has_diverged { TaskState::Diverged } else { TaskState::of(head.state) };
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
            if let Some(parted) = self.parts() {
                return parted.tasks(state, most).await;
            }
            let _pass = self.shared.enter()?;
            self.shared.catch_up().await?;
            self.with_infos(self.shared.first_tasks(state, most).await?).await
        };
        found.await.map_err(|error: Error| error.at("pool.tasks", self.name()))
    }
}
