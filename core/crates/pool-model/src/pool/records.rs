//! The records that the machine reads and writes. [`keys`](super::keys) says where each is.

use bytes::Bytes;
pub use ponos_model::handler::suspect::SUSPECTS;
use ponos_model::handler::suspect::Suspicion;
use smol_str::SmolStr;

use super::activity::Activity;
use super::constants::MAX_TIMER_DELAY_MS;
use super::wire::{Wire, codes, structs};
use super::{SlotId, TaskId, WorkerId};

/// The state of a task. The code is also the first letter of its entry in the index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[repr(u8)]
pub enum State {
    /// Not stored yet.
    #[default]
    New = b'n',
    /// It waits for its predecessors.
    Blocked = b'b',
    /// It waits for its time: it is new, or its handler has postponed it.
    Delayed = b'd',
    /// It was started before, and waits for its time.
    Retrying = b'y',
    /// Its handler is suspended until a signal, a child or a time. It needs format 4.
    Waiting = b'w',
    /// It waits for earlier tasks of its key.
    InLine = b'l',
    /// It waits for the limit of its key.
    Held = b'k',
    /// It is in a ready queue.
    Ready = b'r',
    /// A worker has claimed it.
    Running = b'u',
    /// Its handler has left it open, for another program to complete.
    Open = b'a',
    /// Its retries are used up, and it keeps its key.
    Parked = b'p',
    /// It has succeeded.
    Done = b'o',
    /// It was cancelled.
    Cancelled = b'c',
    /// It is a dead letter.
    Dead = b'x',
}

codes!(State {
    Ready,
    Running,
    Done,
    Blocked,
    Delayed,
    Retrying,
    Waiting,
    InLine,
    Held,
    Open,
    Parked,
    Cancelled,
    Dead
});

impl Header {
    /// Whether the next worker that syncs takes over the timers.
    #[must_use]
    pub const fn needs_timekeeper(&self, now: u64) -> bool {
        self.timekeeper == 0 || self.due + MAX_TIMER_DELAY_MS <= now
    }
}

impl State {
    /// Whether it is a terminal state. Only a dead letter can leave one, when it is resumed.
    #[must_use]
    pub const fn has_ended(self) -> bool {
        matches!(self, Self::Done | Self::Cancelled | Self::Dead)
    }

    /// Whether limits count the task as running.
    #[must_use]
    pub const fn runs(self) -> bool {
        matches!(self, Self::Running | Self::Open)
    }

    /// Whether limits count the task as waiting. They do not count one that is suspended.
    #[must_use]
    pub const fn waits(self) -> bool {
        !self.has_ended() && !self.runs() && !matches!(self, Self::New | Self::Waiting)
    }

    /// Whether the task is ready again at the time in [`Head::at`].
    #[must_use]
    pub const fn is_timed(self) -> bool {
        matches!(self, Self::Delayed | Self::Retrying | Self::Waiting)
    }
}

/// Why a task is dead, parked or cancelled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Cause {
    /// Its handler has failed, or a user has cancelled it.
    #[default]
    Failed,
    /// Too many workers died while they ran it.
    Crashed,
    /// Its deadline has passed.
    Expired,
    /// A task that it waited for was cancelled, or dropped as a dead letter.
    Predecessor,
}

codes!(Cause { Failed, Crashed, Expired, Predecessor });

/// Where a task runs, and in which order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Routing {
    /// It has no key: on any worker.
    #[default]
    Shared,
    /// In the order of its key, on any worker.
    Ordered,
    /// In the order of its key, on the key's worker.
    Keyed,
    /// A resident, on the key's worker.
    Resident,
}

codes!(Routing { Shared, Ordered, Keyed, Resident });

/// How long a task has its unique name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Hold {
    /// It has none.
    #[default]
    None,
    /// Until it starts.
    Start,
    /// Until it has ended.
    End,
    /// For a time.
    Time,
}

codes!(Hold { None, Start, End, Time });

/// What a task has to do with a batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum InBatch {
    /// Nothing.
    #[default]
    No,
    /// It follows one, and also starts if tasks of that have failed.
    Last,
    /// It is one of its tasks.
    Member,
}

codes!(InBatch { No, Last, Member });

