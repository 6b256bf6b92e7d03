//! HTTP/1.1 to a registry. A connection has no task of its own: it runs while its caller waits for it.

use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use http_body_util::{BodyExt, Full};
use hyper::body::Incoming;
use hyper::client::conn::http1::{self, SendRequest};
use hyper::header::{AUTHORIZATION, HOST, HeaderValue};
use hyper::{Method, Request, StatusCode};
use hyper_util::rt::TokioIo;
use parking_lot::Mutex;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC};
use serde::de::DeserializeOwned;

use super::dial::Dialer;
use crate::error::Result;
use crate::time;

/// What is escaped in a part of a path, or of a query.
pub(super) const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.');

/// The most bytes of an answer, or of one line of a stream.
const LARGEST: usize = 64 << 20;

pub(super) struct Http {
    pub(super) dialer: Dialer,
    idle: Mutex<Vec<Connection>>,
}

struct Connection {
    sender: SendRequest<Full<Bytes>>,
    /// Reads and writes the socket. It never completes: requests fail when the socket is closed.
    driver: BoxFuture<'static, ()>,
}

/// An answer whose body is still coming.
pub(super) struct Reply<'a> {
    pub(super) status: StatusCode,
    body: Incoming,
    unread: Vec<u8>,
    connection: Connection,
    http: &'a Http,
}

impl Connection {
    async fn run<T>(driver: &mut BoxFuture<'static, ()>, future: impl Future<Output = T>) -> T {
        tokio::select! {
            done = future => done,
            () = driver => unreachable!("a driver never completes"),
        }
    }
}

impl Http {
    pub(super) fn new(dialer: Dialer) -> Self {
        Self { dialer, idle: Mutex::default() }
    }

    /// Makes a request, and reads its whole answer within a time. With a body it is a POST.
    pub(super) async fn call(
        &self,
        path: &str,
        login: Option<&str>,
        body: Option<String>,
        limit: Duration,
    ) -> Result<(StatusCode, Vec<u8>)> {
        let call = async { Ok(async { self.send(path, login, body).await?.whole().await }.await) };
        time::within(time::now() + limit, "", call)
            .await
            .map_err(|_| self.dialer.failed(format!("no answer within {limit:?}")))?
    }

    /// Makes a request. `login` is its header `Authorization`.
    pub(super) async fn send(
        &self,
        path: &str,
        login: Option<&str>,
        body: Option<String>,
    ) -> Result<Reply<'_>> {
        let (method, body) = body.map_or((Method::GET, Bytes::new()), |body| (Method::POST, body.into()));
        let login = login.map(HeaderValue::from_str).transpose();
        let login = login.map_err(|_| self.dialer.refused("the token has characters that no token has"))?;
        loop {
            let idle = self.idle.lock().pop();
            let is_new = idle.is_none();
            let mut connection = if let Some(idle) = idle { idle } else { self.connect().await? };
            let mut request =
                Request::builder().method(method.clone()).uri(path).header(HOST, self.dialer.server());
            if let Some(login) = &login {
                request = request.header(AUTHORIZATION, login);
            }
            let request =
                request.body(Full::new(body.clone())).map_err(|error| self.dialer.refused(error))?;
            let Connection { sender, driver } = &mut connection;
            let sent = async {
                sender.ready().await?;
                sender.send_request(request).await
            };
            match Connection::run(driver, sent).await {
                Ok(answer) => {
                    let (status, body) = (answer.status(), answer.into_body());
                    return Ok(Reply { status, body, unread: Vec::new(), connection, http: self });
                }
                Err(error) if is_new => {
                    return Err(self
                        .dialer
                        .failed(format!("{error}; check its address, and whether it uses TLS")));
                }
                Err(_) => {} // the server has closed an idle connection
            }
        }
    }

    async fn connect(&self) -> Result<Connection> {
        let socket = TokioIo::new(self.dialer.dial().await?);
        let (sender, driver) = http1::handshake(socket).await.map_err(|error| self.dialer.failed(error))?;
        Ok(Connection { sender, driver: driver.then(|_| std::future::pending()).boxed() })
    }

    pub(super) fn parse<T: DeserializeOwned>(&self, json: &[u8]) -> Result<T> {
        serde_json::from_slice(json)
            .map_err(|error| self.dialer.failed(format!("its answer is not understood: {error}")))
    }
}

impl Reply<'_> {
    /// Reads more of the body. Whether there was more.
    async fn read(&mut self) -> Result<bool> {
        let Some(frame) = Connection::run(&mut self.connection.driver, self.body.frame()).await else {
            return Ok(false);
        };
        let frame = frame.map_err(|error| self.http.dialer.failed(error))?;
        self.unread.extend_from_slice(frame.data_ref().map_or(&[], |data| data));
        if self.unread.len() > LARGEST {
            return Err(self.http.dialer.failed("its answer is too large"));
        }
        Ok(true)
    }

    /// The next line of the body; none at its end.
    pub(super) async fn line(&mut self) -> Result<Option<Vec<u8>>> {
        loop {
            if let Some(end) = self.unread.iter().position(|byte| *byte == b'\n') {
                return Ok(Some(self.unread.drain(..=end).collect()));
            }
            if !self.read().await? {
                return Ok(None);
            }
        }
    }

    pub(super) async fn whole(mut self) -> Result<(StatusCode, Vec<u8>)> {
        while self.read().await? {}
        // After an error of a server, the next one gets its turn.
        if !self.status.is_server_error() {
            self.http.idle.lock().push(self.connection);
        }
        Ok((self.status, self.unread))
    }
}
