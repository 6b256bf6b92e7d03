//! Callers that read, write and count all the time, each call through another peer.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use ponos::ring::Version;
use ponos_test_support::Chance;
use serde_json::{Value, json};
use tokio::task::JoinHandle;
use tokio::time::MissedTickBehavior;

use super::ledger::Ledger;
use super::peers::{Askers, PEERS};
use ponos_tests::driver::{Asker, from_hex};

/// How many keys and counters there are.
const KEYS: u64 = 5_000;
const COUNTERS: u64 = 100;

/// How many callers there are, and how often each of them calls.
const CALLERS: u64 = 160;
const EVERY: Duration = Duration::from_millis(25);

/// How long a call may be in vain at the end.
const PATIENCE: Duration = Duration::from_secs(30);

/// In percent: how many of all calls may end without a known outcome, and how many calls in calm times have to succeed.
const UNKNOWN: u64 = 5;
const AVAILABLE: u64 = 99;

/// What a driver answers, or why it does not.
type Answer = Result<Result<Value, Value>, String>;

/// What the callers and those who look on have in common.
#[derive(Debug, Default)]
pub struct Load {
    /// What they were told.
    pub ledger: Ledger,
    /// Whether they have to end.
    pub ends: AtomicBool,
    /// Whether nothing is wrong, and nothing was a moment ago.
    pub is_calm: AtomicBool,
    succeeded: AtomicU64,
    /// How many writes have failed that may have been applied.
    unknown: AtomicU64,
    /// How many calls each peer has.
    in_flight: [AtomicU64; PEERS],
    /// How calls have ended that were not done, by their errors; those in calm times apart.
    failed: Mutex<BTreeMap<(bool, String), u64>>,
    /// How many calls in calm times took how many milliseconds.
    took: Mutex<BTreeMap<u64, u64>>,
    broken: Mutex<Vec<String>>,
}

impl Load {
    /// Starts the callers.
    pub fn start(self: &Arc<Self>, askers: &Askers, dice: &mut Chance) -> Vec<JoinHandle<()>> {
        let caller = |_| tokio::spawn(self.clone().call(askers.clone(), dice.branch()));
        (0..CALLERS).map(caller).collect()
    }

    /// How many calls have succeeded.
    pub fn succeeded(&self) -> u64 {
        self.succeeded.load(Ordering::Relaxed)
    }

    /// How many calls have failed, in calm times or beside faults.
    fn failed(&self, is_calm: bool) -> u64 {
        self.failed.lock().iter().filter(|((calm, _), _)| *calm == is_calm).map(|(_, count)| count).sum()
    }

    /// Which limits on failed calls the run has exceeded.
    #[must_use]
    pub fn exceeded(&self) -> Vec<String> {
        let (all, unknown) =
            (self.succeeded() + self.failed(true) + self.failed(false), self.unknown.load(Ordering::Relaxed));
        let served: u64 = self.took.lock().values().sum();
        let calm = served + self.failed(true);
        let mut exceeded = Vec::new();
        if unknown * 100 > all * UNKNOWN {
            exceeded
                .push(format!("{unknown} of {all} calls have an unknown outcome; the limit is {UNKNOWN} %"));
        }
        if served == 0 || served * 100 < calm * AVAILABLE {
            exceeded.push(format!(
                "{served} of {calm} calls in calm times have succeeded; {AVAILABLE} % have to"
            ));
        }
        exceeded
    }

    /// The peer with the fewest calls, as a load balancer chooses it. Otherwise all callers would soon wait for a peer with a fault.
    /// A peer without a process is left out: it has no calls, so it would get them all, and the others would have no load.
    fn choose(&self, askers: &Askers, dice: &mut Chance) -> Option<(usize, Asker)> {
        let (first, askers) = (dice.below(PEERS as u64) as usize, askers.lock());
        let peers = (first..first + PEERS).map(|peer| peer % PEERS);
        let running = peers.filter_map(|peer| Some((peer, askers[peer].clone()?)));
        running.min_by_key(|(peer, _)| self.in_flight[*peer].load(Ordering::Relaxed))
    }

    async fn call(self: Arc<Self>, askers: Askers, mut dice: Chance) {
        let mut next = tokio::time::interval(EVERY);
        next.set_missed_tick_behavior(MissedTickBehavior::Delay);
        while !self.ends.load(Ordering::Relaxed) {
            next.tick().await;
            let Some((number, peer)) = self.choose(&askers, &mut dice) else { continue };
            self.in_flight[number].fetch_add(1, Ordering::Relaxed);
            let (begun, was_calm) = (Instant::now(), self.is_calm.load(Ordering::Relaxed));
            let done = match dice.below(10) {
                0 => self.count(&peer, &format!("counter {}", dice.below(COUNTERS))).await,
                1..=4 => self.write(&peer, &format!("key {}", dice.below(KEYS)), dice.next()).await,
                _ => self.read(&peer, &format!("key {}", dice.below(KEYS))).await,
            };
            self.in_flight[number].fetch_sub(1, Ordering::Relaxed);
            self.succeeded.fetch_add(u64::from(done.is_ok()), Ordering::Relaxed);
            let is_calm = was_calm && self.is_calm.load(Ordering::Relaxed);
            if let Err(why) = done {
                *self.failed.lock().entry((is_calm, why)).or_default() += 1;
            } else if is_calm {
                *self.took.lock().entry(begun.elapsed().as_millis() as u64).or_default() += 1;
            }
        }
    }

