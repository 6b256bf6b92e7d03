//! The parts of a limiter that answer without the ring: leased tokens, and the local share for outages. Both are pure.

use std::time::Duration;

use bytes::Bytes;
use foldhash::HashMap;

use super::gcra::{Decision, Grant, Limit, Request};

/// How long leased tokens last.
const LIFETIME: Duration = Duration::from_secs(1);

/// A lease has the tokens of this time at most, and a refusal is remembered no longer: another peer may reset the key.
const AHEAD: Duration = Duration::from_millis(100);

/// How many keys a table has at most.
const KEYS: usize = 100_000;

/// Values that expire, by key.
#[derive(Default)]
struct Table<T> {
    entries: HashMap<String, (T, Duration)>,
    swept: Duration,
}

impl<T> Table<T> {
    fn get(&mut self, key: &str, now: Duration) -> Option<&mut T> {
        self.entries.get_mut(key).filter(|(_, end)| now < *end).map(|(value, _)| value)
    }

    /// A full table takes no new key.
    fn set(&mut self, key: &str, value: T, ttl: Duration, now: Duration) {
        if now >= self.swept + LIFETIME {
            self.swept = now;
            self.entries.retain(|_, (_, end)| now < *end);
        }
        if self.entries.len() < KEYS || self.entries.contains_key(key) {
            self.entries.insert(key.to_owned(), (value, now + ttl));
        }
    }
}

/// Tokens that this process has taken in advance. A lease doubles while it is used up, so a quiet key wastes none.
pub(super) struct Leases {
    table: Table<Lease>,
    largest: u64,
}

#[derive(Clone, Copy, Default)]
struct Lease {
    tokens: u64,
    /// How many tokens to ask for next; 0 while a caller is asking.
    wanted: u64,
    /// The last answer of the ring, for which cost, and when it came.
    last: (Decision, u64, Duration),
}

impl Leases {
    pub(super) fn new(limits: &[Limit]) -> Self {
        let largest = |limit: &Limit| {
            (limit.burst / 10).min((limit.count as f64 * AHEAD.div_duration_f64(limit.per)) as u64)
        };
        Self { table: Table::default(), largest: limits.iter().map(largest).min().unwrap_or(0) }
    }

    /// Decides from a lease or a recent refusal. Otherwise it returns how many tokens to ask for in advance.
    pub(super) fn take(&mut self, key: &str, cost: u64, now: Duration) -> Result<Decision, u64> {
        let Lease { tokens, wanted, last: (decision, asked, at) } = self.table.get(key, now).ok_or(0_u64)?;
        if *tokens >= cost {
            (*tokens, decision.remaining) = (*tokens - cost, decision.remaining.saturating_sub(cost));
            return Ok(decision.with_wait(Duration::ZERO));
        }
        let age = Duration::from_millis(now.saturating_sub(*at).as_millis() as u64);
        if cost == *asked && age < decision.retry_after.min(AHEAD) {
            return Ok(decision.with_wait(decision.retry_after - age));
        }
        Err(std::mem::take(wanted).min(self.largest.saturating_sub(*tokens)))
    }

    /// The answer of a lease, if it has the tokens. It takes none.
    pub(super) fn peek(&mut self, key: &str, cost: u64, now: Duration) -> Option<Decision> {
        let lease = self.table.get(key, now).filter(|lease| lease.tokens >= cost)?;
        Some(lease.last.0.with_wait(Duration::ZERO))
    }

    /// Takes in an answer of the ring.
    pub(super) fn add(&mut self, key: &str, cost: u64, Grant { decision, leased, .. }: Grant, now: Duration) {
        let old = self.table.get(key, now).copied().unwrap_or_default();
        let wanted = old.wanted.max(cost).max(leased.saturating_mul(2));
        let tokens = (old.tokens + leased).min(self.largest);
        self.table.set(key, Lease { tokens, wanted, last: (decision, cost, now) }, LIFETIME, now);
    }

    pub(super) fn forget(&mut self, key: &str) {
        self.table.entries.remove(key);
    }
}

/// The buckets of this process alone.
#[derive(Default)]
pub(super) struct Share(Table<Bytes>);

impl Share {
    /// Decides with the limits divided by the number of `callers`.
    pub(super) fn decide(&mut self, key: &str, mut request: Request, callers: u32, now: Duration) -> Grant {
        request.lease = 0;
        for limit in &mut request.limits {
            limit.per *= callers;
            // A call that the whole limit allows has to fit into a share too.
            limit.burst = limit.burst.div_ceil(callers.into()).max(request.cost.min(limit.burst));
        }
        let (grant, next) = request.decide(self.0.get(key, now).map_or(&[], |state| state), now);
        if let Some((state, ttl)) = next {
            self.0.set(key, state, ttl, now);
        }
        grant
    }
}
