//! Cron expressions: `minute hour day month weekday`, with seconds before them if there are six.
//!
//! A field is `*`, a number, a range `a-b`, either with a step `/n`, or several with commas. Months and weekdays have names;
//! Sunday is 0 or 7; `L` is the last day of a month. If both days are restricted, either will do; a field that begins with
//! `*` does not restrict, whatever its step. `@hourly`, `@daily`, `@weekly`, `@monthly` and `@yearly` are known.
//!
//! Guarantees: the next moment depends on the one before it and on nothing else; a search ends, and an expression that never
//! comes true is refused. Where clocks change, an expression that names hours comes once on each of its days: in an hour
//! that is left out at the moment of the change, in one that comes twice the first time; [`ClockChanges`] has the other choices. One
//! whose hour begins with `*` follows time as it passes.
//! Relies on: [`Zone`] knows the changes of the years that are asked for.

mod calendar;
mod field;

use std::str::FromStr;

use self::calendar::Date;
use self::field::Field;
use super::pack::fields;
use super::zone::Zone;

const DAY: i64 = 86_400;

/// How far ahead is searched: 29 February comes back to a weekday after 40 years at most.
const DAYS: i64 = 41 * 366;

/// When something is to happen, again and again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Cron {
    seconds: Field,
    minutes: Field,
    hours: Field,
    days: Field,
    months: Field,
    weekdays: Field,
    changes: ClockChanges,
}

/// What a cron expression that names hours does on the days on which clocks are changed. By default it has one run on each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct ClockChanges {
    /// A time that clocks jump over has no run. By default it runs at the moment of the change.
    pub skip_missing_hour: bool,
    /// A time that clocks show twice has two runs. By default it runs only the first time.
    pub repeat_double_hour: bool,
}

fields!(Cron { seconds, minutes, hours, days, months, weekdays, changes });
fields!(ClockChanges { skip_missing_hour, repeat_double_hour });

/// Why a text is no cron expression.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotCron(pub String);

impl FromStr for Cron {
    type Err = NotCron;

    fn from_str(text: &str) -> Result<Self, NotCron> {
        let whole = match text.trim() {
            "@hourly" => "0 * * * *",
            "@daily" | "@midnight" => "0 0 * * *",
            "@weekly" => "0 0 * * 0",
            "@monthly" => "0 0 1 * *",
            "@yearly" | "@annually" => "0 0 1 1 *",
            other => other,
        };
        let mut parts: Vec<&str> = whole.split_whitespace().collect();
        if parts.len() == 5 {
            parts.insert(0, "0");
        }
        let [seconds, minutes, hours, days, months, weekdays] = parts[..] else {
            return Err(NotCron(format!("it has {} fields, not 5 or 6", parts.len())));
        };
        let cron = Self {
            seconds: Field::read("second", seconds, 0..=59)?,
            minutes: Field::read("minute", minutes, 0..=59)?,
            hours: Field::read("hour", hours, 0..=23)?,
            days: Field::read("day", days, 1..=31)?,
            months: Field::read("month", months, 1..=12)?,
            weekdays: Field::read("weekday", weekdays, 0..=7)?,
            changes: ClockChanges::default(),
        };
        let never = || NotCron("it never comes true".to_owned());
        cron.local(0, i64::MAX).map(|_| cron).ok_or_else(never)
    }
}

impl Cron {
    /// The same expression, with these choices.
    #[must_use]
    pub const fn with(self, changes: ClockChanges) -> Self {
        Self { changes, ..self }
    }

    /// The first moment after `after`, both in milliseconds since 1970; none if there is none in 40 years.
    #[must_use]
    pub fn next(&self, after: u64, zone: &Zone) -> Option<u64> {
        let after = i64::try_from(after / 1_000).ok()?;
        let mut at = after + 1;
        while at < after + DAYS * DAY {
            let span = zone.span(at);
            let mut from = at + span.offset;
            if !self.hours.is_any() {
                let last = span.start.saturating_add(span.before);
                let was_left_out = at == span.start && self.local(last, from).is_some();
                if was_left_out && !self.changes.skip_missing_hour {
                    return milliseconds(at);
                }
                if !self.changes.repeat_double_hour {
                    from = from.max(last); // what comes twice was there before
                }
            }
            let end = span.end.saturating_add(span.offset);
            if let Some(local) = self.local(from, end) {
                return milliseconds(local - span.offset);
            }
            at = span.end;
        }
        None
    }

    /// Whether it says at which hours: then it follows clocks when these change, and not time as it passes.
    #[must_use]
    pub const fn names_hours(&self) -> bool {
        !self.hours.is_any()
    }

    /// The first moment from `from` on and before `end`, as clocks show it.
    fn local(&self, from: i64, end: i64) -> Option<i64> {
        let mut date = Date::of(from.div_euclid(DAY));
        let mut time = from.rem_euclid(DAY);
        for _ in 0..DAYS {
            if date.number * DAY >= end {
                return None;
            }
            if self.has(&date)
                && let Some(time) = self.time(time)
            {
                return Some(date.number * DAY + time).filter(|at| *at < end);
            }
            (date, time) = (date.next(), 0);
        }
        None
    }

    fn has(&self, date: &Date) -> bool {
        let day = self.days.has(date.day) || (self.days.has_last() && date.is_last());
        let weekday = self.weekdays.has(date.weekday()) || (date.weekday() == 0 && self.weekdays.has(7));
        let either = !self.days.is_any() && !self.weekdays.is_any();
        self.months.has(date.month) && if either { day || weekday } else { day && weekday }
    }

    /// The first time of a day from this second on.
    fn time(&self, from: i64) -> Option<i64> {
        let (hour, minute, second) = (from / 3_600, from / 60 % 60, from % 60);
        let at = |hour: i64, minute: i64, second: i64| hour * 3_600 + minute * 60 + second;
        let first = (self.minutes.from(0)?, self.seconds.from(0)?);
        if self.hours.has(hour) {
            if self.minutes.has(minute)
                && let Some(second) = self.seconds.from(second)
            {
                return Some(at(hour, minute, second));
            }
            if let Some(minute) = self.minutes.from(minute + 1) {
                return Some(at(hour, minute, first.1));
            }
        }
        Some(at(self.hours.from(hour + 1)?, first.0, first.1))
    }
}

fn milliseconds(at: i64) -> Option<u64> {
    u64::try_from(at).ok()?.checked_mul(1_000)
}

#[cfg(test)]
#[path = "cron_tests.rs"]
mod tests;
