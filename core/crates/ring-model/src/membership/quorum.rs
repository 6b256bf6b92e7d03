//! Whose answers a request needs: so many different owners, in every layout of the view.

use std::sync::Arc;

use smallvec::SmallVec;

use super::layout::Layout;
use super::view::{View, majority};
use crate::{PartitionId, PeerId};

/// How many owners have to answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Level {
    /// So many.
    Count(usize),
    /// More than half.
    Quorum,
    /// All.
    All,
}

impl Level {
    /// Of so many owners.
    #[must_use]
    pub const fn of(self, owners: usize) -> usize {
        match self {
            Self::Count(count) => count,
            Self::Quorum => majority(owners),
            Self::All => owners,
        }
    }
}

/// A set of a few peers, in the order in which they were added. Each request has several, so they need no allocation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Peers(SmallVec<[PeerId; 4]>);

impl Peers {
    /// Adds a peer. Whether it was new.
    pub fn insert(&mut self, peer: PeerId) -> bool {
        let is_new = !self.contains(&peer);
        if is_new {
            self.0.push(peer);
        }
        is_new
    }

    /// Removes all.
    pub fn clear(&mut self) {
        self.0.clear();
    }
}

impl std::ops::Deref for Peers {
    type Target = [PeerId];

    fn deref(&self) -> &[PeerId] {
        &self.0
    }
}

impl FromIterator<PeerId> for Peers {
    fn from_iter<I: IntoIterator<Item = PeerId>>(peers: I) -> Self {
        let mut all = Self::default();
        peers.into_iter().for_each(|peer| _ = all.insert(peer));
        all
    }
}

/// The owners of a partition in one layout.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Set {
    /// Those that are not lost.
    left: Peers,
    all: usize,
}

impl Set {
    /// How many have to answer. If too many are lost, all that are left have what was not lost with them.
    fn wanted(&self, level: Level) -> usize {
        let wanted = level.of(self.all);
        if self.left.len() < self.all { wanted.min(self.left.len()) } else { wanted }
    }

    fn count(&self, answered: &Peers) -> usize {
        self.left.iter().filter(|owner| answered.contains(owner)).count()
    }
}

/// The owners of a partition in each layout of a view. Nobody waits for those that are lost, so calls work during their hand-over.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Owners {
    sets: SmallVec<[Set; 2]>,
    /// All of them, each once, in order.
    all: Peers,
}

impl Owners {
    /// Those of a partition.
    #[must_use]
    pub fn of(view: &View, partition: PartitionId) -> Self {
        let set = |layout: &Arc<Layout>| {
            let mut left: Peers = layout.owners(partition).collect();
            let all = left.len();
            left.0.retain(|owner| !view.lost().contains(owner));
            Set { left, all }
        };
        let sets: SmallVec<[Set; 2]> = view.layouts().map(set).collect();
        let mut all: Peers = sets.iter().flat_map(|set| set.left.iter().copied()).collect();
        all.0.sort_unstable();
        Self { sets, all }
    }

    /// All of them, each once.
    pub fn all(&self) -> impl ExactSizeIterator<Item = PeerId> {
        self.all.iter().copied()
    }

    /// Whether all of them are `among` these.
    #[must_use]
    pub fn are(&self, among: &Peers) -> bool {
        self.all.iter().all(|owner| among.contains(owner))
    }

    /// Whether a peer is one of them.
    #[must_use]
    pub fn has(&self, peer: PeerId) -> bool {
        self.all.contains(&peer)
    }

    /// Whether any two requests of this level have an owner in common, in every layout: then their order is certain.
    #[must_use]
    pub fn orders(&self, level: Level) -> bool {
        self.sets.iter().all(|set| level.of(set.all) >= majority(set.all))
    }

    /// Whether `level` is reached in every layout by those who `answered`. Each counts once, however often it answers. So many
    /// `others` may count in place of owners.
    #[must_use]
    pub fn reach(&self, level: Level, answered: &Peers, others: usize) -> bool {
        self.sets.iter().all(|set| set.count(answered) + others >= set.wanted(level))
    }

    /// Owners that are enough to reach `level` in every layout, if all of them answer. `rank` gives the delay of an owner, and its
    /// place among those with the same delay. Quick owners come first, and among them those that are in more layouts.
    #[must_use]
    pub fn few<D: Ord, P: Ord>(&self, level: Level, rank: impl Fn(PeerId) -> (D, P)) -> Peers {
        let layouts = |peer: PeerId| self.sets.iter().filter(|set| set.left.contains(&peer)).count();
        let ranked = |peer| {
            let (delay, index) = rank(peer);
            (delay, std::cmp::Reverse(layouts(peer)), index, peer)
        };
        let mut owners: SmallVec<[_; 4]> = self.all().map(ranked).collect();
        owners.sort_unstable();
        let mut few = Peers::default();
        for (.., owner) in owners {
            let lacks = |set: &Set| set.left.contains(&owner) && set.count(&few) < set.wanted(level);
            if self.sets.iter().any(lacks) {
                few.insert(owner);
            }
        }
        few
    }

    /// How many have answered of how many, in the layout that lacks most.
    #[must_use]
    pub fn progress(&self, level: Level, answered: &Peers) -> (usize, usize) {
        let of = |set: &Set| (set.count(answered), set.wanted(level));
        self.sets.iter().map(of).max_by_key(|(count, wanted)| wanted.saturating_sub(*count)).unwrap_or((0, 0))
    }
}
