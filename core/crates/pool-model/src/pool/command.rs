//! The commands, replies and notices of the state machine.
//!
//! Every command can be sent again if its reply was lost: an id, a fence, a number or a token makes it count once.

use bytes::Bytes;
use smol_str::SmolStr;

use super::checkpoint::Stored;
use super::metering::budget::{DueHold, Spender};
use super::metering::hold::TimedHold;
use super::records::{Account, Inbox, Member, Settings, State};
use super::retention::Retention;
use super::store::Table;
use super::wire::{codes, structs, tagged};
use super::{TaskId, WorkerId};

/// The most [`Pushed`] replies by which an engine may be ahead of a worker.
pub const MAX_UNCONFIRMED_PUSHES: usize = 64;

tagged! {
    /// A change of a pool.
    pub enum Command {
        /// Creates the pool if there is none.
        Open(Open) = 1,
        /// Adds tasks: all or none.
        Add(Add) = 2,
        /// A worker ends tasks and claims the next ones.
        Sync(Sync) = 3,
        /// Ends a running task outside of a sync, as a part of a step.
        End(End) = 4,
        /// Ends a task that its handler has left open.
        Complete(End) = 5,
        /// A handler writes a part of its task.
        Write(Write) = 6,
        /// Cancels a task. [`Reply::Existing`] says that it still runs, and that its worker is told.
        Cancel(TaskId) = 7,
        /// Starts a task again that was given up or cancelled.
        Resume(Resume) = 8,
        /// Sends a message to a resident, or stops it.
        Post(Post) = 9,
        /// Reads the messages of a resident.
        Receive(Receive) = 10,
        /// Ends a turn of a resident.
        Accept(Accept) = 11,
        /// Adds a worker.
        Join((WorkerId, Member)) = 12,
        /// A worker takes nothing new from now on.
        Drain(WorkerId) = 13,
        /// Removes a worker. Its claims return to their queues.
        Leave(Leave) = 14,
        /// Replaces the routes, if they were made for the current value of `Header::members`.
        Route((u64, Vec<(Bytes, Bytes)>)) = 15,
        /// Sets the encoded bounds of a limit; empty ones remove it.
        Limit((Bytes, Bytes)) = 16,
        /// Assigns a tenant to a group of workers.
        Assign((SmolStr, SmolStr)) = 17,
        /// Creates or changes a schedule.
        Declare(Declare) = 18,
        /// Adds the tasks of a schedule that is due.
        Tick(Tick) = 19,
        /// Removes the schedule with this key, and its task if that has not started.
        Unschedule(Bytes) = 20,
        /// Stores something of format 2, while the pool is migrating.
        Import(Import) = 21,
        /// Ends the migration.
        Migrated(()) = 22,
        /// Pauses or resumes the pool, a kind or a tenant by the name of its limit, or a schedule by its key.
        Pause((Bytes, bool)) = 23,
        /// Ends the delay of a task, or the pause before its retry.
        RunNow(TaskId) = 24,
        /// Deletes a task if it is in this state. [`Reply::Existing`] says that it has ended, but has more followers to tell first.
        Delete((TaskId, State)) = 25,
        /// Stores rows of retention, if they were made for the current value of `Header::members`.
        Retain((u64, Vec<(Bytes, Bytes)>)) = 26,
        /// A worker with this retention has some tasks deleted that are no longer kept.
        Sweep(Retention) = 27,
        /// Passes a running task on to another worker.
        Pass((Claim, WorkerId)) = 28,
        /// Release 0.2.0 has written to the pool. An engine applies this before all else when it finds that out.
        OldWrite(()) = 29,
        /// A handler stores a checkpoint, unless that has its outcome.
        Record(Record) = 30,
        /// Gives a checkpoint its value from outside.
        Signal(Signal) = 31,
        /// A handler adds a child, whose outcome becomes a checkpoint.
        Call(Box<Call>) = 32,
        /// A worker stores what operators see of it and of the pool.
        Report(Report) = 33,
        /// As [`Command::Call`], but the child outlives its parent.
        CallDetached(Box<Call>) = 34,
        /// Lets a checkpoint wait for its child again, or gives it the child's new outcome.
        Reattach(Reattach) = 35,
        /// As [`Command::Resume`], if the task still has this fence. A cancelled task goes on from its checkpoints.
        Repair((u64, Resume)) = 36,
        /// Puts a message into a mailbox of a task.
        Notify(Notify) = 37,
        /// Sets how many bytes the archive may have.
        LimitArchive(u64) = 38,
        /// Sets the kind of the tasks that follow the deaths of a kind; an empty one ends that.
        OnDead((SmolStr, SmolStr)) = 39,
        /// Stores this encoded [`Directory`](super::parts::Directory), unless there is a pool.
        CreateDirectory(Bytes) = 40,
        /// Changes this part's share of a limit.
        Grant(Grant) = 41,
        /// Applies a write of a run, unless the engine has lost something that the run knows.
        Guarded(Guarded) = 42,
        /// A handler stores a page of its output.
        Append(Append) = 43,
        /// Sets the encoded [`Rates`](super::metering::budget::Rates) of a budget; empty ones remove it.
        Budget((SmolStr, Bytes)) = 44,
        /// Takes units from a budget, if they fit. [`Reply::Limited`] says that they never will.
        Spend(Spend) = 45,
        /// Replaces the estimate of a spend with its true cost.
        Settle(Settle) = 46,
        /// Holds the tasks of the limit with this name.
        Hold((Bytes, TimedHold)) = 47,
    }
}

