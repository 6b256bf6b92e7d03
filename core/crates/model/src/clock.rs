//! The time of an engine, as its clients keep it together: it goes on evenly whatever the clocks of machines do.
//!
//! A server gives the time of its wall clock, which somebody may set. So its time is taken once, and goes on from there by
//! the monotonic clock of each client. When the server's clock has jumped, the difference is kept with the data as a
//! *skew*, for clients that come later. A client that connects just after a jump, before any has noticed it, has the wrong
//! time until it is written down at the server: of two notes that disagree, the one that has been there longer is right.
//! Only small differences are followed: clocks of different machines never run alike.
//!
//! A machine that slept has a monotonic clock that stood still: the server then seems to have jumped, and so does the
//! machine's own wall clock, by as much. In that case the server is followed.

/// How far two looks at the same time may be apart, in milliseconds, beside the time that the asking took.
const JUMP: u64 = 1_000;

/// What a client knows of the engine's time. All times are milliseconds; those `here` are of its monotonic clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Clock {
    /// What to add to the time here to get the engine's.
    offset: i64,
    /// The last note of other clients.
    heard: Told,
    /// The note before that one. It comes back if the server loses its latest writes.
    former: Told,
    /// The last note of this client.
    said: Told,
    /// When it began.
    born: u64,
    /// When it was asked for the answer that the offset rests on.
    asked: u64,
    /// How long that answer took: so far the offset may be off.
    unsure: u64,
    /// How far the wall clock here was ahead of the monotonic one when the server was asked last.
    ahead: i64,
}

/// A note of the clients about a server's clock, for each other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Told {
    /// What to add to it to get the engine's time.
    pub skew: i64,
    /// How long the client that says so had been there.
    pub age: u64,
}

/// The answer to a question for the time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sample {
    /// When it was asked, here.
    pub asked: u64,
    /// When the answer came, here.
    pub answered: u64,
    /// The server's wall clock.
    pub server: u64,
    /// The wall clock here.
    pub wall: u64,
}

const fn minus(one: u64, other: u64) -> i64 {
    one.wrapping_sub(other).cast_signed()
}

impl Clock {
    /// Begins with the time of a server, and with what other clients have written about its clock.
    #[must_use]
    pub const fn begin(sample: &Sample, told: Told) -> Self {
        let here = u64::midpoint(sample.asked, sample.answered);
        Self {
            offset: minus(sample.server, here) + told.skew,
            heard: told,
            former: told,
            said: told,
            born: sample.asked,
            asked: sample.asked,
            unsure: sample.answered.saturating_sub(sample.asked),
            ahead: minus(sample.wall, sample.answered),
        }
    }

    /// The engine's time.
    #[must_use]
    pub const fn now(&self, here: u64) -> u64 {
        here.saturating_add_signed(self.offset)
    }

    /// What to add to the time here to get the engine's.
    #[must_use]
    pub const fn offset(&self) -> i64 {
        self.offset
    }

    /// The newest note that it has read or written; nothing if the server's clock has never jumped.
    #[must_use]
    pub fn note(&self) -> Option<Told> {
        [self.heard, self.said].into_iter().find(|told| *told != Told::default())
    }

    /// The note that another server needs, if the one that it has gives another time.
    #[must_use]
    pub const fn correct(&self, sample: &Sample, told: Told) -> Option<Told> {
        let other = Self::begin(sample, told);
        let difference = other.offset - self.offset;
        if difference.unsigned_abs() <= JUMP + other.unsure + self.unsure {
            return None;
        }
        Some(Told { skew: told.skew - difference, age: sample.answered.saturating_sub(self.born) })
    }

    /// As if so much time had passed.
    pub const fn pass(&mut self, time: i64) {
        self.offset += time;
    }

