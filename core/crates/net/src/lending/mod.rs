//! Lending of sockets: a lone caller outside the runtime reads its answer itself, so no other thread has to wake.

#[cfg_attr(not(unix), path = "direct_elsewhere.rs")]
pub mod direct;
pub mod lone_calls;
