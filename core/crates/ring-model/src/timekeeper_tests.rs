//! The clocks of a peer through restarts.

use super::{Moment, Timekeeper};

const WALL_MS: u64 = 1_700_000_000_000;

#[test]
fn restarts_without_a_majority_count_the_time_only_once() {
    let mut timekeeper = Timekeeper::default();
    timekeeper.advance(Moment { here: 1_000, wall: WALL_MS });
    timekeeper.set();
    for minutes in 1..=5 {
        timekeeper = Timekeeper::restored(timekeeper.to_save(), 2_000);
        timekeeper.advance(Moment { here: 7, wall: WALL_MS + minutes * 60_000 });
        assert_eq!(timekeeper.now().here, 1_000 + minutes * 60_000);
    }
}
