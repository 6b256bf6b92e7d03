//! Lost members: when the ring gives up a member without waiting for its data.
//!
//! Silence alone proves nothing: the member may be cut off, and take writes in another part of the network. So a member is lost only if
//! the program declares that, if discovery proves that it has ended and it has no disk, or if the [`Loss`] policy allows it.
//!
//! Guarantees: proofs alone never let two parts of a ring go on. Without a majority of the members, a peer acts on them only if it
//! hears every process that discovery lists: one that it does not hear may be in a later view, which the ended members have chosen.
//!
//! An expired registration is no proof, so [`Loss::Registry`] adds a lease. A peer is *fenced*, and answers nothing, when for [`LEASE`] it
//! has neither renewed its registration nor heard all others. The others wait twice as long before they give it up.
//! Relies on: the two parts of a split do not take turns in reaching the registry.

use std::collections::BTreeSet;

use crate::PeerId;
use crate::liveness::THERE;
use crate::membership::view::{View, majority};
use crate::message::Loss;
use crate::peer::{Output, Peer};

/// How long a renewed registration lets a peer answer, in milliseconds. The registry has to keep it at least as long.
pub const LEASE: u64 = 3_000;

/// What discovery says at the moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// Members whose processes have ended for sure.
    pub ended: BTreeSet<PeerId>,
    /// Members whose registrations have expired.
    pub expired: BTreeSet<PeerId>,
    /// Whether a listed process may hold a ring that this peer does not know.
    pub doubt: Doubt,
    /// Whether the list is not to be trusted: the registry does not answer, or does not list this peer.
    pub is_unlisted: bool,
    /// The registration of this peer.
    pub lease: Option<Lease>,
}

/// The worst that is known of the listed addresses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Doubt {
    /// At each of them there is a peer that this one hears, or no process.
    #[default]
    None,
    /// One cannot be reached: its machine is down, or cut off.
    Unreachable,
    /// One has a process that is not heard.
    Unheard,
}

/// The times of a registration, by the clock of its peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lease {
    /// Since when every renewal has succeeded.
    pub since: u64,
    /// When the last one began.
    pub renewed: u64,
}

/// What a peer knows of lost members, and of its own lease.
#[derive(Clone, Debug, Default)]
pub(crate) struct Evidence {
    /// Members that the program has declared lost.
    pub(crate) declared: BTreeSet<PeerId>,
    pub(crate) report: Report,
    /// When the lease of this peer ends.
    leased: u64,
    /// Whether it has ended. A renewal does not lift that: the others may have given this peer up meanwhile.
    has_lapsed: bool,
    /// When it was fenced last.
    fenced: Option<u64>,
}

impl Peer {
    /// Whether this peer answers nothing, because the others may have given it up.
    #[must_use]
    pub fn is_fenced(&self) -> bool {
        self.needs_lease() && (self.evidence.has_lapsed || self.now.here >= self.evidence.leased)
    }

    pub(crate) fn take_report(&mut self, mut report: Report) {
        let here = |at| self.timekeeper.here_of(at);
        report.lease =
            report.lease.map(|lease| Lease { since: here(lease.since), renewed: here(lease.renewed) });
        // The end of a process says nothing about its disk.
        report.ended.retain(|peer| !self.is_on_disk(*peer));
        report.expired.retain(|peer| !self.is_on_disk(*peer));
        self.evidence.report = report;
    }

    fn needs_lease(&self) -> bool {
        self.rules.loss == Loss::Registry && !self.rules.is_client
    }

    pub(crate) fn renew_lease(&mut self) {
        let now = self.now.here;
        let Some(view) = self.view.clone().filter(|_| self.needs_lease()) else {
            self.evidence.leased = now + LEASE;
            return;
        };
        if self.is_fenced() {
            (self.evidence.has_lapsed, self.evidence.fenced) = (true, Some(now));
        }
        let lost = self.given_up(&view);
        let mut others = view.members();
        others.retain(|id| {
            *id != self.me.id && !lost.contains(id) && !view.is_lost(*id) && !self.is_replaced(&view, *id)
        });
        let echoed = others.iter().map(|id| self.liveness.echoed(*id)).min().unwrap_or(Some(now));
        let Report { doubt, lease, .. } = self.evidence.report;
        let by_peers = echoed.filter(|_| doubt == Doubt::None);
        let renewed = by_peers.max(lease.map(|lease| lease.renewed));
        self.evidence.leased = self.evidence.leased.max(renewed.map_or(0, |at| at + LEASE));
        if now < self.evidence.leased && echoed.is_some_and(|at| now < at + LEASE) {
            self.evidence.has_lapsed = false;
        }
    }

