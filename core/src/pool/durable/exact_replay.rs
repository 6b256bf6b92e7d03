//! The rules that differ by a kind's `exact_replay`, and the warnings that name that option.
//!
//! Release 0.4.0 had the exact rules for every handler, and release 0.3.0 had the others. A handler that uses what only 0.4.0 has gets
//! the exact ones. Any other gets those that leave no work undone, and one warning when that makes a difference.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use ponos_base::time;
use ponos_macros::boxed;
use ponos_pool_model::pool::durable::replay::FailedAttempt;
use ponos_pool_model::pool::inspect::why::WorkerStatus;

use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

/// How long a closing worker waits for another one of its process to take a task that it has handed over.
const TAKE_OVER_WAIT: Duration = Duration::from_secs(1);
/// How often it looks meanwhile.
const TAKE_OVER_POLL: Duration = Duration::from_millis(25);

/// What decides which rules a run gets.
#[derive(Default)]
pub(super) struct RuleInputs {
    /// Whether its handler has made a call that release 0.3.0 lacks.
    has_exact_call: AtomicBool,
    /// Whether its task is cancelled. The end of a grace also cancels a handler, but then the task goes on.
    is_cancelled: AtomicBool,
    /// Whether a function has run on through the cancel. Its handler has not noticed, so its next step may be no clean-up.
    has_ignored_cancel: AtomicBool,
    is_cleaning_up: AtomicBool,
}

impl RuleInputs {
    pub(super) fn note_cancel(&self) {
        self.is_cancelled.store(true, Ordering::Relaxed);
    }

    /// A function of `once` has returned a result.
    pub(super) fn note_result(&self) {
        if self.is_cancelled.load(Ordering::Relaxed) && !self.is_cleaning_up.load(Ordering::Relaxed) {
            self.has_ignored_cancel.store(true, Ordering::Relaxed);
        }
    }
}

impl Runner {
    fn named_exact_replay(&self, run: &Run) -> Option<bool> {
        self.handlers.defaults.get(run.task.spec.kind.as_str())?.exact_replay
    }

    pub(super) fn is_exact(&self, run: &Run) -> bool {
        let options = self.handlers.defaults.get(run.task.spec.kind.as_str());
        let has_exact_option = options
            .is_some_and(|options| options.compensates || options.workflow || options.on_dead.is_some());
        self.named_exact_replay(run).unwrap_or_else(|| {
            has_exact_option || run.durable.rule_inputs.has_exact_call.load(Ordering::Relaxed)
        })
    }

    /// Warns once for a kind, unless the program has chosen its rules.
    fn warn_of_rule(&self, run: &Run, name: &str, message: &'static str) {
        let kind = &run.task.spec.kind;
        if self.named_exact_replay(run).is_none()
            && !self.is_workflow(run)
            && self.pool.shared.warnings.is_first(message, kind)
        {
            tracing::warn!(id = ?run.task.id, ?kind, ?name, "{message}");
        }
    }

    /// Decides what the next run repeats of one whose handler has failed with this text, or has returned.
    pub(super) fn end_attempt(&self, run: &Run, error: &str) -> FailedAttempt {
        let is_postponed = run.control.borrow().is_postponed;
        let is_new_work = is_postponed && !self.is_exact(run);
        let mut journal = run.journal();
        if is_new_work || self.named_exact_replay(run) == Some(false) {
            journal.release_errors();
        }
        if is_new_work {
            journal.replay.ask_for_new_work();
        }
        let attempt = journal.replay.fail(error);
        let has_only_replayed = !journal.replay.is_live();
        drop(journal);
        if let Some(name) = attempt.released.first() {
            const MESSAGE: &str = "after postpone, a failed function of once runs again, although the handler has gone on without it: \
                to keep its error, give the kind exact_replay=true; to confirm this, exact_replay=false";
            self.warn_of_rule(run, name, MESSAGE);
        }
        let is_saga = self.handlers.compensates(&run.task.spec.kind);
        if let Some(name) = attempt.kept.first().filter(|_| is_postponed && has_only_replayed && !is_saga) {
            const MESSAGE: &str = "after postpone, a handler gets a caught error of once again: \
                to run its function, give the kind exact_replay=false; to confirm this, exact_replay=true";
            self.warn_of_rule(run, name, MESSAGE);
        }
        attempt
    }

    /// Whether the failures before this run no longer count.
    pub(super) fn resets_failures(&self, run: &Run) -> bool {
        let journal = run.journal();
        if journal.resets_failures() {
            return true;
        }
        let has_moved_cursor = journal.has_moved_cursor() && !self.is_exact(run);
        drop(journal);
        if has_moved_cursor && run.task.head.failures > 0 {
            const MESSAGE: &str = "a new value of job.remember gives a task all its retries again: \
                to count its failures, give the kind exact_replay=true; to confirm this, exact_replay=false";
            self.warn_of_rule(run, "", MESSAGE);
        }
        has_moved_cursor
    }
}

