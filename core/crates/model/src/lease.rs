//! The lease of a worker or consumer, and the failure detector by which it judges the others.
//!
//! Guarantees: a member stops before its eviction. It counts its lease from when it *sent* the last heartbeat that was
//! confirmed, and acts for 85 % of it. Others count from when they saw that heartbeat, which is later, and wait for 95 %. Time in
//! which the observer could not see does not count: after an outage of the engine, every member has a whole lease again.
//!
//! All members renew at the same moments by the engine's clock, and look at each other just after that. Safety does not depend on
//! that clock.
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
        *self = Self { term: self.term, ..Self::new(self.lease) };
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
    pub fn renewed(&mut self, asked: u64, now: u64) {
        self.term += u64::from(!self.is_on(now));
        self.asked = self.asked.max(Some(asked));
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
        self.seen = counts.iter().map(since).collect();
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
        self.seen.iter().map(|(member, (count, since))| {
            let length = self.lengths.get(member).unwrap_or(&self.lease);
            (since + length * 19 / 20, (*member, *count))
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
        self.asked.map_or(0, |asked| asked + self.lease * 17 / 20)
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
