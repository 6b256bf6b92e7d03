//! Channels: messages to single peers, and announcements that all peers know.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result, quoted};
use ponos_model::limits::check_wrapped;
use ponos_model::name;
use ponos_ring_model::mail::Progress;
use tokio::sync::Notify;

use super::Ring;
use super::inbox::{ChannelEvent, PeerId, Signal};
use super::process::{ChannelPeer, Handle, Process, current};

/// The largest value of an announcement, in bytes.
const ANNOUNCEMENT: usize = 64 << 10;

/// The messages and announcements of one application on a ring. Nothing of them is stored.
///
/// A peer has one inbox for a channel, which all its handles share. A channel does not keep its peer running: keep the [`Ring`].
///
/// ```
/// # use ponos_ring as ponos;
/// # #[tokio::main]
/// # async fn main() -> ponos::Result<()> {
/// use ponos::ring::{ChannelEvent, Ring};
///
/// let ring = Ring::join("ring://127.0.0.1:0").await?;
/// let chat = ring.channel("chat")?;
/// chat.announce("ann", "online").await?;
/// let peer = chat.announcements().await?[0].peer;
/// chat.send(peer, "hello ann").await?;
/// assert!(chat.receive().await?.contains(&ChannelEvent::Message { peer, payload: "hello ann".into() }));
/// # Ok(())
/// # }
/// ```
#[derive(Clone)]
pub struct Channel {
    name: Bytes,
    peer: Handle,
    signal: Arc<Signal>,
    progress: Arc<Notify>,
    timeout: Duration,
    max_value: usize,
}

/// A small value that a peer has announced.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Announcement {
    /// The peer.
    pub peer: PeerId,
    /// Its name, among the announcements of that peer.
    pub name: String,
    /// The value.
    pub value: Bytes,
}

impl Ring {
    /// Opens the channel of this name. Messages that came before wait in its inbox.
    ///
    /// *Errors*: `Invalid` for a bad name (empty, over 200 bytes, with control characters or braces); `Limited` for more than 1,024 channels;
    /// `Closed`. *Cost*: none.
    pub fn channel(&self, name: &str) -> Result<Channel> {
        let (url, peer) = (&self.shared.url, self.shared.peer.clone());
        let open = |process: &mut Process| {
            name::check(name)?;
            let name = Bytes::copy_from_slice(name.as_bytes());
            let (signal, progress) = (process.open_channel(&name)?, process.progress.clone());
            Ok(Channel { name, peer, signal, progress, timeout: url.timeout, max_value: url.max_value })
        };
        self.peer(open).flatten().map_err(|error| error.at("ring.channel", name))
    }
}

impl Channel {
    /// The name of the channel.
    #[must_use]
    pub fn name(&self) -> &str {
        str::from_utf8(&self.name).unwrap_or_default()
    }

    /// The `max_value` of the ring. A message may have 8 KiB more, for a header.
    #[must_use]
    pub const fn max_value(&self) -> usize {
        self.max_value
    }

    fn with<T>(&self, operation: &'static str, act: impl FnOnce(&mut Process) -> Result<T>) -> Result<T> {
        self.peer
            .with(act)
            .unwrap_or_else(|| Err(self.peer.closed()))
            .map_err(|error| error.at(operation, self.name()))
    }

    /// Tries something whenever other peers have got further, for the `timeout` of the ring.
    async fn until(
        &self,
        operation: &'static str,
        mut is_done: impl FnMut(&mut Process) -> Result<bool>,
    ) -> Result<()> {
        let mut late = None;
        loop {
            let progress = self.progress.notified();
            if self.with(operation, &mut is_done)? {
                return Ok(());
            }
            if time::now() >= *late.get_or_insert_with(|| time::now() + self.timeout) {
                let message = format!(
                    "another peer has not caught up within {:?}; see the status of the ring",
                    self.timeout
                );
                return Err(Error::timeout(message).at(operation, self.name()));
            }
            progress.await;
        }
    }

