//! Operations by their names: what the table says of each, and how one is begun.

use ponos::{Error, Result};

use crate::args::Args;
use crate::generated::find;
use crate::loop_thread;
use crate::operation::Begun;
use crate::plain::{Object, Plain};

/// The name for good, as errors want it, and whether it writes.
pub(crate) fn known(op: &str) -> (&'static str, bool) {
    find(op).map_or(("", false), |operation| (operation.name, operation.writes))
}

/// Whether an operation can be done on any thread, event loop or not, and also in a forked child.
pub(crate) fn is_local(op: &str) -> bool {
    find(op).is_some_and(|operation| operation.local)
}

/// Whether an operation goes through stored data that its arguments do not bound. That is one long poll if the data is
/// in this process. Writes such as `map.clear` are not listed: a later write must not overtake them.
fn is_bulk(op: &str) -> bool {
    matches!(
        op,
        "client.check"
            | "client.map"
            | "client.map_entries"
            | "client.metrics"
            | "client.objects"
            | "multistore.page"
            | "pool.backlog"
            | "pool.tasks"
            | "store.count"
            | "store.page"
            | "store.total_bytes"
    )
}

/// Begins an operation on an object.
pub(crate) fn begin(on: &Object, op: &str, args: Vec<Plain>) -> Result<Begun> {
    let operation = find(op).ok_or_else(|| Error::internal(format!("there is no operation {op:?}")))?;
    let mut args = Args::new(args);
    let begun = (operation.begin)(on, &mut args)?;
    args.warn_of_missing(op, on);
    args.end()?;
    Ok(match begun {
        Begun::Waits(work) if is_bulk(op) => Begun::Waits(Box::pin(async move {
            loop_thread::leave().await;
            work.await
        })),
        begun => begun,
    })
}
