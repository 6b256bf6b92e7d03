//! A connection that this process has opened: it sends what waits, reads the answers, and connects again when it is lost.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::metadata::MetadataValue;
use tonic::transport::Endpoint;
use tonic::{Code, Request, Status, Streaming};
use tonic_prost::ProstCodec;

use super::executor::Executor;
use super::frame::{Frame, Greeting};
use super::proof::{self, NONCE, Role};
use super::service::{EXCHANGE, GREET, RING, SMALL};
use super::{ASK, FRAME, SILENT, Shared, WINDOW, queue};
use crate::error::Result;
use crate::model::ring::message::Message;
use crate::rt::Tasks;
use crate::time;

/// How long a connection may take to open, and between which times it is tried again. A peer that was restarted waits for two seconds
/// before it begins another ring: others have to call it sooner.
const OPEN: Duration = Duration::from_secs(2);
const PAUSES: (Duration, Duration) = (Duration::from_millis(50), Duration::from_millis(500));

/// How often others are told again where everybody is.
const TELL: Duration = Duration::from_secs(1);

/// A connection to an address. It ends with its last handle.
pub(super) struct Link {
    queue: queue::Sender,
    is_open: Arc<AtomicBool>,
}

impl Link {
    pub(super) fn new(address: &str, shared: Arc<Shared>, tasks: &Tasks) -> Self {
        let (queue, waiting) = queue::new();
        let is_open = Arc::new(AtomicBool::new(false));
        tasks.spawn(keep_open(address.to_owned(), shared, waiting, is_open.clone()));
        Self { queue, is_open }
    }

    /// Has a message sent, unless too many wait.
    pub(super) fn send(&self, message: Message) {
        self.queue.send(message);
    }

    pub(super) fn is_open(&self) -> bool {
        self.is_open.load(Ordering::Relaxed)
    }
}

async fn keep_open(
    address: String,
    shared: Arc<Shared>,
    mut waiting: queue::Receiver,
    is_open: Arc<AtomicBool>,
) {
    let (mut pause, mut has_warned) = (PAUSES.0, false);
    while !waiting.is_closed() {
        shared.wait_to_try(&address).await;
        let executor = Executor::default();
        let connection = async {
            let (frames, answers) = connect(&address, &shared, &executor).await?;
            is_open.store(true, Ordering::Relaxed);
            tokio::select! {
                biased;
                ended = receive_all(&shared, answers) => tracing::debug!(target: "ponos::ring", address, ?ended, "a connection has ended"),
                () = send_all(&shared, &mut waiting, &frames) => {}
            }
            is_open.store(false, Ordering::Relaxed);
            Ok::<_, Status>(())
        };
        match executor.run(connection).await {
            Ok(()) => (pause, has_warned) = (PAUSES.0, false),
            Err(error) => {
                tracing::debug!(target: "ponos::ring", address, %error, "a peer cannot be reached");
                if !has_warned && matches!(error.code(), Code::Unauthenticated | Code::Unimplemented) {
                    has_warned = true;
                    tracing::warn!(target: "ponos::ring", address, "the handshake with a peer has failed: {}", error.message());
                }
            }
        }
        time::sleep(time::jitter(pause)).await;
        pause = (pause * 2).min(PAUSES.1);
        // What waits is old by now, and is sent again by those who still want it.
        waiting.clear();
    }
}

/// Frames to the other end, and from it.
type Streams = (mpsc::Sender<Frame>, Streaming<Frame>);

/// Opens a connection. Both ends prove that they belong to the ring.
async fn connect(address: &str, shared: &Shared, executor: &Executor) -> Result<Streams, Status> {
    let late = |_| Status::deadline_exceeded("it does not answer");
    let opened = time::within(time::now() + OPEN, "the connection", async {
        Ok(open(address, shared, executor).await)
    });
    opened.await.map_err(late)?
}

async fn open(address: &str, shared: &Shared, executor: &Executor) -> Result<Streams, Status> {
    let (settings, fault) = (&shared.settings, |error| Status::from_error(Box::new(error)));
    let scheme = if settings.tls.is_some() { "https" } else { "http" };
    let mut endpoint =
        Endpoint::from_shared(format!("{scheme}://{address}")).map_err(fault)?.tcp_nodelay(true);
    if let Some(tls) = &settings.tls {
        endpoint = endpoint.tls_config(tls.client.clone()).map_err(fault)?;
    }
    let endpoint =
        endpoint.http2_keep_alive_interval(ASK).keep_alive_timeout(SILENT).keep_alive_while_idle(true);
    let channel = endpoint
        .initial_connection_window_size(WINDOW)
        .executor(executor.clone())
        .connect()
        .await
        .map_err(fault)?;
    let mut grpc = Grpc::new(channel).max_decoding_message_size(SMALL);
    grpc.ready().await.map_err(fault)?;
    let greeting = Request::new(Greeting::default());
    let codec = ProstCodec::<Greeting, Greeting>::default();
    let greeting = grpc.unary(greeting, PathAndQuery::from_static(GREET), codec).await?.into_inner();
    let (frames, sent) = mpsc::channel(1);
    let mut request = Request::new(ReceiverStream::new(sent));
    let ring = settings.ring.parse().map_err(|_| Status::invalid_argument("the ring's name"))?;
    request.metadata_mut().insert(RING, ring);
    Role::Client.prove(&settings.secret, &greeting.nonce, request.metadata_mut());
    let nonce = proof::nonce();
    request.metadata_mut().insert_bin(NONCE, MetadataValue::from_bytes(&nonce));
    let mut grpc = grpc.max_encoding_message_size(FRAME).max_decoding_message_size(FRAME);
    grpc.ready().await.map_err(fault)?;
    let response =
        grpc.streaming(request, PathAndQuery::from_static(EXCHANGE), ProstCodec::default()).await?;
    if !Role::Server.is_proven(&settings.secret, &nonce, response.metadata()) {
        return Err(Status::unauthenticated("the other end does not know the ring's secret"));
    }
    frames.send(introduction(shared)).await.map_err(|_| Status::unavailable("it has hung up"))?;
    Ok((frames, response.into_inner()))
}

/// Says who this peer is, and where it and others can be reached.
fn introduction(shared: &Shared) -> Frame {
    Frame { address: shared.settings.address.clone(), known: shared.known(), ..shared.frame(Vec::new()) }
}

/// Gives answers to the peer, until the connection is lost.
async fn receive_all(shared: &Shared, mut answers: Streaming<Frame>) -> Result<(), Status> {
    while let Some(frame) = answers.message().await? {
        shared.receive(frame)?; // an answer gets no answer
    }
    Ok(())
}

/// Sends what waits, until the connection is lost or nothing will come any more.
async fn send_all(shared: &Shared, waiting: &mut queue::Receiver, frames: &mpsc::Sender<Frame>) {
    let mut told = time::now();
    while let Some(messages) = waiting.batch(|| shared.has_lone_call.load(Ordering::Relaxed)).await {
        let frame = if time::since(told) >= TELL {
            told = time::now();
            Frame { messages, ..introduction(shared) }
        } else {
            shared.frame(messages)
        };
        if frames.send(frame).await.is_err() {
            return;
        }
    }
}
