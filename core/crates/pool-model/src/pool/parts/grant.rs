//! Grants: the shares that the parts of a pool have of one limit. Each part enforces its grant as an ordinary limit.
//!
//! A limit is a number of units, which one part issues once. After that, units only move. The giver lowers its own limit and counts
//! them as given, in one step; later the receiver counts them as received. Both counters only rise, so a late or repeated write
//! creates no unit, and no part has to be asked but those two. This is a bounded counter (Balegas and others, 2015).

use bytes::Bytes;

use crate::pool::NEVER;
use crate::pool::constants::{GRANT_MARK, MAX_ASK_DOUBLINGS, PACE_FIELD_BYTES};
use crate::pool::control::limit::Limit;
use crate::pool::records::Bounds;
use crate::pool::wire::{Wire, structs};

/// Amounts of the three things that a limit counts, at these positions.
pub type Units = [u64; 3];
/// A unit lets one task run.
pub const RUNNING: usize = 0;
/// A unit lets one task wait.
pub const WAITING: usize = 1;
/// A unit is an equal share of a rate and of its burst.
pub const RATE: usize = 2;

/// Larger limits are cut to this, so that the counters cannot overflow.
const MAX_UNITS: u64 = u32::MAX as u64;

/// The tag of the extension field with the [`Pace`], behind a limit.
const PACE_FIELD_TAG: u8 = 1;

/// The first polling period of a blocked part. It grows with the number of parts, so that all together poll no more often.
const MIN_ASK_PERIOD_MS: u64 = 100;
const ASK_PERIOD_PER_PART_MS: u64 = 12;
/// A slow rate makes it ask less often, but a running task may end at any time.
const MAX_ASK_PERIOD_WITH_PERMITS_MS: u64 = 250;
const MAX_ASK_PERIOD_MS: u64 = 60_000;

structs! {
    /// One part's record of a divided limit. Only clients read it.
    pub struct Ledger {
        /// Rises when the limit is changed. Units do not move between versions.
        pub version: u64,
        /// The whole limit, from [`Limit::bounds`]. It is empty if the limit has been removed.
        pub limit: Bytes,
        /// The units that this part has issued.
        pub issued: Units,
        /// The number of tasks that it may run. It is below its units while it waits to give some away.
        pub permits: u64,
        /// Since when it can start tasks, or from when on it waits for a turn, in microseconds.
        pub since: u64,
        /// The time in its account when it became able to start tasks. A later one there shows a start.
        pub first_next: u64,
        /// When the burst of the units that it has given away is full again, in microseconds.
        pub given_next: u64,
        /// The sum of the shares of the tenants that it has last blocked; 0 if that is not known.
        pub weight: u64,
        /// See [`Pace::is_contended`].
        pub is_contended: bool,
        /// Its transfers with each part that it has had any with.
        pub peers: Vec<Peer>,
    }

    /// The units that have ever moved between two parts.
    pub struct Peer {
        /// The other part.
        pub part: u32,
        /// To that part.
        pub given: Units,
        /// From that part.
        pub received: Units,
    }

    /// The end of a limit's row that is a grant. It says when the machine asks a worker to balance the limit.
    pub struct Pace {
        /// The shortest time between two requests while the grant blocks tasks; 0 if there is no more to get.
        pub period: u32,
        /// Shifts those times, so that the parts ask one after the other.
        pub phase: u32,
        /// Whether it also asks at the end of each task, because another part waits for the permit.
        pub is_yielding: bool,
        /// Whether it also asks when it runs out of tasks, because other parts are blocked.
        pub is_contended: bool,
    }

    /// The machine's record of a grant that blocks tasks.
    pub struct Demand {
        /// Whether it still does.
        pub is_blocked: bool,
        /// Whether the next request has its timer.
        pub has_timer: bool,
        /// How often the period has doubled since it was blocked.
        pub doublings: u8,
    }
}

impl Wire for Units {
    fn write(&self, out: &mut Vec<u8>) {
        self.iter().for_each(|amount| amount.write(out));
    }
    fn read(from: &mut Bytes) -> Option<Self> {
        Some([u64::read(from)?, u64::read(from)?, u64::read(from)?])
    }
}

impl Pace {
    /// `None` for the row of an ordinary limit, whose last byte is never the mark.
    #[must_use]
    pub fn of_row(row: &Bytes) -> Option<Self> {
        let start = row.len().checked_sub(PACE_FIELD_BYTES as usize)?;
        row.ends_with(&[GRANT_MARK]).then(|| Self::decode(row.slice(start..)))?
    }

    /// A limit's row with this at its end.
    #[must_use]
    pub fn behind(&self, limit: &[u8]) -> Bytes {
        [limit, &(PACE_FIELD_TAG, PACE_FIELD_BYTES).encode(), &self.encode(), &[GRANT_MARK]].concat().into()
    }
}

