//! The lease of a worker or consumer: the clock and the waiting around `model/src/handler/lease.rs`. An engine only stores heartbeats.

use std::convert::Infallible;
use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos_model::error::Result;
use ponos_model::handler::lease::Lease as Rules;
use tokio::sync::Notify;

use ponos_base::time::{self, Instant};

/// What the holder of a lease has to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Duty {
    /// Send a heartbeat. They are counted from 1.
    Renew(u64),
    /// Read the heartbeats of the others.
    Look,
}

/// A lease, over all memberships of its holder.
#[derive(Debug)]
pub struct Lease {
    /// Absent if nobody can take the work over.
    rules: Option<Mutex<Rules>>,
    began: Instant,
    changed: Notify,
}

impl Lease {
    /// A lease that begins with its first renewal. Without a length it always holds.
    #[must_use]
    pub fn new(length: Option<Duration>) -> Arc<Self> {
        let rules = length.map(|length| Mutex::new(Rules::new(time::whole_ms(length))));
        Arc::new(Self { rules, began: time::awake(), changed: Notify::new() })
    }

    /// Milliseconds by the holder's own clock.
    pub fn clock(&self) -> u64 {
        time::whole_ms(time::awake() - self.began)
    }

    /// Asks the rules. The clock is read under their lock, so a lease that one thread has seen ended is so for all.
    pub fn read<T>(&self, read: impl FnOnce(&mut Rules, u64) -> T) -> Option<T> {
        Some(read(&mut self.rules.as_ref()?.lock(), self.clock()))
    }

    /// The same, and wakes those who wait for the lease.
    pub fn change<T>(&self, change: impl FnOnce(&mut Rules, u64) -> T) -> Option<T> {
        let result = self.read(change);
        self.changed.notify_waiters();
        result
    }

    /// See [`Rules::term`].
    pub fn term(&self) -> Option<u64> {
        self.read(|rules, now| rules.term(now)).unwrap_or(Some(0))
    }

    pub fn holds(&self) -> bool {
        self.term().is_some()
    }

    /// Waits until the term is another one than `term`.
    pub async fn leaves(&self, term: Option<u64>) {
        self.wait(
            |rules, now| if rules.term(now) == term { Err(term.map(|_| rules.until())) } else { Ok(()) },
        )
        .await;
    }

    /// Does each duty in its time. `engine` reads the engine's clock. `report` gets `false` whenever the lease ends, and `true` when it holds again.
    /// `position` reads the engine's write position, if it has one.
    pub async fn keep<F: Future, P: Future<Output = Result<u64>>>(
        &self,
        engine: impl Fn() -> u64,
        position: impl Fn() -> Option<P>,
        report: impl Fn(bool),
        duty: impl Fn(Duty) -> F,
    ) -> Infallible {
        let next_duty = |rules: &mut Rules, now| match rules.renew(now, engine()) {
            Some(beat) => Ok(Duty::Renew(beat)),
            None if rules.looks(now) => Ok(Duty::Look),
            None => Err(Some(rules.next_deadline())),
        };
        let duties = async {
            loop {
                duty(self.wait(next_duty).await).await;
            }
        };
        tokio::join!(biased; self.watch(report), self.outlast_standstills(position), duties).0
    }

    async fn outlast_standstills<P: Future<Output = Result<u64>>>(&self, position: impl Fn() -> Option<P>) {
        let sample_time = |rules: &mut Rules, now| match rules.next_sample(now) {
            Some(due) if due <= now => Ok(now),
            due => Err(due),
        };
        while let Some(unsent_read) = position() {
            self.read(|rules, _| rules.outlasts_standstills = true);
            let asked = self.wait(sample_time).await;
            let found = unsent_read.await.ok();
            self.change(|rules, now| rules.sample(found, asked, now));
        }
    }

    async fn watch(&self, report: impl Fn(bool)) -> Infallible {
        loop {
            if let Some(term) = self.term() {
                self.leaves(Some(term)).await;
            }
            report(false);
            self.leaves(None).await;
            report(true);
        }
    }

    /// Repeats `attempt` after each change, and at the time that it fails with.
    async fn wait<T>(&self, attempt: impl Fn(&mut Rules, u64) -> Result<T, Option<u64>>) -> T {
        loop {
            let changed = self.changed.notified();
            match self.read(&attempt) {
                None => pending().await,
                Some(Ok(found)) => return found,
                Some(Err(None)) => changed.await,
                Some(Err(Some(due))) => tokio::select! {
                    biased;
                    () = changed => {}
                    () = time::sleep_awake(self.began + Duration::from_millis(due)) => {}
                },
            }
        }
    }
}
