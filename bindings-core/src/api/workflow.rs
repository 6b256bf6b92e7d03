//! Workflows: mailboxes, compensation, the policy of a step, dead letters, and running a task again.

use std::time::{Duration, SystemTime};

use ponos::border::Origin;
use ponos::pool::ResumePlan;
use ponos::{Error, Result};

use super::pool::backoff;
use super::{Job, Pool, ResumeOptions, SignalOptions, Task, TaskInfo, TaskOptions};
use crate::args::{Timestamp, Value};
use crate::error_detail;

/// # Writes
impl Job {
    /// Waits for the next message in the mailbox of this name, and returns it; nothing if the `timeout` is over first. Meanwhile the task is
    /// suspended, as in `sleep`.
    ///
    /// *Errors*: as `sleep`. *Consistency*: all runs get the same messages and time-outs. *Cost*: a checkpoint, and another for a `timeout`.
    #[cfg_attr(apigen, from_handler, lookup, suspends)]
    pub async fn next_message(
        self,
        name: String,
        origin: Origin,
        options: SignalOptions,
    ) -> Result<Option<Value>> {
        self.0.job_outside_steps(origin, &name)?.next_message(&name, options.timeout).await
    }

    /// Returns whether this task takes the new way at a change of the code. That is false if an earlier run has already gone past this place
    /// without asking. The answer is stored, so it is the same in all later runs. If it is true, a workflow diverges on code that lacks this
    /// call, such as the old code in a rolling deploy: see `assume_new`.
    ///
    /// *Errors*: `Invalid` if another call has this name; as `sleep`. *Cost*: one round trip; none if it is stored.
    pub async fn is_new(self, name: String) -> Result<bool> {
        self.0.job()?.is_new(&name).await
    }

    /// Takes the place of `is_new` once the old way is removed from the code. Keep it while tasks that have called `is_new` are unfinished.
    ///
    /// *Errors*: as `is_new`. *Cost*: one round trip; none if it is stored.
    pub async fn assume_new(self, name: String) -> Result<()> {
        self.0.job()?.assume_new(&name).await
    }

    /// Returns the time at which the first run got here, by the engine's clock.
    ///
    /// *Errors*: as `sleep`. *Cost*: one round trip; none if it is stored.
    pub async fn now(self, name: String) -> Result<Timestamp> {
        let since_epoch =
            self.0.job()?.now(&name).await?.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        Ok(Timestamp(since_epoch.as_millis() as u64))
    }

    /// Returns a UUID that is the same in all runs. It follows from `token_of`, so it is no secret.
    ///
    /// *Errors*: as `sleep`. *Cost*: one round trip; none if it is stored.
    pub async fn uuid(self, name: String) -> Result<String> {
        self.0.job()?.uuid(&name).await
    }
}

/// # Reads
impl Job {
    /// Returns the dead letter for which `on_dead` has added this task, as it was at its death.
    ///
    /// *Errors*: `Invalid` for any other task; `Fenced` if this run is over. *Cost*: two round trips.
    pub async fn dead_letter(self) -> Result<TaskInfo> {
        self.0.job()?.dead_letter().await.map(|(task, info)| TaskInfo::new(&task, info))
    }

    /// Returns when the run is over. Branches that compensate may outlive their handler until then.
    #[doc(hidden)]
    pub async fn until_over(self) -> Result<()> {
        self.0.job()?.until_over().await;
        Ok(())
    }
}

/// # Local
impl Job {
    /// Answers the last message of this mailbox, if its sender has asked. Otherwise it does nothing.
    ///
    /// *Errors*: `Invalid` above `max_value`, and before the first message of that mailbox.
    pub fn answer_to(&self, name: String, answer: Value) -> Result<()> {
        self.0.job()?.answer_to(&name, answer)
    }

    /// Why a task that `compensates` ends, once a call has failed for that reason: "cancelled" or "expired". Otherwise it is empty.
    pub fn cancel_cause(&self) -> Result<String> {
        Ok(self.0.job()?.cancel_cause().unwrap_or_default().to_owned())
    }

    /// Says that the step, sleep or child `name` was called `earlier` before. A task that has a checkpoint with the earlier name goes on with
    /// that, and `token_of` stays the same. Call it before both, and keep it while tasks with the earlier name are unfinished.
    ///
    /// *Errors*: `Invalid` if this run has used `name` already.
    pub fn rename(&self, earlier: String, name: String) -> Result<()> {
        self.0.job()?.rename(&earlier, &name)
    }

    /// Reports that the handler ends with an error that has its cancel in it, or that is only the cancel.
    #[doc(hidden)]
    pub fn blame_cancel(&self, is_only: bool) -> Result<()> {
        self.0.job()?.blame_cancel(is_only);
        Ok(())
    }

    /// Reports that the handler has cancelled a call before it began.
    #[doc(hidden)]
    pub fn skip_call(&self, name: String) -> Result<()> {
        self.0.job()?.skip_call(&name);
        Ok(())
    }

    /// Reports that the handler fails because its process has died.
    #[doc(hidden)]
    pub fn note_lost_process(&self) -> Result<()> {
        self.0.job()?.note_lost_process();
        Ok(())
    }

    /// Reports that a stored value cannot be decoded. A workflow stops, and this fails with `Suspended`.
    #[doc(hidden)]
    pub fn note_unreadable(&self, reason: String, name: Option<String>) -> Result<()> {
        self.0.job()?.note_unreadable(name.as_deref(), &reason)
    }

