//! P5: a slot stays with its node while the members are the same, and few move when they change.

use super::{Holds, check};
use crate::pool::SlotId;
use crate::pool::slot::Slot;
use crate::pool::store::Store;
use crate::pool::tests::world::{MOVING, World};

/// At most so many slots are on their way at once, beside those of nodes that leave.
pub(in super::super) fn few_slots_move_at_once(world: &World) -> Holds {
    let Store { table, members, .. } = &world.store;
    let stays = |node| members.has(node) && !members.is_leaving(node);
    let owner = |slot: &SlotId| table.slot(*slot).ok().and_then(Slot::owner);
    let moving = table.moving.iter().filter_map(owner).filter(|owner| stays(*owner)).count();
    check(moving <= MOVING.max_moves, || format!("{moving} slots move"))
}

/// While nobody comes or goes, each slot is where all think that it belongs.
pub(in super::super) fn everyone_has_what_is_theirs(world: &mut World) -> Holds {
    let owners: Vec<_> = world.store.table.slots.iter().map(Slot::owner).collect();
    let plan: Vec<_> = (0..).zip(&owners).map(|(slot, owner)| world.plan_of(*owner)[slot]).collect();
    check(owners == plan, || format!("slots belong to {owners:?}, not {plan:?}"))
}

/// Nothing has moved since all was done.
pub(in super::super) fn nothing_moved(world: &World) -> Holds {
    // Where programs have different handlers, a tick of a schedule may find its slot at the wrong one.
    let is_same = world.is_mixed || world.last_table() == Some(&world.store.table);
    check(is_same, || "slots moved without a reason".to_owned())
}

#[test]
fn a_new_node_gets_its_share_and_nothing_else_moves() {
    for seed in 0..30 {
        let mut world = World::calm(seed, false);
        let settle = |world: &mut World| {
            world.run_until(2_000, |_| false).expect("no promise is broken");
            while everyone_has_what_is_theirs(world).is_err() {
                world.run_until(100, |_| false).expect("no promise is broken");
                assert!(world.now < 8_000, "seed {seed}: slots are not where they belong");
            }
        };
        settle(&mut world);
        let (before, table) = (world.plan_of(None), world.store.table.clone());
        world.join(world.now);
        settle(&mut world);
        let (after, now) = (world.plan_of(None), world.store.table.clone());
        // Who had to stop because its renewals were lost has its slots again, in new epochs.
        let has_stopped = world.seen.contains_key("suspended");
        for (slot, planned) in after.iter().enumerate() {
            assert_eq!(now.slots[slot].owner(), *planned);
            assert!(
                before[slot] != *planned || has_stopped || now.slots[slot] == table.slots[slot],
                "seed {seed}: {slot} moved"
            );
        }
    }
}
