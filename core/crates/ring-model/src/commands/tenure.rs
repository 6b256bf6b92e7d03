//! Tenures: the partitions of which a peer is the [runner](super::stateful), and since when.
//!
//! Peers learn of a new view or a silent member at different moments, so for a short time two may take themselves for the runner of a key.
//! Neither may then keep state locally: the old one stops when the move begins, and the new one waits for [`GRACE`].

use crate::data::stamp::Stamp;
use crate::membership::layout::Layout;
use crate::membership::quorum::{Level, Owners};
use crate::membership::view::{View, ViewId};
use crate::{PartitionId, PeerId};

/// For how many milliseconds a new runner expects commits of the old one.
pub const GRACE: u64 = 2_000;

/// A moment, by the clock of a peer and by that of the ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Since {
    /// By the clock of the peer.
    pub here: u64,
    /// By that of the ring.
    pub stamp: Stamp,
}

/// A peer's time as the runner of a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tenure {
    /// When it began.
    pub since: Since,
    /// Whether another peer is about to take over.
    pub is_ending: bool,
    /// Whether most owners are responsive. Without them there is no agreement.
    pub has_majority: bool,
}

/// The tenures of a peer.
#[derive(Clone, Debug, Default)]
pub struct Tenures {
    by_partition: Vec<Option<Tenure>>,
    /// The view, the responsive members and the wish to leave that they follow from.
    basis: Option<(ViewId, Vec<PeerId>, bool)>,
}

impl Tenures {
    /// The tenure of a partition, if the peer is its runner.
    #[must_use]
    pub fn of(&self, partition: PartitionId) -> Option<Tenure> {
        *self.by_partition.get(usize::from(partition))?
    }

    /// Computes the tenures of `me` again, and returns the partitions that it has lost. `responsive` is sorted.
    pub fn update(
        &mut self,
        view: &View,
        responsive: Vec<PeerId>,
        (me, leaves): (PeerId, bool),
        now: Since,
    ) -> Vec<PartitionId> {
        let basis = (view.id(), responsive, leaves);
        if self.basis.as_ref() == Some(&basis) {
            return Vec::new();
        }
        let is_responsive = |peer: &PeerId| basis.1.binary_search(peer).is_ok();
        let tenure = |partition| {
            let runs = |layout: &Layout| layout.owners(partition).find(is_responsive) == Some(me);
            (view.oldest().uses(partition) && runs(view.oldest())).then(|| {
                let owners = Owners::of(view, partition);
                let has_majority =
                    owners.reach(Level::Quorum, &owners.all().filter(is_responsive).collect(), 0);
                // While it had no majority, the other side of a split may have had a runner too.
                let goes_on = |old: &Tenure| !old.is_ending && (old.has_majority || !has_majority);
                let since = self.of(partition).filter(goes_on).map_or(now, |old| old.since);
                Tenure { since, is_ending: leaves || !runs(view.newest()), has_majority }
            })
        };
        let partitions = 0..=view.oldest().partitions().last().unwrap_or(0);
        let by_partition = partitions.clone().map(tenure).collect();
        let old = std::mem::replace(self, Self { by_partition, basis: Some(basis) });
        partitions.filter(|partition| old.of(*partition).is_some() && self.of(*partition).is_none()).collect()
    }
}
