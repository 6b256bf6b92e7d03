//! P9: a worker that cannot reach the engine stops its handlers before the next owner of their slot calls one.

use std::collections::BTreeMap;

use super::{Breaks, Seen};
use crate::history::TaskRun;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let mut breaks = Vec::new();
    let mut running: BTreeMap<&str, Vec<&TaskRun>> = BTreeMap::new();
    for run in &seen.run.history.tasks.runs {
        let others = running.entry(run.slot()).or_default();
        others.retain(|other| other.ended.is_none_or(|ended| ended > run.began));
        let late = others.iter().find(|other| other.worker != run.worker);
        breaks.extend(late.map(|late| format!("an old owner still runs {late:?}, beside {run:?}")));
        others.push(run);
    }
    breaks
}
