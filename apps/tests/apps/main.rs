//! The promises of commands with state, channels, the limiter and pub/sub, on real peers.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "real time passes here, and tests may panic"
)]

mod extensions;
mod limiter;
mod peers;
mod pubsub;
