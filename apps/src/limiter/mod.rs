//! The rate limiter: one command with state, whose step is [`gcra`].

pub(crate) mod gcra;
#[cfg(test)]
mod gcra_tests;
mod local;

use std::sync::{Arc, Once};
use std::time::Duration;

use bytes::Bytes;
use foldhash::HashMap;
use futures_util::future::join_all;
use parking_lot::Mutex;
use ponos::ring::{ApplyOptions, KeyState, Mode, Ring, Store};
use ponos::{Error, ErrorKind, Result};

use self::gcra::{Action, Decision, Grant, Limit, Request};
use self::local::{Leases, Share};
use crate::error::renamed;
use crate::rt;

/// The store of all limiters.
const STORE: &str = "ponos.limits";

/// How many limits a limiter may have.
const LIMITS: usize = 16;

/// The size of the registry at which limiters without a handle are evicted.
const LOCALS: usize = 1_024;

/// Lets this peer decide for all limiters of the ring. [`Limiter::new`] does that too. Call it in a Rust program that has no limiter itself:
/// otherwise the next peer decides for its keys, several times slower.
///
/// *Errors*: `Closed`. *Cost*: none.
pub fn install(ring: &Ring) -> Result<()> {
    let store = ring.store(STORE)?;
    [Mode::Fast, Mode::Exact].into_iter().try_for_each(|mode| store.define(command(mode), mode, step))
}

const fn command(mode: Mode) -> &'static str {
    match mode {
        Mode::Fast => "fast",
        Mode::Exact => "exact",
    }
}

fn step(state: &mut KeyState, payload: &Bytes) -> Result<Bytes, &'static str> {
    let request = Request::read(payload).ok_or("the payload is no request of a limiter")?;
    let (grant, next) = request.decide(state.value().map_or(&[], |value| value), state.now());
    match next {
        Some((_, Duration::ZERO)) => state.delete(),
        Some((buckets, ttl)) => {
            state.set(buckets);
            state.set_ttl(Some(ttl));
        }
        None => {}
    }
    Ok(grant.write())
}

/// What a limiter does when the ring cannot decide.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum WhenDown {
    /// The call fails with an error.
    #[default]
    Fail,
    /// The call is allowed.
    Allow,
    /// This process decides alone, with the limits divided by the number of members.
    Local,
}

/// Options of a limiter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LimiterOptions {
    /// Default: fast. Choose exact for a quota that has to hold also when a peer dies or the network is split.
    pub mode: Mode,
    /// Whether this process takes tokens of busy keys in advance, so that most calls need no round trip: up to 100 ms of the rate and a tenth of
    /// the burst, for a second. The total is never exceeded, but a short window may be, by what is leased.
    pub lease: bool,
    /// What to do when the ring cannot decide.
    pub when_down: WhenDown,
    /// How long a call waits for the ring. Default: the `timeout` of the ring.
    pub timeout: Option<Duration>,
}

impl Default for LimiterOptions {
    fn default() -> Self {
        Self { mode: Mode::Fast, lease: false, when_down: WhenDown::Fail, timeout: None }
    }
}

/// The part of a limiter that stays in this process.
struct Local {
    leases: Mutex<Leases>,
    share: Mutex<Share>,
}

/// The name and the limits of a limiter.
type Identity = (String, Vec<Limit>);

/// The limiters of a peer. A program may open one for each request, and must get the same leases.
struct Registry {
    installed: Once,
    locals: Mutex<HashMap<Identity, Arc<Local>>>,
}

impl Default for Registry {
    fn default() -> Self {
        Self { installed: Once::new(), locals: Mutex::default() }
    }
}

/// Limits how often something may happen for each key, in the whole ring. It is cheap to clone.
///
/// A join or a leave lets nothing extra through. In fast mode a killed peer forgets what it has allowed in its last 10 ms, and each side of a
/// network split has the whole limit.
#[derive(Clone)]
pub struct Limiter(Arc<Inner>);

struct Inner {
    ring: Ring,
    store: Store,
    name: String,
    limits: Vec<Limit>,
    options: LimiterOptions,
    local: Option<Arc<Local>>,
}

