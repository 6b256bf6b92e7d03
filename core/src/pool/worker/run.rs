//! A run of a claimed task: how its handler is called and stopped, and how its end is reported.

use std::collections::BTreeMap;
use std::future::{pending, poll_fn};
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::watch;
use tracing::Instrument;

use super::inbox::Mail;
use super::job::{Done, Job};
use super::runner::{Runner, State};
use crate::error::{ErrorKind, Result};
use crate::model::call::CancelLevel;
use crate::model::pool::command::{Claim, Claimed, End};
use crate::model::pool::keys::{self, Fields, part};
use crate::model::pool::records::Task;
use crate::model::pool::task::{Moves, Options, Outcome, shadow};
use crate::pool::reads::unreadable;
use crate::rt::span;
use crate::stream::{Cancellation, caught};
use crate::time::settable::Busy;
use crate::time::{self, Instant};

/// Waits beyond this are the same as none that ends.
const CENTURY: Duration = Duration::from_secs(100 * 365 * 86_400);

/// A run of a task on this worker.
pub(super) struct Run {
    pub(super) task: Task,
    pub(super) options: Options,
    pub(super) payload: Bytes,
    /// When its time limit ends.
    pub(super) deadline: Option<Instant>,
    /// The results that this run and earlier ones have stored.
    pub(super) steps: Mutex<BTreeMap<String, Bytes>>,
    level: watch::Sender<Option<CancelLevel>>,
    pub(super) control: watch::Sender<Control>,
}

/// What decides how a run goes on.
#[derive(Default)]
pub(super) struct Control {
    /// When its handler is stopped, because it has had its grace.
    pub(super) grace_ends: Option<Instant>,
    /// Whether its handler is stopped where it waits.
    is_stopped: bool,
    /// Whether its end is decided. From then on its writes are refused.
    pub(super) is_over: bool,
    /// Whether a handler of another language has it. Nobody here can end that one.
    pub(super) is_foreign: bool,
    /// Whether its handler has returned.
    has_returned: bool,
    /// How many of its writes are under way.
    pub(super) writes: usize,
    /// Its outcome, whatever its handler returns: after a step that has ended it, or a resident's last turn.
    pub(super) outcome: Option<Outcome>,
    /// Whether the end of its grace ends the task for good: it is a resident that was stopped.
    pub(super) ends_with_grace: bool,
    /// The messages of a resident.
    pub(super) mail: Mail,
}

/// The first line of an error, for a log. The task's info has all of it.
pub(super) fn first_line(text: &str) -> &str {
    text[..text.floor_char_boundary(500)].lines().next().unwrap_or_default()
}

impl Run {
    pub(super) fn cancellation(&self) -> Cancellation {
        Cancellation(self.level.subscribe())
    }

    /// Waits until the control is as `is_so` wants it.
    pub(super) async fn until(&self, is_so: impl FnMut(&Control) -> bool) {
        drop(self.control.subscribe().wait_for(is_so).await);
    }

    /// Tells the handler that it is to end; that only gets harder.
    pub(super) fn tell(&self, level: CancelLevel) {
        self.level.send_if_modified(|told| std::mem::replace(told, (*told).max(Some(level))) < Some(level));
    }

    /// Stops the handler where it waits.
    pub(super) fn stop(&self, level: CancelLevel) {
        self.tell(level);
        self.control.send_if_modified(|control| !std::mem::replace(&mut control.is_stopped, true));
    }

