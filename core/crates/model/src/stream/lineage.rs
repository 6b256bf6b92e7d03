//! The history of a stream: which server wrote which part of it.
//!
//! The events of one incarnation of a stream are numbered without holes, and each belongs to a *generation*. A new generation
//! begins whenever events may have been lost: the server was started again, from data that may be older, or another one
//! has taken over. So a generation and a number name one event for ever, and everything in front of it. A client that has seen an
//! event that is not in this history (any more) finds out by [`Lineage::common`] up to where they agree. (The same rule
//! keeps replicated logs together: Ongaro and Ousterhout 2014, section 5.3, and Kafka's leader epochs.)

use super::record::EventId;

/// The generations of an incarnation of a stream; none if there is no stream.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Lineage {
    /// The first event of each, oldest first.
    begins: Vec<EventId>,
    /// The number of the last event.
    last: u64,
}

impl Lineage {
    /// The history up to the event of number `last` in which each of these events begins a generation.
    #[must_use]
    pub const fn new(begins: Vec<EventId>, last: u64) -> Self {
        Self { begins, last }
    }

    /// Its oldest generation, which is about when the incarnation began, in milliseconds; 0 if there is no stream.
    #[must_use]
    pub fn birth(&self) -> u64 {
        self.begins.first().map_or(0, |first| first.generation)
    }

    /// The name of an event that is in this history: the generation is that in which it was published, also if `id` has a
    /// newer one.
    #[must_use]
    pub fn name(&self, id: EventId) -> EventId {
        self.common(id).filter(|common| common.seq == id.seq).unwrap_or(id)
    }

    /// The last event up to `at` that is in this history as well as in the one that `at` is of; its number is 0 if there
    /// is none. `None` if `at` is of another incarnation of the stream, or of a generation that is too old to be known.
    #[must_use]
    pub fn common(&self, at: EventId) -> Option<EventId> {
        let index = self.begins.iter().position(|begins| begins.generation == at.generation)?;
        let seq = self.begins.get(index + 1).map_or(self.last, |next| next.seq.saturating_sub(1)).min(at.seq);
        // The number may be of an older generation than the one that was asked for.
        let of = self.begins[..=index].iter().rev().find(|begins| begins.seq <= seq);
        Some(EventId { generation: of.map_or(at.generation, |begins| begins.generation), seq })
    }

    /// As [`Lineage::common`], with an estimate if the whole generation of `at` was lost: a server has gone back to the same
    /// snapshot twice. Where that generation had branched off is unknown, so a reader must not go on from here.
    #[must_use]
    pub fn estimate_common(&self, at: EventId) -> Option<EventId> {
        let known = self.begins.iter().rfind(|begins| begins.generation <= at.generation)?;
        self.common(EventId { generation: known.generation, ..at })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn id(generation: u64, seq: u64) -> EventId {
        EventId { generation, seq }
    }

    #[test]
    fn what_was_lost_is_not_in_common() {
        // Generation 20 began behind event 3, though 10 had gone further; 30 goes on where 20 was.
        let lineage = Lineage::new(vec![id(10, 1), id(20, 4), id(30, 8)], 9);
        assert_eq!(lineage.common(id(10, 2)), Some(id(10, 2)));
        assert_eq!(lineage.common(id(10, 6)), Some(id(10, 3)), "4 to 6 were lost");
        assert_eq!(lineage.common(id(20, 7)), Some(id(20, 7)));
        assert_eq!(lineage.common(id(20, 9)), Some(id(20, 7)));
        assert_eq!(lineage.common(id(30, 100)), Some(id(30, 9)));
    }

    #[test]
    fn a_position_may_say_a_newer_generation_than_its_event_has() {
        let lineage = Lineage::new(vec![id(10, 1), id(20, 4)], 4);
        assert_eq!(lineage.common(id(20, 3)), Some(id(10, 3)));
        assert_eq!(lineage.common(id(20, 0)), Some(id(20, 0)), "in front of all");
        assert_eq!(lineage.name(id(20, 3)), id(10, 3));
        assert_eq!(
            (lineage.name(id(20, 7)), lineage.name(id(30, 1))),
            (id(20, 7), id(30, 1)),
            "not of this history"
        );
    }

    #[test]
    fn another_incarnation_has_nothing_in_common() {
        assert_eq!(Lineage::new(vec![id(20, 1)], 5).common(id(10, 5)), None);
        assert_eq!(Lineage::default().common(id(10, 5)), None);
    }
}
