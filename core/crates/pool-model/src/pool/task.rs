//! A task as clients see it: its id, its options, and what becomes of it after a failure.

use std::collections::BTreeMap;

use bytes::Bytes;
use smol_str::{SmolStr, format_smolstr};

use super::checkpoint::{Restart, Seen};
use super::command::{Add, Claim, End, Ending, OnTaken};
use super::pack::{Pack, fields, pack, sparse, unpack, variants};
use super::records::{Hold, Spec, Task};
use super::retry::Retry;
use super::wire::{Wire, structs};
use super::{NEVER, TaskId};

/// The group of workers that serves tenants that nobody has assigned.
pub const DEFAULT_GROUP: &str = "default";

/// The end of the id of a batch's last task. Its other tasks have their positions there.
pub const LAST_OF_BATCH: &str = "then";

/// How many bytes of an error are kept. An error can quote a whole payload.
const ERROR_TEXT: usize = 16 << 10;

/// The id of a tenant's task with this name: `t.name`, or `t:tenant.name`. Ids of format 2 have a number before the dot.
#[must_use]
pub fn id(tenant: &str, name: &str) -> TaskId {
    match tenant {
        "" => ["t.", name].into_iter().collect(),
        _ => format_smolstr!("t:{}.{name}", tenant.replace('%', "%25").replace('.', "%2E")),
    }
}

/// The tenant and the name in an [`id`].
#[must_use]
pub fn split_id(id: &str) -> (String, &str) {
    let (prefix, name) = id.split_once('.').unwrap_or_default();
    let tenant = prefix.strip_prefix("t:").unwrap_or_default();
    (tenant.replace("%2E", ".").replace("%25", "%"), name)
}

/// Whether a text has the form of an id.
#[must_use]
pub fn is_id(text: &str) -> bool {
    const LONGEST: usize = 1_000;
    let is_prefix = |prefix: &str| prefix == "t" || prefix.starts_with("t:") || prefix.parse::<u32>().is_ok();
    text.len() <= LONGEST && text.split_once('.').is_some_and(|(prefix, _)| is_prefix(prefix))
}

/// What the id of a [`shadow`] begins with.
pub(super) const SHADOW_MARK: char = '~';

/// The id of the shadow of a run. A shadow is a hidden task that stands for a handler which has not returned although its run is
/// over. Limits and its key count it.
#[must_use]
pub fn shadow(fence: u64) -> TaskId {
    format_smolstr!("{SHADOW_MARK}{fence}")
}

/// Whether this is the id of a shadow.
#[must_use]
pub fn is_shadow(id: &str) -> bool {
    id.starts_with(SHADOW_MARK)
}

/// What a worker is signalled when a checkpoint of its task has an outcome. The id alone says that the task is cancelled.
#[must_use]
pub fn updates_of(id: &str) -> TaskId {
    format_smolstr!("{UPDATES}{id}")
}

/// What [`updates_of`] begins with.
pub const UPDATES: char = '+';

/// When a running resident may move to the worker that has its key now. A running task never moves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum Moves {
    /// At once: its handler is told to finish.
    #[default]
    Always,
    /// Between two of its turns.
    Idle,
    /// Never: not before it has ended.
    Never,
}

impl Moves {
    /// Whether the resident stays where it is; `at_work` says whether its handler is busy just now.
    #[must_use]
    pub const fn pins(self, at_work: bool) -> bool {
        match self {
            Self::Always => false,
            Self::Idle => at_work,
            Self::Never => true,
        }
    }
}

/// For how long a task keeps others of its unique name away.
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

/// What happens to a task whose unique name is taken.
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

/// A name that one task of a tenant has at a time.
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

variants!(Moves { 0 => Always, 1 => Idle, 2 => Never });
variants!(While { 0 => Queued, 1 => Open, 2 => Time(time) });
fields!(Unique { name, hold, taken });

impl Pack for Taken {
    fn pack(&self, out: &mut Vec<u8>) {
        match self {
            Self::Refuse => out.push(0),
            Self::Replace => out.push(1),
            Self::Debounce { delay, longest } => {
                out.push(2);
                (*delay, *longest).pack(out);
            }
        }
    }

    fn unpack(from: &mut &[u8]) -> Option<Self> {
        match u8::unpack(from)? {
            0 => Some(Self::Refuse),
            1 => Some(Self::Replace),
            2 => <(u64, u64)>::unpack(from).map(|(delay, longest)| Self::Debounce { delay, longest }),
            _ => None,
        }
    }
}

