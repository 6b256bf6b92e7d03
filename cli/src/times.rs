//! Times as people type and read them.

use std::time::Duration;

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;

const DAY: u64 = 86_400_000;

/// The units in which times are shown, each with the names by which it is typed.
const UNITS: [(&[&str], u64); 5] = [
    (&["d", "day", "days"], DAY),
    (&["h", "hr", "hrs", "hour", "hours"], 3_600_000),
    (&["m", "min", "mins", "minute", "minutes"], 60_000),
    (&["s", "sec", "secs", "second", "seconds"], 1_000),
    (&["ms"], 1),
];
const WEEKS: (&[&str], u64) = (&["w", "wk", "week", "weeks"], 7 * DAY);

/// Milliseconds since 1970.
pub(crate) fn now() -> u64 {
    Timestamp::now().as_millisecond().try_into().unwrap_or(0)
}

pub(crate) fn millis(time: Duration) -> u64 {
    time.as_millis().try_into().unwrap_or(u64::MAX)
}

/// Reads a length of time: `90s`, `1.5h`, `1h30m`, `2 days`.
pub(crate) fn duration(text: &str) -> Result<Duration, String> {
    let read = || {
        let (mut rest, mut ms) = (text.trim(), 0.0);
        loop {
            let (number, after) = rest.split_at(rest.find(char::is_alphabetic)?);
            let (unit, after) =
                after.split_at(after.find(|c: char| !c.is_alphabetic()).unwrap_or(after.len()));
            // "M" may mean months.
            let is_meant = |name: &&str| name.eq_ignore_ascii_case(unit) && unit != "M";
            let (_, length) = UNITS.iter().chain([&WEEKS]).find(|(names, _)| names.iter().any(is_meant))?;
            ms += number.trim().parse::<f64>().ok().filter(|number| *number >= 0.0)? * *length as f64;
            if after.is_empty() {
                return Some(Duration::from_millis(ms.round() as u64));
            }
            rest = after;
        }
    };
    read().ok_or_else(|| "write a length of time with its unit, such as 90s, 15m, 1h30m or 2d".to_owned())
}

/// Reads a moment to come: a date, in UTC unless it has an offset; a time of day; or milliseconds since 1970 as `--json` prints them.
pub(crate) fn date(text: &str) -> Result<u64, String> {
    moment(text, now(), false)
}

/// Reads a moment in the past: how long ago it was, or as [`date`] does.
pub(crate) fn past(text: &str) -> Result<u64, String> {
    match duration(text.trim().trim_end_matches("ago")) {
        Ok(age) => Ok(now().saturating_sub(millis(age))),
        Err(_) => moment(text, now(), true).map_err(|hint| format!("{hint}, or an age such as 15m")),
    }
}

fn moment(text: &str, now: u64, is_past: bool) -> Result<u64, String> {
    let text = text.trim().to_uppercase();
    let read = || {
        // A smaller number is more likely a length of time without its unit.
        if text.len() == 13
            && let Ok(number) = text.parse()
        {
            return Some(number);
        }
        let today = now / DAY * DAY;
        let (word, rest) = text.split_once(' ').unwrap_or((&text, ""));
        match word {
            "NOW" if rest.is_empty() => Some(now),
            "YESTERDAY" => on_day(today - DAY, rest),
            "TODAY" => on_day(today, rest),
            "TOMORROW" => on_day(today + DAY, rest),
            // A time of day is the nearest one in that direction.
            _ if text.find(':').is_some_and(|at| at <= 2) => {
                let mut moments =
                    [today - DAY, today, today + DAY].into_iter().filter_map(|day| on_day(day, &text));
                if is_past {
                    moments.rfind(|moment| *moment <= now)
                } else {
                    moments.find(|moment| *moment > now)
                }
            }
            _ => full_date(&text),
        }
    };
    read().ok_or_else(|| {
        "write a date such as 2026-03-01, \"2026-03-01 14:30\" (UTC), 2026-03-01T14:30+01:00, 14:30 or yesterday".into()
    })
}

