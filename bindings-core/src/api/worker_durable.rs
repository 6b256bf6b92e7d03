//! Durable functions: the checkpoints of a task, for its handler and for other programs.

use std::time::Duration;

use ponos::border::{Branches, FunctionEnd, FunctionStart, NextAction, Origin, excerpt, quoted};
use ponos::pool::{CheckpointInfo, Done};
use ponos::{Result, Statement};

use super::{Job, Step, Task, TaskOptions};
use crate::args::Value;
use crate::error_detail;

/// Options of a wait for a signal, for a child, or for the first of several checkpoints.
#[derive(Default)]
pub struct SignalOptions {
    /// How long it waits at most, counted from the first run that gets here. Default: no limit.
    #[cfg_attr(apigen, zero_matters)]
    pub timeout: Option<Duration>,
}

/// Options of a child task, and of the wait for its result.
#[derive(Default)]
#[cfg_attr(apigen, by_hand = "go")]
pub struct ChildOptions {
    /// The options of the child.
    pub task: TaskOptions,
    /// How long it waits at most, counted from the first run that gets here. Then the child is cancelled, unless another task has added it
    /// or waits for it. Default: no limit.
    #[cfg_attr(apigen, zero_matters)]
    pub timeout: Option<Duration>,
}

/// Which checkpoints a resumed task forgets, so that their calls are made again. Default: only failed ones are.
#[derive(Default)]
pub struct ResumeOptions {
    /// It forgets these.
    #[cfg_attr(apigen, items = "names")]
    pub forget: Vec<String>,
    /// It forgets this one, and all that were stored after it.
    pub forget_from: Option<String>,
    /// It forgets all.
    pub forget_all: bool,
    /// It forgets all but these.
    #[cfg_attr(apigen, items = "names")]
    pub keep: Vec<String>,
    /// It and its children forget all stored errors, also those after which other steps have run.
    pub forget_errors: bool,
    /// A diverged task goes on with the code that it has now. Steps that it has no checkpoint for run, even if they ran under another name.
    pub accept_divergence: bool,
}

/// # Writes
///
/// *Errors*: `Suspended` if the task goes on in a later run, and `Fenced` if another worker has it: pass these on; `Invalid` for a name that is
/// used twice in a run, and for a call inside a step of a workflow.
impl Job {
    /// Waits for this time, counted from the first run that gets here. Unless that is short, the task is suspended: its handler is stopped,
    /// it holds no worker, and afterwards the handler is called again from its top.
    ///
    /// *Cost*: one round trip; none if it is stored.
    #[cfg_attr(apigen, names_checkpoint, suspends)]
    pub async fn sleep(self, name: String, origin: Origin, time: Duration) -> Result<()> {
        self.0.job_outside_steps(origin, &name)?.sleep(&name, time).await
    }

    /// Waits for the `signal` of this name and returns its value; nothing if the `timeout` is over first. The signal may have come earlier.
    /// Meanwhile the task is suspended, as in `sleep`.
    ///
    /// *Consistency*: all runs get the same outcome. *Cost*: one round trip, and one more for a time-out.
    #[cfg_attr(apigen, from_handler, lookup, names_checkpoint, suspends)]
    pub async fn wait(self, name: String, origin: Origin, options: SignalOptions) -> Result<Option<Value>> {
        self.0.job_outside_steps(origin, &name)?.wait(&name, options.timeout).await
    }

    /// Waits until one of several checkpoints has its outcome, and returns the name of that; empty text if the `timeout` is over first. They
    /// are signals, or children of `start`. The call that waits for that checkpoint then returns its value at once.
    ///
    /// *Consistency*: all runs get the same name. *Cost*: three round trips; none if it is stored.
    #[cfg_attr(apigen, names_checkpoint, suspends)]
    pub async fn first(
        self,
        name: String,
        origin: Origin,
        among: Vec<String>,
        options: SignalOptions,
    ) -> Result<String> {
        let among: Vec<_> = among.iter().map(String::as_str).collect();
        self.0
            .job_outside_steps(origin, &name)?
            .first(&name, &among, options.timeout)
            .await
            .map(Option::unwrap_or_default)
    }

    /// Adds a child task, once for all runs, and returns its result: `start`, and then `join`.
    ///
    /// *Errors*: those of both. *Cost*: two round trips; none if it is stored.
    #[cfg_attr(apigen, from_handler, names_checkpoint, suspends, by_hand = "go")]
    pub async fn call(
        self,
        name: String,
        origin: Origin,
        kind: String,
        payload: Value,
        options: ChildOptions,
    ) -> Result<Option<Value>> {
        let job = self.0.job_outside_steps(origin, &name)?;
        let task = options.task.core()?;
        let result = match options.timeout {
            Some(timeout) => job.call_within(&name, &kind, payload, task, timeout).await?,
            None => job.call(&name, &kind, payload, task).await?,
        };
        Ok(Some(result).filter(|result| !result.is_empty()))
    }

