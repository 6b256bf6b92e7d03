//! Child tasks whose outcome is a checkpoint of their parent.
//!
//! Guarantees: a child and its checkpoint are stored together. Every end of a child reaches its parent. A child that its parent has
//! added is cancelled when that checkpoint is deleted, or the parent is done or cancelled, unless another parent waits for it.
//!
//! An id may be used again, so a link names a task by its id and by its `order`: the stamp at which it was added or began again.

use bytes::Bytes;

use crate::pool::checkpoint::{Checkpoint, CheckpointState, Stored};
use crate::pool::command::{Call, Reattach};
use crate::pool::constants::PAGE_ENTRIES;
use crate::pool::keys::{self, Fields, Timer, part};
use crate::pool::machine::{CONFLICT, DONE, FENCED, Machine, NOT_FOUND, Reply, UPGRADE_DELAY_MS};
use crate::pool::records::{State, Task};
use crate::pool::wire::Wire;
use crate::pool::{NEVER, TaskId};

/// Among the followers of a task, this position marks a parent.
pub(crate) const PARENT: u64 = NEVER;

impl Machine<'_> {
    /// Adds a child and stores the checkpoint of its parent, unless that checkpoint exists.
    pub(crate) fn call(&mut self, Call { record, add }: &Call, is_detached: bool) -> Reply {
        let Some(parent) = self.claimed(&record.claim, State::Running) else { return FENCED };
        let name = record.name.as_bytes();
        if let Some(stored) = self.checkpoint(&parent, name) {
            return Reply::Stored(stored);
        }
        if !self.upgrade(UPGRADE_DELAY_MS) {
            return Reply::OldRelease(());
        }
        let (id, is_own) = match self.add(add, true) {
            Reply::Done(()) => (record.new.checkpoint.child.clone(), !is_detached),
            Reply::Existing(id) if id == parent.id => return CONFLICT,
            Reply::Existing(id) => (id, false),
            refusal => return refusal,
        };
        // To add the child may have changed the parent.
        let Some((mut parent, child)) = self.task(&*parent.id).zip(self.task(&*id)) else {
            return NOT_FOUND;
        };
        let pending = Checkpoint { child: id, ..record.new.checkpoint.clone() };
        let new = self.attach(&mut parent, name, child, pending, is_own);
        self.put_recorded(&mut parent, record, new);
        self.checkpoint(&parent, name).map_or(DONE, Reply::Stored)
    }

    /// Has a child tell a parent of its end, unless it has ended. Returns the checkpoint, which the caller stores.
    fn attach(
        &mut self,
        parent: &mut Task,
        name: &[u8],
        mut child: Task,
        pending: Checkpoint,
        is_own: bool,
    ) -> Stored {
        if child.head.state.has_ended() {
            return self.outcome_of(&child, pending);
        }
        let link = keys::parents(&child.id).number(parent.head.order);
        self.store.insert(link.name(&*parent.id).then(name));
        child.head.has_followers = true;
        self.save(&child);
        if is_own {
            self.put_part(parent, part::CHILD.to_vec().then(name), subject_of(&child));
        }
        Stored { checkpoint: pending, value: Bytes::new() }
    }

    /// Makes a parent wait again for a child that an operator retries.
    pub(crate) fn reattach(&mut self, Reattach { parent: claim, name, is_own }: &Reattach) -> Reply {
        let name = name.as_bytes();
        let Some(mut parent) = self.task(&*claim.id) else { return NOT_FOUND };
        if parent.head.fence != claim.fence
            || parent.head.state == State::Running
            || !self.has_checkpoints(&parent)
        {
            return CONFLICT;
        }
        let Some(Stored { checkpoint: old, .. }) = self.checkpoint(&parent, name) else { return NOT_FOUND };
        let Some(child) = self.task(&*old.child) else { return NOT_FOUND };
        if old.state == CheckpointState::Done {
            return DONE;
        }
        // `began` also identifies the outcome. With another value, a replay ignores the events about the old outcome.
        let began = if old.is_pending() { old.began } else { old.began + 1 };
        let pending = Checkpoint {
            kind: old.kind,
            order: old.order,
            began,
            due: old.due,
            child: old.child,
            ..Checkpoint::default()
        };
        self.put_part(&mut parent, part::CHECKPOINT.to_vec().then(name), pending.encode());
        let new = self.attach(&mut parent, name, child, pending, *is_own);
        let is_pending = new.checkpoint.is_pending();
        self.put_checkpoint(&mut parent, name, new);
        if is_pending {
            self.add_update(&mut parent, name);
        } else {
            self.announce(parent, name);
        }
        DONE
    }

    /// False if they are deleted, or being deleted.
    fn has_checkpoints(&self, task: &Task) -> bool {
        !is_done_or_cancelled(task) || self.summary(task).keeps
    }

    fn outcome_of(&self, child: &Task, pending: Checkpoint) -> Stored {
        if child.head.state == State::Done {
            let value = self.get(&keys::body(&*child.id)).unwrap_or_default();
            return Stored { checkpoint: Checkpoint { state: CheckpointState::Done, ..pending }, value };
        }
        let is_dead = child.head.state == State::Dead;
        let checkpoint = Checkpoint {
            state: if is_dead { CheckpointState::Failed } else { CheckpointState::Cancelled },
            failures: child.head.failures,
            cause: child.head.cause,
            error: self.get(&keys::parts(child).then(part::ERROR)).unwrap_or_default(),
            ..pending
        };
        Stored { checkpoint, value: Bytes::new() }
    }

    /// The parent in a link, with the name and the checkpoint that is pending for this child.
    fn waiting_parent(&self, child: &Task, order: u64, link: &[u8]) -> Option<(Task, Bytes, Checkpoint)> {
        let mut name = Bytes::copy_from_slice(link);
        let parent = self.task(&*TaskId::read(&mut name)?).filter(|parent| parent.head.order == order)?;
        if !self.has_checkpoints(&parent) {
            return None;
        }
        let checkpoint = self.checkpoint(&parent, &name)?.checkpoint;
        (checkpoint.is_pending() && checkpoint.child == child.id).then_some((parent, name, checkpoint))
    }

    /// Stores the end of a child for the parent in its link: an id, and the name of the checkpoint.
    pub(crate) fn tell_parent(&mut self, child: &Task, order: u64, link: &[u8]) {
        let Some((mut parent, name, pending)) = self.waiting_parent(child, order, link) else { return };
        self.delete_listed(&keys::parts(&parent).then(part::CHILD).then(&name));
        let mut outcome = self.outcome_of(child, pending);
        // No handler will read the result, and its size is not in the quota of the archive.
        if parent.head.state == State::Done {
            outcome.value = Bytes::new();
        }
        self.put_checkpoint(&mut parent, &name, outcome);
        self.announce(parent, &name);
    }

    /// Cancels a child that its own parent no longer waits for, or gives it to another one that does.
    pub(crate) fn cancel_orphan(&mut self, subject: &[u8]) {
        let (order, id) = keys::split(b"", subject);
        let Some(child) = self.task(id).filter(|child| !child.head.state.has_ended()) else { return };
        let prefix = keys::parents(&child.id);
        let links = self.page(&prefix, PAGE_ENTRIES);
        // A child that has begun again has a new order, but still its links. Without any, this is a new task with its id.
        if links.is_empty() && child.head.order != order {
            return;
        }
        for entry in &links {
            let (order, link) = keys::split(&prefix, entry);
            match self.waiting_parent(&child, order, link) {
                Some((mut parent, name, _)) if !is_done_or_cancelled(&parent) => {
                    return self.put_part(&mut parent, part::CHILD.to_vec().then(name), subject_of(&child));
                }
                // Its checkpoint will show how the child has ended.
                Some(_) if links.len() < PAGE_ENTRIES => {}
                _ => self.store.remove(entry),
            }
        }
        if links.len() == PAGE_ENTRIES {
            self.set_timer(self.now, Timer::Orphan, subject_of(&child));
        } else {
            self.cancel(&child.id);
        }
    }
}

/// A dead letter is meant to be resumed, so it still waits for its children.
const fn is_done_or_cancelled(parent: &Task) -> bool {
    matches!(parent.head.state, State::Done | State::Cancelled)
}

/// How a parent, and the timer of an orphan, name a child: by its order and its id.
fn subject_of(child: &Task) -> Bytes {
    Vec::new().number(child.head.order).then(&*child.id).into()
}
