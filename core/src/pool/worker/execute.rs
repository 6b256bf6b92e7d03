//! How a claimed task is run: its handler is called, and its end is queued for the next sync.

use std::borrow::Cow;
use std::future::pending;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use ponos_base::rt::span;
use ponos_base::time;
use ponos_base::time::settable::Busy;
use ponos_handler::{Admission, Host, Permit, first_line};
use ponos_model::error::{ErrorKind, Result};
use ponos_model::handler::call::{CancelLevel, Interrupt, PATIENCE, Stage, Terms};
use ponos_pool_model::pool::command::{Claim, Claimed, End, Ending};
use ponos_pool_model::pool::machine::resident_pause;
use ponos_pool_model::pool::records::Task;
use ponos_pool_model::pool::task::{Options, Outcome, shadow};
use tracing::Instrument;

use super::done::Done;
use super::hooks::{Change, Conclusion, DurableHooks, ResidentHooks};
use super::job::Job;
use super::observations::verdict;
use super::run::{Run, SharedRun};
use super::runner::{Runner, State};
use super::scheduler::LARGE_BODY_BYTES;
use crate::pool::shared::reads::unreadable;

/// How much the timers of two languages may differ.
const EARLY: Duration = Duration::from_millis(3);

/// After how many milliseconds a suspect is tried again that the quarantine has refused.
const REFUSED: u64 = 1_000;
/// How long a suspect waits before it starts, so that those which were refused beside it are given back first.
const SETTLE: Duration = Duration::from_millis(200);
/// How long a resident counts as a suspect.
const PROBATION: Duration = Duration::from_secs(5);

impl Runner {
    /// Begins the run of a task that the engine has handed over.
    pub(super) fn start(self: &Arc<Self>, state: &mut State, Claimed { id, head, body }: Claimed) {
        let Some(task) = Task::decode(id, head) else { return };
        let now = || self.pool.shared.engine.now();
        let refusal = |outcome| task.end(&Options::default(), outcome, now(), 0);
        let Some((options, payload)) = task.input(&body) else {
            return state.ends.push(refusal(Outcome::GiveUp(unreadable(&task.id).message().to_owned())));
        };
        if !self.lease.holds() || state.is_closing {
            return state.ends.push(refusal(Outcome::Unstarted));
        }
        let suspicion = task.suspicion();
        let Some(admission) = self.pool.shared.quarantine.admit(suspicion) else {
            if task.is_resident() {
                state.resident_refused_at = now();
            }
            return state.ends.push(End { at: now() + REFUSED, ..refusal(Outcome::Unstarted) });
        };
        // Residents that the quarantine has held back would all start at once, beside the one that crashes.
        if task.is_resident() && task.head.crashes > 1 {
            let at = state.resident_refused_at + resident_pause(&task);
            if at > now() {
                return state.ends.push(End { at, ..refusal(Outcome::Unstarted) });
            }
        }
        state.suspects.add(task.head.fence, suspicion);
        // The engine ends a claim at a task that takes the whole capacity for suspects.
        state.must_sync |= suspicion.share > 0;
        state.open += 1;
        if body.len() >= LARGE_BODY_BYTES {
            state.session.large_bodies.insert(task.head.fence, body.len());
        }
        // The handler of an earlier run may have stayed in memory without its claim.
        for (_, earlier) in state.runs.range((task.id.clone(), 0)..(task.id.clone(), task.head.fence)) {
            earlier.announce(Change::NextClaim);
        }
        let options = options.or(&self.handlers.defaults_of(&task.spec.kind));
        let time_limit = options.time_limit.map(Duration::from_millis);
        let gatherer = self.crew.gatherer.as_ref();
        let is_unlimited = task.is_resident() || gatherer.is_some();
        let permit =
            self.runtime.admit_under(&self.lease, Terms { is_unlimited, is_cooperative: false, time_limit });
        let together = gatherer.map(|gatherer| gatherer.place()).unwrap_or_default();
        let position = self.crew.first + self.index;
        let run = Arc::new(Run::new(position, task, options, body, payload, permit.call.clone(), together));
        state.runs.insert((run.task.id.clone(), run.task.head.fence), run.clone());
        // A test of a time limit wants the clock to pass its slow handler, and a resident never returns. A shared call holds the
        // clock itself, once its tasks are gathered.
        let is_passed_soon = time_limit.is_some() || is_unlimited;
        let busy = if is_passed_soon { Busy::handler() } else { Busy::library() };
        self.tasks.spawn(self.clone().run(run, permit, Some(admission), busy));
    }

