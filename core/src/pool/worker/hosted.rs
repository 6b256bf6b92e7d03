//! Workers whose handlers are of another language: these fetch the tasks that are for them, and say how they have ended. Commands of a
//! ring reach such handlers in the same way.
//!
//! So nothing of the program is ever run by a thread of the core.

use std::any::Any;
use std::collections::{HashMap, VecDeque};
use std::fmt::Debug;
use std::ops::RangeInclusive;
use std::pin::Pin;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_macros::boxed;
use tokio::sync::{Notify, oneshot};

use super::mailbox::Mailbox;
use super::runner::Runner;
use super::{Done, Handlers, Job, Letter, Worker};
use crate::error::{Error, Result};
use crate::model::call::{CancelLevel, Wait};
use crate::model::pool::task::Outcome;
use crate::pool::{KindOptions, Pool, WorkOptions};
use crate::step::StepBuilder;
use crate::time::{self, Instant};

/// How often a language with running handlers is asked for a sign of life.
const WATCH: Duration = Duration::from_millis(500);

/// How long a task may wait for a language that is busy, before it goes back to the queue for another worker.
const UNFETCHED: Duration = Duration::from_millis(100);

/// How a handler has ended: with what it gives back, or with what it says of its failure.
type End = Result<Done, String>;

/// A worker whose handlers fetch their tasks.
#[derive(Debug)]
pub struct HostedWorker {
    source: Box<dyn Source>,
    calls: Arc<Calls>,
}

/// What gives handlers their work: a worker of a pool, or a peer of a ring.
pub(crate) trait Source: Debug + Send + Sync + 'static {
    /// How many handlers it has called that have not ended.
    fn running(&self) -> usize;
    /// Whether it has ended.
    fn has_ended(&self) -> bool;
    /// Waits for that.
    fn ended(&self) -> Pin<Box<dyn Future<Output = ()> + Send + '_>>;
    /// Ends it, and waits for its handlers.
    fn close(&self) -> Pin<Box<dyn Future<Output = ()> + Send + '_>>;
}

impl Source for Worker {
    fn running(&self) -> usize {
        Self::running(self)
    }

    fn has_ended(&self) -> bool {
        self.runner.has_ended()
    }

    fn ended(&self) -> Pin<Box<dyn Future<Output = ()> + Send + '_>> {
        Box::pin(Self::ended(self))
    }

    fn close(&self) -> Pin<Box<dyn Future<Output = ()> + Send + '_>> {
        Box::pin(Self::close(self))
    }
}

/// What a handler is given.
#[derive(Debug)]
pub(crate) enum Given {
    /// A task of a pool.
    Task(Job),
    /// A command of a ring.
    #[cfg_attr(not(feature = "ring"), expect(dead_code, reason = "there is no ring"))]
    Command {
        /// Its name.
        name: String,
        /// The key that it is about.
        key: String,
        /// What its caller has sent.
        payload: Bytes,
        /// The state of its key, if it has one. Its type belongs to the ring.
        state: Option<Arc<dyn Any + Send + Sync>>,
    },
}

/// A task that such a handler works on.
#[derive(Debug)]
pub struct HostedJob {
    given: Given,
    /// What the return of its handler means, if not that the task is done.
    meaning: Mutex<Option<Done>>,
    /// The number of its call, once a handler has it.
    call: OnceLock<u64>,
    /// When it was offered to the language, by the clock of the machine.
    offered: Instant,
    /// Of a resident.
    mailbox: OnceLock<Mailbox>,
}

/// What is for handlers.
#[derive(Debug, Default)]
pub struct FetchedJobs {
    /// The number of the first call that begins; the others count on from it.
    pub first: u64,
    /// The tasks of the calls that begin.
    pub jobs: Vec<Arc<HostedJob>>,
    /// The calls that are to end, and why.
    pub ends: Vec<(u64, CancelLevel)>,
}

/// A handler's task, and who waits for its end.
type Call = (Arc<HostedJob>, oneshot::Sender<End>);

#[derive(Debug, Default)]
pub(crate) struct Calls {
    state: Mutex<State>,
    /// There may be something to fetch.
    changed: Notify,
    /// Wakes the watchdog when there is a call, or a language that was busy has fetched.
    watched: Notify,
}

#[derive(Debug, Default)]
struct State {
    /// Those that no handler has yet.
    waiting: VecDeque<Call>,
    running: HashMap<u64, Call>,
    begun: u64,
    /// Whether the language has fetched since the watchdog looked.
    has_fetched: bool,
    /// Whether the language has left tasks unfetched, and has not fetched since.
    is_stalled: bool,
    /// Whether the watchdog waits for [`Calls::watched`].
    is_unwatched: bool,
    ends: Vec<(u64, CancelLevel)>,
}

