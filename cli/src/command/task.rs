//! `ponos task`.

use ponos_macros::boxed;
use serde_json::{Value, json};

use crate::context::Context;
use crate::failure::Outcome;
use crate::pool::lookup;
use crate::terminal::escape;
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
    "output",
    "result",
];
const CHECKPOINT: &[&str] =
    &["name", "kind", "state", "began_at", "took_ms", "due_at", "child", "value", "error"];
const ATTEMPT: &[&str] = &["attempt", "outcome", "worker", "host", "pid", "started_at", "took_ms", "error"];

/// How many bytes of a payload, a result or output fill a screen.
const LONGEST: usize = 2_000;

#[derive(clap::Args)]
pub(crate) struct Task {
    /// The name of the pool
    pool: String,
    /// The full id of the task, or the one that your program gave it
    id: String,
    /// Print a long payload, result or output whole, as --json does
    #[arg(long)]
    full: bool,
    /// Print only its output, as it is written, until the task has ended
    #[arg(short, long, conflicts_with = "full")]
    follow: bool,
}

impl Task {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let pool = context.pool(&self.pool).await?;
        let found = lookup::task(&pool, &self.id).await?;
        if self.follow {
            return follow(context, &found).await;
        }
        let is_short = !self.full && !context.json;
        let (details, data, output) = tokio::try_join!(
            view::task::details(&found, usize::MAX),
            view::task::data(&found),
            view::output::of_task(&found, if is_short { LONGEST } else { usize::MAX })
        )?;
        let mut task = view::merged(view::merged(details, data), output);
        if is_short {
            ["payload", "result", "progress"].into_iter().for_each(|field| shorten(field, &mut task[field]));
        }
        if let Some(left_out @ 1..) = task["output_left_out"].as_u64() {
            let end = task["output"].as_str().unwrap_or_default();
            task["output"] = format!("({} before: see --full) …{end}", counted(left_out, "byte")).into();
        }
        context.record(&task, FIELDS)?;
        if context.json {
            return Ok(());
        }
        let section = |view: &Value, fields| terminal::print("").and_then(|()| context.record(view, fields));
        if task["why"]["cause"] != "nothing" {
            section(&task["why"], view::why::FIELDS)?;
        }
        if let Some(published) = task["published"].as_array().filter(|all| !all.is_empty()) {
            let row = |each: &Value| json!({ "published": each["name"], "value": each["value"] });
            terminal::print("")?;
            context.table(&published.iter().map(row).collect::<Vec<_>>(), &["published", "value"], "")?;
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

/// A terminal cannot take text back, so after a discard it prints the chunks that still count again.
#[boxed]
async fn follow(context: &Context, task: &ponos::pool::Task) -> Outcome {
    let mut chunks: Vec<String> = Vec::new();
    let mut cursor = String::new();
    loop {
        let items = task.next_output(&cursor).await?;
        let Some(last) = items.last() else { return Ok(()) };
        cursor.clone_from(&last.cursor);
        for item in items {
            if context.json {
                context.line(&view::output::item(&item), "")?;
            } else if item.is_discard {
                chunks.truncate(item.index);
                terminal::print("")?;
                terminal::note("a try has not succeeded, so the output so far is this:");
                terminal::print_part(&escape::lines(&chunks.concat()))?;
            } else {
                terminal::print_part(&escape::lines(&item.text))?;
                chunks.push(item.text);
            }
        }
    }
}

fn shorten(field: &str, value: &mut Value) {
    let text = table::text(field, value);
    if text.len() > LONGEST {
        let start = &text[..text.floor_char_boundary(LONGEST)];
        *value = format!("{start}… ({} in all: see --full)", counted(text.len() as u64, "byte")).into();
    }
}
