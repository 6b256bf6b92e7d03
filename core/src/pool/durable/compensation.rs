//! Raises a cancel or an expiry in a handler that compensates. `journal/cancel.rs` of the model decides in which calls.

use std::sync::Arc;

use ponos_handler::first_line;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorCode, ErrorKind, Result, quoted};
use ponos_pool_model::pool::checkpoint::{CANCEL_SIGNAL, EXPIRED, subject};
use ponos_pool_model::pool::durable::idleness::{RUNNING_BRANCH_MS, UNSEEN_BRANCH_MS};
use ponos_pool_model::pool::durable::journal::CancelShare;
use ponos_pool_model::pool::durable::replay::PASS_OVER_MS;
use ponos_pool_model::pool::durable::replay::events::{CallEnd, Delivery, caught_name};
use ponos_pool_model::pool::task::Outcome;
use smol_str::SmolStr;

use super::ordering::{OpenCall, TICK_MS};
use crate::pool::worker::done::Done;
use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

/// The end of the error that the handler gets.
const CANCEL_ADVICE: &str = "compensate, and then pass this error on";
/// How long a cancel waits for a branch that is between two calls. A later call of that branch counts as a compensation.
const LATE_BRANCH_MS: u64 = 500;

impl Job {
    /// Why the task ends, once a call has failed for that reason: `cancelled` or `expired`. See
    /// [`compensates`](crate::pool::KindOptions::compensates).
    #[must_use]
    pub fn cancel_cause(&self) -> Option<&'static str> {
        self.run.journal().cancel_cause()
    }

    /// Whether a handler that ends with this error only passes its cancel on.
    #[doc(hidden)]
    #[must_use]
    pub fn passes_cancel_on(&self, error: String) -> bool {
        has_compensated(&self.run, &Err(error))
    }

    /// The handler ends with an error that has its cancel in it, or that `is_only` the cancel.
    #[doc(hidden)]
    pub fn blame_cancel(&self, is_only: bool) {
        self.run.journal().blame_cancel(if is_only { CancelShare::All } else { CancelShare::Some });
    }

    /// Returns when the run is over. Branches that compensate may outlive their handler until then.
    #[doc(hidden)]
    pub async fn until_over(&self) {
        self.run.until(|control| control.is_over).await;
    }

    pub(super) fn is_cancel(error: &Error) -> bool {
        error.has_code(ErrorCode::TaskCancelled)
    }

    /// What a wait or a step fails with inside Ponos. Its call then [raises](Self::raise_cancel) the cancel.
    pub(super) fn interruption() -> Error {
        Error::new(ErrorKind::TaskCancelled, CANCEL_ADVICE)
    }

    pub(super) fn is_interruption(error: &Error) -> bool {
        error.kind() == ErrorKind::TaskCancelled && !Self::is_cancel(error)
    }

    /// Whether an earlier run has chosen this call to raise the cancel.
    pub(super) fn was_interrupted(&self, name: &str, recorded: Option<&Delivery>) -> bool {
        recorded.map_or_else(|| self.run.journal().is_interrupted(name), |it| it.end == CallEnd::Interrupted)
    }

    /// Ends a call with the cancel, and returns the error for the handler.
    #[boxed]
    pub(super) async fn raise_cancel(&self, call: OpenCall<'_>, name: &str) -> Error {
        let raised = async {
            if self.run.journal().is_cancel_pending() {
                self.until_on_path(name).await?;
            }
            self.run.journal().interrupt(name);
            // A wait for a child may get the cancel too now.
            self.run.durable.wakers.outcomes.notify_waiters();
            self.decide_cancel().await?;
            call.end_in_order(Delivery { end: CallEnd::Interrupted, ..Delivery::default() }).await
        };
        if let Err(error) = raised.await {
            return error;
        }
        self.run.journal().raise_cancel(name);
        let what = if self.cancel_cause() == Some(EXPIRED) { "has expired" } else { "is cancelled" };
        // Released programs catch it as a conflict.
        let kind = if self.is_workflow() { ErrorKind::TaskCancelled } else { ErrorKind::Conflict };
        Error::new(kind, format!("the task {what}: {CANCEL_ADVICE}")).with_code(ErrorCode::TaskCancelled)
    }

    /// Waits until each branch stands at a call, so that none goes on while another compensates. Then it cancels the children.
    async fn decide_cancel(&self) -> Result<()> {
        let _no_suspension = self.work(CANCEL_SIGNAL)?;
        let min_quiet_ms = if self.is_workflow() { LATE_BRANCH_MS } else { TICK_MS };
        let mut quiet_ms = 0;
        // The call may be inside a function of `once`, which cannot end without it.
        for _ in 0..RUNNING_BRANCH_MS / TICK_MS {
            let ends = {
                let journal = self.run.journal();
                // The open calls may all have lost a race, and then nobody would see their errors.
                let may_lack_branch = journal.replay.is_behind() || journal.replay.are_all_overtaken();
                if !journal.is_cancel_pending()
                    || quiet_ms >= if may_lack_branch { PASS_OVER_MS } else { min_quiet_ms }
                {
                    break;
                }
                journal.replay.ends()
            };
            self.tick().await;
            self.check_open()?;
            let journal = self.run.journal();
            let is_quiet = !journal.has_work_before_cancel() && journal.replay.ends() == ends;
            quiet_ms = if is_quiet { quiet_ms + TICK_MS } else { 0 };
        }
        let children = self.run.journal().decide_cancel();
        self.store_events().await?;
        for name in children {
            self.cancel_own_child(&name).await?;
        }
        Ok(())
    }
}

