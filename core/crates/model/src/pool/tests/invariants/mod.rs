//! What the pool promises, one file a promise. `docs/pool.md` lists them as P1 to P9.

pub(super) mod ended_jobs_stay_ended;
pub(super) mod jobs_end;
mod jobs_move_on;
pub(super) mod leases_end;
pub(super) mod limits_hold;
pub(super) mod only_owners_act;
pub(super) mod order_is_kept;
mod schedules_tick_once;
pub(super) mod slots_stay;
pub(super) mod writes_are_fenced;

use super::world::World;

type Holds = Result<(), String>;

fn check(holds: bool, why: impl FnOnce() -> String) -> Holds {
    if holds { Ok(()) } else { Err(why()) }
}

/// What has to be true when all is quiet again.
pub(super) fn at_the_end(world: &mut World, until: u64, period: u64) -> Holds {
    jobs_end::everything_was_done(world)?;
    jobs_end::a_crash_costs_no_retry(world)?;
    schedules_tick_once::each_tick_has_one_job(world, until, period)?;
    slots_stay::everyone_has_what_is_theirs(world)?;
    slots_stay::nothing_moved(world)
}
