//! Who owns a slot: `Owned → Draining → Owned` by another, with an epoch that names each ownership.
//!
//! Guarantees: a slot has one owner at a time; its epoch rises whenever the owner changes or gives it up, and never falls;
//! what is asked for with an older epoch is refused. While the owner lives, only it can give the slot up.
//! Relies on: who is said to be alive is what [`super::life`] promises: a node stops itself before others may take it for
//! dead. Each step is atomic with its look at the members.

use std::collections::BTreeSet;

use super::pack::{Pack, fields};
use super::{NodeId, Refused, SlotId};

/// What is known of a slot's owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum State {
    /// Nobody's: whoever should have it may claim it.
    #[default]
    Free,
    /// Its owner works on it.
    Owned(NodeId),
    /// Its owner finishes what runs and starts nothing more.
    Draining {
        /// The owner, until it has released it.
        from: NodeId,
        /// Who is to have it next, if that is known.
        to: Option<NodeId>,
    },
}

/// A slot, as the engine keeps it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Slot {
    /// Names this ownership; it never falls.
    pub epoch: u64,
    /// Whose it is.
    pub state: State,
}

impl Slot {
    /// Its owner.
    #[must_use]
    pub const fn owner(&self) -> Option<NodeId> {
        match self.state {
            State::Free => None,
            State::Owned(node) | State::Draining { from: node, .. } => Some(node),
        }
    }

    /// Whether somebody works on it and is to keep it.
    #[must_use]
    pub const fn owner_goes_on(&self) -> bool {
        matches!(self.state, State::Owned(_))
    }

    /// Whether `by` owns it in this epoch. Every write that is made for a job of the slot asks this first.
    ///
    /// # Errors
    /// [`Refused::Fenced`] if not.
    pub fn check(&self, by: NodeId, epoch: u64) -> Result<(), Refused> {
        let is_owner = self.owner() == Some(by) && self.epoch == epoch;
        if is_owner { Ok(()) } else { Err(Refused::Fenced) }
    }
}

/// The slots of a pool.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Table {
    /// Each by its number.
    pub slots: Vec<Slot>,
    /// Those that are draining.
    pub moving: BTreeSet<SlotId>,
}

impl Table {
    /// So many more slots, that nobody owns.
    pub fn grow(&mut self, slots: SlotId) {
        self.slots.extend((0..slots).map(|_| Slot::default()));
    }

    /// A slot by its number.
    ///
    /// # Errors
    /// [`Refused::NotFound`] if there is none.
    pub fn slot(&self, id: SlotId) -> Result<&Slot, Refused> {
        usize::try_from(id).ok().and_then(|at| self.slots.get(at)).ok_or(Refused::NotFound)
    }

    /// A slot as it is where the table is kept.
    pub fn put(&mut self, id: SlotId, slot: Slot) {
        let known = usize::try_from(id).ok().and_then(|at| self.slots.get_mut(at));
        if let Some(known) = known {
            *known = slot;
        }
        match slot.state {
            State::Draining { .. } => self.moving.insert(id),
            _ => self.moving.remove(&id),
        };
    }

    /// `by` takes a slot that nobody has, whose owner is dead, or that is its own from a time before it had to stop. It was
    /// seen in epoch `seen`. `floor` is the highest epoch that `by` knows of: an engine that lost history may be behind it.
    ///
    /// # Errors
    /// [`Refused::Conflict`] if it has changed since, [`Refused::Fenced`] if a living node has it.
    pub fn claim(
        &mut self,
        id: SlotId,
        by: NodeId,
        (seen, floor): (u64, u64),
        is_alive: impl Fn(NodeId) -> bool,
    ) -> Result<u64, Refused> {
        let slot = self.slot(id)?;
        if slot.epoch != seen {
            return Err(Refused::Conflict);
        }
        if slot.owner().is_some_and(|owner| owner != by && is_alive(owner)) {
            return Err(Refused::Fenced);
        }
        let epoch = slot.epoch.max(floor) + 1;
        self.put(id, Slot { epoch, state: State::Owned(by) });
        Ok(epoch)
    }

    /// The owner begins to hand a slot over. At most `most` slots of the pool move at once.
    ///
    /// # Errors
    /// [`Refused::Fenced`] if it is not the owner, [`Refused::Conflict`] if too many move.
    pub fn drain(
        &mut self,
        id: SlotId,
        (by, epoch): (NodeId, u64),
        to: Option<NodeId>,
        most: usize,
    ) -> Result<(), Refused> {
        self.slot(id)?.check(by, epoch)?;
        if !self.moving.contains(&id) && self.moving.len() >= most {
            return Err(Refused::Conflict);
        }
        self.put(id, Slot { epoch, state: State::Draining { from: by, to } });
        Ok(())
    }

    /// The owner has nothing of it left: it belongs to its next owner at once, if that one is alive.
    ///
    /// # Errors
    /// [`Refused::Fenced`] if it is not the owner.
    pub fn release(
        &mut self,
        id: SlotId,
        (by, epoch): (NodeId, u64),
        is_alive: impl Fn(NodeId) -> bool,
    ) -> Result<(), Refused> {
        let slot = *self.slot(id)?;
        slot.check(by, epoch)?;
        let state = match slot.state {
            State::Draining { to: Some(to), .. } if is_alive(to) => State::Owned(to),
            _ => State::Free,
        };
        // A claim that is still on its way was for the epoch before.
        self.put(id, Slot { epoch: epoch + 1, state });
        Ok(())
    }
}

fields!(Slot { epoch, state });

impl Pack for State {
    fn pack(&self, out: &mut Vec<u8>) {
        match self {
            Self::Free => out.push(0),
            Self::Owned(node) => {
                out.push(1);
                node.pack(out);
            }
            Self::Draining { from, to } => {
                out.push(2);
                (*from, *to).pack(out);
            }
        }
    }

    fn unpack(from: &mut &[u8]) -> Option<Self> {
        match u8::unpack(from)? {
            0 => Some(Self::Free),
            1 => u64::unpack(from).map(Self::Owned),
            2 => <(u64, Option<u64>)>::unpack(from).map(|(from, to)| Self::Draining { from, to }),
            _ => None,
        }
    }
}

#[cfg(test)]
#[path = "slot_tests.rs"]
mod tests;
