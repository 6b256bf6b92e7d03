//! Departures on a ring: four peers, in any languages, keep the flights of the file without a server. Each writes a quarter
//! of them, once, and says which was acknowledged last. One that was killed is started again behind that flight, so nobody
//! repeats a write that the ring has lost. At the end each peer counts the flights of every airport, and compares with the file.
//!
//! A rate limiter paces all peers together. A command with state counts the long delays of each airport, and each new count is published.
//! Every peer keeps a board of them from its subscription, and that has to agree with the file too.
//!
//! `ponos-example-ring --peer 0|1|2|3 [--after FLIGHT] [--data DIR]`. Without `--peer` all four are in this process, and one loader
//! writes through them in turn while the fourth joins and each is killed and restarted; there is no board then.
#![allow(clippy::disallowed_methods, clippy::print_stdout, reason = "a program with a clock that prints")]

mod delays;
mod flights;

use std::collections::BTreeMap;
use std::error::Error;
use std::path::PathBuf;
use std::time::Duration;

use ponos::ErrorKind;
use ponos::ring::Ring;
use ponos_apps::{Limit, Limiter, LimiterOptions, PubSub};
use tokio::sync::watch;
use tokio::time::sleep;

use self::flights::Flight;

/// Where the peers are.
const PEERS: [&str; 4] = ["127.0.0.1:7411", "127.0.0.1:7412", "127.0.0.1:7413", "127.0.0.1:7414"];

/// Flights a second, of all peers together: so there is time to kill peers while flights are written.
const RATE: u64 = 1_200;
const BURST: u64 = 20;

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let (mut peer, mut after, mut data) = (None, 0, PathBuf::from("examples/data"));
    let mut words = std::env::args().skip(1);
    while let Some(name) = words.next() {
        let value = words.next().ok_or_else(|| format!("{name} wants a value"))?;
        match name.as_str() {
            "--peer" => peer = Some(value.parse().ok().filter(|peer| *peer < PEERS.len()).ok_or("0 to 3")?),
            "--after" => after = value.parse()?,
            "--data" => data = PathBuf::from(value),
            _ => return Err(format!("there is no {name}").into()),
        }
    }
    let flights = flights::read(&data)?;
    match peer {
        Some(peer) => one(peer, after, &flights).await,
        None => all(&flights).await,
    }
}

/// A peer with its applications.
#[derive(Clone)]
struct Peer {
    ring: Ring,
    pace: Limiter,
    news: PubSub,
}

impl Peer {
    /// Writes a flight. A repeat does no harm.
    async fn write(&self, number: usize, flight: &Flight) -> ponos::Result<()> {
        // One call pays for a burst of flights.
        if (number / PEERS.len()).is_multiple_of(BURST as usize) {
            self.pace.wait("flights", BURST, None).await?;
        }
        self.ring.store("flights")?.set(&number.to_string(), flight.origin.clone()).await?;
        delays::report(&self.ring, &self.news, number, flight).await
    }
}

/// Returns when the peer has its data. Only then may the next one be killed.
async fn join(number: usize) -> ponos::Result<Peer> {
    let ring = Ring::join(&format!("ring://{}/departures?peers={}", PEERS[number], PEERS.join(","))).await?;
    ponos_apps::install(&ring)?;
    delays::define(&ring)?;
    while !ring.status().await?.ready {
        sleep(Duration::from_millis(20)).await;
    }
    println!("peer {number} joins");
    let limit = Limit::new(RATE, Duration::from_secs(1)).with_burst(BURST);
    let pace = Limiter::new(&ring, "pace", &[limit], LimiterOptions::default())?;
    Ok(Peer { pace, news: PubSub::open(&ring, "news").await?, ring })
}

/// Checks that the ring has as many flights and long delays of each airport as the file.
async fn compare(ring: &Ring, flights: &[Flight]) -> Result<(), Box<dyn Error>> {
    let (mut entries, mut kept) = (ring.store("flights")?.entries(), BTreeMap::<String, i64>::new());
    while let Some((_, found)) = entries.next().await? {
        *kept.entry(String::from_utf8(found.value.unwrap_or_default().into())?).or_default() += 1;
    }
    let wanted = flights::totals(flights).into_iter().map(|(airport, counts)| (airport, counts.flights));
    let counted = delays::stored(ring).await?;
    let (sum, long) = (kept.values().sum::<i64>(), counted.values().sum::<u64>());
    let found = format!("{sum} flights from {} airports, {long} long delays", kept.len());
    if kept != wanted.collect() || counted != delays::of(flights) {
        return Err(format!("the totals differ from the file; the ring has {found}").into());
    }
    println!("Exact: {found}");
    Ok(())
}

/// Runs one peer, which writes its quarter of the flights.
async fn one(number: usize, after: usize, flights: &[Flight]) -> Result<(), Box<dyn Error>> {
    let peer = join(number).await?;
    let (ring, done) = (&peer.ring, peer.ring.store("done")?);
    let quarter = async {
        for (at, flight) in (1..).zip(flights).skip(after).filter(|(at, _)| at % PEERS.len() == number) {
            peer.write(at, flight).await?;
            println!("wrote {at}");
        }
        Ok(())
    };
    tokio::try_join!(quarter, delays::follow(ring, &peer.news, delays::of(flights)))?;
    done.set(&number.to_string(), "yes").await?;
    for other in 0..PEERS.len() {
        while done.get(&other.to_string()).await?.is_none() {
            sleep(Duration::from_millis(100)).await; // that peer still writes
        }
    }
    compare(ring, flights).await?;
    Ok(ring.leave().await?)
}

/// Runs all peers in this process.
async fn all(flights: &[Flight]) -> Result<(), Box<dyn Error>> {
    let (first, second, third) = tokio::try_join!(join(0), join(1), join(2))?;
    let peers = watch::Sender::new(vec![first, second, third]);
    tokio::try_join!(load(&peers, flights), disturb(&peers))?;
    let ring = peers.borrow()[0].ring.clone();
    compare(&ring, flights).await
}

/// Writes each flight through the next peer. Only a write that was not acknowledged is repeated.
async fn load(peers: &watch::Sender<Vec<Peer>>, flights: &[Flight]) -> ponos::Result<()> {
    for (at, flight) in (1..).zip(flights) {
        for turn in at.. {
            let running = peers.borrow().clone();
            match running[turn % running.len()].write(at, flight).await {
                Ok(()) => break,
                Err(error) if error.kind() == ErrorKind::Closed => {}
                Err(error) => return Err(error),
            }
        }
    }
    println!("all flights are written");
    Ok(())
}

/// Has the fourth peer join, then kills and restarts each peer.
async fn disturb(peers: &watch::Sender<Vec<Peer>>) -> ponos::Result<()> {
    let fourth = join(3).await?;
    peers.send_modify(|peers| peers.push(fourth));
    for number in 0..PEERS.len() {
        let killed = peers.borrow()[number].ring.clone();
        killed.close().await;
        println!("peer {number} is killed");
        let restarted = join(number).await?;
        peers.send_modify(|peers| peers[number] = restarted);
    }
    Ok(())
}