/// Which limit of its key counts a task. Only tasks that are added under such a limit pay for that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum KeyLimit {
    /// None.
    #[default]
    None,
    /// The one that all tenants share.
    Shared,
    /// That of its tenant. It needs format 4.
    OfTenant,
}

codes!(KeyLimit { None, Shared, OfTenant });

/// Follows the encoded spec of a task whose caller has chosen its id. No spec ends with this byte.
pub const OWN_ID: u8 = 0xff;

/// It is between a unique name and the kind that the name is bound to.
pub const KIND_SEPARATOR: char = '\0';

impl Spec {
    /// Makes its unique name one of its kind alone, and orders the tasks of that name unless they have a key. That is for a name
    /// whose tasks replace each other: no other kind gets the payload, and the last payload runs last.
    pub fn bind_name_to_kind(&mut self) {
        self.unique = smol_str::format_smolstr!("{}{KIND_SEPARATOR}{}", self.unique, self.kind);
        if self.routing == Routing::Shared {
            self.routing = Routing::Ordered;
            self.key = self.unique.clone();
            self.at_once = 1;
        }
    }

    /// Its unique name as it was given, if that is [bound to its kind](Self::bind_name_to_kind).
    #[must_use]
    pub fn bound_name(&self) -> Option<&str> {
        self.unique.strip_suffix(&*self.kind)?.strip_suffix(KIND_SEPARATOR)
    }

    /// The unique name that its caller has given.
    #[must_use]
    pub fn given_unique_name(&self) -> Option<&str> {
        (self.hold != Hold::None).then(|| self.bound_name().unwrap_or(&self.unique))
    }

    /// The key that its caller has given.
    #[must_use]
    pub fn given_key(&self) -> Option<&str> {
        let name = self.key.strip_suffix(&*self.kind).and_then(|key| key.strip_suffix(KIND_SEPARATOR));
        let is_implied = self.hold != Hold::None && name.is_some();
        (self.routing != Routing::Shared && !is_implied).then_some(&self.key)
    }

    /// Whether it follows a batch.
    #[must_use]
    pub fn ends_batch(&self) -> bool {
        self.batch == InBatch::Last
    }
}

