//! Changing some parts of a limit, and keeping the others.

use ponos::pool::{Limit, LimitInfo, Rate, Whose};
use ponos::{Error, Pool, Result};
use ponos_macros::boxed;

use crate::times;

/// The new value of a part: `None` removes the part.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Bound<T>(pub(crate) Option<T>);

#[derive(clap::Args, Default, PartialEq)]
#[command(next_help_heading = "Changes")]
pub(crate) struct LimitChange {
    /// How many tasks may run at once, or "none"
    #[arg(long, value_name = "N", value_parser = number)]
    pub(crate) running: Option<Bound<u64>>,
    /// How often a task may start: 10/s, 500/15m, or "none"
    #[arg(long, value_parser = rate)]
    pub(crate) rate: Option<Bound<Rate>>,
    /// How many of those may start at once
    #[arg(long, value_name = "N")]
    pub(crate) burst: Option<std::num::NonZeroU32>,
    /// How many tasks may wait, or "none"
    #[arg(long, value_name = "N", value_parser = number)]
    pub(crate) waiting: Option<Bound<u64>>,
    /// The share of a tenant, relative to the others
    #[arg(long, value_name = "N")]
    pub(crate) weight: Option<u32>,
}

pub(crate) fn number(text: &str) -> Result<Bound<u64>, String> {
    let number = (text != "none").then(|| text.parse()).transpose();
    number.map(Bound).map_err(|_| "write a whole number, or none".into())
}

pub(crate) fn rate(text: &str) -> Result<Bound<Rate>, String> {
    let read = || {
        let (count, period) = text.split_once('/')?;
        let period =
            times::duration(period).or_else(|_| times::duration(&format!("1{}", period.trim()))).ok()?;
        let (count, periods) = fraction(count.trim())?;
        let rate = Rate { count, per: times::millis(period).checked_mul(periods.into())?, burst: 1 };
        (rate.count > 0 && rate.per > 0).then_some(rate)
    };
    match read() {
        None if text != "none" => Err("write a rate such as 10/s or 500/15m, or none".into()),
        rate => Ok(Bound(rate)),
    }
}

/// A decimal number as the smallest whole count, and the number of periods for it: 0.5 is 1 in 2.
fn fraction(text: &str) -> Option<(u32, u32)> {
    let (whole, decimals) = text.split_once('.').unwrap_or((text, ""));
    let scale = 10_u32.checked_pow(decimals.len().try_into().ok()?)?;
    let scaled: u64 = format!("{whole}{decimals}").parse().ok()?;
    let periods = (1..=scale.min(1_000_000))
        .find(|periods| (scaled % u64::from(scale) * u64::from(*periods)).is_multiple_of(scale.into()))?;
    Some(((scaled.checked_mul(periods.into())? / u64::from(scale)).try_into().ok()?, periods))
}

/// Whether a pause, or else a resume, changes something. A resume also ends a hold.
pub(crate) fn would_change(limits: &[LimitInfo], whose: &Whose, pause: bool) -> bool {
    let limit = limits.iter().find(|limit| limit.whose == *whose);
    let is_paused = limit.is_some_and(|limit| limit.paused);
    if pause { !is_paused } else { is_paused || limit.is_some_and(|limit| limit.held_until.is_some()) }
}

impl LimitChange {
    /// Returns whether the limit has changed.
    #[boxed]
    pub(crate) async fn apply(&self, pool: &Pool, whose: &Whose) -> Result<bool> {
        let stored = pool.limits().await?.into_iter().find(|info| info.whose == *whose);
        let old = stored.map(|info| info.limit).unwrap_or_default();
        let rate = self.rate.map_or(old.rate, |bound| bound.0);
        if self.burst.is_some() && rate.is_none() {
            return Err(Error::invalid("a burst needs a rate"));
        }
        let old_burst = old.rate.map_or(1, |rate| rate.burst);
        let new = Limit {
            running: self.running.map_or(old.running, |bound| bound.0),
            rate: rate.map(|rate| Rate { burst: self.burst.map_or(old_burst, u32::from), ..rate }),
            waiting: self.waiting.map_or(old.waiting, |bound| bound.0),
            weight: self.weight.unwrap_or(old.weight),
            ..old
        };
        pool.limit(whose, new).await.map(|()| new != old)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rate_may_be_a_fraction() {
        for (typed, count, per) in
            [("10/s", 10, 1_000), ("0.5/s", 1, 2_000), ("2.50 / min", 5, 120_000), (".2/2s", 1, 10_000)]
        {
            assert_eq!(rate(typed).unwrap().0, Some(Rate { count, per, burst: 1 }), "{typed}");
        }
        assert!(["0/s", "-1/s", "1,5/s", "1e400/s"].iter().all(|wrong| rate(wrong).is_err()));
    }
}
