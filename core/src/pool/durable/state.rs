//! What durable functions keep for each run and each worker.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::convert::Infallible;
use std::sync::OnceLock;
use std::sync::atomic::AtomicBool;

use bytes::Bytes;
use parking_lot::{Mutex, MutexGuard};
use ponos_base::time::Instant;
use ponos_pool_model::pool::durable::journal::Journal;
use ponos_pool_model::pool::durable::mailbox::Envelope;
use ponos_pool_model::pool::durable::replay::CallId;
use ponos_pool_model::pool::metering::budget::Receipt;
use ponos_pool_model::pool::output::writer::Writer;
use ponos_pool_model::pool::task::TokenSeed;
use smol_str::SmolStr;
use tokio::sync::{Notify, Semaphore, oneshot, watch};

use super::crashes::CrashState;
use super::exact_replay::RuleInputs;
use super::journal_cache::JournalCache;
use crate::pool::worker::done::Done;
use crate::pool::worker::run::Run;

/// The memory for the waiting handlers of one worker.
pub(super) const WAITING_HANDLERS_BYTES: usize = 128 << 20;

/// The durable state of one run.
#[derive(Default)]
pub(crate) struct RunState {
    pub(super) journal: Mutex<Journal>,
    /// The functions of `once` that run, by name.
    pub(super) functions: Mutex<BTreeMap<SmolStr, Vec<RunningFunction>>>,
    /// The tries of those that have returned a result.
    pub(super) succeeded_tries: Mutex<BTreeSet<CallId>>,
    /// The first and the longest pause of the functions that have their own, by name.
    pub(super) backoffs: Mutex<BTreeMap<SmolStr, (u64, u64)>>,
    /// The mailboxes that its handler has read, by name.
    pub(super) mailboxes: Mutex<BTreeMap<SmolStr, MailboxCursor>>,
    /// What tells each completed call of its turn. The call drops the inner sender when it has taken its end.
    pub(super) deliveries: Mutex<BTreeMap<CallId, oneshot::Sender<oneshot::Sender<Infallible>>>>,
    /// Held while events are on their way to the engine.
    pub(super) event_writer: tokio::sync::Mutex<()>,
    /// From when on a draining run begins steps again, because a function has not ended.
    pub(super) nested_steps_from: OnceLock<Instant>,
    /// When its handler was told of its suspension.
    pub(super) stopped_at: OnceLock<Instant>,
    pub(super) wakers: Wakers,
    /// Set when the task has started that follows its waits.
    pub(super) is_followed: OnceLock<()>,
    pub(super) crash: CrashState,
    pub(super) rule_inputs: RuleInputs,
    /// How its workflow has left the recorded path.
    pub(super) divergence: OnceLock<String>,
    /// How its workflow has asked to end before it has returned.
    pub(super) early_end: OnceLock<Done>,
    /// What the last round has left to this one.
    pub(super) carried: Mutex<CarriedState>,
    /// Whether the handler has asked for a token, or has started a child.
    pub(super) has_used_token: AtomicBool,
    /// Whether the process of its handler has died, while the worker lives.
    pub(super) has_lost_process: AtomicBool,
    pub(super) names: Mutex<Names>,
    /// To be locked after the journal.
    output: Mutex<Writer>,
    /// Whether a task stores the output now, or waits for the next time to do so.
    pub(super) is_flushing_output: Mutex<bool>,
    /// Whether a page of output was not stored. It is locked while one is on its way to the engine.
    pub(super) has_lost_page: tokio::sync::Mutex<bool>,
    /// Each spend shares it until its answer is noted. A refused one waits for the others, before it sends the task back.
    pub(super) asking: tokio::sync::RwLock<()>,
    /// Is held while stored receipts are changed.
    pub(super) settling: tokio::sync::Mutex<()>,
    pub(super) spends: Mutex<Spends>,
}

/// What a run has spent of budgets.
#[derive(Default)]
pub(super) struct Spends {
    pub(super) count: u64,
    /// The spends that are not settled, by their numbers.
    pub(super) receipts: BTreeMap<u64, Receipt>,
    /// The tries of steps that have spent something.
    pub(super) paid_tries: Vec<CallId>,
    /// Those that wait for a budget, or have set a hold.
    pub(super) refused_tries: Vec<CallId>,
    /// The budgets of the spends outside of steps that no event has.
    pub(super) outside_steps: Vec<SmolStr>,
    /// Whether no checkpoint has followed the last of those, so that a new run would repeat it.
    pub(super) has_unsaved_spend: bool,
    /// Each budget with the number of its last spend, in the order of their first spends.
    pub(super) last_numbers: Vec<(SmolStr, u64)>,
    /// How many spends wait in the handler.
    pub(super) waits: usize,
}

