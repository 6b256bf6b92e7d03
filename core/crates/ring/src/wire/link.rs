//! A connection that this process has opened: it sends what waits, reads the answers, and connects again when it is lost.

use std::future::{Ready, ready};
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use futures_util::{FutureExt, Stream};
use hyper_util::rt::TokioIo;
use parking_lot::Mutex;
use ponos_base::rt::Tasks;
use ponos_base::time::{self, Instant};
use ponos_model::error::Result;
use ponos_net::lending::direct;
use ponos_ring_model::message::Message;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, lookup_host};
use tokio::sync::oneshot;
use tonic::client::Grpc;
use tonic::codegen::Service;
use tonic::codegen::http::uri::{PathAndQuery, Uri};
use tonic::metadata::MetadataValue;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Request, Status, Streaming};
use tonic_prost::ProstCodec;

use super::executor::Executor;
use super::frame::{Frame, Greeting};
use super::lending::{self, LendableSocket};
use super::outgoing::frames;
use super::proof::{self, NONCE, Role};
use super::queue::{Queue, Urgency};
use super::refusal::Refusal;
use super::service::{ADDRESS, EXCHANGE, GREET, RING, SMALL};
use super::tls::Trust;
use super::{ASK, FRAME, SILENT, Settings, Shared, WINDOW};

/// How long a connection may take to open, and between which times it is tried again. A peer that was restarted waits for two seconds
/// before it begins another ring: others have to call it sooner.
const OPEN: Duration = Duration::from_secs(2);
const PAUSES: (Duration, Duration) = (Duration::from_millis(50), Duration::from_millis(500));

/// How long it may take after the other end has accepted one and was too slow: many peers that start at once keep it busy.
const SLOW_OPEN: Duration = Duration::from_secs(5);

/// What the last attempt to connect has shown of an address.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum Contact {
    /// Nothing: it was not tried yet, it cannot be reached, or the connection was lost.
    #[default]
    Unknown,
    /// No process listens there, or the name has no address.
    Vacant,
    /// A process accepts connections, and does not answer.
    Mute,
    /// A process accepts connections, and closes them. The proxy of a service mesh does that if it cannot reach the peer behind it.
    Closing,
    /// The handshake was refused for this reason.
    Refused(String),
    /// There is a connection since this time, to the peer that advertises this address. One of the first protocol does not say it.
    Open(Instant, Option<String>),
}

impl Contact {
    /// Whether no peer of this ring is there.
    pub(crate) fn is_vacant(&self) -> bool {
        *self == Self::Vacant || matches!(self, Self::Refused(why) if why == Refusal::Name.reason())
    }
}

/// A connection to an address. It ends with its last handle.
pub(super) struct Link {
    pub(super) address: String,
    queue: Arc<Queue>,
    contact: Arc<Mutex<Contact>>,
    pub(super) trust: Trust,
    _handle: oneshot::Sender<()>,
}

/// What the task of a link has.
struct Dialer {
    address: String,
    trust: Trust,
    shared: Arc<Shared>,
    queue: Arc<Queue>,
    contact: Arc<Mutex<Contact>>,
    socket: LendableSocket,
}

impl Link {
    pub(super) fn new(address: &str, trust: Trust, shared: Arc<Shared>, tasks: &Tasks) -> Self {
        let (queue, contact) = (Arc::<Queue>::default(), Arc::<Mutex<Contact>>::default());
        let (handle, dropped) = oneshot::channel();
        let dialer = Dialer {
            address: address.to_owned(),
            trust,
            shared,
            queue: queue.clone(),
            contact: contact.clone(),
            socket: LendableSocket::default(),
        };
        tasks.spawn(async move {
            tokio::select! {
                biased;
                () = lending::run(dialer.socket.clone(), Box::pin(dialer.keep_open())) => {}
                _ = dropped => {}
            }
        });
        Self { address: address.to_owned(), queue, contact, trust, _handle: handle }
    }

    /// Has a message sent, unless too many wait.
    pub(super) fn send(&self, message: Message, urgency: Urgency) {
        self.queue.send(message, urgency);
    }

    pub(super) fn contact(&self) -> Contact {
        self.contact.lock().clone()
    }
}

impl Dialer {
    async fn keep_open(self) {
        let (address, mut pause, mut has_warned) = (&self.address, PAUSES.0, false);
        loop {
            self.shared.wait_to_try(address).await;
            let executor = Executor::default();
            let connection = async {
                let ended = receive_all(&self.shared, self.connect(&executor).await?).await;
                tracing::debug!(target: "ponos::ring", address, ?ended, "a connection has ended");
                Ok(())
            };
            let contact = executor.run(connection).await.map_or_else(
                |contact| contact,
                |()| {
                    (pause, has_warned) = (PAUSES.0, false);
                    Contact::Unknown
                },
            );
            *self.socket.lock() = None;
            if let (Contact::Refused(why), false) = (&contact, has_warned) {
                has_warned = true;
                tracing::warn!(target: "ponos::ring", address, "the handshake with a peer has failed: {why}");
            }
            *self.contact.lock() = contact;
            time::sleep(time::jitter(pause)).await;
            pause = (pause * 2).min(PAUSES.1);
            // What waits is old by now, and is sent again by those who still want it.
            self.queue.clear();
        }
    }

