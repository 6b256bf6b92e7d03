//! Reads what earlier runs of a task have stored, and the updates that come while it runs.
//!
//! A worker caches the journals of the tasks that it has suspended. So a waking reads only what is new, also if other
//! workers have run the task meanwhile. Whenever the logs have a gap, it reads everything.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_pool_model::pool::durable::journal::Snapshot;
use ponos_pool_model::pool::durable::replay::events::Event;
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::records::Task;
use smol_str::SmolStr;

use crate::pool::shared::checkpoints::{count_of, lists_output};
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

/// Up to this many awaited checkpoints are simply read again. That saves a round trip for the names of the updates.
const FEW_AWAITED: usize = 4;

impl Runner {
    #[boxed]
    pub(super) async fn read_journal(&self, task: &Task) -> Result<Snapshot> {
        let cached = self.supervisor.durable.journals.lock().entry(self.index).or_default().take(&task.id);
        if let Some((before, snapshot)) = cached
            && let Some(snapshot) = self.catch_up(task, before.head.starts, snapshot).await?
        {
            return Ok(snapshot);
        }
        self.pool.shared.snapshot(task).await
    }

    /// Brings the journal of an earlier run up to date; `None` if the logs do not tell all that has happened since.
    async fn catch_up(&self, task: &Task, start: u32, mut snapshot: Snapshot) -> Result<Option<Snapshot>> {
        let shared = &self.pool.shared;
        let parts = keys::parts(task);
        let last_page = parts.clone().then(&snapshot.last_page);
        let (pages, summary) = tokio::join!(biased; shared.entries_from(&parts, last_page.clone()), shared.named_checkpoints(task, &[]));
        let mut pages = pages?;
        snapshot.has_output = lists_output(task, &pages);
        let prefix = parts.then(part::EVENTS);
        pages.retain(|page| page.starts_with(&prefix));
        let (summary, _) = summary?;
        // Without that page, the engine has lost writes, or the task has begun again.
        let Some(new_pages) = pages.strip_prefix(&[last_page]) else { return Ok(None) };
        let (events, updates) = tokio::join!(biased; shared.read_events(new_pages), self.names_of_updates(task, snapshot.updates + 1..=summary.updates));
        let events = events?;
        let Some(mut names) = updates? else { return Ok(None) };
        let mut starts = Vec::new();
        for event in &events {
            if let Event::Suspended(run) = event {
                starts.push(run.start);
                names.extend(run.names.iter().cloned());
            }
        }
        // A run that has failed or crashed, or one of release 0.3.0, has not listed its writes.
        if !starts.into_iter().eq(start + 1..task.head.starts) {
            return Ok(None);
        }
        let names: Vec<_> = names.into_iter().collect();
        let (_, found) = shared.named_checkpoints(task, &names).await?;
        snapshot
            .checkpoints
            .extend(names.into_iter().zip(found).filter_map(|(name, stored)| Some((name, stored?))));
        snapshot.events.extend(events);
        snapshot.updates = summary.updates;
        // If the engine has fewer, an operator has forgotten some.
        Ok((count_of(&snapshot.checkpoints) == summary.count as usize).then_some(snapshot))
    }

    /// The checkpoints that these updates are about; `None` if release 0.3.0 has announced one, which logs no name.
    async fn names_of_updates(
        &self,
        task: &Task,
        updates: RangeInclusive<u64>,
    ) -> Result<Option<BTreeSet<SmolStr>>> {
        let keys: Vec<_> =
            updates.map(|number| keys::parts(task).then(part::UPDATES).number(number)).collect();
        Ok(self.pool.shared.get(&keys).await?.into_iter().map(|name| Some(keys::text(&name?))).collect())
    }

    /// Reads the checkpoints that have got their outcomes from outside.
    #[boxed]
    pub(super) async fn read_updates(&self, run: &Run) -> Result<()> {
        let shared = &self.pool.shared;
        let (seen, awaited) = run.journal().awaited(FEW_AWAITED);
        let (summary, found) = shared.named_checkpoints(&run.task, &awaited).await?;
        let found = awaited.into_iter().zip(found).filter_map(|(name, stored)| Some((name, stored?)));
        if run.journal().learn_updates(summary.updates, found.collect()) {
            return Ok(());
        }
        let found = match self.names_of_updates(&run.task, seen + 1..=summary.updates).await? {
            Some(names) => {
                let names: Vec<_> = names.into_iter().collect();
                let (_, found) = shared.named_checkpoints(&run.task, &names).await?;
                names.into_iter().zip(found).filter_map(|(name, stored)| Some((name, stored?))).collect()
            }
            None => shared.checkpoints(&run.task).await?.1,
        };
        run.journal().learn_all_updates(summary.updates, found);
        Ok(())
    }
}
