//! P9 for a key: of two tasks or residents with one key, the handler of the second is called when that of the first
//! has returned or was stopped.

use std::collections::BTreeMap;

use super::{Breaks, Seen};
use crate::history::TaskRun;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let mut breaks = Vec::new();
    let mut last: BTreeMap<&str, &TaskRun> = BTreeMap::new();
    for run in &seen.run.history.tasks.runs {
        let Some(key) = &run.key else { continue };
        if let Some(before) = last.insert(key, run)
            && before.ended.is_none_or(|ended| ended > run.began)
        {
            breaks.push(format!("at once: {before:?} {run:?}"));
        }
    }
    breaks
}
