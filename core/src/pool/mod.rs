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
//! A **durable function** is a task whose handler has named checkpoints: [`Job::once`], [`Job::sleep`], [`Job::wait`] and
//! [`Job::call`]. While it waits it holds no worker. Afterwards its handler runs again from the top, and stored checkpoints return at once.
//!
//! **What is promised.** An accepted task runs until it has ended, as long as there is a worker for its kind.
//! Two workers never own a task at the same time: a worker that cannot reach the engine stops its handlers
//! before others take over, and its late writes are refused. So a handler can start again after a failure or
//! the death of its worker (*at least once*), but only the result of one run counts. If a worker dies or
//! leaves, that does not count as a retry.
//!
//! A task without a key waits in a shared queue, and the next worker with capacity claims it. The tasks and the
//! resident of a key go to the key's worker, among those that have a handler for their kind. When a worker joins
//! or leaves, only its share of the keys moves, and no running task is cancelled for that.
//!
//! **Groups of workers.** A worker works for one [group](WorkOptions::group), and each tenant is served by one:
//! `default`, unless it was [assigned](Pool::assign_tenant) to another. So a large customer can have workers of
//! its own.

mod control;
pub(crate) mod durable;
pub(crate) mod hosted;
mod inspect;
mod options;
mod parts;
mod produce;
mod resident;
mod shared;
mod whose;
mod worker;

pub use ponos_pool_model::pool::checkpoint::{CheckpointKind, CheckpointState};
pub use ponos_pool_model::pool::control::limit::{Limit, Rate};
pub use ponos_pool_model::pool::produce::cron::ClockChanges;
pub use ponos_pool_model::pool::produce::schedule::{CatchUp, Overlap};
pub use ponos_pool_model::pool::retry::{Retry, UsedUp};
pub use ponos_pool_model::pool::task::{Moves, Taken, Unique, While};

pub use control::budgets::{Budget, BudgetInfo};
pub use control::bulk::BulkResult;
pub use control::resume_plan::{ResumeOptions, ResumePlan};
pub use inspect::attempts::{Attempt, AttemptOutcome};
pub use inspect::backlog::Backlog;
pub use inspect::blocked::BlockedTasks;
pub use inspect::checkpoints::CheckpointInfo;
pub use inspect::errors::ErrorGroup;
pub use inspect::find::TaskPage;
pub use inspect::history::PoolSample;
pub use inspect::info::TaskInfo;
pub use inspect::limits::{Count, LimitInfo};
pub use inspect::log::{LogLine, TaskLog};
pub use inspect::overview::{KindInfo, PoolInfo, WaitingTasks};
pub use inspect::workers::WorkerInfo;
pub use options::{KindOptions, PoolOptions, TaskOptions, WorkOptions};
pub use produce::batch::{Batch, BatchCounts, BatchOptions};
pub use produce::enqueue::NewTasks;
pub use produce::output::OutputItem;
pub use produce::schedule::{ScheduleInfo, ScheduleOptions, ScheduleRun, When};
pub use resident::handler::{Letter, Resident, Turn};
pub use resident::reconcile::Reconciled;
pub use shared::filter::TaskFilter;
pub use shared::states::TaskState;
pub use shared::task::Task;
pub use whose::Whose;
#[cfg(feature = "opentelemetry")]
pub(crate) use worker::step_observer::ObservedStep;
pub use worker::{Done, Handlers, Job, Next, Worker};

pub(crate) use parts::{destroy, lost_directory, open, stored_part_count};
pub(crate) use shared::Shared;

use std::sync::Arc;

use ponos_macros::boxed;

use crate::handle::Handle;

/// A worker pool. It is cheap to clone and safe to share. See the [module](self) for what it promises.
#[derive(Clone, Debug)]
pub struct Pool {
    pub(crate) shared: Arc<Handle<Shared>>,
    /// Whose tasks, residents and schedules its calls are about, unless they say it.
    pub(crate) tenant: Arc<str>,
    /// Whether the caller has chosen that tenant, be it the empty one.
    pub(crate) names_tenant: bool,
    pub(crate) middleware: produce::enqueue::Middleware,
    /// The indexes of the parts that its reads leave out.
    pub(crate) missing_parts: Vec<usize>,
}

impl Pool {
    /// Its name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.shared.id.name
    }

    /// The pool as a tenant uses it: tasks, residents and schedules are those of this tenant. Each tenant has its
    /// own ids, keys and names. *Cost*: none.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let acme = client.pool("feeds").await?.for_tenant("acme");
    /// acme.dispatch("feed", "prices", "").await?;
    /// acme.notify("prices", "refresh").await?;
    /// client.close().await;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[must_use]
    pub fn for_tenant(&self, tenant: &str) -> Self {
        Self { tenant: tenant.into(), names_tenant: true, ..self.clone() }
    }

    /// Ends this handle with its clones. Its workers take no new tasks; running tasks may finish within the
    /// [grace](WorkOptions::grace), and other workers get the rest at once. Other handles of the pool go on.
    #[boxed]
    pub async fn release(&self) {
        self.shared.release().await;
    }

    /// As [`Pool::release`], for all handles of the pool in this client. It warns if that ends a worker of another one. A second
    /// call does nothing.
    #[boxed]
    pub async fn close(&self) {
        self.shared.close_all().await;
    }
}
