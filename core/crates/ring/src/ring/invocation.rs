//! The call of a command's handler, in the runtime that all handlers share.

use std::sync::Arc;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use parking_lot::Mutex;
use ponos_base::time::{self, Instant};
use ponos_handler::{Cancellation, End, Permit, Runtime, Work};
use ponos_model::handler::call::{CancelLevel, Interrupt, Terms};

use super::key_state::KeyState;

/// The calls of some commands that share a limit of concurrency.
pub(super) type Calls = Arc<Runtime<Invocation>>;

/// A handler in Rust.
pub(super) type Native = Arc<dyn Fn(Command) -> BoxFuture<'static, End> + Send + Sync>;

/// A command, as its handler gets it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Command {
    /// The name that the handler is registered under.
    pub name: String,
    /// The key that the caller has named.
    pub key: String,
    /// What the caller has sent.
    pub payload: Bytes,
}

/// A command that a handler works on.
#[derive(Clone, Debug)]
pub struct Invocation {
    /// What its caller has sent.
    pub command: Command,
    /// The state of its key, if it has one.
    pub state: Option<Arc<Mutex<KeyState>>>,
    /// Tells its handler to stop.
    pub cancellation: Cancellation,
    failure: Arc<Mutex<Option<String>>>,
}

impl Work for Invocation {
    fn label(&self) -> String {
        format!("the command {}", self.command.name)
    }
}

impl Invocation {
    pub(super) fn admit(calls: &Calls, command: Command) -> (Self, Permit<Self>) {
        let permit = calls.admit(Terms::default());
        let cancellation = permit.call.cancellation.clone();
        (Self { command, state: None, cancellation, failure: Arc::default() }, permit)
    }

    /// Lets it fail, whatever its handler returns.
    pub fn fail(&self, reason: String) {
        *self.failure.lock() = Some(reason);
    }

    /// Runs it for as long as its caller waits.
    pub(super) async fn run(
        self,
        permit: Permit<Self>,
        handler: Option<Native>,
        deadline: Instant,
    ) -> Result<End, Interrupt> {
        let call = &permit.call;
        let failure = self.failure.clone();
        let ending = async {
            let Some(handler) = handler else { return call.host(self).await };
            call.run(self, |invocation| handler(invocation.command)).await
        };
        tokio::select! {
            biased;
            end = call.unless_interrupted(Box::pin(ending)) => Ok(failure.lock().take().map_or(end?, Err)),
            () = time::sleep_until(deadline) => {
                call.with(|calls, id| calls.stop(id, CancelLevel::Deadline, Interrupt::TimeLimit));
                Err(Interrupt::TimeLimit)
            }
        }
    }
}
