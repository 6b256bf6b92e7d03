//! Stops a run of a declared workflow that has left its recorded path. `journal/divergence.rs` of the model has the rules.
//!
//! A diverged task is stored as a waiting one with a failing step. So it takes signals, and release 0.4.0 can read it.

use std::sync::OnceLock;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Result, excerpt, quoted};
use ponos_pool_model::pool::NEVER;
use ponos_pool_model::pool::checkpoint::{Checkpoint, CheckpointKind, CheckpointState, StepFailure, Stored};
use ponos_pool_model::pool::command::{Command, Record};
use ponos_pool_model::pool::durable::idleness::{Branches, RUNNING_BRANCH_MS};
use ponos_pool_model::pool::durable::replay::UNORDERED;
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::task::Outcome;
use ponos_pool_model::pool::wire::Wire;

use super::branches::as_wait;
use super::ordering::TICK_MS;
use super::records::shortened;
use crate::pool::worker::done::Done;
use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

impl Job {
    pub(super) fn is_workflow(&self) -> bool {
        self.runner.is_workflow(&self.run)
    }

    /// Returns when this call may have its first effect. A workflow has to catch up with its earlier runs first.
    pub(super) async fn until_on_path(&self, name: &str) -> Result<()> {
        if !self.is_workflow() {
            return Ok(());
        }
        if self.run.journal().is_behind() {
            as_wait(self.catch_up(name)).await?;
        }
        self.runner.end_divergence(&self.run).await?;
        if self.runner.pool.shared.engine.checks_replays() {
            let outcome = self.run.journal().wait_until(NEVER);
            self.run.stop(outcome);
        }
        self.check_awake()
    }

    /// Waits for the other branches to make the recorded calls. If they stand still, the run has diverged.
    #[boxed]
    async fn catch_up(&self, name: &str) -> Result<()> {
        let _no_suspension = self.work(name)?;
        let mut last_progress = None;
        let mut still_ms = 0;
        let mut running_branch_ms = RUNNING_BRANCH_MS;
        loop {
            {
                let mut journal = self.run.journal();
                // An interrupted step counts as running, so it outlasts a handler that has ended on its recorded path.
                if journal.has_returned() && journal.replay.is_unfinished(name) {
                    journal.waive_losers();
                    if journal.first_skipped().is_none() {
                        return Ok(());
                    }
                }
            }
            self.check_open()?;
            let (progress, limit_ms) = {
                let journal = self.run.journal();
                if !journal.is_behind() {
                    return Ok(());
                }
                let is_busy = journal.branches() == Branches::Running;
                let limit_ms = journal.replay.catch_up_ms().max(if is_busy { running_branch_ms } else { 0 });
                // New calls and their ends are no progress: a wrong path may have any number of them.
                (journal.calls_behind(), limit_ms)
            };
            if last_progress.replace(progress) != Some(progress) {
                still_ms = 0;
                running_branch_ms = RUNNING_BRANCH_MS;
                self.let_language_run().await;
            } else if still_ms < limit_ms {
                self.tick().await;
                still_ms += TICK_MS;
            } else if self.run.journal().end_standstill() {
                // A waived call is no progress, so a running branch does not get its time again.
                last_progress = Some(self.run.journal().calls_behind());
                running_branch_ms = 0;
                self.run.durable.wakers.order.notify_one();
                still_ms = 0;
                self.let_language_run().await;
            } else {
                self.diverge_at(&format!("begins {}", quoted(name)));
                return self.check_awake();
            }
        }
    }

    /// Stops the run, which does this in place of a recorded call.
    pub(super) fn diverge_at(&self, action: &str) {
        let difference = self.run.journal().describe_divergence(action);
        self.run.diverge(difference);
    }

    /// Stops the run if this call takes the name of a step that an earlier run has not ended.
    pub(super) fn check_unfinished_step(&self, name: &str, kind: CheckpointKind) -> Result<()> {
        let is_replaced = kind != CheckpointKind::Once && self.run.journal().replay.is_unfinished(name);
        if !is_replaced || !self.is_workflow() {
            return Ok(());
        }
        self.run.diverge(format!(
            "it makes {} by {}, but an earlier run has begun it as a step",
            quoted(name),
            kind.as_str()
        ));
        self.check_awake()
    }

    /// The handler says how it wants to end. That stops the run of a workflow at once.
    #[doc(hidden)]
    pub fn end_if_workflow(&self, end: &Done) {
        if self.is_workflow() {
            self.run.stop_with(&self.run.durable.early_end, end.clone());
        }
    }

