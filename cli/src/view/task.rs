//! Views of tasks.

use std::time::Duration;

use ponos::pool::{Attempt, BulkResult, CheckpointInfo, Task, TaskInfo, TaskPage, TaskState};
use ponos::{Bytes, ErrorKind, Result};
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
    })
}

pub(crate) fn page(page: &TaskPage) -> Value {
    json!({
        "tasks": page.tasks.iter().map(|(task, info)| row(task, info)).collect::<Value>(),
        "cursor": page.cursor, "scanned": page.scanned, "total": page.total,
    })
}

pub(crate) fn bulk(result: &BulkResult) -> Value {
    json!({
        "matched": result.matched, "changed": result.changed,
        "cursor": result.cursor, "scanned": result.scanned, "total": result.total,
    })
}

/// All that is known of a task, with up to `most` of its newest checkpoints.
#[boxed]
pub(crate) async fn details(task: &Task, most: usize) -> Result<Value> {
    let (info, attempts, why, checkpoints) =
        tokio::try_join!(task.info(), task.attempts(), task.why(), task.checkpoints())?;
    let left_out = checkpoints.len().saturating_sub(most);
    let (payload, result) = match info.state {
        TaskState::Done => (Value::Null, if_kept(task.result_within(RESULT_TIMEOUT).await)?),
        _ => (if_kept(task.payload().await)?, Value::Null),
    };
    let headers = match task.headers().await {
        Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
        headers => headers?,
    };
    let shown = || headers.iter().map(|(name, value)| (name, payload::show(value))).collect::<Value>();
    let more = json!({
        "headers": (!headers.is_empty()).then(shown),
        "payload": payload, "result": result,
        "progress": (!info.progress.is_empty()).then(|| payload::show(&info.progress)),
        "attempts": attempts.iter().map(attempt).collect::<Value>(), "why": why::show(&why),
        "checkpoints": checkpoints[left_out..].iter().map(checkpoint).collect::<Value>(),
        "checkpoints_left_out": left_out,
    });
    Ok(merged(row(task, &info), more))
}

fn if_kept(bytes: Result<Bytes>) -> Result<Value> {
    match bytes {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(Value::Null),
        bytes => Ok(payload::show(&bytes?)),
    }
}

fn attempt(attempt: &Attempt) -> Value {
    let took = attempt.started.zip(attempt.ended).map(|(start, end)| end.get().saturating_sub(start.get()));
    json!({
        "attempt": attempt.number, "outcome": attempt.outcome.as_str(), "worker": attempt.worker,
        "started_at": attempt.started, "took_ms": took, "error": attempt.error,
    })
}

fn checkpoint(info: &CheckpointInfo) -> Value {
    let took = info.began.zip(info.ended).map(|(start, end)| end.get().saturating_sub(start.get()));
    json!({
        "name": info.name, "kind": info.kind.as_str(), "state": info.state.as_str(),
        "began_at": info.began, "took_ms": took, "due_at": info.due, "failures": info.failures,
        "child": info.child, "error": info.error,
        "value": (!info.value.is_empty()).then(|| payload::show(&info.value)),
    })
}
