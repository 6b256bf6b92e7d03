//! How a connection to a server is made: by TCP, with TLS for `rediss://`, or by a socket of this machine; in a simulation,
//! by the simulator's own lines.

use std::future::Future;
use std::pin::Pin;

use ponos_base::url::RedisUrl;
use ponos_model::error::{Error, Result};
use ponos_net::lending::direct::{self, Direct};
use ponos_net::tls::Tls;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;

use crate::answers;

/// The two halves of a connection, and, if it can be read without the runtime, a handle for that.
pub type Socket = (Box<dyn AsyncRead + Send + Unpin>, Box<dyn AsyncWrite + Send + Unpin>, Option<Direct>);

/// A connection that is being made.
pub type Dialing<'a> = Pin<Box<dyn Future<Output = Result<Socket>> + Send + 'a>>;

/// Makes connections.
pub trait Dial: Send + Sync {
    /// Connects to the server of `url`.
    fn dial<'a>(&'a self, url: &'a RedisUrl) -> Dialing<'a>;
}

/// Connections by TCP, or by a socket of this machine.
#[derive(Debug)]
pub(crate) struct Tcp {
    /// The name that certificates must have, if not that of their host.
    pub(crate) tls_name: Option<String>,
    pub(crate) verifies: bool,
}

impl Dial for Tcp {
    fn dial<'a>(&'a self, url: &'a RedisUrl) -> Dialing<'a> {
        Box::pin(async move {
            let name = self.tls_name.as_ref().unwrap_or(&url.host);
            // The files are read for each connection: certificates are replaced while a client lives.
            let tls = url.tls.as_ref().map(|files| Tls::with(name, files, self.verifies)).transpose()?;
            let connect = async {
                if let Some(path) = &url.socket {
                    return Ok(boxed(direct::connect_local(path).await?));
                }
                let stream = TcpStream::connect((&*url.host, url.port)).await?;
                stream.set_nodelay(true)?;
                // A connection that is given up takes along what it has not sent: a write that came late, after it was
                // sent again on another, would be done twice.
                stream.set_zero_linger()?;
                match tls {
                    None => Ok(boxed(direct::split_tcp(stream)?)),
                    Some(tls) => Ok(halves(tls.connect(stream).await?)),
                }
            };
            connect.await.map_err(|error: std::io::Error| match error.kind() {
                std::io::ErrorKind::Unsupported => Error::invalid(error.to_string()),
                _ => answers::unconnected(error, url),
            })
        })
    }
}

/// A socket that only the runtime reads.
fn halves(stream: impl AsyncRead + AsyncWrite + Send + 'static) -> Socket {
    let (reading, writing) = tokio::io::split(stream);
    (Box::new(reading), Box::new(writing), None)
}

fn boxed((reading, writing, direct): direct::Halves) -> Socket {
    (Box::new(reading), Box::new(writing), direct)
}
