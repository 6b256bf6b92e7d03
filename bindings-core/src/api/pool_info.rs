//! The records that describe a task and a schedule of a pool.

use std::time::Duration;

use ponos::model::map::value::Deadline;
use ponos::pool::TaskState;

/// The state of a schedule.
#[cfg_attr(apigen, added_from = "cron")]
pub struct ScheduleInfo {
    /// Its name.
    pub name: String,
    /// The kind of its tasks.
    pub kind: String,
    /// Its tenant; empty if it has none.
    pub tenant: String,
    /// When it adds the next task.
    pub next: Option<Deadline>,
    /// The id of its last task.
    pub last: Option<String>,
    /// How many tasks were skipped.
    pub missed: u64,
    /// Whether it is paused.
    pub paused: bool,
    /// Its cron expression. A schedule of an earlier release has none until it is declared again.
    pub cron: Option<String>,
    /// Its period, if it has one instead.
    pub every: Option<Duration>,
    /// Its time zone; empty for UTC.
    pub zone: String,
    /// The application that has declared it; empty if it has named none.
    pub declared_by: String,
}

/// The state of a task.
#[cfg_attr(apigen, added_from = "priority")]
pub struct TaskInfo {
    /// Its id, the same in all programs.
    pub id: String,
    /// Its kind.
    pub kind: String,
    /// The version of its payload.
    pub version: usize,
    /// Its key, if it has one.
    pub key: Option<String>,
    /// Its tenant; empty if it has none.
    pub tenant: String,
    /// Whether it waits, runs or has ended, and how.
    pub state: TaskState,
    /// Whether it waits, and no worker of its group has a handler for its kind and version.
    pub unserved: bool,
    /// How often it was started.
    pub starts: u64,
    /// How often it has failed.
    pub failures: usize,
    /// How often its worker died while it ran; for a resident, since it handled messages last.
    pub crashes: usize,
    /// Why it is a dead letter, or cannot start because a task before it is dead; otherwise the error of its last failure.
    pub error: Option<String>,
    /// The progress that its handler has reported.
    pub progress: String,
    /// Its priority.
    pub priority: u8,
    /// The id of the worker that runs it, or has done it.
    pub worker: Option<String>,
    /// When it was enqueued.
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

impl TaskInfo {
    pub(super) fn new(task: &ponos::pool::Task, info: ponos::pool::TaskInfo) -> Self {
        Self {
            id: task.id(),
            kind: info.kind,
            version: info.version as usize,
            key: info.key,
            tenant: info.tenant,
            state: info.state,
            unserved: info.unserved,
            starts: info.starts,
            failures: info.failures as usize,
            crashes: info.crashes as usize,
            error: info.error,
            progress: String::from_utf8_lossy(&info.progress).into_owned(),
            priority: info.priority,
            worker: info.worker.map(|id| format!("{id:x}")),
            enqueued: info.enqueued,
            due: info.due,
            started: info.started,
            ended: info.ended,
            size: info.size,
            cancelling: info.cancelling,
            parent: info.parent,
        }
    }
}

impl ScheduleInfo {
    pub(super) fn new(info: ponos::pool::ScheduleInfo) -> Self {
        let ponos::pool::ScheduleInfo {
            name,
            kind,
            tenant,
            next,
            last,
            missed,
            paused,
            cron,
            every,
            zone,
            declared_by,
            ..
        } = info;
        Self {
            name,
            kind,
            tenant,
            next: next.and_then(Deadline::new),
            last,
            missed,
            paused,
            cron,
            every,
            zone,
            declared_by,
        }
    }
}
