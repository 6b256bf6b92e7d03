//! The keys of records and the entries of the index.
//!
//! A key is a letter and fields. A number has eight bytes, and a name has its length in front unless it is last. So no name that
//! a user chooses can be taken for a part of another, and entries with one prefix sort by their first number.

pub(super) mod letter;

use bytes::{Buf, BufMut, Bytes};
use smol_str::SmolStr;

use super::checkpoint::CANCEL_SIGNAL;
use super::records::{KeyLimit, Routing, Spec, State, Task};
use super::wire::Wire;
use super::{TaskId, WorkerId};

/// A key of a table, or an entry of the index.
pub type Key = Vec<u8>;

/// Builds keys.
pub trait Fields: Sized {
    /// Appends a number.
    #[must_use]
    fn number(self, number: u64) -> Self;
    /// Appends a name with its length.
    #[must_use]
    fn name(self, name: impl AsRef<[u8]>) -> Self;
    /// Appends bytes.
    #[must_use]
    fn then(self, bytes: impl AsRef<[u8]>) -> Self;
}

impl Fields for Key {
    fn number(self, number: u64) -> Self {
        self.then(number.to_be_bytes())
    }

    fn name(mut self, name: impl AsRef<[u8]>) -> Self {
        self.put_u16(name.as_ref().len() as u16);
        self.then(name)
    }

    fn then(mut self, bytes: impl AsRef<[u8]>) -> Self {
        self.extend_from_slice(bytes.as_ref());
        self
    }
}

/// Begins a key.
#[must_use]
pub fn key(letter: u8) -> Key {
    let mut key = Key::with_capacity(64);
    key.push(letter);
    key
}

/// Splits what follows a prefix into its number and the rest.
#[must_use]
pub fn split<'a>(prefix: &[u8], entry: &'a [u8]) -> (u64, &'a [u8]) {
    let fields = entry.get(prefix.len()..).and_then(<[u8]>::split_first_chunk);
    fields.map_or((0, &[]), |(number, rest)| (u64::from_be_bytes(*number), rest))
}

/// A name from the end of a key.
#[must_use]
pub fn text(bytes: &[u8]) -> SmolStr {
    SmolStr::new(String::from_utf8_lossy(bytes))
}

/// The record of the [`Header`](super::records::Header).
pub const HEADER: &[u8] = b"H";
/// The record of the [`Settings`](super::records::Settings).
pub const SETTINGS: &[u8] = b"C";
/// The record of the [`Extension`](super::records::Extension).
pub const EXTENSION: &[u8] = b"X";
/// The record with the list of each [`AgeCursor`](super::records::AgeCursor).
pub const AGE_CURSORS: &[u8] = b"G";
/// The record with the retention of the kinds that have none of their own.
pub const OTHER_RETENTION: &[u8] = b"g";
/// The record of the [`Archive`](super::inspect::archive::Archive).
pub const ARCHIVE: &[u8] = b"I";
/// The record with the stamp up to which dead letters have got their tasks of `on_dead`. A pool without that option lacks it.
pub const DEAD_CURSOR: &[u8] = b"V";
/// The record of the [`Notes`](super::activity::Notes).
pub const NOTES: &[u8] = b"Y";
/// The prefix of the entries that say which [priorities](priority) the kinds have had.
pub const PRIORITIES: &[u8] = b"P";
/// The prefix of all workers in the index.
pub const MEMBERS: &[u8] = b"M";
/// The prefix of all residents in the index.
pub const RESIDENTS: &[u8] = b"R";
/// The prefix of all schedules in the index.
pub const SCHEDULES: &[u8] = b"S";
/// The prefix of all timers in the index.
pub const TIMERS: &[u8] = b"z";
/// The prefix of the ready queues of single workers: their queue prefixes have nine bytes.
pub const ROUTED: &[u8] = b"r\0\x09w";
/// The name of the limit of the whole pool.
pub const POOL: &[u8] = b"p";

