//! The journal of a run: the checkpoints that it knows, its open waits, and when it is suspended.
//!
//! Guarantees: a run is never suspended while a function of `once` or a write is under way, or while one of its waits is over. It
//! reports as seen only updates that it has read.

mod cancel;
mod deliveries;
mod divergence;
mod guard;

use std::collections::{BTreeMap, BTreeSet};

use ponos_model::error::quoted;
use smol_str::SmolStr;

pub use self::cancel::CancelShare;
pub use self::divergence::OpenDivergence;
use super::idleness::{Branches, Idleness, LINGER_MS, RECHECK_MS};
use super::mailbox::mailbox_of;
use super::replay::events::{Event, RunWrites, WentPast, caught_name, step_after};
use super::replay::{Replay, UNORDERED};
use crate::pool::NEVER;
use crate::pool::checkpoint::{
    CARRIED_SIGNAL, CheckpointKind, CheckpointState, DIVERGENCE_PREFIX, MAX_BYTES, MAX_CHECKPOINTS, Seen,
    Stored,
};
use crate::pool::keys::Key;
use crate::pool::task::Outcome;

/// How the names of the signals begin by which a branch that a suspension has missed wakes its task.
pub(crate) const LATE_BRANCH_PREFIX: &str = "(slow branch ";

/// Whether Ponos has sent this signal for its own use. No handler waits for it.
pub(crate) fn is_internal_signal(name: &str) -> bool {
    name == CARRIED_SIGNAL || name.starts_with(LATE_BRANCH_PREFIX) || name.starts_with(DIVERGENCE_PREFIX)
}

/// From this many checkpoints on, a worker caches the journal of a suspended task.
const MIN_CACHED_CHECKPOINTS: usize = 4;

/// About how much memory a checkpoint or an event takes beside its value.
const ENTRY_BYTES: usize = 256;

/// What a branch of a handler waits for.
#[derive(Clone, Debug, Default)]
pub struct Wait {
    /// It is over when one of these checkpoints has its outcome,
    pub names: Vec<SmolStr>,
    /// or at this time.
    pub due: u64,
    /// Whether a function runs again after it.
    pub is_retry_pause: bool,
    /// Whether a cancel leaves it alone.
    pub is_spared: bool,
}

impl Wait {
    /// A wait for one of these checkpoints, or for this time.
    #[must_use]
    pub const fn new(names: Vec<SmolStr>, due: u64) -> Self {
        Self { names, due, is_retry_pause: false, is_spared: false }
    }
}

/// What the engine has of a journal.
#[derive(Debug, Default)]
pub struct Snapshot {
    /// The checkpoints have all updates up to this count.
    pub updates: u64,
    /// By name.
    pub checkpoints: BTreeMap<SmolStr, Stored>,
    /// The whole event log.
    pub events: Vec<Event>,
    /// The part with its last page, if this worker has written that.
    pub last_page: Key,
    /// Whether the task has output or published values.
    pub has_output: bool,
}

impl Snapshot {
    /// About how much memory it takes.
    #[must_use]
    pub fn bytes(&self) -> usize {
        let values =
            self.checkpoints.values().map(|stored| stored.value.len() + stored.checkpoint.error.len());
        values.sum::<usize>() + ENTRY_BYTES * (self.checkpoints.len() + self.events.len())
    }
}

