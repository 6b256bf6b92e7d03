//! Calls of handlers, for events, tasks, residents and ring commands: permits, time limits, cancellation, draining and closing.
//!
//! Guarantees: no call starts above the limit, or after it was interrupted. A level of cancellation only rises. A call is fenced as
//! soon as the lease that it began under has ended, also if that is renewed later. Closing ends in time, whatever handlers do.
//! Relies on: the driver calls [`Calls::pass`] before each use, and at [`Calls::next_deadline`].

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// How long a handler or its language may take to react, before that is reported.
pub const PATIENCE: Duration = Duration::from_secs(1);
/// How long closing waits for cancelled handlers.
pub const CLEAN_UP: Duration = Duration::from_secs(2);
/// Longer times are cut to this, so that no clock overflows.
const CENTURY: Duration = Duration::from_secs(100 * 365 * 86_400);

/// Names a call.
pub type CallId = u64;

/// Why a handler should stop, mildest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum CancelLevel {
    /// The program is closing; the handler may finish.
    Draining,
    /// The handler was cancelled.
    Cancelled,
    /// Its time is over.
    Deadline,
    /// Another consumer or worker has the event or task now, so the result does not count.
    Fenced,
    /// Nobody waits for the handler any more.
    Closed,
}

impl CancelLevel {
    /// Its name, the same in every language.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Draining => "draining",
            Self::Cancelled => "cancelled",
            Self::Deadline => "deadline",
            Self::Fenced => "fenced",
            Self::Closed => "closed",
        }
    }
}

/// Why a handler of another language is told to stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StopReason {
    /// Its work is not wanted here any more.
    Level(CancelLevel),
    /// Its task goes on in a later call.
    Suspended,
}

impl StopReason {
    /// As `stop_reason` shows it to a program. The released levels cannot grow, so a suspension has the one at which a
    /// handler must change nothing more.
    #[must_use]
    pub const fn level(self) -> CancelLevel {
        match self {
            Self::Level(level) => level,
            Self::Suspended => CancelLevel::Fenced,
        }
    }
}

/// The moment at which something happens.
#[derive(Clone, Copy, Debug, Default)]
pub struct Now {
    /// By a clock that never goes back.
    pub time: Duration,
    /// The [term](crate::handler::lease::Lease::term) of the lease, unless that has ended.
    pub term: Option<u64>,
}

/// How a call is run.
#[derive(Clone, Copy, Debug, Default)]
pub struct Terms {
    /// Whether it runs beside the limit of concurrency, as a resident does.
    pub is_unlimited: bool,
    /// Whether its handler is only told of a lost lease and of the end of its grace, and is interrupted when closing ends.
    pub is_cooperative: bool,
    /// Counted from the start of its handler.
    pub time_limit: Option<Duration>,
}

/// How far a call is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    /// No handler has seen it.
    #[default]
    Waiting,
    /// Its handler has it.
    Running,
    /// Its handler has ended.
    Returned,
}

/// Why the result of a call is no longer waited for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Interrupt {
    /// Its time limit has ended.
    TimeLimit,
    /// Its grace has ended.
    Grace,
    /// Its work is lost, or closing has ended.
    Lost,
    /// Its language was too busy to start it.
    Unfetched,
    /// Its task goes on in a later call.
    Suspended,
}

/// Whether a limited call has its permit. One that waits for another task lends it, or that task might never start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PermitState {
    Kept,
    Lent,
    /// No new call is admitted to it, but another handler may still run there.
    Reclaimed,
}

/// What a handler and the owner of its call can see.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Status {
    /// How far it is.
    pub stage: Stage,
    /// Why its handler should stop.
    pub level: Option<CancelLevel>,
    /// The first interrupt.
    pub interrupt: Option<Interrupt>,
    /// When its time limit ends.
    pub deadline: Option<Duration>,
}

impl Status {
    /// Why its handler should stop, if it should.
    #[must_use]
    pub fn stop_reason(&self) -> Option<StopReason> {
        let level = self.level?;
        // A suspended handler that runs on is still told of the end of its worker.
        let is_suspended = self.interrupt == Some(Interrupt::Suspended) && level != CancelLevel::Closed;
        Some(if is_suspended { StopReason::Suspended } else { StopReason::Level(level) })
    }
}

