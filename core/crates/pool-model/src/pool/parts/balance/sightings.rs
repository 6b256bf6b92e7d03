//! The choice of the few parts among which a client balances a limit. No guarantee of a limit depends on this file.
//!
//! A client remembers its last reading of each part. Ledgers say to whom units were given, so an old reading leads to those that have
//! them now. All parts are read at first, and when a limit is changed, issued, lost or full.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use ponos_model::parts::index_of;

use super::{Reading, Writes, are_ledgers_too_long};
use crate::pool::parts::grant::{Ledger, RATE, RUNNING, TotalLimit, Units, WAITING};
use crate::pool::wire::Wire;

/// A pool with at most this many parts reads them all, which saves round trips.
const FEW_PARTS: usize = 16;

/// How many parts with units, and how many blocked parts, are read beside the caller's own.
const PARTNER_COUNT: usize = 2;

/// A client's last readings of one limit.
#[derive(Debug)]
pub struct Sightings {
    parts: Vec<Sighting>,
    issuer: usize,
    readings: u64,
}

#[derive(Clone, Debug, Default)]
struct Sighting {
    /// The number of the reading; 0 if there has been none.
    number: u64,
    /// `None` if the part has not answered.
    reading: Option<Reading>,
    ledger: Ledger,
}

impl Sighting {
    fn is_blocked(&self) -> bool {
        self.reading.as_ref().is_some_and(|reading| reading.is_blocked)
    }

    /// The units of a sort that it would use.
    fn need(&self, sort: usize) -> u64 {
        let Some(Reading { account, arriving, is_blocked, .. }) = &self.reading else { return u64::MAX };
        match sort {
            RUNNING => account.running + account.waiting,
            WAITING => account.waiting + arriving,
            _ if *is_blocked || account.waiting + account.running > 0 => u64::MAX,
            _ => 0,
        }
    }
}

impl Sightings {
    /// Those of a client that has not read the limit with this name yet.
    #[must_use]
    pub fn new(name: &[u8], parts: usize) -> Self {
        Self { parts: vec![Sighting::default(); parts], issuer: index_of(name, parts), readings: 0 }
    }

    /// Takes in the reading of a part, or that it has not answered.
    pub fn note(&mut self, index: usize, reading: Option<&Reading>) {
        self.readings += 1;
        let ledger = reading.and_then(|reading| Ledger::decode(reading.ledger.clone())).unwrap_or_default();
        self.parts[index] = Sighting { number: self.readings, reading: reading.cloned(), ledger };
    }

    /// The parts with which a balance for the parts `askers` begins. Among them is the one that was read longest ago, so that none
    /// is overlooked for ever.
    #[must_use]
    pub fn first_circle(&self, askers: &BTreeSet<usize>) -> BTreeSet<usize> {
        if self.parts.len() <= FEW_PARTS {
            return (0..self.parts.len()).collect();
        }
        let stalest = (0..self.parts.len()).min_by_key(|index| self.parts[*index].number);
        askers.iter().copied().chain(stalest).collect()
    }

    /// The parts that have to be read too, after those of `circle` were.
    #[must_use]
    pub fn lacking(&self, askers: &BTreeSet<usize>, circle: &BTreeSet<usize>) -> BTreeSet<usize> {
        let askers = askers.iter().copied().filter(|own| self.parts[*own].ledger != Ledger::default());
        let Some(first) = askers.clone().next().filter(|_| circle.len() < self.parts.len()) else {
            return BTreeSet::new();
        };
        let units = self.units();
        let mut wanted = BTreeSet::from_iter(self.ahead_of(circle));
        if self.needs_all(first) || askers.clone().any(|own| self.is_queue_full(own, &units)) {
            wanted.extend(0..self.parts.len());
        } else {
            askers.for_each(|own| wanted.extend(self.partners(own, &units)));
        }
        &wanted - circle
    }

    /// The parts that have to be read after these writes, to complete their transfers.
    #[must_use]
    pub fn receivers(&self, writes: &Writes) -> BTreeSet<usize> {
        let mut involved = BTreeSet::new();
        for (giver, grant) in writes {
            let before = &self.parts[*giver].ledger;
            let after = Ledger::decode(grant.ledger.clone()).unwrap_or_default();
            if (before.edition(), before.issued) != (after.edition(), after.issued) {
                return (0..self.parts.len()).collect();
            }
            for peer in
                after.peers.iter().filter(|peer| peer.given != before.peer_with(peer.part as usize).given)
            {
                involved.extend(
                    [*giver, peer.part as usize].into_iter().filter(|index| *index < self.parts.len()),
                );
            }
        }
        involved
    }

