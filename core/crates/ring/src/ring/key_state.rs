//! The state of a key, as a step reads and changes it.

use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_ring_model::commands::stateful::State;

/// The state of a key during one step of a [command](super::Store::define). Changes are stored if the step succeeds.
#[derive(Clone, Debug)]
pub struct KeyState {
    pub(super) key: Bytes,
    pub(super) now: Duration,
    pub(super) wall_ms: u64,
    pub(super) state: State,
}

impl KeyState {
    /// The key that the caller has named.
    #[must_use]
    pub fn key(&self) -> &str {
        str::from_utf8(&self.key).unwrap_or_default()
    }

    /// The ring's time since 1970. Use it in place of the wall clock: it does not follow a step of that, and does not go back by
    /// more than a millisecond when the key moves to another peer.
    #[must_use]
    pub const fn now(&self) -> Duration {
        self.now
    }

    /// The same moment by the machine's clock, in milliseconds: for a deadline that a caller names as a date.
    #[doc(hidden)]
    #[must_use]
    pub const fn wall_ms(&self) -> u64 {
        self.wall_ms
    }

    /// The value; nothing if the key is absent or has expired.
    #[must_use]
    pub const fn value(&self) -> Option<&Bytes> {
        self.state.value.as_ref()
    }

    /// How long the value still lives; nothing if it does not expire.
    #[must_use]
    pub fn ttl(&self) -> Option<Duration> {
        self.state.expires.map(|end| Duration::from_millis(end.saturating_sub(time::whole_ms(self.now))))
    }

    /// Replaces the value. Its time to live stays as it is.
    pub fn set(&mut self, value: impl Into<Bytes>) {
        self.state.value = Some(value.into());
    }

    /// Lets the value expire after this time, in whole milliseconds, or never.
    pub fn set_ttl(&mut self, ttl: Option<Duration>) {
        self.state.expires = ttl.map(|ttl| time::whole_ms(self.now).saturating_add(time::whole_ms(ttl)));
    }

    /// Removes the key.
    pub fn delete(&mut self) {
        self.state = State::default();
    }
}
