//! Reads of the stored checkpoints and events of a task.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;

use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::checkpoint::{Stored, Summary};
use ponos_pool_model::pool::durable::journal::Snapshot;
use ponos_pool_model::pool::durable::replay::events::Event;
use ponos_pool_model::pool::keys::{self, Fields, Key, part};
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{FORMAT, records};
use smol_str::SmolStr;

use super::Shared;

/// Why a task cannot wait, or get a signal.
pub(crate) const OLD_RELEASE: &str = "release 0.2.0 has a worker in the pool, or has written to it within the last minute: upgrade all programs that use it";

/// As the summary counts them.
pub(crate) fn count_of(checkpoints: &BTreeMap<SmolStr, Stored>) -> usize {
    checkpoints.values().filter(|stored| stored.checkpoint.order > 0).count()
}

/// Whether these entries of a task show that it has output or published values.
pub(crate) fn lists_output(task: &records::Task, entries: &[Key]) -> bool {
    entries.last().is_some_and(|last| *last >= keys::parts(task).then(part::OUTPUT_GENERATION))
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
        let updates = if count_of(&checkpoints) < summary.count as usize { 0 } else { summary.updates };
        let has_output = lists_output(task, &entries);
        Ok(Snapshot { updates, checkpoints, events: events?, last_page: Key::new(), has_output })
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

    /// The entries of a task's checkpoints and events, and of the parts behind those.
    pub(super) async fn checkpoint_entries(&self, task: &records::Task) -> Result<Vec<Key>> {
        self.entries_from(&keys::parts(task), keys::parts(task).then(part::CHECKPOINT)).await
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
