//! The limiter and pub/sub on a ring of three processes. The callers and the publisher are in this one.

use std::sync::Arc;
use std::time::{Duration, Instant};

use ponos::ring::{Mode, Ring};
use ponos::{Bytes, Error, Result};
use ponos_apps::{Limit, Limiter, LimiterOptions, PubSub, Received, Subscription};
use tokio::task::JoinSet;

use super::callers::{TIME, repeat};
use super::remote::{self, Remote};
use super::ring::{KEYS, ready, urls};
use crate::sample::Sample;

/// The argument with which this program only does [`serve`].
pub const PEER: &str = "--apps-peer";

const CALLERS: usize = 64;
const SUBSCRIBERS: usize = 4;
/// A subscriber acknowledges each window, and the publisher is a few windows ahead at most, so that nothing is dropped.
const WINDOW: usize = 1_000;
const AHEAD: usize = 4;
static PAYLOAD: Bytes = Bytes::from_static(&[b'v'; 100]);

/// Is a peer with half of the subscribers until its input ends. It also answers each message of the topic `echoed`.
///
/// # Errors
/// Those of the calls.
pub async fn serve(url: &str, echoed: &str) -> Result<()> {
    let ring = join(url).await?;
    let pubsub = PubSub::open(&ring, "bench").await?;
    let _never_read = if echoed == "lone" { Some(pubsub.subscribe("slow").await?) } else { None };
    let readers = [("load", WINDOW), ("slow", WINDOW)].repeat(SUBSCRIBERS / 2);
    for (topic, every) in readers.into_iter().chain([(echoed, 1)]) {
        tokio::spawn(acknowledge(pubsub.clone(), pubsub.subscribe(topic).await?, every));
    }
    remote::answer_parent();
    Ok(())
}

async fn acknowledge(pubsub: PubSub, subscription: Subscription, every: usize) -> Result<()> {
    loop {
        receive(&subscription, every).await?;
        pubsub.publish("acks", PAYLOAD.clone()).await?;
    }
}

async fn receive(subscription: &Subscription, count: usize) -> Result<()> {
    for _ in 0..count {
        let Some(Received::Message(_)) = subscription.next().await? else { return Err(lost()) };
    }
    Ok(())
}

fn lost() -> Error {
    Error::internal("messages were lost")
}

async fn join(url: &str) -> Result<Ring> {
    let ring = Ring::join(url).await?;
    ponos_apps::install(&ring)?;
    ready(&ring, 3).await?;
    Ok(ring)
}

async fn start() -> Result<(Ring, [Remote; 2])> {
    let urls = urls(3, 3);
    let mut others = [Remote::with(&[PEER, &urls[1], "lone"]), Remote::with(&[PEER, &urls[2], "unused"])];
    let ring = join(&urls[0]).await?;
    // They answer when they have subscribed.
    tokio::task::block_in_place(|| others.each_mut().map(Remote::spent));
    Ok((ring, others))
}

/// Checks that are all allowed: a refusal writes nothing, and would cost less.
///
/// # Errors
/// Those of the calls.
pub async fn limiter() -> Result<Vec<Sample>> {
    let (ring, _others) = start().await?;
    // A new runner treats fast commands as exact ones for two seconds.
    tokio::time::sleep(Duration::from_secs(3)).await;
    let open = |name, count, mode, lease| {
        let mut options = LimiterOptions::default();
        (options.mode, options.lease) = (mode, lease);
        Limiter::new(
            &ring,
            name,
            &[Limit::new(count, Duration::from_secs(1)).with_burst(100_000_000)],
            options,
        )
    };
    let many: Arc<[String]> = (0..KEYS).map(|key| key.to_string()).collect();
    let hot: Arc<[String]> = [remote_key(&ring)?].into();
    let mut samples = Vec::new();
    for (name, keys, mode) in [
        ("many_keys", &many, Mode::Fast),
        ("hot_key", &hot, Mode::Fast),
        ("hot_key_exact", &hot, Mode::Exact),
    ] {
        // Tokens come back slowly, so that each key keeps a state.
        let shared = Arc::new((open(name, 1, mode, false)?, keys.clone()));
        let first = first_checks(&shared.0, keys).await?;
        samples.extend((keys.len() > 1).then_some(first));
        let check = move |caller: usize, number: usize| {
            let shared = shared.clone();
            async move { take(&shared.0, &shared.1[(caller * 7_919 + number * 31) % shared.1.len()]).await }
        };
        samples.push(repeat(CALLERS, check).await?.sample(name));
    }
    let (leased, start, mut checks) = (open("leased", 100_000_000, Mode::Fast, true)?, Instant::now(), 0);
    while checks % 1_024 != 0 || start.elapsed() < TIME {
        take(&leased, &hot[0]).await?;
        checks += 1;
    }
    let ns_per_op = Some(start.elapsed().as_nanos() as f64 / f64::from(checks));
    samples.push(Sample { ns_per_op, ..Sample::new("hot_key_leased", &[]) });
    ring.close().await;
    Ok(samples)
}

