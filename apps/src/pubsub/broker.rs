//! The broker of one peer: it turns the events of a channel into routes, deliveries and gaps.
//!
//! Guarantees: a message that is published after `subscribe` has returned arrives, or a gap says that it may not have.
//! Relies on: an announcement returns when it is in the inbox of every peer that is up, and a publisher empties its inbox first. If one of two
//! peers has taken the other for down, that does not hold. So each of them causes a gap when the other is up again.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;
use foldhash::{HashMap, HashSet};
use ponos::Result;
use ponos::ring::{Channel, ChannelEvent, PeerId};
use smallvec::SmallVec;

use super::buffer::{Buffer, Message, Received};
use super::filter::Filter;
use super::routes::{Audience, Routes};
use super::wire::{Envelope, GAP, Interest};

/// The announcement of a peer that may publish.
pub(super) const PUBLISHER: &str = "publisher";

/// Where a message has gone.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Sent {
    /// To how many live peers with a subscriber, this one included.
    pub peers: usize,
    /// How many more peers have a subscriber, and are silent. If they come back, they get the message or a gap.
    pub silent: usize,
    /// How many subscriptions on live peers get it. A queue group counts as one.
    pub subscribers: usize,
}

pub(super) struct Broker {
    channel: Channel,
    me: Option<PeerId>,
    routes: Routes,
    /// The subscriptions of this peer, by their numbers.
    local: HashMap<u64, (Interest, Arc<Buffer>)>,
    next_number: u64,
    /// Members, and clients that have opened this pub/sub.
    publishers: HashSet<PeerId>,
    /// The silent peers, each with the first subscription that was not told.
    down: HashMap<PeerId, u64>,
    has_published: bool,
    /// Gaps and handed-over messages that wait for room.
    unsent: VecDeque<(PeerId, Bytes)>,
}

impl Broker {
    pub(super) fn new(channel: Channel) -> Self {
        Self {
            channel,
            me: None,
            routes: Routes::default(),
            local: HashMap::default(),
            next_number: 0,
            publishers: HashSet::default(),
            down: HashMap::default(),
            has_published: false,
            unsent: VecDeque::new(),
        }
    }

    /// Handles the events that wait, and returns whether everything is sent.
    pub(super) fn catch_up(&mut self) -> Result<bool> {
        let events = self.channel.try_receive()?;
        // First, because the subscriptions of a peer are withdrawn just before it has left.
        for event in &events {
            if let ChannelEvent::Left { peer } = event {
                self.report_abandoned_groups(*peer);
            }
        }
        events.into_iter().try_for_each(|event| self.handle(event))?;
        // A peer that is about to end can send no more, and still receives.
        while let Some(next) = self.unsent.front()
            && self.channel.try_send(std::slice::from_ref(next)).unwrap_or(true)
        {
            self.unsent.pop_front();
        }
        Ok(self.unsent.is_empty())
    }

    fn handle(&mut self, event: ChannelEvent) -> Result<()> {
        match event {
            // A slice would keep its whole frame in memory, which no buffer counts.
            ChannelEvent::Message { payload, .. } if payload != GAP => {
                self.receive(Bytes::copy_from_slice(&payload));
            }
            ChannelEvent::Message { .. } | ChannelEvent::Gap { .. } => self.report_gap(0),
            ChannelEvent::Announced { peer, name, value } => {
                self.publishers.insert(peer);
                if let Some((number, interest)) = name.parse().ok().zip(Interest::read(value)) {
                    self.routes.add((peer, number), interest);
                }
            }
            ChannelEvent::Withdrawn { peer, name } => {
                name.parse().into_iter().for_each(|number| self.routes.remove((peer, number)));
            }
            ChannelEvent::Up { peer } => {
                self.look_at_peers()?;
                if self.down.remove(&peer).is_some() && self.publishers.contains(&peer) {
                    self.report_gap(0);
                }
                if self.has_published && self.routes.interests_of(peer).next().is_some() {
                    self.unsent.push_back((peer, GAP.into()));
                }
            }
            ChannelEvent::Down { peer } => {
                self.look_at_peers()?;
                self.down.insert(peer, self.next_number);
                if self.publishers.contains(&peer) {
                    self.report_gap(0);
                }
            }
            ChannelEvent::Left { peer } => {
                if let (Some(untold), true) = (self.down.remove(&peer), self.publishers.remove(&peer)) {
                    self.report_gap(untold);
                }
            }
            ChannelEvent::Reset => {
                (self.routes, self.publishers, self.down) = Default::default();
                self.report_gap(0);
            }
        }
        Ok(())
    }

    fn look_at_peers(&mut self) -> Result<()> {
        let peers = self.channel.peers()?;
        self.me = peers.iter().find(|peer| peer.here).map(|peer| peer.id).or(self.me);
        self.publishers.extend(peers.iter().filter(|peer| peer.member).map(|peer| peer.id));
        Ok(())
    }

    /// Tells the subscriptions from this number on.
    fn report_gap(&self, from: u64) {
        let told = self.local.iter().filter(|(number, _)| **number >= from);
        told.for_each(|(_, (_, buffer))| buffer.push(Received::Gap { count: None }));
    }

