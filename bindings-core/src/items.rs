//! What readers and sinks give, and the tickets by which it is answered.

use ponos::model::stream::record::Record;
use ponos::stream::{Event, Ticket};
use ponos::{Bytes, Delivery, EventId};

use crate::layout::TICKET;

/// An event as it was given.
#[derive(Clone, Debug)]
pub enum Given {
    /// By a reader.
    Event(Event),
    /// By a sink, to be answered.
    Delivery(Delivery),
}

impl Given {
    /// The event.
    #[must_use]
    pub fn event(&self) -> &Event {
        match self {
            Self::Event(event) => event,
            Self::Delivery(delivery) => delivery.event(),
        }
    }

    /// Of a sink: the ticket by which it is answered, and how often it has been delivered.
    #[must_use]
    pub const fn handed(&self) -> Option<(Ticket, u32)> {
        match self {
            Self::Event(_) => None,
            Self::Delivery(delivery) => Some((delivery.ticket(), delivery.count())),
        }
    }
}

impl From<Event> for Given {
    fn from(event: Event) -> Self {
        Self::Event(event)
    }
}

impl From<Delivery> for Given {
    fn from(delivery: Delivery) -> Self {
        Self::Delivery(delivery)
    }
}

/// An event of a stream as a program keeps it, perhaps in another process than the one that it was given to.
#[derive(Clone, Debug)]
pub enum Kept {
    /// As it was given.
    Given(Event),
    /// As it was copied: its id, when it was appended, and its content.
    Copied(EventId, u64, Record),
}

impl Kept {
    /// Its name.
    #[must_use]
    pub const fn id(&self) -> EventId {
        match self {
            Self::Given(event) => event.id(),
            Self::Copied(id, ..) => *id,
        }
    }

    /// When it was appended, in milliseconds since 1970.
    #[must_use]
    pub const fn at(&self) -> u64 {
        match self {
            Self::Given(event) => event.at(),
            Self::Copied(_, at, _) => *at,
        }
    }

    /// Where it was published.
    #[must_use]
    pub fn topic(&self) -> &str {
        match self {
            Self::Given(event) => event.topic(),
            Self::Copied(.., record) => record.topic(),
        }
    }

    /// The key that it was published with.
    #[must_use]
    pub fn key(&self) -> Option<&str> {
        match self {
            Self::Given(event) => event.key(),
            Self::Copied(.., record) => Some(record.key()).filter(|key| !key.is_empty()),
        }
    }

    /// What was published along with the payload, in that order.
    #[must_use]
    pub fn headers(&self) -> Vec<(&str, Bytes)> {
        match self {
            Self::Given(event) => event.headers().collect(),
            Self::Copied(.., record) => record.headers().collect(),
        }
    }

    /// Its content.
    #[must_use]
    pub fn payload(&self) -> Bytes {
        match self {
            Self::Given(event) => event.payload(),
            Self::Copied(.., record) => record.payload(),
        }
    }
}

/// A ticket as bytes.
#[must_use]
pub fn ticket(Ticket { membership, consumer, place: (partition, seq) }: Ticket) -> [u8; TICKET] {
    let mut bytes = [0; TICKET];
    for (room, number) in
        bytes.as_chunks_mut().0.iter_mut().zip([membership, consumer, seq, partition.into()])
    {
        *room = u64::to_le_bytes(number);
    }
    bytes
}

/// The ticket that these bytes are.
pub(crate) fn as_ticket(bytes: &[u8]) -> Option<Ticket> {
    let mut numbers = bytes.as_chunks().0.iter().map(|number| u64::from_le_bytes(*number));
    let mut next = || numbers.next();
    let (membership, consumer, seq, partition) = (next()?, next()?, next()?, next()?);
    Some(Ticket { membership, consumer, place: (u16::try_from(partition).ok()?, seq) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ticket_comes_back_as_it_was() {
        let given = Ticket { membership: 1 << 60, consumer: u64::MAX, place: (513, 7) };
        let bytes = ticket(given);
        assert_eq!(as_ticket(&bytes), Some(given));
        assert_eq!(as_ticket(&bytes[1..]), None);
        let no_partition = [&bytes[..24], &[255; 8]].concat();
        assert_eq!(as_ticket(&no_partition), None);
    }
}
