//! The ring's time: one clock for all deadlines, paced by the monotonic clocks of the members.
//!
//! Wall clocks give it its first value, by their median. After that it follows them only by `SLEW_PERIOD_MS`, so a step of a wall clock
//! changes no duration. A peer that is behind catches up with the members. Clients and peers that join adopt the time, and never move it.

use std::collections::{BTreeMap, BTreeSet};

use crate::PeerId;

/// The clocks of a peer count for as long as its heartbeat does.
const READING_LIFE_MS: u64 = 1_500;

/// Smaller differences between two peers are left as they are.
const TOLERANCE_MS: i64 = 20;

/// The ring's time moves towards the wall clocks by one millisecond in this time. That is the rate of NTP.
const SLEW_PERIOD_MS: u64 = 2_000;

/// In the same time, a client whose clock runs fast goes back by at most this much.
const MAX_CLIENT_SLEW_MS: i64 = 10;

/// After a restart, a heartbeat counts if it is less late than this. So a wall clock that is less ahead of the median may be right.
pub(crate) const MAX_DELAY_MS: u64 = 3_000;

/// A peer that was behind by more than this has stood still, and its monotonic clock with it.
const MIN_STANDSTILL_MS: i64 = 1_000;

/// The clocks of a machine, in milliseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Moment {
    /// The monotonic clock. No other peer knows it.
    pub here: u64,
    /// The wall clock, since 1970. It may step in either direction.
    pub wall: u64,
}

/// The clocks of a peer, in milliseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Now {
    /// Its own monotonic clock. It also counts the time in which the peer was down.
    pub here: u64,
    /// The ring's time, about since 1970.
    pub time: u64,
}

/// The clocks that a heartbeat reports.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Clocks {
    /// The ring's time, as its sender has it.
    pub time: u64,
    /// Whether the members have agreed on that. Otherwise it is a guess.
    pub is_set: bool,
    /// The sender's wall clock. In a guess after a restart, it has the lead that the ring's time had.
    pub wall: u64,
    /// In such a guess: the ring's time is surely not before this.
    pub floor: u64,
}

/// The clocks that a disk keeps.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SavedClocks {
    /// Those of the peer.
    pub now: Now,
    /// The wall clock at that moment.
    pub wall: u64,
    /// How far [`Now::here`] has gone on since the ring's time and the wall clock were saved, in processes that had only a guess.
    pub guessed_ms: u64,
    /// See [`Timekeeper::follows_wall`].
    pub follows_wall: bool,
}

/// The last heartbeat of a peer. Its clocks are offsets from the monotonic clock of this machine, so they stay valid.
#[derive(Clone, Copy, Debug)]
struct Reading {
    at: u64,
    time: i64,
    wall: i64,
    floor: Option<i64>,
    is_set: bool,
}

/// The clocks of one peer.
#[derive(Clone, Debug, Default)]
pub struct Timekeeper {
    /// `None` before the first step.
    machine: Option<Moment>,
    /// What [`Now::time`] and [`Now::here`] are ahead of the machine's monotonic clock.
    time_offset: i64,
    here_offset: i64,
    /// The time is not reported below this, while it is slewed back.
    latest: u64,
    is_set: bool,
    /// Whether the ring has a member that goes by its wall clock. Then all do.
    pub follows_wall: bool,
    /// What the last process has saved, until the time is set.
    saved: Option<SavedClocks>,
    /// The offset of the least time that the ring can have, until the time is set.
    floor: Option<i64>,
    readings: BTreeMap<PeerId, Reading>,
    next_slew: u64,
    /// The monotonic clock of the machine at the first step.
    began: u64,
}

const fn difference(one: u64, other: u64) -> i64 {
    one.wrapping_sub(other).cast_signed()
}

/// Of two in the middle it is the lower one, because a clock that is too fast would end leases early.
fn median(mut values: Vec<i64>) -> Option<i64> {
    values.sort_unstable();
    values.get(values.len().checked_sub(1)? / 2).copied()
}

impl Timekeeper {
    /// That of a peer which starts again from its disk. Its own clock continues at least `gap_ms` later.
    #[must_use]
    pub fn restored(saved: SavedClocks, gap_ms: u64) -> Self {
        let here_offset = (saved.now.here + gap_ms).cast_signed();
        Self { here_offset, follows_wall: saved.follows_wall, saved: Some(saved), ..Self::default() }
    }

    /// Forgets the saved time, because the peer was in no ring.
    pub const fn forget_time(&mut self) {
        self.saved = None;
    }

