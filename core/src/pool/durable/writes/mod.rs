//! The order of a handler's writes: none after a suspension, a checkpoint behind the events before it, and log lines one by one.

mod output;

use std::sync::Arc;

use ponos_model::error::Result;
use ponos_pool_model::pool::command::{Command, Reply};
use tokio::sync::oneshot;

use crate::pool::shared::fenced;
use crate::pool::worker::job::Job;
use crate::pool::worker::run::{Control, Run};
use crate::pool::worker::runner::Runner;
use crate::step::{Companion, StepBuilder};

impl Job {
    /// Gives a warning once for its kind.
    pub(super) fn warn_once(&self, message: &'static str) {
        if self.runner.pool.shared.warnings.is_first(message, &self.run.task.spec.kind) {
            tracing::warn!(id = ?self.id(), kind = ?self.kind(), "{message}");
        }
    }

    /// Applies a command, together with a step if there is one. `settle` gets the reply, unless it was refused. All this also happens if
    /// the handler stops waiting for it.
    pub(crate) async fn write(
        &self,
        command: Command,
        step: Option<StepBuilder>,
        settle: impl FnOnce(&mut Control, Option<&Reply>) + Send + 'static,
    ) -> Result<Reply> {
        self.check_awake()?;
        let (Self { runner, run, .. }, (done, written)) = (self.clone(), oneshot::channel());
        let companion =
            step.map(|step| step.beside(runner.pool.shared.home(), runner.pool.name())).transpose();
        run.control.send_modify(|control| {
            control.writes += 1;
            control.last_sign = runner.pool.shared.engine.now();
        });
        self.runner.tasks.spawn(async move {
            // A checkpoint takes along what other branches have done. If that fails, so does the command.
            if matches!(command, Command::Record(_)) && run.journal().replay.has_unstored_effect() {
                drop(runner.write_events(&run).await);
            }
            let (applied, companion) = match companion {
                Ok(companion) => {
                    (runner.commit_behind_output(&run, command, companion.as_ref()).await, companion)
                }
                Err(error) => (Err(error), None),
            };
            run.control.send_modify(|control| {
                settle(control, applied.as_ref().ok());
                control.writes -= 1;
            });
            drop(done.send(match (applied, companion) {
                (Ok(reply), Some(companion)) => companion.shown().await.map(|()| reply),
                (Ok(reply), None) => Ok(reply),
                // Of a refusal the step knows more than the pool.
                (Err(error), companion) => Err(companion.and_then(Companion::refusal).unwrap_or(error)),
            }));
        });
        written.await.unwrap_or_else(|_| Err(fenced().with_maybe_applied(true)))
    }

    /// Writes a line of the log behind the earlier ones, and waits only for those. `command` gets the number of the line.
    pub(super) async fn write_line(&self, command: impl FnOnce(u32) -> Command) -> Result<()> {
        self.check_awake()?;
        let Self { runner, run, .. } = self.clone();
        if !runner.counts(&run) {
            return Err(fenced());
        }
        let mut number = 0;
        run.control.send_modify(|control| {
            number = control.lines;
            control.lines += 1;
            control.writes += 1;
            control.last_sign = runner.pool.shared.engine.now();
        });
        let command = Arc::new(command(number));
        let is_next = move |control: &Control| control.sent_lines >= number || control.is_over;
        self.runner.tasks.spawn(async move {
            run.until(is_next).await;
            if let Err(error) = runner.commit(&run, command, None).await {
                tracing::debug!(id = ?run.task.id, %error, "a line of the log was not stored");
            }
            run.control.send_modify(|control| {
                control.sent_lines += 1;
                control.writes -= 1;
            });
        });
        self.run.until(is_next).await;
        Ok(())
    }
}

impl Runner {
    /// A checkpoint makes the output and the spends before it count, so that a later run does not repeat them.
    async fn commit_behind_output(
        &self,
        run: &Run,
        command: Command,
        companion: Option<&Companion>,
    ) -> Result<Reply> {
        let chunks = if run.has_output() { self.flush_output_before(run, &command).await? } else { 0 };
        let is_checkpoint = command.record().is_some();
        let reply = self.commit(run, Arc::new(command), companion).await?;
        if matches!(reply, Reply::Done(()) | Reply::Stored(_)) {
            run.output().confirm(chunks);
            run.durable.spends.lock().has_unsaved_spend &= !is_checkpoint;
        }
        Ok(reply)
    }
}
