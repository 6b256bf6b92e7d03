//! The notifications of a server. They only say when to poll, so a lost or a false one costs time and nothing else.

use parking_lot::Mutex;
use ponos_store::notice::Channel;
use tokio::sync::Notify;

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
}

/// The notifications since the last poll.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Rings {
    /// The highest commit with a message for this client.
    pub(crate) commit: u64,
    /// Whether a batch was submitted.
    pub(crate) has_batch: bool,
    /// Whether the connection has ended.
    pub(crate) is_cut: bool,
    /// Whether the server sends notifications at all.
    pub(crate) works: bool,
}

impl Bell {
    /// A commit has messages for these channels, or for any.
    pub fn committed(&self, number: u64, channels: Option<&[Channel]>) {
        let mut state = self.state.lock();
        let is_own = |channel| state.channels.binary_search(channel).is_ok();
        if channels.is_none_or(|channels| channels.iter().any(is_own)) {
            state.rings.commit = state.rings.commit.max(number);
            self.wake.notify_one();
        }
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

    /// The connection has ended.
    pub fn disconnected(&self) {
        self.state.lock().rings.is_cut = true;
        self.wake.notify_one();
    }

    pub(crate) fn set_channels(&self, sorted: &[Channel]) {
        sorted.clone_into(&mut self.state.lock().channels);
    }

    pub(crate) fn rings(&self) -> Rings {
        self.state.lock().rings
    }

    /// To be called before each poll.
    pub(crate) fn reset(&self) {
        let rings = &mut self.state.lock().rings;
        *rings = Rings { works: rings.works, ..Rings::default() };
    }
}
