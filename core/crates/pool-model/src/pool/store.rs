//! The ordered store that holds a pool. An engine provides it; the rules are in [`machine`](super::machine).

mod memory;

use bytes::Bytes;

pub use self::memory::MemoryStore;
use super::WorkerId;
use super::keys::Key;
use super::wire::codes;

/// A table of values by key. All but the first are small enough to be read whole.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Table {
    /// Tasks, workers, queues and schedules.
    #[default]
    Records,
    /// An [`Account`](super::records::Account) for each tenant and kind that has tasks, and the tally of each kind.
    Accounts,
    /// The [`Bounds`](super::records::Bounds) that users have set, and pauses.
    Limits,
    /// Which worker has which keys: see [`routes`](super::worker::routes).
    Routes,
}

codes!(Table { Records, Accounts, Limits, Routes });

/// The most tasks that a sync ends and claims. With a page of timers, a full sync then takes Redis about 5 ms.
pub const TASKS_PER_SYNC: usize = 24;

/// Tables, one sorted index and the heartbeats of workers.
pub trait Store {
    /// Reads a value.
    fn get(&self, table: Table, key: &[u8]) -> Option<Bytes>;
    /// Writes a value, or deletes it.
    fn set(&mut self, table: Table, key: &[u8], value: Option<Bytes>);
    /// Deletes all values of a table.
    fn clear(&mut self, table: Table);
    /// Adds an entry to the index.
    fn insert(&mut self, entry: Key);
    /// Removes an entry from the index.
    fn remove(&mut self, entry: &[u8]);
    /// The first `limit` entries that begin with `prefix` and are not below `from`, in order.
    fn range(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Key>;
    /// The last heartbeat of a worker.
    fn heartbeat(&self, worker: WorkerId) -> Option<u64>;
    /// Writes the heartbeat of a worker, or deletes it.
    fn set_heartbeat(&mut self, worker: WorkerId, beat: Option<u64>);
    /// Its own [`TASKS_PER_SYNC`].
    fn tasks_per_sync(&self) -> usize {
        TASKS_PER_SYNC
    }
}
