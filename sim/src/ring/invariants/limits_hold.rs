//! In any span of time an exact limiter allows no more than its burst and its rate, through whichever peers. So does a fast one while peers
//! only join and leave.

use super::super::case::Applications;
use super::super::history::SKEW;
use super::super::stateful::LIMIT;
use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let skew = if seen.case.applications == Applications::Planned { 0 } else { 2 * SKEW };
    let most = |time: u64| LIMIT.burst + (time + skew) * LIMIT.count / LIMIT.per.as_millis() as u64;
    let mut breaks = Breaks::new();
    for (key, calls) in seen.invocations(true) {
        let allowed = calls.iter().filter(|call| call.is_allowed());
        let spans: Vec<(u64, u64)> =
            allowed.filter_map(|call| Some((call.began, call.result()?.0))).collect();
        for (first, (from, _)) in spans.iter().enumerate() {
            let mut to = 0;
            let excess = (1..).zip(&spans[first..]).find(|(count, (_, ended))| {
                to = to.max(*ended);
                *count > most(to - from)
            });
            breaks.extend(
                excess.map(|(count, _)| format!("{key:?}: {count} calls were allowed from {from} to {to}")),
            );
        }
    }
    breaks
}
