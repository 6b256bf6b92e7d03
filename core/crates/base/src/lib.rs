//! The runtime services of all drivers: the clock, retries, tasks, settings (URLs and text files) and metrics.
//!
//! Only what the crate `ponos` re-exports is public API, so only that needs docs.
#![allow(missing_docs, reason = "most items are public only for the other crates of Ponos")]

pub mod metrics;
pub mod retry;
pub mod rt;
#[warn(missing_docs)]
pub mod text;
pub mod time;
#[warn(missing_docs)]
pub mod url;