/// One call, with the driver's data.
#[derive(Debug)]
pub struct Call<T> {
    /// The driver's.
    pub data: T,
    status: Status,
    terms: Terms,
    capacity: PermitState,
    grace_ends: Option<Duration>,
    /// When it is reported that its handler has not stopped.
    overdue: Option<Duration>,
}

impl<T> Call<T> {
    /// How it is now.
    pub const fn status(&self) -> Status {
        self.status
    }

    fn timer(&self) -> Option<Duration> {
        let deadline = self.status.deadline.filter(|_| self.status.interrupt.is_none());
        [deadline, self.grace_ends, self.overdue].into_iter().flatten().min()
    }

    fn tell(&mut self, now: Duration, level: CancelLevel) {
        if must_stop(Some(level)) && !must_stop(self.status.level) {
            self.overdue = Some(now + PATIENCE);
        }
        self.status.level = self.status.level.max(Some(level));
    }

    fn stop(&mut self, now: Duration, level: CancelLevel, interrupt: Interrupt) {
        self.tell(now, level);
        if !self.terms.is_cooperative || level == CancelLevel::Closed {
            self.status.interrupt.get_or_insert(interrupt);
        }
    }
}

/// The calls of one set of handlers.
#[derive(Debug)]
pub struct Calls<T> {
    /// How many handlers may run at once. Lowering it stops none.
    pub limit: usize,
    /// For the driver to take: the calls whose status has changed,
    pub changed: Vec<CallId>,
    /// and those whose handlers have run on for [`PATIENCE`] after they had to stop.
    pub overdue: Vec<CallId>,
    now: Now,
    calls: BTreeMap<CallId, Call<T>>,
    last: CallId,
    /// How many of the calls are limited, and how many of those have started.
    admitted: usize,
    started: usize,
    /// The calls that have a level.
    told: BTreeSet<CallId>,
    queue: BTreeSet<CallId>,
    timers: BTreeSet<(Duration, CallId)>,
    /// When the grace of closing ends.
    closing: Option<Duration>,
    has_ended: bool,
}

impl<T> Calls<T> {
    /// No calls yet.
    #[must_use]
    pub fn new(limit: usize) -> Self {
        Self {
            limit,
            changed: Vec::new(),
            overdue: Vec::new(),
            now: Now::default(),
            calls: BTreeMap::new(),
            last: 0,
            admitted: 0,
            started: 0,
            told: BTreeSet::new(),
            queue: BTreeSet::new(),
            timers: BTreeSet::new(),
            closing: None,
            has_ended: false,
        }
    }

    /// Does what time and the lease have brought. All other methods act at the last such moment.
    pub fn pass(&mut self, now: Now) {
        if std::mem::replace(&mut self.now, now).term != now.term {
            self.stop_all(CancelLevel::Fenced);
        }
        while let Some((due, id)) = self.timers.first().copied().filter(|(due, _)| *due <= now.time) {
            let mut is_overdue = false;
            self.change(id, |call, now| {
                if call.overdue.take_if(|at| *at == due).is_some() {
                    is_overdue = call.status.stage == Stage::Running;
                } else if call.grace_ends.take_if(|at| *at == due).is_some() {
                    call.stop(now, CancelLevel::Cancelled, Interrupt::Grace);
                } else {
                    call.tell(now, CancelLevel::Deadline);
                    call.status.interrupt = Some(Interrupt::TimeLimit);
                }
            });
            self.overdue.extend(is_overdue.then_some(id));
        }
        if self.closing_ends().is_some_and(|end| end <= now.time) {
            self.end();
        }
    }

    /// The last moment that has passed.
    pub const fn now(&self) -> Now {
        self.now
    }

    /// When time alone changes something next.
    pub fn next_deadline(&self) -> Option<Duration> {
        self.timers.first().map(|(due, _)| *due).into_iter().chain(self.closing_ends()).min()
    }

    fn closing_ends(&self) -> Option<Duration> {
        self.closing.filter(|_| !self.has_ended).map(|grace_ends| grace_ends + CLEAN_UP)
    }

    /// How many more calls could start at once.
    pub const fn capacity(&self) -> usize {
        if self.is_closing() { 0 } else { self.limit.saturating_sub(self.admitted) }
    }

    /// How many limited calls there are.
    pub const fn admitted(&self) -> usize {
        self.admitted
    }

