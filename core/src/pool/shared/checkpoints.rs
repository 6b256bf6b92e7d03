//! The checkpoints of a task from outside: reading them, and sending a signal.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_model::map::value::Deadline;
use ponos_pool_model::pool::checkpoint::{
    CANCEL_SIGNAL, CheckpointKind, CheckpointState, MAX_BYTES, MAX_CHECKPOINTS, Stored, Summary,
};
use ponos_pool_model::pool::command::{Command, Reply, Signal};
use ponos_pool_model::pool::journal::Snapshot;
use ponos_pool_model::pool::keys::{self, Fields, Key, part};
use ponos_pool_model::pool::mailbox::{Envelope, mailbox_of};
use ponos_pool_model::pool::replay::events::Event;
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{FORMAT, NEVER, records};
use smol_str::SmolStr;

use super::Shared;
use crate::pool::options::check_name;
use crate::pool::produce::task::Task;

/// Why a task cannot wait, or get a signal.
pub(crate) const OLD_RELEASE: &str = "release 0.2.0 has a worker in the pool, or has written to it within the last minute: upgrade all programs that use it";

/// A checkpoint of a task.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct CheckpointInfo {
    /// Its name.
    pub name: String,
    /// What makes its value.
    pub kind: CheckpointKind,
    /// Whether it has its outcome, and which.
    pub state: CheckpointState,
    /// When it was first stored.
    pub began: Option<Deadline>,
    /// When it got its outcome.
    pub ended: Option<Deadline>,
    /// While it is pending: the end of its sleep, its time-out, or its next try.
    pub due: Option<Deadline>,
    /// How often its function or its child has failed.
    pub failures: usize,
    /// The id of its child task.
    pub child: Option<String>,
    /// The error of its last failure.
    pub error: Option<String>,
    /// Its value as it is stored; empty unless it is done.
    pub value: Bytes,
}

impl CheckpointInfo {
    fn new(name: SmolStr, Stored { checkpoint, value }: Stored, now: u64) -> Self {
        let ended = checkpoint.ended_by(now);
        let has_slept = checkpoint.is_pending() && ended.is_some();
        let text = |bytes: &[u8]| (!bytes.is_empty()).then(|| String::from_utf8_lossy(bytes).into_owned());
        let value = if mailbox_of(&name).is_some() { Envelope::open(value).message.payload } else { value };
        Self {
            name: name.into(),
            kind: checkpoint.kind,
            state: if has_slept { CheckpointState::Done } else { checkpoint.state },
            began: Deadline::new(checkpoint.began),
            ended: ended.and_then(Deadline::new),
            due: Deadline::new(checkpoint.due).filter(|due| ended.is_none() && due.get() < NEVER),
            failures: checkpoint.failures as usize,
            child: text(checkpoint.child.as_bytes()),
            error: text(&checkpoint.error),
            value,
        }
    }
}

/// As the summary counts them.
pub(crate) fn count_of(checkpoints: &BTreeMap<SmolStr, Stored>) -> usize {
    checkpoints.values().filter(|stored| stored.checkpoint.order > 0).count()
}

impl Shared {
    /// The checkpoints and the events of a task.
    #[boxed]
    pub(crate) async fn snapshot(&self, task: &records::Task) -> Result<Snapshot> {
        let entries = self.checkpoint_entries(task).await?;
        let prefix = keys::parts(task).then(part::EVENTS);
        let pages: Vec<_> = entries.iter().filter(|entry| entry.starts_with(&prefix)).cloned().collect();
        let (listed, events) =
            tokio::join!(biased; self.listed_checkpoints(task, &entries), self.read_events(&pages));
        let (summary, checkpoints) = listed?;
        let checkpoints = checkpoints.into_iter().collect();
        // A signal has come behind the list of names, and its notice follows.
        let news = if count_of(&checkpoints) < summary.count as usize { 0 } else { summary.news };
        Ok(Snapshot { news, checkpoints, events: events?, last_page: Key::new() })
    }

    pub(crate) async fn read_events(&self, pages: &[Key]) -> Result<Vec<Event>> {
        let pages = self.get(pages).await?.into_iter().flatten();
        let pages: Option<Vec<Vec<Event>>> = pages.map(Wire::decode).collect();
        Ok(pages.ok_or_else(|| Error::internal("the events of the task are unreadable"))?.concat())
    }

    /// The names of the children that have not ended, and that end with this task.
    pub(crate) async fn live_children(&self, task: &records::Task) -> Result<Vec<SmolStr>> {
        let prefix = keys::parts(task).then(part::CHILD);
        Ok(self.entries(&prefix).await?.iter().map(|entry| keys::text(&entry[prefix.len()..])).collect())
    }

    /// All checkpoints of a task, oldest first. The summary is not newer than they are.
    #[boxed]
    pub(crate) async fn checkpoints(
        &self,
        task: &records::Task,
    ) -> Result<(Summary, Vec<(SmolStr, Stored)>)> {
        self.listed_checkpoints(task, &self.checkpoint_entries(task).await?).await
    }

    /// The entries of a task's checkpoints and events.
    pub(super) async fn checkpoint_entries(&self, task: &records::Task) -> Result<Vec<Key>> {
        self.entries_from(&keys::parts(task).then(part::TRANSIENT), keys::parts(task).then(part::CHECKPOINT))
            .await
    }

