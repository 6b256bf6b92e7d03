//! What was seen of the pool: runs of tasks in handlers, what they wrote, and results.

/// A moment of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment {
    /// In milliseconds.
    pub ms: u64,
    /// The order of what happens in one millisecond.
    pub order: u64,
}

/// A run of a task in a handler.
#[derive(Clone, Debug)]
pub struct TaskRun {
    /// The task's id.
    pub task: String,
    /// Its payload: the step that has asked for it, and which of its tasks it is.
    pub payload: String,
    /// Its key, if it has one.
    pub key: Option<String>,
    /// Its tenant.
    pub tenant: String,
    /// The fencing token of the run.
    pub fence: u64,
    /// Whose worker it was.
    pub worker: String,
    /// When the handler was called.
    pub began: Moment,
    /// When it returned, was stopped, or ended the task by a step.
    pub ended: Option<Moment>,
    /// What it returned; none if it was stopped.
    pub end: Option<Result<String, String>>,
    /// What it wrote.
    pub writes: Vec<TaskWrite>,
}

impl TaskRun {
    /// The slot of its task.
    #[must_use]
    pub fn slot(&self) -> &str {
        self.task.split('.').next().unwrap_or_default()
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
    /// Runs, in the order in which they began. The result of a task is the number of its run.
    pub runs: Vec<TaskRun>,
    /// Results.
    pub results: Vec<TaskResult>,
    /// What each resident had kept at the end: the numbers that it was sent, in order.
    pub kept: Vec<Vec<String>>,
    /// Tasks that have not ended at the end, each with its state.
    pub left: Vec<(String, String)>,
}