    /// Takes in the clocks of the machine.
    pub fn advance(&mut self, machine: Moment) {
        if self.machine.replace(machine).is_none() {
            self.began = machine.here;
            if self.here_offset > 0 {
                self.here_offset -= machine.here.cast_signed();
            }
            self.floor = self.saved.map(|saved| difference(saved.now.time, machine.here));
            self.time_offset = self.floor.unwrap_or_else(|| self.own_wall());
        }
        if self.follows_wall {
            let wall = difference(machine.wall, machine.here);
            self.guess(self.floor.map_or(wall, |floor| floor.max(wall)));
        } else if let Some(floor) = self.floor {
            self.guess(floor.max(self.own_wall()));
        }
        self.latest = self.now().time;
    }

    fn machine(&self) -> Moment {
        self.machine.unwrap_or_default()
    }

    /// The offset of [`Clocks::wall`].
    fn own_wall(&self) -> i64 {
        let lead = self.saved.map_or(0, |saved| difference(saved.now.time, saved.wall));
        difference(self.machine().wall, self.machine().here).saturating_add(lead)
    }

    fn at(&self, offset: i64) -> u64 {
        self.machine().here.saturating_add_signed(offset)
    }

    /// The clocks of the peer.
    #[must_use]
    pub fn now(&self) -> Now {
        Now { here: self.at(self.here_offset), time: self.at(self.time_offset).max(self.latest) }
    }

    /// For how many milliseconds its process has run.
    #[must_use]
    pub fn uptime(&self) -> u64 {
        self.machine().here.saturating_sub(self.began)
    }

    /// Turns a time of the machine's monotonic clock into one of the peer's.
    #[must_use]
    pub const fn here_of(&self, machine_here: u64) -> u64 {
        machine_here.saturating_add_signed(self.here_offset)
    }

    /// Whether the time is more than a guess.
    #[must_use]
    pub const fn is_set(&self) -> bool {
        self.is_set || self.follows_wall
    }

    /// Whether it has started from a disk, and its time is still a guess.
    #[must_use]
    pub const fn is_restored(&self) -> bool {
        self.saved.is_some()
    }

    /// For a heartbeat; `None` while the ring goes by wall clocks.
    #[must_use]
    pub fn clocks(&self) -> Option<Clocks> {
        (!self.follows_wall).then(|| Clocks {
            time: self.now().time,
            is_set: self.is_set,
            wall: self.at(self.own_wall()),
            floor: self.floor.map_or(0, |floor| self.at(floor)),
        })
    }

    /// For the disk. A guess is not saved.
    #[must_use]
    pub fn to_save(&self) -> SavedClocks {
        let now = self.now();
        let current =
            SavedClocks { now, wall: self.machine().wall, guessed_ms: 0, follows_wall: self.follows_wall };
        self.saved.map_or(current, |saved| SavedClocks {
            now: Now { here: now.here, ..saved.now },
            guessed_ms: saved.guessed_ms + now.here.saturating_sub(saved.now.here),
            ..saved
        })
    }

    /// Takes in the clocks of a peer that is no client.
    pub fn note(&mut self, peer: PeerId, clocks: Clocks) {
        let here = self.machine().here;
        let floor = (clocks.floor > 0).then(|| difference(clocks.floor, here));
        let reading = Reading {
            at: here,
            time: difference(clocks.time, here),
            wall: difference(clocks.wall, here),
            floor,
            is_set: clocks.is_set,
        };
        self.readings.retain(|_, reading| here < reading.at + READING_LIFE_MS);
        self.readings.insert(peer, reading);
    }

    /// After a restart: takes in that another member has saved a later time.
    pub fn raise_floor_to(&mut self, peer: PeerId) {
        let theirs = self.readings.get(&peer).and_then(|reading| reading.floor);
        if let Some(floor) = self.floor.map(|own| own.max(theirs.unwrap_or(own))) {
            self.floor = Some(floor);
            self.guess(floor.max(self.time_offset));
        }
    }

    fn recent(&self) -> impl Iterator<Item = (PeerId, &Reading)> {
        let readings = self.readings.iter().map(|(peer, reading)| (*peer, reading));
        readings.filter(|(_, reading)| self.machine().here < reading.at + READING_LIFE_MS)
    }

    /// The peers whose clocks it has heard lately.
    #[must_use]
    pub fn heard(&self) -> BTreeSet<PeerId> {
        self.recent().map(|(peer, _)| peer).collect()
    }

