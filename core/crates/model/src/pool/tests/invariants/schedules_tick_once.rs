//! P8: a schedule makes one job for each tick, in the whole pool, and leaves none out.

use super::{Holds, check};
use crate::pool::schedule::job_of;
use crate::pool::tests::world::World;

pub(in super::super) fn each_tick_has_one_job(world: &World, until: u64, period: u64) -> Holds {
    let missing = (1_000..until).step_by(usize::try_from(period).expect("short"));
    let missing: Vec<u64> =
        missing.filter(|tick| world.store.job(3, &job_of("tick", *tick)).is_none()).collect();
    check(missing.is_empty(), || format!("no job for {missing:?}"))?;
    let part = world.store.part(3).into_iter().flat_map(|part| part.backlog.iter());
    let odd = part.filter(|(id, _)| {
        id.strip_prefix("tick@").is_some_and(|tick| tick.parse::<u64>().is_ok_and(|tick| tick % period != 0))
    });
    check(odd.count() == 0, || "a job for no tick".to_owned())
}
