//! No output of a peer shows or confirms what its disk has not flushed, and a copy of a running peer's disk serves nothing.

use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    seen.history.early_outputs.clone()
}
