//! Checkpoints whose value a function of the handler makes.

use std::pin::pin;
use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_handler::{Host, first_line};
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, excerpt};
use ponos_pool_model::pool::checkpoint::{Checkpoint, CheckpointKind, CheckpointState, Stored, subject};
use ponos_pool_model::pool::command::{Command, Record};
use ponos_pool_model::pool::durable::journal::Wait;
use ponos_pool_model::pool::durable::replay::UNORDERED;
use ponos_pool_model::pool::durable::replay::events::{CallEnd, Delivery};
use ponos_pool_model::pool::wire::Wire;

use crate::pool::durable::ordering::{OpenCall, Written, error_end};
use crate::pool::durable::origin::{Origin, TRY, Try};
use crate::pool::durable::records::Work;
use crate::pool::durable::state::RunningFunction;
use crate::pool::options::check_name;
use crate::pool::worker::job::Job;
use crate::pool::worker::step_observer::{ObservedStep, observe};
use crate::step::StepBuilder;

/// A larger detail of an error is not stored. A later run then gets only its text.
const MAX_ERROR_DETAIL_BYTES: usize = 8 << 10;

/// An error in Rust need not have a text.
const TEXTLESS_ERROR: &str = "an error of its future; Job::step also stores the text";

/// In place of the detail of an error, for a step of a workflow whose last try has timed out.
const TIMED_OUT_DETAIL: &[u8] = b"\0timed out";

const ONCE: CheckpointKind = CheckpointKind::Once;

/// How the function of a `once` has ended.
#[derive(Debug)]
pub enum FunctionEnd {
    /// With this encoded result.
    Returned(Bytes),
    /// With a result that cannot be encoded, for this reason.
    Unencodable(String),
    /// With an error.
    Failed {
        /// Its text.
        error: String,
        /// What its language needs to make it again; it may be empty.
        detail: Bytes,
        /// Whether the policy of its step rules out a retry.
        is_permanent: bool,
    },
    /// Its time-out was over first.
    TimedOut,
}

/// What the caller of a `once` does first.
#[derive(Debug, PartialEq, Eq)]
pub enum FunctionStart {
    /// It runs the function, as this try.
    Run(Try),
    /// It returns the stored result.
    Return,
    /// It raises the error that an earlier run has reported with this detail.
    Raise(Bytes),
}

/// What the caller of that function does next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NextAction {
    /// It begins again.
    Repeat,
    /// It returns the stored result.
    Return,
    /// It passes the function's error on.
    Raise,
}

/// A function of `once` that has begun. If it is dropped before its end is reported, its name is free again.
pub(super) struct Function<'a> {
    pub(super) job: &'a Job,
    pub(super) name: &'a str,
}

impl Function<'_> {
    /// An error in Rust need not be `Send`, so it cannot be kept until its turn. It need not have a text either.
    fn fail_at_once(self) {
        let Self { job, name } = self;
        std::mem::forget(self);
        job.discard_output_of(name);
        if let Some((call, _no_suspension, _)) = job.take_function(name).filter(|_| job.records_errors()) {
            call.end_at_once(error_end(CallEnd::Error, "", Bytes::new()));
        }
        job.run.journal().free(name);
    }

    pub(super) async fn end(self, end: FunctionEnd) -> Result<NextAction> {
        let Self { job, name } = self;
        // `end_once` takes over its work.
        std::mem::forget(self);
        job.end_once(name, end).await
    }
}

impl Drop for Function<'_> {
    fn drop(&mut self) {
        self.job.abandon_once(self.name);
    }
}

impl Job {
    /// Runs `step` and stores its result as a checkpoint. Each later run of the task gets the stored result, and does not run it.
    ///
    /// *Errors*: those of `step`, which runs again in the next attempt, unless the handler has gone on to other calls: then later
    /// runs get a `Conflict` in its place; in a workflow, those of [`Job::step`], which also stores their text; `Invalid` if the result is too large: then it does not;
    /// `Suspended` and `Fenced` if this run is over. *Consistency*: if the worker dies after `step` and before its result is stored,
    /// it runs again: see [`Job::token_of`]. A name that is used twice gives the first result, and a warning. *Cost*: one round trip,
    /// shared with others; none if it is stored.
    pub async fn once<E: From<Error>>(
        &self,
        name: &str,
        step: impl Future<Output = Result<Bytes, E>>,
    ) -> Result<Bytes, E> {
        self.run_function(name, async { step.await.map(FunctionEnd::Returned) }).await
    }

