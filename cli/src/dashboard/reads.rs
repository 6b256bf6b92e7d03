//! The dashboard's read-only endpoints. Each answer is one bounded step.

use std::time::Duration;

use futures_util::future::{join_all, try_join_all};
use ponos::map::ScanOptions;
use ponos::pool::TaskPage;
use ponos::ring::Ring;
use ponos::stream::Start;
use ponos::{Error, ObjectInfo, ObjectKind, Pool, PoolOptions, Result, Scope, Stream, StreamOptions};
use ponos_macros::boxed;
use serde_json::{Value, json};

use super::parameters::Parameters;
use super::source::Source;
use crate::doctor::{self, Problem};
use crate::survey::{AT_ONCE, survey};
use crate::{times, view};

/// The most rows of an answer, and the most maps in the overview.
const PAGE: usize = 50;

/// The most bytes of a payload in a list.
const SHORT_PAYLOAD: usize = 8 << 10;

/// How many of its newest checkpoints come with the details of a task. The timeline has all.
const NEWEST_CHECKPOINTS: usize = 200;

/// How much of the end of its output the page of a task shows.
const NEWEST_OUTPUT_BYTES: usize = 64 << 10;

#[boxed]
pub(super) async fn read(source: &Source, name: &str, given: &Parameters) -> Result<Value> {
    match name.split_once('/').unwrap_or((name, "")) {
        ("overview", "") => overview(source, given).await,
        ("history", "") => history(source, given).await,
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

/// The problems; all pools and streams whose names or groups contain `text`; the first such maps, and always the one that the page is about.
#[boxed]
async fn overview(source: &Source, given: &Parameters) -> Result<Value> {
    let text = given.text("text").to_lowercase();
    let has_text = |names: [&str; 2]| names.iter().any(|name| name.to_lowercase().contains(&text));
    let listing = source.objects().await?;
    let surveyed = source.survey().await?;
    let (read_at, others) = &*surveyed;
    let maps =
        listing.objects.iter().filter(|it| it.kind == ObjectKind::Map && has_text([&it.scope, &it.name]));
    let is_open = |map: &ObjectInfo| map.scope == given.text("scope") && map.name == given.text("name");
    let (shown, omitted): (Vec<_>, Vec<_>) =
        maps.enumerate().partition(|(at, map)| *at < PAGE || is_open(map));
    let shown: Vec<ObjectInfo> = shown.into_iter().map(|(_, map)| map.clone()).collect();
    let maps = survey(source.client()?, &shown, None).await?.summaries;
    let is_found = |summary: &&Value| {
        let mut groups =
            summary["groups"].as_array().into_iter().flatten().filter_map(|it| it["group"].as_str());
        has_text(["scope", "name"].map(|field| summary[field].as_str().unwrap_or_default()))
            || groups.any(|group| has_text([group, ""]))
    };
    let objects: Vec<&Value> = others.summaries.iter().filter(is_found).chain(&maps).collect();
    let mut problems = [doctor::of_listing(&listing), others.problems.clone()].concat();
    if let Ok(ring) = source.ring() {
        problems.extend(doctor::ring::problems(ring).await);
    }
    doctor::sort(&mut problems);
    Ok(json!({
        "read_at": read_at, "objects": objects, "omitted": omitted.len(), "unreachable": listing.unreachable,
        "problems": problems.iter().map(Problem::view).collect::<Value>(),
    }))
}

/// The stored samples of each pool and each group; with a name, only of that object.
#[boxed]
async fn history(source: &Source, given: &Parameters) -> Result<Value> {
    let listing = source.objects().await?;
    let is_meant = |object: &&ObjectInfo| match given.text("name") {
        "" => object.kind.as_str() == given.text("type"),
        name => {
            (object.kind.as_str(), &*object.scope, &*object.name)
                == (given.text("type"), given.text("scope"), name)
        }
    };
    let objects: Vec<_> = listing.objects.iter().filter(is_meant).collect();
    let mut all = Vec::new();
    for some in objects.chunks(AT_ONCE) {
        // The overview reports an object that cannot be read.
        all.extend(
            join_all(some.iter().map(|object| series(source, object))).await.into_iter().flatten().flatten(),
        );
    }
    Ok(all.into())
}

async fn series(source: &Source, object: &ObjectInfo) -> Result<Vec<Value>> {
    let scope = source.client()?.scope(&object.scope);
    let named = |group: Option<&str>, samples: Value| json!({ "type": object.kind.as_str(), "scope": object.scope, "name": object.name, "group": group, "samples": samples });
    if object.kind == ObjectKind::Pool {
        let samples =
            scope.pool_with(&object.name, PoolOptions::default().inspect()).await?.history().await?;
        return Ok(vec![named(None, samples.iter().map(view::pool::sample).collect())]);
    }
    let stream = scope.stream_with(&object.name, StreamOptions::default().inspect()).await?;
    let mut all = Vec::new();
    for group in stream.info().await?.map(|info| info.groups).unwrap_or_default() {
        all.push(named(
            Some(&group.name),
            stream.history(&group.name).await?.iter().map(view::stream::sample).collect(),
        ));
    }
    Ok(all)
}

#[boxed]
async fn pool(pool: &Pool, part: &str, given: &Parameters) -> Result<Value> {
    let task = || pool.task(given.text("id"));
    Ok(match part {
        "kinds" => view::pool::kinds(pool).await?.into(),
        "queues" => view::pool::queues(pool).await?.into(),
        "tasks" => tasks(pool, given).await?,
        "task" if given.flag("without_data") => view::task::details(&task()?, NEWEST_CHECKPOINTS).await?,
        "task" => view::merged(
            view::task::details(&task()?, NEWEST_CHECKPOINTS).await?,
            view::task::data(&task()?).await?,
        ),
        "task-state" => view::task::details(&task()?, 0).await?,
        "timeline" => view::timeline::brief(pool, &task()?).await?,
        "checkpoint" => view::timeline::in_full(&task()?, given.text("checkpoint")).await?,
        "why" => view::why::show(&task()?.why().await?),
        "retry-plan" if given.flag("as_new") => view::retry::as_new(&task()?).await?,
        "retry-plan" => view::retry::plan(&task()?, given.resume_options()).await?,
        "retry-plans" => view::retry::plans(&find(pool, given).await?).await?,
        "task-data" => view::task::data(&task()?).await?,
        "task-output" => view::output::of_task(&task()?, NEWEST_OUTPUT_BYTES).await?,
        "errors" => errors(pool, given).await?,
        "tenants" => view::pool::tenants(pool).await?.into(),
        "workers" => pool.workers().await?.iter().map(view::pool::worker).collect(),
        "limits" => pool.limits().await?.iter().map(view::pool::limit).collect(),
        "budgets" => pool.budgets().await?.iter().map(view::pool::budget).collect(),
        "schedules" => pool.schedules().await?.iter().map(view::pool::schedule).collect(),
        _ => return Err(unknown()),
    })
}

#[boxed]
async fn find(pool: &Pool, given: &Parameters) -> Result<TaskPage> {
    match given.queue(pool).await? {
        Some(queue) => queue.find(pool, given.filter()?, PAGE).await,
        None => pool.find(&given.filter()?, PAGE).await,
    }
}

#[boxed]
async fn errors(pool: &Pool, given: &Parameters) -> Result<Value> {
    let queue = given.queue(pool).await?;
    let mut groups = pool.error_groups(&given.filter()?).await?;
    groups.retain(|group| queue.as_ref().is_none_or(|queue| queue.has(&group.kind)));
    Ok(groups.iter().map(view::task::error_group).collect())
}

/// A page of tasks, with their hosts and with the payloads that are short.
#[boxed]
async fn tasks(pool: &Pool, given: &Parameters) -> Result<Value> {
    let page = find(pool, given).await?;
    let payloads = page.tasks.iter().map(|(task, info)| async {
        let is_shown = info.size <= SHORT_PAYLOAD;
        if is_shown { view::task::if_kept(task.payload().await) } else { Ok(Value::Null) }
    });
    let payloads = try_join_all(payloads).await?;
    let mut found = view::task::page(&page);
    let rows = found["tasks"].as_array_mut().map(Vec::as_mut_slice).unwrap_or_default();
    rows.iter_mut().zip(payloads).for_each(|(row, payload)| row["payload"] = payload);
    view::task::add_hosts(pool, rows).await?;
    Ok(found)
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
            let causes: Value = details.causes.iter().map(view::why::show).collect();
            let consumers: Value = details.consumers.iter().map(view::stream::consumer).collect();
            view::merged(
                view::stream::details(&details),
                json!({ "pending": pending, "causes": causes, "consumers": consumers }),
            )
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
