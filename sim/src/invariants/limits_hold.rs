//! P7: a tenant never has more tasks that run than it may.

use super::{Breaks, Seen};
use crate::history::TaskRun;
use crate::player::LIMITED;

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let (tenant, most) = LIMITED;
    let runs = seen.run.history.tasks.runs.iter().filter(|run| run.tenant == tenant);
    let mut running: Vec<&TaskRun> = Vec::new();
    let mut breaks = Vec::new();
    for run in runs {
        running.retain(|other| other.ended.is_none_or(|ended| ended > run.began));
        running.push(run);
        if running.len() as u64 > most {
            breaks.push(format!("{} run at once: {running:?}", running.len()));
        }
    }
    breaks
}
