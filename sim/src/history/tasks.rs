//! What was seen of the pool: workers, runs of tasks in handlers, what they wrote, and results.

use ponos::stream::CancelLevel;

/// A moment of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment {
    /// In milliseconds.
    pub ms: u64,
    /// The order of what happens in one millisecond.
    pub order: u64,
}

/// A worker, from the call that starts it to its end. Times are milliseconds.
#[derive(Clone, Debug, Default)]
pub struct WorkerLife {
    /// Whose it is.
    pub client: usize,
    /// How many tasks it runs at a time.
    pub concurrency: usize,
    /// How long its tasks may go on when it closes.
    pub grace: u64,
    /// A kind for which it has no handler.
    pub lacks: Option<&'static str>,
    /// When it was asked to start.
    pub asked: u64,
    /// When that call returned, unless it failed.
    pub joined: Option<u64>,
    /// When it was asked to close.
    pub closes: Option<u64>,
    /// When it had closed, was dropped, or was killed.
    pub gone: Option<u64>,
    /// Whether it had closed by then.
    pub has_closed: bool,
}

/// A run of a task or a resident in a handler.
#[derive(Clone, Debug, Default)]
pub struct TaskRun {
    /// The task's id.
    pub task: String,
    /// Its kind.
    pub kind: String,
    /// Its payload: the step that has asked for it, and which of its tasks it is.
    pub payload: String,
    /// Its key, if it has one.
    pub key: Option<String>,
    /// Its tenant.
    pub tenant: String,
    /// The fencing token of the run.
    pub fence: u64,
    /// Which attempt it is, from 1.
    pub attempt: u32,
    /// The number of its worker.
    pub worker: usize,
    /// When its time limit ends, in milliseconds.
    pub deadline: Option<u64>,
    /// What the handler had been told when it ended.
    pub told: Option<CancelLevel>,
    /// When the handler was called.
    pub began: Moment,
    /// When it returned, was stopped, or ended the task by a step.
    pub ended: Option<Moment>,
    /// What it returned; none if it was stopped.
    pub end: Option<Result<String, String>>,
    /// Whether the step that was to end the task failed although it may have been applied, or outlasted the time limit.
    pub is_in_doubt: bool,
    /// What it wrote.
    pub writes: Vec<TaskWrite>,
}

impl TaskRun {
    /// Whether it is a resident, which takes no capacity of its worker and may move with its key.
    #[must_use]
    pub fn is_resident(&self) -> bool {
        self.kind == "resident"
    }

    /// When it ended, in milliseconds; the end of time if it has not.
    #[must_use]
    pub fn until(&self) -> u64 {
        self.ended.map_or(u64::MAX, |ended| ended.ms)
    }

    /// Whether it has returned an error, or has reached its time limit.
    #[must_use]
    pub fn has_failed(&self) -> bool {
        let is_late = self.deadline.is_some_and(|deadline| deadline <= self.until());
        matches!(self.end, Some(Err(_))) || self.is_in_doubt || is_late
    }
}

/// Something that a handler has written for its task.
#[derive(Clone, Debug)]
pub struct TaskWrite {
    /// When the call began.
    pub began: Moment,
    /// Why it was refused; nothing if it counts.
    pub failed: Option<String>,
}

/// What somebody was told who has waited for the end of a task.
#[derive(Clone, Debug)]
pub struct TaskResult {
    /// The task's id.
    pub task: String,
    /// When.
    pub at: Moment,
    /// The result, or why there is none.
    pub result: Result<String, String>,
}

/// All that was seen of the pool.
#[derive(Clone, Debug, Default)]
pub struct Tasks {
    /// Workers, by their numbers.
    pub workers: Vec<WorkerLife>,
    /// Runs, in the order in which they began. The result of a task is the number of its run.
    pub runs: Vec<TaskRun>,
    /// Results.
    pub results: Vec<TaskResult>,
    /// What each resident had kept at the end: the numbers that it was sent, in order.
    pub kept: Vec<Vec<String>>,
    /// Tasks that have not ended at the end, each with its state.
    pub left: Vec<(String, String)>,
}
