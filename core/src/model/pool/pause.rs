//! A client asks the owner of a slot to pause its writes.
//!
//! A client [reads cells and writes if they are still the same](super::visit). If the owner changes them faster than that takes, the
//! client would never succeed: a task that reports progress all the time could not be cancelled.
//!
//! The request is the removal of a cell that never exists, so the owner hears of it and nothing is stored. It is only advice: no
//! guarantee depends on it, and a pause ends after [`LONGEST`] even if the client dies.

use super::SlotId;
use super::cells::{Asks, By, Cell, News, Write};

/// What the name of that cell begins with. The length of the pause follows, in milliseconds; 0 ends a pause.
pub(super) const PREFIX: &str = "w";

/// The longest pause, in milliseconds.
pub const LONGEST: u64 = 1_000;

/// After how many failed attempts, and how many milliseconds, a client asks. Most conflicts are over before that.
const ATTEMPTS: u64 = 2;
const PATIENCE: u64 = 100;

/// The request of a client whose `attempts` have failed in `elapsed` milliseconds; none if it is too early.
#[must_use]
pub fn request(slot: SlotId, attempts: u64, elapsed: u64) -> Option<Write> {
    (attempts >= ATTEMPTS && elapsed >= PATIENCE).then(|| Write {
        slot,
        by: By::Anybody(Vec::new()),
        new: None,
        more: Vec::new(),
        // Time for several attempts: the first one may still meet a write that was under way.
        cells: vec![cell(PATIENCE + 4 * elapsed / attempts)],
        ended: Vec::new(),
        counts: Vec::new(),
        asks: Asks::Nothing,
    })
}

/// What the client adds to its own write, so that the owner goes on at once.
#[must_use]
pub fn end() -> Cell {
    cell(0)
}

/// For how many milliseconds the owner is asked to pause; 0 if it may go on.
#[must_use]
pub fn asked(news: &News) -> Option<u64> {
    let length: u64 = news.cells.iter().find_map(|(name, _)| name.strip_prefix(PREFIX)?.parse().ok())?;
    Some(length.min(LONGEST))
}

fn cell(length: u64) -> Cell {
    (format!("{PREFIX}{length}"), None)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_client_that_keeps_failing_asks_and_the_pause_is_limited() {
        let heard = |cells| asked(&News { slot: 0, number: 1, cells });
        let pause = |attempts, elapsed| heard(request(0, attempts, elapsed)?.cells);
        assert_eq!([pause(1, 500), pause(50, 99)], [None, None]);
        assert_eq!([pause(2, 100), pause(2, 60_000)], [Some(300), Some(LONGEST)]);
        assert_eq!(heard(vec![("jw5".into(), None), end()]), Some(0));
    }
}