/// One check of each key. The first one costs more than later ones.
async fn first_checks(limiter: &Limiter, keys: &Arc<[String]>) -> Result<Sample> {
    let (start, mut callers) = (Instant::now(), JoinSet::new());
    for caller in 0..CALLERS {
        let (limiter, keys) = (limiter.clone(), keys.clone());
        callers.spawn(async move {
            for key in keys.iter().skip(caller).step_by(CALLERS) {
                take(&limiter, key).await?;
            }
            Ok(())
        });
    }
    callers.join_all().await.into_iter().collect::<Result<()>>()?;
    let ops_per_s = Some(keys.len() as f64 / start.elapsed().as_secs_f64());
    Ok(Sample { ops_per_s, ..Sample::new("new_keys", &[]) })
}

/// A key whose first owner is another process. By its tag it is in the same partition in every store.
fn remote_key(ring: &Ring) -> Result<String> {
    let store = ring.store("bench")?;
    let is_remote =
        |key: &String| store.owners(key, false).is_ok_and(|owners| owners.peers[0] != ring.address());
    (0..KEYS)
        .map(|tag| format!("{{{tag}}}"))
        .find(is_remote)
        .ok_or_else(|| Error::internal("this peer owns all keys"))
}

async fn take(limiter: &Limiter, key: &str) -> Result<()> {
    limiter.take(key, 1).await?.allowed.then_some(()).ok_or_else(|| Error::internal("a check was refused"))
}

/// Deliveries at full speed, and the round trips of lone messages.
///
/// # Errors
/// Those of the calls, or a loss.
pub async fn pubsub() -> Result<Vec<Sample>> {
    let (ring, _others) = start().await?;
    let pubsub = PubSub::open(&ring, "bench").await?;
    let acks = pubsub.subscribe("acks").await?;
    let all = async {
        Ok(vec![
            deliveries(&pubsub, &acks, "load", "deliveries").await?,
            deliveries(&pubsub, &acks, "slow", "beside_a_stalled_subscriber").await?,
            round_trips(&pubsub, &acks).await?,
        ])
    };
    let samples = tokio::time::timeout(Duration::from_secs(60), all).await;
    ring.close().await;
    samples.map_err(|_| lost())?
}

async fn deliveries(pubsub: &PubSub, acks: &Subscription, topic: &str, name: &'static str) -> Result<Sample> {
    let (start, mut windows) = (Instant::now(), 0);
    while start.elapsed() < TIME {
        for _ in 0..WINDOW {
            pubsub.publish(topic, PAYLOAD.clone()).await?;
        }
        windows += 1;
        if windows > AHEAD {
            receive(acks, SUBSCRIBERS).await?;
        }
    }
    receive(acks, SUBSCRIBERS * windows.min(AHEAD)).await?;
    let ops_per_s = Some((windows * WINDOW * SUBSCRIBERS) as f64 / start.elapsed().as_secs_f64());
    Ok(Sample { ops_per_s, ..Sample::new(name, &[]) })
}

async fn round_trips(pubsub: &PubSub, acks: &Subscription) -> Result<Sample> {
    let mut nanos = Vec::new();
    for _ in 0..1_000 {
        tokio::time::sleep(Duration::from_millis(2)).await;
        let start = Instant::now();
        pubsub.publish("lone", PAYLOAD.clone()).await?;
        receive(acks, 1).await?;
        nanos.push(start.elapsed().as_nanos() as u64);
    }
    Ok(Sample::new("round_trip", &[]).latencies(nanos))
}
