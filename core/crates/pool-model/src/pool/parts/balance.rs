//! Balancing of [grants](super::grant): from a reading of the parts to the next write for each.
//!
//! Guarantees: the grants of a limit never add up to more than the limit, however old a reading is and however many clients balance
//! at once. Parts that are blocked get shares by their weights, to within a unit, and take turns if there are fewer units than such parts.
//! Relies on: a write is refused if the ledger has changed, and an account is read before its ledger.

mod sightings;
mod targets;

use bytes::Bytes;
use ponos_model::parts::index_of;

pub use self::sightings::Sightings;
use super::grant::{Ledger, RATE, RUNNING, TotalLimit, Units, WAITING};
use crate::pool::command::Grant;
use crate::pool::records::Account;
use crate::pool::wire::Wire;

/// Above each number of an account, and still exact in a script.
const NO_CEILING: u64 = 1 << 53;
const ANY_ACCOUNT: Account = Account { waiting: NO_CEILING, running: NO_CEILING, next: NO_CEILING };

/// A part keeps a scarce unit for this long, and longer on slow servers, so that the time of a transfer is a small loss.
const MIN_TURN_MICROS: u64 = 1_000_000;
const DELAYS_PER_TURN: u64 = 16;

/// Each transfer reads and writes whole ledgers. When they have more peers than this on average, the limit is issued afresh.
const MAX_MEAN_PEERS: usize = 12;

/// The state of one limit in one part.
#[derive(Clone, Debug, Default)]
pub struct Reading {
    /// Its counts.
    pub account: Account,
    /// Its encoded [`Ledger`]; empty if it has none.
    pub ledger: Bytes,
    /// Whether its grant blocks tasks.
    pub is_blocked: bool,
    /// The number of tasks that the caller wants to add there.
    pub arriving: u64,
    /// A new value for [`Ledger::weight`], if the caller has read one.
    pub weight: Option<u64>,
}

/// The state of one limit in some parts, or in all.
#[derive(Clone, Debug)]
pub struct Survey {
    /// The name of the limit.
    pub name: Bytes,
    /// `None` for a part that was not asked, or has not answered. It keeps its units.
    pub parts: Vec<Option<Reading>>,
    /// The engine's time in microseconds.
    pub now: u64,
    /// The expected time from the reading to a write, at most, in microseconds.
    pub delay: u64,
}

/// Writes, each with the index of its part. They are independent of each other.
pub type Writes = Vec<(usize, Grant)>;

/// A part while its next ledger is worked out.
struct Draft<'a> {
    index: usize,
    reading: &'a Reading,
    before: Ledger,
    ledger: Ledger,
    /// The latest time that its account may have at the write, if its rate changes.
    next_ceiling: u64,
    /// That time with the units that it receives.
    next: u64,
    /// The time for which it may keep a scarce unit.
    turn: u64,
    /// The same while it keeps starting tasks. That grows with its weight, and is short under a rate, which loses little by a transfer.
    busy_turn: u64,
    /// The sum of the weights of the other blocked parts.
    other_weights: u64,
}

impl Survey {
    fn ledgers(&self) -> impl Iterator<Item = (usize, &Reading, Option<Ledger>)> {
        self.parts.iter().enumerate().filter_map(|(index, reading)| {
            reading.as_ref().map(|reading| (index, reading, Ledger::decode(reading.ledger.clone())))
        })
    }

    fn newest(&self) -> Option<(u64, Bytes)> {
        self.ledgers().filter_map(|(.., ledger)| Some(ledger?.edition())).max()
    }

    fn is_complete(&self) -> bool {
        self.parts.iter().all(Option::is_some)
    }

    /// The newest limit; empty if there is none.
    #[must_use]
    pub fn limit(&self) -> Bytes {
        self.newest().unwrap_or_default().1
    }

    /// Whether all parts that have answered enforce the newest limit.
    #[must_use]
    pub fn is_in_force(&self) -> bool {
        self.newest().is_none_or(|newest| self.install(&newest).is_empty())
    }

