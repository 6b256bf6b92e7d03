//! Timers of a pool: tasks whose time has come, and long work that is done one page at a time.
//!
//! A sync runs the due timers. A timer that has more than a page of work sets itself again, so no command takes long.

use bytes::Bytes;

use super::super::NEVER;
use super::super::checkpoint::EXPIRED;
use super::super::constants::{CHORE_TIMEOUT_MS, PAGE_ENTRIES};
use super::super::keys::{self, Fields, Timer};
use super::super::records::{Cause, Holder, State, Task};
use super::super::wire::Wire;
use super::{Machine, include};

/// The states in which a task waits for a time.
const TIMED: [State; 4] = [State::Delayed, State::Retrying, State::Open, State::Waiting];

impl Machine<'_> {
    pub(super) fn run_timers(&mut self) {
        let now = self.now;
        if self.header.due > now {
            return;
        }
        // A timer may handle a whole page, so only a few of those run in one step.
        let mut left = PAGE_ENTRIES;
        while left > 0
            && let Some((at, rest)) = self.first(keys::TIMERS).filter(|(at, _)| *at <= now)
        {
            self.store.remove(&keys::TIMERS.to_vec().number(at).then(&rest));
            let timer = Timer::decode(Bytes::copy_from_slice(&rest));
            left = left.saturating_sub(timer.map_or(1, |timer| self.fire(timer, &rest[1..])));
        }
        for state in TIMED {
            let prefix = [state as u8];
            for _ in 0..PAGE_ENTRIES {
                let Some((at, id)) = self.first(&prefix).filter(|(at, _)| *at <= now) else { break };
                let Some(mut task) = self.listed_task(&prefix, at, &id) else { continue };
                if state == State::Open {
                    // Another program was to complete it by now. The syncing worker gets it as overdue, and fails the attempt.
                    // If that worker dies first, the task is reported again.
                    self.set_state(&mut task, State::Open, now + CHORE_TIMEOUT_MS, 0);
                    self.synced.overdue.push(task.id);
                } else {
                    self.enter(task);
                }
            }
        }
        let prefixes = TIMED.map(|state| state as u8).into_iter().chain(keys::TIMERS.iter().copied());
        let times = prefixes.filter_map(|letter| self.first(&[letter])).map(|(at, _)| at);
        self.header.due = times.fold(NEVER, u64::min);
    }

    /// Runs a timer. `subject` is the id or key that it is about. Returns about how many tasks it has handled.
    pub(super) fn fire(&mut self, timer: Timer, subject: &[u8]) -> usize {
        let now = self.now;
        match timer {
            // A part asks for a larger share of a limit.
            Timer::Balance => self.ask_for_balance(subject),
            Timer::Deadline => self.expire(subject),
            Timer::Archive => self.trim_archive(),
            Timer::DeadLetters => _ = self.follow_dead_letters(),
            // A task has ended, and the tasks that wait for it are told.
            Timer::Followers => {
                let task = self.task(subject).filter(|task| task.head.state.has_ended());
                if task.is_some_and(|mut task| !self.settle(&mut task, false)) {
                    self.set_timer(now, timer, subject);
                    return PAGE_ENTRIES;
                }
            }
            // A rate allows starts again.
            Timer::Limit => include(&mut self.freed, subject),
            // A unique name that was taken for a time is free, or the window of a budget is empty.
            Timer::Name => {
                if self.record::<Holder>(subject).is_some_and(|holder| (1..=now).contains(&holder.until)) {
                    self.delete(subject);
                }
            }
            Timer::Orphan => self.cancel_orphan(subject),
            // A worker is asked to compute the ticks of a schedule.
            Timer::Schedule => self.remind(subject),
            Timer::Garbage => self.collect(subject),
            // The ready tasks of a tenant move to another group of workers.
            Timer::Regroup => self.regroup(subject),
            Timer::Reroute => self.reroute(),
            // The claims of a worker that is gone go back to their queues.
            Timer::Worker => {
                let (worker, flag) = keys::split(b"", subject);
                let has_died = flag.first() == Some(&1);
                self.reclaim(worker, has_died);
            }
        }
        if matches!(
            timer,
            Timer::Archive
                | Timer::DeadLetters
                | Timer::Garbage
                | Timer::Regroup
                | Timer::Reroute
                | Timer::Worker
        ) {
            PAGE_ENTRIES
        } else {
            1
        }
    }

    fn expire(&mut self, id: &[u8]) {
        let is_late = |task: &Task| (1..=self.now).contains(&task.head.deadline);
        let Some(task) = self.task(id).filter(is_late) else { return };
        let state = task.head.state;
        // A parked task waits for an operator, whatever its deadline is.
        if state == State::Parked || state.has_ended() {
            return;
        }
        let compensates = self.interrupt(&task, EXPIRED);
        // A running task may finish. If it goes back to the queue, it expires then.
        if !compensates && !state.runs() {
            self.end(task, State::Dead, Cause::Expired);
        }
    }

    /// Moves one page of ready tasks to the workers that own their keys now. The header has the cursor of this scan, and the number
    /// of scans that are left.
    pub(super) fn reroute(&mut self) {
        if self.header.passes == 0 {
            return;
        }
        let entries = self.store.range(keys::ROUTED, &self.header.cursor, PAGE_ENTRIES);
        for id in entries.iter().filter_map(|entry| keys::task_of(entry)) {
            let is_misrouted =
                |task: &Task| task.head.state == State::Ready && self.route(task) != task.head.worker;
            if let Some(mut task) = self.task(&*id).filter(is_misrouted) {
                // Of a ready task, `at` is its position in the queue, which it keeps.
                let rank = task.head.at;
                self.make_ready(&mut task, rank);
            }
        }
        self.header.cursor =
            entries.get(PAGE_ENTRIES - 1).map(|last| last.clone().then([0])).unwrap_or_default().into();
        self.header.passes -= u8::from(self.header.cursor.is_empty());
        if self.header.passes > 0 {
            self.set_timer(self.now, Timer::Reroute, "");
        }
    }
}
