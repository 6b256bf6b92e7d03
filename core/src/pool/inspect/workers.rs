//! The workers of a pool in all processes: who they are, and how all of them end.

use std::time::Duration;

use futures_util::future::{join_all, try_join_all};
use ponos_base::host::this_host;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::map::value::Deadline;
use ponos_pool_model::pool::activity::Place;
use ponos_pool_model::pool::command::{Command, Leave};
use ponos_pool_model::pool::format2::OLD_WORKERS;
use ponos_pool_model::pool::records::{Member, Process, Session};
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::why::WorkerFacts;
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{WorkerId, keys, routes};

use crate::pool::Pool;
use crate::pool::shared::Shared;

/// How often a shutdown looks whether the workers have left.
const LOOK: Duration = Duration::from_millis(50);

/// What a worker of this process says of itself.
pub(crate) fn this_process(concurrency: usize, started: u64) -> Process {
    let (host, pid) = this_host();
    let concurrency = concurrency.try_into().unwrap_or(u32::MAX);
    Process { host: host.into(), pid, version: env!("CARGO_PKG_VERSION").into(), concurrency, started }
}

impl Shared {
    /// How many tasks a worker holds.
    pub(crate) async fn count_claims(&self, worker: WorkerId) -> Result<usize> {
        let claims = keys::claims(worker);
        match self.count(&claims, &[&claims, keys::LAST].concat()).await {
            // An ACL that was written for an earlier release may lack the command that counts.
            Err(error) if error.kind() == ErrorKind::Invalid => Ok(self.entries(&claims).await?.len()),
            count => count,
        }
    }

    /// All workers that have not left and were not evicted, by id.
    #[boxed]
    pub(crate) async fn members(&self) -> Result<Vec<WorkerFacts>> {
        let mut beats = self.read(|| self.link.heartbeats()).await?;
        beats.sort_unstable();
        let keys: Vec<_> = beats.iter().flat_map(|(id, _)| [keys::member(*id), keys::session(*id)]).collect();
        // Without workers the read still finds out whether the pool has a later format.
        let records = self.get(&if beats.is_empty() { vec![keys::HEADER.to_vec()] } else { keys }).await?;
        let stored = |((id, beat), records): ((WorkerId, u64), &[Option<bytes::Bytes>])| {
            let (member, session) =
                (Member::decode(records[0].clone()?)?, Session::decode(records[1].clone()?)?);
            Some(WorkerFacts {
                id,
                member,
                draining: session.draining,
                is_idle: !session.idle.is_empty(),
                beat,
            })
        };
        Ok(beats.into_iter().zip(records.chunks(2)).filter_map(stored).collect())
    }

    /// Those whose last heartbeat is younger than a lease. Only workers evict workers, so the last ones to die stay members.
    pub(crate) async fn living_workers(&self) -> Result<Vec<WorkerFacts>> {
        let oldest = self.oldest_living_beat();
        Ok(self.members().await?.into_iter().filter(|worker| worker.beat >= oldest).collect())
    }

    /// Evicts a worker whose heartbeat has stood at `beat` for a whole lease.
    ///
    /// *Errors*: `Conflict` if that has moved.
    pub(crate) async fn evict(&self, worker: WorkerId, beat: u64) -> Result<()> {
        let member = self.get(&[keys::member(worker)]).await?.pop().flatten().and_then(Member::decode);
        let process = member.and_then(|member| member.process);
        let place = process.map(|Process { host, pid, .. }| Place { host, pid }.encode());
        let leave = Leave { worker, beat, crashed: worker != OLD_WORKERS, place: place.unwrap_or_default() };
        self.apply(Command::Leave(leave)).await.map(drop)
    }

    /// Evicts a worker if it is silent and no other one lives that would do so. Returns whether it did. The engine's clock may have
    /// jumped, so this watches the heartbeat for a whole lease first.
    #[boxed]
    pub(crate) async fn evict_if_last(&self, worker: WorkerId) -> Result<bool> {
        let beats = self.read(|| self.link.heartbeats()).await?;
        let oldest = self.oldest_living_beat();
        let is_last = beats.iter().all(|(_, beat)| *beat < oldest);
        let Some((_, beat)) = beats.into_iter().find(|(id, _)| *id == worker && is_last) else {
            return Ok(false);
        };
        time::sleep_awake(time::awake() + self.options.lease).await;
        match self.evict(worker, beat).await {
            Err(error) if error.kind() == ErrorKind::Conflict => Ok(false),
            evicted => evicted.map(|()| true),
        }
    }

    pub(super) fn oldest_living_beat(&self) -> u64 {
        self.engine.now().saturating_sub(time::whole_ms(self.options.lease))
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
            if let Some(whole) = self.parts() {
                return whole.workers().await;
            }
            let _pass = self.shared.enter()?;
            let (workers, routes) =
                (self.shared.living_workers().await?, self.shared.table(Table::Routes).await?);
            let mut infos = Vec::new();
            let claims =
                try_join_all(workers.iter().map(|worker| self.shared.count_claims(worker.id))).await?;
            for (worker, running) in workers.into_iter().zip(claims) {
                let blocked_since = worker.blocked_since().and_then(Deadline::new);
                let WorkerFacts { id, member, draining, .. } = worker;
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

    /// Closes one worker, in any process, as [`Worker::close`](crate::pool::Worker::close) does. It does not wait for that.
    ///
    /// *Errors*: `NotFound` if there is no such worker; `Closed`, `Timeout`, `Unavailable`. *Consistency*: when this returns, the
    /// worker claims nothing new. *Cost*: two round trips.
    #[boxed]
    pub async fn drain(&self, worker: u64) -> Result<()> {
        let drained = async {
            let _pass = self.shared.enter()?;
            let role = &self.shared.role;
            let mut failure = None;
            // A worker that one part drains leaves all.
            for part in self.members() {
                let members =
                    part.shared.members().await.map_err(|error| failure = Some(error)).unwrap_or_default();
                if let Some(member) =
                    members.iter().find(|member| role.public_id(member.id) == role.public_id(worker))
                {
                    return part.shared.apply(Command::Drain(member.id)).await.map(drop);
                }
            }
            Err(failure.unwrap_or_else(|| {
                Error::not_found(format!("there is no worker {worker:x}: it has left, or the id is wrong"))
            }))
        };
        drained.await.map_err(|error| error.at("pool.drain", self.name()))
    }

    /// Closes all workers of the pool, in all processes, as [`Worker::close`](crate::pool::Worker::close) does, and
    /// waits for that. Tasks are kept, and run when there are workers again.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. If you cancel this call, the workers still close.
    /// *Cost*: one round trip for each worker; then it polls.
    #[boxed]
    pub async fn shutdown(&self) -> Result<()> {
        let ended = async {
            let _pass = self.shared.enter()?;
            if self.parts().is_some() {
                let outcomes = join_all(self.members().iter().map(Self::shutdown)).await;
                return outcomes.into_iter().collect();
            }
            let told: Vec<WorkerId> = self.shared.members().await?.iter().map(|worker| worker.id).collect();
            for worker in &told {
                self.shared.apply(Command::Drain(*worker)).await?;
            }
            while self.shared.living_workers().await?.iter().any(|worker| told.contains(&worker.id)) {
                time::sleep_awake(time::awake() + LOOK).await;
            }
            Ok(())
        };
        ended.await.map_err(|error: Error| error.at("pool.shutdown", self.name()))
    }
}