    /// As [`Job::once`], but `step` is dropped after this time.
    ///
    /// *Errors*: `Timeout`, which counts as an error of `step`; as [`Job::once`].
    pub async fn once_within<E: From<Error>>(
        &self,
        name: &str,
        timeout: Duration,
        step: impl Future<Output = Result<Bytes, E>>,
    ) -> Result<Bytes, E> {
        self.note_exact_call();
        let limited = async {
            tokio::select! {
                biased;
                result = step => result.map(FunctionEnd::Returned),
                () = time::sleep(timeout) => Ok(FunctionEnd::TimedOut),
            }
        };
        self.run_function(name, limited).await
    }

    /// Has each later try of a step of this run observed.
    #[cfg(feature = "opentelemetry")]
    pub(crate) fn observe_steps(&self, observer: crate::pool::worker::step_observer::StepObserver) {
        self.run.control.send_modify(|control| control.step_observer = Some(observer));
    }

    pub(super) fn observed_step(&self, name: &str) -> Option<Box<dyn ObservedStep>> {
        let observer = self.run.control.borrow().step_observer;
        observer.map(|begin| begin(name))
    }

    async fn run_function<E: From<Error>>(
        &self,
        name: &str,
        step: impl Future<Output = Result<FunctionEnd, E>>,
    ) -> Result<Bytes, E> {
        let name = &*self.stored_name(name);
        if let Some(current) = self.next_try(name, None).await? {
            let function = Function { job: self, name };
            let error_of = |end: &Result<FunctionEnd, E>| match end {
                Ok(FunctionEnd::Returned(_)) => None,
                Ok(_) => Some("its time is over".to_owned()),
                Err(_) => Some(String::new()),
            };
            let end = match observe(self.observed_step(name), pin!(TRY.scope(current, step)), error_of)
                .await
                .map_err(|error| (!self.is_workflow()).then_some(error))
            {
                Ok(end) => end,
                Err(None) => FunctionEnd::Failed {
                    error: TEXTLESS_ERROR.to_owned(),
                    detail: Bytes::new(),
                    is_permanent: false,
                },
                Err(Some(error)) => {
                    function.fail_at_once();
                    return Err(error);
                }
            };
            if function.end(end).await? == NextAction::Repeat {
                self.retry_in_next_run(name).await?;
            }
        }
        Ok(self.recall(name).unwrap_or_default())
    }

    /// A future runs only once, so the retry of a workflow's step needs another run of the handler.
    #[boxed]
    async fn retry_in_next_run(&self, name: &str) -> Result<()> {
        while self.next_try(name, None).await?.is_some() {
            self.run.journal().free(name);
            self.take_function(name).into_iter().for_each(|(call, ..)| call.withdraw());
            self.hand_over().await?;
        }
        Ok(())
    }

    /// The try of the function, if it has to run.
    pub(super) async fn next_try(&self, name: &str, retries: Option<u32>) -> Result<Option<Try>> {
        match crate::pool::durable::branches::as_wait(self.begin_once(name, retries)).await? {
            // The earlier run was in another language.
            FunctionStart::Raise(_) => Err(earlier_error(name, "").at("job.once", self.kind())),
            FunctionStart::Run(current) => Ok(Some(current)),
            FunctionStart::Return => Ok(None),
        }
    }

    /// Does a step on maps and streams together with a checkpoint: both are stored, or nothing. So it counts exactly once, however
    /// often the task runs. The pool and all maps and streams of the step have to be in one [scope](crate::Ponos::scope).
    ///
    /// *Errors*: `Conflict` if a condition of the step does not hold: each later run gets that too; `Invalid` for a name that is used
    /// twice; `Suspended` and `Fenced` if this run is over; those of [`StepBuilder::commit`]. *Cost*: one round trip; none if it is stored.
    pub async fn once_with(&self, name: &str, step: impl Into<StepBuilder>) -> Result<()> {
        let name = &*self.stored_name(name);
        let stored = self.in_order(name, self.commit_once(name, step.into())).await;
        let value = stored.and_then(|stored| self.value_of(name, stored));
        value.map(drop).map_err(|error| error.at("job.once_with", self.kind()))
    }

