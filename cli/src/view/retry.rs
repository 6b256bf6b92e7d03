//! Views of what a retry would do. They change nothing.

use futures_util::future::try_join_all;
use ponos::pool::{ResumeOptions, Task, TaskPage};
use ponos::{ErrorKind, Result};
use ponos_macros::boxed;
use serde_json::{Value, json};

use crate::pool::repeat::Repeat;

/// How many tasks are planned side by side. Each plan holds all checkpoints of its task.
const CONCURRENT_PLANS: usize = 8;

#[boxed]
pub(crate) async fn as_new(task: &Task) -> Result<Value> {
    Ok(json!({ "id": task.id(), "repeat": Repeat::of_new_run(task).await?.text }))
}

#[boxed]
pub(crate) async fn plan(task: &Task, options: ResumeOptions) -> Result<Value> {
    let plan = match task.plan_resume(options.clone()).await {
        Err(error) if matches!(error.kind(), ErrorKind::Conflict | ErrorKind::NotFound) => {
            return Ok(json!({ "id": task.id(), "refusal": error.message() }));
        }
        plan => plan?,
    };
    let repeat = Repeat::of_resume(task, &options, &plan).await?.map(|repeat| repeat.text);
    Ok(json!({ "id": task.id(), "repeat": repeat, "obstacle": plan.obstacle }))
}

/// The plans of those tasks of a page that have ever started.
#[boxed]
pub(crate) async fn plans(page: &TaskPage) -> Result<Value> {
    let started: Vec<_> = page.tasks.iter().filter(|(_, info)| info.starts > 0).collect();
    let mut plans = Vec::new();
    for some in started.chunks(CONCURRENT_PLANS) {
        let planned: Vec<_> = some.iter().map(|(task, _)| plan(task, ResumeOptions::default())).collect();
        plans.extend(try_join_all(planned).await?);
    }
    Ok(json!({ "tasks": plans, "cursor": page.cursor, "scanned": page.scanned, "total": page.total }))
}
