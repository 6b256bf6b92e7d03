//! How the ring gets its next view: who proposes it, who votes, and what changes for a peer when it is chosen.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::loss::Doubt;
use crate::PeerId;
use crate::membership::layout::Member;
use crate::membership::view::{FAR, View, majority};
use crate::membership::vote::{Ballot, Proposal, Voter};
use crate::message::Body;
use crate::peer::{Output, Peer};
use crate::promises::Promises;

/// How long a peer waits before it proposes a view with new members: others that come at the same time are in it too. Each waits longer
/// than the one before it, so that mostly one of them proposes.
const PAUSE: u64 = 1_000;
/// How long an attempt may take.
const ATTEMPT: u64 = 1_500;
/// How long a peer waits for a listed address that cannot be reached, before it begins a ring. A join may take 30 seconds by default.
pub const UNREACHABLE: u64 = 20_000;

impl Peer {
    /// The ring is in another view.
    pub(crate) fn install_view(&mut self, view: Arc<View>) {
        if self.view_id() >= Some(view.id()) {
            return;
        }
        if self.view.as_ref().is_some_and(|mine| mine.id().ring != view.id().ring) {
            return self.change_rings(view);
        }
        let (now, me) = (self.now.here, self.me.id);
        if let Some(mine) = self.view.clone() {
            let is_given_up = !view.has(me) || view.lost().contains(&me);
            if view.number() >= mine.number() + FAR && is_given_up && mine.has(me) {
                self.end_split();
            }
            if mine.members().into_iter().any(|id| !view.has(id) && !self.leaves(id)) {
                self.calm = now + self.rules.max_delay();
            }
        }
        if self.contact < self.oldest_hint().0 {
            // Others may have forgotten meanwhile what was deleted. What counts they remember for this peer.
            let oldest = view.oldest();
            let counts = |partition| oldest.owns(me, partition) && self.sync.is_synced(oldest, partition);
            let others: Vec<_> =
                self.partitions.keys().copied().filter(|partition| !counts(*partition)).collect();
            others.into_iter().for_each(|partition| self.drop_old_records(partition));
        }
        self.was_member |= view.has(me);
        if self.view.is_none() {
            self.sync.begin(view.oldest());
        }
        self.report_losses(&view);
        self.note_removals(&view);
        let members = view.members();
        self.delays.retain(|peer| members.contains(&peer));
        self.evidence.declared.retain(|peer| members.contains(peer));
        self.liveness.forget(&members, now);
        self.sync.begin_view();
        // Whether it is the newest one shows when most members are in it.
        (self.view, self.turned, self.offer) = (Some(view), now, now);
        self.note_strays();
        (self.voter, self.proposal, self.wanted) = (Voter::default(), None, None);
        self.promises = Promises::default();
        self.flush();
        self.review_tenures();
        self.enrol_members();
        self.restart_requests();
        self.restart_listings();
        self.repair();
    }

    /// Notes which of its partitions belong to others. Since when is not known here, but not before the last contact.
    pub(crate) fn note_strays(&mut self) {
        let Some(view) = &self.view else { return };
        self.strays.retain(|partition, _| !view.owns(self.me.id, *partition));
        for partition in self.partitions.keys().filter(|partition| !view.owns(self.me.id, **partition)) {
            self.strays.entry(*partition).or_insert(self.contact);
        }
    }

    /// Another peer has sent its view.
    pub(crate) fn take_view(&mut self, view: Arc<View>) {
        let is_of_another_ring = |mine: &&Arc<View>| self.rules.is_client && mine.id().ring != view.id().ring;
        // A client outlives its ring: it goes over to a younger one when nobody of its own is left.
        if let Some(mine) = self.view.as_ref().filter(is_of_another_ring)
            && (view.id() > mine.id() || self.reach(mine) == 0)
        {
            if view.id() < mine.id() {
                self.out.push(Output::Lost(mine.oldest().partitions().collect()));
            }
            self.give_up_changes();
            self.view = None;
            self.adopt_time_of(&view);
        }
        self.install_view(view);
    }

