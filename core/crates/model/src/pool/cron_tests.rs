//! When cron expressions come true.

use super::*;

const HOUR: i64 = 3_600;
/// Seconds since 1970 of these midnights in UTC.
const JANUARY_2026: i64 = 1_767_225_600;
const MARCH_29: i64 = JANUARY_2026 + (31 + 28 + 28) * DAY;
const OCTOBER_25: i64 = JANUARY_2026 + 297 * DAY;

/// Clocks go from 2 to 3 on 29 March 2026, and from 3 to 2 on 25 October.
fn warsaw() -> Zone {
    Zone::new(HOUR, vec![(MARCH_29 + HOUR, 2 * HOUR), (OCTOBER_25 + HOUR, HOUR)])
}

/// The next moments after `from`, in seconds from there.
fn next(text: &str, zone: &Zone, from: i64, count: usize) -> Vec<i64> {
    moments(text.parse().expect(text), zone, from, count)
}

fn moments(cron: Cron, zone: &Zone, from: i64, count: usize) -> Vec<i64> {
    let after = |at: u64| cron.next(at, zone);
    let start = u64::try_from(from * 1_000).expect("after 1970");
    let moments = std::iter::successors(after(start), |at| after(*at)).take(count);
    moments.map(|at| i64::try_from(at / 1_000).expect("small") - from).collect()
}

fn utc(text: &str, count: usize) -> Vec<i64> {
    next(text, &Zone::UTC, JANUARY_2026, count)
}

#[test]
fn fields_are_numbers_ranges_steps_names_and_lists() {
    assert_eq!(utc("*/20 * * * *", 4), [1_200, 2_400, 3_600, 4_800]);
    assert_eq!(utc("5/25 0 * * *", 3), [300, 1_800, 3_300]);
    assert_eq!(utc("0 9-17/4 * * *", 4), [9 * HOUR, 13 * HOUR, 17 * HOUR, DAY + 9 * HOUR]);
    assert_eq!(utc("30 15,45 * * * *", 3), [930, 2_730, 4_530]);
    assert_eq!(utc("0 0 1 Mar,jul *", 2), [59 * DAY, 181 * DAY]);
    assert_eq!(utc("0 0 * * sun", 2), [3 * DAY, 10 * DAY], "1 January 2026 is a Thursday");
    assert_eq!(utc("0 0 * * 7", 2), utc("0 0 * * 0", 2));
    assert_eq!(utc("0 0 L * *", 3), [30 * DAY, 58 * DAY, 89 * DAY]);
    assert_eq!((utc("@daily", 2), utc("@monthly", 1)), (vec![DAY, 2 * DAY], vec![31 * DAY]));
}

#[test]
fn if_both_days_are_restricted_either_will_do() {
    assert_eq!(utc("0 0 13 * fri", 3), [DAY, 8 * DAY, 12 * DAY]);
    assert_eq!(utc("0 0 */2 * fri", 2), [8 * DAY, 22 * DAY], "a step of all is no restriction of its own");
}

#[test]
fn what_never_comes_true_is_refused_and_what_is_rare_is_found() {
    for text in [
        "0 0 30 2 *",
        "0 0 31 4,6,9,11 *",
        "",
        "* * * *",
        "60 * * * *",
        "5-1 * * * *",
        "*/0 * * * *",
        "a * * * *",
    ] {
        assert!(text.parse::<Cron>().is_err(), "{text}");
    }
    assert_eq!(utc("0 0 29 2 *", 1), [(365 + 365 + 59) * DAY]);
    let cron: Cron = "0 0 29 2 *".parse().expect("it comes true");
    let after_2096 = 3_981_225_600_000; // 28 February 2096
    let leap = cron.next(after_2096 + 2 * 86_400_000, &Zone::UTC).expect("2104");
    assert_eq!((leap - after_2096) / 86_400_000, 1 + 365 * 8 + 1);
}

#[test]
fn an_hour_that_is_left_out_comes_at_the_moment_of_the_change() {
    let from = MARCH_29 - 12 * HOUR;
    let change = 13 * HOUR;
    assert_eq!(
        next("30 2 * * *", &warsaw(), from, 3),
        [change, 12 * HOUR + DAY + 30 * 60, 12 * HOUR + 2 * DAY + 30 * 60]
    );
    assert_eq!(
        next("0,30 2,3 * * *", &warsaw(), from, 2),
        [change, change + 1_800],
        "once, though two were left out"
    );
}

#[test]
fn an_hour_that_comes_twice_counts_once() {
    let from = OCTOBER_25 - 12 * HOUR;
    assert_eq!(next("30 2 * * *", &warsaw(), from, 2), [12 * HOUR + 1_800, 12 * HOUR + DAY + HOUR + 1_800]);
    let within = next("30 2 * * *", &warsaw(), OCTOBER_25 + HOUR + 60, 1);
    assert_eq!(within, [DAY + 1_800 - 60], "also for who looks in between");
}

#[test]
fn a_missing_hour_can_be_skipped_and_a_double_one_repeated() {
    let cron: Cron = "30 2 * * *".parse().expect("an expression");
    let two = |changes, from| moments(cron.with(changes), &warsaw(), from, 2);
    let skip = ClockChanges { skip_missing_hour: true, repeat_double_hour: false };
    let repeat = ClockChanges { skip_missing_hour: false, repeat_double_hour: true };
    assert_eq!(two(skip, MARCH_29), [DAY + 1_800, 2 * DAY + 1_800]);
    assert_eq!(two(repeat, OCTOBER_25), [1_800, HOUR + 1_800]);
    assert_eq!(
        two(repeat, MARCH_29),
        two(ClockChanges::default(), MARCH_29),
        "each choice is for one change"
    );
    assert_eq!(two(skip, OCTOBER_25), two(ClockChanges::default(), OCTOBER_25));
}

#[test]
fn what_comes_each_hour_follows_time_as_it_passes() {
    let even = [1_800, 1_800 + HOUR, 1_800 + 2 * HOUR, 1_800 + 3 * HOUR];
    for from in [MARCH_29 - HOUR, OCTOBER_25 - HOUR] {
        assert_eq!(next("30 * * * *", &warsaw(), from, 4), even);
    }
}
