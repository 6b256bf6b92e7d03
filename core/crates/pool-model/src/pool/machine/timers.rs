//! Work that time brings, or that an earlier step has left over: timers and rerouting.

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

    /// Runs a timer. Returns about how many tasks it has handled.
    pub(super) fn fire(&mut self, timer: Timer, subject: &[u8]) -> usize {
        let now = self.now;
        match timer {
            Timer::Balance => self.ask_for_balance(subject),
            Timer::Deadline => self.expire(subject),
            Timer::Archive => self.trim_archive(),
            Timer::DeadLetters => _ = self.follow_dead_letters(),
            Timer::Followers => {
                let task = self.task(subject).filter(|task| task.head.state.has_ended());
                if task.is_some_and(|mut task| !self.settle(&mut task, false)) {
                    self.set_timer(now, timer, subject);
                    return PAGE_ENTRIES;
                }
            }
            Timer::Limit => include(&mut self.freed, subject),
            Timer::Name => {
                if self.record::<Holder>(subject).is_some_and(|holder| (1..=now).contains(&holder.until)) {
                    self.delete(subject);
                }
            }
            Timer::Orphan => self.cancel_orphan(subject),
            Timer::Schedule => self.remind(subject),
            Timer::Garbage => self.collect(subject),
            Timer::Regroup => self.regroup(subject),
            Timer::Reroute => self.reroute(),
            Timer::Worker => self.reclaim(keys::split(b"", subject).0, subject.get(8) == Some(&1)),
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
        if state == State::Parked || state.has_ended() || self.interrupt(&task, EXPIRED) {
            return;
        }
        if !state.runs() {
            self.end(task, State::Dead, Cause::Expired);
        }
    }

    /// Moves some keyed tasks that are ready to the workers that have their keys now.
    pub(super) fn reroute(&mut self) {
        if self.header.passes == 0 {
            return;
        }
        let entries = self.store.range(keys::ROUTED, &self.header.cursor, PAGE_ENTRIES);
        for id in entries.iter().filter_map(|entry| keys::task_of(entry)) {
            let is_misrouted =
                |task: &Task| task.head.state == State::Ready && self.route(task) != task.head.worker;
            if let Some(mut task) = self.task(&*id).filter(is_misrouted) {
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
