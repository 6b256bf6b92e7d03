//! One field of a cron expression: a set of numbers.

use std::ops::RangeInclusive;

use super::NotCron;
use super::fields;

const MONTHS: [&str; 12] =
    ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const WEEKDAYS: [&str; 7] = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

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
    /// Reads a field whose numbers are in `range`.
    pub(super) fn read(name: &str, text: &str, range: RangeInclusive<u32>) -> Result<Self, NotCron> {
        let mut field = Self { bits: 0, any: text.starts_with(['*', '?']), last: false };
        for part in text.split(',') {
            if part.eq_ignore_ascii_case("L") && name == "day" {
                field.last = true;
                continue;
            }
            let wrong = || NotCron(format!("its {name} has no meaning: {part:?}"));
            let (span, step) = part.split_once('/').map_or((part, None), |(span, step)| (span, Some(step)));
            let step =
                step.map_or(Some(1), |step| step.parse().ok()).filter(|step| *step > 0).ok_or_else(wrong)?;
            let number = |text: &str| number(name, text).filter(|number| range.contains(number));
            let (first, last) = match span.split_once('-') {
                _ if span == "*" || span == "?" => (*range.start(), *range.end()),
                Some((first, last)) => (number(first).ok_or_else(wrong)?, number(last).ok_or_else(wrong)?),
                // From there on, if there are steps.
                None if part.contains('/') => (number(span).ok_or_else(wrong)?, *range.end()),
                None => (number(span).ok_or_else(wrong)?, number(span).ok_or_else(wrong)?),
            };
            if first > last {
                return Err(wrong());
            }
            (first..=last).step_by(step).for_each(|number| field.bits |= 1 << number);
        }
        Ok(field)
    }

    /// Whether it allows a number.
    pub(super) fn has(&self, number: i64) -> bool {
        u32::try_from(number)
            .is_ok_and(|number| self.bits.checked_shr(number).is_some_and(|bits| bits & 1 == 1))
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

    /// Whether the last day of a month is meant as well.
    pub(super) const fn has_last(&self) -> bool {
        self.last
    }
}

fn number(field: &str, text: &str) -> Option<u32> {
    let names: &[&str] = match field {
        "month" => &MONTHS,
        "weekday" => &WEEKDAYS,
        _ => &[],
    };
    let first = u32::from(field == "month");
    let named = (first..).zip(names).find(|(_, name)| text.eq_ignore_ascii_case(name));
    named.map(|(number, _)| number).or_else(|| text.parse().ok())
}
