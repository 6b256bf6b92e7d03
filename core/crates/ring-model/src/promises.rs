//! Whose turn it is to change a key: what an owner has promised to those that have claimed it, and who waits.
//!
//! Guarantees: after a claim was granted, an owner agrees to no change with a lower ballot.
//!
//! Requests that compete would stop each other again and again. So while one changes a key, younger ones wait. An older one takes the
//! turn of a younger one, unless the owner has agreed on its change already: otherwise each could have some owners and wait for the
//! others. Who dies meanwhile loses its turn.

use std::collections::BTreeMap;

use super::PeerId;
use super::message::Round;
use crate::data::agreement::Ballot;
use crate::data::record::Key;
use crate::data::stamp::Stamp;
use ponos_model::hash::stable;

/// How long a lease may last while others wait.
const KEY_LEASE_MS: u64 = 500;
/// How many promises a peer remembers.
const PROMISES: usize = 16_384;

/// Somebody wants to change a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claim {
    /// The peer that coordinates the request. It makes one for a key at a time.
    pub from: PeerId,
    /// The round in which it asks.
    pub round: Round,
    /// Which key.
    pub key: Key,
    /// Its place among all attempts.
    pub ballot: Ballot,
    /// When the request has begun: the oldest one is first.
    pub since: Stamp,
}

impl Claim {
    const fn age(&self) -> (Stamp, PeerId) {
        (self.since, self.from)
    }
}

/// What is to be answered to a claim.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// Its turn has come: it gets the record.
    Granted(Claim),
    /// It has no turn, or none any more: it has to claim the key with a higher ballot.
    Outbid(Claim),
}

/// The right of one claim to change a key for a limited time, and the claims that wait for it.
#[derive(Clone, Debug)]
struct KeyLease {
    holder: Claim,
    until: u64,
    /// Whether the owner has agreed on its change.
    is_agreed: bool,
    waiting: BTreeMap<PeerId, Claim>,
}

/// The turns and promises of an owner. Keys are known by their hashes: if two are equal, they wait for each other.
#[derive(Clone, Debug, Default)]
pub struct Promises {
    promised: BTreeMap<u64, Ballot>,
    /// The highest promise that is forgotten: it counts for all keys.
    forgotten: Ballot,
    leases: BTreeMap<u64, KeyLease>,
}

impl Promises {
    /// Those of an owner that may have promised any ballot up to this one.
    #[must_use]
    pub fn after(forgotten: Ballot) -> Self {
        Self { forgotten, ..Self::default() }
    }

    /// A claim has come. It gets no answer as long as it waits.
    pub fn claim(&mut self, claim: Claim, now: u64) -> Vec<Answer> {
        let hash = stable(&claim.key);
        if claim.ballot < self.highest(hash) {
            return vec![Answer::Outbid(claim)];
        }
        let Some(mut lease) = self.leases.remove(&hash) else {
            return vec![self.grant(hash, claim, BTreeMap::new(), now)];
        };
        // A repeated question makes a turn no longer: its sender may get no answers, and ask for ever.
        if lease.holder == claim {
            self.leases.insert(hash, lease);
            return vec![Answer::Granted(claim)];
        }
        // Its holder begins again. An older request has waited only for that attempt, and may have the turn at other owners.
        if lease.holder.from == claim.from && lease.waiting.values().any(|other| other.age() < claim.age()) {
            lease.waiting.insert(claim.from, claim);
            self.leases.insert(hash, lease);
            return self.go_on(hash, now);
        }
        if lease.holder.from != claim.from && now < lease.until {
            if lease.is_agreed || lease.holder.age() < claim.age() {
                lease.waiting.insert(claim.from, claim);
                self.leases.insert(hash, lease);
                return Vec::new();
            }
            return vec![Answer::Outbid(lease.holder), self.grant(hash, claim, lease.waiting, now)];
        }
        vec![self.grant(hash, claim, lease.waiting, now)]
    }

    fn highest(&self, hash: u64) -> Ballot {
        self.promised.get(&hash).copied().unwrap_or_default().max(self.forgotten)
    }

    fn grant(&mut self, hash: u64, claim: Claim, mut waiting: BTreeMap<PeerId, Claim>, now: u64) -> Answer {
        if self.promised.len() >= PROMISES {
            let promised = std::mem::take(&mut self.promised);
            self.forgotten = promised.into_values().fold(self.forgotten, Ballot::max);
        }
        self.promised.insert(hash, claim.ballot);
        waiting.remove(&claim.from);
        let lease = KeyLease { holder: claim.clone(), until: now + KEY_LEASE_MS, is_agreed: false, waiting };
        self.leases.insert(hash, lease);
        Answer::Granted(claim)
    }

    /// Whether the owner agrees on the change of a ballot: nobody else has got a promise since.
    pub fn agree(&mut self, key: &Key, ballot: Ballot) -> bool {
        let hash = stable(key);
        if let Some(lease) = self.leases.get_mut(&hash).filter(|lease| lease.holder.ballot == ballot) {
            lease.is_agreed = true;
        }
        self.promised.get(&hash) == Some(&ballot)
    }

    /// A peer does not want to change a key any more. What is to be answered to those that waited for it.
    pub fn end(&mut self, key: &Key, from: PeerId, now: u64) -> Vec<Answer> {
        if self.leases.is_empty() {
            return Vec::new(); // as long as nobody changes keys, this costs nothing
        }
        let hash = stable(key);
        let Some(lease) = self.leases.get_mut(&hash) else { return Vec::new() };
        lease.waiting.remove(&from);
        if lease.holder.from == from { self.go_on(hash, now) } else { Vec::new() }
    }

    /// Ends turns that take too long.
    pub fn tick(&mut self, now: u64) -> Vec<Answer> {
        let late = self.leases.iter().filter(|(_, lease)| now >= lease.until).map(|(hash, _)| *hash);
        let late: Vec<u64> = late.collect();
        late.into_iter().flat_map(|hash| self.go_on(hash, now)).collect()
    }

    /// The oldest one gets the turn. Those that wait with lower ballots have to claim the key again.
    fn go_on(&mut self, hash: u64, now: u64) -> Vec<Answer> {
        let Some(KeyLease { waiting, .. }) = self.leases.remove(&hash) else { return Vec::new() };
        let (late, mut waiting): (Vec<Claim>, Vec<Claim>) =
            waiting.into_values().partition(|claim| claim.ballot < self.highest(hash));
        let mut answers: Vec<Answer> = late.into_iter().map(Answer::Outbid).collect();
        waiting.sort_by_key(Claim::age);
        let mut waiting = waiting.into_iter();
        if let Some(next) = waiting.next() {
            let waiting = waiting.map(|claim| (claim.from, claim)).collect();
            answers.push(self.grant(hash, next, waiting, now));
        }
        answers
    }
}

#[cfg(test)]
#[path = "promises_tests.rs"]
mod tests;