/// What a run has of a task's earlier rounds: see `again.rs`.
#[derive(Default)]
pub(super) struct CarriedState {
    pub(super) seed: Option<TokenSeed>,
    /// By mailbox, the encoded messages that come before those in checkpoints.
    pub(super) backlogs: BTreeMap<SmolStr, VecDeque<Bytes>>,
    /// The dedup ids that the handler has got, each with its mailbox and its position among them.
    pub(super) dedup_ids: BTreeMap<(SmolStr, SmolStr), usize>,
}

/// What a run keeps about the names of its calls.
#[derive(Default)]
pub(super) struct Names {
    /// The earlier names of renamed calls, by their new ones.
    pub(super) earlier: BTreeMap<SmolStr, SmolStr>,
    /// The first names whose tokens it has taken. A rename would change those.
    pub(super) with_token: BTreeSet<SmolStr>,
    /// How many waits with a time-out it has begun for each checkpoint.
    pub(super) timed_waits: BTreeMap<SmolStr, usize>,
    /// How many calls of `enqueue` it has made with each fingerprint.
    pub(super) enqueues: BTreeMap<u64, usize>,
    /// The calls that were refused, each with its message.
    pub(super) refusals: Vec<(SmolStr, String)>,
    /// The values that its workflow has given to `remember`.
    pub(super) remembered: BTreeMap<SmolStr, Bytes>,
}

/// What the durable functions of one worker share.
pub(crate) struct WorkerState {
    /// The free memory for handlers that wait without a permit, in bytes.
    pub(super) waiting_handlers: Semaphore,
    /// The handlers that want their permits back.
    pub(super) line_for_permits: tokio::sync::Mutex<()>,
    pub(super) rounds: watch::Sender<Rounds>,
    /// By the number of the part.
    pub(super) journals: Mutex<BTreeMap<usize, JournalCache>>,
    /// Whether the pool has workers of earlier releases, and when that was read.
    pub(super) has_older_workers: Mutex<Option<(bool, Instant)>>,
}

impl Default for WorkerState {
    fn default() -> Self {
        Self {
            waiting_handlers: Semaphore::new(WAITING_HANDLERS_BYTES),
            line_for_permits: tokio::sync::Mutex::default(),
            rounds: watch::Sender::default(),
            journals: Mutex::default(),
            has_older_workers: Mutex::default(),
        }
    }
}

impl Run {
    pub(super) fn journal(&self) -> MutexGuard<'_, Journal> {
        self.durable.journal.lock()
    }

    pub(super) fn output(&self) -> MutexGuard<'_, Writer> {
        self.durable.output.lock()
    }
}

/// The rounds of a worker's event loop: see `event_loop.rs`.
#[derive(Default)]
pub(super) struct Rounds {
    pub(super) has_event_loop: bool,
    /// Whether the language runs no clean-up of a suspended handler.
    pub(super) never_unwinds: bool,
    pub(super) wanted: u64,
    pub(super) started: u64,
    pub(super) finished: u64,
}

/// What is kept of an open call while its function runs in another language.
#[derive(Clone, Copy, Debug)]
pub(super) struct CallState {
    pub(super) id: CallId,
    pub(super) began: Instant,
}

/// A function that has begun, and whose end is not reported yet.
pub(super) struct RunningFunction {
    pub(super) call: CallState,
    pub(super) retries: Option<u32>,
}

/// How far a handler has read a mailbox of its task.
#[derive(Default)]
pub(super) struct MailboxCursor {
    /// How many messages it has taken from checkpoints.
    pub(super) taken: u64,
    /// How many it has got, with those of the backlog.
    pub(super) received: u64,
    /// How many calls had ended when it got the last.
    pub(super) ends: u64,
    /// The last message, if it is a request without an answer.
    pub(super) request: Option<Envelope>,
}

/// What wakes the tasks that follow the journal of a run.
#[derive(Default)]
pub(super) struct Wakers {
    /// The engine has updates about its checkpoints.
    pub(super) updates: Notify,
    /// A wait of its handler may be over.
    pub(super) outcomes: Notify,
    /// Its handler may have become idle.
    pub(super) idleness: Notify,
    /// A function or a write of its handler has ended.
    pub(super) work: Notify,
    /// A call has begun, ended or got its outcome.
    pub(super) order: Notify,
    /// Its handler may need its permit again, or not any more.
    pub(super) permit: Notify,
    /// It has its permit again.
    pub(super) has_permit: Notify,
    /// Its claim ends before its handler does.
    pub(super) release: Notify,
    /// This worker has claimed its task again.
    pub(super) next_run: Notify,
}

impl Wakers {
    /// The handler has done something.
    pub(super) fn changed(&self) {
        self.idleness.notify_one();
        self.order.notify_one();
        self.permit.notify_one();
    }
}
