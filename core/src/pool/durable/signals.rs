//! Signals: sending one to a task, and what becomes of those that its handler has not taken.

use bytes::Bytes;
use futures_util::FutureExt;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_pool_model::pool::checkpoint::{
    CANCEL_SIGNAL, CARRIED_SIGNAL, CheckpointKind, CheckpointState, MAX_BYTES, MAX_CHECKPOINTS, Stored,
};
use ponos_pool_model::pool::command::{Command, Reply, Signal};
use ponos_pool_model::pool::task::Outcome;

use crate::pool::options::check_name;
use crate::pool::shared::checkpoints::OLD_RELEASE;
use crate::pool::shared::task::Task;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

impl Task {
    /// Sends the signal that its handler [waits](crate::pool::Job::wait) for, now or later. A name takes one signal.
    ///
    /// *Errors*: `Conflict` if the task has ended, has this signal already, or has stopped waiting for it; `Limited` above the limits
    /// of checkpoints; `Invalid` above `max_value`; `NotFound`, `Closed`, `Timeout`, `Unavailable`. *Consistency*: when this returns,
    /// the signal is stored with the task. *Cost*: one round trip.
    pub async fn signal(&self, name: &str, value: impl Into<Bytes>) -> Result<()> {
        self.send(name, value.into()).await.map_err(self.at("task.signal"))
    }

    #[boxed]
    async fn send(&self, name: &str, value: Bytes) -> Result<()> {
        let _pass = self.enter().await?;
        let shared = &self.shared;
        check_name("the name", name)?;
        if name == CARRIED_SIGNAL {
            return Err(Error::invalid(format!(
                "the signal {CARRIED_SIGNAL:?} is reserved: choose another name"
            )));
        }
        if name == CANCEL_SIGNAL {
            return Err(Error::invalid(format!(
                "the signal {CANCEL_SIGNAL:?} is reserved: cancel the task instead"
            )));
        }
        shared.check_size("the signal", &value)?;
        if !shared.may_upgrade().await? {
            return Err(Error::conflict(OLD_RELEASE));
        }
        let signal = Signal { token: shared.new_token(), id: self.id.clone(), name: name.into(), value };
        let name = quoted(name);
        let refusal = match shared.apply(Command::Signal(signal)).await {
            Ok(Reply::OldRelease(())) => OLD_RELEASE.to_owned(),
            Ok(Reply::Stored(Stored { checkpoint, .. })) => match (checkpoint.kind, checkpoint.state) {
                (CheckpointKind::Signal, CheckpointState::Done) => {
                    format!("the task has the signal {name} already")
                }
                (CheckpointKind::Signal, _) => {
                    format!("the task has stopped waiting for {name}: its time was over")
                }
                (kind, _) => format!("the checkpoint {name} is no signal: it was made by {}", kind.as_str()),
            },
            Ok(_) => return Ok(()),
            Err(error) if error.kind() == ErrorKind::Conflict => {
                "the task has ended, or is a resident".to_owned()
            }
            Err(error) if error.kind() == ErrorKind::Limited => {
                let limits = format!("{MAX_CHECKPOINTS} checkpoints and {MAX_BYTES} bytes");
                return Err(Error::new(
                    ErrorKind::Limited,
                    format!("the signal {name} is refused: a task may have {limits}"),
                ));
            }
            Err(error) => return Err(error),
        };
        Err(Error::conflict(refusal))
    }
}

impl Runner {
    /// The outcome of a handler, given the signals and messages that it has not taken.
    pub(super) async fn with_late_updates(&self, run: &Run, mut outcome: Outcome) -> Outcome {
        if matches!(outcome, Outcome::Done(_)) && !run.durable.mailboxes.lock().is_empty() {
            outcome = self.close_mailboxes(run).await.unwrap_or(outcome);
        }
        match outcome {
            Outcome::Again(restart) => self.with_carried(run, restart).await,
            Outcome::Done(_) => {
                self.warn_of_untaken_signals(run).await;
                outcome
            }
            _ => outcome,
        }
    }

    /// The senders of these signals were told that they are stored.
    async fn warn_of_untaken_signals(&self, run: &Run) {
        if run.durable.wakers.updates.notified().now_or_never().is_some() {
            drop(self.read_updates(run).await);
        }
        let (signals, _) = run.untaken_signals();
        for (name, _) in signals {
            tracing::warn!(id = ?run.task.id, kind = ?run.task.spec.kind, ?name, "a task is done, and has never taken a signal");
        }
    }
}
