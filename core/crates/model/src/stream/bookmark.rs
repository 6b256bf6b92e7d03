//! Ids and positions in a stream with parts. Programs store both, so their forms never change.
//!
//! Each part numbers its own events. A program sees an id whose generation has the part in its highest decimal digits.

use std::fmt;
use std::str::FromStr;

use super::record::{EventId, NotAnId};

/// A generation is a time in milliseconds, and stays below this until the year 2286. JavaScript can count the ids of all parts exactly.
const GENERATIONS_PER_PART: u64 = 10_000_000_000_000;

/// The generation of a [`total`]. No stream has had it.
const TOTAL_GENERATION: u64 = 1;

/// The id in the whole stream of an event of one part.
#[must_use]
pub const fn global_id(index: usize, id: EventId) -> EventId {
    EventId { generation: (index as u64 + 1) * GENERATIONS_PER_PART + id.generation, seq: id.seq }
}

/// The part of such an id, and the id in that part.
#[must_use]
pub fn split_id(id: EventId) -> Option<(usize, EventId)> {
    let index = (id.generation / GENERATIONS_PER_PART).checked_sub(1)?;
    Some((index as usize, EventId { generation: id.generation % GENERATIONS_PER_PART, ..id }))
}

/// Stands in where a result has room for one id, and there is one for each part. It counts events, and names none.
#[must_use]
pub const fn total(events: u64) -> EventId {
    EventId { generation: TOTAL_GENERATION, seq: events }
}

/// Whether it is a [`total`].
#[must_use]
pub const fn is_total(id: EventId) -> bool {
    id.generation == TOTAL_GENERATION
}

/// A position in a stream with any number of parts. Its text is the id of an event for each part, with commas between them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Bookmark {
    /// It is apart from the others, so that a stream with one part needs no allocation.
    first: EventId,
    others: Vec<EventId>,
}

impl Bookmark {
    /// From the positions inside the parts.
    #[doc(hidden)]
    #[must_use]
    pub fn of_parts(positions: impl IntoIterator<Item = EventId>) -> Self {
        let mut ids = positions.into_iter().enumerate().map(|(index, id)| global_id(index, id));
        Self { first: ids.next().unwrap_or_default(), others: ids.collect() }
    }

    /// The positions inside the parts; `None` unless it is of a stream with `count` parts.
    #[doc(hidden)]
    #[must_use]
    pub fn in_parts(&self, count: usize) -> Option<Vec<EventId>> {
        let ids = [&self.first].into_iter().chain(&self.others).enumerate();
        let inside =
            ids.map(|(index, id)| split_id(*id).filter(|(part, _)| *part == index).map(|(_, id)| id));
        inside.collect::<Option<Vec<_>>>().filter(|ids| ids.len() == count)
    }

    /// Its id, if it has only one.
    #[must_use]
    pub fn single(&self) -> Option<EventId> {
        self.others.is_empty().then_some(self.first)
    }

    /// Moves it behind this event, in the part of the event.
    pub fn advance(&mut self, id: EventId) {
        let index = if self.others.is_empty() { Some(0) } else { split_id(id).map(|(index, _)| index) };
        let mut ids = [&mut self.first].into_iter().chain(&mut self.others);
        if let Some(slot) = index.and_then(|index| ids.nth(index)) {
            *slot = id;
        }
    }
}

impl From<EventId> for Bookmark {
    fn from(id: EventId) -> Self {
        Self { first: id, others: Vec::new() }
    }
}

impl fmt::Display for Bookmark {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}", self.first)?;
        self.others.iter().try_for_each(|id| write!(out, ",{id}"))
    }
}

impl FromStr for Bookmark {
    type Err = NotAnId;

    fn from_str(text: &str) -> Result<Self, NotAnId> {
        let mut ids = text.split(',').map(str::parse);
        Ok(Self { first: ids.next().ok_or(NotAnId)??, others: ids.collect::<Result<_, _>>()? })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bookmark_has_the_same_text_for_ever() {
        let id = EventId { generation: 1_700_000_000_000, seq: 7 };
        let mut bookmark = Bookmark::of_parts([EventId::default(); 2]);
        bookmark.advance(global_id(1, id));
        assert_eq!(bookmark.to_string(), "10000000000000-0,21700000000000-7");
        assert_eq!(bookmark.to_string().parse(), Ok(bookmark.clone()));
        assert_eq!(bookmark.in_parts(2), Some(vec![EventId::default(), id]));
        assert_eq!(bookmark.in_parts(3), None);
        assert!(global_id(crate::parts::MAX_PARTS, id).generation < 1 << 53);
    }
}
