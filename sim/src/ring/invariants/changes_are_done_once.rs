//! A change is done once at most, however often its request was interrupted: there are no more of them than calls that may have made them.

use std::collections::BTreeMap;

use ponos::model::ring::data::stamp::Version;

use super::super::history::{Outcome, Way};
use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    // Of each plain write, how many changes are known to have followed it. Those that were acknowledged, and those that may be done.
    let mut followed = BTreeMap::<(u64, Version), u64>::new();
    let (mut done, mut unknown) = (BTreeMap::<u64, u64>::new(), BTreeMap::<u64, u64>::new());
    for call in seen.history.calls.iter().filter(|call| Way::of(call.key) == Way::Strict) {
        if let Some(Some(found)) = call.seen() {
            let changes = followed.entry((call.key, Version { change: 0, ..found.version })).or_default();
            *changes = u64::from(found.version.changes()).max(*changes);
        }
        let is_changed = call.written().is_some_and(|found| found.version.changes() > 0);
        *done.entry(call.key).or_default() += u64::from(is_changed);
        let is_unknown = call.act.is_change() && call.outcome == Outcome::Unknown;
        *unknown.entry(call.key).or_default() += u64::from(is_unknown);
    }
    let mut all = BTreeMap::<u64, u64>::new();
    followed.into_iter().for_each(|((key, _), changes)| *all.entry(key).or_default() += changes);
    let wrong = all.into_iter().filter(|(key, changes)| *changes > done[key] + unknown[key]);
    wrong
        .map(|(key, changes)| {
            format!(
                "key {key} was changed {changes} times by {} calls, or {} more",
                done[&key], unknown[&key]
            )
        })
        .collect()
}
