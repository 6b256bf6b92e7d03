//! What was seen in a run, for the invariants to judge.

mod tasks;

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::{Mutex, MutexGuard};
use ponos::stream::GroupInfo;
use ponos::{Event, EventId, Position};

use crate::case::{Act, Case};
pub use tasks::{Moment, TaskResult, TaskRun, TaskWrite, Tasks, WorkerLife};

/// What became of a call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It has done this.
    Done(Done),
    /// It was refused for what is there; nothing has changed.
    Refused,
    /// It was surely not applied.
    Failed(String),
    /// It may have been applied.
    Unknown(String),
}

/// What a call has done.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Done {
    /// The revision of a write.
    pub revision: u64,
    /// Whether anything has changed.
    pub changed: bool,
    /// What a counter shows.
    pub sum: Option<i64>,
    /// The events that were published.
    pub events: Vec<EventId>,
    /// The tasks that were asked for, by their ids.
    pub tasks: Vec<String>,
}

/// A call of a step.
#[derive(Clone, Debug)]
pub struct Call {
    /// Who.
    pub client: usize,
    /// The number of the step.
    pub id: u64,
    /// What.
    pub act: Act,
    /// When it began and ended, in milliseconds.
    pub began: u64,
    /// 0 as long as it has not ended.
    pub ended: u64,
    /// None as long as it has not ended, or if its client died meanwhile.
    pub outcome: Option<Outcome>,
    /// Whether the client's copy showed it when it returned; why not.
    pub hidden: Option<String>,
}

/// The copy of a client at one moment.
#[derive(Clone, Debug)]
pub struct View {
    /// Whose.
    pub client: usize,
    /// When.
    pub at: u64,
    /// Where the copy was.
    pub position: Position,
    /// All keys and values.
    pub entries: BTreeMap<String, Vec<u8>>,
}

/// One who watches a map, or reads a stream, from its beginning to its end.
#[derive(Clone, Debug)]
pub struct Heard<T> {
    /// Who it is, for messages.
    pub who: String,
    /// What came, in order.
    pub items: Vec<T>,
}

/// What a reader was given.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Read {
    /// An event, with its payload.
    Event(EventId, String),
    /// So many events are missing before this one.
    Gap(EventId, u64),
    /// The stream was deleted.
    Deleted,
}

/// What a group's consumer was given.
#[derive(Clone, Debug)]
pub struct Delivered {
    /// The group.
    pub group: &'static str,
    /// Which consumer: no two sinks have the same.
    pub consumer: u64,
    /// The event.
    pub event: EventId,
    /// Its payload.
    pub payload: String,
    /// Its key.
    pub key: String,
    /// How often it was delivered, with this time.
    pub count: u32,
    /// When.
    pub at: u64,
}

/// An event that was acknowledged.
#[derive(Clone, Debug)]
pub struct Acked {
    /// The group.
    pub group: &'static str,
    /// The event.
    pub event: EventId,
    /// When the call began and ended.
    pub began: u64,
    /// When the acknowledgement returned.
    pub ended: u64,
    /// Whether it is sure; otherwise why not.
    pub failed: Option<String>,
}

/// All that was seen.
#[derive(Debug, Default)]
pub struct History {
    /// The calls of all steps.
    pub calls: Vec<Call>,
    /// Other calls that took longer than their deadline, or did what they must not.
    pub wrong: Vec<String>,
    /// Copies of the map.
    pub views: Vec<View>,
    /// What watchers of the map were told. The first is the witness, whose lines are good all the time.
    pub watched: Vec<Heard<Event>>,
    /// Whether the run came to its end.
    pub over: bool,
    /// What the streams hold at the end, by their numbers.
    pub logs: BTreeMap<u64, Vec<Read>>,
    /// What readers were given, by the number of the stream.
    pub read: BTreeMap<u64, Vec<Heard<Read>>>,
    /// What merged readers were given: the number of the stream, and what.
    pub merged: Vec<Heard<(usize, Read)>>,
    /// What groups were given.
    pub delivered: Vec<Delivered>,
    /// What was acknowledged.
    pub acked: Vec<Acked>,
    /// The stream of events that were given up.
    pub dead: Vec<Read>,
    /// How often each event was acknowledged together with a count in the map `done`, as that map has it.
    pub counted: BTreeMap<String, i64>,
    /// The entries of each copy at the end.
    pub last: Vec<View>,
    /// How the groups of the first stream are at the end.
    pub groups: Vec<GroupInfo>,
    /// How many consumers of each group live now, and how many did at the end.
    pub living: BTreeMap<&'static str, usize>,
    /// See `living`.
    pub lived: BTreeMap<&'static str, usize>,
    /// How many lines each client has at the end.
    pub lines: Vec<usize>,
    /// The most commands that the server got in one second.
    pub haste: u64,
    /// What maps and pools have logged about lost writes.
    pub loss_warnings: Vec<String>,
    /// The log lines about evicted consumers.
    pub evictions: Vec<String>,
    /// What was seen of the pool.
    pub tasks: Tasks,
    /// How many moments were asked for.
    moments: u64,
}

impl History {
    /// The moment that it is: no two are the same.
    pub fn moment(&mut self, ms: u64) -> Moment {
        self.moments += 1;
        Moment { ms, order: self.moments }
    }
}

/// A history that many write to.
#[derive(Clone, Debug, Default)]
pub struct Shared(Arc<Mutex<History>>);

impl Shared {
    /// The history, to read or to add to.
    pub fn lock(&self) -> MutexGuard<'_, History> {
        self.0.lock()
    }

    /// Takes all that was seen.
    #[must_use]
    pub fn take(&self) -> History {
        std::mem::take(&mut *self.0.lock())
    }
}

/// A run as the invariants get it.
#[derive(Debug)]
pub struct Run<'a> {
    /// What was to be done.
    pub case: &'a Case,
    /// What was seen.
    pub history: &'a History,
}