    /// Proposes the next view, if one is needed and it is the turn of this peer.
    pub(crate) fn govern(&mut self) {
        let Some(view) = self.view.clone() else { return self.begin_ring() };
        let (now, all) = (self.now.here, view.oldest().members());
        let is_here = |member: &&Member| {
            self.liveness.is_there(member.id, now)
                && self.liveness.view(member.id) == Some(view.id())
                && self.liveness.heard(member.id) >= Some(self.woke)
        };
        if all.iter().filter(is_here).count() >= majority(all.len()) {
            self.contact = now;
        }
        if let Some(end) = self.end_for_later_incarnation(&view) {
            self.is_over = true;
            return self.out.push(end);
        }
        let lost = self.given_up(&view);
        let (voters, needed) = self.voters(&view, &lost);
        let Some(rank) = self.rank_among(&voters, &lost).filter(|_| !self.is_fenced() && self.may_vote())
        else {
            self.wanted = None;
            return;
        };
        let step = self.next_step(&view, &lost);
        let pause =
            if !view.is_moving() && lost.is_empty() && step.as_ref().is_some_and(|step| step.joins(&view)) {
                PAUSE
            } else {
                0
            };
        // Otherwise it would only outbid a proposer that it cannot hear, again and again.
        let can_win = voters.iter().filter(|voter| self.hears(**voter)).count() >= needed;
        if self.is_time(step.is_some(), pause + rank * PAUSE)
            && can_win
            && let Some(step) = step
        {
            let lacks_voter =
                all.iter().any(|member| !voters.contains(&member.id) && !view.is_lost(member.id));
            let is_forced = !lost.is_empty() || (lacks_voter && needed < majority(all.len()));
            let next = self.after(&view.without(&lost), step);
            let is_stale = !lost.is_empty() && needed < majority(all.len()) && self.may_be_removed();
            self.propose(if is_stale { next.losing_all() } else { next }, voters, needed, is_forced);
        }
    }

    /// Who votes on the next view, and how many of them are needed. They are the members of the oldest layout that have their memories.
    /// If none is left, they are all new members, or else all that want to join.
    fn voters(&self, view: &View, lost: &BTreeSet<PeerId>) -> (BTreeSet<PeerId>, usize) {
        let is_left = |id: &PeerId| !lost.contains(id) && !view.is_lost(*id) && !self.is_replaced(view, *id);
        let left_of = |members: &[Member]| members.iter().map(|member| member.id).filter(is_left).collect();
        let mut voters: BTreeSet<PeerId> = left_of(view.oldest().members());
        let most = if voters.is_empty() { usize::MAX } else { majority(view.oldest().members().len()) };
        if voters.is_empty() {
            voters = left_of(view.newest().members());
        }
        if voters.is_empty() {
            let there = self.liveness.there(self.now.here).filter(|beat| !beat.leaves);
            voters = there
                .map(|beat| beat.member.id)
                .filter(|id| self.liveness.view(*id) == Some(view.id()))
                .collect();
        }
        let needed = most.min(voters.len());
        (voters, needed)
    }

    /// How many others may propose before this peer does. One without a vote proposes only that members are lost.
    fn rank_among(&self, voters: &BTreeSet<PeerId>, lost: &BTreeSet<PeerId>) -> Option<u64> {
        if !lost.is_disjoint(&self.evidence.declared) {
            return Some(0); // nobody else knows it
        }
        let there: Vec<PeerId> = voters.iter().copied().filter(|id| self.hears(*id)).collect();
        let rank = there.iter().position(|id| *id == self.me.id);
        rank.or_else(|| (!lost.is_empty()).then_some(there.len())).map(|rank| rank as u64)
    }

    /// Whether another view has been wanted for so long, and nobody here is about to bring it about.
    fn is_time(&mut self, is_wanted: bool, pause: u64) -> bool {
        let now = self.now.here;
        self.wanted = self.wanted.or(Some(now)).filter(|_| is_wanted);
        let is_busy = self.proposal.as_ref().is_some_and(|(_, begun)| now < begun + ATTEMPT);
        !is_busy && self.wanted.is_some_and(|since| now >= since + pause)
    }

