//! Pages of tasks: searches, and the feed of those that end.

use std::time::Duration;

use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::keys::{self, Fields};
use ponos_pool_model::pool::records::State::{
    Blocked, Cancelled, Dead, Delayed, Done, Held, InLine, Open, Parked, Ready, Retrying, Running, Waiting,
};
use ponos_pool_model::pool::records::{self, State};

use super::info::TaskInfo;
use crate::pool::Pool;
use crate::pool::shared::filter::TaskFilter;
use crate::pool::shared::patience::Patience;
use crate::pool::shared::scan::{Order, PAGE, Scan, wrong_cursor};
use crate::pool::shared::task::Task;

/// What needs attention is first.
pub(crate) const SEARCHED: [State; 13] =
    [Dead, Parked, Retrying, Running, Open, Ready, Held, InLine, Blocked, Waiting, Delayed, Cancelled, Done];

/// Some tasks of a search or of the feed.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct TaskPage {
    /// The tasks.
    pub tasks: Vec<(Task, TaskInfo)>,
    /// Where the next call goes on; `None` at the end of a search.
    pub cursor: Option<String>,
    /// How many tasks the search has looked at, with its earlier calls.
    pub scanned: u64,
    /// About how many it has to look at in all.
    pub total: u64,
    /// Which tasks the filter cannot find, if there are such.
    pub caveat: Option<String>,
}

impl Pool {
    /// Returns the tasks that match a filter, at most `most`, and a cursor for the next ones. They come state by state; those that
    /// have ended come newest first.
    ///
    /// *Errors*: `Invalid` for a wrong cursor; `Closed`, `Timeout`, `Unavailable`. Cancel safe. *Consistency*: a task that changes
    /// its state meanwhile may come twice or not at all. *Cost*: two round trips for each 250 tasks that it looks at, and two more
    /// for errors or payloads. A state, an id, and the time of an end narrow the search without a scan.
    ///
    /// ```
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// let pool = ponos::Ponos::open("memory://").await?.pool("mails").await?;
    /// pool.enqueue("welcome", "ann").await?;
    /// let page = pool.find(&ponos::pool::TaskFilter::default().kind("welcome"), 50).await?;
    /// assert_eq!((page.tasks.len(), page.cursor), (1, None));
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[boxed]
    pub async fn find(&self, filter: &TaskFilter, most: usize) -> Result<TaskPage> {
        let found = async {
            if let Some(parted) = self.parts() {
                return parted.find(filter, most).await;
            }
            drop(self.shared.enter()?);
            let (mut scan, mut found) =
                (Scan::open(self, filter, &SEARCHED, Order::NewestFirst).await?, Vec::new());
            while let Some(tasks) = scan.next(most - found.len()).await? {
                found.extend(tasks);
                drop(self.shared.enter()?); // a long search does not keep the pool from closing
            }
            let tasks = self.with_infos(found).await?;
            Ok(TaskPage {
                tasks,
                cursor: scan.cursor(),
                scanned: scan.scanned,
                total: scan.total,
                caveat: filter.caveat(),
            })
        };
        found.await.map_err(|error: Error| error.at("pool.find", self.name()))
    }

    /// The feed of the pool: returns the tasks that became done, dead, parked or cancelled after the cursor, in that order of
    /// time, and the next cursor. Without a cursor it begins now. If there are none, it waits up to `wait` for one.
    ///
    /// *Errors*: as [`Pool::find`]. Cancel safe. *Consistency*: a cursor stays valid across restarts. A task is left out if it was
    /// resumed or is no longer [kept](crate::pool::WorkOptions::keep_done). *Cost*: seven round trips for up to 250 tasks; while it waits,
    /// it polls up to four times a second.
    #[boxed]
    pub async fn events(&self, cursor: Option<&str>, wait: Duration) -> Result<TaskPage> {
        let found = async {
            if let Some(parted) = self.parts() {
                return parted.events(cursor, wait).await;
            }
            drop(self.shared.enter()?);
            let mut stamp = match cursor.filter(|cursor| !cursor.is_empty()) {
                Some(cursor) => cursor.parse().map_err(|_| wrong_cursor(cursor))?,
                None => self.shared.header().await?.stamp,
            };
            let mut patience = Patience::new(wait);
            loop {
                let tasks = self.ended_after(&mut stamp).await?;
                if !tasks.is_empty() || !patience.pause().await {
                    let (total, tasks) = (tasks.len() as u64, self.with_infos(tasks).await?);
                    return Ok(TaskPage {
                        tasks,
                        cursor: Some(stamp.to_string()),
                        scanned: total,
                        total,
                        caveat: None,
                    });
                }
                drop(self.shared.enter()?);
            }
        };
        found.await.map_err(|error: Error| error.at("pool.events", self.name()))
    }

    /// Reads the next ends, and moves `stamp` behind them.
    #[boxed]
    async fn ended_after(&self, stamp: &mut u64) -> Result<Vec<records::Task>> {
        // The states are read one after the other, so only what was there before the first read is complete.
        let (complete, mut ends) = (self.shared.header().await?.stamp, Vec::new());
        if complete <= *stamp {
            return Ok(Vec::new());
        }
        for prefix in [Done, Dead, Parked, Cancelled].map(|state| [state as u8]) {
            let from = prefix.to_vec().number(*stamp + 1);
            for entry in self.shared.range(&prefix, &from, PAGE).await? {
                let (at, id) = keys::split(&prefix, &entry);
                ends.extend((at <= complete).then(|| (at, keys::text(id))));
            }
        }
        ends.sort_unstable();
        ends.truncate(PAGE);
        *stamp = ends.get(PAGE - 1).map_or(complete, |(at, _)| *at);
        let mut tasks = self.shared.tasks(&ends.iter().map(|(_, id)| id.clone()).collect::<Vec<_>>()).await?;
        tasks.retain(|task| ends.binary_search(&(task.head.at, task.id.clone())).is_ok());
        tasks.retain(|task| self.tenant.is_empty() || *self.tenant == *task.spec.tenant);
        Ok(tasks)
    }
}
