//! Where a job is in its life, and the names of its runs.

/// Names one run of a job. Whatever is written for the job carries it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Token {
    /// The epoch of the slot in which it was started.
    pub epoch: u64,
    /// Which start of the job it is, from 1.
    pub start: u64,
}

/// Why a job is dead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum Cause {
    /// It failed as often as it may.
    Failed,
    /// Its nodes died under it as often as they may.
    Crashed,
    /// It had not ended by its deadline.
    Deadline,
}

/// Where a job is in its life.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum State {
    /// Others have to be done first.
    Blocked,
    /// It waits for this moment.
    Delayed(u64),
    /// It can start.
    #[default]
    Queued,
    /// A node works on it, since this moment.
    Running(Token, u64),
    /// Its handler has returned, and somebody else will say how this start of it ended, until this moment.
    Awaiting(u64, u64),
    /// It was started before, and starts again at this moment.
    Retrying(u64),
    /// It failed as often as it may, and waits for somebody to see to it.
    Parked,
    /// It was done at this moment.
    Done(u64),
    /// It was given up at this moment.
    Dead(u64, Cause),
    /// Somebody did not want it any more.
    Cancelled(u64),
}

/// What is counted of a job: see [`super::super::limit::Meter`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    /// It has not ended, and nobody works on it.
    Waiting,
    /// Somebody works on it.
    Running,
    /// It is over.
    Ended,
}

impl State {
    /// What is counted of it.
    #[must_use]
    pub const fn phase(&self) -> Phase {
        match self {
            Self::Running(..) | Self::Awaiting(..) => Phase::Running,
            Self::Done(_) | Self::Dead(..) | Self::Cancelled(_) => Phase::Ended,
            _ => Phase::Waiting,
        }
    }

    /// Whether it was given up.
    #[must_use]
    pub const fn is_dead(&self) -> bool {
        matches!(self, Self::Dead(..))
    }

    /// When it ended.
    #[must_use]
    pub const fn ended(&self) -> Option<u64> {
        match self {
            Self::Done(at) | Self::Dead(at, _) | Self::Cancelled(at) => Some(*at),
            _ => None,
        }
    }
}