#[cfg(feature = "serde")]
ponos_model::serde_as_bytes!(Command, super::wire::Wire::encode, super::wire::Wire::decode);
#[cfg(feature = "serde")]
ponos_model::serde_as_bytes!(Reply, super::wire::Wire::encode, super::wire::Wire::decode);

impl Guarded {
    /// The write.
    #[must_use]
    pub fn inner(&self) -> Option<Command> {
        super::wire::Wire::decode(self.command.clone())
    }
}

impl Command {
    /// The checkpoint that it stores for a run.
    #[must_use]
    pub fn record(&self) -> Option<&Record> {
        match self {
            Self::Record(record) => Some(record),
            Self::Call(call) | Self::CallDetached(call) => Some(&call.record),
            _ => None,
        }
    }

    /// Whether it is the pool's own work. The others are calls of users that add or change tasks.
    #[must_use]
    pub const fn is_routine(&self) -> bool {
        !matches!(
            self,
            Self::Add(_)
                | Self::Cancel(_)
                | Self::Signal(_)
                | Self::RunNow(_)
                | Self::Delete(_)
                | Self::Resume(_)
                | Self::Repair(_)
                | Self::Reattach(_)
                | Self::Notify(_)
        )
    }

    /// How many bytes of users' values it has. They limit a batch.
    #[must_use]
    pub fn payload_bytes(&self) -> usize {
        match self {
            Self::Add(add) => add.tasks.iter().map(|(_, body)| body.len()).sum(),
            Self::Sync(sync) => sync.ends.iter().map(|end| end.value.len()).sum(),
            Self::End(end) | Self::Complete(end) => end.value.len(),
            Self::Write(write) => write.value.len(),
            Self::Append(append) => append.page.len() + append.published.len(),
            Self::Guarded(guarded) => guarded.command.len(),
            Self::Record(record) => record.new.value.len(),
            Self::Signal(signal) | Self::Notify(Notify { signal, .. }) => signal.value.len(),
            Self::Call(call) | Self::CallDetached(call) => {
                call.add.tasks.iter().map(|(_, body)| body.len()).sum()
            }
            Self::Resume(resume) | Self::Repair((_, resume)) => resume.body.len(),
            Self::Post(post) => post.message.len(),
            Self::Accept(accept) => accept.kept.iter().map(Bytes::len).sum(),
            Self::Declare(declare) => declare.template.len(),
            Self::Import(import) => import.rows.iter().map(|row| row.value.len()).sum(),
            _ => 0,
        }
    }

