//! The lock, the timers and the waiting around the model of calls.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use foldhash::HashMap;
use parking_lot::Mutex;
use ponos_model::handler::call::{CallId, Calls, CancelLevel, Now, Stage, Status, StopReason};
use tokio::sync::{Notify, watch};

use crate::lease::Lease;
use crate::{End, TARGET, Work};
use ponos_base::time::{self, Instant};

/// Who runs the handlers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Host {
    /// Tasks of tokio.
    Rust,
    /// Another language, which [fetches](Runtime::fetch) its calls. So no thread of the core runs its code.
    Foreign,
}

impl Host {
    /// Whether the language logs a failed handler in place of the core. It has the exception and the context of the call.
    #[must_use]
    pub const fn logs_failures(self) -> bool {
        matches!(self, Self::Foreign)
    }
}

/// The calls of one worker, consumer or set of commands.
#[derive(Debug)]
pub struct Runtime<W> {
    pub host: Host,
    pub lease: Arc<Lease>,
    pub(crate) began: Instant,
    pub(crate) state: Mutex<State<W>>,
    /// One for each [`Condition`].
    wakers: [Notify; 7],
    /// Wakes those that wait for the next fetch of the language.
    pub(crate) fetches: Notify,
}

/// What can be waited for.
#[derive(Clone, Copy, Debug)]
pub enum Condition {
    HasCapacity,
    /// Fewer handlers run than the limit allows.
    MayStart,
    IsClosing,
    IsClosed,
    /// The language has something to fetch.
    HasChanges,
    /// The watchdog has something to watch.
    IsBusy,
    /// A timer is earlier than the one that is set.
    NeedsTimer,
}

#[derive(Debug)]
pub struct Entry<W> {
    /// Absent until the call is queued.
    pub work: Option<W>,
    /// Absent if no task waits for the call.
    pub(crate) status: Option<watch::Sender<Status>>,
    /// The number under which the language knows it, and the level that the language was told.
    pub(crate) number: Option<u64>,
    told: Option<CancelLevel>,
    pub(crate) began: Duration,
    pub(crate) end: Option<End>,
    /// The position of its further lease, if it has one.
    pub(crate) lease: Option<usize>,
}

impl<W: Work> Entry<W> {
    pub(crate) fn label(&self) -> Option<String> {
        self.work.as_ref().map(W::label)
    }

    pub(crate) const fn new(work: Option<W>, status: Option<watch::Sender<Status>>) -> Self {
        Self { work, status, number: None, told: None, began: Duration::ZERO, end: None, lease: None }
    }
}

/// A further lease, with its term at the last look: see `leases.rs`.
#[derive(Debug)]
pub(crate) struct KnownLease {
    pub(crate) lease: Arc<Lease>,
    pub(crate) term: Option<u64>,
}

#[derive(Debug)]
pub(crate) struct State<W> {
    pub(crate) calls: Calls<Entry<W>>,
    pub(crate) leases: Vec<KnownLease>,
    /// The calls that the language has, by their numbers.
    pub(crate) fetched: HashMap<u64, CallId>,
    pub(crate) next_number: u64,
    /// What the language has not been told yet.
    pub(crate) cancels: Vec<(u64, StopReason)>,
    /// Since when the language owes a fetch, by the machine's clock: a test that moves time forward blocks nothing.
    pub(crate) asked: Option<Instant>,
    pub(crate) has_ended: bool,
    timer: Duration,
    /// The conditions that a task waits for.
    awaited: [Option<Condition>; 7],
}

impl<W: Work> Runtime<W> {
    pub fn new(host: Host, concurrency: usize, lease: Arc<Lease>) -> Arc<Self> {
        let state = Mutex::new(State {
            calls: Calls::new(concurrency),
            leases: Vec::new(),
            fetched: HashMap::default(),
            next_number: 0,
            cancels: Vec::new(),
            asked: None,
            has_ended: false,
            timer: Duration::MAX,
            awaited: Default::default(),
        });
        Arc::new(Self {
            host,
            lease,
            began: time::now(),
            state,
            wakers: Default::default(),
            fetches: Notify::new(),
        })
    }

