//! A worker's cache of the journals of suspended tasks.

use std::collections::BTreeMap;

use ponos_pool_model::pool::TaskId;
use ponos_pool_model::pool::durable::journal::Snapshot;
use ponos_pool_model::pool::records::Task;

/// The size of a worker's cache of journals.
const CACHE_BYTES: usize = 64 << 20;

/// The journals of suspended tasks. The oldest ones are dropped first.
#[derive(Default)]
pub(super) struct JournalCache {
    /// By the id of a task: the fence of its run.
    fences: BTreeMap<TaskId, u64>,
    journals: BTreeMap<u64, (Task, Snapshot)>,
    bytes: usize,
}

impl JournalCache {
    /// A worker has one cache for each of its `parts`.
    pub(super) fn insert(&mut self, task: &Task, snapshot: Snapshot, parts: usize) {
        self.take(&task.id);
        self.bytes += snapshot.bytes();
        self.fences.insert(task.id.clone(), task.head.fence);
        self.journals.insert(task.head.fence, (task.clone(), snapshot));
        while self.bytes > CACHE_BYTES / parts
            && let Some((_, (oldest, snapshot))) = self.journals.pop_first()
        {
            self.fences.remove(&oldest.id);
            self.bytes -= snapshot.bytes();
        }
    }

    pub(super) fn take(&mut self, id: &str) -> Option<(Task, Snapshot)> {
        let (task, snapshot) = self.journals.remove(&self.fences.remove(id)?)?;
        self.bytes -= snapshot.bytes();
        Some((task, snapshot))
    }
}
