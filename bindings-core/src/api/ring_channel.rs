//! Channels: messages from one peer of a ring to another, and announcements that all peers know.

use ponos::Result;
use ponos::ring::ChannelEvent as Event;

use super::Ring;
use crate::args::Value;
use crate::plain::OnRing;

impl Ring {
    /// Opens the channel of this name, for messages between peers and for their announcements. All handles of a peer share one inbox.
    ///
    /// *Errors*: `Invalid` for a bad name (empty, over 200 bytes, with control characters or braces); `Limited` for more than 1,024 channels;
    /// `Closed`. *Cost*: none.
    pub async fn channel(self, name: String, _codec: String) -> Result<Channel> {
        Ok(Channel(OnRing(self.0.channel(&name)?, self.0)))
    }
}

/// A named line between the peers of a ring. A message goes to one peer, at most once and in order, and a loss is reported as a gap. An
/// announcement is a small value of one peer that all others know, until the peer withdraws it or leaves the ring.
#[doc(alias = "channel")]
pub struct Channel(pub OnRing<ponos::ring::Channel>);

/// A peer at the other end of a channel, or this one.
pub struct ChannelPeer {
    /// Its id, as events and announcements have it. A peer that is restarted has another one.
    pub id: String,
    /// Where it listens.
    pub address: String,
    /// Whether its heartbeats arrive.
    pub live: bool,
    /// Whether it is a member of the ring.
    pub member: bool,
    /// Whether it is this peer.
    pub here: bool,
}

/// A value that a peer has announced.
pub struct Announcement {
    /// The id of the peer.
    pub peer: String,
    /// The name of the announcement.
    pub name: String,
    /// The announced value.
    pub value: Value,
}

/// An event of a channel.
pub enum ChannelEvent {
    /// A message has arrived.
    Message {
        /// The id of the peer.
        peer: String,
        /// The payload of the message.
        payload: Value,
    },
    /// Messages of a peer were lost at this place.
    Gap {
        /// The id of the peer.
        peer: String,
        /// How many messages were lost; nothing if that is unknown.
        count: Option<usize>,
    },
    /// A peer has announced a value, or changed it.
    Announced {
        /// The id of the peer.
        peer: String,
        /// The name of the announcement.
        name: String,
        /// The announced value.
        value: Value,
    },
    /// An announcement has ended.
    Withdrawn {
        /// The id of the peer.
        peer: String,
        /// The name of the announcement.
        name: String,
    },
    /// A peer is live, for the first time or again.
    Up {
        /// The id of the peer.
        peer: String,
    },
    /// A peer has become silent. It may come back; if it has died, its last messages may be lost.
    Down {
        /// The id of the peer.
        peer: String,
    },
    /// A peer is gone for good, with its announcements.
    Left {
        /// The id of the peer.
        peer: String,
    },
    /// Events were lost. Forget all peers and announcements: the current ones follow.
    Reset,
}

impl From<Event> for ChannelEvent {
    fn from(event: Event) -> Self {
        match event {
            Event::Message { peer, payload } => Self::Message { peer: peer.to_string(), payload },
            Event::Gap { peer, count } => {
                Self::Gap { peer: peer.to_string(), count: count.map(|count| count as usize) }
            }
            Event::Announced { peer, name, value } => Self::Announced { peer: peer.to_string(), name, value },
            Event::Withdrawn { peer, name } => Self::Withdrawn { peer: peer.to_string(), name },
            Event::Up { peer } => Self::Up { peer: peer.to_string() },
            Event::Down { peer } => Self::Down { peer: peer.to_string() },
            Event::Left { peer } => Self::Left { peer: peer.to_string() },
            Event::Reset => Self::Reset,
        }
    }
}

impl Channel {
    /// Returns the peers of the ring, including this one.
    ///
    /// *Errors*: `Closed`. *Consistency*: as this peer knows the ring. *Cost*: none.
    pub async fn peers(self) -> Result<Vec<ChannelPeer>> {
        let shown = |ponos::ring::ChannelPeer { id, address, live, member, here, .. }| ChannelPeer {
            id: id.to_string(),
            address,
            live,
            member,
            here,
        };
        Ok(self.0.peers()?.into_iter().map(shown).collect())
    }

    /// Returns the announcements of all peers, including this one. Those of a dead member stay until the ring has given it up.
    ///
    /// *Errors*: `Timeout` if a new peer does not get them in time; `Closed`. *Consistency*: shows each `announce` and `withdraw` that
    /// returned while this peer was live. *Cost*: none, once this peer has heard from all live ones.
    pub async fn announcements(self) -> Result<Vec<Announcement>> {
        let shown = |ponos::ring::Announcement { peer, name, value, .. }| Announcement {
            peer: peer.to_string(),
            name,
            value,
        };
        Ok(self.0.announcements().await?.into_iter().map(shown).collect())
    }

    /// Waits for events, and returns all that have arrived. The first ones name the peers and announcements that there are. A call that is
    /// cancelled loses none.
    ///
    /// *Errors*: `Closed` when this peer has ended. *Consistency*: 64 MiB of messages may wait; later ones are counted in a gap. *Cost*: none.
    pub async fn receive(self) -> Result<Vec<ChannelEvent>> {
        Ok(self.0.receive().await?.into_iter().map(Into::into).collect())
    }

    /// Waits until there is something to take.
    #[doc(hidden)]
    pub async fn wait(self) -> Result<()> {
        self.0.ready().await;
        Ok(())
    }

    /// Returns the events that have arrived, without waiting.
    #[doc(hidden)]
    pub fn take(&self) -> Result<Vec<ChannelEvent>> {
        Ok(self.0.try_receive()?.into_iter().map(Into::into).collect())
    }
}

/// # Writes
impl Channel {
    /// Sends a message to the peer with this id or address.
    ///
    /// *Errors*: `NotFound` if there is no such peer; `Invalid` for a payload over "max_value"; `Timeout`; `Closed`. *Consistency*: at most once, and
    /// in order for each sender. The receiver gets a gap in place of lost messages. *Cost*: no round trip; it waits while 2 MiB are on their way.
    pub async fn send(self, peer: String, payload: Value) -> Result<()> {
        self.0.send(self.0.find(&peer)?, payload).await
    }

    /// Announces a small value of this peer under a name, in place of the one before.
    ///
    /// *Errors*: `Invalid` for a bad name, or a value over 64 KiB; `Limited` if this peer has announced 16 MiB; `Timeout`: it is announced,
    /// and some peer does not know yet; `Closed`. *Consistency*: when this returns, all live peers know it. Others learn
    /// it when they join or come back. *Cost*: a round trip to all peers.
    pub async fn announce(self, name: String, value: Value) -> Result<()> {
        self.0.announce(&name, value).await
    }

    /// Ends an announcement of this peer, if there is one.
    ///
    /// *Errors*: as `announce`. *Consistency*: as `announce`. *Cost*: as `announce`.
    pub async fn withdraw(self, name: String) -> Result<()> {
        self.0.withdraw(&name).await
    }
}
