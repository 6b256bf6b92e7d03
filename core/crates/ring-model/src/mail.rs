//! Messages from one peer to another on a channel: numbered, acknowledged, and sent again after a loss (go-back-N).
//!
//! Guarantees: messages arrive at most once and in order. If the sender drops some, because the receiver was silent for too long, the
//! receiver learns how many.

use std::collections::VecDeque;

use bytes::Bytes;
use smallvec::SmallVec;

use super::AGAIN;

/// How many bytes may be unacknowledged before senders wait.
const WINDOW: usize = 2 << 20;

/// After how many milliseconds without an acknowledgement a receiver counts as stalled.
const STALLED: u64 = 500;

/// How many bytes are kept for a receiver that has stalled. Beyond that the oldest messages are dropped.
pub const BACKLOG: usize = 16 << 20;

/// About how many bytes a packet has at most.
const PACKET: usize = 64 << 10;

/// Consecutive messages. An empty packet asks the receiver how far it is.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Packet {
    /// The name of the channel.
    pub channel: Bytes,
    /// Names the [`Outbox`]; a later one has a higher epoch, and counts from 0 again.
    pub epoch: u64,
    /// The [token](crate::disk::lineage) of the receiver's start, if that has a disk. A later start must not get the messages again.
    pub start: Option<u64>,
    /// The number of the oldest message that the sender still has.
    pub floor: u64,
    /// The number of the first message.
    pub first: u64,
    /// The messages.
    pub payloads: Payloads,
    /// The sum of their [weights](weight).
    pub bytes: usize,
}

/// Some messages. A single one needs no allocation.
pub type Payloads = SmallVec<[Bytes; 1]>;

/// About how much memory a message takes.
#[must_use]
pub const fn weight(payload: &Bytes) -> usize {
    64 + payload.len()
}

impl Packet {
    /// Takes over the messages of the next packet, if they follow and there is capacity.
    pub fn absorb(&mut self, next: &mut Self) -> bool {
        let follows = self.epoch == next.epoch && self.first + self.payloads.len() as u64 == next.first;
        // An empty packet is answered at once, and any other a moment later.
        let follows = follows && !next.payloads.is_empty() && !self.payloads.is_empty();
        let absorbs = follows && self.bytes < PACKET && self.channel == next.channel;
        if absorbs {
            self.payloads.append(&mut next.payloads);
            self.bytes += next.bytes;
        }
        absorbs
    }
}

/// The answer to a packet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ack {
    /// The name of the channel.
    pub channel: Bytes,
    /// That of the packet.
    pub epoch: u64,
    /// The number of the message that the receiver needs next.
    pub next: u64,
    /// The `first` of the packet. If it is above `next`, messages before it were lost.
    pub seen: u64,
}

/// How far some messages are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// Their receiver has acknowledged them.
    Arrived,
    /// It is about to.
    UnderWay,
    /// It has stalled, or is gone.
    Stalled,
}

/// The messages for one peer and channel that are not acknowledged yet.
#[derive(Clone, Debug, Default)]
pub struct Outbox {
    channel: Bytes,
    epoch: u64,
    floor: u64,
    unacked: VecDeque<Bytes>,
    bytes: usize,
    /// When the receiver last got further, or had everything.
    progressed: u64,
    probed: u64,
    /// Up to which number messages were sent again, and when that may be done next.
    resent: (u64, u64),
}

impl Outbox {
    /// An empty one.
    #[must_use]
    pub fn new(channel: Bytes, epoch: u64) -> Self {
        Self { channel, epoch, ..Self::default() }
    }

