//! P6: once somebody knows the result of a task, its handler is not called again, and all are told the same result: that of
//! one run, which has returned it.

use std::collections::BTreeMap;

use super::{Breaks, Seen};
use crate::history::TaskResult;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let tasks = &seen.run.history.tasks;
    let mut breaks = Vec::new();
    let mut known: BTreeMap<&str, &TaskResult> = BTreeMap::new();
    for result in &tasks.results {
        let first = *known.entry(&result.task).or_insert(result);
        if first.result != result.result {
            breaks.push(format!("two ends: {first:?} {result:?}"));
        }
        let run = result.result.as_ref().ok().and_then(|run| run.parse().ok());
        let run = run.and_then(|run: usize| tasks.runs.get(run));
        if run.is_none_or(|run| run.task != result.task || run.end != Some(result.result.clone())) {
            breaks.push(format!("no run has returned this: {result:?} {run:?}"));
        }
    }
    for run in &tasks.runs {
        if let Some(result) = known.get(&*run.task).filter(|result| result.at < run.began) {
            breaks.push(format!("ended, and run again: {result:?} {run:?}"));
        }
    }
    breaks
}
