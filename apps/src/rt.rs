//! The clock and the tasks of this crate.
#![allow(
    clippy::disallowed_methods,
    reason = "the one place of this crate that reads a clock or starts a task"
)]

use std::sync::LazyLock;
use std::time::{Duration, Instant};

/// A monotonic time.
pub(crate) fn now() -> Duration {
    static START: LazyLock<Instant> = LazyLock::new(Instant::now);
    START.elapsed()
}

pub(crate) async fn sleep(time: Duration) {
    tokio::time::sleep(time).await;
}

/// Starts a task that ends by itself.
pub(crate) fn spawn(task: impl Future<Output = ()> + Send + 'static) {
    drop(tokio::spawn(task));
}
