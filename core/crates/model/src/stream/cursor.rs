//! A position in a stream: what it has not seen comes in order and once, and what it cannot see any more is reported as a gap.
//!
//! Guarantees: numbers only rise within an incarnation of the stream; between two events, every number that is missing is
//! either an event that was removed or stands in a [`Gap`].
//! Relies on: pages of the log begin with the first event that is still there, if that is later than what was asked.

use super::record::{Batch, EventId, Record};

/// What a batch means to a position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// Its records from this number on are next.
    Next(u64),
    /// All of it was seen.
    Seen,
    /// Events between were missed: they are to be read from the log, or, if it comes from there, are gone.
    Hole,
    /// It belongs to a newer incarnation of the stream.
    NewGeneration,
}

/// Events that are not available any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Gap {
    /// The first of them.
    pub first_missing: EventId,
    /// The first event after them.
    pub next: EventId,
    /// How many events are missing.
    pub count: u64,
}

/// What a new generation of a stream means to a position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transition {
    /// It goes on as if nothing had happened.
    On,
    /// The engine has lost events that were seen here: those of the gap. Others have their numbers now.
    Back(Gap),
    /// The incarnation of the stream that it was in has ended.
    Ended,
}

/// How far a stream has been gone through.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default, Hash)]
pub struct Cursor {
    /// The last event that was seen.
    pub at: EventId,
    /// The newest generation of which it is known that this event is in its history.
    pub generation: u64,
}

impl Cursor {
    /// A position behind the event `at`.
    #[must_use]
    pub const fn behind(at: EventId) -> Self {
        Self { at, generation: at.generation }
    }

    /// The last event that was seen, by the newest generation that has it: an engine forgets the oldest ones.
    #[must_use]
    pub const fn position(&self) -> EventId {
        EventId { generation: self.generation, seq: self.at.seq }
    }

    /// The number of the event it waits for.
    #[must_use]
    pub const fn next(&self) -> u64 {
        self.at.seq + 1
    }

    /// What `batch` means here.
    #[must_use]
    pub fn step(&self, batch: &Batch) -> Step {
        if batch.generation > self.generation {
            return Step::NewGeneration;
        }
        if batch.last() <= self.at.seq {
            return Step::Seen;
        }
        if batch.first > self.next() { Step::Hole } else { Step::Next(self.next()) }
    }

    /// The stream has come to another generation, in whose history `common` is what is left up to this position; nothing
    /// if it is another incarnation of the stream.
    pub fn enter_generation(&mut self, common: Option<EventId>, generation: u64) -> Transition {
        let was = self.at;
        self.generation = generation;
        let Some(common) = common else {
            self.at = EventId { generation, seq: 0 };
            return if was.generation == 0 { Transition::On } else { Transition::Ended };
        };
        if common.seq >= was.seq {
            return Transition::On;
        }
        self.at = common;
        let next = common.seq + 1;
        Transition::Back(Gap {
            first_missing: EventId { seq: next, ..was },
            next: EventId { generation, seq: next },
            count: was.seq - common.seq,
        })
    }

    /// Goes on before the event `first` of the same incarnation, because all until there is gone: the gap, if there is one.
    pub fn pass_to(&mut self, first: u64) -> Option<Gap> {
        let next = self.next();
        let id = |seq| EventId { generation: self.generation, seq };
        let gap =
            (first > next).then(|| Gap { first_missing: id(next), next: id(first), count: first - next })?;
        self.at = id(first - 1);
        Some(gap)
    }

    /// Goes on with a batch that was read from the log: the gap before it, if there is one, and its records that were
    /// not seen yet, without those that were removed.
    pub fn advance<'a>(
        &mut self,
        batch: &'a Batch,
    ) -> (Option<Gap>, impl Iterator<Item = (u64, &'a Record)> + use<'a>) {
        let gap = self.pass_to(batch.first);
        let next = self.next();
        if batch.last() > self.at.seq {
            self.at = EventId { generation: batch.generation, seq: batch.last() };
        }
        (gap, batch.from(next).filter(|(_, record)| !record.is_removed()))
    }
}

