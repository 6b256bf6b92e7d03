//! State changes of a task, with its entry, its accounts, its ready queue and the line of its key.

use bytes::Bytes;

use super::super::checkpoint::EXPIRED;
use super::super::constants::PAGE_ENTRIES;
use super::super::keys::{self, Class, Fields, Timer, part};
use super::super::records::{Cause, Line, Queue, Routing, State, Task};
use super::super::task::is_shadow;
use super::super::wire::Wire;
use super::super::{TaskId, WorkerId};
use super::{Machine, Notice, include};
use crate::pool::inspect::oldest::rank_offset;
use crate::pool::worker::routes;

/// A task's place in a ready queue. Its wait counts from when it was due; the microseconds keep tasks of one moment in order.
pub(super) fn rank(task: &Task) -> u64 {
    let due = task.head.order.max(task.head.since * 1_000 + task.head.order % 1_000);
    due + rank_offset(task.spec.priority)
}

fn has_line(task: &Task) -> bool {
    matches!(task.spec.routing, Routing::Ordered | Routing::Keyed)
}

impl Machine<'_> {
    /// Moves a task to a state, and saves it. [`State::New`] deletes it.
    pub(super) fn set_state(&mut self, task: &mut Task, state: State, at: u64, worker: WorkerId) {
        let before = task.head.state;
        if before != State::New {
            self.store.remove(&keys::entry(task));
        }
        if before.has_ended() {
            self.unshelve(task);
        }
        match before {
            State::Ready => {
                self.shrink_queue(&Class::key_of(task), &task.spec.tenant, task.head.at, task.id.as_bytes());
            }
            State::Done | State::Cancelled => {
                self.header.done = self.header.done.saturating_sub(1);
                self.unarchive(task);
            }
            State::Dead => self.header.dead = self.header.dead.saturating_sub(1),
            _ => {}
        }
        self.count(task, before, state);
        (task.head.state, task.head.at, task.head.worker) = (state, at, worker);
        match state {
            State::New => return self.delete(&keys::head(&*task.id)),
            State::Ready => {
                task.head.group = self.group_of(&task.spec.tenant);
                self.grow_queue(&Class::key_of(task), &task.spec.tenant, at, task.id.as_bytes());
                if task.spec.priority > 0 {
                    self.store.insert(keys::priority(&task.spec));
                }
            }
            State::Done | State::Cancelled => self.header.done += 1,
            State::Dead => self.header.dead += 1,
            _ if state.is_timed() || state == State::Open => self.header.due = self.header.due.min(at),
            _ => {}
        }
        self.store.insert(keys::entry(task));
        self.save(task);
    }

    fn grow_queue(&mut self, class: &[u8], tenant: &str, rank: u64, id: &[u8]) {
        self.before_queueing(class, tenant, (rank, id));
        let key = keys::queue(class, tenant);
        let mut queue = self.record(&key).unwrap_or_else(|| {
            let turn = self.stamp();
            self.store.insert(keys::turns(class).number(turn).then(tenant));
            Queue { turn, ..Queue::default() }
        });
        queue.size += 1;
        self.put(&key, queue.encode());
        if !queue.held {
            self.touch(class);
        }
    }

    pub(super) fn shrink_queue(&mut self, class: &[u8], tenant: &str, rank: u64, id: &[u8]) {
        self.after_unqueueing(class, tenant, (rank, id));
        let key = keys::queue(class, tenant);
        let Some(queue) = self.record::<Queue>(&key) else { return };
        if queue.size > 1 {
            return self.put(&key, Queue { size: queue.size - 1, ..queue }.encode());
        }
        self.delete(&key);
        self.store.remove(&keys::turns(class).number(queue.turn).then(tenant));
    }

    /// Notes that a class may have a task to start, unless merged classes stand for it.
    pub(super) fn touch(&mut self, class: &[u8]) {
        if !self.is_merged() || Class::parse(class).is_some_and(|class| class.mode != 0) {
            include(&mut self.touched, class);
        }
    }

    /// The worker in whose queue prefix a task belongs; 0 if it has none.
    pub(super) fn route(&self, task: &Task) -> WorkerId {
        if !matches!(task.spec.routing, Routing::Keyed | Routing::Resident) {
            return 0;
        }
        let group = self.group_of(&task.spec.tenant);
        routes::owner(|key| self.store.get(super::Table::Routes, key), &group, &task.spec).unwrap_or(0)
    }

    pub(super) fn make_ready(&mut self, task: &mut Task, rank: u64) {
        let worker = self.route(task);
        self.set_state(task, State::Ready, rank, worker);
    }

    /// Lets a task wait for `due` in the state `waiting`, or enters it if that time has come.
    pub(super) fn activate(&mut self, mut task: Task, due: u64, waiting: State) {
        let is_new = waiting == State::Delayed && task.head.starts == 0;
        // A retry after the deadline will not happen, so it does not keep its caller and its key waiting.
        let start = if is_new { self.now } else { due.max(self.now) };
        if (1..=start).contains(&task.head.deadline) {
            if self.ask_to_compensate(&mut task, EXPIRED) {
                self.enter(task);
            } else {
                self.end(task, State::Dead, Cause::Expired);
            }
        } else if due <= self.now {
            self.enter(task);
        } else {
            self.set_state(&mut task, waiting, due, 0);
            if is_new || task.spec.at_once > 1 {
                self.release_key(&mut task);
            }
        }
    }

    /// Puts a task that is due into its ready queue, or into the line of its key.
    pub(super) fn enter(&mut self, mut task: Task) {
        // A task that a deploy or a crash has cut short keeps its place.
        let kept = (task.head.state == State::Running).then(|| rank(&task));
        let kept = self.rank_of_waking(&task).or(kept);
        task.head.since = match task.head.state {
            State::New => task.head.order / 1_000,
            state if state.is_timed() => task.head.at.min(self.now),
            _ => self.now,
        };
        let rank = kept.unwrap_or_else(|| rank(&task));
        if !has_line(&task) {
            return self.make_ready(&mut task, rank);
        }
        let key = keys::line(&task.spec);
        let line: Line = self.record(&key).unwrap_or_default();
        if task.head.holds_key && line.holders <= task.spec.at_once {
            self.make_ready(&mut task, rank);
        } else if line.holders == 0 {
            self.admit(task);
        } else {
            // If it holds the key, so does a handler that ran past its time limit. It waits for that one.
            self.set_state(&mut task, State::InLine, 0, 0);
            if task.head.holds_key { self.release_key(&mut task) } else { self.advance_line(&key) }
        }
    }

    /// Gives a task a place of its key. Returns a rank behind that of the other holders.
    pub(super) fn take_key(&mut self, task: &mut Task) -> u64 {
        if !has_line(task) {
            return 0;
        }
        let key = keys::line(&task.spec);
        let line: Line = self.record(&key).unwrap_or_default();
        let rank = rank(task).max(line.rank + 1);
        let last = if is_shadow(&task.id) { line.last } else { Some(task.id.clone()) };
        self.put(&key, Line { holders: line.holders + 1, rank, last }.encode());
        task.head.holds_key = true;
        rank
    }

    fn admit(&mut self, mut task: Task) {
        let rank = self.take_key(&mut task);
        self.make_ready(&mut task, rank);
    }

    /// Frees the place that a task has in its key. This may admit the task itself, so the caller must not save it afterwards.
    pub(super) fn release_key(&mut self, task: &mut Task) {
        if !std::mem::take(&mut task.head.holds_key) {
            return;
        }
        if task.head.state != State::New {
            self.save(task);
        }
        let key = keys::line(&task.spec);
        match self.record::<Line>(&key).filter(|line| line.holders > 1) {
            Some(line) => self.put(&key, Line { holders: line.holders - 1, ..line }.encode()),
            None => self.delete(&key),
        }
        self.advance_line(&key);
    }

    fn advance_line(&mut self, key: &[u8]) {
        while let Some((order, id)) = self.first(key) {
            let Some(task) = self.listed_task(key, order, &id) else { continue };
            if self.record::<Line>(key).is_some_and(|line| line.holders >= task.spec.at_once) {
                return;
            }
            self.admit(task);
        }
    }

    /// Ends a task in a final state.
    pub(super) fn end(&mut self, task: Task, state: State, cause: Cause) {
        self.end_with_body(task, state, cause, Bytes::new());
    }

    /// `body` is the one that the result of the task has replaced.
    pub(super) fn end_with_body(&mut self, mut task: Task, state: State, cause: Cause, body: Bytes) {
        if task.head.deadline > 0 {
            self.store.remove(&keys::timer(task.head.deadline, Timer::Deadline, &*task.id));
        }
        task.head.cause = cause;
        let stamp = self.stamp();
        let worker = if state == State::Done { task.head.worker } else { 0 };
        self.set_state(&mut task, state, stamp, worker);
        // Its followers enter the line before the key is free, or later tasks of the key would overtake them.
        if state == State::Done && task.head.holds_key && task.head.has_followers {
            self.settle(&mut task, false);
        }
        self.release_key(&mut task);
        if task.is_resident() {
            self.delete_listed(&keys::of_tenant(keys::RESIDENTS, &task.spec.key, &task.spec.tenant));
        }
        self.clear_step_failure(&task, None);
        if state == State::Dead {
            self.synced.given_up.push(task.id.clone());
            self.note_death();
        } else {
            self.archive(&task, body);
        }
        if state != State::Dead && task.head.has_parts {
            let needless = if self.summary(&task).keeps { part::CHILD } else { part::TRANSIENT };
            self.collect(&keys::parts(&task).then(needless));
        }
        if task.head.has_followers {
            self.set_timer(self.now, Timer::Followers, &*task.id);
        }
        self.notices.push(Notice::Changed(task.id));
    }

    /// Parks a task, or makes it a dead letter.
    pub(super) fn give_up(&mut self, mut task: Task, cause: Cause) {
        if !task.spec.parks {
            return self.end(task, State::Dead, cause);
        }
        task.head.cause = cause;
        let stamp = self.stamp();
        self.set_state(&mut task, State::Parked, stamp, 0);
        if task.spec.at_once > 1 {
            self.release_key(&mut task);
        }
        self.synced.given_up.push(task.id);
    }

    /// Deletes a part, and lets go of the shared result or the child that it refers to.
    pub(super) fn delete_part(&mut self, key: &[u8]) {
        let mut name = Bytes::copy_from_slice(key);
        let is_part =
            <(u8, (u64, TaskId))>::read(&mut name).is_some_and(|(letter, _)| letter == keys::letter::PARTS);
        if is_part && name.starts_with(part::SHARED_INPUT) {
            self.release_result(key);
        } else if is_part
            && name.starts_with(part::CHILD)
            && let Some(child) = self.get(key)
        {
            self.set_timer(self.now, Timer::Orphan, child);
        }
        self.delete_listed(key);
    }

    /// Deletes the parts with a prefix.
    pub(super) fn collect(&mut self, prefix: &[u8]) {
        let parts = self.page(prefix, PAGE_ENTRIES);
        parts.iter().for_each(|part| self.delete_part(part));
        if parts.len() == PAGE_ENTRIES {
            self.set_timer(self.now, Timer::Garbage, prefix);
        }
    }
}
