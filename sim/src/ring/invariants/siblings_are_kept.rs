//! Of a key with several values, a read sees all that were acknowledged before and that no write has replaced, and none that a write had
//! replaced. If one peer was enough for a write, or rings have met, that is so at the end, as long as no peer has lost its memory.

use std::collections::BTreeMap;

use ponos::model::ring::data::stamp::Version;

use super::super::history::{Act, Call, Outcome, Values, Way};
use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let mut keys = BTreeMap::<u64, Vec<(&Call, &Values)>>::new();
    for (id, values) in &seen.history.values {
        let call = &seen.history.calls[*id as usize - 1];
        keys.entry(call.key).or_default().push((call, values));
    }
    let is_last = |call: &Call| call.client == usize::MAX;
    let is_sure = |call: &Call| Way::of(call.key) == Way::Beside && seen.case.has_one_ring();
    let tells = |call: &Call| is_sure(call) || (is_last(call) && seen.case.keeps);
    let mut breaks = Breaks::new();
    for calls in keys.values() {
        let (reads, writes): (Vec<_>, Vec<_>) = calls.iter().partition(|(call, _)| call.act == Act::Get);
        for (read, found) in reads.into_iter().filter(|(call, _)| is_done(call) && tells(call)) {
            breaks.extend(wrong(read, &found.found, &writes));
        }
    }
    breaks
}

const fn is_done(call: &Call) -> bool {
    matches!(call.outcome, Outcome::Done(_))
}

/// What a read should have seen, and has not, and the other way round.
fn wrong(read: &Call, found: &[Version], writes: &[(&Call, &Values)]) -> Option<String> {
    let may_replace = |version: &Version| {
        writes
            .iter()
            .any(|(call, values)| Some(call.began) <= read.ended && values.replaces.contains(version))
    };
    let before = writes.iter().filter(|(call, _)| is_done(call) && call.ended < Some(read.began));
    before.clone().find_map(|(call, values)| {
        let lost = values.found.iter().find(|made| !found.contains(made) && !may_replace(made));
        let back = values.replaces.iter().find(|replaced| found.contains(replaced));
        let told = |what: &str, version: &Version| format!("{read:?} {what} {version}: {call:?}");
        lost.map(|version| told("has not seen", version))
            .or_else(|| back.map(|version| told("still sees", version)))
    })
}