fn on_day(day: u64, time: &str) -> Option<u64> {
    let zero = if time.find(':') == Some(1) { "0" } else { "" };
    full_date(format!("{} {zero}{time}", &utc(day)[..10]).trim_end())
}

fn full_date(text: &str) -> Option<u64> {
    let text = text.trim_end_matches("UTC").trim_end_matches("GMT").trim_end();
    let text = text.replace(" UTC", "").replace(" +", "+").replace(" -", "-");
    let in_utc = |_| text.parse::<DateTime>().and_then(|civil| TimeZone::UTC.to_timestamp(civil));
    text.parse::<Timestamp>().or_else(in_utc).ok()?.as_millisecond().try_into().ok()
}

/// A length of time in its two largest units.
pub(crate) fn span(ms: u64) -> String {
    let largest = UNITS.iter().position(|(_, length)| ms >= *length).unwrap_or(UNITS.len() - 1);
    let (names, length) = UNITS[largest];
    let whole = format!("{}{}", ms / length, names[0]);
    match UNITS.get(largest + 1) {
        Some(&(names, next)) if next > 1 && ms % length >= next => {
            format!("{whole}{}{}", ms % length / next, names[0])
        }
        _ => whole,
    }
}

/// A length of time in the largest unit that loses nothing, so that it can be typed in again.
pub(crate) fn exact(ms: u64) -> String {
    let (names, length) =
        UNITS.into_iter().find(|(_, length)| ms.is_multiple_of(*length)).expect("the last unit is 1");
    format!("{}{}", ms / length, names[0])
}

pub(crate) fn relative(moment: u64) -> String {
    let now = now();
    let distance = span(now.abs_diff(moment));
    if moment <= now { format!("{distance} ago") } else { format!("in {distance}") }
}

pub(crate) fn utc(moment: u64) -> String {
    Timestamp::from_millisecond(moment.cast_signed())
        .map_or_else(|_| moment.to_string(), |time| time.strftime("%FT%TZ").to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_length_of_time_needs_its_unit() {
        for (typed, shown) in [("90s", "1m30s"), ("1.5h", "1h30m"), ("2 days 3h", "2d3h"), ("20ms", "20ms")] {
            assert_eq!(span(millis(duration(typed).unwrap())), shown);
        }
        for (typed, shown) in [("1w", "7d"), ("1hr", "1h"), ("5mins", "5m"), ("2H", "2h")] {
            assert_eq!(span(millis(duration(typed).unwrap())), shown);
        }
        for wrong in ["1M", "", "15", "h", "-1s", "1h30", "3 moons"] {
            assert!(duration(wrong).is_err() && past(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn days_and_times_of_day_are_those_nearest_to_now() {
        let noon = date("2026-03-02 12:00").unwrap();
        for (typed, is_past, meant) in [
            ("yesterday", true, "2026-03-01T00:00:00Z"),
            ("Yesterday 9:15", true, "2026-03-01T09:15:00Z"),
            ("14:30", true, "2026-03-01T14:30:00Z"),
            ("14:30", false, "2026-03-02T14:30:00Z"),
            ("12:30 +0100", true, "2026-03-02T11:30:00Z"),
            ("2026-03-01 14:30 UTC", true, "2026-03-01T14:30:00Z"),
            ("2026-03-01 14:30:05 -0500", true, "2026-03-01T19:30:05Z"),
        ] {
            assert_eq!(moment(typed, noon, is_past).map(utc).as_deref(), Ok(meant), "{typed}");
        }
        assert!(["25:00", "14:30 CET", "today maybe"].iter().all(|wrong| moment(wrong, noon, true).is_err()));
    }

    #[test]
    fn a_date_is_in_utc_unless_it_has_an_offset() {
        for typed in ["2026-03-01", "2026-03-01 00:00", "2026-03-01T01:00+01:00", "1772323200000"] {
            assert_eq!(utc(past(typed).unwrap()), "2026-03-01T00:00:00Z");
        }
    }
}