    /// Whether the whole limit lets the arriving tasks wait. A part that has not answered counts as empty.
    #[must_use]
    pub fn has_capacity(&self) -> bool {
        let waiting: u64 = self.parts.iter().flatten().map(|part| part.account.waiting + part.arriving).sum();
        TotalLimit::of(&self.limit())
            .and_then(|total| total.units[WAITING])
            .is_none_or(|most| waiting <= most)
    }

    /// The first writes of a change to this limit. [`Survey::balance`] does the rest, in any client.
    #[must_use]
    pub fn change(&self, limit: Bytes) -> Writes {
        let version = self.newest().map_or(0, |(version, _)| version + 1).max(self.now);
        self.install(&(version, limit))
    }

    /// The next writes; none if the grants are as they should be.
    #[must_use]
    pub fn balance(&self) -> Writes {
        let Some(newest) = self.newest() else { return Vec::new() };
        let installs = self.install(&newest);
        let total = TotalLimit::of(&newest.1);
        let is_issued = self.ledgers().filter_map(|(.., ledger)| ledger).any(|ledger| {
            ledger.edition() == newest && (ledger.issued != Units::default() || !ledger.peers.is_empty())
        });
        if let Some(total) = total.as_ref().filter(|_| is_issued && !installs.is_empty()) {
            return self.after_loss(total, &newest.1, &installs);
        }
        if !installs.is_empty() {
            return installs;
        }
        // The ledgers of a removed limit stay, because a part may go back to a snapshot that has the limit.
        let Some(total) = total else { return Vec::new() };
        let peers = self.ledgers().filter_map(|(.., ledger)| Some(ledger?.peers.len())).sum();
        if self.is_complete() && are_ledgers_too_long(peers, self.parts.len()) {
            return self.change(newest.1);
        }
        let drafts =
            self.ledgers().map(|(index, reading, ledger)| self.draft(&total, index, reading, ledger));
        let mut drafts: Vec<_> = drafts.collect();
        receive(&mut drafts, self.now);
        if !self.issue(&total, &mut drafts) {
            targets::stretch_turns(&mut drafts);
            let targets = targets::of(&total, &drafts, self.now);
            give(&mut drafts, &targets);
        }
        drafts.into_iter().filter_map(|draft| self.finish(&total, draft)).collect()
    }

    /// The length of a turn in microseconds, if these writes begin one: a part gets a rate for which others still wait.
    #[must_use]
    pub fn begun_turn(&self, writes: &Writes) -> Option<u64> {
        let turn = TotalLimit::of(&self.limit())?.turn_of_rate(self.delay, DELAYS_PER_TURN)?;
        let begins_turn = |(index, grant): &(usize, Grant)| {
            let ledger = |bytes: &Bytes| Ledger::decode(bytes.clone()).unwrap_or_default();
            let after = ledger(&grant.ledger);
            let had_none = self.parts[*index].iter().all(|part| ledger(&part.ledger).granted(RATE) == 0);
            after.is_contended && after.granted(RATE) > 0 && had_none
        };
        writes.iter().any(begins_turn).then_some(turn)
    }

    /// Units are issued only when all parts have the edition, so the parts of `installs` have lost theirs. Their transfers with each
    /// other are unknown. So the limit is issued afresh; until all parts answer, these get no units.
    fn after_loss(&self, total: &TotalLimit, limit: &Bytes, installs: &Writes) -> Writes {
        if self.is_complete() {
            return self.change(limit.clone());
        }
        let mut others = self.clone();
        let empty = Ledger { limit: limit.clone(), ..Ledger::default() };
        let mut writes = Writes::new();
        for (index, _) in installs {
            if let Some(reading) = others.parts[*index].take().filter(|reading| reading.ledger.is_empty()) {
                let row = total.row(&empty, *index, self.parts.len());
                writes.push((*index, Grant { ledger: empty.encode(), row, ..self.write(&reading) }));
            }
        }
        writes.extend(others.balance());
        writes
    }

    fn write(&self, reading: &Reading) -> Grant {
        Grant {
            name: self.name.clone(),
            expected: reading.ledger.clone(),
            ceiling: ANY_ACCOUNT,
            ..Grant::default()
        }
    }

