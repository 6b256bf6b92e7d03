//! The soak: maps and streams under load while connections, network and server fail, and a checker of what came of it.
//!
//! A run is rounds, each with a map and a stream of its own, so that a history stays small enough to be kept and checked
//! whole: some seconds of writes and faults, then quiet, then everything must add up. What a round opened is
//! closed at its end, and then the process must use what it used before.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::time::{Duration, SystemTime};

pub mod check;
pub mod fault;
pub mod flow;
pub mod history;
pub mod ledger;
pub mod neighbour;
pub mod ring;
pub mod round;
pub mod setback;
pub mod vitals;
pub mod witness;
pub mod writer;

/// Reads how long a soak lasts, and the seed of its rolls: an hour, and any, if that is not said.
///
/// # Errors
/// What it does not understand.
pub fn arguments(words: impl Iterator<Item = String>) -> Result<(Duration, u64), String> {
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    let (mut duration, mut seed) = (Duration::from_secs(3_600), u64::from(since.subsec_nanos()));
    let mut words = words;
    while let Some(word) = words.next() {
        let value = words.next().ok_or_else(|| format!("{word} has no value"))?;
        match word.as_str() {
            "--duration" => duration = time(&value).ok_or_else(|| format!("{value:?} is no time"))?,
            "--seed" => seed = value.parse().map_err(|_| format!("{value:?} is no seed"))?,
            _ => return Err(format!("unknown argument {word:?}")),
        }
    }
    Ok((duration, seed))
}

/// `90s`, `5m` or `1h`.
fn time(text: &str) -> Option<Duration> {
    let (number, unit) = text.split_at_checked(text.len().checked_sub(1)?)?;
    let seconds = match unit {
        "s" => 1,
        "m" => 60,
        "h" => 3_600,
        _ => return None,
    };
    number.parse::<u64>().ok()?.checked_mul(seconds).map(Duration::from_secs)
}
