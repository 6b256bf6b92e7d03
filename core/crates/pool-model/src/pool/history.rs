//! The history of a pool on a server that can lose writes.
//!
//! The server counts the pool's writes, and begins a generation when it is another run than that of the last write. A client
//! keeps the mark of its last write. That write is lost if its generation has fewer writes now, or is gone.

use ponos_model::map::value::Position;
use ponos_model::stream::record::EventId;

/// The key of the record: the server's run, then the marks at which generations end, newest first.
pub const KEY: &[u8] = b"#";

/// The key of a copy of that record, which release 0.2.0 does not write. So the two differ if it has made the last write.
pub const COPY: &[u8] = b"=";

/// How many generations are kept.
pub(super) const KEPT_GENERATIONS: usize = 8;

/// A write of a pool. Those of maps and streams convert to it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Mark {
    /// When its generation began, in milliseconds; 0 for no write.
    pub generation: u64,
    /// Its number in the generation.
    pub count: u64,
}

impl From<Position> for Mark {
    fn from(Position { generation, revision }: Position) -> Self {
        Self { generation, count: revision }
    }
}

impl From<EventId> for Mark {
    fn from(EventId { generation, seq }: EventId) -> Self {
        Self { generation, count: seq }
    }
}

/// The stored record; empty if there is none.
#[derive(Clone, Copy, Debug)]
pub struct History<'a>(pub &'a [u8]);

impl History<'_> {
    fn ends(self) -> impl Iterator<Item = Mark> {
        let numbers = self.0.get(8..).unwrap_or_default().as_chunks().0.as_chunks::<2>().0.iter();
        numbers
            .map(|pair| Mark { generation: u64::from_be_bytes(pair[0]), count: u64::from_be_bytes(pair[1]) })
    }

    /// The last write.
    #[must_use]
    pub fn last(self) -> Mark {
        self.ends().next().unwrap_or_default()
    }

    /// Whether it has a generation as old as a write.
    #[must_use]
    pub fn reaches_back_to(self, write: Mark) -> bool {
        self.ends().any(|end| end.generation <= write.generation)
    }

    /// Whether a write is lost. Of one that is older than all kept generations, nothing is known.
    #[must_use]
    pub fn lacks(self, write: Mark) -> bool {
        write.count > 0
            && match self.ends().find(|end| end.generation <= write.generation) {
                Some(end) => end.generation < write.generation || end.count < write.count,
                None => self.ends().count() < KEPT_GENERATIONS,
            }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lacks(ends: &[u64], generation: u64, count: u64) -> bool {
        let record: Vec<u8> = [77].iter().chain(ends).flat_map(|number| number.to_be_bytes()).collect();
        History(&record).lacks(Mark { generation, count })
    }

    #[test]
    fn a_write_is_lost_if_its_generation_ends_before_it_or_is_gone() {
        let ends = [300, 99, 100, 5];
        assert!(!lacks(&ends, 100, 5) && !lacks(&ends, 300, 99) && !lacks(&ends, 0, 0));
        assert!(lacks(&ends, 100, 6), "later writes of others do not hide it");
        assert!(lacks(&ends, 200, 1) && lacks(&ends, 400, 1) && lacks(&ends, 50, 1) && lacks(&[], 50, 1));
    }

    #[test]
    fn a_write_before_all_kept_generations_is_not_called_lost() {
        assert!(!lacks(&[100, 5].repeat(KEPT_GENERATIONS), 50, 1));
    }
}
