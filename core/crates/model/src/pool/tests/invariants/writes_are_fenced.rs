//! P2: the store accepts a write for a job only from the owner of its slot, in the current epoch.

use super::{Holds, check};
use crate::pool::fence::Fence;
use crate::pool::tests::world::World;

/// The store has accepted a write with this fence.
pub(in super::super) fn was_current(world: &World, fence: Fence) -> Holds {
    let slot = world.store.table.slot(fence.slot).map(|slot| (slot.owner(), slot.epoch));
    let is_current = slot == Ok((Some(fence.node), fence.epoch)) && world.store.members.has(fence.node);
    check(is_current, || format!("{fence:?} has written, and the slot is {slot:?}"))
}
