//! The HTTP port: stores, limits, topics and the status.

mod call;
#[cfg(test)]
mod fuzz_tests;
mod limits;
mod reply;
mod routes;
mod stores;
mod topics;

use std::convert::Infallible;
use std::pin::pin;
use std::sync::Arc;

use futures_util::FutureExt;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::net::TcpStream;

use super::port::Port;
use super::services::Services;
use crate::http::READ_TIMEOUT;

const MAX_HEAD: usize = 128 << 10;
const REFUSAL: &str = "HTTP/1.1 503 Service Unavailable\r\ncontent-type: application/json\r\nconnection: close\r\n\r\n\
                       {\"error\":\"too many connections: close some, or raise --max-connections\",\"maybe_applied\":false}";

pub(super) async fn serve(port: Port, services: Arc<Services>) {
    port.accept(&services, &services.http, REFUSAL, |socket| connection(socket, services.clone())).await;
}

async fn connection(socket: TcpStream, services: Arc<Services>) {
    let service = service_fn(|request| routes::answer(services.clone(), request).map(Ok::<_, Infallible>));
    let mut http = http1::Builder::new();
    http.timer(TokioTimer::new()).header_read_timeout(READ_TIMEOUT).max_buf_size(MAX_HEAD);
    let mut connection = pin!(http.serve_connection(TokioIo::new(socket), service));
    tokio::select! {
        _ = &mut connection => return,
        () = services.closing() => connection.as_mut().graceful_shutdown(),
    }
    drop(connection.await);
}