    /// Reads or changes the calls, as they are at this moment.
    pub fn with<T>(&self, act: impl FnOnce(&mut Calls<Entry<W>>) -> T) -> T {
        self.update(|state| act(&mut state.calls))
    }

    /// Work may own anything, so `act` has to return what it removes, to be dropped without the lock.
    pub(crate) fn update<T>(&self, act: impl FnOnce(&mut State<W>) -> T) -> T {
        let mut state = self.state.lock();
        state.calls.pass(Now { time: time::since(self.began), term: self.lease.term() });
        let result = act(&mut state);
        while self.host == Host::Rust && state.calls.start_next().is_some() {}
        state.publish();
        let met = state.awaited.map(|awaited| awaited.filter(|condition| state.meets(*condition)));
        met.iter().flatten().for_each(|condition| state.awaited[*condition as usize] = None);
        drop(state);
        met.iter().flatten().for_each(|condition| self.wakers[*condition as usize].notify_waiters());
        result
    }

    pub async fn until(&self, condition: Condition) {
        loop {
            let woken = self.wakers[condition as usize].notified();
            {
                let mut state = self.state.lock();
                if state.meets(condition) {
                    return;
                }
                state.awaited[condition as usize] = Some(condition);
            }
            woken.await;
        }
    }

    /// Ends time limits, graces and leases in time.
    pub(crate) async fn keep_time(&self) -> Infallible {
        loop {
            let (due, term) = self.update(|state| {
                let due = state.calls.next_deadline();
                state.timer = due.unwrap_or(Duration::MAX);
                (due, state.calls.now().term)
            });
            tokio::select! {
                biased;
                () = self.until(Condition::NeedsTimer) => {}
                () = self.lease.leaves(term) => {}
                () = time::sleep_until(self.began + due.unwrap_or_default()), if due.is_some() => {}
            }
        }
    }

    /// Tells all handlers that nobody waits for them, and ends the loop of the language. Returns how many there were.
    pub fn end(&self) -> usize {
        let abandoned: Vec<_> = self.update(|state| {
            state.has_ended = true;
            state.calls.end();
            state.publish();
            state.calls.ids().into_iter().filter_map(|id| state.calls.release(id)).collect()
        });
        abandoned.len()
    }
}

impl<W: Work> State<W> {
    fn meets(&self, condition: Condition) -> bool {
        let calls = &self.calls;
        match condition {
            Condition::HasCapacity => calls.capacity() > 0,
            Condition::MayStart => calls.may_start(),
            Condition::IsClosing => calls.is_closing(),
            Condition::IsClosed => calls.is_closed(),
            Condition::HasChanges => {
                self.has_ended || self.asked.is_some() || !self.cancels.is_empty() || calls.next().is_some()
            }
            Condition::IsBusy => self.asked.is_some() || calls.iter().len() > 0,
            Condition::NeedsTimer => calls.next_deadline().is_some_and(|due| due < self.timer),
        }
    }

    /// Passes on what the model has changed.
    pub(crate) fn publish(&mut self) {
        let mut changed = std::mem::take(&mut self.calls.changed);
        for id in changed.drain(..) {
            let Some(call) = self.calls.get(id) else { continue };
            let status = call.status();
            let entry = &mut call.data;
            if let Some(sender) = &entry.status {
                sender.send_if_modified(|known| {
                    has_changed(std::mem::replace(known, status), status, entry.number)
                });
            }
            if status.stage == Stage::Running
                && std::mem::replace(&mut entry.told, status.level) < status.level
            {
                self.cancels.extend(entry.number.zip(status.stop_reason()));
            }
        }
        self.calls.changed = changed;
        while let Some(id) = self.calls.overdue.pop() {
            // A call without work is a part of another one, whose handler may go on.
            let Some(work) = self.calls.get(id).and_then(|call| call.data.label()) else { continue };
            tracing::warn!(target: TARGET, work, "a handler was to stop a second ago and still runs");
        }
    }
}

/// No task has to wake up for the start of a call in another language.
fn has_changed(before: Status, after: Status, number: Option<u64>) -> bool {
    let is_foreign = number.is_some() && after.stage == Stage::Running;
    before.level != after.level || before.interrupt != after.interrupt || !is_foreign
}
