//! Versions: hybrid logical clocks (Kulkarni and others, 2014), which order writes whatever the clocks of machines show.
//!
//! Guarantees: a stamp that a peer gives is higher than all that it has given or heard of. So what is caused by something has a
//! higher stamp, and stamps stay near the time of the highest clock.

use std::fmt;
use std::str::FromStr;

use crate::PeerId;

/// How far a clock may be ahead of the one here, in milliseconds. Who is further ahead is not listened to.
pub const AHEAD: u64 = 10_000;

/// How much older than all others a version becomes that has to give way to them, in milliseconds: 35 years.
const AGES: u64 = 1 << 40;

/// The bits of a stamp that count within a millisecond.
const COUNT: u32 = 16;

/// A moment: milliseconds since 1970, and a number within the millisecond.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Stamp(u64);

impl Stamp {
    /// The first stamp of a millisecond.
    #[must_use]
    pub const fn at(ms: u64) -> Self {
        Self(ms << COUNT)
    }

    /// The stamp that [`Stamp::number`] has given.
    #[must_use]
    pub const fn from_number(number: u64) -> Self {
        Self(number)
    }

    /// All of it as one number.
    #[must_use]
    pub const fn number(self) -> u64 {
        self.0
    }

    /// So many milliseconds earlier.
    #[must_use]
    pub const fn minus(self, ms: u64) -> Self {
        Self(self.0.saturating_sub(ms << COUNT))
    }

    /// So many milliseconds later.
    #[must_use]
    pub const fn plus(self, ms: u64) -> Self {
        Self(self.0.saturating_add(ms << COUNT))
    }

    /// The last one before it.
    #[must_use]
    pub const fn before(self) -> Self {
        Self(self.0.saturating_sub(1))
    }

    /// Its milliseconds since 1970.
    #[must_use]
    pub const fn ms(self) -> u64 {
        self.0 >> COUNT
    }
}

/// Which of two values of a key is newer: all peers agree on that.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version {
    /// When it was written.
    pub stamp: Stamp,
    /// Who gave it its version.
    pub by: PeerId,
    /// How many [changes](super::agreement) have followed that write, and [`Version::CREATED`].
    pub change: u32,
}

impl Version {
    /// Part of `change` if no write was the first one, but a change of a key that was absent.
    pub const CREATED: u32 = 1 << 31;

    /// How many changes have followed the first write.
    #[must_use]
    pub const fn changes(self) -> u32 {
        self.change & !Self::CREATED
    }

    /// Whether both come from the same plain write, by any number of changes.
    #[must_use]
    pub fn has_origin_of(self, other: Self) -> bool {
        (self.stamp, self.by) == (other.stamp, other.by)
    }

    /// Its version in another ring. Who has created a key there by a change, such as the first increment of a counter, did not know what
    /// this ring has for it: so that stays.
    ///
    /// Peers go over one by one, so both rings may change the same record. Each change of the old ring gets a `by` of its own: otherwise two
    /// values would have one version, and no repair would notice that they differ.
    #[must_use]
    pub const fn in_another_ring(self) -> Self {
        let stamp = if self.change & Self::CREATED == 0 { self.stamp } else { self.stamp.minus(AGES) };
        Self { stamp, by: self.by.wrapping_add((self.changes() as u64) << u32::BITS), ..self }
    }

    /// Its version when its peer returns to a ring that has given it up. Both may have changed the same record meanwhile, and given two
    /// values one version. So a changed record becomes older than the write that its changes began with.
    #[must_use]
    pub const fn after_a_split(self) -> Self {
        if self.change == 0 {
            return self;
        }
        Self { stamp: self.stamp.before(), by: self.in_another_ring().by, ..self }
    }

    /// That of a change which follows this version directly: any other write comes before or after both.
    #[must_use]
    pub const fn after(self) -> Self {
        Self { change: self.change + 1, ..self }
    }
}

/// As text: the same for every language, and not meant to be understood.
impl fmt::Display for Version {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:x}-{:x}-{:x}", self.stamp.0, self.by, self.change)
    }
}

