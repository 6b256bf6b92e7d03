//! Ends the run of a handler that only waits, when `idleness.rs` of the model says so.

use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_model::handler::call::{CancelLevel, PATIENCE, Stage};
use ponos_pool_model::pool::durable::idleness::{
    Branches, Idleness, RUNNING_BRANCH_MS, SETTLE_MS, Stop, UNSEEN_BRANCH_MS,
};
use ponos_pool_model::pool::records::Bounds;
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::task::Outcome;
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{NEVER, keys};

use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;

/// Idleness is counted in ticks of at most this length, so that a pause of the process does not count.
const MAX_TICK_MS: u64 = 500;

/// A handler without a claim is stopped this long before its time limit, which its language may keep by itself.
const TIME_LIMIT_MARGIN: Duration = Duration::from_millis(200);

impl Run {
    pub(super) fn report_branches(&self, branches: Branches) {
        if self.journal().report_branches(branches) {
            self.durable.wakers.idleness.notify_one();
        }
    }

    pub(super) fn warn_of_stopped_branch(&self) {
        tracing::warn!(
            id = ?self.task.id, kind = ?self.task.spec.kind,
            "a task is suspended beside other work or a timer of its handler, which goes on only after the wait: \
             put that work into once, and give the call itself a timeout"
        );
    }
}

impl Job {
    /// Takes in what the language shows of the handler's branches.
    #[doc(hidden)]
    pub fn report_branches(&self, branches: Branches) {
        self.run.report_branches(branches);
    }

    /// To be called at the start of each call, and at the return of a handler. One from a branch that a suspension has missed wakes the task again.
    #[doc(hidden)]
    pub fn note_activity(&self) {
        // A handler that was told to stop makes calls while it cleans up.
        let was_just_stopped =
            self.run.durable.stopped_at.get().is_some_and(|at| time::awake() < *at + PATIENCE);
        let is_unwinding = was_just_stopped
            && !self.runner.supervisor.durable.rounds.borrow().never_unwinds
            && self.run.call.status().stage == Stage::Running;
        if is_unwinding || !self.run.journal().take_late_branch() {
            return;
        }
        if self.run.durable.stopped_at.get().is_some() {
            tracing::warn!(
                id = ?self.id(), kind = ?self.kind(),
                "other work or a timer of a handler has ended after its task was suspended, and begins anew: \
                 put that work into once, and give the call itself a timeout"
            );
        }
        self.run.stop_handler();
        // It has had its longest time already.
        let Some(signal) = self.run.journal().late_branch_signal() else {
            return self.run.warn_of_stopped_branch();
        };
        let run = self.run.clone();
        let task = self.runner.pool.handle(run.task.id.clone());
        let pass = self.runner.last_duties.clone().try_read_owned();
        self.runner.tasks.spawn(async move {
            let _pass = pass;
            // A conflict says that the task has ended, or has the signal.
            if task.signal(&signal, Bytes::new()).await.is_err_and(|error| error.passes()) {
                run.warn_of_stopped_branch();
            }
        });
    }

    pub(super) async fn suspend_when_idle(&self) {
        let run = &self.run;
        let is_claim_needed = self.is_claim_needed().await;
        let mut idle_ms = 0;
        let mut last_mark = None;
        loop {
            let mark = run.journal().idle_mark();
            if std::mem::replace(&mut last_mark, mark) != mark {
                idle_ms = 0;
            }
            if mark.is_none() {
                run.durable.wakers.idleness.notified().await;
                continue;
            }
            // What the handler has done before this wait must outlast a crash.
            if self.has_unstored_effects() && self.store_events().await.is_ok() {
                continue;
            }
            let (patience_ms, _) = self.decide(is_claim_needed);
            if idle_ms >= patience_ms {
                match self.try_to_stop(mark, idle_ms, is_claim_needed).await {
                    Some(Stop::ReleaseClaim) => return self.stay_without_claim().await,
                    Some(_) => return,
                    None => {}
                }
            }
            let tick_ms = patience_ms.saturating_sub(idle_ms).clamp(SETTLE_MS, MAX_TICK_MS);
            tokio::select! {
                biased;
                () = run.durable.wakers.idleness.notified() => {}
                () = self.idle_tick(tick_ms) => idle_ms += tick_ms,
            }
        }
    }

