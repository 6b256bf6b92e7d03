//! Requests to the log of a stream, and its answers. The rules are in `machine/publish.rs` of the crate `ponos-store`.

use std::sync::Arc;

use super::record::{EventId, Record};

/// A count or time that is no limit. Lua can still add to it exactly.
pub const NO_LIMIT_MARKER: u64 = 1 << 50;

/// How long an id is remembered at least, in milliseconds, as long as there are not more than [`DEDUP_IDS`] newer ones.
pub const DEDUP_WINDOW: u64 = 120_000;
/// How many ids are remembered at least.
pub const DEDUP_IDS: usize = 1_000_000;

/// What happens if a stream is full and a group has not acknowledged the oldest events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum WhenBehind {
    /// They are kept, up to four times the limits; then publishing is refused.
    #[default]
    Keep,
    /// They are removed, and the group gets a gap.
    Skip,
    /// They are kept, and publishing is refused at once.
    Reject,
}

impl WhenBehind {
    /// The factor by which a stream may exceed its limits for a group that is behind. `None` if groups do not count.
    #[must_use]
    pub const fn slack(self) -> Option<u64> {
        match self {
            Self::Keep => Some(SLACK),
            Self::Reject => Some(1),
            Self::Skip => None,
        }
    }

    /// Its name.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Keep => "keep",
            Self::Skip => "skip",
            Self::Reject => "reject",
        }
    }
}

/// How many times as long as wanted a log may grow for a group that is behind.
pub const SLACK: u64 = 4;

/// How much a stream keeps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Retention {
    /// The most events.
    pub max_len: u64,
    /// The most bytes of packed events.
    pub max_bytes: u64,
    /// The maximum age in milliseconds; 0 for no limit.
    pub max_age: u64,
    /// What happens to events that a group has not acknowledged.
    pub when_behind: WhenBehind,
}

/// The limits of a caller that trims only by those of the stream's [policy](crate::policy).
pub const KEEP_ALL: Retention = Retention {
    max_len: NO_LIMIT_MARKER,
    max_bytes: NO_LIMIT_MARKER,
    max_age: 0,
    when_behind: WhenBehind::Keep,
};

impl Default for Retention {
    fn default() -> Self {
        Self { max_len: 1_000_000, max_bytes: 256 << 20, max_age: 0, when_behind: WhenBehind::Keep }
    }
}

/// An event on its way into the log.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Item {
    /// The event.
    pub record: Record,
    /// An id by which the log recognises that it has it already; empty for none.
    pub dedup: Box<str>,
    /// Milliseconds until it is appended; 0 for now.
    pub delay: u64,
}

/// What is to be published in one step.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Publish {
    /// The events, at least one; shared, because an engine keeps the request until it is sure of the answer.
    pub items: Arc<[Item]>,
    /// Refused unless this is the number of the last event.
    pub expect_last: Option<u64>,
    /// Refused unless the stream exists.
    pub if_exists: bool,
    /// Set when it may have been done before: no later than this event it was surely not.
    pub retry_after: Option<EventId>,
}

/// Why publishing was refused; nothing has changed then.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[repr(u8)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Refusal {
    /// The last event has another number.
    LastDiffers = 1,
    /// There is no such stream.
    Missing = 2,
    /// The log is full of events that a group has not settled.
    Full = 3,
    /// It may have been published before, and the log does not reach back far enough to say.
    Unknown = 4,
}

impl Refusal {
    /// The refusal that an engine wrote as this number.
    #[must_use]
    pub const fn from_u8(number: u8) -> Option<Self> {
        Some(match number {
            1 => Self::LastDiffers,
            2 => Self::Missing,
            3 => Self::Full,
            4 => Self::Unknown,
            _ => return None,
        })
    }
}

/// What became of one event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Fate {
    /// It is in the log under this number.
    Appended(u64),
    /// An event with its id was there before: its number, or 0 if that one is still delayed.
    Duplicate(u64),
    /// It will be appended when its time has come.
    Delayed,
}

/// What became of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Verdict {
    /// It is done: what became of each event.
    Done {
        /// The incarnation of the stream.
        generation: u64,
        /// In the order of the request.
        fates: Vec<Fate>,
    },
    /// It was refused.
    Refused(Refusal),
}
