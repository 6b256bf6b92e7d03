//! The state of a run of a claimed task.

use std::collections::{BTreeMap, VecDeque};
use std::convert::Infallible;
use std::sync::{Arc, Once, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_base::handler::{Call, Work};
use ponos_base::time::Instant;
use ponos_base::time::settable::Busy;
use ponos_model::call::CancelLevel;
use ponos_pool_model::pool::TaskId;
use ponos_pool_model::pool::journal::Journal;
use ponos_pool_model::pool::mailbox::Envelope;
use ponos_pool_model::pool::records::Task;
use ponos_pool_model::pool::replay::CallId;
use ponos_pool_model::pool::task::{Message, Moves, Options, Outcome};
use smol_str::SmolStr;
use tokio::sync::{Notify, oneshot, watch};

use super::crash_state::CrashState;
use super::done::Done;
use crate::pool::durable::exact_replay::RuleFacts;

/// A run of a task on this worker.
pub(crate) struct Run {
    /// The number of its part of the pool.
    pub(crate) part: usize,
    pub(crate) task: Task,
    pub(crate) options: Options,
    /// Its own options and its payload, as they are stored.
    pub(crate) body: Bytes,
    pub(super) payload: Bytes,
    pub(crate) call: Call<SharedRun>,
    pub(crate) journal: Mutex<Journal>,
    /// The functions of `once` that run, by name.
    pub(crate) functions: Mutex<BTreeMap<SmolStr, Vec<RunningFunction>>>,
    /// The first and the longest pause of the functions that have their own, by name.
    pub(crate) backoffs: Mutex<BTreeMap<SmolStr, (u64, u64)>>,
    /// The mailboxes that its handler has read, by name.
    pub(crate) mailboxes: Mutex<BTreeMap<SmolStr, MailboxCursor>>,
    /// What tells each completed call of its turn. The call drops the inner sender when it has taken its end.
    pub(crate) turns: Mutex<BTreeMap<CallId, oneshot::Sender<oneshot::Sender<Infallible>>>>,
    /// Held while events are on their way to the engine.
    pub(crate) event_writer: tokio::sync::Mutex<()>,
    /// From when on a draining run begins steps again, because a function has not ended.
    pub(crate) nested_steps_from: OnceLock<Instant>,
    /// When its handler was told of its suspension.
    pub(crate) stopped_at: OnceLock<Instant>,
    /// Counts the clones of its job that the program has.
    pub(super) job_clones: Arc<()>,
    pub(crate) wakers: Wakers,
    pub(super) busy: OnceLock<Busy>,
    pub(crate) crash: CrashState,
    pub(crate) rule_facts: RuleFacts,
    pub(crate) control: watch::Sender<Control>,
}

/// What is kept of an open call while its function runs in another language.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CallState {
    pub(crate) id: CallId,
    pub(crate) began: Instant,
}

/// A function that has begun, and whose end is not reported yet.
pub(crate) struct RunningFunction {
    pub(crate) call: CallState,
    pub(crate) retries: Option<u32>,
}

/// How far a handler has read a mailbox of its task.
#[derive(Default)]
pub(crate) struct MailboxCursor {
    pub(crate) taken: u64,
    /// The last message, if it is a request without an answer.
    pub(crate) request: Option<Envelope>,
}

/// What wakes the tasks that follow the journal of a run.
pub(crate) struct Wakers {
    /// The engine has news about its checkpoints.
    pub(crate) news: Notify,
    /// A wait of its handler may be over.
    pub(crate) outcomes: Notify,
    /// Its handler may have become idle.
    pub(crate) idleness: Notify,
    /// A function or a write of its handler has ended.
    pub(crate) work: Notify,
    /// A call has begun, ended or got its outcome.
    pub(crate) order: Notify,
    /// Its handler may need its place again, or not any more.
    pub(crate) place: Notify,
    /// It has its place again.
    pub(crate) placed: Notify,
    /// Its claim ends before its handler does.
    pub(crate) release: Notify,
    /// This worker has claimed its task again.
    pub(crate) next_run: Notify,
    /// Starts the task that follows its waits.
    pub(crate) start: Once,
}

impl Wakers {
    /// The handler has done something.
    pub(crate) fn changed(&self) {
        self.idleness.notify_one();
        self.order.notify_one();
        self.place.notify_one();
    }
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
    /// Why this worker cannot run the task, if its handler has said so.
    pub(crate) declined: Option<String>,
    /// How many of its writes are under way.
    pub(crate) writes: usize,
    /// When its handler last began a write or ended a wait for a task, by the engine's clock; 0 if it never has.
    pub(super) last_sign: u64,
    /// How many lines it has logged.
    pub(crate) lines: u32,
    /// How many of these were sent and answered.
    pub(crate) sent_lines: u32,
    /// Its outcome, whatever its handler returns: after a step that has ended it, or a resident's last turn.
    pub(crate) outcome: Option<Outcome>,
    /// Whether the end of its grace ends the task for good: it is a resident that was stopped.
    pub(crate) ends_with_grace: bool,
    /// The tasks for whose results it lends its room, and how many calls wait for those now.
    pub(super) children: Vec<TaskId>,
    pub(super) loans: usize,
    /// The messages of a resident.
    pub(crate) mail: Mail,
}

