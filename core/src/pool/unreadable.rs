//! Unreadable records of a pool: they are named in warnings and errors, and deleted only on request.

use std::fmt;

use crate::error::Error;
use crate::model::format;
use crate::model::pool::SlotId;
use crate::model::pool::cells::{Asks, By, Cell, Write};
use crate::model::pool::store::inbox_cell;

/// A stored cell that this release cannot read.
#[derive(Clone)]
pub(super) struct UnreadableCell {
    pub(super) slot: SlotId,
    pub(super) cell: Cell,
}

impl UnreadableCell {
    pub(super) fn error(self) -> Error {
        Error::internal(self.to_string()).with_source(self)
    }

    /// The write that deletes it, if it is still the same. A job takes its inbox along.
    pub(super) fn deletion(self) -> Write {
        let Self { slot, cell } = self;
        let job = cell.0.strip_prefix('j');
        let names = job.map(inbox_cell).into_iter().chain([cell.0.clone()]);
        Write {
            slot,
            new: None,
            more: Vec::new(),
            cells: names.map(|name| (name, None)).collect(),
            ended: job.map(Into::into).into_iter().collect(),
            counts: Vec::new(),
            asks: Asks::Nothing,
            by: By::Anybody(vec![cell]),
        }
    }
}

impl fmt::Display for UnreadableCell {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&describe(self.slot, &self.cell.0))
    }
}

/// Leaves out the cell's value, which has a user's payload.
impl fmt::Debug for UnreadableCell {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, out)
    }
}

impl std::error::Error for UnreadableCell {}

/// Names the record as the user knows it, and says how to delete it.
fn describe(slot: SlotId, cell: &str) -> String {
    let (what, remedy) = match cell.split_at_checked(1).unwrap_or_default() {
        ("s", name) => (format!("the schedule {name:?}"), "unschedule it"),
        ("n", name) => (format!("the unique name {name:?}"), "cancel the task that has it"),
        (_, id) => (format!("the task {:?}", format!("{slot}.{id}")), "cancel it"),
    };
    let (format, release) = (format::CURRENT, env!("CARGO_PKG_VERSION"));
    format!("{what} is damaged, or newer than format {format} of ponos {release}: upgrade ponos, or {remedy}")
}

/// Reports a record that a worker or a listing leaves out.
pub(super) fn warn(pool: &str, slot: SlotId, cell: &str) {
    tracing::warn!(pool, error = %describe(slot, cell), "an unreadable record is left out");
}
