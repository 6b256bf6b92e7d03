//! The crashes that a pending event has been in. A consumer dies with all that it has fetched, so a crash alone gives no event up.

use crate::handler::suspect::Suspicion;

/// The ranks at which an event runs with few other suspects, as the only one, and alone if it is its last delivery.
const FEW: u8 = 2;
const ONLY: u8 = 3;
const ALONE: u8 = 4;

/// What a group remembers of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Crashes {
    /// How many deliveries have ended so.
    pub count: u32,
    /// Rises with each, and is 0 again when a handler survives the event.
    pub rank: u8,
}

impl Crashes {
    /// Adds a crash.
    pub fn add(&mut self, max_deliver: u32) {
        // A low limit asks for few crashes, so the search is slower instead.
        let skips_few = self.rank == FEW - 1 && (1..=ALONE.into()).contains(&max_deliver);
        let least = if skips_few { ONLY } else { 0 };
        self.rank = least.max(self.rank.min(ALONE) + 1);
        self.count = self.count.saturating_add(1);
    }

    /// Of an event that was delivered so often.
    #[must_use]
    pub fn suspicion(self, delivered: u32, max_deliver: u32) -> Suspicion {
        let spare = match self.rank {
            _ if self.is_exhausted(delivered, max_deliver) => return Suspicion::default(),
            ..FEW => return Suspicion::default(),
            FEW => 3,
            ALONE.. if max_deliver > 0 && delivered >= max_deliver - 1 => 0,
            _ => 1,
        };
        Suspicion::after(self.rank.into(), spare)
    }

    /// Whether an event that was delivered so often is given up. Its crashes count only once it has crashed alone.
    #[must_use]
    pub const fn is_exhausted(self, delivered: u32, max_deliver: u32) -> bool {
        let excused = if self.rank > ALONE { 0 } else { self.count };
        max_deliver > 0 && delivered.saturating_sub(excused) >= max_deliver
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// After how many crashes an event is given up.
    fn deaths(max_deliver: u32) -> Option<u32> {
        let mut crashes = Crashes::default();
        (1..50).find(|delivered| {
            let was_alone = crashes.suspicion(delivered - 1, max_deliver).is_last;
            crashes.add(max_deliver);
            assert_eq!(crashes.is_exhausted(*delivered, max_deliver), was_alone);
            was_alone
        })
    }

    #[test]
    fn an_event_is_given_up_only_when_it_has_crashed_alone() {
        assert_eq!([1, 3, 4, 5, 9].map(deaths), [4, 4, 4, 5, 9].map(Some));
        assert_eq!(deaths(0), None);
    }

    #[test]
    fn the_crashes_of_others_leave_an_event_all_its_deliveries() {
        let crashes = Crashes { count: 2, rank: 0 };
        assert_eq!([4, 5].map(|delivered| crashes.is_exhausted(delivered, 3)), [false, true]);
    }
}
