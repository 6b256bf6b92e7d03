//! The commands for one part of a pool with parts.

pub(super) mod grants;
pub(super) mod relocation;
