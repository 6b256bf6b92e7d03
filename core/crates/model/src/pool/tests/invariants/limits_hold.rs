//! P7: a tenant never runs more than it may, and while it waits for its limit, others do not.

use super::{Holds, check};
use crate::pool::job::Phase;
use crate::pool::limit;
use crate::pool::store::Part;
use crate::pool::tests::world::{LOOK, SLOTS, World};

/// A tenant never runs more than it may, and what is counted for it is what its jobs show.
pub(in super::super) fn a_limit_is_kept(world: &World) -> Holds {
    let parts = (0..SLOTS).filter_map(|slot| world.store.part(slot));
    let is_small = |part: &Part, id: &str| part.backlog.get(id).is_some_and(|job| job.spec.tenant == "small");
    let small = |part: &Part| part.backlog.running().filter(|(id, _)| is_small(part, id)).count() as u64;
    let (running, counted) =
        (parts.map(small).sum::<u64>(), world.store.meter(&limit::tenant("small")).running);
    check(running == counted && running <= 2, || format!("{running} run, and {counted} are counted"))
}

#[test]
fn a_tenant_at_its_limit_does_not_delay_another() {
    for seed in 0..10 {
        let mut world = World::calm(seed, false);
        world.run_until(2_000, |_| false).expect("no promise is broken");
        // Two at a time, these take over half a minute.
        (0..320).for_each(|number| world.add_task(number % SLOTS, &format!("flood-{number}"), "small"));
        (0..SLOTS).for_each(|slot| world.add_task(slot, &format!("other-{slot}"), "large"));
        let has_started = |world: &World| {
            (0..SLOTS).all(|slot| {
                world
                    .store
                    .job(slot, &format!("other-{slot}"))
                    .is_some_and(|job| job.state.phase() != Phase::Waiting)
            })
        };
        let took = world.run_until(9_000, has_started).expect("no promise is broken");
        assert!(took <= 12 * LOOK, "seed {seed}: {took} ms");
    }
}
