//! Checkpoints, signals, and tasks that wait for them.
//!
//! Guarantees: a checkpoint has one outcome. A task waits only if its run has seen all updates, and each update ends the wait.
//! So no wake-up is lost.

use bytes::Bytes;
use smol_str::SmolStr;

use crate::pool::NEVER;
use crate::pool::checkpoint::{
    CANCEL_SIGNAL, Checkpoint, CheckpointKind, CheckpointState, MAX_BYTES, MAX_CHECKPOINTS, Restart, Seen,
    StepFailure, Stored, Summary,
};
use crate::pool::command::{End, Guarded, Record, Signal};
use crate::pool::durable::mailbox::renumber;
use crate::pool::keys::{self, Fields, part};
use crate::pool::machine::{CONFLICT, DONE, FENCED, Machine, NOT_FOUND, Reply, UPGRADE_DELAY_MS};
use crate::pool::records::{State, Task};
use crate::pool::task::updates_of;
use crate::pool::wire::Wire;

impl Machine<'_> {
    pub(crate) fn checkpoint(&self, task: &Task, name: &[u8]) -> Option<Stored> {
        let key = |part| keys::parts(task).then(part).then(name);
        Stored::of_parts(self.record(&key(part::CHECKPOINT)), self.get(&key(part::STEP)))
    }

    pub(crate) fn summary(&self, task: &Task) -> Summary {
        self.record(&keys::parts(task).then(part::SUMMARY)).unwrap_or_default()
    }

    fn change_summary(&mut self, task: &mut Task, change: impl FnOnce(&mut Summary)) {
        let mut summary = self.summary(task);
        change(&mut summary);
        self.put_part(task, part::SUMMARY, summary.encode());
    }

    /// Stores a checkpoint in the place of what has its name. The caller saves the task.
    pub(crate) fn put_checkpoint(&mut self, task: &mut Task, name: &[u8], new: Stored) {
        let Stored { mut checkpoint, value } = new;
        let before = self.checkpoint(task, name).filter(|before| before.checkpoint.order > 0);
        if let Some(before) = &before {
            checkpoint.order = before.checkpoint.order;
            checkpoint.began = before.checkpoint.began;
        } else {
            checkpoint.order = self.stamp();
        }
        checkpoint.ended = if checkpoint.is_pending() { 0 } else { self.now };
        self.change_summary(task, |summary| {
            summary.count += u32::from(before.is_none());
            let replaced = before.map_or(0, |before| before.value.len() as u64);
            summary.bytes = summary.bytes.saturating_sub(replaced) + value.len() as u64;
        });
        self.put_part(task, part::CHECKPOINT.to_vec().then(name), checkpoint.encode());
        if checkpoint.state == CheckpointState::Done {
            self.put_part(task, part::STEP.to_vec().then(name), value);
        }
    }

    /// Stores what a run has recorded, and saves its task.
    pub(crate) fn put_recorded(&mut self, task: &mut Task, record: &Record, new: Stored) {
        // A task that gets further is not what has killed its workers.
        if !record.replaces && !new.checkpoint.is_pending() {
            task.head.crashes = 0;
        }
        self.put_checkpoint(task, record.name.as_bytes(), new);
        self.change_summary(task, |summary| summary.keeps = record.keeps);
        self.save(task);
    }

    pub(crate) fn record_checkpoint(&mut self, record: &Record) -> Reply {
        let Some(mut task) = self.claimed(&record.claim, State::Running) else { return FENCED };
        let new = &record.new.checkpoint;
        let stays = |Stored { checkpoint, .. }: &Stored| {
            !(checkpoint.may_become(new) || (record.replaces && checkpoint.kind == new.kind))
        };
        if let Some(stored) = self.checkpoint(&task, record.name.as_bytes()).filter(stays) {
            return Reply::Stored(stored);
        }
        if new.is_pending() && !self.upgrade(UPGRADE_DELAY_MS) {
            return Reply::OldRelease(());
        }
        if new.kind == CheckpointKind::Once && new.state == CheckpointState::Done && !record.replaces {
            self.clear_step_failure(&task, Some(&record.name));
        }
        self.put_recorded(&mut task, record, record.new.clone());
        DONE
    }

    /// A write behind a lost one would leave a path that no replay can follow.
    pub(crate) fn apply_guarded(&mut self, guarded: &Guarded) -> Reply {
        let Some(task) = self.claimed(&guarded.claim, State::Running) else { return FENCED };
        let last_write = self.get(&keys::parts(&task).then(&guarded.part));
        let has_last_write = last_write.is_some_and(|value| value.starts_with(&guarded.prefix));
        if !has_last_write || self.summary(&task).updates < guarded.updates {
            return FENCED;
        }
        guarded.inner().map_or(CONFLICT, |command| self.run(&command))
    }

    /// Forgets the last failure of a step, because the task has ended or this step has succeeded.
    pub(crate) fn clear_step_failure(&mut self, task: &Task, succeeded: Option<&str>) {
        if !task.head.has_parts {
            return;
        }
        let key = keys::parts(task).then(part::STEP_FAILURE);
        let Some(StepFailure { retried_step, .. }) = self.record(&key) else { return };
        if retried_step.is_empty() || succeeded.is_none_or(|step| step == retried_step) {
            self.delete_listed(&key);
            self.store.remove(&keys::failing(&*task.id));
        }
    }

    /// `due` is that of the wait for it.
    pub(crate) fn new_signal(&self, due: u64) -> Checkpoint {
        let state = CheckpointState::Done;
        Checkpoint { kind: CheckpointKind::Signal, state, began: self.now, due, ..Checkpoint::default() }
    }

    pub(crate) fn send_signal(&mut self, signal: &Signal) -> Reply {
        if let Some(reply) = self.repeated(&signal.token) {
            return reply;
        }
        let Some(mut task) = self.task(&*signal.id) else { return NOT_FOUND };
        if task.head.state.has_ended() || task.is_resident() {
            return CONFLICT;
        }
        let name = signal.name.as_bytes();
        let stored = self.checkpoint(&task, name);
        let done = self.new_signal(stored.as_ref().map_or(0, |old| old.checkpoint.due));
        let summary = self.summary(&task);
        let count = summary.count as usize + usize::from(stored.is_none());
        let is_closed = |old: &Stored| !old.checkpoint.may_become(&done) || old.checkpoint.due <= self.now;
        if let Some(stored) = stored.filter(is_closed) {
            return Reply::Stored(stored);
        } else if count > MAX_CHECKPOINTS || summary.bytes as usize + signal.value.len() > MAX_BYTES {
            return Reply::Limited(Bytes::new());
        } else if !self.upgrade(UPGRADE_DELAY_MS) {
            return Reply::OldRelease(());
        }
        let reply = self.note(&signal.token, &task);
        self.put_checkpoint(&mut task, name, Stored { checkpoint: done, value: signal.value.clone() });
        self.announce(task, name);
        reply
    }

    /// Logs that a checkpoint was changed from outside, and saves its task.
    pub(crate) fn add_update(&mut self, task: &mut Task, name: &[u8]) {
        self.change_summary(task, |summary| summary.updates += 1);
        let updates = part::UPDATES.to_vec().number(self.summary(task).updates);
        self.put_part(task, updates, Bytes::copy_from_slice(name));
        self.save(task);
    }

    /// Wakes a task whose checkpoint has got its outcome from outside, or has its run look at that.
    pub(crate) fn announce(&mut self, mut task: Task, name: &[u8]) {
        self.add_update(&mut task, name);
        match task.head.state {
            State::Waiting => self.enter(task),
            State::Running => self.signal_worker(task.head.worker, &updates_of(&task.id)),
            _ => {}
        }
    }

    /// Ends a run that has only waits left.
    pub(crate) fn suspend_run(&mut self, mut task: Task, end: &End) {
        let summary = self.summary(&task);
        let has_seen_all = Seen::decode(end.value.clone())
            .is_some_and(|seen| seen.updates == summary.updates && seen.count <= summary.count);
        let is_due = end.at <= self.now || (1..=self.now).contains(&task.head.deadline);
        task.head.crashes = 0;
        // A diverged workflow may be the first task of its pool that waits.
        if !has_seen_all || is_due || !self.upgrade(UPGRADE_DELAY_MS) {
            return self.requeue(task, 0);
        }
        self.set_state(&mut task, State::Waiting, end.at.min(NEVER), 0);
        // Its children need the key, and could never start if waiting parents held all its places.
        if task.spec.at_once > 1 && self.get(&keys::parts(&task).then(part::SHARES_KEY)).is_some() {
            self.release_key(&mut task);
        }
    }

    /// The signals that have come after this count of updates. `None` if the handler has to run once more to see them.
    fn late_signals(&self, task: &Task, seen: u64) -> Option<Vec<(SmolStr, Bytes)>> {
        let mut signals = Vec::new();
        for number in seen..seen + self.summary(task).updates.checked_sub(seen)? {
            // Release 0.3.0 logs no name.
            let name = self.get(&keys::parts(task).then(part::UPDATES).number(number + 1))?;
            if name == CANCEL_SIGNAL {
                return None;
            }
            if let Some(signal) = self.checkpoint(task, &name).filter(|it| it.checkpoint.is_accepted_signal())
            {
                signals.push((keys::text(&name), signal.value));
            }
        }
        Some(signals)
    }

    /// Starts a task afresh, with the signals that its run has not taken, and those that have come since.
    pub(crate) fn begin_again(&mut self, mut task: Task, restart: &Bytes) {
        let Some(Restart { updates, body, mut signals }) = Restart::decode(restart.clone()) else {
            return self.requeue(task, 0);
        };
        let Some(late) = self.late_signals(&task, updates) else { return self.requeue(task, 0) };
        if !late.is_empty() {
            signals.extend(late);
            renumber(&mut signals);
        }
        self.clear_step_failure(&task, None);
        let lasting = [part::COMPENSATES, part::DEAD_LETTER, part::PUBLISHED]
            .map(|name| (name, self.get(&keys::parts(&task).then(name))));
        // Parts and links to children belong to the order, so a new one drops them.
        self.collect(&keys::parts(&task));
        task.head.order = self.stamp();
        task.head.has_parts = false;
        task.head.crashes = 0;
        self.put_body(&mut task, &body);
        for (name, value) in lasting {
            if let Some(value) = value {
                self.put_part(&mut task, name, value);
            }
        }
        for (name, value) in signals {
            self.put_checkpoint(&mut task, name.as_bytes(), Stored { checkpoint: self.new_signal(0), value });
        }
        self.requeue(task, 0);
    }

    /// Deletes a checkpoint. The caller saves the task.
    pub(crate) fn forget(&mut self, task: &mut Task, name: &[u8]) {
        let Some(stored) = self.checkpoint(task, name) else { return };
        for part in [part::CHILD, part::CHECKPOINT, part::STEP] {
            self.delete_part(&keys::parts(task).then(part).then(name));
        }
        if stored.checkpoint.order > 0 {
            self.change_summary(task, |summary| {
                summary.count = summary.count.saturating_sub(1);
                summary.bytes = summary.bytes.saturating_sub(stored.value.len() as u64);
            });
        }
    }
}
