//! `ponos task`.

use ponos_macros::boxed;
use serde_json::Value;

use crate::context::Context;
use crate::failure::Outcome;
use crate::pool::lookup;
use crate::terminal::table::{self, counted};
use crate::{terminal, view};

const FIELDS: &[&str] = &[
    "id",
    "kind",
    "state",
    "parent",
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
const ATTEMPT: &[&str] = &["attempt", "outcome", "worker", "host", "pid", "started_at", "took_ms", "error"];

/// How many bytes of a payload or a result fill a screen.
const LONGEST: usize = 2_000;

#[derive(clap::Args)]
pub(crate) struct Task {
    /// The name of the pool
    pool: String,
    /// The full id of the task, or the one that your program gave it
    id: String,
    /// Print a long payload or result whole, as --json does
    #[arg(long)]
    full: bool,
}

impl Task {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let pool = context.pool(&self.pool).await?;
        let found = lookup::task(&pool, &self.id).await?;
        let (details, data) =
            tokio::try_join!(view::task::details(&found, usize::MAX), view::task::data(&found))?;
        let mut task = view::merged(details, data);
        if !self.full && !context.json {
            ["payload", "result", "progress"].into_iter().for_each(|field| shorten(field, &mut task[field]));
        }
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
        task["attempts"]
            .as_array()
            .into_iter()
            .flatten()
            .try_for_each(|attempt| section(attempt, ATTEMPT))?;
        let Some(log) = task["log"].as_array().filter(|lines| !lines.is_empty()) else { return Ok(()) };
        terminal::print("")?;
        if let Some(dropped @ 1..) = task["log_dropped"].as_u64() {
            terminal::print(&format!("({} dropped)", counted(dropped, "earlier line")))?;
        }
        context.table(log, &["logged_at", "attempt", "text"], "")
    }
}

fn shorten(field: &str, value: &mut Value) {
    let text = table::text(field, value);
    if text.len() > LONGEST {
        let start = &text[..text.floor_char_boundary(LONGEST)];
        *value = format!("{start}… ({} in all: see --full)", counted(text.len() as u64, "byte")).into();
    }
}