    /// Returns the peers that messages can be sent to, this one included. Members know clients, but a client knows no other one.
    ///
    /// *Errors*: `Closed`. *Cost*: none.
    pub fn peers(&self) -> Result<Vec<ChannelPeer>> {
        self.with("channel.peers", |process| Ok(process.channel_peers()))
    }

    /// Returns the peer with this id as text, or the newest one at this address.
    ///
    /// *Errors*: `NotFound` if there is none; `Closed`. *Cost*: none.
    pub fn find(&self, id_or_address: &str) -> Result<PeerId> {
        let wanted = id_or_address.trim();
        self.with("channel.find", |process| {
            let by_id =
                u64::from_str_radix(wanted, 16).ok().filter(|id| process.model().knows(*id)).map(PeerId);
            let is_there = |peer: &ChannelPeer| !wanted.is_empty() && peer.address == wanted;
            by_id
                .or_else(|| Some(process.channel_peers().into_iter().rfind(is_there)?.id))
                .ok_or_else(|| unknown(wanted))
        })
    }

    /// Sends a message to a peer. It returns when the message is queued, and waits only while 2 MiB are on their way to that peer.
    ///
    /// *Errors*: `NotFound` if the peer has left; `Invalid` above `max_value`; `Timeout`; `Closed`. *Consistency*: messages from one peer to
    /// another arrive in order and at most once, also across a lost connection, and [`Ring::leave`] waits for them. For a silent peer the newest
    /// 16 MiB are kept; it gets a gap for the rest. *Cost*: no round trip; messages share frames.
    pub async fn send(&self, peer: PeerId, payload: impl Into<Bytes>) -> Result<()> {
        let message = [(peer, payload.into())];
        let send = |process: &mut Process| {
            process.check_open()?;
            if process.model().knows(peer.0) {
                self.mail(process, &message)
            } else {
                Err(unknown(&peer.to_string()))
            }
        };
        self.until("channel.send", send).await
    }

    /// Sends several messages without waiting, and returns whether it did: all of them, or none if a peer has no [room](Channel::room). Peers
    /// that have left are passed over.
    ///
    /// *Errors*: `Invalid` above `max_value`; `Closed`. *Consistency*, *cost*: as [`Channel::send`].
    pub fn try_send(&self, messages: &[(PeerId, Bytes)]) -> Result<bool> {
        self.with("channel.send", |process| self.mail(process, messages))
    }

    fn mail(&self, process: &mut Process, messages: &[(PeerId, Bytes)]) -> Result<bool> {
        messages
            .iter()
            .try_for_each(|(_, payload)| check_wrapped("the message", payload.len(), self.max_value))?;
        process.mail(&self.name, messages)
    }

    /// Waits until messages can be sent to these peers. A peer that has acknowledged nothing for half a second holds nobody up.
    ///
    /// *Errors*: `Timeout`; `Closed`.
    pub async fn room(&self, peers: &[PeerId]) -> Result<()> {
        self.until("channel.send", |process| {
            Ok(peers.iter().all(|peer| process.model().has_capacity(peer.0, &self.name)))
        })
        .await
    }

    /// Waits until these peers have the messages that were sent to them so far. A peer that has acknowledged nothing for half a second holds
    /// nobody up. Returns whether all have them.
    ///
    /// *Errors*: `Timeout`; `Closed`. *Cost*: a round trip.
    #[boxed]
    pub async fn flush(&self, peers: &[PeerId]) -> Result<bool> {
        const NAME: &str = "channel.flush";
        let marks: Vec<_> = self.with(NAME, |process| {
            Ok(peers.iter().map(|peer| (peer.0, process.ask_for_ack(*peer, &self.name))).collect())
        })?;
        let mut is_complete = true;
        let has_ended = |process: &mut Process| {
            let states = marks.iter().map(|(peer, mark)| process.model().delivery(*peer, &self.name, *mark));
            is_complete = states.clone().all(|state| state == Progress::Arrived);
            Ok(states.clone().all(|state| state != Progress::UnderWay))
        };
        self.until(NAME, has_ended).await.map(|()| is_complete)
    }

