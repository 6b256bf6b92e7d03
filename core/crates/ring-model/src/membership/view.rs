//! Views: the numbered steps by which a ring goes from one layout to the next.
//!
//! A view has one layout, or two while partitions move from the owners in the older one to those in the newer one. There is one
//! view of each number, because the members [choose it by majority](super::vote): two halves of a ring cannot go different ways.
//!
//! Guarantees, with the rules for peers below: no change of the layout loses a write that was acknowledged by a majority, and no
//! majority read misses one.
//! Relies on these rules. A peer answers only requests of its own view. A request, read or write, needs its answers in *every*
//! layout of the view. An owner is [synced](crate::sync) in a layout when it has what a majority could have acknowledged in
//! earlier views. Only synced owners answer reads and give others what they have. The older layout ends when each
//! partition has [enough] synced owners in the newer one.
//!
//! It is the way of RAMBO (Lynch and Shvartsman, 2002), with trackers like those of Garage's layouts.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::layout::{Layout, Member, Sizes, Tiers};
use crate::{PartitionId, PeerId};
use ponos_model::hash::mix;

/// Names a view among those of all rings. The higher one counts: of one ring that is the later view, and of two rings a view of the one
/// that began first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ViewId {
    /// The ring: the peer that has proposed its first view. Those that began later have higher ids.
    pub ring: Reverse<PeerId>,
    /// The number of the view in it.
    pub number: u64,
}

/// The layouts that count at a time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct View {
    id: ViewId,
    /// Members of the older layout that are gone for good, as somebody has said: nobody waits for them.
    lost: BTreeSet<PeerId>,
    old: Arc<Layout>,
    new: Option<Arc<Layout>>,
    losses: Losses,
    /// Members that are silent, and that the hand-over does not wait for in tiers with fewer copies.
    absent: BTreeSet<PeerId>,
    /// Members whose memory is on a disk. A peer before protocol 6 leaves them out when it passes the view on.
    disks: BTreeSet<PeerId>,
}

/// The partitions that may have lost acknowledged writes, each with the number of the first layout that lacks them. So a peer that has
/// missed some views still learns of a loss.
pub type Losses = BTreeMap<PartitionId, u64>;

/// The number of the first view of a ring.
pub const FIRST: u64 = 1;

/// A view that is this far ahead of another one comes after a [forced](View::forced) view.
pub const FAR: u64 = 1_000;

/// More than half of so many.
#[must_use]
pub const fn majority(count: usize) -> usize {
    count / 2 + 1
}

/// How many of so many owners include one of every majority.
#[must_use]
pub const fn enough(count: usize) -> usize {
    count + 1 - majority(count)
}

impl View {
    /// The first view of a ring, which this peer proposes.
    #[must_use]
    pub fn first(by: PeerId, sizes: Sizes, members: Vec<Member>) -> Self {
        let id = ViewId { ring: Reverse(by), number: FIRST };
        let old = Layout::new(FIRST, sizes, Tiers::default(), members, None);
        Self::restore(id, BTreeSet::new(), old, None, Losses::new())
    }

    /// A view that another peer has, with these layouts.
    #[must_use]
    pub fn restore(
        id: ViewId,
        lost: BTreeSet<PeerId>,
        old: Layout,
        new: Option<Layout>,
        losses: Losses,
    ) -> Self {
        Self {
            id,
            lost,
            old: Arc::new(old),
            new: new.map(Arc::new),
            losses,
            absent: BTreeSet::new(),
            disks: BTreeSet::new(),
        }
    }

    /// The next view, in which partitions move to the layout of these members. If some were moving already, that ends: nobody has
    /// relied on the newer layout alone.
    #[must_use]
    pub fn moving(&self, members: Vec<Member>) -> Self {
        self.moving_with(self.newest().tiers(), members)
    }

    /// The same, with these tiers.
    #[must_use]
    pub fn moving_with(&self, tiers: Tiers, members: Vec<Member>) -> Self {
        self.moved(self.after(1), tiers, members)
    }

    fn moved(&self, id: ViewId, tiers: Tiers, members: Vec<Member>) -> Self {
        let is_replaced = |old: &&Member| members.iter().any(|member| member.follows(old));
        let replaced = self.old.members().iter().filter(is_replaced).map(|old| old.id);
        let lost = self.lost.iter().copied().chain(replaced).collect();
        let new = Layout::new(id.number, self.old.sizes(), tiers, members, Some(&self.old));
        Self { id, lost, new: Some(Arc::new(new)), ..self.clone() }
    }

    /// The same view, but nobody waits for these members any more.
    #[must_use]
    pub fn without(&self, lost: &BTreeSet<PeerId>) -> Self {
        Self { lost: &self.lost | lost, ..self.clone() }
    }

    /// The same view, but tiers with fewer copies do not wait for these members.
    #[must_use]
    pub fn skipping(mut self, absent: impl IntoIterator<Item = PeerId>) -> Self {
        self.absent.extend(absent);
        self
    }

    /// The same view, in which these members have disks.
    #[must_use]
    pub fn with_disks(self, disks: BTreeSet<PeerId>) -> Self {
        Self { disks, ..self }
    }

    /// The members that are known to have disks.
    #[must_use]
    pub const fn disks(&self) -> &BTreeSet<PeerId> {
        &self.disks
    }

    /// The members that they do not wait for.
    #[must_use]
    pub const fn absent(&self) -> &BTreeSet<PeerId> {
        &self.absent
    }

    /// Whether the hand-over of a partition goes on without this owner.
    #[must_use]
    pub fn skips(&self, partition: PartitionId, owner: PeerId) -> bool {
        self.is_lost(owner) || (self.old.sizes().tier(partition) > 0 && self.absent.contains(&owner))
    }

