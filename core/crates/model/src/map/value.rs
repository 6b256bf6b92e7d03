//! What a map holds: keys, entries and the shape of a value.

use std::fmt;
use std::num::NonZeroU64;
use std::str::FromStr;
use std::sync::Arc;

use bytes::Bytes;

use crate::stream::record::{EventId, NotAnId};

/// A map's key: non-empty UTF-8, cheap to clone.
pub type Key = Arc<str>;

/// The moment, in milliseconds of the engine's clock since 1970, at which an entry stops to exist.
pub type Deadline = NonZeroU64;

/// The kind of a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default, Hash)]
#[repr(u8)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Shape {
    /// Bytes, as the user or a codec wrote them. Counters are decimal text.
    #[default]
    Plain = 0,
    /// Items in order; an item can occur more than once.
    List = 1,
    /// Items in the order in which they were added first, each once.
    Set = 2,
}

impl Shape {
    /// The shape that was written as this number.
    #[must_use]
    pub const fn from_u8(number: u8) -> Option<Self> {
        match number {
            0 => Some(Self::Plain),
            1 => Some(Self::List),
            2 => Some(Self::Set),
            _ => None,
        }
    }
}

/// One key's value, with the revision that last changed it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The bytes: for lists and sets the items as [`super::items`] frames them.
    pub value: Bytes,
    /// The revision of the last change of this entry.
    pub revision: u64,
    /// When its time to live ends, by the engine's clock.
    pub expires: Option<Deadline>,
    /// Whether the value is plain, a list or a set.
    pub shape: Shape,
}

impl Entry {
    /// Whether the entry still exists at `now`.
    #[must_use]
    pub fn alive(&self, now: u64) -> bool {
        self.expires.is_none_or(|deadline| deadline.get() > now)
    }

    /// The items of a list or set; `None` for a plain value.
    #[must_use]
    pub fn items(&self) -> Option<Vec<Bytes>> {
        (self.shape != Shape::Plain).then(|| super::items::split(&self.value).collect())
    }
}

/// A point in the history of one map: a revision inside a generation.
///
/// Generation 0 means that the map does not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Default, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Position {
    /// The generation. A new one begins when the map is deleted, or when the server may have lost changes.
    pub generation: u64,
    /// The last change of that generation.
    pub revision: u64,
}

impl fmt::Display for Position {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}-{}", self.generation, self.revision)
    }
}

impl FromStr for Position {
    type Err = NotAnId;

    fn from_str(text: &str) -> Result<Self, NotAnId> {
        // Written as the places of a stream are.
        let EventId { generation, seq } = text.parse()?;
        Ok(Self { generation, revision: seq })
    }
}