    /// Announces a small value under a name, or changes it. It lasts until it is withdrawn, or this peer has left or was given up.
    ///
    /// *Errors*: `Invalid` for a bad name, or a value over 64 KiB; `Limited` if this peer has announced 16 MiB; `Timeout`: it is announced, and
    /// some peer does not know yet; `Closed`. *Consistency*: when this returns, every peer that is not down has the event in its inbox. *Cost*:
    /// a round trip to all peers, which concurrent calls share.
    pub async fn announce(&self, name: &str, value: impl Into<Bytes>) -> Result<()> {
        self.set_announcement(name, Some(value.into()))?;
        self.announced().await
    }

    /// Ends an announcement of this peer, if there is one.
    ///
    /// *Errors*, *consistency*, *cost*: as [`Channel::announce`].
    pub async fn withdraw(&self, name: &str) -> Result<()> {
        self.set_announcement(name, None)?;
        self.announced().await
    }

    /// Announces a value, or withdraws it, without waiting for the others.
    ///
    /// *Errors*: as [`Channel::announce`], but no `Timeout`.
    pub fn set_announcement(&self, name: &str, value: Option<Bytes>) -> Result<()> {
        self.with("channel.announce", |process| {
            name::check(name)?;
            if let Some(size) = value.as_ref().map(Bytes::len).filter(|size| *size > ANNOUNCEMENT) {
                return Err(Error::invalid(format!("the announcement has {size} bytes; the limit is {ANNOUNCEMENT}: keep large values in a store")));
            }
            process.set_announcement(&self.name, name, value)
        })
    }

    /// Waits until every peer that is not down knows the announcements that this peer has made so far.
    ///
    /// *Errors*: `Timeout`; `Closed`.
    #[boxed]
    pub async fn announced(&self) -> Result<()> {
        let mut version = u64::MAX;
        let is_known = |process: &mut Process| {
            // A peer that joins anew counts from 0 again.
            version = version.min(process.model().bulletin().version());
            Ok(process.model().is_announced(version))
        };
        self.until("channel.announce", is_known).await.map_err(|error| error.with_maybe_applied(true))
    }

    /// Returns the announcements of all peers. Those of a dead member stay until the ring has given it up: [`Channel::peers`] says who is live.
    ///
    /// *Errors*: `Timeout`; `Closed`. *Consistency*: it has all that had returned on members that are not down. *Cost*: none, except that it
    /// waits for the announcements of a member that is new to this peer.
    #[boxed]
    pub async fn announcements(&self) -> Result<Vec<Announcement>> {
        const NAME: &str = "channel.announcements";
        self.until(NAME, |process| Ok(process.model().is_informed())).await?;
        let announcement = |event| match event {
            ChannelEvent::Announced { peer, name, value } => Some(Announcement { peer, name, value }),
            _ => None,
        };
        Ok(self
            .with(NAME, |process| Ok(current(process.model(), &self.name)))?
            .into_iter()
            .filter_map(announcement)
            .collect())
    }

    /// Returns the events that wait, at least one. The first ones name the peers and announcements that there are. Cancelling it loses nothing.
    ///
    /// *Errors*: `Closed`. *Consistency*: 64 MiB of messages may wait; later ones are counted in a gap. *Cost*: none.
    pub async fn receive(&self) -> Result<Vec<ChannelEvent>> {
        loop {
            self.ready().await;
            let events = self.try_receive()?;
            if !events.is_empty() {
                return Ok(events);
            }
        }
    }

    /// Waits until [`Channel::try_receive`] may have events, or the peer has ended.
    pub async fn ready(&self) {
        let raised = self.signal.raised.notified();
        if !self.signal.is_raised() {
            raised.await;
        }
    }

    /// As [`Channel::receive`], but it does not wait.
    pub fn try_receive(&self) -> Result<Vec<ChannelEvent>> {
        if !self.signal.is_raised() {
            return Ok(Vec::new());
        }
        self.with("channel.receive", |process| Ok(process.take_events(&self.name)))
    }
}

fn unknown(peer: &str) -> Error {
    Error::not_found(format!(
        "there is no peer {}: give the id or the address of one of the channel's peers",
        quoted(peer)
    ))
}

impl std::fmt::Debug for Channel {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Channel({:?})", self.name())
    }
}
