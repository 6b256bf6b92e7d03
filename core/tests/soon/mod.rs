//! Latency under load, on a real server. `make test-full` checks the bounds in real time.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

mod clear;
mod failover;
mod handover;
mod many;
