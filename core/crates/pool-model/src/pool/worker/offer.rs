//! Offers. The last sync of an idle worker is its **offer**: an engine may repeat it in the write that adds a task, and **push** the
//! reply to the worker. That saves the wake-up and one round trip. The machine itself knows nothing of this.
//!
//! A push takes the number of the worker's next sync. So the worker notices a lost one, and recovers it as it does a lost reply.
//! If the worker's own sync crosses pushes, the engine gives it the number behind theirs, and takes their tasks from its capacity.
//!
//! A worker gets no push unless it is connected and has just shown that it lives. If it freezes all the same, its tasks count a crash.

use crate::pool::command::{Claimed, Synced};
use crate::pool::records::Task;
use crate::pool::wire::structs;

/// A worker that is silent for longer has missed a heartbeat. It may be frozen, so it gets no tasks unasked.
pub const MAX_SILENCE_MS: u64 = 1_250;
/// Only small bodies are pushed, which keeps the recovery of all lost pushes small.
pub const MAX_PUSHED_BODY_BYTES: usize = 64 << 10;

structs! {
    /// An offer as Redis stores it, behind the [`Session`](crate::pool::records::Session). Earlier releases ignore it, and drop it
    /// when they write that.
    pub struct Offer {
        /// The generation of the pool's [history](crate::pool::history). A later one may lack pushes that the worker has got.
        pub generation: u64,
        /// How many more tasks the worker can start.
        pub capacity: u32,
        /// How many it runs.
        pub running: u32,
        /// Its weight.
        pub weight: u32,
        /// The number of pushes since its last sync. Each has one task.
        pub pushes: u32,
    }
}

/// Whether one more crash would neither give a task up nor make it a suspect for the second time.
fn survives_crash(claimed: &Claimed) -> bool {
    Task::decode(claimed.id.clone(), claimed.head.clone())
        .is_some_and(|task| task.head.crashes == 0 && task.spec.crashes > 0)
}

/// Whether a reply may go to a worker that has not asked for it.
#[must_use]
pub fn may_push(synced: &Synced) -> bool {
    synced.signals.is_empty() && synced.claimed.iter().all(survives_crash)
}
