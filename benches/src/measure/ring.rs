//! Rings of four peers on the loopback interface: all in this process, or each in its own. Processor time is that of the caller and of all
//! peers.

use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use ponos::Result;
use ponos::ring::{Ring, Store};
use ponos_test_support::{free_address, spent};
use serde_json::json;
use tokio::task::JoinSet;

use super::callers::repeat;
use super::echo;
use super::remote::Remote;
use crate::sample::Sample;

/// How many keys are set and read.
pub(super) const KEYS: usize = 10_000;
/// How many keys there are when another peer joins, and how many callers have set them.
const MANY: usize = 1_000_000;
const LOADERS: usize = 256;
/// How often a peer is asked whether it has what it should have.
const LOOK: Duration = Duration::from_millis(100);

fn value() -> Vec<u8> {
    vec![b'v'; 100]
}

/// All of them.
///
/// # Errors
/// Those of the calls.
pub async fn all() -> Result<Vec<Sample>> {
    let mut samples = vec![alone().await?];
    for copies in [1, 3] {
        let peers = peers(4, copies).await?;
        let store = peers[0].store("bench")?;
        fill(&store, KEYS).await?;
        for callers in [1, 16, 64, 256] {
            samples.extend(calls(&store, copies, callers, &mut []).await?);
        }
        close(peers).await;
        samples.extend(apart(copies).await?);
    }
    samples.extend(echo::all().await?);
    samples.extend(contend().await?);
    samples.extend(join().await?);
    samples.push(replicate().await?);
    samples.push(overhead_apart().ok_or_else(|| ponos::Error::internal("the overhead was not measured"))?);
    Ok(samples)
}

/// Calls of a peer whose three others are processes of their own.
async fn apart(copies: usize) -> Result<Vec<Sample>> {
    let urls = urls(4, copies);
    let mut others: Vec<Remote> = urls[1..].iter().map(|url| Remote::start(url)).collect();
    let peer = Ring::join(&urls[0]).await?;
    ready(&peer, urls.len()).await?;
    let (store, mut samples) = (peer.store("bench")?, Vec::new());
    fill(&store, KEYS).await?;
    for callers in [1, 64] {
        samples.extend(calls(&store, copies, callers, &mut others).await?);
    }
    peer.close().await;
    Ok(samples)
}

/// `get` of a peer that has all keys itself.
async fn alone() -> Result<Sample> {
    let ring = Ring::join("ring://127.0.0.1:0").await?;
    let store = ring.store("bench")?;
    store.set("key", value()).await?;
    let (start, times) = (Instant::now(), 200_000);
    for _ in 0..times {
        store.get("key").await?;
    }
    let ns_per_op = Some(start.elapsed().as_nanos() as f64 / f64::from(times));
    ring.close().await;
    Ok(Sample { ns_per_op, ..Sample::new("get_alone", &[]) })
}

pub(super) fn urls(count: usize, copies: usize) -> Vec<String> {
    let all: Vec<String> = std::iter::repeat_with(free_address).take(count).collect();
    all.iter().map(|address| format!("ring://{address}?copies={copies}&peers={}", all.join(","))).collect()
}

/// Peers that have all that they should have.
async fn peers(count: usize, copies: usize) -> Result<Vec<Ring>> {
    let join = |url: String| tokio::spawn(async move { Ring::join(&url).await });
    let joining: Vec<_> = urls(count, copies).into_iter().map(join).collect();
    let mut peers = Vec::new();
    for peer in joining {
        peers.push(peer.await.unwrap_or_else(|_| Err(ponos::Error::closed("a peer has panicked")))?);
    }
    for peer in &peers {
        ready(peer, count).await?;
    }
    Ok(peers)
}

/// Waits until a peer has what it should have, in a ring of so many.
pub(super) async fn ready(peer: &Ring, count: usize) -> Result<()> {
    loop {
        let status = peer.status().await?;
        if status.ready && status.members.len() == count {
            return Ok(());
        }
        tokio::time::sleep(LOOK).await;
    }
}

async fn close(peers: Vec<Ring>) {
    for peer in peers {
        peer.close().await;
    }
}

async fn fill(store: &Store, keys: usize) -> Result<()> {
    let loader = |first| {
        let store = store.clone();
        tokio::spawn(async move {
            for key in (first..keys).step_by(LOADERS) {
                store.set(&key.to_string(), value()).await?;
            }
            Ok::<_, ponos::Error>(())
        })
    };
    let loaders: Vec<_> = (0..LOADERS).map(loader).collect();
    for loader in loaders {
        loader.await.unwrap_or(Ok(()))?;
    }
    Ok(())
}

/// `set` and `get` through one of the peers, by so many callers.
async fn calls(store: &Store, copies: usize, callers: usize, others: &mut [Remote]) -> Result<[Sample; 2]> {
    let key = |caller: usize, number: usize| ((caller * 7_919 + (number + 1) * 31) % KEYS).to_string();
    let (sets, gets) = (store.clone(), store.clone());
    let set = move |caller, number| {
        let store = sets.clone();
        async move { store.set(&key(caller, number), value()).await.map(drop) }
    };
    let get = move |caller, number| {
        let store = gets.clone();
        async move { store.get(&key(caller, number)).await.map(drop) }
    };
    let processes = 1 + others.len();
    let mut spent = || spent() + others.iter_mut().map(Remote::spent).sum::<Duration>();
    let before = spent();
    let set = repeat(callers, set).await?;
    let between = spent();
    let get = repeat(callers, get).await?;
    let after = spent();
    let sample = |name, calls: super::callers::Calls, spent: Duration| {
        let ns_per_op = Some(spent.as_nanos() as f64 / calls.count() as f64);
        let mut sample = Sample { ns_per_op, ..calls.sample(name) };
        sample.params.insert("copies".to_owned(), json!(copies));
        sample.params.insert("processes".to_owned(), json!(processes));
        sample
    };
    Ok([sample("set", set, between - before), sample("get", get, after - between)])
}

