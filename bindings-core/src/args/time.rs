//! Times among arguments: numbers in the unit of the caller's language, or values of its own types for them. Their bounds are told here, because the core could name
//! them in one unit only, and not below 0.

use std::time::Duration;

use ponos::{Error, Result, Ttl};

use super::{Argument, EXACT, mistyped};
use crate::language::{Language, spoken};
use crate::plain::{Misuse, Plain};

/// The longest time, in milliseconds: 100 years, as the core has it.
const LONGEST: f64 = 100.0 * 365.0 * 24.0 * 3_600_000.0;

/// The times that limit a wait. For ever is the longest time there.
const LIMITS: [&str; 8] =
    ["timeout", "within", "wait", "max_wait", "wait_for_room", "wait_for_start", "grace", "time_limit"];

/// The times of durable waits. Programs compute them from a date, which has passed in a later run: then they are zero.
const REMAINING: [&str; 2] = ["time", "time left"];

/// What errors call options that are times, and the shortest that makes sense, in milliseconds.
const NAMED: [(&str, &str, f64); 6] = [
    ("ttl", "the time to live", 1.0),
    ("sliding_ttl", "the time to live", 1.0),
    ("timeout", "the timeout", 1.0),
    ("max_age", "the age", 0.0),
    ("delay", "the delay", 0.0),
    ("backoff", "a pause of backoff", 0.0),
];

impl Argument for Duration {
    const WANTED: &'static str = "a time";

    fn read(name: &str, given: Plain) -> Result<Self> {
        duration(spoken(), name, given)
    }

    fn one_of(name: &str) -> String {
        name.to_owned()
    }
}

/// The time after which a task may start. Programs compute it from a date, and one that has passed means now.
#[derive(Clone, Copy, Debug)]
pub struct Delay(pub Duration);

impl Argument for Delay {
    const WANTED: &'static str = Duration::WANTED;

    fn read(name: &str, given: Plain) -> Result<Self> {
        match given {
            Plain::Int(..0) | Plain::Float(..0.0) | Plain::Span(..0.0) => Ok(Self(Duration::ZERO)),
            given => Duration::read(name, given).map(Self),
        }
    }

    fn one_of(name: &str) -> String {
        Duration::one_of(name)
    }
}

/// The time to live of a whole map or stream, if one of its three options is given.
pub(crate) fn object_ttl(
    fixed: Option<Duration>,
    sliding: Option<Duration>,
    persist: bool,
) -> Result<Option<Ttl>> {
    let options = [fixed.map(Ttl::Fixed), sliding.map(Ttl::Sliding), persist.then_some(Ttl::Unlimited)];
    if options.iter().flatten().count() > 1 {
        return Err(Error::invalid("give only one of ttl, sliding_ttl and persist"));
    }
    Ok(options.into_iter().flatten().next())
}

/// A time of a caller that has this language.
fn duration(language: Language, name: &str, given: Plain) -> Result<Duration> {
    let named = NAMED.iter().find(|(known, ..)| *known == name);
    let (_, what, least) = named.copied().unwrap_or((name, name, 0.0));
    if language == Language::Node && matches!(given, Plain::Time(_)) {
        let advice = "give date.getTime() - Date.now()";
        let message = format!("{} is a number of milliseconds, not a Date: {advice}", language.option(name));
        return Err(Error::invalid(message).with_source(Misuse::Type));
    }
    if matches!(given, Plain::Nil | Plain::Time(_)) {
        return Err(mistyped(what, Duration::WANTED, &given));
    }
    let (unit, factor) = language.unit();
    let given = if let Plain::Span(ms) = given { ms / factor } else { f64::read(name, given)? };
    let ms = given * factor;
    let ms = match REMAINING.contains(&name) {
        true if ms < 0.0 => 0.0,
        is_remaining if is_endless(language, ms) && (is_remaining || LIMITS.contains(&name)) => LONGEST,
        _ => ms,
    };
    if (least..=LONGEST).contains(&ms) {
        return Ok(Duration::from_secs_f64(ms / 1e3));
    }
    // The number that was given, not what became of it.
    let given = if unit == "s" { format!("{given} s") } else { language.time(given) };
    let least = language.time(least);
    Err(Error::invalid(format!("{what} is {given} and must be from {least} to 100 years")))
}

/// Whether a time means "for ever": infinity, or the largest value of a type that has none.
fn is_endless(language: Language, ms: f64) -> bool {
    /// Just below the longest `time.Duration`.
    const GO: f64 = 9.2e12;
    /// Just below `Number.MAX_SAFE_INTEGER`, which is less than `timedelta.max`.
    const OTHERS: f64 = 9e15;
    ms >= if language == Language::Go { GO } else { OTHERS }
}

/// Milliseconds since 1970.
pub(super) fn moment(name: &str, given: Plain) -> Result<u64> {
    let given = match given {
        Plain::Time(ms) => return Ok(ms),
        Plain::Other(_) => return Err(mistyped(name, spoken().moments(), &given)),
        given => f64::read(name, given)?,
    };
    let (unit, factor) = spoken().unit();
    let ms = given * factor;
    match (0.0..=EXACT).contains(&ms) {
        true => Ok(ms as u64),
        false => Err(Error::invalid(format!("{name}={given} {unit} must be a time since 1970"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_read_and_refused_in_the_unit_of_the_language() {
        let why = |language, ttl: f64| match duration(language, "ttl", ttl.into()) {
            Ok(time) => format!("{time:?}"),
            Err(error) => error.message().to_owned(),
        };
        let bounds = "and must be from 1 ms to 100 years";
        assert_eq!(why(Language::Node, -3.0), format!("the time to live is -3 ms {bounds}"));
        assert_eq!((why(Language::Node, 2.0), why(Language::Python, 2.0)), ("2ms".into(), "2s".into()));
        let bounds = "and must be from 0.001 s to 100 years";
        assert_eq!(why(Language::Python, -3.0), format!("the time to live is -3 s {bounds}"));
        assert_eq!(why(Language::Python, 1e10), format!("the time to live is 10000000000 s {bounds}"));
        assert_eq!(why(Language::Python, f64::NAN), format!("the time to live is NaN s {bounds}"));
        assert_eq!(why(Language::Python, 0.000_3), format!("the time to live is 0.0003 s {bounds}"));
        let typed = |ms| duration(Language::Python, "ttl", Plain::Span(ms)).map_err(|why| why.to_string());
        assert_eq!(typed(1_500.0), Ok(Duration::from_millis(1_500)));
        assert!(typed(-3_000.0).is_err_and(|why| why.contains("the time to live is -3 s and")));
        for (language, most) in [(Language::Python, 3_153_600_000.0), (Language::Node, 3_153_600_000_000.0)] {
            assert_eq!(why(language, most), "3153600000s");
        }
    }
}
