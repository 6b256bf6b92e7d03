//! Limits as users set them.

use bytes::Bytes;

use crate::pool::NEVER;
use crate::pool::pack::{fields, pack, unpack};
use crate::pool::records::Bounds;
use crate::pool::wire::Wire;

/// How often something may start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Rate {
    /// So many times …
    pub count: u32,
    /// … in so many milliseconds …
    pub per: u64,
    /// … of which so many at once.
    pub burst: u32,
}

impl Rate {
    /// The time between two starts that come evenly, in microseconds.
    fn interval(&self) -> u64 {
        (self.per.saturating_mul(MICROS) / u64::from(self.count.max(1))).max(1)
    }

    /// The interval and the tolerance to enforce. A timer is always a little late, and without slack each start would lose that
    /// time. So a start may be slightly early, and the interval is longer by as much as keeps each period within its count.
    fn with_slack(&self) -> (u64, u64) {
        let period = self.per.saturating_mul(MICROS).min(NEVER);
        let slack = if self.count > 1 { (period / 50).min(20 * MICROS) } else { 0 };
        let interval = (period + slack).div_ceil(self.count.max(1).into()).max(1);
        let burst = interval.saturating_mul(self.burst.saturating_sub(1).into());
        (interval, burst.saturating_add(slack).min(NEVER))
    }

    fn tolerance(&self) -> u64 {
        self.interval().saturating_mul(u64::from(self.burst.saturating_sub(1)))
    }
}

/// Microseconds in a millisecond.
const MICROS: u64 = 1_000;

/// What is allowed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Limit {
    /// How many may run at once.
    pub running: Option<u64>,
    /// How often one may start.
    pub rate: Option<Rate>,
    /// How many may wait. Whether the next one is given up or waits outside is for who asks for it.
    pub waiting: Option<u64>,
    /// Whether nothing may start for now.
    pub paused: bool,
    /// How much a tenant gets beside the others: 0 and 1 are the same.
    pub weight: u32,
}

fields!(Rate { count, per, burst });
fields!(Limit { running, rate, waiting, paused, weight });

impl Limit {
    /// Whether it can hold a start back.
    #[must_use]
    pub const fn counts_starts(&self) -> bool {
        self.paused || self.running.is_some() || self.rate.is_some()
    }

    /// Whether it limits only how many tasks run, and not when they start.
    #[must_use]
    pub const fn has_permits(&self) -> bool {
        self.running.is_some() && self.rate.is_none() && !self.paused
    }

    /// The limit in the form that the machine checks; empty if it limits nothing.
    #[doc(hidden)]
    #[must_use]
    pub fn bounds(&self) -> Bytes {
        if (Self { weight: self.weight.saturating_sub(1), ..*self }) == Self::default() {
            return Bytes::new();
        }
        let most = |most: Option<u64>| most.unwrap_or(NEVER).min(NEVER);
        let (interval, tolerance) = self.rate.map_or((0, 0), |rate| rate.with_slack());
        let paused = self.paused || self.rate.is_some_and(|rate| rate.count == 0);
        let (running, waiting, share) = (most(self.running), most(self.waiting), self.weight.max(1));
        let bounds = Bounds { running, waiting, interval, tolerance, share, paused };
        // The machine ignores what follows: it is what the user has set.
        [&bounds.encode()[..], &pack(self)].concat().into()
    }

    /// Reads what [`Limit::bounds`] has made. A damaged limit is paused, as it is for the machine.
    #[doc(hidden)]
    #[must_use]
    pub fn of_bounds(mut stored: Bytes) -> Self {
        Bounds::read(&mut stored)
            .and_then(|_| unpack(&stored))
            .unwrap_or_else(|| Self { paused: true, ..Self::default() })
    }

    /// The limit as format 2 stores it.
    #[must_use]
    pub fn to_cell(&self) -> Vec<u8> {
        const ENDLESS: u64 = 1 << 52;
        let most = |most: Option<u64>| most.unwrap_or(ENDLESS).min(ENDLESS);
        let (interval, tolerance) = self.rate.map_or((0, 0), |rate| (rate.interval(), rate.tolerance()));
        let numbers = [most(self.running), most(self.waiting), interval.min(ENDLESS), tolerance.min(ENDLESS)];
        let head = numbers.iter().flat_map(|number| number.to_be_bytes()).chain([u8::from(self.paused)]);
        head.chain(pack(self)).collect()
    }

    /// Reads a limit of format 2.
    #[must_use]
    pub fn of_cell(cell: &[u8]) -> Option<Self> {
        const NUMBERS: usize = 33;
        unpack(cell.get(NUMBERS..)?)
    }
}

/// The row of a limit that limits nothing. Release 0.4.0 knows no holds, but it obeys the time of a limit's next start.
#[must_use]
pub fn placeholder_limit() -> Bytes {
    let bounds = Bounds { running: NEVER, waiting: NEVER, share: 1, ..Bounds::default() };
    [&bounds.encode()[..], &pack(&Limit::default())].concat().into()
}
