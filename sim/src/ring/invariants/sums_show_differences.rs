//! The Merkle leaves of two copies of a partition differ exactly where a full scan finds different records.

use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let wrong = seen.history.probes.differences.iter().filter(|found| found.by_sums != found.by_scan);
    wrong.map(|found| format!("{found:?}")).collect()
}