impl Runner {
    /// Lets the other branches end their compensations, after the first has passed the cancel on.
    #[boxed]
    pub(super) async fn until_branches_end(self: &Arc<Self>, run: &Arc<Run>) {
        let job = Job::new(self.clone(), run.clone()).uncounted();
        let mut last_ends = None;
        let mut quiet_since = job.engine_time();
        let mut quiet_ms = 0;
        // A branch may be between two calls, such as in a timer of its language.
        let min_quiet_ms = if self.is_workflow(run) { PASS_OVER_MS } else { 0 };
        loop {
            job.tick().await;
            let mut journal = run.journal();
            let has_moved = last_ends.replace(journal.replay.ends()) != Some(journal.replay.ends());
            if journal.suspension().is_some() {
                return;
            }
            if has_moved || journal.is_working() || journal.replay.has_ready() {
                quiet_since = job.engine_time();
                quiet_ms = 0;
                continue;
            }
            quiet_ms += TICK_MS;
            let horizon = quiet_since + RUNNING_BRANCH_MS;
            let open = journal.open_compensation(horizon).cloned();
            if open.is_none() && quiet_ms < min_quiet_ms {
                continue;
            }
            if open.is_none() || job.engine_time() > horizon {
                return journal.cut_off(open);
            }
            drop(journal);
            // A child may be a compensation, or the loser of a race. To wait for its end is right for both.
            if self.is_workflow(run) && job.engine_time() > quiet_since + UNSEEN_BRANCH_MS {
                run.stop_if(|journal| journal.suspend(job.engine_time()));
            }
        }
    }

    /// The outcome of a handler that has ended, if a compensation decides it.
    pub(super) fn outcome_of_compensation(&self, run: &Run, ended: &Result<Done, String>) -> Option<Outcome> {
        let is_compensated = has_compensated(run, ended);
        let mut journal = run.journal();
        let Err(error) = ended else { return is_compensated.then_some(Outcome::Compensated) };
        if journal.spare_compensations(first_line(error)) {
            journal.stop(Outcome::Postponed(0));
            return journal.suspension().cloned();
        }
        if is_compensated {
            let Some(name) = journal.cut_compensation() else { return Some(Outcome::Compensated) };
            return Some(Outcome::GiveUp(format!(
                "the compensation {} was cut off, because another branch has passed the cancel on: let all branches end first",
                quoted(name)
            )));
        }
        // A retry of this function would go on without the steps that were undone after its error.
        let is_undone = |name: &&SmolStr| {
            journal.replay.is_blamed(name, first_line(error)) && journal.has_gone_past(name)
        };
        let compensates = self.handlers.compensates(&run.task.spec.kind) && journal.cancel_cause().is_none();
        let name = journal.replay.failed_functions().find(is_undone).filter(|_| compensates)?.clone();
        journal.replay.keep_errors(&name);
        Some(Outcome::GiveUp(format!("{} has failed with: {error}", subject(&caught_name(&name)))))
    }
}

/// Whether a handler has got its cancel, and has ended without a failure of its compensation.
fn has_compensated(run: &Run, ended: &Result<Done, String>) -> bool {
    let journal = run.journal();
    match ended {
        _ if journal.cancel_cause().is_none() => false,
        Ok(done) => matches!(done, Done::Result(_) | Done::Again(_)),
        Err(error) => match journal.cancel_share() {
            CancelShare::All => true,
            CancelShare::Some => false,
            // A handler in Rust fails with a text alone, and so does one in Go that wraps with `%v`.
            CancelShare::Unknown => {
                first_line(error).contains(CANCEL_ADVICE) && !journal.blames_failure(error)
            }
        },
    }
}
