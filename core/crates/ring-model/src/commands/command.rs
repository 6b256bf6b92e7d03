//! One command, on the peer whose program calls for it: which owners of its key are asked to run it, and what the program is told.
//!
//! Guarantees: as many owners run it as have to answer, at least once each. It may run more than once: an owner whose answer was lost is
//! asked again, and when one dies or stalls, another one is asked. Owners without a handler for it are passed over.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;

use crate::data::record::Key;
use crate::membership::quorum::Level;
use crate::{AGAIN, PeerId};

/// What is to be run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Order {
    /// The name under which programs have registered its handler.
    pub name: String,
    /// Whose owners run it.
    pub key: Key,
    /// What the handler gets.
    pub payload: Bytes,
}

/// How a command has ended on one peer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// With this result.
    Done(Bytes),
    /// The handler has failed, and said this.
    Failed(String),
    /// There is no handler of that name.
    Unknown,
    /// Too many commands wait there.
    Busy,
}

/// Why a command has not the answers that it needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Missed {
    /// This is what one of the owners has said in place of a result.
    Refused(Outcome),
    /// So many owners have answered in time, and so many were needed.
    Late(usize, usize),
    /// There are only so many owners, and more were needed.
    TooFew(usize, usize),
    /// The peer is in no ring.
    NoRing,
}

/// What the program is told: a result for each owner that has answered.
pub type Results = Result<Vec<Bytes>, Missed>;

/// How many owners a command needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reach {
    /// How many run it (N). If that is not said: one if one answer is enough, or else all.
    pub fanout: Option<usize>,
    /// How many of those have to answer.
    pub answers: Level,
}

impl Reach {
    /// How many of so many owners run it, and how many have to answer.
    fn of(self, owners: usize) -> (usize, usize) {
        let usual = if self.answers == Level::Count(1) { 1 } else { owners };
        let fanout = self.fanout.unwrap_or(usual).min(owners);
        (fanout, self.answers.of(fanout))
    }
}

/// A command that is under way.
#[derive(Clone, Debug)]
pub struct Command {
    order: Arc<Order>,
    reach: Reach,
    /// When it is given up, in milliseconds by the clock here.
    end: u64,
    /// When each owner was asked last.
    asked: BTreeMap<PeerId, u64>,
    ended: BTreeMap<PeerId, Outcome>,
}

impl Command {
    /// One that was not asked for yet.
    #[must_use]
    pub const fn new(order: Arc<Order>, reach: Reach, end: u64) -> Self {
        Self { order, reach, end, asked: BTreeMap::new(), ended: BTreeMap::new() }
    }

    /// What is to be run.
    #[must_use]
    pub const fn order(&self) -> &Arc<Order> {
        &self.order
    }

    /// How long it may still take.
    #[must_use]
    pub const fn patience(&self, now: u64) -> u64 {
        self.end.saturating_sub(now)
    }

    /// Who is to be asked now, of these owners: the first live ones that have not answered.
    pub fn asks(&mut self, owners: &[PeerId], now: u64, is_there: impl Fn(PeerId) -> bool) -> Vec<PeerId> {
        let open = owners.iter().copied().filter(|owner| !self.ended.contains_key(owner) && is_there(*owner));
        let open: Vec<PeerId> = open.take(self.places(owners)).collect();
        let is_due = |owner: &PeerId| self.asked.get(owner).is_none_or(|asked| now >= asked + AGAIN);
        let due: Vec<PeerId> = open.into_iter().filter(is_due).collect();
        self.asked.extend(due.iter().map(|owner| (*owner, now)));
        due
    }

    /// How many more owners may run it.
    fn places(&self, owners: &[PeerId]) -> usize {
        let ran =
            self.ended.values().filter(|outcome| matches!(outcome, Outcome::Done(_) | Outcome::Failed(_)));
        self.reach.of(owners.len()).0.saturating_sub(ran.count())
    }

    /// An owner has answered.
    pub fn ended(&mut self, owner: PeerId, outcome: Outcome) {
        if self.asked.contains_key(&owner) {
            self.ended.entry(owner).or_insert(outcome);
        }
    }

    /// What the program is told, if that is certain by now.
    #[must_use]
    pub fn results(&self, owners: &[PeerId], now: u64) -> Option<Results> {
        let results = self.ended.values().filter_map(|outcome| match outcome {
            Outcome::Done(result) => Some(result.clone()),
            _ => None,
        });
        let results: Vec<Bytes> = results.collect();
        let (count, wanted) = (results.len(), self.reach.of(owners.len()).1);
        if count >= wanted {
            return Some(Ok(results));
        }
        if owners.len() < wanted {
            return Some(Err(Missed::TooFew(owners.len(), wanted)));
        }
        let open = owners.iter().filter(|owner| !self.ended.contains_key(owner)).count();
        match self.refusal() {
            Some(refusal) if count + open.min(self.places(owners)) < wanted => {
                Some(Err(Missed::Refused(refusal.clone())))
            }
            _ => (now >= self.end).then_some(Err(Missed::Late(count, wanted))),
        }
    }

    /// What says most about why there is no result.
    fn refusal(&self) -> Option<&Outcome> {
        let find = |is: fn(&Outcome) -> bool| self.ended.values().find(|outcome| is(outcome));
        find(|outcome| matches!(outcome, Outcome::Failed(_)))
            .or_else(|| find(|outcome| *outcome == Outcome::Busy))
            .or_else(|| find(|outcome| *outcome == Outcome::Unknown))
    }
}

#[cfg(test)]
#[path = "command_tests.rs"]
mod tests;
