//! How a peer calls and runs commands.

pub(super) mod apply;
pub(super) mod command;
pub(super) mod copy;
pub(super) mod runner;
