//! A read that asks one owner sees what all owners have acknowledged before, also if peers have joined or left since.
//!
//! That is so unless its peer is in an older view than the write was: a single owner cannot know that it is none any more.

use std::collections::BTreeMap;

use super::super::history::{Act, Call, Outcome, Way};
use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let calls = seen.history.calls.iter().filter(|call| Way::of(call.key) == Way::Wide);
    let (reads, writes): (Vec<&Call>, Vec<&Call>) = calls.partition(|call| call.act == Act::Get);
    let (mut breaks, mut by_key) = (Breaks::new(), BTreeMap::<u64, Vec<&Call>>::new());
    writes.into_iter().for_each(|write| by_key.entry(write.key).or_default().push(write));
    for read in reads {
        let Outcome::Done(found) = read.outcome else { continue };
        let of_key = || by_key.get(&read.key).into_iter().flatten();
        let before = of_key().filter(|write| write.ended < Some(read.began) && write.view <= read.view);
        let version = |write: &&Call| match write.outcome {
            Outcome::Done(record) => record.map(|record| record.version),
            _ => None,
        };
        let Some((version, last)) =
            before.filter_map(|write| Some((version(write)?, write))).max_by_key(|(version, _)| *version)
        else {
            continue;
        };
        // A deleted key is forgotten after a while, and its version too.
        let may_be_gone = || {
            of_key()
                .any(|write| matches!(write.act, Act::Delete | Act::Lend) && Some(write.began) < read.ended)
        };
        if !found.map_or_else(may_be_gone, |found| found.version >= version) {
            breaks.push(format!("{read:?} does not see {last:?}"));
        }
    }
    breaks
}
