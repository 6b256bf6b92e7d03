//! Which node each slot should belong to: a pure function of the members, so nobody has to be asked.
//!
//! Guarantees: everyone who sees the same members gets the same owners, on any machine, because it counts in integers. No
//! node gets more than 1.25 times its share by weight, rounded up. When a node comes or goes, little more moves than what
//! it gets or had.
//!
//! Rendezvous hashing with the Logarithmic Method for weights (Schindelhauer and Schomaker, "Weighted Distributed Hash
//! Tables", 2005), and a bound on what each node gets (Mirrokni, Thorup and Zadimoghaddam, "Consistent Hashing with Bounded
//! Loads", 2018): a slot whose favourite is full goes to the next one.

use std::cmp::Ordering;
use std::ops::Range;

use ponos_model::error::{Error, Result};
use ponos_model::hash::{mix, stable};

use crate::pool::{SlotId, WorkerId};

/// How many slots a group of workers has if nobody says: fixed for the life of a pool.
pub const SLOTS: SlotId = 1_024;

/// Checks the option `slots`.
///
/// # Errors
/// `Invalid` if it is out of its limits.
pub fn check_slots(slots: SlotId) -> Result<()> {
    if !slots.is_power_of_two() || slots > 1 << 16 {
        return Err(Error::invalid(format!("slots={slots} must be a power of two up to 65536")));
    }
    Ok(())
}

/// How much more than its share a node may get, in quarters.
const BOUND: u64 = 5;

/// How many ids a node tries at most, and up to how many pairs of a node and a slot: with more, that would delay its start.
const ATTEMPTS: u64 = 16;
const SEARCHED: usize = 16 * SLOTS as usize;

/// A node that slots can go to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Candidate {
    /// Which one.
    pub node: WorkerId,
    /// How much it can do beside the others; nothing goes to a weight of 0.
    pub weight: u32,
}

/// The slot of a key among those of a group. Their number is a power of two.
#[must_use]
pub fn slot_of(key: &str, group: &Range<SlotId>) -> SlotId {
    let mask = (group.end - group.start).next_power_of_two() - 1;
    let low = stable(key.as_bytes()) & u64::from(mask);
    group.start + SlotId::try_from(low).expect("the mask has 32 bits")
}

/// Which candidate each of these slots should belong to; none if there is none.
#[must_use]
pub fn owners(slots: Range<SlotId>, candidates: &[Candidate]) -> Vec<Option<WorkerId>> {
    let total: u64 = candidates.iter().map(|candidate| u64::from(candidate.weight)).sum();
    let count = u64::from(slots.end - slots.start);
    let most = |weight: u32| (count * BOUND * u64::from(weight)).div_ceil(4 * total.max(1));
    let mut capacity: Vec<u64> = candidates.iter().map(|candidate| most(candidate.weight)).collect();
    let mut owner = |slot: SlotId| {
        let near = |at: &usize| (distance(slot, candidates[*at].node), candidates[*at]);
        let free = (0..candidates.len()).filter(|at| capacity[*at] > 0);
        let (at, _) = free.map(|at| (at, near(&at))).min_by(|(_, one), (_, other)| compare(one, other))?;
        capacity[at] -= 1;
        Some(candidates[at].node)
    };
    slots.map(&mut owner).collect()
}

/// An id for a node of this weight that joins `others`, drawn by `chance`.
///
/// With any id, a node gets up to a quarter more than its share. So it tries several: it takes the first with which at most 1.1 times
/// its share moves and no node has more than 1.2 times its own, or else the nearest to that.
#[must_use]
pub fn balanced_id(slots: Range<SlotId>, others: &[Candidate], weight: u32, chance: u64) -> WorkerId {
    let id = |attempt: u64| mix(chance.wrapping_add(attempt)).max(1);
    if others.is_empty() || others.len() * slots.len() > SEARCHED {
        return id(0);
    }
    let total = u64::from(weight) + others.iter().map(|other| u64::from(other.weight)).sum::<u64>();
    let excess = |count: usize, weight: u32, tenths: u64| {
        (count as u64).saturating_sub(slots.len() as u64 * u64::from(weight) * tenths / (10 * total.max(1)))
    };
    let before = owners(slots.clone(), others);
    let mut best = ((u64::MAX, 0), id(0));
    for node in (0..ATTEMPTS).map(id) {
        let after = owners(slots.clone(), &[others, &[Candidate { node, weight }]].concat());
        let moved = before.iter().zip(&after).filter(|(before, after)| before != after).count();
        let load = |node| after.iter().filter(|owner| **owner == Some(node)).count();
        let overload = others.iter().map(|other| excess(load(other.node), other.weight, 12)).sum();
        best = best.min(((excess(moved, weight, 11), overload), node));
        if best.0 == (0, 0) {
            break;
        }
    }
    best.1
}

/// Who is nearer, by distance and weight.
fn compare((near, one): &(u64, Candidate), (far, other): &(u64, Candidate)) -> Ordering {
    let one_side = u128::from(*near) * u128::from(other.weight);
    let other_side = u128::from(*far) * u128::from(one.weight);
    one_side.cmp(&other_side).then(one.node.cmp(&other.node))
}

/// `-log2(h)` in units of 2⁻³², where `h` is the hash of both as a fraction of 1. Divided by a weight, the least of several
/// is each one's as often as its weight says. The bits behind the point are found by squaring.
fn distance(slot: SlotId, node: WorkerId) -> u64 {
    let hash = mix(mix(node) ^ mix(u64::from(slot) + 1)).max(1);
    let zeros = hash.leading_zeros();
    let mut mantissa = u128::from(hash << zeros);
    let mut fraction = 0;
    for _ in 0..32 {
        let square = mantissa * mantissa;
        let bit = square >> 127;
        fraction = fraction << 1 | u64::from(bit == 1);
        mantissa = square >> (63 + bit);
    }
    (u64::from(zeros + 1) << 32) - fraction
}

#[cfg(test)]
#[path = "assign_tests.rs"]
mod tests;
