//! The records of format 2, as far as the migration reads them. Their encoding and their defaults are fixed.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use smol_str::SmolStr;

use super::super::pack::{fields, lists, sparse, variants};
use super::super::retry::Retry;
use super::super::task::{Moves, Unique};
use crate::pool::produce::schedule::{CatchUp, Overlap, Rule};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Batch {
    Part(String),
    /// With the number of its tasks.
    End(String, u64),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Spec {
    /// With its version.
    pub(super) kind: (SmolStr, u32),
    pub(super) payload: Vec<u8>,
    pub(super) tenant: SmolStr,
    pub(super) key: Option<String>,
    pub(super) retry: Retry,
    pub(super) due: u64,
    pub(super) priority: u8,
    pub(super) is_resident: bool,
    pub(super) at_once: u32,
    pub(super) deadline: Option<u64>,
    pub(super) moves: Moves,
    pub(super) after: BTreeSet<SmolStr>,
    pub(super) unique: Option<Unique>,
    pub(super) batch: Option<Batch>,
    /// Whether the limits of the pool and of the key count it.
    pub(super) metered: (bool, bool),
    pub(super) time_limit: Option<u64>,
}

impl Default for Spec {
    fn default() -> Self {
        Self {
            kind: Default::default(),
            payload: Vec::new(),
            tenant: SmolStr::default(),
            key: None,
            retry: Retry::default(),
            due: 0,
            priority: 0,
            is_resident: false,
            at_once: 1,
            deadline: None,
            moves: Moves::Always,
            after: BTreeSet::new(),
            unique: None,
            batch: None,
            metered: (false, false),
            time_limit: None,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub(super) enum State {
    Blocked,
    Delayed(u64),
    #[default]
    Queued,
    /// The epoch and the start, and since when.
    Running((u64, u64), u64),
    /// The start, and until when.
    Awaiting(u64, u64),
    Retrying(u64),
    Parked,
    Done(u64),
    /// When, and the cause: 0 failed, 1 crashed, 2 expired.
    Dead(u64, u8),
    Cancelled(u64),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Failure {
    pub(super) at: u64,
    pub(super) start: u64,
    pub(super) error: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub(super) struct Job {
    pub(super) spec: Spec,
    pub(super) asked: u64,
    pub(super) state: State,
    pub(super) starts: u32,
    pub(super) reported: u64,
    pub(super) result: Vec<u8>,
    pub(super) failures: u32,
    pub(super) crashes: u32,
    pub(super) unwanted: bool,
    pub(super) history: Vec<Failure>,
    pub(super) joined: Vec<SmolStr>,
    pub(super) progress: Vec<u8>,
    pub(super) steps: BTreeMap<String, Vec<u8>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Letter {
    Notify(Vec<u8>),
    Ask(Vec<u8>),
    Stop,
}

#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub(super) struct Inbox {
    pub(super) letters: BTreeMap<u64, (SmolStr, Letter)>,
    pub(super) next: u64,
    pub(super) bytes: u64,
    pub(super) recent: VecDeque<String>,
    pub(super) checkpoint: Option<Vec<u8>>,
    pub(super) turn: u64,
    pub(super) stopping: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Schedule {
    pub(super) rule: Rule,
    pub(super) zone: String,
    pub(super) job: Spec,
    pub(super) catch_up: CatchUp,
    pub(super) late: u64,
    pub(super) overlap: Overlap,
    pub(super) paused: bool,
    pub(super) version: u32,
    pub(super) next: Option<u64>,
    pub(super) shown: u64,
    pub(super) last: Option<SmolStr>,
    pub(super) missed: u64,
}

sparse!(Spec {
    kind,
    payload,
    tenant,
    key,
    retry,
    due,
    priority,
    is_resident,
    at_once,
    deadline,
    moves,
    after,
    unique,
    batch,
    metered,
    time_limit
});
sparse!(Job {
    spec,
    asked,
    state,
    starts,
    reported,
    result,
    failures,
    crashes,
    unwanted,
    history,
    joined,
    progress,
    steps
});
fields!(Failure { at, start, error });
lists!(Failure);
fields!(Inbox { letters, next, bytes, recent, checkpoint, turn, stopping });
fields!(Schedule { rule, zone, job, catch_up, late, overlap, paused, version, next, shown, last, missed });
variants!(Batch { 0 => Part(name), 1 => End(name, tasks) });
variants!(Letter { 0 => Notify(bytes), 1 => Ask(bytes), 2 => Stop });
variants!(State {
    0 => Blocked,
    1 => Delayed(due),
    2 => Queued,
    3 => Running(token, since),
    4 => Awaiting(start, until),
    5 => Retrying(due),
    6 => Parked,
    7 => Done(at),
    8 => Dead(at, cause),
    9 => Cancelled(at),
});
