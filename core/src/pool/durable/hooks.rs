//! The points at which a worker hands a run to durable functions.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use ponos_handler::first_line;
use ponos_model::error::{Result, excerpt, quoted};
use ponos_model::handler::call::{CancelLevel, Interrupt};
use ponos_pool_model::pool::checkpoint::WORKFLOW;
use ponos_pool_model::pool::command::{Command, Reply};
use ponos_pool_model::pool::durable::idleness::Branches;
use ponos_pool_model::pool::durable::journal::Journal;
use ponos_pool_model::pool::keys::part;
use ponos_pool_model::pool::task::Outcome;

use super::branches;
use super::state::{RunState, WorkerState};
use crate::pool::worker::done::Done;
use crate::pool::worker::execute::interrupted;
use crate::pool::worker::hooks::{Change, Conclusion, DurableHooks};
use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

impl DurableHooks for Run {
    type Runner = Runner;
    type RunState = RunState;
    type WorkerState = WorkerState;

    async fn load_journal(&self, runner: &Runner) -> Result<()> {
        // A task may have signals before its first run.
        if self.task.head.starts > 1 || !self.task.is_resident() {
            let snapshot = runner.read_journal(&self.task).await?;
            let has_output = snapshot.has_output;
            let mut journal = Journal::new(snapshot);
            if runner.is_workflow(self) {
                journal.expect_earlier_calls();
            }
            if journal.has_limits() {
                self.hold_test_clock();
            }
            self.load_carried(&journal);
            *self.journal() = journal;
            if has_output {
                runner.load_output(self).await?;
            }
        }
        Ok(())
    }

    async fn before_handler(self: &Arc<Self>, runner: &Arc<Runner>) -> Result<()> {
        runner.flush_output_soon(self);
        if runner.handlers.compensates(&self.task.spec.kind) && !self.task.is_resident() {
            let is_workflow = runner.is_workflow(self);
            self.journal().is_workflow = is_workflow;
            let value = if is_workflow { WORKFLOW } else { "1" };
            Box::pin(runner.write_part(self, part::COMPENSATES, value.into())).await?;
            // Its cancel comes as an update.
            Job::new(runner.clone(), self.clone()).start_following();
        }
        Ok(())
    }

    fn observe<T>(&self, handler: impl Future<Output = T>) -> impl Future<Output = T> {
        branches::observe(self, handler)
    }

    async fn after_handler(
        self: &Arc<Self>,
        runner: &Arc<Runner>,
        ended: &Result<Done, String>,
    ) -> Option<Outcome> {
        // A handler without its claim has got to its end in a branch that could not be seen.
        if self.durable.stopped_at.get().is_none() && self.journal().suspension().is_some() {
            Job::new(runner.clone(), self.clone()).note_activity();
        }
        if self.journal().has_parallel_compensations() {
            runner.until_branches_end(self).await;
        }
        // The functions of a process that has died never end.
        if self.close_journal() && !self.durable.has_lost_process.load(Ordering::Relaxed) {
            Box::pin(runner.until_functions_end(self)).await;
        }
        if self.control.borrow().writes > 0 {
            self.until(|control| control.writes == 0).await;
        }
        runner.crash_before_end(self, ended);
        self.journal().suspension().cloned()
    }

    async fn outcome_of_handler(&self, runner: &Runner, ended: Result<Done, String>) -> Outcome {
        // A handler also fails when its event loop or its process ends, or its time is over. If the error is its own, the next run has it again.
        let is_undisturbed =
            self.call.status().level.is_none() && !self.durable.has_lost_process.load(Ordering::Relaxed);
        let action = match &ended {
            _ if !runner.is_workflow(self) => None,
            Ok(Done::Back(_)) => None,
            Ok(_) => Some("ends".to_owned()),
            Err(error) => {
                is_undisturbed.then(|| format!("fails with {}", quoted(&excerpt(first_line(error)))))
            }
        };
        if action.is_some_and(|action| Runner::diverges_by(self, &action)) {
            return Outcome::Postponed(0);
        }
        if let Err(error) = &ended {
            self.blame_refusals(error);
        }
        if let Some(outcome) = runner.outcome_of_compensation(self, &ended) {
            return outcome;
        }
        let outcome = runner.outcome(self, ended, |error| {
            (is_undisturbed && runner.is_workflow(self)) || self.journal().is_final(error)
        });
        runner.with_late_updates(self, outcome).await
    }