/// Callers on two of three peers increment one key: while the third peer is well, and from the moment of its death.
async fn contend() -> Result<Vec<Sample>> {
    let mut samples = Vec::new();
    for callers in [2, 16] {
        let peers = peers(3, 3).await?;
        let stores = [peers[0].store("bench")?, peers[1].store("bench")?];
        let incr = move |caller: usize, _| {
            let store = stores[caller % 2].clone();
            async move { store.incr("counter", 1).await.map(drop) }
        };
        samples.push(repeat(callers, incr.clone()).await?.sample("incr_healthy"));
        peers[2].close().await;
        samples.push(repeat(callers, incr).await?.sample("incr_one_down"));
        close(peers).await;
    }
    Ok(samples)
}

/// Another peer joins a ring of three that has many keys, while 64 callers read: how long it takes to get its share, and how many
/// calls are served before and during that time.
async fn join() -> Result<[Sample; 4]> {
    let mut peers = peers(3, 3).await?;
    let store = peers[0].store("bench")?;
    fill(&store, MANY).await?;
    let served = Arc::new(AtomicUsize::new(0));
    let reader = |_| {
        let (store, served) = (store.clone(), served.clone());
        async move {
            loop {
                let key = served.fetch_add(1, Ordering::Relaxed) * 31 % MANY;
                if let Err(error) = store.get(&key.to_string()).await {
                    return error;
                }
            }
        }
    };
    let mut readers: JoinSet<_> = (0..64).map(reader).collect();
    let rate = |joining: bool, since: Instant| {
        let calls = served.swap(0, Ordering::Relaxed) as f64;
        let ops_per_s = Some(calls / since.elapsed().as_secs_f64());
        Sample { ops_per_s, ..Sample::new("served", &[("joining", json!(joining))]) }
    };
    let start = Instant::now();
    tokio::time::sleep(Duration::from_secs(5)).await;
    let before = rate(false, start);
    let others: Vec<&str> = peers.iter().map(Ring::address).collect();
    let url = format!("ring://127.0.0.1:0?copies=3&peers={}", others.join(","));
    let start = Instant::now();
    let peer = Ring::join(&url).await?;
    ready(&peer, 4).await?;
    let seconds = start.elapsed().as_secs_f64();
    let during = rate(true, start);
    let records = peer.status().await?.keys as f64;
    let handed_over = Sample { ops_per_s: Some(records / seconds), ..Sample::new("handed_over", &[]) };
    let joined = Sample { ms: Some(seconds * 1e3), ..Sample::new("join", &[("keys", json!(MANY))]) };
    if let Some(Ok(error)) = readers.try_join_next() {
        return Err(error);
    }
    readers.shutdown().await;
    peers.push(peer);
    close(peers).await;
    Ok([joined, handed_over, before, during])
}

/// One of four peers dies: how long it takes from its removal until each key has three copies again.
async fn replicate() -> Result<Sample> {
    let (keys, mut peers) = (MANY / 10, peers(4, 3).await?);
    fill(&peers[0].store("bench")?, keys).await?;
    let dead = peers.remove(3);
    dead.close().await;
    while peers[0].status().await?.members.iter().all(|member| member.live) {
        tokio::time::sleep(LOOK).await;
    }
    let start = Instant::now();
    peers[0].declare_lost(&[dead.address().to_owned()]).await?;
    for peer in &peers {
        while peer.status().await?.keys < keys {
            tokio::time::sleep(LOOK).await;
        }
    }
    let ms = Some(start.elapsed().as_secs_f64() * 1e3);
    close(peers).await;
    Ok(Sample { ms, ..Sample::new("replicate", &[("keys", json!(keys))]) })
}

/// The argument with which this program only prints [`overhead`].
pub const OVERHEAD: &str = "--ring-overhead";

/// By how many bytes the process grows for each key and copy, without the key and the value.
///
/// # Errors
/// Those of the calls.
pub async fn overhead() -> Result<f64> {
    let (copies, keys) = (3, MANY / 2);
    let peers = peers(copies, copies).await?;
    let before = resident_bytes();
    fill(&peers[0].store("bench")?, keys).await?;
    let own: usize = (0..keys).map(|key| key.to_string().len() + value().len()).sum();
    Ok(((resident_bytes() - before) / copies as f64 - own as f64) / keys as f64)
}

/// In a new process: this one would use memory again that earlier measurements have freed.
fn overhead_apart() -> Option<Sample> {
    let output = Command::new(std::env::current_exe().ok()?).arg(OVERHEAD).output().ok()?;
    let count = Some(String::from_utf8_lossy(&output.stdout).trim().parse().ok()?);
    Some(Sample { count, ..Sample::new("overhead", &[]) })
}

fn resident_bytes() -> f64 {
    let status = std::fs::read_to_string("/proc/self/status").expect("this is Linux");
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")?.strip_suffix("kB"));
    1024.0 * line.and_then(|size| size.trim().parse::<f64>().ok()).expect("a size")
}
