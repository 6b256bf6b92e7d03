//! Waiting for tokens.
//!
//! The callers of one process queue for a key, and only the first talks to the ring. It reserves its tokens there, so no later caller of
//! any process can take them. So a process that dies leaves few tokens unused, however many callers it had.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use foldhash::HashMap;
use parking_lot::Mutex;
use ponos::Result;
use ponos_macros::boxed;

use super::gcra::{Action, Decision, Grant, Request};
use super::{Limiter, check_call};
use crate::rt;

const NAME: &str = "limiter.wait";

/// How often the first caller asks whether a refund or a reset has brought its tokens sooner.
const LOOK: Duration = Duration::from_secs(1);

/// The next caller reserves its tokens this long before the first one has its own. So round trips and timers do not lower the rate.
const LEAD: Duration = Duration::from_millis(50);

/// The queues of a process, by the keys on the ring.
#[derive(Default)]
pub(super) struct Queues(Mutex<HashMap<String, Arc<Queue>>>);

#[derive(Default)]
struct Queue {
    /// Tokio's mutex is taken in the order of the calls.
    turn: tokio::sync::Mutex<()>,
    /// How many tokens its callers want that the ring does not know of.
    unreserved: AtomicU64,
}

/// The place of a caller in a queue.
struct Place<'a> {
    queues: &'a Queues,
    key: String,
    queue: Arc<Queue>,
    unreserved: u64,
    /// The unreserved tokens of those before it, when it came.
    ahead: u64,
}

impl Queues {
    fn enter(&self, key: String, cost: u64) -> Place<'_> {
        let queue = self.0.lock().entry(key.clone()).or_default().clone();
        let ahead = queue.unreserved.fetch_add(cost, Ordering::Relaxed);
        Place { queues: self, key, queue, unreserved: cost, ahead }
    }
}

impl Drop for Place<'_> {
    fn drop(&mut self) {
        let mut queues = self.queues.0.lock();
        let queue = std::mem::take(&mut self.queue);
        queue.unreserved.fetch_sub(self.unreserved, Ordering::Relaxed);
        // The table has the other handle.
        if Arc::strong_count(&queue) == 2 {
            queues.remove(&self.key);
        }
    }
}

/// Reserved tokens. They are refunded if their caller is cancelled before they have come.
struct Reservation<'a> {
    limiter: &'a Limiter,
    key: &'a str,
    tokens: u64,
    spawner: rt::Spawner,
}

impl Drop for Reservation<'_> {
    fn drop(&mut self) {
        if self.tokens > 0 {
            let limiter = self.limiter.clone();
            let key = self.key.to_owned();
            let tokens = self.tokens;
            // If that fails, they come back with time.
            self.spawner.spawn(async move { drop(limiter.refund(&key, tokens).await) });
        }
    }
}

impl Limiter {
    /// Waits until it can [take](Limiter::take) the tokens. If they cannot come within `timeout`, it returns the refusal at once. Callers of
    /// one process are served in order, and processes take turns. Cancelling it gives its tokens back.
    ///
    /// *Errors*: as [`Limiter::take`]. *Cost*: one to three calls, and one in each second for the first caller of a key.
    pub async fn wait(&self, key: &str, cost: u64, timeout: Option<Duration>) -> Result<Decision> {
        let late = timeout.map_or(Duration::MAX, |timeout| rt::now().saturating_add(timeout));
        if !self.0.registry.queues.0.lock().contains_key(&self.ring_key(key)) {
            let decision = self.take_as(NAME, key, cost).await?;
            if decision.allowed || rt::now() + decision.retry_after > late {
                return Ok(decision);
            }
        }
        self.wait_in_queue(key, cost, late).await
    }

    #[boxed]
    async fn wait_in_queue(&self, key: &str, cost: u64, late: Duration) -> Result<Decision> {
        check_call(key, &self.request(Action::Take, cost)).map_err(|error| error.at(NAME, self.name()))?;
        let mut place = self.0.registry.queues.enter(self.ring_key(key), cost);
        if late < Duration::MAX {
            let all = self.request(Action::Peek, place.ahead.saturating_add(cost));
            let forecast = self.send(NAME, key, all).await?.decision;
            if !forecast.allowed && rt::now() + forecast.retry_after > late {
                return Ok(forecast);
            }
        }
        let turn = tokio::select! {
            biased;
            turn = place.queue.turn.lock() => turn,
            () = rt::sleep_until(late) => return self.take_as(NAME, key, cost).await,
        };
        place.queue.unreserved.fetch_sub(std::mem::take(&mut place.unreserved), Ordering::Relaxed);
        let Grant { decision, delay, .. } = self.reserve(key, cost, late).await?;
        if delay.is_zero() {
            return Ok(decision);
        }
        let due = rt::now() + delay;
        let mut reservation =
            Reservation { limiter: self, key, tokens: cost, spawner: rt::Spawner::current() };
        tokio::select! {
            () = rt::sleep_until(due.saturating_sub(LEAD)) => drop(turn),
            early = self.refilled(key) => {
                reservation.tokens = 0;
                // A reset has wiped the reservation out.
                return if early.remaining >= cost { self.take_reserved(key, cost, early).await } else { Ok(early) };
            }
        }
        rt::sleep_until(due).await;
        reservation.tokens = 0;
        Ok(Decision { reset_after: decision.reset_after.saturating_sub(delay), ..decision })
    }

    /// Returns a grant, or a refusal if the tokens cannot come in time.
    async fn reserve(&self, key: &str, cost: u64, late: Duration) -> Result<Grant> {
        loop {
            let patience = late.saturating_sub(rt::now());
            let grant =
                self.send(NAME, key, Request { patience, ..self.request(Action::Take, cost) }).await?;
            if grant.decision.allowed || rt::now() + grant.decision.retry_after > late {
                return Ok(grant);
            }
            // A peer of 0.2.0 reserves nothing.
            rt::sleep(grant.decision.retry_after.min(LOOK)).await;
        }
    }

    /// Waits until the ring says that all reserved tokens of a key have come.
    async fn refilled(&self, key: &str) -> Decision {
        loop {
            rt::sleep(LOOK).await;
            // An outage takes nothing from a caller that has its reservation.
            if let Ok(Grant { decision, .. }) = self.send(NAME, key, self.request(Action::Peek, 0)).await
                && decision.allowed
                && !decision.degraded
            {
                return decision;
            }
        }
    }

    /// Counts the tokens of a caller that may go ahead in any case.
    async fn take_reserved(&self, key: &str, cost: u64, allowed: Decision) -> Result<Decision> {
        let decision = self.take_as(NAME, key, cost).await?;
        Ok(if decision.allowed { decision } else { allowed })
    }
}