#[cfg(test)]
mod tests {
    use super::super::lineage::Lineage;
    use super::super::record::Draft;
    use super::*;

    fn batch(generation: u64, first: u64, count: u64) -> Batch {
        let record = Record::pack(Draft { topic: "t", ..Draft::default() });
        Batch { generation, first, at: 0, records: vec![record; count as usize] }
    }

    fn seqs(cursor: &mut Cursor, batch: &Batch) -> (Option<Gap>, Vec<u64>) {
        let (gap, records) = cursor.advance(batch);
        (gap, records.map(|(seq, _)| seq).collect())
    }

    #[test]
    fn each_event_comes_once_and_in_order() {
        let mut cursor = Cursor::behind(EventId { generation: 7, seq: 2 });
        assert_eq!(cursor.step(&batch(7, 1, 2)), Step::Seen);
        assert_eq!(cursor.step(&batch(7, 2, 3)), Step::Next(3));
        assert_eq!(cursor.step(&batch(7, 4, 1)), Step::Hole);
        assert_eq!(cursor.step(&batch(6, 1, 1)), Step::Seen, "an older generation");
        assert_eq!(seqs(&mut cursor, &batch(7, 2, 3)), (None, vec![3, 4]));
        assert_eq!(seqs(&mut cursor, &batch(7, 2, 3)), (None, vec![]));
    }

    #[test]
    fn a_gap_is_told_exactly() {
        let mut cursor = Cursor::behind(EventId { generation: 7, seq: 2 });
        let (gap, events) = seqs(&mut cursor, &batch(7, 10, 2));
        let id = |seq| EventId { generation: 7, seq };
        assert_eq!(gap, Some(Gap { first_missing: id(3), next: id(10), count: 7 }));
        assert_eq!(events, [10, 11]);
    }

    #[test]
    fn a_new_incarnation_begins_at_its_first_event() {
        let mut cursor = Cursor::behind(EventId { generation: 7, seq: 50 });
        assert_eq!(cursor.step(&batch(8, 1, 1)), Step::NewGeneration);
        assert_eq!(cursor.enter_generation(None, 8), Transition::Ended);
        assert_eq!(seqs(&mut cursor, &batch(8, 1, 2)), (None, vec![1, 2]));
        assert_eq!(cursor.at, EventId { generation: 8, seq: 2 });
    }

    #[test]
    fn what_an_engine_has_lost_is_told_and_its_numbers_come_again() {
        let id = |generation, seq| EventId { generation, seq };
        let mut cursor = Cursor::behind(id(7, 6));
        assert_eq!(cursor.step(&batch(8, 7, 1)), Step::NewGeneration);
        let gap = Gap { first_missing: id(7, 4), next: id(8, 4), count: 3 };
        assert_eq!(cursor.enter_generation(Some(id(7, 3)), 8), Transition::Back(gap));
        assert_eq!(seqs(&mut cursor, &batch(8, 4, 2)), (None, vec![4, 5]));
        assert_eq!(cursor.enter_generation(Some(id(8, 5)), 9), Transition::On, "nothing was lost");
        assert_eq!(seqs(&mut cursor, &batch(9, 6, 1)), (None, vec![6]));
    }

    #[test]
    fn a_position_outlives_the_generation_of_its_event() {
        let id = |generation, seq| EventId { generation, seq };
        let mut cursor = Cursor::behind(id(7, 6));
        assert_eq!(cursor.enter_generation(Some(id(7, 6)), 8), Transition::On);
        let forgotten = Lineage::new(vec![id(8, 7), id(9, 7)], 6);
        assert_eq!(forgotten.common(cursor.at), None);
        assert_eq!(cursor.enter_generation(forgotten.common(cursor.position()), 9), Transition::On);
        assert_eq!(cursor.at, id(7, 6));
    }

    #[test]
    fn what_was_removed_is_passed_over() {
        let mut cursor = Cursor::default();
        let mut with_hole = batch(1, 1, 3);
        with_hole.records[1] = Record::removed();
        assert_eq!(seqs(&mut cursor, &with_hole), (None, vec![1, 3]));
    }
}
