//! A small HTTP/1 server, for the dashboard, the metrics and the probes.

use std::convert::Infallible;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use http_body_util::Full;
use hyper::body::Incoming;
use hyper::header::{CACHE_CONTROL, CONTENT_TYPE, HeaderValue, X_CONTENT_TYPE_OPTIONS};
use hyper::http::uri::Authority;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{HeaderMap, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use ponos::{Bytes, ClientStatus, Error, Ponos, Result};
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinSet;

/// Further connections wait in the system's backlog.
const MAX_CONNECTIONS: usize = 256;
/// How long a client may take to send the head of a request, or its body.
pub(crate) const READ_TIMEOUT: Duration = Duration::from_secs(20);
/// The pause after `accept` has failed, as it does while the process has no file descriptors left.
pub(crate) const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

pub(crate) type Request = hyper::Request<Incoming>;
pub(crate) type Response = hyper::Response<Full<Bytes>>;

pub(crate) fn response(status: StatusCode, content_type: &'static str, body: impl Into<Bytes>) -> Response {
    let mut response = Response::new(Full::new(body.into()));
    *response.status_mut() = status;
    let headers =
        [(CONTENT_TYPE, content_type), (CACHE_CONTROL, "no-store"), (X_CONTENT_TYPE_OPTIONS, "nosniff")];
    response.headers_mut().extend(headers.map(|(name, value)| (name, HeaderValue::from_static(value))));
    response
}

pub(crate) fn header<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    headers.get(name)?.to_str().ok()
}

pub(crate) fn host_name(authority: &str) -> Option<String> {
    Some(authority.parse::<Authority>().ok()?.host().to_ascii_lowercase())
}

pub(crate) fn is_loopback(host: &str) -> bool {
    host == "localhost" || host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback())
}

/// Resolves `host:port`, or a port of the loopback address.
pub(crate) async fn resolve(listen: &str) -> Result<SocketAddr> {
    if let Ok(port) = listen.parse::<u16>() {
        return Ok(([127, 0, 0, 1], port).into());
    }
    let address = tokio::net::lookup_host(listen).await.ok().and_then(|mut found| found.next());
    address.ok_or_else(|| Error::invalid(format!("cannot listen on {listen:?}: write a port, or host:port")))
}

/// Waits until a client is closed.
pub(crate) async fn closed(client: Ponos) {
    let mut status = client.status();
    while status != ClientStatus::Closed {
        status = client.status_after(status).await;
    }
}

/// Waits until a peer has ended: no event has a higher number, so nothing else ends this wait.
pub(crate) async fn ended(peer: ponos::ring::Ring) {
    drop(peer.events(u64::MAX).await);
}

/// A running server. It goes on when this is dropped, so that a garbage collector does not end it.
#[derive(Clone, Debug)]
pub(crate) struct Server {
    pub(crate) address: SocketAddr,
    stop: watch::Sender<bool>,
}

impl Server {
    /// Answers requests until it is closed, or `until` is ready.
    pub(crate) async fn start<F: Future<Output = Response> + Send + 'static>(
        address: SocketAddr,
        answer: impl Fn(Request) -> F + Clone + Send + 'static,
        until: impl Future<Output = ()> + Send + 'static,
    ) -> Result<Self> {
        let refused = |error| Error::invalid(format!("cannot listen on {address}: {error}"));
        let listener = TcpListener::bind(address).await.map_err(refused)?;
        let address = listener.local_addr().map_err(refused)?;
        let (stop, mut stopped) = watch::channel(false);
        tokio::spawn(async move {
            let mut connections = JoinSet::new();
            tokio::select! {
                () = accept(listener, answer, &mut connections) => {}
                () = until => {}
                Ok(()) = stopped.changed() => {}
            }
            connections.shutdown().await;
        });
        Ok(Self { address, stop })
    }

    /// When this returns, the port is free and all connections are closed.
    pub(crate) async fn close(&self) {
        self.stop.send_replace(true);
        self.ended().await;
    }

    pub(crate) async fn ended(&self) {
        self.stop.closed().await;
    }
}

async fn accept<F: Future<Output = Response> + Send + 'static>(
    listener: TcpListener,
    answer: impl Fn(Request) -> F + Clone + Send + 'static,
    connections: &mut JoinSet<hyper::Result<()>>,
) {
    let mut http = http1::Builder::new();
    http.timer(TokioTimer::new()).header_read_timeout(READ_TIMEOUT);
    loop {
        let accepted = tokio::select! {
            accepted = listener.accept(), if connections.len() < MAX_CONNECTIONS => accepted,
            Some(_) = connections.join_next() => continue,
        };
        let Ok((socket, peer)) = accepted else {
            tokio::time::sleep(ACCEPT_PAUSE).await;
            continue;
        };
        let answer = answer.clone();
        let service = service_fn(move |mut request: Request| {
            request.extensions_mut().insert(peer.ip());
            let response = answer(request);
            async { Ok::<_, Infallible>(response.await) }
        });
        connections.spawn(http.serve_connection(TokioIo::new(socket), service));
    }
}