    /// About how long a script takes for it, where a simple command counts 4. That limits a batch too.
    #[must_use]
    pub fn cost(&self) -> usize {
        match self {
            Self::Add(add) => 3 * add.tasks.len() + add.after.len(),
            Self::Sync(_) | Self::Leave(_) | Self::Route(_) | Self::Sweep(_) | Self::Assign(_) => 200,
            Self::Tick(tick) => 4 + 3 * tick.adds.len(),
            Self::Accept(accept) => 4 + accept.messages as usize,
            Self::Resume(resume) | Self::Repair((_, resume)) => 12 + 4 * resume.forget.len(),
            Self::Cancel(_)
            | Self::RunNow(_)
            | Self::Delete(_)
            | Self::Call(_)
            | Self::CallDetached(_)
            | Self::Reattach(_)
            | Self::Spend(_)
            | Self::Settle(_) => 12,
            Self::Guarded(guarded) => 1 + guarded.inner().map_or(0, |inner| inner.cost()),
            _ => 4,
        }
    }

    /// Whether a server that is full refuses it. All else must go on, because tasks that end make room.
    #[must_use]
    pub fn needs_storage(&self) -> bool {
        if let Self::Guarded(guarded) = self {
            return guarded.inner().is_some_and(|inner| inner.needs_storage());
        }
        matches!(
            self,
            Self::Add(_)
                | Self::Call(_)
                | Self::CallDetached(_)
                | Self::Notify(_)
                | Self::Signal(_)
                | Self::Post(Post { stop: false, .. })
                | Self::Import(_)
        )
    }
}

/// How a run ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Ending {
    /// The task goes back to its queue, at [`End::at`] if that is later.
    #[default]
    Requeue,
    /// The same, and the start does not count: no handler has seen it.
    Unstarted,
    /// The task is done.
    Done,
    /// The task is done, and only its followers get the result.
    Discard,
    /// The task is parked, or a dead letter.
    GiveUp,
    /// The task stays open until [`End::at`].
    Open,
    /// The task is suspended until updates or [`End::at`]. The value is what the run has [seen](super::checkpoint::Seen).
    Wait,
    /// The task starts afresh. The value is a [`Restart`](super::checkpoint::Restart).
    Again,
    /// The handler has dealt with a cancel or an expiry, which now ends the task.
    Compensated,
    /// The task goes back to its queue because of a budget or a hold, and its tenant gets its turn back.
    Held,
}

codes!(Ending { Requeue, Unstarted, Done, Discard, GiveUp, Open, Wait, Again, Compensated, Held });

/// What becomes of a new task whose unique name is taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum OnTaken {
    /// It is refused.
    #[default]
    Refuse,
    /// The other task gets its body, unless that has started.
    Replace,
    /// The other task also gets its time, up to [`Add::span`] after it was added.
    Debounce,
}

codes!(OnTaken { Refuse, Replace, Debounce });

