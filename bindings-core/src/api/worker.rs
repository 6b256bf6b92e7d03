//! The workers of a pool, and what their handlers can do with a task.

use std::sync::Arc;
use std::time::Duration;

use ponos::border::{Condition, Origin, quoted};
use ponos::pool::Done;
use ponos::stream::CancelLevel;
use ponos::{Error, ErrorKind, Result};

use super::{Step, TaskOptions};
use crate::args::{CallEnd, Delay, Headers, Max, Value};
use crate::hosted::{FetchedJobs, HostedJob, HostedWorker};
use crate::language::{Language, spoken};
use crate::stopped::{TASK, stopped};

/// A task that a handler runs. Its writes are refused if another worker has the task by then.
#[doc(alias = "job")]
#[cfg_attr(apigen, shown_by = "kind id")]
pub struct Job(pub Arc<HostedJob>);

/// # Local
impl Job {
    /// Returns the id of its task.
    pub fn id(&self) -> Result<String> {
        self.0.job().map_or_else(|_| self.key(), |job| Ok(job.id()))
    }

    /// Returns its kind.
    pub fn kind(&self) -> Result<String> {
        Ok(self.0.kind().to_owned())
    }

    /// Returns its kind, under the name that an `Invocation` of a command has for it.
    pub fn name(&self) -> Result<String> {
        self.kind()
    }

    /// Returns its payload.
    pub fn payload(&self) -> Result<Value> {
        Ok(match &*self.0 {
            HostedJob::Task(task) => Value::copy_from_slice(task.job.payload()),
            HostedJob::Command(invocation) => invocation.command.payload.clone(),
        })
    }

    /// Returns the version of its payload.
    pub fn version(&self) -> Result<usize> {
        Ok(self.0.job().map_or(0, |job| job.version() as usize))
    }

    /// Returns whether this run or an earlier one has a checkpoint of this name that is done.
    pub fn remembers(&self, name: String) -> Result<bool> {
        Ok(self.0.job().is_ok_and(|job| job.recall(&name).is_some()))
    }

    /// Returns the value that `remember` or `once` has stored under this name.
    ///
    /// *Errors*: `NotFound` if there is none.
    pub fn recall(&self, name: String) -> Result<Value> {
        let missing =
            || Error::new(ErrorKind::NotFound, format!("the task remembers nothing as {}", quoted(&name)));
        self.0.job()?.recall(&name).ok_or_else(missing)
    }

    /// Returns its key; empty if it has none.
    pub fn key(&self) -> Result<String> {
        Ok(match &*self.0 {
            HostedJob::Task(task) => task.job.key().unwrap_or_default().to_owned(),
            HostedJob::Command(invocation) => invocation.command.key.clone(),
        })
    }

    /// Returns its tenant; empty if it has none.
    pub fn tenant(&self) -> Result<String> {
        Ok(self.0.job().map_or_else(|_| String::new(), |job| job.tenant().to_owned()))
    }

    /// Returns the number of this attempt, from 1: one more than the number of failures.
    pub fn attempt(&self) -> Result<usize> {
        Ok(self.0.job().map_or(1, |job| job.attempt() as usize))
    }

    /// Returns how many tasks of the batch succeeded, if this task was added to run after them.
    pub fn batch_succeeded(&self) -> Result<u64> {
        Ok(self.0.job()?.batch().map_or(0, |counts| counts.succeeded))
    }

    /// Returns how many tasks of the batch failed or were cancelled, if this task was added to run after them.
    pub fn batch_failed(&self) -> Result<u64> {
        Ok(self.0.job()?.batch().map_or(0, |counts| counts.failed))
    }

    /// Returns a fencing token: a number that is higher for each later run in the pool. Send it with writes to other systems. If they
    /// keep the highest one for each task or key, they can refuse writes of a worker that has lost the task.
    pub fn fence(&self) -> Result<u64> {
        Ok(self.0.job()?.fence())
    }

    /// Returns the headers that its task was added with, sorted by name.
    pub fn headers(&self) -> Result<Headers> {
        let headers = self.0.job().into_iter().flat_map(ponos::pool::Job::headers);
        Ok(Headers(headers.map(|(name, value)| (name.to_owned(), Value::copy_from_slice(value))).collect()))
    }

    /// Returns the header of this name as text; empty if there is none.
    pub fn header(&self, name: String) -> Result<String> {
        let value = self.0.job().ok().and_then(|job| job.header(&name));
        Ok(String::from_utf8_lossy(value.unwrap_or_default()).into_owned())
    }

    /// Returns the time until its `time_limit` ends, if it has one.
    pub fn time_left(&self) -> Result<Option<Duration>> {
        Ok(self.0.job().ok().and_then(ponos::pool::Job::time_left))
    }

