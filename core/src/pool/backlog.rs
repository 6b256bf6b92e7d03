//! How long tasks wait: the figure that shows whether workers keep up, and whether some tasks starve.

use std::collections::BTreeMap;
use std::time::Duration;

use super::Pool;
use crate::error::Result;
use crate::model::pool::job::Record;

/// The tasks of one tenant, kind and priority that are due and have not started.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Backlog {
    /// Their tenant; empty if they have none.
    pub tenant: String,
    /// Their kind.
    pub kind: String,
    /// Their priority.
    pub priority: u8,
    /// How many there are.
    pub tasks: u64,
    /// How long the oldest one has waited since it was enqueued, or since its delay or the pause before its retry ended.
    pub oldest: Duration,
}

impl Pool {
    /// Returns how many tasks are due and have not started, and how long the oldest has waited: for each tenant, kind and priority,
    /// sorted by these.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Consistency*: each task as it was at some moment of the search. *Cost*: it reads all
    /// tasks of the pool, some hundreds at a time; [`Pool::counts`] takes one round trip.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// let pool = ponos::Ponos::open("memory://").await?.pool("mails").await?;
    /// pool.enqueue("welcome", "ann").await?;
    /// let backlog = pool.backlog().await?;
    /// assert_eq!((backlog[0].kind.as_str(), backlog[0].tasks), ("welcome", 1));
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn backlog(&self) -> Result<Vec<Backlog>> {
        let now = self.shared.engine.now();
        let due = |_, record: Record| {
            let since = record.startable().filter(|due| *due <= now)?.max(record.asked);
            Some(((record.spec.tenant, record.spec.kind.name, record.spec.priority), since))
        };
        let due =
            self.search(usize::MAX, due).await.map_err(|error| error.at("pool.backlog", self.name()))?;
        let mut classes = BTreeMap::new();
        for (class, since) in due {
            let (tasks, oldest) = classes.entry(class).or_insert((0, 0));
            (*tasks, *oldest) = (*tasks + 1, now.saturating_sub(since).max(*oldest));
        }
        let backlogs = classes.into_iter().map(|((tenant, kind, priority), (tasks, oldest))| Backlog {
            tenant: tenant.into(),
            kind: kind.into(),
            priority,
            tasks,
            oldest: Duration::from_millis(oldest),
        });
        Ok(backlogs.collect())
    }
}