    #[boxed]
    async fn commit_once(&self, name: &str, step: StepBuilder) -> Result<Stored> {
        if let Some(stored) = self.reach(name, ONCE)?.filter(|stored| !stored.checkpoint.is_pending()) {
            return Ok(stored);
        }
        let point = self.crash_before("once_with", name)?;
        let work = self.begin_step(name).await?;
        self.run.journal().go_on();
        let done = self.done();
        let record = self.record_of(name, done.clone(), Bytes::new());
        let stored = match self.store(record.clone(), Command::Record(record), Some(step)).await {
            Err(error) if error.kind() == ErrorKind::Conflict => {
                self.record_failure(name, Checkpoint { failures: 1, ..done }, error.message()).await?
            }
            stored => stored.inspect_err(|_| self.run.journal().free(name))?,
        };
        drop(work);
        self.crash_after(point)?;
        self.replay().map(|()| stored)
    }

    /// The value of a checkpoint that this run or an earlier one has stored.
    #[must_use]
    pub fn recall(&self, name: &str) -> Option<Bytes> {
        let name = &*self.stored_name(name);
        let now = self.engine_time();
        let is_workflow = self.is_workflow();
        // Outside of its steps, a workflow sees only what this run has got to. So it takes the same path in each run.
        if is_workflow
            && !self.run.journal().replay.has_begun(name)
            && self.run.durable.functions.lock().is_empty()
        {
            return self.run.durable.names.lock().remembered.get(name).cloned();
        }
        let mut journal = self.run.journal();
        let stored = journal.get(name)?.clone();
        // A binding reads the result of each `once` in this way.
        journal.replay.acknowledge(Some(name));
        if !is_workflow {
            journal.replay.move_cursor(name, &stored.value);
        }
        let has_slept = stored.checkpoint.is_pending() && stored.checkpoint.ended_by(now).is_some();
        (stored.checkpoint.state == CheckpointState::Done || has_slept).then_some(stored.value)
    }

    /// Stores a value under a name until the task is done, in the place of what was there: see [`Job::once`].
    ///
    /// *Errors*: `Fenced` if another worker owns the task now; `Invalid` above `max_value`. *Cost*: one round
    /// trip, shared with others.
    pub async fn remember(&self, name: &str, result: impl Into<Bytes>) -> Result<()> {
        let result = result.into();
        let replaced = self.in_turn(Written("remember", &result), self.replace(name, result.clone())).await;
        replaced.map_err(|error| error.at("job.remember", self.kind()))
    }

    #[boxed]
    async fn replace(&self, name: &str, result: Bytes) -> Result<()> {
        check_name("the name", name)?;
        self.run.check_alone()?;
        self.runner.pool.shared.check_size("the result", &result)?;
        self.check_total_size(name, result.len())?;
        self.note_activity();
        let point = self.crash_before("remember", name)?;
        self.mark_round(name, &result);
        if !self.is_workflow() {
            self.run.journal().replay.move_cursor(name, &result);
        } else if self.run.durable.functions.lock().is_empty() {
            self.run.durable.names.lock().remembered.insert(name.into(), result.clone());
            if self.run.journal().is_behind() {
                return self.check_run();
            }
        }
        let unordered = Checkpoint { among: UNORDERED.encode(), ..self.done() };
        let record = Record { replaces: true, ..self.record_of(name, unordered, result) };
        self.store(record.clone(), Command::Record(record), None).await?;
        self.crash_after(point)
    }

    pub(super) fn done(&self) -> Checkpoint {
        Checkpoint { state: CheckpointState::Done, ..self.new_checkpoint(ONCE, 0) }
    }

