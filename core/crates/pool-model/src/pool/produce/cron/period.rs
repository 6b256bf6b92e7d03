//! The time after `@every`: numbers with units, such as `1h30m`, `1.5h` or `90 seconds`.

use ponos_model::error::quoted;

use super::NotCron;

const DAY: u128 = 86_400_000;

/// The longest period, in milliseconds. It keeps sums of moments and periods far from overflow.
const LONGEST: u128 = 36_525 * DAY;

/// The names of each unit, and its milliseconds.
const UNITS: [(&[&str], u128); 6] = [
    (&["ms", "millisecond", "milliseconds"], 1),
    (&["s", "sec", "secs", "second", "seconds"], 1_000),
    (&["m", "min", "mins", "minute", "minutes"], 60_000),
    (&["h", "hr", "hrs", "hour", "hours"], 3_600_000),
    (&["d", "day", "days"], DAY),
    (&["w", "week", "weeks"], 7 * DAY),
];

/// Reads a period, in whole milliseconds.
pub(super) fn read(text: &str) -> Result<u64, NotCron> {
    let wrong = |why| NotCron(format!("its period has no meaning: {}; expected {why}", quoted(text)));
    let total =
        sum(text).ok_or_else(|| wrong("numbers with the units ms, s, m, h, d or w, such as 1h30m"))?;
    let total = Some(total).filter(|total| (1..=LONGEST).contains(total));
    total.and_then(|total| u64::try_from(total).ok()).ok_or_else(|| wrong("1ms to 100 years"))
}

fn sum(mut text: &str) -> Option<u128> {
    let mut total = 0_u128;
    loop {
        let number = take(&mut text, |letter| letter.is_ascii_digit() || letter == '.');
        let unit = take(&mut text, char::is_alphabetic).to_ascii_lowercase();
        let (_, unit) = UNITS.iter().find(|(names, _)| names.contains(&unit.as_str()))?;
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        let digits: u128 = format!("{whole}{fraction}").parse().ok()?;
        let scale = 10_u128.checked_pow(u32::try_from(fraction.len()).ok()?)?;
        total = total.checked_add(digits.checked_mul(*unit)? / scale)?;
        if text.is_empty() {
            return Some(total);
        }
    }
}

/// Takes the letters of one kind from the start of a text, and the spaces after them.
fn take<'a>(text: &mut &'a str, belongs: impl Fn(char) -> bool) -> &'a str {
    let (taken, rest) = text.split_at(text.find(|letter| !belongs(letter)).unwrap_or(text.len()));
    *text = rest.trim_start();
    taken
}
