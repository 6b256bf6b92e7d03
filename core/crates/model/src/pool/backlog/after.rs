//! What becomes of jobs when those end that they wait for.

use std::collections::BTreeSet;

use super::super::JobId;
use super::super::job::State;
use super::{Backlog, Change};

impl Backlog {
    /// Lets jobs go on that waited for others, or cancels them with those, at most `most` of them.
    pub(super) fn settle(&mut self, now: u64, most: usize, changes: &mut Vec<Change>) {
        for _ in 0..most {
            let Some(id) = self.loose.first().cloned() else { return };
            let Some(waiting) = self.dependents.get_mut(&id).and_then(BTreeSet::pop_first) else {
                self.dependents.remove(&id);
                self.loose.remove(&id);
                continue;
            };
            let states = |other: &JobId| self.records.get(other).map(|record| record.state);
            let after = self.records.get(&waiting).map(|record| &record.spec.after);
            let mut before = after.into_iter().flatten().filter_map(states);
            let is_void = before.clone().any(|state| matches!(state, State::Cancelled(_)));
            let is_free = before.all(|state| matches!(state, State::Done(_)));
            // It may have been cancelled and removed since: then there is nothing to tell.
            _ = self.set(&waiting, changes, |record| {
                match () {
                    () if record.state != State::Blocked => {}
                    () if is_void => record.cancel(now),
                    () if is_free => record.unblock(now),
                    () => {}
                }
                Ok(())
            });
        }
    }

    /// A job waits for others: those that have ended meanwhile are to tell it.
    pub(super) fn wait(&mut self, id: &str, after: &BTreeSet<JobId>) {
        for other in after {
            self.dependents.entry(other.clone()).or_default().insert(id.into());
            let state = self.records.get(other).map(|record| record.state);
            if state.is_some_and(|state| state.ended().is_some() && !state.is_dead()) {
                self.loose.insert(other.clone());
            }
        }
    }

    /// A job waits for others no more: it was cancelled, say.
    pub(super) fn wait_no_more(&mut self, id: &str, after: &BTreeSet<JobId>) {
        for other in after {
            if let Some(waiting) = self.dependents.get_mut(other) {
                waiting.remove(id);
                if waiting.is_empty() {
                    self.dependents.remove(other);
                    self.loose.remove(other);
                }
            }
        }
    }

    /// Whether jobs wait to be told that others have ended.
    #[must_use]
    pub fn is_loose(&self) -> bool {
        !self.loose.is_empty()
    }
}
