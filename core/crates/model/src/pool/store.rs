//! All that the engine keeps of a pool, and the steps that change it: each is done as a whole or not at all.
//!
//! Guarantees: whatever is written for a job is refused unless the writer is a member and owns the job's slot in that epoch
//! ([`Store::check`], which every such step asks first); the counts of tenants, kinds and keys are those of the jobs' records;
//! a slot changes hands only when its owner has reported on all that it started; a step that is repeated is done once.
//! Relies on: the engine applies one step after the other. A step reads and writes one slot, the members, and the meters
//! that count its job; an engine may keep these apart as long as it changes them together.

mod board;
mod copy;
mod jobs;
mod part;
mod residents;
mod schedules;

use std::collections::BTreeMap;
use std::ops::Range;

use smol_str::SmolStr;

pub use self::board::difference;
pub use self::copy::{inbox_cell, job_cell, name_cell, record, resident_cell, schedule, schedule_cell};
pub use self::part::Part;
use super::assign;
use super::backlog::Change;
use super::fence::Fence;
use super::groups::{self, Groups};
use super::holding::Moving;
use super::job::{Kind, Kinds, Record, Token};
use super::limit::{Limit, Meter};
use super::member::Members;
use super::slot::Table;
use super::{JobId, NodeId, Refused, SlotId};
use crate::hash::FixedMap;
use crate::lease::LEASE;

/// All that is kept of a pool.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Store {
    /// The groups of workers, each with slots of its own.
    groups: Groups,
    /// How long a node that is not heard of is taken for alive, in milliseconds: the same for all who judge.
    pub lease: u64,
    /// How programs write payloads and results, by the name of what does it.
    pub codec: String,
    /// The nodes.
    pub members: Members,
    /// Who owns which slot.
    pub table: Table,
    parts: FixedMap<SlotId, Part>,
    limits: BTreeMap<SmolStr, Limit>,
    meters: BTreeMap<SmolStr, Meter>,
    /// Whether it is a copy: what limits count is counted where the pool is kept.
    is_copy: bool,
}

impl Store {
    /// A new pool, with so many slots for each group of workers.
    #[must_use]
    pub fn new(slots: SlotId) -> Self {
        Self {
            groups: Groups::new(slots.next_power_of_two()),
            lease: LEASE,
            codec: String::new(),
            members: Members::default(),
            table: Table::default(),
            parts: FixedMap::default(),
            limits: BTreeMap::new(),
            meters: BTreeMap::new(),
            is_copy: false,
        }
    }

    /// A program opens the pool for a group of workers. Gives the group's slots.
    ///
    /// # Errors
    /// [`Refused::Conflict`] if the pool has another number of slots than it thinks: keys would belong to two of them.
    /// [`Refused::Limited`] if it has [as many groups as it may](groups::MOST).
    pub fn open(&mut self, slots: SlotId, group: &str) -> Result<Range<SlotId>, Refused> {
        if slots.next_power_of_two() != self.groups.slots {
            return Err(Refused::Conflict);
        }
        if self.groups.slots_of(group).is_none() {
            if self.groups.names.len() >= groups::MOST {
                return Err(Refused::Limited { name: "groups".into(), until: None, freed: 0 });
            }
            self.groups.names.push(group.to_owned());
            self.table.grow(self.groups.slots);
        }
        self.groups.slots_of(group).ok_or(Refused::NotFound)
    }

    /// The groups of workers.
    #[must_use]
    pub const fn groups(&self) -> &Groups {
        &self.groups
    }

    /// New jobs of a tenant are for the workers of this group from now on. What it has already stays where it is.
    ///
    /// # Errors
    /// Those of [`Store::open`].
    pub fn assign(&mut self, tenant: &str, group: &str) -> Result<(), Refused> {
        self.open(self.groups.slots, group)?;
        self.groups.assign(tenant, group);
        Ok(())
    }

    /// Who should own each slot, as the members are now: of those that can run all of these kinds, without one that is about to go.
    #[must_use]
    pub fn plan(&self, kinds: &Kinds, goes: Option<NodeId>) -> Vec<Option<NodeId>> {
        let candidates = |group: &str| {
            let mut candidates = self.members.candidates(group, |theirs| theirs.cover(kinds));
            candidates.retain(|candidate| Some(candidate.node) != goes);
            candidates
        };
        let groups = self.groups.names.iter();
        let groups = groups.filter_map(|name| Some((self.groups.slots_of(name)?, candidates(name))));
        groups.flat_map(|(slots, candidates)| assign::owners(slots, &candidates)).collect()
    }

    /// A [balanced id](assign::balanced_id) for a node that joins this group with these kinds.
    #[must_use]
    pub fn new_node(&self, group: &str, kinds: &Kinds, weight: u32, chance: u64) -> NodeId {
        let others = self.members.candidates(group, |theirs| theirs.cover(kinds));
        assign::balanced_id(self.groups.slots_of(group).unwrap_or(0..0), &others, weight, chance)
    }

    /// Who should own a slot for a job of this kind.
    #[must_use]
    pub fn able(&self, slot: SlotId, kind: &Kind) -> Option<NodeId> {
        let candidates = self.members.candidates(self.groups.of_slot(slot)?, |kinds| kinds.serve(kind));
        assign::owners(slot..slot + 1, &candidates).pop().flatten()
    }

    /// What is kept of a slot, if anything ever was.
    #[must_use]
    pub fn part(&self, slot: SlotId) -> Option<&Part> {
        self.parts.get(&slot)
    }