impl Job {
    /// Notes a call that release 0.3.0 lacks.
    #[doc(hidden)]
    pub fn note_exact_call(&self) {
        self.run.durable.rule_inputs.has_exact_call.store(true, Ordering::Relaxed);
    }

    /// Warns of a task that an exact replay would not add.
    pub(super) fn warn_of_repeated_enqueue(&self, kind: &str) {
        const MESSAGE: &str = "after postpone, job.enqueue adds a task again: to add it only once, give it a task_id, \
            or give the kind exact_replay=true; to confirm this, exact_replay=false";
        self.runner.warn_of_rule(&self.run, kind, MESSAGE);
    }

    /// Warns of a call of `enqueue` that may be one of an earlier run.
    pub(super) fn warn_of_unrecognised_enqueue(&self, kind: &str) {
        const MESSAGE: &str = "job.enqueue adds a task with the same arguments again, because the handler has read another checkpoint \
            before it than in an earlier run: give the task a task_id, or give the kind workflow=true";
        if self.runner.pool.shared.warnings.is_first(MESSAGE, self.kind()) {
            tracing::warn!(id = ?self.id(), kind = ?self.kind(), name = ?kind, "{MESSAGE}");
        }
    }

    /// Whether this step may begin although its task is cancelled. A handler that waits is never run for a cancel, so it cannot count
    /// on that, and has `compensates` instead.
    pub(super) fn may_clean_up(&self, name: &str) -> bool {
        let inputs = &self.run.durable.rule_inputs;
        if !inputs.is_cancelled.load(Ordering::Relaxed)
            || self.runner.is_exact(&self.run)
            || self.run.journal().has_limits()
        {
            return false;
        }
        if inputs.has_ignored_cancel.load(Ordering::Relaxed)
            && self.runner.named_exact_replay(&self.run).is_none()
        {
            const MESSAGE: &str = "a step does not begin, because its task was cancelled during the step before: \
                to run it, as for a clean-up, give the kind exact_replay=false; to confirm this, exact_replay=true";
            self.runner.warn_of_rule(&self.run, name, MESSAGE);
            return false;
        }
        inputs.is_cleaning_up.store(true, Ordering::Relaxed);
        const MESSAGE: &str = "a step begins after its task was cancelled, so that the handler can clean up: \
            to begin none, give the kind exact_replay=true; to confirm this, exact_replay=false";
        self.runner.warn_of_rule(&self.run, name, MESSAGE);
        true
    }

    /// Whether a draining worker gives this task away before its next step, or finishes it.
    #[boxed]
    pub(super) async fn should_hand_over(&self, next_step: &str) -> bool {
        let Self { runner, run, .. } = self;
        // While the engine is away, nobody is known to be there.
        let mut others = runner.pool.shared.living_workers().await.unwrap_or_default();
        others.retain(|other| {
            other.id != run.task.head.worker && !other.draining && other.member.serves(&run.task)
        });
        if others.is_empty() && runner.is_exact(run) {
            const MESSAGE: &str = "the last worker of a kind closes before a task is finished, which goes on only with the next worker: \
                to finish it, give the kind exact_replay=false; to confirm this, exact_replay=true";
            runner.warn_of_rule(run, next_step, MESSAGE);
            return true;
        }
        if others.is_empty() {
            const MESSAGE: &str = "the last worker of a kind closes, and finishes a task first: \
                to leave its other steps to the next worker, give the kind exact_replay=true; to confirm this, exact_replay=false";
            runner.warn_of_rule(run, next_step, MESSAGE);
            return false;
        }
        if others.iter().all(is_of_this_process) && !runner.is_exact(run) {
            self.delay_close_until_taken();
        }
        true
    }

    /// A script closes its workers one after the other. The next one finishes the task only if it has begun it by then.
    fn delay_close_until_taken(&self) {
        let pass = self.runner.last_duties.clone().try_read_owned();
        let shared = self.runner.pool.shared.clone();
        let run = self.run.clone();
        let taken = async move {
            run.until(|control| control.is_over).await;
            let is_untaken = async || {
                let stored = shared.task(&run.task.id).await.ok().flatten();
                stored.is_some_and(|task| {
                    task.head.starts <= run.task.head.starts && !task.head.state.has_ended()
                })
            };
            let deadline = time::after(TAKE_OVER_WAIT);
            while time::now() < deadline && is_untaken().await {
                time::sleep(TAKE_OVER_POLL).await;
            }
            // The claim has to reach its handler.
            time::sleep(TAKE_OVER_POLL).await;
        };
        self.runner.tasks.spawn(async move {
            let _pass = pass;
            taken.await;
        });
    }
}

fn is_of_this_process(worker: &WorkerStatus) -> bool {
    let own = crate::pool::shared::members::this_process(0, 0);
    worker.member.process.as_ref().is_some_and(|process| process.pid == own.pid && process.host == own.host)
}