    async fn read(&self, peer: &Asker, key: &str) -> Result<(), String> {
        let before = self.ledger.newest(key);
        let found = done(peer.ask("store.entry", "store", &json!({"key": key})).await)?;
        self.check(self.ledger.told(key, before, version(&found), false));
        Ok(())
    }

    async fn write(&self, peer: &Asker, key: &str, value: u64) -> Result<(), String> {
        let before = self.ledger.newest(key);
        let set = json!({"key": key, "value": format!("{value:0100}")});
        let kept = self.written(peer.ask("store.set", "store", &set).await)?;
        self.check(self.ledger.told(key, before, version(&kept), true));
        Ok(())
    }

    async fn count(&self, peer: &Asker, key: &str) -> Result<(), String> {
        let counted = peer.ask("store.incr", "store", &json!({"key": key, "by": 1})).await;
        if may_be_applied(&counted) {
            self.ledger.counted(key, matches!(counted, Ok(Ok(_))));
        }
        self.written(counted).map(drop)
    }

    /// As [`done`], for a write.
    fn written(&self, answer: Answer) -> Result<Value, String> {
        let is_unknown = may_be_applied(&answer) && !matches!(answer, Ok(Ok(_)));
        self.unknown.fetch_add(u64::from(is_unknown), Ordering::Relaxed);
        done(answer)
    }

    fn check(&self, told: Result<(), String>) {
        self.broken.lock().extend(told.err());
    }

    /// Compares everything with what callers were told, when all peers are there.
    ///
    /// # Errors
    /// That a peer does not answer.
    pub async fn compare(&self, peer: &Asker) -> Result<(), String> {
        for key in self.ledger.keys() {
            let all = json!({"key": key, "answers": 3});
            let found = answer(peer, "store.entry", &all).await?;
            self.check(self.ledger.told(&key, self.ledger.newest(&key), version(&found), false));
        }
        for (key, least, most) in self.ledger.counters() {
            let found = answer(peer, "store.get", &json!({"key": key})).await?;
            let digits = from_hex(&found["value"]).unwrap_or_default();
            let count = String::from_utf8_lossy(&digits).parse().unwrap_or(0);
            let is_right = (least..=most).contains(&count);
            let wrong = || format!("{key} is at {found}, and was counted up {least} to {most} times");
            self.check(if is_right { Ok(()) } else { Err(wrong()) });
        }
        Ok(())
    }

    /// What was found wrong since the last time.
    #[must_use]
    pub fn broken(&self) -> Vec<String> {
        std::mem::take(&mut self.broken.lock())
    }

    /// How many calls there were, and how they ended.
    #[must_use]
    pub fn told(&self) -> String {
        let took = self.took.lock();
        let calm: u64 = took.values().sum();
        let within = |share: f64| {
            let mut left = (calm as f64 * share) as u64;
            let found = took.iter().find(|(_, count)| {
                let is_here = left <= **count;
                left = left.saturating_sub(**count);
                is_here
            });
            found.map_or(0, |(ms, _)| *ms)
        };
        let failed = self.failed.lock();
        let of = |was_calm| failed.iter().filter(move |((calm, _), _)| *calm == was_calm);
        let count = |was_calm| of(was_calm).map(|(_, count)| count).sum::<u64>();
        let why = |was_calm| {
            let kinds: Vec<String> = of(was_calm).map(|((_, why), count)| format!("{count} {why}")).collect();
            kinds.join(", ")
        };
        format!(
            "{} calls have succeeded; in calm times {} of {} failed ({}), half took {} ms, 99 % {} ms; {} failed beside faults ({}); {} writes are unknown",
            self.succeeded(),
            count(true),
            calm + count(true),
            why(true),
            within(0.5),
            within(0.99),
            count(false),
            why(false),
            self.unknown.load(Ordering::Relaxed),
        )
    }
}

/// The answer, when all peers are there: connections may still be opened again.
async fn answer(peer: &Asker, operation: &str, args: &Value) -> Result<Value, String> {
    let begun = Instant::now();
    loop {
        match done(peer.ask(operation, "store", args).await) {
            Err(why) if begun.elapsed() > PATIENCE => return Err(format!("{operation} {args}: {why}")),
            Err(_) => {}
            Ok(answer) => return Ok(answer),
        }
    }
}

fn may_be_applied(answer: &Answer) -> bool {
    !matches!(answer, Ok(Err(error)) if error["maybe_applied"] != true)
}

/// The answer, or the kind of its error.
fn done(answer: Answer) -> Result<Value, String> {
    let kind = |error: Value| error["kind"].as_str().unwrap_or("unknown").to_owned();
    answer.map_err(|_| "gone".to_owned())?.map_err(kind)
}

fn version(answer: &Value) -> Option<Version> {
    answer["version"].as_str().and_then(|version| version.parse().ok())
}
