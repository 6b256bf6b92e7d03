//! The waits of a run, and what its handler may begin while it is cancelled, drained or suspended.

use std::time::Duration;

use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::handler::call::{Calls, CancelLevel};
use ponos_pool_model::pool::NEVER;
use ponos_pool_model::pool::durable::journal::{Journal, Wait};
use ponos_pool_model::pool::keys;
use ponos_pool_model::pool::records::Bounds;
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::task::Outcome;
use ponos_pool_model::pool::wire::Wire;

use super::records::Work;
use crate::pool::shared::fenced;
use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;
use crate::pool::worker::scheduler::backoff;

/// How long a function of `once` is waited for after its handler has returned.
const OUTLAST: Duration = Duration::from_secs(60);

/// A wait that the journal counts, until it is dropped.
struct Open<'a>(&'a Run, u64);

impl Drop for Open<'_> {
    fn drop(&mut self) {
        self.0.journal().close(self.1);
        self.0.durable.wakers.changed();
    }
}

/// The error that the handler of a suspended task gets.
#[must_use]
pub fn suspended() -> Error {
    Error::new(
        ErrorKind::Suspended,
        "the task is suspended, and its handler is called again later: pass this error on",
    )
}

impl Run {
    /// Ends the run with this outcome, and stops its handler.
    pub(super) fn stop(&self, outcome: Outcome) {
        self.stop_if(|journal| journal.stop(outcome));
    }

    /// Tells the handler that its task is suspended.
    pub(super) fn stop_handler(&self) {
        self.durable.stopped_at.get_or_init(time::awake);
        self.call.with(Calls::suspend);
    }

    /// Ends the waits of a handler that has returned. Returns whether a function of `once` still runs.
    pub(super) fn close_journal(&self) -> bool {
        let mut journal = self.journal();
        journal.returned();
        if self.durable.is_followed.get().is_some() {
            self.durable.wakers.outcomes.notify_waiters();
            self.durable.deliveries.lock().clear();
        }
        journal.is_working() && journal.suspension().is_none()
    }

    /// Stops the handler if `decide` has suspended the journal. No call of the handler comes in between.
    pub(super) fn stop_if(&self, decide: impl FnOnce(&mut Journal) -> bool) -> bool {
        let mut journal = self.journal();
        let stops = decide(&mut journal);
        if stops {
            self.stop_handler();
        }
        stops
    }
}

impl Job {
    /// Fails with `Suspended` if this run has been suspended.
    #[doc(hidden)]
    pub fn check_awake(&self) -> Result<()> {
        if self.run.journal().suspension().is_none() {
            return Ok(());
        }
        Err(suspended())
    }

    /// Fails if the run is suspended or over.
    pub(super) fn check_run(&self) -> Result<()> {
        self.check_awake()?;
        if self.runner.counts(&self.run) { Ok(()) } else { Err(fenced()) }
    }

    /// Fails if the handler has returned: a branch that outlives it must begin nothing.
    pub(super) fn check_unreturned(&self) -> Result<()> {
        if !self.run.journal().has_returned() {
            return Ok(());
        }
        Err(Error::new(ErrorKind::Suspended, "the handler has returned, and its other calls end with it"))
    }

    /// Fails if no checkpoint may begin, and no wait go on.
    pub(super) fn check_open(&self) -> Result<()> {
        self.check_unreturned()?;
        self.check_wanted()
    }

    /// Fails if the handler has to stop.
    pub(super) fn check_wanted(&self) -> Result<()> {
        self.check_run()?;
        match self.stop_reason() {
            None | Some(CancelLevel::Draining) => Ok(()),
            Some(CancelLevel::Cancelled) => {
                // A handler would take any other error for a failure, and undo its work.
                self.run.stop(Outcome::Postponed(0));
                self.check_awake()
            }
            Some(CancelLevel::Deadline) => Err(Error::timeout("the time of the handler is over")),
            Some(CancelLevel::Fenced | CancelLevel::Closed) => Err(fenced()),
        }
    }

    /// Returns when a wait is over. It fails if the run is suspended first.
    #[boxed]
    pub(super) async fn until(&self, wait: &Wait) -> Result<()> {
        let mut open = None;
        loop {
            let outcomes = self.run.durable.wakers.outcomes.notified();
            // A handler without a claim has not been told of its suspension yet.
            self.check_awake().inspect_err(|_| self.run.stop_handler())?;
            self.check_open()?;
            let now = self.engine_time();
            let due = {
                let mut journal = self.run.journal();
                if journal.is_over(wait, now) {
                    return Ok(());
                }
                if journal.cancel_ends_wait(wait) {
                    return Err(Self::interruption());
                }
                open.get_or_insert_with(|| Open(&self.run, journal.open(wait.clone())));
                journal.due(wait)
            };
            self.start_following();
            self.run.durable.wakers.changed();
            tokio::select! {
                biased;
                () = self.cancelled() => return self.check_open().and_then(|()| Err(fenced())),
                () = outcomes => {}
                _ = time::sleep_by(|| self.engine_time(), time::after(Duration::from_millis(due.saturating_sub(now)))), if due < NEVER => {}
            }
        }
    }

    /// Makes a read again until it succeeds, or the run is over. A handler would take an error for a failure of its own work.
    pub(crate) async fn retry_outages<T, F: Future<Output = Result<T>>>(
        &self,
        read: impl Fn() -> F,
    ) -> Result<T> {
        let mut failures = 0;
        loop {
            match read().await {
                Err(error) if error.is_outage() => {
                    failures += 1;
                }
                answer => return answer,
            }
            time::sleep(backoff(failures)).await;
            self.check_run()?;
        }
    }

