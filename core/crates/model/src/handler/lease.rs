//! The lease of a worker or consumer, and the failure detector by which it judges the others.
//!
//! Guarantees: a member stops before its eviction. It counts its lease from when it *sent* the last heartbeat that was
//! confirmed, and acts for 85 % of it. Others count from when they saw that heartbeat, which is later, and wait for 95 %. Time in
//! which the observer could not see does not count: after an outage of the engine, every member has a whole lease again.
//!
//! All members renew at the same moments by the engine's clock, and look at each other just after that. Safety does not depend on
//! that clock.
//!
//! A **standstill** is a write stall of the whole store, which also blocks evictions. A member that observes one from early in
//! its lease goes on acting, until 45 % of a lease after its last sample. An observer therefore waits half a lease after a later write of its own.
//!
//! Relies on: no member's clock runs more than a tenth faster than another's. An eviction is refused if the heartbeat has moved.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::error::{Error, Result};

/// A worker of a pool, or a consumer of a group.
pub type MemberId = u64;

/// The default length of a lease, in milliseconds.
pub const LEASE: u64 = 5_000;

/// How often a member renews, in milliseconds, unless its lease is short.
const RENEWAL: u64 = 1_000;

/// The number of members from which each checks heartbeats only after every second renewal: one of the members checks soon enough.
const MANY: usize = 6;

// Shares of a lease. The observer's are a tenth larger than the holder's, because its clock may be faster.
/// How long after its last renewal the holder begins to look for a standstill, and how often it looks.
const FIRST_SAMPLE_PERCENT: u64 = 22;
const SAMPLE_INTERVAL_PERCENT: u64 = 5;
/// How long after the last renewal a standstill must have begun at the latest.
const HOLDER_ONSET_PERCENT: u64 = 33;
const OBSERVER_ONSET_PERCENT: u64 = 37;
/// For how long the holder may act after a standstill.
const HOLDER_EXTENSION_PERCENT: u64 = 45;
const OBSERVER_EXTENSION_PERCENT: u64 = 50;

/// A member's own lease, and what it has seen of the heartbeats of others.
#[derive(Clone, Debug, Default)]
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
    /// The count of each member, and since when it has been that.
    seen: BTreeMap<MemberId, (u64, u64)>,
    /// The leases of members, where they may differ from its own.
    pub lengths: BTreeMap<MemberId, u64>,
    term: u64,
    /// Whether members go on acting through a standstill.
    pub outlasts_standstills: bool,
    /// The store's write position early in the time without a renewal.
    position: Option<u64>,
    /// When the last sample of that position was answered.
    sampled: u64,
    /// Until when a standstill lets it act.
    extended_until: u64,
    /// For each silent member: when a write of this one has shown that no standstill covers it any more.
    uncovered: BTreeMap<MemberId, u64>,
}

impl Lease {
    /// The state of a member before it joins. The length of the lease is in milliseconds.
    #[must_use]
    pub fn new(lease: u64) -> Self {
        Self { lease, every: 1, ..Self::default() }
    }

    /// Its length in milliseconds.
    #[must_use]
    pub const fn length(&self) -> u64 {
        self.lease
    }

