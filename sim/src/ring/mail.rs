//! Programs that send each other messages and make announcements.

use std::sync::LazyLock;

use bytes::Bytes;
use ponos::model::ring::PeerId;
use ponos::model::ring::mail::{BACKLOG, Delivery};
use ponos::model::ring::message::{Body, Message};
use ponos::model::ring::peer::{Input, Notice, Peer, Presence};

use super::world::World;

/// The length of a message is its number, or that and this many bytes: so large ones cost no memory.
const LARGE: usize = BACKLOG / 2;
static ZEROS: LazyLock<Bytes> = LazyLock::new(|| vec![0; 2 * LARGE].into());

/// Cuts large payloads down to their numbers. Their size matters only to the sender's backlog, and encoding
/// them would copy gigabytes in each run.
pub(super) fn without_padding(mut message: Message) -> Message {
    let content = match &mut message.body {
        Body::Relay(_, carried) => &mut carried.body,
        body => body,
    };
    if let Body::Mail(packet) = content {
        packet.payloads.iter_mut().for_each(|payload| payload.truncate(payload.len() % LARGE));
    }
    message
}

/// The messages from one peer to another.
#[derive(Clone, Debug, Default)]
pub struct Correspondence {
    /// How many were sent.
    pub sent: u64,
    /// All that the receiver was told.
    pub heard: Vec<Heard>,
    /// Whether the receiver runs at the end.
    pub is_receiver_left: bool,
    /// Whether the sender does, and has never given the receiver up.
    pub is_sender_left: bool,
    is_given_up: bool,
}

/// News of a sender.
#[derive(Clone, Copy, Debug)]
pub enum Heard {
    /// The message with this number.
    Message(u64),
    /// A gap, perhaps with its size.
    Gap(Option<u64>),
    /// It is silent.
    Down,
}

impl World {
    pub(super) fn send_or_announce(&mut self) {
        let [seat, other] = [(); 2].map(|()| self.chance.below(self.seats.len() as u64) as usize);
        let Some(peer) = self.seats[seat].peer.as_ref().filter(|_| self.takes_calls(seat)) else { return };
        let (pair, is_known) = ((peer.id(), self.seats[other].life), peer.knows(self.seats[other].life));
        // The receiver has to know of the sender, or nothing can tell it of its death.
        let is_mutual = is_known && self.seats[other].peer.as_ref().is_some_and(|other| other.knows(pair.0));
        if self.chance.percent(10) {
            let value = self.chance.percent(70).then(|| self.now.to_string().into());
            let name = self.chance.below(4).to_string().into();
            self.step(seat, Input::Announce((name, value)));
        } else if is_mutual {
            let mail = self.history.mail.entry(pair).or_default();
            let length = mail.sent as usize + if self.chance.percent(20) { LARGE } else { 0 };
            mail.sent += 1;
            self.step(seat, Input::Mail(pair.1, "channel".into(), ZEROS.slice(..length)));
        }
    }

    pub(super) fn notice(&mut self, me: PeerId, from: PeerId, notice: Notice) {
        let heard = &mut self.history.mail.entry((from, me)).or_default().heard;
        match notice {
            Notice::Mail(_, Delivery { lost, payloads }) => {
                heard.extend((lost != Some(0)).then_some(Heard::Gap(lost)));
                heard.extend(payloads.iter().map(|payload| Heard::Message((payload.len() % LARGE) as u64)));
                self.reach(if lost == Some(0) { "mail" } else { "gaps" });
            }
            Notice::Down => heard.push(Heard::Down),
            Notice::Left => self.history.mail.entry((me, from)).or_default().is_given_up = true,
            Notice::Up | Notice::Announced(_) => {}
        }
    }

    /// A peer starts from its disk. Its new process has neither the outboxes nor the positions of the last one.
    pub(super) fn restart_mail(&mut self, peer: PeerId) {
        for ((from, to), mail) in &mut self.history.mail {
            mail.is_given_up |= *from == peer;
            mail.heard.extend((*to == peer).then_some(Heard::Gap(None)));
        }
    }

    /// At the end all peers are up for each other, and have each other's announcements.
    pub(super) fn close_mail(&mut self) {
        let peers: Vec<&Peer> = self.seats.iter().flat_map(|seat| &seat.peer).collect();
        let runs = |id| peers.iter().any(|peer| peer.id() == id);
        for ((from, to), mail) in &mut self.history.mail {
            (mail.is_sender_left, mail.is_receiver_left) = (runs(*from) && !mail.is_given_up, runs(*to));
        }
        for (peer, other) in peers.iter().flat_map(|peer| peers.iter().map(move |other| (peer, other))) {
            let wanted = (other.id(), Presence::Up, other.bulletin().entries());
            let found = peer.roster().find(|(id, ..)| *id == other.id());
            if found.map(|(id, presence, replica)| (id, presence, replica.entries())) != Some(wanted) {
                let (id, other) = (peer.id(), other.id());
                self.history
                    .wrong
                    .push(format!("peer {id} lacks the announcements of {other}: it has {found:?}"));
            }
        }
    }
}
