//! The calls of an event loop that watches file descriptors.

use std::io;

use ponos::Result;

use crate::bell::Bell;
use crate::calls::Calls;
use crate::plain::Plain;

/// Calls whose file descriptor is readable when there are answers.
#[derive(Debug)]
pub struct Watched<W> {
    /// The calls.
    pub calls: Calls<W>,
    bell: Bell,
}

impl<W> Watched<W> {
    /// Those of a new loop.
    ///
    /// # Errors
    /// Those of the system, if it has no file descriptor left.
    pub fn new() -> io::Result<Self> {
        let (bell, ring) = Bell::new()?;
        Ok(Self { calls: Calls::new(ring), bell })
    }

    /// What the loop has to watch.
    pub fn fd(&self) -> i32 {
        self.bell.fd()
    }

    /// As [`Calls::drain`]; to be called when the file descriptor is readable.
    pub fn drain(&self) -> impl Iterator<Item = (u64, Option<W>, Result<Plain>)> {
        self.bell.clear();
        self.calls.drain()
    }

    /// As [`Calls::close`]; from now on nothing rings.
    pub fn close(&self) {
        self.bell.close();
        self.calls.close();
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read as _;

    use super::*;
    use crate::submit::Submitted;
    use crate::submit::tests::{ask, map};

    #[test]
    fn an_answer_makes_it_readable_until_it_is_taken() {
        let (watched, map) = (Watched::new().expect("file descriptors"), map("watched"));
        watched.bell.0.set_nonblocking(false).expect("a flag");
        let (call, Submitted::Pending(cancel)) =
            watched.calls.begin(&map, "map.wait_for", vec![Plain::Int(1)])
        else {
            panic!("ready")
        };
        watched.calls.wait(call, cancel, "who");
        ask(&map, "map.set", ["k".into(), "v".into()]);
        // Blocks until it is readable.
        let answers: Vec<_> =
            watched.drain().map(|(call, who, result)| (call, who, result.is_ok())).collect();
        assert_eq!(answers, [(call, Some("who"), true)]);
        watched.bell.0.set_nonblocking(true).expect("a flag");
        let silent = (&watched.bell.0).read(&mut [0]).expect_err("nothing rings");
        assert_eq!(silent.kind(), io::ErrorKind::WouldBlock);
    }
}
