//! The rate limiter of a ring.

use std::time::Duration;

use ponos::Result;
use ponos_apps::Limit;

use super::{Mode, Ring};
use crate::args::Take;

/// How a limiter answers when the peers that keep a key cannot be reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(apigen, go_prefix = "Down")]
pub enum WhenDown {
    /// The call fails with an error.
    Fail,
    /// The call is allowed.
    Allow,
    /// This process decides alone, with the limit divided by the number of processes that use it.
    Local,
}

/// Options of a rate limiter.
#[derive(Default)]
pub struct LimiterOptions {
    /// How many tokens a key can take at once, after a quiet time. Default: the count.
    pub burst: Option<usize>,
    /// When the state of a key is copied. Use "exact" for quotas. Default: "fast".
    pub mode: Option<Mode>,
    /// This peer takes tokens of busy keys in advance, and hands them out without a round trip. The total is never exceeded, but a short
    /// window may be, by the leased tokens.
    pub lease: bool,
    /// The answer during an outage. Default: "fail".
    pub when_down: Option<WhenDown>,
    /// How long a decision may take before it counts as an outage. Default: the "timeout" of the ring, 5 s.
    pub timeout: Option<Duration>,
}

/// Options of a further limit.
#[derive(Default)]
pub struct AlsoOptions {
    /// How many tokens a key can take at once, after a quiet time. Default: the count.
    pub burst: Option<usize>,
}

/// Options of a call of a limiter.
#[derive(Default)]
pub struct TakeOptions {
    /// The number of tokens. Default: 1.
    pub cost: Option<usize>,
}

impl TakeOptions {
    fn tokens(&self) -> u64 {
        self.cost.unwrap_or(1) as u64
    }
}

/// Options for waiting for tokens.
#[derive(Default)]
pub struct WaitOptions {
    /// As for every call.
    pub take: TakeOptions,
    /// How long it may wait. Default: until it has the tokens.
    pub timeout: Option<Duration>,
}

/// The answer of a limiter. A refusal is an answer, and no error.
#[cfg_attr(apigen, truth = "allowed")]
pub struct Decision {
    /// Whether the call may go ahead.
    pub allowed: bool,
    /// The burst of the tightest limit.
    pub limit: usize,
    /// How many tokens the key can still take now.
    pub remaining: usize,
    /// How long until the same call would be allowed, rounded up to a millisecond; zero if it is allowed.
    pub retry_after: Duration,
    /// How long until the key has its whole burst again, rounded up to a millisecond.
    pub reset_after: Duration,
    /// The time to wait in whole seconds, rounded up: the value of the HTTP header Retry-After.
    pub retry_after_seconds: usize,
    /// Whether `when_down` has decided, because the peers that keep the key could not be reached.
    pub degraded: bool,
}

impl From<ponos_apps::Decision> for Decision {
    fn from(decision: ponos_apps::Decision) -> Self {
        Self {
            allowed: decision.allowed,
            limit: decision.limit as usize,
            remaining: decision.remaining as usize,
            retry_after: decision.retry_after,
            reset_after: decision.reset_after,
            retry_after_seconds: decision.retry_after_seconds as usize,
            degraded: decision.degraded,
        }
    }
}

fn limit(count: usize, per: Duration, burst: Option<usize>) -> Limit {
    let limit = Limit::new(count as u64, per);
    burst.map_or(limit, |burst| limit.with_burst(burst as u64))
}

impl Ring {
    /// Opens a rate limiter that gives each key a count of tokens per period. Peers and clients that open the same name share the tokens.
    ///
    /// *Errors*: `Invalid` for a bad name, or if the count, the period or the burst is zero. *Cost*: none.
    pub async fn limiter(
        self,
        name: String,
        count: usize,
        per: Duration,
        options: LimiterOptions,
    ) -> Result<Limiter> {
        let mut given = ponos_apps::LimiterOptions::default();
        given.mode = options.mode.map_or(given.mode, Into::into);
        given.when_down = match options.when_down {
            None => given.when_down,
            Some(WhenDown::Fail) => ponos_apps::WhenDown::Fail,
            Some(WhenDown::Allow) => ponos_apps::WhenDown::Allow,
            Some(WhenDown::Local) => ponos_apps::WhenDown::Local,
        };
        (given.lease, given.timeout) = (options.lease, options.timeout);
        ponos_apps::Limiter::new(&self.0, &name, &[limit(count, per, options.burst)], given).map(Limiter)
    }
}

