//! Rings of real peers, connected over the loopback interface.
#![allow(clippy::disallowed_methods, reason = "real time passes here")]

use std::future::Future;
use std::net::{SocketAddr, UdpSocket};
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use ponos::ring::{Discovery, JoinOptions, Level, ReadOptions, Ring, RingStatus, Store, WriteOptions};
use ponos::{ErrorKind, Result};
use ponos_test_support::{Log, free_address, soon};

/// Addresses that nobody uses, as far as one can know.
fn addresses(count: usize) -> Vec<String> {
    std::iter::repeat_with(free_address).take(count).collect()
}

async fn join(address: &str, all: &[String], more: &str) -> Result<Ring> {
    Ring::join(&format!("ring://{address}/test?peers={}{more}", all.join(","))).await
}

/// Peers that are all members and have what they should have.
async fn ring(count: usize, more: &str) -> (Vec<String>, Vec<Ring>) {
    let all = addresses(count);
    let join = |address: String| {
        let (all, more) = (all.clone(), more.to_owned());
        tokio::spawn(async move { join(&address, &all, &more).await.expect("it joins") })
    };
    let joining: Vec<_> = all.iter().cloned().map(join).collect();
    let mut peers = Vec::new();
    for peer in joining {
        peers.push(peer.await.expect("no panic"));
    }
    for peer in &peers {
        until(peer, |status| status.ready && status.members.len() == count).await;
    }
    (all, peers)
}