    /// Gives each part that lacks this edition a ledger without units.
    fn install(&self, edition: &(u64, Bytes)) -> Writes {
        let (version, limit) = edition.clone();
        let total = TotalLimit::of(&limit);
        let empty = Ledger { version, limit, ..Ledger::default() };
        let mut writes = Vec::new();
        for (index, reading, ledger) in self.ledgers() {
            if ledger.map_or_else(|| total.is_some(), |ledger| ledger.edition() != *edition) {
                let row = total.as_ref().map(|total| total.row(&empty, index, self.parts.len()));
                writes.push((
                    index,
                    Grant { ledger: empty.encode(), row: row.unwrap_or_default(), ..self.write(reading) },
                ));
            }
        }
        writes
    }

    fn draft<'a>(
        &self,
        total: &TotalLimit,
        index: usize,
        reading: &'a Reading,
        ledger: Option<Ledger>,
    ) -> Draft<'a> {
        let ledger = ledger.unwrap_or_default();
        let interval = total.bounds_of(&ledger).interval;
        let is_in_use = reading.account.next + self.delay > self.now && total.can_start(&ledger);
        // At a high rate, more tasks start before the write. It would never succeed without a margin for them.
        let has_margin = is_in_use && total.units[RATE].is_some() && interval <= self.delay;
        let next = reading.account.next.max(self.now) + if has_margin { self.delay + interval } else { 0 };
        let turn = MIN_TURN_MICROS.max(DELAYS_PER_TURN * self.delay);
        Draft {
            index,
            reading,
            before: ledger.clone(),
            ledger: Ledger { weight: reading.weight.unwrap_or(ledger.weight), ..ledger },
            next_ceiling: next,
            next,
            busy_turn: total
                .turn_of_rate(self.delay, DELAYS_PER_TURN)
                .map_or(turn, |of_rate| of_rate.min(turn)),
            turn,
            other_weights: 0,
        }
    }

    /// Issues the units of a new limit, and returns whether it did. Tasks from before it get theirs first, so it waits until they fit.
    fn issue(&self, total: &TotalLimit, drafts: &mut [Draft<'_>]) -> bool {
        if !self.is_complete() {
            return false;
        }
        let count = drafts.len();
        let issuer = index_of(&self.name, count);
        let mut has_issued = false;
        for (sort, all) in total.units.into_iter().enumerate() {
            let Some(all) = all.filter(|all| *all > drafts[issuer].ledger.issued[sort]) else { continue };
            if drafts[issuer].ledger.peers.iter().any(|peer| peer.given[sort] > 0) {
                // They were issued before, and a failover has lost that write.
                drafts[issuer].ledger.issued[sort] = all;
                continue;
            }
            let Some(spare) = all.checked_sub(drafts.iter().map(|draft| draft.used(sort)).sum()) else {
                continue;
            };
            has_issued = true;
            drafts[issuer].ledger.issued[sort] = all;
            if sort == RATE {
                let latest = drafts.iter().map(|draft| draft.next).fold(0, u64::max);
                drafts[issuer].next = latest.min(self.now + total.refill_time());
            }
            for distance in 1..count {
                let index = (issuer + distance) % count;
                let share = spare.saturating_sub(distance as u64).div_ceil(count as u64);
                let amount = drafts[index].used(sort) + share;
                drafts[issuer].give(index, sort, amount);
            }
            if sort == RUNNING {
                drafts[issuer].ledger.permits = drafts[issuer].ledger.granted(RUNNING);
            }
        }
        has_issued
    }

    fn finish(&self, total: &TotalLimit, draft: Draft<'_>) -> Option<(usize, Grant)> {
        let has_short_turns = total.turn_of_rate(self.delay, DELAYS_PER_TURN).is_some();
        let end = draft.next.saturating_sub(total.bounds_of(&draft.before).tolerance).max(self.now);
        let rest = if has_short_turns && draft.reading.is_blocked { draft.rest(end) } else { 0 };
        let Draft { index, reading, before, mut ledger, next_ceiling, next, .. } = draft;
        let mut others = self.parts.iter().enumerate().filter(|(other, _)| *other != index);
        let is_other_blocked = others.any(|(_, part)| part.as_ref().is_some_and(|part| part.is_blocked));
        let has_tasks = reading.account.waiting + reading.account.running > 0;
        ledger.is_contended = is_other_blocked && has_tasks && total.can_start(&ledger);
        if ledger == before {
            return None;
        }
        let given =
            |ledger: &Ledger, sort: usize| ledger.peers.iter().map(|peer| peer.given[sort]).sum::<u64>();
        let gives = |sort: usize| given(&ledger, sort) > given(&before, sort);
        // Units that it gives away must still be unused at the write.
        let ceiling =
            |sort: usize, used: u64| if gives(sort) { ledger.granted(sort).max(used) } else { NO_CEILING };
        let mut write = self.write(reading);
        write.ceiling.running = ceiling(RUNNING, reading.account.running);
        write.ceiling.waiting = ceiling(WAITING, reading.account.waiting);
        if gives(RATE) || ledger.granted(RATE) != before.granted(RATE) {
            write.ceiling.next = next_ceiling;
            write.next = next;
        }
        if total.can_start(&ledger) != total.can_start(&before) {
            ledger.first_next = next;
            ledger.since = next.saturating_sub(total.bounds_of(&ledger).tolerance).max(self.now);
            if !total.can_start(&ledger) && has_short_turns {
                ledger.since = end + rest;
            }
        } else if has_short_turns && ledger.is_contended && !before.is_contended {
            ledger.since = ledger.since.max(self.now);
        }
        write.row = total.row(&ledger, index, self.parts.len());
        write.ledger = ledger.encode();
        Some((index, write))
    }
}

