//! What an operator changes.

pub(super) mod edit;
pub(super) mod redrive;
