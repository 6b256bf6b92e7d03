//! The identity of a part: its number, the ids of its events in the whole, and whether it is current.

use std::sync::atomic::Ordering::Relaxed;

use ponos_engine::stream::StreamListener;
use ponos_model::error::{Error, Result};
use ponos_model::stream::bookmark;
use ponos_model::stream::record::EventId;

use crate::stream::{Event, Item, Shared};

impl Shared {
    /// 0 for a stream without parts.
    pub(in crate::stream) fn part_index(&self) -> usize {
        self.part.map_or(0, |part| part.index)
    }

    /// Names the part in the error of an outage.
    pub(in crate::stream) fn explain(&self, error: Error) -> Error {
        match self.part {
            Some(part) => part.explain(error),
            None => error,
        }
    }

    /// The id that programs see.
    pub(in crate::stream) fn global_id(&self, id: EventId) -> EventId {
        self.part.map_or(id, |part| bookmark::global_id(part.index, id))
    }

    /// The reverse; `None` for an id of another part.
    pub(in crate::stream) fn own_id(&self, id: EventId) -> Option<EventId> {
        let Some(part) = self.part else { return Some(id) };
        bookmark::split_id(id).filter(|(index, _)| *index == part.index).map(|(_, id)| id)
    }

    pub(super) fn global_event(&self, event: Event) -> Event {
        Event { id: self.global_id(event.id), ..event }
    }

    /// An item with the ids that programs see.
    pub(in crate::stream) fn global_item<E>(
        &self,
        mut item: Item<E>,
        event_of: impl FnOnce(&mut E) -> &mut Event,
    ) -> Item<E> {
        match &mut item {
            Item::Event(given) => {
                let event = event_of(given);
                event.id = self.global_id(event.id);
            }
            Item::Gap(gap) => {
                gap.first_missing = self.global_id(gap.first_missing);
                gap.next = self.global_id(gap.next);
            }
            Item::Deleted => {}
        }
        item
    }

    /// Has the directory of a dead-letter stream checked soon: that stream may have been destroyed since the consumer joined.
    pub(in crate::stream) fn note_dead_letter(&self, stream: &str) {
        if self.part.is_some() {
            self.written_dead_letters.lock().insert(stream.to_owned());
        }
    }

    /// Notes whether its name belongs to a stream with other parts. Then its readers and sinks wake up, ask, and get the error.
    pub(in crate::stream) fn set_replaced(&self, is_replaced: bool) {
        if !self.is_replaced.swap(is_replaced, Relaxed) && is_replaced {
            self.local.doubt_all();
        }
    }

    pub(in crate::stream) fn check_part_is_current(&self) -> Result<()> {
        if self.part.is_some() && self.is_replaced.load(Relaxed) {
            return Err(Error::invalid(
                "the stream was deleted, and created again with other parts or another codec: open it again",
            ));
        }
        Ok(())
    }

    /// Whether it is known to be an ordinary stream, in the generation that it has now.
    pub(super) fn exists_without_parts(&self) -> bool {
        let generation = self.tracker.reading().generation;
        generation > 0 && generation == self.local.last().generation && !self.is_replaced.load(Relaxed)
    }
}