    /// Lets the handler finish within `grace`. A resident gets its last turn.
    pub(super) fn drain(&self, grace: Duration) {
        self.tell(CancelLevel::Draining);
        self.control.send_modify(|control| {
            let ends = time::now() + grace.min(CENTURY);
            control.grace_ends = Some(control.grace_ends.map_or(ends, |before| before.min(ends)));
            (control.mail.drains, control.ends_with_grace) = (true, false);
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

    /// The engine has news: a resident looks what it is, and a task was cancelled.
    pub(super) fn signal(&self) {
        if self.task.is_resident() {
            self.control.send_modify(|control| control.mail.has_news = true);
        } else {
            self.tell(CancelLevel::Cancelled);
        }
    }

    /// Waits until the handler has returned, at most until the grace of a worker that closes is over.
    pub(super) async fn returned(&self, grace: Duration) {
        let ends = self.control.borrow().grace_ends.unwrap_or_else(|| time::now() + grace.min(CENTURY));
        tokio::select! {
            biased;
            () = self.until(|control| control.has_returned) => {}
            () = time::sleep_until(ends) => {}
        }
    }

    /// Waits until the handler has to be stopped, and returns the outcome.
    async fn interruption(&self) -> Outcome {
        let mut control = self.control.subscribe();
        loop {
            let (is_stopped, grace_ends) = {
                let control = control.borrow_and_update();
                (control.is_stopped, control.grace_ends)
            };
            if is_stopped {
                return Outcome::Postponed(0);
            }
            let Some(next) = grace_ends.into_iter().chain(self.deadline).min() else {
                drop(control.changed().await);
                continue;
            };
            tokio::select! {
                biased;
                _ = control.changed() => {}
                // Boxed, so that tasks without a timer need no room for one.
                () = Box::pin(time::sleep_until(next)) => {
                    if Some(next) == self.deadline {
                        return self.time_out();
                    }
                    self.stop(CancelLevel::Cancelled);
                    if control.borrow().ends_with_grace {
                        return Outcome::Done(Bytes::new());
                    }
                }
            }
        }
    }

    fn time_out(&self) -> Outcome {
        self.tell(CancelLevel::Deadline);
        let limit = Duration::from_millis(self.options.time_limit.unwrap_or_default());
        let (id, kind) = (self.task.id.as_str(), self.task.spec.kind.as_str());
        tracing::warn!(?id, ?kind, ?limit, "the handler is stopped at its time limit");
        Outcome::Failed(format!("the handler ran for longer than its time limit of {limit:?}"))
    }
}

impl Runner {
    /// Begins the run of a task that the engine has handed over.
    pub(super) fn start(self: &Arc<Self>, state: &mut State, Claimed { id, head, body }: Claimed) {
        let Some(task) = Task::decode(id, head) else { return };
        let mut refuse = |outcome| {
            state.ends.push(task.end(&Options::default(), outcome, self.pool.shared.engine.now(), 0))
        };
        let Some((options, payload)) = Options::of_body(&body) else {
            return refuse(Outcome::GiveUp(unreadable(&task.id).message().to_owned()));
        };
        if !self.has_lease() || self.is_closing() {
            return refuse(Outcome::Unstarted);
        }
        let options = options.or(&self.handlers.defaults_of(&task.spec.kind));
        let deadline =
            options.time_limit.map(|limit| time::now() + Duration::from_millis(limit).min(CENTURY));
        let (level, steps, control) = Default::default();
        let run = Arc::new(Run { task, options, payload, deadline, steps, level, control });
        state.tasks += usize::from(!run.task.is_resident());
        (state.suspects, state.open) = (state.suspects.saturating_add(run.task.suspicion()), state.open + 1);
        state.runs.insert((run.task.id.clone(), run.task.head.fence), run.clone());
        self.tasks.spawn(self.clone().run(run, Busy::new()));
    }

    async fn run(self: Arc<Self>, run: Arc<Run>, _busy: Busy) {
        let outcome = tokio::select! {
            biased;
            outcome = run.interruption() => outcome,
            outcome = self.call(&run) => outcome,
        };
        let mut ending = (outcome, false);
        run.control.send_modify(|control| {
            control.is_over = true;
            ending = (control.outcome.take().unwrap_or_else(|| ending.0.clone()), control.is_foreign);
        });
        let (outcome, lingers) = ending;
        let chance = if matches!(outcome, Outcome::Failed(_)) { time::random_u64() } else { 0 };
        let end = run.task.end(&run.options, outcome, self.pool.shared.engine.now(), chance);
        self.report_end(&run, End { lingers, ..end }, (true, !lingers));
        if lingers {
            run.until(|control| !control.is_foreign).await;
            let claim = Claim { id: shadow(run.task.head.fence), fence: run.task.head.fence };
            self.report_end(&run, End { claim, ..End::default() }, (false, true));
        }
    }

    /// Queues an end for the next sync. A run is first closed, and its room is free when its handler has returned.
    fn report_end(&self, run: &Run, end: End, (is_closed, has_returned): (bool, bool)) {
        let state = &mut *self.state.lock();
        state.ends.push(end);
        state.open -= usize::from(is_closed);
        if has_returned {
            state.runs.remove(&(run.task.id.clone(), run.task.head.fence));
            state.tasks -= usize::from(!run.task.is_resident());
            state.suspects = state.suspects.saturating_sub(run.task.suspicion());
            run.control.send_modify(|control| control.has_returned = true);
        }
        self.wake.notify_one();
    }

    /// Calls the handler, and waits for the writes that it has begun.
    async fn call(self: &Arc<Self>, run: &Arc<Run>) -> Outcome {
        if run.task.head.has_parts || run.task.is_resident() {
            match Box::pin(self.load(run)).await.map_err(|error| error.kind()) {
                Ok(()) => {}
                Err(ErrorKind::Internal) => {
                    return Outcome::GiveUp(unreadable(&run.task.id).message().to_owned());
                }
                Err(_) => return Outcome::Unstarted,
            }
        }
        let job = Job::new(self.clone(), run.clone());
        let mut handler = pin!(
            caught(async { self.handlers.call(job).await }).instrument(span("pool.work", self.pool.name()))
        );
        // After a pause of the process, the handler must not run before the loop of the lease has noticed it.
        let guarded = poll_fn(|context| {
            if self.has_lease() {
                return handler.as_mut().poll(context);
            }
            run.stop(CancelLevel::Fenced);
            Poll::Pending
        });
        let mail = async {
            if run.task.is_resident() { Box::pin(self.fetch_mail(run)).await } else { pending().await }
        };
        let ended = tokio::select! {
            biased;
            ended = guarded => ended,
            never = mail => match never {},
        };
        if run.control.borrow().writes > 0 {
            run.until(|control| control.writes == 0).await;
        }
        self.outcome(run, ended)
    }

    /// Reads what earlier runs have stored.
    async fn load(&self, run: &Run) -> Result<()> {
        let (shared, prefix) = (&self.pool.shared, keys::parts(&run.task).then(part::STEP));
        if run.task.head.starts > 1 {
            let keys = shared.entries(&prefix).await?;
            let steps = keys.iter().zip(shared.get(&keys).await?);
            let steps =
                steps.filter_map(|(key, result)| Some((keys::text(&key[prefix.len()..]).into(), result?)));
            *run.steps.lock() = steps.collect();
        }
        if run.task.is_resident() { self.receive(run, true).await } else { Ok(()) }
    }

    fn outcome(&self, run: &Run, ended: Result<Result<Done, String>, String>) -> Outcome {
        let (id, kind, attempt) =
            (run.task.id.as_str(), run.task.spec.kind.as_str(), run.task.head.failures + 1);
        match ended {
            Ok(Ok(Done::Result(result))) => match self.pool.shared.check_size("the result", &result) {
                Ok(()) => Outcome::Done(result),
                // A retry would do the same work for the same result.
                Err(error) => Outcome::GiveUp(error.message().to_owned()),
            },
            Ok(Ok(done)) => done.outcome(),
            Ok(Err(error)) => {
                tracing::warn!(?id, ?kind, attempt, error = ?first_line(&error), "the handler failed");
                Outcome::Failed(error)
            }
            Err(panic) => {
                tracing::error!(?id, ?kind, attempt, panic = ?first_line(&panic), "the handler panicked");
                Outcome::Failed(format!("the handler panicked: {panic}"))
            }
        }
    }
}
