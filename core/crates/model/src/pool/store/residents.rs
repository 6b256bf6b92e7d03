//! The steps that concern residents: letters to them, and their turns.

use super::super::backlog::Change;
use super::super::fence::Fence;
use super::super::job::{Record, resident};
use super::super::resident::{Answers, Letter, Reply, Turn};
use super::super::{JobId, Refused, SlotId};
use super::{Part, Store};

impl Store {
    /// The resident of a key, if it has one.
    #[must_use]
    pub fn resident(&self, slot: SlotId, key: &str) -> Option<&JobId> {
        self.part(slot)?.backlog.holder(&resident(key))
    }

    /// Somebody writes to the resident of a key. The same id again changes nothing.
    ///
    /// # Errors
    /// [`Refused::NotFound`] if there is none, and those of [`Inbox::post`](super::super::resident::Inbox::post).
    pub fn post(
        &mut self,
        now: u64,
        (slot, key): (SlotId, &str),
        id: &str,
        letter: Letter,
    ) -> Result<Vec<Change>, Refused> {
        let step = |part: &mut Part, changes: &mut Vec<Change>| {
            let job = part.backlog.holder(&resident(key)).cloned().ok_or(Refused::NotFound)?;
            let is_fresh = part.backlog.get(&job).is_some_and(Record::is_fresh);
            if letter == Letter::Stop && is_fresh {
                return part.backlog.cancel(now, &job, changes); // no handler has to hear of it
            }
            part.inboxes.get_mut(&job).ok_or(Refused::NotFound)?.post(id, letter)
        };
        self.change(slot, step).map(|((), changes)| changes)
    }

    /// Whether a turn of a run, or the run itself, counts already.
    #[must_use]
    pub fn has_accepted(&self, slot: SlotId, (id, start): (&str, u64), turn: &Turn) -> bool {
        let inbox = self.part(slot).and_then(|part| part.inboxes.get(id));
        self.has_ended(slot, (id, start)) || inbox.is_some_and(|inbox| inbox.has_accepted(turn.number))
    }

    /// A resident has worked through a turn: its letters are settled, its checkpoint kept, its answers given, and its run
    /// ended if the turn [says so](Turn::end). The same turn again changes nothing.
    ///
    /// # Errors
    /// [`Refused::Fenced`] if the run does not count (any more), and those of
    /// [`Inbox::accept`](super::super::resident::Inbox::accept).
    pub fn accept(
        &mut self,
        now: u64,
        fence: Fence,
        (id, start): (&str, u64),
        turn: &Turn,
        reply: Reply,
    ) -> Result<(Answers, Vec<Change>), Refused> {
        let token = fence.token(start);
        self.change_owned(fence, |part, changes| {
            let record = part.backlog.get(id).ok_or(Refused::NotFound)?;
            if record.reported == start {
                return Ok(Answers::default());
            }
            record.check(token)?;
            let inbox = part.inboxes.get_mut(id).ok_or(Refused::NotFound)?;
            let answers = inbox.accept(turn.number, turn.last(), reply)?;
            if part.backlog.get(id).is_some_and(|record| record.crashes > 0) {
                // It has done its work: it was not what has killed its node.
                part.backlog.write((id, token), changes, |record| record.crashes = 0)?;
            }
            if let Some(end) = turn.end() {
                part.backlog.finish(now, (id, token), (end, 0), changes)?;
            }
            Ok(answers)
        })
    }
}
