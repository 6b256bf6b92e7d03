//! Clock skew does not add up: the version of a write is never further from the true time than the worst clock is.
//!
//! All other invariants hold under the same skew, so it changes no result.

use super::super::history::{Act, BESIDE, Call, EPOCH, SKEW};
use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let drift = |call: &Call| {
        let allowed = EPOCH + call.began - SKEW / 2..=EPOCH + call.ended? + SKEW / 2;
        let stamp = call.written()?.version.stamp.ms();
        (!allowed.contains(&stamp)).then(|| format!("{stamp} is not in {allowed:?}: {call:?}"))
    };
    let sets = seen.history.calls.iter().filter(|call| call.act == Act::Set && call.key < BESIDE);
    sets.filter_map(drift).collect()
}
