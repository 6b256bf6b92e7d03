//! The directory of a stream with parts, and the placement of its events. All of this is stored format.
//!
//! A directory is a stream without events whose codec's name has the number of parts. Every engine of every release fixes that name
//! atomically, and refuses writers with another one. The name is longer than a user's may be, so no program can ask for it.

use std::fmt;

use crate::error::Error;
use crate::format;

/// Follows the number in the name. Earlier releases show the whole name in their error, so it says what to do.
const MARKER: &str = " parts, which need a new handle of ponos 0.4.0 or later, with the codec ";

/// How many events without a key go to one part before the next has its turn. Concurrent ones then share their calls.
pub const EVENTS_PER_TURN: u64 = 128;

/// What is stored under the user's scope and name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Directory {
    /// The number of parts.
    pub count: usize,
    /// The codec of the events.
    pub codec: String,
}

impl Directory {
    /// A directory of `count` parts.
    #[must_use]
    pub fn new(count: usize, codec: &str) -> Self {
        Self { count, codec: format::canonical_codec(codec).to_owned() }
    }

    /// Reads the stored name of a codec. `None` for that of an ordinary stream.
    #[must_use]
    pub fn decode(stored_codec: &str) -> Option<Self> {
        let (count, codec) = stored_codec.split_once(MARKER)?;
        let count = count.parse().ok().filter(|count| (2..=crate::parts::MAX_PARTS).contains(count))?;
        Some(Self::new(count, codec))
    }

    /// The name that is stored as its codec.
    #[must_use]
    pub fn encode(&self) -> String {
        format!("{}{MARKER}{}", self.count, self.codec)
    }

    /// The error for a caller that has expected an ordinary stream.
    #[must_use]
    pub fn error(self) -> Error {
        Error::invalid(format!("{self}, and this handle has one: open it again")).with_source(self)
    }

    /// The cause of such an error.
    #[must_use]
    pub fn of_error(error: &Error) -> Option<Self> {
        std::error::Error::source(error)?.downcast_ref().cloned()
    }

    /// The share of each part in a limit.
    #[must_use]
    pub const fn share(&self, limit: u64) -> u64 {
        limit.div_ceil(self.count as u64)
    }
}

impl fmt::Display for Directory {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "the stream has {} parts", self.count)
    }
}

impl std::error::Error for Directory {}

/// The name whose hash is the part of an event. Without one, any part will do.
#[must_use]
pub fn routing_name<'a>(key: &'a str, dedup_id: &'a str) -> Option<&'a str> {
    [key, dedup_id].into_iter().find(|name| !name.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::name;

    #[test]
    fn its_name_is_the_same_for_ever_and_is_no_codec_of_a_user() {
        let stored = "2 parts, which need a new handle of ponos 0.4.0 or later, with the codec text";
        assert_eq!(Directory::new(2, "str").encode(), stored);
        assert_eq!(Directory::decode(stored), Some(Directory::new(2, "text")));
        assert!(name::check_codec(MARKER).is_err());
    }
}
