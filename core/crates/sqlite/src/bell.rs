//! The sleep of the writer's thread. A command of its own process ends it, and so does a commit of another one.

use std::io::{self, Read, Write};
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::time::Duration;

use rustix::event::{PollFd, PollFlags, Timespec, poll};

/// A process can be killed between its commit and its ring, so a sleep is never longer.
const LONGEST: Duration = Duration::from_secs(1);
/// Where the system does not report changes of a file, the pause between two looks doubles from the first to the second of these.
const POLLS: (Duration, Duration) = (Duration::from_millis(1), Duration::from_millis(16));

/// Wakes the thread from its own process.
pub(crate) struct Alarm {
    sender: UnixStream,
    receiver: UnixStream,
}

impl Alarm {
    pub(crate) fn new() -> io::Result<Self> {
        let (sender, receiver) = UnixStream::pair()?;
        sender.set_nonblocking(true)?;
        receiver.set_nonblocking(true)?;
        Ok(Self { sender, receiver })
    }

    pub(crate) fn raise(&self) {
        // If the socket is full, the thread wakes anyway.
        drop((&self.sender).write(&[0]));
    }
}

/// Rings when another process has changed the lock file.
pub(crate) struct Bell {
    changes: Option<OwnedFd>,
    pause: Duration,
}

impl Bell {
    pub(crate) fn new(lock_file: &Path) -> Self {
        Self { changes: watch(lock_file), pause: POLLS.0 }
    }

    /// Sleeps until the alarm is raised or it is time to look for commits. `was_active` says whether the last look found any.
    pub(crate) fn wait(&mut self, alarm: &Alarm, is_listening: bool, was_active: bool) {
        self.pause = if was_active { POLLS.0 } else { (2 * self.pause).min(POLLS.1) };
        let changes = self.changes.as_ref().filter(|_| is_listening);
        let longest = if is_listening && changes.is_none() { self.pause } else { LONGEST };
        let sources = [alarm.receiver.as_fd()].into_iter().chain(changes.map(AsFd::as_fd));
        let mut sources: Vec<_> =
            sources.map(|source| PollFd::from_borrowed_fd(source, PollFlags::IN)).collect();
        // After an error or a signal the caller looks, as after any sleep.
        _ = poll(&mut sources, Timespec::try_from(longest).ok().as_ref());
        let mut discarded = [0; 256];
        if !sources[0].revents().is_empty() {
            drop((&alarm.receiver).read(&mut discarded));
        }
        if let Some(changes) = sources.get(1).filter(|changes| !changes.revents().is_empty()) {
            _ = rustix::io::read(changes, &mut discarded);
        }
    }
}

/// A user may have only 128 of these by default. Further processes poll.
#[cfg(target_os = "linux")]
fn watch(file: &Path) -> Option<OwnedFd> {
    use rustix::fs::inotify::{self, CreateFlags, WatchFlags};

    let changes = inotify::init(CreateFlags::CLOEXEC | CreateFlags::NONBLOCK).ok()?;
    inotify::add_watch(&changes, file, WatchFlags::MODIFY).ok()?;
    Some(changes)
}

#[cfg(not(target_os = "linux"))]
const fn watch(_file: &Path) -> Option<OwnedFd> {
    None
}
