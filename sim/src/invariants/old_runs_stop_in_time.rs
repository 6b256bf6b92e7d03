//! P9: a worker that cannot reach the engine stops a handler before its task runs again. [`keys_run_in_turn`](super::keys_run_in_turn)
//! checks the same for the next task of its key.

use std::collections::BTreeMap;

use super::{Breaks, Seen};
use crate::history::TaskRun;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let mut breaks = Vec::new();
    let mut last: BTreeMap<&str, &TaskRun> = BTreeMap::new();
    for run in &seen.run.history.tasks.runs {
        if let Some(before) = last.insert(&run.task, run)
            && before.ended.is_none_or(|ended| ended > run.began)
        {
            breaks.push(format!("an old run goes on: {before:?}, beside {run:?}"));
        }
    }
    breaks
}
