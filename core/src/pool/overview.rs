//! The numbers of a whole pool, at a cost that does not grow with its tasks.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use ponos_macros::boxed;
use smol_str::SmolStr;

use super::Pool;
use super::shared::Shared;
use crate::error::{Error, Result};
use crate::model::pool::TaskId;
use crate::model::pool::keys::{self, Class, Fields, Key};
use crate::model::pool::records::{Account, State};
use crate::model::pool::store::Table;
use crate::model::pool::tally::Tally;
use crate::model::pool::task::is_shadow;
use crate::model::pool::wire::Wire;

/// How many entries one probe of the index reads.
const SAMPLE: usize = 32;

/// How many probes there are for one class of ready tasks, and for all.
const PROBES: (usize, usize) = (8, 128);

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
    /// The longest wait of the due tasks at the front of the queues, and of those on dead workers. With priorities, or very many tenants or keys, another task
    /// may have waited longer: `backlog` is exact.
    pub oldest: Duration,
    /// The id of that task; if none is due, of one that waits for other tasks.
    pub oldest_task: Option<String>,
    /// How many are suspended: they sleep, or wait for a signal or a child task.
    pub waiting: u64,
}

impl KindInfo {
    fn new(kind: SmolStr, tally: &Tally, oldest: Option<(u64, TaskId)>, waiting: &[WaitingTasks]) -> Self {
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
            oldest: Duration::from_millis(oldest.as_ref().map_or(0, |(wait, _)| *wait)),
            oldest_task: oldest.map(|(_, id)| id.into()),
        }
    }
}

impl Shared {
    /// The first tasks of the queues or lines in a state. Each probe skips the rest of the queue in which it has ended.
    #[boxed]
    async fn fronts(&self, state: State) -> Result<Vec<TaskId>> {
        let (prefix, mut from, mut ids, mut probed) = ([state as u8], Key::new(), Vec::new(), Vec::new());
        for _ in 0..if state == State::Ready { PROBES.1 } else { PROBES.0 } {
            let entries = self.range(&prefix, &from, SAMPLE).await?;
            ids.extend(entries.iter().filter_map(|entry| keys::task_of(entry)));
            let Some(last) = entries.get(SAMPLE - 1) else { break };
            // Tasks of all kinds share the queue of a time, and stay there while the pool has no worker.
            let is_overdue = state.is_timed() && keys::split(&prefix, last).0 <= self.engine.now();
            from = if is_overdue {
                last.clone().then([0])
            } else {
                keys::queue_of(last).to_vec().then(keys::LAST)
            };
            if let Some(class) = Class::parse(&last[1..]).filter(|_| state == State::Ready) {
                probed.push(class.key.clone());
                if probed.iter().filter(|key| **key == class.key).count() == PROBES.0 {
                    from = prefix.to_vec().then(class.key).then(keys::LAST);
                }
            }
        }
        Ok(ids)
    }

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

    /// By kind: the longest wait that was found, and its task.
    #[boxed]
    async fn oldest(&self) -> Result<BTreeMap<SmolStr, (u64, TaskId)>> {
        let (mut ids, mut oldest) = (Vec::new(), BTreeMap::<_, (u64, _)>::new());
        for state in [
            State::Ready,
            State::InLine,
            State::Held,
            State::Delayed,
            State::Retrying,
            State::Waiting,
            State::Blocked,
        ] {
            ids.extend(self.fronts(state).await?);
        }
        // Nobody takes over from the last workers that die, so their tasks wait too.
        let oldest_beat = self.oldest_living_beat();
        let beats = self.read(|| self.link.heartbeats()).await?;
        let silent: BTreeMap<_, _> = beats.into_iter().filter(|(_, beat)| *beat < oldest_beat).collect();
        for claims in silent.keys().copied().map(keys::claims).take(PROBES.1) {
            let entries = self.range(&claims, &claims, SAMPLE).await?;
            ids.extend(entries.iter().filter_map(|entry| keys::task_of(entry)).filter(|id| !is_shadow(id)));
        }
        let (tasks, now) = (self.tasks(&ids).await?, self.engine.now());
        for task in tasks {
            let wait = match task.head.state {
                State::Running => {
                    silent.get(&task.head.worker).map(|beat| now.saturating_sub(task.head.at.max(*beat)))
                }
                State::Blocked => Some(0),
                _ => task.waited(now),
            };
            let Some(wait) = wait else { continue };
            if oldest.get(&task.spec.kind).is_none_or(|(longest, _)| wait > *longest) {
                oldest.insert(task.spec.kind, (wait, task.id));
            }
        }
        Ok(oldest)
    }
}

impl Pool {
    /// Returns the settings of the pool, and the numbers of each kind.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: fourteen round trips and one for each long queue, however many tasks there are.
    #[boxed]
    pub async fn info(&self) -> Result<PoolInfo> {
        let info = async {
            let (_pass, shared) = (self.shared.enter()?, &self.shared);
            let (names, mut oldest) = (shared.entries(&keys::tally("")).await?, shared.oldest().await?);
            let waiting = shared.waiting().await?;
            let mut kinds = Vec::new();
            for (name, tally) in names.iter().zip(shared.rows(Table::Accounts, &names).await?) {
                let (kind, tally) =
                    (keys::text(&name[1..]), tally.and_then(Tally::decode).unwrap_or_default());
                kinds.push(KindInfo::new(kind.clone(), &tally, oldest.remove(&kind), &waiting));
            }
            let paused =
                shared.rows(Table::Limits, &[keys::pause(keys::POOL)]).await?.iter().any(Option::is_some);
            let options = &shared.options;
            Ok(PoolInfo {
                codec: options.codec.clone(),
                slots: options.slots as usize,
                lease: options.lease,
                paused,
                kinds,
                waiting,
            })
        };
        info.await.map_err(|error: Error| error.at("pool.info", self.name()))
    }
}
