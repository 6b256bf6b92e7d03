//! Completion, cancellation and resumption of tasks.

use super::super::WorkerId;
use super::super::checkpoint::CANCELLED;
use super::super::command::{End, Ending, Resume, Write};
use super::super::constants::HEALTHY_RESIDENT_MS;
use super::super::keys::{self, Fields, part};
use super::super::records::{Cause, Head, Hold, State, Task};
use super::super::task::{is_shadow, shadow};
use super::super::wire::Wire;
use super::{CONFLICT, DONE, FENCED, Machine, NOT_FOUND, Notice, Reply};
use crate::pool::inspect::attempts::{self, Failure};
use crate::pool::inspect::log;

impl Machine<'_> {
    pub(super) fn end_run(&mut self, end: &End, state: State) -> Reply {
        let Some(mut task) = self.claimed(&end.claim, state) else { return FENCED };
        if is_shadow(&task.id) {
            self.requeue(task, 0);
            return DONE;
        }
        if end.lingers {
            self.cast_shadow(&task);
        }
        task.head.failures = end.failures;
        if matches!(end.ending, Ending::Done | Ending::Discard) {
            task.head.discards = end.ending == Ending::Discard;
            self.succeed(task, &end.value);
            return DONE;
        }
        let has_failed = !end.value.is_empty() && !matches!(end.ending, Ending::Wait | Ending::Again);
        if has_failed {
            self.record_failure(&mut task, Some(&end.value));
        }
        match end.ending {
            Ending::Compensated => self.end_compensated(task),
            Ending::Wait if !task.head.cancelled => self.suspend_run(task, end),
            Ending::Again if !task.head.cancelled => self.begin_again(task, &end.value),
            Ending::Held => {
                self.uncount_start(&task);
                let since = task.head.since;
                self.requeue_in(task, 0, State::Delayed);
                // It has waited all this time, so it also keeps its place if it is sent back again.
                if let Some(mut task) = self.task(&*end.claim.id).filter(|task| !task.head.state.has_ended())
                {
                    task.head.since = since;
                    self.save(&task);
                }
                self.return_turn(&end.claim.id);
            }
            Ending::Requeue if !has_failed => self.requeue_in(task, end.at, State::Delayed),
            Ending::GiveUp if !task.head.cancelled => self.give_up(task, Cause::Failed),
            Ending::Open if !task.head.cancelled => self.set_state(&mut task, State::Open, end.at, 0),
            ending => {
                if ending == Ending::Unstarted {
                    self.undo_start(&mut task);
                }
                self.requeue(task, end.at);
            }
        }
        DONE
    }

    /// Stores a failed run: with its error, or without if its worker has died.
    fn record_failure(&mut self, task: &mut Task, error: Option<&bytes::Bytes>) {
        let [before, stored] =
            [part::ERROR, part::FAILURES].map(|name| self.get(&keys::parts(task).then(name)));
        let replaced = before.filter(|before| error.is_some_and(|error| error != before)).unwrap_or_default();
        let (Head { starts: number, fence, worker, .. }, crashed) = (task.head.clone(), error.is_none());
        let failure = Failure { number, fence, ended: self.now, worker, crashed, replaced };
        self.put_part(task, part::FAILURES, attempts::append(stored, failure));
        if let Some(error) = error {
            self.put_part(task, part::ERROR, error.clone());
        } else if let Some(location) = self.get(&keys::location(worker)) {
            self.put_part(task, attempts::location_part(number), [number.encode(), location].concat().into());
        }
        self.tally(task, |tally| if crashed { tally.crashed_total += 1 } else { tally.failed_total += 1 });
    }

    /// Adds a copy of a running task that limits and its key count until its handler has returned.
    pub(super) fn cast_shadow(&mut self, task: &Task) {
        let head = Head { state: State::New, has_parts: false, has_followers: false, ..task.head.clone() };
        let mut copy = Task { id: shadow(head.fence), head, spec: task.spec.clone() };
        self.take_key(&mut copy);
        self.set_state(&mut copy, State::Running, task.head.at, task.head.worker);
    }

    pub(super) fn succeed(&mut self, task: Task, result: &bytes::Bytes) {
        let is_kept = !result.is_empty() && (!task.head.discards || task.head.has_followers);
        let body = self.body_for_archive(&task);
        self.store.set(super::Table::Records, &keys::body(&*task.id), is_kept.then(|| result.clone()));
        self.end_with_body(task, State::Done, Cause::Failed, body);
    }

    /// Takes a task from its worker. It runs again from `due` on, unless nobody wants that.
    pub(super) fn requeue(&mut self, task: Task, due: u64) {
        self.requeue_in(task, due, State::Retrying);
    }

    fn requeue_in(&mut self, mut task: Task, due: u64, waiting: State) {
        if is_shadow(&task.id) {
            self.set_state(&mut task, State::New, 0, 0);
            self.release_key(&mut task);
        } else if task.head.cancelled || (due > self.now && self.is_superseded(&task)) {
            self.end(task, State::Cancelled, Cause::Failed);
        } else if self.has_stopped(&task) {
            self.succeed(task, &bytes::Bytes::new());
        } else if task.head.crashes > task.spec.crashes {
            self.give_up(task, Cause::Crashed);
        } else {
            self.activate(task, due, waiting);
        }
    }

    /// Takes a task from a worker that has died.
    pub(super) fn crash(&mut self, mut task: Task) {
        if !is_shadow(&task.id) {
            self.record_failure(&mut task, None);
        }
        let was_healthy = task.is_resident() && self.now > task.head.at + HEALTHY_RESIDENT_MS;
        task.head.crashes = if was_healthy { 1 } else { task.head.crashes + 1 };
        let pauses = task.is_resident() && (task.head.crashes > 1 || task.spec.crashes <= 2);
        let due = if pauses { self.now + resident_pause(&task) } else { 0 };
        self.requeue(task, due);
    }

    pub(super) fn write(&mut self, write: &Write) -> Reply {
        let Some(mut task) = self.claimed(&write.claim, State::Running) else { return FENCED };
        // The cancel has come first, so the handler must not begin anything that it would have to undo.
        if write.part == part::COMPENSATES && task.head.cancelled {
            return CONFLICT;
        }
        if write.part == part::STEP_FAILURE {
            self.store.insert(keys::failing(&*task.id));
            self.tally(&task, |tally| tally.failed_total += 1);
        }
        let value = match write.part == part::LOG {
            true => log::append(self.get(&keys::parts(&task).then(part::LOG)), &write.value),
            false => write.value.clone(),
        };
        self.put_part(&mut task, &write.part, value);
        self.save(&task);
        if write.part == part::PROGRESS {
            self.notices.push(Notice::Changed(task.id));
        }
        DONE
    }

    pub(super) fn cancel(&mut self, id: &str) -> Reply {
        let Some(mut task) = self.task(id) else {
            // This is the way to delete a record that is unreadable.
            let exists = self.get(&keys::head(id)).is_some();
            [keys::head(id), keys::body(id)].iter().for_each(|key| self.delete(key));
            return if exists { DONE } else { NOT_FOUND };
        };
        if self.interrupt(&task, CANCELLED) {
            return DONE;
        }
        match task.head.state {
            // Only a sync takes the claims of a dead worker back, and the pool may have no other worker.
            State::Running if self.session(task.head.worker).is_none() => {
                task.head.cancelled = true;
                self.crash(task);
            }
            State::Running if task.head.cancelled => return Reply::Existing(task.id),
            State::Running => {
                task.head.cancelled = true;
                self.save(&task);
                self.signal(&task);
                return Reply::Existing(task.id);
            }
            state if state.has_ended() => {}
            _ => self.end(task, State::Cancelled, Cause::Failed),
        }
        DONE
    }

    /// Has the worker of a running task look at it.
    pub(super) fn signal(&mut self, task: &Task) {
        self.signal_worker(task.head.worker, &task.id);
    }

    pub(super) fn signal_worker(&mut self, worker: WorkerId, subject: &str) {
        self.header.woken = self.stamp();
        self.store.insert(keys::signals(worker).number(self.header.woken).then(subject));
        self.notify(Notice::Wake(worker));
    }

    /// `fence` is that of a repair, whose caller has read the checkpoints.
    pub(super) fn resume(&mut self, resume: &Resume, fence: Option<u64>) -> Reply {
        if let Some(reply) = self.repeated(&resume.token) {
            return reply;
        }
        let Some(mut task) = self.task(&*resume.id) else { return NOT_FOUND };
        match task.head.state {
            _ if fence.is_some_and(|fence| fence != task.head.fence) => return CONFLICT,
            State::Parked => {}
            _ if task.is_between_runs() => {}
            State::Waiting if !resume.forget.is_empty() || !resume.body.is_empty() => {}
            State::Cancelled if !self.can_undo_cancel(&task, fence.is_some()) => return CONFLICT,
            State::Dead | State::Cancelled => {
                let is_taken = self.name_holder(&task).is_some_and(|holder| holder != task.id);
                if is_taken || self.is_outdated(&task) {
                    return CONFLICT;
                }
                if task.spec.hold != Hold::Time {
                    self.take_names(&task, 0);
                }
            }
            _ => return CONFLICT,
        }
        let reply = self.note(&resume.token, &task);
        task.head.cancelled = false;
        if task.head.state.has_ended() {
            self.rejoin_batch(&mut task);
        }
        resume.forget.iter().for_each(|name| self.forget(&mut task, name.as_bytes()));
        if !resume.body.is_empty() {
            self.put_body(&mut task, &resume.body);
        }
        if task.head.deadline <= self.now {
            task.head.deadline = 0;
        }
        self.watch_deadline(&task);
        self.enter_with_all_retries(task);
        reply
    }

    pub(super) fn enter_with_all_retries(&mut self, mut task: Task) {
        task.head.failures = 0;
        task.head.crashes = 0;
        task.head.cause = Cause::Failed;
        self.enter(task);
    }

    /// A cancelled task has lost its messages and what its predecessors gave it. A repair needs all of its checkpoints, and a
    /// new beginning needs them all deleted.
    fn can_undo_cancel(&self, task: &Task, is_repair: bool) -> bool {
        let are_checkpoints_right = if is_repair {
            self.summary(task).keeps
        } else {
            self.page(&keys::parts(task).then(part::TRANSIENT), 1).is_empty()
        };
        let has_followed = task.head.pending > 0 || task.head.cause == Cause::Predecessor;
        are_checkpoints_right && !has_followed && !task.is_resident()
    }
}

/// Residents cannot run apart, so they come back one after the other, later after each crash, and in the reverse order after the
/// next one. Thus each sound one is once behind the culprit, misses that crash, and does not reach its limit with it.
#[must_use]
pub fn resident_pause(task: &Task) -> u64 {
    let spare = task.spec.crashes.saturating_sub(task.head.crashes);
    let hash = task.id.bytes().fold(0, |hash, byte| (hash * hash + u64::from(byte)) * 40_503 % 65_521);
    let position = if spare % 4 < 2 { hash / 256 } else { hash % 256 };
    let position = if spare.is_multiple_of(2) { position } else { 255 - position };
    (1_000 << task.head.crashes.min(6)) * (16 + position) / 128
}