    /// The checkpoints among these entries, oldest first.
    #[boxed]
    pub(super) async fn listed_checkpoints(
        &self,
        task: &records::Task,
        entries: &[Key],
    ) -> Result<(Summary, Vec<(SmolStr, Stored)>)> {
        let parts = keys::parts(task);
        let name_in = |entry: &Key| {
            let part = &entry[parts.len()..];
            part.strip_prefix(part::CHECKPOINT).or_else(|| part.strip_prefix(part::STEP)).map(keys::text)
        };
        let names: BTreeSet<_> = entries.iter().filter_map(name_in).collect();
        if names.is_empty() {
            return Ok(Default::default());
        }
        let names: Vec<_> = names.into_iter().collect();
        let (summary, found) = self.named_checkpoints(task, &names).await?;
        let mut all: Vec<_> =
            names.into_iter().zip(found).filter_map(|(name, found)| Some((name, found?))).collect();
        all.sort_by_key(|(_, stored)| stored.checkpoint.order);
        Ok((summary, all))
    }

    /// These checkpoints of a task. The summary is not newer than they are.
    #[boxed]
    pub(crate) async fn named_checkpoints(
        &self,
        task: &records::Task,
        names: &[SmolStr],
    ) -> Result<(Summary, Vec<Option<Stored>>)> {
        let key = |part: &[u8], name: &str| keys::parts(task).then(part).then(name);
        let of_names = names.iter().flat_map(|name| [key(part::CHECKPOINT, name), key(part::STEP, name)]);
        let keys: Vec<_> = std::iter::once(key(part::SUMMARY, "")).chain(of_names).collect();
        let mut records = self.get(&keys).await?.into_iter();
        let mut next = || records.next().flatten();
        let summary = next().and_then(Summary::decode).unwrap_or_default();
        let found = names.iter().map(|_| Stored::of_parts(next().and_then(Wire::decode), next())).collect();
        Ok((summary, found))
    }

    /// Whether the pool has format 4, or has no worker of release 0.2.0. An idle one makes no write that the engine could notice.
    #[boxed]
    pub(crate) async fn may_upgrade(&self) -> Result<bool> {
        if self.is_upgraded.load(Ordering::Relaxed) || self.header().await?.format == FORMAT {
            self.is_upgraded.store(true, Ordering::Relaxed);
            return Ok(true);
        }
        Ok(self.living_workers().await?.iter().all(|worker| worker.member.retention.is_some()))
    }
}

impl Task {
    /// Sends the signal that its handler [waits](crate::pool::Job::wait) for, now or later. A name takes one signal.
    ///
    /// *Errors*: `Conflict` if the task has ended, has this signal already, or has stopped waiting for it; `Limited` above the limits
    /// of checkpoints; `Invalid` above `max_value`; `NotFound`, `Closed`, `Timeout`, `Unavailable`. *Consistency*: when this returns,
    /// the signal is stored with the task. *Cost*: one round trip.
    pub async fn signal(&self, name: &str, value: impl Into<Bytes>) -> Result<()> {
        self.send(name, value.into()).await.map_err(self.at("task.signal"))
    }

    #[boxed]
    async fn send(&self, name: &str, value: Bytes) -> Result<()> {
        let _pass = self.enter().await?;
        let shared = &self.shared;
        check_name("the name", name)?;
        if name == CANCEL_SIGNAL {
            return Err(Error::invalid(format!(
                "the signal {CANCEL_SIGNAL:?} is reserved: cancel the task instead"
            )));
        }
        shared.check_size("the signal", &value)?;
        if !shared.may_upgrade().await? {
            return Err(Error::conflict(OLD_RELEASE));
        }
        let signal = Signal { token: shared.new_token(), id: self.id.clone(), name: name.into(), value };
        let name = quoted(name);
        let refusal = match shared.apply(Command::Signal(signal)).await {
            Ok(Reply::OldRelease(())) => OLD_RELEASE.to_owned(),
            Ok(Reply::Stored(Stored { checkpoint, .. })) => match (checkpoint.kind, checkpoint.state) {
                (CheckpointKind::Signal, CheckpointState::Done) => {
                    format!("the task has the signal {name} already")
                }
                (CheckpointKind::Signal, _) => {
                    format!("the task has stopped waiting for {name}: its time was over")
                }
                (kind, _) => format!("the checkpoint {name} is no signal: it was made by {}", kind.as_str()),
            },
            Ok(_) => return Ok(()),
            Err(error) if error.kind() == ErrorKind::Conflict => {
                "the task has ended, or is a resident".to_owned()
            }
            Err(error) if error.kind() == ErrorKind::Limited => {
                let limits = format!("{MAX_CHECKPOINTS} checkpoints and {MAX_BYTES} bytes");
                return Err(Error::new(
                    ErrorKind::Limited,
                    format!("the signal {name} is refused: a task may have {limits}"),
                ));
            }
            Err(error) => return Err(error),
        };
        Err(Error::conflict(refusal))
    }

    /// Returns its checkpoints, oldest first. A task that is done or cancelled has them while its
    /// [record](crate::pool::WorkOptions::keep_record_bytes) is kept.
    ///
    /// *Errors*: as [`Task::info`]. *Cost*: three round trips, and one more for every 125 checkpoints.
    #[boxed]
    pub async fn checkpoints(&self) -> Result<Vec<CheckpointInfo>> {
        let listed = async {
            let _pass = self.enter().await?;
            let shared = &self.shared;
            let task = shared.or_gone(shared.task(&self.id).await?).await?;
            let (summary, mut all) = shared.checkpoints(&task).await?;
            // They are being deleted, a page at a time.
            if matches!(task.head.state, records::State::Done | records::State::Cancelled) && !summary.keeps {
                all.clear();
            }
            // A sleep that the end of its task has cut short is not over.
            let now = if task.head.state.has_ended() { task.head.at / 1_000 } else { shared.engine.now() };
            Ok(all.into_iter().map(|(name, stored)| CheckpointInfo::new(name, stored, now)).collect())
        };
        listed.await.map_err(self.at("task.checkpoints"))
    }
}