/// What has come for a resident.
#[derive(Default)]
pub(crate) struct Mail {
    /// The messages that no accepted turn has had, each with its stored size.
    pub(crate) messages: VecDeque<(Message, usize)>,
    /// The number of the next one to fetch.
    pub(crate) next: u64,
    /// How many turns were accepted, by all runs.
    pub(crate) turns: u64,
    /// What the run before has kept.
    pub(crate) kept: Option<Bytes>,
    /// Whether the engine has more.
    pub(crate) has_news: bool,
    /// Whether the resident ends after these messages.
    pub(crate) stops: bool,
    /// Whether its next turn is its last one on this worker.
    pub(crate) drains: bool,
    /// Whether that is so once it has no messages.
    pub(super) moves_when_idle: bool,
    /// Whether a turn is being stored.
    pub(crate) is_accepting: bool,
    /// Whether the handler has asked for a turn.
    pub(crate) has_reader: bool,
}

impl Mail {
    /// The outcome of the run, if it ends after this number of further messages.
    pub(crate) fn outcome_after(&self, messages: usize) -> Option<Outcome> {
        if self.stops && messages == self.messages.len() {
            return Some(Outcome::Done(Bytes::new()));
        }
        let moves = self.drains || (self.moves_when_idle && self.messages.is_empty());
        moves.then_some(Outcome::Postponed(0))
    }
}

impl Run {
    pub(super) fn new(
        part: usize,
        task: Task,
        options: Options,
        body: Bytes,
        payload: Bytes,
        call: Call<SharedRun>,
    ) -> Self {
        let wakers = Wakers {
            news: Notify::new(),
            outcomes: Notify::new(),
            idleness: Notify::new(),
            work: Notify::new(),
            order: Notify::new(),
            place: Notify::new(),
            placed: Notify::new(),
            release: Notify::new(),
            next_run: Notify::new(),
            start: Once::new(),
        };
        Self {
            part,
            task,
            options,
            body,
            payload,
            call,
            journal: Mutex::default(),
            functions: Mutex::default(),
            backoffs: Mutex::default(),
            mailboxes: Mutex::default(),
            turns: Mutex::default(),
            event_writer: tokio::sync::Mutex::default(),
            job_clones: Arc::default(),
            stopped_at: OnceLock::new(),
            nested_steps_from: OnceLock::new(),
            busy: OnceLock::new(),
            crash: CrashState::default(),
            rule_facts: RuleFacts::default(),
            wakers,
            control: watch::Sender::default(),
        }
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
        let has_waits = self.journal.lock().idle_mark().is_some();
        let control = self.control.borrow();
        if has_waits || control.loans > 0 { Some(now) } else { Some(control.last_sign).filter(|at| *at > 0) }
    }

    /// Waits until the control is as `is_so` wants it.
    pub(crate) async fn until(&self, is_so: impl FnMut(&Control) -> bool) {
        drop(self.control.subscribe().wait_for(is_so).await);
    }

    /// Lets the handler finish within `grace`. A resident gets its last turn.
    pub(super) fn drain(&self, grace: Duration) {
        self.call.with(|calls, id| calls.drain(id, grace));
        self.wakers.changed();
        self.control.send_modify(|control| {
            control.mail.drains = true;
            control.ends_with_grace = false;
        });
    }

    /// Says whether a resident's key has another worker now.
    pub(super) fn set_misplaced(&self, is_misplaced: bool, grace: Duration) {
        match self.options.moves {
            Moves::Always if is_misplaced => self.drain(grace),
            Moves::Idle => self.control.send_modify(|control| control.mail.moves_when_idle = is_misplaced),
            Moves::Always | Moves::Never => {}
        }
    }

    /// The engine has news: a resident looks what it is, and a task was cancelled. One that only waits ends as if it was suspended.
    pub(super) fn signal(&self) {
        if self.task.is_resident() {
            self.control.send_modify(|control| control.mail.has_news = true);
        } else if !self
            .stop_if(|journal| journal.idle_mark().is_some() && journal.stop(Outcome::Postponed(0)))
        {
            self.rule_facts.note_cancel();
            self.call.tell(CancelLevel::Cancelled);
        }
    }
}
