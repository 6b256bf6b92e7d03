//! `ponos top`.

use std::collections::BTreeSet;
use std::io::{IsTerminal, stdout};
use std::time::{Duration, Instant};

use ponos::{ErrorKind, ObjectKind, Pool, PoolOptions, Stream, StreamOptions};
use ponos_macros::boxed;
use serde_json::{Value, json};

use crate::context::Context;
use crate::failure::{Outcome, explain};
use crate::terminal::{self, escape, table};
use crate::view::merged;
use crate::{spelling, times, view};

const CLEAR_SCREEN: &str = "\x1b[H\x1b[J";
const SHORTEST_INTERVAL: Duration = Duration::from_millis(100);
const KINDS: &[&str] = &[
    "scope?",
    "pool",
    "kind",
    "queued",
    "delayed",
    "running",
    "waiting",
    "retrying",
    "parked",
    "dead",
    "enqueued_per_second",
    "done_per_second",
    "failed_per_second",
    "oldest_ms",
    "cause",
];
/// For a terminal that has no room for all.
const FEW_OF_KINDS: &[&str] =
    &["scope?", "pool", "kind", "queued", "running", "dead", "done_per_second", "oldest_ms", "cause"];
const GROUPS: &[&str] = &["scope?", "stream", "group", "lag", "pending", "consumers", "oldest_ms", "cause"];

#[derive(clap::Args)]
pub(crate) struct Top {
    /// Only the pool or stream of this name
    name: Option<String>,
    /// The time between two readings
    #[arg(long, default_value = "1s", value_parser = times::duration)]
    interval: Duration,
    /// Print one reading and end, as it does with --json or without a terminal
    #[arg(long)]
    once: bool,
}

/// The objects, each with the fields that name it in a row.
#[derive(Default)]
struct Watched {
    pools: Vec<(Value, Pool)>,
    streams: Vec<(Value, Stream)>,
}

struct Reading {
    taken: Instant,
    kinds: Vec<Value>,
    groups: Vec<Value>,
}

impl Top {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let watched = self.open(context).await?;
        let is_live = !self.once && !context.json && stdout().is_terminal();
        let (mut last, mut trouble) = (watched.read().await?, String::new());
        loop {
            if is_live {
                let heading = format!("{}  Ctrl-C ends  {trouble}", times::utc(times::now()));
                let size = terminal_size::terminal_size()
                    .map_or((usize::MAX, usize::MAX), |(width, height)| (width.0.into(), height.0.into()));
                terminal::print(&format!("{CLEAR_SCREEN}{}", last.screen(&heading, size)))?;
            }
            tokio::time::sleep(self.interval.max(SHORTEST_INTERVAL)).await;
            match watched.read().await {
                Ok(next) => (last, trouble) = (next.with_rates(&last), String::new()),
                // People watch this during a failover.
                Err(error)
                    if is_live && matches!(error.kind(), ErrorKind::Timeout | ErrorKind::Unavailable) =>
                {
                    trouble = format!("STALE: {}", escape::line(&explain(&error)));
                }
                Err(error) => return Err(error.into()),
            }
            if context.json {
                return terminal::print(&escape::json(
                    &json!({ "kinds": last.kinds, "groups": last.groups }),
                ));
            } else if !is_live {
                return terminal::print(&last.tables(KINDS));
            }
        }
    }

    #[boxed]
    async fn open(&self, context: &Context) -> Outcome<Watched> {
        let (mut objects, mut watched) = (context.listing().await?.objects, Watched::default());
        objects.retain(|object| object.kind != ObjectKind::Map);
        if let Some(name) = &self.name {
            if objects.iter().all(|object| object.name != *name) {
                return Err(
                    spelling::unknown("pool or stream", name, objects.iter().map(|it| &*it.name)).into()
                );
            }
            objects.retain(|object| object.name == *name);
        }
        for object in objects {
            let (scope, name) = (context.client().await?.scope(&object.scope), &object.name);
            let fields = json!({ "scope": object.scope, object.kind.as_str(): name });
            if object.kind == ObjectKind::Pool {
                watched.pools.push((fields, scope.pool_with(name, PoolOptions::default().inspect()).await?));
            } else {
                watched
                    .streams
                    .push((fields, scope.stream_with(name, StreamOptions::default().inspect()).await?));
            }
        }
        Ok(watched)
    }
}

