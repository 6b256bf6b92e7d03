//! Ponos under simulation: the whole client, on lines and a Redis server of the simulator's, in its time.
//!
//! A seed makes a [`case::Case`]: clients, what they do, and what goes wrong. [`run::run`] plays it in one thread whose
//! clock jumps from one event to the next, and has the invariants judge what was seen. So a run can be repeated from
//! its seed, and ten minutes take less than a second.

pub mod case;
pub mod database;
mod deployment;
pub mod disk;
pub mod fault;
pub mod history;
mod invariants;
pub mod net;
mod order;
mod player;
mod proxy;
mod pulse;
pub mod redis;
pub mod ring;
pub mod run;
pub mod seeds;
pub mod shrink;
pub mod topology;
mod world;

/// Half of a run's time would go into the system's allocator: each command of a client is some small pieces.
/// It is here so that the tests use it too.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
