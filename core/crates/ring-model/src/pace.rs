//! How fast partitions move: slowly enough that the ring serves its calls meanwhile.
//!
//! While there are calls, a peer takes a fixed amount of records and bytes in each millisecond, in small pages. So calls keep most of the
//! processor and of the network, and a transfer also ends if calls never do. While nobody calls there is no limit.

use super::record::{Key, Record};

/// The work that a page is, unless its last record is large: a call that comes behind one waits for a fraction of a millisecond.
pub const PAGE: u64 = 32;

/// How much work is done in a millisecond while there are calls: a million small records take twenty seconds.
const RATE: i64 = 50;
/// For how many milliseconds a peer makes up if it has done less: as long as it may have to wait for its next
/// [tick](super::peer::TICK).
const SAVED: i64 = 100;
/// After how many milliseconds without a call there is no limit. More than a tick: a peer may hear of calls only by the pages.
const QUIET: u64 = 250;
/// How many bytes are as much work as a record without any.
const BYTES: usize = 1 << 10;

/// The work that it is to bring a record from one peer to another.
#[must_use]
pub fn work(key: &Key, record: &Record) -> u64 {
    1 + ((key.len() + record.size()) / BYTES) as u64
}

/// How much a peer has taken lately.
#[derive(Clone, Copy, Debug, Default)]
pub struct Pace {
    /// The work that may be done now. It is negative after a page with large records.
    room: i64,
    /// Until when its time was counted.
    counted: u64,
    /// When the last call was heard of.
    called: Option<u64>,
}

impl Pace {
    /// Somebody calls.
    pub const fn call(&mut self, now: u64) {
        self.called = Some(now);
    }

    /// Whether another page may be asked for.
    pub fn is_free(&mut self, now: u64) -> bool {
        let time = i64::try_from(now.saturating_sub(self.counted)).unwrap_or(SAVED).min(SAVED);
        self.counted = now;
        self.room = (self.room + time * RATE).min(SAVED * RATE);
        self.room > 0 || !self.is_busy(now)
    }

    /// Whether somebody has called lately.
    #[must_use]
    pub fn is_busy(&self, now: u64) -> bool {
        self.called.is_some_and(|called| now < called + QUIET)
    }

    /// So much work was asked for, or less has come than that.
    pub fn spend(&mut self, work: i64) {
        self.room = (self.room - work).max(-SAVED * RATE);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// How many pages are asked for in a second, if somebody calls every so many milliseconds.
    fn pages(calls: u64) -> i64 {
        let mut pace = Pace::default();
        let mut pages = 0;
        for now in 10_000..11_000 {
            if now % calls == 0 {
                pace.call(now);
            }
            while pages < 10_000 && pace.is_free(now) {
                pace.spend(PAGE as i64);
                pages += 1;
            }
        }
        pages
    }

    #[test]
    fn calls_slow_transfers_down_and_never_stop_them() {
        let least = RATE * 1_000 / PAGE as i64;
        let most = RATE * (1_000 + SAVED) / PAGE as i64 + 1;
        assert!((least..=most).contains(&pages(1)), "{}", pages(1));
        assert_eq!(pages(1), pages(50));
        assert_eq!(pages(20_000), 10_000, "nobody calls");
    }

    #[test]
    fn large_values_are_more_work() {
        let version = super::super::stamp::Version::default();
        let record = |bytes| Record::plain(version, Some(vec![0; bytes].into()), None);
        assert_eq!([100, 10_240].map(|bytes| work(&Key::from_static(b"key"), &record(bytes))), [1, 11]);
    }
}
