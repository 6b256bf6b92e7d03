//! A connection that this process has opened: it sends what waits, and connects again when it is lost.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::metadata::MetadataValue;
use tonic::transport::Endpoint;
use tonic::{Code, Request, Status};
use tonic_prost::ProstCodec;

use super::frame::{Frame, Greeting};
use super::service::{EXCHANGE, GREET, PROOF, RING, proof};
use super::{ASK, FRAME, SILENT, Shared, queue};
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
        match connect(&address, &shared).await {
            Ok(frames) => {
                is_open.store(true, Ordering::Relaxed);
                (pause, has_warned) = (PAUSES.0, false);
                if send_all(&shared, &mut waiting, &frames).await.is_none() {
                    return;
                }
                is_open.store(false, Ordering::Relaxed);
            }
            Err(error) => {
                tracing::debug!(target: "ponos::ring", address, %error, "a peer cannot be reached");
                if !has_warned && matches!(error.code(), Code::Unauthenticated | Code::Unimplemented) {
                    has_warned = true;
                    tracing::warn!(target: "ponos::ring", address, "a peer refuses this one: {}", error.message());
                }
            }
        }
        time::sleep(time::jitter(pause)).await;
        pause = (pause * 2).min(PAUSES.1);
        // What waits is old by now, and is sent again by those who still want it.
        waiting.clear();
    }
}

/// Opens a connection, and proves that this process belongs to the ring.
async fn connect(address: &str, shared: &Shared) -> Result<mpsc::Sender<Frame>, Status> {
    let late = |_| Status::deadline_exceeded("it does not answer");
    let opened =
        time::within(time::now() + OPEN, "the connection", async { Ok(open(address, shared).await) });
    opened.await.map_err(late)?
}

async fn open(address: &str, shared: &Shared) -> Result<mpsc::Sender<Frame>, Status> {
    let (settings, fault) = (&shared.settings, |error| Status::from_error(Box::new(error)));
    let scheme = if settings.tls.is_some() { "https" } else { "http" };
    let mut endpoint =
        Endpoint::from_shared(format!("{scheme}://{address}")).map_err(fault)?.tcp_nodelay(true);
    if let Some(tls) = &settings.tls {
        endpoint = endpoint.tls_config(tls.client()).map_err(fault)?;
    }
    let endpoint =
        endpoint.http2_keep_alive_interval(ASK).keep_alive_timeout(SILENT).keep_alive_while_idle(true);
    let mut grpc = Grpc::new(endpoint.connect().await.map_err(fault)?).max_encoding_message_size(FRAME);
    grpc.ready().await.map_err(fault)?;
    let greeting = Request::new(Greeting::default());
    let codec = ProstCodec::<Greeting, Greeting>::default();
    let greeting = grpc.unary(greeting, PathAndQuery::from_static(GREET), codec).await?.into_inner();
    let (frames, sent) = mpsc::channel(1);
    let mut request = Request::new(ReceiverStream::new(sent));
    let ring = settings.ring.parse().map_err(|_| Status::invalid_argument("the ring's name"))?;
    request.metadata_mut().insert(RING, ring);
    let proof = MetadataValue::from_bytes(&proof(settings, &greeting.nonce));
    request.metadata_mut().insert_bin(PROOF, proof);
    grpc.ready().await.map_err(fault)?;
    let codec = ProstCodec::<Frame, Greeting>::default();
    grpc.streaming(request, PathAndQuery::from_static(EXCHANGE), codec).await?;
    frames.send(introduction(shared)).await.map_err(|_| Status::unavailable("it has hung up"))?;
    Ok(frames)
}

/// Says who this peer is, and where it and others can be reached.
fn introduction(shared: &Shared) -> Frame {
    let (from, address) = (*shared.me.lock(), shared.settings.address.clone());
    Frame { from, address, known: shared.known(), ..Frame::default() }
}

/// Sends what waits until the connection is lost; none if nothing will come any more.
async fn send_all(
    shared: &Shared,
    waiting: &mut queue::Receiver,
    frames: &mpsc::Sender<Frame>,
) -> Option<()> {
    let mut told = time::now();
    loop {
        let messages = tokio::select! {
            messages = waiting.batch() => messages?,
            () = frames.closed() => return Some(()),
        };
        let mut frame = Frame { from: *shared.me.lock(), ..Frame::default() };
        if time::since(told) >= TELL {
            (frame, told) = (introduction(shared), time::now());
        }
        frame.messages = messages;
        if frames.send(frame).await.is_err() {
            return Some(());
        }
    }
}
