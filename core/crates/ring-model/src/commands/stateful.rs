//! Commands with state: a *step* gets the value of a key and a payload, and gives the next value and a result.
//!
//! A caller sends the command to the key's *runner*, its first responsive owner (`peer/commands/apply.rs`). The runner takes one command of a key at
//! a time (`peer/commands/runner.rs`), and stores the new value in one of two ways:
//!
//! - **By agreement.** It runs a batch of steps and [commits](Commit) them as one [change](crate::data::agreement). The record's
//!   [ledger](super::ledger) has their results, so a command counts once even if two peers run it. Any peer may do this.
//! - **Locally**, for [`Mode::Fast`]: it answers, and copies the record a moment later. Only a peer with a settled
//!   [tenure](super::tenure) does this. So during a planned move both runners use agreement, and no command is lost.

use bytes::Bytes;

use crate::PeerId;
use crate::data::record::{Key, Record};
use crate::data::stamp::{Stamp, Version};

/// How the state of a command is kept.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mode {
    /// Most owners of the key have the new state before the caller gets the result. Each call counts once, also if peers die meanwhile.
    #[default]
    Exact,
    /// The caller gets the result first, and the other owners get the state within 10 ms. A join or a leave loses nothing. If the peer that
    /// runs a key dies or stalls, its last calls may be lost or count twice. In a network split each side goes on by itself.
    Fast,
}

/// A call of a command, as it is sent to a runner.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Apply {
    /// Its number at the caller. Later calls have higher ones.
    pub call: u64,
    /// The name under which its step is defined.
    pub command: Bytes,
    /// The key that has the state.
    pub key: Key,
    /// The argument of the step.
    pub payload: Bytes,
    /// How many milliseconds the caller still waits.
    pub patience: u64,
    /// The time of the ring after which no peer may run it, and ledgers may forget it.
    pub until: u64,
    /// The oldest call that the caller still waits for.
    pub oldest: u64,
    /// The same among its calls for this key.
    pub oldest_of_key: u64,
    /// Whether an earlier attempt may still take effect.
    pub is_repeat: bool,
}

/// Why a command has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The step has failed with this text. The state is unchanged.
    Step(String),
    /// No step of this name is defined.
    Undefined,
    /// Too many commands wait.
    Busy,
    /// An owner of the key has no memory left.
    NoMemory,
    /// Most owners of the key are silent.
    NoMajority,
    /// No answer has come in time.
    Late,
    /// The caller is in no ring.
    NoRing,
    /// A member speaks the first version of the protocol, and would drop ledgers.
    OldMember,
}

/// The result of a command.
pub type Ending = Result<Bytes, Failure>;

/// The answer to a call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Applied {
    /// The number of the call.
    pub call: u64,
    /// How it has ended.
    pub ending: Ending,
    /// Whether that holds for all attempts of the call. Otherwise another one may still take effect.
    pub is_final: bool,
}

impl Applied {
    /// About how many bytes it has.
    #[must_use]
    pub fn size(&self) -> usize {
        64 + match &self.ending {
            Ok(result) => result.len(),
            Err(Failure::Step(text)) => text.len(),
            Err(_) => 0,
        }
    }
}

/// The state of a key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct State {
    /// The value; none if the key is absent.
    pub value: Option<Bytes>,
    /// When it expires, in milliseconds since 1970.
    pub expires: Option<u64>,
}

impl State {
    /// The state in a record, also if it has expired.
    #[must_use]
    pub fn of(record: Option<Record>) -> Self {
        record.map(|record| Self { value: record.value, expires: record.expires }).unwrap_or_default()
    }

    /// The state as a step sees it at a time.
    #[must_use]
    pub fn at(self, now: Stamp) -> Self {
        let is_live = self.value.is_some() && self.expires.is_none_or(|end| now.ms() < end);
        if is_live { self } else { Self::default() }
    }
}

/// A step that the program is to run.
#[derive(Clone, Debug)]
pub struct Step {
    /// The name under which it is defined.
    pub command: Bytes,
    /// The key.
    pub key: Key,
    /// The argument.
    pub payload: Bytes,
    /// The state before it.
    pub state: State,
    /// The time of the ring in milliseconds since 1970. It is never before that of an earlier step of the key.
    pub now: u64,
    /// How many milliseconds it may take.
    pub patience: u64,
}

/// The result of a step, and the state after it.
pub type Stepped = Result<(Bytes, State), Failure>;

/// A batch of steps as one change of a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Commit {
    /// The version of the record that the steps began with; the default one if there was none.
    pub base: Version,
    /// The new state and ledger. Without them the commit only checks that `base` is current.
    pub next: Option<(State, Bytes)>,
    /// The callers and numbers of the calls whose steps have run. The commit is refused if a ledger of the owners includes one.
    pub runs: Vec<(PeerId, u64)>,
}

/// The version that a [`Commit`] names a record by.
#[must_use]
pub fn version_of(record: Option<&Record>) -> Version {
    record.map(|record| record.version).unwrap_or_default()
}
