//! A worker's lease, and the failure detector by which it judges other workers.
//!
//! Guarantees: a worker stops before its eviction. It counts its lease from when it *sent* the last heartbeat that was
//! confirmed, and acts for 85 % of it. Others count from when they saw that heartbeat, which is later, and wait for 95 %. Time in
//! which the observer could not see does not count: after an outage of the engine, every worker has a whole lease again.
//!
//! All workers renew at the same moments by the engine's clock, and look at each other just after that. Safety does not depend on
//! that clock.
//! Relies on: no worker's clock runs more than a tenth faster than another's. An eviction is refused if the heartbeat has moved.

use super::super::lease::Watch;
use super::WorkerId;

/// How often a worker renews, in milliseconds, unless its lease is short.
const RENEWAL: u64 = 1_000;

/// The pool size from which a worker checks heartbeats only after every second renewal: one of the workers checks soon enough.
const MANY: usize = 6;

/// A worker's own lease, and what it has seen of the heartbeats of others.
#[derive(Clone, Debug)]
pub struct Lease {
    lease: u64,
    /// The count that was sent last.
    beat: u64,
    /// When it is to send the next.
    next: u64,
    /// When the last renewal was asked for that has been confirmed.
    asked: Option<u64>,
    /// When counts were seen last,
    looked: u64,
    /// when they are to be looked at next,
    look: u64,
    /// and after every which renewal.
    every: u64,
    watch: Watch,
}

impl Lease {
    /// The state of a worker before it joins. The length of the lease is in milliseconds.
    #[must_use]
    pub fn new(lease: u64) -> Self {
        let watch = Watch::default();
        Self { lease, beat: 0, next: 0, asked: None, looked: 0, look: 0, every: 1, watch }
    }

    /// The count to send, if it is time to. `engine` is the time by the engine's clock.
    pub fn renew(&mut self, now: u64, engine: u64) -> Option<u64> {
        if now < self.next {
            return None;
        }
        self.beat += 1;
        let interval = self.interval();
        let wait = interval - engine % interval;
        // Soon after the one before, it would be of no use.
        self.next = now + if wait > interval / 4 { wait } else { wait + interval };
        if self.beat.is_multiple_of(self.every) {
            self.look = self.look.min(now + interval / 10);
        }
        Some(self.beat)
    }

    /// Whether it is time to look at the counts of all.
    pub fn looks(&mut self, now: u64) -> bool {
        let is_time = now >= self.look;
        if is_time {
            self.look = u64::MAX;
        }
        is_time
    }

    fn interval(&self) -> u64 {
        RENEWAL.min(self.lease / 5)
    }

    /// When to send the next count or to look at those of all.
    #[must_use]
    pub fn next_turn(&self) -> u64 {
        self.next.min(self.look)
    }

    /// A renewal that was asked for at `asked` has been confirmed.
    pub fn renewed(&mut self, asked: u64) {
        self.asked = self.asked.max(Some(asked));
    }

    /// These are the counts of all. Gives those who are dead, each with the count at which it stands.
    pub fn see(&mut self, counts: &[(WorkerId, u64)], now: u64) -> Vec<(WorkerId, u64)> {
        if now.saturating_sub(self.looked) > self.lease * 6 / 10 {
            self.watch = Watch::default();
        }
        self.looked = now;
        self.watch.observe(counts.iter().copied(), now);
        self.every = if counts.len() < MANY { 1 } else { 2 };
        let silence = self.lease * 19 / 20;
        // Who is about to be dead is looked at when that is so, not a whole interval later.
        let soonest = now + self.interval() / 10;
        self.look = self.watch.next_death(silence).map_or(u64::MAX, |due| due.max(soonest));
        self.watch.dead(silence, now).collect()
    }

    /// Until when it may act, by its own clock.
    #[must_use]
    pub fn until(&self) -> u64 {
        self.asked.map_or(0, |asked| asked + self.lease * 17 / 20)
    }

    /// Whether it may act.
    #[must_use]
    pub fn is_on(&self, now: u64) -> bool {
        now < self.until()
    }
}

#[cfg(test)]
#[path = "lease_tests.rs"]
mod tests;
