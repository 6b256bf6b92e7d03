//! Calls that need a majority are linearizable for each key: the order of versions explains all answers, and a call that begins
//! after another has returned never comes before it.

use std::collections::BTreeMap;

use super::super::history::{Act, Call, Found, LIFE, Outcome, SKEW, Way};
use super::{Breaks, Seen};

/// How long an unanswered call may still take effect, in milliseconds: as long as a process may stand still.
const LATE: u64 = 100_000;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    of_calls(&seen.history.calls)
}

pub(super) fn of_calls(calls: &[Call]) -> Breaks {
    let mut keys = BTreeMap::<u64, Vec<&Call>>::new();
    for call in calls.iter().filter(|call| Way::of(call.key) == Way::Strict) {
        keys.entry(call.key).or_default().push(call);
    }
    keys.values().flat_map(|calls| of_key(calls).into_iter().chain(done_twice(calls))).collect()
}

fn found(call: &Call) -> Option<Found> {
    call.seen().flatten()
}

/// Each plain write has a value of its own. If that is seen with two versions, the write has taken effect twice.
fn done_twice(calls: &[&Call]) -> Breaks {
    let mut first = BTreeMap::new();
    let twice = |call: &&Call| {
        let Found { version, value, .. } = found(call).filter(|found| found.version.change == 0)?;
        let other = *first.entry(value?).or_insert(version);
        (other != version).then(|| format!("{call:?} has a value that was also seen with {other:?}"))
    };
    calls.iter().filter_map(twice).collect()
}

fn of_key(calls: &[&Call]) -> Breaks {
    let mut done: Vec<&Call> = calls.iter().copied().filter(|call| call.seen().is_some()).collect();
    done.sort_by_key(|call| call.ended);
    // For each time, the newest record that somebody had been told of by then.
    let mut known = BTreeMap::<u64, (&Call, Found)>::new();
    // What a page shows need not be seen by others yet.
    for call in done.iter().filter(|call| !matches!(call.act, Act::Look(_))) {
        let newest = known.last_key_value().map(|(_, newest)| newest.1.version);
        let newer = found(call).filter(|found| Some(found.version) > newest);
        if let (Some(found), Some(ended)) = (newer, call.ended) {
            known.insert(ended, (call, found));
        }
    }
    let wrong = |call: &&Call| {
        let (_, (before, newest)) = known.range(..call.began).next_back()?;
        let is_in_order = match found(call) {
            // What has created a key has seen that it was absent.
            _ if call.act == Act::Create && call.written().is_some() => may_be_gone(calls, call, newest),
            Some(found) if call.written().is_some() => found.version > newest.version,
            Some(found) if found.version >= newest.version => true,
            // A key without a value is forgotten after a while, and its version too.
            found => found.is_none_or(|found| found.value.is_none()) && may_be_gone(calls, call, newest),
        };
        (!is_in_order).then(|| format!("{call:?} came after {before:?}"))
    };
    done.iter().filter_map(wrong).collect()
}

/// Whether the newest record that was known before a read may have been deleted since, or have expired.
fn may_be_gone(calls: &[&Call], read: &Call, newest: &Found) -> bool {
    let writer = |call: &&&Call| newest.value == Some(call.id);
    let since = calls.iter().find(writer).map_or(0, |writer| writer.began);
    let removes = |call: &&Call| {
        let time = if call.act == Act::Lend { LIFE - SKEW } else { 0 };
        let is_newer = match call.outcome {
            Outcome::Refused | Outcome::Kept(_) => false,
            Outcome::Unknown => call.began + LATE > since,
            // What counts up a value that is lent does not lend it for longer.
            Outcome::Done(_) => {
                newest.value == Some(call.id)
                    || found(call).is_some_and(|found| found.version >= newest.version)
            }
        };
        matches!(call.act, Act::Delete | Act::Remove(_) | Act::Lend)
            && is_newer
            && Some(call.began + time) <= read.ended
    };
    newest.value.is_none() || calls.iter().any(removes)
}
