//! The filter that makes one `Deleted` of those of all parts.

use std::collections::BTreeSet;

use crate::stream::Item;

/// The deletion of a part is left out only if another was reported, and the part has given nothing since.
#[derive(Debug, Default)]
pub(super) struct Deletions {
    /// The parts for which the last report still stands.
    covered: BTreeSet<usize>,
}

impl Deletions {
    /// Whether a deletion of this part would be left out.
    pub(super) fn covers(&self, index: usize) -> bool {
        self.covered.contains(&index)
    }

    /// Whether the program should get this item of the part `index` of `count`.
    pub(super) fn admits<E>(&mut self, item: &Item<E>, index: usize, count: usize) -> bool {
        let is_covered = self.covered.remove(&index);
        if !matches!(item, Item::Deleted) {
            return true;
        }
        if !is_covered {
            self.covered = (0..count).filter(|other| *other != index).collect();
        }
        !is_covered
    }
}
