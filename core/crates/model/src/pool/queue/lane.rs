//! The jobs of one key: which of them may start, in order.

use std::collections::BTreeSet;

use super::{Place, Rank};

/// The jobs of a key.
#[derive(Clone, Debug, Default)]
pub(super) struct Lane {
    /// Those that have the key: they run, or are tried again.
    pub(super) open: BTreeSet<Place>,
    /// Those that may start.
    shown: BTreeSet<(Rank, Place)>,
    /// Those that wait for them.
    pub(super) waiting: BTreeSet<(Rank, Place)>,
}

impl Lane {
    pub(super) fn is_empty(&self) -> bool {
        self.open.is_empty() && self.shown.is_empty() && self.waiting.is_empty()
    }

    /// Whether a job may start.
    pub(super) fn shows(&self, rank: Rank, place: &Place) -> bool {
        self.shown.contains(&(rank, place.clone()))
    }

    pub(super) fn remove(&mut self, rank: Rank, place: &Place) {
        self.open.remove(place);
        let ranked = (rank, place.clone());
        self.shown.remove(&ranked);
        self.waiting.remove(&ranked);
    }

    /// Lets the first ones start, as many as there is room for. Gives those that may start from now on, and those that may
    /// not any more, because an earlier one has come.
    pub(super) fn refresh(&mut self, at_once: impl Fn(&Place) -> u32) -> (Vec<Place>, Vec<Place>) {
        let (mut shown, mut hidden) = (Vec::new(), Vec::new());
        let most = |place: &Place| usize::try_from(at_once(place)).unwrap_or(usize::MAX);
        while let Some(last) = self.shown.last().cloned()
            && self.open.len() + self.shown.len() > most(&last.1)
        {
            self.shown.pop_last();
            hidden.push(last.1.clone());
            self.waiting.insert(last);
        }
        while let Some(first) = self.waiting.first().cloned() {
            if self.open.len() + self.shown.len() < most(&first.1) {
                self.waiting.pop_first();
                shown.push(first.1.clone());
                self.shown.insert(first);
            } else if let Some(last) = self.shown.last().cloned().filter(|last| *last > first) {
                self.shown.pop_last();
                hidden.push(last.1.clone());
                self.waiting.insert(last);
            } else {
                break;
            }
        }
        (shown, hidden)
    }
}
