//! A worker's statistics of its own runs, for its reports.

use std::collections::BTreeMap;

use ponos_model::handler::activity::Runs;
use ponos_pool_model::pool::records::Task;
use ponos_pool_model::pool::task::Outcome;
use smol_str::SmolStr;

/// Times are those of the engine.
#[derive(Default)]
pub(crate) struct Observations {
    pub(crate) by_kind: BTreeMap<SmolStr, Runs>,
    /// Since when its event loop is blocked; 0 if it is not.
    pub(in crate::pool::worker) blocked_since: u64,
    /// When it last looked whether the pool needs a sample.
    pub(crate) looked: u64,
    /// The pool's stamp at its last sample, unless numbers were changing with time alone.
    pub(crate) quiet_stamp: Option<u64>,
    /// When it last found that the pool had not changed.
    pub(crate) quiet_until: u64,
}

impl Observations {
    /// Notes a run that has ended.
    pub(crate) fn record(&mut self, task: &Task, has_succeeded: bool, now: u64) {
        let runs = match self.by_kind.get_mut(&task.spec.kind) {
            Some(runs) => runs,
            None => self.by_kind.entry(task.spec.kind.clone()).or_default(),
        };
        if has_succeeded { runs.succeed(now.saturating_sub(task.head.at)) } else { runs.fail(now) }
    }
}

/// Whether a run has succeeded; nothing if its end says nothing about its handler.
pub(crate) fn verdict(task: &Task, outcome: &Outcome) -> Option<bool> {
    match outcome {
        Outcome::Failed(_) | Outcome::GiveUp(_) => Some(false),
        Outcome::Postponed(_) | Outcome::Unstarted => None,
        _ => (!task.is_resident()).then_some(true),
    }
}
