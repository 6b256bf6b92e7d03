//! The lines that `job.log` has written in earlier runs. They never cause a write of events by themselves while a
//! handler works: after a crash, its position in the replay says whether a line is new.

use std::collections::BTreeMap;

use ponos_model::hash;

use super::Replay;
use super::events::{Event, LoggedLine};
use crate::pool::keys::SEPARATOR;

/// How many lines of one task are remembered.
const MAX_LINES: usize = 1_000;

#[derive(Debug, Default)]
pub(super) struct Lines {
    /// How often earlier runs have logged each, and this one has not yet.
    earlier: BTreeMap<LoggedLine, usize>,
    /// Those of this run that are no events yet.
    new: Vec<LoggedLine>,
    count: usize,
    /// The count at the last call.
    passed: usize,
}

impl Lines {
    pub(super) fn learn(&mut self, line: LoggedLine) {
        *self.earlier.entry(line).or_default() += 1;
        self.count += 1;
    }

    fn take(&mut self, line: LoggedLine) -> bool {
        self.earlier.get_mut(&line).filter(|count| **count > 0).map(|count| *count -= 1).is_some()
    }
}

fn spend_line(budget: &str) -> LoggedLine {
    // No text has the separator.
    LoggedLine {
        text_hash: hash::stable(&[&[SEPARATOR], budget.as_bytes()].concat()),
        is_beside_function: false,
    }
}

impl Replay {
    /// Returns whether a line has to be written. `is_replaying`: an earlier run has got further than this one.
    pub fn is_new_line(&mut self, text: &str, is_beside_function: bool, is_replaying: bool) -> bool {
        let lines = &mut self.lines;
        let text_hash = hash::stable(text.as_bytes());
        let line = |is_beside_function| LoggedLine { text_hash, is_beside_function };
        // Two functions may well log the same text, and a replay calls only the second.
        if lines.take(line(false)) || (!is_beside_function && lines.take(line(true))) {
            return false;
        }
        if lines.count < MAX_LINES {
            lines.new.push(line(is_beside_function));
            lines.count += 1;
        }
        !is_replaying
    }

    /// Returns whether an earlier run has made this spend outside of its steps, before it was suspended.
    pub fn take_spend(&mut self, budget: &str) -> bool {
        self.lines.take(spend_line(budget))
    }

    /// Notes such a spend of a run that is being suspended. It is stored as a line, which release 0.4.0 can read.
    pub fn note_spend(&mut self, budget: &str) {
        self.events.push(Event::Logged(spend_line(budget)));
    }

    /// Whether it has lines that are no events yet.
    #[must_use]
    pub const fn has_new_lines(&self) -> bool {
        !self.lines.new.is_empty()
    }

    /// Makes events of them.
    pub fn log_new_lines(&mut self) {
        self.events.extend(self.lines.new.drain(..).map(Event::Logged));
    }

    /// The handler has begun another call.
    pub(super) const fn pass_lines(&mut self) {
        self.lines.passed = self.lines.count;
    }

    /// A retry logs the lines again that no call has followed.
    pub(super) fn forget_last_lines(&mut self) {
        let last = self.lines.count - self.lines.passed;
        self.lines.new.truncate(self.lines.new.len().saturating_sub(last));
    }
}