    /// Begins a call of `once`. If its function has to run, `end_once` or `abandon_once` has to follow: until then the
    /// task cannot be suspended.
    #[doc(hidden)]
    #[boxed]
    pub async fn begin_once(&self, name: &str, retries: Option<u32>) -> Result<FunctionStart> {
        let name = &*self.stored_name(name);
        let retries = retries.or_else(|| self.default_retries());
        let begun = async {
            check_name("the name", name)?;
            self.check_outside_steps(Origin::in_rust(), name)?;
            self.note_activity();
            self.check_awake()?;
            let (call, recorded) = self.open_call(name).await?;
            if self.was_interrupted(name, recorded.as_ref()) {
                return Err(self.raise_cancel(call, name).await);
            }
            if let Some(error) = recorded.filter(|recorded| recorded.end != CallEnd::Outcome) {
                call.end_in_order(error.clone()).await?;
                return replayed(error);
            }
            match self.stored_or_begun(name).await {
                Ok(Some(stored)) => {
                    call.end_in_order(Delivery::default()).await?;
                    match (self.value_of(name, stored), self.stored_error_detail(name)) {
                        (Ok(_), _) => Ok(FunctionStart::Return),
                        (Err(_), Some(detail)) if detail == TIMED_OUT_DETAIL => Err(timed_out(name)),
                        // A workflow catches the class that its function has raised.
                        (Err(_), Some(detail))
                            if self.is_workflow() && self.runner.runtime.host == Host::Foreign =>
                        {
                            Ok(FunctionStart::Raise(detail))
                        }
                        (Err(error), _) => Err(error),
                    }
                }
                Ok(None) => {
                    let function = RunningFunction { call: call.keep(), retries };
                    let current = Try { fence: self.fence(), call: function.call.id };
                    self.run.durable.functions.lock().entry(name.into()).or_default().push(function);
                    Ok(FunctionStart::Run(current))
                }
                Err(error) if Self::is_interruption(&error) => Err(self.raise_cancel(call, name).await),
                Err(error) => {
                    call.withdraw();
                    Err(error)
                }
            }
        };
        begun.await.map_err(|error| error.at("job.once", self.kind()))
    }

    /// The outcome of a function. Without one, this waits until the function may run, and counts its work.
    async fn stored_or_begun(&self, name: &str) -> Result<Option<Stored>> {
        self.check_first_use(name)?;
        match self.known(name, ONCE)? {
            Some(stored) if !stored.checkpoint.is_pending() => return Ok(Some(stored)),
            Some(stored) => {
                let is_spared = self.run.journal().is_spared(name);
                self.until(&Wait {
                    is_retry_pause: true,
                    is_spared,
                    ..Wait::new(Vec::new(), stored.checkpoint.due)
                })
                .await?;
            }
            None => {
                self.check_total_size(name, 0)?;
                if self.is_workflow() {
                    self.run.journal().replay.plan_beginning(name);
                }
            }
        }
        let waiting_for_permit = self.work(name)?;
        self.until_permit().await;
        drop(waiting_for_permit);
        let _no_suspension = self.begin_step(name).await?;
        let mut journal = self.run.journal();
        journal.go_on();
        journal.replay.go_live();
        drop(journal);
        self.count_work(name).map(|()| None)
    }

    /// Released programs may use one name again to read its result, so only a workflow and a test refuse that.
    fn check_first_use(&self, name: &str) -> Result<()> {
        if self.run.journal().reach(name) {
            return Ok(());
        }
        if self.runner.pool.shared.engine.replays() || self.is_workflow() {
            return Err(self.used_twice(name));
        }
        tracing::warn!(
            id = ?self.id(), kind = ?self.kind(), ?name,
            "once is used twice with one name, and all its calls get the first result: give each call a name of its own"
        );
        Ok(())
    }

    /// The call, the work and the retries of a function that has ended.
    fn take_function(&self, name: &str) -> Option<(OpenCall<'_>, Work, Option<u32>)> {
        let mut functions = self.run.durable.functions.lock();
        let namesakes = functions.get_mut(name)?;
        let RunningFunction { call, retries } = namesakes.pop()?;
        if namesakes.is_empty() {
            functions.remove(name);
        }
        self.run.durable.spends.lock().paid_tries.retain(|paid| *paid != call.id);
        Some((OpenCall::resume(self, call), Work::begun(self, name), retries))
    }

    /// The caller of the function was cancelled.
    #[doc(hidden)]
    pub fn abandon_once(&self, name: &str) {
        let name = &*self.stored_name(name);
        self.run.journal().free(name);
        let function = self.take_function(name);
        if function.is_some() {
            self.discard_output_of(name);
        }
    }

    /// The handler fails with the error of this call, or with one that it has caused. So the next attempt makes the call anew.
    #[doc(hidden)]
    pub fn blame(&self, name: &str) {
        let name = &*self.stored_name(name);
        self.run.journal().replay.blame(name);
    }

