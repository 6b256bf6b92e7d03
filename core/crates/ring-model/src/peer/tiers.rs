//! Stores with fewer copies than their ring: their keys are in partitions of their own, a [tier](crate::membership::layout::Tiers).
//!
//! The first call for such a key asks the ring for the tier, and waits for the view that has it. The ring does not wait long for
//! silent owners of a tier: one store must not stop the hand-over of all others.

use std::collections::BTreeSet;

use super::super::PeerId;
use super::super::message::{FIRST_PROTOCOL, PROTOCOL};
use super::Peer;
use crate::liveness::MAYBE_THERE;
use crate::membership::layout::Tiers;
use crate::membership::view::View;

impl Peer {
    /// The version of the protocol that all members speak. A member that was never heard counts as one of the first version.
    #[must_use]
    pub fn protocol(&self) -> u32 {
        self.protocols().map(|protocol| protocol.unwrap_or(FIRST_PROTOCOL)).fold(PROTOCOL, u32::min)
    }

    /// The same of the members that were heard. An operator would take the first version for a sign of an old member.
    #[must_use]
    pub fn known_protocol(&self) -> u32 {
        self.protocols().flatten().fold(PROTOCOL, u32::min)
    }

    fn protocols(&self) -> impl Iterator<Item = Option<u32>> {
        let members = self.view.iter().flat_map(|view| view.layouts()).flat_map(|layout| layout.members());
        let others = members.filter(|member| member.id != self.me.id);
        others.map(|member| self.liveness.last(member.id).map(|beat| beat.protocol))
    }

    /// Whether a member is known to speak only the first version of the protocol, which has no tiers.
    pub(super) fn has_old_member(&self, view: &View) -> bool {
        let is_old = |id| self.liveness.last(id).is_some_and(|beat| beat.protocol == FIRST_PROTOCOL);
        view.members().into_iter().any(is_old)
    }

    /// The members that tiers are not to wait for any longer, and that the view does not name yet.
    pub(super) fn newly_absent(&self, view: &View) -> BTreeSet<PeerId> {
        let mut absent =
            if view.newest().tiers() == Tiers::default() { BTreeSet::new() } else { view.members() };
        absent.retain(|id| {
            self.silence(*id) >= MAYBE_THERE && !view.absent().contains(id) && !view.is_lost(*id)
        });
        absent
    }
}