    /// All calls, the oldest first.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = (CallId, &Call<T>)> {
        self.calls.iter().map(|(id, call)| (*id, call))
    }

    /// The level of the call whose data matches. It looks only at those that have one, which are usually none.
    pub fn level_of(&self, matches: impl Fn(&T) -> bool) -> Option<CancelLevel> {
        self.told.iter().map(|id| &self.calls[id]).find(|call| matches(&call.data))?.status.level
    }

    /// One call, unless it was released.
    pub fn get(&mut self, id: CallId) -> Option<&mut Call<T>> {
        self.calls.get_mut(&id)
    }

    /// Adds a call. It takes its permit until it is [released](Self::release).
    pub fn admit(&mut self, terms: Terms, data: T) -> CallId {
        self.last += 1;
        let id = self.last;
        self.admitted += usize::from(!terms.is_unlimited);
        self.calls.insert(
            id,
            Call {
                data,
                status: Status::default(),
                terms,
                capacity: PermitState::Kept,
                grace_ends: None,
                overdue: None,
            },
        );
        if self.has_ended {
            self.stop(id, CancelLevel::Closed, Interrupt::Lost);
        } else if self.now.term.is_none() {
            self.stop(id, CancelLevel::Fenced, Interrupt::Lost);
        } else if let Some(grace_ends) = self.closing {
            self.drain(id, grace_ends.saturating_sub(self.now.time));
        }
        id
    }

    /// All that its handler needs is here.
    pub fn queue(&mut self, id: CallId) {
        let may_start =
            |call: &Call<T>| call.status.stage == Stage::Waiting && call.status.interrupt.is_none();
        if self.calls.get(&id).is_some_and(may_start) {
            self.queue.insert(id);
        }
    }

    /// The oldest call of the queue, if the limit lets it start.
    pub fn next(&self) -> Option<CallId> {
        self.queue.first().copied().filter(|id| self.may_start() || self.calls[id].terms.is_unlimited)
    }

    /// Starts the [next](Self::next) call.
    pub fn start_next(&mut self) -> Option<CallId> {
        let id = self.next()?;
        self.queue.remove(&id);
        self.start(id);
        Some(id)
    }

    /// Starts a call that is not in the queue, because the handler of another one works on it.
    pub fn start(&mut self, id: CallId) {
        self.started += usize::from(self.calls.get(&id).is_some_and(|call| !call.terms.is_unlimited));
        self.change(id, |call, now| {
            call.status.stage = Stage::Running;
            call.status.deadline = call.terms.time_limit.map(|limit| after(now, limit));
        });
    }

    /// Interrupts the calls of the queue. Returns whether there were any.
    pub fn return_queued(&mut self) -> bool {
        let queued = std::mem::take(&mut self.queue);
        queued.iter().for_each(|id| self.stop(*id, CancelLevel::Cancelled, Interrupt::Unfetched));
        !queued.is_empty()
    }

    /// Begins its time limit again, or suspends it while its handler waits for a thread or a process.
    pub fn set_timed(&mut self, id: CallId, is_timed: bool) {
        self.change(id, |call, now| {
            call.status.deadline = call.terms.time_limit.filter(|_| is_timed).map(|limit| after(now, limit));
        });
    }

    /// Lets other calls have the permit of a handler that waits.
    pub fn lend_permit(&mut self, id: CallId) {
        self.set_permit(id, PermitState::Lent);
    }

    /// Asks for a lent permit back. Returns whether the handler has it now; otherwise ask again when [one may start](Self::may_start).
    /// If it `insists`, it gets the permit above the limit.
    pub fn reclaim_permit(&mut self, id: CallId, insists: bool) -> bool {
        let has_capacity = insists
            || self.may_start()
            || self.calls.get(&id).is_none_or(|call| call.capacity == PermitState::Kept);
        self.set_permit(id, if has_capacity { PermitState::Kept } else { PermitState::Reclaimed });
        has_capacity
    }

    /// Whether fewer handlers run than the limit allows.
    pub const fn may_start(&self) -> bool {
        self.started < self.limit
    }

    fn set_permit(&mut self, id: CallId, capacity: PermitState) {
        let is_counted = |call: &&mut Call<T>| !call.terms.is_unlimited && call.status.stage > Stage::Waiting;
        let Some(call) = self.calls.get_mut(&id).filter(is_counted) else { return };
        let before = std::mem::replace(&mut call.capacity, capacity);
        self.admitted = self.admitted + usize::from(capacity != PermitState::Lent)
            - usize::from(before != PermitState::Lent);
        self.started = self.started + usize::from(capacity == PermitState::Kept)
            - usize::from(before == PermitState::Kept);
    }

    /// Its handler has ended.
    pub fn returned(&mut self, id: CallId) {
        self.change(id, |call, _| call.status.stage = Stage::Returned);
    }

    /// Removes a call, and frees its permit.
    pub fn release(&mut self, id: CallId) -> Option<Call<T>> {
        let call = self.calls.remove(&id)?;
        self.told.remove(&id);
        self.queue.remove(&id);
        call.timer().map(|due| self.timers.remove(&(due, id)));
        if !call.terms.is_unlimited {
            self.admitted -= usize::from(call.capacity != PermitState::Lent);
            self.started -=
                usize::from(call.status.stage > Stage::Waiting && call.capacity == PermitState::Kept);
        }
        Some(call)
    }

    /// Tells a handler to end. Its result still counts.
    pub fn tell(&mut self, id: CallId, level: CancelLevel) {
        self.change(id, |call, now| call.tell(now, level));
    }

    /// Tells a handler to end, and interrupts its call.
    pub fn stop(&mut self, id: CallId, level: CancelLevel, interrupt: Interrupt) {
        self.change(id, |call, now| call.stop(now, level, interrupt));
    }

    /// Interrupts a call whose task goes on in a later one.
    pub fn suspend(&mut self, id: CallId) {
        self.stop(id, StopReason::Suspended.level(), Interrupt::Suspended);
    }

    /// Stops a call after this time, unless it is given another one before. Closing is never put off by that.
    pub fn set_grace(&mut self, id: CallId, grace: Duration) {
        let latest = self.closing.unwrap_or(Duration::MAX);
        self.change(id, |call, now| call.grace_ends = Some(latest.min(after(now, grace))));
    }

    /// Lets a handler finish within `grace`, or within an earlier one.
    pub fn drain(&mut self, id: CallId, grace: Duration) {
        self.change(id, |call, now| {
            call.tell(now, CancelLevel::Draining);
            call.grace_ends = Some(call.grace_ends.unwrap_or(Duration::MAX).min(after(now, grace)));
        });
    }

    /// Drains all calls. After the grace they have [`CLEAN_UP`] to end. A second call may only shorten that.
    pub fn close(&mut self, grace: Duration) {
        self.closing = Some(self.closing.unwrap_or(Duration::MAX).min(after(self.now.time, grace)));
        self.ids().into_iter().for_each(|id| self.drain(id, grace));
        self.pass(self.now);
    }

    /// Waits for no handler any more.
    pub fn end(&mut self) {
        self.has_ended = true;
        self.stop_all(CancelLevel::Closed);
    }

    /// Whether closing has begun.
    pub const fn is_closing(&self) -> bool {
        self.closing.is_some() || self.has_ended
    }

    /// Whether it was closed, and no handler is waited for.
    pub fn is_closed(&self) -> bool {
        self.has_ended || (self.is_closing() && self.calls.is_empty())
    }

    /// The ids of all calls.
    pub fn ids(&self) -> Vec<CallId> {
        self.calls.keys().copied().collect()
    }

    fn stop_all(&mut self, level: CancelLevel) {
        self.ids().into_iter().for_each(|id| self.stop(id, level, Interrupt::Lost));
    }

    /// Changes a call, and keeps the timers and the queue in line with it.
    fn change(&mut self, id: CallId, change: impl FnOnce(&mut Call<T>, Duration)) {
        let Some(call) = self.calls.get_mut(&id) else { return };
        let before = call.status;
        call.timer().map(|due| self.timers.remove(&(due, id)));
        change(call, self.now.time);
        self.timers.extend(call.timer().map(|due| (due, id)));
        if call.status.interrupt.is_some() {
            self.queue.remove(&id);
        }
        if call.status != before {
            self.changed.push(id);
            self.told.extend(call.status.level.map(|_| id));
        }
    }
}

/// Whether a handler has to stop at this level.
#[must_use]
pub fn must_stop(level: Option<CancelLevel>) -> bool {
    level > Some(CancelLevel::Draining)
}

fn after(now: Duration, time: Duration) -> Duration {
    now + time.min(CENTURY)
}

#[cfg(test)]
#[path = "call_tests.rs"]
mod tests;
