//! The number of units that each part should have. No guarantee of a limit depends on this file.

use super::Draft;
use crate::pool::parts::grant::{RATE, RUNNING, TotalLimit, Units, WAITING};

/// If a part has started no task in its turn, its workers are busy, and its turn is longer by this factor.
const UNUSED_TURN_FACTOR: u64 = 2;

/// A part that has started a task within this time still uses its rate.
const RECENT_START_MICROS: u64 = 100_000;

/// A part that starts no task for this fraction of a turn loses the rest of it.
const PAUSES_PER_TURN: u64 = 8;

/// The order in which parts get the units that cannot be divided evenly.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    InTurn,
    WaitingSince(u64),
    HoldingFor(u64),
    /// Its last turn of a rate was longer than its share.
    RestingUntil(u64),
    Yielding,
}

/// The turn of a heavy part is longer than that of the lightest by at most this factor.
const MAX_TURN_FACTOR: u64 = 8;

pub(super) fn stretch_turns(drafts: &mut [Draft<'_>]) {
    let blocked = drafts.iter().filter(|draft| draft.reading.is_blocked);
    let lightest = blocked.clone().map(Draft::weight).min().unwrap_or(1);
    let all: u64 = blocked.map(Draft::weight).sum();
    for draft in drafts {
        draft.other_weights = all - if draft.reading.is_blocked { draft.weight() } else { 0 };
        draft.busy_turn = (draft.busy_turn.saturating_mul(draft.weight()) / lightest)
            .clamp(draft.busy_turn, MAX_TURN_FACTOR * draft.busy_turn);
    }
}

/// The targets, in the order of the drafts.
pub(super) fn of(total: &TotalLimit, drafts: &[Draft<'_>], now: u64) -> Vec<Units> {
    let mut order: Vec<usize> = (0..drafts.len()).collect();
    order.sort_by_key(|position| drafts[*position].rank(total, now));
    let ranked: Vec<_> = order.iter().map(|position| &drafts[*position]).collect();
    let granted = [RUNNING, WAITING, RATE]
        .map(|sort| Vec::from_iter(ranked.iter().map(|draft| draft.ledger.granted(sort))));
    let mut shares = granted.clone();
    if ranked.iter().any(|draft| draft.reading.is_blocked) {
        let served = served(total, &ranked, now);
        shares[RUNNING] = permits(&ranked, &granted[RUNNING], &served);
        let wants = ranked.iter().zip(&served).map(|(draft, is_served)| draft.wanted_rate(*is_served, now));
        shares[RATE] = divide(&ranked, &granted[RATE], &wants.collect::<Vec<_>>(), &served);
    }
    if total.units[WAITING].is_some() {
        shares[WAITING] = queue_capacities(&ranked, &granted[WAITING]);
    }
    let mut targets = vec![Units::default(); drafts.len()];
    for (rank, position) in order.into_iter().enumerate() {
        targets[position] = shares.each_ref().map(|share| share[rank]);
    }
    targets
}

/// Chooses the parts that may start tasks now. A start needs a permit and a rate, so both go to the same parts.
fn served(total: &TotalLimit, ranked: &[&Draft<'_>], now: u64) -> Vec<bool> {
    let all_granted =
        |sort: usize| total.units[sort].map(|_| ranked.iter().map(|draft| draft.ledger.granted(sort)).sum());
    let mut capacities: u64 = [RUNNING, RATE].into_iter().filter_map(all_granted).min().unwrap_or(0);
    let mut served = Vec::new();
    for draft in ranked {
        let is_served = capacities > 0
            && (draft.reading.is_blocked
                || draft.has_unused_turn(total, now)
                || draft.is_between_tasks(total, now));
        capacities -= u64::from(is_served);
        served.push(is_served);
    }
    served
}

fn permits(ranked: &[&Draft<'_>], granted: &[u64], served: &[bool]) -> Vec<u64> {
    let wants = ranked.iter().zip(served).map(|(draft, is_served)| draft.wanted_permits(*is_served));
    let mut wants: Vec<_> = wants.collect();
    let fair = divide(ranked, granted, &wants, served);
    // A task that should make way may run for days. So the other parts share the remaining permits meanwhile.
    let is_pinned = |rank: usize| ranked[rank].is_yielding() && ranked[rank].used(RUNNING) > fair[rank];
    let mut movable = granted.to_vec();
    for rank in (0..ranked.len()).filter(|rank| is_pinned(*rank)) {
        movable[rank] = granted[rank].saturating_sub(ranked[rank].used(RUNNING));
        wants[rank] = 0;
    }
    let shares = divide(ranked, &movable, &wants, served);
    (0..ranked.len()).map(|rank| if is_pinned(rank) { fair[rank] } else { shares[rank] }).collect()
}

fn queue_capacities(ranked: &[&Draft<'_>], granted: &[u64]) -> Vec<u64> {
    let wants: Vec<_> = ranked.iter().map(|draft| draft.used(WAITING) + draft.reading.arriving).collect();
    let short: Vec<_> = wants.iter().zip(granted).map(|(want, granted)| want > granted).collect();
    if wants.iter().sum::<u64>() > granted.iter().sum() {
        // The arriving tasks are refused. Unused places go to the parts that have more tasks than places.
        ranked.iter().map(|draft| draft.used(WAITING)).collect()
    } else if short.contains(&true) {
        divide(ranked, granted, &wants, &short)
    } else {
        granted.to_vec()
    }
}

/// Meets the wants as far as it can. The parts that are `growing` get half of the rest, and the other half stays where it is.
fn divide(ranked: &[&Draft<'_>], granted: &[u64], wants: &[u64], growing: &[bool]) -> Vec<u64> {
    let all: u64 = granted.iter().sum();
    let mut shares = vec![0; granted.len()];
    // One unit for each comes first, so that no part starves.
    let rest = fill(&mut shares, &Vec::from_iter(wants.iter().map(|want| (*want).min(1))), all);
    let weighted = by_weight(ranked, wants, all);
    let rest = fill(&mut shares, &weighted, rest);
    let rest = fill(&mut shares, wants, rest);
    let headroom: Vec<_> = growing.iter().map(|is_growing| if *is_growing { all } else { 0 }).collect();
    let unwanted = fill(&mut shares, &headroom, rest / 2);
    fill(&mut shares, granted, rest.div_ceil(2) + unwanted);
    shares
}

/// Shares in proportion to the weights, rounded down. A part that wants less leaves the rest to the others.
fn by_weight(ranked: &[&Draft<'_>], wants: &[u64], mut amount: u64) -> Vec<u64> {
    let weight = |rank: usize| u128::from(ranked[rank].weight());
    let mut order: Vec<usize> = (0..wants.len()).collect();
    order.sort_by(|one, other| {
        (u128::from(wants[*one]) * weight(*other)).cmp(&(u128::from(wants[*other]) * weight(*one)))
    });
    let mut weights: u128 = order.iter().copied().map(weight).sum();
    let mut shares = vec![0; wants.len()];
    for rank in order {
        shares[rank] = wants[rank].min((u128::from(amount) * weight(rank) / weights) as u64);
        if shares[rank] == wants[rank] {
            amount -= shares[rank];
            weights -= weight(rank);
        }
    }
    shares
}

/// Adds `amount` evenly to the shares that are below their caps, the first ones first. Returns the amount that is left.
fn fill(shares: &mut [u64], caps: &[u64], mut amount: u64) -> u64 {
    loop {
        let open = shares.iter().zip(caps).filter(|(share, cap)| share < cap).count() as u64;
        if open == 0 || amount == 0 {
            return amount;
        }
        let step = (amount / open).max(1);
        for (share, cap) in shares.iter_mut().zip(caps) {
            let added = cap.saturating_sub(*share).min(step).min(amount);
            *share += added;
            amount -= added;
        }
    }
}

impl Draft<'_> {
    fn weight(&self) -> u64 {
        self.ledger.weight.max(1)
    }

    /// How long it waits after a turn of a rate that ends at `end`. Such turns are short, and end only when some part asks, so the
    /// time between them has to keep the shares.
    pub(super) fn rest(&self, end: u64) -> u64 {
        let held = if self.before.is_contended { end.saturating_sub(self.before.since) } else { 0 };
        (held.saturating_mul(self.other_weights) / self.weight()).min(MAX_TURN_FACTOR * self.turn)
    }

    const fn is_yielding(&self) -> bool {
        self.used(RUNNING) > self.before.permits
    }

    fn has_unused_turn(&self, total: &TotalLimit, now: u64) -> bool {
        let is_unused = self.used(WAITING) > 0 && self.reading.account.next <= self.before.first_next;
        is_unused && total.can_start(&self.before) && now < self.before.since + UNUSED_TURN_FACTOR * self.turn
    }

    /// Whether its next task probably only waits for a worker.
    fn is_between_tasks(&self, total: &TotalLimit, now: u64) -> bool {
        let has_just_started = now < self.reading.account.next + self.turn / PAUSES_PER_TURN;
        self.used(WAITING) > 0 && has_just_started && self.rank(total, now) == Rank::InTurn
    }

    fn rank(&self, total: &TotalLimit, now: u64) -> Rank {
        let since = self.before.since;
        let can_start = total.can_start(&self.before);
        if total.units[RUNNING].is_some() && self.is_yielding() {
            Rank::Yielding
        } else if !can_start && self.reading.is_blocked {
            if since > now { Rank::RestingUntil(since) } else { Rank::WaitingSince(since) }
        } else if (can_start && now < since + self.busy_turn) || self.has_unused_turn(total, now) {
            Rank::InTurn
        } else {
            Rank::HoldingFor(now.saturating_sub(since))
        }
    }

    fn wanted_permits(&self, is_served: bool) -> u64 {
        // A part whose blocked tasks were cancelled finds that out only with a permit.
        self.used(RUNNING) + if is_served { self.used(WAITING).max(1) } else { 0 }
    }

    fn wanted_rate(&self, is_served: bool, now: u64) -> u64 {
        let is_in_use = self.reading.account.next + RECENT_START_MICROS > now && !self.reading.is_blocked;
        match (is_served, is_in_use) {
            (true, _) => u64::MAX,
            // Its need is unknown, so it gives up units until it is blocked.
            (false, true) => self.ledger.granted(RATE) * 3 / 4,
            (false, false) => 0,
        }
    }
}
