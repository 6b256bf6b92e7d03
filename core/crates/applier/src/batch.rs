//! The bytes of a batch of commands, and of the answers to it.
//!
//! A batch is a [`Header`] and then its commands, in the format of postcard. Every release can read the header, so an applier can tell
//! the sender of a command that it does not know.

use std::sync::Arc;

use bytes::Bytes;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_pool_model::pool::command::{Command as PoolCommand, Reply, Sync, Synced};
use ponos_store::machine::sessions::{BatchId, Rejection};
use ponos_store::machine::{Answer, Command};
use ponos_store::object::Object;
use serde::{Deserialize, Serialize};

use crate::server::{Flags, Submitted};

/// The fitness of a client to be the applier. An applier hands its turn to a fitter one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Fitness {
    pub(crate) rank: Rank,
    /// See [`Speed::delay_ms`](crate::client::speed::Speed::delay_ms).
    pub(crate) delay_ms: u64,
}

impl Fitness {
    /// All clients wait for the applier, so a far greater delay counts before the rank.
    pub(crate) fn is_better_than(self, other: Self) -> bool {
        let is_slower =
            |one: Self, other: Self| one.delay_ms > other.delay_ms.saturating_mul(3).saturating_add(10);
        is_slower(other, self) || (self.rank > other.rank && !is_slower(self, other))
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

/// A batch to apply.
pub(crate) struct Batch {
    pub(crate) header: Header,
    /// See [`Submitted::flags`].
    pub(crate) flags: Option<Flags>,
    /// Absent if this release does not know one of them.
    pub(crate) commands: Option<Arc<[Command]>>,
}

impl Batch {
    pub(crate) fn has(&self, flag: Flags) -> bool {
        self.flags.is_some_and(|flags| flags.has(flag))
    }
}

/// The pool and the sync in a command of a worker.
pub(crate) fn sync_of(command: &Command) -> Option<(&Object, &Sync)> {
    let Command::Pool(pool, command) = command else { return None };
    let PoolCommand::Sync(sync) = &**command else { return None };
    Some((pool, sync))
}

/// Whether a command must not overtake the requests to one of the objects with these keys.
pub(crate) fn follows_any(command: &Command, objects: &[Bytes]) -> bool {
    let is_named = |object: &Object| objects.iter().any(|key| key == object.key());
    !objects.is_empty() && command.follows_requests_to().iter().any(is_named)
}

/// Why a command was not applied.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Failure {
    Error(ErrorKind, String),
    /// It would overtake requests that were committed before it, or the commit is too large already. Its client sends it again.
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

impl Outcome {
    /// The replies to its syncs.
    pub(crate) fn sync_replies(&self) -> impl Iterator<Item = &Synced> {
        let answers = if let Self::Applied(answers) = self { &answers[..] } else { &[] };
        answers.iter().filter_map(|answer| match answer {
            Ok(Answer::Pool(Reply::Synced(synced))) => Some(synced),
            _ => None,
        })
    }
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        Self::Error(error.kind(), error.message().to_owned())
    }
}

/// Ends a batch for a pool with parts. Release 0.3.0, which would never ask for a grant, cannot read it and leaves it to its sender.
pub(crate) const PARTS_MARK: u8 = 0x7f;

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
pub(crate) fn decode(batch: &Submitted) -> Option<Batch> {
    let (header, rest) = postcard::take_from_bytes(&batch.data).ok()?;
    Some(Batch { header, flags: batch.flags, commands: decode_commands(rest).map(Arc::from) })
}

fn decode_commands(mut bytes: &[u8]) -> Option<Vec<Command>> {
    let mut commands = Vec::new();
    while !matches!(bytes, [] | [PARTS_MARK]) {
        let (command, rest) = postcard::take_from_bytes(bytes).ok()?;
        commands.push(command);
        bytes = rest;
    }
    Some(commands)
}

/// A message that cannot be read counts as lost: its batches are sent again, and rejected as repeats. Release 0.4.0 writes more bytes
/// behind the outcomes.
pub(crate) fn decode_outcomes(message: &[u8]) -> Outcomes {
    postcard::take_from_bytes(message).map(|(outcomes, _)| outcomes).unwrap_or_default()
}
