//! Schedules.

use super::*;

const EVERY: Rule = Rule::Every { period: 100, from: 1_000 };

fn with_rule(rule: Rule, zone: &Zone) -> Schedule {
    let (name, template, body, catch_up, overlap, paused, next, shown) = Default::default();
    let mut schedule = Schedule {
        name,
        rule,
        cron: None,
        zone: "UTC".into(),
        template,
        body,
        catch_up,
        overlap,
        paused,
        next,
        shown,
        extras: Default::default(),
        outcomes: Vec::new(),
    };
    schedule.plan(rule.next(0, zone), zone);
    schedule
}

fn schedule(catch_up: CatchUp) -> Schedule {
    Schedule { catch_up, ..with_rule(EVERY, &Zone::UTC) }
}

fn due(schedule: &mut Schedule, now: u64) -> Vec<u64> {
    schedule.due(now, &Zone::UTC).0
}

#[test]
fn the_next_tick_follows_from_the_one_before_and_not_from_now() {
    let mut schedule = schedule(CatchUp::Skip);
    let looks = [0, 999, 1_000, 1_001, 1_007, 1_130, 1_199, 1_200, 1_200];
    let ticks: Vec<u64> = looks.into_iter().flat_map(|now| due(&mut schedule, now)).collect();
    assert_eq!((ticks, schedule.next), (vec![1_000, 1_100, 1_200], Some(1_300)));
}

#[test]
fn missed_ticks_are_left_out_made_up_for_once_or_all_made_up_for() {
    let hourly = with_rule(Rule::Every { period: HOUR, from: HOUR }, &Zone::UTC);
    let late = |catch_up, by| Schedule { catch_up, ..hourly.clone() }.due(3 * HOUR + by, &Zone::UTC);
    assert_eq!(late(CatchUp::Skip, LATE + 1), (vec![], 3));
    assert_eq!(late(CatchUp::Skip, LATE), (vec![3 * HOUR], 2), "a tick that is a little late is not missed");
    assert_eq!(late(CatchUp::Once, LATE + 1), (vec![3 * HOUR], 2));
    assert_eq!(late(CatchUp::All, LATE + 1), (vec![HOUR, 2 * HOUR, 3 * HOUR], 0));
}

#[test]
fn ticks_that_are_made_up_for_all_run_one_after_the_other() {
    let tick = schedule(CatchUp::All).tick(0, 1_250, &Zone::UTC, None);
    let routing = |add: &Add| records::Spec::decode(add.spec.clone()).map(|spec| spec.routing);
    assert_eq!(
        (tick.adds.iter().map(routing).collect::<Vec<_>>(), tick.missed),
        (vec![Some(Routing::Ordered); 3], 0)
    );
}

#[test]
fn very_many_missed_ticks_come_a_bounded_number_at_a_time_and_cost_little_to_leave_out() {
    let year = 1_000 + 365 * 86_400_000;
    let mut all = schedule(CatchUp::All);
    assert_eq!((due(&mut all, year).len(), due(&mut all, year).first()), (AT_ONCE, Some(&11_000)));
    let seconds = Rule::Cron("* * * * * *".parse().expect("each second"));
    let mut once = Schedule { catch_up: CatchUp::Once, ..with_rule(seconds, &Zone::UTC) };
    assert_eq!((due(&mut once, year), once.next), (vec![year], Some(year + 1_000)));
}

#[test]
fn a_paused_schedule_ticks_for_nobody_and_makes_nothing_up() {
    let mut schedule = schedule(CatchUp::All);
    schedule.paused = true;
    assert_eq!(due(&mut schedule, 5_050), Vec::<u64>::new());
    schedule.paused = false;
    assert_eq!(due(&mut schedule, 5_100), [5_100]);
}

#[test]
fn a_period_that_is_declared_later_has_the_same_timing() {
    let timing = |period, from| with_rule(Rule::Every { period, from }, &Zone::UTC).declare(0).timing;
    assert_eq!(timing(100, 1_000), timing(100, 5_050));
    assert_ne!(timing(100, 1_000), timing(200, 1_000));
}

#[test]
fn the_past_can_be_made_up_for_by_hand() {
    let schedule = schedule(CatchUp::Skip);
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
        let mut schedule = with_rule(rule, &ahead(planned));
        let first = schedule.next.expect("each day");
        assert_eq!(first, half_past(0, planned.unsigned_abs()));
        assert_eq!(schedule.due(first, &ahead(then)).0, [first]);
        assert_eq!(schedule.next, Some(half_past(1, then.unsigned_abs())), "once a day: {planned}, {then}");
    }
}

#[test]
fn a_node_that_does_not_know_a_time_zone_goes_on_by_what_clocks_showed() {
    let rule = Rule::Cron("30 3 * * *".parse().expect("half past three"));
    let schedule = with_rule(rule, &ahead(2));
    assert_eq!(schedule.present_zone(), ahead(2));
}
