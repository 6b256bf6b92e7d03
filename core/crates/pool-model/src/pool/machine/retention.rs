//! Retention: when tasks that have ended are deleted. Each is judged by the [`Retention`] of its group and kind, and counted only
//! with those of its own kind and tenant. So no other worker and no other flood shortens its stay.
//!
//! Both checks follow the index of ended tasks with a cursor, and cost nothing when a task ends. They also cover the tasks that
//! release 0.2.0 has ended.

use bytes::Bytes;

use super::super::NEVER;
use super::super::command::Swept;
use super::super::constants::PAGE_ENTRIES;
use super::super::keys::{self, Fields, Key};
use super::super::records::{AgeCursor, Hold, Holder, State, Task};
use super::super::retention::Retention;
use super::super::wire::Wire;
use super::{CONFLICT, DONE, Machine, Reply};

/// How many tasks a sweep counts, and how many it checks for their age. It deletes up to twice as many for their number.
pub const TASKS_PER_SWEEP: usize = 64;

/// Cancelled tasks are few and share a shelf with those that are done, so they are counted first.
const ENDED: [State; 3] = [State::Cancelled, State::Dead, State::Done];

fn add_cursor(cursors: &mut Vec<AgeCursor>, state: State, age: u64) {
    if !cursors.iter().any(|cursor| cursor.state == state && cursor.age == age) {
        cursors.push(AgeCursor { state, age, from: Bytes::new() });
    }
}

