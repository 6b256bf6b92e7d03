//! The calls that a handler makes on its [`Job`](crate::pool::Job).

mod children;
mod dead_letter;
mod effects;
mod inputs;
mod messages;
pub(crate) mod once;
mod step_retries;
mod waits;
