//! What an operator reads.

pub(super) mod history;
pub(super) mod info;
pub(super) mod metrics;
pub(super) mod reads;
