//! The round trips of a ring with one caller, without the ring: plain TCP to processes that send back what they get.
//!
//! A peer whose threads sleep while they wait needs at least this time.

use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use ponos::{Error, Result};
use ponos_test_support::free_address;
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Mutex;

use super::callers::repeat;
use super::remote::Remote;
use crate::sample::Sample;

/// How the URL of such a process begins.
pub(super) const SCHEME: &str = "tcp://";

/// The other peers of a ring of four.
const OTHERS: usize = 3;

/// About as many bytes as a request or an answer with a value of 100 bytes.
const BYTES: usize = 150;

/// The size of a buffer. After a read that fills it, the runtime would try another one in vain.
const ROOM: usize = 2 * BYTES;

/// How long a process may take to listen, and how often that is tried.
const START: Duration = Duration::from_secs(10);
const AGAIN: Duration = Duration::from_millis(10);

/// A read with one copy, where a quarter of the keys need no round trip; and a majority write, which needs two with one other owner.
pub(super) async fn all() -> Result<[Sample; 2]> {
    let addresses: Vec<String> = std::iter::repeat_with(free_address).take(OTHERS).collect();
    let _others: Vec<Remote> = addresses.iter().map(|at| Remote::start(&format!("{SCHEME}{at}"))).collect();
    let mut connections = Vec::new();
    for address in &addresses {
        connections.push(Mutex::new(connect(address).await.map_err(fault)?));
    }
    let connections: Arc<[Mutex<TcpStream>]> = connections.into();
    Ok([calls(connections.clone(), OTHERS + 1, 1).await?, calls(connections, OTHERS, 2).await?])
}

/// Calls that go to so many peers in turn. A peer without a connection is the caller's own.
async fn calls(connections: Arc<[Mutex<TcpStream>]>, peers: usize, trips: usize) -> Result<Sample> {
    let call = move |_, number: usize| {
        let connections = connections.clone();
        async move {
            let Some(connection) = connections.get(number % peers) else { return Ok(()) };
            let (mut connection, mut bytes) = (connection.lock().await, [0; ROOM]);
            for _ in 0..trips {
                connection.write_all(&bytes[..BYTES]).await.map_err(fault)?;
                if connection.read(&mut bytes).await.map_err(fault)? != BYTES {
                    return Err(fault("an answer is not whole"));
                }
            }
            Ok(())
        }
    };
    let mut sample = repeat(1, call).await?.sample("echo");
    sample.params.insert("trips".to_owned(), json!(trips));
    Ok(sample)
}

async fn connect(address: &str) -> io::Result<TcpStream> {
    let start = Instant::now();
    loop {
        match TcpStream::connect(address).await {
            Ok(connection) => return connection.set_nodelay(true).map(|()| connection),
            Err(error) if start.elapsed() > START => return Err(error),
            Err(_) => tokio::time::sleep(AGAIN).await,
        }
    }
}

/// The other end, for one connection.
pub(super) async fn serve(address: String) -> io::Result<()> {
    let (mut connection, _) = TcpListener::bind(address).await?.accept().await?;
    connection.set_nodelay(true)?;
    let mut bytes = [0; ROOM];
    while let count @ 1.. = connection.read(&mut bytes).await? {
        connection.write_all(&bytes[..count]).await?;
    }
    Ok(())
}

fn fault(error: impl std::fmt::Display) -> Error {
    Error::internal(format!("the echo has failed: {error}"))
}
