//! Raises a cancel or an expiry in a handler that compensates. `journal/cancel.rs` of the model decides in which calls.

use ponos_base::handler::first_line;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::checkpoint::{CANCEL_SIGNAL, EXPIRED};
use ponos_pool_model::pool::idleness::RUNNING_BRANCH_MS;
use ponos_pool_model::pool::replay::PASS_OVER_MS;
use ponos_pool_model::pool::replay::events::{CallEnd, Delivery};

use super::done::Done;
use super::job::Job;
use super::ordering::{OpenCall, TICK_MS, tick};
use super::run::Run;

/// The end of the error that the handler gets. By this it is recognised when the handler fails with it.
const CANCEL_ADVICE: &str = "compensate, and then pass this error on";

/// Errors of these classes only collect the errors of parallel branches.
const ERROR_GROUP_CLASSES: [&str; 2] = ["ExceptionGroup", "AggregateError"];

impl Job {
    /// Why the task ends, once a call has failed for that reason: `cancelled` or `expired`. See
    /// [`compensates`](crate::pool::KindOptions::compensates).
    #[must_use]
    pub fn cancel_cause(&self) -> Option<&'static str> {
        self.run.journal.lock().cancel_cause()
    }

    /// Whether a handler that ends with this error only passes its cancel on.
    #[doc(hidden)]
    #[must_use]
    pub fn passes_cancel_on(&self, error: String) -> bool {
        has_compensated(&self.run, &Err(error))
    }

    /// What a wait or a step fails with inside Ponos. Its call then [raises](Self::raise_cancel) the cancel.
    pub(super) fn interruption() -> Error {
        Error::conflict(CANCEL_ADVICE)
    }

    pub(super) fn is_interruption(error: &Error) -> bool {
        error.message() == CANCEL_ADVICE
    }

    /// Whether an earlier run has chosen this call to raise the cancel.
    pub(super) fn was_interrupted(&self, name: &str, recorded: Option<&Delivery>) -> bool {
        recorded
            .map_or_else(|| self.run.journal.lock().is_interrupted(name), |it| it.end == CallEnd::Interrupted)
    }

    /// Ends a call with the cancel, and returns the error for the handler.
    #[boxed]
    pub(super) async fn raise_cancel(&self, call: OpenCall<'_>, name: &str) -> Error {
        let raised = async {
            self.run.journal.lock().interrupt(name);
            self.decide_cancel().await?;
            call.end_in_order(Delivery { end: CallEnd::Interrupted, ..Delivery::default() }).await
        };
        if let Err(error) = raised.await {
            return error;
        }
        self.run.journal.lock().raise_cancel(name);
        let what = if self.cancel_cause() == Some(EXPIRED) { "has expired" } else { "is cancelled" };
        Error::conflict(format!("the task {what}: {CANCEL_ADVICE}"))
    }

    /// Waits until each branch stands at a call, so that none goes on while another compensates. Then it cancels the children.
    async fn decide_cancel(&self) -> Result<()> {
        let _work = self.work(CANCEL_SIGNAL)?;
        let mut quiet_ms = 0;
        // The call may be inside a function of `once`, which cannot end without it.
        for _ in 0..RUNNING_BRANCH_MS / TICK_MS {
            let ends = {
                let journal = self.run.journal.lock();
                // The open calls may all have lost a race, and then nobody would see their errors.
                let may_lack_branch = journal.replay.is_behind() || journal.replay.are_all_overtaken();
                if !journal.is_cancel_pending()
                    || quiet_ms >= if may_lack_branch { PASS_OVER_MS } else { TICK_MS }
                {
                    break;
                }
                journal.replay.ends()
            };
            tick().await;
            self.let_language_run().await;
            self.check_open()?;
            let journal = self.run.journal.lock();
            let is_quiet = !journal.has_work_before_cancel() && journal.replay.ends() == ends;
            quiet_ms = if is_quiet { quiet_ms + TICK_MS } else { 0 };
        }
        let children = self.run.journal.lock().decide_cancel();
        self.store_events().await?;
        for name in children {
            self.cancel_own_child(&name).await?;
        }
        Ok(())
    }
}

/// Whether a handler has got its cancel, and has ended without a failure of its compensation.
pub(super) fn has_compensated(run: &Run, ended: &Result<Done, String>) -> bool {
    let journal = run.journal.lock();
    match ended {
        _ if journal.cancel_cause().is_none() => false,
        Ok(done) => matches!(done, Done::Result(_) | Done::Again(_)),
        Err(error) => {
            // The stack of any error in a compensation also quotes the cancel.
            let is_group = ERROR_GROUP_CLASSES.iter().any(|class| first_line(error).contains(class));
            let text = if is_group { error } else { first_line(error) };
            text.contains(CANCEL_ADVICE)
                && !journal.is_final(error)
                && !journal.replay.ends_with_failed_function()
        }
    }
}