/// The options that a worker applies to a task. Those that a task leaves out come from the defaults of its kind.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Options {
    /// How often it is retried.
    pub retries: Option<u32>,
    /// The first and the longest pause before a retry.
    pub backoff: Option<(u64, u64)>,
    /// How long one run may take.
    pub time_limit: Option<u64>,
    /// Its headers.
    pub headers: BTreeMap<String, Vec<u8>>,
    /// Whether its result is kept.
    pub keep_result: Option<bool>,
    /// When it moves, if it is a resident.
    pub moves: Moves,
    /// Its predecessors.
    pub after: Vec<TaskId>,
    /// How many tasks the batch has that it follows.
    pub batch: u32,
}

sparse!(Options { retries, backoff, time_limit, headers, keep_result, moves, after, batch });

impl Options {
    /// The body of a task: these options, and then its payload.
    #[must_use]
    pub fn body(&self, payload: &[u8]) -> Bytes {
        [&pack(&pack(self))[..], payload].concat().into()
    }

    /// The options and the payload in a body.
    #[must_use]
    pub fn of_body(body: &Bytes) -> Option<(Self, Bytes)> {
        let mut rest = &body[..];
        let options = unpack(&Vec::<u8>::unpack(&mut rest)?)?;
        Some((options, body.slice(body.len() - rest.len()..)))
    }

    /// Fills in the defaults of a kind.
    #[must_use]
    pub fn or(self, defaults: &Self) -> Self {
        Self {
            retries: self.retries.or(defaults.retries),
            backoff: self.backoff.or(defaults.backoff),
            time_limit: self.time_limit.or(defaults.time_limit),
            keep_result: self.keep_result.or(defaults.keep_result),
            ..self
        }
    }

    /// How often, and after which pauses, it is retried.
    #[must_use]
    pub fn retry(&self) -> Retry {
        let usual = Retry::default();
        let (first, longest) = self.backoff.unwrap_or((usual.first, usual.longest));
        Retry { limit: self.retries.unwrap_or(usual.limit), first, longest, ..usual }
    }
}

/// What a handler has reported.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It has succeeded, with this result.
    Done(Bytes),
    /// It has failed, and the task is retried if it has retries left.
    Failed(String),
    /// It has failed, and a retry makes no sense.
    GiveUp(String),
    /// The task runs again after this pause, without using a retry.
    Postponed(u64),
    /// Another program completes the task within this time.
    Open(u64),
    /// The task is suspended until updates, or until this time.
    Wait(u64, Seen),
    /// The task starts afresh.
    Again(Restart),
    /// It has dealt with a cancel or an expiry.
    Compensated,
    /// The handler was never called.
    Unstarted,
}

impl Task {
    /// Its current claim.
    #[must_use]
    pub fn claim(&self) -> Claim {
        Claim { id: self.id.clone(), fence: self.head.fence }
    }

    /// The end of its current run. `chance` spreads the pause before a retry.
    #[must_use]
    pub fn end(&self, options: &Options, outcome: Outcome, now: u64, chance: u64) -> End {
        let end = End { claim: self.claim(), failures: self.head.failures, ..End::default() };
        let (after, retry) = (|pause: u64| now.saturating_add(pause).min(NEVER), options.retry());
        let (mut error, is_final) = match outcome {
            Outcome::Done(value) => {
                let discards = options.keep_result == Some(false) && !value.is_empty();
                let ending = if discards { Ending::Discard } else { Ending::Done };
                return End { ending, value, ..end };
            }
            Outcome::Postponed(0) => return end,
            Outcome::Postponed(pause) => return End { at: after(pause), ..end },
            Outcome::Open(time) => return End { ending: Ending::Open, at: after(time), ..end },
            Outcome::Wait(at, seen) => return End { ending: Ending::Wait, at, value: seen.encode(), ..end },
            Outcome::Again(restart) => {
                return End { ending: Ending::Again, failures: 0, value: restart.encode(), ..end };
            }
            Outcome::Compensated => return End { ending: Ending::Compensated, ..end },
            Outcome::Unstarted => return End { ending: Ending::Unstarted, ..end },
            Outcome::Failed(error) => (error, false),
            Outcome::GiveUp(error) => (error, true),
        };
        shorten(&mut error);
        // A resident that has run well for a while has a new trouble, and its pauses begin again.
        let was_healthy = self.is_resident() && now.saturating_sub(self.head.at) > retry.longest;
        let failures = if was_healthy { 1 } else { end.failures.saturating_add(1) };
        let end = End { failures, value: error.into(), ..end };
        if is_final || (failures > retry.limit && !self.is_resident()) {
            return End { ending: Ending::GiveUp, ..end };
        }
        End { at: after(retry.pause(failures, chance)), ..end }
    }
}

