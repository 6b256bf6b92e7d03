//! `ponos enqueue`.

use std::time::Duration;

use ponos::pool::TaskOptions;
use ponos_macros::boxed;
use serde_json::json;

use super::subject::refuse_misspelt_kind;
use crate::context::Context;
use crate::failure::Outcome;
use crate::view::payload;
use crate::{terminal, times};

#[derive(clap::Args)]
#[command(after_help = "Example:\n  ponos enqueue mails send '{\"to\": \"ann\"}' --delay 10m")]
pub(crate) struct Enqueue {
    /// The name of the pool
    pool: String,
    /// The kind of the task
    kind: String,
    /// Its payload, in the codec of the pool; "-" reads it from standard input
    #[arg(default_value = "", hide_default_value = true)]
    payload: String,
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
        let payload = payload::checked(&pool.info().await?.codec, terminal::input(&self.payload)?)?;
        if !self.force {
            refuse_misspelt_kind(&pool, &self.kind).await?;
        }
        let task = pool.enqueue_with(&self.kind, payload, self.options()).await?;
        if !self.wait {
            return context.line(&json!({ "id": task.id() }), &task.id());
        }
        terminal::note(&format!("waiting for {}", task.id()));
        context.record(
            &json!({ "id": task.id(), "result": payload::show(&task.result().await?) }),
            &["id", "result"],
        )
    }

    fn options(&self) -> TaskOptions {
        let mut options = TaskOptions::default().delay(self.delay.unwrap_or_default());
        (options.id, options.key, options.not_before) = (self.id.clone(), self.key.clone(), self.at);
        options.tenant = self.tenant.clone().unwrap_or_default();
        options.priority = self.priority.unwrap_or(options.priority);
        options.version = self.payload_version.unwrap_or(options.version);
        options.keep_result = self.wait.then_some(true);
        match self.retries {
            Some(retries) => options.retries(retries),
            None => options,
        }
    }
}