/// What a run knows of its checkpoints.
#[derive(Debug, Default)]
pub struct Journal {
    /// The order of its outcomes.
    pub replay: Replay,
    /// See [`Snapshot::last_page`].
    pub last_page: Key,
    /// Whether its kind is a declared workflow.
    pub is_workflow: bool,
    /// Whether its handler keeps its permit in the worker while it waits.
    pub keeps_permit: bool,
    /// Whether other tasks may have that permit.
    pub has_lent_permit: bool,
    /// Whether a call waits to get it back.
    pub needs_permit: bool,
    /// What the language has shown last, and how many calls had ended by then.
    reported: (Branches, u64),
    suspended_with: Option<Branches>,
    /// The names of the calls that have begun and not got their outcomes.
    open_names: BTreeSet<SmolStr>,
    delivered: deliveries::Delivered,
    cancel: cancel::Cancel,
    path: divergence::Path,
    last_write: Option<guard::LastWrite>,
    checkpoints: BTreeMap<SmolStr, Stored>,
    bytes: usize,
    /// How many of the checkpoints are messages, and their bytes. They do not count against the handler's own.
    messages: (usize, usize),
    seen: Seen,
    /// The names that the handler has used in this run.
    used: BTreeSet<SmolStr>,
    /// Checkpoints that an earlier run has reached, and this one has not yet.
    unreached: BTreeSet<SmolStr>,
    /// The pending checkpoints that may get their outcome from outside.
    watched: BTreeSet<SmolStr>,
    /// The checkpoints that this run has written.
    written: BTreeSet<SmolStr>,
    waits: BTreeMap<u64, Wait>,
    /// How many of them have each name.
    awaited: BTreeMap<SmolStr, usize>,
    /// The names of the functions and writes that are under way.
    working: Vec<SmolStr>,
    /// Rises with everything that the handler does.
    moves: u64,
    /// The stored failures that the handler has got since it last began a function.
    failures: Vec<SmolStr>,
    /// All that it has got in this run.
    all_failures: Vec<SmolStr>,
    /// The checkpoints of errors after which this run has begun a step.
    passed: BTreeSet<SmolStr>,
    has_limits: bool,
    has_advanced: bool,
    has_remembered: bool,
    has_returned: bool,
    suspension: Option<Outcome>,
}

impl Journal {
    /// The journal of a run that begins with this.
    #[must_use]
    pub fn new(Snapshot { updates, checkpoints, events, .. }: Snapshot) -> Self {
        let replay = Replay::new(&checkpoints, events);
        let repaired_at = divergence::last_repair(replay.events());
        let mut journal = Self { replay, seen: Seen { updates, count: 0 }, ..Self::default() };
        for (name, stored) in checkpoints {
            let checkpoint = &stored.checkpoint;
            let is_early_signal = checkpoint.kind == CheckpointKind::Signal && checkpoint.due == 0;
            let is_left_behind = repaired_at.is_some_and(|time| checkpoint.began <= time);
            // The replay knows of those that have a number.
            if checkpoint.number().is_none() && !is_early_signal && !is_left_behind {
                journal.unreached.insert(name.clone());
            }
            journal.learn(name, stored);
        }
        journal.load_cancel();
        journal.load_path();
        journal
    }

