//! What is asked for when somebody wants a job.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use super::super::JobId;
use super::super::retry::Retry;

/// What a job does, with the version of what its payload means.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Kind {
    /// Its name.
    pub name: SmolStr,
    /// Its version: programs of different ages run side by side while a new one is rolled out.
    pub version: u32,
}

/// The kinds that a node has handlers for, each with its lowest and highest version.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Kinds(pub BTreeMap<String, (u32, u32)>);

impl Kinds {
    /// Whether it can run such a job. One that it cannot run waits for a node that can.
    #[must_use]
    pub fn serve(&self, kind: &Kind) -> bool {
        self.0
            .get(kind.name.as_str())
            .is_some_and(|(lowest, highest)| (*lowest..=*highest).contains(&kind.version))
    }

    /// Whether it can run all that a node with these kinds can.
    #[must_use]
    pub fn cover(&self, other: &Self) -> bool {
        let covers = |kind: &String, (lowest, highest): (u32, u32)| {
            self.0.get(kind).is_some_and(|ours| ours.0 <= lowest && highest <= ours.1)
        };
        other.0.iter().all(|(kind, versions)| covers(kind, *versions))
    }
}

/// Whether a job ends by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum Work {
    /// It runs to completion.
    #[default]
    Task,
    /// It runs until it is stopped, one at a time for its key: see [`super::super::resident`].
    Resident,
}

/// When a running job may move to another worker that should have its key, because workers have come or gone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum Moves {
    /// At once: its handler is told to finish.
    #[default]
    Always,
    /// Between two turns of a resident. A task never waits like that, so it does not move.
    Idle,
    /// Never: not before it has ended.
    Never,
}

impl Moves {
    /// Whether a job that runs holds its slot back; `at_work` says whether its handler is busy just now.
    #[must_use]
    pub const fn pins(self, at_work: bool) -> bool {
        match self {
            Self::Always => false,
            Self::Idle => at_work,
            Self::Never => true,
        }
    }
}

/// For how long a job keeps others of its unique name away.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum While {
    /// Until it starts.
    Queued,
    /// Until it has ended.
    Open,
    /// For so many milliseconds from the moment at which it was asked for, whatever becomes of it.
    Time(u64),
}

/// What happens to a job whose unique name is taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum Taken {
    /// It is refused.
    Refuse,
    /// If the other has not started, that one gets its payload and keeps its place; else it is refused.
    Replace,
    /// As above, and the other begins to wait anew for `delay`, but no longer than `longest` in all.
    Debounce {
        /// Its pause after each request, in milliseconds.
        delay: u64,
        /// The longest time from the first request on.
        longest: u64,
    },
}

/// A name that one job of a slot has at a time.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Unique {
    /// The name.
    pub name: String,
    /// How long it has it.
    pub hold: While,
    /// What becomes of the next one.
    pub taken: Taken,
}

/// What a job has to do with a batch: tasks that were asked for together.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum Batch {
    /// It is one of the tasks of this batch.
    Part(String),
    /// It starts when all tasks of this batch have ended, which are so many.
    End(String, u64),
}

/// Which limits count a job, beside those of its tenant and its kind. Counting costs the engine time, so these count only jobs that
/// are added while they are set. It never changes, so a job is subtracted wherever it was added.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Metered {
    /// That of the whole pool.
    pub pool: bool,
    /// That of its key.
    pub key: bool,
}

/// What is asked for.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Spec {
    /// What it does.
    pub kind: Kind,
    /// Whether it ends by itself.
    pub work: Work,
    /// Jobs of one key run one after the other, unless [`Spec::at_once`] says otherwise.
    pub key: Option<String>,
    /// How many of its key may run at once. With 1, a job keeps the key until it has ended, its retries included.
    pub at_once: u32,
    /// For whom it is: tenants share fairly.
    pub tenant: SmolStr,
    /// What its handler gets.
    pub payload: Vec<u8>,
    /// Higher ones come first, within a tenant.
    pub priority: u8,
    /// Not before this moment; 0 for at once.
    pub due: u64,
    /// It is given up if it has not ended by then.
    pub deadline: Option<u64>,
    /// How many milliseconds one run may take.
    pub time_limit: Option<u64>,
    /// How it is tried again.
    pub retry: Retry,
    /// When it may move while it runs.
    pub moves: Moves,
    /// Jobs of its slot that have to be done first.
    pub after: BTreeSet<JobId>,
    /// What it must not be beside.
    pub unique: Option<Unique>,
    /// The batch that it belongs to.
    pub batch: Option<Batch>,
    /// Which other limits count it.
    pub metered: Metered,
}

impl Default for Spec {
    fn default() -> Self {
        Self {
            kind: Kind::default(),
            work: Work::Task,
            key: None,
            at_once: 1,
            tenant: SmolStr::default(),
            payload: Vec::new(),
            priority: 0,
            due: 0,
            deadline: None,
            time_limit: None,
            retry: Retry::default(),
            moves: Moves::default(),
            after: BTreeSet::new(),
            unique: None,
            batch: None,
            metered: Metered::default(),
        }
    }
}

impl Spec {
    /// Whether it waits for the end of a batch.
    #[must_use]
    pub const fn ends_batch(&self) -> bool {
        matches!(self.batch, Some(Batch::End(..)))
    }

    /// The job as it is kept: a key has one resident, and no task has the name of one.
    #[must_use]
    pub fn named(mut self) -> Self {
        match (self.work, &self.key, &mut self.unique) {
            (Work::Resident, Some(key), unique) => {
                *unique = Some(Unique { name: resident(key), hold: While::Open, taken: Taken::Refuse });
            }
            (_, _, Some(unique)) => unique.name = format!("task/{}", unique.name),
            _ => {}
        }
        self
    }
}

/// The unique name of the resident of a key.
#[must_use]
pub fn resident(key: &str) -> String {
    format!("resident/{key}")
}
