//! The calls that add events.

pub(super) mod publish;
pub(super) mod reply;
pub(super) mod retention_warnings;
pub(super) mod step;
