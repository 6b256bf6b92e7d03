//! The stored checkpoints of a task. Each has a name, and an outcome that is written once.
//!
//! A checkpoint is two parts of its task: its [`Checkpoint`], and its value once it is done. Release 0.2.0 has stored only values.

use bytes::Bytes;
use ponos_model::error::quoted;
use smol_str::SmolStr;

use super::TaskId;
use super::records::Cause;
use super::wire::{Wire, codes, structs};

/// How many checkpoints a task may have.
pub const MAX_CHECKPOINTS: usize = 10_000;

/// How many bytes their values may have together.
pub const MAX_BYTES: usize = 16 << 20;

/// The signal by which a cancel or an expiry reaches a task that compensates. Its value is one of the next two.
pub const CANCEL_SIGNAL: &str = "(cancel)";
/// The signal with which a task that begins again takes its [unread messages](super::durable::mailbox::Carried) along.
pub const CARRIED_SIGNAL: &str = "(carried)";
/// How the name of a divergence begins. A checkpoint of that name ends it, and so does an operator's [signal](acceptance_name).
pub const DIVERGENCE_PREFIX: &str = "(divergence ";
/// A program or an operator has cancelled the task.
pub const CANCELLED: &str = "cancelled";
/// Its deadline has passed.
pub const EXPIRED: &str = "expired";
/// What a workflow stores as its part [`COMPENSATES`](super::keys::part::COMPENSATES).
pub const WORKFLOW: &str = "workflow";

const SUBJECT_START: &str = "the checkpoint ";
const TIMEOUT_INFIX: &str = " (timeout ";

/// What makes the value of a checkpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub enum CheckpointKind {
    /// A function of the handler, or a step on maps and streams.
    #[default]
    Once,
    /// The end of a sleep.
    Sleep,
    /// A signal.
    Signal,
    /// A child task.
    Call,
    /// The first of several other checkpoints.
    First,
}

codes!(CheckpointKind { Once, Sleep, Signal, Call, First });

impl CheckpointKind {
    /// Its name, the same in every language.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Once => "once",
            Self::Sleep => "sleep",
            Self::Signal => "signal",
            Self::Call => "call",
            Self::First => "first",
        }
    }
}

/// How far a checkpoint is. Only a pending one changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub enum CheckpointState {
    /// It has no outcome yet.
    #[default]
    Pending,
    /// It has a value, which may be empty.
    Done,
    /// Its function or its child task has failed for good.
    Failed,
    /// Its child task was cancelled.
    Cancelled,
    /// Its time was over first.
    TimedOut,
}

codes!(CheckpointState { Pending, Done, Failed, Cancelled, TimedOut });

impl CheckpointState {
    /// Its name, the same in every language.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Pending => "pending",
            Self::Done => "done",
            Self::Failed => "failed",
            Self::Cancelled => "cancelled",
            Self::TimedOut => "timed_out",
        }
    }
}

structs! {
    /// All of a checkpoint but its value.
    pub struct Checkpoint {
        /// What makes its value.
        pub kind: CheckpointKind,
        /// How far it is. A sleep stays pending: its time says whether it is over.
        pub state: CheckpointState,
        /// The stamp at which it was first stored; 0 for a value of release 0.2.0.
        pub order: u64,
        /// When it began.
        pub began: u64,
        /// When it got its outcome.
        pub ended: u64,
        /// The end of its sleep, its time-out, or its next try; or [`NEVER`](super::NEVER). It is 0 if it was never pending.
        pub due: u64,
        /// How often its function or its child has failed.
        pub failures: u32,
        /// Why its child has ended without a result.
        pub cause: Cause,
        /// Its child; empty if it has none.
        pub child: TaskId,
        /// The error of its last failure.
        pub error: Bytes,
        /// Of a `first`: the encoded names of the checkpoints that it waits for. Of a `once`: its [number](Checkpoint::number).
        pub among: Bytes,
    }

    /// A checkpoint with its value.
    pub struct Stored {
        /// The checkpoint.
        pub checkpoint: Checkpoint,
        /// Empty unless it is done.
        pub value: Bytes,
    }

    /// The numbers of all checkpoints of a task.
    pub struct Summary {
        /// How many there are, without the values of release 0.2.0.
        pub count: u32,
        /// The size of their values.
        pub bytes: u64,
        /// How many outcomes have come from outside of its handler: signals, and ends of children.
        pub updates: u64,
        /// Whether they stay when the task is done or cancelled.
        pub keeps: bool,
    }

    /// The last failure of a function of `once`, while its task goes on.
    pub struct StepFailure {
        /// The step whose success ends it; empty if the handler has got the error, so that any success does.
        pub retried_step: SmolStr,
        /// When it happened.
        pub at: u64,
        /// Its text, which names the step.
        pub error: Bytes,
    }

    /// How a task begins again.
    pub struct Restart {
        /// The [`Summary::updates`] at which `signals` were read. The engine adds the signals that have come since.
        pub updates: u64,
        /// The new body.
        pub body: Bytes,
        /// The names and values of the signals that it takes along.
        pub signals: Vec<(SmolStr, Bytes)>,
    }

    /// What a run knew of the [`Summary`] when it was suspended.
    pub struct Seen {
        /// See [`Summary::count`]. If the engine has fewer, it has lost writes.
        pub count: u32,
        /// See [`Summary::updates`].
        pub updates: u64,
    }
}

