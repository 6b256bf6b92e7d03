//! Durable functions.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

mod faults;
mod lost_writes;
mod on_dead;
mod order;
mod outcomes;
mod program;
mod scale;
mod standstill;
mod unfinished_steps;
mod workflows;
