//! The import of a pool of format 2, which [`format2`](super::super::format2) has converted.

use super::super::command::Import;
use super::super::keys;
use super::super::records::{State, Task};
use super::{DONE, Machine, Reply};

impl Machine<'_> {
    pub(super) fn import(&mut self, import: &Import) -> Reply {
        if !self.header.migrating || self.get(&keys::head(&*import.id)).is_some() {
            return DONE;
        }
        import.rows.iter().for_each(|row| self.store.set(row.table, &row.key, Some(row.value.clone())));
        import.entries.iter().for_each(|entry| self.store.insert(entry.to_vec()));
        // The entries may be timers.
        self.header.due = self.header.due.min(self.now);
        let Some(mut task) = Task::decode(import.id.clone(), import.head.clone()) else { return DONE };
        let (state, at, worker) = (std::mem::take(&mut task.head.state), task.head.at, task.head.worker);
        self.header.stamp = self.header.stamp.max(task.head.order);
        if !state.has_ended() {
            self.watch_deadline(&task);
        }
        if std::mem::take(&mut task.head.holds_key) {
            self.take_key(&mut task);
        }
        match state {
            State::Blocked => self.follow(task, &import.after, at),
            State::Ready => self.enter(task),
            _ => self.set_state(&mut task, state, at, worker),
        }
        if state == State::Running {
            // This heartbeat never moves. So the task runs again after a lease, when its old worker has stopped.
            self.store.set_heartbeat(worker, Some(0));
        }
        DONE
    }
}
