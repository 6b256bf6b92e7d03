//! Connections to the servers of a registry. Each failure moves on to the next server.

use std::error::Error as StdError;
use std::io;
use std::sync::atomic::{AtomicUsize, Ordering};

use ponos_base::time::{self, Instant};
use ponos_base::url::{TlsFiles, host_of};
use ponos_model::error::{Error, Result};
use ponos_net::tls::Tls;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;

/// What Ponos calls itself in requests.
pub(super) const USER_AGENT: &str = concat!("ponos/", env!("CARGO_PKG_VERSION"));

pub(super) trait Socket: AsyncRead + AsyncWrite + Send + Unpin {}

impl<S: AsyncRead + AsyncWrite + Send + Unpin> Socket for S {}

pub(super) struct Dialer {
    /// What errors call the registry.
    name: &'static str,
    servers: Vec<String>,
    tls: Option<TlsFiles>,
    /// Whether the servers speak HTTP/2.
    is_http2: bool,
    next_server: AtomicUsize,
}

impl Dialer {
    /// # Errors
    /// `Invalid` if the files of TLS cannot be read.
    pub(super) fn new(name: &'static str, servers: Vec<String>, tls: Option<TlsFiles>) -> Result<Self> {
        tls.as_ref().map(|files| Tls::new(host_of(&servers[0]), files)).transpose()?;
        Ok(Self { name, servers, tls, is_http2: false, next_server: AtomicUsize::new(0) })
    }

    pub(super) fn for_http2(self) -> Self {
        Self { is_http2: true, ..self }
    }

    pub(super) const fn has_tls(&self) -> bool {
        self.tls.is_some()
    }

    /// The server that was dialled last.
    pub(super) fn server(&self) -> &str {
        &self.servers[self.next_server.load(Ordering::Relaxed) % self.servers.len()]
    }

    /// Connects to the next server that accepts.
    pub(super) async fn dial(&self) -> Result<Box<dyn Socket>> {
        for _ in 1..self.servers.len() {
            if let Ok(socket) = self.dial_next().await {
                return Ok(socket);
            }
        }
        self.dial_next().await
    }

    /// Certificates are read each time: they may have been renewed.
    async fn dial_next(&self) -> Result<Box<dyn Socket>> {
        self.next_server.fetch_add(1, Ordering::Relaxed);
        let server = self.server();
        let socket = TcpStream::connect(server).await.map_err(|error| self.failed(error))?;
        socket.set_nodelay(true).map_err(|error| self.failed(error))?;
        let Some(files) = &self.tls else { return Ok(Box::new(socket)) };
        let tls = Tls::new(host_of(server), files)?;
        let tls = if self.is_http2 { tls.for_http2() } else { tls };
        Ok(Box::new(tls.connect(socket).await.map_err(|error| self.broken(&error))?))
    }

    /// Gives a call a deadline.
    pub(super) async fn within<T>(&self, late: Instant, call: impl Future<Output = Result<T>>) -> Result<T> {
        let answer = time::within(late, "", async { Ok(call.await) }).await;
        answer.map_err(|_| self.failed("it has not answered in time"))?
    }

    /// The error for a connection that has failed. It gives advice only if TLS says what is wrong.
    pub(super) fn broken(&self, error: &(dyn StdError + 'static)) -> Error {
        let causes = || std::iter::successors(Some(error), |cause| (*cause).source());
        let tls = causes().find_map(|cause| cause.downcast_ref::<io::Error>()?.get_ref()?.downcast_ref());
        let advice = match tls {
            Some(rustls::Error::InvalidCertificate(_)) => "; check registry_ca, and the server's name",
            Some(rustls::Error::InvalidMessage(_)) => "; it does not speak TLS at this port",
            Some(rustls::Error::AlertReceived(alert)) if is_about_certificate(*alert) => {
                "; check registry_cert and registry_key"
            }
            _ => "",
        };
        let over = if self.has_tls() { "with" } else { "without" };
        self.failed(format!(
            "the connection {over} TLS has failed: {}{advice}",
            causes().last().unwrap_or(error)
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

fn is_about_certificate(alert: rustls::AlertDescription) -> bool {
    use rustls::AlertDescription::{BadCertificate, CertificateExpired, CertificateRequired, UnknownCA};
    matches!(alert, BadCertificate | CertificateExpired | CertificateRequired | UnknownCA)
}
