//! Connections to the servers of a registry. Each failure moves on to the next server.

use std::sync::atomic::{AtomicUsize, Ordering};

use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;

use crate::error::{Error, Result};
use crate::tls::Tls;
use crate::url::{TlsFiles, host_of};

pub(super) trait Socket: AsyncRead + AsyncWrite + Send + Unpin {}

impl<S: AsyncRead + AsyncWrite + Send + Unpin> Socket for S {}

pub(super) struct Dialer {
    /// What errors call the registry.
    name: &'static str,
    servers: Vec<String>,
    tls: Option<TlsFiles>,
    turn: AtomicUsize,
}

impl Dialer {
    /// # Errors
    /// `Invalid` if the files of TLS cannot be read.
    pub(super) fn new(name: &'static str, servers: Vec<String>, tls: Option<TlsFiles>) -> Result<Self> {
        tls.as_ref().map(|files| Tls::new(host_of(&servers[0]), files)).transpose()?;
        Ok(Self { name, servers, tls, turn: AtomicUsize::new(0) })
    }

    /// The server that was dialled last.
    pub(super) fn server(&self) -> &str {
        &self.servers[self.turn.load(Ordering::Relaxed) % self.servers.len()]
    }

    /// Connects to the next server. Certificates are read each time: they may have been renewed.
    pub(super) async fn dial(&self) -> Result<Box<dyn Socket>> {
        self.turn.fetch_add(1, Ordering::Relaxed);
        let server = self.server();
        let socket = TcpStream::connect(server).await.map_err(|error| self.failed(error))?;
        socket.set_nodelay(true).map_err(|error| self.failed(error))?;
        let Some(files) = &self.tls else { return Ok(Box::new(socket)) };
        let encrypted = Tls::new(host_of(server), files)?.connect(socket).await;
        Ok(Box::new(
            encrypted.map_err(|error| self.failed(format!("TLS has failed: {error}; check registry_ca")))?,
        ))
    }

    /// The error for a call that may work later.
    pub(super) fn failed(&self, why: impl std::fmt::Display) -> Error {
        Error::unavailable(self.about(why))
    }

    /// The error for a call that needs other settings.
    pub(super) fn refused(&self, why: impl std::fmt::Display) -> Error {
        Error::invalid(self.about(why))
    }

    /// A server may have written the reason.
    fn about(&self, why: impl std::fmt::Display) -> String {
        let why: String =
            why.to_string().chars().take(400).map(|c| if c.is_control() { ' ' } else { c }).collect();
        format!("{} at {}: {why}", self.name, self.server())
    }
}