/// A text that is no version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NotAVersion;

impl FromStr for Version {
    type Err = NotAVersion;

    fn from_str(text: &str) -> Result<Self, NotAVersion> {
        let mut parts = text.splitn(3, '-').map(|part| u64::from_str_radix(part, 16).ok());
        let mut next = || parts.next().flatten().ok_or(NotAVersion);
        let (stamp, by) = (Stamp(next()?), next()?);
        Ok(Self { stamp, by, change: u32::try_from(next()?).map_err(|_| NotAVersion)? })
    }
}

/// The clock of a peer.
#[derive(Clone, Copy, Debug, Default)]
pub struct Clock {
    last: Stamp,
    /// The latest time that it was given: peers that go by wall clocks which are set back together still accept each other's stamps.
    latest: u64,
}

impl Clock {
    /// A clock whose stamps are all above this one.
    #[must_use]
    pub const fn after(last: Stamp) -> Self {
        Self { last, latest: 0 }
    }

    /// A new stamp. `time` is the ring's time.
    pub fn next(&mut self, time: u64) -> Stamp {
        self.latest = self.latest.max(time);
        self.last = Stamp(self.last.0 + 1).max(Stamp::at(time));
        self.last
    }

    /// The version of a new write by this peer.
    pub fn version(&mut self, time: u64, by: PeerId) -> Version {
        Version { stamp: self.next(time), by, change: 0 }
    }

    /// The time, as far as it is known here.
    #[must_use]
    pub fn now(&self, time: u64) -> Stamp {
        self.last.max(Stamp::at(time))
    }

    /// Whether its stamps are too far ahead of the time, because a wall clock was set back.
    #[must_use]
    pub const fn is_ahead(&self, time: u64) -> bool {
        self.last.ms() > time + AHEAD
    }

    /// Takes in a stamp of another. Whether it is credible: else one wrong clock would set those of all.
    pub fn hear(&mut self, stamp: Stamp, time: u64) -> bool {
        self.latest = self.latest.max(time);
        let is_credible = stamp.ms() <= self.latest + AHEAD;
        if is_credible {
            self.last = self.last.max(stamp);
        }
        is_credible
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_follows_from_something_has_a_higher_stamp() {
        let (mut fast, mut slow) = (Clock::default(), Clock::default());
        let cause = fast.next(5_000);
        assert!(slow.hear(cause, 3_000));
        let effect = slow.next(3_000);
        assert!(effect > cause && effect.ms() == 5_000);
        assert!(slow.next(3_001) > effect);
        assert_eq!(slow.next(9_000), Stamp::at(9_000), "then its own clock is ahead again");
    }

    #[test]
    fn changes_of_one_record_in_two_rings_get_different_versions() {
        let mut old = Version { stamp: Stamp::at(5_000), by: 8, change: 0 };
        assert_eq!(old.in_another_ring(), old);
        for _ in 0..3 {
            assert!(old.after().in_another_ring() > old.in_another_ring().after());
            old = old.after();
        }
    }

    #[test]
    fn a_version_is_the_same_as_text() {
        let version = Version { stamp: Stamp::at(5_000), by: u64::MAX, change: 3 };
        assert_eq!(version.to_string().parse(), Ok(version));
        for text in ["", "1", "1-2", "1-2-3-4", "1-2-x", "1-2-100000000"] {
            assert_eq!(text.parse::<Version>(), Err(NotAVersion), "{text}");
        }
    }

    #[test]
    fn a_clock_that_is_far_ahead_sets_no_other() {
        let mut clock = Clock::default();
        assert!(!clock.hear(Stamp::at(11_001), 1_000));
        assert_eq!(clock.next(1_000), Stamp::at(1_000));
        assert!(clock.hear(Stamp::at(11_000), 1_000));
    }

    #[test]
    fn a_clock_that_is_set_back_gives_no_old_stamps() {
        let mut clock = Clock::default();
        let before = clock.next(7_000);
        assert!(clock.next(1_000) > before);
        assert_eq!(clock.now(1_000).ms(), 7_000);
    }
}
