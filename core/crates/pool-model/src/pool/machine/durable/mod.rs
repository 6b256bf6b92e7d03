//! The commands of durable functions.

pub(super) mod checkpoints;
pub(super) mod children;
pub(super) mod compensation;
pub(super) mod mailbox;
pub(super) mod output;