/// Is behind every entry of a prefix: no entry has so many of these bytes in a row.
pub const LAST: &[u8] = &[u8::MAX; 9];
/// Behind an entry, it makes the first key that follows that entry.
pub const FIRST: &[u8] = &[0];
/// Behind the key of a shared result, it makes the key that counts its holders.
pub const HOLDERS_SUFFIX: &[u8] = &[0];

/// Defines keys that are a letter and a name.
macro_rules! named {
    ($($(#[$doc:meta])* $name:ident = $letter:expr;)*) => {
        $($(#[$doc])*
        #[must_use]
        pub fn $name(name: impl AsRef<[u8]>) -> Key {
            key($letter).then(name)
        })*
    };
}

named! {
    /// The record of a task's head.
    head = letter::HEAD;
    /// The record of a task's body, or of its result once it is done.
    body = letter::BODY;
    /// The record that leads from an id to the task of format 2 that has it.
    alias = letter::ALIAS;
    /// The record that leads from the own id of a call to the task into which it was merged.
    merged_id = letter::MERGED_ID;
    /// The record with the group of a tenant.
    assignment = letter::ASSIGNMENT;
    /// The record, and the entry, of a request that must not be applied twice. A token begins with the time of its expiry.
    token = letter::TOKEN;
    /// The name of a tenant's limit and account.
    tenant_limit = letter::TENANT_LIMIT;
    /// The name of a kind's limit and account.
    kind_limit = letter::KIND_LIMIT;
    /// The name of a key's limit and account.
    key_limit = letter::KEY_LIMIT;
    /// The row that says that an operator has paused the limit with this name. It is apart from the limit, which each deploy sets.
    pause = letter::PAUSE;
    /// The account, and the entry, with the [`Tally`](super::inspect::tally::Tally) of a kind.
    tally = letter::TALLY;
    /// The record that says up to which entry the tasks in a final state are on their [shelves](shelf).
    shelved = letter::SHELVED;
    /// The entry of a task that has the part [`STEP_FAILURE`](part::STEP_FAILURE).
    failing = letter::FAILING;
    /// The record with the [`OnDead`](super::produce::origin::OnDead) of a kind.
    on_dead = letter::ON_DEAD;
    /// The record with the [`Ledger`](super::parts::grant::Ledger) of the limit with this name.
    ledger = letter::LEDGER;
    /// The record with the [`Demand`](super::parts::grant::Demand) of the limit with this name.
    demand = letter::DEMAND;
    /// The record, and the entry, with the [`Rates`](super::metering::budget::Rates) of a budget.
    budget = letter::BUDGET;
    /// The row of the limits, and the entry, with each [`TimedHold`](super::metering::hold::TimedHold) of the limit with this name.
    timed_holds = letter::TIMED_HOLDS;
}

/// The record with the [`Window`](super::metering::budget::Window) of a budget: for one tenant, or for all.
#[must_use]
pub fn window(budget: &str, tenant: Option<&str>) -> Key {
    key(letter::WINDOW).name(budget).then([u8::from(tenant.is_some())]).then(tenant.unwrap_or_default())
}

/// The record of the [`Archived`](super::inspect::archive::Archived) task that has ended at this stamp.
#[must_use]
pub fn archived(stamp: u64) -> Key {
    key(letter::ARCHIVED).number(stamp)
}

/// The prefix of a shelf of the archive. An entry has a stamp and a size, and that of a workflow also its id.
#[must_use]
pub fn archive_shelf(is_workflow: bool) -> Key {
    key(letter::ARCHIVED).then([u8::from(is_workflow)])
}

/// The prefix of the accounts that count suspended tasks, and of their entries.
pub const SUSPENDED: &[u8] = b"v";

/// The account that counts the suspended tasks of a task's kind, group and version.
#[must_use]
pub fn suspended(Task { head, spec, .. }: &Task) -> Key {
    SUSPENDED.to_vec().name(&*spec.kind).name(&*head.group).then(spec.version.to_be_bytes())
}

/// The kind, the group and the version in such a key.
#[must_use]
pub fn split_suspended(key: &[u8]) -> Option<(SmolStr, (SmolStr, u32))> {
    Wire::decode(Bytes::copy_from_slice(key.strip_prefix(SUSPENDED)?))
}

/// Separates two names. No text has this byte.
pub const SEPARATOR: u8 = 0xff;

/// The name of the limit and account of one tenant's key.
#[must_use]
pub fn tenant_key_limit(tenant: &str, key: &str) -> Key {
    key_limit(key).then([SEPARATOR]).then(tenant)
}

/// Splits the name of a limit into that of all tenants, and the tenant if it is the limit of one tenant's key.
#[must_use]
pub fn split_tenant(name: &[u8]) -> (&[u8], Option<SmolStr>) {
    let mut parts = name.splitn(2, |byte| *byte == SEPARATOR);
    (parts.next().unwrap_or_default(), parts.next().map(text))
}

/// The name of the key's limit that counts a task, if there is one.
#[must_use]
pub fn key_limit_of(Task { head, spec, .. }: &Task) -> Option<Key> {
    match head.key_limit {
        KeyLimit::None => None,
        KeyLimit::Shared => Some(key_limit(&*spec.key)),
        KeyLimit::OfTenant => Some(tenant_key_limit(&spec.tenant, &spec.key)),
    }
}

/// The names of the limits that count a task.
#[must_use]
pub fn limits_of(task: &Task) -> Vec<Key> {
    let Task { head, spec, .. } = task;
    let mut names = vec![tenant_limit(&*spec.tenant), kind_limit(&*spec.kind)];
    names.extend(key_limit_of(task));
    names.extend(head.counts_for_pool.then(|| POOL.to_vec()));
    names
}

/// The entry that says that a task of this kind and priority has been ready. Priority 0 has none.
#[must_use]
pub fn priority(spec: &Spec) -> Key {
    PRIORITIES.to_vec().then([spec.priority]).then(&*spec.kind)
}

/// The record of a dead worker's [`Location`](super::activity::Location), until its claims have returned.
#[must_use]
pub fn location(worker: WorkerId) -> Key {
    key(letter::LOCATION).number(worker)
}

/// The record with the [`Retention`](super::retention::Retention) of a kind in a group.
#[must_use]
pub fn retention(group: &str, kind: &str) -> Key {
    OTHER_RETENTION.to_vec().name(group).then(kind)
}

/// A shelf: the prefix of the ended tasks that are counted together, and the record of their number. Tasks with an own id are
/// apart, because they may stay beyond the count.
#[must_use]
pub fn shelf(task: &Task) -> Key {
    let sort = [task.head.state == State::Dead, task.has_own_id()].map(u8::from);
    key(letter::SHELF).then(sort).name(&*task.head.group).name(&*task.spec.kind).name(&*task.spec.tenant)
}

/// The prefix of the tenants that have a task with this own id.
#[must_use]
pub fn own_id(name: &str) -> Key {
    key(letter::OWN_ID).name(name)
}

/// The entry by which a task is found without its tenant.
#[must_use]
pub fn own_id_entry(task: &Task) -> Option<Key> {
    let (_, name) = task.id.split_once('.').filter(|_| task.has_own_id() && !task.spec.tenant.is_empty())?;
    Some(own_id(name).then(&*task.spec.tenant))
}

/// The record of a result that followers share. With a zero byte behind it, the record of how many they are.
#[must_use]
pub fn shared_result(before: &Task) -> Key {
    key(letter::SHARED_RESULT).number(before.head.at).name(&*before.id)
}

/// The keys of merged classes. Each record is also an entry, so that it is deleted with its prefix.
pub mod merged {
    use super::{Fields, Key, key, letter};

    /// The number under which the next three records are.
    pub const DIRECTORY: u32 = 0;
    /// With a worker: its [`Seat`](crate::pool::records::Seat).
    pub const SEAT: u8 = b'w';
    /// With a profile: the number of its class.
    pub const PROFILE: u8 = b'p';
    /// With a group and a kind: a [`Share`](crate::pool::records::Share) for each class that covers it.
    pub const SHARES: u8 = b'k';
    /// The [`Merged`](crate::pool::records::Merged) of a class.
    pub const STATE: u8 = b'v';
    /// Its tenants, by turn.
    pub const TURNS: u8 = b't';
    /// With a tenant: its [`Queue`](crate::pool::records::Queue), of which only the turn is used.
    pub const QUEUE: u8 = b'q';
    /// With a tenant: the class and the id of the first task of each of its queues, by rank.
    pub const FRONTS: u8 = b'r';
    /// With a class: the tenants whose queues are suspended, by turn.
    pub const SUSPENDED: u8 = b's';
    /// The classes whose suspended queues are being resumed.
    pub const RESUMING: u8 = b'o';

    /// The prefix of all merged classes of an epoch.
    #[must_use]
    pub fn all(epoch: u64) -> Key {
        key(letter::MERGED).number(epoch)
    }

    /// The prefix of one of them.
    #[must_use]
    pub fn prefix(epoch: u64, number: u32) -> Key {
        all(epoch).then(number.to_be_bytes())
    }
}

/// The record of a worker's [`Member`](super::records::Member), and its entry.
#[must_use]
pub fn member(worker: WorkerId) -> Key {
    MEMBERS.to_vec().number(worker)
}

/// The record of a worker's [`Session`](super::records::Session).
#[must_use]
pub fn session(worker: WorkerId) -> Key {
    key(letter::SESSION).number(worker)
}

/// The record of the versions of a kind that a worker runs.
#[must_use]
pub fn served(worker: WorkerId, kind: &str) -> Key {
    key(letter::SERVED).number(worker).then(kind)
}

/// The record of a unique name.
#[must_use]
pub fn unique(spec: &Spec) -> Key {
    key(letter::UNIQUE).name(&*spec.tenant).then(&*spec.unique)
}

/// The record of a key's line, and the prefix of the tasks in it.
#[must_use]
pub fn line(spec: &Spec) -> Key {
    key(State::InLine as u8).name(&*spec.tenant).name(&*spec.key)
}

/// The record and the entry of a resident or a schedule. The name is first, so it is found also without its tenant.
#[must_use]
pub fn of_tenant(prefix: &[u8], name: &str, tenant: &str) -> Key {
    prefix.to_vec().name(name).then(tenant)
}

/// The name and the tenant in such a key.
#[must_use]
pub fn name_and_tenant(entry: &[u8]) -> Option<(SmolStr, SmolStr)> {
    let mut fields = Bytes::copy_from_slice(entry.get(1..)?);
    Some((SmolStr::read(&mut fields)?, text(&fields)))
}

/// The prefix of all parts of a task. A part is a record and an entry with the same key.
#[must_use]
pub fn parts(task: &Task) -> Key {
    parts_at(task.head.order, &task.id)
}

/// The same for the task with this order and id.
#[must_use]
pub fn parts_at(order: u64, id: &str) -> Key {
    key(letter::PARTS).number(order).name(id)
}

/// The part with the value of the signal that asks a task to compensate.
#[must_use]
pub fn cancel_signal(task: &Task) -> Key {
    parts(task).then(part::STEP).then(CANCEL_SIGNAL)
}

/// The names of parts. Those that begin with [`TRANSIENT`](part::TRANSIENT) are deleted when the task is done or cancelled.
pub mod part {
    /// The error of the last failure.
    pub const ERROR: &[u8] = b"e";
    /// The failed [attempts](crate::pool::inspect::attempts).
    pub const FAILURES: &[u8] = b"f";
    /// The last progress.
    pub const PROGRESS: &[u8] = b"g";
    /// With a [slot](crate::pool::inspect::attempts::location_part): the start at which a worker died, and its place.
    pub const LOCATION: &[u8] = b"h";
    /// The [log](crate::pool::inspect::log).
    pub const LOG: &[u8] = b"l";
    /// The [`DeadLetter`](crate::pool::produce::origin::DeadLetter) for which the task was added.
    pub const DEAD_LETTER: &[u8] = b"o";
    /// With a generation and a number: a [page](crate::pool::output::Page) of the output.
    pub const OUTPUT_PAGE: &[u8] = b"p";
    /// The generation of those pages. This part and the next sort behind the checkpoints, so a run finds them in the same listing.
    pub const OUTPUT_GENERATION: &[u8] = b"u";
    /// The [published values](crate::pool::output::Published).
    pub const PUBLISHED: &[u8] = b"v";
    /// What the following ones begin with.
    pub const TRANSIENT: &[u8] = b"t";
    /// With a name: the order and the id of the child that this checkpoint has added, until that ends.
    pub const CHILD: &[u8] = b"tp";
    /// The [`Summary`](crate::pool::checkpoint::Summary) of the checkpoints. It sorts in front of the next two.
    pub const SUMMARY: &[u8] = b"tq";
    /// With a name: a [`Checkpoint`](crate::pool::checkpoint::Checkpoint).
    pub const CHECKPOINT: &[u8] = b"tr";
    /// With a name: the value of a checkpoint.
    pub const STEP: &[u8] = b"ts";
    /// With the position of its first event, and a fence: a page of [events](crate::pool::durable::replay::events). It sorts behind the checkpoints.
    pub const EVENTS: &[u8] = b"tt";
    /// With a count of [updates](crate::pool::checkpoint::Summary::updates): the name of the checkpoint that has raised it to that.
    pub const UPDATES: &[u8] = b"tn";
    /// With a position: the result of a predecessor.
    pub const INPUT: &[u8] = b"ti";
    /// With a position: the key of the [shared result](super::shared_result) of a predecessor.
    pub const SHARED_INPUT: &[u8] = b"tj";
    /// The last [`StepFailure`](crate::pool::checkpoint::StepFailure).
    pub const STEP_FAILURE: &[u8] = b"te";
    /// There once a handler that compensates has started. A workflow has the value [`WORKFLOW`](crate::pool::checkpoint::WORKFLOW).
    pub const COMPENSATES: &[u8] = b"tc";
    /// With a name: the number of the last message in that mailbox.
    pub const MAILBOX: &[u8] = b"tb";
    /// The fence of a run that is about to end its task, and takes no more messages.
    pub const CLOSED: &[u8] = b"tf";
    /// The last [`BudgetWait`](crate::pool::inspect::why::BudgetWait).
    pub const BUDGET_WAIT: &[u8] = b"th";
    /// With a fence: the [receipts](crate::pool::metering::budget::Receipt) of steps that this run has left open.
    pub const RECEIPTS: &[u8] = b"tl";
    /// The workers that could not read the task.
    pub const DECLINED: &[u8] = b"td";
    /// There once the task has started a child with its own key. It then gives up that key while it waits.
    pub const SHARES_KEY: &[u8] = b"tg";
    /// There once a resident has reported that it is ready. Its value means nothing.
    pub const READY: &[u8] = b"ta";
    /// With a number: a message to a resident.
    pub const MESSAGE: &[u8] = b"tm";
    /// The state that a resident keeps.
    pub const KEPT: &[u8] = b"tk";
    /// The [`Inbox`](crate::pool::records::Inbox) of a resident.
    pub const INBOX: &[u8] = b"tx";
}

/// What a timer is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Timer {
    /// The ready tasks of a tenant follow it to its group.
    Regroup = b'A',
    /// A worker is asked to balance the grants of a limit.
    Balance = b'B',
    /// Dead letters get their tasks of `on_dead`.
    DeadLetters = b'D',
    /// The archive is trimmed.
    Archive = b'I',
    /// A task expires.
    Deadline = b'E',
    /// The followers of a task learn of its end.
    Followers = b'F',
    /// The parts with a prefix are deleted.
    Garbage = b'G',
    /// A limit may allow a start again.
    Limit = b'L',
    /// A unique name is free again, or the window of a budget is empty.
    Name = b'N',
    /// A child that its parent no longer waits for is cancelled.
    Orphan = b'O',
    /// Keyed tasks follow new routes.
    Reroute = b'R',
    /// A schedule ticks.
    Schedule = b'S',
    /// The claims of a worker that is gone return to their queues.
    Worker = b'W',
}

super::wire::codes!(Timer {
    Regroup,
    Balance,
    DeadLetters,
    Archive,
    Deadline,
    Followers,
    Garbage,
    Limit,
    Name,
    Orphan,
    Reroute,
    Schedule,
    Worker
});

/// The entry of a timer.
#[must_use]
pub fn timer(at: u64, timer: Timer, subject: impl AsRef<[u8]>) -> Key {
    TIMERS.to_vec().number(at).then([timer as u8]).then(subject)
}

/// The queue prefix of the tasks that any worker of a group may claim.
#[must_use]
pub fn group_queues(group: &str) -> Key {
    let length = group.len() as u16 + 1;
    Key::with_capacity(64).then(length.to_be_bytes()).then([letter::GROUP_QUEUES]).then(group)
}

/// The queue prefix of the tasks that only one worker may claim. Worker 0 has those whose kind no worker runs.
#[must_use]
pub fn worker_queues(worker: WorkerId) -> Key {
    Key::new().name(key(letter::WORKER_QUEUES).number(worker))
}

/// The mode of a class of residents. For tasks it is their [suspicion](Task::suspicion).
pub const RESIDENT: u8 = 200;

/// The mode of a merged class. It has no kind, and its number in the place of a version.
pub const MERGED: u8 = 255;
/// The mode of tasks that are neither suspects nor residents. Only their classes are merged.
pub const PLAIN: u8 = 0;

/// The tasks that are alike to a worker that claims: it can take all of them, or none.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Class {
    /// Its queue prefix, mode, kind and version, as a part of keys.
    pub key: Key,
    /// The worker whose queue prefix it is in; none for that of a group.
    pub worker: Option<WorkerId>,
    /// The group whose queue prefix it is in.
    pub group: SmolStr,
    /// [`RESIDENT`], [`MERGED`], or the suspicion of its tasks.
    pub mode: u8,
    /// The kind of its tasks.
    pub kind: SmolStr,
    /// Their version.
    pub version: u32,
}

impl Class {
    /// The key of the class that a ready task is in.
    #[must_use]
    pub fn key_of(task: &Task) -> Key {
        let Task { head, spec, .. } = task;
        let queue_prefix = match spec.routing {
            Routing::Shared | Routing::Ordered if head.worker == 0 => group_queues(&head.group),
            _ => worker_queues(head.worker),
        };
        let mode = if task.is_resident() { RESIDENT } else { task.suspicion().share };
        queue_prefix.then([mode]).name(&*spec.kind).then(spec.version.to_be_bytes())
    }

    /// The merged class with this number, in the queue prefix of a worker or else of a group.
    #[must_use]
    pub fn merged(worker: Option<WorkerId>, group: &str, number: u32) -> Self {
        let queue_prefix = worker.map_or_else(|| group_queues(group), worker_queues);
        let key = queue_prefix.then([MERGED]).name("").then(number.to_be_bytes());
        Self { key, worker, group: group.into(), mode: MERGED, kind: SmolStr::default(), version: number }
    }

    /// Whether it is a merged class.
    #[must_use]
    pub const fn is_merged(&self) -> bool {
        self.mode == MERGED
    }

    /// How much of a worker's capacity for suspects each of its tasks takes.
    #[must_use]
    pub const fn suspicion(&self) -> u8 {
        if self.is_merged() { 0 } else { self.mode }
    }

    /// Its queue prefix.
    #[must_use]
    pub fn queue_prefix(&self) -> Key {
        self.worker.map_or_else(|| group_queues(&self.group), worker_queues)
    }

    /// The class at the front of these bytes.
    #[must_use]
    pub fn parse(bytes: &[u8]) -> Option<Self> {
        let mut rest = bytes;
        let (queue_prefix, mode, kind) =
            (take_name(&mut rest)?, rest.try_get_u8().ok()?, take_name(&mut rest)?);
        let version = rest.try_get_u32().ok()?;
        let (worker, group) = match queue_prefix.split_first()? {
            (&letter::WORKER_QUEUES, worker) => (Some(split(b"", worker).0), SmolStr::default()),
            (_, group) => (None, text(group)),
        };
        let key = bytes[..bytes.len() - rest.len()].to_vec();
        Some(Self { key, worker, group, mode, kind: text(kind), version })
    }
}

fn take_name<'a>(from: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = from.try_get_u16().ok()?;
    let (name, rest) = from.split_at_checked(length.into())?;
    *from = rest;
    Some(name)
}