    /// Whether the others may have gone on without this peer before they ended. Then it lacks all that they have acknowledged since.
    pub(crate) fn may_be_removed(&self) -> bool {
        let (now, long) = (self.now.here, self.rules.remove_after);
        now >= self.contact + long || self.evidence.fenced.is_some_and(|fenced| now < fenced + long)
    }

    /// For how many milliseconds a member has not been there.
    pub(crate) fn silence(&self, peer: PeerId) -> u64 {
        let heard = self.liveness.heard(peer).unwrap_or(self.turned).max(self.awake.unwrap_or(self.now.here));
        if peer == self.me.id { 0 } else { self.now.here.saturating_sub(heard) }
    }

    /// For how many milliseconds a member may be silent before a majority replaces it. That loses nothing, so an expired registration is
    /// reason enough to do it early.
    pub(crate) fn patience_with(&self, member: PeerId) -> u64 {
        let is_expired = self.evidence.report.expired.contains(&member);
        if is_expired && self.rules.loss != Loss::Registry { LEASE } else { self.rules.remove_after }
    }

    /// Tells the program what may be lost in the next view, before any call is answered in it.
    pub(crate) fn report_losses(&mut self, next: &View) {
        let layout = self.view.as_deref().unwrap_or(next).oldest().number();
        let known = self.view.as_ref().map(|view| view.lost_since(layout)).unwrap_or_default();
        let lost: Vec<_> = next.lost_since(layout).difference(&known).copied().collect();
        if !lost.is_empty() {
            self.out.push(Output::Lost(lost));
        }
    }

    /// Whether the ring could go on without members that have ended, but for a listed process that this peer does not hear, or a list that
    /// is not to be trusted.
    #[must_use]
    pub fn is_held_back(&self) -> bool {
        let Some(view) = self.view.as_ref().filter(|_| !self.rules.is_client) else { return false };
        self.is_in_doubt(view, &self.proofs(view))
    }

    /// The members that are lost, and that the view does not have as lost yet.
    pub(crate) fn given_up(&self, view: &View) -> BTreeSet<PeerId> {
        let mut lost = self.evidence.declared.clone();
        if !self.rules.is_client {
            lost.extend(self.proven_lost(view));
        }
        if self.rules.loss == Loss::Silent && view.has(self.me.id) {
            lost.extend(view.members().into_iter().filter(|id| self.silence(*id) >= self.rules.remove_after));
        }
        lost.retain(|id| view.has(*id) && !view.lost().contains(id));
        lost
    }

    /// The members that discovery allows to give up.
    fn proven_lost(&self, view: &View) -> BTreeSet<PeerId> {
        let mut proven = self.proofs(view);
        if self.is_in_doubt(view, &proven) {
            proven.clear();
        }
        proven
    }

    /// The silent members that have ended by the word of discovery.
    fn proofs(&self, view: &View) -> BTreeSet<PeerId> {
        let Report { ended, expired, lease, .. } = &self.evidence.report;
        let now = self.now.here;
        let (mut proven, silence) = if self.rules.loss == Loss::Registry {
            // After an outage of the registry, the others need time to register again.
            let is_steady = |lease: Lease| now < lease.renewed + LEASE && now >= lease.since + LEASE;
            (if lease.is_some_and(is_steady) { ended | expired } else { BTreeSet::new() }, 2 * LEASE)
        } else {
            (ended.clone(), THERE)
        };
        let called = |id| self.liveness.called(id).max(self.awake).unwrap_or(now);
        proven.retain(|id| *id != self.me.id && view.has(*id) && now >= called(*id) + silence);
        proven
    }

    /// Whether a minority is left without these members, and a process that it does not hear may be in a later view.
    fn is_in_doubt(&self, view: &View, proven: &BTreeSet<PeerId>) -> bool {
        let Report { doubt, is_unlisted, .. } = self.evidence.report;
        if proven.is_subset(view.lost()) || (doubt == Doubt::None && !is_unlisted) {
            return false;
        }
        let voters = view.oldest().members();
        let left = voters.iter().filter(|voter| !proven.contains(&voter.id) && !view.is_lost(voter.id));
        left.count() < majority(voters.len())
    }
}
