//! Durable functions.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

mod faults;
mod on_dead;
mod outcomes;
mod program;
mod scale;
mod workflows;