impl Machine<'_> {
    pub(super) fn retain(&mut self, members: u64, rows: &[(Bytes, Bytes)]) -> Reply {
        if members != self.header.members {
            return CONFLICT;
        }
        rows.iter().for_each(|(key, value)| self.put(key, value.clone()));
        // A task that a cursor has passed may be too old now.
        self.delete(keys::AGE_CURSORS);
        DONE
    }

    /// `own` is the retention of the worker that sweeps. It says when to look, not what to delete.
    pub(super) fn sweep(&mut self, own: &Retention) -> Reply {
        // A dead letter gets its task before it is dropped.
        if !self.follow_dead_letters() {
            return Reply::Swept(Swept::default());
        }
        let dead = self.header.dead;
        let is_counted = self.sweep_by_count(own);
        let expiry = self.sweep_by_age(own);
        self.forget_tokens(PAGE_ENTRIES);
        let token = self.first(&keys::token("")).map_or(NEVER, |(at, _)| at);
        Reply::Swept(Swept {
            next: if is_counted { expiry.min(token) } else { 0 },
            dropped: dead.saturating_sub(self.header.dead) as u32,
        })
    }

    fn retention_of(&self, task: &Task) -> Retention {
        self.stored_retention(task).unwrap_or(Retention::FOR_EVER)
    }

    pub(super) fn stored_retention(&self, task: &Task) -> Option<Retention> {
        let stored = self.record(&keys::retention(&task.head.group, &task.spec.kind));
        stored.or_else(|| self.record(keys::OTHER_RETENTION))
    }

    /// The task of an entry in the index of a final state.
    fn ended_task(&mut self, entry: &[u8]) -> Option<Task> {
        let (stamp, id) = keys::split(&entry[..1], entry);
        let task = self.listed_task(&entry[..1], stamp, id);
        let count = if entry[0] == State::Dead as u8 { &mut self.header.dead } else { &mut self.header.done };
        *count = count.saturating_sub(task.is_none().into());
        task
    }

    /// Puts tasks on their shelves, and trims those. No shelf is too long before the pool is. Returns whether all are counted.
    fn sweep_by_count(&mut self, own: &Retention) -> bool {
        let mut left = TASKS_PER_SWEEP;
        let mut shelves: Vec<(Key, State, Retention)> = Vec::new();
        for state in ENDED {
            let all = if state == State::Dead { self.header.dead } else { self.header.done };
            if all <= own.of_state(state).count || left == 0 {
                continue;
            }
            let cursor = keys::shelved([state as u8]);
            let entries = self.store.range(&[state as u8], &self.get(&cursor).unwrap_or_default(), left);
            left -= entries.len();
            for entry in entries {
                self.put(&cursor, entry.clone().then([0]).into());
                let Some(task) = self.ended_task(&entry) else { continue };
                let shelf = keys::shelf(&task);
                self.store.insert(shelf.clone().then(&entry[1..]));
                self.resize_shelf(&shelf, 1);
                if !shelves.iter().any(|(known, ..)| *known == shelf) {
                    shelves.push((shelf, state, self.retention_of(&task)));
                }
            }
        }
        let mut deletions = 2 * TASKS_PER_SWEEP;
        for (shelf, state, retention) in shelves {
            while deletions > 0 && self.trim_shelf(&shelf, state, &retention) {
                deletions -= 1;
            }
        }
        left > 0
    }

    fn resize_shelf(&mut self, shelf: &[u8], change: i64) {
        match self.record::<u64>(shelf).unwrap_or(0).saturating_add_signed(change) {
            0 => self.delete(shelf),
            size => self.put(shelf, size.encode()),
        }
    }

    /// To be called before a task leaves a final state.
    pub(super) fn unshelve(&mut self, task: &Task) {
        let state = [task.head.state as u8];
        if self.get(&keys::shelved(state)).is_some_and(|last| task.head.at <= keys::split(&state, &last).0) {
            let shelf = keys::shelf(task);
            self.store.remove(&shelf.clone().number(task.head.at).then(&*task.id));
            self.resize_shelf(&shelf, -1);
        }
    }

    /// Deletes the oldest task of a shelf if it has to go. Returns whether it did.
    fn trim_shelf(&mut self, shelf: &[u8], state: State, retention: &Retention) -> bool {
        let is_long = self.record::<u64>(shelf).unwrap_or(0) > retention.of_state(state).count;
        let is_crowded = state != State::Dead && self.header.done > retention.ceiling;
        let Some((stamp, id)) = self.first(shelf).filter(|_| is_long || is_crowded) else { return false };
        let task = self.task(&id).filter(|task| task.head.state.has_ended() && task.head.at == stamp);
        let Some(task) = task else {
            // Release 0.2.0 has deleted or resumed it.
            self.store.remove(&shelf.to_vec().number(stamp).then(id));
            self.resize_shelf(shelf, -1);
            return true;
        };
        let is_protected = stamp / 1_000 + retention.ids > self.now && (task.has_own_id() || !is_long);
        !is_protected && self.remove(task)
    }

    /// There is a cursor for each age that is in use. Returns when the next task reaches one.
    fn sweep_by_age(&mut self, own: &Retention) -> u64 {
        let mut cursors: Vec<AgeCursor> = self.record(keys::AGE_CURSORS).unwrap_or_default();
        ENDED.iter().for_each(|state| add_cursor(&mut cursors, *state, own.of_state(*state).age));
        let mut left = TASKS_PER_SWEEP;
        let mut next = NEVER;
        let mut at = 0;
        while at < cursors.len() {
            next = next.min(self.advance_cursor(&mut cursors, at, &mut left));
            at += 1;
        }
        self.put(keys::AGE_CURSORS, cursors.encode());
        next
    }

    fn advance_cursor(&mut self, cursors: &mut Vec<AgeCursor>, at: usize, left: &mut usize) -> u64 {
        let AgeCursor { state, age, from } = cursors[at].clone();
        for entry in self.store.range(&[state as u8], &from, *left + 1) {
            let ended = keys::split(&entry[..1], &entry).0 / 1_000;
            if ended + age > self.now {
                return ended + age;
            } else if *left == 0 {
                return 0;
            }
            *left -= 1;
            let Some(task) = self.ended_task(&entry) else { continue };
            let kept = self.retention_of(&task).of_state(state).age;
            if ended + kept > self.now {
                cursors[at].from = entry.then([0]).into();
                add_cursor(cursors, state, kept);
            } else if !self.remove(task) {
                return 0;
            }
        }
        NEVER
    }

    /// Deletes a task that has ended. Returns false if it has more followers to tell first.
    pub(super) fn remove(&mut self, mut task: Task) -> bool {
        if task.head.has_followers && !self.settle(&mut task, true) {
            return false;
        }
        self.set_state(&mut task, State::New, 0, 0);
        self.delete(&keys::body(&*task.id));
        if task.head.has_parts {
            self.collect(&keys::parts(&task));
        }
        if let Some(entry) = keys::own_id_entry(&task) {
            self.store.remove(&entry);
        }
        let spec = &task.spec;
        let is_own = |holder: Holder| holder.id == task.id && holder.until == 0;
        if spec.hold != Hold::None && self.record(&keys::unique(spec)).is_some_and(is_own) {
            self.delete(&keys::unique(spec));
        }
        if !spec.alias.is_empty() && self.get(&keys::alias(&*spec.alias)).is_some_and(|id| id == *task.id) {
            self.delete(&keys::alias(&*spec.alias));
        }
        true
    }
}
