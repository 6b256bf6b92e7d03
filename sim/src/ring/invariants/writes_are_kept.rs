//! What was acknowledged is there at the end, or something newer, as long as no peer has lost its memory: also if a single peer has
//! acknowledged it, and if its ring has met an older one.

use std::collections::BTreeMap;

use ponos::model::ring::data::stamp::Version;

use super::super::fault::Fault;
use super::super::history::{Act, Call, Found, Outcome, Way};
use super::{Breaks, Seen};

/// Whether `last` is a later change of this write, with the lower version that it gets when its peer returns to the ring.
/// The guarantees in `docs/guarantees.md` allow that.
fn is_changed_in_a_split(written: Version, last: Version) -> bool {
    last.change > written.change && last == Version { change: last.change, ..written }.after_a_split()
}

/// Whether a write may be only a hint at a power cut that outlasts hints.
fn may_lapse(seen: &Seen<'_>, call: &Call) -> bool {
    let outlasts = |(at, fault): &(u64, Fault)| matches!(fault, Fault::PowerCut(_, time) if *time >= seen.case.rules.max_delay() && *at >= call.began);
    Way::of(call.key) == Way::Loose && seen.case.faults.iter().any(outlasts)
}

/// Whether a key may have been deleted by this version or after it, so long before a read that its owners have forgotten it. Only a run with
/// hours without power is long enough.
fn may_be_forgotten(seen: &Seen<'_>, read: &Call, version: Version) -> bool {
    let is_old = |call: &&Call| call.key == read.key && call.began + seen.case.rules.remember < read.began;
    let mut ends = seen
        .history
        .calls
        .iter()
        .filter(is_old)
        .filter(|call| matches!(call.act, Act::Delete | Act::Remove(_) | Act::Lend));
    ends.any(|call| {
        call.outcome == Outcome::Unknown || call.written().is_some_and(|end| end.version >= version)
    })
}

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    if !seen.case.keeps {
        return Breaks::new();
    }
    let (last, calls): (Vec<&Call>, Vec<&Call>) =
        seen.history.calls.iter().partition(|call| call.client == usize::MAX);
    let last: BTreeMap<u64, &Call> = last.into_iter().map(|call| (call.key, call)).collect();
    let mut newest = BTreeMap::<u64, (Found, Act)>::new();
    for call in calls {
        let has_one_value = !matches!(Way::of(call.key), Way::Beside | Way::LooseBeside);
        let is_before = last.get(&call.key).is_some_and(|last| call.ended < Some(last.began));
        if let Some(written) = call.written().filter(|_| has_one_value && is_before && !may_lapse(seen, call))
        {
            let known = newest.entry(call.key).or_insert((written, call.act));
            *known = if written.version > known.0.version { (written, call.act) } else { *known };
        }
    }
    // What expires may be gone, and a change may belong to a value that does.
    let newest = newest.into_iter().filter(|(_, (_, act))| matches!(act, Act::Set | Act::Delete));
    let lost = newest.filter(|(key, (written, _))| match last[key].outcome {
        Outcome::Done(Some(last)) if is_changed_in_a_split(written.version, last.version) => false,
        // Of two deletions any will do. A changed value gets a lower version when its ring meets an older one, and is still the write.
        Outcome::Done(Some(last)) => last.version < written.version && last.value != written.value,
        Outcome::Done(None) => !may_be_forgotten(seen, last[key], written.version),
        _ => true,
    });
    lost.map(|(key, (written, _))| format!("key {key} had {written:?}, and has {:?}", last[&key])).collect()
}
