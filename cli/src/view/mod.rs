//! Views: the API's records as JSON, for `--json`, the tables and the dashboard alike.
//!
//! A field named `…_at` is a moment in milliseconds since 1970, and `…_ms` is a length of time. Ids are strings, because
//! JavaScript and `jq` round large numbers.

pub(crate) mod map;
pub(crate) mod output;
pub(crate) mod payload;
pub(crate) mod pool;
pub(crate) mod retry;
pub(crate) mod ring;
pub(crate) mod stream;
pub(crate) mod task;
pub(crate) mod timeline;
pub(crate) mod why;

/// A view with the fields of both.
pub(crate) fn merged(mut view: serde_json::Value, mut more: serde_json::Value) -> serde_json::Value {
    if let Some((fields, more)) = view.as_object_mut().zip(more.as_object_mut()) {
        fields.append(more);
    }
    view
}
