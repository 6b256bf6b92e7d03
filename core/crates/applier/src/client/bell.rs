//! The notifications of a server. They only say when to poll, so a lost or a false one costs time and nothing else.

use parking_lot::Mutex;
use ponos_store::notice::Channel;
use tokio::sync::Notify;

use crate::announcement::{Announcement, Hint};

/// With more unread hints, the client polls.
const MAX_HINTS: usize = 256;

/// Wakes the driver of one client.
#[derive(Debug, Default)]
pub struct Bell {
    state: Mutex<State>,
    pub(crate) wake: Notify,
}

#[derive(Debug, Default)]
struct State {
    /// The client's channels, sorted.
    channels: Vec<Channel>,
    rings: Rings,
    /// Each with the number of its commit.
    hints: Vec<(u64, Hint)>,
}

/// The notifications since the last poll.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Rings {
    /// The highest commit with a message for this client.
    pub(crate) commit: u64,
    /// Whether a batch was submitted.
    pub(crate) has_batch: bool,
    /// Whether notifications may have been lost.
    pub(crate) is_cut: bool,
    /// Whether the server sends notifications at all.
    pub(crate) works: bool,
}

impl Bell {
    /// A commit is stored.
    pub fn committed(&self, number: u64, announcement: &Announcement) {
        let State { channels, rings, hints } = &mut *self.state.lock();
        let is_own = |channel: &Channel| channels.binary_search(channel).is_ok();
        hints.extend(
            announcement.hints.iter().filter(|hint| is_own(&hint.channel)).map(|hint| (number, *hint)),
        );
        let is_named = announcement.channels.iter().chain(&announcement.result_channels).any(is_own);
        if announcement.is_for_all || is_named || hints.len() > MAX_HINTS {
            rings.commit = rings.commit.max(number);
            hints.clear();
        } else if hints.is_empty() {
            return;
        }
        self.wake.notify_one();
    }

    /// A client has submitted a batch.
    pub fn submitted(&self) {
        self.state.lock().rings.has_batch = true;
        self.wake.notify_one();
    }

    /// There is a new connection, with notifications or without.
    pub fn connected(&self, has_notifications: bool) {
        self.state.lock().rings.works = has_notifications;
    }

    /// Notifications may have been lost: a connection has ended, or has only now begun to listen.
    pub fn interrupted(&self) {
        self.state.lock().rings.is_cut = true;
        self.wake.notify_one();
    }

    pub(crate) fn set_channels(&self, sorted: &[Channel]) {
        sorted.clone_into(&mut self.state.lock().channels);
    }

    pub(crate) fn rings(&self) -> Rings {
        self.state.lock().rings
    }

    /// Calls for a poll up to this commit.
    pub(crate) fn ring(&self, commit: u64) {
        let rings = &mut self.state.lock().rings;
        rings.commit = rings.commit.max(commit);
    }

    pub(crate) fn take_hints(&self) -> Vec<(u64, Hint)> {
        std::mem::take(&mut self.state.lock().hints)
    }

    /// To be called before each poll.
    pub(crate) fn reset(&self) {
        let rings = &mut self.state.lock().rings;
        *rings = Rings { works: rings.works, ..Rings::default() };
    }
}
