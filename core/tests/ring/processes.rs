//! Peers in processes of their own join, coordinate writes, leave and are killed: nothing that was acknowledged is lost.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own and may panic"
)]

use std::time::Duration;

use futures_util::FutureExt;
use ponos::ErrorKind;
use ponos::ring::{Level, Ring, RingEventKind, RingStatus, Store, WriteOptions};
use ponos_test_support::{Victim, free_address, soon};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::oneshot;
use tokio::task::JoinHandle;

use super::faults::{is_complete, until};

/// Long enough for a loaded machine.
const PATIENCE: Duration = Duration::from_secs(60);
const PARAMETERS: &str = "partitions=32&timeout=30s";

/// How many keys a store is filled with.
const KEYS: usize = 200;

/// A peer that gets orders, one in each line, and confirms each with a line.
#[tokio::test]
#[ignore = "a process that other tests start and kill"]
async fn victim_peer() {
    let Some(given) = Victim::url() else { return };
    let (control, url) = given.split_once(' ').expect("another test starts it");
    let ring = Ring::join(url).await.unwrap();
    let (orders, mut answers) = TcpStream::connect(control).await.unwrap().into_split();
    let (mut orders, mut load) = (BufReader::new(orders).lines(), None);
    while let Some(order) = orders.next_line().await.unwrap() {
        match order.split(' ').collect::<Vec<_>>()[..] {
            ["ready", members] => _ = until(&ring, PATIENCE, is_complete(members.parse().unwrap())).await,
            ["set", key, acks] => {
                let options = with_acks(acks.parse().unwrap());
                store(&ring).set_with(key, key.to_owned(), options).await.unwrap();
            }
            ["load"] => load = Some(Load::start(&ring).await),
            ["check"] => load.take().unwrap().check().await,
            ["was", "paused"] => {
                until(&ring, PATIENCE, |status| status.lag >= Duration::from_secs(1)).await;
                let events = ring.events(0).await.unwrap();
                assert!(events.iter().all(|event| event.kind != RingEventKind::Suspected), "{events:?}");
            }
            ["leave"] => ring.leave().await.unwrap(),
            _ => panic!("no such order: {order}"),
        }
        answers.write_all(b"done\n").await.unwrap();
    }
}

/// The process of [`a_peer`]. It is killed with SIGKILL when this is dropped.
struct Remote {
    process: Victim,
    control: BufReader<TcpStream>,
    address: String,
}

impl Remote {
    async fn join(seed: &Ring, more: &str) -> Self {
        Self::join_at(free_address(), seed, more).await
    }

    async fn join_at(address: String, seed: &Ring, more: &str) -> Self {
        let control = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("ring://{address}?{PARAMETERS}&peers={}{more}", seed.address());
        let process = Victim::start(
            "ring::processes::victim_peer",
            &format!("{} {url}", control.local_addr().unwrap()),
        );
        let control = BufReader::new(soon("the join", control.accept()).await.unwrap().0);
        Self { process, control, address }
    }

    async fn order(&mut self, order: &str) {
        self.control.write_all(format!("{order}\n").as_bytes()).await.unwrap();
        assert!(self.confirms().await, "{order} has failed");
    }

    async fn confirms(&mut self) -> bool {
        soon("an answer", self.control.read_line(&mut String::new())).await.is_ok_and(|length| length > 0)
    }
}

async fn local(more: &str) -> Ring {
    Ring::join(&format!("ring://127.0.0.1:0?{PARAMETERS}{more}")).await.unwrap()
}

/// A ring of a peer in this process and two in others, with more parameters for each.
async fn three([here, one, other]: [&str; 3]) -> (Ring, Remote, Remote) {
    let ring = local(here).await;
    let (mut one, mut other) = tokio::join!(Remote::join(&ring, one), Remote::join(&ring, other));
    tokio::join!(one.order("ready 3"), other.order("ready 3"), until(&ring, PATIENCE, is_complete(3)));
    (ring, one, other)
}

fn is_alone(status: &RingStatus) -> bool {
    status.members.iter().filter(|member| member.live).count() == 1
}

