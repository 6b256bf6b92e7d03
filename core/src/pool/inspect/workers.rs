//! The list of the workers of a pool, in all processes.

use futures_util::future::try_join_all;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::map::value::Deadline;
use ponos_pool_model::pool::inspect::why::WorkerStatus;
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::worker::routes;

use crate::pool::Pool;

/// Information about a worker, in any process.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct WorkerInfo {
    /// Its id: a random number.
    pub id: u64,
    /// The group of workers that it belongs to.
    pub group: String,
    /// How many slots of keys it has, for the kind that gives it the most.
    pub slots: usize,
    /// The kinds of tasks that it has handlers for.
    pub kinds: Vec<String>,
    /// Its share of the pool, relative to the other workers.
    pub weight: u32,
    /// Whether it is closing.
    pub leaving: bool,
    /// The name of its machine or pod.
    pub host: String,
    /// The id of its process.
    pub pid: u32,
    /// Its release of Ponos.
    pub version: String,
    /// How many tasks it can run at once.
    pub concurrency: usize,
    /// How many tasks and residents it runs.
    pub running: usize,
    /// When it joined, in milliseconds since 1970.
    pub started: Option<Deadline>,
    /// Since when its event loop is blocked, if it is.
    pub blocked_since: Option<Deadline>,
}

impl Pool {
    /// Returns the workers of the pool, including those that died within the last lease. A task waits if none
    /// of them has a handler for its kind.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: four round trips.
    #[boxed]
    pub async fn workers(&self) -> Result<Vec<WorkerInfo>> {
        let workers = async {
            if let Some(parted) = self.parts() {
                return parted.workers().await;
            }
            let _pass = self.shared.enter()?;
            let (workers, routes) =
                (self.shared.living_workers().await?, self.shared.table(Table::Routes).await?);
            let mut infos = Vec::new();
            let claims =
                try_join_all(workers.iter().map(|worker| self.shared.count_claims(worker.id))).await?;
            for (worker, running) in workers.into_iter().zip(claims) {
                let blocked_since = worker.blocked_since().and_then(Deadline::new);
                let WorkerStatus { id, member, draining, .. } = worker;
                let process = member.process.unwrap_or_default();
                infos.push(WorkerInfo {
                    id: self.shared.role.public_id(id),
                    group: member.group.into(),
                    slots: routes::slots_of(id, &routes),
                    kinds: member.kinds.into_iter().map(|served| served.kind.into()).collect(),
                    weight: member.weight,
                    leaving: draining,
                    host: process.host.into(),
                    pid: process.pid,
                    version: process.version.into(),
                    concurrency: process.concurrency as usize,
                    running,
                    started: Deadline::new(process.started),
                    blocked_since,
                });
            }
            Ok(infos)
        };
        workers.await.map_err(|error: Error| error.at("pool.workers", self.name()))
    }
}
