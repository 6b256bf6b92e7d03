//! Running tasks: which ones begin, how their handlers are called and stopped, and how their ends are written.

use std::convert::Infallible;
use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use tracing::Instrument;

use super::job::{Done, Job};
use super::node::{Node, State};
use super::run::{Ears, Run, stopped};
use crate::model::call::CancelLevel;
use crate::model::pool::fence::Fence;
use crate::model::pool::job::{Batch, Outcome, Record, State as Life, Work};
use crate::model::pool::limit::{self, Limit, Meter, is_batch};
use crate::model::pool::queue::Place;
use crate::model::pool::{JobId, Refused};
use crate::pool::BatchCounts;
use crate::rt::span;
use crate::stream::{Cancellation, caught};
use crate::time;

/// How long a task that could not be started stays aside: it is not as it was seen.
const ASIDE: Duration = Duration::from_millis(50);

/// How many tasks may have ended here that the engine does not know of: those that run meanwhile do not wait for their writes, but
/// if this worker dies, they all run again.
const ENDING: usize = 256;

/// How many runs may have begun whose start is still to be written. With a hundred thousand at once, a busy thread would renew the
/// lease of this worker too late.
const STARTING: usize = 1_024;

/// How long a task may run before its start is written.
const MOMENT: Duration = Duration::from_millis(2);

impl Node {
    /// Begins as many tasks as there is room for.
    pub(super) fn pump(self: &Arc<Self>, state: &mut State) {
        let (clock, now) = (self.now(), self.engine.now());
        if !state.life.is_on(clock) {
            return;
        }
        while state.tasks < self.options.concurrency
            && state.ending < ENDING
            && state.starting < STARTING
            && let Some((place, record)) = state.replica.next(now)
        {
            let Some(fence) = state.fence(place.0) else {
                state.replica.end(place.0);
                continue;
            };
            let limits = state.replica.limits(&record);
            let (mut run, ears) = Run::new(&record.spec);
            let is_unwritten = state.replica.may_begin_unwritten(fence, &record, &limits)
                && state.permits.take(clock, &limits);
            if is_unwritten {
                run.permits = limits;
            } else if let Some(name) = state.probes.ask(&limits) {
                // Others of this limit wait with it for the answer to one that was faster.
                state.replica.leave(&place, Some(&Refused::Limited { name, until: None, freed: 0 }));
                continue;
            } else {
                run.asked = limits;
            }
            let started = if is_unwritten { None } else { Some(state.limited) };
            state.starting += 1;
            state.tasks += usize::from(!run.is_resident);
            state.runs.insert(place.clone(), run);
            self.tasks.spawn(self.clone().run(place, fence, record, ears, started));
        }
        self.ask_for_permits(state);
        if state.replica.next_turn().is_some_and(|next| next < state.sleeps) {
            self.wake.notify_one();
        }
    }

    /// Asks for permits to start tasks, and gives back those that are not used, if it is time to.
    fn ask_for_permits(self: &Arc<Self>, state: &mut State) {
        let Some(asks) = state.permits.ask(self.now()) else { return };
        let (node, me) = (self.clone(), state.me);
        self.tasks.spawn(async move {
            let limits: Vec<_> = asks.iter().map(|ask| ask.limit.clone()).collect();
            let given = node.link.permit(me, asks).await;
            let mut state = node.state.lock();
            if state.me == me {
                match given {
                    Ok(given) => state.permits.answered(limits.into_iter().zip(given)),
                    Err(_) => state.permits.unanswered(),
                }
                node.pump(&mut state);
            }
        });
    }

