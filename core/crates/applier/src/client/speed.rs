//! A client's own speed, apart from that of the server. An applier hands its turn to a much faster client.

use std::time::Duration;

use ponos_base::time::{self, Instant};

/// A delay of this length is a stall: the process lacks processor time, or its network is slow.
const MIN_STALL: Duration = Duration::from_millis(30);
/// A client is slow if several stalls fill a third of such a window. One long pause says nothing about the future.
const STALL_WINDOW: Duration = Duration::from_secs(2);
const MIN_STALLS: u32 = 3;
/// It stays slow for this long, so that it does not get the turn back as soon as it has less to do.
const SLOW_PERIOD: Duration = Duration::from_secs(30);

pub(crate) struct Speed {
    /// The shortest round trip lately.
    round_trip: Duration,
    window_start: Instant,
    stalled: Duration,
    stalls: u32,
    /// The mean stall of the last slow window, and until when it counts.
    slowness: Option<(Duration, Instant)>,
}

impl Speed {
    pub(crate) const fn new(now: Instant) -> Self {
        Self {
            round_trip: SLOW_PERIOD,
            window_start: now,
            stalled: Duration::ZERO,
            stalls: 0,
            slowness: None,
        }
    }

    /// Takes in the time of a call, without the server's share.
    pub(crate) fn note_round_trip(&mut self, time: Duration, now: Instant) {
        self.round_trip = time.min(self.round_trip + Duration::from_millis(1));
        self.note_delay(time, now);
    }

    /// Takes in time that a healthy client would not have needed.
    pub(crate) fn note_delay(&mut self, delay: Duration, now: Instant) {
        if delay >= MIN_STALL {
            self.stalled += delay;
            self.stalls += 1;
        }
        let window = now - self.window_start;
        if window < STALL_WINDOW {
            return;
        }
        if self.stalls >= MIN_STALLS && self.stalled >= window / 3 {
            self.slowness = Some((self.stalled / self.stalls, now + SLOW_PERIOD));
        }
        *self = Self { round_trip: self.round_trip, slowness: self.slowness, ..Self::new(now) };
    }

    /// The time that it would add to each turn.
    pub(crate) fn delay_ms(&self, now: Instant) -> u64 {
        let stall =
            self.slowness.filter(|(_, until)| now < *until).map_or(Duration::ZERO, |(stall, _)| stall);
        time::whole_ms(self.round_trip.max(stall))
    }
}
