//! The clock, the chance and the tasks of this crate.
#![allow(
    clippy::disallowed_methods,
    reason = "the one place of this crate that reads a clock or starts a task"
)]

use std::hash::{BuildHasher, RandomState};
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

/// Waits until a [time](now).
pub(crate) async fn sleep_until(time: Duration) {
    sleep(time.saturating_sub(now())).await;
}

/// A number that differs in each call and in each process.
pub(crate) fn random() -> u64 {
    RandomState::new().hash_one(())
}

/// Starts a task that ends by itself. Outside of a runtime it does nothing.
pub(crate) fn spawn(task: impl Future<Output = ()> + Send + 'static) {
    Spawner::current().spawn(task);
}

/// The runtime of a call, for its `Drop`: a call may be cancelled on any thread.
pub(crate) struct Spawner(Option<tokio::runtime::Handle>);

impl Spawner {
    pub(crate) fn current() -> Self {
        Self(tokio::runtime::Handle::try_current().ok())
    }

    pub(crate) fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        if let Some(runtime) = &self.0 {
            drop(runtime.spawn(task));
        }
    }
}
