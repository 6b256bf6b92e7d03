//! A client asks the owner of a slot to pause its writes.
//!
//! A client [reads cells and writes if they are still the same](super::visit). If the owner changes them faster than that takes, the
//! client would never succeed: a task that reports progress all the time could not be cancelled.
//!
//! The request is the removal of a cell that never exists, so the owner hears of it and nothing is stored. It is only advice: no
//! guarantee depends on it, and a pause ends after [`LONGEST`] even if the client dies.

use super::SlotId;
use super::cells::{Asks, By, News, Write};

/// What the name of that cell begins with. The length of the pause follows, in milliseconds; 0 ends a pause.
pub(super) const PREFIX: &str = "w";

/// The longest pause, in milliseconds.
pub const LONGEST: u64 = 1_000;

/// After how many failed attempts, and how many milliseconds, a client asks. Most conflicts are over before that.
const ATTEMPTS: u64 = 2;
const PATIENCE: u64 = 100;

/// The failed attempts of one step of a client. Times are milliseconds since the first attempt began.
#[derive(Clone, Copy, Debug, Default)]
pub struct Conflicts {
    attempts: u64,
    /// When the pause ends that it has asked for.
    until: u64,
}

impl Conflicts {
    /// Another attempt has failed. Returns the request for a pause, if it is time for one.
    pub fn add(&mut self, slot: SlotId, now: u64) -> Option<Write> {
        self.attempts += 1;
        if self.attempts < ATTEMPTS || now < PATIENCE.max(self.until) {
            return None;
        }
        // Time for several attempts: the first one may still meet a write that was under way.
        let length = (PATIENCE + 4 * now / self.attempts).min(LONGEST);
        self.until = now + length;
        Some(request(slot, length))
    }

    /// The step is over. Returns the request that ends its pause, if that still lasts.
    #[must_use]
    pub fn end(self, slot: SlotId, now: u64) -> Option<Write> {
        (now < self.until).then(|| request(slot, 0))
    }
}

/// For how many milliseconds the owner is asked to pause; 0 if it may go on.
#[must_use]
pub fn asked(news: &News) -> Option<u64> {
    let length: u64 = news.cells.iter().find_map(|(name, _)| name.strip_prefix(PREFIX)?.parse().ok())?;
    Some(length.min(LONGEST))
}

fn request(slot: SlotId, length: u64) -> Write {
    Write {
        slot,
        by: By::Anybody(Vec::new()),
        new: None,
        more: Vec::new(),
        cells: vec![(format!("{PREFIX}{length}"), None)],
        ended: Vec::new(),
        counts: Vec::new(),
        asks: Asks::Nothing,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_client_that_keeps_failing_asks_and_the_pause_is_limited() {
        let heard = |write: Option<Write>| asked(&News { slot: 0, number: 1, cells: write?.cells });
        let mut conflicts = Conflicts::default();
        assert_eq!(conflicts.end(0, 0), None);
        let pauses = [10, 20, 120, 200, 9_000].map(|now| heard(conflicts.add(0, now)));
        assert_eq!(pauses, [None, None, Some(260), None, Some(LONGEST)]);
        assert_eq!([9_999, 10_000].map(|now| heard(conflicts.end(0, now))), [Some(0), None]);
    }
}
