//! A file descriptor that wakes a language's own event loop or poller.

use std::io::{self, Read as _, Write as _};
use std::net::Shutdown;

use crate::system::{self, LocalStream};

/// It is readable from a ring until it is cleared.
#[derive(Debug)]
pub(crate) struct Bell(pub(crate) LocalStream);

impl Bell {
    /// A bell, and the function that rings it. That function never waits.
    pub(crate) fn new() -> io::Result<(Self, impl Fn() + Send + Sync + 'static)> {
        let (bell, rope) = system::stream_pair()?;
        bell.set_nonblocking(true)?;
        rope.set_nonblocking(true)?;
        // That it is full means that it was rung already.
        Ok((Self(bell), move || drop((&rope).write_all(&[1]))))
    }

    pub(crate) fn fd(&self) -> i32 {
        system::descriptor(&self.0)
    }

    /// To be called before the answers are taken: one that comes in between rings again.
    pub(crate) fn clear(&self) {
        drop((&self.0).read(&mut [0; 64]));
    }

    /// From now on nothing rings.
    pub(crate) fn close(&self) {
        drop(self.0.shutdown(Shutdown::Both));
    }
}
