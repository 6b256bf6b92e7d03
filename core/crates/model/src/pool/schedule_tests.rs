//! Schedules.

use super::*;

const EVERY: Rule = Rule::Every { period: 100, from: 1_000 };

fn schedule(catch_up: CatchUp, late: u64) -> Schedule {
    Schedule { catch_up, late, ..Schedule::new(0, EVERY, &Zone::UTC, Spec::default()) }
}

fn due(schedule: &mut Schedule, now: u64) -> Vec<u64> {
    schedule.due(now, &Zone::UTC)
}

#[test]
fn the_next_tick_follows_from_the_one_before_and_not_from_now() {
    let mut schedule = schedule(CatchUp::Skip, 50);
    let looks = [0, 999, 1_000, 1_001, 1_007, 1_130, 1_199, 1_200, 1_200];
    let ticks: Vec<u64> = looks.into_iter().flat_map(|now| due(&mut schedule, now)).collect();
    assert_eq!((ticks, schedule.next), (vec![1_000, 1_100, 1_200], Some(1_300)));
}

#[test]
fn missed_ticks_are_left_out_made_up_for_once_or_all_made_up_for() {
    let looks = |catch_up| {
        let mut schedule = schedule(catch_up, 50);
        let ticks = [1_000, 1_460, 1_480, 1_500].map(|now| due(&mut schedule, now));
        (ticks, schedule.missed)
    };
    assert_eq!(looks(CatchUp::Skip), ([vec![1_000], vec![], vec![], vec![1_500]], 1));
    assert_eq!(looks(CatchUp::Once), ([vec![1_000], vec![1_400], vec![], vec![1_500]], 1));
    assert_eq!(
        looks(CatchUp::All),
        ([vec![1_000], vec![1_100, 1_200, 1_300, 1_400], vec![], vec![1_500]], 0)
    );
}

#[test]
fn a_tick_that_is_a_little_late_is_not_missed() {
    let mut schedule = schedule(CatchUp::Skip, 60);
    assert_eq!((due(&mut schedule, 1_350), schedule.missed), (vec![1_300], 1), "as after a node has died");
}

#[test]
fn very_many_missed_ticks_come_a_bounded_number_at_a_time_and_cost_little_to_leave_out() {
    let year = 1_000 + 365 * 86_400_000;
    let mut all = schedule(CatchUp::All, 0);
    assert_eq!((due(&mut all, year).len(), due(&mut all, year).first()), (AT_ONCE, Some(&11_000)));
    let seconds = Rule::Cron("* * * * * *".parse().expect("each second"));
    let mut once =
        Schedule { catch_up: CatchUp::Once, ..Schedule::new(0, seconds, &Zone::UTC, Spec::default()) };
    assert_eq!((due(&mut once, year), once.next), (vec![year], Some(year + 1_000)));
}

#[test]
fn a_paused_schedule_ticks_for_nobody_and_makes_nothing_up() {
    let mut schedule = schedule(CatchUp::All, 0);
    schedule.paused = true;
    assert_eq!(due(&mut schedule, 5_050), Vec::<u64>::new());
    schedule.paused = false;
    assert_eq!(due(&mut schedule, 5_100), [5_100]);
}

#[test]
fn a_changed_schedule_goes_on_from_its_next_tick_and_an_older_program_does_not_change_it_back() {
    let mut known = Schedule { version: 2, ..schedule(CatchUp::All, 0) };
    due(&mut known, 1_000);
    known.last = Some("a@1000".into());
    let same = Schedule { version: 2, ..Schedule::new(5_000, EVERY, &Zone::UTC, Spec::default()) };
    known.replace(same).expect("as new");
    assert_eq!((known.next, known.last.as_deref()), (Some(1_100), Some("a@1000")), "a deploy moves no tick");
    let slower = Rule::Every { period: 1_000, from: 0 };
    known
        .replace(Schedule { version: 3, ..Schedule::new(1_050, slower, &Zone::UTC, Spec::default()) })
        .expect("newer");
    assert_eq!(known.next, Some(2_000));
    let older = Schedule { version: 2, ..Schedule::new(1_050, EVERY, &Zone::UTC, Spec::default()) };
    assert_eq!((known.replace(older), known.next), (Err(Refused::Conflict), Some(2_000)));
}

#[test]
fn the_past_can_be_made_up_for_by_hand() {
    let schedule = schedule(CatchUp::Skip, 0);
    assert_eq!(schedule.backfill(0, 1_300, &Zone::UTC, 9), [1_000, 1_100, 1_200]);
    assert_eq!(schedule.backfill(1_100, 9_000, &Zone::UTC, 2), [1_100, 1_200]);
}

/// A day, and half past three by clocks that are so many hours ahead of UTC.
const DAY: u64 = 86_400_000;
const HOUR: u64 = 3_600_000;

fn ahead(hours: i64) -> Zone {
    Zone::new(hours * 3_600, Vec::new())
}

#[test]
fn nodes_with_other_rules_of_a_time_zone_neither_repeat_nor_leave_out_a_tick() {
    let rule = Rule::Cron("30 3 * * *".parse().expect("half past three"));
    let half_past = |day: u64, hours: u64| day * DAY + 3 * HOUR + HOUR / 2 - hours * HOUR;
    for (planned, then) in [(1, 2), (2, 1)] {
        let mut schedule = Schedule::new(0, rule, &ahead(planned), Spec::default());
        let first = schedule.next.expect("each day");
        assert_eq!(first, half_past(0, planned.unsigned_abs()));
        assert_eq!(schedule.due(first, &ahead(then)), [first]);
        assert_eq!(schedule.next, Some(half_past(1, then.unsigned_abs())), "once a day: {planned}, {then}");
    }
}

#[test]
fn a_node_that_does_not_know_a_time_zone_goes_on_by_what_clocks_showed() {
    let rule = Rule::Cron("30 3 * * *".parse().expect("half past three"));
    let schedule = Schedule::new(0, rule, &ahead(2), Spec::default());
    assert_eq!(schedule.present_zone(), ahead(2));
}
