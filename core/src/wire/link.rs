//! A connection that this process has opened: it sends what waits, reads the answers, and connects again when it is lost.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures_util::{FutureExt, Stream, StreamExt, stream};
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::metadata::MetadataValue;
use tonic::transport::Endpoint;
use tonic::{Code, Request, Status, Streaming};
use tonic_prost::ProstCodec;

use super::executor::Executor;
use super::frame::{Frame, Greeting};
use super::proof::{self, NONCE, Role};
use super::queue::{Batches, Queue, Urgency};
use super::service::{EXCHANGE, GREET, RING, SMALL};
use super::{ASK, FRAME, SILENT, Settings, Shared, WINDOW};
use crate::error::Result;
use crate::model::ring::message::Message;
use crate::rt::Tasks;
use crate::time::{self, Instant};

/// How long a connection may take to open, and between which times it is tried again. A peer that was restarted waits for two seconds
/// before it begins another ring: others have to call it sooner.
const OPEN: Duration = Duration::from_secs(2);
const PAUSES: (Duration, Duration) = (Duration::from_millis(50), Duration::from_millis(500));

/// How often others are told again where everybody is.
const TELL: Duration = Duration::from_secs(1);

/// A connection to an address. It ends with its last handle.
pub(super) struct Link {
    queue: Arc<Queue>,
    health: Arc<Health>,
    _handle: oneshot::Sender<()>,
}

#[derive(Default)]
struct Health {
    is_open: AtomicBool,
    /// The error of the last handshake, if that was refused.
    refusal: Mutex<Option<String>>,
}

impl Link {
    pub(super) fn new(address: &str, shared: Arc<Shared>, tasks: &Tasks) -> Self {
        let (queue, health) = (Arc::<Queue>::default(), Arc::<Health>::default());
        let (handle, dropped) = oneshot::channel();
        let open = keep_open(address.to_owned(), shared, queue.clone(), health.clone());
        tasks.spawn(async move {
            tokio::select! {
                biased;
                () = open => {}
                _ = dropped => {}
            }
        });
        Self { queue, health, _handle: handle }
    }

    /// Has a message sent, unless too many wait.
    pub(super) fn send(&self, message: Message, urgency: Urgency) {
        self.queue.send(message, urgency);
    }

    pub(super) fn is_open(&self) -> bool {
        self.health.is_open.load(Ordering::Relaxed)
    }

    pub(super) fn refusal(&self) -> Option<String> {
        self.health.refusal.lock().clone()
    }
}

async fn keep_open(address: String, shared: Arc<Shared>, queue: Arc<Queue>, health: Arc<Health>) {
    let (mut pause, mut has_warned) = (PAUSES.0, false);
    loop {
        shared.wait_to_try(&address).await;
        let executor = Executor::default();
        let connection = async {
            let answers = connect(&address, &shared, &queue, &executor).await?;
            health.is_open.store(true, Ordering::Relaxed);
            *health.refusal.lock() = None;
            let ended = receive_all(&shared, answers).await;
            tracing::debug!(target: "ponos::ring", address, ?ended, "a connection has ended");
            health.is_open.store(false, Ordering::Relaxed);
            Ok::<_, Status>(())
        };
        match executor.run(connection).await {
            Ok(()) => (pause, has_warned) = (PAUSES.0, false),
            Err(error) => {
                tracing::debug!(target: "ponos::ring", address, %error, "a peer cannot be reached");
                let refusal = refusal_in(&error);
                if let Some(why) = refusal.as_ref().filter(|_| !has_warned) {
                    has_warned = true;
                    tracing::warn!(target: "ponos::ring", address, "the handshake with a peer has failed: {why}");
                }
                *health.refusal.lock() = refusal;
            }
        }
        time::sleep(time::jitter(pause)).await;
        pause = (pause * 2).min(PAUSES.1);
        // What waits is old by now, and is sent again by those who still want it.
        queue.clear();
    }
}