impl Checkpoint {
    /// Whether it has no outcome yet.
    #[must_use]
    pub fn is_pending(&self) -> bool {
        self.state == CheckpointState::Pending
    }

    /// Whether a run may store `next` in its place: an outcome, or one more failure.
    #[must_use]
    pub fn may_become(&self, next: &Self) -> bool {
        self.kind == next.kind && self.is_pending() && (!next.is_pending() || next.failures > self.failures)
    }

    /// The names that a `first` waits for.
    #[must_use]
    pub fn candidates(&self) -> Vec<SmolStr> {
        Wire::decode(self.among.clone()).unwrap_or_default()
    }

    /// Whether it is a signal that has arrived in time.
    #[must_use]
    pub fn is_accepted_signal(&self) -> bool {
        self.kind == CheckpointKind::Signal && self.state == CheckpointState::Done
    }

    /// The place of a `once` in the [order](super::durable::replay), unless the event log gives that number to another call.
    #[must_use]
    pub fn number(&self) -> Option<u64> {
        u64::decode(self.among.clone()).filter(|_| self.kind == CheckpointKind::Once)
    }

    /// When it got its outcome, or will get it at the latest. A time-out counts from its time, not from when it was stored.
    #[must_use]
    pub const fn outcome_time(&self) -> u64 {
        match self.state {
            CheckpointState::Pending | CheckpointState::TimedOut => self.due,
            _ => self.ended,
        }
    }

    /// When it got its outcome, if it has one at this time.
    #[must_use]
    pub fn ended_by(&self, now: u64) -> Option<u64> {
        match self.kind {
            _ if !self.is_pending() => Some(self.ended),
            CheckpointKind::Sleep => (self.due <= now).then_some(self.due),
            _ => None,
        }
    }
}

/// How the error of a checkpoint begins.
#[must_use]
pub fn subject(name: &str) -> String {
    format!("{SUBJECT_START}{}", quoted(name))
}

/// Whether a text has the error of this checkpoint. Behind the start of that error, a line only quotes others, such as those of a child.
#[must_use]
pub fn is_subject_of(text: &str, name: &str) -> bool {
    let subject = subject(name);
    text.lines().any(|line| line.find(SUBJECT_START).is_some_and(|start| line[start..].starts_with(&subject)))
}

/// The checkpoint of a time-out of the wait for another one. A handler may wait again, so they are counted.
#[must_use]
pub fn timeout_name(awaited: &str, count: usize) -> String {
    format!("{awaited}{TIMEOUT_INFIX}{count})")
}

/// The start of a child is in the order of calls only if it raises a cancel. Its own name is that of its `join`.
#[must_use]
pub fn start_name(child: &str) -> String {
    format!("{child} (start)")
}

/// The signal by which an operator accepts the divergence with this name.
#[must_use]
pub fn acceptance_name(divergence: &str) -> SmolStr {
    smol_str::format_smolstr!("{divergence} accepted")
}

/// The awaited checkpoint in the name of a time-out.
#[must_use]
pub fn awaited_by_timeout(name: &str) -> Option<&str> {
    name.rsplit_once(TIMEOUT_INFIX).map(|(awaited, _)| awaited)
}

impl StepFailure {
    /// For how long operators see an error that the handler has gone past.
    const CAUGHT_ERROR_VISIBLE_MS: u64 = 1_800_000;

    /// Whether it says that a workflow has left its recorded path.
    #[must_use]
    pub fn is_divergence(&self) -> bool {
        self.retried_step.starts_with(DIVERGENCE_PREFIX)
    }

    /// Whether operators still see it.
    #[must_use]
    pub fn is_current(&self, now: u64) -> bool {
        !self.retried_step.is_empty() || now < self.at + Self::CAUGHT_ERROR_VISIBLE_MS
    }
}

impl Stored {
    /// A checkpoint from its two parts.
    #[must_use]
    pub fn of_parts(checkpoint: Option<Checkpoint>, value: Option<Bytes>) -> Option<Self> {
        let released = || Checkpoint { state: CheckpointState::Done, ..Checkpoint::default() };
        let checkpoint = checkpoint.or_else(|| value.is_some().then(released))?;
        let value = value.filter(|_| checkpoint.state == CheckpointState::Done).unwrap_or_default();
        Some(Self { checkpoint, value })
    }
}
