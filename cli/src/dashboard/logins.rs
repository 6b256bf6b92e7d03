//! The limit on wrong logins: ten a minute from each address.

use std::collections::HashMap;
use std::net::IpAddr;
use std::time::{Duration, Instant};

const WRONG: u32 = 10;
pub(super) const WINDOW: Duration = Duration::from_secs(60);

/// With more addresses, the others share one count.
const ADDRESSES: usize = 10_000;

#[derive(Default)]
pub(super) struct WrongLogins {
    /// When the first one of a window came, and how many there were.
    by_address: HashMap<Option<IpAddr>, (Instant, u32)>,
}

impl WrongLogins {
    fn key(&self, address: IpAddr) -> Option<IpAddr> {
        (self.by_address.len() < ADDRESSES || self.by_address.contains_key(&Some(address))).then_some(address)
    }

    /// Whether an address has to wait. Its login is then not even checked, or it could go on guessing.
    pub(super) fn is_locked(&self, address: IpAddr, now: Instant) -> bool {
        self.by_address
            .get(&self.key(address))
            .is_some_and(|(since, count)| *count >= WRONG && now < *since + WINDOW)
    }

    pub(super) fn add(&mut self, address: IpAddr, now: Instant) {
        self.by_address.retain(|_, (since, _)| now < *since + WINDOW);
        self.by_address.entry(self.key(address)).or_insert((now, 0)).1 += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ten_wrong_logins_lock_one_address_for_a_minute() {
        let guesser = IpAddr::from([10, 0, 0, 1]);
        let operator = IpAddr::from([10, 0, 0, 2]);
        let start = Instant::now();
        let mut wrong = WrongLogins::default();
        for _ in 0..WRONG {
            assert!(!wrong.is_locked(guesser, start));
            wrong.add(guesser, start);
        }
        assert!(wrong.is_locked(guesser, start + WINDOW / 2));
        assert!(!wrong.is_locked(operator, start) && !wrong.is_locked(guesser, start + WINDOW));
    }
}
