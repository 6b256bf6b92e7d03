//! A majority call misses an acknowledged write only after its peer has reported the loss of that partition.

use super::{Breaks, Seen, calls_are_in_order};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    calls_are_in_order::of_calls(&seen.history.before_losses)
}
