//! `ponos enqueue`.

use std::path::{Path, PathBuf};
use std::time::Duration;

use ponos::pool::{BatchOptions, Task, TaskOptions};
use ponos::{Bytes, Pool};
use ponos_macros::boxed;
use serde_json::json;

use super::subject::refuse_misspelt_kind;
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::terminal::table::counted;
use crate::view::payload;
use crate::{terminal, times};

/// How many tasks one call adds.
const BATCH: usize = 100;

#[derive(clap::Args)]
#[command(after_help = "Example:\n  ponos enqueue mails send '{\"to\": \"ann\"}' --delay 10m")]
pub(crate) struct Enqueue {
    /// The name of the pool
    pool: String,
    /// The kind of the task
    kind: String,
    /// Its payload, in the codec of the pool; "-" reads it from standard input, and with JSON "@FILE" from a file
    #[arg(default_value = "", hide_default_value = true, allow_negative_numbers = true)]
    payload: String,
    /// Read the payload from this file
    #[arg(long, conflicts_with = "payload")]
    file: Option<PathBuf>,
    /// Add a task for each line of the payload, as in JSON Lines
    #[arg(long, conflicts_with_all = ["id", "wait"])]
    lines: bool,
    /// A header; may be repeated
    #[arg(long, value_name = "NAME=VALUE", value_parser = super::stream::header)]
    header: Vec<(String, Bytes)>,
    /// Its id: the same id again adds no second task
    #[arg(long)]
    id: Option<String>,
    /// Tasks with the same key run in order
    #[arg(long)]
    key: Option<String>,
    /// Its tenant
    #[arg(long)]
    tenant: Option<String>,
    /// Higher ones start first
    #[arg(long)]
    priority: Option<u8>,
    /// The version of its payload
    #[arg(long, value_name = "N")]
    payload_version: Option<u32>,
    /// How often it is retried
    #[arg(long, value_name = "N")]
    retries: Option<u32>,
    /// How long it waits before it may start: 90s, 2h
    #[arg(long, value_parser = times::duration, conflicts_with = "at")]
    delay: Option<Duration>,
    /// When it may start: "2026-03-01 14:30" (UTC)
    #[arg(long, value_name = "DATE", value_parser = times::date)]
    at: Option<u64>,
    /// Wait for its result; fail if it is given up
    #[arg(long)]
    wait: bool,
    /// Accept a kind that looks misspelt
    #[arg(long)]
    force: bool,
}

impl Enqueue {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let pool = context.pool(&self.pool).await?;
        let codec = pool.info().await?.codec;
        let input = self.input(&codec)?;
        if !self.force {
            refuse_misspelt_kind(&pool, &self.kind).await?;
        }
        if self.lines {
            return self.add_lines(context, &pool, payload::lines(&codec, input)?).await;
        }
        let task = pool.enqueue_with(&self.kind, payload::checked(&codec, input)?, self.options()).await?;
        if !task.is_new() {
            let state = task.info().await.map_or("kept", |info| info.state.as_str());
            terminal::note(&format!(
                "nothing was added: a task with this id is there, and {state}; delete it to use its id again"
            ));
        }
        if !self.wait {
            return context.line(&json!({ "id": task.id(), "added": task.is_new() }), &task.id());
        }
        terminal::note(&format!("waiting for {}", task.id()));
        context.record(
            &json!({ "id": task.id(), "result": payload::show(&task.result().await?) }),
            &["id", "result"],
        )
    }

    fn input(&self, codec: &str) -> Outcome<Vec<u8>> {
        // No JSON begins with "@", but a text may.
        let named = self.payload.strip_prefix('@').map(Path::new);
        let Some(path) = self.file.as_deref().or_else(|| named.filter(|_| codec == "json")) else {
            if named.is_some_and(Path::is_file) {
                terminal::note("the payload is this text, not the file that it names: for that, use --file");
            }
            return terminal::payload(codec, &self.payload);
        };
        let read = std::fs::read(path)
            .map_err(|error| Failure::Failed(format!("cannot read {}: {error}", path.display())));
        Ok(payload::from_file(codec, read?))
    }

    async fn add_lines(&self, context: &Context, pool: &Pool, payloads: Vec<Bytes>) -> Outcome {
        let mut ids = Vec::new();
        for some in payloads.chunks(BATCH) {
            let batch = pool
                .enqueue_many(&self.kind, some.to_vec(), BatchOptions::default().task(self.options()))
                .await;
            if batch.is_err() && !ids.is_empty() {
                terminal::note(&format!(
                    "added the first {} before this error",
                    counted(ids.len() as u64, "task")
                ));
            }
            ids.extend(batch?.tasks.iter().map(Task::id));
        }
        context.line(&json!({ "ids": ids }), &format!("added {}", counted(ids.len() as u64, "task")))
    }

    fn options(&self) -> TaskOptions {
        let mut options = TaskOptions::default().delay(self.delay.unwrap_or_default());
        (options.id, options.key, options.not_before) = (self.id.clone(), self.key.clone(), self.at);
        options.tenant = self.tenant.clone().unwrap_or_default();
        options.priority = self.priority.unwrap_or(options.priority);
        options.version = self.payload_version.unwrap_or(options.version);
        options.headers.extend(self.header.iter().cloned());
        options.keep_result = self.wait.then_some(true);
        match self.retries {
            Some(retries) => options.retries(retries),
            None => options,
        }
    }
}