structs! {
    /// See [`Command::Open`].
    pub struct Open {
        /// Whether there is data of format 2 to import.
        pub migrating: bool,
        /// The settings of a new pool.
        pub settings: Settings,
    }

    /// A run of a task.
    pub struct Claim {
        /// The task.
        pub id: TaskId,
        /// The fence that it got when it was claimed.
        pub fence: u64,
    }

    /// Tasks with the same spec.
    pub struct Add {
        /// The run that adds them, which must still count; with an empty id if there is none.
        pub parent: Claim,
        /// Their encoded spec.
        pub spec: Bytes,
        /// When they may start.
        pub due: u64,
        /// When they expire; 0 for never.
        pub deadline: u64,
        /// What happens if their unique name is taken.
        pub on_taken: OnTaken,
        /// The longest delay by debouncing.
        pub span: u64,
        /// Until when a name that is held for a time is taken.
        pub until: u64,
        /// Recognises a repeated request that has replaced a body.
        pub token: Bytes,
        /// The tasks that have to be done first.
        pub after: Vec<TaskId>,
        /// Their ids and bodies.
        pub tasks: Vec<(TaskId, Bytes)>,
        /// The id of the task that starts when all of them have ended; empty if there is none.
        pub last: TaskId,
        /// Its encoded spec.
        pub last_spec: Bytes,
        /// Its body.
        pub last_body: Bytes,
        /// When it may start.
        pub last_due: u64,
        /// When it expires; 0 for never.
        pub last_deadline: u64,
    }

    /// The end of a run.
    pub struct End {
        /// The run.
        pub claim: Claim,
        /// How it ends.
        pub ending: Ending,
        /// The time that belongs to the ending.
        pub at: u64,
        /// How often the task has failed now.
        pub failures: u32,
        /// Whether the handler still runs. Then a [shadow](super::task::shadow) keeps its place in the key and the limits.
        pub lingers: bool,
        /// The result, or the error if there is one.
        pub value: Bytes,
    }

    /// See [`Command::Sync`]. A worker has one under way at a time.
    pub struct Sync {
        /// The worker.
        pub worker: WorkerId,
        /// Rises with each attempt, so that a late one is ignored.
        pub number: u64,
        /// The number of the last one that got a reply. If the pool does not know it, the engine has lost writes.
        pub confirmed: u64,
        /// The [`Synced::stamp`] of that reply.
        pub seen: u64,
        /// The highest [`Synced::signalled`] that the worker has got.
        pub signalled: u64,
        /// Whether a reply was lost. Then the claims after `seen` are returned again, and no new ones.
        pub recovers: bool,
        /// How many tasks the worker can start now.
        pub capacity: u32,
        /// Its capacity for suspects.
        pub suspects: u8,
        /// Whether it can start residents.
        pub residents: bool,
        /// How many tasks it runs. Of the idle workers, the one with the fewest for its weight is woken first.
        pub running: u32,
        /// Its weight.
        pub weight: u32,
        /// Its [profile](Member::profile).
        pub profile: u64,
        /// The runs that have ended.
        pub ends: Vec<End>,
    }

    /// A task that a worker has claimed.
    pub struct Claimed {
        /// Its id.
        pub id: TaskId,
        /// Its encoded head.
        pub head: Bytes,
        /// Its body.
        pub body: Bytes,
    }

    /// The reply to a [`Sync`].
    pub struct Synced {
        /// The pool's stamp after the call.
        pub stamp: u64,
        /// The stamp of the last signal in this reply, or 0.
        pub signalled: u64,
        /// When the next timer is due.
        pub due: u64,
        /// See `Header::members`.
        pub members: u64,
        /// See `Header::routed`.
        pub routed: u64,
        /// See `Header::done`.
        pub done: u64,
        /// See `Header::dead`.
        pub dead: u64,
        /// Whether this worker is the timekeeper.
        pub keeps_time: bool,
        /// Whether it is to drain.
        pub draining: bool,
        /// Whether the call has left work undone, to stay short.
        pub more: bool,
        /// The tasks that it has to run.
        pub claimed: Vec<Claimed>,
        /// Tasks of its own that were cancelled, or have messages or [updates](super::task::updates_of).
        pub signals: Vec<TaskId>,
        /// Open tasks that nobody has completed in time: it has to fail them.
        pub overdue: Vec<TaskId>,
        /// The keys of schedules that it has to tick, and of the [demands](super::keys::demand) that it has to balance.
        pub schedules: Vec<Bytes>,
        /// Tasks that were given up in this call, or left out because their record is unreadable.
        pub given_up: Vec<TaskId>,
    }

    /// The reply to a sync that an engine has made for a worker.
    pub struct Pushed {
        /// The worker.
        pub worker: WorkerId,
        /// See [`Sync::number`].
        pub number: u64,
        /// See [`Sync::capacity`].
        pub capacity: u32,
        /// The reply.
        pub synced: Synced,
    }

    /// The reply to [`Command::Sweep`].
    pub struct Swept {
        /// When there is more to do.
        pub next: u64,
        /// How many dead letters were dropped.
        pub dropped: u32,
    }

    /// See [`Command::Grant`], and [`grant`](super::parts::grant).
    pub struct Grant {
        /// The name of the limit.
        pub name: Bytes,
        /// The ledger that must still be stored; empty for none.
        pub expected: Bytes,
        /// The highest numbers that the limit's account may have.
        pub ceiling: Account,
        /// The new ledger; empty to delete it.
        pub ledger: Bytes,
        /// The new row of the limit, as for [`Command::Limit`].
        pub row: Bytes,
        /// The new [`Account::next`]; 0 to keep it.
        pub next: u64,
    }

    /// See [`Command::Write`].
    pub struct Write {
        /// The run.
        pub claim: Claim,
        /// The name of the part.
        pub part: Bytes,
        /// Its value.
        pub value: Bytes,
    }

    /// See [`Command::Append`], and [`output`](super::output).
    pub struct Append {
        /// The run.
        pub claim: Claim,
        /// The generation of the page. A new one deletes the pages of the last.
        pub generation: u32,
        /// The number of the page.
        pub number: u32,
        /// The encoded page.
        pub page: Bytes,
        /// All published values of the task, encoded; empty to keep the stored ones.
        pub published: Bytes,
    }

    /// See [`Command::Spend`].
    pub struct Spend {
        /// Recognises a repeat.
        pub token: Bytes,
        /// The name of the budget.
        pub budget: SmolStr,
        /// The tenant of the task.
        pub tenant: SmolStr,
        /// The estimate.
        pub cost: u64,
        /// Who waits if it does not fit.
        pub spender: Spender,
    }

    /// See [`Command::Settle`].
    pub struct Settle {
        /// Recognises a repeat.
        pub token: Bytes,
        /// The name of the budget.
        pub budget: SmolStr,
        /// The tenant of the task.
        pub tenant: SmolStr,
        /// See [`Spent::slot`].
        pub slot: u64,
        /// What was spent.
        pub estimate: u64,
        /// The true cost.
        pub cost: u64,
    }

    /// The reply to a [`Spend`] or a [`Settle`].
    pub struct Spent {
        /// The end of the slot that counts the spend; 0 if it was refused.
        pub slot: u64,
        /// When a refused spend will fit.
        pub due: u64,
        /// When its spender has to ask again, to keep its turn.
        pub asks_at: u64,
        /// Whether the rate of its tenant has refused it.
        pub is_of_tenant: bool,
        /// The holds that begin, or end earlier.
        pub holds: Vec<DueHold>,
    }

    /// See [`Command::Resume`].
    pub struct Resume {
        /// Recognises a repeat.
        pub token: Bytes,
        /// The task.
        pub id: TaskId,
        /// Its new body; empty to keep the old one.
        pub body: Bytes,
        /// The names of the checkpoints to delete.
        pub forget: Vec<SmolStr>,
    }

    /// See [`Command::Record`].
    pub struct Record {
        /// The run.
        pub claim: Claim,
        /// The name of the checkpoint.
        pub name: SmolStr,
        /// What to store. The machine sets its order and the time of its end.
        pub new: Stored,
        /// Whether it also replaces an outcome.
        pub replaces: bool,
        /// Whether the checkpoints stay when the task is done or cancelled.
        pub keeps: bool,
    }

    /// See [`Command::Guarded`]. An engine loses only its newest writes, so one that it still has proves all earlier ones.
    pub struct Guarded {
        /// The run.
        pub claim: Claim,
        /// The part that the run has written last.
        pub part: Bytes,
        /// How the value of that part has to begin.
        pub prefix: Bytes,
        /// The [updates](super::checkpoint::Summary::updates) that the run has seen.
        pub updates: u64,
        /// The encoded write.
        pub command: Bytes,
    }

    /// See [`Command::Signal`].
    pub struct Signal {
        /// Recognises a repeat.
        pub token: Bytes,
        /// The task.
        pub id: TaskId,
        /// The name of the checkpoint.
        pub name: SmolStr,
        /// Its value.
        pub value: Bytes,
    }

    /// See [`Command::Call`].
    pub struct Call {
        /// The pending checkpoint, with the id of the child.
        pub record: Record,
        /// The child.
        pub add: Add,
    }

    /// See [`Command::Reattach`].
    pub struct Reattach {
        /// The parent, with the fence of its last run. A later run may have acted on the child's failure.
        pub parent: Claim,
        /// The name of the checkpoint.
        pub name: SmolStr,
        /// Whether the child ends with this parent.
        pub is_own: bool,
    }

    /// See [`Command::Notify`].
    pub struct Notify {
        /// The name of the mailbox, and the [`Envelope`](super::durable::mailbox::Envelope).
        pub signal: Signal,
        /// What adds the task if it does not exist, or nothing.
        pub start: Vec<Add>,
    }

    /// See [`Command::Post`].
    pub struct Post {
        /// Recognises a repeat.
        pub token: Bytes,
        /// The key of the resident's record.
        pub resident: Bytes,
        /// Whether it asks the resident to stop.
        pub stop: bool,
        /// Otherwise the message.
        pub message: Bytes,
    }

    /// See [`Command::Receive`].
    pub struct Receive {
        /// The run.
        pub claim: Claim,
        /// The number of the first message that the worker lacks.
        pub from: u64,
        /// Whether it needs the kept state.
        pub is_first: bool,
    }

    /// The reply to a [`Receive`].
    pub struct Received {
        /// Whether the resident was cancelled.
        pub cancelled: bool,
        /// Its inbox.
        pub inbox: Inbox,
        /// The kept state, if it was asked for and there is one.
        pub kept: Vec<Bytes>,
        /// The next messages; there may be more.
        pub messages: Vec<Bytes>,
    }

    /// See [`Command::Accept`].
    pub struct Accept {
        /// The run.
        pub claim: Claim,
        /// How many turns were accepted before.
        pub turn: u64,
        /// How many messages it has processed.
        pub messages: u32,
        /// Their size.
        pub bytes: u64,
        /// The state to keep, if there is a new one.
        pub kept: Vec<Bytes>,
    }

    /// See [`Command::Leave`].
    pub struct Leave {
        /// The worker.
        pub worker: WorkerId,
        /// The heartbeat at which it must still stand; [`NEVER`](super::NEVER) if it leaves by itself.
        pub beat: u64,
        /// Whether its tasks count a crash.
        pub crashed: bool,
        /// Then its encoded [`Location`](super::activity::Location), if that is known.
        pub location: Bytes,
    }

    /// See [`Command::Report`].
    pub struct Report {
        /// The worker.
        pub worker: WorkerId,
        /// Its encoded [`Member`] with a new activity; empty to keep the old one.
        pub member: Bytes,
        /// The encoded [`Notes`](super::activity::Notes) of the pool; empty to keep the old ones.
        pub notes: Bytes,
    }

    /// See [`Command::Declare`], and [`Schedule`](super::records::Schedule) for the fields.
    pub struct Declare {
        /// The key of its record.
        pub key: Bytes,
        /// Its version.
        pub version: u32,
        /// Its first tick.
        pub due: u64,
        /// Its plan.
        pub plan: Bytes,
        /// Its rule and zone.
        pub timing: Bytes,
        /// Its task.
        pub template: Bytes,
    }

    /// See [`Command::Tick`].
    pub struct Tick {
        /// The key of its record.
        pub key: Bytes,
        /// The revision that the worker has read.
        pub revision: u64,
        /// Its next tick.
        pub due: u64,
        /// Its new plan.
        pub plan: Bytes,
        /// How many ticks are left out.
        pub missed: u64,
        /// Whether its last task is cancelled first.
        pub cancels: bool,
        /// One for each tick. Limits on waiting tasks do not refuse them, because no caller could be told.
        pub adds: Vec<Add>,
    }

    /// A value of a table.
    pub struct Row {
        /// The table.
        pub table: Table,
        /// The key.
        pub key: Bytes,
        /// The value.
        pub value: Bytes,
    }

    /// See [`Command::Import`]. Nothing is stored if the task exists.
    pub struct Import {
        /// The id of a task; empty if there is none.
        pub id: TaskId,
        /// Its encoded head.
        pub head: Bytes,
        /// Its predecessors, if it is blocked.
        pub after: Vec<TaskId>,
        /// Values to store.
        pub rows: Vec<Row>,
        /// Entries to add to the index.
        pub entries: Vec<Bytes>,
    }
}

