//! The simulated server against a real one: the same commands give the same answers, byte for byte, and leave the same
//! data. The seed is printed, and `PONOS_SEED` chooses another one.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod cluster;
mod commands;
mod pair;
mod states;
mod traffic;

use pair::Pair;
use ponos_test_support::Chance;

const SEQUENCES: u64 = 150;
const LENGTH: usize = 400;

pub(crate) fn seed() -> u64 {
    let seed = std::env::var("PONOS_SEED").ok().and_then(|seed| seed.parse().ok());
    seed.unwrap_or(1)
}

#[test]
fn random_commands_have_the_same_answers() {
    let seed = seed();
    println!("PONOS_SEED={seed}");
    let mut chance = Chance::new(seed);
    let mut pair = Pair::start(&[]);
    for _ in 0..SEQUENCES {
        let commands: Vec<_> = (0..LENGTH).map(|_| commands::any(&mut chance)).collect();
        pair.compare(&commands);
        pair.compare_data();
        pair.clear();
    }
    println!("{} commands compared", pair.compared);
    assert!(pair.compared > SEQUENCES as usize * LENGTH);
}
