//! A clock that a test can set forward: how far the time of this process is ahead of the machine's, and its timers.
//!
//! While no client has asked for it, each reading costs one look at a flag, and tokio does all the waiting. From then on
//! timers are woken from here: by a thread when the time has passed, or at once when the clock is set.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::task::Waker;
use std::thread;
use std::time::Duration;

use parking_lot::{Condvar, Mutex};
use tokio::task::yield_now;

pub use self::pollers::Poller;
use super::Instant;

mod pollers;

static ON: AtomicBool = AtomicBool::new(false);
/// In nanoseconds. It only grows.
static AHEAD: AtomicU64 = AtomicU64::new(0);
/// The same without the time that was skipped.
static AHEAD_AWAKE: AtomicU64 = AtomicU64::new(0);
static WAITING: Mutex<Waiting> = Mutex::new(Waiting { timers: [BTreeMap::new(), BTreeMap::new()], last: 0 });
static SOONER: Condvar = Condvar::new();
/// The work that the clock waits for, by number.
static BUSY: Mutex<BTreeMap<u64, Work>> = Mutex::new(BTreeMap::new());
static LAST_WORK: AtomicU64 = AtomicU64::new(0);

/// The clocks that a timer can go by: [`now`](super::now) and [`awake`](super::awake).
const CLOCKS: [fn() -> Instant; 2] = [super::now, super::awake];

struct Waiting {
    /// For each of the clocks.
    timers: [BTreeMap<(Instant, u64), Waker>; 2],
    last: u64,
}

impl Waiting {
    fn wake(&mut self) -> Vec<Waker> {
        let due = |(timers, now): (&mut BTreeMap<_, _>, fn() -> Instant)| {
            let later = timers.split_off(&(now(), u64::MAX));
            std::mem::replace(timers, later).into_values()
        };
        self.timers.iter_mut().zip(CLOCKS).flat_map(due).collect()
    }

    /// The time until the next timer of one of the first `clocks` clocks.
    fn next(&self, clocks: usize) -> Option<Duration> {
        let firsts = self.timers.iter().zip(CLOCKS).take(clocks);
        firsts
            .filter_map(|(timers, now)| Some(timers.keys().next()?.0.saturating_duration_since(now())))
            .min()
    }
}

/// How far this process is ahead of its machine.
pub fn ahead() -> Duration {
    if is_on() { Duration::from_nanos(AHEAD.load(Ordering::SeqCst)) } else { Duration::ZERO }
}

pub(super) fn ahead_awake() -> Duration {
    if is_on() { Duration::from_nanos(AHEAD_AWAKE.load(Ordering::SeqCst)) } else { Duration::ZERO }
}

/// Whether the clock can be set.
pub fn is_on() -> bool {
    ON.load(Ordering::Relaxed)
}

/// The clock can be set from now on.
pub fn turn_on() {
    super::steady_ms(); // its start is read while the clock is still true
    if !ON.swap(true, Ordering::SeqCst) {
        // Without it the clock still can be set; what is waited for otherwise comes with the next setting.
        drop(thread::Builder::new().name("ponos-clock".into()).spawn(wake_in_time));
    }
}

fn wake_in_time() {
    let mut waiting = WAITING.lock();
    loop {
        let due = waiting.wake();
        if due.is_empty() {
            let pause = waiting.next(2).unwrap_or(Duration::from_secs(3_600));
            let _ = SOONER.wait_for(&mut waiting, pause);
        } else {
            parking_lot::MutexGuard::unlocked(&mut waiting, || due.into_iter().for_each(Waker::wake));
        }
    }
}

/// A moment that somebody waits for.
#[derive(Debug)]
pub(super) struct Until {
    when: Instant,
    /// Which of the clocks it goes by.
    clock: usize,
    /// Under which number it waits here; 0: tokio does.
    number: u64,
}

impl Until {
    pub(super) const fn new(when: Instant) -> Self {
        Self { when, clock: 0, number: 0 }
    }

    pub(super) const fn awake(when: Instant) -> Self {
        Self { when, clock: 1, number: 0 }
    }

    /// Whether the clock can be set and the moment has come; if it has not, `waker` is woken then.
    pub(super) fn is_past(&mut self, waker: &Waker) -> bool {
        is_on() && self.look(waker)
    }

    fn look(&mut self, waker: &Waker) -> bool {
        let mut waiting = WAITING.lock();
        // Under the lock: the call that sets the clock wakes the timers that are there.
        if CLOCKS[self.clock]() >= self.when {
            return true;
        }
        if self.number == 0 {
            waiting.last += 1;
            self.number = waiting.last;
        }
        let timers = &mut waiting.timers[self.clock];
        if timers.keys().next().is_none_or(|(next, _)| self.when < *next) {
            SOONER.notify_one();
        }
        let before = timers.insert((self.when, self.number), waker.clone());
        drop(waiting);
        drop(before);
        false
    }
}

