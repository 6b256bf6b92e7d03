//! Durable functions.

mod again;
pub(super) mod branches;
pub(crate) mod calls;
mod compensation;
mod crashes;
mod event_log;
mod event_loop;
pub(super) mod exact_replay;
mod hooks;
mod idleness;
pub(super) mod journal_cache;
mod loading;
mod mailbox;
mod ordering;
pub(crate) mod origin;
mod permits;
mod records;
mod signals;
mod state;
pub(crate) mod suspension;
mod workflow;
mod writes;
