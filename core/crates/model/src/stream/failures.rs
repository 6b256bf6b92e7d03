//! The errors with which the pending events of a partition have failed. Events with the same error share its text.

use std::collections::{BTreeMap, BTreeSet};

/// How many different errors a partition keeps. Those that came first stay, so the oldest events have theirs.
const TEXTS: usize = 16;

/// The most bytes of an error. Consumers read them with their group.
const LONGEST: usize = 200;

/// The events that have failed with each error. Those whose error is not kept are under the empty text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Failures(pub BTreeMap<String, BTreeSet<u64>>);

impl Failures {
    /// Notes the last error of an event.
    pub fn add(&mut self, seq: u64, error: &str) {
        self.0.retain(|_, events| !(events.remove(&seq) && events.is_empty()));
        let line = error.trim_start().lines().next().unwrap_or_default();
        let text = &line[..line.floor_char_boundary(LONGEST)];
        let is_kept = self.0.len() < TEXTS || self.0.contains_key(text);
        self.0.entry(if is_kept { text.to_owned() } else { String::new() }).or_default().insert(seq);
    }

    /// The last error of an event, if it has failed; empty if the text is not kept.
    #[must_use]
    pub fn of(&self, seq: u64) -> Option<&str> {
        self.0.iter().find(|(_, events)| events.contains(&seq)).map(|(text, _)| text.as_str())
    }

    /// Forgets the events that are settled.
    pub fn retain(&mut self, is_pending: impl Fn(u64) -> bool) {
        self.0.retain(|_, events| {
            events.retain(|seq| is_pending(*seq));
            !events.is_empty()
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_number_of_events_share_an_error_and_the_oldest_keep_their_own() {
        let mut failures = Failures::default();
        (0..1_000).for_each(|seq| failures.add(seq, "the bank is down\n  at bill"));
        (1_000..1_100).for_each(|seq| failures.add(seq, &format!("no order {seq}")));
        let errors = [999, 1_000, 1_099, 1_100].map(|seq| failures.of(seq));
        assert_eq!(errors, [Some("the bank is down"), Some("no order 1000"), Some(""), None]);
        failures.retain(|seq| seq > 1_000);
        failures.add(1_099, "another");
        assert_eq!([0, 1_099].map(|seq| failures.of(seq)), [None, Some("another")]);
    }
}
