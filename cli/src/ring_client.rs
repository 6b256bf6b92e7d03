//! Connecting to a ring for an operator, who is not left waiting without a word.

use std::time::Duration;

use ponos::Result;
use ponos::ring::Ring;
use ponos_macros::boxed;

use crate::terminal;

const SOON: Duration = Duration::from_secs(5);

/// For a command that ends: it gives up after five seconds, unless the URL has its own `join_timeout`.
#[boxed]
pub(crate) async fn connect_soon(url: &str) -> Result<Ring> {
    if url.contains("join_timeout=") {
        return connect(url).await;
    }
    let separator = if url.contains('?') { '&' } else { '?' };
    Ring::connect(&format!("{}{separator}join_timeout={}s", url.trim_end(), SOON.as_secs())).await
}

/// For a server, which may start before its ring.
#[boxed]
pub(crate) async fn connect(url: &str) -> Result<Ring> {
    let mut connecting = std::pin::pin!(Ring::connect(url));
    if let Ok(outcome) = tokio::time::timeout(SOON, &mut connecting).await {
        return outcome;
    }
    terminal::note("no member of the ring has answered yet; trying on until its join_timeout");
    connecting.await
}
