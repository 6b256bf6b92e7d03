//! A running task is never cancelled or run again because another worker joins, leaves, dies or is cut off. Only its own time limit,
//! the end of its own worker, and faults of that worker's lines or of the server can do that.

use std::collections::BTreeMap;

use ponos::stream::CancelLevel;

use super::timeline::{MOMENT, overlap, troubles};
use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let tasks = &seen.run.history.tasks;
    let troubles: Vec<_> =
        (0..seen.run.case.clients).map(|client| troubles(seen.run, Some(client))).collect();
    let last: BTreeMap<&str, u64> = tasks.runs.iter().map(|run| (&*run.task, run.fence)).collect();
    let mut breaks = Vec::new();
    for run in tasks.runs.iter().filter(|run| !run.is_resident() && !run.has_failed()) {
        let (Some(ended), life) = (run.ended, &tasks.workers[run.worker]) else { continue };
        // Its end is on its way to the engine for a moment.
        let ending = ended.ms..ended.ms + MOMENT;
        let has_died = !life.has_closed && life.gone.is_some_and(|gone| gone < ending.end);
        let is_past_grace = life.closes.is_some_and(|closes| closes + life.grace <= ended.ms);
        if has_died || is_past_grace || troubles[life.client].iter().any(|trouble| overlap(trouble, &ending))
        {
            continue;
        }
        let may_be_told = life.closes.map(|_| CancelLevel::Draining);
        // A handler that finishes with a step still waits for the answer, and the grace may end meanwhile.
        let ends_with_grace = life.closes.is_some_and(|closes| ending.contains(&(closes + life.grace)));
        if run.end.is_none() || (run.told > may_be_told && !ends_with_grace) {
            breaks.push(format!("cancelled without a reason: {run:?} on {life:?}"));
        } else if last[&*run.task] != run.fence {
            breaks.push(format!("it has succeeded, and runs again: {run:?} on {life:?}"));
        }
    }
    breaks
}
