//! How far hand-over and repair are, for the status of a peer.

use super::super::PartitionId;
use super::super::store::Partition;
use super::Peer;

/// How many records a peer has pulled from others that it did not have.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Pulled {
    /// For partitions whose owners have changed.
    pub transferred: u64,
    /// For partitions that it had already.
    pub repaired: u64,
}

impl Peer {
    /// What it has pulled so far.
    #[must_use]
    pub const fn pulled(&self) -> Pulled {
        self.pulled
    }

    /// How many records it holds of partitions that it does not own.
    #[must_use]
    pub fn hints(&self) -> usize {
        self.strays.keys().filter_map(|partition| self.partitions.get(partition)).map(Partition::len).sum()
    }

    /// How many partitions it owns and has not got yet.
    #[must_use]
    pub fn incoming(&self) -> usize {
        self.view.as_ref().map_or(0, |view| self.sync.lacking(view.newest()).count())
    }

    /// How many partitions it gives up that their new owners have not confirmed yet.
    #[must_use]
    pub fn outgoing(&self) -> usize {
        let Some(view) = &self.view else { return 0 };
        let (old, new, me) = (view.oldest(), view.newest(), self.me.id);
        let waits = |&partition: &PartitionId| {
            if new.owns(me, partition) {
                return self.leaves;
            }
            let lacks = |owner| !old.owns(owner, partition) && !self.sync.has_given(partition, owner);
            old.owns(me, partition) && new.owners(partition).any(lacks)
        };
        (0..old.sizes().partitions).filter(waits).count()
    }
}

#[cfg(test)]
#[path = "progress_tests.rs"]
mod tests;
