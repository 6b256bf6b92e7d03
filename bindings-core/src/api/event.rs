//! Events: changes of a map, and entries of a stream.

use ponos::{Bytes, EventId, Reason, Shape};

use crate::args::{Headers, Moment, Value};
use crate::items::Kept;

/// What happened to a map.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(apigen, numbered, go_prefix = "Event")]
pub enum EventKind {
    /// A key has a new value.
    Set,
    /// A key was removed.
    Delete,
    /// A key's time to live has ended, and it was removed.
    Expire,
    /// All keys were removed.
    Clear,
    /// The watcher has received everything up to this revision. From now on it gets changes as they happen.
    Synced,
    /// Changes were missed and are not available one by one. The events that follow, up to the next change,
    /// are the difference between the old local copy and the content of the engine.
    Resynced,
}

impl EventKind {
    pub(crate) const fn of(event: &ponos::Event) -> Self {
        match event {
            ponos::Event::Set { .. } => Self::Set,
            ponos::Event::Delete { .. } => Self::Delete,
            ponos::Event::Expire { .. } => Self::Expire,
            ponos::Event::Clear { .. } => Self::Clear,
            ponos::Event::Synced { .. } => Self::Synced,
            _ => Self::Resynced,
        }
    }
}

/// A change of a map.
///
/// If the watcher was too slow, one event can stand for several changes of a key. Then `coalesced` is their
/// number, and `old` is the value before the first of them.
#[doc(alias = "change")]
#[derive(Clone, Debug)]
#[cfg_attr(apigen, matched_by = "kind key value")]
pub struct Event(pub ponos::Event);

/// # Fields
impl Event {
    /// What happened. After `synced` the watcher gets changes as they happen. `resynced` means that changes
    /// were missed, and that the events up to the next change are the difference.
    #[must_use]
    pub const fn kind(&self) -> EventKind {
        EventKind::of(&self.0)
    }

    /// The key; nothing for events about the whole map.
    #[must_use]
    pub fn key(&self) -> Option<&str> {
        self.0.key().map(|key| &**key)
    }

    /// The new value of a `set`.
    #[must_use]
    pub fn value(&self) -> Option<Value> {
        if let ponos::Event::Set { value, .. } = &self.0 { Some(value.clone()) } else { None }
    }

    /// Whether the new value is plain, a list or a set.
    #[must_use]
    pub const fn shape(&self) -> Option<Shape> {
        if let ponos::Event::Set { shape, .. } = &self.0 { Some(*shape) } else { None }
    }

    /// The value before the change, if it is known.
    #[must_use]
    pub fn old(&self) -> Option<Value> {
        self.0.old().cloned()
    }

    /// Whether the value before was plain, a list or a set.
    #[must_use]
    pub fn old_shape(&self) -> Option<Shape> {
        self.0.old().map(|_| self.0.old_shape())
    }

    /// The revision of the change.
    #[must_use]
    pub const fn revision(&self) -> u64 {
        self.0.revision()
    }

    /// How many changes the event stands for; 0 for `synced` and `resynced`.
    #[must_use]
    pub const fn coalesced(&self) -> u32 {
        self.0.coalesced()
    }

    /// Why the map was `resynced`.
    #[must_use]
    pub const fn reason(&self) -> Option<Reason> {
        if let ponos::Event::Resynced { reason, .. } = &self.0 { Some(*reason) } else { None }
    }
}

/// An event of a stream.
#[doc(alias = "event")]
#[derive(Clone, Debug)]
#[cfg_attr(apigen, matched_by = "topic value")]
pub struct StreamEvent(pub Kept);

/// # Fields
impl StreamEvent {
    /// Its id: a generation of the stream and a number, such as "1700000000000-7". It is never used for
    /// another event.
    #[must_use]
    pub const fn id(&self) -> EventId {
        self.0.id()
    }

    /// The topic that it was published to.
    #[must_use]
    pub fn topic(&self) -> &str {
        self.0.topic()
    }

    /// The ordering key that it was published with.
    #[must_use]
    pub fn key(&self) -> Option<&str> {
        self.0.key()
    }

    /// Names and values that were published with the payload.
    #[must_use]
    pub fn headers(&self) -> Headers {
        Headers(self.0.headers().into_iter().map(|(name, value)| (name.to_owned(), value)).collect())
    }

    /// The payload, decoded by the codec of the stream.
    #[must_use]
    pub fn value(&self) -> Value {
        self.0.payload()
    }

    /// When it was published, by the engine's clock. For a delayed event, that is the end of its delay.
    #[must_use]
    pub const fn at(&self) -> Moment {
        self.0.at()
    }
}

/// # What follows from them
impl StreamEvent {
    /// Its number in the stream. Numbers are contiguous, and start at 1 again if the stream is deleted. Each part has its own.
    #[must_use]
    pub const fn seq(&self) -> u64 {
        self.0.id().seq
    }

    /// The payload as bytes.
    #[must_use]
    pub fn payload(&self) -> Bytes {
        self.0.payload()
    }
}