structs! {
    /// The state of the whole pool. Every step reads it first.
    pub struct Header {
        /// The number of the stored format.
        pub format: u8,
        /// Whether tasks of format 2 are still being imported.
        pub migrating: bool,
        /// Whether some tasks have ids of format 2.
        pub has_aliases: bool,
        /// The last stamp: a time in microseconds that only rises. Stamps order tasks, and are their fences.
        pub stamp: u64,
        /// No timer is due before this.
        pub due: u64,
        /// Rises when a worker joins, drains or leaves.
        pub members: u64,
        /// The value of `members` for which the routes were made.
        pub routed: u64,
        /// The stamp at which a worker was last woken.
        pub woken: u64,
        /// How many tasks are done or cancelled.
        pub done: u64,
        /// How many dead letters there are.
        pub dead: u64,
        /// The worker that runs timers on time. The others only step in when it is late.
        pub timekeeper: WorkerId,
        /// How many passes over the keyed ready queues are left, after the routes have changed.
        pub passes: u8,
        /// Where the current pass goes on.
        pub cursor: Bytes,
    }

    /// More state of the whole pool. It is apart from the header, of which release 0.2.0 keeps only its own fields.
    pub struct Extension {
        /// About when release 0.2.0 last wrote to the pool; 0 if it never has.
        pub old_write: u64,
        /// The stamp at which the classes were merged; 0 while they are not.
        pub epoch: u64,
        /// The number of the last merged class.
        pub merged: u32,
    }

    /// The state of a merged class.
    pub struct Merged {
        /// How many workers claim from it.
        pub workers: u32,
        /// Whether it has the fronts of all queues that it covers.
        pub is_filled: bool,
        /// Otherwise where in the ready queues the filling goes on.
        pub cursor: Bytes,
    }

    /// The merged classes of a worker.
    pub struct Seat {
        /// The number of that of its own queue prefix.
        pub own: u32,
        /// The number of that of its profile.
        pub shared: u32,
        /// Its [profile](Member::profile).
        pub profile: u64,
        /// Whether both are filled.
        pub is_filled: bool,
    }

    /// The versions of a kind that a merged class covers.
    pub struct Share {
        /// The number of the class.
        pub number: u32,
        /// The lowest version.
        pub lowest: u32,
        /// The highest version.
        pub highest: u32,
    }

    /// How many tasks of a kind and tenant are kept, and for how long.
    pub struct Keep {
        /// How many.
        pub count: u64,
        /// How long.
        pub age: u64,
    }

    /// What is kept of the tasks of a kind.
    pub struct Retention {
        /// Of those that are done or cancelled.
        pub done: Keep,
        /// Of dead letters.
        pub dead: Keep,
        /// For how long no count deletes a task with an own id.
        pub ids: u64,
        /// While the pool has more tasks than this that are done or cancelled, each further one replaces an older one of its own
        /// kind and tenant, if that is older than `ids`.
        pub ceiling: u64,
    }

    /// How far the tasks in a final state were checked when they reached an age.
    pub struct AgeCursor {
        /// The state.
        pub state: State,
        /// The age.
        pub age: u64,
        /// The tasks before this entry are kept for longer.
        pub from: Bytes,
    }

    /// What all programs that open a pool must agree on.
    pub struct Settings {
        /// The number of slots.
        pub slots: SlotId,
        /// The length of a lease.
        pub lease: u64,
        /// The name of the codec.
        pub codec: SmolStr,
    }

    /// The part of a task that never changes, and that the machine needs. Many tasks have the same one.
    pub struct Spec {
        /// Its kind.
        pub kind: SmolStr,
        /// The version of its payload.
        pub version: u32,
        /// Its tenant.
        pub tenant: SmolStr,
        /// Its priority.
        pub priority: u8,
        /// How many workers may die while they run it.
        pub crashes: u32,
        /// Whether it is parked when it is given up.
        pub parks: bool,
        /// What it has to do with a batch.
        pub batch: InBatch,
        /// Where it runs.
        pub routing: Routing,
        /// Its key, unless its routing is shared.
        pub key: SmolStr,
        /// The slot of its key.
        pub slot: SlotId,
        /// How many tasks of its key may run at once.
        pub at_once: u32,
        /// How long it has its unique name.
        pub hold: Hold,
        /// Its unique name.
        pub unique: SmolStr,
        /// For a task of format 2: the id that this format would have given it.
        pub alias: TaskId,
    }

    /// The part of a task that changes. Its payload and its result are in another record.
    pub struct Head {
        /// Its state.
        pub state: State,
        /// By state: when it is due, its rank in a queue, when it started, or the stamp of its end.
        pub at: u64,
        /// The stamp at which it was added.
        pub order: u64,
        /// Since when it could start, but for its key, the limits and the workers.
        pub since: u64,
        /// The fence of its last claim.
        pub fence: u64,
        /// The worker that runs it, that has done it, or in whose queue it waits.
        pub worker: WorkerId,
        /// When it expires; 0 for never.
        pub deadline: u64,
        /// The size of its body.
        pub size: u32,
        /// How often it was started.
        pub starts: u32,
        /// How often it has failed.
        pub failures: u32,
        /// How many workers died while they ran it.
        pub crashes: u32,
        /// How many predecessors have not ended.
        pub pending: u32,
        /// How many tasks of its batch have failed.
        pub failed: u32,
        /// Why it has ended.
        pub cause: Cause,
        /// Whether it was cancelled while it ran.
        pub cancelled: bool,
        /// Whether it has one of the places of its key.
        pub holds_key: bool,
        /// Whether it has parts, such as an error or messages.
        pub has_parts: bool,
        /// Whether tasks may wait for it.
        pub has_followers: bool,
        /// Whether its result is deleted once its followers have it.
        pub discards: bool,
        /// Which limit of its key counts it.
        pub key_limit: KeyLimit,
        /// Whether the limit of the pool counts it: it was added under that limit.
        pub counts_for_pool: bool,
        /// The group of workers that runs it.
        pub group: SmolStr,
        /// Its encoded [`Spec`].
        pub spec: Bytes,
    }

    /// What is counted for a tenant, a kind, a key or the pool.
    pub struct Account {
        /// How many tasks wait.
        pub waiting: u64,
        /// How many run.
        pub running: u64,
        /// When the next start would be due if starts came evenly, in microseconds.
        pub next: u64,
    }

    /// A limit in the form that the machine checks. [`NEVER`](super::NEVER) is no limit.
    pub struct Bounds {
        /// How many tasks may run.
        pub running: u64,
        /// How many may wait.
        pub waiting: u64,
        /// The time between two starts in microseconds; 0 without a rate.
        pub interval: u64,
        /// How much earlier a start may come.
        pub tolerance: u64,
        /// How many tasks a tenant starts in each turn.
        pub share: u32,
        /// Whether nothing may start.
        pub paused: bool,
    }

    /// A ready queue: the tasks of one tenant in one class. It exists while it has tasks.
    pub struct Queue {
        /// How many tasks it has.
        pub size: u64,
        /// Its place among the queues of its class: the stamp at which it went to the back.
        pub turn: u64,
        /// How many tasks it has started in this turn.
        pub used: u32,
        /// Whether it waits for the limit of its tenant.
        pub held: bool,
    }

    /// The line of a key. It exists while a task holds the key.
    pub struct Line {
        /// How many tasks hold the key.
        pub holders: u32,
        /// The rank of the task that got it last.
        pub rank: u64,
        /// That task. With several places it may have ended.
        pub last: Option<TaskId>,
    }

    /// Who has a unique name.
    pub struct Holder {
        /// Until when the name is taken, whatever becomes of the task; or 0.
        pub until: u64,
        /// The task.
        pub id: TaskId,
    }

    /// The versions of a kind that a worker runs.
    pub struct Served {
        /// The kind.
        pub kind: SmolStr,
        /// The lowest version.
        pub lowest: u32,
        /// The highest version.
        pub highest: u32,
    }

    /// What a worker says of itself when it joins.
    pub struct Member {
        /// Its group.
        pub group: SmolStr,
        /// Its share of the keys.
        pub weight: u32,
        /// What it has handlers for.
        pub kinds: Vec<Served>,
        /// Where it runs.
        pub process: Option<Process>,
        /// What it wants kept of its kinds. Release 0.2.0 does not say.
        pub retention: Option<Retention>,
        /// Its last report. Release 0.2.0 does not report.
        pub activity: Option<Activity>,
    }

    /// What operators see of a worker. The machine does not read it.
    pub struct Process {
        /// The name of its machine or pod.
        pub host: SmolStr,
        /// The id of its process.
        pub pid: u32,
        /// Its release of Ponos.
        pub version: SmolStr,
        /// How many tasks it runs at once.
        pub concurrency: u32,
        /// When it joined.
        pub started: u64,
    }

    /// The part of a worker that changes.
    pub struct Session {
        /// The number of its last [`Sync`](super::command::Sync).
        pub number: u64,
        /// Whether it takes nothing new.
        pub draining: bool,
        /// Its capacity for suspects: see [`Task::suspicion`].
        pub suspects: u8,
        /// Its group.
        pub group: SmolStr,
        /// Its entry among the idle workers; empty if it is full, or was woken.
        pub idle: Bytes,
    }

    /// The messages of a resident. Each is a part of the task, under its number.
    pub struct Inbox {
        /// The number of the first message that is not processed.
        pub first: u64,
        /// The number that the next message gets.
        pub next: u64,
        /// The size of those that wait.
        pub bytes: u64,
        /// How many turns were accepted.
        pub turns: u64,
        /// Whether the resident ends after these messages.
        pub stopping: bool,
        /// Whether its worker has a signal that it has not followed yet.
        pub signalled: bool,
    }

    /// A schedule. Only clients read its plan, timing and template: see [`schedule`](super::produce::schedule).
    pub struct Schedule {
        /// The version of the program that has declared it.
        pub version: u32,
        /// Changes with each tick and each change.
        pub revision: u64,
        /// Its next tick.
        pub due: u64,
        /// When a worker is next asked to tick it.
        pub timer: u64,
        /// How many ticks added no task.
        pub missed: u64,
        /// Its last task; empty if there is none.
        pub last: TaskId,
        /// What the next tick is computed from.
        pub plan: Bytes,
        /// Its rule and zone. A declaration with the same ones keeps the plan.
        pub timing: Bytes,
        /// The task that each tick adds.
        pub template: Bytes,
        /// Is there while an operator has paused it. A declaration does not change this.
        pub paused: Option<bool>,
    }
}

