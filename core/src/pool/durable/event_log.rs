//! Stores the events of a run before anything that depends on them.

use std::sync::Arc;

use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_pool_model::pool::checkpoint::{StepFailure, subject};
use ponos_pool_model::pool::command::{Command, Record, Reply};
use ponos_pool_model::pool::durable::replay::FailedAttempt;
use ponos_pool_model::pool::keys::{Fields, part};
use ponos_pool_model::pool::task::Outcome;
use ponos_pool_model::pool::wire::Wire;
use tokio::sync::oneshot;

use super::calls::refusals::is_refusal;
use super::records::shortened;
use crate::pool::shared::fenced;
use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

/// With the largest errors, a page has about a megabyte.
const EVENTS_PER_PAGE: usize = 128;

impl Job {
    /// Whether a crash now would repeat something that the handler has done. Its new log lines become events.
    pub(super) fn has_unstored_effects(&self) -> bool {
        if self.runner.holds_events_back(&self.run) {
            return false;
        }
        let replay = &mut self.run.journal().replay;
        let has_lines = replay.has_new_lines();
        replay.log_new_lines();
        has_lines || replay.has_unstored_effect()
    }

    /// Returns when the engine has all events so far.
    pub(super) async fn store_events(&self) -> Result<()> {
        if self.run.journal().replay.unstored().is_empty() {
            return Ok(());
        }
        let Self { runner, run, .. } = self.clone();
        let (done, stored) = oneshot::channel();
        // A task of its own, because other calls wait behind this one, also if the handler drops it.
        self.runner.tasks.spawn(async move { drop(done.send(runner.write_events(&run).await)) });
        let stored = stored.await.unwrap_or_else(|_| Err(fenced()));
        self.check_awake().and(stored)
    }
}

impl Runner {
    /// The events of a workflow wait until it has caught up, because they may belong to a wrong path. No effect depends on them before.
    pub(super) async fn write_events(&self, run: &Run) -> Result<()> {
        if self.holds_events_back(run) { Ok(()) } else { self.write_events_anyway(run).await }
    }

    fn holds_events_back(&self, run: &Run) -> bool {
        self.is_workflow(run) && run.journal().is_behind()
    }

    #[boxed]
    pub(super) async fn write_events_anyway(&self, run: &Run) -> Result<()> {
        let _writer = run.durable.event_writer.lock().await;
        let mut caught = Vec::new();
        let (checkpoints, events) = {
            let mut journal = run.journal();
            journal.replay.log_new_lines();
            caught.extend(
                journal
                    .replay
                    .unstored_errors()
                    .filter(|error| error.end.is_failure() && !is_refusal(&error.name))
                    .cloned(),
            );
            (journal.checkpoints_of_unstored_errors(), journal.replay.unstored().to_vec())
        };
        let keeps = self.handlers.keeps_checkpoints(&run.task.spec.kind);
        for (name, mut new) in checkpoints {
            new.checkpoint.order = run.task.head.fence;
            let record = Record {
                claim: run.task.claim(),
                name: name.clone(),
                new: new.clone(),
                replaces: false,
                keeps,
            };
            let stored = match self.commit(run, Arc::new(Command::Record(record)), None).await? {
                Reply::Stored(stored) => stored,
                _ => new,
            };
            run.journal().wrote(name, stored);
        }
        for page in events.chunks(EVENTS_PER_PAGE) {
            let position = run.journal().replay.stored().len() as u64;
            let part = part::EVENTS.to_vec().number(position).number(run.task.head.fence);
            self.write_part(run, &part, page.to_vec().encode()).await?;
            let mut journal = run.journal();
            journal.replay.mark_stored(page.len());
            journal.last_page = part;
        }
        for error in caught.iter().rev() {
            self.report_step_failure(run, &error.name, &error.error, false).await?;
        }
        Ok(())
    }

    /// Counts the failure of a function that does not fail its attempt, and shows it to operators.
    #[boxed]
    pub(super) async fn report_step_failure(
        &self,
        run: &Run,
        name: &str,
        error: &str,
        is_retried: bool,
    ) -> Result<()> {
        let at = self.pool.shared.engine.now();
        self.state.lock().observations.record(&run.task, false, at);
        if let Some(meters) = self.meters.get(&run.task.spec.kind) {
            meters.errors.add(1);
        }
        // An error in Rust need not have a text.
        let separator = if error.is_empty() { "" } else { " with: " };
        let error = shortened(&format!("{} has failed{separator}{error}", subject(name)));
        let retried_step = if is_retried { name } else { "" };
        let failure = StepFailure { retried_step: retried_step.into(), at, error };
        self.write_part(run, part::STEP_FAILURE, failure.encode()).await
    }

    /// Stores what the next run needs to know of one that ends with this outcome.
    #[boxed]
    pub(super) async fn close_event_log(&self, run: &Run, outcome: &Outcome, has_returned: bool) {
        let failure = match outcome {
            Outcome::Failed(error) | Outcome::GiveUp(error) => Some(error.as_str()),
            _ => has_returned.then_some(""),
        };
        if let Some(error) = failure {
            let _writer = run.durable.event_writer.lock().await;
            report_errors(run, &self.end_attempt(run, error), error);
        }
        // A task without checkpoints starts afresh.
        if !run.journal().needs_events() {
            return;
        }
        // The next run will not write these lines of the log.
        run.until(|control| control.sent_lines >= control.lines).await;
        let is_waiting = matches!(outcome, Outcome::Wait(..));
        let is_cached =
            is_waiting && !self.holds_events_back(run) && run.journal().log_writes(run.task.head.starts);
        // Without its last events, the next run is like one after a crash.
        if self.write_events(run).await.is_ok() && is_cached {
            let snapshot = run.journal().snapshot();
            self.supervisor.durable.journals.lock().entry(self.index).or_default().insert(
                &run.task,
                snapshot,
                self.supervisor.size(),
            );
        }
    }
}

fn report_errors(run: &Run, attempt: &FailedAttempt, error: &str) {
    let id = &run.task.id;
    let kind = &run.task.spec.kind;
    if let Some(name) = attempt.repeated.first() {
        tracing::warn!(
            ?id,
            ?kind,
            ?name,
            "a retry runs a failed function of once again, but not the steps that ran after its error: \
             to end a saga after its compensation, give the kind workflow=true"
        );
    }
    // An attempt that has only replayed will fail in the same way each time.
    let is_stuck = !error.is_empty() && !run.journal().replay.is_live();
    if let Some(name) = attempt.kept.first().filter(|_| is_stuck) {
        tracing::warn!(
            ?id,
            ?kind,
            ?name,
            "a retry gets a caught error of once again: to run its function, fail with that error as the cause, or give the kind exact_replay=false"
        );
    }
}
