//! The log of a task, as operators read it.

use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::map::value::Deadline;
use ponos_pool_model::pool::inspect::log;
use ponos_pool_model::pool::keys::{self, Fields, part};

use crate::pool::shared::task::Task;

/// The lines that the handlers of a task have written.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TaskLog {
    /// The newest lines, oldest first.
    pub lines: Vec<LogLine>,
    /// The number of older lines that were dropped.
    pub dropped: u64,
}

/// A line of a task's log.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LogLine {
    /// When it was written.
    pub at: Option<Deadline>,
    /// The number of the attempt that has written it.
    pub attempt: usize,
    /// Its text.
    pub text: String,
}

impl Task {
    /// Returns what its handlers have [logged](crate::pool::Job::log): the newest 32 KiB, for as long as the task is kept.
    ///
    /// *Errors*: as [`Task::info`]. *Cost*: two round trips.
    #[boxed]
    pub async fn logs(&self) -> Result<TaskLog> {
        let log = async {
            let _pass = self.enter().await?;
            let task = self.shared.or_gone(self.shared.task(&self.id).await?).await?;
            let stored = self.shared.get(&[keys::parts(&task).then(part::LOG)]).await?.pop().flatten();
            let (dropped, entries) = log::read(stored.unwrap_or_default());
            let lines = entries.into_iter().map(|entry| LogLine {
                at: Deadline::new(entry.at),
                attempt: entry.start as usize,
                text: String::from_utf8_lossy(&entry.text).into_owned(),
            });
            Ok(TaskLog { lines: lines.collect(), dropped: dropped.into() })
        };
        log.await.map_err(self.at("task.logs"))
    }
}
