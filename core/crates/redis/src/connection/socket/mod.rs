//! One connection: how it is made, and how calls and pushed messages share it.

pub(super) mod barrier;
pub mod dial;
pub(crate) mod mux;
pub(crate) mod pubsub;
