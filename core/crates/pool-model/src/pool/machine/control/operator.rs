//! The commands of an operator: pause, run now and delete; and the reports that workers leave for operators.

use bytes::Bytes;

use crate::pool::NEVER;
use crate::pool::command::Report;
use crate::pool::keys;
use crate::pool::machine::{CONFLICT, DONE, FENCED, Machine, NOT_FOUND, Reply, Table, include};
use crate::pool::records::{Cause, State};
use crate::pool::task::is_shadow;

impl Machine<'_> {
    pub(crate) fn pause(&mut self, name: &[u8], paused: bool) -> Reply {
        if name.starts_with(keys::SCHEDULES) {
            return self.pause_schedule(name, paused);
        }
        self.store.set(Table::Limits, &keys::pause(name), paused.then(Bytes::new));
        if !paused {
            self.end_holds(name, NEVER);
        }
        include(&mut self.freed, name);
        DONE
    }

    pub(crate) fn run_now(&mut self, id: &str) -> Reply {
        let Some(task) = self.task(id) else { return NOT_FOUND };
        if !task.head.state.is_timed() {
            return CONFLICT;
        }
        self.enter(task);
        DONE
    }

    pub(crate) fn report(&mut self, report: &Report) -> Reply {
        if self.session(report.worker).is_none() {
            return FENCED;
        }
        if !report.member.is_empty() {
            self.put(&keys::member(report.worker), report.member.clone());
        }
        if !report.notes.is_empty() {
            self.put(keys::NOTES, report.notes.clone());
        }
        DONE
    }

    pub(crate) fn delete_task(&mut self, id: &str, state: State) -> Reply {
        let Some(task) = self.task(id) else { return NOT_FOUND };
        let is_wanted = || !task.head.cancelled && self.cancel_signal(&task).is_none();
        if task.head.state != state || (state == State::Running && is_wanted()) || is_shadow(id) {
            return CONFLICT;
        }
        if state == State::Running {
            self.cast_shadow(&task);
            // A handler that compensates has not been told to stop yet.
            if !task.head.cancelled {
                self.signal(&task);
            }
        }
        if !state.has_ended() {
            self.end(task, State::Cancelled, Cause::Failed);
        }
        let Some(task) = self.task(id) else { return NOT_FOUND };
        if self.remove(task) { DONE } else { Reply::Existing(id.into()) }
    }
}
