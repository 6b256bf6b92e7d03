//! The messages that wait for one subscriber. If it is slow, the oldest make room and are counted in a gap.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::filter::Filter;

/// A message that was published.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Message {
    /// Its topic.
    pub topic: Bytes,
    /// Its payload.
    pub payload: Bytes,
    /// The filter that it has matched.
    pub filter: Arc<Filter>,
}

/// An item of a subscription.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Received {
    /// A message.
    Message(Message),
    /// Messages are missing, or may be.
    Gap {
        /// How many the buffer has dropped at this place. Nothing if a peer was silent: then any number may be missing, also none.
        count: Option<u64>,
    },
}

impl Received {
    /// About how many bytes of memory it takes.
    const fn weight(&self) -> usize {
        match self {
            Self::Message(message) => 128 + message.topic.len() + message.payload.len(),
            Self::Gap { .. } => 0,
        }
    }
}

pub(super) struct Buffer {
    state: Mutex<State>,
    filled: Notify,
    capacity: usize,
}

#[derive(Default)]
struct State {
    items: VecDeque<Received>,
    bytes: usize,
    is_closed: bool,
}

impl State {
    fn pop(&mut self) -> Option<Received> {
        self.items.pop_front().inspect(|item| self.bytes -= item.weight())
    }

    /// Replaces the oldest items by one gap, until no more than `room` bytes are left.
    fn shed(&mut self, room: usize) {
        let mut lost = Some(0);
        while self.bytes > room {
            let count = if let Some(Received::Gap { count }) = self.pop() { count } else { Some(1) };
            lost = lost.zip(count).map(|(lost, count)| lost + count);
        }
        if lost != Some(0) {
            self.items.push_front(Received::Gap { count: lost });
        }
    }
}

impl Buffer {
    pub(super) fn new(capacity: usize) -> Self {
        Self { state: Mutex::default(), filled: Notify::new(), capacity }
    }

    /// Adds an item. A message that is larger than the buffer stays until the next one comes.
    pub(super) fn push(&self, item: Received) {
        let mut state = self.state.lock();
        let was_empty = state.items.is_empty();
        match item {
            Received::Message(_) => state.shed(self.capacity.saturating_sub(item.weight())),
            Received::Gap { .. } if state.items.back() == Some(&item) => return,
            Received::Gap { .. } => {}
        }
        state.bytes += item.weight();
        state.items.push_back(item);
        drop(state);
        if was_empty {
            self.filled.notify_waiters();
        }
    }

    pub(super) fn has_gap(&self) -> bool {
        self.state.lock().items.iter().any(|item| matches!(item, Received::Gap { .. }))
    }

    /// Removes the messages that `is_taken` accepts.
    pub(super) fn hand_over(&self, mut is_taken: impl FnMut(&Message) -> bool) {
        let state = &mut *self.state.lock();
        state.items.retain(|item| !matches!(item, Received::Message(message) if is_taken(message)));
        state.bytes = state.items.iter().map(Received::weight).sum();
    }

    pub(super) fn close(&self) {
        self.state.lock().is_closed = true;
        self.filled.notify_waiters();
    }

    pub(super) fn is_closed(&self) -> bool {
        self.state.lock().is_closed
    }

    pub(super) async fn ready(&self) {
        let filled = self.filled.notified();
        if self.read(|state| state.items.is_empty()) == Some(true) {
            filled.await;
        }
    }

    /// Nothing at the end.
    fn read<T>(&self, read: impl FnOnce(&mut State) -> T) -> Option<T> {
        let state = &mut *self.state.lock();
        (!state.is_closed || !state.items.is_empty()).then(|| read(state))
    }

    pub(super) fn take(&self, most: usize) -> Option<Vec<Received>> {
        self.read(|state| {
            let taken: Vec<_> = state.items.drain(..most.min(state.items.len())).collect();
            state.bytes -= taken.iter().map(Received::weight).sum::<usize>();
            taken
        })
    }

    pub(super) async fn next(&self) -> Option<Received> {
        loop {
            match self.read(State::pop)? {
                Some(item) => return Some(item),
                None => self.ready().await,
            }
        }
    }
}