    /// Opens a connection, which sends what is in the queue from then on. Both ends prove that they belong to the ring.
    async fn connect(&self, executor: &Executor) -> Result<Streaming<Frame>, Contact> {
        let (proven, may_send) = oneshot::channel();
        let (shared, queue) = (self.shared.clone(), self.queue.clone());
        // There is no frame before the other end has given its proof.
        let frames = async move {
            if may_send.await.is_err() {
                std::future::pending::<()>().await; // the connection is dropped
            }
            frames(shared, queue)
        };
        let is_accepted = AtomicBool::new(false);
        let opening = async {
            let socket = dial(&self.address).await?;
            is_accepted.store(true, Ordering::Relaxed);
            let opened = async {
                let settings = &self.shared.settings;
                let (channel, lendable) = if settings.lends_sockets {
                    let (reading, writing, lendable) = direct::split_tcp(socket).map_err(fault)?;
                    (self.channel(tokio::io::join(reading, writing), executor).await?, lendable)
                } else {
                    (self.channel(socket, executor).await?, None)
                };
                let greeted = greet(channel, settings, frames.flatten_stream()).await?;
                *self.socket.lock() = lendable;
                Ok::<_, Status>(greeted)
            };
            opened.await.map_err(|error| {
                tracing::debug!(target: "ponos::ring", address = self.address, %error, "a handshake has failed");
                refusal_in(&error).map_or(Contact::Closing, Contact::Refused)
            })
        };
        let limit = if *self.contact.lock() == Contact::Mute { SLOW_OPEN } else { OPEN };
        let opened = time::within(time::now() + limit, "the connection", async { Ok(opening.await) }).await;
        let late = |_| if is_accepted.load(Ordering::Relaxed) { Contact::Mute } else { Contact::Unknown };
        let (answers, remote) = opened.map_err(late)??;
        proven.send(()).map_err(|()| Contact::Unknown)?;
        *self.contact.lock() = Contact::Open(time::now(), remote);
        Ok(answers)
    }

    /// Begins HTTP/2 on a socket, with TLS if the ring has certificates.
    async fn channel(
        &self,
        socket: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
        executor: &Executor,
    ) -> Result<Channel, Status> {
        let endpoint = Endpoint::from_shared(format!("http://{}", self.address)).map_err(fault)?;
        let endpoint =
            endpoint.http2_keep_alive_interval(ASK).keep_alive_timeout(SILENT).keep_alive_while_idle(true);
        let endpoint = endpoint.initial_connection_window_size(WINDOW).executor(executor.clone());
        let channel = match &self.shared.settings.tls {
            None => endpoint.connect_with_connector(Connected::new(socket)).await,
            Some(tls) => {
                let encrypted = tls.connect(&self.address, self.trust, socket).await.map_err(fault)?;
                endpoint.connect_with_connector(Connected::new(encrypted)).await
            }
        };
        channel.map_err(fault)
    }
}

fn fault(error: impl std::error::Error + Send + Sync + 'static) -> Status {
    Status::from_error(Box::new(error))
}

/// Connects to the first address of a host that accepts.
async fn dial(address: &str) -> Result<TcpStream, Contact> {
    let mut contact = Contact::Vacant;
    for socket_address in lookup_host(address).await.into_iter().flatten() {
        match TcpStream::connect(socket_address)
            .await
            .and_then(|socket| socket.set_nodelay(true).map(|()| socket))
        {
            Ok(socket) => return Ok(socket),
            // "localhost" also has `::1`, which fails in other ways on a machine without IPv6.
            Err(error)
                if error.kind() == io::ErrorKind::ConnectionRefused || socket_address.ip().is_loopback() => {}
            Err(error) => {
                tracing::debug!(target: "ponos::ring", address, %error, "a peer cannot be reached");
                contact = Contact::Unknown;
            }
        }
    }
    Err(contact)
}

/// Gives gRPC a stream that is connected already, once.
pub(crate) struct Connected<S>(Option<S>);

impl<S> Connected<S> {
    pub(crate) const fn new(stream: S) -> Self {
        Self(Some(stream))
    }
}

impl<S: AsyncRead + AsyncWrite> Service<Uri> for Connected<S> {
    type Response = TokioIo<S>;
    type Error = io::Error;
    type Future = Ready<io::Result<TokioIo<S>>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, _: Uri) -> Self::Future {
        ready(self.0.take().map(TokioIo::new).ok_or_else(|| io::ErrorKind::NotConnected.into()))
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

/// Exchanges the proofs, and returns the answers of the other end and the address that it advertises.
async fn greet(
    channel: Channel,
    settings: &Settings,
    frames: impl Stream<Item = Frame> + Send + 'static,
) -> Result<(Streaming<Frame>, Option<String>), Status> {
    let mut grpc = Grpc::new(channel).max_decoding_message_size(SMALL);
    grpc.ready().await.map_err(fault)?;
    let greeting = Request::new(Greeting::default());
    let codec = ProstCodec::<Greeting, Greeting>::default();
    let greeting = grpc.unary(greeting, PathAndQuery::from_static(GREET), codec).await?.into_inner();
    let mut request = Request::new(frames);
    let ring = settings.ring_header().parse().map_err(|_| Status::invalid_argument("the ring's name"))?;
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
    let remote =
        response.metadata().get(ADDRESS).and_then(|address| address.to_str().ok()).map(str::to_owned);
    Ok((response.into_inner(), remote))
}

/// Gives answers to the peer, until the connection is lost.
async fn receive_all(shared: &Shared, mut answers: Streaming<Frame>) -> Result<(), Status> {
    while let Some(frame) = answers.message().await? {
        shared.receive(frame)?; // an answer gets no answer
    }
    Ok(())
}