impl Drop for Until {
    fn drop(&mut self) {
        if self.number != 0 {
            let waker = WAITING.lock().timers[self.clock].remove(&(self.when, self.number));
            drop(waker); // without the lock: it may hold another one
        }
    }
}

struct Work {
    /// When it is due.
    from: Option<Instant>,
    patience: Duration,
    /// Since when the clock has waited for it, by the machine's clock.
    awaited: Option<Instant>,
}

/// Work that the clock waits for, because it may run on another thread.
pub struct Busy(Option<u64>);

impl Busy {
    /// For a handler: a quick one does not seem to take a day, and a slow one does not stop the clock.
    pub fn handler() -> Self {
        Self::new(Duration::from_millis(200))
    }

    /// For work of the library, which is only slow if the machine is.
    pub fn library() -> Self {
        Self::new(Duration::from_secs(5))
    }

    fn new(patience: Duration) -> Self {
        Self(is_on().then(|| {
            let number = LAST_WORK.fetch_add(1, Ordering::Relaxed);
            BUSY.lock().insert(number, Work { from: Some(super::now()), patience, awaited: None });
            number
        }))
    }

    /// There is nothing to do until this moment, or until [`Busy::resume`].
    pub fn rest(&self, until: Option<Instant>) {
        self.change(|work| (work.from, work.awaited) = (until, None));
    }

    pub fn resume(&self) {
        self.change(|work| work.from = Some(super::now()));
    }

    fn change(&self, change: impl FnOnce(&mut Work)) {
        self.0.and_then(|number| BUSY.lock().get_mut(&number).map(change));
    }
}

impl Drop for Busy {
    fn drop(&mut self) {
        self.0.and_then(|number| BUSY.lock().remove(&number));
    }
}

/// How far the clock may go before there is work to wait for.
fn free_time() -> Duration {
    let (mut busy, now, machine) = (BUSY.lock(), super::now(), super::machine());
    let free = |work: &mut Work| {
        let free = work.from?.saturating_duration_since(now);
        let is_given_up = free.is_zero() && machine - *work.awaited.get_or_insert(machine) >= work.patience;
        (!is_given_up).then_some(free)
    };
    busy.values_mut().filter_map(free).min().unwrap_or(Duration::MAX)
}

/// How often all other tasks may run before the clock is set further.
const TURNS: usize = 64;

/// How much of the start and of the end of an advance leases see: enough to notice a dead worker, and to show the living ones.
const SEEN: (Duration, Duration) = (Duration::from_secs(12), Duration::from_secs(2));

/// Sets the clock forward: what is due by then happens in its order, each thing at its time.
pub async fn advance(by: Duration) {
    let (start, mut is_over) = (super::now(), false);
    let mut polled_work = None;
    loop {
        // A server learns the final time from the last poll.
        if is_over {
            polled_work = None;
        }
        let free = settle_with_servers(&mut polled_work).await;
        if is_over {
            return;
        }
        let passed = super::since(start);
        let left = by.saturating_sub(passed);
        let skips = passed >= SEEN.0 && left > SEEN.1;
        let most = if skips { left - SEEN.1 } else { left };
        let most = if passed < SEEN.0 { most.min(SEEN.0 - passed) } else { most };
        let step =
            WAITING.lock().next(if skips { 1 } else { 2 }).map_or(most, |next| next.min(most)).min(free);
        set(step, skips);
        is_over = step == left;
    }
}

/// A program that never stops writing must not stop the clock.
const MAX_POLLS_PER_STEP: usize = 100;

/// As [`settle`], until a poll of all servers brings no more work. `polled_work` is the number of the last work before the last poll.
async fn settle_with_servers(polled_work: &mut Option<u64>) -> Duration {
    let mut free = settle().await;
    for _ in 0..MAX_POLLS_PER_STEP {
        let last_work = LAST_WORK.load(Ordering::Relaxed);
        if polled_work.replace(last_work) == Some(last_work) || !pollers::ask_all() {
            break;
        }
        free = settle().await;
    }
    free
}

/// Lets other tasks do what the last setting has brought. Returns the [`free_time`] after that.
async fn settle() -> Duration {
    loop {
        for _ in 0..TURNS {
            yield_now().await;
        }
        let free = free_time();
        if !free.is_zero() {
            return free;
        }
        while free_time().is_zero() {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }
}

fn set(by: Duration, skips: bool) {
    let (mut waiting, by) = (WAITING.lock(), u64::try_from(by.as_nanos()).unwrap_or(u64::MAX));
    AHEAD_AWAKE.fetch_add(if skips { 0 } else { by }, Ordering::SeqCst);
    AHEAD.fetch_add(by, Ordering::SeqCst);
    let due = waiting.wake();
    drop(waiting);
    // What comes next comes sooner.
    SOONER.notify_one();
    due.into_iter().for_each(Waker::wake);
}
