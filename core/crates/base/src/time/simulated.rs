//! The clock and the chance of a simulation: one of each thread that has entered one.
//!
//! Time is that of tokio's clock, which a simulator pauses and which then jumps to the next thing that somebody waits
//! for; chance comes from a seed. So one seed gives one run.

use std::cell::RefCell;

use super::Instant;

/// When simulated time begins, milliseconds since 1970.
const BEGINNING: u64 = 1_700_000_000_000;

thread_local! {
    static WORLD: RefCell<Option<World>> = const { RefCell::new(None) };
}

struct World {
    began: Instant,
    chance: u64,
}

/// As long as it lives, time and chance on this thread are simulated.
#[derive(Debug)]
pub struct Entered(());

/// Has time and chance on this thread simulated; to be called inside the runtime whose clock is paused.
#[must_use]
pub fn enter(seed: u64) -> Entered {
    WORLD.set(Some(World { began: super::now(), chance: seed }));
    Entered(())
}

impl Drop for Entered {
    fn drop(&mut self) {
        WORLD.set(None);
    }
}

pub(super) fn steady_ms() -> Option<u64> {
    WORLD.with_borrow(|world| Some(BEGINNING + super::whole_ms(world.as_ref()?.began.elapsed())))
}

/// The next number of the sequence that the seed begins (splitmix64, Steele, Lea and Flood 2014).
pub(super) fn random_u64() -> Option<u64> {
    WORLD.with_borrow_mut(|world| {
        let chance = &mut world.as_mut()?.chance;
        *chance = chance.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (*chance ^ (*chance >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        Some(mixed ^ (mixed >> 31))
    })
}
