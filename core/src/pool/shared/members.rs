//! The members of a pool: its workers in all processes, as the engine lists them.

use ponos_base::time;
use ponos_handler::host::this_host;
use ponos_macros::boxed;
use ponos_model::error::{ErrorKind, Result};
use ponos_pool_model::pool::activity::Location;
use ponos_pool_model::pool::command::{Command, Leave};
use ponos_pool_model::pool::format2::OLD_WORKERS;
use ponos_pool_model::pool::inspect::why::WorkerStatus;
use ponos_pool_model::pool::records::{Member, Process, Session};
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{WorkerId, keys};

use crate::pool::shared::Shared;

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
    pub(crate) async fn members(&self) -> Result<Vec<WorkerStatus>> {
        let mut beats = self.read(|| self.link.heartbeats()).await?;
        beats.sort_unstable();
        let keys: Vec<_> = beats.iter().flat_map(|(id, _)| [keys::member(*id), keys::session(*id)]).collect();
        // Without workers the read still finds out whether the pool has a later format.
        let records = self.get(&if beats.is_empty() { vec![keys::HEADER.to_vec()] } else { keys }).await?;
        let stored = |((id, beat), records): ((WorkerId, u64), &[Option<bytes::Bytes>])| {
            let (member, session) =
                (Member::decode(records[0].clone()?)?, Session::decode(records[1].clone()?)?);
            Some(WorkerStatus {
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
    pub(crate) async fn living_workers(&self) -> Result<Vec<WorkerStatus>> {
        let oldest = self.oldest_living_beat();
        Ok(self.members().await?.into_iter().filter(|worker| worker.beat >= oldest).collect())
    }

    /// Evicts a worker whose heartbeat has stood at `beat` for a whole lease.
    ///
    /// *Errors*: `Conflict` if that has moved.
    pub(crate) async fn evict(&self, worker: WorkerId, beat: u64) -> Result<()> {
        let member = self.get(&[keys::member(worker)]).await?.pop().flatten().and_then(Member::decode);
        let process = member.and_then(|member| member.process);
        let location = process.map(|Process { host, pid, .. }| Location { host, pid }.encode());
        let leave =
            Leave { worker, beat, crashed: worker != OLD_WORKERS, location: location.unwrap_or_default() };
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

    pub(crate) fn oldest_living_beat(&self) -> u64 {
        self.engine.now().saturating_sub(time::whole_ms(self.options.lease))
    }
}

/// Whether a worker is of a release before this one.
pub(crate) fn is_before(member: &Member, release: &str) -> bool {
    let numbers =
        |version: &str| -> Vec<u32> { version.split(['.', '-']).map_while(|it| it.parse().ok()).collect() };
    member.process.as_ref().is_none_or(|process| numbers(&process.version) < numbers(release))
}
