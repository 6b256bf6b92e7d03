//! The commands of workers: they join, claim tasks and leave.

pub(super) mod claim;
pub(super) mod fronts;
pub(super) mod membership;
pub(super) mod merge;
pub(super) mod prefetch;
pub(super) mod turns;
