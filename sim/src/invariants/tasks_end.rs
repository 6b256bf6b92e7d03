//! P1: an accepted task is not lost: it runs until it has succeeded, and a crash costs no retry. A task that was refused
//! never runs.

use std::collections::{BTreeMap, BTreeSet};

use super::{Breaks, Seen};
use crate::case::Act;
use crate::history::{Outcome, TaskRun};

/// Whatever the server has lost: what it has ends.
pub(super) fn none_is_left(seen: &Seen<'_>) -> Breaks {
    let left = seen.run.history.tasks.left.iter();
    left.map(|(task, info)| format!("{task} has not ended at the end: {info}")).collect()
}

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let history = seen.run.history;
    let mut breaks = none_is_left(seen);
    let succeeds = |run: &&TaskRun| matches!(run.end, Some(Ok(_)));
    let done: BTreeSet<&str> = history.tasks.runs.iter().filter(succeeds).map(|run| &*run.task).collect();
    let mut steps: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    let mut failures: BTreeMap<&str, u32> = BTreeMap::new();
    for run in history.tasks.runs.iter().filter(|run| !run.is_resident()) {
        let failures = failures.entry(&run.task).or_default();
        if run.attempt > *failures + 1 {
            let runs: Vec<&TaskRun> =
                history.tasks.runs.iter().filter(|each| each.task == run.task).collect();
            breaks.push(format!("attempt {} after {failures} failures: {runs:?}", run.attempt));
        }
        *failures += u32::from(run.has_failed());
        let step = run.payload.split('.').next().unwrap_or_default();
        steps.entry(step).or_default().insert(&run.task);
    }
    for call in history.calls.iter().filter(|call| matches!(call.act, Act::Task(_))) {
        let ran = steps.get(&*call.id.to_string());
        match &call.outcome {
            Some(Outcome::Done(asked)) => {
                let lost: Vec<&String> = asked.tasks.iter().filter(|task| !done.contains(&***task)).collect();
                if !lost.is_empty() {
                    breaks.push(format!("{lost:?} never succeeded: {call:?}"));
                }
                if ran.is_some_and(|ran| ran.len() > asked.tasks.len()) {
                    breaks.push(format!("asked for once, and there are {ran:?}: {call:?}"));
                }
            }
            Some(Outcome::Refused | Outcome::Failed(_)) if ran.is_some() => {
                breaks.push(format!("refused, and {ran:?} ran: {call:?}"));
            }
            _ => {}
        }
    }
    breaks
}
