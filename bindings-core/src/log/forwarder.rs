//! Passes log records to the host on a thread that exists only while there are some. So a healthy program has no thread for its log.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

use ponos::Result;

use super::{Logs, Record, unknown_level};
use crate::runtime::{self, Held};

/// Forwards records until it is stopped or dropped.
#[derive(Debug)]
pub struct Forwarder(Held<Arc<Logs>>);

struct Writer<W> {
    write: W,
    /// How many records have come since the thread last looked. It runs while this is above 0.
    news: AtomicUsize,
}

impl Forwarder {
    /// Calls `write` with the records up to `level`, in their order. It may wait, and run code of the host.
    ///
    /// # Errors
    /// `Invalid` for an unknown level.
    pub fn start(level: &str, write: impl Fn(Vec<Record>) + Send + Sync + 'static) -> Result<Self> {
        runtime::watch_forks();
        let writer = Arc::new(Writer { write, news: AtomicUsize::new(0) });
        let logs = Logs::listen_and(level, move |logs| writer.wake(logs));
        Ok(Self(Held::new(logs.ok_or_else(|| unknown_level(level))?)))
    }

    /// Returns the records that were not written. In a forked child those are the parent's, and none are returned.
    #[must_use]
    pub fn stop(&self) -> Vec<Record> {
        super::stop(self.0.read().number.load(Ordering::Relaxed));
        self.0.get().map(|logs| logs.stop()).unwrap_or_default()
    }
}

impl<W: Fn(Vec<Record>) + Send + Sync + 'static> Writer<W> {
    fn wake(self: &Arc<Self>, logs: Arc<Logs>) {
        if self.news.fetch_add(1, Ordering::SeqCst) > 0 {
            return;
        }
        let writer = self.clone();
        if thread::Builder::new().name("ponos-log".into()).spawn(move || writer.run(&logs)).is_err() {
            self.news.store(0, Ordering::SeqCst); // the next record tries again
        }
    }

    fn run(&self, logs: &Logs) {
        // The end of the process waits for this. After that, `stop` returns the records.
        while let Ok(_inside) = runtime::Inside::begin() {
            let seen = self.news.load(Ordering::SeqCst);
            (self.write)(logs.take());
            if self.news.fetch_sub(seen, Ordering::SeqCst) == seen {
                return;
            }
        }
    }
}