    /// A checkpoint as the run knows it.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<&Stored> {
        self.checkpoints.get(name)
    }

    /// Whether a call has a stored result.
    #[must_use]
    pub fn is_done(&self, name: &str) -> bool {
        self.get(name).is_some_and(|stored| stored.checkpoint.state == CheckpointState::Done)
    }

    /// The name of the checkpoint that was begun last.
    #[must_use]
    pub fn newest_checkpoint(&self) -> Option<&SmolStr> {
        self.checkpoints.iter().max_by_key(|(_, stored)| stored.checkpoint.began).map(|(name, _)| name)
    }

    /// Takes in a checkpoint as the engine has it. An answer may be late, so an outcome is never undone.
    pub fn learn(&mut self, name: SmolStr, stored: Stored) {
        let is_pending = stored.checkpoint.is_pending();
        if is_pending && self.get(&name).is_some_and(|known| !known.checkpoint.is_pending()) {
            return;
        }
        if !is_pending {
            self.watched.remove(&name);
        } else if matches!(stored.checkpoint.kind, CheckpointKind::Signal | CheckpointKind::Call) {
            self.watched.insert(name.clone());
        }
        let was_accepted = self.get(&name).is_some_and(|known| known.checkpoint.is_accepted_signal());
        let is_message =
            stored.checkpoint.is_accepted_signal() && (name == CARRIED_SIGNAL || mailbox_of(&name).is_some());
        if is_message && !was_accepted {
            self.messages.0 += 1;
            self.messages.1 += stored.value.len();
        }
        self.has_limits |= stored.checkpoint.due > 0;
        self.bytes += stored.value.len();
        self.seen.count += u32::from(stored.checkpoint.order > 0);
        if let Some(before) = self.checkpoints.insert(name, stored) {
            self.bytes -= before.value.len();
            self.seen.count -= u32::from(before.checkpoint.order > 0);
        }
        self.moves += 1;
    }

    /// Takes in a checkpoint that this run has written.
    pub fn wrote(&mut self, name: SmolStr, mut stored: Stored) {
        let checkpoint = &mut stored.checkpoint;
        // As the engine does.
        if let Some(before) = self.get(&name).filter(|before| before.checkpoint.order > 0) {
            checkpoint.began = before.checkpoint.began;
        }
        let has_failed = checkpoint.failures > 0 && checkpoint.state != CheckpointState::Done;
        self.has_advanced |= !has_failed && checkpoint.number() != Some(UNORDERED);
        self.has_remembered |=
            checkpoint.state == CheckpointState::Done && checkpoint.number() == Some(UNORDERED);
        self.replay.go_live();
        self.written.insert(name.clone());
        self.learn(name, stored);
    }

    /// The updates that it has seen, and the checkpoints that may get updates, unless there are more than `most`.
    #[must_use]
    pub fn awaited(&self, most: usize) -> (u64, Vec<SmolStr>) {
        let names =
            if self.watched.len() <= most { self.watched.iter().cloned().collect() } else { Vec::new() };
        (self.seen.updates, names)
    }

    /// Takes in the awaited checkpoints, as they were at this count of updates, if they explain all of it.
    pub fn learn_updates(&mut self, updates: u64, mut found: Vec<(SmolStr, Stored)>) -> bool {
        // A time-out is a write of the run itself.
        let is_update = |state| !matches!(state, CheckpointState::Pending | CheckpointState::TimedOut);
        found.retain(|(name, stored)| self.watched.contains(name) && is_update(stored.checkpoint.state));
        let is_all = self.seen.updates + found.len() as u64 >= updates;
        if is_all {
            self.learn_all_updates(updates, found);
        }
        is_all
    }

    /// Takes in all checkpoints that the updates up to this count are about.
    pub fn learn_all_updates(&mut self, updates: u64, found: Vec<(SmolStr, Stored)>) {
        for (name, stored) in found {
            let is_from_outside =
                matches!(stored.checkpoint.kind, CheckpointKind::Signal | CheckpointKind::Call);
            let had_outcome = self.get(&name).is_some_and(|known| !known.checkpoint.is_pending());
            if is_from_outside && !had_outcome && !stored.checkpoint.is_pending() {
                // Calls wake up in any order.
                if self.open_names.contains(&name) && self.has_wait_for(&name) {
                    self.replay.arrive(&name, &stored.checkpoint);
                }
                self.learn(name, stored);
            }
        }
        self.seen.updates = self.seen.updates.max(updates);
    }

    /// About how much memory it takes.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.bytes + ENTRY_BYTES * self.checkpoints.len()
    }

    /// Logs what this run has written, if the journal is large enough to be cached. Returns whether it is.
    pub fn log_writes(&mut self, start: u32) -> bool {
        let is_large = self.checkpoints.len() >= MIN_CACHED_CHECKPOINTS;
        if is_large {
            let errors = self.checkpoints_of_unstored_errors().into_keys();
            let names = self.written.iter().cloned().chain(errors).collect();
            self.replay.log(Event::Suspended(RunWrites { start, names }));
        }
        is_large
    }

    /// What the engine has of it.
    #[must_use]
    pub fn snapshot(&self) -> Snapshot {
        Snapshot {
            updates: self.seen.updates,
            checkpoints: self.checkpoints.clone(),
            events: self.replay.stored().to_vec(),
            last_page: self.last_page.clone(),
            // The next run finds that out anew.
            has_output: false,
        }
    }

    /// Notes that the handler has reached a checkpoint. Returns false if it has used the name before in this run.
    pub fn reach(&mut self, name: &str) -> bool {
        self.moves += 1;
        self.unreached.remove(name);
        self.note_reaction();
        self.note_usage(name, 0);
        self.used.insert(name.into())
    }

    /// Lets the handler use a name again, because its function has failed.
    pub fn free(&mut self, name: &str) {
        self.used.remove(name);
    }

    /// From now on the limits of checkpoints are enforced. Release 0.2.0 has none, so a task that uses only `once` and
    /// `remember` gets a warning instead.
    pub const fn enforce_limits(&mut self) {
        self.has_limits = true;
    }

    /// See [`Journal::enforce_limits`].
    #[must_use]
    pub const fn has_limits(&self) -> bool {
        self.has_limits
    }

    /// Whether the failures before this run no longer count, because it has made progress.
    #[must_use]
    pub fn resets_failures(&self) -> bool {
        self.has_advanced && self.replay.is_further()
    }

    /// Whether a task that waits has stored another value by `remember` than in its last failed attempt.
    #[must_use]
    pub fn has_moved_cursor(&self) -> bool {
        self.has_limits && self.has_remembered && self.replay.is_further()
    }

    /// Lets the next run call each function of `once` again that has no result.
    pub fn release_errors(&mut self) {
        let checkpoints = &self.checkpoints;
        let kind_of = |name: &str| checkpoints.get(name).map(|stored| stored.checkpoint.kind);
        self.replay.release_errors(|name| kind_of(name).is_none_or(|kind| kind == CheckpointKind::Once));
    }

    /// The limit that a value of this size under this name would exceed, as a sentence.
    #[must_use]
    pub fn excess(&self, name: &str, size: usize) -> Option<String> {
        let before = self.get(name);
        // Otherwise a sender could keep the handler from storing its next step.
        let (message_count, message_bytes) = self.messages;
        if before.is_none() && self.checkpoints.len() - message_count >= MAX_CHECKPOINTS {
            return Some(format!(
                "the task has {MAX_CHECKPOINTS} checkpoints, which is the limit: split it into child tasks, or let it begin again"
            ));
        }
        let replaced = before.map_or(0, |before| before.value.len());
        let bytes = (self.bytes + size).saturating_sub(message_bytes + replaced);
        if bytes <= MAX_BYTES {
            return None;
        }
        let sizes = self.checkpoints.iter().map(|(name, stored)| (stored.value.len(), name.as_str()));
        let (most, largest) = sizes.chain([(size, name)]).max()?;
        Some(format!(
            "the checkpoints of the task have {bytes} bytes and the limit is {MAX_BYTES}; the largest is {} with {most}: \
             store large values elsewhere",
            quoted(largest)
        ))
    }

    /// A function or a write begins.
    pub fn begin_work(&mut self, name: &str) {
        self.moves += 1;
        self.working.push(name.into());
    }

    /// It has ended.
    pub fn end_work(&mut self, name: &str) {
        self.moves += 1;
        if let Some(position) = self.working.iter().position(|working| working == name) {
            self.working.swap_remove(position);
        }
    }

    /// Whether a function or a write is under way.
    #[must_use]
    pub const fn is_working(&self) -> bool {
        !self.working.is_empty()
    }

    /// Notes that the handler gets the failure of a checkpoint, which every run would get.
    pub fn hand_out_failure(&mut self, name: &str) {
        self.replay.note_stored_error();
        self.all_failures.push(name.into());
        self.failures.push(name.into());
    }

    /// Logs that the handler begins this step although it has got errors.
    pub fn go_past_failures(&mut self, step: &str) {
        let caught: Vec<_> = self
            .replay
            .failed_functions()
            .filter(|name| *name != step)
            .map(|name| caught_name(name))
            .collect();
        let unstored =
            if caught.is_empty() { BTreeMap::new() } else { self.checkpoints_of_unstored_errors() };
        for name in self.failures.iter().chain(&caught) {
            if !self.passed.insert(name.clone()) {
                continue;
            }
            let Some(stored) = self.checkpoints.get(name).or_else(|| unstored.get(name)) else { continue };
            if step_after(name, &stored.checkpoint, self.replay.events()).is_none() {
                let checkpoint_began = stored.checkpoint.began;
                self.replay.log(Event::WentPast(WentPast {
                    name: name.clone(),
                    checkpoint_began,
                    step: step.into(),
                }));
            }
        }
    }

    /// Whether it has got a stored failure since it last began a function.
    #[must_use]
    pub const fn has_stored_failure(&self) -> bool {
        !self.failures.is_empty()
    }

    /// Whether the handler has run a step after an error of this function. One that it has not waited for is of a parallel branch.
    #[must_use]
    pub fn has_gone_past(&self, function: &str) -> bool {
        let name = caught_name(function);
        let step =
            self.get(&name).and_then(|stored| step_after(&name, &stored.checkpoint, self.replay.events()));
        // A task that it has added has no checkpoint, and no call of that name.
        step.is_some_and(|step| self.replay.has_delivered(step) || !self.replay.has_begun(step))
    }

    /// The handler goes on after the failures that it has got.
    pub fn go_on(&mut self) {
        self.failures.clear();
    }

    /// Whether the handler has failed with the error of a checkpoint. A retry would fail in the same way.
    #[must_use]
    pub fn is_final(&self, error: &str) -> bool {
        self.failures.iter().any(|name| self.replay.is_blamed(name, error))
    }

    /// Adds an open wait, and returns its number.
    pub fn open(&mut self, wait: Wait) -> u64 {
        self.moves += 1;
        wait.names.iter().for_each(|name| *self.awaited.entry(name.clone()).or_default() += 1);
        self.waits.insert(self.moves, wait);
        self.moves
    }

    /// Removes it.
    pub fn close(&mut self, number: u64) {
        self.moves += 1;
        for name in self.waits.remove(&number).into_iter().flat_map(|wait| wait.names) {
            self.awaited.entry(name).and_modify(|waits| *waits -= 1);
        }
    }

    /// Whether an open wait has this name.
    #[must_use]
    pub fn has_wait_for(&self, name: &str) -> bool {
        self.awaited.get(name).is_some_and(|waits| *waits > 0)
    }

    /// When time alone ends a wait.
    #[must_use]
    pub fn due(&self, wait: &Wait) -> u64 {
        let checkpoints =
            wait.names.iter().filter_map(|name| self.get(name)).map(|stored| &stored.checkpoint);
        let sleeps = checkpoints.filter(|checkpoint| checkpoint.kind == CheckpointKind::Sleep);
        sleeps.map(|sleep| sleep.due).fold(wait.due, u64::min)
    }

    /// The checkpoint of a wait that got its outcome first, unless the time of the wait was over before.
    #[must_use]
    pub fn winner<'a>(&self, wait: &'a Wait, now: u64) -> Option<&'a SmolStr> {
        let ended = |name: &'a SmolStr| Some((self.get(name)?.checkpoint.ended_by(now)?, name));
        let (time, name) = wait.names.iter().filter_map(ended).min_by_key(|(time, _)| *time)?;
        (time <= wait.due).then_some(name)
    }

    /// Whether a wait has ended.
    #[must_use]
    pub fn is_over(&self, wait: &Wait, now: u64) -> bool {
        wait.due <= now || self.winner(wait, now).is_some()
    }

    /// A number that stays the same while the handler does nothing but wait; `None` if it does something else.
    #[must_use]
    pub fn idle_mark(&self) -> Option<u64> {
        (!self.waits.is_empty() && self.working.is_empty() && !self.has_returned && !self.replay.has_ready())
            .then_some(self.moves)
    }

    /// Takes in what the language shows. Returns whether that is new.
    pub fn report_branches(&mut self, branches: Branches) -> bool {
        let report = (branches, self.replay.ends());
        std::mem::replace(&mut self.reported, report) != report
    }

    /// What the language has shown. That all branches wait holds only until a call begins or ends.
    #[must_use]
    pub fn branches(&self) -> Branches {
        match self.reported {
            (Branches::Waiting(calls), ends)
                if calls != self.replay.open_calls() || ends != self.replay.ends() =>
            {
                Branches::Unknown
            }
            (branches, _) => branches,
        }
    }

    /// What it knows of an idle run. A pause before a retry is short if it has at most `longest_pause_ms` left.
    #[must_use]
    pub fn idleness(&self, now: u64, longest_pause_ms: u64) -> Idleness {
        Idleness {
            branches: self.branches(),
            is_long_sleep: self
                .waits
                .values()
                .all(|wait| wait.names.is_empty() && wait.due > now + LINGER_MS),
            has_short_pause: self
                .waits
                .values()
                .any(|wait| wait.is_retry_pause && wait.due <= now + longest_pause_ms),
            is_behind: self.is_behind(),
            expects_branch: self.late_branch_signal().is_none()
                || (self.is_behind() && self.had_late_branch()),
            ..Idleness::default()
        }
    }

    /// The signal by which a late branch wakes the task. `None` if the newest checkpoint is such a signal: then this run
    /// has waited for that branch as long as it can.
    #[must_use]
    pub fn late_branch_signal(&self) -> Option<String> {
        let name = |position: usize| format!("{LATE_BRANCH_PREFIX}{position})");
        let count = self.checkpoints.len();
        self.get(&name(count)).is_none().then(|| name(count + 1))
    }

    fn had_late_branch(&self) -> bool {
        let mut from_prefix = self.checkpoints.range(SmolStr::new(LATE_BRANCH_PREFIX)..);
        from_prefix.next().is_some_and(|(name, _)| name.starts_with(LATE_BRANCH_PREFIX))
    }

    /// Whether an earlier run has made a call, or got an outcome, that this one has not yet.
    #[must_use]
    pub fn is_behind(&self) -> bool {
        !self.unreached.is_empty() || self.replay.is_behind()
    }

    /// Whether the handler is at a point that an earlier run has passed.
    #[must_use]
    pub fn is_replaying(&self) -> bool {
        !self.replay.is_live() && !self.replay.is_new_work() && self.is_behind()
    }

    /// Whether the handler needs no permit in its worker now.
    #[must_use]
    pub fn may_lend_permit(&self) -> bool {
        !self.keeps_permit && self.idle_mark().is_some()
    }

    /// Lends its permit, if it may. Returns whether that is for the pause before a retry.
    pub fn lend_permit(&mut self) -> Option<bool> {
        self.needs_permit = false;
        self.has_lent_permit = self.may_lend_permit();
        self.has_lent_permit.then(|| self.waits.values().any(|wait| wait.is_retry_pause))
    }

    /// Whether a call now comes from a branch that the suspension of this run could not see. It says so only once.
    pub fn take_late_branch(&mut self) -> bool {
        self.suspended_with.take_if(|branches| *branches == Branches::Unknown).is_some()
    }

    /// Whether it was suspended although a branch was known to run.
    #[must_use]
    pub fn has_stopped_branch(&self) -> bool {
        self.suspended_with == Some(Branches::Running)
    }

    /// Suspends the run if it is idle, and none of its waits is over. Returns whether it did.
    pub fn suspend(&mut self, now: u64) -> bool {
        if self.idle_mark().is_none()
            || self.waits.values().any(|wait| self.is_over(wait, now) || self.cancel_ends_wait(wait))
        {
            return false;
        }
        let is_doubtful =
            self.branches() == Branches::Unknown && self.replay.is_live() && self.replay.are_all_overtaken();
        let latest = if is_doubtful { now + RECHECK_MS } else { NEVER };
        let due = self.waits.values().map(|wait| self.due(wait)).fold(latest, u64::min);
        let is_first = self.stop(self.wait_until(due));
        if is_first {
            self.suspended_with = Some(self.branches());
        }
        is_first
    }

    /// The handler has returned. Functions that are under way may end, but nothing begins or waits.
    pub const fn returned(&mut self) {
        self.has_returned = true;
    }

    /// See [`Journal::returned`].
    #[must_use]
    pub const fn has_returned(&self) -> bool {
        self.has_returned
    }

    /// Ends the run with this outcome, whatever its handler does from now on. Returns false if it is suspended already.
    pub fn stop(&mut self, outcome: Outcome) -> bool {
        let is_first = self.suspension.is_none();
        self.suspension.get_or_insert(outcome);
        is_first
    }

    /// The outcome of a run that lets its task wait until this time, or until an update.
    #[must_use]
    pub fn wait_until(&self, due: u64) -> Outcome {
        Outcome::Wait(due, self.seen.clone())
    }

    /// How the run ends, if it is suspended.
    #[must_use]
    pub const fn suspension(&self) -> Option<&Outcome> {
        self.suspension.as_ref()
    }
}

#[cfg(test)]
#[path = "journal_tests.rs"]
mod tests;
