//! The socket of a connection, and the time after which a silent network ends it.

use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use socket2::{SockRef, TcpKeepalive};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::{TcpSocket, TcpStream};

use crate::system::LocalSocket;

/// The system of a receiver takes at least this much that its program has not read.
const LEAST_WINDOW_BYTES: usize = 32 << 10;

pub(crate) type AnySocket = tokio_util::either::Either<Tcp, LocalSocket>;

#[derive(Clone)]
pub(crate) struct TcpSettings {
    pub(crate) keepalive: Option<TcpKeepalive>,
    /// For how long sent bytes may stay unacknowledged.
    pub(crate) user_timeout: Duration,
}

/// A stream whose user time-out is off during large writes. It would also end one that a busy pooler does not read yet.
pub(crate) struct Tcp {
    stream: TcpStream,
    user_timeout: Duration,
    unanswered_bytes: usize,
}

#[cfg(target_os = "linux")]
fn set_user_timeout(socket: &SockRef<'_>, timeout: Option<Duration>) {
    // Some sandboxes lack the option. The time limit of each statement is left then, as on other systems.
    drop(socket.set_tcp_user_timeout(timeout));
}

#[cfg(not(target_os = "linux"))]
const fn set_user_timeout(_socket: &SockRef<'_>, _timeout: Option<Duration>) {}

impl Tcp {
    pub(crate) async fn connect(address: SocketAddr, settings: &TcpSettings) -> io::Result<Self> {
        let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
        socket.set_nodelay(true)?;
        set_user_timeout(&SockRef::from(&socket), Some(settings.user_timeout));
        if let Some(keepalive) = &settings.keepalive {
            SockRef::from(&socket).set_tcp_keepalive(keepalive)?;
        }
        Ok(Self {
            stream: socket.connect(address).await?,
            user_timeout: settings.user_timeout,
            unanswered_bytes: 0,
        })
    }

    fn set_unanswered(&mut self, bytes: usize) {
        let fits = bytes <= LEAST_WINDOW_BYTES;
        if fits != (self.unanswered_bytes <= LEAST_WINDOW_BYTES) {
            set_user_timeout(&SockRef::from(&self.stream), fits.then_some(self.user_timeout));
        }
        self.unanswered_bytes = bytes;
    }
}

impl AsyncRead for Tcp {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        ready!(Pin::new(&mut self.stream).poll_read(context, buffer))?;
        self.set_unanswered(0);
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for Tcp {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let written = ready!(Pin::new(&mut self.stream).poll_write(context, bytes))?;
        let unanswered = self.unanswered_bytes + written;
        self.set_unanswered(unanswered);
        Poll::Ready(Ok(written))
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}

impl Drop for Tcp {
    /// The system then repeats the end of the connection until the network is back, so that the server learns of it.
    fn drop(&mut self) {
        set_user_timeout(&SockRef::from(&self.stream), None);
    }
}