    /// Whether a handler that ends with the error of this text only passes its cancel on. That is no failure to log.
    #[doc(hidden)]
    pub fn passes_cancel_on(&self, error: String) -> Result<bool> {
        Ok(self.0.job().is_ok_and(|job| job.passes_cancel_on(error)))
    }

    /// Gives the function of this name these pauses, in place of those of its task. A language calls it for a step with any policy.
    #[doc(hidden)]
    pub fn set_backoff(
        &self,
        name: String,
        retries: Option<u64>,
        retry_after: Option<Duration>,
        retry_after_max: Option<Duration>,
    ) -> Result<()> {
        let job = self.0.job()?;
        job.note_exact_call();
        let pauses = match retries.or_else(|| job.default_retries().map(u64::from)) {
            Some(_) => backoff(retry_after, retry_after_max),
            None => Err(Error::invalid("the step has a retry policy, but is not retried: give retries too")),
        };
        job.set_backoff(&name, pauses.map_err(|error| error.at("job.once", job.kind()))?);
        Ok(())
    }

    /// The JSON of the error with which this function has failed for good; empty if there is none.
    #[doc(hidden)]
    pub fn stored_error(&self, name: String) -> Result<String> {
        let detail = self.0.job()?.stored_error_detail(&name);
        Ok(detail.map(|detail| error_detail::decode(&detail).1.to_owned()).unwrap_or_default())
    }
}

/// # Writes
impl Task {
    /// Sends a message to the mailbox of this name. Its handler gets all messages of a mailbox in order, each once: see `next_message`.
    ///
    /// *Errors*: `Conflict` if the task has ended; `Limited` above the limits of checkpoints; `NotFound`, `Closed`, `Timeout`, `Unavailable`.
    /// *Consistency*: when this returns, the message is stored with the task. *Cost*: one round trip.
    #[cfg_attr(apigen, adds_work)]
    pub async fn notify(self, name: String, value: Value) -> Result<()> {
        self.0.notify(&name, value).await
    }

    /// Sends a message as `notify` does, but the handler skips it if it has got one with this `dedup_id` from that mailbox. When the task
    /// begins again, it remembers the last 1,000 ids.
    ///
    /// *Errors*: `Invalid` for an empty id; as `notify`. *Cost*: one round trip.
    #[cfg_attr(apigen, adds_work)]
    pub async fn notify_once(self, name: String, value: Value, dedup_id: String) -> Result<()> {
        self.0.notify_once(&name, value, &dedup_id).await
    }

    /// Sends a request to the mailbox of this name, and waits for the answer, at most for the time `within`.
    ///
    /// *Errors*: as `notify`; `NotFound` also if it gives no answer; `Timeout` if no answer came in time: the task may still process the
    /// request then. *Cost*: as `notify`, and the time of the handler.
    #[cfg_attr(apigen, from_handler)]
    pub async fn ask(self, name: String, value: Value, within: Duration) -> Result<Value> {
        self.0.ask(&name, value, within).await
    }

    /// Adds a new task with the kind, payload, tenant, key, priority, retries and headers of this one, and returns its id.
    /// All its steps run again, with new tokens.
    ///
    /// *Errors*: `Conflict` if this one has not ended, is a resident, or has followed other tasks; `NotFound` if its record is not kept;
    /// `Limited`, `Closed`, `Timeout`, `Unavailable`. *Cost*: three round trips.
    #[cfg_attr(apigen, adds_work)]
    pub async fn run_again(self) -> Result<String> {
        self.0.run_again().await.map(|task| task.id())
    }
}

/// # Reads
impl Task {
    /// Says what `resume` would run again with these options, and changes nothing.
    ///
    /// *Errors*: as `resume`. *Cost*: about five round trips, and as many for each parent.
    pub async fn plan_resume(self, options: ResumeOptions) -> Result<ResumePlan> {
        self.0.plan_resume(options.core()).await
    }
}

/// # Writes
impl Pool {
    /// Sends a message to the mailbox `name` of the task with this `task_id`, and adds that task in the same step if it does not exist.
    /// One that is done or cancelled is replaced.
    ///
    /// *Errors*: `Invalid` without a `task_id`, or with `unique` or `after`; `Conflict` if the task is a dead letter; those of `enqueue`.
    /// *Consistency*: a task that ends without this message begins again with it. *Cost*: one round trip; four to replace a task.
    #[cfg_attr(apigen, adds_work)]
    pub async fn enqueue_and_notify(
        self,
        kind: String,
        payload: Value,
        name: String,
        message: Value,
        options: TaskOptions,
    ) -> Result<Task> {
        self.0.enqueue_and_notify(&kind, payload, &name, message, options.core()?).await.map(Task)
    }
}

/// # Writes
impl Pool {
    /// Replays each unfinished workflow that has run before, and returns those that diverge; their `error` says how. Open the client with
    /// "memory://?replay=check", import an export of real tasks, and start a worker with the new code. No step runs there. It first
    /// removes the pauses and limits of that copy. Tasks without a worker are left out, with a warning.
    ///
    /// *Errors*: `Invalid` on any other URL, and without a worker; `Timeout` if a task does not start; `Closed`.
    /// *Cost*: one run of each task, and three seconds more if it diverges.
    pub async fn check_replays(self) -> Result<Vec<TaskInfo>> {
        let diverged = self.0.check_replays().await?;
        Ok(diverged.into_iter().map(|(task, info)| TaskInfo::new(&task, info)).collect())
    }
}
