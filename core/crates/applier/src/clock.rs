//! The server's clock, as well as a client knows it.

use std::sync::atomic::{AtomicI64, Ordering};

use ponos_base::time;

/// The offset of the server's clock from this process's steady one, in milliseconds.
#[derive(Debug, Default)]
pub(crate) struct Clock(AtomicI64);

impl Clock {
    pub(crate) fn now(&self) -> u64 {
        time::steady_ms().saturating_add_signed(self.0.load(Ordering::Relaxed))
    }

    /// Takes in the server's time from an answer to a call that began at `asked`, by the steady clock. It corrects the clock only as
    /// far as that proves it wrong, so a slow answer does not set it back.
    pub(crate) fn observe(&self, asked: u64, server: u64) {
        let most = server as i64 - asked as i64;
        let least = (server as i64 - time::steady_ms() as i64).min(most);
        self.0.store(self.0.load(Ordering::Relaxed).clamp(least, most), Ordering::Relaxed);
    }
}
