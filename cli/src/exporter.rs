//! The HTTP endpoint that Prometheus scrapes. It has no login, as is usual: it shows names and numbers, and changes nothing.

use std::sync::Arc;

use hyper::{Method, StatusCode};
use ponos::ring::Ring;
use ponos::{ClientStatus, Error, MetricsOptions, Ponos, Result};
use tokio::sync::Mutex;

use crate::http::{self, Request, Server, response};

pub(crate) const TEXT: &str = "text/plain; version=0.0.4; charset=utf-8";

/// Serves [`Ponos::metrics`] until the client is closed, and returns the URL. `listen` is `host:port`, or a port of the loopback address.
///
/// # Errors
/// `Invalid` if the address is wrong or in use; `Closed`.
pub async fn serve_metrics(client: &Ponos, listen: &str, options: MetricsOptions) -> Result<String> {
    if client.status() == ClientStatus::Closed {
        return Err(Error::closed("the client is closed"));
    }
    serve(
        listen,
        client.clone(),
        async move |client: Ponos| client.metrics(options).await,
        http::closed(client.clone()),
    )
    .await
}

/// Serves [`Ring::metrics`] until this peer has ended, and returns the URL.
///
/// # Errors
/// As [`serve_metrics`].
pub async fn serve_ring_metrics(ring: &Ring, listen: &str) -> Result<String> {
    ring.status().await?;
    serve(listen, ring.clone(), async |ring: Ring| ring.metrics().await, http::ended(ring.clone())).await
}

async fn serve<S: Clone + Send + 'static, F: Future<Output = Result<String>> + Send>(
    listen: &str,
    source: S,
    scrape: impl FnOnce(S) -> F + Copy + Send + 'static,
    until: impl Future<Output = ()> + Send + 'static,
) -> Result<String> {
    // One scrape at a time, so that many requests cannot overload the server.
    let source = Arc::new(Mutex::new(source));
    let answer = move |request: Request| {
        let source = source.clone();
        async move {
            if !matches!(*request.method(), Method::GET | Method::HEAD) || request.uri().path() != "/metrics"
            {
                return response(StatusCode::NOT_FOUND, TEXT, "the metrics are at /metrics\n");
            }
            let source = source.lock().await;
            match scrape(source.clone()).await {
                Ok(text) => response(StatusCode::OK, TEXT, text),
                Err(error) => response(StatusCode::SERVICE_UNAVAILABLE, TEXT, format!("{error}\n")),
            }
        }
    };
    let server = Server::start(http::resolve(listen).await?, answer, until).await?;
    Ok(format!("http://{}/metrics", server.address))
}
