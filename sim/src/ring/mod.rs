//! Rings of peers under simulation: the pure machines of the core, on lines that lose, double and delay messages.
//!
//! A seed makes a [`case::Case`]: seats for peers, clients, and what goes wrong. [`run::run`] plays it in one thread without a
//! runtime, from one event to the next, and has the invariants judge what the clients have seen.

pub mod case;
pub mod command;
mod disk;
pub mod fault;
// By its path: the crate of the limiter would bring the whole network stack into the optimised build.
#[path = "../../../apps/src/limiter/gcra.rs"]
#[allow(dead_code, unreachable_pub, reason = "only its step is simulated")]
mod gcra;
pub mod history;
mod invariants;
pub mod mail;
pub mod mixed;
mod net;
pub mod outage;
mod player;
pub mod probes;
mod registry;
pub mod run;
#[cfg(test)]
mod scripted_tests;
pub mod shrink;
pub mod stateful;
mod wire;
mod world;
