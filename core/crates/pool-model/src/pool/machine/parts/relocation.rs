//! The machine's side of a [repartition](crate::pool::repartition). It runs on copies in memory, so its work is not bounded, and it has no twin.

use bytes::Bytes;

use crate::pool::inspect::archive::Archived;
use crate::pool::keys::{self, Timer};
use crate::pool::machine::{DONE, Machine, step};
use crate::pool::records::{State, Task};
use crate::pool::store::Store;
use crate::pool::wire::Wire;

/// Takes all tasks from their workers, and finishes the work that earlier steps have left to timers.
pub(in crate::pool) fn wind_down(store: &mut dyn Store, now: u64) {
    step(store, now, &[()], |machine, ()| {
        // The tasks of a worker that was found dead count their crash.
        machine.finish_leftovers();
        while let Some((worker, _)) = machine.first(&[State::Running as u8]) {
            machine.reclaim(worker, false);
        }
        // An earlier release sets no timer for its dead letters.
        machine.note_death();
        machine.finish_leftovers();
        DONE
    });
}

/// Stores the head of a task of another pool, and counts it. The caller copies its other records, and the line of its key.
pub(in crate::pool) fn adopt(store: &mut dyn Store, now: u64, task: &Task, archived: Option<&Archived>) {
    step(store, now, &[task], |machine, task| {
        machine.adopt(Task::clone(task), archived);
        DONE
    });
}

const fn is_leftover(timer: Timer) -> bool {
    match timer {
        Timer::Archive
        | Timer::DeadLetters
        | Timer::Followers
        | Timer::Garbage
        | Timer::Orphan
        | Timer::Worker => true,
        Timer::Deadline | Timer::Name | Timer::Schedule => false,
        // These concern ready queues, which are built anew.
        Timer::Balance | Timer::Limit | Timer::Regroup | Timer::Reroute => false,
    }
}

impl Machine<'_> {
    fn finish_leftovers(&mut self) {
        let mut others = Vec::new();
        while let Some(entry) = self.page(keys::TIMERS, 1).pop() {
            self.store.remove(&entry);
            let mut subject = Bytes::copy_from_slice(keys::split(keys::TIMERS, &entry).1);
            match Timer::read(&mut subject) {
                Some(timer) if is_leftover(timer) => _ = self.fire(timer, &subject),
                _ => others.push(entry),
            }
        }
        others.into_iter().for_each(|entry| self.store.insert(entry));
    }

    fn adopt(&mut self, mut task: Task, archived: Option<&Archived>) {
        let at = task.head.at;
        let worker = task.head.worker;
        match std::mem::take(&mut task.head.state) {
            // The next claim holds it again, and then asks for a grant if the limit is divided.
            State::Ready | State::Held => self.make_ready(&mut task, at),
            state => self.set_state(&mut task, state, at, worker),
        }
        if let Some(entry) = keys::own_id_entry(&task) {
            self.store.insert(entry);
        }
        if let Some(archived) = archived {
            let mut archive = self.archive_size();
            self.put_archived(&mut archive, &task, archived);
            self.put(keys::ARCHIVE, archive.encode());
        }
    }
}
