//! The calls that a handler makes on its [`Job`](crate::pool::Job).

mod budgets;
mod children;
mod dead_letter;
mod effects;
mod enqueue;
mod inputs;
mod messages;
pub(crate) mod once;
mod output;
pub(super) mod refusals;
mod step_retries;
mod tokens;
mod versions;
mod waits;
