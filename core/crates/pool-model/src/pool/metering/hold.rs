//! Holds: pauses of a kind or a tenant that end by themselves. A handler sets one, or a budget that is used up.

use bytes::Bytes;
use smol_str::SmolStr;

use crate::pool::wire::{Wire, structs};

structs! {
    /// One hold. A limit has a list of them, with one for each kind and budget.
    pub struct TimedHold {
        /// The only kind of a tenant that it holds; empty if it holds all tasks of its limit.
        pub kind: SmolStr,
        /// The budget that has caused it; empty if a handler has set it.
        pub budget: SmolStr,
        /// When the budget has decided it. Workers pass holds on in any order, and the newest counts.
        pub stamp: u64,
        /// When the next task may start, in microseconds.
        pub next: u64,
        /// How far each start moves that time on, in microseconds.
        pub interval: u64,
        /// When it is deleted.
        pub expires: u64,
        /// When the wait is expected to end. A budget lets a task ask again before that.
        pub due: u64,
    }
}

impl TimedHold {
    /// The hold that a handler sets.
    #[must_use]
    pub fn until(time: u64) -> Self {
        Self { next: time * 1_000, expires: time, due: time, ..Self::default() }
    }

    /// Until when it blocks starts, if it does.
    #[must_use]
    pub fn blocks_until(&self, now: u64) -> Option<u64> {
        Some(self.next.div_ceil(1_000).min(self.expires)).filter(|until| *until > now)
    }

    /// Whether it applies to the tasks of this kind.
    #[must_use]
    pub fn covers(&self, kind: &str) -> bool {
        self.kind.is_empty() || self.kind == kind
    }
}

/// The holds in a stored row.
#[must_use]
pub fn holds_in(row: Option<Bytes>) -> Vec<TimedHold> {
    row.and_then(Wire::decode).unwrap_or_default()
}
