//! The notification of a commit. Any role can read or forge one, so it has no data and only says when to poll.

use std::collections::BTreeSet;

use ponos_store::notice::Channel;

/// The clients that a commit concerns.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Announcement {
    /// Whether all poll.
    pub is_for_all: bool,
    /// Those with one of these channels poll.
    pub channels: BTreeSet<Channel>,
    /// The same for the ends of tasks. These alone need a notification only while some client waits for results.
    pub result_channels: BTreeSet<Channel>,
    /// The progress of streams, for which idle consumers poll one after the other.
    pub hints: Vec<Hint>,
}

impl Announcement {
    /// Whether it can concern a client that waits for no result.
    #[must_use]
    pub fn is_needed(&self) -> bool {
        self.is_for_all || !self.channels.is_empty() || !self.hints.is_empty()
    }
}

/// A new position of a stream or of one of its groups.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hint {
    /// The stream.
    pub channel: Channel,
    /// The hash of the group's name; absent for the stream itself.
    pub group: Option<u64>,
    /// The last event that was published, or that the group has taken.
    pub seq: u64,
}
