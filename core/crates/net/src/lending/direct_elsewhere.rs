//! Takes the place of `direct.rs` on other systems than Unix: there only the runtime reads a socket.

use std::io::{Error, ErrorKind, Result};
use std::path::Path;
use std::time::Duration;

use tokio::io::{ReadHalf, WriteHalf};
use tokio::net::TcpStream;

pub type Halves = (ReadHalf<TcpStream>, WriteHalf<TcpStream>, Option<Direct>);

pub async fn connect_local(_path: impl AsRef<Path>) -> Result<Halves> {
    Err(Error::new(
        ErrorKind::Unsupported,
        "ponos has no Unix sockets on Windows: name a host, as in redis://localhost",
    ))
}

pub fn split_tcp(stream: TcpStream) -> Result<Halves> {
    let (reading, writing) = tokio::io::split(stream);
    Ok((reading, writing, None))
}

/// No socket can be lent.
#[derive(Clone, Debug)]
pub enum Direct {}

pub type Loan = Direct;

impl Direct {
    pub fn borrow(&self) -> Option<Loan> {
        match *self {}
    }

    pub fn read(&self, _: &mut [u8]) -> Result<usize> {
        match *self {}
    }

    pub fn wait(&self, _: Duration) -> bool {
        match *self {}
    }
}

pub fn wait_for_any(_: &[Loan], _: Duration) -> bool {
    false
}
