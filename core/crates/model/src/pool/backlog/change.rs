//! What a step has changed: engines write these jobs, limits count them, and the owners of slots hear of them.

use smol_str::SmolStr;

use super::super::JobId;
use super::super::job::{Batch, Phase, Record, State};
use super::super::limit::{self, Count};

/// A job that was changed, and what is counted of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// Which job.
    pub id: JobId,
    /// The limits that count it.
    pub limits: Vec<SmolStr>,
    /// What it was; nothing if it is new.
    pub from: Option<Phase>,
    /// What it is.
    pub to: Phase,
    /// When it starts, if limits decide whether it may.
    pub asks: Option<u64>,
    /// Whether its handler has reported progress.
    pub has_progress: bool,
    /// What it does to the count of its batch.
    pub batch: Option<Count>,
    /// Questions to it that get no answer, because it has ended.
    pub unanswered: Vec<String>,
}

impl Change {
    /// A job that was in phase `from`, and is new if there is none.
    pub(in crate::pool) fn of(id: &str, record: &Record, from: Option<Phase>) -> Self {
        let (limits, to) = (limit::names(&record.spec), record.state.phase());
        let batch = of_batch(record, from);
        Self {
            id: id.into(),
            limits,
            from,
            to,
            asks: None,
            has_progress: false,
            batch,
            unanswered: Vec::new(),
        }
    }
}

/// What the change of a job does to the count of its batch.
fn of_batch(record: &Record, from: Option<Phase>) -> Option<Count> {
    let (batch, to) = (record.spec.batch.as_ref()?, Some(record.state.phase()));
    let change = |phase| i32::from(to == Some(phase)) - i32::from(from == Some(phase));
    let (name, waiting, running, freed) = match batch {
        _ if from == to => return None,
        Batch::Part(name) => {
            let has_failed = !matches!(record.state, State::Done(_));
            // Only one that was given up can go on after its end.
            let failed = if has_failed { change(Phase::Ended) } else { 0 };
            (name, change(Phase::Waiting), change(Phase::Running), failed)
        }
        Batch::End(name, _) if to == Some(Phase::Running) => (name, 0, 0, 0),
        // Nobody asks any more how many have failed. If it was given up, it may still be resumed.
        Batch::End(name, _) if to == Some(Phase::Ended) && !record.state.is_dead() => (name, 0, 0, i32::MIN),
        Batch::End(..) => return None,
    };
    Some(Count { name: limit::batch(name), waiting, running, freed })
}

/// The jobs that callers may be waiting for: they have ended by these changes, or reported progress.
#[must_use]
pub fn announced(changes: &[Change]) -> Vec<JobId> {
    let has_ended = |change: &Change| change.to == Phase::Ended && change.from != Some(change.to);
    changes
        .iter()
        .filter(|change| has_ended(change) || change.has_progress)
        .map(|change| change.id.clone())
        .collect()
}

/// What these changes do to the counts of limits.
#[must_use]
pub fn counts(changes: &[Change]) -> Vec<Count> {
    let mut counts: Vec<Count> = Vec::new();
    for Change { limits, from, to, .. } in changes.iter().filter(|change| change.from != Some(change.to)) {
        for name in limits {
            let at = counts.iter().position(|count| count.name == *name).unwrap_or_else(|| {
                counts.push(Count { name: name.clone(), waiting: 0, running: 0, freed: 0 });
                counts.len() - 1
            });
            let (count, is) = (&mut counts[at], |phase, wanted| i32::from(phase == wanted));
            count.waiting += is(Some(*to), Some(Phase::Waiting)) - is(*from, Some(Phase::Waiting));
            count.running += is(Some(*to), Some(Phase::Running)) - is(*from, Some(Phase::Running));
            count.freed += i32::from(from.is_some());
        }
    }
    for other in changes.iter().filter_map(|change| change.batch.as_ref()) {
        match counts.iter_mut().find(|count| count.name == other.name) {
            Some(count) => {
                count.waiting += other.waiting;
                count.running += other.running;
                count.freed = count.freed.saturating_add(other.freed);
            }
            None => counts.push(other.clone()),
        }
    }
    counts
}
