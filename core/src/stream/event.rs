//! The items that readers and consumers of a stream get: events, gaps and deletions.

use std::fmt;

use bytes::Bytes;
use ponos_model::stream::cursor::Gap;
use ponos_model::stream::record::{EventId, Record};

/// An event of a stream. A clone shares its content.
#[derive(Clone, PartialEq, Eq)]
pub struct Event {
    pub(super) id: EventId,
    pub(super) at: u64,
    pub(super) record: Record,
}

impl fmt::Debug for Event {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (id, topic, size) = (self.id, self.topic(), self.record.payload().len());
        write!(out, "Event({id}, {topic:?}, {size} bytes)")
    }
}

impl Event {
    /// Its id: a generation of the stream and a number. It is never used for another event.
    #[must_use]
    pub const fn id(&self) -> EventId {
        self.id
    }

    /// When it was published, in milliseconds since 1970 by the engine's clock.
    #[must_use]
    pub const fn at(&self) -> u64 {
        self.at
    }

    /// The topic that it was published to.
    #[must_use]
    pub fn topic(&self) -> &str {
        self.record.topic()
    }

    /// The ordering key that it was published with.
    #[must_use]
    pub fn key(&self) -> Option<&str> {
        Some(self.record.key()).filter(|key| !key.is_empty())
    }

    /// The payload.
    #[must_use]
    pub fn payload(&self) -> Bytes {
        self.record.payload()
    }

    /// Names and values that were published with the payload, in that order.
    pub fn headers(&self) -> impl Iterator<Item = (&str, Bytes)> {
        self.record.headers()
    }

    /// The first header of this name.
    #[must_use]
    pub fn header(&self, name: &str) -> Option<Bytes> {
        self.headers().find(|(other, _)| *other == name).map(|(_, value)| value)
    }
}

/// What readers and sinks return.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Item<E = Event> {
    /// An event.
    Event(E),
    /// Events were trimmed before they could be read.
    Gap(Gap),
    /// The stream was deleted. What follows belongs to the new stream of that name.
    Deleted,
}

impl Item {
    /// The position of a reader after this item.
    #[must_use]
    pub const fn position(&self) -> EventId {
        match self {
            Self::Event(event) => event.id,
            Self::Gap(Gap { next, .. }) => EventId { generation: next.generation, seq: next.seq - 1 },
            Self::Deleted => EventId { generation: 0, seq: 0 },
        }
    }

    /// The gap that takes its place, if it is an event from before this time.
    pub(super) fn gap_if_expired(&self, expired_before: Option<u64>) -> Option<Gap> {
        let Self::Event(Event { id, at, .. }) = *self else { return None };
        (at < expired_before?).then_some(Gap {
            first_missing: id,
            next: EventId { seq: id.seq + 1, ..id },
            count: 1,
        })
    }
}

impl<E> Item<E> {
    /// Converts the event, if it is one.
    pub fn map<T>(self, map: impl FnOnce(E) -> T) -> Item<T> {
        match self {
            Self::Event(event) => Item::Event(map(event)),
            Self::Gap(gap) => Item::Gap(gap),
            Self::Deleted => Item::Deleted,
        }
    }

    /// The event, if it is one.
    #[must_use]
    pub fn event(self) -> Option<E> {
        match self {
            Self::Event(event) => Some(event),
            _ => None,
        }
    }
}
