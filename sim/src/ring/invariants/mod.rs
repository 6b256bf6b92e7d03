//! What must be true of every run of a ring, one file an invariant.

mod acks_are_distinct;
mod calls_are_in_order;
mod calls_end;
mod calls_succeed;
mod changes_are_done_once;
mod changes_are_exact;
mod clock_skew_is_bounded;
mod commands_count_once;
mod commands_undo_no_writes;
mod deleted_stays_deleted;
mod hints_are_dropped;
mod lent_values_expire;
mod limits_hold;
mod losses_are_gaps;
mod losses_are_reported_first;
mod outputs_wait_for_disks;
mod partial_splits_settle;
mod peers_agree;
mod siblings_are_kept;
mod splits_heal;
mod sums_show_differences;
mod values_are_kept;
mod views_are_unique;
mod wide_writes_are_seen;
mod writes_are_kept;

use std::collections::BTreeMap;

use ponos::model::ring::commands::stateful::Mode;
use ponos::model::ring::data::record::Key;

use super::case::{Applications, Case};
use super::history::History;
use super::stateful::Invocation;

/// What was seen against an invariant.
type Breaks = Vec<String>;

type Invariant = (&'static str, fn(&Seen<'_>) -> Breaks);

/// What an invariant looks at.
struct Seen<'a> {
    case: &'a Case,
    history: &'a History,
}

impl Seen<'_> {
    /// The calls of limiters or of chains that have to be exact, by key.
    fn invocations(&self, is_limit: bool) -> BTreeMap<&Key, Vec<&Invocation>> {
        let (mut keys, is_planned) =
            (BTreeMap::<_, Vec<_>>::new(), self.case.applications == Applications::Planned);
        let calls = self.history.invocations.iter().filter(|call| call.is_limit == is_limit);
        for call in calls.filter(|call| is_planned || call.mode == Mode::Exact) {
            keys.entry(&call.key).or_default().push(call);
        }
        let is_lost =
            |partition| self.history.reported.values().any(|reported| reported.contains(&partition));
        keys.retain(|key, _| !self.case.loses_pods() || !is_lost(self.case.rules.sizes.partition(key)));
        keys
    }
}

/// What is true in any case.
const ALWAYS: &[Invariant] = &[
    ("calls end", calls_end::check),
    ("values are kept", values_are_kept::check),
    ("writes are kept", writes_are_kept::check),
    ("siblings are kept", siblings_are_kept::check),
    ("outputs wait for disks", outputs_wait_for_disks::check),
    ("peers agree", peers_agree::check),
    ("acks are distinct", acks_are_distinct::check),
    ("hints are dropped", hints_are_dropped::check),
    ("sums show differences", sums_show_differences::check),
    ("views are unique", views_are_unique::check),
    ("losses are gaps", losses_are_gaps::check),
    ("splits heal", splits_heal::check),
    ("clock skew is bounded", clock_skew_is_bounded::check),
];

/// What is true as long as there is one ring.
const IN_ONE_RING: &[Invariant] = &[
    ("calls are in order", calls_are_in_order::check),
    ("calls succeed", calls_succeed::check),
    ("partial splits settle", partial_splits_settle::check),
    ("losses are reported first", losses_are_reported_first::check),
    ("changes are exact", changes_are_exact::check),
    ("changes are done once", changes_are_done_once::check),
    ("commands count once", commands_count_once::check),
    ("commands undo no writes", commands_undo_no_writes::check),
    ("limits hold", limits_hold::check),
    ("deleted stays deleted", deleted_stays_deleted::check),
    ("lent values expire", lent_values_expire::check),
    ("wide writes are seen", wide_writes_are_seen::check),
];

/// The most breaks of one invariant that are told: the first ones say most.
const TOLD: usize = 3;

/// What is not as it must be: the invariant, and what was seen.
pub(super) fn judge(case: &Case, history: &History) -> Vec<(&'static str, String)> {
    let told = |(name, check): &Invariant| {
        check(&Seen { case, history }).into_iter().take(TOLD).map(|seen| (*name, seen)).collect::<Vec<_>>()
    };
    let in_one_ring = if case.has_one_ring() { IN_ONE_RING } else { &[] };
    ALWAYS.iter().chain(in_one_ring).flat_map(told).collect()
}
