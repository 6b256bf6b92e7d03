//! An old part that is wound down, with its tasks decoded.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::refusal::Refusal;
use crate::pool::checkpoint::Checkpoint;
use crate::pool::keys::{self, Fields, letter, part};
use crate::pool::records::{Header, State, Task};
use crate::pool::store::MemoryStore;
use crate::pool::wire::Wire;
use crate::pool::{BASE_FORMAT, FORMAT, TaskId, machine};

pub(super) struct Source {
    pub(super) store: MemoryStore,
    pub(super) header: Header,
    pub(super) tasks: BTreeMap<TaskId, Task>,
}

/// An entry among the [followers](keys::followers) of a task.
pub(super) struct Link<'a> {
    pub(super) awaited: &'a Task,
    pub(super) follower: &'a Task,
    /// Whether the follower cannot go on without it.
    pub(super) is_needed: bool,
}

impl Source {
    pub(super) fn new(mut store: MemoryStore, now: u64) -> Result<Self, Refusal> {
        let header = |store: &MemoryStore| {
            let stored = store.record::<Header>(keys::HEADER);
            stored.filter(|header| matches!(header.format, BASE_FORMAT | FORMAT)).ok_or(Refusal::Unreadable)
        };
        if store.records().is_empty() || header(&store)?.migrating {
            return Err(Refusal::NotMigrated);
        }
        machine::wind_down(&mut store, now);
        let mut tasks = BTreeMap::new();
        for (key, head) in store.records() {
            let Some(id) = key.strip_prefix(&[letter::HEAD]).map(keys::text) else { continue };
            let task = Task::decode(id.clone(), head.clone())
                .filter(|task| store.index.contains(&keys::entry(task)));
            tasks.insert(id.clone(), task.ok_or(Refusal::DamagedTask(id))?);
        }
        Ok(Self { header: header(&store)?, store, tasks })
    }

    /// A task with the same id and another order is a later one.
    fn task_with_order(&self, id: &str, order: u64) -> Option<&Task> {
        self.tasks.get(id).filter(|task| task.head.order == order)
    }

    /// The task of a key under [`keys::parts`], and the rest of that key.
    pub(super) fn owner_of(&self, key: &[u8]) -> Option<(&Task, Bytes)> {
        let mut fields = Bytes::copy_from_slice(key.strip_prefix(&[letter::PARTS])?);
        let (order, id) = <(u64, TaskId)>::read(&mut fields)?;
        Some((self.task_with_order(&id, order)?, fields))
    }

    /// `None` for another sort of entry, or if one of its tasks is gone.
    pub(super) fn link(&self, entry: &[u8]) -> Option<Link<'_>> {
        let mut fields = Bytes::copy_from_slice(entry.strip_prefix(&[letter::FOLLOWERS])?);
        let awaited = self.tasks.get(&TaskId::read(&mut fields)?)?;
        let (_sort, (_position, order)) = <(u8, (u64, u64))>::read(&mut fields)?;
        if !entry.starts_with(&keys::parents(&awaited.id)) {
            let follower = self.task_with_order(&keys::text(&fields), order)?;
            return Some(Link { awaited, follower, is_needed: follower.head.state == State::Blocked });
        }
        let parent = self.task_with_order(&TaskId::read(&mut fields)?, order)?;
        let checkpoint =
            self.store.record::<Checkpoint>(&keys::parts(parent).then(part::CHECKPOINT).then(fields));
        let is_pending =
            checkpoint.is_some_and(|checkpoint| checkpoint.is_pending() && checkpoint.child == awaited.id);
        // A dead letter is meant to be resumed, so it still waits for its children.
        let is_finished = matches!(parent.head.state, State::Done | State::Cancelled);
        Some(Link { awaited, follower: parent, is_needed: is_pending && !is_finished })
    }
}
