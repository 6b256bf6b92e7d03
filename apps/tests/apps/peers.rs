//! Rings for tests.

use ponos::ring::Ring;
use ponos_test_support::{Proxy, free_address, until};

pub(crate) async fn join(known: &Ring) -> Ring {
    Ring::join(&format!("ring://127.0.0.1:0?timeout=30s&peers={}", known.address())).await.unwrap()
}

/// A peer that gets its messages through a proxy.
pub(crate) async fn behind_proxy(known: &Ring) -> (Ring, Proxy) {
    let address = free_address();
    let proxy = Proxy::start(address.rsplit_once(':').unwrap().1.parse().unwrap()).await;
    let url = format!("ring://{address}?timeout=30s&peers={}&advertise={}", known.address(), proxy.address());
    (Ring::join(&url).await.unwrap(), proxy)
}

pub(crate) async fn ring(count: usize) -> Vec<Ring> {
    let first = Ring::join("ring://127.0.0.1:0?timeout=30s&partitions=16").await.unwrap();
    let mut peers = futures_util::future::join_all((1..count).map(|_| join(&first))).await;
    peers.insert(0, first);
    settled(&peers).await;
    peers
}

pub(crate) async fn settled(peers: &[Ring]) {
    for peer in peers {
        let is_ready =
            async || peer.status().await.map(|status| status.ready && status.members.len() == peers.len());
        until("the ring is ready", is_ready).await.unwrap();
    }
}