impl Pool {
    /// As [`Pool::work_with`], for handlers that the caller runs, of these kinds of tasks and versions.
    ///
    /// # Errors
    /// The same.
    #[doc(hidden)]
    #[boxed]
    pub async fn work_hosted(
        &self,
        kinds: Vec<(String, RangeInclusive<u32>, KindOptions)>,
        options: WorkOptions,
    ) -> Result<HostedWorker> {
        let calls = Arc::new(Calls::default());
        let handlers = kinds.into_iter().fold(Handlers::new(), |handlers, (kind, versions, defaults)| {
            let calls = calls.clone();
            handlers
                .on_versions(&kind, versions, move |job| calls.clone().run(Given::Task(job)))
                .defaults(&kind, defaults)
        });
        let worker = self.work_with(handlers, options).await?;
        worker.runner.tasks.spawn(calls.clone().watch(worker.runner.clone()));
        Ok(HostedWorker::new(worker, calls))
    }
}

impl HostedWorker {
    pub(crate) fn new(source: impl Source, calls: Arc<Calls>) -> Self {
        Self { source: Box::new(source), calls }
    }

    /// How many tasks it runs now.
    #[must_use]
    pub fn running(&self) -> usize {
        self.source.running()
    }

    /// Waits until it has ended.
    pub async fn ended(&self) {
        self.source.ended().await;
    }

    /// Takes no more tasks, and ends when those that it runs have ended.
    pub async fn close(&self) {
        self.source.close().await;
    }

    /// Waits until there is something to [fetch](HostedWorker::fetch), or the end.
    pub async fn ready(&self) {
        tokio::select! {
            () = self.calls.changed.notified() => {}
            () = self.source.ended() => {}
        }
    }

    /// What is there for handlers, with at most so many tasks; `None` at the end.
    #[must_use]
    pub fn fetch(&self, most: usize) -> Option<FetchedJobs> {
        let state = &mut *self.calls.state.lock();
        state.has_fetched = true;
        if std::mem::take(&mut state.is_stalled) {
            self.calls.watched.notify_one();
        }
        let is_over = self.source.has_ended();
        if is_over && state.ends.is_empty() {
            return None;
        }
        let mut fetched =
            FetchedJobs { first: state.begun, ends: std::mem::take(&mut state.ends), jobs: Vec::new() };
        // Nobody waits any more for a task that was taken back before its handler had it.
        state.waiting.retain(|(_, end)| !end.is_closed());
        for call in state.waiting.drain(..most.min(state.waiting.len())) {
            if !call.0.enter() {
                continue;
            }
            fetched.jobs.push(call.0.clone());
            let number = *call.0.call.get_or_init(|| state.begun);
            state.running.insert(number, call);
            state.begun += 1;
        }
        if !state.waiting.is_empty() {
            self.calls.changed.notify_one();
        }
        Some(fetched)
    }

    /// These handlers have ended, by the numbers of their calls.
    pub fn reply(&self, ends: Vec<(u64, End)>) {
        for (number, end) in ends {
            let Some((job, waits)) = self.calls.state.lock().running.remove(&number) else { continue };
            job.leave();
            let end = match (end, job.meaning.lock().take()) {
                // A handler may give up and then fail, so that its error is logged.
                (_, Some(Done::GiveUp(reason))) => Ok(Done::GiveUp(reason)),
                (end, meaning) => end.map(|done| meaning.unwrap_or(done)),
            };
            // Nobody waits for it if the task is another worker's by now.
            drop(waits.send(end));
        }
    }
}

impl Drop for HostedWorker {
    fn drop(&mut self) {
        // They hold the worker, which holds them.
        let mut state = self.calls.state.lock();
        let (waiting, running) = (std::mem::take(&mut state.waiting), std::mem::take(&mut state.running));
        drop(state);
        drop((waiting, running));
    }
}

impl HostedJob {
    /// Hands it to the language, unless its run is over. From then on it counts until the language reports its end.
    fn enter(&self) -> bool {
        let Given::Task(job) = &self.given else { return true };
        let mut may_start = job.stop_reason() < Some(CancelLevel::Deadline);
        job.run.control.send_if_modified(|control| {
            may_start &= !control.is_over;
            control.is_foreign = may_start;
            false
        });
        may_start
    }

