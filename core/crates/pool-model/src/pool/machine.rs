//! The state machine of a pool: [`apply`] is the only way in which a pool changes.
//!
//! Guarantees: a task has one claim at a time, and each claim a higher fence than all before. Each task has exactly one entry in
//! the index of its state, and the accounts agree with the tasks. After each step, a class with a task that may start has no idle
//! worker, or one of them was woken. The work of a step is bounded; what is left over gets a timer.
//! Relies on: the engine applies one step at a time, and some worker syncs when a timer is due.
//!
//! Each file with rules has a twin with its name in `lua/pool`. A test compares their replies and stored bytes.

mod archive;
mod control;
mod counts;
mod dead_letters;
mod durable;
mod ends;
mod import;
mod parts;
mod produce;
mod residents;
mod retention;
mod states;
mod timers;
mod worker;

use std::cell::Cell;

use bytes::Bytes;

use self::counts::Counts;
pub use self::ends::resident_pause;
pub(super) use self::parts::relocation::{adopt, wind_down};
pub use self::retention::TASKS_PER_SWEEP;
pub use self::worker::merge::FEW_CLASSES;
use super::command::{Add, Claim, Command, Notice, Open, Reply, Synced};
use super::constants::{DEFAULT_ARCHIVE_BYTES, EFFORT_PER_STEP};
use super::keys::{self, Fields, Key, Timer};
use super::records::{Extension, Header, Session, State, Task};
use super::store::{Store, Table};
use super::wire::Wire;
use super::{BASE_FORMAT, DIRECTORY_FORMAT, FORMAT, NEVER, WorkerId};

/// How long after a write of 0.2.0 a call may shut that release out, if it cannot work without format 4.
pub const UPGRADE_DELAY_MS: u64 = 60_000;

const DONE: Reply = Reply::Done(());
const FENCED: Reply = Reply::Fenced(());
const CONFLICT: Reply = Reply::Conflict(());
const NOT_FOUND: Reply = Reply::NotFound(());

/// The outcome of a step.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Applied {
    /// One for each command.
    pub replies: Vec<Reply>,
    /// What the engine has to announce.
    pub notices: Vec<Notice>,
}

/// Applies commands in order, as one step. A command that is refused changes nothing.
pub fn apply(store: &mut dyn Store, now: u64, commands: &[&Command]) -> Applied {
    step(store, now, commands, |machine, command| machine.run(command))
}

/// Adds tasks that a user's transaction has committed, so that nobody can be told of a refusal. Limits on waiting tasks do not
/// apply, and a task that cannot start becomes a dead letter with the reason. Redis has no such transactions, and so no twin of this.
pub fn admit(store: &mut dyn Store, now: u64, add: &Add) -> Applied {
    step(store, now, &[add], |machine, add| machine.admit_committed(add))
}

/// Reads the rows that a worker's next claims will probably read, so that a store with a cache can load them together. It writes nothing.
pub fn prefetch(store: &mut dyn Store, now: u64, worker: WorkerId) {
    step(store, now, &[worker], |machine, worker| {
        machine.prefetch(*worker);
        DONE
    });
}

fn step<T>(
    store: &mut dyn Store,
    now: u64,
    commands: &[T],
    run: impl Fn(&mut Machine<'_>, &T) -> Reply,
) -> Applied {
    let refuse = |reply: Reply| Applied { replies: vec![reply; commands.len()], notices: Vec::new() };
    let stored = store.get(Table::Records, keys::HEADER);
    let header = match &stored {
        None => Header::default(),
        Some(bytes) => match (bytes.first(), Header::decode(bytes.clone())) {
            (Some(&(BASE_FORMAT | FORMAT)), Some(header)) => header,
            (Some(&format), _) if format > FORMAT => return refuse(Reply::Unreadable(format)),
            _ => return refuse(Reply::Unreadable(0)),
        },
    };
    let before = header.clone();
    let extension =
        store.get(Table::Records, keys::EXTENSION).and_then(Extension::decode).unwrap_or_default();
    let mut machine = Machine {
        store,
        now,
        header,
        extension: extension.clone(),
        notices: Vec::new(),
        counts: Counts::default(),
        touched: Vec::new(),
        freed: Vec::new(),
        reserved: Vec::new(),
        may_have_holds: Cell::new(None),
        effort: EFFORT_PER_STEP,
        synced: Synced::default(),
    };
    let replies = commands.iter().map(|command| run(&mut machine, command)).collect();
    machine.release_freed();
    machine.wake_touched();
    machine.save_counts();
    if machine.header.due < before.due {
        machine.notices.push(Notice::Due(machine.header.due));
    }
    if machine.header != before {
        machine.store.set(Table::Records, keys::HEADER, Some(machine.header.encode()));
    }
    if machine.extension != extension {
        machine.store.set(Table::Records, keys::EXTENSION, Some(machine.extension.encode()));
    }
    Applied { replies, notices: machine.notices }
}

/// A step in progress.
struct Machine<'a> {
    store: &'a mut dyn Store,
    now: u64,
    header: Header,
    extension: Extension,
    notices: Vec<Notice>,
    counts: Counts,
    /// Classes that may have a task to start.
    touched: Vec<Key>,
    /// Limits that may allow a start again.
    freed: Vec<Key>,
    /// Limits whose next start is left to a worker that was woken for a better task.
    reserved: Vec<Key>,
    /// Whether any limit has a hold; unknown until that is needed.
    may_have_holds: Cell<Option<bool>>,
    /// What is left of [`EFFORT_PER_STEP`].
    effort: i64,
    /// The reply to the sync in progress.
    synced: Synced,
}

