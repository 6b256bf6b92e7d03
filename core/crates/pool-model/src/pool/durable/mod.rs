//! The rules of durable functions: the journal of a run, its replay, and when it is suspended.

pub mod idleness;
pub mod journal;
pub mod mailbox;
pub mod replay;
