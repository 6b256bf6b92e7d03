//! Adding, scheduling and awaiting tasks.

pub(super) mod batch;
pub(super) mod enqueue;
pub(super) mod output;
pub(super) mod requests;
pub(super) mod schedule;
mod statements;
pub(super) mod task;
pub(super) mod zones;