impl Machine<'_> {
    fn run(&mut self, command: &Command) -> Reply {
        match command {
            _ if self.header.format == DIRECTORY_FORMAT => Reply::Unreadable(DIRECTORY_FORMAT),
            Command::Open(open) => self.open(open),
            Command::CreateDirectory(directory) => self.create_directory(directory),
            _ if self.header.format == 0 => Reply::Closed(()),
            Command::Import(import) => {
                // It may write accounts itself.
                self.save_counts();
                self.import(import)
            }
            Command::Migrated(()) => {
                self.header.migrating = false;
                DONE
            }
            _ if self.header.migrating => Reply::Closed(()),
            Command::Add(add) => self.add(add, true),
            Command::Sync(sync) => self.sync(sync),
            Command::End(end) => self.end_run(end, State::Running),
            Command::Complete(end) => self.end_run(end, State::Open),
            Command::Write(write) => self.write(write),
            Command::Cancel(id) => self.cancel(id),
            Command::Resume(resume) => self.resume(resume, None),
            Command::Repair((fence, resume)) => self.resume(resume, Some(*fence)),
            Command::Post(post) => self.post(post),
            Command::Receive(receive) => self.receive(receive),
            Command::Accept(accept) => self.accept(accept),
            Command::Join((worker, member)) => self.join(*worker, member),
            Command::Drain(worker) => self.drain(*worker),
            Command::Leave(leave) => self.leave(leave),
            Command::Route((members, routes)) => self.set_routes(*members, routes),
            Command::Limit((name, bounds)) => self.set_limit(name, bounds),
            Command::Assign((tenant, group)) => self.assign(tenant, group),
            Command::Declare(declare) => self.declare(declare),
            Command::Tick(tick) => self.tick(tick),
            Command::Unschedule(key) => self.unschedule(key),
            Command::Pause((name, paused)) => self.pause(name, *paused),
            Command::RunNow(id) => self.run_now(id),
            Command::Delete((id, state)) => self.delete_task(id, *state),
            Command::Retain((members, rows)) => self.retain(*members, rows),
            Command::Sweep(retention) => self.sweep(retention),
            Command::Pass((claim, worker)) => self.pass(claim, *worker),
            Command::OldWrite(()) => self.note_old_write(),
            Command::Record(record) => self.record_checkpoint(record),
            Command::Guarded(guarded) => self.apply_guarded(guarded),
            Command::Signal(signal) => self.send_signal(signal),
            Command::Call(call) => self.call(call, false),
            Command::CallDetached(call) => self.call(call, true),
            Command::Reattach(reattach) => self.reattach(reattach),
            Command::Notify(notify) => self.post_to_mailbox(notify),
            Command::LimitArchive(limit) => self.limit_archive(*limit),
            Command::OnDead((kind, follower)) => self.set_on_dead(kind, follower),
            Command::Grant(grant) => self.set_grant(grant),
            Command::Report(report) => self.report(report),
            Command::Append(append) => self.append(append),
            Command::Budget((name, rates)) => self.set_budget(name, rates),
            Command::Spend(spend) => self.spend(spend),
            Command::Settle(settle) => self.settle_spend(settle),
            Command::Hold((name, hold)) => self.set_hold(name, hold),
        }
    }

    fn note_old_write(&mut self) -> Reply {
        self.extension.old_write = (self.header.stamp / 1_000).clamp(1, self.now.max(1));
        if self.is_merged() {
            self.unmerge();
            self.wake_all();
        }
        DONE
    }

    /// Gives the pool the newest format, which shuts release 0.2.0 out, if that has not written for this long. Returns whether
    /// the pool has that format.
    const fn upgrade(&mut self, quiet: u64) -> bool {
        if self.extension.old_write + quiet <= self.now {
            self.header.format = FORMAT;
        }
        self.header.format == FORMAT
    }

    fn create_directory(&mut self, directory: &Bytes) -> Reply {
        if self.header.format != 0 {
            return CONFLICT;
        }
        self.header.format = DIRECTORY_FORMAT;
        self.put(keys::SETTINGS, directory.clone());
        DONE
    }

    fn open(&mut self, open: &Open) -> Reply {
        if self.header.format == 0 {
            let migrating = open.migrating;
            self.header = Header {
                format: BASE_FORMAT,
                migrating,
                has_aliases: migrating,
                due: NEVER,
                ..Header::default()
            };
            self.put(keys::SETTINGS, open.settings.encode());
            if !migrating {
                self.limit_archive(DEFAULT_ARCHIVE_BYTES);
            }
        }
        let settings = self.record(keys::SETTINGS);
        let migrating = self.header.migrating;
        settings.map_or(Reply::Unreadable(0), |settings| Reply::Opened(Open { migrating, settings }))
    }

    /// A number that is higher than all before. It follows the clock, so that also holds after the engine has lost writes.
    fn stamp(&mut self) -> u64 {
        self.header.stamp = (self.header.stamp + 1).max(self.now * 1_000);
        self.header.stamp
    }

    fn get(&self, key: &[u8]) -> Option<Bytes> {
        self.store.get(Table::Records, key)
    }

    fn record<T: Wire>(&self, key: &[u8]) -> Option<T> {
        T::decode(self.get(key)?)
    }

    fn put(&mut self, key: &[u8], value: Bytes) {
        self.store.set(Table::Records, key, Some(value));
    }

    fn delete(&mut self, key: &[u8]) {
        self.store.set(Table::Records, key, None);
    }

    /// Writes a record that can also be listed.
    fn put_listed(&mut self, key: Key, value: Bytes) {
        self.put(&key, value);
        self.store.insert(key);
    }

    fn delete_listed(&mut self, key: &[u8]) {
        self.delete(key);
        self.store.remove(key);
    }

    fn page(&self, prefix: &[u8], limit: usize) -> Vec<Key> {
        self.store.range(prefix, prefix, limit)
    }

    /// The number and the rest of the first entry with a prefix.
    fn first(&self, prefix: &[u8]) -> Option<(u64, Key)> {
        let entry = self.page(prefix, 1).pop()?;
        let (number, rest) = keys::split(prefix, &entry);
        Some((number, rest.to_vec()))
    }

    fn set_timer(&mut self, at: u64, timer: Timer, subject: impl AsRef<[u8]>) {
        self.store.insert(keys::timer(at, timer, subject));
        self.header.due = self.header.due.min(at);
    }

    fn task(&self, id: impl AsRef<[u8]>) -> Option<Task> {
        Task::decode(keys::text(id.as_ref()), self.get(&keys::head(id))?)
    }

    /// The task of an entry. If its record is unreadable, the entry is removed, so that it blocks no others.
    fn listed_task(&mut self, prefix: &[u8], number: u64, id: &[u8]) -> Option<Task> {
        let entry = prefix.to_vec().number(number).then(id);
        let task = self.task(id).filter(|task| keys::entry(task) == entry);
        if task.is_none() {
            self.store.remove(&entry);
            self.synced.given_up.push(keys::text(id));
        }
        task
    }

    fn save(&mut self, task: &Task) {
        self.put(&keys::head(&*task.id), task.head.encode());
    }

    /// The task of a run, if that run still counts.
    fn claimed(&self, claim: &Claim, state: State) -> Option<Task> {
        let task =
            self.task(&*claim.id).filter(|task| (task.head.state, task.head.fence) == (state, claim.fence));
        task.filter(|task| {
            state == State::Open || self.record::<Session>(&keys::session(task.head.worker)).is_some()
        })
    }

    /// Writes a part of a task. The caller saves the task.
    fn put_part(&mut self, task: &mut Task, part: impl AsRef<[u8]>, value: Bytes) {
        task.head.has_parts = true;
        self.put_listed(keys::parts(task).then(part), value);
    }

    /// The reply to a request that was applied before.
    fn repeated(&self, token: &[u8]) -> Option<Reply> {
        self.get(&keys::token(token)).map(|id| Reply::Existing(keys::text(&id)))
    }

    /// Notes that a request was applied to a task.
    fn note(&mut self, token: &[u8], task: &Task) -> Reply {
        self.note_value(token, Bytes::copy_from_slice(task.id.as_bytes()));
        Reply::Existing(task.id.clone())
    }

    /// Stores what a repeat of a request needs. Each note deletes up to two that have expired, so they cannot pile up.
    fn note_value(&mut self, token: &[u8], value: Bytes) {
        self.forget_tokens(2);
        self.put_listed(keys::token(token), value);
    }

    fn forget_tokens(&mut self, most: usize) {
        let (prefix, now) = (keys::token(""), self.now);
        for _ in 0..most {
            let Some((at, rest)) = self.first(&prefix).filter(|(at, _)| *at <= now) else { return };
            self.delete_listed(&prefix.clone().number(at).then(rest));
        }
    }
}

/// Adds an item to a short list, unless it is there.
fn include(list: &mut Vec<Key>, item: &[u8]) {
    if !list.iter().any(|known| known == item) {
        list.push(item.to_vec());
    }
}