    async fn run(
        self: Arc<Self>,
        run: Arc<Run>,
        permit: Permit<SharedRun>,
        mut admission: Option<Admission>,
        busy: Busy,
    ) {
        if let Some(admission) = admission.take_if(|_| run.task.is_resident() && run.task.head.crashes > 0) {
            self.tasks.spawn(time::sleep(PROBATION).map(|()| drop(admission)));
        }
        let ended = {
            let mut call = pin!(self.call(&run));
            tokio::select! {
                biased;
                ended = run.call.unless_interrupted(call.as_mut()) => Some(ended),
                () = run.until_claim_is_released() => {
                    Box::pin(self.release_claim(&run)).await;
                    busy.rest(None);
                    drop(run.call.unless_interrupted(call).await);
                    None
                }
            }
        };
        run.leave_place();
        if matches!(ended, None | Some(Err(Interrupt::Suspended))) {
            Box::pin(self.until_unwound(&run)).await;
        }
        let fence = run.task.head.fence;
        let mut last_end = None;
        let mut verdict = None;
        let mut lingers = false;
        if let Some(ended) = ended {
            let (end, has_succeeded) = self.end_of(&run, ended).await;
            verdict = has_succeeded;
            // Nobody here can end a handler of another language. It keeps its capacity until it has returned.
            lingers = self.runtime.host == Host::Foreign && run.call.status().stage == Stage::Running;
            last_end = Some(if lingers { Box::pin(self.cast_shadow(&run, end)).await } else { end });
        }
        let mut locked = self.state.lock();
        let state = &mut *locked;
        state.runs.remove(&(run.task.id.clone(), fence));
        if let Some(has_succeeded) = verdict {
            state.observations.record(&run.task, has_succeeded, self.pool.shared.engine.now());
        }
        state.suspects.remove(|other| *other == fence);
        drop((permit, admission));
        match last_end {
            Some(end) => self.report_end(state, end, !lingers),
            None => {
                state.must_sync |= !state.is_listed_idle || run.task.head.crashes > 0;
                self.wake_scheduler();
            }
        }
        drop(locked);
        if self.crew.gatherer.is_none() {
            self.supervisor.offer_capacity();
        }
        run.busy.get().inspect(|busy| busy.rest(None));
    }

    /// Lets the task wait while its handler stays in memory.
    async fn release_claim(&self, run: &Run) {
        let (end, _) = self.end_of(run, Err(Interrupt::Suspended)).await;
        self.report_end(&mut self.state.lock(), end, true);
        run.busy.get().inspect(|busy| busy.rest(None));
    }

    /// Reports the end of a task whose handler still runs. Returns that of its shadow, when the handler has returned.
    async fn cast_shadow(&self, run: &Run, end: End) -> End {
        self.report_end(&mut self.state.lock(), End { lingers: true, ..end }, true);
        run.call.until(|status| status.stage == Stage::Returned).await;
        let fence = run.task.head.fence;
        End { claim: Claim { id: shadow(fence), fence }, ..End::default() }
    }

