//! The broker of one peer: it turns the events of a channel into routes, deliveries and gaps.
//!
//! Guarantees: a message that is published after `subscribe` has returned arrives, or a gap says that it may not have.
//! Relies on: an announcement returns when it is in the inbox of every peer that is up, and a publisher empties its inbox first. The first
//! publish of a process for a subscription returns when it has arrived. So a publisher that dies has lost messages only of subscriptions
//! that have had one from it, and the others get no gap. A client at first waits for all its messages, because scripts end without a leave.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;
use foldhash::{HashMap, HashSet};
use ponos::Result;
use ponos::ring::{Channel, ChannelEvent, PeerId};
use smallvec::SmallVec;

use super::buffer::Buffer;
use super::filter::Filter;
use super::local::Local;
use super::routes::{Audience, Routes, Subscriber};
use super::wire::{CONFIRMS, CONFIRMS_ALL, Envelope, Gap, Interest, PUBLISHER};

/// How many of its topics a publisher remembers. With more, any filter may have matched one.
const TOPICS: usize = 64;

/// For how many messages a client waits until they have arrived.
const SCRIPT: u32 = 100;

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

/// What has become of a message.
pub(super) enum Published {
    /// It is queued. These subscriptions have to confirm it.
    Queued(Sent, Vec<Subscriber>),
    /// Nobody has got it, because the send buffer for one of these peers is full.
    Blocked(Vec<PeerId>),
}

/// The time in which a peer is silent.
#[derive(Clone, Copy)]
struct Outage {
    /// The first subscription that it may not know of.
    untold: u64,
    /// Whether most members were silent too. Then this peer may be the one that is cut off.
    is_own: bool,
}

pub(super) struct Broker {
    channel: Channel,
    me: Option<PeerId>,
    routes: Routes,
    local: Local,
    /// The peers that have opened this pub/sub, and whether each [confirms](CONFIRMS) first messages.
    publishers: HashMap<PeerId, bool>,
    /// Those of them that confirm [all](CONFIRMS_ALL) messages.
    careful: HashSet<PeerId>,
    /// For how many more messages this peer does that. At 0 it goes on until the others know that it will stop.
    to_confirm: Option<u32>,
    /// The peers whose subscriptions are known here since they were first up.
    met: HashSet<PeerId>,
    down: HashMap<PeerId, Outage>,
    /// Every peer that is up knows the subscriptions below this number.
    told: u64,
    /// The first topics that this peer has published to.
    topics: HashSet<Bytes>,
    /// The subscriptions that have had a message from here. The newest one of a peer and a filter stands for the older ones.
    confirmed: HashSet<Subscriber>,
    /// Gaps and handed-over messages that wait for room.
    unsent: VecDeque<(PeerId, Bytes)>,
}

impl Broker {
    pub(super) fn new(channel: Channel, is_client: bool) -> Self {
        Self {
            channel,
            me: None,
            routes: Routes::default(),
            local: Local::default(),
            publishers: HashMap::default(),
            careful: HashSet::default(),
            to_confirm: is_client.then_some(SCRIPT),
            met: HashSet::default(),
            down: HashMap::default(),
            told: 0,
            topics: HashSet::default(),
            confirmed: HashSet::default(),
            unsent: VecDeque::new(),
        }
    }

