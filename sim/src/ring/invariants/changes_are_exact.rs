//! A change that depends on a key follows the record that it has seen directly: no other write is between them, and none is done twice.
//!
//! Versions say which record a change has followed. [Calls are in order](super::calls_are_in_order), so this makes it atomic.

use std::collections::BTreeMap;

use ponos::model::ring::data::stamp::Version;

use super::super::history::{Act, Call, Found, Way};
use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let mut breaks = Breaks::new();
    let mut known = BTreeMap::<(u64, Version), (Found, &Call)>::new();
    let mut written = BTreeMap::<(u64, Version), &Call>::new();
    for call in seen.history.calls.iter().filter(|call| Way::of(call.key) == Way::Strict) {
        let Some(Some(found)) = call.seen() else { continue };
        let place = (call.key, found.version);
        if let Some(other) = call.written().and_then(|_| written.insert(place, call)) {
            breaks.push(format!("{call:?} and {other:?} have made the same version"));
        }
        let (before, other) = *known.entry(place).or_insert((found, call));
        // It may have expired between two looks.
        if before.value.is_some() && found.value.is_some() && before != found {
            breaks.push(format!("{call:?} and {other:?} have seen different values of one version"));
        } else if found.value.is_some() {
            known.insert(place, (found, call));
        }
    }
    let follows = |call: &&&Call| match (call.act, call.written()) {
        (Act::Swap(before) | Act::Remove(before), Some(found)) => found.version == before.after(),
        (Act::Count, Some(found)) => is_next(call.key, &found, &known),
        _ => true,
    };
    let wrong = written.values().filter(|call| !follows(call));
    breaks.extend(wrong.map(|call| format!("{call:?} has not followed what it has seen")));
    breaks
}

/// Whether a sum is one more than what is known of the record before it.
fn is_next(key: u64, sum: &Found, known: &BTreeMap<(u64, Version), (Found, &Call)>) -> bool {
    if sum.value.is_none() {
        return true; // it has expired since
    }
    let first = sum.value == Some(0) && sum.count == 1;
    if sum.version.changes() == 0 {
        return first;
    }
    match known.get(&(key, Version { change: sum.version.change - 1, ..sum.version })) {
        Some((before, _)) if before.value.is_some() => {
            // What was there may have expired just before.
            first || (before.value, before.count + 1) == (sum.value, sum.count)
        }
        Some(_) => first || sum.count > 0,
        None => true,
    }
}
