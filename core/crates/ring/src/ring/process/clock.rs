//! The clocks of a process: those of the machine for the model, and [the ring's time](ponos_ring_model::timekeeper) for the program.

use std::sync::atomic::{AtomicI64, AtomicU64, Ordering};
use std::time::Duration;

use ponos_base::time::{self, Instant};
use ponos_ring_model::data::stamp::Stamp;
use ponos_ring_model::peer::Moment;

/// A smaller difference between the ring's time and the wall clock is left out, so that all peers show the same deadline.
const MIN_LEAD_MS: u64 = 250;

/// Callers read it without the lock of the peer.
pub(in crate::ring) struct Clock {
    began: Instant,
    suspend_at_start: Duration,
    /// For how many milliseconds the machine has slept since.
    slept_ms: AtomicU64,
    /// By how many milliseconds the ring's time is ahead of the uptime.
    offset_ms: AtomicI64,
}

impl Clock {
    pub(super) fn new() -> Self {
        let offset_ms = time::wall_ms().cast_signed().into();
        Self { began: time::now(), suspend_at_start: suspend(), slept_ms: 0.into(), offset_ms }
    }

    /// At each tick: finds out whether the machine has slept.
    pub(super) fn note_sleep(&self) {
        let slept = suspend().saturating_sub(self.suspend_at_start);
        self.slept_ms.fetch_max(time::whole_ms(slept), Ordering::Relaxed);
    }

    /// The uptime at a moment of the monotonic clock. It counts the time in which the machine has slept.
    pub(super) fn uptime_at(&self, at: Instant) -> Duration {
        at.saturating_duration_since(self.began)
            + Duration::from_millis(self.slept_ms.load(Ordering::Relaxed))
    }

    pub(super) fn uptime(&self) -> Duration {
        self.uptime_at(time::now())
    }

    pub(super) fn moment(&self) -> Moment {
        Moment { here: time::whole_ms(self.uptime()), wall: time::wall_ms() }
    }

    /// The model has this time at that moment.
    pub(super) fn set(&self, moment: Moment, time: u64) {
        let offset_ms = time.wrapping_sub(moment.here).cast_signed();
        // A write would take the value out of the caches of all other cores.
        if self.offset_ms.load(Ordering::Relaxed) != offset_ms {
            self.offset_ms.store(offset_ms, Ordering::Relaxed);
        }
    }

    /// The ring's time, about since 1970.
    pub(in crate::ring) fn time(&self) -> Duration {
        let offset_ms = self.offset_ms.load(Ordering::Relaxed);
        let offset = Duration::from_millis(offset_ms.unsigned_abs());
        if offset_ms < 0 { self.uptime().saturating_sub(offset) } else { self.uptime() + offset }
    }

    pub(in crate::ring) fn now(&self) -> Stamp {
        Stamp::at(time::whole_ms(self.time()))
    }

    /// The deadline of a value that lives for this long from now on.
    pub(in crate::ring) fn deadline(&self, ttl_ms: u64) -> u64 {
        self.now().ms().saturating_add(ttl_ms)
    }

    /// What the wall clock of this machine shows at a time of the ring, in milliseconds.
    pub(in crate::ring) fn on_wall(&self, time: u64) -> u64 {
        let behind = time::wall_ms().wrapping_sub(self.now().ms()).cast_signed();
        if behind.unsigned_abs() < MIN_LEAD_MS { time } else { time.saturating_add_signed(behind) }
    }
}

/// For how long the machine has slept since its boot, if [`Instant`] does not count that.
#[cfg(any(target_os = "linux", target_os = "android"))]
fn suspend() -> Duration {
    use rustix::time::{ClockId, clock_gettime};

    let read = |clock| Duration::try_from(clock_gettime(clock)).unwrap_or_default();
    // In this order, a thread that is interrupted between the readings finds too little, and never too much.
    let with_sleep = read(ClockId::Boottime);
    with_sleep.saturating_sub(read(ClockId::Monotonic))
}

/// Elsewhere, a peer that has slept catches up with the other members.
#[cfg(not(any(target_os = "linux", target_os = "android")))]
const fn suspend() -> Duration {
    Duration::ZERO
}
