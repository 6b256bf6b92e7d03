//! The rules for all handlers: their calls, leases, and what happens when one hangs or kills its process.

pub mod activity;
pub mod call;
pub mod lease;
pub mod suspect;
