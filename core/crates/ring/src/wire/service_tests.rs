//! Attacks on the port of a peer: no message of them reaches the model, and the peer logs why.
#![allow(clippy::disallowed_methods, reason = "real time passes here")]

use ponos_base::url::TlsFiles;
use ponos_ring_model::message;
use ponos_test_support::{Authority, Log, soon, until};
use prost::Message as _;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tonic::codec::{Codec, EncodeBody};
use tonic::metadata::MetadataMap;

use super::super::convert_tests::messages;
use super::super::frame;
use super::super::proof::PROOF;
use super::super::refusal::{INTERVAL, Refusals};
use super::super::{Arrival, Contact, Settings, Tls, Trust, Wire};
use super::*;

const SECRET: &str = "canary-right";

fn settings() -> Settings {
    Settings {
        ring: "shop".into(),
        secrets: vec![SECRET.into()],
        address: String::new(),
        tls: None,
        lends_sockets: true,
    }
}

/// The connections of a peer, and what they have passed on.
struct Port {
    wire: Wire,
    arrived: mpsc::Receiver<Arrival>,
}

impl Port {
    async fn new(settings: Settings) -> Self {
        Self::answering(settings, Vec::new()).await
    }

    /// One that gives these answers to each frame.
    async fn answering(settings: Settings, answers: Vec<Message>) -> Self {
        let (sender, arrived) = mpsc::channel(100);
        let arrive = Arc::new(move |arrival| sender.try_send(arrival).ok().map(|()| answers.clone()));
        let settings = |at: std::net::SocketAddr| Ok(Settings { address: at.to_string(), ..settings });
        let wire = Wire::listen("127.0.0.1:0", settings, arrive, Arc::new(Tasks::new().unwrap()));
        Self { wire: wire.await.unwrap(), arrived }
    }

    async fn connect(&self) -> TcpStream {
        TcpStream::connect(self.wire.address()).await.unwrap()
    }

    async fn next(&mut self) -> Arrival {
        soon("a message", self.arrived.recv()).await.unwrap()
    }

    async fn refuses(&self, log: &Log, refusal: Refusal) {
        let is_it = |line: &String| line.contains(refusal.reason()) && line.contains("caller=127.0.0.1:");
        until(refusal.reason(), async || Ok::<_, ()>(log.lines().iter().any(is_it))).await.unwrap();
        assert!(self.arrived.is_empty(), "a message got through");
        assert!(!log.lines().concat().contains("canary"), "{:?}", log.lines());
    }
}

/// Frame types and flags of HTTP/2 (RFC 9113).
const DATA: u8 = 0;
const HEADERS: u8 = 1;
const RESET: u8 = 3;
const SETTINGS: u8 = 4;
const PING: u8 = 6;
const END_STREAM: u8 = 1;
const ACK: u8 = 1;
const END_HEADERS: u8 = 4;

/// A client that writes HTTP/2 by hand, so that it can break the rules of gRPC.
struct Attacker {
    socket: TcpStream,
    stream: u32,
}

impl Attacker {
    async fn new(port: &Port) -> Self {
        let mut attacker = Self { socket: port.connect().await, stream: 1 };
        attacker.socket.set_nodelay(true).unwrap();
        attacker.socket.write_all(incoming::HTTP2).await.unwrap();
        attacker.write(SETTINGS, 0, 0, &[]).await;
        attacker
    }

    /// One that knows the secret, and may send frames.
    async fn admitted(port: &Port) -> Self {
        let mut attacker = Self::new(port).await;
        attacker.call(GREET, &[]).await;
        attacker.send(END_STREAM, &prefixed(&[])).await;
        let greeting = Greeting::decode(&attacker.read(DATA).await.unwrap()[5..]).unwrap();
        let mut headers = MetadataMap::new();
        Role::Client.prove(&[SECRET.into()], &greeting.nonce, &mut headers);
        let proof = str::from_utf8(headers.get_bin(PROOF).unwrap().as_encoded_bytes()).unwrap();
        attacker.call(EXCHANGE, &[(RING, "shop"), (PROOF, proof)]).await;
        attacker.read(HEADERS).await.unwrap();
        attacker
    }

    async fn write(&mut self, kind: u8, flags: u8, stream: u32, payload: &[u8]) {
        let length = (payload.len() as u32).to_be_bytes();
        let frame = [&length[1..], &[kind, flags], &stream.to_be_bytes(), payload].concat();
        // The peer may have closed the connection.
        let _ = self.socket.write_all(&frame).await;
    }

