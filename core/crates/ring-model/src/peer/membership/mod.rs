//! How a peer takes part in changes of the members.

pub(super) mod leave;
pub(super) mod loss;
pub(super) mod meet;
pub(super) mod next_view;
pub(super) mod removed;
mod succession;
pub(super) mod voting;
