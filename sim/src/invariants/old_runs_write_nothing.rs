//! P2: each run has a fence of its own. Of two runs of one task, or of one key, the later one has the higher fence; once it has
//! begun, nothing counts that the other one writes.

use std::collections::BTreeMap;

use super::{Breaks, Seen};
use crate::history::TaskRun;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let mut breaks = Vec::new();
    let mut fences: BTreeMap<u64, &TaskRun> = BTreeMap::new();
    // All runs of a task have its key.
    let mut last: BTreeMap<Result<&String, &String>, &TaskRun> = BTreeMap::new();
    for run in &seen.run.history.tasks.runs {
        if let Some(other) = fences.insert(run.fence, run) {
            breaks.push(format!("two runs have one fence: {other:?} {run:?}"));
        }
        let Some(before) = last.insert(run.key.as_ref().ok_or(&run.task), run) else { continue };
        if before.fence > run.fence {
            breaks.push(format!("an old claim is run: {run:?}, after {before:?}"));
        }
        let late = before.writes.iter().find(|write| write.failed.is_none() && write.began > run.began);
        breaks.extend(late.map(|write| format!("an old run writes: {write:?} of {before:?}, after {run:?}")));
    }
    breaks
}