    /// Returns why its handler should stop, if it should: the worker closes and it may finish ("draining"), the task was cancelled or its
    /// grace is over ("cancelled"), its time limit has ended ("deadline"), or the worker has lost it or it is suspended ("fenced").
    ///
    /// It checks the lease by the clock, so it is right at once after a pause of the process. Ask before an effect that must not be repeated.
    pub fn stop_reason(&self) -> Result<Option<CancelLevel>> {
        Ok(match &*self.0 {
            HostedJob::Task(task) => task.job.stop_reason(),
            HostedJob::Command(invocation) => invocation.cancellation.level(),
        })
    }

    /// Begins its time limit again, or suspends it while its handler waits for a thread or a process.
    #[doc(hidden)]
    pub fn set_timed(&self, timed: bool) -> Result<()> {
        // The deadline of a ring's command is that of its caller.
        if let Ok(task) = self.0.task() {
            task.call().with(|calls, id| calls.set_timed(id, timed));
        }
        Ok(())
    }

    /// Returns for how long it stays with its worker without another heartbeat; nothing if nobody can take it over.
    #[doc(hidden)]
    pub fn lease_left(&self) -> Result<Option<Duration>> {
        Ok(self.0.task()?.call().lease_left())
    }

    /// Says that its handler has ended after its task was suspended. Then the task runs again, with more time for that branch.
    #[doc(hidden)]
    pub fn note_late_end(&self) -> Result<()> {
        self.0.job().iter().for_each(|job| job.note_activity());
        Ok(())
    }

    /// Fails with the error that a handler is cancelled with, if it has to stop.
    #[doc(hidden)]
    pub fn check(&self) -> Result<()> {
        self.0.job().map_or(Ok(()), ponos::pool::Job::check_awake)?;
        self.stop_reason()?.and_then(|level| stopped(level, &TASK)).map_or(Ok(()), Err)
    }
}

/// # Reads
impl Job {
    /// Returns the results of the tasks that it came `after`, or of its batch, in their order. There is nothing in the place of a task
    /// that has failed, was cancelled or has returned nothing.
    ///
    /// *Errors*: `Fenced` if another worker has the task by now: stop; `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    #[cfg_attr(apigen, from_handler)]
    pub async fn results(self) -> Result<Vec<Option<Value>>> {
        let results = self.0.job()?.results().await?;
        Ok(results.into_iter().map(|result| result.filter(|result| !result.is_empty())).collect())
    }
}

/// # Writes
impl Job {
    /// Reports the progress of the task; `info` and `watch_progress` of the task show it. A replay does not report it again.
    ///
    /// *Errors*: `Fenced` if another worker has the task by now: stop; `Invalid` above `max_value`; `Closed`, `Timeout`,
    /// `Unavailable`. *Cost*: one round trip, which concurrent calls share.
    pub async fn progress(self, text: String) -> Result<()> {
        self.0.job()?.progress(text).await
    }

    /// Reports that a resident has started well, which `wait_ready` of its task waits for. One that calls
    /// `receive` need not call this.
    ///
    /// *Errors*: `Invalid` for a task that is no resident; `Fenced` if another worker has it by now: stop.
    /// *Cost*: one round trip, which concurrent calls share.
    pub async fn report_ready(self) -> Result<()> {
        self.0.job()?.report_ready().await
    }

    /// Adds a line to the log of the task, which `logs` of the task and its page in the dashboard show. A line is cut after 2,000 bytes.
    /// A replay does not add it again.
    ///
    /// *Errors*: `Fenced` if another worker has the task by now: stop. *Consistency*: the line is sent at once, and is stored before the
    /// task ends. A crash loses at most the last line. *Cost*: one write; the call waits only for earlier lines.
    pub async fn log(self, text: String) -> Result<()> {
        self.0.job()?.log(&text).await
    }

    /// Adds a child task to the same pool, unless another worker has this task by now, and returns its id. It has the same tenant, if the
    /// options name none.
    ///
    /// *Errors*: `Fenced` if another worker has the task by now: stop; those of the pool's `enqueue`. *Consistency*: when this
    /// returns, the child is stored. A replay gets the same id, and adds nothing. A retry adds those children again that no checkpoint has
    /// followed: give each a `task_id` to get it once. *Cost*: one round trip.
    pub async fn enqueue(self, kind: String, payload: Value, options: TaskOptions) -> Result<String> {
        self.0.job()?.enqueue(&kind, payload, options.core()?).await.map(|child| child.id())
    }

