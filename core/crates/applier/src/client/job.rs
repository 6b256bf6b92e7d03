//! A command, and the caller that waits for its answer.

use ponos_base::time::Instant;
use ponos_model::error::Result;
use ponos_store::machine::{Answer, Command};
use tokio::sync::oneshot;

/// A command that is in no batch yet.
pub(crate) struct Job {
    pub(crate) command: Command,
    pub(crate) caller: Caller,
    pub(crate) since: Instant,
}

pub(crate) struct Caller {
    answer: oneshot::Sender<Result<Answer>>,
    /// It is dropped with the answer.
    pub(crate) ticket: Option<Box<dyn Send + Sync>>,
}

impl Caller {
    pub(crate) const fn new(answer: oneshot::Sender<Result<Answer>>) -> Self {
        Self { answer, ticket: None }
    }

    pub(crate) fn send(self, answer: Result<Answer>) {
        // The caller's next command must not find this one unanswered.
        drop(self.ticket);
        drop(self.answer.send(answer));
    }
}
