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

    /// In nanoseconds.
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
    /// How long the caller would wait for tokens. If they come within that time, they are reserved for it.
    pub(super) patience: Duration,
}

/// The result of the step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Grant {
    /// The answer.
    pub(super) decision: Decision,
    /// How many tokens the caller gets in advance.
    pub(super) leased: u64,
    /// How long it has to wait until the tokens that are reserved for it have come.
    pub(super) delay: Duration,
}

/// A new state with its time to live.
pub(super) type Next = Option<(Bytes, Duration)>;

impl Request {
    /// One that takes nothing in advance, and does not wait.
    pub(super) fn new(action: Action, cost: u64, limits: &[Limit]) -> Self {
        Self { action, cost, lease: 0, limits: limits.into(), patience: Duration::ZERO }
    }

    /// Decides at this time, and returns the next state if it differs.
    pub(super) fn decide(&self, state: &[u8], now: Duration) -> (Grant, Next) {
        let mut buckets = Buckets::read(state, picos(now));
        let changed = self.limits.iter().filter(|limit| buckets.open(limit)).count();
        let wait = self.limits.iter().map(|limit| buckets.wait(limit, self.cost)).max().unwrap_or(0);
        let takes = self.action == Action::Take && wait <= picos(self.patience);
        let tokens = self.limits.iter().map(|limit| buckets.tokens(limit)).min().unwrap_or(0);
        // Half of what is left stays for the other peers.
        let leased = if takes { self.lease.min(tokens.saturating_sub(self.cost) / 2) } else { 0 };
        let decide = |limit: &Limit| {
            let mut wait = 0;
            match self.action {
                Action::Take if takes => buckets.take(limit, self.cost + leased),
                Action::Take | Action::Peek => wait = buckets.wait(limit, self.cost),
                Action::Refund => buckets.refund(limit, self.cost),
                Action::Reset => buckets.0.clear(),
            }
            let remaining = buckets.tokens(limit) + leased;
            let reset_after = rounded_up(buckets.debt(limit));
            Decision { limit: limit.burst, remaining, reset_after, ..Decision::default() }
                .with_wait(rounded_up(wait))
        };
        let decision = self.limits.iter().map(decide).reduce(Decision::and).unwrap_or_default();
        let writes = match self.action {
            Action::Take => takes || changed > 0,
            Action::Peek => false,
            Action::Refund | Action::Reset => !state.is_empty(),
        };
        let delay = if takes { rounded_up(wait) } else { Duration::ZERO };
        (Grant { decision, leased, delay }, writes.then(|| buckets.write(picos(now))))
    }

    /// Encodes it.
    pub(super) fn write(&self) -> Bytes {
        let mut out = Vec::with_capacity(21 + 24 * self.limits.len());
        out.put_u8(self.action as u8);
        let limits = self.limits.iter().flat_map(|limit| [limit.count, limit.period(), limit.burst]);
        [self.cost, self.lease].into_iter().chain(limits).for_each(|number| out.put_u64(number));
        // It is shorter than a limit's first number, so 0.2.0 passes over it.
        out.put_u32(self.patience.as_millis().try_into().unwrap_or(u32::MAX));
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
        let patience = Duration::from_millis(rest.try_get_u32().unwrap_or(0).into());
        Some(Self { action, cost, lease, limits, patience })
    }
}

impl Grant {
    /// Encodes it.
    pub(super) fn write(&self) -> Bytes {
        let Decision { limit, remaining, retry_after, reset_after, .. } = self.decision;
        let [wait, reset_after, delay] =
            [retry_after, reset_after, self.delay].map(|time| time.as_millis() as u64);
        let numbers = [limit, remaining, wait, reset_after, self.leased, delay];
        Bytes::copy_from_slice(numbers.map(u64::to_be_bytes).as_flattened())
    }

    /// Decodes one, if it is valid.
    pub(super) fn read(mut rest: &[u8]) -> Option<Self> {
        let mut number = || rest.try_get_u64().ok();
        let (limit, remaining) = (number()?, number()?);
        let [wait, reset_after] = [number()?, number()?].map(Duration::from_millis);
        let decision = Decision { limit, remaining, reset_after, ..Decision::default() }.with_wait(wait);
        let leased = number()?;
        Some(Self { decision, leased, delay: Duration::from_millis(number().unwrap_or(0)) })
    }
}

/// The state of one limit of a key.
#[derive(Clone, Copy)]
struct Bucket {
    period: u64,
    /// The time until it is full.
    debt: u128,
    /// The [refill](Limit::refill) of its limit.
    refill: f64,
    /// The count of its limit. 0.2.0 does not store it.
    count: Option<u64>,
}

impl Bucket {
    fn is_of(&self, limit: &Limit) -> bool {
        self.period == limit.period() && self.count == Some(limit.count) && self.refill == limit.refill()
    }

    /// The time of one token. Without a count, the bucket is taken to be of this `limit`.
    fn interval(&self, limit: &Limit) -> u128 {
        Limit { count: self.count.unwrap_or(limit.count), ..*limit }.interval()
    }

