//! What a client knows of one stream: how far it goes, and its latest events.
//!
//! Everything here is short work under one lock, on whichever thread brings a change. Readers and sinks look here
//! first, and read from the engine what is not here (any more).

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_engine::stream::StreamListener;
use ponos_model::stream::cursor::{Cursor, Step};
use ponos_model::stream::record::{Batch, EventId};
use ponos_model::stream::rotation::Taken;
use tokio::sync::{Notify, watch};

use super::seats::Seats;

/// How many bytes of events are kept for readers and sinks that are a moment behind.
const KEPT: usize = 1 << 20;

/// How far a stream goes, as far as it is known here.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub(super) struct Known {
    /// The last event; of generation 0 if the stream does not exist.
    pub(super) last: EventId,
    /// The newest generation that is over; 0 if none is.
    pub(super) over: u64,
    /// Rises when something may have been missed, or the policy has changed: what is known is to be asked for again.
    pub(super) doubts: u64,
    /// Whether the stream is closed here.
    pub(super) closed: bool,
}

/// What all readers and sinks of a stream in one client share.
#[derive(Default)]
pub(super) struct LocalStream {
    known: watch::Sender<Known>,
    recent: Mutex<Recent>,
    /// When the next delayed event is due.
    due: watch::Sender<Option<u64>>,
    /// Whether notifications may get lost just now.
    deaf: AtomicBool,
    /// The sinks to wake when a group changes.
    groups: Mutex<HashMap<String, Vec<Arc<Notify>>>>,
    pub(super) seats: Seats,
}

/// The latest events, without holes.
#[derive(Default)]
struct Recent {
    batches: VecDeque<Arc<Batch>>,
    bytes: usize,
}

impl LocalStream {
    pub(super) fn known(&self) -> Known {
        *self.known.borrow()
    }

    pub(super) fn watch(&self) -> watch::Receiver<Known> {
        self.known.subscribe()
    }

    pub(super) fn watch_due(&self) -> watch::Receiver<Option<u64>> {
        self.due.subscribe()
    }

    /// Whether all notifications reach it.
    pub(super) fn hears(&self) -> bool {
        !self.deaf.load(Ordering::Acquire)
    }

    /// Wakes `notify` when a group changes.
    pub(super) fn watch_group(&self, group: &str, notify: Arc<Notify>) {
        self.groups.lock().entry(group.to_owned()).or_default().push(notify);
    }

    pub(super) fn unwatch_group(&self, group: &str, notify: &Arc<Notify>) {
        let mut groups = self.groups.lock();
        if let Some(watching) = groups.get_mut(group) {
            watching.retain(|other| !Arc::ptr_eq(other, notify));
            if watching.is_empty() {
                groups.remove(group);
            }
        }
    }

    /// The batch that is next at `cursor`, if it is among the latest.
    pub(super) fn recent(&self, cursor: &Cursor) -> Option<Arc<Batch>> {
        let recent = self.recent.lock();
        let at = recent.batches.partition_point(|batch| cursor.step(batch) == Step::Seen);
        recent.batches.get(at).filter(|batch| matches!(cursor.step(batch), Step::Next(_))).cloned()
    }

    /// Has all readers and sinks ask the engine again.
    pub(super) fn doubt_all(&self) {
        self.known.send_modify(|known| known.doubts += 1);
        for notify in self.groups.lock().values().flatten() {
            notify.notify_one();
        }
    }

    /// All that wait are at the end.
    pub(super) fn close(&self) {
        self.known.send_modify(|known| known.closed = true);
        for notify in self.groups.lock().values().flatten() {
            notify.notify_one();
        }
    }

    /// The delayed events that were due are being appended.
    pub(super) fn released(&self) {
        self.due.send_if_modified(|due| {
            *due = None;
            false
        });
    }

    /// What the engine said of the end of the stream.
    pub(super) fn learn(&self, last: EventId) {
        if self.advance(last) {
            *self.recent.lock() = Recent::default(); // others may have the numbers of these events by now
        }
    }

    /// The engine has trimmed the events before this one.
    pub(super) fn forget_before(&self, first: u64) {
        let mut recent = self.recent.lock();
        while let Some(trimmed) = recent.batches.pop_front_if(|batch| batch.last() < first) {
            recent.bytes -= size(&trimmed);
        }
    }

    /// Takes in how far the stream goes; whether that is in another generation than before.
    fn advance(&self, last: EventId) -> bool {
        let mut turned = false;
        self.known.send_if_modified(|known| {
            // Ignore a smaller position: it comes from an old generation or a late reply. Generation 0 means that the stream was deleted.
            let is_new = last > known.last || (last.generation == 0 && known.last.generation != 0);
            if is_new {
                turned = last.generation != known.last.generation;
                if turned {
                    known.over = known.over.max(known.last.generation);
                }
                known.last = last;
            }
            is_new && self.known.receiver_count() > 0 // mostly nobody waits, and waking nobody takes a while too
        });
        turned
    }
}

impl Recent {
    fn push(&mut self, batch: &Batch) {
        let follows = self
            .batches
            .back()
            .is_some_and(|back| back.generation == batch.generation && back.last() + 1 == batch.first);
        if !follows {
            self.batches.clear();
            self.bytes = 0;
        }
        self.bytes += size(batch);
        self.batches.push_back(Arc::new(batch.clone()));
        while self.bytes > KEPT && self.batches.len() > 1 {
            let oldest = self.batches.pop_front();
            self.bytes -= oldest.map_or(0, |oldest| size(&oldest));
        }
    }
}

fn size(batch: &Batch) -> usize {
    batch.records.iter().map(|record| record.packed().len()).sum()
}

impl StreamListener for LocalStream {
    fn wants_events(&self) -> bool {
        self.known.receiver_count() > 0
    }

    fn last(&self) -> EventId {
        self.known().last
    }

    fn appended(&self, batch: &Batch) {
        if batch.generation < self.last().generation {
            return; // it was overtaken by what has become of the stream since
        }
        self.recent.lock().push(batch);
        self.advance(EventId { generation: batch.generation, seq: batch.last() });
    }

    fn grown(&self, last: EventId) {
        self.learn(last);
        if last.generation == 0 {
            self.groups.lock().values().flatten().for_each(|notify| notify.notify_one());
        }
    }

    fn removed(&self, _id: EventId) {
        *self.recent.lock() = Recent::default();
        self.known.send_modify(|known| known.doubts += 1);
    }

    fn delayed(&self, due: u64) {
        self.due.send_if_modified(|known| {
            let sooner = known.is_none_or(|known| known != due);
            *known = Some(due);
            sooner
        });
    }

    fn group_changed(&self, group: &str) {
        for notify in self.groups.lock().get(group).into_iter().flatten() {
            notify.notify_one();
        }
    }

    fn taken(&self, taken: &Taken) {
        self.seats.note_taken(taken);
    }

    fn group_delays(&self, last: u64) -> Option<Vec<(u64, Duration)>> {
        let delays = self.seats.delays(self.last().seq, last);
        // Each reader and each consumer has a receiver.
        (!delays.is_empty() && delays.len() == self.known.receiver_count()).then_some(delays)
    }

    fn awaits_taken(&self) -> bool {
        self.seats.awaits_taken()
    }

    fn lost(&self) {
        self.deaf.store(true, Ordering::Release); // what was missed is asked for once it can be
    }

    fn restored(&self) {
        self.doubt_all();
        self.deaf.store(false, Ordering::Release);
    }
}

impl std::fmt::Debug for LocalStream {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "LocalStream({:?})", self.known())
    }
}
