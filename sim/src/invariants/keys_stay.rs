//! P5: a key stays with its worker while the workers are the same.

use std::collections::BTreeMap;

use super::timeline::{MOMENT, deaths, overlap, troubles};
use super::{Breaks, Seen};
use crate::history::TaskRun;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let tasks = &seen.run.history.tasks;
    // After a fault a worker may join again under a new id.
    let mut changes = [troubles(seen.run, None), deaths(seen.run)].concat();
    for life in &tasks.workers {
        changes.push(life.asked..life.joined.unwrap_or(life.asked) + MOMENT);
        changes.extend(life.closes.map(|closes| closes..closes + MOMENT));
    }
    let mut breaks = Vec::new();
    let mut last: BTreeMap<&str, &TaskRun> = BTreeMap::new();
    for run in &tasks.runs {
        let Some(before) = run.key.as_ref().and_then(|key| last.insert(key, run)) else { continue };
        let between = before.began.ms..run.began.ms + 1;
        if before.worker != run.worker && !changes.iter().any(|change| overlap(change, &between)) {
            breaks.push(format!("it has moved, and the workers are the same: {before:?} {run:?}"));
        }
    }
    breaks
}