    /// The same view, but any partition may lack writes from its newest layout on.
    #[must_use]
    pub fn losing_all(&self) -> Self {
        let layout = self.newest();
        Self {
            losses: layout.partitions().map(|partition| (partition, layout.number())).collect(),
            ..self.clone()
        }
    }

    /// The same view, as so many `voters` choose it without the members that they have given up. If those are only cut off, they may
    /// choose a view too. So the number is far ahead, the further the more voters there are, and two different views do not get the same one.
    #[must_use]
    pub fn forced(&self, voters: usize) -> Self {
        let members = self.newest().members().iter().map(|member| member.id);
        let parts = [
            self.number(),
            self.is_moving().into(),
            self.newest().tiers().0.into(),
            self.losses.len() as u64,
        ];
        let content = parts.into_iter().chain(members).chain(self.lost.iter().copied());
        let hash = content.fold(0, |hash, part| mix(hash ^ mix(part)));
        let id = self.after(((voters as u64).clamp(1, 255) << u32::BITS) + (hash >> u32::BITS));
        match &self.new {
            Some(new) => self.moved(id, new.tiers(), new.members().to_vec()),
            None => Self { id, ..self.clone() },
        }
    }

    /// The partitions that may lose acknowledged writes in this hand-over: it goes on without most of their owners.
    fn losing(&self) -> impl Iterator<Item = PartitionId> {
        let misses = |layout: &Layout, partition| {
            let skipped = layout.owners(partition).filter(|owner| self.skips(partition, *owner));
            skipped.count() >= majority(layout.owners(partition).count())
        };
        self.old.partitions().filter(move |partition| self.layouts().any(|layout| misses(layout, *partition)))
    }

    /// The partitions that may lack writes which the layout of this number had.
    #[must_use]
    pub fn lost_since(&self, layout: u64) -> BTreeSet<PartitionId> {
        let later = self.losses.iter().filter(|(_, first)| **first > layout);
        later.map(|(partition, _)| *partition).chain(self.losing()).collect()
    }

    /// The next view, in which the older layout has ended.
    #[must_use]
    pub fn settled(&self) -> Self {
        let (old, mut losses) = (self.newest().clone(), self.losses.clone());
        losses.extend(self.losing().map(|partition| (partition, old.number())));
        Self {
            id: self.after(1),
            lost: BTreeSet::new(),
            old,
            new: None,
            losses,
            absent: BTreeSet::new(),
            disks: self.disks.clone(),
        }
    }

    /// The partitions that may have lost writes.
    #[must_use]
    pub const fn losses(&self) -> &Losses {
        &self.losses
    }

    const fn after(&self, steps: u64) -> ViewId {
        ViewId { number: self.id.number + steps, ..self.id }
    }

    /// Its place among all views.
    #[must_use]
    pub const fn id(&self) -> ViewId {
        self.id
    }

    /// Its number.
    #[must_use]
    pub const fn number(&self) -> u64 {
        self.id.number
    }

    /// The layout in which the data is for sure. Its members choose the next view.
    #[must_use]
    pub const fn oldest(&self) -> &Arc<Layout> {
        &self.old
    }

    /// The layout in which the data is to be.
    #[must_use]
    pub fn newest(&self) -> &Arc<Layout> {
        self.new.as_ref().unwrap_or(&self.old)
    }

    /// Whether partitions move.
    #[must_use]
    pub const fn is_moving(&self) -> bool {
        self.new.is_some()
    }

    /// The layouts that count.
    pub fn layouts(&self) -> impl Iterator<Item = &Arc<Layout>> {
        std::iter::once(&self.old).chain(&self.new)
    }

    /// All members of its layouts.
    #[must_use]
    pub fn members(&self) -> BTreeSet<PeerId> {
        self.layouts().flat_map(|layout| layout.members()).map(|member| member.id).collect()
    }

    /// Whether these peers are most members of the older layout, or all whose memory is not lost.
    #[must_use]
    pub fn has_majority(&self, peers: &BTreeSet<PeerId>) -> bool {
        let voters = self.old.members();
        let left = voters.iter().map(|voter| voter.id).filter(|id| !self.is_lost(*id));
        left.clone().filter(|id| peers.contains(id)).count() >= majority(voters.len()).min(left.count())
    }

    /// Whether a peer is a member of one of its layouts.
    #[must_use]
    pub fn has(&self, peer: PeerId) -> bool {
        self.layouts().any(|layout| layout.has(peer))
    }

    /// Whether the memory of a member of the older layout is lost: somebody has said so, or a later incarnation of it is in the newer one.
    #[must_use]
    pub fn is_lost(&self, peer: PeerId) -> bool {
        // In the first version of the protocol, a view does not list a replaced member as lost.
        let is_replaced = || self.newest().members().iter().any(|member| self.follows(member, peer));
        self.lost.contains(&peer) || (!self.newest().has(peer) && is_replaced())
    }

    /// The members that an operator or an authority has declared lost.
    #[must_use]
    pub const fn lost(&self) -> &BTreeSet<PeerId> {
        &self.lost
    }

    /// Whether somebody is a later incarnation of a member of the older layout.
    #[must_use]
    pub fn follows(&self, later: &Member, peer: PeerId) -> bool {
        let old = self.old.members();
        old.binary_search_by_key(&peer, |member| member.id).is_ok_and(|at| later.follows(&old[at]))
    }

    /// Whether a peer owns a partition in one of its layouts.
    #[must_use]
    pub fn owns(&self, peer: PeerId, partition: PartitionId) -> bool {
        self.layouts().any(|layout| layout.owns(peer, partition))
    }
}
