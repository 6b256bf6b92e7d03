//! Waiting for what the engine does not announce: capacity in a full queue, and the start of a task.
//!
//! Announcing them would cost every task a message. So a caller that wants to wait polls, with pauses that grow.

use std::time::Duration;

use ponos_base::time::{self, Instant};
use ponos_model::error::{ErrorKind, Result};

/// The first pause,
const FIRST: Duration = Duration::from_millis(2);
/// and the longest.
const LONGEST: Duration = Duration::from_millis(250);

/// The pauses between polls.
pub(crate) struct Patience {
    began: Instant,
    within: Duration,
    pause: Duration,
}

impl Patience {
    pub(crate) fn new(within: Duration) -> Self {
        Self { began: time::now(), within, pause: FIRST }
    }

    /// Waits for the next poll; `false` if the time is over.
    pub(crate) async fn pause(&mut self) -> bool {
        let left = self.within.saturating_sub(time::since(self.began));
        if left.is_zero() {
            return false;
        }
        time::sleep(time::jitter(self.pause).min(left)).await;
        self.pause = (self.pause * 2).min(LONGEST);
        true
    }
}

/// Repeats `add` while a limit refuses it, at most for this time.
pub(crate) async fn with_capacity<T, F: Future<Output = Result<T>>>(
    within: Duration,
    add: impl Fn() -> F,
) -> Result<T> {
    let mut patience = Patience::new(within);
    loop {
        let added = add().await;
        let is_full = added.as_ref().is_err_and(|error| error.kind() == ErrorKind::Limited);
        if !is_full || !patience.pause().await {
            return added;
        }
    }
}
