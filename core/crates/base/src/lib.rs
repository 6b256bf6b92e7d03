//! The base of Ponos's drivers: time, tasks, retries, URLs, metrics, leases and the handler runtime.
//!
//! Only what the crate `ponos` re-exports is public API, so only that needs docs.
#![allow(missing_docs, reason = "most items are public only for the other crates of Ponos")]

pub mod handler;
pub mod host;
pub mod lease;
#[cfg(feature = "lending")]
pub mod lending;
pub mod metrics;
pub mod retry;
pub mod rt;
#[warn(missing_docs)]
pub mod text;
pub mod time;
#[cfg(feature = "tls")]
pub mod tls;
#[warn(missing_docs)]
pub mod url;
