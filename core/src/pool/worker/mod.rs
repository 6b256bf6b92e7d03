//! Workers: they join a pool, claim tasks and run the handlers of a program.
//!
//! `membership` keeps the lease, `scheduler` claims and ends tasks, and `execute` runs one. They know durable functions and residents
//! only by the traits of `hooks`.

mod decline;
pub(super) mod done;
pub(super) mod execute;
mod forecast;
mod gather;
mod gatherer;
mod handlers;
pub(super) mod hooks;
pub(super) mod job;
pub(super) mod lending;
mod membership;
pub(crate) mod observations;
mod pushes;
pub(super) mod run;
pub(super) mod runner;
pub(super) mod scheduler;
mod session;
pub(crate) mod step_observer;
pub(super) mod upkeep;
mod writes;

use std::sync::Arc;

pub use self::done::Done;
pub use self::handlers::{Handlers, Next};
pub use self::job::Job;

use ponos_handler::Host;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};

use self::runner::Runner;
use self::runner::supervisor::Supervisor;
use super::Pool;
use super::options::WorkOptions;

impl Pool {
    /// Starts a worker: it runs tasks with these handlers until it is closed. Any number of programs can do
    /// this.
    ///
    /// *Errors*: `Invalid` without handlers; `Closed`, `Timeout`, `Unavailable`. *Consistency*: see the
    /// [module](super). *Cost*: some round trips to join; an idle worker sends about one command a second.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use ponos::pool::{Handlers, Job};
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let pool = client.pool("letters").await?;
    /// let send = async |job: Job| {
    ///     println!("to {:?}: {:?}", job.key(), job.payload());
    ///     Ok::<_, std::io::Error>(())
    /// };
    /// let worker = pool.work(Handlers::new().on("send", send)).await?;
    /// pool.enqueue("send", "good morning").await?.result().await?;
    /// worker.close().await;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn work(&self, handlers: Handlers) -> Result<Worker> {
        self.work_with(handlers, WorkOptions::default()).await
    }

    /// As [`Pool::work`], with another concurrency, weight or grace.
    ///
    /// *Errors*: `Invalid` for an option out of its limits.
    pub async fn work_with(&self, handlers: Handlers, options: WorkOptions) -> Result<Worker> {
        self.start_worker(handlers, options, Host::Rust).await
    }

    #[boxed]
    pub(super) async fn start_worker(
        &self,
        handlers: Handlers,
        options: WorkOptions,
        host: Host,
    ) -> Result<Worker> {
        let begun = async {
            let _pass = self.shared.enter()?;
            if self.shared.options.inspect {
                return Err(Error::invalid(
                    "a pool that is opened with inspect runs no worker: open it without",
                ));
            }
            options.check()?;
            handlers.check()?;
            if self.shared.engine.checks_replays() {
                handlers.check_all_are_workflows()?;
            }
            Supervisor::begin(self, handlers, options, host).await
        };
        begun.await.map_err(|error: Error| error.at("pool.work", self.name()))
    }
}

/// A worker, until this is closed or dropped. If it is dropped, its handlers stop at their next `await`, and
/// other workers get its tasks after the lease.
#[must_use = "dropped, it ends at once"]
pub struct Worker {
    pub(super) supervisor: Arc<Supervisor>,
    /// One for each part of the pool.
    pub(super) runners: Vec<Arc<Runner>>,
}

impl std::fmt::Debug for Worker {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Worker({:?})", self.supervisor.pool.name())
    }
}

impl Worker {
    /// Takes no new tasks; other workers get waiting tasks at once. Running tasks may finish within the
    /// [grace](WorkOptions::grace); those that still run then are stopped and moved to other workers, which
    /// uses up no retry. If you cancel this call, closing continues.
    pub async fn close(&self) {
        self.runners.iter().for_each(|runner| runner.close());
        self.ended().await;
    }

    /// Waits until it has ended: it was closed, or its pool or client was.
    pub async fn ended(&self) {
        self.supervisor.ended().await;
    }

    /// How many of its handlers have not returned, including those that run on after their time limit.
    #[must_use]
    pub fn running(&self) -> usize {
        self.runners.iter().map(|runner| runner.running()).sum()
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        self.supervisor.tasks.stop();
    }
}