/// The record of a ready queue, and the prefix of its tasks.
#[must_use]
pub fn queue(class: &[u8], tenant: &str) -> Key {
    key(State::Ready as u8).then(class).name(tenant)
}

/// The prefix of the tenants that take turns in a class, or in all classes of a queue prefix.
#[must_use]
pub fn turns(class: &[u8]) -> Key {
    key(letter::TURNS).then(class)
}

/// The prefix of the queues and classes that wait for a limit.
#[must_use]
pub fn holds(limit: &[u8]) -> Key {
    key(letter::HOLDS).name(limit)
}

/// The prefix of the tasks that wait for the limit of their key.
#[must_use]
pub fn held(limit: &[u8]) -> Key {
    key(State::Held as u8).name(limit)
}

/// The prefix of the claims of a worker, by fence.
#[must_use]
pub fn claims(worker: WorkerId) -> Key {
    key(State::Running as u8).number(worker)
}

/// The prefix of the tasks that a worker has to look at: they were cancelled, or have messages.
#[must_use]
pub fn signals(worker: WorkerId) -> Key {
    key(letter::SIGNALS).number(worker)
}

/// The prefix of the idle workers of a group, by load.
#[must_use]
pub fn idle(group: &str) -> Key {
    key(letter::IDLE).name(group)
}

