//! The detection of a disk that is an old copy, or that two processes run from.
//!
//! Each start of a peer has a random token. Its heartbeats say how far its disk is, and the other peers remember that. A peer is stale if
//! one of them remembers a batch that it has not written. They accept a new start only when the last one is silent.
//! Relies on: a peer that is asked has heard a heartbeat since the copy was made. All members are asked if the driver knows that its file
//! is a copy, and otherwise most.

use crate::PeerId;

/// How many starts a disk remembers.
const MAX_STARTS: usize = 64;

/// A batch that was saved, with the token of the start that has written it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Mark {
    /// The token.
    pub token: u64,
    /// The number of the batch.
    pub batch: u64,
}

/// The marks in a heartbeat.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Marks {
    /// The peer that the heartbeat is for. A later one at its address may get it.
    pub receiver: Option<PeerId>,
    /// That of the sender's disk.
    pub own: Option<Mark>,
    /// The last one that the sender has accepted from the receiver.
    pub known: Option<Mark>,
    /// The last one that the receiver has shown, and the sender has found in its lineage.
    pub checked: Option<Mark>,
}

/// The starts of a peer from its disk.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lineage {
    /// How many there were, including the first.
    pub count: u64,
    /// The first batch of each of the last ones, oldest first.
    pub starts: Vec<Mark>,
}

impl Lineage {
    /// Adds a start.
    pub fn begin(&mut self, first: Mark) {
        self.count += 1;
        self.starts.push(first);
        self.starts.drain(..self.starts.len().saturating_sub(MAX_STARTS));
    }

    /// The token of the last start.
    #[must_use]
    pub fn token(&self) -> u64 {
        self.starts.last().map_or(0, |start| start.token)
    }

    /// Whether this disk has written a batch. `last_batch` is its newest one.
    #[must_use]
    pub fn has(&self, mark: Mark, last_batch: u64) -> bool {
        match self.starts.iter().position(|start| start.token == mark.token) {
            Some(at) => mark.batch < self.starts.get(at + 1).map_or(last_batch + 1, |next| next.batch),
            None => {
                self.count > self.starts.len() as u64
                    && self.starts.iter().all(|start| mark.batch < start.batch)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_has_only_the_batches_that_it_has_written() {
        let mark = |token, batch| Mark { token, batch };
        let mut lineage = Lineage::default();
        lineage.begin(mark(7, 1));
        lineage.begin(mark(8, 11));
        let marks = [mark(7, 10), mark(7, 11), mark(8, 20), mark(8, 21), mark(9, 0)];
        assert_eq!(marks.map(|mark| lineage.has(mark, 20)), [true, false, true, false, false]);
        (0..MAX_STARTS as u64).for_each(|number| lineage.begin(mark(100 + number, 30 + number)));
        assert_eq!([mark(8, 29), mark(8, 30)].map(|mark| lineage.has(mark, 200)), [true, false]);
    }
}