fn store(ring: &Ring) -> Store {
    ring.store("s").unwrap()
}

fn with_acks(acks: usize) -> WriteOptions {
    let mut options = WriteOptions::default();
    options.answers = Some(Level::Count(acks));
    options
}

/// Sets each of [`KEYS`] keys to its own name.
async fn fill(store: &Store, options: WriteOptions) {
    let entries = (0..KEYS).map(|key| (key.to_string(), key.to_string().into())).collect();
    assert!(store.set_many(entries, options).await.unwrap().iter().all(Result::is_ok));
}

async fn has(store: &Store, keys: impl IntoIterator<Item = usize>) {
    for key in keys.into_iter().map(|key| key.to_string()) {
        assert_eq!(store.get(&key).await.unwrap().as_deref(), Some(key.as_bytes()), "{key} is lost");
    }
}

/// Writes new keys and reads old ones all the time. No call may fail, and no read may miss.
struct Load(oneshot::Sender<()>, JoinHandle<()>);

impl Load {
    async fn start(ring: &Ring) -> Self {
        let (store, (end, ends)) = (ring.store(ring.address()).unwrap(), oneshot::channel());
        fill(&store, WriteOptions::default()).await;
        let calls = async move {
            let mut next = KEYS;
            while ends.is_empty() {
                store.set(&next.to_string(), next.to_string()).await.unwrap();
                has(&store, [next, next % KEYS]).await;
                next += 1;
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
            assert!(next > KEYS, "there was no load");
            has(&store, 0..next).await;
        };
        Self(end, tokio::spawn(calls))
    }

    async fn check(self) {
        let _ = self.0.send(());
        self.1.await.unwrap();
    }
}

#[tokio::test]
#[ignore = "make ci-long: it kills a process"]
async fn writes_with_two_acks_survive_the_kill_of_their_coordinator() {
    let (ring, mut coordinator, _other) = three([""; 3]).await;
    // It has more to write, so the kill comes in the middle of a write.
    let orders: String = (0..10 * KEYS).map(|key| format!("set {key} 2\n")).collect();
    coordinator.control.write_all(orders.as_bytes()).await.unwrap();
    for _ in 0..KEYS {
        assert!(coordinator.confirms().await);
    }
    coordinator.process.kill();
    let (mut acknowledged, mut rest) = (KEYS, coordinator.control.lines());
    while let Ok(Some(_)) = rest.next_line().await {
        acknowledged += 1;
    }
    has(&store(&ring), 0..acknowledged).await;
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn writes_with_one_ack_survive_their_coordinator_once_its_queue_is_sent() {
    let (ring, mut coordinator, _other) = three([""; 3]).await;
    for key in 0..KEYS {
        coordinator.order(&format!("set {key} 1")).await;
    }
    // A connection keeps the order of requests: when this one has arrived, none of the others waits any more.
    coordinator.order("set last 3").await;
    drop(coordinator);
    assert_eq!(ring.status().await.unwrap().keys, KEYS + 1);
    has(&store(&ring), 0..KEYS).await;
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn an_unmet_quorum_is_an_error_with_the_number_of_acks() {
    let (ring, one, other) = three([""; 3]).await;
    drop((one, other));
    let mut options = with_acks(2);
    options.timeout = Some(Duration::from_millis(200));
    let error = store(&ring).set_with("k", "v", options).await.unwrap_err();
    assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Quorum, false));
    assert_eq!(error.message(), "1 of 2 peers have answered in time");
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn with_one_copy_every_key_is_readable_while_a_peer_joins_and_leaves() {
    let ring = local("&copies=1").await;
    let load = Load::start(&ring).await;
    let mut other = Remote::join(&ring, "").await;
    until(&ring, PATIENCE, |status| is_complete(2)(status) && status.hints == 0).await;
    other.order("leave").await;
    drop(other);
    load.check().await;
    assert!(ring.status().await.unwrap().transferred > 0, "the other peer had the only copy of some keys");
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_key_expires_at_the_same_time_after_a_transfer() {
    let ring = local("&copies=1").await;
    let mut options = WriteOptions::default();
    options.ttl = Some(Duration::from_secs(3_600));
    fill(&store(&ring), options).await;
    let before = store(&ring).page("").await.unwrap();
    assert_eq!(before.iter().filter(|(_, found)| found.expires.is_some()).count(), KEYS);
    let _other = Remote::join(&ring, "").await;
    until(&ring, PATIENCE, |status| is_complete(2)(status) && status.keys < KEYS).await;
    assert_eq!(store(&ring).page("").await.unwrap(), before);
}

#[tokio::test]
#[ignore = "make ci-long: it kills a process"]
async fn a_rolling_restart_of_all_peers_under_load_loses_nothing() {
    let (ring, mut one, other) = three(["&copies=2", "", ""]).await;
    fill(&store(&ring), WriteOptions::default()).await;
    let load = Load::start(&ring).await;
    // One leaves first, and the other is only killed.
    one.order("leave").await;
    let mut restarted = Vec::new();
    for old in [one, other] {
        old.process.kill();
        let mut new = Remote::join_at(old.address, &ring, "").await;
        new.order("ready 3").await;
        restarted.push(new);
    }
    load.check().await;
    restarted[0].order("load").await;
    soon("the leave", ring.leave()).await.unwrap();
    let ring = local(&format!("&peers={}", restarted[0].address)).await;
    until(&ring, PATIENCE, is_complete(3)).await;
    restarted[0].order("check").await;
    has(&store(&ring), 0..KEYS).await;
}

/// Waits for an event about a member, and returns its number.
async fn event(ring: &Ring, mut after: u64, kind: RingEventKind, address: &str) -> u64 {
    loop {
        let next = soon("an event", ring.events(after)).await.unwrap().remove(0);
        after = next.number;
        if next.kind == kind && next.address.as_deref() == Some(address) {
            return after;
        }
    }
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_sloppy_write_is_kept_as_a_hint_until_its_owners_have_it() {
    let (ring, one, other) = three(["&copies=2", "", ""]).await;
    let (store, mut options) = (store(&ring), with_acks(1));
    let key = (0..KEYS).find(|key| !store.owners(&key.to_string(), false).unwrap().here).unwrap();
    options.stand_in = true;
    // A join can wait until the write has given up on its dead owners, so that has to be well within `join_timeout`.
    options.timeout = Some(Duration::from_secs(10));
    drop((one.process, other.process));
    let kept = store.set_with(&key.to_string(), key.to_string(), options).await.unwrap();
    assert_eq!((kept.acks, kept.hinted, kept.strong), (0, 1, false));
    assert_eq!(ring.status().await.unwrap().hints, 1);
    let _owners =
        tokio::join!(Remote::join_at(one.address, &ring, ""), Remote::join_at(other.address, &ring, ""));
    until(&ring, PATIENCE, |status| is_complete(3)(status) && (status.hints, status.keys) == (0, 0)).await;
    has(&store, [key]).await;
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_sloppy_write_has_two_acks_while_most_of_its_owners_are_dead() {
    let (ring, one, other) = three([""; 3]).await;
    let mut fourth = Remote::join(&ring, "").await;
    tokio::join!(fourth.order("ready 4"), until(&ring, PATIENCE, is_complete(4)));
    let (store, mut options) = (store(&ring), with_acks(2));
    let key = (0..KEYS).find(|key| !store.owners(&key.to_string(), false).unwrap().here).unwrap();
    options.stand_in = true;
    drop((one, other));
    let kept = store.set_with(&key.to_string(), "v", options).await.unwrap();
    assert_eq!((kept.acks, kept.hinted, kept.strong), (1, 1, false));
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_peer_that_was_paused_reports_its_lag_and_suspects_nobody() {
    let (ring, mut paused, _other) = three([""; 3]).await;
    paused.process.pause();
    event(&ring, 0, RingEventKind::Suspected, &paused.address).await;
    tokio::time::sleep(Duration::from_secs(1)).await; // so long that all its heartbeats of others are too old
    paused.process.resume();
    paused.order("was paused").await;
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn events_show_a_paused_peer_and_status_shows_the_leave_that_it_holds_up() {
    let ring = local("&copies=1").await;
    let other = Remote::join(&ring, "").await;
    until(&ring, PATIENCE, is_complete(2)).await;
    let joined = event(&ring, 0, RingEventKind::Joined, &other.address).await;
    other.process.pause();
    let suspected = event(&ring, joined, RingEventKind::Suspected, &other.address).await;
    other.process.resume();
    event(&ring, suspected, RingEventKind::Healed, &other.address).await;
    other.process.pause();
    let owned = ring.layout().unwrap().iter().filter(|owners| owners.here).count();
    assert_eq!(ring.status().await.unwrap().outgoing, 0);
    let progress = async {
        until(&ring, PATIENCE, |status| status.outgoing == owned).await;
        other.process.resume();
    };
    let (left, (), waited) = tokio::join!(soon("the leave", ring.leave()), progress, ring.events(u64::MAX));
    left.unwrap();
    assert_eq!(waited.unwrap_err().kind(), ErrorKind::Closed);
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_zone_may_fail_and_a_heavier_peer_owns_more() {
    let (ring, light, heavy) =
        three(["&copies=2&zone=a", "&zone=b&id=light", "&zone=b&id=heavy&weight=7"]).await;
    let RingStatus { members, .. } = ring.status().await.unwrap();
    let owns = |address: &str| members.iter().find(|member| member.address == address).unwrap().partitions;
    assert_eq!(owns(ring.address()), 32, "it is alone in its zone");
    assert!(owns(&heavy.address) >= 3 * owns(&light.address), "{members:?}");
    fill(&store(&ring), WriteOptions::default()).await;
    let lost = [light, heavy].map(|remote| remote.address);
    until(&ring, PATIENCE, is_alone).await;
    ring.declare_lost(&lost).await.unwrap();
    has(&store(&ring), 0..KEYS).await;
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_peer_is_replaced_by_a_newer_one_with_its_id() {
    let (old, one, _other) = three(["&id=a", "", ""]).await;
    fill(&store(&old), WriteOptions::default()).await;
    let new = local(&format!("&id=a&peers={}", one.address)).await;
    assert_eq!(soon("its end", old.events(u64::MAX)).await.unwrap_err().kind(), ErrorKind::Closed);
    until(&new, PATIENCE, is_complete(3)).await;
    has(&store(&new), 0..KEYS).await;
}

#[tokio::test]
#[ignore = "make ci-long: it kills a process"]
async fn a_peer_with_too_many_calls_in_flight_refuses_more() {
    let (ring, one, other) = three([""; 3]).await;
    drop((one, other));
    let store = store(&ring);
    // A call that nobody waits for any more is in flight until its time is over.
    let answer = |key: usize| Some((key, store.set(&key.to_string(), "").now_or_never()?));
    let refused = tokio::task::unconstrained(async { (0..70_000).find_map(answer) }).await;
    let (accepted, error) = refused.map(|(key, answer)| (key, answer.unwrap_err())).unwrap();
    assert_eq!((accepted, error.kind(), error.maybe_applied()), (65_536, ErrorKind::Limited, false));
}

#[tokio::test]
#[ignore = "make soak: tombstones are kept for ten minutes"]
async fn soak_tombstones_are_collected_and_their_keys_stay_deleted() {
    let (ring, _one, _other) = three([""; 3]).await;
    let (store, half) = (store(&ring), KEYS / 2);
    fill(&store, with_acks(3)).await;
    for key in half..KEYS {
        store.delete(&key.to_string()).await.unwrap();
    }
    let took = until(&ring, Duration::from_secs(900), |status| status.keys == half).await;
    assert!(took > Duration::from_secs(590), "they were kept for {took:?} only");
    // Anti-entropy would bring them back if the others still had them.
    tokio::time::sleep(PATIENCE).await;
    assert_eq!(ring.status().await.unwrap().keys, half);
    assert_eq!(store.page("").await.unwrap().len(), half);
    has(&store, 0..half).await;
}
