//! Connections that others have opened.

use std::convert::Infallible;
use std::error::Error as _;
use std::future::{Ready, ready};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use futures_util::stream::BoxStream;
use futures_util::{FutureExt, Stream, StreamExt};
use hyper::server::conn::http2;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use ponos_base::rt::Tasks;
use ponos_ring_model::PeerId;
use ponos_ring_model::message::Message;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpListener;
use tonic::body::Body;
use tonic::codegen::http;
use tonic::server::{Grpc, StreamingService, UnaryService};
use tonic::{Code, Request, Response, Status, Streaming};
use tonic_prost::ProstCodec;

use super::executor::Executor;
use super::frame::{Frame, Greeting};
use super::incoming::{self, Caller, Incoming};
use super::outgoing::frames;
use super::proof::{NONCE, Role, header};
use super::queue::{Queue, REQUESTS, fill};
use super::refusal::Refusal;
use super::repeats::Repeats;
use super::{ASK, FRAME, SILENT, Shared, WINDOW};

/// The names of the two calls that there are. They stay in later versions of the protocol, which heartbeats name.
pub(super) const GREET: &str = "/ponos.v3.Ring/Greet";
pub(super) const EXCHANGE: &str = "/ponos.v3.Ring/Exchange";

/// Where a call says which ring its caller belongs to.
pub(super) const RING: &str = "ponos-ring";

/// Where the answer to a call says which address its peer advertises.
pub(super) const ADDRESS: &str = "ponos-address";

/// The largest greeting, in bytes: anybody may send one.
pub(super) const SMALL: usize = 1 << 10;

/// Serves all who connect, until its task ends.
pub(super) async fn serve(listener: TcpListener, shared: Arc<Shared>, tasks: Arc<Tasks>) {
    let has_tls = shared.settings.tls.is_some();
    let serve = async move |connection: Incoming| {
        let (tls, caller) = (shared.settings.tls.clone(), connection.caller.clone());
        let exchange = Exchange { shared, caller };
        match tls {
            None => exchange.serve(connection).await,
            Some(tls) => match tls.configs().server.accept(connection).into_fallible().await {
                Ok(encrypted) => exchange.serve(encrypted).await,
                Err((error, connection)) => {
                    tracing::debug!(target: "ponos::ring", %error, "a TLS handshake has failed");
                    if error.get_ref().is_some_and(|cause| cause.is::<rustls::Error>()) {
                        connection.caller.refuse(Refusal::Tls);
                    }
                }
            },
        }
    };
    incoming::accept(listener, has_tls, serve, tasks).await;
}

/// The service of one connection.
#[derive(Clone)]
struct Exchange {
    shared: Arc<Shared>,
    caller: Arc<Caller>,
}

/// Gives a caller the number that it has to make its proof of.
impl UnaryService<Greeting> for Exchange {
    type Response = Greeting;
    type Future = Ready<Result<Response<Greeting>, Status>>;

    fn call(&mut self, _: Request<Greeting>) -> Self::Future {
        ready(Ok(Response::new(Greeting { nonce: self.caller.nonce.clone() })))
    }
}

impl StreamingService<Frame> for Exchange {
    type Response = Frame;
    type ResponseStream = Answers;
    type Future = Ready<Result<Response<Self::ResponseStream>, Status>>;

    fn call(&mut self, request: Request<Streaming<Frame>>) -> Self::Future {
        ready(self.begin(request))
    }
}

impl Exchange {
    async fn serve(self, connection: impl AsyncRead + AsyncWrite + Unpin + Send + 'static) {
        let executor = Executor::default();
        let served = http2::Builder::new(executor.clone())
            .timer(TokioTimer::new())
            .max_concurrent_streams(8)
            .initial_connection_window_size(WINDOW)
            .keep_alive_interval(ASK)
            .keep_alive_timeout(SILENT)
            .serve_connection(TokioIo::new(connection), service_fn(move |call| self.clone().route(call)));
        if let Err(error) = executor.run(served).await {
            tracing::debug!(target: "ponos::ring", %error, "a connection has ended");
        }
    }

    async fn route(
        self,
        call: http::Request<hyper::body::Incoming>,
    ) -> Result<http::Response<Body>, Infallible> {
        Ok(match call.uri().path() {
            GREET => {
                Grpc::new(ProstCodec::default()).max_decoding_message_size(SMALL).unary(self, call).await
            }
            EXCHANGE => {
                Grpc::new(ProstCodec::default()).max_decoding_message_size(FRAME).streaming(self, call).await
            }
            _ => Status::unimplemented(self.caller.refuse(Refusal::Version)).into_http(),
        })
    }

