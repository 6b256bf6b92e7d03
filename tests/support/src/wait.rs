//! Waiting for a condition.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::time::{Duration, Instant};

/// How long anything may take that must happen. It only detects a hang, so it is far longer than a slow machine needs.
pub const HANG_TIMEOUT: Duration = Duration::from_secs(120);

/// Adds timeouts that only a hang exceeds to a URL without parameters. A busy machine can exceed the defaults.
#[must_use]
pub fn patient(url: &str) -> String {
    let connecting = if url.starts_with("redis") { "&connect_timeout=60s" } else { "" };
    format!("{url}?timeout=60s{connecting}")
}

/// Asks again and again until it holds.
///
/// # Errors
/// Those of asking.
///
/// # Panics
/// If it does not hold in time: `what` says what was waited for.
pub async fn until<E>(what: &str, holds: impl AsyncFn() -> Result<bool, E>) -> Result<(), E> {
    let start = Instant::now();
    while !holds().await? {
        assert!(start.elapsed() < HANG_TIMEOUT, "{what}");
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
    Ok(())
}

/// What `future` gives, which must happen in time.
///
/// # Panics
/// If it does not: `what` says what was waited for.
pub async fn soon<T>(what: &str, future: impl Future<Output = T>) -> T {
    tokio::time::timeout(HANG_TIMEOUT, future).await.unwrap_or_else(|_| panic!("{what} does not happen"))
}
