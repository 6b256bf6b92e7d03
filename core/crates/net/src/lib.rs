//! Sockets of Ponos: TLS, and lending a socket to a caller.
#![allow(missing_docs, reason = "most items are public only for the other crates of Ponos")]

#[cfg(feature = "lending")]
pub mod lending;
pub mod tls;