    fn leave(&self) {
        if let Given::Task(job) = &self.given {
            job.run.control.send_modify(|control| control.is_foreign = false);
        }
    }

    /// Returns a task that no handler has seen to its queue.
    fn give_back(&self) {
        if let Given::Task(job) = &self.given {
            job.run.control.send_modify(|control| control.outcome = Some(Outcome::Unstarted));
            job.run.stop(CancelLevel::Cancelled);
        }
    }

    /// Why its handler should stop, if it should: see [`Job::stop_reason`].
    #[must_use]
    pub fn stop_reason(&self) -> Option<CancelLevel> {
        self.job().ok()?.stop_reason()
    }

    /// The task.
    ///
    /// # Errors
    /// `Invalid` if it is a command of a ring.
    pub fn job(&self) -> Result<&Job> {
        match &self.given {
            Given::Task(job) => Ok(job),
            Given::Command { name, .. } => {
                let message = "a command of a ring is no task of a pool: it has a kind, a key and a payload";
                Err(Error::invalid(message).at("job", name))
            }
        }
    }

    /// What names it in messages: the id of a task, or the key that a command is about.
    #[must_use]
    pub fn id(&self) -> String {
        match &self.given {
            Given::Task(job) => job.id(),
            Given::Command { key, .. } => key.clone(),
        }
    }

    /// Its kind: of a command, the name.
    #[must_use]
    pub fn kind(&self) -> &str {
        match &self.given {
            Given::Task(job) => job.kind(),
            Given::Command { name, .. } => name,
        }
    }

    /// Its key, if it has one.
    #[must_use]
    pub fn key(&self) -> Option<&str> {
        match &self.given {
            Given::Task(job) => job.key(),
            Given::Command { key, .. } => Some(key),
        }
    }

    /// Its payload.
    #[must_use]
    pub fn payload(&self) -> &[u8] {
        match &self.given {
            Given::Task(job) => job.payload(),
            Given::Command { payload, .. } => payload,
        }
    }

    /// The state of a command.
    #[cfg(feature = "ring")]
    pub(crate) fn state(&self) -> Option<&(dyn Any + Send + Sync)> {
        match &self.given {
            Given::Task(_) => None,
            Given::Command { state, .. } => state.as_deref(),
        }
    }

    /// Waits for the next letter of a resident; whether there is one. What was said to the letters before counts from then on.
    ///
    /// # Errors
    /// `Invalid` for a task that is no resident, and those of [`Resident::done`](super::Resident::done).
    pub async fn receive(&self) -> Result<bool> {
        self.mailbox()?.receive().await.map_err(|error| error.at("job.receive", self.kind()))
    }

    /// Ends a turn of a resident after the last letter, together with a step.
    ///
    /// # Errors
    /// `Invalid` if there is no letter, or for a task that is no resident, and those of
    /// [`Resident::done_with`](super::Resident::done_with).
    pub async fn ack_with(&self, step: StepBuilder) -> Result<()> {
        self.mailbox()?.done_with(step).await.map_err(|error| error.at("job.ack_with", self.kind()))
    }

    /// The last letter.
    ///
    /// # Errors
    /// `Invalid` if there is none.
    pub fn letter(&self) -> Result<Letter> {
        self.mailbox()?.letter()
    }

    /// Answers the last letter.
    ///
    /// # Errors
    /// `Invalid` if it was no request, or above `max_value`.
    pub fn answer(&self, answer: Bytes) -> Result<()> {
        self.job()?.check_size("job.answer", "the answer", &answer)?;
        self.mailbox()?.answer(answer)
    }

    /// Stores the state of a resident, together with what was said to its letters.
    ///
    /// # Errors
    /// `Invalid` before the first letter, for a task that is no resident, or above `max_value`.
    pub fn keep(&self, state: Bytes) -> Result<()> {
        self.job()?.check_size("job.keep", "the state", &state)?;
        self.mailbox()?.keep(state)
    }

    /// The state of a resident that was stored last.
    ///
    /// # Errors
    /// `Invalid` for a task that is no resident.
    pub fn kept(&self) -> Result<Option<Bytes>> {
        Ok(self.mailbox()?.kept())
    }

    fn mailbox(&self) -> Result<&Mailbox> {
        if let Some(mailbox) = self.mailbox.get() {
            return Ok(mailbox);
        }
        let made = Mailbox::new(self.job()?)?;
        Ok(self.mailbox.get_or_init(|| made))
    }

