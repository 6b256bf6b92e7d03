//! Connections that others have opened.

use std::convert::Infallible;
use std::error::Error as _;
use std::future::{Future, Ready, ready};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use bytes::Bytes;
use ring::hmac;
use tokio::net::TcpListener;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::body::Body;
use tonic::codegen::{Service, http};
use tonic::server::{Grpc, StreamingService, UnaryService};
use tonic::transport::Server;
use tonic::{Code, Extensions, Request, Response, Status, Streaming};
use tonic_prost::ProstCodec;

use super::frame::{Frame, Greeting, Known};
use super::incoming::{self, Caller};
use super::refusal::Refusal;
use super::{ASK, Arrival, Arrive, FRAME, SILENT, Settings, Shared, Tls};
use crate::rt::Tasks;

/// The names of the two calls that there are. A version of the protocol that this one does not understand has others.
pub(super) const GREET: &str = "/ponos.v1.Ring/Greet";
pub(super) const EXCHANGE: &str = "/ponos.v1.Ring/Exchange";

/// Where a call says which ring its caller belongs to, and proves it.
pub(super) const RING: &str = "ponos-ring";
pub(super) const PROOF: &str = "ponos-proof-bin";

/// The largest greeting, in bytes: anybody may send one.
const SMALL: usize = 1 << 10;

/// Shows that a peer knows the secret, without telling it.
pub(super) fn proof(settings: &Settings, nonce: &[u8]) -> Bytes {
    Bytes::copy_from_slice(hmac::sign(&key(settings), nonce).as_ref())
}

fn key(settings: &Settings) -> hmac::Key {
    hmac::Key::new(hmac::HMAC_SHA256, settings.secret.as_bytes())
}

/// Serves all who connect, until its task ends.
pub(super) async fn serve(listener: TcpListener, shared: Arc<Shared>, arrive: Arrive, tasks: Arc<Tasks>) {
    let (accepted, incoming) = mpsc::channel(16);
    let tls = shared.settings.tls.as_ref().map(Tls::server);
    tasks.spawn(incoming::accept(listener, tls.is_some(), accepted, tasks.clone()));
    let exchange = Exchange { shared, arrive, tasks };
    let server = Server::builder().max_concurrent_streams(8);
    let mut server = server.http2_keepalive_interval(Some(ASK)).http2_keepalive_timeout(Some(SILENT));
    let served = async {
        if let Some(tls) = tls {
            server = server.tls_config(tls)?;
        }
        server.serve_with_incoming(exchange, ReceiverStream::new(incoming)).await
    };
    if let Err(error) = served.await {
        tracing::error!(target: "ponos::ring", %error, "peers cannot connect any more");
    }
}

/// What gRPC calls for each connection.
#[derive(Clone)]
struct Exchange {
    shared: Arc<Shared>,
    arrive: Arrive,
    tasks: Arc<Tasks>,
}

type Answer<T> = Pin<Box<dyn Future<Output = T> + Send>>;

impl Service<http::Request<Body>> for Exchange {
    type Response = http::Response<Body>;
    type Error = Infallible;
    type Future = Answer<Result<Self::Response, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: http::Request<Body>) -> Self::Future {
        let exchange = self.clone();
        Box::pin(async move {
            let codec = ProstCodec::default();
            Ok(match request.uri().path() {
                GREET => Grpc::new(codec).max_decoding_message_size(SMALL).unary(Greet, request).await,
                EXCHANGE => {
                    let codec = ProstCodec::<Greeting, Frame>::default();
                    Grpc::new(codec).max_decoding_message_size(FRAME).streaming(exchange, request).await
                }
                _ => match caller(request.extensions()) {
                    Ok(caller) => Status::unimplemented(caller.refuse(Refusal::Version)).into_http(),
                    Err(status) => status.into_http(),
                },
            })
        })
    }
}

/// Gives a caller the number that it has to make its proof of.
struct Greet;

impl UnaryService<Greeting> for Greet {
    type Response = Greeting;
    type Future = Ready<Result<Response<Greeting>, Status>>;

    fn call(&mut self, request: Request<Greeting>) -> Self::Future {
        ready(caller(request.extensions()).map(|caller| Response::new(Greeting { nonce: nonce(&caller) })))
    }
}

fn caller(extensions: &Extensions) -> Result<Arc<Caller>, Status> {
    extensions.get().cloned().ok_or_else(|| Status::internal("a connection has no caller"))
}

fn nonce(caller: &Caller) -> Bytes {
    caller.nonce.map(u64::to_be_bytes).concat().into()
}

impl StreamingService<Frame> for Exchange {
    type Response = Greeting;
    type ResponseStream = ReceiverStream<Result<Greeting, Status>>;
    type Future = Ready<Result<Response<Self::ResponseStream>, Status>>;

    fn call(&mut self, request: Request<Streaming<Frame>>) -> Self::Future {
        ready(self.begin(request))
    }
}

impl Exchange {
    /// Begins to read what a peer says, if it has shown that it belongs here.
    fn begin(
        &self,
        request: Request<Streaming<Frame>>,
    ) -> Result<Response<ReceiverStream<Result<Greeting, Status>>>, Status> {
        let (own, metadata) = (&self.shared.settings, request.metadata());
        let caller = caller(request.extensions())?;
        if metadata.get(RING).is_none_or(|ring| ring.as_bytes() != own.ring.as_bytes()) {
            return Err(Status::unauthenticated(caller.refuse(Refusal::Name)));
        }
        let proof = metadata.get_bin(PROOF).and_then(|proof| proof.to_bytes().ok()).unwrap_or_default();
        if hmac::verify(&key(own), &nonce(&caller), &proof).is_err() {
            return Err(Status::unauthenticated(caller.refuse(Refusal::Secret)));
        }
        caller.admit();
        let (answers, answered) = mpsc::channel(1);
        let exchange = self.clone();
        self.tasks.spawn(async move {
            if let Err(refused) = exchange.receive(request.into_inner()).await {
                tracing::debug!(target: "ponos::ring", %refused, "a peer is not understood, or gone");
                // Errors of the connection have a source, and those of the decoder have none.
                if refused.source().is_none() && refused.code() != Code::Unavailable {
                    caller.refuse(Refusal::Frame);
                }
                let _ = answers.send(Err(refused)).await;
            }
        });
        Ok(Response::new(ReceiverStream::new(answered)))
    }

    /// Gives on what a peer says.
    async fn receive(&self, mut frames: Streaming<Frame>) -> Result<(), Status> {
        while let Some(mut frame) = frames.message().await? {
            if !frame.address.is_empty() {
                let own = Known { peer: frame.from, address: std::mem::take(&mut frame.address) };
                self.shared.learn(own, frame.known);
            }
            let read = frame.messages.into_iter().map(|message| message.read()).collect::<Option<Vec<_>>>();
            let messages = read.ok_or_else(|| Status::invalid_argument("a message makes no sense"))?;
            if !messages.is_empty() {
                let is_taken = (self.arrive)(Arrival { from: frame.from, messages });
                if !is_taken {
                    return Err(Status::unavailable("this peer has ended"));
                }
            }
        }
        Ok(())
    }
}

#[cfg(test)]
#[path = "service_tests.rs"]
mod tests;
