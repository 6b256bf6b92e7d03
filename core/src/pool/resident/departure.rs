//! Shutdown of a resident's handler at a stop or a move.

use std::convert::Infallible;
use std::future::pending;

use ponos_macros::boxed;
use ponos_model::handler::call::CancelLevel;
use ponos_pool_model::pool::task::Outcome;

use crate::pool::worker::run::{Control, Run};
use crate::pool::worker::runner::Runner;

impl Runner {
    /// Cancels the handler as soon as the resident leaves this worker, if its kind asks for that.
    ///
    /// The call is not interrupted. So the resident keeps its claim while its handler cleans up, and its next
    /// run does not overlap with that.
    #[boxed]
    pub(super) async fn cancel_on_stop(&self, run: &Run) -> Infallible {
        if self.handlers.cancels_on_stop(&run.task.spec.kind) {
            run.until(|control| departure(control).is_some()).await;
            // Decided first: a cancelled handler may return or fail, and means nothing by either.
            run.control.send_modify(|control| {
                // A route that has changed back meanwhile only makes it start again.
                control.outcome = departure(control).or(Some(Outcome::Postponed(0)));
            });
            run.call.with(|calls, id| {
                calls.drain(id, self.options.grace);
                calls.tell(id, CancelLevel::Cancelled);
            });
        }
        pending().await
    }

    /// What it means that a handler has returned with `done`.
    pub(super) fn outcome_of_return(&self, run: &Run, done: Outcome) -> Outcome {
        let is_draining = run.call.status().level == Some(CancelLevel::Draining);
        if !is_draining {
            return done;
        }
        if self.handlers.cancels_on_stop(&run.task.spec.kind) {
            // It has seen its stop reason before its cancellation came. If it was stopped, the engine ends it.
            return Outcome::Postponed(0);
        }
        // Any other handler may have finished its work just now, so its return has to count.
        let control = run.control.borrow();
        if !control.mail.stops && control.outcome.is_none() {
            tracing::warn!(
                id = ?run.task.id, kind = ?run.task.spec.kind,
                "a resident was to move, but its handler has returned, which ends it: to move it, give its kind cancel_on_stop"
            );
        }
        done
    }
}

/// The outcome of a run that is to leave, and has no more messages to process here.
fn departure(control: &Control) -> Option<Outcome> {
    let outcome = control.mail.outcome_after(0)?;
    // A handler that reads messages gets its last turn, which stores its state and decides the outcome.
    control.outcome.clone().or_else(|| (!control.mail.has_reader).then_some(outcome))
}

/// Warns of a resident that has used up its grace, probably because it waits for its cancellation.
pub(super) fn warn_of_late_stop(run: &Run) {
    let control = run.control.borrow();
    if !control.mail.has_reader && control.outcome.is_none() && departure(&control).is_some() {
        tracing::warn!(
            id = ?run.task.id, kind = ?run.task.spec.kind,
            "a resident that reads no messages has run until the end of its grace: give its kind cancel_on_stop"
        );
    }
}
