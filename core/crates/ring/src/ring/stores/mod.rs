//! The stores of a ring: keys with one value, and keys with several.

pub(super) mod counting;
pub(super) mod entries;
pub(super) mod multistore;
pub(super) mod session;
pub(super) mod store;