impl Draft<'_> {
    /// The units that its tasks take, and that it therefore cannot give away.
    const fn used(&self, sort: usize) -> u64 {
        match sort {
            RUNNING => self.reading.account.running,
            WAITING => self.reading.account.waiting,
            _ => 0,
        }
    }

    fn give(&mut self, receiver: usize, sort: usize, amount: u64) {
        if amount == 0 {
            return;
        }
        self.ledger.peer(receiver).given[sort] += amount;
        if sort == RATE {
            self.ledger.given_next = self.ledger.given_next.max(self.next);
        }
    }
}

const fn are_ledgers_too_long(all_peers: usize, parts: usize) -> bool {
    all_peers > MAX_MEAN_PEERS * parts
}

/// Lets each part take the units that were given to it.
fn receive(drafts: &mut [Draft<'_>], now: u64) {
    for position in 0..drafts.len() {
        let other = drafts[position].index;
        let Ledger { peers, given_next, .. } = drafts[position].before.clone();
        for theirs in peers {
            let Some(draft) = drafts.iter_mut().find(|draft| draft.index == theirs.part as usize) else {
                continue;
            };
            let kept = draft.ledger.granted(RATE);
            let own = draft.ledger.peer(other);
            let added = theirs.given[RATE].saturating_sub(own.received[RATE]);
            for sort in [RUNNING, WAITING, RATE] {
                own.received[sort] = own.received[sort].max(theirs.given[sort]);
                // This mends a giver that has lost its write in a failover.
                own.given[sort] = own.given[sort].max(theirs.received[sort]);
            }
            if added > 0 {
                // Units bring their unused burst along, and no more.
                let sum = u128::from(kept) * u128::from(draft.next)
                    + u128::from(added) * u128::from(given_next.max(now));
                draft.next = sum.div_ceil((kept + added).into()) as u64;
            }
        }
    }
}

/// Moves unused units from the parts above their targets to those below.
fn give(drafts: &mut [Draft<'_>], targets: &[Units]) {
    for sort in [RUNNING, WAITING, RATE] {
        let lack = |(draft, target): (&Draft<'_>, &Units)| {
            (draft.index, target[sort].saturating_sub(draft.ledger.granted(sort)))
        };
        let mut lacks: Vec<_> = drafts.iter().zip(targets).map(lack).collect();
        for (draft, target) in drafts.iter_mut().zip(targets) {
            let mut spare = draft.ledger.granted(sort).saturating_sub(target[sort].max(draft.used(sort)));
            for (receiver, lack) in &mut lacks {
                let amount = spare.min(*lack);
                draft.give(*receiver, sort, amount);
                spare -= amount;
                *lack -= amount;
            }
        }
    }
    for (draft, target) in drafts.iter_mut().zip(targets) {
        draft.ledger.permits = draft.ledger.granted(RUNNING).min(target[RUNNING]);
    }
}