    /// When its handler returns, that means this, and not that the task is done.
    pub fn means(&self, end: Done) {
        *self.meaning.lock() = Some(end);
    }
}

impl Calls {
    /// The watchdog. It returns tasks that the language does not fetch. It wakes the language while that has tasks, and warns once
    /// if there is no response. The lease is safe meanwhile, because a thread of the core renews it, but only for `max_blocked`.
    async fn watch(self: Arc<Self>, runner: Arc<Runner>) {
        // By the clock of the machine: a test that moves time forward blocks nothing.
        let (began, mut asked) = (time::machine(), Wait::None);
        let (mut responded, mut probed) = (began, began);
        while !runner.has_ended() {
            let (has_calls, is_stalled) = self.give_back_unfetched();
            if std::mem::replace(&mut runner.state.lock().is_stalled, is_stalled) != is_stalled {
                runner.sync_now();
            }
            let clock = time::machine();
            if std::mem::take(&mut self.state.lock().has_fetched) || !has_calls {
                asked.end();
                responded = clock;
            }
            let now = time::whole_ms(clock - began);
            if asked.is_due(now) {
                let named = |(job, _): &Call| format!("{} {}", job.kind(), job.id());
                let tasks: Vec<_> = self.state.lock().running.values().take(5).map(named).collect();
                tracing::warn!(
                    pool = runner.pool.name(),
                    ?tasks,
                    "a handler blocks its event loop: for a second, nothing else ran there"
                );
            } else if has_calls && clock - probed >= WATCH {
                probed = clock;
                asked.begin(now);
                self.changed.notify_one();
            }
            runner.set_stuck(clock - responded >= runner.options.max_blocked);
            tokio::select! {
                biased;
                () = self.watched.notified() => responded = time::machine(),
                () = time::sleep_awake(time::awake() + UNFETCHED), if has_calls => {}
            }
        }
    }

    /// Returns whether the language has calls or owes a fetch, and whether it is stalled.
    fn give_back_unfetched(&self) -> (bool, bool) {
        let state = &mut *self.state.lock();
        if !state.has_fetched
            && state.waiting.front().is_some_and(|(job, _)| time::machine() - job.offered >= UNFETCHED)
        {
            state.is_stalled = true;
            state.waiting.drain(..).for_each(|(job, _)| job.give_back());
        }
        state.is_unwatched = state.running.is_empty() && state.waiting.is_empty() && !state.is_stalled;
        (!state.is_unwatched, state.is_stalled)
    }

    /// Has a handler run a task, and waits for its end.
    pub(crate) async fn run(self: Arc<Self>, given: Given) -> End {
        let (waits, mut end) = oneshot::channel();
        let job = Arc::new(HostedJob {
            given,
            meaning: Mutex::default(),
            call: OnceLock::new(),
            offered: time::machine(),
            mailbox: OnceLock::new(),
        });
        {
            let state = &mut *self.state.lock();
            state.waiting.push_back((job.clone(), waits));
            if std::mem::take(&mut state.is_unwatched) {
                self.watched.notify_one();
            }
        }
        self.changed.notify_one();
        // However this ends, its handler is told to.
        let told = Told { calls: &self, job: &job };
        tokio::select! {
            end = &mut end => return end.unwrap_or_else(|_| Err(GONE.to_owned())),
            () = job.given.cancelled() => drop(told),
        }
        end.await.unwrap_or_else(|_| Err(GONE.to_owned()))
    }
}

impl Given {
    /// Waits until it is to end before its handler has.
    async fn cancelled(&self) {
        match self {
            Self::Task(job) => job.cancelled().await,
            // It is dropped then.
            Self::Command { .. } => std::future::pending().await,
        }
    }

    /// Why it has ended before its handler.
    fn level(&self) -> CancelLevel {
        match self {
            Self::Task(job) => job.cancellation().level().unwrap_or(CancelLevel::Closed),
            Self::Command { .. } => CancelLevel::Deadline,
        }
    }
}

/// What is said of a task whose handler nobody runs any more.
const GONE: &str = "the program that ran its handler has let go of it";

/// Tells a handler, if it still runs, that it is to end.
struct Told<'a> {
    calls: &'a Calls,
    job: &'a Arc<HostedJob>,
}

impl Drop for Told<'_> {
    fn drop(&mut self) {
        let state = &mut *self.calls.state.lock();
        if let Some(number) = self.job.call.get().filter(|number| state.running.contains_key(number)) {
            let level = self.job.given.level();
            state.ends.push((*number, level));
            self.calls.changed.notify_one();
        }
    }
}
