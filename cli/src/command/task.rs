//! `ponos task`.

use ponos_macros::boxed;
use serde_json::Value;

use crate::context::Context;
use crate::failure::Outcome;
use crate::pool::lookup;
use crate::{terminal, view};

const FIELDS: &[&str] = &[
    "id",
    "kind",
    "state",
    "tenant",
    "key",
    "priority",
    "worker",
    "enqueued_at",
    "due_at",
    "started_at",
    "ended_at",
    "progress",
    "headers",
    "payload",
    "result",
];
const CHECKPOINT: &[&str] =
    &["name", "kind", "state", "began_at", "took_ms", "due_at", "child", "value", "error"];
const ATTEMPT: &[&str] = &["attempt", "outcome", "worker", "started_at", "took_ms", "error"];

#[derive(clap::Args)]
pub(crate) struct Task {
    /// The name of the pool
    pool: String,
    /// The full id of the task, or the one that your program gave it
    id: String,
}

impl Task {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let pool = context.pool(&self.pool).await?;
        let task = view::task::details(&lookup::task(&pool, &self.id).await?, usize::MAX).await?;
        context.record(&task, FIELDS)?;
        if context.json {
            return Ok(());
        }
        let section = |view: &Value, fields| terminal::print("").and_then(|()| context.record(view, fields));
        if task["why"]["cause"] != "nothing" {
            section(&task["why"], view::why::FIELDS)?;
        }
        if let Some(checkpoints) = task["checkpoints"].as_array().filter(|all| !all.is_empty()) {
            terminal::print("")?;
            context.table(checkpoints, CHECKPOINT, "")?;
        }
        task["attempts"].as_array().into_iter().flatten().try_for_each(|attempt| section(attempt, ATTEMPT))
    }
}
