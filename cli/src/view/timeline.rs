//! Views for the timeline of a workflow: all its checkpoints in brief, and one in full.

use futures_util::future::try_join_all;
use ponos::pool::{CheckpointInfo, CheckpointState, Task};
use ponos::{Error, Pool, Result};
use ponos_macros::boxed;
use serde_json::{Value, json};

use super::task::{checkpoint, headline};
use crate::pool::lookup::if_there;

/// How much of a value a row has. All values of a task may have 16 MiB.
const BRIEF_VALUE_BYTES: usize = 160;

/// Of how many pending children the state is read, the oldest first.
const EXAMINED_CHILDREN: usize = 20;

#[boxed]
pub(crate) async fn brief(pool: &Pool, task: &Task) -> Result<Value> {
    let all = task.checkpoints().await?;
    let pending = all.iter().filter(|it| it.state == CheckpointState::Pending);
    let ids = pending.filter_map(|it| it.child.as_deref()).take(EXAMINED_CHILDREN);
    let children: Vec<_> = ids.map(|id| child(pool, id)).collect();
    let children: Value = try_join_all(children).await?.into_iter().flatten().collect();
    let mut view = json!({ "children": children });
    view["checkpoints"] = all.into_iter().map(shortened).collect();
    Ok(view)
}

#[boxed]
pub(crate) async fn in_full(task: &Task, name: &str) -> Result<Value> {
    let found = task.checkpoints().await?.into_iter().find(|it| it.name == name);
    found.as_ref().map(checkpoint).ok_or_else(|| Error::not_found("the task has no such checkpoint"))
}

async fn child(pool: &Pool, id: &str) -> Result<Option<Value>> {
    let Some(info) = if_there(pool.task(id)?.info().await)? else { return Ok(None) };
    let error = info.error.as_deref().map(headline);
    Ok(Some(json!({ "id": id, "state": info.state.as_str(), "error": error })))
}

fn shortened(mut info: CheckpointInfo) -> Value {
    // Text that is cut within a character would be shown as bytes.
    let end = str::from_utf8(&info.value)
        .map_or(BRIEF_VALUE_BYTES, |text| text.floor_char_boundary(BRIEF_VALUE_BYTES));
    info.value.truncate(end);
    info.error = info.error.map(|error| headline(&error).to_owned());
    checkpoint(&info)
}