/// The prefix of the tasks that wait for a task. Parents, and those that end a batch, are first.
#[must_use]
pub fn followers(id: &str) -> Key {
    key(letter::FOLLOWERS).name(id)
}

/// The prefix of those followers of a task that are its parents: they have no position.
#[must_use]
pub fn parents(id: &str) -> Key {
    followers(id).then([0]).number(super::NEVER)
}

/// The one entry that a task has in the index of its state.
#[must_use]
pub fn entry(task: &Task) -> Key {
    let Task { id, head, spec } = task;
    let front = match head.state {
        State::Blocked => key(State::Blocked as u8).number(head.order),
        State::InLine => line(spec).number(head.order),
        State::Held => held(&key_limit_of(task).unwrap_or_else(|| key_limit(&*spec.key))).number(head.at),
        State::Ready => queue(&Class::key_of(task), &spec.tenant).number(head.at),
        State::Running => claims(head.worker).number(head.fence),
        state => key(state as u8).number(head.at),
    };
    front.then(&**id)
}

/// The id in such an entry.
#[must_use]
pub fn task_of(entry: &[u8]) -> Option<TaskId> {
    let (letter, mut rest) = entry.split_first()?;
    let names = match State::decode(vec![*letter].into())? {
        State::InLine => 2,
        State::Held => 1,
        State::Ready => {
            rest = &rest[Class::parse(rest)?.key.len()..];
            1
        }
        State::Running => {
            rest = rest.get(8..)?;
            0
        }
        _ => 0,
    };
    for _ in 0..names {
        take_name(&mut rest)?;
    }
    rest.get(8..).map(text)
}

/// What such an entry shares with the others of its queue or line: all but its number and its id.
#[must_use]
pub fn queue_of(entry: &[u8]) -> &[u8] {
    &entry[..entry.len().saturating_sub(task_of(entry).map_or(0, |id| id.len() + 8))]
}

/// What the names of the output pages of a generation begin with.
#[must_use]
pub fn pages_part(generation: u32) -> Key {
    part::OUTPUT_PAGE.to_vec().number(generation.into())
}

/// The name of the part with a page of output.
#[must_use]
pub fn page_part(generation: u32, number: u32) -> Key {
    pages_part(generation).number(number.into())
}
