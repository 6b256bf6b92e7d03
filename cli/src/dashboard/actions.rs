//! The dashboard's write endpoints.

use ponos::pool::{ResumeOptions, TaskOptions};
use ponos::stream::RedriveOptions;
use ponos::{Bytes, Error, Pool, Result, Stream};
use ponos_macros::boxed;
use serde_json::{Value, json};

use super::parameters::Parameters;
use super::source::Source;
use crate::pool::action::Action;
use crate::pool::limit::{self, LimitChange};
use crate::pool::lookup;
use crate::pool::queue::Queue;
use crate::{times, view};

#[boxed]
pub(super) async fn act(source: &Source, name: &str, given: &Parameters) -> Result<Value> {
    match name.split_once('/') {
        Some(("pool", verb)) => pool(&source.pool(given).await?, verb, given).await,
        Some(("schedule", verb)) => {
            let pool = lookup::of_tenant(&source.pool(given).await?, given.text("tenant"));
            schedule(&pool, verb, given.text("schedule")).await
        }
        Some(("group", verb)) => group(&source.stream(given).await?, verb, given).await,
        _ => Err(unknown()),
    }
}

fn unknown() -> Error {
    Error::not_found("there is no such action")
}

#[boxed]
async fn pool(pool: &Pool, verb: &str, given: &Parameters) -> Result<Value> {
    let (action, task) = (|| given.required("action", Action::named), || pool.task(given.text("id")));
    match verb {
        "bulk" => return bulk(pool, action()?, given).await,
        "enqueue" => return enqueue(pool, given).await,
        "task" => action()?.on_task(&task()?).await?,
        "run-again" => return Ok(json!({ "id": task()?.run_again().await?.id() })),
        "retry" => task()?.resume_with(None, given.resume_options()).await?,
        "retry-with" => {
            task()?.resume_with(Some(new_payload(pool, given).await?), given.resume_options()).await?;
        }
        "retry-from" => {
            let options = ResumeOptions::default().forget_from(given.text("checkpoint"));
            task()?.resume_with(None, options).await?;
        }
        "signal" => {
            let name: String = given.required("signal", str::parse)?;
            task()?.signal(&name, new_payload(pool, given).await?).await?;
        }
        "notify" => {
            let mailbox: String = given.required("mailbox", str::parse)?;
            task()?.notify(&mailbox, new_payload(pool, given).await?).await?;
        }
        "pause" | "resume" if given.text("of") == "queue" => {
            Queue::named(pool, given.text("subject")).await?.set_paused(pool, verb == "pause").await?;
        }
        "pause" => pool.pause(&given.whose()?).await?,
        "resume" => pool.resume(&given.whose()?).await?,
        "limit" => drop(limit_change(given)?.apply(pool, &given.whose()?).await?),
        "drain" => pool.drain(lookup::worker(pool, given.text("id")).await?).await?,
        _ => return Err(unknown()),
    }
    Ok(json!({}))
}

/// The page repeats `until_at` in later steps, so that tasks which arrive while it asks are not changed unseen.
async fn bulk(pool: &Pool, action: Action, given: &Parameters) -> Result<Value> {
    let mut filter = given.filter()?;
    filter.at_most = given.parsed("at_most", str::parse)?;
    let until = *filter.until.get_or_insert_with(times::now);
    let step = match given.queue(pool).await? {
        Some(queue) => queue.change(pool, action, filter, given.flag("dry_run")).await?,
        None => Some(action.on_filter(pool, filter, given.flag("dry_run")).await?),
    };
    let nothing = || json!({ "matched": 0, "changed": 0, "followers": 0, "cursor": null });
    Ok(view::merged(step.as_ref().map_or_else(nothing, view::task::bulk), json!({ "until_at": until })))
}

async fn new_payload(pool: &Pool, given: &Parameters) -> Result<Bytes> {
    view::payload::checked(&pool.info().await?.codec, given.text("new_payload").into())
}

#[boxed]
async fn enqueue(pool: &Pool, given: &Parameters) -> Result<Value> {
    let delay = given.parsed("delay", times::duration)?.unwrap_or_default();
    let mut options = TaskOptions::default().tenant(given.text("tenant")).delay(delay);
    (options.id, options.key) = (given.optional("id"), given.optional("key"));
    let kind: String = given.required("kind", str::parse)?;
    let task = pool.enqueue_with(&kind, new_payload(pool, given).await?, options).await?;
    if !task.is_new() {
        return Err(Error::conflict(
            "nothing was added: a task with this id is there; delete it to use its id again",
        ));
    }
    Ok(json!({ "id": task.id() }))
}

fn limit_change(given: &Parameters) -> Result<LimitChange> {
    Ok(LimitChange {
        running: given.parsed("running", limit::number)?,
        rate: given.parsed("rate", limit::rate)?,
        burst: given.parsed("burst", str::parse)?,
        waiting: given.parsed("waiting", limit::number)?,
        weight: given.parsed("weight", str::parse)?,
    })
}

#[boxed]
async fn schedule(pool: &Pool, verb: &str, name: &str) -> Result<Value> {
    match verb {
        "trigger" => return Ok(json!({ "id": pool.trigger(name).await?.id() })),
        "pause" => pool.pause_schedule(name).await?,
        "resume" => pool.resume_schedule(name).await?,
        _ => return Err(unknown()),
    }
    Ok(json!({}))
}

#[boxed]
async fn group(stream: &Stream, verb: &str, given: &Parameters) -> Result<Value> {
    let group = given.text("group");
    match verb {
        "redrive" => {
            let done = stream.redrive(group, RedriveOptions::default()).await?;
            return Ok(json!({ "sent": done.sent, "gone": done.gone, "more": done.more }));
        }
        "skip" => {
            return Ok(
                json!({ "skipped": stream.skip(group, given.required("event", view::stream::event_id)?).await? }),
            );
        }
        "pause" => stream.pause(group).await?,
        "resume" => stream.resume(group).await?,
        _ => return Err(unknown()),
    }
    Ok(json!({}))
}
