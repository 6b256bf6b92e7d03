//! Eviction: a ring that is a cache drops its oldest writes when a peer reaches `max_memory`.
//!
//! The peer raises the *horizon*, a time that heartbeats pass on. Every peer drops the records that were written before it, and takes
//! none of them again. So eviction needs no tombstones, and repair cannot bring back an evicted value, or an older one.

use super::super::PartitionId;
use super::Peer;
use crate::data::record::{Key, Rank, Record};
use crate::data::stamp::{Stamp, Version};
use crate::data::store::Partition;

/// How many records are sampled to choose a horizon.
const SAMPLE: usize = 2_048;
/// How many records are checked in a tick, unless a single partition has more.
const SWEEP: usize = 65_536;

/// The state of eviction at one peer.
#[derive(Clone, Debug, Default)]
pub(super) struct Eviction {
    pub(super) horizon: Stamp,
    /// The partitions that may still have records from before the horizon.
    unswept: Vec<PartitionId>,
    evicted: u64,
}

impl Eviction {
    /// After a start from a disk, whose log may still have evicted records.
    pub(super) fn sweep_again(&mut self, partitions: Vec<PartitionId>) {
        self.unswept = partitions;
    }
}

impl Peer {
    /// How many records it has evicted.
    #[must_use]
    pub const fn evicted(&self) -> u64 {
        self.eviction.evicted
    }

    /// Whether a record was written before the horizon.
    pub(super) fn is_evicted(&self, record: &Record) -> bool {
        self.rules.evicts && written(record.rank(), self.rules.max_delay()) < self.eviction.horizon
    }

    /// Makes way for a record that has come, and returns whether it is to be kept.
    pub(super) fn admits_record(&mut self, partition: PartitionId, key: &Key, record: &Record) -> bool {
        let is_evicted = self.is_evicted(record);
        if record.changes().is_some()
            && let Some(stored) = self.partitions.get(&partition).and_then(|records| records.get(key))
        {
            // A created key may have an older version than an evicted record. And a proposal must not outlast its evicted result.
            let is_spent = self.is_evicted(&stored) || (is_evicted && stored.version < record.version);
            if let Some(records) = self.partitions.get_mut(&partition).filter(|_| is_spent) {
                records.remove_if(key, |_| true);
                self.save_key(partition, key);
            }
        }
        !is_evicted
    }

    /// Sweeps the next partitions, and raises the horizon if that is needed. A sweep begins a tick after the others were told.
    pub(super) fn evict(&mut self) {
        if !self.rules.evicts {
            return;
        }
        let mut checked = 0;
        while checked < SWEEP
            && let Some(partition) = self.eviction.unswept.pop()
        {
            checked += self.sweep(partition);
        }
        let ring = self.view_id().map(|view| view.ring);
        let is_here = |id| self.liveness.view(id).map(|view| view.ring) == ring;
        let told = self.liveness.there(self.now.here).filter(|beat| is_here(beat.member.id));
        let own = self.eviction.unswept.is_empty().then(|| self.needed_horizon()).flatten();
        if let Some(horizon) = told.filter_map(|beat| beat.horizon).chain(own).max()
            && horizon > self.eviction.horizon
        {
            self.eviction.horizon = horizon;
            // The partitions that the last sweep has not reached come first.
            let waiting = std::mem::take(&mut self.eviction.unswept);
            let swept = self.partitions.keys().copied().filter(|partition| !waiting.contains(partition));
            self.eviction.unswept = swept.chain(waiting.iter().copied()).collect();
        }
    }

    /// Drops the records of a partition from before the horizon. Returns how many it has checked.
    fn sweep(&mut self, partition: PartitionId) -> usize {
        let (horizon, delay) = (self.eviction.horizon, self.rules.max_delay());
        let Some(records) = self.partitions.get_mut(&partition) else { return 0 };
        let before = records.len();
        records.retain(|records| written(records.rank(), delay) >= horizon);
        self.eviction.evicted += (before - records.len()) as u64;
        before
    }

    /// The horizon that leaves a tenth of the memory free, if it is full.
    fn needed_horizon(&self) -> Option<Stamp> {
        let (bytes, most) = (self.bytes(), self.rules.max_memory);
        if bytes < most {
            return None;
        }
        let (each, mut sample) = (SAMPLE / self.partitions.len().max(1) + 1, Vec::new());
        for partition in self.partitions.values() {
            // Records are in the order of their hashes, which has nothing to do with their age.
            let weigh = |records| Partition::size_of(records) * partition.len() / each.min(partition.len());
            let first = partition.iter().take(each);
            sample.extend(
                first.map(|records| (written(records.rank(), self.rules.max_delay()), weigh(records))),
            );
        }
        sample.retain(|(stamp, _)| *stamp <= self.clock.now(self.now.time));
        sample.sort_unstable();
        let (wanted, mut freed) = (bytes - most / 10 * 9, 0);
        let enough = sample.iter().find(|(_, size)| {
            freed += size;
            freed >= wanted
        });
        enough.or_else(|| sample.last()).map(|(stamp, _)| Stamp::from_number(stamp.number() + 1))
    }
}

/// When a record was set, or created by a change. The version of a created key is `delay` older than that. A proposal to create a key has
/// no version yet.
fn written((version, ballot): Rank, delay: u64) -> Stamp {
    match ballot {
        Some(ballot) if version == Version::default() => ballot.stamp,
        _ if version.change & Version::CREATED == 0 => version.stamp,
        _ => version.stamp.plus(delay),
    }
}

#[cfg(test)]
mod tests {
    use super::super::super::request::{Op, Options};
    use super::super::{Input, Moment, Output, Rules};
    use super::*;
    use crate::data::change::Change;
    use crate::membership::layout::Member;
    use crate::membership::placement::Seat;
    use crate::membership::quorum::Level;
    use crate::timekeeper::Now;
    use ponos_model::map::op;

    #[test]
    fn a_counter_that_is_evicted_during_an_increment_begins_again() {
        // The horizon passes it before each of the messages that the peer sends itself.
        for messages in 0..7 {
            let member = Member { id: 1, seat: Seat { name: 1, weight: 1, zone: 1 } };
            let mut peer = Peer::new(member, Rules { is_unknown: true, evicts: true, ..Rules::default() });
            let at = |here| Moment { here, wall: 1_000_000 + here };
            (0..10).for_each(|tick| drop(peer.step(at(100 * tick), Input::Tick)));
            let change = Change { op: op::Op::Incr { by: 1, min: 0, max: 9 }, if_version: None, ttl: None };
            let options = Options { level: Level::Quorum, sloppy: false, patience: 1_000 };
            let incr = || Input::Call(1, "n".into(), Op::Change(change.clone()), options);
            peer.step(at(1_000), incr());
            peer.now = Now { here: 1_100, time: at(1_100).wall };
            peer.call(1, "n".into(), Op::Change(change.clone()), options);
            for _ in 0..messages {
                peer.own.pop_front().into_iter().for_each(|message| peer.receive(1, message));
            }
            peer.eviction.horizon = Stamp::at(at(1_050).wall);
            peer.step(at(1_100), Input::Tick);
            let sum = peer.step(at(1_200), incr()).into_iter().find_map(|output| match output {
                Output::Reply(_, Ok(done)) => done.record?.value,
                _ => None,
            });
            // An increment that has found it evicted has begun the new counter.
            assert_eq!(sum.as_deref(), Some(if messages < 2 { &b"2"[..] } else { b"1" }), "{messages}");
        }
    }
}
