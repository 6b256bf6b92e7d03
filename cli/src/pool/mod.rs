//! Pool operations that the command and the dashboard share, on top of the API.

pub(crate) mod action;
pub(crate) mod filter;
pub(crate) mod limit;
pub(crate) mod lookup;
pub(crate) mod queue;
pub(crate) mod repeat;
