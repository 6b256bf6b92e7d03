//! How much may wait for a server: a bound for all calls of a client together, so that a server that hangs does not fill
//! the memory of its clients.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use ponos_model::error::{Error, ErrorKind, Result};

/// The most calls that wait.
pub(super) const CALLS: usize = 50_000;
/// The most bytes that wait; a call that is alone may have more.
const BYTES: usize = 64 << 20;

/// What waits.
#[derive(Debug, Default)]
pub(super) struct Backpressure {
    calls: AtomicUsize,
    bytes: AtomicUsize,
}

/// The permit of one call; dropped, it is free.
#[derive(Debug)]
pub(super) struct Permit {
    backpressure: Arc<Backpressure>,
    bytes: usize,
}

impl Backpressure {
    /// Takes a permit for a call of this size, unless that exceeds the capacity.
    pub(super) fn enter(self: &Arc<Self>, bytes: usize) -> Option<Permit> {
        let calls = self.calls.fetch_add(1, Ordering::Relaxed);
        let before = self.bytes.fetch_add(bytes, Ordering::Relaxed);
        let permit = Permit { backpressure: self.clone(), bytes };
        (calls < CALLS && (calls == 0 || before + bytes <= BYTES)).then_some(permit)
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        self.backpressure.calls.fetch_sub(1, Ordering::Relaxed);
        self.backpressure.bytes.fetch_sub(self.bytes, Ordering::Relaxed);
    }
}

/// The error for a call that there is no room for.
pub(super) fn full() -> Error {
    let message = format!(
        "{CALLS} calls or {} MiB wait for the server already: wait for some of them before you send more",
        BYTES >> 20
    );
    Error::new(ErrorKind::Limited, message)
}

/// The permit, or the error.
pub(super) fn or_full<T>(permit: Option<T>) -> Result<T> {
    permit.ok_or_else(full)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn there_is_room_for_so_much_and_no_more() {
        let backpressure = Arc::new(Backpressure::default());
        let large = backpressure.enter(BYTES * 2);
        assert!(large.is_some() && backpressure.enter(1).is_none(), "one that is alone may be larger");
        drop(large);
        let places: Vec<_> = (0..CALLS).map(|_| backpressure.enter(10)).collect();
        assert!(places.iter().all(Option::is_some) && backpressure.enter(10).is_none());
        drop(places);
        assert!(backpressure.enter(BYTES).is_some(), "all of it is free again");
    }
}
