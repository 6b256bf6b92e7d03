//! Soon after the last fault all owners of a partition have the same.

use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let mut breaks: Breaks =
        seen.history.wrong.iter().filter(|wrong| !wrong.starts_with("call ")).cloned().collect();
    if seen.history.converged.is_none() {
        breaks.push("the peers did not agree in time".to_owned());
    }
    breaks
}