    /// Takes in the server's time, and the skew that clients have stored. Returns a new skew to store if that one is wrong.
    pub fn learn(&mut self, sample: &Sample, told: Told) -> Option<Told> {
        if sample.asked < self.asked {
            return None; // an answer that was overtaken may be of the time before a jump
        }
        let fresh = Self::begin(sample, told);
        let (difference, moved) = (fresh.offset - self.offset, fresh.ahead - self.ahead);
        let tolerated = JUMP + fresh.unsure + self.unsure;
        let slept = moved > JUMP.cast_signed() && (moved - difference).unsigned_abs() <= tolerated;
        // A new note was written after the last look.
        let has_changed = ![self.heard, self.former, self.said].contains(&told);
        let knows_better = has_changed && told.age > self.asked.saturating_sub(self.born);
        if told != self.heard {
            self.former = self.heard;
        }
        (self.heard, self.asked, self.ahead) = (told, sample.asked, fresh.ahead);
        if difference.unsigned_abs() <= tolerated || slept || knows_better {
            (self.offset, self.unsure) = (fresh.offset, fresh.unsure);
            return None;
        }
        let age = sample.answered.saturating_sub(self.born);
        self.said = Told { skew: told.skew - difference, age };
        Some(self.said)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: u64 = 3_600_000;

    const NONE: Told = Told { skew: 0, age: 0 };

    const fn sample(here: u64, server: u64, wall: u64) -> Sample {
        Sample { asked: here, answered: here + 10, server, wall }
    }

    #[test]
    fn a_jump_of_the_servers_clock_moves_no_time() {
        for jumped in [10 * HOUR + HOUR, 10 * HOUR - HOUR] {
            let mut clock = Clock::begin(&sample(100, 10 * HOUR, 7 * HOUR), NONE);
            let before = clock.now(1_000);
            let said = clock.learn(&sample(1_100, jumped + 1_000, 7 * HOUR + 1_000), NONE);
            let told = said.expect("others have to know");
            assert_eq!(clock.now(2_000), before + 1_000);
            let later = Clock::begin(&sample(5_000, jumped + 2_000, 99), told);
            assert_eq!(later.now(5_005), clock.now(2_105), "who comes later has the same time");
            let next = sample(3_100, jumped + 3_000, 7 * HOUR + 3_000);
            assert!(clock.learn(&next, told).is_none(), "once is enough");
            let next = sample(4_100, jumped + 4_000, 7 * HOUR + 4_000);
            assert!(clock.learn(&next, NONE).is_some(), "unless it was not taken, or is lost");
            assert_eq!(clock.now(5_000), before + 4_000);
        }
    }

    #[test]
    fn who_comes_between_a_jump_and_its_discovery_goes_along_when_it_is_told() {
        let mut old = Clock::begin(&sample(100, 10 * HOUR, 7 * HOUR), NONE);
        let jumped = sample(5_100, 11 * HOUR + 5_000, 7 * HOUR + 5_000);
        let mut new = Clock::begin(&jumped, NONE);
        let next = sample(6_100, 11 * HOUR + 6_000, 7 * HOUR + 6_000);
        assert!(new.learn(&next, NONE).is_none(), "it cannot know");
        let told = old.learn(&next, NONE).expect("the old one knows");
        assert!(new.learn(&sample(7_100, 11 * HOUR + 7_000, 7 * HOUR + 7_000), told).is_none());
        assert_eq!(new.now(8_000), old.now(8_000));
    }

    #[test]
    fn what_a_newcomer_says_moves_nobody_who_was_there_before() {
        let mut old = Clock::begin(&sample(100, 10 * HOUR, 7 * HOUR), NONE);
        assert!(old.learn(&sample(60_100, 10 * HOUR + 60_000, 7 * HOUR + 60_000), NONE).is_none());
        let wrong = Told { skew: -5_000_000, age: 2_000 };
        let before = old.now(61_000);
        assert!(old.learn(&sample(61_100, 10 * HOUR + 61_000, 7 * HOUR + 61_000), wrong).is_some());
        assert_eq!(old.now(61_000), before);
    }

    #[test]
    fn a_note_that_a_failover_brings_back_is_no_news() {
        let first = Told { skew: HOUR.cast_signed(), age: 500_000 };
        let mut clock = Clock::begin(&sample(100, 9 * HOUR, 7 * HOUR), first);
        let before = clock.now(9_000);
        let jumped = |passed| sample(100 + passed, 10 * HOUR + passed, 7 * HOUR + passed);
        let second = clock.learn(&jumped(1_000), first).expect("the clock has jumped again");
        assert!(clock.learn(&jumped(2_000), second).is_none());
        let third = clock.learn(&jumped(3_000), first);
        assert_eq!(clock.now(9_000), before);
        assert_eq!(third.map(|told| told.skew), Some(second.skew));
    }

    #[test]
    fn an_answer_that_was_overtaken_is_of_the_past() {
        let mut clock = Clock::begin(&sample(100, 10 * HOUR, 7 * HOUR), NONE);
        assert!(clock.learn(&sample(2_100, 11 * HOUR + 2_000, 7 * HOUR + 2_000), NONE).is_some());
        let known = clock;
        let before =
            Sample { asked: 1_000, answered: 5_000, server: 10 * HOUR + 1_000, wall: 7 * HOUR + 4_900 };
        assert!(clock.learn(&before, NONE).is_none());
        assert_eq!(clock, known);
    }

    #[test]
    fn a_slow_answer_is_no_jump_and_neither_is_the_next_that_is_fast() {
        let slow = Sample { asked: 100, answered: 8_100, server: 10 * HOUR + 8_100, wall: 7 * HOUR + 8_100 };
        let mut clock = Clock::begin(&slow, NONE);
        assert!(clock.learn(&sample(9_100, 10 * HOUR + 9_100, 7 * HOUR + 9_100), NONE).is_none());
        assert_eq!(clock.now(9_105), 10 * HOUR + 9_100);
    }

    #[test]
    fn a_jump_of_the_clients_wall_clock_is_nothing() {
        let mut clock = Clock::begin(&sample(100, 10 * HOUR, 7 * HOUR), NONE);
        let before = clock.now(5);
        assert!(clock.learn(&sample(1_100, 10 * HOUR + 1_000, 9 * HOUR), NONE).is_none());
        assert_eq!(clock.now(5), before);
    }

    #[test]
    fn a_note_on_another_server_gives_the_same_time() {
        let clock = Clock::begin(&sample(100, 10 * HOUR, 7 * HOUR), NONE);
        assert!(clock.correct(&sample(1_100, 10 * HOUR + 1_300, 0), NONE).is_none());
        let ahead = sample(1_100, 11 * HOUR + 1_000, 0);
        let told = clock.correct(&ahead, NONE).expect("its clock is an hour ahead");
        assert_eq!(Clock::begin(&ahead, told).now(2_000), clock.now(2_000));
        assert!(clock.correct(&ahead, told).is_none());
    }

    #[test]
    fn small_differences_are_followed() {
        let mut clock = Clock::begin(&sample(100, 10 * HOUR, 7 * HOUR), NONE);
        assert!(clock.learn(&sample(1_100, 10 * HOUR + 1_040, 7 * HOUR + 1_000), NONE).is_none());
        assert_eq!(clock.now(1_105), 10 * HOUR + 1_040);
    }

    #[test]
    fn a_clock_that_client_and_server_share_is_not_followed_back() {
        let mut clock = Clock::begin(&sample(100, 10 * HOUR, 10 * HOUR), NONE);
        assert!(clock.learn(&sample(1_100, 9 * HOUR, 9 * HOUR), NONE).is_some());
        assert_eq!(clock.now(1_105), 10 * HOUR + 1_000);
    }

    #[test]
    fn a_machine_that_slept_follows_the_server() {
        let mut clock = Clock::begin(&sample(100, 10 * HOUR, 7 * HOUR), NONE);
        assert!(clock.learn(&sample(1_100, 12 * HOUR, 9 * HOUR), NONE).is_none());
        assert_eq!(clock.now(1_105), 12 * HOUR);
    }
}
