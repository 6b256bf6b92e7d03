//! How long tasks wait: the figure that shows whether workers keep up, and whether some tasks starve.

use std::collections::BTreeMap;
use std::time::Duration;

use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_pool_model::pool::records::State;

use crate::pool::Pool;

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
    /// waiting tasks without their payloads, some hundreds at a time; [`Pool::counts`] takes one round trip.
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
    #[boxed]
    pub async fn backlog(&self) -> Result<Vec<Backlog>> {
        if let Some(parted) = self.parts() {
            return parted.backlog().await.map_err(|error| error.at("pool.backlog", self.name()));
        }
        let (now, mut classes) = (self.shared.engine.now(), BTreeMap::new());
        let read = async {
            let _pass = self.shared.enter()?;
            self.shared.catch_up().await?;
            for state in
                [State::Ready, State::InLine, State::Held, State::Delayed, State::Retrying, State::Waiting]
            {
                let visit = self.shared.each_task(state, |task| {
                    let Some(wait) = task.waited(now) else { return false };
                    let class = (task.spec.tenant, task.spec.kind, task.spec.priority);
                    let (tasks, oldest) = classes.entry(class).or_insert((0, 0));
                    (*tasks, *oldest) = (*tasks + 1, wait.max(*oldest));
                    true
                });
                visit.await?;
            }
            Ok(())
        };
        read.await.map_err(|error: ponos_model::error::Error| error.at("pool.backlog", self.name()))?;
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