    /// A job.
    #[must_use]
    pub fn job(&self, slot: SlotId, id: &str) -> Option<&Record> {
        self.part(slot)?.backlog.get(id)
    }

    /// The limits that are set, by name.
    #[must_use]
    pub const fn limits(&self) -> &BTreeMap<SmolStr, Limit> {
        &self.limits
    }

    /// A limit that is to be kept here: a copy leaves that to the engine.
    fn limit(&self, name: &str) -> Option<&Limit> {
        self.limits.get(name).filter(|_| !self.is_copy)
    }

    /// What is counted for a limit.
    #[must_use]
    pub fn meter(&self, name: &str) -> Meter {
        self.meters.get(name).copied().unwrap_or_default()
    }

    /// Sets a limit for a [tenant](super::limit::tenant), a [kind](super::limit::kind) or a [key](super::limit::key): pauses it, lets it go on.
    pub fn set_limit(&mut self, name: &str, limit: Limit) {
        self.limits.insert(name.into(), limit);
        if super::limit::is_on_demand(name) {
            let is_set = limit != Limit::default();
            self.groups.meter(name, is_set);
            if !is_set {
                self.limits.remove(name);
            }
        }
        self.meters.entry(name.into()).or_default().freed += 1;
    }

    /// Whether this may be written. Maps and streams that are changed for a job ask it too, in the same step.
    ///
    /// # Errors
    /// [`Refused::Fenced`] if not.
    pub fn check(&self, fence: Fence) -> Result<(), Refused> {
        if !self.members.has(fence.node) {
            return Err(Refused::Fenced);
        }
        self.table.slot(fence.slot)?.check(fence.node, fence.epoch)
    }

    /// A node takes a slot: see [`Table::claim`].
    ///
    /// # Errors
    /// Those of [`Table::claim`], and [`Refused::Fenced`] if it is no member.
    pub fn claim(&mut self, node: NodeId, slot: SlotId, seen: (u64, u64)) -> Result<u64, Refused> {
        if !self.members.has(node) {
            return Err(Refused::Fenced);
        }
        self.table.claim(slot, node, seen, |other| self.members.has(other))
    }

    /// The owner begins to hand its slot over: see [`Table::drain`].
    ///
    /// # Errors
    /// Those of [`Table::drain`].
    pub fn drain(&mut self, fence: Fence, to: Option<NodeId>, moving: Moving) -> Result<(), Refused> {
        self.check(fence)?;
        let most = if self.members.is_leaving(fence.node) { usize::MAX } else { moving.max_moves };
        self.table.drain(fence.slot, (fence.node, fence.epoch), to, most)
    }

    /// The owner gives its slot up: see [`Table::release`].
    ///
    /// # Errors
    /// Those of [`Table::release`], and [`Refused::Conflict`] if it has not reported on all that it started.
    pub fn release(&mut self, fence: Fence) -> Result<(), Refused> {
        self.check(fence)?;
        let works = |part: &Part| part.backlog.running().any(|(_, token)| token.epoch == fence.epoch);
        if self.part(fence.slot).is_some_and(works) {
            return Err(Refused::Conflict);
        }
        self.table.release(fence.slot, (fence.node, fence.epoch), |other| self.members.has(other))
    }

    /// Does something with what is kept of a slot, and counts the jobs that it changed. What is refused has changed nothing.
    fn change<T>(
        &mut self,
        slot: SlotId,
        step: impl FnOnce(&mut Part, &mut Vec<Change>) -> Result<T, Refused>,
    ) -> Result<(T, Vec<Change>), Refused> {
        let part = self.parts.get_mut(&slot).ok_or(Refused::NotFound)?;
        let mut changes = Vec::new();
        let result = step(part, &mut changes);
        debug_assert!(result.is_ok() || changes.is_empty(), "a step is done as a whole or not at all");
        part.close(&mut changes);
        for Change { limits, from, to, batch, .. } in changes.iter().filter(|_| !self.is_copy) {
            if let Some(count) = batch {
                let meter = self.meters.entry(count.name.clone()).or_default();
                meter.add(count, true);
                if meter.is_idle() {
                    self.meters.remove(&count.name);
                }
            }
            for name in limits {
                let is_limited = self.limits.contains_key(name);
                let meter = self.meters.entry(name.clone()).or_default();
                meter.count(*from, *to, is_limited);
                if meter.is_idle() {
                    self.meters.remove(name);
                }
            }
        }
        Ok((result?, changes))
    }

    /// The same for a step that only the slot's owner may take.
    fn change_owned<T>(
        &mut self,
        fence: Fence,
        step: impl FnOnce(&mut Part, &mut Vec<Change>) -> Result<T, Refused>,
    ) -> Result<(T, Vec<Change>), Refused> {
        self.check(fence)?;
        self.change(fence.slot, step)
    }

    /// Jobs that are left in the state of being worked on though their owner is dead and nobody has taken their slot yet: told
    /// to whoever asks how the pool is.
    pub fn orphans(&self) -> impl Iterator<Item = (SlotId, &JobId)> {
        let running =
            self.parts.iter().flat_map(|(slot, part)| part.backlog.running().map(|job| (*slot, job)));
        let is_held = |slot: SlotId, token: Token| {
            self.table.slot(slot).is_ok_and(|slot| {
                slot.epoch == token.epoch && slot.owner().is_some_and(|owner| self.members.has(owner))
            })
        };
        running.filter(move |(slot, (_, token))| !is_held(*slot, *token)).map(|(slot, (id, _))| (slot, id))
    }
}

#[cfg(test)]
#[path = "store_tests.rs"]
mod tests;