    async fn call(&mut self, path: &str, more: &[(&str, &str)]) {
        let headers = [(":method", "POST"), (":scheme", "http"), (":authority", "peer"), (":path", path)];
        let literal = |(name, value): &(&str, &str)| {
            [&[0, name.len() as u8], name.as_bytes(), &[value.len() as u8], value.as_bytes()].concat()
        };
        let block: Vec<u8> = headers.iter().chain(more).flat_map(literal).collect();
        self.stream += 2;
        self.write(HEADERS, END_HEADERS, self.stream, &block).await;
    }

    async fn send(&mut self, flags: u8, bytes: &[u8]) {
        self.write(DATA, flags, self.stream, bytes).await;
    }

    /// Answers pings until the last call gets a frame of this type; none if the connection is closed first.
    async fn read(&mut self, wanted: u8) -> Option<Vec<u8>> {
        loop {
            let mut head = [0; 9];
            self.socket.read_exact(&mut head).await.ok()?;
            let mut payload = vec![0; usize::from(u16::from_be_bytes([head[1], head[2]]))];
            self.socket.read_exact(&mut payload).await.ok()?;
            if head[3] == PING {
                self.write(PING, ACK, 0, &payload).await;
            } else if head[3] == wanted && head[5..] == self.stream.to_be_bytes() {
                return Some(payload);
            }
        }
    }
}

/// A message with the prefix of gRPC.
fn prefixed(message: &[u8]) -> Vec<u8> {
    [&[0], &(message.len() as u32).to_be_bytes()[..], message].concat()
}

/// A frame for each kind of message.
fn frames() -> Vec<Vec<u8>> {
    let frame =
        |message| Frame { from: 2, address: "a:1".into(), messages: vec![message], ..Frame::default() };
    messages().into_iter().map(|message| prefixed(&frame(message.into()).encode_to_vec())).collect()
}

#[tokio::test]
async fn no_kind_of_message_is_read_before_the_handshake() {
    let (log, mut port) = (Log::capture(), Port::new(settings()).await);
    for frame in frames() {
        let mut attacker = Attacker::new(&port).await;
        for path in [EXCHANGE, GREET] {
            attacker.call(path, &[(RING, "shop")]).await;
            attacker.send(END_STREAM, &frame).await;
            soon("an answer", attacker.read(HEADERS)).await.unwrap();
        }
    }
    port.refuses(&log, Refusal::Secret).await;
    assert!(port.wire.known().is_empty(), "it has learnt an address");
    let mut member = Attacker::admitted(&port).await;
    for frame in frames() {
        member.send(0, &frame).await;
        assert_eq!(port.next().await.from, 2, "after a handshake the same bytes are read");
    }
}

#[tokio::test]
async fn another_protocol_or_version_is_refused() {
    let (log, port) = (Log::capture(), Port::new(settings()).await);
    let mut attacker = Attacker::new(&port).await;
    attacker.call("/ponos.v2.Ring/Exchange", &[]).await;
    attacker.send(0, &frames()[0]).await;
    port.refuses(&log, Refusal::Version).await;
    port.connect().await.write_all(b"AUTH canary\r\n").await.unwrap();
    port.refuses(&log, Refusal::Protocol).await;
}

#[tokio::test]
async fn a_wrong_name_secret_or_certificate_is_refused() {
    let (log, ours, theirs) = (Log::capture(), Authority::new("ours"), Authority::new("theirs"));
    let [right, wrong] = [&ours, &theirs].map(|signer| {
        signer.sign("peer", &["127.0.0.1"]);
        let files = [ours.path("ca.pem"), signer.path("peer.pem"), signer.path("peer.key")];
        let [ca, cert, key] = files.map(|path| Some(path.into()));
        Settings { tls: Some(Tls::read(&TlsFiles { ca, cert, key }, None).unwrap()), ..settings() }
    });
    let port = Port::new(right.clone()).await;
    for (settings, refusal) in [
        (wrong, Refusal::Tls),
        (Settings { ring: "other".into(), ..right.clone() }, Refusal::Name),
        (Settings { secrets: vec!["canary-wrong".into()], ..right }, Refusal::Secret),
    ] {
        let mut stranger = Port::new(settings).await;
        stranger.wire.send_to(port.wire.address(), Trust::Host, messages().remove(0));
        port.refuses(&log, refusal).await;
    }
}

