//! Schedules. A worker computes the ticks; the machine makes sure that each counts once.

use bytes::Bytes;

use crate::pool::NEVER;
use crate::pool::command::{Declare, Tick};
use crate::pool::constants::CHORE_TIMEOUT_MS;
use crate::pool::keys::{self, Timer};
use crate::pool::machine::{CONFLICT, DONE, Machine, NOT_FOUND, Reply};
use crate::pool::records::{Schedule, Task};
use crate::pool::wire::Wire;

impl Machine<'_> {
    fn save_schedule(&mut self, key: &[u8], mut schedule: Schedule, timer: u64) {
        self.store.remove(&keys::timer(schedule.timer, Timer::Schedule, key));
        if timer < NEVER {
            self.set_timer(timer, Timer::Schedule, key);
        }
        schedule.timer = timer;
        self.put_listed(key.to_vec(), schedule.encode());
    }

    pub(crate) fn declare(&mut self, declare: &Declare) -> Reply {
        let before: Schedule = self.record(&declare.key).unwrap_or_default();
        if declare.version < before.version {
            return CONFLICT;
        }
        let (version, timing, template) = (declare.version, declare.timing.clone(), declare.template.clone());
        let mut schedule = Schedule { version, timing, template, ..before.clone() };
        if schedule.timing != before.timing {
            (schedule.due, schedule.plan) = (declare.due, declare.plan.clone());
        }
        if schedule != before {
            schedule.revision = self.stamp();
            let due = schedule.due;
            self.save_schedule(&declare.key, schedule, due);
        }
        DONE
    }

    pub(crate) fn pause_schedule(&mut self, key: &[u8], paused: bool) -> Reply {
        let Some(mut schedule) = self.record::<Schedule>(key) else { return NOT_FOUND };
        (schedule.paused, schedule.revision) = (paused.then_some(true), self.stamp());
        let due = schedule.due;
        self.save_schedule(key, schedule, due);
        DONE
    }

    /// Asks the worker that syncs to tick a schedule.
    pub(crate) fn remind(&mut self, key: &[u8]) {
        if let Some(schedule) = self.record(key) {
            self.save_schedule(key, schedule, self.now + CHORE_TIMEOUT_MS);
        }
        self.synced.schedules.push(Bytes::copy_from_slice(key));
    }

    pub(crate) fn tick(&mut self, tick: &Tick) -> Reply {
        let schedule =
            self.record::<Schedule>(&tick.key).filter(|schedule| schedule.revision == tick.revision);
        let Some(mut schedule) = schedule else { return CONFLICT };
        if tick.cancels {
            self.cancel(&schedule.last);
        }
        schedule.missed += tick.missed;
        for add in &tick.adds {
            match (self.add(add, false), add.tasks.first()) {
                (DONE, Some((id, _))) => schedule.last = id.clone(),
                (Reply::Existing(id), _) => schedule.last = id,
                _ => schedule.missed += 1,
            }
        }
        (schedule.revision, schedule.due, schedule.plan) = (self.stamp(), tick.due, tick.plan.clone());
        self.save_schedule(&tick.key, schedule, tick.due);
        DONE
    }

    pub(crate) fn unschedule(&mut self, key: &[u8]) -> Reply {
        let Some(stored) = self.get(key) else { return NOT_FOUND };
        self.delete_listed(key);
        if let Some(schedule) = Schedule::decode(stored) {
            self.store.remove(&keys::timer(schedule.timer, Timer::Schedule, key));
            if self.task(&*schedule.last).as_ref().is_some_and(Task::is_fresh) {
                self.cancel(&schedule.last);
            }
        }
        DONE
    }
}