/// Why a handshake was refused, by the other end or by TLS here. None if the connection has failed for another reason.
fn refusal_in(error: &Status) -> Option<String> {
    if matches!(error.code(), Code::Unauthenticated | Code::Unimplemented) {
        // A stranger may have written it.
        return Some(
            error.message().chars().take(200).map(|c| if c.is_control() { ' ' } else { c }).collect(),
        );
    }
    let mut causes = std::iter::successors(std::error::Error::source(error), |cause| cause.source());
    let tls = causes
        .find_map(|cause| cause.downcast_ref::<io::Error>()?.get_ref()?.downcast_ref::<rustls::Error>())?;
    Some(format!("TLS has failed: {tls}"))
}

/// Opens a connection, which sends what is in the queue from then on. Both ends prove that they belong to the ring.
async fn connect(
    address: &str,
    shared: &Arc<Shared>,
    queue: &Arc<Queue>,
    executor: &Executor,
) -> Result<Streaming<Frame>, Status> {
    let (proven, may_send) = oneshot::channel();
    let frames = frames(shared.clone(), Batches::new(queue.clone()), may_send);
    let opened = time::within(time::now() + OPEN, "the connection", async {
        Ok(open(address, &shared.settings, frames, executor).await)
    });
    let answers = opened.await.map_err(|_| Status::deadline_exceeded("it does not answer"))??;
    proven.send(()).map_err(|()| Status::unavailable("it has hung up"))?;
    Ok(answers)
}

async fn open(
    address: &str,
    settings: &Settings,
    frames: impl Stream<Item = Frame> + Send + 'static,
    executor: &Executor,
) -> Result<Streaming<Frame>, Status> {
    let fault = |error| Status::from_error(Box::new(error));
    let scheme = if settings.tls.is_some() { "https" } else { "http" };
    let mut endpoint =
        Endpoint::from_shared(format!("{scheme}://{address}")).map_err(fault)?.tcp_nodelay(true);
    if let Some(tls) = &settings.tls {
        endpoint = endpoint.tls_config(tls.configs().client).map_err(fault)?;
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
    let mut request = Request::new(frames);
    let ring = settings.ring.parse().map_err(|_| Status::invalid_argument("the ring's name"))?;
    request.metadata_mut().insert(RING, ring);
    Role::Client.prove(&settings.secrets, &greeting.nonce, request.metadata_mut());
    let nonce = proof::nonce();
    request.metadata_mut().insert_bin(NONCE, MetadataValue::from_bytes(&nonce));
    let mut grpc = grpc.max_encoding_message_size(FRAME).max_decoding_message_size(FRAME);
    grpc.ready().await.map_err(fault)?;
    let response =
        grpc.streaming(request, PathAndQuery::from_static(EXCHANGE), ProstCodec::default()).await?;
    if !Role::Server.is_proven(&settings.secrets, &nonce, response.metadata()) {
        return Err(Status::unauthenticated("the other end does not know the ring's secret"));
    }
    Ok(response.into_inner())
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

/// The frames of a connection. There is none before the other end has given its proof.
fn frames(
    shared: Arc<Shared>,
    batches: Batches,
    may_send: oneshot::Receiver<()>,
) -> impl Stream<Item = Frame> {
    let next = |(shared, mut batches, mut told): (Arc<Shared>, Batches, Instant)| async move {
        let messages = batches.next(|| shared.has_lone_call.load(Ordering::Relaxed)).await;
        let frame = if time::since(told) >= TELL {
            told = time::now();
            Frame { messages, ..introduction(&shared) }
        } else {
            shared.frame(messages)
        };
        Some((frame, (shared, batches, told)))
    };
    let all = async move {
        if may_send.await.is_err() {
            std::future::pending::<()>().await; // the connection is dropped
        }
        stream::iter([introduction(&shared)]).chain(stream::unfold((shared, batches, time::now()), next))
    };
    all.flatten_stream()
}