    async fn conclude(&self, runner: &Runner, ended: Result<Outcome, Interrupt>) -> Conclusion {
        runner.finish_crash(self).await;
        let has_returned = ended.is_ok() && self.journal().suspension().is_none();
        let decided = self.control.borrow().outcome.clone();
        let is_decided = decided.is_some();
        let mut outcome =
            decided.unwrap_or_else(|| undecided_outcome(self, ended, runner.pool.shared.engine.now()));
        if !is_decided && runner.is_workflow(self) {
            outcome = Box::pin(outcome_of_workflow(self, runner, outcome)).await;
            if self.durable.divergence.get().is_some() {
                return Conclusion { outcome, resets_failures: false, is_stored: false };
            }
        }
        if matches!(outcome, Outcome::Wait(..)) {
            runner.warn_of_counted_wakings(self);
            self.note_spends_before_suspension();
        }
        if !is_decided && !matches!(outcome, Outcome::Done(_) | Outcome::Again(_) | Outcome::Unstarted) {
            runner.close_event_log(self, &outcome, has_returned).await;
            Box::pin(runner.store_open_receipts(self)).await;
        }
        let conclusion =
            Conclusion { outcome, resets_failures: runner.resets_failures(self), is_stored: false };
        if !is_decided && self.has_output() {
            runner.close_output(self, conclusion).await
        } else {
            conclusion
        }
    }

    fn tell_function(&self, change: Change) {
        let wakers = &self.durable.wakers;
        match change {
            Change::Checkpoints => wakers.updates.notify_one(),
            Change::Drain => wakers.changed(),
            Change::NextClaim => wakers.next_run.notify_one(),
            Change::Cancel => cancel(self),
            Change::Inbox => {}
        }
    }

    fn until_claim_is_released(&self) -> impl Future<Output = ()> {
        self.durable.wakers.release.notified()
    }

    fn is_waiting(&self) -> bool {
        self.journal().idle_mark().is_some()
    }

    fn check_command(&self, command: &Command) -> Result<()> {
        self.durable.crash.check_command(command)
    }

    fn guarded(&self, command: &Arc<Command>) -> Arc<Command> {
        self.journal().guarded(command).map_or_else(|| command.clone(), Arc::new)
    }

    fn note_reply(&self, command: &Command, reply: &Reply) {
        let mut journal = self.journal();
        journal.note_reply(command, reply);
        // If the claim still holds, the engine has lost writes. The next run begins with what is left.
        let may_have_lost_writes = *reply == Reply::Fenced(()) && journal.guarded(command).is_some();
        drop(journal);
        if may_have_lost_writes {
            self.stop(Outcome::Postponed(0));
        }
    }
}

/// The outcome of a workflow's run that would otherwise end with `outcome`.
async fn outcome_of_workflow(run: &Run, runner: &Runner, mut outcome: Outcome) -> Outcome {
    if let Some(end) = run.durable.early_end.get() {
        outcome = run.outcome_of_handler(runner, Ok(end.clone())).await;
    } else if runner.pool.shared.engine.checks_replays() && matches!(outcome, Outcome::Wait(..)) {
        // Otherwise the difference would show only after the wait.
        let mut journal = run.journal();
        journal.waive_losers();
        if journal.is_behind() {
            run.durable.divergence.get_or_init(|| journal.describe_divergence("waits"));
        }
    }
    if let Some(difference) = run.durable.divergence.get() {
        return runner.store_divergence(run, difference).await;
    }
    // If this fails, so does the end of the run.
    drop(runner.end_divergence(run).await);
    outcome
}

/// A handler that only waits ends as if it was suspended. Any other is told to stop.
fn cancel(run: &Run) {
    let has_stopped =
        run.stop_if(|journal| journal.idle_mark().is_some() && journal.stop(Outcome::Postponed(0)));
    if !has_stopped {
        run.durable.rule_inputs.note_cancel();
        run.call.tell(CancelLevel::Cancelled);
    }
}

/// The outcome of a run that no step has ended.
fn undecided_outcome(run: &Run, ended: Result<Outcome, Interrupt>, now: u64) -> Outcome {
    let mut journal = run.journal();
    // The time that a handler waits is not held against it.
    let may_have_branches = !matches!(journal.branches(), Branches::Waiting(_));
    if ended == Err(Interrupt::Grace) && may_have_branches && journal.idle_mark().is_some() {
        journal.stop(Outcome::Postponed(0));
    } else if matches!(ended, Err(Interrupt::TimeLimit | Interrupt::Grace)) {
        journal.suspend(now);
    }
    if journal.has_stopped_branch() {
        run.warn_of_stopped_branch();
    }
    let suspension = journal.suspension().cloned();
    drop(journal);
    suspension.unwrap_or_else(|| ended.unwrap_or_else(|interrupt| interrupted(run, interrupt)))
}
