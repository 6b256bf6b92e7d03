//! The tasks that `job.enqueue` has added in earlier runs.
//!
//! Such a call has no name, so it is recognised by its arguments. In doubt it is made again: a task that runs twice is
//! better than one that is lost.

use ponos_model::hash;

use super::Replay;
use super::events::{Enqueued, Event};
use crate::pool::TaskId;
use crate::pool::checkpoint::MAX_CHECKPOINTS;
use crate::pool::keys::{Fields, Key};

/// Turns the fingerprint of a call without its cursor into one that no call has.
const WITHOUT_CURSOR: u64 = 0x6375_7273_6f72;

impl Replay {
    /// The fingerprint that a call without an id would have, if the handler had read no checkpoint. `None` if it has read none.
    #[must_use]
    pub fn fingerprint_without_cursor(&self, identity: Key, payload: &[u8]) -> Option<u64> {
        self.cursor.map(|_| hash::stable(&identity.number(0).number(hash::stable(payload))))
    }

    /// Whether an earlier run has added a task with the same arguments, after it had read other checkpoints. The new call may be a
    /// repeat of that one, or the next round of a loop.
    #[must_use]
    pub fn may_repeat_enqueue(&self, without_cursor: u64) -> bool {
        [without_cursor, without_cursor ^ WITHOUT_CURSOR]
            .iter()
            .any(|fingerprint| self.enqueued.get(fingerprint).is_some_and(|tasks| !tasks.is_empty()))
    }

    /// Notes a new task for [`Replay::may_repeat_enqueue`].
    pub fn note_enqueued_at_cursor(&mut self, without_cursor: u64) {
        self.note_enqueued(Enqueued { fingerprint: without_cursor ^ WITHOUT_CURSOR, ..Enqueued::default() });
    }

    /// What a call is recognised by. `identity` has its kind, tenant and key.
    #[must_use]
    pub fn fingerprint(&self, identity: Key, own_id: Option<&str>, payload: &[u8]) -> u64 {
        hash::stable(&match own_id {
            Some(id) => identity.name(id),
            // A loop that goes on at a cursor skips earlier calls, which may have had the same payload.
            None => identity.number(self.cursor()).number(hash::stable(payload)),
        })
    }

    /// The task that this call has added in an earlier run. A call that `is_replayed` is known not to be new.
    pub fn take_enqueued(&mut self, fingerprint: u64, is_replayed: bool) -> Option<TaskId> {
        let earlier = self.enqueued.get_mut(&fingerprint)?;
        let outside_functions = earlier.iter().position(|task| !task.is_beside_function);
        // Once the replay is over, a call that looks like one inside a stored function is a new call.
        let position = outside_functions.or_else(|| (is_replayed || !self.is_live).then_some(0))?;
        earlier.remove(position).map(|task| task.id)
    }

    /// Whether the handler has got something that the engine does not know of.
    #[must_use]
    pub fn has_unstored_delivery(&self) -> bool {
        // Each enqueue stores those in front of it.
        let mut since_last =
            self.unstored().iter().rev().take_while(|event| !matches!(event, Event::Enqueued(_)));
        since_last.any(|event| matches!(event, Event::Delivered(_)))
    }

    /// Whether a crash now would repeat a function that has failed, or a call of `job.enqueue`.
    #[must_use]
    pub fn has_unstored_effect(&self) -> bool {
        self.has_unstored_error() || self.unstored().iter().any(|event| matches!(event, Event::Enqueued(_)))
    }

    /// Whether another branch may be on its way to a call that is recognised only until the run does something new.
    #[must_use]
    pub fn expects_enqueue(&self) -> bool {
        !self.is_live && self.enqueued.values().flatten().any(|task| task.is_beside_function)
    }

    /// Notes a task that this run has added.
    pub fn note_enqueued(&mut self, task: Enqueued) {
        // A handler without checkpoints may add any number of tasks, and never stores its events.
        if self.unstored().len() < MAX_CHECKPOINTS {
            self.events.push(Event::Enqueued(task));
        }
    }

    /// A handler that ends by itself adds these tasks again in its next attempt, because no checkpoint has followed them.
    pub(super) fn forget_unstored_enqueues(&mut self) {
        let unstored = self.events.split_off(self.stored);
        self.events.extend(unstored.into_iter().filter(|event| !matches!(event, Event::Enqueued(_))));
    }
}