    /// Begins to read what a peer says, if it has shown that it belongs here.
    fn begin(&self, request: Request<Streaming<Frame>>) -> Result<Response<Answers>, Status> {
        let (own, metadata) = (&self.shared.settings, request.metadata());
        let caller = self.caller.clone();
        if metadata.get(RING).is_none_or(|ring| ring.as_bytes() != own.ring_header().as_bytes()) {
            return Err(Status::unauthenticated(caller.refuse(Refusal::Name)));
        }
        if !Role::Client.is_proven(&own.secrets, &caller.nonce, metadata) {
            return Err(Status::unauthenticated(caller.refuse(Refusal::Secret)));
        }
        caller.admit();
        let (nonce, shared) = (header(metadata, NONCE), self.shared.clone());
        let mut response = Response::new(Answers {
            frames: request.into_inner(),
            unsent: Vec::new().into_iter(),
            answered: Default::default(),
            client: None,
            shared,
            caller,
        });
        Role::Server.prove(&own.secrets, &nonce, response.metadata_mut());
        if let Ok(address) = own.address.parse() {
            response.metadata_mut().insert(ADDRESS, address);
        }
        Ok(response)
    }
}

/// Reads the frames of a peer, and gives the answers. If that peer does not read them, no more of its frames are read.
struct Answers {
    frames: Streaming<Frame>,
    unsent: std::vec::IntoIter<Message>,
    /// What was sent to which incarnation of the peer: it arrives as long as this connection lasts.
    answered: (PeerId, Repeats),
    client: Option<Client>,
    shared: Arc<Shared>,
    caller: Arc<Caller>,
}

/// The way back to a client, which does not listen.
struct Client {
    id: PeerId,
    queue: Arc<Queue>,
    frames: BoxStream<'static, Frame>,
    shared: Arc<Shared>,
}

impl Client {
    fn new(id: PeerId, shared: Arc<Shared>) -> Self {
        let queue = Arc::<Queue>::default();
        shared.clients.lock().insert(id, queue.clone());
        Self { id, frames: frames(shared.clone(), queue.clone()).boxed(), queue, shared }
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        let mut clients = self.shared.clients.lock();
        if clients.get(&self.id).is_some_and(|queue| Arc::ptr_eq(queue, &self.queue)) {
            clients.remove(&self.id);
        }
    }
}

impl Answers {
    fn answer(&mut self, frame: Frame) -> Result<Vec<Message>, Status> {
        if frame.is_client {
            match &self.client {
                // It may have had a second connection, under another name of this peer.
                Some(client) if client.id == frame.from => {
                    self.shared.clients.lock().entry(client.id).or_insert_with(|| client.queue.clone());
                }
                _ => self.client = Some(Client::new(frame.from, self.shared.clone())),
            }
        }
        if self.answered.0 != frame.from {
            self.answered = (frame.from, Repeats::default());
        }
        let mut answers = self.shared.receive(frame)?;
        answers.retain(|answer| self.answered.1.add(answer));
        Ok(answers)
    }

    fn report(&self, error: &Status) {
        tracing::debug!(target: "ponos::ring", %error, "a peer is not understood, or gone");
        // Errors of the connection have a source, and those of the decoder have none.
        if error.source().is_none() && error.code() != Code::Unavailable {
            self.caller.refuse(Refusal::Frame);
        }
    }
}

impl Drop for Answers {
    /// The last frames of a peer may arrive together with the end of its connection. They may have the only copy of a write.
    fn drop(&mut self) {
        while !std::thread::panicking()
            && let Some(Ok(Some(frame))) = self.frames.message().now_or_never()
            && self.shared.receive(frame).is_ok()
        {}
    }
}

impl Stream for Answers {
    type Item = Result<Frame, Status>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        while self.unsent.len() == 0 {
            if let Some(Poll::Ready(frame)) =
                self.client.as_mut().map(|client| client.frames.poll_next_unpin(context))
            {
                return Poll::Ready(frame.map(Ok));
            }
            let Some(frame) = ready!(Pin::new(&mut self.frames).poll_next(context)) else {
                return Poll::Ready(None);
            };
            let answers = frame.and_then(|frame| self.answer(frame));
            self.unsent = answers.inspect_err(|error| self.report(error))?.into_iter();
        }
        let mut messages = Vec::with_capacity(self.unsent.len());
        fill(&mut messages, REQUESTS, || self.unsent.next());
        Poll::Ready(Some(Ok(self.shared.frame(messages))))
    }
}

#[cfg(test)]
#[path = "service_tests.rs"]
mod tests;
