//! All that a worker knows of durable functions and residents. The folders `durable` and `resident` implement these traits for
//! [`Run`](super::run::Run), and their state is opaque here. A plain task passes through the same hooks, which then do next to nothing.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use ponos_model::error::Result;
use ponos_model::handler::call::Interrupt;
use ponos_pool_model::pool::command::{Command, Reply};
use ponos_pool_model::pool::task::Outcome;

use super::done::Done;

/// What has happened to a run from outside.
#[derive(Clone, Copy)]
pub(crate) enum Change {
    /// A checkpoint has got its outcome.
    Checkpoints,
    /// A resident has new messages, or was stopped.
    Inbox,
    /// Its task is cancelled.
    Cancel,
    /// Its handler has to finish within the grace.
    Drain,
    /// This worker has claimed its task again.
    NextClaim,
}

/// The end of a run.
pub(crate) struct Conclusion {
    pub(crate) outcome: Outcome,
    /// Whether the task has made progress, and so gets all its retries again.
    pub(crate) resets_failures: bool,
    /// Whether the engine has this outcome already.
    pub(crate) is_stored: bool,
}

/// The first six are called in this order.
pub(crate) trait DurableHooks {
    type Runner;
    type RunState: Default;
    type WorkerState: Default;

    /// Reads what earlier runs have stored.
    async fn load_journal(&self, runner: &Self::Runner) -> Result<()>;

    /// After an error the handler is not called.
    async fn before_handler(self: &Arc<Self>, runner: &Arc<Self::Runner>) -> Result<()>;

    /// Wraps a handler in Rust.
    fn observe<T>(&self, handler: impl Future<Output = T>) -> impl Future<Output = T>;

    /// Waits for what the handler has begun. Returns the outcome if the run is suspended.
    async fn after_handler(
        self: &Arc<Self>,
        runner: &Arc<Self::Runner>,
        ended: &Result<Done, String>,
    ) -> Option<Outcome>;

    /// The outcome of a handler that has returned or failed.
    async fn outcome_of_handler(&self, runner: &Self::Runner, ended: Result<Done, String>) -> Outcome;

    /// Stores what the next run needs. It is also called for a run that was interrupted.
    async fn conclude(&self, runner: &Self::Runner, ended: Result<Outcome, Interrupt>) -> Conclusion;

    fn tell_function(&self, change: Change);

    /// Returns when the task is to be suspended while its handler stays in memory.
    fn until_claim_is_released(&self) -> impl Future<Output = ()>;

    /// Whether the handler only waits for checkpoints.
    fn is_waiting(&self) -> bool;

    /// Refuses a write that the run may no longer send.
    fn check_command(&self, command: &Command) -> Result<()>;

    /// What is sent for a write.
    fn guarded(&self, command: &Arc<Command>) -> Arc<Command>;

    /// Takes in the reply to a write.
    fn note_reply(&self, command: &Command, reply: &Reply);
}

/// These are called only for residents.
pub(crate) trait ResidentHooks {
    type Runner;
    type Inbox: Default;

    /// Reads its state and its first messages.
    async fn load_inbox(&self, runner: &Self::Runner) -> Result<()>;

    /// Runs beside the handler.
    async fn follow_inbox(&self, runner: &Self::Runner) -> Infallible;

    /// What it means that the handler has returned with `done`.
    fn outcome_of_return(&self, runner: &Self::Runner, done: Outcome) -> Outcome;

    /// The outcome of a handler that is stopped at the end of its grace.
    fn outcome_after_grace(&self) -> Outcome;

    fn tell_resident(&self, change: Change);

    /// Says whether its key has another worker now.
    fn set_misplaced(&self, is_misplaced: bool, grace: Duration);
}
