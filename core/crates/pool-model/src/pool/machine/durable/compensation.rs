//! A cancel or an expiry of a task that compensates. It becomes a signal, and the task ends when its handler has dealt with that.

use bytes::Bytes;

use crate::pool::checkpoint::{CANCEL_SIGNAL, EXPIRED, Stored};
use crate::pool::keys::{self, Fields, Timer, part};
use crate::pool::machine::Machine;
use crate::pool::records::{Cause, State, Task};
use crate::pool::task::updates_of;

impl Machine<'_> {
    /// The signal of a task that was asked to compensate.
    pub(crate) fn cancel_signal(&self, task: &Task) -> Option<Stored> {
        self.checkpoint(task, CANCEL_SIGNAL.as_bytes())
    }

    fn compensates(&self, task: &Task) -> bool {
        task.head.has_parts && self.get(&keys::parts(task).then(part::COMPENSATES)).is_some()
    }

    /// Stores the signal, and takes away the task's deadline. Returns false if the task does not compensate.
    pub(crate) fn ask_to_compensate(&mut self, task: &mut Task, cause: &'static str) -> bool {
        if !self.compensates(task) {
            return false;
        }
        self.store.remove(&keys::timer(task.head.deadline, Timer::Deadline, &*task.id));
        task.head.deadline = 0;
        let signal = Stored { checkpoint: self.new_signal(0), value: Bytes::from_static(cause.as_bytes()) };
        self.put_checkpoint(task, CANCEL_SIGNAL.as_bytes(), signal);
        self.add_update(task, CANCEL_SIGNAL.as_bytes());
        true
    }

    /// Has a task compensate as soon as it can. Returns false if the caller has to end it instead.
    pub(crate) fn interrupt(&mut self, task: &Task, cause: &'static str) -> bool {
        let state = task.head.state;
        if state.has_ended() || !self.compensates(task) {
            return false;
        }
        if self.cancel_signal(task).is_some() {
            // A parked one has failed to compensate.
            return state != State::Parked;
        }
        let mut task = task.clone();
        self.ask_to_compensate(&mut task, cause);
        if state == State::Running {
            self.signal_worker(task.head.worker, &updates_of(&task.id));
        } else if state.is_timed() || matches!(state, State::Parked | State::Open) {
            self.enter_with_all_retries(task);
        }
        true
    }

    pub(crate) fn end_compensated(&mut self, task: Task) {
        if self.cancel_signal(&task).is_some_and(|signal| signal.value == EXPIRED) {
            self.end(task, State::Dead, Cause::Expired);
        } else {
            self.end(task, State::Cancelled, Cause::Failed);
        }
    }
}
