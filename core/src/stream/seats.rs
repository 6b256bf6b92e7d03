//! The places of a client's consumers in the [rotations](ponos_model::stream::rotation) of their groups.

use std::sync::{Arc, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::time::Instant;
use ponos_model::hash;
use ponos_model::stream::record::EventId;
use ponos_model::stream::rotation::{Rotation, Taken};

/// The state that one consumer shares with the notices of its stream.
#[derive(Default)]
pub(super) struct Seat {
    /// Absent if it asks for each event at once.
    pub(super) rotation: Option<Rotation>,
    /// The last notice of taken events, until the consumer has read it.
    pub(super) taken: Option<EventId>,
    /// While it leaves events to others: the group's cursor, and when it asks itself.
    pub(super) waiting: Option<(u64, Instant)>,
    /// The last event that the engine has hinted at.
    hinted: u64,
}

/// Each with the name of its group.
#[derive(Default)]
pub(super) struct Seats(Mutex<Vec<(String, Weak<Mutex<Seat>>)>>);

impl Seats {
    pub(super) fn add(&self, group: &str) -> Arc<Mutex<Seat>> {
        let seat = Arc::default();
        self.0.lock().push((group.to_owned(), Arc::downgrade(&seat)));
        // This drops the seats of consumers that have ended.
        self.for_each(|_, _| ());
        seat
    }

    fn for_each(&self, mut visit: impl FnMut(&str, &mut Seat)) {
        self.0
            .lock()
            .retain(|(group, seat)| seat.upgrade().inspect(|seat| visit(group, &mut seat.lock())).is_some());
    }

    pub(super) fn note_taken(&self, taken: &Taken) {
        self.for_each(|group, seat| {
            if group == taken.group {
                seat.taken = Some(taken.last);
            }
        });
    }

    pub(super) fn awaits_taken(&self) -> bool {
        let mut awaits = false;
        self.for_each(|_, seat| awaits |= seat.waiting.is_some() && seat.taken.is_none());
        awaits
    }

    /// The delays of the consumers that are not first for any event behind `known`, by the hashes of their groups.
    pub(super) fn delays(&self, known: u64, last: u64) -> Vec<(u64, Duration)> {
        let mut delays = Vec::new();
        self.for_each(|group, seat| {
            let before = std::mem::replace(&mut seat.hinted, last).max(known);
            let delay =
                seat.rotation.map(|rotation| rotation.delay(before, last)).filter(|delay| !delay.is_zero());
            delays.extend(delay.map(|delay| (hash::stable(group.as_bytes()), delay)));
        });
        delays
    }
}