tagged! {
    /// The outcome of a command.
    pub enum Reply {
        /// It is done, now or by an earlier attempt.
        Done(()) = 0,
        /// It is done, and concerns this task that was there before.
        Existing(TaskId) = 1,
        /// The settings of the pool, and whether it is migrating.
        Opened(Open) = 2,
        /// See [`Command::Sync`].
        Synced(Synced) = 3,
        /// See [`Command::Receive`].
        Received(Received) = 4,
        /// Refused: the run or the worker does not count any more.
        Fenced(()) = 5,
        /// Refused: the state does not allow it.
        Conflict(()) = 6,
        /// Refused: there is no such task, resident or schedule.
        NotFound(()) = 7,
        /// Refused: the limit with this name is reached. An empty name is that of an inbox.
        Limited(Bytes) = 8,
        /// Refused: the pool has to be opened first. It is migrating, or the engine has lost it.
        Closed(()) = 9,
        /// Refused: the header has this format, or 0 if it is damaged.
        Unreadable(u8) = 10,
        /// See [`Command::Sweep`].
        Swept(Swept) = 11,
        /// The checkpoint as it is stored now, which may not be what the command has asked for.
        Stored(Stored) = 12,
        /// Refused: this needs format 4, and release 0.2.0 still writes to the pool.
        OldRelease(()) = 13,
        /// The reply to a sync that has crossed [pushes](super::worker::offer). The machine itself never sends this.
        Pushed(Box<Pushed>) = 14,
        /// See [`Command::Spend`].
        Spent(Spent) = 15,
    }
}

