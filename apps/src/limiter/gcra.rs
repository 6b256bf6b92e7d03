//! The generic cell rate algorithm, as a pure step.
//!
//! The state of a limit is one time: when its bucket is full again. Each token moves that time on by an interval, and a call is refused if it
//! would then be more than a burst ahead. Times are picoseconds, so that rounding the interval does not matter at any rate.

use std::time::Duration;

use bytes::{Buf, BufMut, Bytes};
use ponos::{Error, Result};
use smallvec::SmallVec;

const MILLISECOND: u128 = 1_000_000_000;
const YEAR: Duration = Duration::from_secs(366 * 86_400);

/// A rate limit: `count` tokens in each period.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Limit {
    /// How many tokens come back in each period, evenly.
    pub count: u64,
    /// The period.
    pub per: Duration,
    /// How many tokens a key has when it was not used for a while.
    pub burst: u64,
}

impl Limit {
    /// A limit whose burst is its count.
    #[must_use]
    pub const fn new(count: u64, per: Duration) -> Self {
        Self { count, per, burst: count }
    }

    /// The same limit with another burst.
    #[must_use]
    pub const fn with_burst(self, burst: u64) -> Self {
        Self { burst, ..self }
    }

    pub(super) fn check(&self) -> Result<()> {
        let Self { count, per, burst } = *self;
        Err(Error::invalid(if count == 0 || burst == 0 {
            format!("count={count} and burst={burst} must be at least 1")
        } else if !(Duration::from_millis(1)..=10 * YEAR).contains(&per) {
            format!("per={per:?} must be from a millisecond to ten years")
        } else if u128::from(count) > per.as_nanos() {
            format!("count={count} per={per:?} is above a billion a second: count in larger units")
        } else if self.interval().saturating_mul(burst.into()) > picos(100 * YEAR) {
            format!("burst={burst} would take over a hundred years to refill: give a smaller one")
        } else {
            return Ok(());
        }))
    }

    fn interval(&self) -> u128 {
        picos(self.per).div_ceil(self.count.into())
    }

    /// How long an empty bucket takes to fill.
    fn refill(&self) -> f64 {
        self.period() as f64 * (self.burst as f64 / self.count as f64)
    }

    /// Names its bucket.
    const fn period(&self) -> u64 {
        self.per.as_nanos() as u64
    }
}

/// The answer of a limiter. With several limits, the figures are those of the tightest one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Decision {
    /// Whether the call may go ahead. If not, no tokens were taken.
    pub allowed: bool,
    /// How many tokens a key has at most: the burst.
    pub limit: u64,
    /// How many are left.
    pub remaining: u64,
    /// How long to wait until the same call is allowed, rounded up to milliseconds; 0 if it is allowed.
    pub retry_after: Duration,
    /// How long it takes until the key has all its tokens again.
    pub reset_after: Duration,
    /// The time to wait in whole seconds, rounded up: the value for the HTTP header "Retry-After".
    pub retry_after_seconds: u64,
    /// Whether the ring was down, so that `when_down` has decided.
    pub degraded: bool,
}

impl Decision {
    /// The answer for two limits together.
    pub(super) fn and(self, other: Self) -> Self {
        let tighter = std::cmp::min_by_key(self, other, |each| (each.allowed, each.remaining));
        let (reset_after, degraded) =
            (self.reset_after.max(other.reset_after), self.degraded || other.degraded);
        Self { reset_after, degraded, ..tighter }.with_wait(self.retry_after.max(other.retry_after))
    }

    pub(super) const fn with_wait(self, retry_after: Duration) -> Self {
        let retry_after_seconds = retry_after.as_secs() + (retry_after.subsec_nanos() > 0) as u64;
        Self { allowed: retry_after.is_zero(), retry_after, retry_after_seconds, ..self }
    }
}

/// What a request does with its tokens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    /// Takes them, if all limits have them.
    Take = 0,
    /// Only says whether they have.
    Peek = 1,
    /// Gives them back.
    Refund = 2,
    /// Fills all buckets.
    Reset = 3,
}

/// The payload of the step. It carries the limits, so every peer can decide without any setting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Request {
    /// What to do.
    pub(super) action: Action,
    /// With how many tokens.
    pub(super) cost: u64,
    /// How many more the caller wants in advance.
    pub(super) lease: u64,
    /// At least one limit.
    pub(super) limits: SmallVec<[Limit; 2]>,
}

/// The result of the step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Grant {
    /// The answer.
    pub(super) decision: Decision,
    /// How many tokens the caller gets in advance.
    pub(super) leased: u64,
}

/// A new state with its time to live. If that is 0, all buckets are full and the key can go.
pub(super) type Next = Option<(Bytes, Duration)>;

