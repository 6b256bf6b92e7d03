//! Follows the primaries of Sentinel and Cluster.

pub(super) mod cluster;
pub(super) mod cluster_clock;
pub(super) mod sentinel;