    /// The time of a language that is too busy to run the handler does not count.
    async fn idle_tick(&self, tick_ms: u64) {
        time::sleep_awake(time::awake() + Duration::from_millis(tick_ms)).await;
        self.runner.runtime.until_fetch().await;
    }

    fn decide(&self, is_claim_needed: bool) -> (u64, Stop) {
        let now = self.engine_time();
        // Only the engine lets a waiting task expire.
        if (1..=now).contains(&self.run.task.head.deadline) {
            return (0, Stop::Suspend);
        }
        let is_full = self.runner.runtime.with(|calls| calls.capacity() == 0);
        let longest_pause_ms = match self.time_left() {
            _ if self.is_in_test() => 0,
            // The function needs some of the time too.
            Some(left) => time::whole_ms(left / 2).min(RUNNING_BRANCH_MS),
            None => RUNNING_BRANCH_MS,
        };
        let is_draining = self.stop_reason() == Some(CancelLevel::Draining);
        let journal = self.run.journal();
        let is_permit_needed = is_full && !journal.has_lent_permit;
        Idleness { is_claim_needed, is_permit_needed, is_draining, ..journal.idleness(now, longest_pause_ms) }
            .decide()
    }

    /// Returns how the run has ended, unless the handler has done something meanwhile.
    async fn try_to_stop(&self, mark: Option<u64>, idle_ms: u64, is_claim_needed: bool) -> Option<Stop> {
        let run = &self.run;
        self.runner.runtime.until_fetch().await;
        let (patience_ms, stop) = self.decide(is_claim_needed);
        if idle_ms < patience_ms
            || run.control.borrow().writes > 0
            || run.call.status().stage != Stage::Running
        {
            return None;
        }
        let mut journal = run.journal();
        let has_stopped = journal.idle_mark() == mark
            && match stop {
                Stop::HandOver => journal.stop(Outcome::Postponed(0)),
                Stop::Suspend | Stop::ReleaseClaim => journal.suspend(self.engine_time()),
            };
        if has_stopped && stop != Stop::ReleaseClaim {
            run.stop_handler();
        }
        has_stopped.then_some(stop)
    }

    async fn stay_without_claim(&self) {
        let run = &self.run;
        run.durable.wakers.release.notify_one();
        let time_left = self.time_left().map_or(Duration::MAX, |left| left.saturating_sub(TIME_LIMIT_MARGIN));
        tokio::select! {
            biased;
            () = time::sleep_awake(time::awake() + time_left.min(Duration::from_millis(UNSEEN_BRANCH_MS))) => {}
            () = run.durable.wakers.next_run.notified() => {}
            // The task ends with the test, so nothing is lost.
            () = run.call.until(|status| status.level.is_some()), if self.is_in_test() => {}
        }
        run.stop_handler();
    }

    fn is_in_test(&self) -> bool {
        self.runner.pool.shared.engine.replays() || time::settable::is_on()
    }

    /// A waiting task counts for no limit, uses up no time limit, and survives its worker whatever its `crashes` are.
    async fn is_claim_needed(&self) -> bool {
        let task = &self.run.task;
        let is_limited = self.run.options.time_limit.is_some();
        if is_limited || task.head.crashes >= task.spec.crashes || self.is_in_test() {
            return true;
        }
        let mut names = vec![keys::tenant_limit(&*task.spec.tenant), keys::kind_limit(&*task.spec.kind)];
        names.extend(keys::key_limit_of(task));
        let limits = self.runner.pool.shared.rows(Table::Limits, &names).await.unwrap_or_default();
        limits.into_iter().flatten().filter_map(Bounds::decode).any(|bounds| bounds.running < NEVER)
    }
}
