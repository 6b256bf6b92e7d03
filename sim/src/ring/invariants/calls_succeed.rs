//! While enough owners of a key are up and connected to the peer of a call, the call succeeds within [`BOUND`]. That holds whatever the
//! other owners and the other callers of the key do.
//!
//! Two answers count as a success: that a full owner refuses a value, and that a plain write has hidden the outcome of a change.

use super::super::history::BOUND;
use super::super::outage::{Stall, Support};
use super::{Breaks, Seen};

/// For how many milliseconds a line has to work before a call: heartbeats have to pass both ways first.
const RECOVERY: u64 = 3_000;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let wrong = |stall: &Stall| {
        let call = &seen.history.calls[stall.call as usize - 1];
        let time = call.began.saturating_sub(RECOVERY)..call.ended? + 1;
        let is_connected =
            |seat| !seen.history.outages.iter().any(|outage| outage.parts(call.seat, seat, &time));
        let is_enough = |Support { owners, able }: &Support| {
            let connected = able.iter().filter(|(_, seat)| is_connected(*seat));
            owners.reach(stall.level, &connected.map(|(owner, _)| *owner).collect(), 0)
        };
        let is_wrong = stall.support.iter().all(is_enough);
        is_wrong.then(|| format!("{call:?} has not succeeded within {BOUND} ms: {stall:?}"))
    };
    seen.history.stalls.iter().filter_map(wrong).collect()
}