    /// Adds a child task, once for all runs, and returns its id. It has the tenant, the priority and the headers of this task, unless the
    /// options name them. A child that no other task waits for is cancelled when this task is done or cancelled, unless it is `detached`.
    ///
    /// *Errors*: those of the pool's `enqueue`, where each run gets a `Conflict` again; `Invalid` for a child with the key of this task.
    /// *Cost*: one round trip; none if it is stored.
    #[cfg_attr(apigen, names_checkpoint)]
    pub async fn start(
        self,
        name: String,
        origin: Origin,
        kind: String,
        payload: Value,
        options: TaskOptions,
    ) -> Result<String> {
        self.0
            .job_outside_steps(origin, &name)?
            .start(&name, &kind, payload, options.core()?)
            .await
            .map(|child| child.id())
    }

    /// Waits until the child that `start` has added under this name has ended, and returns its result. Meanwhile the task is suspended,
    /// as in `sleep`.
    ///
    /// *Errors*: `Conflict` if the child is a dead letter, or was cancelled or deleted; `Timeout` if the `timeout` is over first: the child goes on, and
    /// can be joined again. Each run gets the same error. *Cost*: one round trip, and two more with a time-out; none if it is stored.
    #[cfg_attr(apigen, from_handler, names_checkpoint, suspends, by_hand = "go")]
    pub async fn join(self, name: String, origin: Origin, options: SignalOptions) -> Result<Option<Value>> {
        let job = self.0.job_outside_steps(origin, &name)?;
        let result = job.join_child(&name, options.timeout, false).await;
        let result = result.map_err(|error| error.at("job.join", job.kind()))?;
        Ok(Some(result).filter(|result| !result.is_empty()))
    }

    /// The second half of `call`, for a language that runs middleware around the first.
    #[doc(hidden)]
    #[cfg_attr(apigen, names_checkpoint, suspends)]
    pub async fn join_called(
        self,
        name: String,
        origin: Origin,
        options: SignalOptions,
    ) -> Result<Option<Value>> {
        let job = self.0.job_outside_steps(origin, &name)?;
        let result = job.join_child(&name, options.timeout, true).await;
        let result = result.map_err(|error| error.at("job.call", job.kind()))?;
        Ok(Some(result).filter(|result| !result.is_empty()))
    }

    /// Does a step on maps and streams together with a checkpoint: both are stored, or nothing. So it counts exactly once, however often
    /// the task runs. The pool and all maps and streams of the step have to be in one scope.
    ///
    /// *Errors*: `Conflict` if a condition of the step does not hold: each run gets that. *Cost*: one round trip; none if it is stored.
    #[cfg_attr(apigen, names_checkpoint)]
    pub async fn once_with(self, name: String, origin: Origin, step: Step) -> Result<()> {
        self.0.job_outside_steps(origin, &name)?.once_with(&name, step.0).await
    }

    /// Begins a call of `once`, and returns what the caller does: "run" the function, and then `end_once` or `abandon_once`; "return" the
    /// stored result; or "raise" the error of an earlier run. Behind "run" comes the origin for the calls of the function. Behind "raise" come the error's JSON, and the message of the conflict that
    /// stands for it if the language cannot read that.
    #[doc(hidden)]
    #[cfg_attr(apigen, names_checkpoint)]
    pub async fn once(
        self,
        name: String,
        origin: Origin,
        retries: Option<u64>,
        options: SignalOptions,
    ) -> Result<Vec<String>> {
        let job = self.0.job_outside_steps(origin, &name)?;
        // The reader of arguments has checked the time-out, and the language keeps the time.
        if options.timeout.is_some() {
            job.note_exact_call();
        }
        // Programs write the largest number of their language for "without end".
        let retries = retries.map(|retries| u32::try_from(retries).unwrap_or(u32::MAX));
        Ok(match job.begin_once(&name, retries).await? {
            FunctionStart::Run(current) => vec!["run".to_owned(), current.to_string()],
            FunctionStart::Return => vec!["return".to_owned()],
            FunctionStart::Raise(detail) => {
                let (line, json) = error_detail::decode(&detail);
                let conflict = format!(
                    "the checkpoint {} has failed in an earlier run with: {}",
                    quoted(&name),
                    excerpt(line)
                );
                vec!["raise".to_owned(), json.to_owned(), conflict]
            }
        })
    }

    /// Reports that the function has "returned" this result, has "timed_out", or has "failed" or "failed_for_good" with this text and
    /// this JSON; or that its result is "unencodable" with this text. Returns what the caller does next: "repeat" from `once` on, "return" the stored result, or
    /// "raise" the function's error.
    #[doc(hidden)]
    pub async fn end_once(
        self,
        name: String,
        outcome: String,
        data: Value,
        json: Option<String>,
    ) -> Result<String> {
        let text = || String::from_utf8_lossy(&data).into_owned();
        let end = match outcome.as_str() {
            "returned" => FunctionEnd::Returned(data),
            "unencodable" => FunctionEnd::Unencodable(text()),
            "timed_out" => FunctionEnd::TimedOut,
            _ => {
                let error = text();
                let detail = error_detail::encode(&error, &json.unwrap_or_default());
                FunctionEnd::Failed { error, detail, is_permanent: outcome == "failed_for_good" }
            }
        };
        let word = match self.0.job()?.end_once(&name, end).await? {
            NextAction::Repeat => "repeat",
            NextAction::Return => "return",
            NextAction::Raise => "raise",
        };
        Ok(word.to_owned())
    }
}

