//! Which servers a simulation has.

use std::ops::Range;

use crate::redis::{HOST, SERVICE, port};

/// The numbers of the sentinels, behind the primary and its replica.
pub(crate) const SENTINELS: Range<usize> = 2..5;
/// The number of a server of another deployment: a whole cluster, or a sentinel whose primary is the server before it.
pub(crate) const STRANGER: usize = 6;
/// How many shards a cluster has.
pub(crate) const SHARDS: usize = 3;

/// Which servers there are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Topology {
    /// One server.
    #[default]
    Single,
    /// A primary, its replica, and three sentinels.
    Sentinel,
    /// Three shards, each with a primary and a replica.
    Cluster,
}

impl Topology {
    /// A client's URL. It lists two sentinels or nodes, so the client has to find the others.
    #[must_use]
    pub fn url(self, confirms: bool) -> String {
        let seeds = |first| format!("{HOST}:{},{HOST}:{}", port(first), port(first + 1));
        let query = if confirms { "?confirm=replica" } else { "" };
        match self {
            Self::Single => format!("redis://{HOST}{query}"),
            Self::Sentinel => format!("redis+sentinel://{}/{SERVICE}{query}", seeds(SENTINELS.start)),
            Self::Cluster => format!("redis://{}{query}", seeds(0)),
        }
    }
}
