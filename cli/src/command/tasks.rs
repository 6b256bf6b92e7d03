//! `ponos tasks`.

use std::num::NonZeroUsize;
use std::time::Duration;

use ponos::pool::{TaskInfo, TaskPage, TaskState};
use ponos::{ErrorKind, Pool};
use ponos_macros::boxed;

use super::subject::note_unknown_kind;
use crate::context::Context;
use crate::failure::{Failure, Outcome, explain};
use crate::pool::filter::Filter;
use crate::terminal::progress::Progress;
use crate::terminal::{self, escape};
use crate::{times, view};

const COLUMNS: &[&str] =
    &["id", "kind", "state", "tenant?", "key?", "starts", "enqueued_at", "due_at?", "ended_at?", "error?"];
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
        if context.json {
            return terminal::print(&escape::json(&view::task::page(&page)));
        }
        let rows: Vec<_> = page.tasks.iter().map(|(task, info)| view::task::row(task, info)).collect();
        context.table(&rows, COLUMNS, "no task matches")?;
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
        if !matches!(self.filter.state, None | Some(Done | Dead | Cancelled | Parked)) {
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
        let Filter { state, kind, tenant, key, error, worker, .. } = &self.filter;
        state.is_none_or(|state| state == info.state)
            && kind.as_ref().is_none_or(|kind| *kind == info.kind)
            && tenant.as_ref().is_none_or(|tenant| *tenant == info.tenant)
            && (key.is_none() || *key == info.key)
            && (worker.is_none() || *worker == info.worker.map(|id| format!("{id:x}")))
            && error.as_ref().is_none_or(|text| info.error.as_ref().is_some_and(|error| error.contains(text)))
    }
}
