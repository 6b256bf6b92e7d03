//! A stream with parts in a merge. Each part is an input of its own, because only a part is ordered by time.

use super::PartedReader;
use super::deletions::Deletions;
use crate::stream::{Item, Stream};

/// The state of one such stream.
pub(in crate::stream) struct MergedParts {
    /// For each part, the number of the last event that it has given.
    given: Vec<u64>,
    /// The time of the latest event of any part.
    pub(in crate::stream) latest: u64,
    deletions: Deletions,
}

impl MergedParts {
    pub(in crate::stream) fn new(reader: PartedReader) -> (Self, Vec<PartedReader>) {
        let (readers, given) = reader.split().into_iter().unzip();
        (Self { given, latest: 0, deletions: Deletions::default() }, readers)
    }

    /// Notes an item of a part, and returns whether the program should get it.
    pub(in crate::stream) fn admits(&mut self, item: &Item, part: usize) -> bool {
        self.given[part] = item.position().seq;
        if let Item::Event(event) = item {
            self.latest = self.latest.max(event.at());
        }
        self.deletions.admits(item, part, self.given.len())
    }

    /// Whether a part has no known event left. It is then as far as the other parts, and nothing has to wait for it.
    pub(in crate::stream) fn is_at_end(&self, stream: &Stream, part: usize) -> bool {
        let shared = stream.shared.parts.as_ref().and_then(|set| set.iter().nth(part));
        shared.is_some_and(|shared| shared.local.known().last.seq <= self.given[part])
    }
}
