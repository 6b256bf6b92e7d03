//! Loopback ports for tests that run side by side.

use std::net::{TcpListener, UdpSocket};
use std::ops::Range;

use parking_lot::Mutex;

/// These are below the ports of outgoing connections, one of which could take a port before its server does.
const PORTS: Range<u16> = 10_000..32_000;

/// How many ports a process reserves at a time.
const BLOCK: u16 = 20;

/// The ports of this process. No other test takes them, also not while their server is down.
struct Reserved {
    unused: Range<u16>,
    /// The UDP socket on the first port of a block is its lock, which ends with the process.
    locks: Vec<UdpSocket>,
}

impl Reserved {
    fn add_block(&mut self) {
        let blocks = PORTS.step_by(BLOCK.into());
        // Processes begin at different blocks, so that a port is not used again at once.
        let start = std::process::id() as usize % blocks.len();
        let mut candidates = blocks.clone().skip(start).chain(blocks);
        let try_lock = |first| Some((first, UdpSocket::bind(("127.0.0.1", first)).ok()?));
        let (first, lock) = candidates.find_map(try_lock).expect("a free block of ports");
        self.unused = first..first + BLOCK;
        self.locks.push(lock);
    }
}

/// A port on which nothing listens, reserved until this process ends.
///
/// # Panics
/// If there is none.
#[must_use]
pub fn free_port() -> u16 {
    static RESERVED: Mutex<Reserved> = Mutex::new(Reserved { unused: 0..0, locks: Vec::new() });
    let mut reserved = RESERVED.lock();
    loop {
        match reserved.unused.find(|port| TcpListener::bind(("127.0.0.1", *port)).is_ok()) {
            Some(port) => return port,
            None => reserved.add_block(),
        }
    }
}

/// The loopback address of a [`free_port`].
#[must_use]
pub fn free_address() -> String {
    format!("127.0.0.1:{}", free_port())
}
