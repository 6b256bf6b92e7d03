//! The points at which a worker hands the run of a resident to this folder.

use std::convert::Infallible;
use std::time::Duration;

use ponos_model::error::Result;
use ponos_pool_model::pool::task::{Moves, Outcome};

use super::departure::warn_of_late_stop;
use super::inbox::Mail;
use crate::pool::worker::done::Done;
use crate::pool::worker::hooks::{Change, ResidentHooks};
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

impl ResidentHooks for Run {
    type Runner = Runner;
    type Inbox = Mail;

    async fn load_inbox(&self, runner: &Runner) -> Result<()> {
        runner.receive(self, true).await
    }

    async fn follow_inbox(&self, runner: &Runner) -> Infallible {
        tokio::select! {
            biased;
            never = runner.fetch_mail(self) => never,
            never = runner.cancel_on_stop(self) => never,
        }
    }

    fn outcome_of_return(&self, runner: &Runner, done: Outcome) -> Outcome {
        runner.outcome_of_return(self, done)
    }

    fn outcome_after_grace(&self) -> Outcome {
        warn_of_late_stop(self);
        let was_stopped = self.control.borrow().mail.ends_with_grace;
        if was_stopped { Done::from(()).outcome(&self.body) } else { Outcome::Postponed(0) }
    }

    fn tell_resident(&self, change: Change) {
        match change {
            Change::Inbox => self.control.send_modify(|control| control.mail.has_updates = true),
            Change::Drain => self.control.send_modify(|control| {
                control.mail.drains = true;
                control.mail.ends_with_grace = false;
            }),
            Change::Checkpoints | Change::Cancel | Change::NextClaim => {}
        }
    }

    fn set_misplaced(&self, is_misplaced: bool, grace: Duration) {
        match self.options.moves {
            Moves::Always if is_misplaced => self.drain(grace),
            Moves::Idle => self.control.send_modify(|control| control.mail.moves_when_idle = is_misplaced),
            Moves::Always | Moves::Never => {}
        }
    }
}
