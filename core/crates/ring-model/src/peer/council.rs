//! Members: who comes, goes or is dead, and how the ring gets its next view.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::super::PeerId;
use super::super::layout::{Layout, Member};
use super::super::message::Body;
use super::super::turns::Turns;
use super::super::view::{View, enough, majority};
use super::super::vote::{Ballot, Proposal, Voter};
use super::{Output, Peer};

/// How long a peer waits before it proposes a view with new members: others that come at the same time are in it too. Each waits longer
/// than the one before it, so that mostly one of them proposes.
const PAUSE: u64 = 1_000;
/// How long an attempt may take.
const ATTEMPT: u64 = 1_500;
/// How often it also calls those that are not members: every so many milliseconds.
const CALL: u64 = 5_000;

impl Peer {
    /// Tells others that it is there: all members, and who would be one; those that discovery knows, if it is none.
    pub(super) fn say_hello(&mut self) {
        let hello = self.hello();
        self.said = Some(hello);
        let beat = Body::Beat(hello);
        let members = self.view.as_ref().map(|view| view.members()).unwrap_or_default();
        let is_time = self.now.here % CALL < super::BEAT;
        if is_time || !members.contains(&self.me.id) {
            let message = self.message(beat.clone());
            self.out.push(Output::Announce(message));
        }
        let there: BTreeSet<PeerId> = self.company.there(self.now.here).map(|beat| beat.member.id).collect();
        let there = there.into_iter().chain([self.me.id]).collect();
        for peer in members.union(&there).copied().collect::<Vec<_>>() {
            self.send(peer, beat.clone());
        }
    }

    /// The ring is in another view.
    pub(super) fn turn(&mut self, view: Arc<View>) {
        if self.view_id() >= Some(view.id()) {
            return;
        }
        if self.view.as_ref().is_some_and(|mine| mine.id().ring != view.id().ring) {
            return self.change_rings(view);
        }
        let (now, me) = (self.now.here, self.me.id);
        let too_old = self.oldest_hint();
        if self.contact < too_old.0 {
            // Others may have forgotten meanwhile what was deleted. What counts they remember for this peer.
            let (oldest, sync) = (view.oldest(), &self.sync);
            let counts = |partition| oldest.owns(me, partition) && sync.is_synced(oldest, partition);
            let others = self.partitions.iter_mut().filter(|(partition, _)| !counts(**partition));
            others.for_each(|(_, held)| held.drop_old(too_old));
        }
        self.strays.retain(|partition, _| !view.owns(me, *partition));
        // Since when others may own it is not known here, but not before the last contact.
        for partition in self.partitions.keys().filter(|partition| !view.owns(me, **partition)) {
            self.strays.entry(*partition).or_insert(self.contact);
        }
        if self.view.is_none() {
            self.sync.begin(view.oldest());
        }
        let members = view.members();
        self.lost.retain(|peer| members.contains(peer));
        self.company.forget(&members, now);
        self.sync.turn();
        // Whether it is the newest one shows when most members are in it.
        (self.view, self.turned, self.offer) = (Some(view), now, now);
        (self.voter, self.proposal, self.wanted) = (Voter::default(), None, None);
        self.turns = Turns::default();
        self.restart_requests();
        self.restart_listings();
        self.repair();
    }

    fn end(&mut self) {
        self.is_over = true;
        self.out.push(Output::Over);
    }

    /// Sees to it that the ring gets the view that it should have.
    pub(super) fn govern(&mut self) {
        let Some(view) = self.view.clone() else { return self.begin_ring() };
        let now = self.now.here;
        let voters: Vec<PeerId> = view.oldest().members().iter().map(|member| member.id).collect();
        let there: Vec<PeerId> =
            voters.iter().copied().filter(|id| self.company.is_there(*id, now)).collect();
        let is_here = |id: &&PeerId| {
            self.company.view(**id) == Some(view.id()) && self.company.heard(**id) >= Some(self.woke)
        };
        if there.iter().filter(is_here).count() >= majority(voters.len()) {
            self.contact = now;
        }
        if self.company.there(now).any(|beat| beat.member.follows(&self.me)) {
            return self.end();
        }
        // A new member has no vote yet. It proposes only what nobody else knows: that members are lost.
        let knows_more = !self.lost.is_subset(view.lost());
        let place =
            there.iter().position(|id| *id == self.me.id).or_else(|| knows_more.then_some(there.len()));
        let Some(place) = place else { return };
        let next = self.next_view(&view);
        let is_new = |member: &Member| !view.newest().has(member.id);
        let joins = next.as_ref().is_some_and(|next| next.newest().members().iter().any(is_new));
        let pause = if joins && !view.is_moving() { PAUSE } else { 0 };
        if self.is_time(next.is_some(), pause + place as u64 * PAUSE)
            && let Some(next) = next
        {
            let needed = majority(voters.len());
            let remember = |id: &PeerId| {
                let is_lost = view.lost().contains(id) || self.lost.contains(id);
                !is_lost && !self.company.there(now).any(|beat| view.follows(&beat.member, *id))
            };
            let voters: BTreeSet<PeerId> = voters.into_iter().filter(remember).collect();
            let needed = needed.min(voters.len());
            self.propose(next, voters, needed);
        }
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
        let there = self.company.there(self.now.here).filter(|beat| !beat.leaves);
        let (others, members): (Vec<Member>, Vec<Member>) =
            there.map(|beat| beat.member).partition(|member| self.company.view(member.id).is_some());
        let is_wanted = others.is_empty() && members.len() >= self.rules.min_members;
        let place = members.iter().position(|member| member.id == self.me.id);
        let voters = members.iter().map(|member| member.id).collect();
        // Others may know of a ring, also if this peer does not need them: it may have belonged to that before it was restarted.
        let pause = if self.rules.is_unknown { 0 } else { (2 + place.unwrap_or(0) as u64) * PAUSE };
        if self.is_time(is_wanted, pause) {
            let needed = self.rules.min_members.max(majority(members.len()));
            self.propose(View::first(self.me.id, self.rules.sizes, members), voters, needed);
        }
    }