    /// Runs a task from its start to its end. If its start is to be written first, `first` is what was known of limits when the task
    /// was chosen.
    async fn run(
        self: Arc<Self>,
        place: Place,
        fence: Fence,
        record: Arc<Record>,
        ears: Ears,
        first: Option<u64>,
    ) {
        let id = place.1.as_str();
        // A start that was asked for in this epoch and never heard of is asked for again.
        let start = match record.state {
            Life::Running(token, _) if token.epoch == fence.epoch => token.start,
            _ => record.starts + 1,
        };
        if let Some(limited) = first {
            let started =
                self.own(fence, |store, now| Ok(((), store.start(now, fence, id, start)?, Vec::new())));
            if let Err(why) = started.await {
                if !matches!(why, Refused::Limited { .. }) {
                    time::sleep(ASIDE).await;
                }
                let why = self.look_again(&record, why);
                return self.left(&place, Some((&why, limited)));
            }
            self.started(&place);
        }
        let ended = tokio::select! {
            biased;
            ended = self.call(id, fence, start, record, ears) => ended,
            never = self.tell_start(fence, id, start) => match never {},
        };
        self.over(&place);
        if let Some(outcome) = ended {
            // Drawn for the pause before the next try.
            let chance = if matches!(outcome, Outcome::Failed { .. }) { time::random_u64() } else { 0 };
            let run = (id, start);
            let ended = self.own(fence, |store, now| {
                let mut changes = store.begun(now, fence, run)?;
                changes.extend(store.finish(now, fence, run, (outcome.clone(), chance))?);
                Ok(((), changes, Vec::new()))
            });
            if let Err(refused) = ended.await {
                tracing::debug!(id, ?refused, "the end of a task does not count: it runs elsewhere");
                // Until this worker knows whose it is, it would begin again at once.
                time::sleep(ASIDE).await;
            }
        }
        self.left(&place, None);
    }

    /// The start of a task is written: others may start, and those of its limits may ask.
    fn started(self: &Arc<Self>, place: &Place) {
        let state = &mut *self.state.lock();
        let Some(run) = state.runs.get_mut(place) else { return };
        state.starting -= usize::from(std::mem::take(&mut run.is_starting));
        let (asked, permits) = (std::mem::take(&mut run.asked), std::mem::take(&mut run.permits));
        if !asked.is_empty() {
            state.probes.accepted(&asked);
            asked.iter().for_each(|limit| state.replica.queue.release(limit, u64::MAX));
        }
        if !permits.is_empty() {
            state.permits.spend(self.now(), &permits); // from now on it is counted itself
        }
        self.pump(state);
    }

    /// A task that waits for a batch is woken when that has ended. If the message is lost, or was faster than the refusal, it looks
    /// again after an eighth of the time that it has waited.
    fn look_again(&self, record: &Record, why: Refused) -> Refused {
        let now = self.engine.now();
        match why {
            Refused::Limited { name, until: None, freed } if is_batch(&name) => {
                let pause = (now.saturating_sub(record.asked) / 8).max(time::whole_ms(ASIDE));
                Refused::Limited { name, until: Some(now + pause), freed }
            }
            other => other,
        }
    }

    /// How the tasks of the batch have ended that a task has waited for.
    async fn batch(&self, fence: Fence, record: &Record) -> Option<BatchCounts> {
        let Some(Batch::End(name, tasks)) = &record.spec.batch else { return None };
        while self.may_act(fence) {
            match self.link.meter(limit::batch(name)).await {
                Ok(Meter { freed: failed, .. }) => {
                    return Some(BatchCounts { succeeded: tasks.saturating_sub(failed), failed });
                }
                Err(error) => tracing::debug!(%error, "the count of a batch cannot be read yet"),
            }
            time::sleep(time::jitter(ASIDE)).await;
        }
        None
    }

    /// Has the start of a task written that has run for a moment, if it was not: from then on others see that it runs, and if it
    /// kills its worker, that is counted.
    async fn tell_start(self: &Arc<Self>, fence: Fence, id: &str, start: u64) -> Infallible {
        time::sleep(MOMENT).await;
        let (node, id) = (self.clone(), JobId::new(id));
        // By itself: what is begun has to be ended, also if the handler returns now.
        self.tasks.spawn(async move {
            match node.begun(fence, &id, start).await {
                Ok(()) => node.started(&(fence.slot, id)),
                Err(refused) => {
                    tracing::debug!(%id, ?refused, "a task runs that is not to run here any more");
                }
            }
        });
        pending().await
    }

    /// Has the start of a task written, if it was not.
    pub(super) async fn begun(self: &Arc<Self>, fence: Fence, id: &str, start: u64) -> Result<(), Refused> {
        self.own(fence, |store, now| Ok(((), store.begun(now, fence, (id, start))?, Vec::new()))).await
    }