    /// The debt that it is for another limit of its period: that of as many tokens. Without a count only the used share is known.
    fn debt_for(&self, limit: &Limit) -> u128 {
        let ratio = match self.count {
            Some(count) => count as f64 / limit.count as f64,
            None if self.refill == limit.refill() => return self.debt,
            None => limit.refill() / self.refill,
        };
        ((self.debt as f64 * ratio) as u128).min(limit.interval() * u128::from(limit.burst))
    }
}

/// The buckets of a key, the one that was used last at the end.
///
/// A period has a bucket for each limit that it has lately had, and a token counts in all of them. So two versions of a program with
/// different limits both see all that was used. Periods that a request does not name stay as they are.
///
/// A bucket is stored as two entries: one with its refill, and one with its count. 0.2.0 takes all entries with a flag in their period for
/// those of periods that it does not use, and keeps them.
struct Buckets(SmallVec<[Bucket; 2]>);

/// The flag of an entry with a count.
const COUNT: u64 = 1 << 63;
/// The flag of a bucket whose period has a later one.
const EARLIER: u64 = 1 << 62;
/// How many buckets a period has at most.
const VERSIONS: usize = 4;

impl Buckets {
    fn read(mut state: &[u8], now: u128) -> Self {
        let next =
            || Some((state.try_get_u64().ok()?, state.try_get_u128().ok()?, state.try_get_u64().ok()?));
        let entries: SmallVec<[_; 4]> = std::iter::from_fn(next).collect();
        let bucket = |&(period, full, refill): &(u64, u128, u64)| {
            // With another time, 0.2.0 has changed the bucket since.
            let count = entries.iter().find(|entry| entry.0 == period | COUNT && entry.1 == full);
            Bucket {
                period: period & !EARLIER,
                debt: full.saturating_sub(now),
                refill: f64::from_bits(refill),
                count: count.map(|entry| entry.2).filter(|count| *count > 0),
            }
        };
        Self(entries.iter().filter(|(period, ..)| period & COUNT == 0).map(bucket).collect())
    }

    fn write(&self, now: u128) -> (Bytes, Duration) {
        let mut out = Vec::with_capacity(64 * self.0.len());
        let mut ttl = Duration::ZERO;
        // A full bucket stays beside others of its period: otherwise it would be opened with their tokens again.
        let is_used = |period| self.0.iter().any(|bucket| bucket.period == period && bucket.debt > 0);
        for (place, bucket) in self.0.iter().enumerate().filter(|(_, bucket)| is_used(bucket.period)) {
            let is_earlier = self.0[place + 1..].iter().any(|later| later.period == bucket.period);
            let period = if is_earlier { bucket.period | EARLIER } else { bucket.period };
            let count = bucket.count.map(|count| (period | COUNT, count));
            for (period, value) in [(period, bucket.refill.to_bits())].into_iter().chain(count) {
                out.put_u64(period);
                out.put_u128(now + bucket.debt);
                out.put_u64(value);
            }
            // A time to live counts from the start of the millisecond.
            ttl = ttl.max(rounded_up(bucket.debt + MILLISECOND));
        }
        (out.into(), ttl)
    }

    /// Makes the bucket of a limit the last one. A new one begins with the tokens that its period has used. Returns whether there were some.
    fn open(&mut self, limit: &Limit) -> bool {
        if let Some(place) = self.0.iter().position(|bucket| bucket.is_of(limit)) {
            self.0[place..].rotate_left(1);
            return false;
        }
        let period = limit.period();
        let others = self.0.iter().filter(|bucket| bucket.period == period);
        let debt = others.map(|bucket| bucket.debt_for(limit)).max().unwrap_or(0);
        let mut kept = self.0.iter().filter(|bucket| bucket.period == period).count();
        self.0.retain(|bucket| {
            let goes = bucket.period == period && (bucket.count.is_none() || kept >= VERSIONS);
            kept -= usize::from(goes);
            !goes
        });
        self.0.push(Bucket { period, debt, refill: limit.refill(), count: Some(limit.count) });
        debt > 0
    }

    fn take(&mut self, limit: &Limit, tokens: u64) {
        for bucket in self.0.iter_mut().filter(|bucket| bucket.period == limit.period()) {
            let debt = bucket.debt + bucket.interval(limit).saturating_mul(tokens.into());
            // A smaller limit is at most used up by the calls of a larger one.
            let empty = ((bucket.refill * 1_000.0) as u128).max(bucket.debt);
            bucket.debt = if bucket.is_of(limit) { debt } else { debt.min(empty) };
        }
    }

    fn refund(&mut self, limit: &Limit, tokens: u64) {
        for bucket in self.0.iter_mut().filter(|bucket| bucket.period == limit.period()) {
            bucket.debt = bucket.debt.saturating_sub(bucket.interval(limit).saturating_mul(tokens.into()));
        }
    }

    fn debt(&self, limit: &Limit) -> u128 {
        self.0.iter().find(|bucket| bucket.is_of(limit)).map_or(0, |bucket| bucket.debt)
    }

    /// The time until a limit has this many tokens.
    fn wait(&self, limit: &Limit, tokens: u64) -> u128 {
        let debt = self.debt(limit).saturating_add(limit.interval().saturating_mul(tokens.into()));
        debt.saturating_sub(limit.interval() * u128::from(limit.burst))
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
