//! The channels of a peer: it sorts the notices of the model into their inboxes.

use std::sync::Arc;

use bytes::Bytes;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_ring_model::bulletin::{Entry, weight};
use ponos_ring_model::peer::{Input, Notice, Peer, Presence};

use super::super::inbox::{ChannelEvent, PeerId, Signal};
use super::Process;

/// How many channels a peer may have.
const CHANNELS: usize = 1_024;

/// How many bytes the announcements of a peer may have together: a new peer gets them in one message.
const ANNOUNCED: usize = 16 << 20;

/// A peer that messages can be sent to.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ChannelPeer {
    /// Its id.
    pub id: PeerId,
    /// Where it listens; empty for a client.
    pub address: String,
    /// Whether it is up.
    pub live: bool,
    /// Whether it is a member of the ring. Clients are not, and peers that are joining.
    pub member: bool,
    /// Whether it is this peer.
    pub here: bool,
}

impl Process {
    pub(in super::super) fn open_channel(&mut self, channel: &Bytes) -> Result<Arc<Signal>> {
        if self.inboxes.len() >= CHANNELS && !self.inboxes.contains_key(channel) {
            let message = format!(
                "this peer has {CHANNELS} channels, which is the limit: use one for each application"
            );
            return Err(Error::new(ErrorKind::Limited, message));
        }
        Ok(self.inboxes.entry(channel.clone()).or_default().signal.clone())
    }

    pub(in super::super) const fn model(&self) -> &Peer {
        &self.peer
    }

    pub(in super::super) fn channel_peers(&self) -> Vec<ChannelPeer> {
        let describe = |(id, presence, _)| ChannelPeer {
            id: PeerId(id),
            address: self.wire.address_of(id).unwrap_or_default(),
            live: presence == Presence::Up,
            member: self.peer.view().is_some_and(|view| view.has(id)),
            here: id == self.peer.id(),
        };
        self.peer.roster().map(describe).collect()
    }

    /// Sends all messages, or none if one of the peers has no room. Peers that are gone are passed over.
    pub(in super::super) fn mail(&mut self, channel: &Bytes, messages: &[(PeerId, Bytes)]) -> Result<bool> {
        self.check_open()?;
        let has_capacity = messages.iter().all(|(to, _)| self.peer.has_capacity(to.0, channel));
        if has_capacity {
            let now = self.now();
            for (to, payload) in messages {
                self.step_at(now, Input::Mail(to.0, channel.clone(), payload.clone()));
            }
        }
        Ok(has_capacity)
    }

    /// Asks a peer to acknowledge its messages at once, and returns the number of the next one.
    pub(in super::super) fn ask_for_ack(&mut self, peer: PeerId, channel: &Bytes) -> u64 {
        self.step(Input::AskForAck(peer.0, channel.clone()));
        self.peer.sent(peer.0, channel)
    }

    /// Makes or withdraws an announcement.
    pub(in super::super) fn set_announcement(
        &mut self,
        channel: &[u8],
        name: &str,
        value: Option<Bytes>,
    ) -> Result<()> {
        let name = Bytes::from([channel, b"\0", name.as_bytes()].concat());
        if value.as_ref().is_some_and(|value| self.peer.bulletin().bytes() + weight(&name, value) > ANNOUNCED)
        {
            let message = format!(
                "the announcements of this peer have reached their limit of {ANNOUNCED} bytes: withdraw some"
            );
            return Err(Error::new(ErrorKind::Limited, message));
        }
        self.step(Input::Announce((name, value)));
        Ok(())
    }

    pub(in super::super) fn take_events(&mut self, channel: &Bytes) -> Vec<ChannelEvent> {
        self.inboxes
            .get_mut(channel)
            .map(|inbox| inbox.take(|| current(&self.peer, channel)))
            .unwrap_or_default()
    }

    pub(super) fn notice(&mut self, peer: PeerId, notice: Notice) {
        let event = match notice {
            Notice::Mail(channel, delivery) => {
                return self.inboxes.entry(channel).or_default().add_mail(peer, delivery);
            }
            Notice::Announced(entry) => {
                let (channel, event) = announced(peer, entry);
                return self.inboxes.get_mut(&channel).map_or((), |inbox| inbox.add_update(event));
            }
            Notice::Up => ChannelEvent::Up { peer },
            Notice::Down => ChannelEvent::Down { peer },
            Notice::Left => ChannelEvent::Left { peer },
        };
        self.inboxes.values_mut().for_each(|inbox| inbox.add_update(event.clone()));
    }
}

/// The channel of an announcement, and its event.
fn announced(peer: PeerId, (mut path, value): Entry) -> (Bytes, ChannelEvent) {
    let channel = path.split_to(path.iter().position(|byte| *byte == 0).unwrap_or(0));
    let name = String::from_utf8_lossy(path.get(1..).unwrap_or_default()).into_owned();
    match value {
        Some(value) => (channel, ChannelEvent::Announced { peer, name, value }),
        None => (channel, ChannelEvent::Withdrawn { peer, name }),
    }
}

/// The peers and the announcements of a channel, as events.
pub(in super::super) fn current(model: &Peer, channel: &[u8]) -> Vec<ChannelEvent> {
    let (mut events, bound) = (Vec::new(), |last| Bytes::from([channel, &[last]].concat()));
    for (id, presence, bulletin) in model.roster() {
        let (peer, entries) = (PeerId(id), bulletin.entries().range(bound(0)..bound(1)));
        events.extend(entries.map(|(path, value)| announced(peer, (path.clone(), Some(value.clone()))).1));
        match presence {
            Presence::Up => events.push(ChannelEvent::Up { peer }),
            Presence::Down => events.push(ChannelEvent::Down { peer }),
            Presence::New | Presence::Left => {}
        }
    }
    events
}