    /// Calls the handler of a task: how it has ended, unless the task is another's by now.
    async fn call(
        self: &Arc<Self>,
        id: &str,
        fence: Fence,
        start: u64,
        record: Arc<Record>,
        ears: Ears,
    ) -> Option<Outcome> {
        let kept = if record.spec.work == Work::Resident { self.kept(fence, id).await } else { None };
        let handler = self.handlers.0.get(record.spec.kind.name.as_str()).filter(|_| self.may_act(fence))?;
        let Ears { level, signals } = ears;
        let mut stop = signals.clone();
        let (cancellation, attempt) = (Cancellation(level.clone()), record.failures + 1);
        let (node, time_limit) = (self.clone(), record.spec.time_limit);
        let batch = self.batch(fence, &record).await;
        let job = Job { node, fence, id: id.into(), start, record, cancellation, batch, signals, kept };
        let failed = |error| Some(Outcome::Failed { error, pause: None, for_good: false });
        tokio::select! {
            biased;
            () = stopped(&mut stop) => {
                let is_fenced = *level.borrow() >= Some(CancelLevel::Fenced);
                // Its time here was over: that is no fault of the task.
                (!is_fenced).then_some(Outcome::HandedBack(0))
            }
            ended = caught(async { (handler.call)(job).await }).instrument(span("pool.work", &self.name)) => match ended {
                Ok(Ok(done)) => Some(self.storable(id, done).outcome(self.engine.now())),
                Ok(Err(error)) => {
                    tracing::warn!(id, attempt, error, "the handler failed");
                    failed(error)
                }
                Err(panic) => {
                    tracing::error!(id, attempt, panic, "the handler panicked");
                    failed(format!("the handler panicked: {panic}"))
                }
            },
            limit = self.out_of_time(fence, id, time_limit) => {
                tracing::warn!(id, attempt, ?limit, "the handler is stopped at its time limit");
                failed(format!("the handler ran for longer than its time limit of {limit:?}"))
            }
        }
    }

    /// Gives a task up whose result is too large: a retry would do the same work for the same result.
    fn storable(&self, id: &str, done: Done) -> Done {
        let Done::Result(result) = &done else { return done };
        let Err(error) = self.pool.check_size("the result", result) else { return done };
        tracing::warn!(id, %error, "the task is given up");
        Done::GiveUp(error.message().to_owned())
    }

    /// Waits until a handler has run for its limit, if it has one, and tells it so.
    async fn out_of_time(&self, fence: Fence, id: &str, limit: Option<u64>) -> Duration {
        let Some(limit) = limit.map(Duration::from_millis) else { return pending().await };
        Box::pin(time::sleep(limit)).await; // boxed, so that tasks without a limit need no room for the timer
        if let Some(run) = self.state.lock().runs.get(&(fence.slot, id.into())) {
            run.tell(CancelLevel::Deadline);
        }
        limit
    }

    /// The handler of a task has returned: another one has room.
    fn over(self: &Arc<Self>, place: &Place) {
        let mut state = self.state.lock();
        let state = &mut *state;
        if let Some(run) = state.runs.get_mut(place).filter(|run| !run.is_resident) {
            run.is_over = true;
            state.permits.give_back(&std::mem::take(&mut run.permits));
            state.starting -= usize::from(std::mem::take(&mut run.is_starting));
            state.tasks -= 1;
            state.ending += 1;
            self.pump(state);
        }
    }

    /// A task is not run here any more.
    fn left(self: &Arc<Self>, place: &Place, refused: Option<(&Refused, u64)>) {
        let mut state = self.state.lock();
        let state = &mut *state;
        let asked = if let Some(run) = state.runs.remove(place) {
            state.permits.give_back(&run.permits);
            state.starting -= usize::from(run.is_starting);
            if !run.is_resident {
                let count = if run.is_over { &mut state.ending } else { &mut state.tasks };
                *count -= 1;
            }
            run.asked
        } else {
            Vec::new()
        };
        state.replica.leave(place, refused.map(|(why, _)| why));
        let full = if let Some((Refused::Limited { name, .. }, _)) = refused { Some(name) } else { None };
        state.probes.failed(&asked, full.filter(|name| asked.contains(name)));
        let others = asked.iter().filter(|limit| Some(*limit) != full);
        others.for_each(|limit| state.replica.queue.release(limit, u64::MAX));
        if let Some((Refused::Limited { name, .. }, limited)) = refused {
            // What has changed meanwhile was heard before this was asleep, and wakes it now.
            let freed =
                if state.limited == limited { state.freed.get(name).copied() } else { Some(u64::MAX) };
            freed.into_iter().for_each(|freed| state.replica.queue.release(name, freed));
            if state.replica.store.limits().get(name.as_str()).is_some_and(Limit::has_permits) {
                state.permits.miss(self.now(), name);
            }
        }
        self.see_to(state, place.0);
        self.pump(state);
        if !state.holding.may_start(place.0) || state.replica.queue.is_mixed(place.0) {
            self.wake.notify_one(); // it may have been the last of a slot that others wait for
        }
    }
}