    fn needs_all(&self, own: usize) -> bool {
        let ledger = &self.parts[own].ledger;
        let Some(total) = TotalLimit::of(&ledger.limit) else { return true };
        let is_unknown = |part: &Sighting| {
            part.number == 0 || (part.reading.is_some() && part.ledger.edition() != ledger.edition())
        };
        let issuer = &self.parts[self.issuer];
        let is_unissued =
            total.units.iter().zip(issuer.ledger.issued).any(|(all, issued)| *all > Some(issued));
        let peers = self.parts.iter().map(|part| part.ledger.peers.len()).sum();
        self.parts.iter().any(is_unknown)
            || (is_unissued && issuer.reading.is_some())
            || are_ledgers_too_long(peers, self.parts.len())
    }

    /// A caller is refused only by the counts of all parts.
    fn is_queue_full(&self, own: usize, units: &[Units]) -> bool {
        let lack = self.parts[own].need(WAITING).saturating_sub(units[own][WAITING]);
        let spare = |(part, units): (&Sighting, &Units)| units[WAITING].saturating_sub(part.need(WAITING));
        TotalLimit::of(&self.parts[own].ledger.limit).is_some_and(|total| total.units[WAITING].is_some())
            && self.parts.iter().zip(units).map(spare).sum::<u64>() < lack
    }

    /// The units of each part, by the newer of the two counters of each transfer.
    fn units(&self) -> Vec<Units> {
        let mut gains: Vec<Units> = self.parts.iter().map(|part| part.ledger.issued).collect();
        let mut losses = vec![Units::default(); self.parts.len()];
        for (index, part) in self.parts.iter().enumerate() {
            for peer in part.ledger.peers.iter().filter(|peer| (peer.part as usize) < self.parts.len()) {
                let other = peer.part as usize;
                let theirs = self.parts[other].ledger.peer_with(index);
                for sort in [RUNNING, WAITING, RATE] {
                    let (given, received) = (peer.given[sort], peer.received[sort]);
                    gains[index][sort] += received;
                    losses[index][sort] += given;
                    gains[other][sort] += given.saturating_sub(theirs.received[sort]);
                    losses[other][sort] += received.saturating_sub(theirs.given[sort]);
                }
            }
        }
        let rest = |(gains, losses): (Units, Units)| {
            std::array::from_fn(|sort| gains[sort].saturating_sub(losses[sort]))
        };
        gains.into_iter().zip(losses).map(rest).collect()
    }

    /// The parts that know of a transfer which one in the circle lacks.
    fn ahead_of(&self, circle: &BTreeSet<usize>) -> Vec<usize> {
        let is_ahead = |index: &usize| {
            self.parts[*index].ledger.peers.iter().any(|peer| {
                let Some(other) = circle.get(&(peer.part as usize)).map(|other| &self.parts[*other]) else {
                    return false;
                };
                let theirs = other.ledger.peer_with(*index);
                let is_newer = |sort: usize| {
                    peer.given[sort] > theirs.received[sort] || peer.received[sort] > theirs.given[sort]
                };
                other.reading.is_some() && [RUNNING, WAITING, RATE].into_iter().any(is_newer)
            })
        };
        (0..self.parts.len()).filter(is_ahead).collect()
    }

    fn partners(&self, own: usize, units: &[Units]) -> BTreeSet<usize> {
        let mut chosen = BTreeSet::new();
        let Some(total) = TotalLimit::of(&self.parts[own].ledger.limit) else { return chosen };
        let count = self.parts.len();
        // The nearest first, so that parts which ask at once choose different ones, and ledgers stay short.
        let others = || (1..count).map(|distance| (own + distance) % count);
        let limited: Vec<_> =
            [RUNNING, WAITING, RATE].into_iter().filter(|sort| total.units[*sort].is_some()).collect();
        for &sort in &limited {
            let mut lack = self.parts[own].need(sort).saturating_sub(units[own][sort]);
            if sort != WAITING && !self.parts[own].is_blocked() {
                continue;
            }
            for index in others() {
                let spare = units[index][sort].saturating_sub(self.parts[index].need(sort));
                if lack > 0 && spare > 0 {
                    lack = lack.saturating_sub(spare);
                    chosen.insert(index);
                }
            }
            if sort != WAITING && lack > 0 {
                let (mut answering, missing): (Vec<_>, Vec<_>) = others()
                    .filter(|index| units[*index][sort] > 0)
                    .partition(|index| self.parts[*index].reading.is_some());
                answering.sort_by_key(|index| {
                    let Ledger { weight, since, .. } = self.parts[*index].ledger;
                    (Reverse(units[*index][sort].div_ceil(weight.max(1))), since)
                });
                chosen.extend(answering.into_iter().take(PARTNER_COUNT).chain(missing.into_iter().take(1)));
            }
        }
        let mut blocked: Vec<_> = others().filter(|index| self.parts[*index].is_blocked()).collect();
        blocked.sort_by_key(|index| {
            let can_start = limited.iter().all(|sort| *sort == WAITING || units[*index][*sort] > 0);
            (can_start, self.parts[*index].ledger.since)
        });
        chosen.extend(blocked.into_iter().take(PARTNER_COUNT));
        chosen
    }
}
