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
        "5- * * * *",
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

/// The numbers of the next days on which it comes true, where 1 January 2026 is day 1.
fn days(text: &str, count: usize) -> Vec<i64> {
    utc(&format!("0 12 {text}"), count).iter().map(|at| at / DAY + 1).collect()
}

fn error(text: &str) -> String {
    text.parse::<Cron>().expect_err(text).0
}

#[test]
fn other_spellings_mean_the_same() {
    for (typed, plain) in [
        ("0 0 * * FRI-MON", "0 0 * * 0,1,5,6"),
        ("0 0 * * MON-SUN", "0 0 * * 0-6"),
        ("0 0 * * sat-sun", "0 0 * * 0,6"),
        ("0 0 * * 7-2", "0 0 * * 0-2"),
        ("0 0 * * 7-0", "0 0 * * 0"),
        ("0 0 * * FRI-TUE/2", "0 0 * * 0,2,5"),
        ("0 22-2 * * *", "0 0,1,2,22,23 * * *"),
        ("50-10/7 * * * *", "4,50,57 * * * *"),
        ("0 0 30-2 * *", "0 0 1,2,30,31 * *"),
        ("0 0 1 NOV-FEB *", "0 0 1 1,2,11,12 *"),
        ("0 0 1 nov-apr/2 *", "0 0 1 1,3,11 *"),
        ("0 0 ? April,JULY,Sept Monday-wednesday,THURS", "0 0 * 4,7,9 1-4"),
        ("0 0 ? * friL,Sunday#L", "0 0 * * 5L,7l"),
        ("0 0 * * 7#1", "0 0 * * sun#1"),
        (" @DAILY\n", "0 0 * * *"),
        ("\u{feff}0\t0\u{a0} *  *\u{200b} *\r\n", "0 0 * * *"),
    ] {
        assert_eq!(utc(typed, 40), utc(plain, 40), "{typed:?}");
    }
}

#[test]
fn a_weekday_can_be_the_nth_or_the_last_of_its_month() {
    assert_eq!(days("* * FRI#2", 2), [9, 31 + 13]);
    assert_eq!(days("* * 4#5", 2), [29, 90 + 30], "February and March have four Thursdays");
    assert_eq!(days("* * 5L", 2), [30, 31 + 27]);
    assert_eq!(days("* * mon#1,6L", 3), [5, 31, 31 + 2]);
}

#[test]
fn the_nearest_workday_stays_in_its_month() {
    assert_eq!(days("15W * *", 2), [15, 31 + 16], "15 February is a Sunday");
    assert_eq!(days("3w 1 *", 1), [2], "3 January is a Saturday");
    assert_eq!(days("1W 8 *", 1), [212 + 3], "1 August is a Saturday");
    assert_eq!(days("31W * *", 3), [30, 59 + 31, 120 + 29], "31 May is a Sunday, and April has no 31st");
    assert_eq!(days("LW * *", 3), [30, 31 + 27, 59 + 31]);
}

#[test]
fn days_that_depend_on_the_month_agree_with_a_search_of_each_month() {
    let mut first = Date::of(JANUARY_2026 / DAY);
    for _ in 0..28 * 12 {
        let month: Vec<Date> = std::iter::successors(Some(first), |date| Some(date.next()))
            .take_while(|date| date.month == first.month)
            .collect();
        let check = |text: String, expected: Option<&Date>| {
            let cron: Cron = format!("0 0 {text}").parse().expect(&text);
            let found: Vec<&Date> = month.iter().filter(|date| cron.has(date)).collect();
            assert_eq!(found, Vec::from_iter(expected), "{text} from {first:?}");
        };
        let workdays = || month.iter().filter(|date| (1..=5).contains(&date.weekday()));
        check("LW * *".to_owned(), workdays().next_back());
        for day in 1..=31 {
            let nearest = workdays().min_by_key(|date| (date.day - day).abs());
            check(format!("{day}W * *"), nearest.filter(|_| day <= first.days_in_month()));
        }
        for weekday in 0..7 {
            let such = || month.iter().filter(|date| date.weekday() == weekday);
            check(format!("* * {weekday}L"), such().next_back());
            (1..=5).for_each(|nth| check(format!("* * {weekday}#{nth}"), such().nth(nth - 1)));
        }
        first = Date::of(first.number + first.days_in_month());
    }
}

#[test]
fn an_error_names_the_field_and_what_was_expected() {
    for (text, says) in [
        ("0 24 * * *", "its hour has no meaning: \"24\"; expected 0 to 23"),
        ("0 0 32W * *", "expected 1 to 31"),
        ("0 0 1-5W * *", "its day"),
        ("0 0 L-3 * *", "its day"),
        ("0 0 * * FRI#6", "1 to 5 after #"),
        ("0 0 * * L", "5L"),
        ("0 0 * ju *", "JAN"),
        ("0 0 * * mondays", "MON"),
        ("5L * * * *", "its minute"),
        ("0, 30 * * * *", "without spaces"),
        ("*/x * * * *", "after /"),
        ("0 0 30W 2 *", "never"),
        ("0 0 0 * * * 2026", "7 fields"),
        ("@reboot", "@hourly"),
        ("@daily 5", "@hourly"),
    ] {
        assert!(error(text).contains(says), "{text}: {}", error(text));
    }
}

#[test]
fn text_is_bounded_and_escaped_in_errors() {
    let long = format!("{}0 * * * *", "0,".repeat(1_000));
    assert_eq!(error(&long), "it is too long: bytes=2009 limit=1024");
    assert_eq!(every(&long), Some(Err(NotCron(error(&long)))));
    let period = every("@every \u{1b}[2J").expect("a period").expect_err("no time").0;
    for said in [error("\u{1b}[2J * * * *"), error("@\u{1b}[2J"), period] {
        assert!(said.contains("\\u{1b}") && !said.contains('\u{1b}'), "{said}");
    }
}

#[test]
fn a_period_is_numbers_with_units() {
    for (text, milliseconds) in [
        ("@every 90s", 90_000),
        ("@every 1h30m", 5_400_000),
        (" @EVERY\t1H 30M ", 5_400_000),
        ("@every 1.5h", 5_400_000),
        ("@every 250ms", 250),
        ("@every 2 days", 172_800_000),
    ] {
        assert_eq!(every(text), Some(Ok(milliseconds)), "{text}");
    }
    let huge = "9".repeat(38) + "w";
    for time in
        ["", "5", "s", "0s", "0.1ms", "-1s", "1h30", "1..5h", "1 5s", "1 month", "1µs", "9999w", &huge]
    {
        assert!(matches!(every(&format!("@every {time}")), Some(Err(_))), "{time}");
    }
    for text in ["", "@daily", "* * * * *", "@everé"] {
        assert_eq!(every(text), None, "{text}");
    }
}
