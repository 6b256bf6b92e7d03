//! Views of the output of a task, and of the values that it has published.

use std::time::Duration;

use futures_util::future::try_join_all;
use ponos::Result;
use ponos::pool::{OutputItem, Task};
use ponos_macros::boxed;
use serde_json::{Value, json};

use super::payload;

/// The last `most_bytes` of its output as one text, and its published values.
#[boxed]
pub(crate) async fn of_task(task: &Task, most_bytes: usize) -> Result<Value> {
    let (chunks, names) = tokio::try_join!(task.output(), task.published_names())?;
    let values = try_join_all(names.iter().map(|name| task.published(name, Duration::ZERO))).await?;
    let named = |(name, value): (&String, Option<ponos::Bytes>)| {
        value.map(|value| json!({ "name": name, "value": payload::show(&value) }))
    };
    let published: Value = names.iter().zip(values).filter_map(named).collect();
    let text: String = chunks.iter().map(|chunk| &*chunk.text).collect();
    let left_out = text.ceil_char_boundary(text.len().saturating_sub(most_bytes));
    let output = (!text.is_empty()).then(|| &text[left_out..]);
    Ok(json!({ "output": output, "output_left_out": left_out, "published": published }))
}

pub(crate) fn item(item: &OutputItem) -> Value {
    json!({
        "index": item.index, "is_discard": item.is_discard, "text": item.text, "step": item.step, "cursor": item.cursor,
    })
}