    /// A peer has left with open subscriptions: their groups do not get the unread messages.
    fn report_abandoned_groups(&self, peer: PeerId) {
        let groups: HashSet<&Bytes> =
            self.routes.interests_of(peer).map(|interest| &interest.group).collect();
        let is_told = |group: &Bytes| self.is_live(peer) && !group.is_empty() && groups.contains(group);
        let told = self.local.values().filter(|(interest, _)| is_told(&interest.group));
        told.for_each(|(_, buffer)| buffer.push(Received::Gap { count: None }));
    }

    fn is_live(&self, peer: PeerId) -> bool {
        !self.down.contains_key(&peer)
    }

    fn receive(&mut self, bytes: Bytes) {
        let Some(envelope) = Envelope::read(bytes) else { return };
        match &envelope.member {
            Some((number, group)) if !self.local.contains_key(number) => {
                self.hand_over(group, &envelope.topic, &envelope.payload);
            }
            _ => self.deliver(&self.routes.find(&envelope.topic), &envelope),
        }
    }

    fn deliver(&self, audience: &Audience<'_>, Envelope { member, topic, payload }: &Envelope) {
        let deliver = |number: &u64| {
            if let Some((Interest { filter, .. }, buffer)) = self.local.get(number) {
                buffer.push(Received::Message(Message {
                    topic: topic.clone(),
                    payload: payload.clone(),
                    filter: filter.clone(),
                }));
            }
        };
        match member {
            Some((number, _)) => deliver(number),
            None => audience
                .plain()
                .filter(|(peer, _)| Some(*peer) == self.me)
                .flat_map(|(_, numbers)| numbers)
                .for_each(deliver),
        }
    }

    /// Passes a message of a member that has gone to another one of its group, if there is one.
    fn hand_over(&mut self, group: &[u8], topic: &[u8], payload: &[u8]) -> bool {
        let member = self.routes.find(topic).pick(group, |peer| self.is_live(peer));
        self.unsent.extend(
            member.map(|(peer, number)| (peer, Envelope::write(Some((number, group)), topic, payload))),
        );
        member.is_some()
    }

    /// Sends a message to all that want it, or to nobody: then it returns the peers to wait for.
    pub(super) fn publish(&mut self, topic: &[u8], payload: &[u8]) -> Result<Result<Sent, Vec<PeerId>>> {
        self.has_published = true;
        let (audience, mut sent) = (self.routes.find(topic), Sent::default());
        let mut copies = SmallVec::<[(PeerId, Bytes); 4]>::new();
        // Returns whether the peer has no copy yet.
        let mut count = |copies: &[(PeerId, Bytes)], peer, subscribers| {
            let (is_new, is_live) = (copies.iter().all(|(other, _)| *other != peer), self.is_live(peer));
            *(if is_live { &mut sent.peers } else { &mut sent.silent }) += usize::from(is_new);
            sent.subscribers += if is_live { subscribers } else { 0 };
            is_new
        };
        for (peer, numbers) in audience.plain() {
            if count(&copies, peer, numbers.len()) {
                let shared = copies.first().map(|(_, bytes)| bytes.clone());
                copies.push((peer, shared.unwrap_or_else(|| Envelope::write(None, topic, payload))));
            }
        }
        for group in audience.groups() {
            let member =
                audience.pick(group, |peer| self.is_live(peer)).or_else(|| audience.pick(group, |_| true));
            if let Some((peer, number)) = member {
                count(&copies, peer, 1);
                copies.push((peer, Envelope::write(Some((number, group)), topic, payload)));
            }
        }
        copies.sort_unstable_by_key(|(peer, _)| Some(*peer) == self.me);
        let remote = copies.partition_point(|(peer, _)| Some(*peer) != self.me);
        if remote > 0 && !self.channel.try_send(&copies[..remote])? {
            return Ok(Err(copies.iter().map(|(peer, _)| *peer).collect()));
        }
        let here = copies.drain(remote..).filter_map(|(_, bytes)| Envelope::read(bytes));
        here.for_each(|envelope| self.deliver(&audience, &envelope));
        Ok(Ok(sent))
    }

    /// Announces a subscription, and returns its number.
    pub(super) fn subscribe(&mut self, interest: Interest, buffer: Arc<Buffer>) -> Result<u64> {
        let number = self.next_number;
        self.channel.set_announcement(&number.to_string(), Some(interest.write()))?;
        self.local.insert(number, (interest, buffer));
        self.next_number += 1;
        Ok(number)
    }

    /// Ends a subscription. Its unread messages go to its group.
    pub(super) fn unsubscribe(&mut self, number: u64) -> Result<()> {
        self.channel.set_announcement(&number.to_string(), None)?;
        self.catch_up()?;
        if let Some((Interest { filter, group }, buffer)) =
            self.local.remove(&number).filter(|(interest, _)| !interest.group.is_empty())
        {
            buffer.hand_over(|message| {
                message.filter == filter && self.hand_over(&group, &message.topic, &message.payload)
            });
        }
        Ok(())
    }

    pub(super) fn filters(&self) -> Vec<(Filter, usize)> {
        self.routes.filters(|peer| self.is_live(peer))
    }

    pub(super) fn has_unsent(&self) -> bool {
        !self.unsent.is_empty()
    }

    /// The peer has ended.
    pub(super) fn close(&mut self) {
        self.local.drain().for_each(|(_, (_, buffer))| buffer.close());
    }
}