    /// Reads the checkpoints that have got their outcomes from outside.
    #[boxed]
    pub(super) async fn refresh(&self) -> Result<()> {
        self.retry_outages(|| self.runner.read_updates(&self.run)).await?;
        self.run.durable.wakers.outcomes.notify_waiters();
        Ok(())
    }

    /// Starts the task that looks after the calls of this run, at the first one that has to wait.
    pub(super) fn start_following(&self) {
        self.run.durable.is_followed.get_or_init(|| self.runner.tasks.spawn(self.uncounted().follow_calls()));
    }

    #[boxed]
    async fn follow_calls(self) {
        let follow_updates = async {
            loop {
                self.run.durable.wakers.updates.notified().await;
                // After a failure the run has not seen the updates, so the engine does not let its task wait.
                drop(self.refresh().await);
            }
        };
        tokio::select! {
            biased;
            () = self.cancelled() => {}
            () = follow_updates => {}
            never = self.deliver_in_order() => match never {},
            never = self.lend_permit_while_idle() => match never {},
            () = self.suspend_when_idle() => {}
        }
    }

    /// Returns when a new step may begin, and counts its work.
    pub(super) async fn begin_step(&self, name: &str) -> Result<Work> {
        // A resident has its last turn on a draining worker, and is not replayed.
        if self.run.task.is_resident() {
            self.check_unreturned().and_then(|()| self.check_run())?;
            return self.work(name);
        }
        let work = self.work(name)?;
        self.let_enqueues_catch_up().await;
        self.until_on_path(name).await?;
        self.publish_replayed_values();
        {
            let mut journal = self.run.journal();
            if journal.cancel_hits_step(name) {
                return Err(Self::interruption());
            }
            journal.go_past_failures(name);
        }
        if self.run.journal().replay.is_planned(name) {
            return self.begin_logged_step(name, work).await;
        }
        self.store_events().await?;
        self.admit_step(name, work).await
    }

    /// A step counts as running once its beginning is logged, also by an earlier run. Then a drain or the end of the handler waits for it.
    async fn begin_logged_step(&self, name: &str, work: Work) -> Result<Work> {
        let is_unfinished = self.run.journal().replay.is_unfinished(name);
        let work = if is_unfinished { work } else { self.admit_step(name, work).await? };
        self.run.journal().replay.log_beginning(name);
        self.store_events().await?;
        self.check_wanted().map(|()| work)
    }

    /// Refuses a new step if the handler has to stop, and hands the task over if its worker drains.
    async fn admit_step(&self, name: &str, work: Work) -> Result<Work> {
        if self.stop_reason() == Some(CancelLevel::Cancelled) && self.may_clean_up(name) {
            return self.check_unreturned().and_then(|()| self.check_run()).map(|()| work);
        }
        self.check_open()?;
        if self.stop_reason() != Some(CancelLevel::Draining) {
            return Ok(work);
        }
        if !self.should_hand_over(name).await {
            // The grace may have ended meanwhile.
            return self.check_open().map(|()| work);
        }
        drop(work);
        // Another branch may raise the cancel meanwhile. The next run would then take this step for a compensation.
        tokio::select! {
            biased;
            () = self.until_cancel_hits(name) => return Err(Self::interruption()),
            handed_over = self.hand_over() => handed_over?,
        }
        self.work(name)
    }

    async fn until_cancel_hits(&self, name: &str) {
        loop {
            let outcomes = self.run.durable.wakers.outcomes.notified();
            if self.run.journal().cancel_hits_step(name) {
                return;
            }
            outcomes.await;
        }
    }

    /// Gives the task to another worker as soon as its running functions have stored their results.
    #[boxed]
    pub(super) async fn hand_over(&self) -> Result<()> {
        let stopped = async {
            loop {
                let changed = self.run.durable.wakers.work.notified();
                self.run.stop_if(|journal| !journal.is_working() && journal.stop(Outcome::Postponed(0)));
                self.check_open()?;
                changed.await;
            }
        };
        // The new step may be a part of a running function, which cannot end without it.
        let nested_from = *self
            .run
            .durable
            .nested_steps_from
            .get_or_init(|| time::awake() + self.runner.options.grace.min(OUTLAST) / 2);
        tokio::select! {
            biased;
            stopped = stopped => stopped,
            () = time::sleep_awake(nested_from) => self.check_open(),
        }
    }
}

impl Runner {
    /// Gives the functions of `once` that outlast their handler the time to store their results. Otherwise a retry would run them
    /// again, and beside themselves. That happens when a parallel branch fails.
    pub(super) async fn until_functions_end(&self, run: &Run) {
        let ended = async {
            loop {
                let changed = run.durable.wakers.work.notified();
                if !run.journal().is_working() {
                    return;
                }
                changed.await;
            }
        };
        tokio::select! {
            biased;
            () = ended => {}
            () = time::sleep(OUTLAST) => {}
        }
    }
}

impl Runner {
    /// Warns that each waking of an undeclared function uses up a start of its rate. Released programs may rely on that.
    /// It reads the limits only for the first task of a kind that is suspended.
    pub(super) fn warn_of_counted_wakings(&self, run: &Run) {
        const MESSAGE: &str = "each waking of this task counts as a start for its rate: to count the task once, give the kind workflow=true";
        if self.is_workflow(run) || !self.pool.shared.warnings.is_first(MESSAGE, &run.task.spec.kind) {
            return;
        }
        let (shared, task) = (self.pool.shared.clone(), run.task.clone());
        self.tasks.spawn(async move {
            let rows = shared.rows(Table::Limits, &keys::limits_of(&task)).await.unwrap_or_default();
            if rows.into_iter().flatten().filter_map(Bounds::decode).any(|bounds| bounds.interval > 0) {
                tracing::warn!(id = ?task.id, kind = ?task.spec.kind, "{MESSAGE}");
            }
        });
    }
}