#[tokio::test]
async fn recorded_gossip_cannot_be_replayed() {
    let (log, mut port) = (Log::capture(), Port::new(settings()).await);
    let (tap, mut member) = (TcpListener::bind("127.0.0.1:0").await.unwrap(), Port::new(settings()).await);
    member.wire.send_to(&tap.local_addr().unwrap().to_string(), Trust::Host, messages().remove(0));
    let (mut from_member, mut to_member) = tap.accept().await.unwrap().0.into_split();
    let (mut from_port, mut to_port) = port.connect().await.into_split();
    tokio::spawn(async move { tokio::io::copy(&mut from_port, &mut to_member).await });
    let (mut recorded, mut buffer) = (Vec::new(), [0; 4_096]);
    let record = async {
        while let Ok(length @ 1..) = from_member.read(&mut buffer).await {
            recorded.extend(&buffer[..length]);
            to_port.write_all(&buffer[..length]).await.unwrap();
        }
    };
    tokio::select! {
        _ = port.next() => {}
        () = record => panic!("the heartbeat has not arrived"),
    }
    let mut replay = port.connect().await;
    replay.write_all(&recorded).await.unwrap();
    port.refuses(&log, Refusal::Secret).await;
}

#[tokio::test]
async fn a_malformed_oversized_or_cut_frame_ends_its_call() {
    let oversized = [&[0], &(FRAME as u32 + 1).to_be_bytes()[..]].concat();
    let nobody =
        frame::Message { body: Some(frame::Body::Beat(frame::Beat::default())), ..Default::default() };
    let empty = Frame { messages: vec![nobody], ..Frame::default() }.encode_to_vec();
    let cut = frames()[0][..20].to_vec();
    for (flags, bytes) in
        [(0, prefixed(&[255; 100])), (0, prefixed(&empty)), (0, oversized), (END_STREAM, cut)]
    {
        let (log, port) = (Log::capture(), Port::new(settings()).await);
        let mut attacker = Attacker::admitted(&port).await;
        attacker.send(flags, &bytes).await;
        soon("the end of the call", attacker.read(HEADERS)).await.unwrap();
        port.refuses(&log, Refusal::Frame).await;
    }
}

#[tokio::test]
async fn a_kind_of_message_from_a_later_version_is_passed_over() {
    let mut port = Port::new(settings()).await;
    let known = Frame { messages: vec![messages().remove(0).into()], ..Frame::default() };
    // A message of the frame (field 4) with nothing but an empty field 100.
    let frame = [&[4 << 3 | 2, 3, 0xA2, 0x06, 0][..], &known.encode_to_vec()].concat();
    let mut later = Attacker::admitted(&port).await;
    later.send(0, &prefixed(&frame)).await;
    assert_eq!(port.next().await.messages.len(), 1);
}

