//! The answer to "why does this wait?", for tasks, keys, events and groups.

/// A moment in milliseconds since 1970, as maps have it. It is not imported from there, because maps depend on streams.
type Deadline = std::num::NonZeroU64;

/// The cause of a task's or an event's wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum WaitCause {
    /// It does not wait: it has ended, or there is nothing to do.
    Nothing,
    /// A handler is working on it.
    Running,
    /// Its delay has not ended.
    Delay,
    /// It has failed, and the pause before its retry has not ended.
    Backoff,
    /// Its retries are used up: it is parked or dead.
    GivenUp,
    /// A task that it follows has not ended.
    Predecessor,
    /// An earlier task or event of its key has not ended.
    Key,
    /// Its pool, kind, tenant, key or group is paused.
    Paused,
    /// As many run as a limit allows.
    RunningLimit,
    /// A rate limit allows no start now.
    RateLimit,
    /// No living worker or consumer can take it.
    NoWorker,
    /// The worker or consumer that has it is silent, and the others have not taken over yet.
    WorkerLost,
    /// It waits for its turn: the workers or consumers are busy.
    Busy,
    /// Its handler has left it open, and no program has completed it.
    Completion,
    /// Its handler sleeps.
    Sleep,
    /// Its handler waits for a signal.
    Signal,
    /// Its handler waits for a child task.
    Child,
    /// Its handler hangs, or the handlers that fill its workers or its limit do: they are silent for far longer than others take.
    Hung,
    /// The event loop of its worker or consumer is blocked.
    WorkerStuck,
    /// Its workflow has left the path that earlier runs have recorded.
    Diverged,
    /// A budget that its kind spends is used up.
    Budget,
    /// A handler has put its kind or its tenant on hold for a time.
    Hold,
}

impl WaitCause {
    /// Its name, the same in every language.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Nothing => "nothing",
            Self::Running => "running",
            Self::Delay => "delay",
            Self::Backoff => "backoff",
            Self::GivenUp => "given_up",
            Self::Predecessor => "predecessor",
            Self::Key => "key",
            Self::Paused => "paused",
            Self::RunningLimit => "running_limit",
            Self::RateLimit => "rate_limit",
            Self::NoWorker => "no_worker",
            Self::WorkerLost => "worker_lost",
            Self::Busy => "busy",
            Self::Completion => "completion",
            Self::Sleep => "sleep",
            Self::Signal => "signal",
            Self::Child => "child",
            Self::Hung => "hung",
            Self::WorkerStuck => "worker_stuck",
            Self::Diverged => "diverged",
            Self::Budget => "budget",
            Self::Hold => "hold",
        }
    }
}

/// Why a task or an event waits, and what would end the wait.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Why {
    /// The cause.
    pub cause: WaitCause,
    /// The cause as a sentence, with its names and numbers.
    pub reason: String,
    /// What would end the wait; empty if there is nothing to do.
    pub remedy: String,
    /// What it waits for: the id of a task, an event or a worker, the name of a checkpoint, or a limit such as "kind:send", "tenant:acme", "budget:gpt" or "pool".
    pub subject: Option<String>,
    /// How many are ahead of it, or how many the limit counts now.
    pub count: Option<usize>,
    /// How many the limit allows, or how many the workers can run at once.
    pub limit: Option<usize>,
    /// When the cause ends by itself.
    pub until: Option<Deadline>,
}

impl Why {
    /// An answer without numbers.
    #[doc(hidden)]
    #[must_use]
    pub fn new(cause: WaitCause, reason: impl Into<String>, remedy: impl Into<String>) -> Self {
        let (reason, remedy) = (reason.into(), remedy.into());
        Self { cause, reason, remedy, subject: None, count: None, limit: None, until: None }
    }

    /// Adds its subject.
    #[doc(hidden)]
    #[must_use]
    pub fn about(self, subject: String) -> Self {
        Self { subject: Some(subject), ..self }
    }

    /// Adds its count and its limit.
    #[doc(hidden)]
    #[must_use]
    pub fn counting(self, count: Option<usize>, limit: Option<usize>) -> Self {
        Self { count, limit, ..self }
    }

    /// Adds its end.
    #[doc(hidden)]
    #[must_use]
    pub fn ending(self, until: Option<Deadline>) -> Self {
        Self { until, ..self }
    }
}

/// A length of time in milliseconds, rounded as people say it.
#[must_use]
pub fn rounded(ms: u64) -> String {
    match ms / 1_000 {
        0 => format!("{ms} ms"),
        seconds @ ..120 => format!("{seconds} s"),
        seconds @ ..7_200 => format!("{} min", seconds / 60),
        seconds @ ..172_800 => format!("{} h", seconds / 3_600),
        seconds => format!("{} days", seconds / 86_400),
    }
}