/// Cuts an error to the length that is kept. An empty one gets a text, so that every failure has a reason.
pub fn shorten(error: &mut String) {
    if error.is_empty() {
        error.push_str("the handler gave no reason");
    } else if error.len() > ERROR_TEXT {
        error.replace_range(error.floor_char_boundary(ERROR_TEXT).., "…");
    }
}

structs! {
    /// What new tasks have in common, apart from the time at which they are added. A schedule stores one.
    pub struct Template {
        /// Their spec.
        pub spec: Spec,
        /// What happens if their unique name is taken.
        pub on_taken: OnTaken,
        /// How long they hold a name that is held for a time.
        pub hold: u64,
        /// The delay by debouncing.
        pub debounce: u64,
        /// The longest such delay.
        pub span: u64,
    }
}

impl Template {
    /// A template with a unique name, or without.
    #[must_use]
    pub fn new(spec: Spec, unique: Option<&Unique>) -> Self {
        let Some(unique) = unique else { return Self { spec, ..Self::default() } };
        let (hold, time) = match unique.hold {
            While::Queued => (Hold::Start, 0),
            While::Open => (Hold::End, 0),
            While::Time(time) => (Hold::Time, time),
        };
        let (on_taken, debounce, span) = match unique.taken {
            Taken::Refuse => (OnTaken::Refuse, 0, 0),
            Taken::Replace => (OnTaken::Replace, 0, 0),
            Taken::Debounce { delay, longest } => (OnTaken::Debounce, delay, longest),
        };
        let spec = Spec { hold, unique: SmolStr::new(&unique.name), ..spec };
        Self { spec, on_taken, hold: time.min(NEVER), debounce: debounce.min(NEVER), span: span.min(NEVER) }
    }

    /// The command that adds such tasks now, to start at `due` or later.
    #[must_use]
    pub fn add(&self, now: u64, due: u64, tasks: Vec<(TaskId, Bytes)>) -> Add {
        let mut spec = self.spec.clone();
        if self.on_taken != OnTaken::Refuse {
            spec.bind_name_to_kind();
        }
        Add {
            spec: spec.encode(),
            due: if self.debounce > 0 { due.max(now + self.debounce) } else { due }.min(NEVER),
            on_taken: self.on_taken,
            // A delay that the caller has asked for is no delay by debouncing.
            span: self.span.max(due.saturating_sub(now)).min(NEVER),
            until: if self.spec.hold == Hold::Time { (now + self.hold).min(NEVER) } else { 0 },
            tasks,
            ..Add::default()
        }
    }
}

structs! {
    /// What the idempotency keys of a task follow from, in place of its id and the time at which it was added. A repeat of the call that
    /// has added the task, or has let it begin again, gives the same seed.
    #[derive(Copy)]
    pub struct TokenSeed {
        /// A hash of the caller's token.
        pub hash: u64,
        /// When the caller has made it; 0 for no seed.
        pub issued_at: u64,
        /// Always 0. A seed is at the end of a spec, whose last byte says whether its task has an own id.
        pub end: u8,
    }
}

impl TokenSeed {
    /// The longest time between making a seed and storing its task.
    const MAX_AGE_MS: u64 = 30_000;

    /// Whether it was made for this round of the task. A worker of release 0.4.0 that lets a task begin again leaves the old seed.
    #[must_use]
    pub const fn is_for(&self, task: &Task) -> bool {
        self.issued_at > 0 && self.issued_at.abs_diff(task.head.order / 1_000) <= Self::MAX_AGE_MS
    }
}

structs! {
    /// A message to a resident.
    pub struct Message {
        /// Its id; of a request, the address of the answer. In a mailbox, any other message has its dedup id here.
        pub id: SmolStr,
        /// Whether it is a request.
        pub asks: bool,
        /// Its payload.
        pub payload: Bytes,
    }
}
