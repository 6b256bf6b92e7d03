//! HTTP/1.1 to the API server of Kubernetes. A connection has no task of its own: it runs while its caller waits for it.

use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use http_body_util::{BodyExt, Empty};
use hyper::body::Incoming;
use hyper::client::conn::http1::{self, SendRequest};
use hyper::header::{self, HeaderValue};
use hyper::{Request, StatusCode};
use hyper_util::rt::TokioIo;
use parking_lot::Mutex;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC};
use ponos_model::error::Result;
use serde::de::DeserializeOwned;

use super::dial::{Dialer, USER_AGENT};

/// What is escaped in a part of a path, or of a query.
pub(super) const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.');

/// The most bytes of an answer, or of one line of a stream.
const LARGEST: usize = 64 << 20;

pub(super) struct Http {
    pub(super) dialer: Dialer,
    idle: Mutex<Vec<Connection>>,
}

struct Connection {
    sender: SendRequest<Empty<Bytes>>,
    /// Reads and writes the socket. It never completes: requests fail when the socket is closed.
    driver: BoxFuture<'static, ()>,
}

/// An answer whose body is still coming.
pub(super) struct Reply<'a> {
    pub(super) status: StatusCode,
    /// How long the server wants no further request.
    pub(super) retry_after: Option<Duration>,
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

    /// Makes a GET request. `login` is its header `Authorization`.
    pub(super) async fn get(&self, path: &str, login: Option<&str>) -> Result<Reply<'_>> {
        let login = login.map(HeaderValue::from_str).transpose();
        let login = login.map_err(|_| self.dialer.refused("the token has characters that no token has"))?;
        loop {
            let idle = self.idle.lock().pop();
            let is_new = idle.is_none();
            let mut connection = if let Some(idle) = idle { idle } else { self.connect().await? };
            let mut request = Request::get(path)
                .header(header::HOST, self.dialer.server())
                .header(header::USER_AGENT, USER_AGENT)
                .header(header::ACCEPT, "application/json");
            if let Some(login) = &login {
                request = request.header(header::AUTHORIZATION, login);
            }
            let request = request.body(Empty::new()).map_err(|error| self.dialer.refused(error))?;
            let Connection { sender, driver } = &mut connection;
            let sent = async {
                sender.ready().await?;
                sender.send_request(request).await
            };
            match Connection::run(driver, sent).await {
                Ok(answer) => {
                    let seconds = answer.headers().get(header::RETRY_AFTER);
                    let seconds = seconds.and_then(|text| text.to_str().ok()?.trim().parse::<u16>().ok());
                    let retry_after = seconds.map(|seconds| Duration::from_secs(seconds.into()));
                    let (status, body) = (answer.status(), answer.into_body());
                    return Ok(Reply {
                        status,
                        retry_after,
                        body,
                        unread: Vec::new(),
                        connection,
                        http: self,
                    });
                }
                Err(error) if is_new => return Err(self.dialer.broken(&error)),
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
        let frame = frame.map_err(|error| self.http.dialer.broken(&error))?;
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

    pub(super) async fn read_to_end(mut self) -> Result<Vec<u8>> {
        while self.read().await? {}
        // After an error of a server, the next one gets its turn.
        if !self.status.is_server_error() {
            self.http.idle.lock().push(self.connection);
        }
        Ok(self.unread)
    }
}
