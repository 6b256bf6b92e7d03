//! P2: of two owners of a slot, the later one has the higher fencing token; once it has begun, nothing counts that the
//! other one writes.

use std::collections::BTreeMap;

use super::{Breaks, Seen};
use crate::history::TaskRun;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let mut breaks = Vec::new();
    let mut slots: BTreeMap<&str, Vec<&TaskRun>> = BTreeMap::new();
    for run in &seen.run.history.tasks.runs {
        slots.entry(run.slot()).or_default().push(run);
    }
    for runs in slots.values() {
        // The first run of each owner: its slot is its own from then on.
        let mut owners: Vec<&TaskRun> = Vec::new();
        for run in runs {
            match owners.last() {
                Some(last) if last.fence > run.fence => {
                    breaks.push(format!("an old owner runs a task: {run:?}, after {last:?}"));
                }
                Some(last) if last.fence == run.fence && last.worker != run.worker => {
                    breaks.push(format!("two owners have one token: {last:?} {run:?}"));
                }
                Some(last) if last.fence == run.fence => {}
                _ => owners.push(run),
            }
        }
        for run in runs {
            let Some(next) = owners.iter().find(|owner| owner.fence > run.fence) else { continue };
            let late = run.writes.iter().find(|write| write.failed.is_none() && write.began > next.began);
            breaks.extend(
                late.map(|write| format!("an old owner writes: {write:?} of {run:?}, after {next:?}")),
            );
        }
    }
    breaks
}
