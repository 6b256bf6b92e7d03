//! After a key was deleted, nobody reads what it had before.
//!
//! A write that has failed may take effect much later. So a value counts from when a caller has seen it first.

use std::collections::BTreeMap;

use super::super::history::{Act, Call, Outcome, Way};
use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let calls = || seen.history.calls.iter().filter(|call| Way::of(call.key) == Way::Strict);
    // Of each value that a call has written.
    let value = |call: &Call| call.seen()??.value.filter(|value| *value > 0);
    let (mut first_seen, mut deletes) = (BTreeMap::new(), BTreeMap::<u64, Vec<&Call>>::new());
    for call in calls().filter(|call| !matches!(call.act, Act::Look(_))) {
        if let Some((value, ended)) = value(call).zip(call.ended) {
            first_seen.entry(value).and_modify(|first| *first = ended.min(*first)).or_insert(ended);
        }
        if matches!((call.act, call.outcome), (Act::Delete | Act::Remove(_), Outcome::Done(_))) {
            deletes.entry(call.key).or_default().push(call);
        }
    }
    let wrong = |read: &Call| {
        let first = *first_seen.get(&value(read)?)?;
        let is_between = |delete: &&&Call| first < delete.began && delete.ended < Some(read.began);
        let delete = deletes.get(&read.key)?.iter().find(is_between)?;
        Some(format!("{read:?} reads what {delete:?} deleted"))
    };
    calls().filter(|call| call.act == Act::Get).filter_map(wrong).collect()
}
