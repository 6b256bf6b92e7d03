//! The sleep of the writer's thread. A command of its own process ends it, and so does a commit of another one.

use std::path::Path;
use std::time::Duration;

use crate::system::{Alarm, Changes};

/// A process can be killed between its commit and its ring, so a sleep is never longer.
const LONGEST: Duration = Duration::from_secs(1);
/// Where the system does not report changes of a file, the pause between two looks doubles from the first to the second of these.
const POLLS: (Duration, Duration) = (Duration::from_millis(1), Duration::from_millis(16));

/// Rings when another process has changed the lock file.
pub(crate) struct Bell {
    changes: Option<Changes>,
    pause: Duration,
}

impl Bell {
    pub(crate) fn new(lock_file: &Path) -> Self {
        Self { changes: Changes::watch(lock_file), pause: POLLS.0 }
    }

    /// Sleeps until the alarm is raised or it is time to look for commits. `was_active` says whether the last look found any.
    pub(crate) fn wait(&mut self, alarm: &Alarm, is_listening: bool, was_active: bool) {
        self.pause = if was_active { POLLS.0 } else { (2 * self.pause).min(POLLS.1) };
        let changes = self.changes.as_ref().filter(|_| is_listening);
        let longest = if is_listening && changes.is_none() { self.pause } else { LONGEST };
        alarm.wait(changes, longest);
    }
}
