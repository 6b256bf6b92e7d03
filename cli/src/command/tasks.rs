//! `ponos tasks`.

use std::num::NonZeroUsize;
use std::time::Duration;

use ponos::pool::{TaskInfo, TaskPage, TaskState};
use ponos::{ErrorKind, Pool};
use ponos_macros::boxed;
use serde_json::Value;

use super::subject::note_unknown_kind;
use crate::context::Context;
use crate::failure::{Failure, Outcome, explain};
use crate::pool::filter::Filter;
use crate::terminal::progress::Progress;
use crate::terminal::{self, escape};
use crate::{times, view};

const COLUMNS: &[&str] = &[
    "id",
    "kind",
    "state",
    "tenant?",
    "key?",
    "starts",
    "enqueued_at",
    "started_at?",
    "worker?",
    "host?",
    "pid?",
    "due_at?",
    "ended_at?",
    "error?",
];
const FEED_WAIT: Duration = Duration::from_secs(2);

#[derive(clap::Args)]
#[command(after_help = "Example:\n  ponos tasks mails --state dead --kind send --error timeout --since 2h")]
pub(crate) struct Tasks {
    /// The name of the pool
    pool: String,
    /// The most tasks to show
    #[arg(long, short = 'n', default_value = "50")]
    max: NonZeroUsize,
    /// Go on where the same search has stopped
    #[arg(long)]
    cursor: Option<String>,
    /// From now on, print a line for each task that ends or is parked
    #[arg(long, short, conflicts_with_all = ["max", "cursor", "id", "payload", "since", "until"])]
    follow: bool,
    #[command(flatten)]
    filter: Filter,
}

impl Tasks {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let pool = context.pool(&self.pool).await?;
        note_unknown_kind(&pool, self.filter.kind.as_deref()).await?;
        if self.follow {
            return self.follow(context, &pool).await;
        }
        let page = self.search(&pool).await?;
        let mut found = view::task::page(&page);
        let rows = found["tasks"].as_array_mut().map(Vec::as_mut_slice).unwrap_or_default();
        view::task::add_hosts(&pool, rows).await?;
        if context.json {
            return terminal::print(&escape::json(&found));
        }
        // For other tasks these columns would only make the table wide.
        for row in rows.iter_mut().filter(|row| row["state"] != "running") {
            row["started_at"] = Value::Null;
            row["worker"] = Value::Null;
        }
        context.table(rows, COLUMNS, "no task matches")?;
        page.caveat.iter().for_each(|caveat| terminal::note(caveat));
        if let Some(cursor) = page.cursor {
            terminal::note(&format!("there may be more: raise --max, or go on with --cursor {cursor}"));
        }
        Ok(())
    }

    async fn search(&self, pool: &Pool) -> Outcome<TaskPage> {
        let (mut found, mut cursor, mut progress) =
            (Vec::new(), self.cursor.clone(), Progress::new("searching"));
        loop {
            let mut page = pool.find(&self.filter.step(cursor), self.max.get() - found.len()).await?;
            found.append(&mut page.tasks);
            if page.cursor.is_none() || found.len() >= self.max.get() {
                page.tasks = found;
                return Ok(page);
            }
            progress.set(page.scanned, page.total);
            cursor = page.cursor;
        }
    }

    #[boxed]
    async fn follow(&self, context: &Context, pool: &Pool) -> Outcome {
        use TaskState::{Cancelled, Dead, Done, Parked};
        if self.filter.state.iter().any(|state| !matches!(state, Done | Dead | Cancelled | Parked)) {
            return Err(Failure::usage("--follow shows only tasks that are done, dead, cancelled or parked"));
        }
        let mut cursor = pool.events(None, Duration::ZERO).await?.cursor;
        terminal::note("following; Ctrl-C ends");
        loop {
            let page = match pool.events(cursor.as_deref(), FEED_WAIT).await {
                Err(error) if matches!(error.kind(), ErrorKind::Timeout | ErrorKind::Unavailable) => {
                    terminal::note(&format!("trying again: {}", explain(&error)));
                    tokio::time::sleep(FEED_WAIT).await;
                    continue;
                }
                page => page?,
            };
            for (task, info) in page.tasks.iter().filter(|(_, info)| self.follows(info)) {
                let time = times::utc(info.ended.map_or_else(times::now, u64::from));
                let error = info.error.as_deref().and_then(|error| error.lines().next()).unwrap_or_default();
                let line =
                    format!("{time}  {:9}  {}  {}  {error}", info.state.as_str(), info.kind, task.id());
                context.line(&view::task::row(task, info), line.trim_end())?;
            }
            cursor = page.cursor;
        }
    }

    fn follows(&self, info: &TaskInfo) -> bool {
        let Filter { state, kind, tenant, key, worker, .. } = &self.filter;
        (state.is_empty() || state.contains(&info.state))
            && kind.as_ref().is_none_or(|kind| *kind == info.kind)
            && tenant.as_ref().is_none_or(|tenant| *tenant == info.tenant)
            && (key.is_none() || *key == info.key)
            && (worker.is_none() || *worker == info.worker.map(|id| format!("{id:x}")))
            && self.filter.step(None).matches_error(info.error.as_deref().unwrap_or_default())
    }
}
