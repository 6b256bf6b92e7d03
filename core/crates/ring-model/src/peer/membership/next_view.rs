//! What the next view has to be: who joins, who leaves or is gone, and when a hand-over has ended.

use std::collections::BTreeSet;

use crate::PeerId;
use crate::liveness::THERE;
use crate::membership::layout::{Member, Tiers};
use crate::membership::view::{View, enough};
use crate::message::{Beat, FIRST_PROTOCOL};
use crate::peer::Peer;

/// The step to the next view. It has no layout yet: placing a large ring takes milliseconds, and only one peer has to.
pub(crate) enum Step {
    /// The hand-over has ended.
    Settle,
    /// Partitions move to these members.
    Move(Tiers, Vec<Member>),
}

impl Step {
    /// Whether it takes in a new member.
    pub(crate) fn joins(&self, view: &View) -> bool {
        matches!(self, Self::Move(_, members) if members.iter().any(|member| !view.newest().has(member.id)))
    }
}

impl Peer {
    /// The step that is needed after this view, if one is. These members are `lost`, and the view does not say so yet.
    pub(crate) fn next_step(&self, view: &View, lost: &BTreeSet<PeerId>) -> Option<Step> {
        let newest = view.newest();
        if lost.is_empty() && view.is_moving() && self.is_settled(view) {
            return Some(Step::Settle);
        }
        let mut members = newest.members().to_vec();
        members.retain(|member| !lost.contains(&member.id));
        if self.rules.is_client {
            // It may not reach all members, so it judges none.
            return (!lost.is_empty() && !members.is_empty()).then(|| Step::Move(newest.tiers(), members));
        }
        if !self.defers_removals(view) {
            members.retain(|member| !self.is_gone(view, member));
        }
        let tiers = self.wanted_tiers(view);
        let skips = view.is_moving() && !self.newly_absent(view).is_empty();
        let is_forced = !lost.is_empty() || tiers != newest.tiers() || skips;
        if view.is_moving()
            && members.len() == newest.members().len()
            && !is_forced
            && !self.has_successor(view)
        {
            return None;
        }
        let last = members.first().copied();
        members.retain(|member| view.is_moving() || !self.leaves(member.id));
        let reach = self.reach(view);
        let has_members = !members.is_empty();
        let joins = |beat: &&Beat| {
            // The member that has removed it would do so again, and this peer may not hear that member.
            let must_reach_all = has_members && self.was_removed(view, beat.member.id);
            let reach = if must_reach_all { view.members().len() as u32 } else { reach };
            !lost.contains(&beat.member.id) && self.admits(view, tiers, beat, reach)
        };
        members.extend(self.liveness.there(self.now.here).filter(joins).map(|beat| beat.member));
        if members.is_empty() {
            members.extend(last); // all leave: one stays until the others have gone
        }
        members.sort_by_key(|member| member.id);
        (!members.is_empty() && (is_forced || members != newest.members()))
            .then_some(Step::Move(tiers, members))
    }

    /// Whether this peer is being removed, and leaves further removals to a voter that stays. Otherwise two
    /// members that cannot hear each other would remove each other in turn.
    fn defers_removals(&self, view: &View) -> bool {
        let mut staying = view.oldest().members().iter().filter(|voter| view.newest().has(voter.id));
        self.was_removed(view, self.me.id) && staying.any(|voter| self.hears(voter.id))
    }

    /// The view after a step.
    pub(crate) fn after(&self, view: &View, step: Step) -> View {
        match step {
            Step::Move(tiers, members) => view.moving_with(tiers, members).skipping(self.newly_absent(view)),
            Step::Settle => view.settled(),
        }
    }

    /// The tiers that the ring has, and those that peers ask for.
    fn wanted_tiers(&self, view: &View) -> Tiers {
        let has = view.newest().tiers();
        let wanted = self.liveness.there(self.now.here).map(|beat| beat.tiers).fold(has, Tiers::union);
        if wanted == has || self.has_old_member(view) { has } else { wanted }
    }

    /// Whether a peer may join. `reach` is the minimum of members that it must hear, or they would remove it again.
    fn admits(&self, view: &View, tiers: Tiers, beat: &Beat, reach: u32) -> bool {
        let (id, is_old) = (beat.member.id, beat.protocol == FIRST_PROTOCOL);
        if view.newest().has(id)
            || view.lost().contains(&id)
            || beat.leaves
            || self.is_gone(view, &beat.member)
        {
            return false;
        }
        let is_outranked = view.newest().members().iter().any(|member| member.follows(&beat.member));
        if is_outranked || !self.may_succeed(view, &beat.member) {
            return false;
        }
        match self.liveness.view(id) {
            _ if is_old => tiers == Tiers::default(),
            // It keeps the view of its own ring until it is a member here.
            Some(theirs) if theirs.ring != view.id().ring => true,
            theirs => theirs == Some(view.id()) && beat.reaches >= reach,
        }
    }

    /// How many members are there.
    pub(crate) fn reach(&self, view: &View) -> u32 {
        view.members().into_iter().map(|id| u32::from(self.hears(id))).sum()
    }

    /// Whether a later incarnation of a member of the older layout is there.
    pub(crate) fn is_replaced(&self, view: &View, peer: PeerId) -> bool {
        self.liveness
            .there(self.now.here)
            .any(|beat| view.follows(&beat.member, peer) && self.may_succeed(view, &beat.member))
    }

    /// Whether a member that the ring waits for was restarted. Once its successor is a member, nobody waits for its memory.
    fn has_successor(&self, view: &View) -> bool {
        let is_restarted = |id: &PeerId| {
            let mut staying = self.liveness.there(self.now.here).filter(|beat| !beat.leaves);
            staying.any(|beat| view.follows(&beat.member, *id) && self.may_succeed(view, &beat.member))
        };
        self.awaited_for(THERE).iter().any(is_restarted)
    }

    /// Whether a peer has said that it leaves.
    #[must_use]
    pub fn leaves(&self, peer: PeerId) -> bool {
        self.liveness.last(peer).is_some_and(|beat| beat.leaves)
    }

    /// Whether a peer is dead for all that is known: silent for long, or there is a later incarnation of it.
    fn is_gone(&self, view: &View, member: &Member) -> bool {
        let now = self.now.here;
        // A peer that has come back to a later view needs a moment to hear its members.
        (self.silence(member.id) >= self.patience_with(member.id) && now >= self.turned + 2 * THERE)
            || self
                .liveness
                .there(now)
                .any(|beat| beat.member.follows(member) && self.may_succeed(view, &beat.member))
            || self.has_gone_over(member.id)
    }

    /// Whether enough owners of each partition have it, and all that are there.
    fn is_settled(&self, view: &View) -> bool {
        let layout = view.newest();
        let is_synced = |id: &PeerId| self.liveness.synced(*id, view.id().ring) >= Some(layout.number());
        let (synced, others): (BTreeSet<PeerId>, BTreeSet<PeerId>) =
            layout.members().iter().map(|member| member.id).partition(is_synced);
        let has_enough = |partition| {
            let owners: Vec<PeerId> = layout.owners(partition).collect();
            let left = owners.iter().filter(|owner| !view.skips(partition, **owner)).count();
            owners.iter().filter(|owner| synced.contains(owner)).count() >= enough(owners.len()).min(left)
        };
        !others.iter().any(|id| self.liveness.is_there(*id, self.now.here))
            && layout.partitions().all(has_enough)
    }
}