    /// Stores the result of a finished part of the task, so that a retry can skip that part: see `remembers` and `recall`. `once` does
    /// all three.
    ///
    /// *Errors*: as `progress`. *Consistency*: it is kept until the task is done. If the worker dies before this returns, the part may run
    /// again. *Cost*: one round trip, which concurrent calls share.
    #[cfg_attr(apigen, basis_of = "once")]
    pub async fn remember(self, name: String, origin: Origin, result: Value) -> Result<()> {
        let job = self.0.job()?;
        job.check_try_may_remember(origin).map_err(|error| error.at("job.remember", job.kind()))?;
        job.remember(&name, result).await
    }
}

/// # Writes
impl Job {
    /// Waits for the next message to a resident, and returns whether there is one. If not, the resident ends here, and its handler returns.
    ///
    /// Messages come in order. Several that wait are handed out one after the other, and count together: the answers and the kept state are
    /// stored with them, in one atomic step, when the handler asks for more. If the handler fails before that, its next run gets them
    /// again.
    ///
    /// *Errors*: `Invalid` for a task that was not started by `dispatch`; `Fenced` if another worker has the resident by now: that one gets
    /// the messages. *Cost*: one round trip, which concurrent calls share.
    #[cfg_attr(apigen, basis_of = "messages")]
    pub async fn receive(self) -> Result<bool> {
        self.0.task()?.mailbox()?.receive().await
    }
}

/// # Writes
impl Job {
    /// Ends the task with this result, together with a step on maps and streams: all is stored, or nothing. What the handler returns after
    /// that changes nothing.
    ///
    /// So the effects of a task are exact, however often it runs. The pool and all maps and streams of the step have to be in one scope.
    ///
    /// *Errors*: `Fenced` if another worker has the task by now; `Conflict` if a condition of the step does not hold; `Invalid` if a part of
    /// the step is not in the scope of the pool; the errors of its parts. Then nothing was stored, and the task continues. *Cost*: one round
    /// trip.
    pub async fn done_with(self, result: Value, step: Step) -> Result<()> {
        self.0.job()?.done_with(step.0, result).await
    }

    /// Ends the messages that the resident has received so far, together with a step on maps and streams: the kept state, the answers and
    /// the step are stored, or nothing.
    ///
    /// *Errors*: as `done_with`. After an error, `receive` returns the messages again.
    pub async fn ack_with(self, step: Step) -> Result<()> {
        self.0.task()?.mailbox()?.done_with(step.0).await
    }
}

/// # Local
impl Job {
    /// Returns the payload of the last message to the resident.
    pub fn message(&self) -> Result<Value> {
        self.0.task()?.mailbox()?.letter().map(|letter| letter.payload)
    }

    /// Returns whether the last message is a request, which the resident has to `answer`.
    pub fn asks(&self) -> Result<bool> {
        self.0.task()?.mailbox()?.letter().map(|letter| letter.asks)
    }

    /// Answers the last message, if it was a request. The caller gets the answer when the handler receives the next message.
    pub fn answer(&self, payload: Value) -> Result<()> {
        self.0.task()?.mailbox()?.answer(payload)
    }

    /// Keeps the state of the resident, together with the last message. Its next run gets it, on whatever worker.
    pub fn keep(&self, state: Value) -> Result<()> {
        self.0.task()?.mailbox()?.keep(state)
    }

    /// Returns the state that the resident has kept last, also in an earlier run; nothing if there is none.
    pub fn kept(&self) -> Result<Option<Value>> {
        Ok(self.0.task()?.mailbox()?.kept())
    }
}

/// # Local
///
/// If the task is not done when the handler returns, call `give_up`, `decline`, `postpone` or `leave_open` before.
impl Job {
    /// Makes the task a dead letter with this reason when the handler returns or fails: it is not retried.
    pub fn give_up(&self, reason: String) -> Result<()> {
        let end = Done::GiveUp(reason);
        self.0.job().iter().for_each(|job| job.end_if_workflow(&end));
        self.0.means(end);
        Ok(())
    }

    /// The result of the handler cannot be encoded. Gives the task up, unless nobody reads that. Returns whether it has.
    #[doc(hidden)]
    pub fn refuse_result(&self, cause: String) -> Result<bool> {
        let has_reader = self.0.job().ok().is_none_or(ponos::pool::Job::has_reader_of_result);
        if has_reader {
            self.give_up(format!("its result cannot be encoded: {cause}"))?;
        }
        Ok(has_reader)
    }

    /// Why the attempt fails although its handler returns now, with a result of this size.
    #[doc(hidden)]
    pub fn failure_of_return(&self, result_bytes: usize) -> Result<Option<String>> {
        Ok(self.0.job()?.failure_of_return(result_bytes))
    }

    /// Whether the task becomes a dead letter if this attempt fails.
    #[doc(hidden)]
    pub fn is_last_attempt(&self) -> Result<bool> {
        Ok(self.0.job()?.is_last_attempt())
    }

