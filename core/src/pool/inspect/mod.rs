//! What an operator reads: counts, searches, `why`, history and metrics. Nothing here changes a pool.

pub(super) mod attempts;
pub(super) mod backlog;
pub(super) mod blocked;
mod census;
pub(super) mod checkpoints;
pub(super) mod errors;
pub(super) mod find;
pub(super) mod history;
pub(super) mod info;
pub(super) mod limits;
pub(super) mod log;
mod metrics;
pub(super) mod overview;
mod replay_check;
mod why;
pub(super) mod workers;
