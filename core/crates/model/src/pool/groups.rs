//! The groups of workers of a pool, and which of them serves which tenant.
//!
//! Guarantees: each group has slots of its own, so a tenant's jobs run only on workers of the group that serves it. What was
//! there before the tenant was assigned to another group stays where it is, and is still found.
//! Relies on: whoever asks for a new job says which [version](Groups::version) of the assignments it knows, and an engine
//! refuses an older one. So nothing new comes to a group that the tenant has left. The version also rises with a new limit
//! of a key or of the pool, so no new job escapes that.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use smol_str::SmolStr;

use super::job::{Metered, Spec};
use super::pack::{pack, unpack};
use super::{SlotId, limit};

/// How many groups a pool may have: every worker looks at the slots of all.
pub const MOST: usize = 64;

/// The groups of workers of a pool.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Groups {
    /// How many slots each group has.
    pub(super) slots: SlotId,
    /// In the order in which they came. The first one serves tenants that nobody has assigned.
    pub(super) names: Vec<String>,
    version: u64,
    /// For each tenant that was assigned, the group that serves it, and then those that did before, the last one first.
    tenants: BTreeMap<String, Vec<String>>,
    /// The limits that are set and [count only then](Metered).
    pub(super) on_demand: BTreeSet<SmolStr>,
}

impl Groups {
    /// A pool without groups, in which each will have so many slots.
    #[must_use]
    pub const fn new(slots: SlotId) -> Self {
        Self { slots, names: Vec::new(), version: 0, tenants: BTreeMap::new(), on_demand: BTreeSet::new() }
    }

    /// Rises with each assignment, and with each change of which limits count new jobs.
    #[must_use]
    pub const fn version(&self) -> u64 {
        self.version
    }

    /// How many slots all groups have.
    #[must_use]
    pub fn all_slots(&self) -> Range<SlotId> {
        0..SlotId::try_from(self.names.len()).unwrap_or(SlotId::MAX).saturating_mul(self.slots)
    }

    /// The slots of a group.
    #[must_use]
    pub fn slots_of(&self, name: &str) -> Option<Range<SlotId>> {
        let at = self.names.iter().position(|group| group == name)?;
        let first = SlotId::try_from(at).ok()? * self.slots;
        Some(first..first + self.slots)
    }

    /// The group that a slot belongs to.
    #[must_use]
    pub fn of_slot(&self, slot: SlotId) -> Option<&str> {
        self.names.get(usize::try_from(slot / self.slots).ok()?).map(String::as_str)
    }

    /// The slots in which the jobs of a tenant are: those of the group that serves it, and then those of groups that did before.
    #[must_use]
    pub fn places(&self, tenant: &str) -> Vec<Range<SlotId>> {
        let assigned = self.tenants.get(tenant).map(Vec::as_slice);
        let groups = assigned.unwrap_or_else(|| self.names.get(..1).unwrap_or_default());
        groups.iter().filter_map(|group| self.slots_of(group)).collect()
    }

    /// From now on a group serves a tenant.
    pub(super) fn assign(&mut self, tenant: &str, group: &str) {
        let first = self.names.first().cloned();
        let groups = self.tenants.entry(tenant.to_owned()).or_insert_with(|| first.into_iter().collect());
        if groups.first().is_none_or(|now| now != group) {
            groups.retain(|before| before != group);
            groups.insert(0, group.to_owned());
            self.version += 1;
        }
    }

    /// How many limits of keys and of the pool are set.
    #[must_use]
    pub fn limits_on_demand(&self) -> usize {
        self.on_demand.len()
    }

    /// Which of them count this job if it is added now.
    #[must_use]
    pub fn metered(&self, spec: &Spec) -> Metered {
        if self.on_demand.is_empty() {
            return Metered::default();
        }
        let key = spec.key.as_deref().is_some_and(|key| self.on_demand.contains(&limit::key(key)));
        Metered { pool: self.on_demand.contains(&limit::POOL), key }
    }

    /// From now on a limit counts new jobs, or does not.
    pub(super) fn meter(&mut self, name: &str, counts: bool) {
        let changed = if counts { self.on_demand.insert(name.into()) } else { self.on_demand.remove(name) };
        self.version += u64::from(changed);
    }

    /// The assignments as a cell of the board, which begins with their version in eight bytes; none if there are none.
    pub(super) fn to_cell(&self) -> Option<Vec<u8>> {
        (self.version > 0).then(|| [&self.version.to_be_bytes()[..], &pack(&self.tenants)].concat())
    }

    /// Reads the assignments from their cell. Nothing if the bytes make no sense.
    pub(super) fn put_cell(&mut self, cell: &[u8]) -> Option<()> {
        let (version, tenants) = cell.split_first_chunk::<8>()?;
        (self.version, self.tenants) = (u64::from_be_bytes(*version), unpack(tenants)?);
        Some(())
    }
}

#[cfg(test)]
#[path = "groups_tests.rs"]
mod tests;
