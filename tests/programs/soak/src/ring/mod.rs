//! The soak of rings: five peers in five languages, each in a network of its own, under load while one thing after the other goes
//! wrong with them.
//!
//! One program makes all calls, so that it knows their order. Every answer has a version, and no call that begins after another has
//! returned may come before it.

pub mod fault;
pub mod ledger;
pub mod load;
pub mod network;
pub mod peers;
