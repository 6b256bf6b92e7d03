//! The one runtime for the handlers of events, tasks, residents and ring commands. `model/src/handler/call.rs` has its rules.
//!
//! A primitive brings the work and stores the results. All between is here.
#![allow(missing_docs, reason = "most items are public only for the other crates of Ponos")]

mod call;
mod foreign;
pub mod host;
pub mod lease;
mod leases;
mod quarantine;
mod runtime;

use std::panic::AssertUnwindSafe;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::FutureExt;
use ponos_model::error::Error;
use ponos_model::handler::call::{CancelLevel, Status, must_stop};
use tokio::sync::watch;

pub use self::call::{Call, Permit};
pub use self::foreign::{Fetched, Finished};
use self::lease::Lease;
pub use self::quarantine::{Admission, Quarantine};
pub use self::runtime::{Condition, Host, Runtime};

/// Of the runtime's log lines.
const TARGET: &str = "ponos::handler";
/// How the error of a panic begins.
pub const PANICKED: &str = "the handler panicked: ";

/// How a handler has ended: with its result, or with the text of its error.
pub type End = Result<Bytes, String>;

/// What a handler is given.
pub trait Work: Clone + Send + 'static {
    /// What names it in a log line.
    fn label(&self) -> String;
}

/// Tells a handler to stop. The handler may ignore it, but then another process may already have its event or task,
/// and a program that is closing does not wait for it for long.
#[derive(Clone, Debug)]
#[warn(missing_docs)]
pub struct Cancellation {
    status: watch::Receiver<Status>,
    lease: Arc<Lease>,
    /// The term of the lease in which its call began.
    term: Option<u64>,
}

#[warn(missing_docs)]
impl Cancellation {
    /// Waits until the handler should stop.
    pub async fn cancelled(&self) {
        drop(self.status.clone().wait_for(|status| must_stop(status.level)).await);
    }

    /// Whether the handler should stop.
    #[must_use]
    pub fn is_cancelled(&self) -> bool {
        must_stop(self.level())
    }

    /// Why the handler should stop, if it should. At [`Draining`](CancelLevel::Draining) the program is
    /// closing, but the handler may finish. It checks the lease by the clock, so it is right at once after a pause of the process.
    #[must_use]
    pub fn level(&self) -> Option<CancelLevel> {
        let is_open = self.status.has_changed().is_ok();
        let fenced = (is_open && !self.has_lease()).then_some(CancelLevel::Fenced);
        self.status.borrow().level.max(fenced)
    }

    fn has_lease(&self) -> bool {
        self.lease.term() == self.term
    }
}

/// Checks the option `concurrency`.
///
/// # Errors
/// `Invalid` if it is out of its limits.
pub fn check_concurrency(concurrency: usize) -> Result<(), Error> {
    const MOST: usize = 100_000;
    if (1..=MOST).contains(&concurrency) {
        return Ok(());
    }
    Err(Error::invalid(format!("concurrency={concurrency} must be between 1 and {MOST}")))
}

/// The first line of an error, for a log.
#[must_use]
pub fn first_line(text: &str) -> &str {
    text[..text.floor_char_boundary(500)].lines().next().unwrap_or_default()
}

/// Runs a handler, and turns its panic into an error.
pub async fn caught<T>(handler: impl Future<Output = Result<T, String>>) -> Result<T, String> {
    AssertUnwindSafe(handler).catch_unwind().await.unwrap_or_else(|panic| {
        let formatted = panic.downcast_ref::<String>().map(String::as_str);
        let text = formatted.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or_default();
        tracing::error!(target: TARGET, panic = ?first_line(text), "the handler panicked");
        Err(format!("{PANICKED}{text}"))
    })
}
