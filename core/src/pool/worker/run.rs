//! The state of a run of a claimed task.

pub(super) mod together;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use ponos_base::time::settable::Busy;
use ponos_handler::{Call, Work};
use ponos_pool_model::pool::TaskId;
use ponos_pool_model::pool::records::Task;
use ponos_pool_model::pool::task::{Options, Outcome};
use tokio::sync::watch;

use self::together::Together;
use super::done::Done;
use super::hooks::{Change, DurableHooks, ResidentHooks};
use super::step_observer::StepObserver;

/// A run of a task on this worker.
pub(crate) struct Run {
    /// The position of its runner among those of the worker.
    pub(crate) runner: usize,
    pub(crate) task: Task,
    pub(crate) options: Options,
    /// Its own options and its payload, as they are stored.
    pub(crate) body: Bytes,
    pub(super) payload: Bytes,
    pub(crate) call: Call<SharedRun>,
    /// Counts the clones of its job that the program has.
    pub(super) job_clones: Arc<()>,
    pub(super) busy: OnceLock<Busy>,
    pub(crate) durable: <Self as DurableHooks>::RunState,
    pub(crate) control: watch::Sender<Control>,
    pub(super) together: Together,
}

/// A run, as the runtime holds it.
#[derive(Clone)]
#[expect(missing_debug_implementations, reason = "it has a label")]
pub struct SharedRun(pub(crate) Arc<Run>);

impl Work for SharedRun {
    fn label(&self) -> String {
        format!("{} {}", self.0.task.spec.kind, self.0.task.id)
    }
}

/// What decides how a run goes on.
#[derive(Default)]
pub(crate) struct Control {
    /// Whether its end is decided. From then on its writes are refused.
    pub(crate) is_over: bool,
    /// What the return of a handler in another language means, if not that the task is done.
    pub(crate) meaning: Option<Done>,
    /// Whether its handler has postponed the task. A worker does that too, for example in a deploy.
    pub(crate) is_postponed: bool,
    /// After how many milliseconds its handler wants a failure retried, whatever the options say.
    pub(crate) retry_pause: Option<u64>,
    /// Whether a failure may be the fault of another task of its call, and so must not be its last.
    pub(super) shares_failure: bool,
    /// Whether a budget or a hold has sent it back to its queue, so that its tenant keeps its turn.
    pub(crate) keeps_turn: bool,
    pub(crate) step_observer: Option<StepObserver>,
    /// Why this worker cannot run the task, if its handler has said so.
    pub(crate) declined: Option<String>,
    /// How many of its writes are under way.
    pub(crate) writes: usize,
    /// When its handler last began a write or ended a wait for a task, by the engine's clock; 0 if it never has.
    pub(crate) last_sign: u64,
    /// How many lines it has logged.
    pub(crate) lines: u32,
    /// How many of these were sent and answered.
    pub(crate) sent_lines: u32,
    /// Its outcome, whatever its handler returns: after a step that has ended it, or a resident's last turn.
    pub(crate) outcome: Option<Outcome>,
    /// The tasks for whose results it lends its permit, and how many calls wait for those now.
    pub(super) children: Vec<TaskId>,
    pub(super) loans: usize,
    /// The messages of a resident.
    pub(crate) mail: <Run as ResidentHooks>::Inbox,
}

impl Run {
    pub(super) fn new(
        runner: usize,
        task: Task,
        options: Options,
        body: Bytes,
        payload: Bytes,
        call: Call<SharedRun>,
        together: Together,
    ) -> Self {
        Self {
            runner,
            together,
            task,
            options,
            body,
            payload,
            call,
            job_clones: Arc::default(),
            busy: OnceLock::new(),
            durable: Default::default(),
            control: watch::Sender::default(),
        }
    }

    /// The run of a call that has this task first.
    pub(super) fn for_call(&self, call: Call<SharedRun>, together: Together) -> Self {
        Self::new(
            self.runner,
            self.task.clone(),
            self.options.clone(),
            self.body.clone(),
            self.payload.clone(),
            call,
            together,
        )
    }

    /// Whether its options allow another attempt after a failure of this one.
    pub(crate) fn has_retries(&self) -> bool {
        self.task.head.failures < self.options.retry().limit || self.task.is_resident()
    }

    /// How many clones of its job the program has.
    pub(crate) fn handles(&self) -> usize {
        Arc::strong_count(&self.job_clones) - 1
    }

    /// Lets a test's clock wait long for this run, also if it has a time limit. A sleep that began late would end after the test.
    pub(crate) fn hold_test_clock(&self) {
        self.busy.get_or_init(Busy::library);
    }

    /// When its handler last showed that it lives. One that waits for a checkpoint or for another task does so all the time.
    pub(super) fn last_sign(&self, now: u64) -> Option<u64> {
        let has_waits = self.is_waiting();
        let control = self.control.borrow();
        if has_waits || control.loans > 0 { Some(now) } else { Some(control.last_sign).filter(|at| *at > 0) }
    }

    /// Waits until the control is as `is_so` wants it.
    pub(crate) async fn until(&self, is_so: impl FnMut(&Control) -> bool) {
        drop(self.control.subscribe().wait_for(is_so).await);
    }

    /// Lets the handler finish within `grace`. A resident gets its last turn.
    pub(crate) fn drain(&self, grace: Duration) {
        self.call.with(|calls, id| calls.drain(id, grace));
        self.announce(Change::Drain);
    }

    pub(super) fn announce(&self, change: Change) {
        self.tell_function(change);
        if self.task.is_resident() {
            self.tell_resident(change);
        }
    }
}