    /// Stores how the function has ended, and decides what its caller does next.
    #[doc(hidden)]
    #[boxed]
    pub async fn end_once(&self, name: &str, end: FunctionEnd) -> Result<NextAction> {
        let name = &*self.stored_name(name);
        let ended = async {
            let (call, work, retries) =
                self.take_function(name).ok_or_else(|| Error::internal("no such function runs"))?;
            if matches!(end, FunctionEnd::Returned(_)) {
                self.run.durable.succeeded_tries.lock().insert(call.state.id);
            } else {
                self.discard_output_of(name);
            }
            let stored = match (end, retries) {
                (FunctionEnd::Returned(result), _) => self.store_result(&call, name, result).await,
                (FunctionEnd::Unencodable(reason), _) => {
                    self.record_failure(name, self.done(), &reason).await
                }
                (FunctionEnd::Failed { error, detail, is_permanent: true }, _) => {
                    return self.retry(call, name, &error, bounded(detail), 0).await;
                }
                (FunctionEnd::Failed { error, detail, .. }, Some(retries)) => {
                    return self.retry(call, name, &error, bounded(detail), retries).await;
                }
                (FunctionEnd::TimedOut, Some(retries)) => {
                    let detail = if self.is_workflow() { TIMED_OUT_DETAIL } else { &[] };
                    return self.retry(call, name, "it has timed out", detail.into(), retries).await;
                }
                (FunctionEnd::Failed { error, detail, .. }, None) => {
                    self.raise(call, name, error_end(CallEnd::Error, first_line(&error), bounded(detail)))
                        .await?;
                    return Ok(NextAction::Raise);
                }
                (FunctionEnd::TimedOut, None) => {
                    self.raise(call, name, error_end(CallEnd::TimedOut, "it has timed out", Bytes::new()))
                        .await?;
                    return Err(timed_out(name));
                }
            };
            drop(work);
            let stored = stored?;
            self.crash_after_once(name)?;
            self.replay()?;
            call.end_in_order(Delivery::default()).await?;
            self.value_of(name, stored).map(|_| NextAction::Return)
        };
        ended.await.map_err(|error| error.at("job.once", self.kind()))
    }

    /// A function has had its effect, so it must not run again. If its result is too large, each run gets an error.
    async fn store_result(&self, call: &OpenCall<'_>, name: &str, result: Bytes) -> Result<Stored> {
        self.run.durable.rule_inputs.note_result();
        self.crash_before("once", name)?;
        let too_large = self.runner.pool.shared.check_size("the result", &result).err();
        let refusal = too_large.map(|error| error.message().to_owned());
        if let Some(reason) = refusal.or_else(|| self.excess(name, result.len())) {
            return self.record_failure(name, self.done(), &reason).await;
        }
        let among = if self.run.task.is_resident() {
            UNORDERED.encode()
        } else {
            self.run.journal().replay.predict(call.state.id)
        };
        // Operators see how many tries it has taken.
        let failures = self.known(name, ONCE)?.map_or(0, |stored| stored.checkpoint.failures);
        self.record(name, Checkpoint { among, failures, began: call.began(), ..self.done() }, result).await
    }

    /// Waits for the turn of an error that the handler gets.
    async fn raise(&self, call: OpenCall<'_>, name: &str, error: Delivery) -> Result<()> {
        self.run.journal().free(name);
        if self.records_errors() { call.end_in_order(error).await } else { Ok(()) }
    }
}

fn bounded(detail: Bytes) -> Bytes {
    if detail.len() <= MAX_ERROR_DETAIL_BYTES { detail } else { Bytes::new() }
}

/// What a run gets in place of an error that an earlier one has gone past.
fn replayed(Delivery { name, end, error, error_detail, .. }: Delivery) -> Result<FunctionStart> {
    match end {
        CallEnd::TimedOut => Err(timed_out(&name)),
        _ if error_detail.is_empty() => Err(earlier_error(&name, &error)),
        _ => Ok(FunctionStart::Raise(error_detail)),
    }
}

fn earlier_error(name: &str, text: &str) -> Error {
    let separator = if text.is_empty() { "" } else { " with: " };
    Error::conflict(format!("{} has failed in an earlier run{separator}{}", subject(name), excerpt(text)))
}

fn timed_out(name: &str) -> Error {
    Error::timeout(format!("{} has timed out: its function has not ended in time", subject(name)))
}