#[tokio::test]
async fn a_handshake_is_limited_in_bytes() {
    let (log, port) = (Log::capture(), Port::new(settings()).await);
    let mut attacker = Attacker::new(&port).await;
    for _ in 0..10 {
        // HTTP/2 ignores frames of unknown types.
        attacker.write(200, 0, 0, &[0; 16_000]).await;
    }
    assert_eq!(soon("the end", attacker.read(RESET)).await, None);
    port.refuses(&log, Refusal::Large).await;
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_slow_handshake_and_a_half_open_connection_are_closed_and_delay_nobody() {
    let (log, mut port, frame) = (Log::capture(), Port::new(settings()).await, frames().remove(0));
    let (mut member, mut dead) = (Attacker::admitted(&port).await, Attacker::admitted(&port).await);
    dead.send(0, &frame[..20]).await;
    let mut slow = Attacker::new(&port).await;
    slow.call(GREET, &[]).await;
    slow.send(0, &prefixed(&[0; 100])[..20]).await;
    for byte in &frame {
        member.send(0, &[*byte]).await;
    }
    port.next().await;
    // The slow one answers pings, and the dead one does not.
    let mut ignored = Vec::new();
    let closed = async { tokio::join!(slow.read(DATA), dead.socket.read_to_end(&mut ignored)) };
    tokio::select! {
        (greeting, _) = soon("the end of both", closed) => assert_eq!(greeting, None),
        _ = member.read(RESET) => panic!("a member has lost its connection"),
    }
    port.refuses(&log, Refusal::Slow).await;
    member.send(0, &frame).await;
    port.next().await;
}

#[tokio::test]
async fn a_member_gets_through_a_crowd_of_strangers() {
    let (log, mut port) = (Log::capture(), Port::new(settings()).await);
    let mut crowd = Vec::new();
    for _ in 0..=incoming::HANDSHAKES {
        crowd.push(port.connect().await);
    }
    port.refuses(&log, Refusal::Crowded).await;
    let mut member = Attacker::admitted(&port).await;
    member.send(0, &frames()[0]).await;
    port.next().await;
}

#[tokio::test(start_paused = true)]
async fn each_reason_is_logged_once_in_an_interval_with_a_count() {
    let (log, refusals, caller) = (Log::capture(), Refusals::default(), ([127, 0, 0, 1], 1).into());
    (0..1_000).for_each(|_| refusals.log(caller, Refusal::Secret));
    refusals.log(caller, Refusal::Name);
    tokio::time::advance(INTERVAL).await;
    refusals.log(caller, Refusal::Secret);
    let lines = log.lines();
    let counts: Vec<_> = lines.iter().filter_map(|line| line.rsplit(' ').next()).collect();
    assert_eq!(counts, ["count=1", "count=1", "count=1000"]);
}

#[tokio::test]
async fn answers_come_back_on_the_same_connection_in_frames_of_a_limited_size() {
    let answer = |request| {
        let mut answer = messages().into_iter().find(|message| message.body.is_answer()).unwrap();
        let message::Body::Found(round, Some(record)) = &mut answer.body else { panic!("{answer:?}") };
        (round.request, record.value) = (request, Some(vec![0; REQUESTS].into()));
        answer
    };
    let (port, mut member) =
        (Port::answering(settings(), (0..5).map(answer).collect()).await, Port::new(settings()).await);
    member.wire.send_to(port.wire.address(), Trust::Host, messages().remove(0));
    for _ in 0..5 {
        assert_eq!(member.next().await.messages.len(), 1);
    }
    assert!(!matches!(port.wire.contact(member.wire.address()), Contact::Open(..)));
}

#[tokio::test]
async fn nothing_is_read_from_a_server_that_does_not_know_the_secret() {
    let (log, mut member) = (Log::capture(), Port::new(settings()).await);
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    member.wire.send_to(&listener.local_addr().unwrap().to_string(), Trust::Host, messages().remove(0));
    let impostor = service_fn(|call: http::Request<hyper::body::Incoming>| {
        let bytes = if call.uri().path() == GREET { prefixed(&[]) } else { frames().remove(0) };
        let message = Frame::decode(&bytes[5..]).unwrap();
        // It has had another member sign the nonce: clients do that for anybody.
        let mut headers = MetadataMap::from_headers(call.headers().clone());
        Role::Client.prove(&[SECRET.into()], &header(&headers, NONCE), &mut headers);
        let encoder = ProstCodec::<Frame, Frame>::default().encoder();
        let body = EncodeBody::new_server(
            encoder,
            futures_util::stream::iter([Ok(message)]),
            None,
            Default::default(),
            None,
        );
        let mut response = http::Response::new(body);
        *response.headers_mut() = headers.into_headers();
        ready(Ok::<_, Infallible>(response))
    });
    let socket = TokioIo::new(listener.accept().await.unwrap().0);
    tokio::spawn(
        http2::Builder::new(hyper_util::rt::TokioExecutor::new()).serve_connection(socket, impostor),
    );
    let is_logged = async || Ok::<_, ()>(log.lines().concat().contains("does not know the ring's secret"));
    until("a warning", is_logged).await.unwrap();
    assert!(member.arrived.is_empty() && member.wire.known().is_empty());
}

#[tokio::test]
async fn frames_that_arrive_with_the_end_of_their_connection_are_read() {
    let mut port = Port::new(settings()).await;
    let mut member = Attacker::admitted(&port).await;
    member.send(0, &frames()[0]).await;
    member.socket.shutdown().await.unwrap();
    assert_eq!(port.next().await.from, 2);
}

#[tokio::test]
async fn many_dead_addresses_are_tried_at_a_limited_rate() {
    const ADDRESSES: u32 = 100;
    let (mut port, mut dead) = (Port::new(settings()).await, Vec::new());
    for _ in 0..ADDRESSES {
        dead.push(TcpListener::bind("127.0.0.1:0").await.unwrap());
    }
    let (begun, message) = (std::time::Instant::now(), messages().remove(0));
    for listener in &dead {
        port.wire.send_to(&listener.local_addr().unwrap().to_string(), Trust::Host, message.clone());
    }
    for listener in &dead {
        soon("a try", listener.accept()).await.unwrap();
    }
    assert!(begun.elapsed() >= super::super::TRY * (ADDRESSES - 1), "{:?}", begun.elapsed());
}
