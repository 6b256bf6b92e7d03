//! Members that were removed for their silence, and may still run in another part of the network.

use crate::PeerId;
use crate::data::siblings::MOST;
use crate::membership::layout::Member;
use crate::membership::view::View;
use crate::message::Loss;
use crate::peer::{Doubt, Peer};

/// How many of them a peer remembers. Beyond that it forgets the oldest processes: most have died.
const MAX_REMOVED_MEMBERS: usize = 1_024;

impl Peer {
    /// Notes who is removed by the next view, and who is back in it.
    pub(crate) fn note_removals(&mut self, next: &View) {
        let Some(view) = self.view.clone() else { return };
        for member in view.newest().members().iter().filter(|member| !next.newest().has(member.id)) {
            let has_ended = self.evidence.declared.contains(&member.id)
                || self.evidence.report.ended.contains(&member.id);
            if !has_ended && !self.leaves(member.id) {
                self.removed.insert(member.id, *member);
            }
        }
        let is_back = |old: &Member| next.newest().members().iter().any(|new| new == old || new.follows(old));
        self.removed.retain(|_, member| !is_back(member));
        while self.removed.len() > MAX_REMOVED_MEMBERS {
            self.removed.pop_first();
        }
    }

    /// Whether a peer was a member, and has not chosen to leave.
    pub(crate) fn was_removed(&self, view: &View, peer: PeerId) -> bool {
        let is_being_removed = view.oldest().has(peer) && !view.newest().has(peer) && !self.leaves(peer);
        is_being_removed || self.removed.contains_key(&peer)
    }

    /// Whether a counter with this number of parts may be folded. A peer that is cut off may have replaced an old part,
    /// which would then count twice. But that peer may be dead, so a key that fills up cannot wait for it.
    #[must_use]
    pub fn may_fold(&self, parts: usize) -> bool {
        let is_calm = self.view.as_ref().is_some_and(|view| self.is_calm(view));
        (is_calm && self.removed.is_empty()) || parts >= MOST / 2
    }

    /// Whether this peer is the only member, and holds records, while the ring may go on in another part of the
    /// network. Only [`Loss::Silent`] lets two parts go on.
    #[must_use]
    pub fn is_stranded(&self) -> bool {
        let Some(view) = self.view.as_ref().filter(|_| self.rules.loss == Loss::Silent) else { return false };
        // A peer that has joined during the split has seen no removal.
        let misses_listed_peer = !view.losses().is_empty() && self.evidence.report.doubt != Doubt::None;
        let is_alone = view.members() == [self.me.id].into();
        is_alone && self.bytes() > 0 && (misses_listed_peer || !self.removed.is_empty())
    }
}