    /// The view that is needed after this one, if another is needed.
    fn next_view(&self, view: &View) -> Option<View> {
        let newest = view.newest();
        if view.is_moving() && self.is_settled(newest) {
            return Some(view.settled());
        }
        let mut members: Vec<Member> =
            newest.members().iter().filter(|member| !self.is_gone(member)).copied().collect();
        let is_told = !self.lost.is_subset(view.lost());
        if view.is_moving()
            && members.len() == newest.members().len()
            && !is_told
            && !self.has_successor(view)
        {
            return None;
        }
        let last = members.first().copied();
        members.retain(|member| view.is_moving() || !self.leaves(member.id));
        let joins = |beat: &Member| !newest.has(beat.id) && !self.is_gone(beat) && !self.leaves(beat.id);
        members.extend(self.company.there(self.now.here).map(|beat| beat.member).filter(joins));
        if members.is_empty() {
            members.extend(last); // all leave: one stays until the others have gone
        }
        members.sort_by_key(|member| member.id);
        let before = if is_told { &view.without(&self.lost) } else { view };
        (!members.is_empty() && (is_told || members != newest.members())).then(|| before.moving(members))
    }

    /// Whether a member that the ring waits for was restarted. Once its successor is a member, nobody waits for its memory.
    fn has_successor(&self, view: &View) -> bool {
        let is_restarted = |id: &PeerId| {
            let mut staying = self.company.there(self.now.here).filter(|beat| !beat.leaves);
            staying.any(|beat| view.follows(&beat.member, *id))
        };
        self.awaited().iter().any(is_restarted)
    }

    /// The members that have long been silent, and without which there can be no next view, or no hand-over of some partition.
    #[must_use]
    pub fn awaited(&self) -> BTreeSet<PeerId> {
        let Some(view) = &self.view else { return BTreeSet::new() };
        let (old, now) = (view.oldest(), self.now.here);
        let voters = || old.members().iter().map(|member| member.id);
        let is_silent = |id: &PeerId| {
            let heard = self.company.heard(*id).or(self.awake).unwrap_or(now);
            *id != self.me.id && now >= heard + self.rules.remove_after && !view.is_lost(*id)
        };
        let silent: BTreeSet<PeerId> = voters().filter(is_silent).collect();
        if silent.is_empty() {
            return silent;
        }
        let lacking = |mut group: Vec<PeerId>, quorum: fn(usize) -> usize| {
            let needed = quorum(group.len());
            group.retain(|id| !view.is_lost(*id));
            let has_quorum = group.iter().filter(|id| !silent.contains(id)).count() >= needed;
            group.retain(|id| !has_quorum && silent.contains(id));
            group
        };
        let owners = (0..old.sizes().partitions).flat_map(|id| lacking(old.owners(id).collect(), enough));
        owners.chain(lacking(voters().collect(), majority)).collect()
    }

    pub(super) fn leaves(&self, peer: PeerId) -> bool {
        self.company.last(peer).is_some_and(|beat| beat.leaves)
    }

    /// Whether a peer is dead for all that is known: silent for long, or there is a later life of it.
    fn is_gone(&self, member: &Member) -> bool {
        let now = self.now.here;
        let heard =
            self.company.heard(member.id).unwrap_or(0).max(self.turned).max(self.awake.unwrap_or(now));
        now >= heard + self.rules.remove_after
            || self.company.there(now).any(|beat| beat.member.follows(member))
            || self.has_gone_over(member.id)
            || self.lost.contains(&member.id)
    }

    /// Whether enough owners of each partition have it, and all that are there.
    fn is_settled(&self, layout: &Layout) -> bool {
        let now = self.now.here;
        let ring = self.view_id().map(|view| view.ring);
        let is_synced = |id| ring.is_some_and(|ring| self.company.synced(id, ring) >= Some(layout.number()));
        let synced: BTreeSet<PeerId> =
            layout.members().iter().map(|member| member.id).filter(|id| is_synced(*id)).collect();
        let waits = |member: &Member| !synced.contains(&member.id) && self.company.is_there(member.id, now);
        let has_enough = |partition| {
            let owners: Vec<PeerId> = layout.owners(partition).collect();
            owners.iter().filter(|owner| synced.contains(owner)).count() >= enough(owners.len())
        };
        !layout.members().iter().any(waits) && (0..layout.sizes().partitions).all(has_enough)
    }

    fn propose(&mut self, next: View, voters: BTreeSet<PeerId>, needed: usize) {
        self.round += 1;
        let ballot = Ballot { round: self.round, by: self.me.id };
        let proposal = Proposal::new(ballot, Arc::new(next), voters.clone(), needed);
        self.proposal = Some((proposal, self.now.here));
        voters.into_iter().for_each(|voter| self.send(voter, Body::Prepare(ballot)));
    }

    pub(super) fn vote(&mut self, from: PeerId, body: Body) {
        match body {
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
                    self.turn(view);
                }
            }
            _ => {}
        }
    }
}
