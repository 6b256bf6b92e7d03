//! Who does not belong to a ring: those who know neither its secret nor its authority, and those who only hold its connections open.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own and may panic"
)]

use std::time::{Duration, Instant};

use ponos::ring::Ring;
use ponos::{ErrorKind, Result};
use ponos_test_support::{Authority, Victim, free_address, skipped_without_proc, soon};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::metadata::MetadataValue;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Request, Status};
use tonic_prost::ProstCodec;

use super::faults::{is_complete, until};

/// What a connection without TLS begins with, and the settings of HTTP/2 that have to follow.
const HELLO: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0";

/// Whether a ring takes calls.
async fn works(ring: &Ring) -> Result<()> {
    let store = ring.store("s")?;
    store.set("k", "v").await?;
    assert_eq!(store.get("k").await?.as_deref(), Some(&b"v"[..]));
    Ok(())
}

/// Until when a connection is open.
async fn hung_up_on(mut stream: TcpStream) -> Instant {
    let mut read = [0; 1_024];
    while stream.read(&mut read).await.is_ok_and(|length| length > 0) {}
    Instant::now()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it kills a process"]
async fn a_thousand_connections_that_never_read_are_closed_and_take_little_memory() -> Result<()> {
    if skipped_without_proc() {
        return Ok(());
    }
    let (ring, address) = (Ring::join("ring://127.0.0.1:0?partitions=16&timeout=30s").await?, free_address());
    let victim =
        Victim::start("ring::faults::victim_peer", &format!("ring://{address}?peers={}", ring.address()));
    until(&ring, Duration::from_secs(60), is_complete(2)).await;
    let before = victim.peak_memory();
    // Some say nothing at all, some only begin, and some stop in the middle of a frame of 16 KiB.
    let half_open = [HELLO, b"\0\x40\0\x01\0\0\0\0\x01", &[0; 16_000]].concat();
    let mut silent = Vec::new();
    for said in [&[], HELLO, &half_open, &half_open].into_iter().cycle().take(1_000) {
        let mut stream = TcpStream::connect(&address).await.unwrap();
        stream.write_all(said).await.unwrap();
        silent.push(stream);
    }
    // Each call needs both peers.
    works(&ring).await?;
    for stream in silent {
        soon("it is hung up on", hung_up_on(stream)).await;
    }
    let grown = victim.peak_memory() - before;
    println!("memory has grown by {} KiB", grown >> 10);
    assert!(grown < 24 << 20, "{grown} bytes");
    works(&ring).await
}

#[tokio::test]
async fn who_speaks_another_language_is_hung_up_on_at_once() -> Result<()> {
    let ring = Ring::join("ring://127.0.0.1:0").await?;
    for noise in
        [&b"GET / HTTP/1.1\r\nHost: a\r\n\r\n"[..], b"*1\r\n$4\r\nPING\r\n", &[22, 3, 1, 2, 0], &[0; 64]]
    {
        let mut stream = TcpStream::connect(ring.address()).await.unwrap();
        let begun = Instant::now();
        stream.write_all(noise).await.unwrap();
        assert!(hung_up_on(stream).await - begun < Duration::from_secs(3), "{noise:?}");
    }
    works(&ring).await
}

/// A message with any bytes in it: the two that peers send have bytes under the number 1 and more.
#[derive(Clone, PartialEq, tonic_prost::prost::Message)]
struct Any {
    #[prost(bytes = "vec", tag = "1")]
    bytes: Vec<u8>,
}

/// A caller who knows the protocol, and perhaps a proof.
struct Caller(Grpc<Channel>);

impl Caller {
    async fn new(ring: &Ring) -> Self {
        let channel = Endpoint::from_shared(format!("http://{}", ring.address())).unwrap().connect().await;
        Self(Grpc::new(channel.unwrap()))
    }

    /// The number that a proof for this connection is made of.
    async fn greet(&mut self, bytes: Vec<u8>) -> std::result::Result<Vec<u8>, Status> {
        self.0.ready().await.unwrap();
        let (path, codec) =
            (PathAndQuery::from_static("/ponos.v3.Ring/Greet"), ProstCodec::<Any, Any>::default());
        Ok(self.0.unary(Request::new(Any { bytes }), path, codec).await?.into_inner().bytes)
    }

    async fn speak(&mut self, proof: &[u8]) -> std::result::Result<(), Status> {
        self.0.ready().await.unwrap();
        let mut request = Request::new(futures_util::stream::iter([Any { bytes: vec![255; 100] }]));
        request.metadata_mut().insert("ponos-ring", "".parse().unwrap());
        request.metadata_mut().insert_bin("ponos-proof-bin", MetadataValue::from_bytes(proof));
        let (path, codec) =
            (PathAndQuery::from_static("/ponos.v3.Ring/Exchange"), ProstCodec::<Any, Any>::default());
        let mut answers = self.0.streaming(request, path, codec).await?.into_inner();
        answers.message().await.map(drop)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_proof_is_for_one_connection_and_nothing_large_is_read_before_it() -> Result<()> {
    let ring = Ring::join("ring://127.0.0.1:0?secret=s").await?;
    let (mut one, mut other) = (Caller::new(&ring).await, Caller::new(&ring).await);
    let key = ring::hmac::Key::new(ring::hmac::HMAC_SHA256, b"s");
    let proof = ring::hmac::sign(&key, &[b"client".to_vec(), one.greet(Vec::new()).await.unwrap()].concat());
    assert_eq!(
        other.speak(proof.as_ref()).await.unwrap_err().code(),
        Code::Unauthenticated,
        "heard on another line"
    );
    assert_eq!(other.speak(b"").await.unwrap_err().code(), Code::Unauthenticated);
    let nonsense = one.speak(proof.as_ref()).await.unwrap_err();
    assert_ne!(nonsense.code(), Code::Unauthenticated, "it may speak, but not so: {nonsense}");
    assert_eq!(other.greet(vec![0; 2 << 10]).await.unwrap_err().code(), Code::OutOfRange);
    works(&ring).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn peers_with_certificates_are_a_ring_and_others_are_not() -> Result<()> {
    let (ours, theirs) = (Authority::new("ring"), Authority::new("strangers"));
    ours.sign("peer", &["127.0.0.1"]);
    theirs.sign("peer", &["127.0.0.1"]);
    let all = [free_address(), free_address(), free_address()];
    let join = |at: usize, files: &Authority, limit: &str| {
        let [ca, cert, key] = ["ca.pem", "peer.pem", "peer.key"].map(|file| files.path(file));
        let peers = all.join(",");
        let url =
            format!("ring://{}?peers={peers}&ca={ca}&cert={cert}&key={key}&join_timeout={limit}", all[at]);
        async move { Ring::join(&url).await }
    };
    let (one, two) = tokio::join!(join(0, &ours, "2m"), join(1, &ours, "2m"));
    let (one, two) = (one?, two?);
    one.store("s")?.set("k", "v").await?;
    assert_eq!(two.store("s")?.get("k").await?.as_deref(), Some(&b"v"[..]));
    assert_eq!(join(2, &theirs, "3s").await.unwrap_err().kind(), ErrorKind::Unavailable);
    let plain = format!("ring://{}?peers={}&join_timeout=1s", all[2], all.join(","));
    assert_eq!(Ring::join(&plain).await.unwrap_err().kind(), ErrorKind::Unavailable);
    assert_eq!(one.status().await?.members.len(), 2);
    Ok(())
}

#[tokio::test]
async fn certificates_that_are_not_there_are_named() {
    let refused =
        async |more: &str| Ring::join(&format!("ring://127.0.0.1:0?{more}")).await.unwrap_err().to_string();
    assert!(refused("ca=/nowhere").await.contains("cert is missing; ca, cert and key go together"));
    assert!(refused("ca=/nowhere&cert=/nowhere&key=/nowhere").await.contains("cert=/nowhere cannot be read"));
}