impl Limiter {
    /// Opens the limiter of this name. A call has to pass all its `limits`. Peers may differ in them, as during a deploy: limits with the same
    /// period share their bucket.
    ///
    /// *Errors*: `Invalid` for a bad name or limit, or for two limits with the same period. *Cost*: none.
    pub fn new(ring: &Ring, name: &str, limits: &[Limit], options: LimiterOptions) -> Result<Self> {
        ring.store(name)
            .and_then(|_| check(limits))
            .map_err(|error| renamed(&error, "ring.limiter", name))?;
        let registry = ring.extension::<Registry>();
        // If the peer has ended, the first call says so.
        registry.installed.call_once(|| drop(install(ring)));
        let (name, limits) = (name.to_owned(), limits.to_vec());
        let local = (options.lease || options.when_down == WhenDown::Local).then(|| {
            let new =
                || Arc::new(Local { leases: Mutex::new(Leases::new(&limits)), share: Mutex::default() });
            let mut locals = registry.locals.lock();
            if locals.len() >= LOCALS {
                locals.retain(|_, local| Arc::strong_count(local) > 1);
            }
            locals.entry((name.clone(), limits.clone())).or_insert_with(new).clone()
        });
        Ok(Self(Arc::new(Inner {
            ring: ring.clone(),
            store: ring.store(STORE)?,
            name,
            limits,
            options,
            local,
        })))
    }

    /// Returns the same limiter with one more limit.
    ///
    /// *Errors*: as [`Limiter::new`].
    pub fn also(&self, limit: Limit) -> Result<Self> {
        Self::new(&self.0.ring, self.name(), &[&self.0.limits[..], &[limit]].concat(), self.0.options)
    }

    /// The name of the limiter.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.0.name
    }

    /// Takes `cost` tokens of a key, if it has them. A refusal is no error.
    ///
    /// *Errors*: `Invalid` for an empty key, or a cost above the burst; `Quorum`, `Unavailable` or `Limited` if the ring cannot decide and
    /// `when_down` says to fail; `Closed`. *Cost*: that of [`Store::apply`].
    pub async fn take(&self, key: &str, cost: u64) -> Result<Decision> {
        self.take_as("limiter.take", key, cost).await
    }

    async fn take_as(&self, operation: &'static str, key: &str, cost: u64) -> Result<Decision> {
        let lease = match self.leases().map_or(Err(0), |leases| leases.lock().take(key, cost, rt::now())) {
            Ok(decision) => return Ok(decision),
            Err(lease) => lease,
        };
        let grant = self.ask(operation, key, Request { lease, ..self.request(Action::Take, cost) }).await?;
        if let Some(leases) = self.leases() {
            leases.lock().add(key, cost, grant, rt::now());
        }
        Ok(grant.decision)
    }

    /// Waits until it can [take](Limiter::take) the tokens. If they cannot come within `timeout`, it returns the refusal at once. Callers that
    /// wait are not served in order.
    pub async fn wait(&self, key: &str, cost: u64, timeout: Option<Duration>) -> Result<Decision> {
        /// A refund or a reset may bring the tokens sooner.
        const LOOK: Duration = Duration::from_secs(1);
        let late = timeout.map_or(Duration::MAX, |timeout| rt::now().saturating_add(timeout));
        loop {
            let decision = self.take_as("limiter.wait", key, cost).await?;
            if decision.allowed || rt::now() + decision.retry_after > late {
                return Ok(decision);
            }
            rt::sleep(decision.retry_after.min(LOOK)).await;
        }
    }

    /// Says whether [`Limiter::take`] would be allowed, and takes nothing. Leased tokens count as taken.
    pub async fn peek(&self, key: &str, cost: u64) -> Result<Decision> {
        Ok(self.ask("limiter.peek", key, self.request(Action::Peek, cost)).await?.decision)
    }

    /// Gives tokens back, up to the burst. *Errors*: as [`Limiter::take`].
    pub async fn refund(&self, key: &str, cost: u64) -> Result<Decision> {
        self.forget_lease(key);
        Ok(self.ask("limiter.refund", key, self.request(Action::Refund, cost)).await?.decision)
    }

    /// Gives a key all its tokens. *Errors*: as [`Limiter::take`], but an outage is always an error.
    pub async fn reset(&self, key: &str) -> Result<()> {
        self.forget_lease(key);
        self.ask("limiter.reset", key, self.request(Action::Reset, 0)).await.map(drop)
    }

    fn leases(&self) -> Option<&Mutex<Leases>> {
        self.0.local.as_ref().filter(|_| self.0.options.lease).map(|local| &local.leases)
    }

    fn forget_lease(&self, key: &str) {
        self.leases().into_iter().for_each(|leases| leases.lock().forget(key));
    }

    fn request(&self, action: Action, cost: u64) -> Request {
        Request { action, cost, lease: 0, limits: self.0.limits[..].into() }
    }

    async fn ask(&self, operation: &'static str, key: &str, request: Request) -> Result<Grant> {
        let Inner { store, name, options, .. } = &*self.0;
        check_call(key, &request).map_err(|error| error.at(operation, name))?;
        let mut apply = ApplyOptions::default();
        apply.timeout = options.timeout;
        let answer = store
            .apply_with(command(options.mode), &[name, "\0", key].concat(), request.write(), apply)
            .await;
        let grant = match answer {
            Ok(answer) => {
                Grant::read(&answer).ok_or_else(|| Error::internal("the answer is not that of a limiter"))
            }
            Err(error) => self.fall_back(key, request, error),
        };
        grant.map_err(|error| renamed(&error, operation, name))
    }

    fn fall_back(&self, key: &str, request: Request, error: Error) -> Result<Grant> {
        let is_outage =
            matches!(error.kind(), ErrorKind::Quorum | ErrorKind::Unavailable | ErrorKind::Limited);
        let decision = match (self.0.options.when_down, &self.0.local) {
            _ if !is_outage || request.action == Action::Reset => return Err(error),
            (WhenDown::Allow, _) => request.decide(&[], Duration::ZERO).0.decision,
            (WhenDown::Local, Some(local)) => {
                let members = self.0.ring.channel(STORE)?.peers()?.iter().filter(|peer| peer.member).count();
                local.share.lock().decide(key, request, members.max(1) as u32, rt::now())
            }
            _ => return Err(error),
        };
        Ok(Grant { decision: Decision { degraded: true, ..decision }, leased: 0 })
    }
}