    /// Ends the writes of a run. Returns its end, and whether it counts as a success or a failure.
    async fn end_of(&self, run: &Run, ended: Result<Outcome, Interrupt>) -> (End, Option<bool>) {
        let Conclusion { outcome, resets_failures, is_stored } = run.conclude(self, ended).await;
        let mut decided = None;
        let mut children = Vec::new();
        run.control.send_modify(|control| {
            control.is_over = true;
            decided = control.outcome.take();
            children = std::mem::take(&mut control.children);
        });
        children.iter().for_each(|child| self.pool.shared.parents.remove(child, run.task.head.fence));
        let now = self.pool.shared.engine.now();
        let outcome = decided.unwrap_or(outcome);
        let chance = if matches!(outcome, Outcome::Failed(_)) { time::random_u64() } else { 0 };
        if let Some(meters) = self.meters.get(&run.task.spec.kind) {
            meters.record(&run.task, &outcome, now);
        }
        let verdict = verdict(&run.task, &outcome);
        let mut task = Cow::Borrowed(&run.task);
        if resets_failures {
            task.to_mut().head.failures = 0;
        }
        let mut options = Cow::Borrowed(&run.options);
        let control = run.control.borrow();
        if control.shares_failure || control.retry_pause.is_some() {
            options.to_mut().retries = Some(u32::MAX);
        }
        if let Some(pause) = control.retry_pause {
            options.to_mut().backoff = Some((pause, pause));
        }
        let end = match outcome {
            // This changes nothing, unless the engine has lost the stored end.
            _ if is_stored => task.end(&options, Outcome::Postponed(0), now, 0),
            Outcome::Postponed(0) if control.keeps_turn => {
                End { ending: Ending::Held, ..task.end(&options, outcome, now, 0) }
            }
            _ => task.end(&options, outcome, now, chance),
        };
        (end, verdict)
    }

    /// Queues an end for the next sync: that of a task, or of its shadow.
    fn report_end(&self, state: &mut State, end: End, is_of_task: bool) {
        state.ends.push(end);
        if is_of_task {
            state.open -= 1;
            self.keep_capacity_of_ended_task();
        }
        self.wake_scheduler();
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
        if run.task.head.crashes > 1 && !run.task.is_resident() {
            Box::pin(time::sleep(SETTLE)).await;
        }
        if run.before_handler(self).await.is_err() {
            return Outcome::Unstarted;
        }
        let handler = async {
            match &self.crew.gatherer {
                Some(gatherer) => Box::pin(self.run_together(gatherer, run)).await,
                None => self.call_handler(run).await,
            }
        };
        let mail =
            async { if run.task.is_resident() { run.follow_inbox(self).await } else { pending().await } };
        let ended = tokio::select! {
            biased;
            ended = handler.instrument(span("pool.work", self.pool.name())) => ended,
            never = mail => match never {},
        };
        if let Some(suspension) = run.after_handler(self, &ended).await {
            return suspension;
        }
        let is_given_up = matches!(ended, Ok(Done::GiveUp(_)));
        let declined = run.control.borrow().declined.clone();
        if let Some(reason) = declined.filter(|_| !is_given_up) {
            return self.decline(run, reason).await;
        }
        match run.outcome_of_handler(self, ended).await {
            done @ Outcome::Done(_) if run.task.is_resident() => run.outcome_of_return(self, done),
            outcome => outcome,
        }
    }

    pub(super) async fn call_handler(self: &Arc<Self>, run: &Arc<Run>) -> Result<Done, String> {
        let call = |SharedRun(own)| run.observe(self.handlers.call(Job::new(self.clone(), own)));
        match self.runtime.host {
            Host::Rust => self.in_handler(run, run.call.run(SharedRun(run.clone()), call)).await,
            Host::Foreign => run.host().await,
        }
    }

    /// Gives a suspended handler of another language the time to return, so that it needs no shadow.
    async fn until_unwound(&self, run: &Run) {
        if self.runtime.host == Host::Foreign {
            tokio::select! {
                biased;
                () = run.call.until(|status| status.stage == Stage::Returned) => {}
                () = time::sleep_awake(time::awake() + PATIENCE) => {}
            }
        }
    }

