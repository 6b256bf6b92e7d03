//! The dashboard's read-only endpoints. Each answer is one bounded step.

use std::time::Duration;

use ponos::map::ScanOptions;
use ponos::ring::Ring;
use ponos::stream::Start;
use ponos::{Error, ObjectKind, Pool, Result, Scope, Stream};
use ponos_macros::boxed;
use serde_json::{Value, json};

use super::parameters::Parameters;
use super::source::Source;
use crate::{times, view};

/// The most rows of an answer, and the most objects of each type in the overview.
const PAGE: usize = 50;

/// How many of its newest checkpoints the page of a task shows.
const TIMELINE: usize = 200;

#[boxed]
pub(super) async fn read(source: &Source, name: &str, given: &Parameters) -> Result<Value> {
    match name.split_once('/').unwrap_or((name, "")) {
        ("overview", "") => overview(source, given).await,
        ("ring", "") => ring(source.ring()?).await,
        ("map", "entries") => entries(&source.scope(given)?, given).await,
        ("pool", part) => pool(&source.pool(given).await?, part, given).await,
        ("stream", part) => stream(&source.stream(given).await?, part, given).await,
        _ => Err(unknown()),
    }
}

fn unknown() -> Error {
    Error::not_found("there is nothing of this name to read")
}

/// The first objects of each type whose names contain `text`, and always the one that the page is about.
#[boxed]
async fn overview(source: &Source, given: &Parameters) -> Result<Value> {
    let (listing, text) = (source.objects().await?, given.text("text").to_lowercase());
    let (mut shown, mut omitted) = (Vec::new(), 0);
    for kind in [ObjectKind::Pool, ObjectKind::Stream, ObjectKind::Map] {
        let found = listing.objects.iter().filter(|object| {
            object.kind == kind
                && [&object.scope, &object.name].iter().any(|name| name.to_lowercase().contains(&text))
        });
        for (at, object) in found.enumerate() {
            let is_open = object.scope == given.text("scope") && object.name == given.text("name");
            if at < PAGE || is_open { shown.push(object.clone()) } else { omitted += 1 }
        }
    }
    let objects = view::object::summaries(source.client()?, &shown).await?;
    Ok(
        json!({ "read_at": times::now(), "objects": objects, "omitted": omitted, "unreachable": listing.unreachable }),
    )
}

#[boxed]
async fn pool(pool: &Pool, part: &str, given: &Parameters) -> Result<Value> {
    Ok(match part {
        "kinds" => view::pool::kinds(pool).await?.into(),
        "tasks" => view::task::page(&pool.find(&given.filter()?, PAGE).await?),
        "task" => view::task::details(&pool.task(given.text("id"))?, TIMELINE).await?,
        "workers" => pool.workers().await?.iter().map(view::pool::worker).collect(),
        "limits" => pool.limits().await?.iter().map(view::pool::limit).collect(),
        "schedules" => pool.schedules().await?.iter().map(view::pool::schedule).collect(),
        _ => return Err(unknown()),
    })
}

#[boxed]
async fn stream(stream: &Stream, part: &str, given: &Parameters) -> Result<Value> {
    let group = given.text("group");
    Ok(match part {
        "events" => {
            let since = given.parsed("since", times::past)?.map(Start::Time);
            let start = given.parsed("behind", view::stream::event_id)?.map(Start::Behind).or(since);
            let events = stream.events(start.unwrap_or(Start::Last(PAGE as u64)), PAGE).await?;
            events.iter().map(view::stream::event).collect()
        }
        "group" => {
            let (details, pending) = tokio::try_join!(stream.group(group), stream.pending(group, PAGE))?;
            let pending: Value = pending.iter().map(view::stream::pending).collect();
            view::merged(view::stream::details(&details), json!({ "pending": pending }))
        }
        "why" => view::why::show(&stream.why(group, given.parsed("event", view::stream::event_id)?).await?),
        _ => return Err(unknown()),
    })
}

#[boxed]
async fn entries(scope: &Scope, given: &Parameters) -> Result<Value> {
    let mut options = ScanOptions::default();
    options.filter = given.optional("pattern").map(ponos::Filter::Glob).unwrap_or_default();
    (options.cursor, options.max) = (given.optional("cursor"), PAGE);
    let page = scope.map_entries(given.text("name"), options).await?;
    Ok(
        json!({ "entries": page.entries.iter().map(view::map::entry).collect::<Value>(), "cursor": page.cursor }),
    )
}

#[boxed]
async fn ring(ring: &Ring) -> Result<Value> {
    // It would wait if there were no event yet.
    let events =
        tokio::time::timeout(Duration::ZERO, ring.events(0)).await.unwrap_or_else(|_| Ok(Vec::new()))?;
    let more = json!({
        "partitions": ring.layout()?.iter().map(view::ring::partition).collect::<Value>(),
        "events": events.iter().rev().take(PAGE).map(view::ring::event).collect::<Value>(),
    });
    Ok(view::merged(view::ring::status(&crate::sidecar::status(ring).await?), more))
}