impl Ledger {
    /// The units of one sort that it has now.
    #[must_use]
    pub fn granted(&self, sort: usize) -> u64 {
        let received: u64 = self.peers.iter().map(|peer| peer.received[sort]).sum();
        let given = self.peers.iter().map(|peer| peer.given[sort]).sum();
        (self.issued[sort] + received).saturating_sub(given)
    }

    pub(super) fn peer(&mut self, part: usize) -> &mut Peer {
        let known = self.peers.iter().position(|peer| peer.part as usize == part);
        let position = known.unwrap_or_else(|| {
            self.peers.push(Peer { part: part as u32, ..Peer::default() });
            self.peers.len() - 1
        });
        &mut self.peers[position]
    }

    /// Its transfers with a part.
    pub(super) fn peer_with(&self, part: usize) -> Peer {
        self.peers.iter().find(|peer| peer.part as usize == part).cloned().unwrap_or_default()
    }

    /// Two programs may choose the same number for different limits.
    pub(super) fn edition(&self) -> (u64, Bytes) {
        (self.version, self.limit.clone())
    }
}

/// A whole limit, in units.
pub(super) struct TotalLimit {
    bounds: Bounds,
    /// The limit as the user has set it, which follows the bounds in each row.
    packed: Bytes,
    /// `None` for a sort that is not limited.
    pub(super) units: [Option<u64>; 3],
}

impl TotalLimit {
    /// `None` for a limit that is removed.
    pub(super) fn of(limit: &Bytes) -> Option<Self> {
        let mut packed = limit.clone();
        let bounds = Bounds::read(&mut packed)?;
        let counted = |most: u64| (most < NEVER).then_some(most.min(MAX_UNITS));
        // Each unit has to allow a whole start. Half of the slack for late timers gives further units.
        let rate = Limit::of_bounds(limit.clone()).rate.filter(|_| bounds.interval > 0).map(|rate| {
            let starts_at_once = bounds.tolerance / bounds.interval + 1;
            starts_at_once.midpoint(u64::from(rate.burst).clamp(1, starts_at_once))
        });
        Some(Self { units: [counted(bounds.running), counted(bounds.waiting), rate], bounds, packed })
    }

    /// The time in which an empty burst fills, in microseconds. It is the same for any number of units.
    pub(super) const fn refill_time(&self) -> u64 {
        self.bounds.interval + self.bounds.tolerance
    }

    /// The turn of a part, if the rate has the scarcest units. It is a whole number of starts, and `factor` times the time that a
    /// transfer loses. One that fits between two starts loses nothing.
    pub(super) fn turn_of_rate(&self, delay: u64, factor: u64) -> Option<u64> {
        let [running, _, rate] = self.units;
        rate.filter(|rate| running.is_none_or(|running| *rate <= running))?;
        let interval = self.bounds.interval;
        Some((factor * delay.saturating_sub(interval / 2)).max(1).next_multiple_of(interval))
    }

    /// The grant of a part.
    pub(super) fn bounds_of(&self, ledger: &Ledger) -> Bounds {
        let [running, waiting, rate] = self.units;
        let mut bounds = Bounds {
            running: running.map_or(NEVER, |_| ledger.permits),
            waiting: waiting.map_or(NEVER, |_| ledger.granted(WAITING)),
            // A rate that never blocks, so that the account has the time of the last start.
            interval: 1,
            tolerance: NEVER,
            ..self.bounds
        };
        match (rate, ledger.granted(RATE)) {
            (None, _) => {}
            (Some(_), 0) => bounds.running = 0,
            (Some(all), granted) => {
                bounds.interval = (self.bounds.interval * all).div_ceil(granted);
                bounds.tolerance = self.refill_time().saturating_sub(bounds.interval);
            }
        }
        bounds
    }

    pub(super) fn can_start(&self, ledger: &Ledger) -> bool {
        self.bounds_of(ledger).running > 0
    }

    /// The row of the part with this index.
    pub(super) fn row(&self, ledger: &Ledger, index: usize, parts: usize) -> Bytes {
        let [running, _, rate] = self.units;
        let has_all = running.is_none_or(|all| ledger.permits >= all)
            && rate.is_none_or(|all| ledger.granted(RATE) >= all);
        let is_stopped = self.bounds.paused || running == Some(0);
        let period = if has_all || is_stopped { 0 } else { self.ask_period(parts) };
        let pace = Pace {
            period: period as u32,
            phase: (period * index as u64 / parts as u64) as u32,
            is_yielding: ledger.permits < ledger.granted(RUNNING),
            is_contended: ledger.is_contended,
        };
        pace.behind(&[self.bounds_of(ledger).encode(), self.packed.clone()].concat())
    }

    fn ask_period(&self, parts: usize) -> u64 {
        let longest = self.units[RUNNING].map_or(MAX_ASK_PERIOD_MS, |_| MAX_ASK_PERIOD_WITH_PERMITS_MS);
        let for_rate = (self.bounds.interval / 1_000) >> MAX_ASK_DOUBLINGS;
        for_rate.clamp(MIN_ASK_PERIOD_MS, longest).max(ASK_PERIOD_PER_PART_MS * parts as u64)
    }
}
