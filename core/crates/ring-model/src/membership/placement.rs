//! Who owns which keys: a pure function of the members, so that nobody has to be asked.
//!
//! A key has the slot that Redis Cluster gives it, and a partition is a range of slots. For each partition the members have an
//! order (weighted rendezvous hashing, Thaler and Ravishankar 1998): the first ones own it, the next ones stand in for them.
//!
//! Guarantees: the same members give the same owners on every machine, because everything is counted in integers. Owners are in
//! different zones if there are enough. Each member owns between 0.9 and 1.05 times its share, unless zones or weights demand
//! otherwise. When a member comes or goes, little more moves than what it gets or had.

use crc::{CRC_16_XMODEM, Crc};

use crate::PartitionId;
use ponos_model::hash::mix;

/// How many slots Redis Cluster has.
pub const SLOTS: u16 = 16_384;

/// How much a member owns at least and at most, in percent of its share.
const LEAST: u64 = 90;
const MOST: u64 = 105;

const CRC: Crc<u16> = Crc::<u16>::new(&CRC_16_XMODEM);

/// What placement knows of a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Seat {
    /// The hash of its name, which a process keeps when it restarts: so it gets the same partitions again.
    pub name: u64,
    /// Its share beside those of the others, from 1 on.
    pub weight: u8,
    /// The hash of its zone: what fails together.
    pub zone: u64,
}

/// The slot of a key, as Redis Cluster has it: keys with the same `{tag}` are in the same slot.
#[must_use]
pub fn slot(key: &[u8]) -> u16 {
    CRC.checksum(tag(key)) % SLOTS
}

fn tag(key: &[u8]) -> &[u8] {
    let find = |from: usize, sign: u8| key[from..].iter().position(|byte| *byte == sign).map(|at| from + at);
    let inside = find(0, b'{').and_then(|open| Some((open + 1, find(open + 1, b'}')?)));
    inside.filter(|(from, to)| from < to).map_or(key, |(from, to)| &key[from..to])
}

/// The partition of a key. Their number is a power of two, [`SLOTS`] at most.
#[must_use]
pub fn partition(key: &[u8], partitions: u16) -> PartitionId {
    slot(key) / (SLOTS / partitions)
}

/// For each partition, all members by their places among `seats`: first its owners, `copies` of them, then those that stand in.
#[must_use]
pub fn place(seats: &[Seat], partitions: u16, copies: usize) -> Vec<Vec<usize>> {
    let copies = copies.min(seats.len());
    let mut quotas = Quotas::new(seats, partitions.into(), copies as u64);
    let order = |partition: PartitionId| {
        let mut order = rank(seats, partition);
        for place in 0..copies {
            let (chosen, rest) = order.split_at(place);
            let shares_zone = |at: usize| chosen.iter().any(|other| seats[*other].zone == seats[at].zone);
            // Another zone matters more than an even load, and that more than the rank.
            let best = rest.iter().enumerate().min_by_key(|(_, at)| (shares_zone(**at), quotas.claim(**at)));
            let next = place + best.map_or(0, |(next, _)| next);
            order[place..=next].rotate_right(1);
            quotas.give(order[place]);
        }
        order
    };
    (0..partitions).map(order).collect()
}

/// How many copies members still have to get and may get, while they are given out partition by partition.
struct Quotas {
    /// For each member, how many it lacks to its least load, and their sum.
    lacks: Vec<u64>,
    lacking: u64,
    /// For each member, how many more it may get.
    capacity: Vec<u64>,
    /// How many copies a partition has, and how many of all are left.
    copies: u64,
    left: u64,
}

/// How much a member needs the next copy: the most first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Claim {
    /// It needs one of each partition that is left.
    Urgent,
    Fair,
    /// Others need all that is left.
    Spare,
    Full,
}

impl Quotas {
    fn new(seats: &[Seat], partitions: u64, copies: u64) -> Self {
        let total: u64 = seats.iter().map(|seat| u64::from(seat.weight)).sum();
        let left = partitions * copies;
        let part = |seat: &Seat, percent: u64| {
            (left * u64::from(seat.weight) * percent).div_ceil(total.max(1) * 100)
        };
        let lacks: Vec<u64> = seats.iter().map(|seat| part(seat, LEAST).min(partitions)).collect();
        let capacity = seats.iter().map(|seat| part(seat, MOST)).collect();
        Self { lacking: lacks.iter().sum(), lacks, capacity, copies, left }
    }

    fn claim(&self, member: usize) -> Claim {
        match self.lacks[member] {
            0 if self.capacity[member] == 0 => Claim::Full,
            0 if self.left <= self.lacking => Claim::Spare,
            lacks if lacks >= self.left.div_ceil(self.copies) => Claim::Urgent,
            _ => Claim::Fair,
        }
    }

    fn give(&mut self, member: usize) {
        if self.lacks[member] > 0 {
            self.lacks[member] -= 1;
            self.lacking -= 1;
        }
        self.capacity[member] = self.capacity[member].saturating_sub(1);
        self.left -= 1;
    }
}

/// The members by the highest of the numbers that they draw for a partition. Each draws as many as it weighs, so it is first as
/// often as its share says.
fn rank(seats: &[Seat], partition: PartitionId) -> Vec<usize> {
    let thing = mix(u64::from(partition) + 1);
    let draw = |seat: &Seat| {
        let numbers =
            (0..u64::from(seat.weight)).map(|number| mix(mix(seat.name.wrapping_add(number)) ^ thing));
        (numbers.max(), seat.name)
    };
    let mut order: Vec<usize> = (0..seats.len()).collect();
    order.sort_by_cached_key(|at| std::cmp::Reverse(draw(&seats[*at])));
    order
}

#[cfg(test)]
#[path = "placement_tests.rs"]
mod tests;
