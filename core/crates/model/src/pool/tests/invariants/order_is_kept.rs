//! The jobs of a key, and the letters to a resident, keep their order.

use super::{Holds, check};
use crate::pool::SlotId;
use crate::pool::tests::world::World;

/// A resident gets each message once and in order, on any worker.
pub(in super::super) fn letters_come_in_order(last: u64, next: u64) -> Holds {
    check(next == last + 1, || format!("letter {next} came after {last}"))
}

/// Jobs of a key end in the order in which they were asked for.
pub(in super::super) fn a_key_keeps_its_order(world: &mut World, slot: SlotId, id: &str) -> Holds {
    let Some(record) = world.store.job(slot, id) else { return Ok(()) };
    let (Some(key), seq) = (record.spec.key.clone(), record.seq) else { return Ok(()) };
    let last = world.order.insert(key.clone(), seq);
    check(last.is_none_or(|last| last < seq), || format!("{id} of {key} ended after a later one"))
}