    /// Reads what earlier runs have stored.
    async fn load(&self, run: &Run) -> Result<()> {
        run.load_journal(self).await?;
        if run.task.is_resident() { run.load_inbox(self).await } else { Ok(()) }
    }

    /// What the end of a handler means for a task without checkpoints. A failure is not retried if `is_final` says so.
    pub(crate) fn outcome(
        &self,
        run: &Run,
        ended: Result<Done, String>,
        is_final: impl FnOnce(&str) -> bool,
    ) -> Outcome {
        let (id, kind, attempt) =
            (run.task.id.as_str(), run.task.spec.kind.as_str(), run.task.head.failures + 1);
        match ended {
            Ok(Done::Result(result)) => self.outcome_of_result(run, result),
            Ok(Done::Again(_)) if run.task.is_resident() => {
                Outcome::GiveUp("a resident cannot begin again: let it keep its state".to_owned())
            }
            Ok(Done::Again(payload)) => match self.pool.shared.check_size("the payload", &payload) {
                Ok(()) => Done::Again(payload).outcome(&run.body),
                Err(error) => Outcome::GiveUp(error.message().to_owned()),
            },
            Ok(done) => {
                if matches!(done, Done::Back(_)) {
                    run.control.send_modify(|control| control.is_postponed = true);
                }
                done.outcome(&run.body)
            }
            // A handler that keeps the time itself, as a context of Go does, may fail just before the timer here.
            Err(_) if run.call.deadline().is_some_and(|deadline| deadline <= time::now() + EARLY) => {
                time_out(run)
            }
            // Its error is the answer to its cancellation.
            Err(error) if run.call.status().level == Some(CancelLevel::Cancelled) => Outcome::Failed(error),
            Err(error) => {
                if !self.runtime.host.logs_failures() {
                    tracing::warn!(?id, ?kind, attempt, error = ?first_line(&error), "the handler failed");
                }
                let is_final = is_final(&error) && !run.task.is_resident();
                if is_final { Outcome::GiveUp(error) } else { Outcome::Failed(error) }
            }
        }
    }
}

/// The outcome of a run whose handler was stopped.
pub(crate) fn interrupted(run: &Run, interrupt: Interrupt) -> Outcome {
    match interrupt {
        Interrupt::TimeLimit => time_out(run),
        Interrupt::Unfetched => Outcome::Unstarted,
        Interrupt::Grace if run.task.is_resident() => run.outcome_after_grace(),
        Interrupt::Grace => {
            let Task { id, spec, .. } = &run.task;
            tracing::warn!(?id, kind = ?spec.kind, "the handler is stopped at the end of its grace; unless cancelled, the task runs again");
            Outcome::Postponed(0)
        }
        Interrupt::Lost | Interrupt::Suspended => Outcome::Postponed(0),
    }
}

fn time_out(run: &Run) -> Outcome {
    run.call.tell(CancelLevel::Deadline);
    let limit = Duration::from_millis(run.options.time_limit.unwrap_or_default());
    let Task { id, spec, .. } = &run.task;
    tracing::warn!(?id, kind = ?spec.kind, ?limit, "the handler is stopped at its time limit");
    Outcome::Failed(run.time_limit_error())
}

impl Run {
    /// Has the language run its handler.
    pub(super) async fn host(self: &Arc<Self>) -> Result<Done, String> {
        self.with_meaning(self.call.host(SharedRun(self.clone())).await.map(Done::Result))
    }

    /// The end of its handler, or what the handler has said that this means.
    pub(super) fn with_meaning(&self, end: Result<Done, String>) -> Result<Done, String> {
        match self.control.borrow().meaning.clone() {
            // A handler may give up and then fail, so that its error is logged.
            Some(Done::GiveUp(reason)) => Ok(Done::GiveUp(reason)),
            meaning => end.map(|done| meaning.unwrap_or(done)),
        }
    }
}
