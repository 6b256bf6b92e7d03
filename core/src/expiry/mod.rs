//! The client's part in the settings and the expiry of maps and streams.
//!
//! Guarantees: what has expired is removed by the next call that meets it, or else by the expiry task of any client.
//! Relies on: the engine, which decides by the stored policy. What a client knows of it only says when to ask.

mod expiry_task;
mod named;
mod tracker;
mod visit;

pub(crate) use expiry_task::ExpiryTask;
pub(crate) use named::{NamedPolicy, Tracked};
pub(crate) use tracker::PolicyTracker;
