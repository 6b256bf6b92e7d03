//! The messages of commands with state, mail and announcements as protocol buffers, and their conversions.

use bytes::Bytes;
use ponos_ring_model::commands::stateful::{self, Failure};
use ponos_ring_model::{bulletin, mail};

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Apply {
    #[prost(uint64, tag = "1")]
    call: u64,
    #[prost(bytes = "bytes", tag = "2")]
    command: Bytes,
    #[prost(bytes = "bytes", tag = "3")]
    key: Bytes,
    #[prost(bytes = "bytes", tag = "4")]
    payload: Bytes,
    #[prost(uint32, tag = "5")]
    patience: u32,
    #[prost(fixed64, tag = "6")]
    until: u64,
    #[prost(uint64, tag = "7")]
    oldest: u64,
    #[prost(uint64, tag = "8")]
    oldest_of_key: u64,
    #[prost(bool, tag = "9")]
    is_repeat: bool,
}

impl From<stateful::Apply> for Apply {
    fn from(apply: stateful::Apply) -> Self {
        let stateful::Apply {
            call,
            command,
            key,
            payload,
            patience,
            until,
            oldest,
            oldest_of_key,
            is_repeat,
        } = apply;
        Self {
            call,
            command,
            key,
            payload,
            patience: patience as u32,
            until,
            oldest,
            oldest_of_key,
            is_repeat,
        }
    }
}

impl From<Apply> for stateful::Apply {
    fn from(apply: Apply) -> Self {
        let Apply { call, command, key, payload, patience, until, oldest, oldest_of_key, is_repeat } = apply;
        Self {
            call,
            command,
            key,
            payload,
            patience: patience.into(),
            until,
            oldest,
            oldest_of_key,
            is_repeat,
        }
    }
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Applied {
    #[prost(uint64, tag = "1")]
    call: u64,
    #[prost(bytes = "bytes", tag = "2")]
    result: Bytes,
    #[prost(bool, tag = "3")]
    is_final: bool,
    /// The text of a step that has failed.
    #[prost(string, optional, tag = "4")]
    failed: Option<String>,
    /// An index in [`REFUSALS`].
    #[prost(uint32, optional, tag = "5")]
    refusal: Option<u32>,
}

/// Why a runner does not run a command. A reason of a later version counts as the first one.
static REFUSALS: [Failure; 5] =
    [Failure::Busy, Failure::Undefined, Failure::NoMemory, Failure::NoMajority, Failure::Late];

impl From<stateful::Applied> for Applied {
    fn from(stateful::Applied { call, ending, is_final }: stateful::Applied) -> Self {
        let empty = Self { call, is_final, ..Self::default() };
        match ending {
            Ok(result) => Self { result, ..empty },
            Err(Failure::Step(text)) => Self { failed: Some(text), ..empty },
            Err(other) => Self {
                refusal: Some(REFUSALS.iter().position(|known| *known == other).unwrap_or(0) as u32),
                ..empty
            },
        }
    }
}

impl From<Applied> for stateful::Applied {
    fn from(Applied { call, result, is_final, failed, refusal }: Applied) -> Self {
        let refusal = refusal.map(|index| REFUSALS.get(index as usize).cloned().unwrap_or(Failure::Busy));
        Self { call, is_final, ending: failed.map(Failure::Step).or(refusal).map_or(Ok(result), Err) }
    }
}

/// A packet, or its acknowledgement.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Mail {
    #[prost(bytes = "vec", tag = "1")]
    channel: Vec<u8>,
    #[prost(fixed64, tag = "2")]
    epoch: u64,
    /// In an acknowledgement: the message that is needed next.
    #[prost(uint64, tag = "3")]
    floor: u64,
    #[prost(uint64, tag = "4")]
    first: u64,
    #[prost(bytes = "bytes", repeated, tag = "5")]
    payloads: Vec<Bytes>,
    #[prost(fixed64, optional, tag = "6")]
    start: Option<u64>,
}

impl From<mail::Packet> for Mail {
    fn from(mail::Packet { channel, epoch, start, floor, first, payloads, .. }: mail::Packet) -> Self {
        Self { channel: channel.into(), epoch, floor, first, payloads: payloads.into_vec(), start }
    }
}

impl From<mail::Ack> for Mail {
    fn from(mail::Ack { channel, epoch, next, seen }: mail::Ack) -> Self {
        Self { channel: channel.into(), epoch, floor: next, first: seen, payloads: Vec::new(), start: None }
    }
}

impl Mail {
    /// The packet, unless its numbers would overflow.
    pub(super) fn packet(self) -> Option<mail::Packet> {
        let Self { channel, epoch, floor, first, payloads, start } = self;
        let (channel, bytes) = (channel.into(), payloads.iter().map(mail::weight).sum());
        (floor.max(first) < 1 << 63).then(|| mail::Packet {
            channel,
            epoch,
            start,
            floor,
            first,
            payloads: payloads.into(),
            bytes,
        })
    }

    pub(super) fn ack(self) -> mail::Ack {
        mail::Ack { channel: self.channel.into(), epoch: self.epoch, next: self.floor, seen: self.first }
    }
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Announcements {
    #[prost(uint64, tag = "1")]
    version: u64,
    #[prost(bool, tag = "2")]
    is_complete: bool,
    #[prost(message, repeated, tag = "3")]
    entries: Vec<Announcement>,
}

/// Its parts are copied, because they are kept: a slice would keep its whole frame in memory.
#[derive(Clone, PartialEq, prost::Message)]
struct Announcement {
    #[prost(bytes = "vec", tag = "1")]
    name: Vec<u8>,
    #[prost(bytes = "vec", optional, tag = "2")]
    value: Option<Vec<u8>>,
}

impl From<bulletin::Update> for Announcements {
    fn from(bulletin::Update { version, is_complete, entries }: bulletin::Update) -> Self {
        let entry =
            |(name, value): bulletin::Entry| Announcement { name: name.into(), value: value.map(Into::into) };
        Self { version, is_complete, entries: entries.into_iter().map(entry).collect() }
    }
}

impl From<Announcements> for bulletin::Update {
    fn from(Announcements { version, is_complete, entries }: Announcements) -> Self {
        let entry = |Announcement { name, value }| (name.into(), value.map(Into::into));
        Self { version, is_complete, entries: entries.into_iter().map(entry).collect() }
    }
}
