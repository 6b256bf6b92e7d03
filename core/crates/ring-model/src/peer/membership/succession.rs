//! Succession: when a later incarnation takes the seat of a member, and when the earlier one ends.
//!
//! A peer without the memory of a member shows that this is gone, unless it was on a disk: that may only not be mounted. So such a member
//! is replaced only while each partition can spare it. Otherwise the ring waits for the disk, or for an operator.

use crate::PeerId;
use crate::liveness::THERE;
use crate::membership::layout::Member;
use crate::membership::view::{View, enough};
use crate::peer::{Output, Peer};

impl Peer {
    /// The members with disks that a peer would replace, and that are not given up yet.
    fn predecessors_on_disk<'a>(
        &'a self,
        view: &'a View,
        later: &'a Member,
    ) -> impl Iterator<Item = PeerId> + 'a {
        let members = view.layouts().flat_map(|layout| layout.members());
        let earlier = members.filter(|member| later.follows(member)).map(|member| member.id);
        earlier
            .filter(|id| self.is_on_disk(*id) && !view.is_lost(*id) && !self.evidence.declared.contains(id))
    }

    /// Whether a peer may take the seat of its earlier incarnations.
    pub(crate) fn may_succeed(&self, view: &View, later: &Member) -> bool {
        let mut earlier = self.predecessors_on_disk(view, later).peekable();
        earlier.peek().is_none() || (earlier.all(|id| !self.hears(id)) && self.can_spare_silent_members(view))
    }

    /// Whether each partition keeps all acknowledged writes without the members that are lost or silent. A silent one may have lost
    /// its disk too.
    fn can_spare_silent_members(&self, view: &View) -> bool {
        let layout = view.oldest();
        let gone: Vec<PeerId> = layout
            .members()
            .iter()
            .map(|member| member.id)
            .filter(|id| view.is_lost(*id) || !self.hears(*id))
            .collect();
        (0..layout.sizes().partitions).all(|partition| {
            let left = layout.owners(partition).filter(|owner| !gone.contains(owner)).count();
            left >= enough(layout.owners(partition).count())
        })
    }

    /// The members whose seats are wanted by peers without their disks, and that the ring does not give up.
    #[must_use]
    pub fn members_with_missing_disks(&self) -> Vec<PeerId> {
        let Some(view) = &self.view else { return Vec::new() };
        let blocked =
            self.liveness.callers(self.now.here).filter(|beat| !self.may_succeed(view, &beat.member));
        let mut members: Vec<_> =
            blocked.flat_map(|beat| self.predecessors_on_disk(view, &beat.member)).collect();
        members.sort_unstable();
        members.dedup();
        members
    }

    /// How this peer ends, if there is one with a higher id in its seat.
    pub(crate) fn end_for_later_incarnation(&self, view: &View) -> Option<Output> {
        let now = self.now.here;
        let member = view.newest().members().iter().find(|member| member.follows(&self.me));
        let is_new = !self.was_member && self.partitions.is_empty();
        if self.has_disk() && !is_new {
            // Only the ring can say that its data is not needed.
            return member
                .filter(|_| !view.has(self.me.id) || view.is_lost(self.me.id))
                .map(|_| Output::Over);
        }
        if self.liveness.there(now).any(|beat| beat.member.follows(&self.me)) {
            return Some(Output::Over);
        }
        // Ids come from wall clocks. That member does not run, so it is the earlier one.
        member.filter(|_| is_new && now >= self.turned + THERE).map(|member| Output::Outranked(member.id))
    }
}
