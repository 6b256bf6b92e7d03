//! A layout: the members of a ring at one time, and what each of them owns.

use std::collections::BTreeSet;

use super::placement::{SLOTS, Seat, place};
use super::{PartitionId, PeerId};

/// A peer that may own something.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Member {
    /// Which life of which peer.
    pub id: PeerId,
    /// What placement goes by. It stays the same when the peer begins another life.
    pub seat: Seat,
}

impl Member {
    /// Whether it is a later life of another one: the memory of that is gone then.
    #[must_use]
    pub const fn follows(&self, other: &Self) -> bool {
        self.seat.name == other.seat.name && self.id > other.id
    }
}

/// What is the same for the whole life of a ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sizes {
    /// How many partitions there are: a power of two.
    pub partitions: u16,
    /// How many members own each partition, if there are so many.
    pub copies: usize,
}

/// Members, and what each of them owns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Layout {
    /// The number of the [view](super::view::View) that began it.
    number: u64,
    sizes: Sizes,
    members: Vec<Member>,
    order: Vec<Vec<usize>>,
    /// For each partition, the number of the layout since which it has had the same owners.
    since: Vec<u64>,
}

impl Layout {
    /// The layout of these members, after `before`.
    #[must_use]
    pub fn new(number: u64, sizes: Sizes, mut members: Vec<Member>, before: Option<&Self>) -> Self {
        members.sort_by_key(|member| member.id);
        let seats: Vec<Seat> = members.iter().map(|member| member.seat).collect();
        let order = place(&seats, sizes.partitions, sizes.copies);
        let mut layout = Self { number, sizes, members, order, since: Vec::new() };
        let since = |partition| {
            let owners = |layout: &Self| layout.owners(partition).collect::<BTreeSet<PeerId>>();
            let same = before.filter(|before| owners(before) == owners(&layout));
            same.map_or(number, |before| before.since(partition))
        };
        layout.since = (0..sizes.partitions).map(since).collect();
        layout
    }

    /// A layout that another peer has: the number of each partition's owners cannot be found out here. None if it is no layout.
    #[must_use]
    pub fn restore(number: u64, sizes: Sizes, members: Vec<Member>, since: Vec<u64>) -> Option<Self> {
        let is_right = sizes.partitions.is_power_of_two() && sizes.partitions <= SLOTS && sizes.copies > 0;
        let is_layout = is_right && !members.is_empty() && since.len() == usize::from(sizes.partitions);
        is_layout.then(|| Self { since, ..Self::new(number, sizes, members, None) })
    }

    /// Its number.
    #[must_use]
    pub const fn number(&self) -> u64 {
        self.number
    }

    /// What is the same in all layouts of the ring.
    #[must_use]
    pub const fn sizes(&self) -> Sizes {
        self.sizes
    }

    /// The members, by their ids.
    #[must_use]
    pub fn members(&self) -> &[Member] {
        &self.members
    }

    /// Whether this is a member.
    #[must_use]
    pub fn has(&self, peer: PeerId) -> bool {
        self.members.binary_search_by_key(&peer, |member| member.id).is_ok()
    }

    /// All members, in their order for a partition; none if there is no such partition.
    fn ranked(&self, partition: PartitionId) -> impl Iterator<Item = PeerId> {
        let order = self.order.get(usize::from(partition)).into_iter().flatten();
        order.map(|at| self.members[*at].id)
    }

    /// Who owns a partition.
    pub fn owners(&self, partition: PartitionId) -> impl Iterator<Item = PeerId> {
        self.ranked(partition).take(self.sizes.copies)
    }

    /// Who stands in for its owners, best first.
    pub fn others(&self, partition: PartitionId) -> impl Iterator<Item = PeerId> {
        self.ranked(partition).skip(self.sizes.copies)
    }

    /// Whether a peer owns a partition.
    #[must_use]
    pub fn owns(&self, peer: PeerId, partition: PartitionId) -> bool {
        self.owners(partition).any(|owner| owner == peer)
    }

    /// The number of the layout since which a partition has had the same owners.
    #[must_use]
    pub fn since(&self, partition: PartitionId) -> u64 {
        self.since.get(usize::from(partition)).copied().unwrap_or(self.number)
    }
}
