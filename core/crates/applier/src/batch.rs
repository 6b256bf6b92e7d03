//! The bytes of a batch of commands, and of the answers to it.
//!
//! A batch is a [`Header`] and then its commands, in the format of postcard. Every release can read the header, so an applier can tell
//! the sender of a command that it does not know.

use bytes::Bytes;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_store::machine::sessions::{BatchId, Rejection};
use ponos_store::machine::{Answer, Command};
use serde::{Deserialize, Serialize};

/// The fitness of a client to be the applier. An applier hands its turn to a fitter one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Fitness {
    pub(crate) rank: Rank,
    /// Its round trip to the server, in milliseconds.
    pub(crate) round_trip: u64,
}

impl Fitness {
    /// All clients wait for the applier's round trips, so a far greater distance counts before the rank.
    pub(crate) fn is_better_than(self, other: Self) -> bool {
        let is_far = |one: Self, other: Self| one.round_trip > 3 * other.round_trip + 10;
        is_far(other, self) || (self.rank > other.rank && !is_far(self, other))
    }
}

/// The role of a client. A higher one is more steadily present.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Rank {
    /// It may be idle or frozen between its calls.
    Caller,
    /// It waits for notices.
    Listener,
    /// It sends heartbeats.
    Worker,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Header {
    pub(crate) id: BatchId,
    /// Up to which batch of this session the client has its answers.
    pub(crate) answered: u64,
    pub(crate) fitness: Fitness,
}

/// A batch that was read from the inbox.
pub(crate) struct Received {
    pub(crate) header: Header,
    /// Absent if this release does not know one of them.
    pub(crate) commands: Option<Vec<Command>>,
}

/// Why a command was not applied.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Failure {
    Error(ErrorKind, String),
    /// It would overtake requests that were committed before it. Its client sends it again.
    Behind,
}

/// The outcome of a batch.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) enum Outcome {
    /// One answer for each command.
    Applied(Vec<Result<Answer, Failure>>),
    Rejected(Rejection),
    /// The applier is of an older release, so the sender has to apply it.
    Unknown,
}

/// The message of a commit to a client.
pub(crate) type Outcomes = Vec<(BatchId, Outcome)>;

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        Self::Error(error.kind(), error.message().to_owned())
    }
}

/// Appends the bytes of a value.
pub(crate) fn append(out: Vec<u8>, value: &impl Serialize) -> Vec<u8> {
    postcard::to_extend(value, out).expect("a vector has room, and all lists have a length")
}

/// A batch, from the bytes of its commands.
pub(crate) fn encode(header: &Header, commands: &[u8]) -> Bytes {
    let mut out = append(Vec::with_capacity(commands.len() + 40), header);
    out.extend_from_slice(commands);
    out.into()
}

/// Returns `None` if even its header is damaged.
pub(crate) fn decode(batch: &[u8]) -> Option<Received> {
    let (header, rest) = postcard::take_from_bytes(batch).ok()?;
    Some(Received { header, commands: decode_commands(rest) })
}

fn decode_commands(mut bytes: &[u8]) -> Option<Vec<Command>> {
    let mut commands = Vec::new();
    while !bytes.is_empty() {
        let (command, rest) = postcard::take_from_bytes(bytes).ok()?;
        commands.push(command);
        bytes = rest;
    }
    Some(commands)
}

/// A message that cannot be read counts as lost: its batches are sent again, and rejected as repeats.
pub(crate) fn decode_outcomes(message: &[u8]) -> Outcomes {
    postcard::from_bytes(message).unwrap_or_default()
}
