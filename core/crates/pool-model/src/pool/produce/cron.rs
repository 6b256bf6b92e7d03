//! Cron expressions: `minute hour day month weekday`, with seconds before them if there are six.
//!
//! A field is `*` or `?`, a number, a range `a-b`, any of them with a step `/n`, or several with commas. A range may wrap, as
//! `22-2` and `FRI-MON` do. Months and weekdays have names, in full or from three letters on; Sunday is 0 or 7. Case does not matter.
//!
//! | Field | Item | Meaning |
//! |---|---|---|
//! | day | `L` | the last day of the month |
//! | day | `15W` | the day from Monday to Friday that is nearest to the 15th, in the same month |
//! | day | `LW` | the last day from Monday to Friday |
//! | weekday | `FRI#2` | the second Friday of the month |
//! | weekday | `5L`, `FRI#L` | the last Friday of the month |
//!
//! If both days are restricted, either will do; a field that begins with `*` or `?` does not restrict, whatever its step.
//! `@hourly`, `@daily`, `@weekly`, `@monthly` and `@yearly` are known. `@every 1h30m` is a period, which [`every`] reads.
//!
//! Guarantees: the next moment depends on the one before it and on nothing else; a search ends, and an expression that never
//! comes true is refused. Where clocks change, an expression that names hours comes once on each of its days: in an hour
//! that is left out at the moment of the change, in one that comes twice the first time; [`ClockChanges`] has the other choices. One
//! whose hour begins with `*` follows time as it passes.
//! Relies on: [`Zone`] knows the changes of the years that are asked for.

mod calendar;
mod field;
mod period;
mod unit;

use std::str::FromStr;

use ponos_model::error::quoted;

use self::calendar::Date;
use self::field::Field;
use self::unit::Unit;
use super::zone::Zone;
use crate::pool::pack::fields;

const DAY: i64 = 86_400;

/// How far ahead is searched: 29 February comes back to a weekday after 40 years at most.
const DAYS: i64 = 41 * 366;

/// The most bytes of an expression. One that lists every number of every field has about half as many.
const LONGEST: usize = 1_024;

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
        let mut parts = words(text)?;
        if parts.first().is_some_and(|first| first.starts_with('@')) {
            parts = words(shorthand(&parts.join(" "))?)?;
        }
        if parts.len() == 5 {
            parts.insert(0, "0");
        }
        let [seconds, minutes, hours, days, months, weekdays] = parts[..] else {
            return Err(NotCron(format!("it has {} fields, not 5 or 6", parts.len())));
        };
        let cron = Self {
            seconds: Field::read(Unit::Second, seconds)?,
            minutes: Field::read(Unit::Minute, minutes)?,
            hours: Field::read(Unit::Hour, hours)?,
            days: Field::read(Unit::Day, days)?,
            months: Field::read(Unit::Month, months)?,
            weekdays: Field::read(Unit::Weekday, weekdays)?,
            changes: ClockChanges::default(),
        };
        let never = || NotCron("it never comes true".to_owned());
        cron.local(0, i64::MAX).map(|_| cron).ok_or_else(never)
    }
}

/// The milliseconds of a text such as `@every 1h30m`; none if it is no `@every`. Any text that is too long is an error.
#[must_use]
pub fn every(text: &str) -> Option<Result<u64, NotCron>> {
    let text = match words(text) {
        Ok(words) => words.join(" "),
        Err(too_long) => return Some(Err(too_long)),
    };
    let (first, rest) = text.split_at_checked("@every".len())?;
    first.eq_ignore_ascii_case("@every").then(|| period::read(rest.trim_start()))
}

/// Splits a text at spaces, also at the invisible ones that come with text copied from a page.
fn words(text: &str) -> Result<Vec<&str>, NotCron> {
    if text.len() > LONGEST {
        return Err(NotCron(format!("it is too long: bytes={} limit={LONGEST}", text.len())));
    }
    let is_space = |letter: char| letter.is_whitespace() || matches!(letter, '\u{200b}' | '\u{feff}');
    Ok(text.split(is_space).filter(|word| !word.is_empty()).collect())
}

/// The fields that a name such as `@daily` stands for.
fn shorthand(name: &str) -> Result<&'static str, NotCron> {
    match name.to_ascii_lowercase().as_str() {
        "@hourly" => Ok("0 * * * *"),
        "@daily" | "@midnight" => Ok("0 0 * * *"),
        "@weekly" => Ok("0 0 * * 0"),
        "@monthly" => Ok("0 0 1 * *"),
        "@yearly" | "@annually" => Ok("0 0 1 1 *"),
        _ => Err(NotCron(format!(
            "{} names no times of the calendar; expected @hourly, @daily, @weekly, @monthly or @yearly",
            quoted(name)
        ))),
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
        let (day, weekday) = (self.days.has_day(date), self.weekdays.has_weekday(date));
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
