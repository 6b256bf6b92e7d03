//! The running tasks that fill each worker and each limit, and which of them hang.

use std::collections::BTreeMap;

use ponos_model::handler::activity::{REPORT, is_hung};

use crate::pool::activity::Notes;
use crate::pool::keys::{self, Key};
use crate::pool::records::{Member, Task};
use crate::pool::task::is_shadow;
use crate::pool::{TaskId, WorkerId};

/// A run, judged by the earlier runs of its kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judged {
    /// The id of its task, or of its shadow.
    pub id: TaskId,
    /// Its worker.
    pub worker: WorkerId,
    /// The time since its start.
    pub age: u64,
    /// For how long it has given no sign of life.
    pub silence: u64,
    /// The time within which the successes of its kind have ended; 0 if that is not known.
    pub longest: u64,
    /// Whether it hangs.
    pub is_hung: bool,
    /// Whether it was told to stop.
    pub is_cancelled: bool,
}

impl Judged {
    /// Judges a running task. `member` is its worker.
    #[must_use]
    pub fn new(task: &Task, member: &Member, notes: &Notes, now: u64) -> Self {
        let age = now.saturating_sub(task.head.at);
        let signs = member.activity.iter().flat_map(|activity| &activity.signs);
        let last_sign = signs.filter(|(fence, _)| *fence == task.head.fence).map(|(_, at)| *at).max();
        // A later sign may not have been reported yet.
        let silence = last_sign.map_or(age, |at| now.saturating_sub(at + REPORT));
        let longest = notes.longest(&task.spec.kind);
        // A shadow should have returned already, however long others take.
        let allowed = if is_shadow(&task.id) { 1 } else { longest };
        // A worker of release 0.2.0 reports no signs.
        let is_hung = member.activity.is_some() && !task.is_resident() && is_hung(silence, allowed);
        Self {
            id: task.id.clone(),
            worker: task.head.worker,
            age,
            silence,
            longest,
            is_hung,
            is_cancelled: task.head.cancelled,
        }
    }

    /// Whether it has been silent for long, and nothing shows that this is usual.
    #[must_use]
    pub const fn is_unusual(&self) -> bool {
        self.silence >= REPORT && self.silence > 2 * self.longest
    }
}

/// The runs that fill a worker or a limit, or those of a kind.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Holders {
    /// The number of hung runs.
    pub hung: u64,
    /// The age of the oldest.
    pub longest_age: u64,
    /// The oldest of those that hang, or else of all.
    pub worst: Option<Judged>,
}

impl Holders {
    /// Adds a run.
    pub fn add(&mut self, run: &Judged) {
        self.hung += u64::from(run.is_hung);
        self.longest_age = self.longest_age.max(run.age);
        self.compare(run);
    }

    /// Adds the runs of others.
    pub fn merge(&mut self, others: &Self) {
        self.hung += others.hung;
        self.longest_age = self.longest_age.max(others.longest_age);
        others.worst.iter().for_each(|run| self.compare(run));
    }

    fn compare(&mut self, run: &Judged) {
        if self.worst.as_ref().is_none_or(|worst| (run.is_hung, run.age) > (worst.is_hung, worst.age)) {
            self.worst = Some(run.clone());
        }
    }
}

/// The runs of a pool on its living workers, without residents.
#[derive(Clone, Debug, Default)]
pub struct Load {
    /// By the name of a limit.
    pub by_limit: BTreeMap<Key, Holders>,
    /// By worker.
    pub by_worker: BTreeMap<WorkerId, Holders>,
}

impl Load {
    /// Adds a run of this task.
    pub fn add(&mut self, task: &Task, run: &Judged) {
        if task.is_resident() {
            return;
        }
        self.by_worker.entry(run.worker).or_default().add(run);
        for name in keys::limits_of(task) {
            self.by_limit.entry(name).or_default().add(run);
        }
    }
}
