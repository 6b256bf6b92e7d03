//! The wake-ups of the writer's thread.

use std::io::{self, Read, Write};
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::time::Duration;

use rustix::event::{PollFd, PollFlags, Timespec, poll};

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

    pub(crate) fn wait(&self, changes: Option<&Changes>, longest: Duration) {
        let sources = [self.receiver.as_fd()].into_iter().chain(changes.map(|changes| changes.0.as_fd()));
        let mut sources: Vec<_> =
            sources.map(|source| PollFd::from_borrowed_fd(source, PollFlags::IN)).collect();
        // After an error or a signal the caller looks, as after any sleep.
        _ = poll(&mut sources, Timespec::try_from(longest).ok().as_ref());
        let mut discarded = [0; 256];
        if !sources[0].revents().is_empty() {
            drop((&self.receiver).read(&mut discarded));
        }
        if let Some(changes) = sources.get(1).filter(|changes| !changes.revents().is_empty()) {
            _ = rustix::io::read(changes, &mut discarded);
        }
    }
}

/// Reports the changes of a file.
pub(crate) struct Changes(OwnedFd);

impl Changes {
    /// A user may have only 128 of these by default. Further processes poll.
    #[cfg(target_os = "linux")]
    pub(crate) fn watch(file: &Path) -> Option<Self> {
        use rustix::fs::inotify::{self, CreateFlags, WatchFlags};

        let changes = inotify::init(CreateFlags::CLOEXEC | CreateFlags::NONBLOCK).ok()?;
        inotify::add_watch(&changes, file, WatchFlags::MODIFY).ok()?;
        Some(Self(changes))
    }

    #[cfg(not(target_os = "linux"))]
    pub(crate) const fn watch(_file: &Path) -> Option<Self> {
        None
    }
}
