//! P8: a schedule asks for one task each time that it is due, however many workers there are, and leaves no time out.

use std::collections::BTreeSet;

use super::{Breaks, Seen};
use crate::player::TICK;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let period = TICK.as_millis() as u64;
    let runs = seen.run.history.tasks.runs.iter().filter(|run| run.payload == "tick");
    let mut tasks = BTreeSet::new();
    for run in runs.filter(|run| matches!(run.end, Some(Ok(_)))) {
        let tick = run.task.split_once('@').and_then(|(_, tick)| tick.parse::<u64>().ok());
        tasks.insert((tick.unwrap_or_default(), &run.task));
    }
    let ticks: Vec<u64> = tasks.iter().map(|(tick, _)| *tick).collect();
    let odd = ticks.windows(2).filter(|pair| pair[1] != pair[0] + period);
    let mut breaks: Breaks =
        odd.map(|pair| format!("after {} ms it ticked at {}", pair[0], pair[1])).collect();
    // The last one may be under way.
    let wanted = seen.run.case.active / period;
    if (ticks.len() as u64) < wanted {
        breaks.push(format!("{} ticks instead of {wanted}", ticks.len()));
    }
    breaks
}