/// # Local
impl Job {
    /// Returns a text that is the same for this name in all runs of this task, and for no other. Give it to another system as the
    /// idempotency key of a request inside `once`. It has up to 32 ASCII characters.
    pub fn token_of(&self, name: String) -> Result<String> {
        Ok(self.0.job()?.token_of(&name))
    }

    /// Begins the task again when the handler has returned, with this payload and without checkpoints. It keeps its id, its key, its options,
    /// and the signals that it has not taken. In a `workflow` it ends the run at once, as a suspension does.
    pub fn again(&self, payload: Value) -> Result<()> {
        self.0.job().iter().try_for_each(|job| job.ask_for_again(&payload))?;
        self.0.means(Done::Again(payload));
        Ok(())
    }

    /// Reports that the caller of the function was cancelled. It never waits, because such a caller may be unable to.
    #[doc(hidden)]
    pub fn abandon_once(&self, name: String) -> Result<()> {
        self.0.job()?.abandon_once(&name);
        Ok(())
    }

    /// Reports that the handler fails with the error of this call.
    #[doc(hidden)]
    pub fn blame(&self, name: String) -> Result<()> {
        self.0.job()?.blame(&name);
        Ok(())
    }

    /// Reports that all branches of the handler are "waiting" in so many calls, that one is "running", or that this is "unknown".
    #[doc(hidden)]
    pub fn report_branches(&self, state: String, calls: usize) -> Result<()> {
        let branches = match state.as_str() {
            "waiting" => Branches::Waiting(calls),
            "running" => Branches::Running,
            _ => Branches::Unknown,
        };
        self.0.job().iter().for_each(|job| job.report_branches(branches));
        Ok(())
    }

    /// Reports that the handler holds a thread or a process while it waits.
    #[doc(hidden)]
    pub fn keep_place(&self) -> Result<()> {
        self.0.job()?.keep_place();
        Ok(())
    }

    /// Refuses a wrong time-out of `join_called` before the child is started.
    #[doc(hidden)]
    pub fn check_timeout(&self, options: SignalOptions) -> Result<()> {
        // The reader of arguments has checked it.
        let _ = options;
        self.0.job().map(drop)
    }

    /// Says that a wait for the result of this task is one of this handler, which then lends its permit.
    #[doc(hidden)]
    pub fn adopt(&self, id: String) -> Result<()> {
        self.0.job().iter().for_each(|job| job.adopt(&id));
        Ok(())
    }
}

/// # Writes
impl Task {
    /// Sends the signal that its handler waits for, now or later. A name takes one signal.
    ///
    /// *Errors*: `Conflict` if the task has ended, has this signal already, or has stopped waiting for it; `Limited` above the limits of
    /// checkpoints; `NotFound`, `Closed`, `Timeout`, `Unavailable`. *Consistency*: when this returns, the signal is stored with the task.
    /// *Cost*: one round trip.
    pub async fn signal(self, name: String, value: Value) -> Result<()> {
        self.0.signal(&name, value).await
    }
}

impl Task {
    /// Returns the statement that sends a signal in a Postgres transaction of your own. One that the task does not take is kept in the
    /// view "requests", with the reason.
    ///
    /// *Errors*: `Invalid` for a value over `max_value`, and on other engines; `Closed`. *Cost*: none; the statement inserts one row.
    pub fn signal_statement(self, name: String, value: Value) -> Result<Statement> {
        self.0.signal_statement(&name, value)
    }
}

/// # Reads
impl Task {
    /// Returns its checkpoints, oldest first. A task that is done or cancelled has them while its record is kept: see `keep_record_bytes`.
    ///
    /// *Errors*: `NotFound` if it has ended long ago; `Closed`, `Timeout`, `Unavailable`. *Cost*: three round trips, and one more for
    /// every 125 checkpoints.
    pub async fn checkpoints(self) -> Result<Vec<CheckpointInfo>> {
        self.0.checkpoints().await
    }
}

impl ResumeOptions {
    pub(super) fn core(self) -> ponos::pool::ResumeOptions {
        let mut options = ponos::pool::ResumeOptions::default();
        options.forget = self.forget;
        options.forget_errors = self.forget_errors;
        options.accept_divergence = self.accept_divergence;
        options.forget_from = self.forget_from;
        options.keep = Some(self.keep).filter(|keep| self.forget_all || !keep.is_empty());
        options
    }
}