    /// Handles the events that wait, and returns whether everything is sent.
    pub(super) fn catch_up(&mut self) -> Result<bool> {
        let events = self.channel.try_receive()?;
        // First, because the subscriptions of a peer are withdrawn just before it has left.
        for event in &events {
            if let ChannelEvent::Left { peer } = event
                && self.is_live(*peer)
            {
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
            ChannelEvent::Message { peer, payload } => match Gap::read(&payload) {
                Some(Gap::All) => self.local.tell_from(0),
                Some(Gap::Some(numbers)) => self.local.tell(&numbers),
                Some(Gap::Question(first)) => self.report_missed(peer, first),
                // A slice would keep its whole frame in memory, which no buffer counts.
                None => self.receive(peer, Bytes::copy_from_slice(&payload)),
            },
            ChannelEvent::Gap { .. } => self.local.tell_from(0),
            ChannelEvent::Announced { peer, name, value } if name == PUBLISHER => {
                self.publishers.insert(peer, value.starts_with(CONFIRMS));
                if value == CONFIRMS_ALL {
                    self.careful.insert(peer);
                } else {
                    self.careful.remove(&peer);
                }
            }
            ChannelEvent::Announced { peer, name, value } => {
                if let Some((number, interest)) = name.parse().ok().zip(Interest::read(value)) {
                    self.routes.add((peer, number), interest);
                }
            }
            ChannelEvent::Withdrawn { peer, name } => {
                let Ok(number) = name.parse() else { return Ok(()) };
                self.confirmed.remove(&(peer, number));
                if let Some(interest) = self.routes.remove((peer, number)) {
                    self.local.expect(peer, &interest.group);
                }
            }
            ChannelEvent::Up { peer } => self.note_up(peer)?,
            ChannelEvent::Down { peer } => self.note_down(peer)?,
            ChannelEvent::Left { peer } => self.note_left(peer),
            ChannelEvent::Reset => {
                *self = Self {
                    local: std::mem::take(&mut self.local),
                    topics: std::mem::take(&mut self.topics),
                    unsent: std::mem::take(&mut self.unsent),
                    to_confirm: self.to_confirm,
                    ..Self::new(self.channel.clone(), false)
                };
                self.local.tell_from(0);
            }
        }
        Ok(())
    }

    fn note_up(&mut self, peer: PeerId) -> Result<()> {
        self.me = self.channel.peers()?.iter().find(|peer| peer.here).map(|peer| peer.id).or(self.me);
        if let Some(Outage { untold, .. }) = self.down.remove(&peer) {
            match self.publishers.get(&peer) {
                Some(true) if untold < self.local.next => {
                    self.unsent.push_back((peer, Gap::Question(untold).write()));
                }
                Some(false) => self.local.tell_from(untold),
                _ => {}
            }
        }
        // What was published before has passed its subscriptions by. A peer of 0.2.0 also expects that gap after an outage.
        if self.met.insert(peer) || !self.confirms(peer) {
            self.report_missed(peer, 0);
        }
        Ok(())
    }

    /// Gives a gap to a peer's subscriptions from this number on, if they match a topic that was published here.
    fn report_missed(&mut self, peer: PeerId, first: u64) {
        let was_published = |Interest { filter, .. }: &Interest| {
            self.topics.len() > TOPICS || self.topics.iter().any(|topic| filter.matches(topic))
        };
        let unknown = self.routes.interests_of(peer).filter(|(number, _)| *number >= first);
        let missed: Vec<u64> =
            unknown.filter(|(_, interest)| was_published(interest)).map(|(number, _)| number).collect();
        self.send_gap(peer, &missed);
    }

    fn note_down(&mut self, peer: PeerId) -> Result<()> {
        self.down.insert(peer, Outage { untold: self.told, is_own: false });
        let peers = self.channel.peers()?;
        let members = peers.iter().filter(|peer| peer.member);
        if 2 * members.clone().filter(|member| !self.is_live(member.id)).count() > members.count() {
            self.down.values_mut().for_each(|outage| outage.is_own = true);
        }
        if self.publishers.get(&peer) == Some(&false) {
            self.local.tell_from(0);
        }
        if !self.careful.contains(&peer) {
            self.local.tell_dependents(peer);
        }
        self.report_abandoned_groups(peer);
        Ok(())
    }

    fn note_left(&mut self, peer: PeerId) {
        match (self.down.remove(&peer), self.publishers.remove(&peer)) {
            (Some(Outage { is_own: true, .. }), Some(_)) => self.local.tell_from(0),
            (Some(outage), Some(false)) => self.local.tell_from(outage.untold),
            _ => {}
        }
        self.local.forget(peer);
        self.careful.remove(&peer);
        self.met.remove(&peer);
    }

    /// A peer has gone with open subscriptions: their groups do not get the unread messages.
    fn report_abandoned_groups(&self, peer: PeerId) {
        let groups: HashSet<&Bytes> =
            self.routes.interests_of(peer).map(|(_, interest)| &interest.group).collect();
        groups.into_iter().for_each(|group| self.local.tell_group(group));
    }

    /// Tells all members of a group that messages of it may be lost.
    pub(super) fn report_loss(&mut self, group: &[u8]) {
        let members: Vec<Subscriber> = self.routes.members(group).collect();
        for of_peer in members.chunk_by(|one, other| one.0 == other.0) {
            let numbers: Vec<u64> = of_peer.iter().map(|(_, number)| *number).collect();
            self.send_gap(of_peer[0].0, &numbers);
        }
    }

    fn send_gap(&mut self, peer: PeerId, numbers: &[u64]) {
        let confirms = self.confirms(peer);
        let gap = |numbers: &[u64]| if confirms { Gap::Some(numbers.to_vec()) } else { Gap::All };
        self.unsent.extend(numbers.chunks(Gap::NUMBERS).map(|numbers| (peer, gap(numbers).write())));
    }

    fn confirms(&self, peer: PeerId) -> bool {
        self.publishers.get(&peer) == Some(&true)
    }

    fn is_live(&self, peer: PeerId) -> bool {
        !self.down.contains_key(&peer)
    }

    fn receive(&mut self, from: PeerId, bytes: Bytes) {
        let Some(envelope) = Envelope::read(bytes) else { return };
        match &envelope.member {
            Some((number, group)) if !self.local.has(*number) => {
                self.hand_over(group, &envelope.topic, &envelope.payload);
            }
            _ => {
                let audience = self.routes.find(&envelope.topic);
                self.local.deliver(Some(from), receivers(&audience, self.me, &envelope), &envelope);
            }
        }
    }

    /// Passes a message of a member that has gone to another one of its group, if there is one.
    fn hand_over(&mut self, group: &[u8], topic: &[u8], payload: &[u8]) -> bool {
        let member = self.pick(&self.routes.find(topic), group);
        self.unsent.extend(
            member.map(|(peer, number)| (peer, Envelope::write(Some((number, group)), topic, payload))),
        );
        member.is_some()
    }

    /// The next member of a group. A silent one is better than none: it may come back.
    fn pick(&self, audience: &Audience<'_>, group: &[u8]) -> Option<Subscriber> {
        audience.pick(group, |peer| self.is_live(peer)).or_else(|| audience.pick(group, |_| true))
    }

    /// Sends a message to all that want it, or to nobody.
    pub(super) fn publish(&mut self, topic: &[u8], payload: &[u8]) -> Result<Published> {
        if self.topics.len() <= TOPICS && !self.topics.contains(topic) {
            self.topics.insert(Bytes::copy_from_slice(topic));
        }
        let audience = self.routes.find(topic);
        let mut sent = Sent::default();
        let mut first = Vec::new();
        let mut copies = SmallVec::<[(PeerId, Bytes); 4]>::new();
        // Returns whether the peer has no copy yet.
        let mut count = |copies: &[(PeerId, Bytes)], newest: Subscriber, subscribers| {
            let peer = newest.0;
            let (is_new, is_live) = (copies.iter().all(|(other, _)| *other != peer), self.is_live(peer));
            *(if is_live { &mut sent.peers } else { &mut sent.silent }) += usize::from(is_new);
            sent.subscribers += if is_live { subscribers } else { 0 };
            let is_trusted = self.to_confirm.is_none() && self.confirmed.contains(&newest);
            if is_live && Some(peer) != self.me && !is_trusted {
                first.push(newest);
            }
            is_new
        };
        for (peer, numbers) in audience.plain() {
            if count(&copies, (peer, numbers.last().copied().unwrap_or(0)), numbers.len()) {
                let shared = copies.first().map(|(_, bytes)| bytes.clone());
                copies.push((peer, shared.unwrap_or_else(|| Envelope::write(None, topic, payload))));
            }
        }
        for group in audience.groups() {
            if let Some((peer, number)) = self.pick(&audience, group) {
                count(&copies, (peer, number), 1);
                copies.push((peer, Envelope::write(Some((number, group)), topic, payload)));
            }
        }
        copies.sort_unstable_by_key(|(peer, _)| Some(*peer) == self.me);
        let remote = copies.partition_point(|(peer, _)| Some(*peer) != self.me);
        if remote > 0 && !self.channel.try_send(&copies[..remote])? {
            return Ok(Published::Blocked(copies.iter().map(|(peer, _)| *peer).collect()));
        }
        for envelope in copies.drain(remote..).filter_map(|(_, bytes)| Envelope::read(bytes)) {
            self.local.deliver(None, receivers(&audience, self.me, &envelope), &envelope);
        }
        Ok(Published::Queued(sent, first))
    }

    /// Tells the others that this peer may publish, and which messages it confirms.
    pub(super) fn announce_publisher(&self) -> Result<()> {
        let value = if self.to_confirm.is_some_and(|count| count > 0) { CONFIRMS_ALL } else { CONFIRMS };
        self.channel.set_announcement(PUBLISHER, Some(value.into()))
    }

    /// These subscriptions have got a message from here; none if a peer has stalled. Returns whether this was the last one of [`SCRIPT`].
    pub(super) fn confirm(&mut self, subscribers: Option<Vec<Subscriber>>) -> Result<bool> {
        let has_arrived = subscribers.is_some();
        let subscribers = subscribers.into_iter().flatten();
        self.confirmed.extend(subscribers.filter(|subscriber| self.routes.has(*subscriber)));
        let Some(count @ 1..) = &mut self.to_confirm else { return Ok(false) };
        *count = if has_arrived { *count - 1 } else { 0 };
        if *count > 0 {
            return Ok(false);
        }
        self.announce_publisher().map(|()| true)
    }

    /// The others know that this peer confirms only first messages.
    pub(super) const fn stop_confirming_all(&mut self) {
        self.to_confirm = None;
    }

    /// Announces a subscription, and returns its number.
    pub(super) fn subscribe(&mut self, interest: Interest, buffer: Arc<Buffer>) -> Result<u64> {
        let number = self.local.next;
        self.channel.set_announcement(&number.to_string(), Some(interest.write()))?;
        self.local.add(interest, buffer);
        Ok(number)
    }

    /// The number of the next subscription.
    pub(super) const fn next_number(&self) -> u64 {
        self.local.next
    }

    /// Every peer that is up has confirmed the subscriptions below this number.
    pub(super) fn note_told(&mut self, below: u64) {
        self.told = self.told.max(below);
    }

    /// Ends a subscription. Its unread messages and gaps go to its group.
    pub(super) fn unsubscribe(&mut self, number: u64) -> Result<()> {
        self.channel.set_announcement(&number.to_string(), None)?;
        self.catch_up()?;
        if let Some((Interest { filter, group }, buffer)) =
            self.local.remove(number).filter(|(interest, _)| !interest.group.is_empty())
        {
            if buffer.has_gap() {
                self.report_loss(&group);
            }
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
        self.local.close();
    }
}

/// The subscriptions of this peer that get a message: the one that it names, or else all outside groups that match.
fn receivers(audience: &Audience<'_>, me: Option<PeerId>, message: &Envelope) -> impl Iterator<Item = u64> {
    let member = message.member.as_ref().map(|(number, _)| *number);
    let plain = audience.plain().filter(move |(peer, _)| member.is_none() && Some(*peer) == me);
    plain.flat_map(|(_, numbers)| numbers).copied().chain(member)
}
