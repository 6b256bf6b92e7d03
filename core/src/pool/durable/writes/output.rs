//! Stores the output of a run: soon after it is written, and always before the checkpoint or the end that follows it.

use std::sync::Arc;
use std::time::Duration;

use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::handler::call::must_stop;
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::output::reader::Pages;
use ponos_pool_model::pool::output::writer::{Flush, Writer};
use ponos_pool_model::pool::task::Outcome;

use crate::pool::shared::fenced;
use crate::pool::worker::hooks::Conclusion;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

/// The chunks of this time share a page.
const FLUSH_INTERVAL: Duration = Duration::from_millis(100);

impl Run {
    pub(in crate::pool::durable) fn has_output(&self) -> bool {
        !self.output().is_unused()
    }
}

impl Runner {
    /// Reads what earlier runs have written, and discards what this one will write again.
    #[boxed]
    pub(in crate::pool::durable) async fn load_output(&self, run: &Run) -> Result<()> {
        let shared = &self.pool.shared;
        let first = Pages { order: run.task.head.order, ..Pages::default() };
        let (found, published) =
            tokio::try_join!(biased; shared.pages(&run.task.id, first), shared.published(&run.task))?;
        let (_, pages) = found.ok_or_else(fenced)?;
        let writer = Writer::resume(&pages, published, &run.journal());
        *run.output() = writer;
        Ok(())
    }

    /// Has the changes stored: the first at once, and later ones at intervals.
    pub(in crate::pool::durable) fn flush_output_soon(self: &Arc<Self>, run: &Arc<Run>) {
        let mut is_flushing = run.durable.is_flushing_output.lock();
        if *is_flushing || !run.output().has_changes() {
            return;
        }
        *is_flushing = true;
        let (runner, run) = (self.clone(), run.clone());
        self.tasks.spawn(async move {
            let next_flush = time::awake() + FLUSH_INTERVAL;
            if runner.flush_output(&run, Flush::Changes).await.is_ok() {
                time::sleep_awake(next_flush).await;
                *run.durable.is_flushing_output.lock() = false;
                runner.flush_output_soon(&run);
            }
        });
    }

    /// Returns when the engine has all changes so far. The caller must not be cancelled meanwhile.
    #[boxed]
    pub(in crate::pool::durable) async fn flush_output(&self, run: &Run, flush: Flush) -> Result<()> {
        let mut has_lost_page = run.durable.has_lost_page.lock().await;
        if *has_lost_page {
            return Err(fenced());
        }
        let Some(append) = run.output().next_page(run.task.claim(), flush) else { return Ok(()) };
        let stored = self.commit(run, Arc::new(Command::Append(append)), None).await;
        if stored.is_err() && self.counts(run) {
            // The next run begins with the pages that are there.
            run.stop(Outcome::Postponed(0));
        }
        *has_lost_page = stored.is_err();
        stored.map(drop)
    }

    /// Stores the output that comes before a command. Returns what `Writer::confirm` gets once the command is applied.
    #[boxed]
    pub(in crate::pool::durable) async fn flush_output_before(
        &self,
        run: &Run,
        command: &Command,
    ) -> Result<u32> {
        if let Some(record) = command.record() {
            let chunks = run.output().mark_checkpoint(record);
            return self.flush_output(run, Flush::Changes).await.map(|()| chunks);
        }
        if matches!(command, Command::End(_)) {
            self.flush_output(run, Flush::End).await?;
        }
        Ok(0)
    }

    /// Stores the last output of a run.
    #[boxed]
    pub(in crate::pool::durable) async fn close_output(
        &self,
        run: &Run,
        conclusion: Conclusion,
    ) -> Conclusion {
        let mut flush = Flush::Changes;
        if matches!(conclusion.outcome, Outcome::Done(_)) || !run.journal().is_behind() {
            run.output().end_replay_of_values();
        }
        match conclusion.outcome {
            Outcome::Done(_) | Outcome::Open(_) => return self.end_behind_output(run, conclusion).await,
            Outcome::Wait(..) => {
                let journal = run.journal();
                run.output().mark_suspension(&journal);
                flush = Flush::Suspension;
            }
            // Readers need not wait for the retry to learn of that. A task that ends here keeps what it has written.
            Outcome::Failed(_) if run.has_retries() && !must_stop(run.call.status().level) => {
                let journal = run.journal();
                run.output().discard_unconfirmed(&journal);
            }
            _ => {}
        }
        // If this fails, the next run writes the missing chunks.
        drop(self.flush_output(run, flush).await);
        conclusion
    }

    /// The end in a sync has no guard, so a failover could keep it and lose the last page.
    async fn end_behind_output(&self, run: &Run, conclusion: Conclusion) -> Conclusion {
        {
            let journal = run.journal();
            run.output().end_replay(&journal);
            run.output().discard_unfinished_steps(&journal);
        }
        let end = run.task.end(&run.options, conclusion.outcome.clone(), self.pool.shared.engine.now(), 0);
        let stored = async {
            self.flush_output(run, Flush::End).await?;
            self.commit(run, Arc::new(Command::End(end)), None).await
        };
        match stored.await {
            Ok(_) => Conclusion { is_stored: true, ..conclusion },
            Err(_) => Conclusion { outcome: Outcome::Postponed(0), ..conclusion },
        }
    }
}
