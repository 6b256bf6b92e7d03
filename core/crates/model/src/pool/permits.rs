//! Permits: how many jobs a node may start at once without telling the engine of each start first.
//!
//! The engine holds the limits of how many jobs run. For that it has to know of a start before the handler runs, which costs a short job a
//! second write. While a limit is far from reached, a node gets permits in advance instead, and the engine counts each as a job that runs.
//!
//! Guarantees: no more jobs run than a limit allows. A job that takes longer is counted itself from then on, so its permit
//! [is spent](Permits::spend), and nothing of its limits gets permits for a while: a second write is little beside such jobs. A node keeps
//! as many as it needed at once lately, so those that it does not use are soon free for others.
//! Relies on: when any node asks, the engine takes back the permits of nodes that are no members any more.

use std::collections::BTreeMap;

use smol_str::SmolStr;

/// How long a node keeps permits before it asks again, in milliseconds.
const PERIOD: u64 = 1_000;

/// For how long a limit gets no permits after a job that took long, in milliseconds.
const REST: u64 = 10_000;

/// What a node asks the engine for about one limit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ask {
    /// The limit.
    pub limit: SmolStr,
    /// How many of its permits it keeps. The engine takes back the others.
    pub keeps: u64,
    /// How many more it wants.
    pub more: u64,
}

/// The permits of a node for one limit.
#[derive(Clone, Copy, Debug, Default)]
struct Held {
    has: u64,
    used: u64,
    /// How many it has needed at once since it asked last.
    needed: u64,
    /// Until when it gets none.
    rests: u64,
}

/// The permits of a node.
#[derive(Clone, Debug)]
pub struct Permits {
    /// How many jobs it runs at once.
    room: u64,
    held: BTreeMap<SmolStr, Held>,
    /// When it asks again.
    next: u64,
    is_asking: bool,
    /// Whether it named no limit when it asked last. Then the first job that needs a permit need not wait for the next period.
    named_none: bool,
    /// Whether it asks also if it needs none: the engine may count permits that nobody has.
    has_to_ask: bool,
}

impl Permits {
    /// None yet, of a node that runs so many jobs at once.
    #[must_use]
    pub const fn new(room: u64) -> Self {
        Self { room, held: BTreeMap::new(), next: 0, is_asking: false, named_none: false, has_to_ask: true }
    }

    /// A job of these limits is to start. Whether it may: it uses a permit of each until they are [given back](Self::give_back).
    pub fn take(&mut self, now: u64, limits: &[SmolStr]) -> bool {
        let is_free =
            |limit| self.held.get(limit).is_some_and(|held| held.used < held.has && held.rests <= now);
        if !limits.iter().all(is_free) {
            limits.iter().for_each(|limit| self.miss(now, limit));
            return false;
        }
        for limit in limits {
            let held = self.held.entry(limit.clone()).or_default();
            held.used += 1;
            held.needed = held.needed.max(held.used);
        }
        true
    }

    /// There was no permit, or no room at the engine: it asks for as many as it can use.
    pub fn miss(&mut self, now: u64, limit: &SmolStr) {
        let held = self.held.entry(limit.clone()).or_default();
        if held.rests <= now {
            held.needed = self.room;
        }
    }

    /// A job does not need its permits any more.
    pub fn give_back(&mut self, limits: &[SmolStr]) {
        for limit in limits {
            if let Some(held) = self.held.get_mut(limit) {
                held.used = held.used.saturating_sub(1);
            }
        }
    }

    /// The start of a job is written, so the engine counts the job itself: its permits are of no more use, and it is time to
    /// [ask](Self::ask).
    pub fn spend(&mut self, now: u64, limits: &[SmolStr]) {
        self.give_back(limits);
        for limit in limits {
            if let Some(held) = self.held.get_mut(limit) {
                (held.has, held.needed, held.rests) = (held.has.saturating_sub(1), 0, now + REST);
                self.next = now;
            }
        }
    }

    /// The limits are others now: it has no permits until it has asked again.
    pub fn forget(&mut self) {
        self.held.values_mut().for_each(|held| (held.has, held.needed) = (0, 0));
        self.ask_soon();
    }

    /// The engine may count permits that nobody has: it takes them back when it is asked.
    pub const fn ask_soon(&mut self) {
        (self.next, self.has_to_ask) = (0, true);
    }

    /// What to ask the engine for now, if it is time to. Then [`answered`](Self::answered) is to be called.
    pub fn ask(&mut self, now: u64) -> Option<Vec<Ask>> {
        if self.is_asking || now < self.next || (self.held.is_empty() && !self.has_to_ask) {
            return None;
        }
        (self.is_asking, self.next, self.has_to_ask) = (true, now + PERIOD, false);
        self.named_none = self.held.is_empty();
        let asks = self.held.iter_mut().map(|(limit, held)| {
            let wanted = held.needed.max(held.used);
            // From now on the engine may have taken the others back.
            (held.has, held.needed) = (held.has.min(wanted), held.used);
            Ask { limit: limit.clone(), keeps: held.has, more: wanted - held.has }
        });
        let asks = asks.collect();
        self.held.retain(|_, held| held.has + held.used > 0 || held.rests > now);
        Some(asks)
    }

    /// There was no answer: the engine may have given permits of which nobody knows here. So it is asked again, and takes them back.
    pub const fn unanswered(&mut self) {
        (self.is_asking, self.has_to_ask) = (false, true);
    }

    /// The engine has answered: it gives so many more of each limit.
    pub fn answered(&mut self, given: impl IntoIterator<Item = (SmolStr, u64)>) {
        self.is_asking = false;
        if self.named_none {
            self.next = 0;
        }
        for (limit, more) in given.into_iter().filter(|(_, more)| *more > 0) {
            self.held.entry(limit).or_default().has += more;
        }
    }
}

#[cfg(test)]
#[path = "permits_tests.rs"]
mod tests;
