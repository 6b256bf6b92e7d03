//! The numbers of a whole pool.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::inspect::tally::Tally;
use ponos_pool_model::pool::keys::{self, Key};
use ponos_pool_model::pool::records::Account;
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::wire::Wire;

use super::blocked::BlockedTasks;
use super::census::{Census, Cohort};
use crate::pool::Pool;
use crate::pool::shared::Shared;

/// The settings and the numbers of a pool.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PoolInfo {
    /// The name of the codec that it was created with.
    pub codec: String,
    /// Into how many slots its keys are divided.
    pub slots: usize,
    /// How long a worker keeps its tasks without a heartbeat.
    pub lease: Duration,
    /// Whether the whole pool is paused.
    pub paused: bool,
    /// Each kind that has ever had a task, sorted by name.
    pub kinds: Vec<KindInfo>,
    /// The tasks that are suspended, by kind, group and version.
    pub waiting: Vec<WaitingTasks>,
    /// The tasks that are due or follow others, by kind, tenant and cause. Those that have waited longest are first.
    pub blocked: Vec<BlockedTasks>,
    /// How many tasks `blocked` and the ages may leave out. It is 0 unless more than 10,000 run, or wait for their key, for other tasks,
    /// for a timer or among other priorities.
    pub unexamined: u64,
    /// How many dead letters have waited for over a minute for `on_dead`. That needs a worker of release 0.4.0 or later.
    pub on_dead_backlog: u64,
    /// Into how many parts it is divided.
    pub parts: usize,
}

/// The suspended tasks of one kind, group and version.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct WaitingTasks {
    /// Their kind.
    pub kind: String,
    /// The group of workers that has run them.
    pub group: String,
    /// The version of their payload.
    pub version: usize,
    /// How many they are.
    pub tasks: u64,
    /// Whether no worker of that group would take them if they woke now.
    pub unserved: bool,
}

/// How many tasks of a kind are in each state, and totals that only rise.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct KindInfo {
    /// The kind.
    pub kind: String,
    /// How many wait for a worker, their key, a limit or other tasks.
    pub queued: u64,
    /// How many wait for the end of their delay.
    pub delayed: u64,
    /// How many run.
    pub running: u64,
    /// How many wait for a retry.
    pub retrying: u64,
    /// How many are parked.
    pub parked: u64,
    /// How many are done and still kept.
    pub done: u64,
    /// How many dead letters are kept.
    pub dead: u64,
    /// How many are cancelled and still kept.
    pub cancelled: u64,
    /// How many were ever enqueued.
    pub enqueued_total: u64,
    /// How many attempts have started.
    pub started_total: u64,
    /// How many tasks have succeeded.
    pub done_total: u64,
    /// How many attempts have failed.
    pub failed_total: u64,
    /// How many attempts have ended by the death of their worker.
    pub crashed_total: u64,
    /// How many tasks were given up as dead letters.
    pub dead_total: u64,
    /// The longest wait of a task that is due, or on a dead worker.
    pub oldest: Duration,
    /// The id of that task; if none is due, of one that waits for other tasks.
    pub oldest_task: Option<String>,
    /// How many are suspended: they sleep, or wait for a signal or a child task.
    pub waiting: u64,
    /// How long its oldest running task has run. Residents do not count.
    pub oldest_running: Duration,
    /// The id of that task; if some hang, of the oldest of those.
    pub oldest_running_task: Option<String>,
    /// How many running tasks seem to hang: they are silent for far longer than others have taken.
    pub hung: u64,
    /// How many of `recent_runs` have failed.
    pub recent_failures: u64,
    /// The last runs, up to 32, of each worker on which one has failed within ten minutes.
    pub recent_runs: u64,
}

impl KindInfo {
    fn new(kind: &str, tally: &Tally, census: &Census, waiting: &[WaitingTasks]) -> Self {
        let runs = census.runs.get(kind).cloned().unwrap_or_default();
        Self {
            waiting: waiting.iter().filter(|each| each.kind == kind).map(|each| each.tasks).sum(),
            kind: kind.into(),
            queued: tally.queued,
            delayed: tally.delayed,
            running: tally.running,
            retrying: tally.retrying,
            parked: tally.parked,
            done: tally.done,
            dead: tally.dead,
            cancelled: tally.cancelled,
            enqueued_total: tally.enqueued_total,
            started_total: tally.started_total,
            done_total: tally.done_total,
            failed_total: tally.failed_total,
            crashed_total: tally.crashed_total,
            dead_total: tally.dead_total,
            oldest: Duration::ZERO,
            oldest_task: None,
            oldest_running: Duration::from_millis(runs.longest_age),
            oldest_running_task: runs.worst.map(|run| run.id.into()),
            hung: runs.hung,
            recent_failures: 0,
            recent_runs: 0,
        }
    }
}

