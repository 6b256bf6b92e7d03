//! A peer that gets its messages late, through a proxy.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

use std::time::Duration;

use futures_util::future::join_all;
use ponos::ErrorKind;
use ponos::ring::{Level, ReadOptions, Ring, RingEventKind, Version, WriteOptions};
use ponos_test_support::{Proxy, checks_real_time, free_address};

use super::faults::{is_complete, until};

const PATIENCE: Duration = Duration::from_secs(90);
/// In bytes a second: 40 Mbit/s.
const LINE: usize = 5 << 20;
/// The values of [`fill`] need 160 seconds on it.
const VERY_SLOW_LINE: usize = 100 << 10;
const FIRST: &str = "ring://127.0.0.1:0?partitions=16";

/// Another peer, which the first one reaches through the proxy.
async fn behind_proxy(first: &Ring, before: impl FnOnce(&Proxy)) -> (Ring, Proxy) {
    let address = free_address();
    let proxy = Proxy::start(address.rsplit_once(':').unwrap().1.parse().unwrap()).await;
    before(&proxy);
    let url = format!("ring://{address}?peers={}&advertise={}", first.address(), proxy.address());
    (Ring::join(&url).await.unwrap(), proxy)
}

async fn fill(ring: &Ring) {
    for key in 0..1_000 {
        ring.store("s").unwrap().set(&key.to_string(), vec![7; 16 << 10]).await.unwrap();
    }
}

#[expect(clippy::disallowed_methods, reason = "tests have a clock of their own")]
async fn speed_up_after_the_default_limit(proxy: &Proxy) {
    tokio::time::sleep(Duration::from_secs(33)).await;
    proxy.pace_requests(0);
}

#[tokio::test]
async fn a_read_with_the_version_of_a_write_sees_it_on_a_peer_that_lacks_it() {
    let first = Ring::join(FIRST).await.unwrap();
    let (second, proxy) = behind_proxy(&first, |_| {}).await;
    tokio::join!(until(&first, PATIENCE, is_complete(2)), until(&second, PATIENCE, is_complete(2)));
    let (mut write, mut read) = (WriteOptions::default(), ReadOptions::default());
    (write.answers, read.answers) = (Some(Level::Count(1)), Some(Level::Count(1)));
    let (writer, reader) = (first.store("s").unwrap(), second.store("s").unwrap());
    writer.set("k", "old").await.unwrap();
    proxy.freeze();
    let kept = writer.set_with("k", "new", write.clone()).await.unwrap();
    assert_eq!(reader.get_with("k", read).await.unwrap().value.unwrap(), "old");
    read.min_version = Some(kept.version);
    assert_eq!(reader.get_with("k", read).await.unwrap().value.unwrap(), "new");

    read.min_version = Some(writer.delete_with("k", write).await.unwrap().version);
    assert_eq!(reader.get_with("k", read).await.unwrap().value, None);
    assert_eq!(reader.get_with("other", read).await.unwrap_err().kind(), ErrorKind::Quorum);
    assert_eq!(reader.get_many(&["k"], read).await.unwrap_err().kind(), ErrorKind::Invalid);
    read.min_version = Some(Version::default());
    assert_eq!(
        reader.get_with("other", read).await.unwrap().value,
        None,
        "it may have been deleted long ago"
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it has a bound in real time"]
async fn large_values_soon_move_over_a_slow_line_once_and_hold_up_no_heartbeat() {
    const VALUES: usize = 48;
    let first = Ring::join(FIRST).await.unwrap();
    for key in 0..VALUES {
        first.store("s").unwrap().set(&key.to_string(), vec![7; 1 << 20]).await.unwrap();
    }
    let (second, proxy) = behind_proxy(&first, |proxy| proxy.pace_requests(LINE)).await;
    let took = until(&second, PATIENCE, |status| is_complete(2)(status) && status.keys == VALUES).await;
    let sent = proxy.passed().0 >> 20;
    assert!(sent < 2 * VALUES, "{sent} MiB were sent for {VALUES} MiB, in {took:?}");
    let events = second.events(0).await.unwrap();
    // A peer that waits for a processor is suspected too.
    if checks_real_time() {
        assert!(events.iter().all(|event| event.kind != RingEventKind::Suspected), "{events:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn large_writes_and_reads_that_wait_for_a_slow_line_do_not_multiply() {
    const VALUES: usize = 24;
    let first = Ring::join(&format!("{FIRST}&timeout=60s")).await.unwrap();
    let (second, proxy) = behind_proxy(&first, |proxy| proxy.pace_requests(LINE)).await;
    tokio::join!(until(&first, PATIENCE, is_complete(2)), until(&second, PATIENCE, is_complete(2)));
    let store = first.store("s").unwrap();
    let set = async |key: usize| store.set(&key.to_string(), vec![7; 1 << 20]).await.unwrap();
    join_all((0..VALUES).map(set)).await;
    set(0).await; // behind all that was queued
    let sent = proxy.passed().0 >> 20;
    assert!(sent < 4 * VALUES, "{sent} MiB were written for {VALUES} MiB");

    proxy.pace(LINE);
    let get = async |key: usize| store.get(&key.to_string()).await.unwrap();
    join_all((0..VALUES).map(get)).await;
    get(0).await;
    assert_eq!(proxy.passed().1 >> 20, VALUES + 1, "MiB that were read");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn a_join_waits_for_an_earlier_hand_over_unless_its_url_has_a_limit() {
    let first = Ring::join("ring://127.0.0.1:0").await.unwrap();
    fill(&first).await;
    let (_second, proxy) = behind_proxy(&first, |proxy| proxy.pace_requests(VERY_SLOW_LINE)).await;
    let url = format!("ring://127.0.0.1:0?peers={}", first.address());
    let limited_url = format!("{url}&join_timeout=20s");
    let speed_up = speed_up_after_the_default_limit(&proxy);
    let (third, limited, ()) = tokio::join!(Ring::join(&url), Ring::join(&limited_url), speed_up);
    let error = limited.unwrap_err();
    assert!(error.message().contains("an earlier hand-over has"), "{error}");
    until(&third.unwrap(), PATIENCE, is_complete(3)).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn declare_lost_waits_for_its_hand_over() {
    let first = Ring::join("ring://127.0.0.1:0?copies=2").await.unwrap();
    let url = format!("ring://127.0.0.1:0?peers={}", first.address());
    let (_second, proxy) = behind_proxy(&first, |_| {}).await;
    let lost = [Ring::join(&url).await.unwrap(), Ring::join(&url).await.unwrap()];
    until(&first, PATIENCE, is_complete(4)).await;
    fill(&first).await;
    proxy.pace_requests(VERY_SLOW_LINE);
    join_all(lost.iter().map(Ring::close)).await;
    until(&first, PATIENCE, |status| status.waiting_for.len() == 2).await;
    let addresses = lost.map(|peer| peer.address().to_string());
    let (declared, ()) =
        tokio::join!(first.declare_lost(&addresses), speed_up_after_the_default_limit(&proxy));
    declared.unwrap();
}
