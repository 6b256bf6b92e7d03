//! The worker pool: a queue of tasks that many workers process. Each task runs on one worker at a time.
//!
//! A **task** has a kind and a payload. Workers have handlers for kinds. If the handler returns `Ok`, the
//! task is done; after an error it is retried with backoff. Tasks with the same key run in order. Tenants
//! share the workers fairly.
//!
//! A **resident** is a long-running handler for a key, like an actor. It runs from [`Pool::dispatch`] until
//! it is stopped. Other programs send it messages and requests, in order. If it moves to another worker, it
//! gets the state that it has saved.
//!
//! **What is promised.** An accepted task runs until it has ended, as long as there is a worker for its kind.
//! Two workers never own a task at the same time: a worker that cannot reach the engine stops its handlers
//! before others take over, and its late writes are refused. So a handler can start again after a failure or
//! the death of its worker (*at least once*), but only the result of one run counts. If a worker dies or
//! leaves, that does not count as a retry.
//!
//! Each key belongs to one of the pool's slots, and each slot to one worker. When a worker joins or leaves,
//! only the slots that it gets or had are moved.
//!
//! Workers of one pool can have handlers for different kinds. If the slot of a task belongs to a worker that has
//! no handler for it, the slot moves to one that has, as soon as nothing runs in it. So if some tasks take
//! minutes and others must start at once, use two pools.
//!
//! **Groups of workers.** A worker works for one [group](WorkOptions::group), and each tenant is served by one:
//! `default`, unless it was [assigned](Pool::assign_tenant) to another. So a large customer can have workers of
//! its own.

mod backlog;
mod batch;
mod board;
mod enqueue;
mod limits;
mod options;
mod patience;
mod place;
mod reconcile;
mod resident;
mod schedule;
mod shared;
mod task;
mod unreadable;
pub(crate) mod worker;
mod workers;
mod zones;

pub use crate::model::pool::cron::ClockChanges;
pub use crate::model::pool::job::{Moves, Taken, Unique, While};
pub use crate::model::pool::limit::{Limit, Rate};
pub use crate::model::pool::retry::{Retry, UsedUp};
pub use crate::model::pool::schedule::{CatchUp, Overlap};
pub use backlog::Backlog;
pub use batch::{Batch, BatchCounts, BatchOptions};
pub use limits::{Count, Whose};
pub use options::{PoolOptions, TaskOptions, WorkOptions};
pub use reconcile::Reconciled;
pub use schedule::{ScheduleInfo, ScheduleOptions, When};
pub use task::{Task, TaskInfo, TaskState};
pub use worker::{Done, Handlers, Job, Letter, Resident, Turn, Worker};
pub use workers::WorkerInfo;

pub(crate) use shared::Shared;

use std::sync::Arc;

/// A worker pool. It is cheap to clone and safe to share. See the [module](self) for what it promises.
#[derive(Clone, Debug)]
pub struct Pool {
    pub(crate) shared: Arc<Shared>,
    /// Whose tasks, residents and schedules its calls are about, unless they say it.
    pub(crate) tenant: Arc<str>,
}

impl Pool {
    /// Its name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.shared.id.name
    }

    /// Closes the pool in this client. Its workers take no new tasks; running tasks may finish within the
    /// [grace](WorkOptions::grace), and other workers get the rest at once. No task is lost. A second call
    /// does nothing.
    pub async fn close(&self) {
        self.shared.close().await;
    }
}