impl Shared {
    #[boxed]
    async fn waiting(&self) -> Result<Vec<WaitingTasks>> {
        let names = self.entries(keys::SUSPENDED).await?;
        let workers = if names.is_empty() { Vec::new() } else { self.living_workers().await? };
        let count = |(name, account): (&Key, Option<Bytes>)| {
            let (kind, (group, version)) = keys::split_suspended(name)?;
            let tasks = Account::decode(account?)?.waiting;
            let is_served =
                workers.iter().any(|worker| !worker.draining && worker.member.runs(&group, &kind, version));
            Some(WaitingTasks {
                kind: kind.into(),
                group: group.into(),
                version: version as usize,
                tasks,
                unserved: !is_served,
            })
        };
        Ok(names.iter().zip(self.rows(Table::Accounts, &names).await?).filter_map(count).collect())
    }

    /// The numbers of each kind.
    #[boxed]
    pub(crate) async fn kinds(&self, census: &Census, waiting: &[WaitingTasks]) -> Result<Vec<KindInfo>> {
        let names = self.entries(&keys::tally("")).await?;
        let mut kinds = BTreeMap::new();
        for (name, tally) in names.iter().zip(self.rows(Table::Accounts, &names).await?) {
            let kind = keys::text(&name[1..]);
            let info =
                KindInfo::new(&kind, &tally.and_then(Tally::decode).unwrap_or_default(), census, waiting);
            kinds.insert(kind, info);
        }
        for Cohort { oldest, wait, .. } in &census.cohorts {
            let wait = Duration::from_millis(*wait);
            let is_older = |kind: &&mut KindInfo| kind.oldest_task.is_none() || wait > kind.oldest;
            if let Some(kind) = kinds.get_mut(&oldest.spec.kind).filter(is_older) {
                kind.oldest = wait;
                kind.oldest_task = Some(oldest.id.to_string());
            }
        }
        let activities = census.context.workers.iter().filter_map(|worker| worker.member.activity.as_ref());
        let mut latest = BTreeMap::<_, (u64, u64)>::new();
        for reported in activities.flat_map(|activity| &activity.kinds) {
            let (failures, runs) = latest.entry(&reported.kind).or_default();
            *failures += u64::from(reported.failures);
            *runs += u64::from(reported.runs);
        }
        for (kind, (failures, runs)) in latest {
            if let Some(kind) = kinds.get_mut(kind) {
                kind.recent_failures = failures;
                kind.recent_runs = runs;
            }
        }
        Ok(kinds.into_values().collect())
    }
}

impl Pool {
    /// Returns the settings of the pool, and the numbers of each kind.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: about ten round trips, and one for each long queue. Tasks that run, or wait for
    /// their key or for other tasks, are read one by one: up to 20,000 of each sort.
    #[boxed]
    pub async fn info(&self) -> Result<PoolInfo> {
        let info = async {
            if let Some(parted) = self.parts() {
                return parted.info().await;
            }
            let (_pass, shared) = (self.shared.enter()?, &self.shared);
            shared.catch_up().await?;
            let pause = [keys::pause(keys::POOL)];
            let (census, waiting, pause) = tokio::try_join!(biased; shared.census(), shared.waiting(), shared.rows(Table::Limits, &pause))?;
            let kinds = shared.kinds(&census, &waiting).await?;
            let options = &shared.options;
            Ok(PoolInfo {
                codec: options.codec.clone(),
                slots: options.slots as usize,
                lease: options.lease,
                paused: pause.iter().any(Option::is_some),
                parts: 1,
                kinds,
                waiting,
                unexamined: census.unexamined,
                on_dead_backlog: shared.on_dead_backlog().await?,
                blocked: shared.blocked(census).await?,
            })
        };
        info.await.map_err(|error: Error| error.at("pool.info", self.name()))
    }
}