impl Request {
    /// Decides at this time, and returns the next state if it differs.
    pub(super) fn decide(&self, state: &[u8], now: Duration) -> (Grant, Next) {
        let (mut buckets, cost) = (Buckets::read(state, picos(now)), u128::from(self.cost));
        let rescaled = self.limits.iter().filter(|limit| buckets.rescale(limit)).count();
        let tokens = self.limits.iter().map(|limit| buckets.tokens(limit)).min().unwrap_or(0);
        let takes = self.action == Action::Take && tokens >= self.cost;
        // Half of what is left stays for the other peers.
        let leased = if takes { self.lease.min((tokens - self.cost) / 2) } else { 0 };
        let decide = |limit: &Limit| {
            let (interval, before) = (limit.interval(), buckets.debt(limit));
            let price = interval.saturating_mul(cost + u128::from(leased));
            let (debt, wait) = match self.action {
                Action::Take if takes => (before + price, 0),
                Action::Take | Action::Peek => {
                    (before, before.saturating_add(price).saturating_sub(interval * u128::from(limit.burst)))
                }
                Action::Refund => (before.saturating_sub(price), 0),
                Action::Reset => (0, 0),
            };
            buckets.set_debt(limit, debt);
            let (remaining, reset_after) = (buckets.tokens(limit) + leased, rounded_up(debt));
            Decision { limit: limit.burst, remaining, reset_after, ..Decision::default() }
                .with_wait(rounded_up(wait))
        };
        let decision = self.limits.iter().map(decide).reduce(Decision::and).unwrap_or_default();
        let next = match self.action {
            Action::Reset => Some((Bytes::new(), Duration::ZERO)),
            Action::Peek => None,
            action => (takes || rescaled > 0 || action == Action::Refund).then(|| buckets.write(picos(now))),
        };
        (Grant { decision, leased }, next)
    }

    /// Encodes it.
    pub(super) fn write(&self) -> Bytes {
        let mut out = Vec::with_capacity(17 + 24 * self.limits.len());
        out.put_u8(self.action as u8);
        let limits = self.limits.iter().flat_map(|limit| [limit.count, limit.period(), limit.burst]);
        [self.cost, self.lease].into_iter().chain(limits).for_each(|number| out.put_u64(number));
        out.into()
    }

    /// Decodes one, if it is valid.
    pub(super) fn read(mut rest: &[u8]) -> Option<Self> {
        let actions = [Action::Take, Action::Peek, Action::Refund, Action::Reset];
        let action = *actions.get(usize::from(rest.try_get_u8().ok()?))?;
        let mut number = || rest.try_get_u64().ok();
        let (cost, lease, mut limits) = (number()?, number()?, SmallVec::new());
        while let Some(count) = number() {
            let limit = Limit { count, per: Duration::from_nanos(number()?), burst: number()? };
            limits.push(limit.check().is_ok().then_some(limit)?);
        }
        Some(Self { action, cost, lease, limits })
    }
}

impl Grant {
    /// Encodes it.
    pub(super) fn write(&self) -> Bytes {
        let Decision { limit, remaining, retry_after, reset_after, .. } = self.decision;
        let numbers =
            [limit, remaining, retry_after.as_millis() as u64, reset_after.as_millis() as u64, self.leased];
        Bytes::copy_from_slice(numbers.map(u64::to_be_bytes).as_flattened())
    }

    /// Decodes one, if it is valid.
    pub(super) fn read(mut rest: &[u8]) -> Option<Self> {
        let mut number = || rest.try_get_u64().ok();
        let (limit, remaining) = (number()?, number()?);
        let [wait, reset_after] = [number()?, number()?].map(Duration::from_millis);
        let decision = Decision { limit, remaining, reset_after, ..Decision::default() }.with_wait(wait);
        Some(Self { decision, leased: number()? })
    }
}

/// For each period, its *debt*: the time until its bucket is full; and the [refill](Limit::refill) of its last limit.
/// Periods that a request does not name stay, for other versions of the program.
struct Buckets(SmallVec<[(u64, u128, f64); 2]>);

impl Buckets {
    fn read(mut state: &[u8], now: u128) -> Self {
        let next = || {
            Some((
                state.try_get_u64().ok()?,
                state.try_get_u128().ok()?.saturating_sub(now),
                state.try_get_f64().ok()?,
            ))
        };
        Self(std::iter::from_fn(next).collect())
    }

    fn write(&self, now: u128) -> (Bytes, Duration) {
        let (mut out, mut ttl) = (Vec::with_capacity(32 * self.0.len()), Duration::ZERO);
        for (period, debt, refill) in self.0.iter().filter(|(_, debt, _)| *debt > 0) {
            out.put_u64(*period);
            out.put_u128(now + debt);
            out.put_f64(*refill);
            // A time to live counts from the start of the millisecond.
            ttl = ttl.max(rounded_up(debt + MILLISECOND));
        }
        (out.into(), ttl)
    }

    /// Keeps the share that is used up when a deploy has changed a limit. Returns whether it has.
    fn rescale(&mut self, limit: &Limit) -> bool {
        let changed = self
            .0
            .iter_mut()
            .find(|(period, _, refill)| *period == limit.period() && *refill != limit.refill());
        changed.map(|(_, debt, refill)| *debt = (*debt as f64 * limit.refill() / *refill) as u128).is_some()
    }

    fn debt(&self, limit: &Limit) -> u128 {
        self.0.iter().find(|(period, ..)| *period == limit.period()).map_or(0, |(_, debt, _)| *debt)
    }

    fn set_debt(&mut self, limit: &Limit, debt: u128) {
        self.0.retain(|(period, ..)| *period != limit.period());
        self.0.push((limit.period(), debt, limit.refill()));
    }

    fn tokens(&self, limit: &Limit) -> u64 {
        u128::from(limit.burst).saturating_sub(self.debt(limit).div_ceil(limit.interval())) as u64
    }
}

const fn picos(time: Duration) -> u128 {
    time.as_nanos() * 1_000
}

fn rounded_up(picos: u128) -> Duration {
    Duration::from_millis(picos.div_ceil(MILLISECOND).try_into().unwrap_or(u64::MAX))
}
