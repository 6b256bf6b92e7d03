//! What must be true of every run, one file an invariant.

mod calls_end;
mod changes_are_applied_once;
mod confirmed_writes_are_kept;
mod copies_are_prefixes;
mod copies_converge;
mod dead_letters;
mod ended_tasks_stay_ended;
mod groups_keep_their_order;
mod groups_settle_all;
mod healthy_tasks_go_on;
mod keys_run_in_turn;
mod keys_stay;
mod limits_hold;
mod loss_warnings_are_true;
mod losses_are_told;
mod map_is_linearizable;
mod merged_keep_order;
mod no_task_waits_in_vain;
mod nothing_is_left;
mod old_runs_stop_in_time;
mod old_runs_write_nothing;
#[cfg(test)]
mod pool_tests;
mod publishes_are_there_once;
mod readers_miss_nothing;
mod residents_hear_all;
mod schedules_tick_once;
mod settled_stays_settled;
mod steps_are_whole;
mod tasks_end;
mod timeline;
mod truth;
mod watchers_are_told_all;
mod writes_are_shown;

use crate::fault::Climate;
use crate::history::Run;
use truth::Truth;

/// What an invariant looks at.
struct Seen<'a> {
    run: &'a Run<'a>,
    truth: Truth,
}

/// What was seen against an invariant.
type Breaks = Vec<String>;

type Invariant = (&'static str, fn(&Seen<'_>) -> Breaks);

const ALL: &[Invariant] = &[
    ("calls end", calls_end::check),
    ("the map is linearizable", map_is_linearizable::check),
    ("changes are applied once", changes_are_applied_once::check),
    ("copies are prefixes", copies_are_prefixes::check),
    ("copies converge", copies_converge::check),
    ("watchers are told all", watchers_are_told_all::check),
    ("writes are shown", writes_are_shown::check),
    ("publishes are there once", publishes_are_there_once::check),
    ("readers miss nothing", readers_miss_nothing::check),
    ("merged readers keep order", merged_keep_order::check),
    ("settled stays settled", settled_stays_settled::check),
    ("groups keep their order", groups_keep_their_order::check),
    ("groups settle all", groups_settle_all::check),
    ("dead letters", dead_letters::check),
    ("steps are whole", steps_are_whole::check),
    ("tasks end", tasks_end::check),
    ("ended tasks stay ended", ended_tasks_stay_ended::check),
    ("old runs write nothing", old_runs_write_nothing::check),
    ("old runs stop in time", old_runs_stop_in_time::check),
    ("no task waits in vain", no_task_waits_in_vain::check),
    ("healthy tasks go on", healthy_tasks_go_on::check),
    ("keys stay", keys_stay::check),
    ("keys run in turn", keys_run_in_turn::check),
    ("limits hold", limits_hold::check),
    ("residents hear all", residents_hear_all::check),
    ("schedules tick once", schedules_tick_once::check),
    ("loss warnings are true", loss_warnings_are_true::check),
    ("nothing is left", nothing_is_left::check),
];

/// What holds even if the server loses data, or comes back with older ones.
const LOSSY: &[Invariant] = &[
    ("calls end", calls_end::check),
    ("copies converge", copies_converge::check),
    ("losses are told", losses_are_told::check),
    ("no task is left", tasks_end::none_is_left),
    ("nothing is left", nothing_is_left::check),
];

/// What holds beside that with `confirm=replica`.
const CONFIRMED: &[Invariant] = &[
    ("confirmed writes are kept", confirmed_writes_are_kept::check),
    ("publishes are there once", publishes_are_there_once::check),
    ("settled stays settled", settled_stays_settled::check),
    ("tasks end", tasks_end::check),
    ("residents hear all", residents_hear_all::check),
];

/// The most breaks of one invariant that are told: the first ones say most.
const TOLD: usize = 5;

/// What is not as it must be: the invariant, and what was seen.
pub(crate) fn judge(run: &Run<'_>) -> Vec<(&'static str, String)> {
    let seen = Seen { run, truth: Truth::new(run.history) };
    let told = |(name, check): &Invariant| {
        let breaks = check(&seen).into_iter().take(TOLD);
        breaks.map(|seen| (*name, seen)).collect::<Vec<_>>()
    };
    // What did not come to its end can be judged by what was wrong until then only.
    let invariants = match (run.history.over, run.case.climate) {
        (false, _) => &ALL[..1],
        (true, Climate::Rough | Climate::Embedded | Climate::OnDisk | Climate::InDatabase) => ALL,
        (true, Climate::Lossy) if run.case.confirms => &[LOSSY, CONFIRMED].concat(),
        (true, Climate::Lossy) => LOSSY,
    };
    invariants.iter().flat_map(told).collect()
}
