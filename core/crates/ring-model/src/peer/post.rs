//! The [mail](super::super::mail) of a peer: an outbox and a position for each other peer and channel.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::super::PeerId;
use super::super::mail::{Ack, Outbox, Packet, Position, Progress};
use super::super::message::Body;
use super::roster::Notice;
use super::{Output, Peer};

/// For how many milliseconds the position of a peer that is gone is kept. It may only be paused, and send its last messages again.
const POSITION: u64 = 3_600_000;

#[derive(Clone, Debug, Default)]
pub(super) struct Post {
    outboxes: BTreeMap<PeerId, BTreeMap<Bytes, Outbox>>,
    positions: BTreeMap<(PeerId, Bytes), Position>,
}

impl Post {
    pub(super) fn is_unused(&self) -> bool {
        self.outboxes.is_empty() && self.positions.is_empty()
    }
}

impl Peer {
    /// Whether a message can be sent to a peer without waiting.
    #[must_use]
    pub fn has_capacity(&self, to: PeerId, channel: &[u8]) -> bool {
        self.outbox(to, channel).is_none_or(|outbox| outbox.has_capacity(self.now.here))
    }

    fn outbox(&self, to: PeerId, channel: &[u8]) -> Option<&Outbox> {
        self.post.outboxes.get(&to)?.get(channel)
    }

    /// How many messages were sent to a peer.
    #[must_use]
    pub fn sent(&self, to: PeerId, channel: &[u8]) -> u64 {
        self.outbox(to, channel).map_or(0, Outbox::end)
    }

    /// How far the first `count` of them are.
    #[must_use]
    pub fn delivery(&self, to: PeerId, channel: &[u8], count: u64) -> Progress {
        match self.outbox(to, channel).map(|outbox| outbox.progress(count, self.now.here)) {
            Some(Progress::UnderWay) if !self.hears(to) => Progress::Stalled,
            Some(progress) => progress,
            None if count == 0 => Progress::Arrived,
            None => Progress::Stalled,
        }
    }

    pub(super) fn ask_for_ack(&mut self, to: PeerId, channel: &[u8]) {
        if let Some(outbox) = self.outbox(to, channel).filter(|outbox| !outbox.is_empty() && self.hears(to)) {
            self.send_packet(to, outbox.question());
        }
    }

    /// A peer has started again from its disk. Its new process must not get messages that the last one may have got.
    pub(super) fn forget_mail_to(&mut self, peer: PeerId) {
        self.post.outboxes.remove(&peer);
    }

    /// Whether all peers that it reaches have its messages.
    #[must_use]
    pub fn is_mail_delivered(&self) -> bool {
        let mut peers = self.post.outboxes.iter();
        peers.all(|(to, outboxes)| !self.is_in_touch(*to) || outboxes.values().all(Outbox::is_empty))
    }

    pub(super) fn mail(&mut self, to: PeerId, channel: Bytes, payload: Bytes) {
        if !self.knows(to) {
            return;
        }
        let open = |channel: &Bytes| Outbox::new(channel.clone(), self.clock.next(self.now.time).number());
        let outbox = self.post.outboxes.entry(to).or_default().entry(channel).or_insert_with_key(open);
        let packet = outbox.push(payload, self.now.here);
        if self.hears(to) {
            self.send_packet(to, packet);
        }
    }

    fn send_packet(&mut self, to: PeerId, packet: Packet) {
        self.send(to, Body::Mail(Packet { start: self.known_start_of(to), ..packet }));
    }

    pub(super) fn take_mail(&mut self, from: PeerId, packet: Packet) {
        // Nothing would tell the program if a stranger died. Its heartbeat is on the way, and then it sends the packet again.
        if !self.roster.has(from) {
            return;
        }
        if packet.start.is_some_and(|token| Some(token) != self.start_token()) {
            return;
        }
        let is_question = packet.payloads.is_empty();
        let position = self.post.positions.entry((from, packet.channel.clone())).or_default();
        let Some((ack, delivery)) = position.take(packet, self.now.here) else { return };
        if delivery.lost != Some(0) || !delivery.payloads.is_empty() {
            self.out.push(Output::Notice(from, Notice::Mail(ack.channel.clone(), delivery)));
        }
        if from == self.me.id {
            return self.take_ack(from, &ack);
        }
        let answer = self.message(Body::Delivered(ack));
        self.out.push(if is_question { Output::Send(from, answer) } else { Output::SendSoon(from, answer) });
    }

    pub(super) fn take_ack(&mut self, from: PeerId, ack: &Ack) {
        let outbox = self.post.outboxes.get_mut(&from).and_then(|outboxes| outboxes.get_mut(&ack.channel));
        let again = outbox.map(|outbox| outbox.ack(ack, self.now.here)).unwrap_or_default();
        again.into_iter().for_each(|packet| self.send_packet(from, packet));
        self.out.push(Output::Progress);
    }

    /// Asks for late acknowledgements, and forgets peers that are gone.
    pub(super) fn review_mail(&mut self) {
        let (mut post, now) = (std::mem::take(&mut self.post), self.now.here);
        post.outboxes.retain(|to, _| self.knows(*to));
        post.positions.retain(|(from, _), position| now < position.heard + POSITION || self.knows(*from));
        for (to, outboxes) in &mut post.outboxes {
            for probe in outboxes.values_mut().filter_map(|outbox| outbox.probe(now)) {
                self.send_packet(*to, probe);
            }
        }
        self.post = post;
    }
}
