//! Windows, which has neither forks nor SIGPIPE. Its event loops can watch only sockets.

use std::io;
pub(crate) use std::net::TcpStream as LocalStream;
use std::net::{Ipv4Addr, TcpListener};
use std::os::windows::io::AsRawSocket;

pub(crate) fn stream_pair() -> io::Result<(LocalStream, LocalStream)> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let sender = LocalStream::connect(listener.local_addr()?)?;
    sender.set_nodelay(true)?;
    loop {
        // Another program may have connected first.
        let (receiver, peer) = listener.accept()?;
        if peer == sender.local_addr()? {
            return Ok((receiver, sender));
        }
    }
}

/// Only the lower 32 bits of a handle are significant.
pub(crate) fn descriptor(stream: &LocalStream) -> i32 {
    stream.as_raw_socket() as i32
}

/// # Safety
/// It has no conditions here.
#[allow(unsafe_code, reason = "it has the signature of Unix")]
pub(crate) const unsafe fn after_fork(_handler: extern "C" fn()) -> bool {
    true
}

pub(crate) const fn block_broken_pipes() {}