    /// By how many milliseconds the time of a peer is ahead of that here, if it is set.
    #[must_use]
    pub fn lead_of(&self, peer: PeerId) -> Option<i64> {
        let (_, reading) = self.recent().find(|(other, reading)| *other == peer && reading.is_set)?;
        Some(reading.time.saturating_sub(self.time_offset))
    }

    /// Moves the time in either direction. After a restart, the time in which the peer was down counts for its own clock too.
    fn guess(&mut self, offset: i64) {
        if let Some(saved) = self.saved {
            // An earlier process may have counted a part of that time.
            let uncounted = self.at(offset).saturating_sub(saved.now.time).saturating_sub(saved.guessed_ms);
            let here = saved.now.here + uncounted;
            self.here_offset = self.here_offset.max(difference(here, self.machine().here));
        }
        self.time_offset = offset;
        self.latest = 0;
    }

    /// Takes the time of a peer as a guess.
    pub fn guess_like(&mut self, peer: PeerId) {
        if let Some(reading) = self.readings.get(&peer) {
            self.guess(reading.time);
        }
    }

    /// Guesses the median of its own wall clock and those of some peers.
    pub fn guess_median(&mut self, is_counted: impl Fn(PeerId) -> bool) {
        let counted = || self.recent().filter(|(peer, reading)| !reading.is_set && is_counted(*peer));
        let walls = counted().map(|(_, reading)| reading.wall).chain([self.own_wall()]).collect();
        let floor = counted().filter_map(|(_, reading)| reading.floor).chain(self.floor).max();
        // The clocks of others look late by the delay of their heartbeats.
        let own = self.own_wall();
        let wall = median(walls)
            .filter(|median| !(0..MAX_DELAY_MS.cast_signed()).contains(&(own - median)))
            .unwrap_or(own);
        self.guess(floor.map_or(wall, |floor| floor.max(wall)));
    }

    /// The last guess is the time from now on.
    pub fn set(&mut self) {
        if let Some(floor) = self.floor.take() {
            self.guess(floor.max(self.time_offset));
        }
        self.saved = None;
        self.is_set = true;
    }

    /// The time has to be set again.
    pub const fn unset(&mut self) {
        self.is_set = false;
    }

    /// Catches up with a peer. A heartbeat is never early, so the highest time is the most exact.
    pub fn catch_up_with(&mut self, peer: PeerId) {
        let Some(lead) = self.lead_of(peer).filter(|lead| *lead > TOLERANCE_MS) else { return };
        self.time_offset += lead;
        if lead > MIN_STANDSTILL_MS {
            self.here_offset = self.here_offset.saturating_add(lead);
        }
    }

    /// By how many milliseconds the ring's time is ahead of the wall clock of this machine.
    #[must_use]
    pub fn own_lead(&self) -> i64 {
        difference(self.now().time, self.machine().wall)
    }

    /// The same for each of these peers.
    pub fn leads<'a>(&'a self, peers: &'a BTreeSet<PeerId>) -> impl Iterator<Item = (PeerId, i64)> + 'a {
        let readings = self.recent().filter(|(peer, reading)| reading.is_set && peers.contains(peer));
        readings.map(|(peer, reading)| (peer, reading.time.saturating_sub(reading.wall)))
    }

    /// The same for the median of the members. The clock of a client does not count.
    #[must_use]
    pub fn median_lead(&self, members: &BTreeSet<PeerId>, is_client: bool) -> Option<i64> {
        let own = (!is_client).then(|| self.own_lead());
        median(self.leads(members).map(|(_, lead)| lead).chain(own).collect())
    }

    /// Corrects a drift: that of a member from the wall clocks, and that of a client from the members.
    pub fn slew(&mut self, members: &BTreeSet<PeerId>, is_client: bool) {
        let here = self.machine().here;
        if !self.is_set || self.follows_wall || here < self.next_slew {
            return;
        }
        self.next_slew = here + SLEW_PERIOD_MS;
        if is_client {
            let lead = members.iter().filter_map(|member| self.lead_of(*member)).max().unwrap_or(0);
            self.time_offset += (lead + TOLERANCE_MS).clamp(-MAX_CLIENT_SLEW_MS, 0);
        } else if let Some(lead) = self.median_lead(members, false).filter(|lead| lead.abs() > TOLERANCE_MS) {
            self.time_offset -= lead.signum();
        }
    }
}

#[cfg(test)]
#[path = "timekeeper_tests.rs"]
mod tests;
