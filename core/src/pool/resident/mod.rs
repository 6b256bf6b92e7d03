//! Residents: long-running handlers for a key, like actors. `dispatch`, `readiness` and `reconcile` serve their callers, and the other
//! files their handlers.

pub(super) mod departure;
mod dispatch;
pub(super) mod handler;
mod hooks;
mod inbox;
pub(super) mod mailbox;
pub(super) mod readiness;
pub(super) mod reconcile;