impl Watched {
    async fn read(&self) -> ponos::Result<Reading> {
        let mut reading = Reading { taken: Instant::now(), kinds: Vec::new(), groups: Vec::new() };
        for (name, pool) in &self.pools {
            for mut kind in view::pool::kinds(pool).await? {
                let causes =
                    kind["causes"].as_array().into_iter().flatten().filter_map(|it| it["cause"].as_str());
                let hung = (kind["hung"].as_u64() > Some(0)).then_some("hung");
                let mut seen = BTreeSet::new();
                let causes: Vec<_> = causes.chain(hung).filter(|cause| seen.insert(*cause)).collect();
                kind["cause"] = Some(causes.join(", ")).filter(|causes| !causes.is_empty()).into();
                reading.kinds.push(merged(kind, name.clone()));
            }
        }
        for (name, stream) in &self.streams {
            let Some(info) = stream.info().await? else { continue };
            let groups = view::stream::examined(stream, &info).await?;
            reading.groups.extend(groups.into_iter().map(|(group, _)| merged(group, name.clone())));
        }
        Ok(reading)
    }
}

impl Reading {
    fn with_rates(mut self, before: &Self) -> Self {
        let seconds = (self.taken - before.taken).as_secs_f64();
        for row in &mut self.kinds {
            let is_same = |old: &&Value| ["scope", "pool", "kind"].iter().all(|name| old[name] == row[name]);
            let old = before.kinds.iter().find(is_same).unwrap_or(&Value::Null);
            for counter in ["enqueued", "done", "failed"] {
                let total = |row: &Value| row[format!("{counter}_total")].as_u64().unwrap_or(0);
                let rate = total(row).saturating_sub(total(old)) as f64 / seconds;
                row[format!("{counter}_per_second")] = ((rate * 10.0).round() / 10.0).into();
            }
        }
        self
    }

    /// As much as fits, so that the screen neither wraps nor scrolls.
    fn screen(&self, heading: &str, (width, height): (usize, usize)) -> String {
        let all = self.tables(KINDS);
        let tables = if all.lines().all(|line| line.chars().count() <= width) {
            all
        } else {
            self.tables(FEW_OF_KINDS)
        };
        let mut lines: Vec<&str> = [heading, ""].into_iter().chain(tables.lines()).collect();
        if lines.len() >= height {
            lines.truncate(height.saturating_sub(2));
            lines.push("… for the rest use --once, or name a pool or stream");
        }
        lines.iter().map(|line| line.chars().take(width).collect()).collect::<Vec<String>>().join("\n")
    }

    fn tables(&self, of_kinds: &[&str]) -> String {
        let filled = [(&self.kinds, of_kinds), (&self.groups, GROUPS)]
            .into_iter()
            .filter(|(rows, _)| !rows.is_empty());
        let tables: Vec<String> =
            filled.map(|(rows, columns)| table::rows(&without_own_scopes(rows), columns)).collect();
        if tables.is_empty() { "there are no tasks and no groups".to_owned() } else { tables.join("\n\n") }
    }
}

/// The scope of an object is left out if it has the object's name.
fn without_own_scopes(rows: &[Value]) -> Vec<Value> {
    let mut rows = rows.to_vec();
    for row in rows.iter_mut().filter(|row| row["scope"] == row["pool"] || row["scope"] == row["stream"]) {
        row["scope"] = Value::Null;
    }
    rows
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_small_screen_keeps_its_heading_and_the_causes() {
        let kinds = vec![json!({ "pool": "mails", "kind": "send", "cause": "no_worker" }); 40];
        let screen = Reading { taken: Instant::now(), kinds, groups: Vec::new() }.screen("now", (80, 24));
        assert!(screen.starts_with("now") && screen.contains("no_worker") && screen.contains("--once"));
        assert_eq!(screen.lines().filter(|line| line.len() <= 80).count(), 23);
    }

    #[test]
    fn a_rate_is_the_rise_of_a_total_and_never_negative() {
        let start = Instant::now();
        let reading = |seconds, done: u64, failed: u64| Reading {
            taken: start + Duration::from_secs(seconds),
            kinds: vec![
                json!({ "kind": "idle" }),
                json!({ "kind": "send", "done_total": done, "failed_total": failed }),
            ],
            groups: Vec::new(),
        };
        let send = &reading(2, 125, 0).with_rates(&reading(0, 100, 9)).kinds[1];
        assert_eq!([&send["done_per_second"], &send["failed_per_second"]], [12.5, 0.0]);
    }
}