impl Member {
    /// A number that is the same for workers that can run the same tasks.
    #[must_use]
    pub fn profile(&self) -> u64 {
        ponos_model::hash::stable(&(self.group.clone(), self.kinds.clone()).encode()) % super::NEVER
    }

    /// Whether it is in a task's group, and has a handler for its kind and version.
    #[must_use]
    pub fn serves(&self, Task { head, spec, .. }: &Task) -> bool {
        self.runs(&head.group, &spec.kind, spec.version)
    }

    /// Whether it is in this group, and has a handler for this kind and version.
    #[must_use]
    pub fn runs(&self, group: &str, kind: &str, version: u32) -> bool {
        let serves = |each: &Served| each.kind == kind && (each.lowest..=each.highest).contains(&version);
        self.group == group && self.kinds.iter().any(serves)
    }
}

/// A task with its decoded spec.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Task {
    /// Its id.
    pub id: TaskId,
    /// The part that changes.
    pub head: Head,
    /// The part that does not.
    pub spec: Spec,
}

impl Task {
    /// Decodes a stored head.
    #[must_use]
    pub fn decode(id: TaskId, head: Bytes) -> Option<Self> {
        let head = Head::decode(head)?;
        Some(Self { id, spec: Spec::decode(head.spec.clone())?, head })
    }