async fn until(peer: &Ring, is: impl Fn(&RingStatus) -> bool) {
    let end = std::time::Instant::now() + Duration::from_secs(60);
    loop {
        let status = peer.status().await.expect("a status");
        if is(&status) {
            return;
        }
        assert!(std::time::Instant::now() < end, "still {status:?}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_one_peer_writes_all_others_read() {
    let (_, peers) = ring(3, "").await;
    let kept = peers[0].store("users").unwrap().set("ann", "admin").await.unwrap();
    assert!(kept.acks >= 2);
    for peer in &peers {
        let users = peer.store("users").unwrap();
        assert_eq!(users.get("ann").await.unwrap().as_deref(), Some(&b"admin"[..]));
        assert_eq!(users.get("bob").await.unwrap(), None);
        assert_eq!(
            peer.store("others").unwrap().get("ann").await.unwrap(),
            None,
            "stores have keys of their own"
        );
    }
    let users = peers[2].store("users").unwrap();
    assert!(users.delete("ann").await.unwrap().version > kept.version);
    assert_eq!(peers[1].store("users").unwrap().get("ann").await.unwrap(), None);
}

/// Writes until it is told to end, and gives what was acknowledged: keys with their last values.
fn load(
    store: Store,
    end: tokio::sync::watch::Receiver<bool>,
) -> tokio::task::JoinHandle<Vec<(String, u64)>> {
    tokio::spawn(async move {
        let mut acknowledged = Vec::new();
        for number in 0.. {
            if *end.borrow() {
                break;
            }
            let key = format!("{number}");
            match store.set(&key, number.to_string()).await {
                Ok(_) => acknowledged.push((key, number)),
                Err(error) if error.kind() == ErrorKind::Closed => break,
                Err(error) => {
                    assert!(error.maybe_applied() || error.kind() == ErrorKind::Unavailable, "{error}");
                }
            }
        }
        acknowledged
    })
}

async fn has_all(store: &Store, acknowledged: &[(String, u64)]) {
    assert!(!acknowledged.is_empty());
    for (key, value) in acknowledged {
        let found = store.get(key).await.expect("an answer");
        assert_eq!(found.as_deref(), Some(value.to_string().as_bytes()), "{key} of {}", acknowledged.len());
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn nothing_acknowledged_is_lost_when_the_peer_that_took_it_dies() {
    let (_, peers) = ring(3, "").await;
    let (end, ends) = tokio::sync::watch::channel(false);
    let loads: Vec<_> =
        ["a", "b", "c"].map(|name| load(peers[0].store(name).unwrap(), ends.clone())).into_iter().collect();
    tokio::time::sleep(Duration::from_millis(500)).await;
    peers[0].close().await;
    end.send_replace(true);
    for (load, name) in loads.into_iter().zip(["a", "b", "c"]) {
        has_all(&peers[1].store(name).unwrap(), &load.await.unwrap()).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn peers_that_come_and_leave_under_load_lose_nothing_even_with_one_copy() {
    let (mut all, peers) = ring(2, "&copies=1&partitions=32").await;
    let (end, ends) = tokio::sync::watch::channel(false);
    let loaded = load(peers[0].store("s").unwrap(), ends);
    tokio::time::sleep(Duration::from_millis(300)).await;
    let third = addresses(1).remove(0);
    all.push(third.clone());
    let third = join(&third, &all, "&copies=1&partitions=32").await.expect("it joins");
    until(&third, |status| status.ready && status.members.len() == 3 && status.keys > 0).await;
    peers[1].leave().await.expect("it leaves");
    until(&third, |status| status.ready && status.members.len() == 2).await;
    end.send_replace(true);
    has_all(&third.store("s").unwrap(), &loaded.await.unwrap()).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn writes_are_refused_while_a_peer_has_no_memory_for_them() {
    let (_, peers) = ring(3, "&max_memory=1048576").await;
    let (store, value) = (peers[0].store("s").unwrap(), vec![b'v'; 100_000]);
    let mut keys = 0;
    let refused = loop {
        match store.set(&keys.to_string(), value.clone()).await {
            Ok(_) => keys += 1,
            Err(error) => break error,
        }
        // The others say twice a second that they are full.
        tokio::time::sleep(Duration::from_millis(100)).await;
        assert!(keys < 30, "nothing is refused");
    };
    assert_eq!((refused.kind(), refused.maybe_applied()), (ErrorKind::Limited, false), "{refused}");
    assert!(refused.to_string().contains("max_memory"), "{refused}");
    assert!(peers[0].status().await.unwrap().bytes > 1 << 20);
    for key in 0..keys {
        assert!(store.get(&key.to_string()).await.unwrap().is_some());
        store.delete(&key.to_string()).await.expect("that needs no memory");
    }
    soon("room for values", async { while store.set("k", "v").await.is_err() {} }).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn a_peer_leaves_although_it_always_has_calls_in_flight() {
    let (_, peers) = ring(4, "&timeout=60s&leave_timeout=2m").await;
    let writer = |key: usize| {
        let store = peers[0].store("s").unwrap();
        tokio::spawn(async move {
            let mut written = 0_u64;
            loop {
                match store.set(&key.to_string(), (written + 1).to_string()).await {
                    Ok(_) => written += 1,
                    Err(error) => return (written, error),
                }
            }
        })
    };
    let writers: Vec<_> = (0..64).map(writer).collect();
    peers[0].leave().await.unwrap();
    for (key, writer) in writers.into_iter().enumerate() {
        let (written, error) = writer.await.unwrap();
        assert!(error.kind() == ErrorKind::Closed && !error.maybe_applied(), "{error}");
        let kept = peers[1].store("s").unwrap().get(&key.to_string()).await.unwrap();
        assert_eq!(kept.unwrap(), written.to_string());
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn all_peers_may_leave_at_the_same_time() {
    for (keys, pause) in [(0, 0), (100, 0), (100, 700)] {
        let (_, peers) = ring(4, "").await;
        for key in 0..keys {
            peers[0].store("s").unwrap().set(&key.to_string(), "v").await.unwrap();
        }
        let leaving = peers.into_iter().zip(0..).map(|(peer, number)| {
            let pause = Duration::from_millis(pause * number);
            tokio::spawn(async move {
                tokio::time::sleep(pause).await;
                peer.leave().await
            })
        });
        for left in leaving.collect::<Vec<_>>() {
            soon("it to leave", left).await.unwrap().expect("it leaves");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_that_too_few_peers_answer_fails_and_says_how_many_did() {
    let (_, peers) = ring(3, "").await;
    let store = peers[0].store("s").unwrap();
    store.set("k", "v").await.unwrap();
    peers[1].close().await;
    peers[2].close().await;
    let mut options = WriteOptions::default();
    options.timeout = Some(Duration::from_millis(300));
    let error = store.set_with("k", "w", options).await.expect_err("one of three is too few");
    assert_eq!(error.kind(), ErrorKind::Quorum);
    assert_eq!(error.to_string(), "store.set \"s\": 1 of 2 peers have answered in time");
    let mut one = ReadOptions::default();
    one.answers = Some(Level::Count(1));
    assert!(
        store.get_with("k", one).await.unwrap().value.is_some(),
        "one answer is enough for who asks for one"
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn all_peers_know_who_keeps_a_key_and_who_is_silent() {
    let (all, peers) = ring(4, "").await;
    let of = |peer: &Ring, live| peer.store("s").unwrap().owners("k", live).unwrap();
    let owners = of(&peers[0], true).peers;
    assert_eq!(owners.len(), 3);
    for (peer, address) in peers.iter().zip(&all) {
        let seen = of(peer, true);
        assert_eq!((seen.here, &seen.peers), (owners.contains(address), &owners));
    }
    let silent = all.iter().position(|address| *address == owners[0]).unwrap();
    peers[silent].close().await;
    let other = &peers[(silent + 1) % 4];
    until(other, |_| of(other, true).peers == owners[1..]).await;
    assert_eq!(of(other, false).peers.len(), 3, "it may come back, or another one takes its place");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_key_lives_as_long_as_it_is_told() {
    let (_, peers) = ring(2, "").await;
    let mut options = WriteOptions::default();
    options.ttl = Some(Duration::from_millis(400));
    peers[0].store("s").unwrap().set_with("k", "v", options).await.unwrap();
    let store = peers[1].store("s").unwrap();
    assert!(store.get("k").await.unwrap().is_some());
    tokio::time::sleep(Duration::from_millis(500)).await;
    assert_eq!(store.get("k").await.unwrap(), None);
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_ring_does_not_take_in_a_peer_of_another_ring_that_has_got_the_address_of_a_member() {
    let (all, peers) = ring(3, "").await;
    peers[0].store("s").unwrap().set("k", "ours").await.unwrap();
    peers[2].close().await;
    let log = Log::capture();
    let stranger = Ring::join(&format!("ring://{}/other", all[2])).await.unwrap();
    stranger.store("s").unwrap().set("k", "theirs").await.unwrap();
    until(&stranger, |_| log.lines().iter().any(|line| line.contains("a connection was refused"))).await;
    assert_eq!(stranger.status().await.unwrap().members.len(), 1);
    assert!(peers[0].status().await.unwrap().members.iter().all(|it| it.live == (it.address != all[2])));
    assert_eq!(peers[1].store("s").unwrap().get("k").await.unwrap().unwrap(), "ours");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn who_does_not_belong_to_a_ring_is_refused() {
    let (all, peers) = ring(1, "&secret=right").await;
    let own = addresses(1).remove(0);
    for (ring, secret) in [("test", "wrong"), ("other", "right")] {
        let url = format!("ring://{own}/{ring}?peers={}&secret={secret}&join_timeout=500ms", all[0]);
        let error = Ring::join(&url).await.expect_err("a stranger");
        assert_eq!(error.kind(), ErrorKind::Unavailable, "{error}");
    }
    assert_eq!(peers[0].status().await.unwrap().members.len(), 1);
    let refused = Ring::join(&format!("ring://{}", all[0])).await.expect_err("the address is taken");
    assert!(refused.to_string().contains("nobody can listen at"), "{refused}");
}

/// With one thread, the tasks of the earlier peer cannot end before the next join begins.
#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn an_address_can_be_used_at_once_after_a_cancelled_join_or_a_dropped_peer() {
    let all = addresses(3);
    let cancelled = tokio::time::timeout(Duration::from_millis(100), join(&all[0], &all, "")).await;
    assert!(cancelled.is_err(), "it waits for the others");
    drop(join(&all[0], &all[..1], "").await.unwrap());
    assert_eq!(join(&all[0], &all[..1], "").await.unwrap().address(), all[0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_closed_peer_says_so() {
    let ring = Ring::join("ring://127.0.0.1:0").await.unwrap();
    let store = ring.store("s").unwrap();
    assert_eq!(store.set("", "v").await.expect_err("no key").kind(), ErrorKind::Invalid);
    assert!(
        store.set("k", vec![0; (1 << 20) + 1]).await.expect_err("too large").to_string().contains("1048576")
    );
    ring.leave().await.expect("the last one may leave");
    ring.close().await;
    assert_eq!(store.get("k").await.expect_err("closed").kind(), ErrorKind::Closed);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_peer_that_was_killed_comes_back_at_its_address() {
    let (all, mut peers) = ring(3, "").await;
    peers[1].store("s").unwrap().set("k", "v").await.unwrap();
    let killed = peers.remove(0);
    killed.close().await;
    let back = join(&all[0], &all, "").await.expect("it joins again");
    until(&back, |status| status.ready && status.members.len() == 3 && status.keys == 1).await;
    assert!(back.store("s").unwrap().get("k").await.unwrap().is_some());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_peer_that_nobody_holds_any_more_ends() {
    let ring = Ring::join("ring://127.0.0.1:0").await.unwrap();
    let (address, store) = (ring.address().to_owned(), ring.store("s").unwrap());
    drop(ring);
    store.set("k", "v").await.expect("a store keeps its peer");
    drop(store);
    let end = std::time::Instant::now() + Duration::from_secs(10);
    while std::net::TcpListener::bind(&address).is_err() {
        assert!(std::time::Instant::now() < end, "it still listens at {address}");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn peers_are_found_by_a_file_a_host_name_and_by_what_a_program_says() {
    let [one, two, three] = <[String; 3]>::try_from(addresses(3)).expect("three");
    let file = std::env::temp_dir().join(format!("ponos-peers-{}", std::process::id()));
    std::fs::write(&file, format!("# the shop's\n{one}\n")).unwrap();
    let listed = format!("peers=file:{}&min_members=2", file.display());
    let first = tokio::spawn({
        let url = format!("ring://{one}?{listed}");
        async move { Ring::join(&url).await }
    });
    let second = Ring::join(&format!("ring://{two}?{listed}")).await.expect("it finds the first one");
    let first = first.await.unwrap().expect("two are there");
    std::fs::remove_file(&file).unwrap();
    let by_name = format!("ring://{three}?peers=dns:{}&min_members=2", one.replace("127.0.0.1", "localhost"));
    let third = Ring::join(&by_name).await.expect("the name has the first one's address");

    struct Known(String);
    impl Discovery for Known {
        fn find(&self) -> Pin<Box<dyn Future<Output = Result<Vec<String>>> + Send + '_>> {
            Box::pin(async { Ok(vec![self.0.clone()]) })
        }
    }
    let mut options = JoinOptions::default();
    options.discovery = Some(Arc::new(Known(two)));
    let fourth = Ring::join_with("ring://127.0.0.1:0?min_members=2", options).await.expect("it is told");
    let server = names(one.rsplit(':').next().unwrap().parse().unwrap());
    let by_service = format!("ring://127.0.0.1:0?peers=srv:_ring._tcp.shop.example@{server}&min_members=2");
    let fifth = Ring::join(&by_service).await.expect("the service has the first one's address");
    for peer in [&first, &second, &third, &fourth, &fifth] {
        until(peer, |status| status.members.len() == 5).await;
    }
}

/// A name server that knows one host of each service, at this port; the host is this one. Gives its address.
fn names(port: u16) -> SocketAddr {
    let socket = UdpSocket::bind("127.0.0.1:0").expect("a free port");
    let address = socket.local_addr().expect("it is bound");
    std::thread::spawn(move || {
        let mut buffer = [0; 512];
        while let Ok((length, asker)) = socket.recv_from(&mut buffer) {
            // After a head of 12 bytes comes the name, up to an empty label, with the type and the class of what is asked for.
            let question =
                12..buffer[12..length].iter().position(|byte| *byte == 0).expect("a name ends") + 17;
            let host = [&port.to_be_bytes()[..], b"\x04host\x07example\0"].concat();
            let answer = match buffer[question.end - 3] {
                1 => Some((1, vec![127, 0, 0, 1])),
                33 => Some((33, [&[0; 4], &host[..]].concat())),
                _ => None,
            };
            let head = [&buffer[..2], &[0x84, 0, 0, 1, 0, u8::from(answer.is_some()), 0, 0, 0, 0]].concat();
            let answer = answer.map_or(Vec::new(), |(kind, data)| {
                [&[0xc0, 12, 0, kind, 0, 1, 0, 0, 0, 0, 0, data.len() as u8], &data[..]].concat()
            });
            socket
                .send_to(&[head, buffer[question].to_vec(), answer].concat(), asker)
                .expect("the asker is there");
        }
    });
    address
}

#[tokio::test]
async fn who_finds_nobody_says_why() {
    let join = async |peers: &str| {
        let url = format!("ring://127.0.0.1:0?peers={peers}&min_members=2&join_timeout=200ms");
        Ring::join(&url).await.expect_err("nobody is there").to_string()
    };
    assert!(join("file:/nowhere").await.contains("/nowhere cannot be read"));
    assert!(join("dns:nowhere.invalid:7400").await.contains("nowhere.invalid:7400 has no address"));
    assert!(join("srv:_ring._tcp.nowhere.invalid@127.0.0.1:9").await.contains("has no address"));
    assert!(join("127.0.0.1:9").await.contains("these do not answer: 127.0.0.1:9"));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_entry_that_cannot_be_looked_up_does_not_hide_the_others() {
    let first = Ring::join("ring://127.0.0.1:0?partitions=16").await.expect("a ring of one");
    let peers = format!("file:/nowhere,{},dns:not-yet.invalid:7400", first.address());
    let url = format!("ring://127.0.0.1:0?peers={peers}&min_members=2&join_timeout=20s");
    let second = Ring::join(&url).await.expect("one address is enough");
    assert_eq!(second.status().await.expect("a status").members.len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leave_that_ends_below_the_wanted_answers_loses_nothing_and_such_writes_are_refused() {
    let first = Ring::join("ring://127.0.0.1:0?partitions=16").await.expect("a ring of one");
    let second =
        Ring::join(&format!("ring://127.0.0.1:0?peers={}", first.address())).await.expect("it joins");
    until(&second, |status| status.ready).await;
    let mut two = WriteOptions::default();
    two.answers = Some(Level::Count(2));
    let store = second.store("s").expect("a name");
    store.set_with("k", "old", two.clone()).await.expect("two peers are there");
    first.leave().await.expect("it leaves");
    until(&second, |status| status.ready && status.members.len() == 1).await;
    let refused = store.set_with("k", "new", two).await.expect_err("one peer is left");
    assert_eq!((refused.kind(), refused.maybe_applied()), (ErrorKind::Quorum, false));
    assert_eq!(store.get("k").await.expect("an answer").as_deref(), Some(&b"old"[..]));
}