/// Takes tokens of several keys and limiters, all or nothing: after a refusal or an error the others are refunded. Other callers may find those
/// missing for a moment, and they stay taken if this call is cancelled or the refund fails.
///
/// *Errors*: as [`Limiter::take`]; `Invalid` for an empty list. *Cost*: that of one call, or two with a refund.
pub async fn take_all(calls: &[(&Limiter, &str, u64)]) -> Result<Decision> {
    const NAME: &str = "ring.take_all";
    let mut takes = Vec::with_capacity(calls.len());
    for (limiter, key, cost) in calls {
        takes.push(limiter.take_as(NAME, key, *cost));
    }
    let (results, mut refunds) = (join_all(takes).await, Vec::new());
    for ((limiter, key, cost), result) in calls.iter().zip(&results) {
        if result.as_ref().is_ok_and(|decision| decision.allowed) {
            refunds.push(limiter.ask(NAME, key, limiter.request(Action::Refund, *cost)));
        }
    }
    if refunds.len() < calls.len() {
        join_all(refunds).await;
    }
    let together = results.into_iter().reduce(|one, other| Ok(one?.and(other?)));
    together.unwrap_or_else(|| Err(Error::invalid("give at least one limiter and key").at(NAME, "")))
}

fn check(limits: &[Limit]) -> Result<()> {
    if !(1..=LIMITS).contains(&limits.len()) {
        return Err(Error::invalid(format!("a limiter has 1 to {LIMITS} limits, not {}", limits.len())));
    }
    for (place, limit) in limits.iter().enumerate() {
        limit.check()?;
        if limits[..place].iter().any(|other| other.per == limit.per) {
            return Err(Error::invalid(format!("two limits have per={:?}: keep the tighter one", limit.per)));
        }
    }
    Ok(())
}

fn check_call(key: &str, Request { cost, limits, action, .. }: &Request) -> Result<()> {
    if key.is_empty() {
        return Err(Error::invalid("the key is empty; give it at least one character"));
    }
    match limits.iter().find(|limit| limit.burst < *cost && *action != Action::Refund) {
        Some(Limit { burst, .. }) => Err(Error::invalid(format!(
            "cost={cost} is above burst={burst}, so it would never be allowed: raise the burst"
        ))),
        None => Ok(()),
    }
}

impl std::fmt::Debug for Limiter {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Limiter({:?}, {:?})", self.0.name, self.0.limits)
    }
}