    /// If this attempt fails, the task is retried after this delay, even if it has no retries left.
    #[doc(hidden)]
    pub fn retry_after(&self, delay: Delay) -> Result<()> {
        self.0.job()?.retry_after(delay.0);
        Ok(())
    }

    /// Says that this worker cannot run the task, for example because a newer program has written its payload. When the handler returns
    /// or fails, the task goes to another worker without using a retry. If all have declined it, the attempt fails with this reason.
    ///
    /// A handler that fails because the payload cannot be decoded declines its task without this call.
    pub fn decline(&self, reason: String) -> Result<()> {
        match &*self.0 {
            HostedJob::Task(task) => task.job.decline(reason),
            HostedJob::Command(invocation) => invocation.fail(reason),
        }
        Ok(())
    }

    /// Runs the task again after this time, when the handler has returned. This does not count as a retry.
    pub fn postpone(&self, pause: Delay) -> Result<()> {
        self.0.means(Done::Back(pause.0));
        Ok(())
    }

    /// Leaves the task open when the handler returns, and returns a token. Any program can then end the task with this token, by
    /// `complete` or `fail` of the pool. If that does not happen within this time, the task is retried.
    pub fn leave_open(&self, within: Duration) -> Result<String> {
        self.0.means(Done::Later(within));
        Ok(self.0.job()?.token())
    }
}

/// A worker of a pool in this program.
#[doc(alias = "worker")]
#[cfg_attr(apigen, calls_handlers)]
pub struct Worker(pub Arc<HostedWorker>);

impl Worker {
    /// Waits until there is something to fetch, or the end.
    #[doc(hidden)]
    pub async fn wait(self) -> Result<()> {
        match &*self.0 {
            HostedWorker::Pool(worker) => worker.runtime().until(Condition::HasChanges).await,
            HostedWorker::Ring(commands) => commands.runtime().until(Condition::HasChanges).await,
        }
        // The other tasks of a claim are queued first. Otherwise the language is woken for each one.
        tokio::task::yield_now().await;
        Ok(())
    }

    /// For a language with an event loop: waits until that has to run all that is ready, so that a handler acts on one outcome before
    /// it gets the next. The next call says that it has. Returns false at the end.
    #[doc(hidden)]
    pub async fn next_round(self) -> Result<bool> {
        Ok(match &*self.0 {
            HostedWorker::Pool(worker) => worker.next_round(spoken() == Language::Node).await,
            HostedWorker::Ring(_) => false,
        })
    }

    /// Says how calls have ended; gives what is for handlers now, at most so many tasks; nothing at the end.
    #[doc(hidden)]
    pub fn turn(&self, max: Max, ended: Vec<CallEnd>) -> Result<Option<FetchedJobs>> {
        let ends = ended.into_iter().map(|CallEnd(number, end)| (number, end)).collect();
        Ok(match &*self.0 {
            HostedWorker::Pool(worker) => {
                worker.runtime().exchange(ends, max.0, |run| HostedJob::Task(worker.task(run)))
            }
            HostedWorker::Ring(commands) => commands.runtime().exchange(ends, max.0, HostedJob::Command),
        })
    }

    /// Says from any thread how calls have ended. Unlike `turn`, it does not show that the event loop runs.
    #[doc(hidden)]
    pub fn finish(&self, ended: Vec<CallEnd>) -> Result<()> {
        let ends = ended.into_iter().map(|CallEnd(number, end)| (number, end)).collect();
        match &*self.0 {
            HostedWorker::Pool(worker) => drop(worker.runtime().reply(ends)),
            HostedWorker::Ring(commands) => drop(commands.runtime().reply(ends)),
        }
        Ok(())
    }

    /// Returns how many tasks it is running.
    pub fn running(&self) -> Result<usize> {
        Ok(match &*self.0 {
            HostedWorker::Pool(worker) => worker.running(),
            HostedWorker::Ring(commands) => commands.running(),
        })
    }

    /// Waits until it has ended, because the worker, its pool or its client was closed.
    pub async fn ended(self) -> Result<()> {
        match &*self.0 {
            HostedWorker::Pool(worker) => worker.ended().await,
            HostedWorker::Ring(commands) => commands.ended().await,
        }
        Ok(())
    }

    /// Closes the worker. It takes no more tasks. Running tasks may finish within the
    /// `grace`; after that they are cancelled and run elsewhere, which does not count as a retry. It waits two more seconds for them to end.
    pub async fn close(self) -> Result<()> {
        match &*self.0 {
            HostedWorker::Pool(worker) => worker.close().await,
            HostedWorker::Ring(commands) => commands.close().await,
        }
        Ok(())
    }
}
