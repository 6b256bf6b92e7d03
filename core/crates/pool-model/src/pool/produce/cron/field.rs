//! One field of a cron expression: a set of numbers, and of days that depend on the month.

use ponos_model::error::quoted;

use super::NotCron;
use super::calendar::Date;
use super::fields;
use super::unit::Unit;

// Fields are stored. Days that depend on the month use the bits above the numbers of their field.
/// In the day of the month: `LW`.
const LAST_WORKDAY: i64 = 32;
/// In the day of the month: `nW` is this bit plus `n`.
const NEAREST_WORKDAY: i64 = 32;
/// In the weekday: `d#n` is this bit plus `7 * (n - 1) + d`.
const NTH_WEEKDAY: i64 = 8;
/// In the weekday: `dL` is this bit plus `d`.
const LAST_WEEKDAY: i64 = 43;

/// The numbers that a field allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Field {
    /// A bit for each.
    bits: u64,
    /// Whether it begins with `*`: it does not restrict.
    any: bool,
    /// Whether the last day of a month is meant as well.
    last: bool,
}

fields!(Field { bits, any, last });

impl Field {
    /// Reads a field: items with commas between them.
    pub(super) fn read(unit: Unit, text: &str) -> Result<Self, NotCron> {
        let mut field = Self { bits: 0, any: text.starts_with(['*', '?']), last: false };
        for item in text.split(',') {
            let wrong = |why| NotCron(format!("its {} has no meaning: {}; {why}", unit.name(), quoted(item)));
            field.add(unit, &item.to_ascii_lowercase()).map_err(wrong)?;
        }
        Ok(field)
    }

    /// Adds an item in lower case, or says what was expected.
    fn add(&mut self, unit: Unit, item: &str) -> Result<(), String> {
        if item.is_empty() {
            return Err("write a list with single commas and without spaces".to_owned());
        }
        if unit == Unit::Day && item == "l" {
            self.last = true;
        } else if let Some(bit) = day_in_month(unit, item)? {
            self.bits |= 1 << bit;
        } else {
            self.bits |= numbers(unit, item)?;
        }
        Ok(())
    }

    /// Whether it allows a number.
    pub(super) fn has(&self, number: i64) -> bool {
        u32::try_from(number)
            .is_ok_and(|number| self.bits.checked_shr(number).is_some_and(|bits| bits & 1 == 1))
    }

    /// Whether it allows a date, as the field for the day of the month.
    pub(super) fn has_day(&self, date: &Date) -> bool {
        let stands_for = |day| date.nearest_workday(day) == Some(date.day);
        self.has(date.day)
            || (self.last && date.is_last())
            || (self.has(LAST_WORKDAY) && stands_for(date.days_in_month()))
            || ((date.day - 2).max(1)..=date.day + 2)
                .any(|day| self.has(NEAREST_WORKDAY + day) && stands_for(day))
    }

    /// Whether it allows a date, as the field for the weekday.
    pub(super) fn has_weekday(&self, date: &Date) -> bool {
        let weekday = date.weekday();
        self.has(weekday)
            || (weekday == 0 && self.has(7))
            || self.has(NTH_WEEKDAY + (date.day - 1) / 7 * 7 + weekday)
            || (self.has(LAST_WEEKDAY + weekday) && date.day + 7 > date.days_in_month())
    }

    /// The first number from this one on that it allows.
    pub(super) fn from(&self, number: i64) -> Option<i64> {
        let number = u32::try_from(number).ok()?;
        let left = self.bits.checked_shr(number).filter(|left| *left != 0)?;
        Some(i64::from(number + left.trailing_zeros()))
    }

    /// Whether it does not restrict.
    pub(super) const fn is_any(&self) -> bool {
        self.any
    }
}

/// The bit of an item such as `15w`, `lw`, `fri#2` or `5l`; none for an item of another form.
fn day_in_month(unit: Unit, item: &str) -> Result<Option<i64>, String> {
    let last = || item.strip_suffix("#l").or_else(|| item.strip_suffix('l'));
    Ok(match unit {
        Unit::Day => match item.strip_suffix('w') {
            Some("l") => Some(LAST_WORKDAY),
            Some(day) => Some(NEAREST_WORKDAY + unit.number(day)?),
            None => None,
        },
        Unit::Weekday => match (last(), item.split_once('#')) {
            (Some(weekday), _) => Some(LAST_WEEKDAY + unit.number(weekday)? % 7),
            (None, Some((weekday, nth))) => {
                let nth = nth.parse::<i64>().ok().filter(|nth| (1..=5).contains(nth));
                let nth = nth.ok_or("expected 1 to 5 after #")?;
                Some(NTH_WEEKDAY + 7 * (nth - 1) + unit.number(weekday)? % 7)
            }
            (None, None) => None,
        },
        _ => None,
    })
}

/// The bits of `*`, a number or a range, with or without a step.
fn numbers(unit: Unit, item: &str) -> Result<u64, String> {
    let (span, step) = item.split_once('/').map_or((item, None), |(span, step)| (span, Some(step)));
    let (lowest, highest) = unit.bounds();
    let (first, last) = match span.split_once('-') {
        _ if span == "*" || span == "?" => (lowest, highest),
        Some((first, last)) => (unit.number(first)?, unit.number(last)?),
        // From there on, if there are steps.
        None if step.is_some() => (unit.number(span)?, highest),
        None => (unit.number(span)?, unit.number(span)?),
    };
    let step = step.map_or(Some(1), |step| step.parse().ok()).filter(|step| *step > 0);
    let step = step.ok_or("expected a whole number from 1 after /")?;
    // A range that wraps goes on into the next round, and so do its steps.
    let end = if first > last { last + unit.round() } else { last };
    let wrapped = |number| if number > highest { number - unit.round() } else { number };
    Ok((first..=end).step_by(step).fold(0, |bits, number| bits | 1 << wrapped(number)))
}