    /// Whether its caller has chosen its id.
    #[must_use]
    pub fn has_own_id(&self) -> bool {
        self.head.spec.last() == Some(&OWN_ID)
    }

    /// Of a task of a batch with an own id: the eight bytes in front of [`OWN_ID`], which stand for the size and the kinds of the batch.
    #[must_use]
    pub fn batch_fingerprint(&self) -> Option<&[u8; 8]> {
        self.head.spec.strip_suffix(&[OWN_ID]).filter(|_| self.spec.batch != InBatch::No)?.last_chunk()
    }

    /// Whether it is a resident.
    #[must_use]
    pub fn is_resident(&self) -> bool {
        self.spec.routing == Routing::Resident
    }

    /// Whether it waits, and no handler has seen it.
    #[must_use]
    pub const fn is_fresh(&self) -> bool {
        self.head.starts == 0 && self.head.state.waits()
    }

    /// Whether its state keeps its unique name taken. A name that is held for a time does not depend on that.
    #[must_use]
    pub const fn holds_name(&self) -> bool {
        match self.spec.hold {
            Hold::Start => self.is_fresh(),
            Hold::End => !self.head.state.has_ended(),
            Hold::None | Hold::Time => false,
        }
    }

    /// Whether it waits for a time after a run: that has failed, or its handler has postponed it.
    #[must_use]
    pub const fn is_between_runs(&self) -> bool {
        matches!((self.head.state, self.head.starts), (State::Retrying, _) | (State::Delayed, 1..))
    }

    /// For how long it has been due without a start; nothing if it is not due.
    #[must_use]
    pub const fn waited(&self, now: u64) -> Option<u64> {
        match self.head.state {
            State::Ready | State::InLine | State::Held => Some(now.saturating_sub(self.head.since)),
            state if state.is_timed() => now.checked_sub(self.head.at),
            _ => None,
        }
    }

    /// Moves the time that it waits for to its deadline, if that comes first. Only a worker lets a task expire, so it then waits for one.
    #[must_use]
    pub fn due_by_deadline(mut self) -> Self {
        if self.head.state.is_timed() && self.head.deadline > 0 {
            self.head.at = self.head.at.min(self.head.deadline);
        }
        self
    }

    /// How it is kept apart from others after crashes. A resident never ends, so it cannot take turns with them.
    #[must_use]
    pub fn suspicion(&self) -> Suspicion {
        let spare =
            if self.is_resident() { u32::MAX } else { self.spec.crashes.saturating_sub(self.head.crashes) };
        Suspicion::after(self.head.crashes, spare)
    }
}
