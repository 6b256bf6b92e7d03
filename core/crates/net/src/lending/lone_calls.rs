//! When the thread of a lone caller waits for its answer itself, so that no other thread has to wake.

use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use parking_lot::Mutex;

use ponos_base::time::{self, Instant};
use ponos_base::url::Callers;

/// The longest time that a call keeps its thread. The thread sleeps meanwhile.
pub const MAX_ANSWER_WAIT: Duration = Duration::from_micros(250);

/// The same for a thread that has nothing else to do.
pub const MAX_BLOCKING_ANSWER_WAIT: Duration = Duration::from_millis(2);

/// The first calls of a loop do not keep their thread, and nor does one in [`YIELD_INTERVAL`] later. Other callers show up then.
const WARM_UP_CALLS: u32 = 16;
const YIELD_INTERVAL: u32 = 64;

/// After this many answers in a row that came too late, only one call in [`RETRY_INTERVAL`] keeps its thread.
const MAX_MISSES: u32 = 8;
const RETRY_INTERVAL: u32 = 64;

/// The recent calls of a client that had no other call beside them.
#[derive(Debug)]
pub struct LoneCalls {
    /// When the last one had its answer.
    last: Mutex<Option<Instant>>,
    /// How many calls in a row were alone.
    alone: AtomicU32,
    /// The number of calls in a row that did not get their answer within [`MAX_ANSWER_WAIT`].
    misses: AtomicU32,
    /// How soon after the answer to the one before a call follows it closely.
    close: Duration,
}

impl LoneCalls {
    pub fn new(callers: Callers) -> Self {
        let close = match callers {
            Callers::Near => Duration::from_micros(300),
            Callers::Far(_) => Duration::from_millis(1),
        };
        Self { last: Mutex::new(None), alone: AtomicU32::new(0), misses: AtomicU32::new(0), close }
    }

    /// Whether a call may keep the thread of its caller until its answer is here: it is alone, as those before it were, and
    /// follows them closely.
    pub fn keeps_thread(&self, alone: bool, close: bool) -> bool {
        if !alone {
            self.alone.store(0, Ordering::Relaxed);
            return false;
        }
        let before = self.alone.fetch_add(1, Ordering::Relaxed);
        close && before > WARM_UP_CALLS && !before.is_multiple_of(YIELD_INTERVAL) && self.pays_off()
    }

    /// Learns whether an answer came in the time that a call kept its thread.
    pub fn kept(&self, answered: bool) {
        if answered {
            self.misses.store(0, Ordering::Relaxed);
        } else {
            self.misses.fetch_add(1, Ordering::Relaxed);
        }
    }

    fn pays_off(&self) -> bool {
        let misses = self.misses.load(Ordering::Relaxed);
        let pays_off = misses <= MAX_MISSES || misses.is_multiple_of(RETRY_INTERVAL);
        if !pays_off {
            self.kept(false);
        }
        pays_off
    }

    /// Whether a call follows the one before closely.
    pub fn is_close(&self) -> bool {
        self.last.lock().is_some_and(|last| time::since(last) < self.close)
    }

    /// A lone call has its answer.
    pub fn answered(&self) {
        *self.last.lock() = Some(time::now());
    }
}