    /// There is no ring, as far as is known here. If enough peers are there that know of none, they begin one.
    fn begin_ring(&mut self) {
        let now = self.now.here;
        let has_ring = |id| self.liveness.view(id).is_some();
        let is_found = self.liveness.callers(now).any(|beat| !beat.is_client && has_ring(beat.member.id));
        let members: Vec<Member> =
            self.liveness.there(now).filter(|beat| !beat.leaves).map(|beat| beat.member).collect();
        let is_wanted = !is_found && !self.rules.is_client && members.len() >= self.rules.min_members;
        let rank = members.iter().position(|member| member.id == self.me.id);
        let voters = members.iter().map(|member| member.id).collect();
        // Others may know of a ring, also if this peer does not need them: it may have belonged to that before it was restarted.
        let pause = if self.rules.is_unknown { 0 } else { (2 + rank.unwrap_or(0) as u64) * PAUSE };
        if self.is_time(is_wanted, pause) && !self.doubts() {
            let needed = self.rules.min_members.max(majority(members.len()));
            self.propose(View::first(self.me.id, self.rules.sizes, members), voters, needed, false);
        }
    }

    /// Whether it begins no ring, because a listed process may still hold one.
    #[must_use]
    pub fn doubts(&self) -> bool {
        match self.evidence.report.doubt {
            _ if self.evidence.report.is_unlisted => true,
            Doubt::None => false,
            Doubt::Unreachable => self.awake.is_none_or(|awake| self.now.here < awake + UNREACHABLE),
            Doubt::Unheard => true,
        }
    }

    fn propose(&mut self, next: View, voters: BTreeSet<PeerId>, needed: usize, is_forced: bool) {
        // A member that does not know of the loss proposes in vain, again and again: it must not outbid this one each time.
        self.round += if is_forced { 1_000 } else { 1 };
        let ballot = Ballot { round: self.round, by: self.me.id };
        let proposal = Proposal::new(ballot, Arc::new(self.with_disks(next)), voters.clone(), needed);
        self.proposal = Some((if is_forced { proposal.forced() } else { proposal }, self.now.here));
        voters.into_iter().for_each(|voter| self.send(voter, Body::Prepare(ballot)));
    }

    /// Whether this peer ignores a proposer. In a partial split, peers before 0.4.0 remove and admit each other
    /// without end. A voter that stays and hears all members can propose whatever is needed itself.
    fn overrules(&self, proposer: PeerId) -> bool {
        let Some(view) = &self.view else { return false };
        let members = view.members().len() as u32;
        if !view.layouts().all(|layout| layout.has(self.me.id)) || self.reach(view) < members {
            return false;
        }
        let mut heard = self.liveness.there(self.now.here);
        let is_split = heard.any(|beat| self.was_removed(view, beat.member.id) && beat.reaches < members);
        self.was_removed(view, proposer) || (is_split && self.next_step(view, &self.given_up(view)).is_none())
    }

    pub(crate) fn vote(&mut self, from: PeerId, body: Body) {
        match body {
            Body::Prepare(_) if self.overrules(from) => {}
            Body::Prepare(ballot) => {
                let promise = self.voter.prepare(ballot);
                self.send(from, promise.map_or_else(Body::Reject, |agreed| Body::Promise(ballot, agreed)));
            }
            Body::Propose(ballot, view) => {
                let agreed = self.voter.agree(ballot, view);
                self.send(from, agreed.map_or_else(Body::Reject, |()| Body::Agree(ballot)));
            }
            Body::Reject(ballot) => self.round = self.round.max(ballot.round),
            Body::Promise(ballot, agreed) => {
                let Some((proposal, _)) = self.proposal.as_mut().filter(|(own, _)| own.ballot == ballot)
                else {
                    return;
                };
                if proposal.promised(from, agreed) {
                    let (view, voters) = (proposal.view.clone(), proposal.voters().clone());
                    voters
                        .into_iter()
                        .for_each(|voter| self.send(voter, Body::Propose(ballot, view.clone())));
                }
            }
            Body::Agree(ballot) => {
                let Some((proposal, _)) = self.proposal.as_mut().filter(|(own, _)| own.ballot == ballot)
                else {
                    return;
                };
                if proposal.agreed(from) {
                    let view = proposal.view.clone();
                    view.members().into_iter().for_each(|member| self.send(member, Body::View(view.clone())));
                    self.install_view(view);
                }
            }
            _ => {}
        }
    }
}
