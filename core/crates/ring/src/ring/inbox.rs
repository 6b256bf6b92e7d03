//! The events of a channel that wait for the program.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use ponos_ring_model::mail::{Delivery, weight};
use tokio::sync::Notify;

/// How many bytes of messages may wait, and as many of other events.
const BYTES: usize = 64 << 20;

/// Names a peer or a client for as long as its process runs. A restarted peer has another id, also at the same address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PeerId(pub(super) u64);

impl fmt::Display for PeerId {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:016x}", self.0)
    }
}

/// An event of a [`Channel`](super::Channel).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChannelEvent {
    /// A message has come.
    Message {
        /// Its sender.
        peer: PeerId,
        /// The message.
        payload: Bytes,
    },
    /// Messages were lost at this place.
    Gap {
        /// Their sender.
        peer: PeerId,
        /// How many; nothing if that is unknown.
        count: Option<u64>,
    },
    /// A peer has made an announcement, or changed its value.
    Announced {
        /// The peer.
        peer: PeerId,
        /// The name of the announcement.
        name: String,
        /// Its value.
        value: Bytes,
    },
    /// An announcement has ended.
    Withdrawn {
        /// The peer that had made it.
        peer: PeerId,
        /// Its name.
        name: String,
    },
    /// A peer has come, or is back. It has the announcements of this one, and this one has all of its.
    Up {
        /// The peer.
        peer: PeerId,
    },
    /// A peer is silent. It misses announcements, and if it has died, its last messages may be lost.
    Down {
        /// The peer.
        peer: PeerId,
    },
    /// A peer has left or was given up. Unless it was down, all its messages have arrived.
    Left {
        /// The peer.
        peer: PeerId,
    },
    /// Events were lost, because too many waited or this peer has joined anew. Forget all peers and announcements: the current ones follow.
    Reset,
}

/// Tells readers that there are events, without the lock of the peer.
#[derive(Debug, Default)]
pub(super) struct Signal {
    is_empty: AtomicBool,
    pub(super) raised: Notify,
}

impl Signal {
    pub(super) fn is_raised(&self) -> bool {
        !self.is_empty.load(Ordering::Acquire)
    }

    fn raise(&self) {
        if self.is_empty.swap(false, Ordering::AcqRel) {
            self.raised.notify_waiters();
        }
    }
}

/// The events of one channel.
#[derive(Default)]
pub(super) struct Inbox {
    events: Vec<ChannelEvent>,
    message_bytes: usize,
    updates_bytes: usize,
    /// How many messages of each peer have found no room.
    dropped: BTreeMap<PeerId, Option<u64>>,
    /// Whether the reader knows the peers and announcements, so that changes are enough.
    is_current: bool,
    was_read: bool,
    pub(super) signal: Arc<Signal>,
}

impl Inbox {
    pub(super) fn add_mail(&mut self, peer: PeerId, Delivery { lost, payloads }: Delivery) {
        if self.message_bytes >= BYTES {
            let dropped = self.dropped.entry(peer).or_insert(Some(0));
            *dropped = dropped.zip(lost).map(|(before, lost)| before + lost + payloads.len() as u64);
            return;
        }
        self.events.extend((lost != Some(0)).then_some(ChannelEvent::Gap { peer, count: lost }));
        self.message_bytes += payloads.iter().map(weight).sum::<usize>();
        self.events.extend(payloads.into_iter().map(|payload| ChannelEvent::Message { peer, payload }));
        self.signal.raise();
    }

    /// Adds a change of the peers or of their announcements.
    pub(super) fn add_update(&mut self, event: ChannelEvent) {
        if !self.is_current {
            return;
        }
        self.updates_bytes +=
            128 + if let ChannelEvent::Announced { value, .. } = &event { value.len() } else { 0 };
        self.events.push(event);
        self.signal.raise();
        if self.updates_bytes >= BYTES {
            self.reset();
        }
    }

    /// Drops the changes. The reader gets the current state in their place.
    pub(super) fn reset(&mut self) {
        self.events.retain(|event| matches!(event, ChannelEvent::Message { .. } | ChannelEvent::Gap { .. }));
        self.is_current = false;
        self.signal.raise();
    }

    /// Takes all events. `current` gives the peers and announcements.
    pub(super) fn take(&mut self, current: impl FnOnce() -> Vec<ChannelEvent>) -> Vec<ChannelEvent> {
        let mut events = std::mem::take(&mut self.events);
        if !self.is_current {
            events.splice(..0, self.was_read.then_some(ChannelEvent::Reset).into_iter().chain(current()));
        }
        events.extend(
            std::mem::take(&mut self.dropped)
                .into_iter()
                .map(|(peer, count)| ChannelEvent::Gap { peer, count }),
        );
        (self.message_bytes, self.updates_bytes, self.is_current, self.was_read) = (0, 0, true, true);
        self.signal.is_empty.store(true, Ordering::Release);
        events
    }
}

impl Drop for Inbox {
    /// Readers then find that the peer has ended.
    fn drop(&mut self) {
        self.signal.raise();
    }
}

#[cfg(test)]
mod tests {
    use super::ChannelEvent::{Gap, Message, Reset, Up};
    use super::*;

    #[test]
    fn a_full_inbox_counts_lost_messages_and_replaces_changes_by_the_state() {
        let (mut inbox, peer, half) = (Inbox::default(), PeerId(1), Bytes::from(vec![0; BYTES / 2]));
        let current = || vec![Up { peer }];
        assert_eq!(inbox.take(current), current());
        for _ in 0..5 {
            inbox.add_mail(peer, Delivery { lost: Some(0), payloads: [half.clone()].into() });
            inbox.add_update(ChannelEvent::Announced { peer, name: "a".into(), value: half.clone() });
        }
        assert!(matches!(
            inbox.take(current)[..],
            [Reset, Up { .. }, Message { .. }, Message { .. }, Gap { count: Some(3), .. }]
        ));
        assert!(!inbox.signal.is_raised());
    }
}
