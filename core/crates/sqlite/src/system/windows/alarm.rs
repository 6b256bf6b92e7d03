//! The wake-ups of the writer's thread.

use std::io;
use std::path::Path;
use std::time::Duration;

use parking_lot::{Condvar, Mutex};

/// Wakes the thread from its own process.
#[derive(Default)]
pub(crate) struct Alarm {
    is_raised: Mutex<bool>,
    raising: Condvar,
}

impl Alarm {
    pub(crate) fn new() -> io::Result<Self> {
        Ok(Self::default())
    }

    pub(crate) fn raise(&self) {
        *self.is_raised.lock() = true;
        self.raising.notify_one();
    }

    pub(crate) fn wait(&self, _changes: Option<&Changes>, longest: Duration) {
        let mut is_raised = self.is_raised.lock();
        self.raising.wait_while_for(&mut is_raised, |is_raised| !*is_raised, longest);
        *is_raised = false;
    }
}

/// Windows reports a change only when it reaches the disk, so its clients poll.
pub(crate) enum Changes {}

impl Changes {
    pub(crate) const fn watch(_file: &Path) -> Option<Self> {
        None
    }
}