/// # Writes
impl Ring {
    /// Takes tokens of several keys or limiters, all or nothing. Each part is a limiter, a key and a cost, which is 1 if it is left out.
    ///
    /// *Errors*: `Invalid` without parts; those of a limiter's `take`. *Consistency*: it looks at all parts first, so a call that one of them
    /// refuses takes nothing from the others. If another caller gets the last token in between, they are refunded. *Cost*: that of one `take`
    /// for a refusal, and else of three.
    pub async fn take_all(self, parts: Vec<Take>) -> Result<Decision> {
        let parts =
            parts.iter().map(|part| (&part.limiter, &*part.key, TakeOptions { cost: part.cost }.tokens()));
        ponos_apps::take_all(&parts.collect::<Vec<_>>()).await.map(Into::into)
    }
}

/// A rate limiter whose state the peers of a ring keep. Each key has its own tokens, which come back at an even rate. A peer that joins
/// or leaves lets nothing extra through.
#[doc(alias = "limiter")]
#[cfg_attr(apigen, uncoded)]
pub struct Limiter(pub ponos_apps::Limiter);

/// # Local
impl Limiter {
    /// Returns a limiter with one more limit on each key, such as a daily quota beside a rate. A call takes from all limits or from
    /// none. This limiter is not changed.
    ///
    /// *Errors*: `Invalid` if the count, the period or the burst is zero, or if it has a limit with this period. *Cost*: none.
    pub fn also(&self, count: usize, per: Duration, options: AlsoOptions) -> Result<Self> {
        self.0.also(limit(count, per, options.burst)).map(Self)
    }
}

impl Limiter {
    /// Returns whether `take` would be allowed, and takes nothing.
    ///
    /// *Errors*: as `take`. *Cost*: a round trip to the first peer that keeps the key.
    pub async fn peek(self, key: String, options: TakeOptions) -> Result<Decision> {
        self.0.peek(&key, options.tokens()).await.map(Into::into)
    }
}

/// # Writes
impl Limiter {
    /// Takes tokens of a key if it has enough, and returns the decision. A refusal takes nothing.
    ///
    /// *Errors*: `Invalid` for a bad key, or a cost above the burst; `Quorum`, `Unavailable` or `Limited` in an outage, unless `when_down` decides;
    /// `Closed`. *Consistency*: as the `mode` of the limiter says. *Cost*: a round trip to the first peer that keeps the key; none for a
    /// leased token.
    pub async fn take(self, key: String, options: TakeOptions) -> Result<Decision> {
        self.0.take(&key, options.tokens()).await.map(Into::into)
    }

    /// Waits until a key has enough tokens, and takes them. It returns a refusal as soon as the `timeout` cannot suffice.
    ///
    /// *Errors*: as `take`. *Consistency*: callers of one process are served in order, and processes take turns. Cancelling it
    /// gives its tokens back. *Cost*: one to three calls, and one in each second for the first caller of a key.
    pub async fn wait(self, key: String, options: WaitOptions) -> Result<Decision> {
        self.0.wait(&key, options.take.tokens(), options.timeout).await.map(Into::into)
    }

    /// Gives tokens back to a key, up to its burst.
    ///
    /// *Errors*: as `take`. *Cost*: as `peek`.
    pub async fn refund(self, key: String, options: TakeOptions) -> Result<Decision> {
        self.0.refund(&key, options.tokens()).await.map(Into::into)
    }

    /// Gives a key its whole burst again.
    ///
    /// *Errors*: as `take`, but an outage is always an error. *Cost*: as `peek`.
    pub async fn reset(self, key: String) -> Result<()> {
        self.0.reset(&key).await
    }
}
