//! The requests that every engine takes, and its answers.

use std::sync::Arc;

use ponos_model::map::change::Batch;
use ponos_model::map::op::Refusal;
use ponos_model::map::txn::Write;
use ponos_model::map::value::Position;
use ponos_model::op_id::OpId;
use ponos_model::policy::PolicyRecord;
use ponos_model::stream::group::{self, Answer, ConsumerId};
use ponos_model::stream::log::{self, Publish, Retention};
use ponos_model::stream::record::EventId;
use ponos_pool_model::pool::command::{self, Command};

use crate::object::Object;

/// Names one map of an engine, and what it must be.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct MapId {
    /// The unit of atomicity that the map belongs to; by default its own name.
    pub scope: String,
    /// Its name inside the scope.
    pub name: String,
    /// The name of the codec of its values.
    pub codec: String,
}

/// A write on its way to an engine.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Request {
    /// Tells it from every other write.
    pub id: OpId,
    /// What to do.
    pub write: Write,
    /// Set when it may have been applied before: no later than this position it was surely not.
    pub retry_after: Option<Position>,
}

/// What an engine decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Verdict {
    /// The write made this revision.
    Applied {
        /// Which one.
        position: Position,
        /// Whether a transaction's conditions held; `true` for other writes.
        matched: bool,
    },
    /// The write was accepted and changed nothing.
    Unchanged {
        /// As above.
        matched: bool,
    },
    /// The write was refused.
    Refused(Refusal),
    /// The write was sent again, and what became of it the first time is not known any more.
    Unknown,
}

/// The newest position of a map, and what is known about it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tip {
    /// The last change.
    pub position: Position,
    /// The id of its write.
    pub id: OpId,
    /// The codec that the map was created with.
    pub codec: String,
    /// Its settings and its deadline.
    pub record: PolicyRecord,
}

impl Tip {
    /// Whether the map's time to live has ended.
    #[must_use]
    pub fn has_expired(&self, now: u64) -> bool {
        self.record.has_expired(self.position.revision, now)
    }
}

/// Some changes of the log.
#[derive(Clone, Debug, Default)]
pub struct Log {
    /// The changes, in order.
    pub batches: Vec<Batch>,
    /// Where to go on; `None` if there were no more.
    pub next: Option<Position>,
}

/// Names one stream of an engine, and what it must be.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct StreamId {
    /// The unit of atomicity that the stream belongs to; by default its own name.
    pub scope: String,
    /// Its name inside the scope.
    pub name: String,
    /// The name of the codec of its payloads.
    pub codec: String,
}

/// Where a stream is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tail {
    /// The newest generation, and the number of the last event; 0 if there was none yet.
    pub last: EventId,
    /// The number of the first event that is still there, or of the next one.
    pub first: u64,
    /// How many bytes its events take.
    pub bytes: u64,
    /// When the next delayed event is due, milliseconds of the engine's clock.
    pub due: Option<u64>,
    /// The codec that the stream was created with.
    pub codec: String,
    /// Its settings and its deadline.
    pub record: PolicyRecord,
}

impl Tail {
    /// Whether the stream's time to live has ended.
    #[must_use]
    pub fn has_expired(&self, now: u64) -> bool {
        self.record.has_expired(self.last.seq, now)
    }
}

/// A note that something in an object may have expired by some time: see [`ponos_model::alarm`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Alarm {
    /// The time, by the engine's clock.
    pub at: u64,
    /// A map or stream, without a codec.
    pub object: Object,
}

impl Alarm {
    /// Its bytes, which sort by time.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        [&self.at.to_be_bytes(), self.object.key()].concat()
    }

    /// Reads those.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let (at, key) = bytes.split_first_chunk()?;
        Some(Self { at: u64::from_be_bytes(*at), object: Object::of_key(key)? })
    }
}

/// A consumer's request to its group, as part of a [`Step`].
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Settlement {
    /// The name of the stream.
    pub stream: String,
    /// The name of the group.
    pub group: String,
    /// The consumer that asks.
    pub consumer: ConsumerId,
    /// The event that it acknowledges; the step is done only if it holds that.
    pub event: group::EventRef,
}

/// What is done to objects of one scope: all of it, or nothing.
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Step {
    /// The scope.
    pub scope: String,
    /// What is settled.
    pub settle: Option<Settlement>,
    /// The name of a pool, and the command that ends a task or a turn there.
    pub pool: Option<(String, Arc<Command>)>,
    /// What is written, at most once to each map. Transactions, whose conditions are those of the step.
    pub maps: Vec<(MapId, Request)>,
    /// What is published, at most once to each stream.
    pub publishes: Vec<(StreamId, Publish, Retention)>,
}

/// What became of a [`Step`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Outcome {
    /// All is done: what each map and each stream says to it.
    Done {
        /// In the order of the step.
        maps: Vec<Verdict>,
        /// In the order of the step.
        publishes: Vec<log::Verdict>,
    },
    /// The conditions on a map do not hold.
    Unmatched,
    /// A map refuses an operation.
    MapRefuses(Refusal),
    /// A stream refuses an event.
    StreamRefuses(log::Refusal),
    /// The step was sent again, and what became of it the first time is not known any more.
    Unknown,
    /// The group refuses the settlement.
    GroupRefuses(Answer),
    /// The pool refuses the command.
    PoolRefuses(command::Reply),
}