    /// Reports that the handler fails because its process has died. That ends no workflow.
    #[doc(hidden)]
    pub fn note_lost_process(&self) {
        self.run.durable.has_lost_process.store(true, Ordering::Relaxed);
    }

    /// Reports that a stored value cannot be decoded. A workflow stops, and this fails with `Suspended`, unless it is a new message.
    /// Any other handler goes on. Without a name, it is the value that the handler has got last.
    #[doc(hidden)]
    pub fn note_unreadable(&self, name: Option<&str>, reason: &str) -> Result<()> {
        if !self.is_workflow() {
            return Ok(());
        }
        let message = self.last_message(name);
        let is_message = message.is_some();
        let name = message
            .or_else(|| name.map(Into::into))
            .unwrap_or_else(|| self.run.journal().last_delivered().clone());
        if self.run.journal().admit_unreadable(&name, is_message) {
            return Ok(());
        }
        self.run.diverge(format!(
            "it cannot read the stored value of {}: {}",
            quoted(&name),
            excerpt(reason)
        ));
        self.check_awake()
    }
}

impl Run {
    fn diverge(&self, difference: String) {
        self.stop_with(&self.durable.divergence, difference);
    }

    /// Stops the handler as a suspension does, and notes the reason, unless it is stopped already.
    fn stop_with<T>(&self, slot: &OnceLock<T>, reason: T) {
        self.stop_if(|journal| {
            let is_first = journal.stop(Outcome::Postponed(0));
            if is_first {
                slot.get_or_init(|| reason);
            }
            is_first
        });
    }
}

impl Runner {
    pub(super) fn is_workflow(&self, run: &Run) -> bool {
        self.handlers.is_workflow(&run.task.spec.kind) && !run.task.is_resident()
    }

    /// Notes a divergence if a workflow ends in this way although earlier runs have gone further. Returns whether it does.
    pub(super) fn diverges_by(run: &Run, action: &str) -> bool {
        let mut journal = run.journal();
        journal.waive_losers();
        let diverges = journal.first_skipped().is_some();
        if diverges {
            run.durable.divergence.get_or_init(|| journal.describe_divergence(action));
        }
        diverges
    }

    /// Stores that a run has diverged, and returns its outcome.
    #[boxed]
    pub(super) async fn store_divergence(&self, run: &Run, difference: &str) -> Outcome {
        let now = self.pool.shared.engine.now();
        let open = {
            let _writer = run.durable.event_writer.lock().await;
            run.journal().diverge(now)
        };
        let error = shortened(&format!("the workflow has diverged: {difference}"));
        let failure = StepFailure { retried_step: open.name.clone(), at: open.since, error }.encode();
        let stored = async {
            self.write_events_anyway(run).await?;
            let before = self
                .pool
                .shared
                .get(&[keys::parts(&run.task).then(part::STEP_FAILURE)])
                .await?
                .pop()
                .flatten();
            // Each write counts as a failure, and the task is tried again and again.
            if before.as_ref() == Some(&failure) {
                return Ok(());
            }
            tracing::warn!(id = ?run.task.id, kind = ?run.task.spec.kind, difference, "a workflow has diverged, and stops before any effect");
            self.write_part(run, part::STEP_FAILURE, failure).await
        };
        match stored.await {
            // A check would miss a task that is running again.
            Ok(()) if self.pool.shared.engine.checks_replays() => run.journal().wait_until(NEVER),
            Ok(()) => run.journal().wait_until(open.recheck_at(now)),
            Err(_) => Outcome::Postponed(0),
        }
    }

    /// Ends the divergence of an earlier run, if this one has caught up.
    pub(super) async fn end_divergence(&self, run: &Run) -> Result<()> {
        let Some(mended) = run.journal().take_mended_divergence() else { return Ok(()) };
        let checkpoint = Checkpoint {
            state: CheckpointState::Done,
            began: mended.since,
            order: run.task.head.fence,
            among: UNORDERED.encode(),
            ..Checkpoint::default()
        };
        let new = Stored { checkpoint, value: Bytes::new() };
        let keeps = self.handlers.keeps_checkpoints(&run.task.spec.kind);
        let record = Record {
            claim: run.task.claim(),
            name: mended.name.clone(),
            new: new.clone(),
            replaces: false,
            keeps,
        };
        // The events come first: they say that an operator has accepted the new path.
        self.write_events(run).await?;
        // The success of the failing step is what ends its failure.
        self.commit(run, Command::Record(record).into(), None).await?;
        run.journal().wrote(mended.name, new);
        Ok(())
    }
}
