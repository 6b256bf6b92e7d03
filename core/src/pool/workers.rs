//! The workers of a pool in all processes: who they are, and how all of them end.

use std::time::Duration;

use super::Pool;
use super::shared::Shared;
use crate::error::Result;
use crate::model::pool::command::Command;
use crate::model::pool::records::{Member, Served, Session, Task};
use crate::model::pool::store::Table;
use crate::model::pool::wire::Wire;
use crate::model::pool::{WorkerId, keys, routes};
use crate::time;

/// How often a shutdown looks whether the workers have left.
const LOOK: Duration = Duration::from_millis(50);

/// A worker as the engine has it.
#[derive(Clone, Debug)]
pub(super) struct Stored {
    pub(super) id: WorkerId,
    pub(super) member: Member,
    pub(super) draining: bool,
    beat: u64,
}

impl Stored {
    pub(super) fn serves(&self, Task { head, spec, .. }: &Task) -> bool {
        let serves =
            |each: &Served| each.kind == spec.kind && (each.lowest..=each.highest).contains(&spec.version);
        !self.draining && self.member.group == head.group && self.member.kinds.iter().any(serves)
    }
}

impl Shared {
    /// All workers that have not left and were not evicted, by id.
    pub(super) async fn members(&self) -> Result<Vec<Stored>> {
        let mut beats = self.read(|| self.link.heartbeats()).await?;
        beats.sort_unstable();
        let keys: Vec<_> = beats.iter().flat_map(|(id, _)| [keys::member(*id), keys::session(*id)]).collect();
        // Without workers the read still finds out whether the pool has a later format.
        let records = self.get(&if beats.is_empty() { vec![keys::HEADER.to_vec()] } else { keys }).await?;
        let stored = |((id, beat), records): ((WorkerId, u64), &[Option<bytes::Bytes>])| {
            let (member, session) =
                (Member::decode(records[0].clone()?)?, Session::decode(records[1].clone()?)?);
            Some(Stored { id, member, draining: session.draining, beat })
        };
        Ok(beats.into_iter().zip(records.chunks(2)).filter_map(stored).collect())
    }

    /// Those whose last heartbeat is younger than a lease. Only workers evict workers, so the last ones to die stay members.
    pub(super) async fn living_workers(&self) -> Result<Vec<Stored>> {
        let oldest = self.engine.now().saturating_sub(time::whole_ms(self.options.lease));
        Ok(self.members().await?.into_iter().filter(|worker| worker.beat >= oldest).collect())
    }
}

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
}

impl Pool {
    /// Returns the workers of the pool, including those that died within the last lease. A task waits if none
    /// of them has a handler for its kind.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: three round trips.
    pub async fn workers(&self) -> Result<Vec<WorkerInfo>> {
        let workers = async {
            let _pass = self.shared.enter()?;
            let (workers, routes) =
                (self.shared.living_workers().await?, self.shared.table(Table::Routes).await?);
            let workers = workers.into_iter().map(|Stored { id, member, draining, .. }| WorkerInfo {
                id,
                group: member.group.into(),
                slots: routes::slots_of(id, &routes),
                kinds: member.kinds.into_iter().map(|served| served.kind.into()).collect(),
                weight: member.weight,
                leaving: draining,
            });
            Ok(workers.collect())
        };
        workers.await.map_err(|error: crate::error::Error| error.at("pool.workers", self.name()))
    }

    /// Closes all workers of the pool, in all processes, as [`Worker::close`](super::Worker::close) does, and
    /// waits for that. Tasks are kept, and run when there are workers again.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. If you cancel this call, the workers still close.
    /// *Cost*: one round trip for each worker; then it polls.
    pub async fn shutdown(&self) -> Result<()> {
        let ended = async {
            let _pass = self.shared.enter()?;
            let told: Vec<WorkerId> = self.shared.members().await?.iter().map(|worker| worker.id).collect();
            for worker in &told {
                self.shared.apply(Command::Drain(*worker)).await?;
            }
            while self.shared.living_workers().await?.iter().any(|worker| told.contains(&worker.id)) {
                time::sleep_awake(time::awake() + LOOK).await;
            }
            Ok(())
        };
        ended.await.map_err(|error: crate::error::Error| error.at("pool.shutdown", self.name()))
    }
}