    /// Ends the lease with its membership.
    pub fn revoke(&mut self) {
        *self = Self {
            term: self.term,
            outlasts_standstills: self.outlasts_standstills,
            ..Self::new(self.lease)
        };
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
    pub fn next_deadline(&self) -> u64 {
        self.next.min(self.look)
    }

    /// A renewal that was asked for at `asked` has been confirmed.
    pub fn renewed(&mut self, asked: u64, now: u64) {
        self.term += u64::from(!self.is_on(now));
        self.asked = self.asked.max(Some(asked));
        self.position = None;
        for (member, (_, since)) in &self.seen {
            if asked >= since + self.length_of(*member) * OBSERVER_ONSET_PERCENT / 100 {
                self.uncovered.entry(*member).or_insert(now);
            }
        }
    }

    fn length_of(&self, member: MemberId) -> u64 {
        self.lengths.get(&member).copied().unwrap_or(self.lease)
    }

    fn is_early(&self, now: u64) -> bool {
        self.asked.is_some_and(|asked| now <= asked + self.lease * HOLDER_ONSET_PERCENT / 100)
    }

    /// When to read the store's write position, if that can still extend the lease.
    #[must_use]
    pub fn next_sample(&self, now: u64) -> Option<u64> {
        let first = self.asked? + self.lease * FIRST_SAMPLE_PERCENT / 100;
        let next = self.sampled + self.lease * SAMPLE_INTERVAL_PERCENT / 100;
        let is_useful = self.is_on(now) && (self.is_early(now) || self.position.is_some());
        is_useful.then_some(first.max(next))
    }

    /// Takes in the store's write position, which was asked for at `asked`; `None` if the store has not told it.
    pub fn sample(&mut self, position: Option<u64>, asked: u64, now: u64) {
        self.sampled = now;
        if position.is_none() || !self.is_on(now) {
            return;
        }
        if position == self.position {
            self.extended_until = asked + self.lease * HOLDER_EXTENSION_PERCENT / 100;
        } else {
            self.position = position.filter(|_| self.is_early(now));
        }
    }

    /// Whether a renewal was confirmed that it has asked for in the last `time` milliseconds.
    #[must_use]
    pub fn is_renewed_within(&self, time: u64, now: u64) -> bool {
        self.asked.is_some_and(|asked| now < asked + time)
    }

    /// Takes in the counts of all, and returns the [dead](Self::dead).
    pub fn see(&mut self, counts: &[(MemberId, u64)], now: u64) -> Vec<(MemberId, u64)> {
        let shortest = self.lengths.values().fold(self.lease, |shortest, length| shortest.min(*length));
        if now.saturating_sub(self.looked) > (shortest * 6 / 10).max(3 * self.interval()) {
            self.seen.clear();
        }
        self.looked = now;
        let since = |&(member, count): &(MemberId, u64)| {
            let known = self.seen.get(&member).filter(|(known, _)| *known == count);
            (member, known.copied().unwrap_or((count, now)))
        };
        let seen: BTreeMap<_, _> = counts.iter().map(since).collect();
        self.uncovered
            .retain(|member, _| seen.contains_key(member) && seen.get(member) == self.seen.get(member));
        self.seen = seen;
        self.every = if counts.len() < MANY { 1 } else { 2 };
        // Who is about to be dead is looked at when that is so, not a whole interval later.
        let soonest = now + self.interval() / 10;
        self.look = self.deaths().map(|(due, _)| due.max(soonest)).min().unwrap_or(u64::MAX);
        self.dead()
    }

    /// The members that were dead at the last look, each with the count at which it stands.
    #[must_use]
    pub fn dead(&self) -> Vec<(MemberId, u64)> {
        self.deaths().filter(|(due, _)| *due <= self.looked).map(|(_, member)| member).collect()
    }

    /// When each member is dead if its count does not move.
    fn deaths(&self) -> impl Iterator<Item = (u64, (MemberId, u64))> {
        self.seen.iter().filter_map(|(member, (count, since))| {
            let length = self.length_of(*member);
            let mut due = since + length * 19 / 20;
            if self.outlasts_standstills {
                due = due.max(self.uncovered.get(member)? + length * OBSERVER_EXTENSION_PERCENT / 100);
            }
            Some((due, (*member, *count)))
        })
    }

    /// The number of this unbroken period of the lease, unless it has ended. Work of an earlier term may be another member's.
    #[must_use]
    pub fn term(&self, now: u64) -> Option<u64> {
        self.is_on(now).then_some(self.term)
    }

    /// Until when it may act, by its own clock.
    #[must_use]
    pub fn until(&self) -> u64 {
        self.asked.map_or(0, |asked| asked + self.lease * 17 / 20).max(self.extended_until)
    }

    /// Whether it may act.
    #[must_use]
    pub fn is_on(&self, now: u64) -> bool {
        now < self.until()
    }
}

/// Checks the option `lease`.
///
/// # Errors
/// `Invalid` if it is out of its limits.
pub fn check(lease: Duration) -> Result<()> {
    if (Duration::from_secs(1)..=Duration::from_secs(300)).contains(&lease) {
        return Ok(());
    }
    Err(Error::invalid(format!("lease={lease:?} must be between 1s and 300s")))
}

#[cfg(test)]
#[path = "lease_tests.rs"]
mod tests;