    /// Whether the receiver has everything.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.unacked.is_empty()
    }

    /// Whether a sender need not wait. Nobody waits for a receiver that has stalled.
    #[must_use]
    pub const fn has_capacity(&self, now: u64) -> bool {
        self.bytes < WINDOW || now >= self.progressed + STALLED
    }

    /// How far the messages before this number are.
    #[must_use]
    pub const fn progress(&self, end: u64, now: u64) -> Progress {
        if self.floor >= end {
            Progress::Arrived
        } else if now >= self.progressed + STALLED {
            Progress::Stalled
        } else {
            Progress::UnderWay
        }
    }

    /// The number of the next message.
    #[must_use]
    pub fn end(&self) -> u64 {
        self.floor + self.unacked.len() as u64
    }

    fn packet(&self, first: u64, payloads: Payloads) -> Packet {
        let bytes = payloads.iter().map(weight).sum();
        Packet {
            channel: self.channel.clone(),
            epoch: self.epoch,
            start: None,
            floor: self.floor,
            first,
            payloads,
            bytes,
        }
    }

    fn drop_first(&mut self) {
        self.bytes -= self.unacked.pop_front().as_ref().map_or(0, weight);
        self.floor += 1;
    }

    /// Adds a message, and returns its packet.
    pub fn push(&mut self, payload: Bytes, now: u64) -> Packet {
        if self.is_empty() {
            self.progressed = now;
        }
        while self.bytes > BACKLOG {
            self.drop_first();
        }
        self.bytes += weight(&payload);
        self.unacked.push_back(payload.clone());
        self.packet(self.end() - 1, [payload].into())
    }

    /// A probe, if an acknowledgement is late. The messages themselves would clog a line that is only slow.
    pub fn probe(&mut self, now: u64) -> Option<Packet> {
        (!self.is_empty() && now >= self.progressed.max(self.probed) + AGAIN).then(|| {
            self.probed = now;
            self.question()
        })
    }

    /// The packet that asks the receiver how far it is.
    #[must_use]
    pub fn question(&self) -> Packet {
        self.packet(self.end(), Payloads::new())
    }

    /// Takes in an acknowledgement, and returns the packets to send again.
    pub fn ack(&mut self, ack: &Ack, now: u64) -> Vec<Packet> {
        let mut packets = Vec::<Packet>::new();
        if ack.epoch != self.epoch {
            return packets;
        }
        while self.floor < ack.next && !self.is_empty() {
            self.drop_first();
            self.progressed = now;
        }
        if ack.seen > ack.next && ack.seen >= self.resent.0 && now >= self.resent.1 {
            self.resent = (self.end(), now + AGAIN);
            for (number, payload) in (self.floor..).zip(&self.unacked) {
                let mut packet = self.packet(number, [payload.clone()].into());
                if !packets.last_mut().is_some_and(|last| last.absorb(&mut packet)) {
                    packets.push(packet);
                }
            }
        }
        packets
    }
}

/// How far a receiver is with the messages of one peer and channel.
#[derive(Clone, Copy, Debug, Default)]
pub struct Position {
    epoch: u64,
    next: u64,
    /// When the last packet came.
    pub heard: u64,
}

/// New messages for the program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Delivery {
    /// How many were lost before them; none if that is unknown.
    pub lost: Option<u64>,
    /// The messages.
    pub payloads: Payloads,
}

impl Position {
    /// Takes in a packet, unless it is of an earlier outbox.
    pub fn take(&mut self, packet: Packet, now: u64) -> Option<(Ack, Delivery)> {
        let Packet { channel, epoch, floor, first, mut payloads, .. } = packet;
        if epoch < self.epoch {
            return None;
        }
        let is_renumbered = epoch > self.epoch && self.epoch > 0;
        let expected = if is_renumbered { 0 } else { self.next };
        let (next, count) = (expected.max(floor), payloads.len() as u64);
        payloads.drain(..next.checked_sub(first).map_or(count, |known| known.min(count)) as usize);
        *self = Self { epoch, next: next + payloads.len() as u64, heard: now };
        let lost = (!is_renumbered).then_some(next - expected);
        Some((Ack { channel, epoch, next: self.next, seen: first }, Delivery { lost, payloads }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lost_last_message_is_sent_again_after_a_probe() {
        let (mut outbox, mut position) = (Outbox::new("c".into(), 1), Position::default());
        let lost = outbox.push("last".into(), 0);
        assert_eq!(outbox.probe(AGAIN - 1), None);
        let (ack, _) = position.take(outbox.probe(AGAIN).unwrap(), AGAIN).unwrap();
        assert_eq!(outbox.ack(&ack, AGAIN), std::slice::from_ref(&lost));
        assert_eq!(outbox.ack(&ack, AGAIN), [], "the same loss is repaired once");
        let lengths = [lost.clone(), lost].map(|copy| position.take(copy, AGAIN).unwrap().1.payloads.len());
        assert_eq!(lengths, [1, 0]);
    }

    #[test]
    fn a_stalled_receiver_holds_nobody_up_and_learns_how_much_it_has_lost() {
        let (mut outbox, large) = (Outbox::new("c".into(), 1), Bytes::from(vec![0; BACKLOG / 4]));
        let last = (0..10).fold(Packet::default(), |_, _| outbox.push(large.clone(), 0));
        assert_eq!([outbox.has_capacity(STALLED - 1), outbox.has_capacity(STALLED)], [false, true]);
        let (ack, delivery) = Position::default().take(last, STALLED).unwrap();
        assert_eq!((delivery.lost, outbox.ack(&ack, STALLED).len()), (Some(6), 4));
    }
}
