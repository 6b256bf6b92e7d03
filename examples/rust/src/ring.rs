//! Departures on a ring: four peers, in any languages, keep the flights of the file without a server. Each writes a quarter
//! of them, once, and says which was acknowledged last. One that was killed is started again behind that flight, so nobody
//! repeats a write that the ring has lost. At the end each peer counts the flights of every airport, and compares with the file.
//!
//! A rate limiter paces all peers together. A command with state counts the long delays of each airport, and each new count is published.
//! Every peer keeps a board of them from its subscription, and that has to agree with the file too.
//!
//! `ponos-example-ring --peer 0|1|2|3 [--after FLIGHT] [--data DIR] [--disk DIR]`. Without `--peer` all four are in this process, and one loader
//! writes through them in turn while the fourth joins and each is killed and restarted, and then all at once; there is no board then.
#![allow(clippy::disallowed_methods, clippy::print_stdout, reason = "a program with a clock that prints")]

mod delays;
mod flights;

use std::collections::BTreeMap;
use std::error::Error;
use std::path::{Path, PathBuf};
use std::time::Duration;

use ponos::ErrorKind;
use ponos::ring::{JoinOptions, Ring};
use ponos_apps::{Limit, Limiter, LimiterOptions, PubSub};
use tokio::sync::watch;
use tokio::time::sleep;

use self::flights::Flight;

/// Where the peers are.
const PEERS: [&str; 4] = ["127.0.0.1:7411", "127.0.0.1:7412", "127.0.0.1:7413", "127.0.0.1:7414"];

/// Flights a second, of all peers together: so there is time to kill peers while flights are written.
const RATE: u64 = 1_200;
const BURST: u64 = 20;

const POLL_INTERVAL: Duration = Duration::from_millis(20);

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let (mut peer, mut after, mut data) = (None, 0, PathBuf::from("examples/data"));
    let mut disk = None;
    let mut words = std::env::args().skip(1);
    while let Some(name) = words.next() {
        let value = words.next().ok_or_else(|| format!("{name} wants a value"))?;
        match name.as_str() {
            "--peer" => peer = Some(value.parse().ok().filter(|peer| *peer < PEERS.len()).ok_or("0 to 3")?),
            "--after" => after = value.parse()?,
            "--data" => data = PathBuf::from(value),
            "--disk" => disk = Some(PathBuf::from(value)),
            _ => return Err(format!("there is no {name}").into()),
        }
    }
    let flights = flights::read(&data)?;
    if let Some(peer) = peer {
        return one(peer, after, disk, &flights).await;
    }
    let disks = std::env::temp_dir().join(format!("ponos-departures-{}", std::process::id()));
    let outcome = all(&disks, &flights).await;
    std::fs::remove_dir_all(disks)?;
    outcome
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
async fn join(number: usize, disk: Option<PathBuf>) -> ponos::Result<Peer> {
    let url = format!("ring://{}/departures?peers={}", PEERS[number], PEERS.join(","));
    let mut options = JoinOptions::default();
    options.data_dir = disk;
    let ring = Ring::join_with(&url, options).await?;
    ponos_apps::install(&ring)?;
    delays::define(&ring)?;
    while !ring.status().await?.ready {
        sleep(POLL_INTERVAL).await;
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
async fn one(
    number: usize,
    after: usize,
    disk: Option<PathBuf>,
    flights: &[Flight],
) -> Result<(), Box<dyn Error>> {
    let peer = join(number, disk).await?;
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
    while done.count().await? < PEERS.len() {
        sleep(Duration::from_millis(100)).await; // another peer still writes
    }
    compare(ring, flights).await?;
    Ok(ring.leave().await?)
}

/// Runs all peers in this process, with their keys in folders below `disks`.
async fn all(disks: &Path, flights: &[Flight]) -> Result<(), Box<dyn Error>> {
    let start = |number: usize| join(number, Some(disks.join(number.to_string())));
    let (first, second, third) = tokio::try_join!(start(0), start(1), start(2))?;
    let peers = watch::Sender::new(vec![first, second, third]);
    tokio::try_join!(load(&peers, flights), disturb(&peers, start))?;
    let running = peers.borrow().clone();
    compare(&running[0].ring, flights).await?;
    for peer in running {
        peer.ring.quit().await;
    }
    Ok(())
}

/// Writes each flight through the next peer. Only a write that was not acknowledged is repeated.
async fn load(peers: &watch::Sender<Vec<Peer>>, flights: &[Flight]) -> ponos::Result<()> {
    for (at, flight) in (1..).zip(flights) {
        for turn in at.. {
            let running = peers.borrow().clone();
            match running[turn % running.len()].write(at, flight).await {
                Ok(()) => break,
                // Its peer is killed, or too many others are.
                Err(error) if matches!(error.kind(), ErrorKind::Closed | ErrorKind::Quorum) => {
                    sleep(POLL_INTERVAL).await;
                }
                Err(error) => return Err(error),
            }
        }
    }
    println!("all flights are written");
    Ok(())
}

/// Has the fourth peer join. Then it kills and restarts each peer, and all at once.
async fn disturb(
    peers: &watch::Sender<Vec<Peer>>,
    start: impl AsyncFn(usize) -> ponos::Result<Peer>,
) -> ponos::Result<()> {
    let fourth = start(3).await?;
    peers.send_modify(|peers| peers.push(fourth));
    for number in 0..PEERS.len() {
        let killed = peers.borrow()[number].ring.clone();
        killed.close().await;
        println!("peer {number} is killed");
        let restarted = start(number).await?;
        peers.send_modify(|peers| peers[number] = restarted);
    }
    let killed = peers.borrow().clone();
    tokio::join!(
        killed[0].ring.close(),
        killed[1].ring.close(),
        killed[2].ring.close(),
        killed[3].ring.close()
    );
    println!("all peers are killed");
    peers.send_replace(<[Peer; 4]>::from(tokio::try_join!(start(0), start(1), start(2), start(3))?).into());
    Ok(())
}
