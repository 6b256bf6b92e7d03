//! The backend of `memory://`: all rows in a buffer under one lock.

use std::future::ready;
use std::sync::Arc;

use parking_lot::Mutex;

use crate::backend::{Backend, Found, Query, Reply, Subscriber};
use crate::machine::{self, Answer, Command};
use crate::rows::Buffer;
use crate::transaction::Moment;

/// A store in this process.
pub struct MemoryBackend<C> {
    rows: Mutex<Buffer>,
    subscriber: Arc<dyn Subscriber>,
    clock: C,
}

impl<C: Fn() -> u64> MemoryBackend<C> {
    /// An empty store.
    pub fn new(subscriber: Arc<dyn Subscriber>, clock: C) -> Self {
        Self { rows: Mutex::default(), subscriber, clock }
    }

    /// It loses nothing while it exists, so it has one run.
    fn moment(&self) -> Moment {
        Moment { now: (self.clock)(), run: 1 }
    }
}

impl<C: Fn() -> u64 + Send + Sync> Backend for MemoryBackend<C> {
    fn now(&self) -> u64 {
        (self.clock)()
    }

    fn apply(&self, command: Command) -> Reply<'_, Answer> {
        let mut rows = self.rows.lock();
        let answer = machine::apply(None, &mut rows, self.moment(), &command).map(|(answer, notices)| {
            // Under the lock, so that notices keep the order of their commands.
            self.subscriber.notify(&notices);
            answer
        });
        drop(rows);
        Box::pin(ready(answer))
    }

    fn read(&self, query: Query) -> Reply<'_, Found> {
        let found = query(&*self.rows.lock(), self.moment());
        Box::pin(ready(found))
    }
}
