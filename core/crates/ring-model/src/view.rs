//! Views: the numbered steps by which a ring goes from one layout to the next.
//!
//! A view has one layout, or two while partitions move from the owners in the older one to those in the newer one. There is one
//! view of each number, because the members [choose it by majority](super::vote): two halves of a ring cannot go different ways.
//!
//! Guarantees, with the rules for peers below: no change of the layout loses a write that was acknowledged by a majority, and no
//! majority read misses one.
//! Relies on these rules. A peer answers only requests of its own view. A request, read or write, needs its answers in *every*
//! layout of the view. An owner is [synced](super::sync) in a layout when it has what a majority could have acknowledged in
//! earlier views. Only synced owners answer reads and give others what they have. The older layout ends when each
//! partition has [enough] synced owners in the newer one.
//!
//! It is the way of RAMBO (Lynch and Shvartsman, 2002), with trackers like those of Garage's layouts.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use super::layout::{Layout, Member, Sizes};
use super::{PartitionId, PeerId};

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
}

/// The number of the first view of a ring.
pub const FIRST: u64 = 1;

/// How many numbers a view is ahead that was chosen without a majority, because the others are lost. Should they be there after all, and
/// have gone on, this view counts.
const FAR: u64 = 1_000;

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
        let old = Arc::new(Layout::new(FIRST, sizes, members, None));
        Self { id: ViewId { ring: Reverse(by), number: FIRST }, lost: BTreeSet::new(), old, new: None }
    }

    /// A view that another peer has, with these layouts.
    #[must_use]
    pub fn restore(id: ViewId, lost: BTreeSet<PeerId>, old: Layout, new: Option<Layout>) -> Self {
        Self { id, lost, old: Arc::new(old), new: new.map(Arc::new) }
    }

    /// The next view, in which partitions move to the layout of these members. If some were moving already, that ends: nobody has
    /// relied on the newer layout alone.
    #[must_use]
    pub fn moving(&self, members: Vec<Member>) -> Self {
        let id = self.after(1);
        let new = Layout::new(id.number, self.old.sizes(), members, Some(&self.old));
        Self { id, lost: self.lost.clone(), old: self.old.clone(), new: Some(Arc::new(new)) }
    }

    /// The same view, but nobody waits for these members any more.
    #[must_use]
    pub fn without(&self, lost: &BTreeSet<PeerId>) -> Self {
        Self { id: self.after(FAR), lost: &self.lost | lost, ..self.clone() }
    }

    /// The next view, in which the older layout has ended.
    #[must_use]
    pub fn settled(&self) -> Self {
        Self { id: self.after(1), lost: BTreeSet::new(), old: self.newest().clone(), new: None }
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

    /// Whether the memory of a member of the older layout is lost: somebody has said so, or a later life of it is in the newer one.
    #[must_use]
    pub fn is_lost(&self, peer: PeerId) -> bool {
        self.lost.contains(&peer) || self.newest().members().iter().any(|member| self.follows(member, peer))
    }

    /// Those of which somebody has said so.
    #[must_use]
    pub const fn lost(&self) -> &BTreeSet<PeerId> {
        &self.lost
    }

    /// Whether somebody is a later life of a member of the older layout.
    #[must_use]
    pub fn follows(&self, later: &Member, peer: PeerId) -> bool {
        let old = self.old.members().iter().find(|member| member.id == peer);
        old.is_some_and(|old| later.follows(old))
    }

    /// Whether a peer owns a partition in one of its layouts.
    #[must_use]
    pub fn owns(&self, peer: PeerId, partition: PartitionId) -> bool {
        self.layouts().any(|layout| layout.owns(peer, partition))
    }
}
