//! A layout: the members of a ring at one time, and what each of them owns.

use std::collections::BTreeSet;
use std::ops::Range;

use super::placement::{SLOTS, Seat, partition, place};
use crate::{PartitionId, PeerId};

/// A peer that may own something.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Member {
    /// Which incarnation of which peer.
    pub id: PeerId,
    /// What placement goes by. It stays the same when the peer begins another incarnation.
    pub seat: Seat,
}

impl Member {
    /// Whether it is a later incarnation of another one: the memory of that is gone then.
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

/// The highest tier.
pub const TIERS: u8 = 15;

impl Sizes {
    /// The partition of a key. A key whose first byte is a number from 1 to [`TIERS`] is in that tier.
    #[must_use]
    pub fn partition(self, key: &[u8]) -> PartitionId {
        self.tier_of(key).start + partition(key, self.partitions)
    }

    /// The partitions of the tier of a key. If there are too few numbers for that tier, the key has all copies.
    #[must_use]
    pub fn tier_of(self, key: &[u8]) -> Range<PartitionId> {
        let tier = key.first().filter(|tier| **tier <= TIERS).and_then(|tier| self.range((*tier).into()));
        tier.unwrap_or(0..self.partitions)
    }

    /// The tier of a partition.
    #[must_use]
    pub const fn tier(self, partition: PartitionId) -> u16 {
        partition >> self.partitions.trailing_zeros()
    }

    fn range(self, tier: u16) -> Option<Range<PartitionId>> {
        let end = self.partitions.checked_mul(tier + 1)?;
        Some(end - self.partitions..end)
    }
}

/// A set of tiers, a bit for each. Tier 0 has the keys with as many copies as the ring has, and is in every set. Tier `n` has those with
/// `n` copies: it has as many partitions, with the next numbers, and each belongs to the first `n` owners of its match in tier 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tiers(pub u16);

impl Tiers {
    /// Whether a tier is in the set.
    #[must_use]
    pub const fn has(self, tier: u16) -> bool {
        tier == 0 || (tier <= TIERS as u16 && self.0 >> tier & 1 == 1)
    }

    /// The set with one more.
    #[must_use]
    pub const fn with(self, tier: u16) -> Self {
        if tier == 0 || tier > TIERS as u16 { self } else { Self(self.0 | 1 << tier) }
    }

    /// The tiers of both sets.
    #[must_use]
    pub const fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    fn ranges(self, sizes: Sizes) -> impl Iterator<Item = Range<PartitionId>> {
        (0..=TIERS.into()).filter(move |tier| self.has(*tier)).filter_map(move |tier| sizes.range(tier))
    }

    /// The number after the last partition.
    fn end(self, sizes: Sizes) -> PartitionId {
        self.ranges(sizes).last().map_or(0, |range| range.end)
    }
}

/// Members, and what each of them owns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Layout {
    /// The number of the [view](super::view::View) that began it.
    number: u64,
    sizes: Sizes,
    tiers: Tiers,
    members: Vec<Member>,
    order: Vec<Vec<usize>>,
    /// For each partition, the number of the layout since which it has had the same owners.
    since: Vec<u64>,
}

impl Layout {
    /// The layout of these members, after `before`.
    #[must_use]
    pub fn new(number: u64, sizes: Sizes, tiers: Tiers, members: Vec<Member>, before: Option<&Self>) -> Self {
        let mut layout = Self::placed(number, sizes, tiers, members);
        let since = |partition| {
            let owners = |layout: &Self| layout.owners(partition).collect::<BTreeSet<PeerId>>();
            let same = before.filter(|before| before.uses(partition) && owners(before) == owners(&layout));
            same.map_or(number, |before| before.since(partition))
        };
        layout.since = (0..tiers.end(sizes)).map(since).collect();
        layout
    }

    fn placed(number: u64, sizes: Sizes, tiers: Tiers, mut members: Vec<Member>) -> Self {
        members.sort_by_key(|member| member.id);
        let seats: Vec<Seat> = members.iter().map(|member| member.seat).collect();
        let order = place(&seats, sizes.partitions, sizes.copies);
        Self { number, sizes, tiers, members, order, since: Vec::new() }
    }

    /// A layout that another peer has: the number of each partition's owners cannot be found out here. None if it is no layout.
    #[must_use]
    pub fn restore(
        number: u64,
        sizes: Sizes,
        tiers: Tiers,
        members: Vec<Member>,
        since: Vec<u64>,
    ) -> Option<Self> {
        let is_right = sizes.partitions.is_power_of_two() && sizes.partitions <= SLOTS && sizes.copies > 0;
        let is_layout = is_right && !members.is_empty() && since.len() == usize::from(tiers.end(sizes));
        is_layout.then(|| Self { since, ..Self::placed(number, sizes, tiers, members) })
    }

    /// The tiers that it has.
    #[must_use]
    pub const fn tiers(&self) -> Tiers {
        self.tiers
    }

    /// The partitions of all its tiers.
    pub fn partitions(&self) -> impl Iterator<Item = PartitionId> + use<> {
        self.tiers.ranges(self.sizes).flatten()
    }

    /// Whether it has the tier of a partition. If not, nothing was written there.
    #[must_use]
    pub const fn uses(&self, partition: PartitionId) -> bool {
        self.tiers.has(self.sizes.tier(partition))
    }

    /// How many members own a partition, if there are so many.
    fn copies(&self, partition: PartitionId) -> usize {
        match self.sizes.tier(partition) {
            0 => self.sizes.copies,
            tier => self.sizes.copies.min(tier.into()),
        }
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

    /// All members, in their order for a partition.
    fn ranked(&self, partition: PartitionId) -> impl Iterator<Item = PeerId> {
        self.order[usize::from(partition & (self.sizes.partitions - 1))].iter().map(|at| self.members[*at].id)
    }

    /// Who owns a partition.
    pub fn owners(&self, partition: PartitionId) -> impl Iterator<Item = PeerId> {
        self.ranked(partition).take(self.copies(partition))
    }

    /// Who stands in for its owners, best first.
    pub fn others(&self, partition: PartitionId) -> impl Iterator<Item = PeerId> {
        self.ranked(partition).skip(self.copies(partition))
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

    /// The same for all partitions, as [`Layout::restore`] takes it.
    #[must_use]
    pub fn all_since(&self) -> &[u64] {
        &self.since
    }
}
