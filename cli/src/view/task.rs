//! Views of tasks.

use std::time::Duration;

use ponos::pool::{
    Attempt, BulkResult, CheckpointInfo, ErrorGroup, LogLine, Task, TaskInfo, TaskPage, TaskState,
};
use ponos::{Bytes, ErrorKind, Pool, Result};
use ponos_macros::boxed;
use serde_json::{Value, json};

use super::{merged, payload, why};

/// A task that is done has its result at once. This bounds the wait if a new task has taken its id meanwhile.
const RESULT_TIMEOUT: Duration = Duration::from_secs(5);

pub(crate) fn row(task: &Task, info: &TaskInfo) -> Value {
    json!({
        "id": task.id(), "kind": info.kind, "version": info.version, "state": info.state.as_str(),
        "tenant": info.tenant, "key": info.key, "priority": info.priority,
        "worker": info.worker.map(|id| format!("{id:x}")),
        "starts": info.starts, "failures": info.failures, "crashes": info.crashes, "error": info.error,
        "enqueued_at": info.enqueued, "due_at": info.due, "started_at": info.started, "ended_at": info.ended,
        "size": info.size, "cancelling": info.cancelling, "parent": info.parent,
    })
}

pub(crate) fn page(page: &TaskPage) -> Value {
    json!({
        "tasks": page.tasks.iter().map(|(task, info)| row(task, info)).collect::<Value>(),
        "cursor": page.cursor, "scanned": page.scanned, "total": page.total, "caveat": page.caveat,
    })
}

/// Adds the host and the pid of their workers to the rows of running tasks.
pub(crate) async fn add_hosts(pool: &Pool, rows: &mut [Value]) -> Result<()> {
    if rows.iter().all(|row| row["state"] != "running") {
        return Ok(());
    }
    for worker in pool.workers().await? {
        let id = format!("{:x}", worker.id);
        for row in rows.iter_mut().filter(|row| row["state"] == "running" && row["worker"] == *id) {
            row["host"] = worker.host.clone().into();
            row["pid"] = worker.pid.into();
        }
    }
    // A dead worker is not listed, but the attempt knows it.
    for row in rows.iter_mut().filter(|row| row["state"] == "running" && row["host"].is_null()) {
        let attempts = pool.task(row["id"].as_str().unwrap_or_default())?.attempts().await;
        if let Some(attempt) = attempts.unwrap_or_default().pop().filter(|attempt| attempt.pid > 0) {
            row["host"] = attempt.host.into();
            row["pid"] = attempt.pid.into();
        }
    }
    Ok(())
}

/// The start of the first line of an error.
pub(crate) fn headline(error: &str) -> &str {
    let line = error.trim_start().lines().next().unwrap_or_default();
    &line[..line.floor_char_boundary(200)]
}

pub(crate) fn error_group(group: &ErrorGroup) -> Value {
    json!({
        "tasks": group.tasks, "state": group.state.as_str(), "kind": group.kind, "error_pattern": group.error_pattern,
        "latest_task": group.latest_task, "latest_at": group.latest,
    })
}

pub(crate) fn bulk(result: &BulkResult) -> Value {
    json!({
        "matched": result.matched, "changed": result.changed, "followers": result.followers,
        "cursor": result.cursor, "scanned": result.scanned, "total": result.total,
    })
}

/// The details of a task without its data, with up to `most` of its newest checkpoints. With 0, none is read or counted.
#[boxed]
pub(crate) async fn details(task: &Task, most: usize) -> Result<Value> {
    let checkpoints = async { if most == 0 { Ok(Vec::new()) } else { task.checkpoints().await } };
    let (info, attempts, why, checkpoints, log) =
        tokio::try_join!(task.info(), task.attempts(), task.why(), checkpoints, task.logs())?;
    let left_out = checkpoints.len().saturating_sub(most);
    let more = json!({
        "progress": (!info.progress.is_empty()).then(|| payload::show(&info.progress)),
        "attempts": attempts.iter().map(attempt).collect::<Value>(), "why": why::show(&why),
        "checkpoints": checkpoints[left_out..].iter().map(checkpoint).collect::<Value>(),
        "checkpoints_left_out": left_out,
        "log": log.lines.iter().map(log_line).collect::<Value>(), "log_dropped": log.dropped,
    });
    Ok(merged(row(task, &info), more))
}

/// Its payload, its headers and its result. They may be large, and seldom change.
#[boxed]
pub(crate) async fn data(task: &Task) -> Result<Value> {
    let payload = if_kept(task.payload().await)?;
    let result = match task.info().await?.state {
        TaskState::Done => if_kept(task.result_within(RESULT_TIMEOUT).await)?,
        _ => Value::Null,
    };
    let headers = match task.headers().await {
        Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
        headers => headers?,
    };
    let shown = || headers.iter().map(|(name, value)| (name, payload::show(value))).collect::<Value>();
    Ok(json!({ "headers": (!headers.is_empty()).then(shown), "payload": payload, "result": result }))
}

fn log_line(line: &LogLine) -> Value {
    json!({ "logged_at": line.at, "attempt": line.attempt, "text": line.text })
}

pub(crate) fn if_kept(bytes: Result<Bytes>) -> Result<Value> {
    match bytes {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(Value::Null),
        bytes => Ok(payload::show(&bytes?)),
    }
}

fn attempt(attempt: &Attempt) -> Value {
    let took = attempt.started.zip(attempt.ended).map(|(start, end)| end.get().saturating_sub(start.get()));
    json!({
        "attempt": attempt.number, "outcome": attempt.outcome.as_str(), "worker": attempt.worker,
        "started_at": attempt.started, "took_ms": took, "error": attempt.error, "host": attempt.host,
        "pid": (attempt.pid > 0).then_some(attempt.pid),
    })
}

pub(super) fn checkpoint(info: &CheckpointInfo) -> Value {
    let took = info.began.zip(info.ended).map(|(start, end)| end.get().saturating_sub(start.get()));
    json!({
        "name": info.name, "kind": info.kind.as_str(), "state": info.state.as_str(),
        "began_at": info.began, "took_ms": took, "due_at": info.due, "failures": info.failures,
        "child": info.child, "error": info.error,
        "value": (!info.value.is_empty()).then(|| payload::show(&info.value)),
    })
}