tagged! {
    /// What the engine announces. A notice may be lost: it only saves its receiver the wait for the next check.
    pub enum Notice {
        /// To one worker: sync now.
        Wake(WorkerId) = 1,
        /// To one worker: sync soon, in case the worker that was woken is dead.
        Standby(WorkerId) = 2,
        /// To all workers: the workers, the routes or the classes that they claim from have changed.
        Members(()) = 3,
        /// To all workers: a timer is due at this time, earlier than before.
        Due(u64) = 4,
        /// To callers that wait: a task has ended, or has new progress or output.
        Changed(TaskId) = 5,
        /// To one worker, in place of a wake-up. The machine itself never sends this.
        Pushed(Box<Pushed>) = 6,
    }
}

impl Grant {
    /// Whether its conditions hold.
    #[must_use]
    pub fn applies_to(&self, ledger: &[u8], account: &Account) -> bool {
        let Account { waiting, running, next } = self.ceiling;
        self.expected == ledger
            && account.waiting <= waiting
            && account.running <= running
            && account.next <= next
    }
}

impl Add {
    /// Appends optional bytes to the spec of its tasks, and to that of its last task if it has one.
    pub fn append_to_specs(&mut self, bytes: &[u8]) {
        for spec in [&mut self.spec, &mut self.last_spec].into_iter().filter(|spec| !spec.is_empty()) {
            *spec = [spec, bytes].concat().into();
        }
    }
}
