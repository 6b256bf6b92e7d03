//! One limit of concurrency for the handlers of several streams, with max-min fair shares.
//!
//! Guarantees: permits are granted only within the limit, and none is free while a member waits. Each goes to
//! the waiting member that holds the fewest; among equals, to the one that has waited longest. So a stream
//! with slow handlers gets no more permits than one with quick handlers.
//! Relies on: a member uses its granted permits soon, or withdraws.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Names the consumer of one stream.
pub type MemberId = u64;

/// What a member has of the limit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Share {
    /// How many of its handlers run.
    pub running: usize,
    /// How many more it may start now.
    pub granted: usize,
    /// How many more it waits for.
    pub wanted: usize,
}

impl Share {
    const fn in_flight(self) -> usize {
        self.running + self.granted
    }
}

/// The limit and its members.
#[derive(Debug, Default)]
pub struct FairLimit {
    /// For the driver to take: the members whose grants or requests have changed.
    pub changed: BTreeSet<MemberId>,
    limit: usize,
    /// The sum of all running handlers and granted permits.
    in_flight: usize,
    shares: BTreeMap<MemberId, Share>,
    /// The members that want permits, the longest wait first.
    queue: VecDeque<MemberId>,
    last_member: MemberId,
}

impl FairLimit {
    /// A limit without members.
    #[must_use]
    pub fn new(limit: usize) -> Self {
        Self { limit, ..Self::default() }
    }

    /// How many handlers may run at once.
    #[must_use]
    pub const fn limit(&self) -> usize {
        self.limit
    }

    /// Whether a second member has ever joined. Until then, the first gets all permits without a request.
    #[must_use]
    pub const fn is_shared(&self) -> bool {
        self.last_member > 1
    }

    /// What a member has; nothing after it has left.
    #[must_use]
    pub fn share(&self, member: MemberId) -> Share {
        self.shares.get(&member).copied().unwrap_or_default()
    }

    /// Adds a member.
    pub fn join(&mut self) -> MemberId {
        let sole_member = (!self.is_shared()).then_some(self.last_member);
        self.last_member += 1;
        self.shares.insert(self.last_member, Share::default());
        if let Some(member) = sole_member {
            self.reset(member, 0);
        }
        self.grant();
        self.last_member
    }

    /// Removes a member, and frees all of its permits.
    pub fn leave(&mut self, member: MemberId) {
        self.reset(member, 0);
        self.in_flight -= self.shares.remove(&member).map_or(0, Share::in_flight);
        self.grant();
    }

    /// Changes the limit. Running handlers keep their permits; unused ones are granted anew.
    pub fn set_limit(&mut self, limit: usize) {
        self.limit = limit;
        for (member, share) in self.shares.clone() {
            if share.granted > 0 {
                self.reset(member, share.granted + share.wanted);
            }
        }
        self.grant();
    }

    /// Replaces the request and the unused permits of a member. Zero withdraws it.
    pub fn request(&mut self, member: MemberId, wanted: usize) {
        self.reset(member, wanted);
        self.grant();
    }

    /// A member has used some of its granted permits, and has events for `wanted` more handlers.
    pub fn start(&mut self, member: MemberId, handlers: usize, wanted: usize) {
        let Some(share) = self.shares.get_mut(&member) else { return };
        assert!(handlers <= share.granted, "a handler has started without a permit");
        share.granted -= handlers;
        share.running += handlers;
        self.request(member, wanted);
    }

    /// Handlers of a member have ended.
    pub fn finish(&mut self, member: MemberId, handlers: usize) {
        // A member that has left has freed these permits already.
        let Some(share) = self.shares.get_mut(&member) else { return };
        share.running -= handlers;
        self.in_flight -= handlers;
        self.grant();
    }

    /// Takes back the unused permits of a member, and puts it last in the queue if it wants any.
    fn reset(&mut self, member: MemberId, wanted: usize) {
        let wanted = if self.is_shared() { wanted } else { 0 };
        let Some(share) = self.shares.get_mut(&member) else { return };
        self.in_flight -= std::mem::take(&mut share.granted);
        share.wanted = wanted;
        self.queue.retain(|waiting| *waiting != member);
        self.queue.extend((wanted > 0).then_some(member));
        self.changed.insert(member);
    }

    fn grant(&mut self) {
        if !self.is_shared() {
            return self.grant_to(self.last_member, self.limit.saturating_sub(self.in_flight));
        }
        while self.in_flight < self.limit
            && let Some(member) = self.dequeue()
        {
            self.grant_to(member, 1);
            if self.share(member).wanted > 0 {
                self.queue.push_back(member);
            }
        }
    }

    fn dequeue(&mut self) -> Option<MemberId> {
        let position =
            (0..self.queue.len()).min_by_key(|position| self.share(self.queue[*position]).in_flight())?;
        self.queue.remove(position)
    }

    fn grant_to(&mut self, member: MemberId, permits: usize) {
        let Some(share) = self.shares.get_mut(&member) else { return };
        share.granted += permits;
        share.wanted = share.wanted.saturating_sub(permits);
        self.in_flight += permits;
        self.changed.insert(member);
    }
}

#[cfg(test)]
#[path = "fair_limit_tests.rs"]
mod tests;
