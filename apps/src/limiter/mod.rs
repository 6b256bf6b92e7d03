//! The rate limiter: one command with state, whose step is [`gcra`].

mod callers;
pub(crate) mod gcra;
#[cfg(test)]
mod gcra_tests;
mod local;
mod together;
mod wait;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use foldhash::HashMap;
use parking_lot::Mutex;
use ponos::ring::{ApplyOptions, KeyState, Mode, Ring, Store};
use ponos::{Error, ErrorKind, Result};

use self::callers::Callers;
use self::gcra::{Action, Decision, Grant, Limit, Request};
use self::local::{Leases, Share};
pub use self::together::take_all;
use self::wait::Queues;
use crate::error::renamed;
use crate::rt;

/// The store of all limiters.
const STORE: &str = "ponos.limits";

/// How many limits a limiter may have.
const LIMITS: usize = 16;

/// The size of the registry at which limiters without a handle are evicted.
const LOCALS: usize = 1_024;

/// How often a process warns that its limiters answer without the ring.
const WARN: Duration = Duration::from_secs(60);

/// Lets this peer decide for all limiters of the ring. [`Limiter::new`] does that too. Call it in a Rust program that has no limiter itself:
/// otherwise the next peer decides for its keys, several times slower, and this one keeps expired keys for ten minutes.
///
/// *Errors*: `Closed`. *Cost*: none.
pub fn install(ring: &Ring) -> Result<()> {
    let store = ring.store(STORE)?;
    [Mode::Fast, Mode::Exact].into_iter().try_for_each(|mode| store.define(command(mode), mode, step))?;
    store.drop_expired_keys()?;
    let channel = ring.channel(STORE)?;
    let is_client = ring.address().is_empty();
    ring.extension::<Registry>().callers.get_or_init(|| Callers::start(channel, is_client));
    Ok(())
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
    if let Some((buckets, ttl)) = next {
        // A refund or a reset does not shorten the life of a key: expired keys leave no tombstones.
        let ttl = ttl.max(state.ttl().unwrap_or_default());
        state.set(buckets);
        state.set_ttl(Some(ttl));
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
    /// This process decides alone, with the limits divided by the number of processes that use the limiter.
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
#[derive(Default)]
struct Registry {
    /// It is there once the limiter is installed.
    callers: OnceLock<Arc<Callers>>,
    locals: Mutex<HashMap<Identity, Arc<Local>>>,
    queues: Queues,
    next_warning: Mutex<Duration>,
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
    registry: Arc<Registry>,
    name: String,
    limits: Vec<Limit>,
    options: LimiterOptions,
    local: Option<Arc<Local>>,
}

impl Limiter {
    /// Opens the limiter of this name. A call has to pass all its `limits`. Peers may differ in them, as during a deploy: limits with the same
    /// period count the same tokens.
    ///
    /// *Errors*: `Invalid` for a bad name or limit, or for two limits with the same period. *Cost*: none.
    pub fn new(ring: &Ring, name: &str, limits: &[Limit], options: LimiterOptions) -> Result<Self> {
        ring.store(name)
            .and_then(|_| check(limits))
            .map_err(|error| renamed(&error, "ring.limiter", name))?;
        let registry = ring.extension::<Registry>();
        if registry.callers.get().is_none() {
            // If the peer has ended, the first call says so.
            drop(install(ring));
        }
        if let Some(callers) = registry.callers.get().filter(|_| options.when_down == WhenDown::Local) {
            callers.add(name);
        }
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
            registry,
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
        Request::new(action, cost, &self.0.limits)
    }

    fn ring_key(&self, key: &str) -> String {
        [self.name(), "\0", key].concat()
    }

    async fn ask(&self, operation: &'static str, key: &str, request: Request) -> Result<Grant> {
        check_call(key, &request).map_err(|error| error.at(operation, self.name()))?;
        self.send(operation, key, request).await
    }

    async fn send(&self, operation: &'static str, key: &str, request: Request) -> Result<Grant> {
        let Inner { store, name, options, .. } = &*self.0;
        let mut apply = ApplyOptions::default();
        apply.timeout = options.timeout;
        let answer =
            store.apply_with(command(options.mode), &self.ring_key(key), request.write(), apply).await;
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
        if !is_outage || request.action == Action::Reset || self.0.options.when_down == WhenDown::Fail {
            return Err(error);
        }
        self.warn(&error);
        self.decide_alone(key, request)
    }

    /// Few programs look at `degraded`.
    fn warn(&self, error: &Error) {
        let now = rt::now();
        let mut next = self.0.registry.next_warning.lock();
        if now >= *next {
            *next = now + WARN;
            tracing::warn!(
                target: "ponos::ring", limiter = self.name(), cause = error.message(),
                "the ring cannot decide, so a limiter answers as its when_down says"
            );
        }
    }

    /// The answer in an outage.
    fn decide_alone(&self, key: &str, request: Request) -> Result<Grant> {
        let Inner { options, local, registry, .. } = &*self.0;
        let grant = match local.as_ref().filter(|_| options.when_down == WhenDown::Local) {
            Some(local) => {
                let callers = registry.callers.get().map_or(Ok(1), |callers| callers.count(self.name()))?;
                local.share.lock().decide(key, request, callers, rt::now())
            }
            None => {
                let grant = request.decide(&[], Duration::ZERO).0;
                Grant { decision: grant.decision.with_wait(Duration::ZERO), ..grant }
            }
        };
        Ok(Grant { decision: Decision { degraded: true, ..grant.decision }, leased: 0, ..grant })
    }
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
