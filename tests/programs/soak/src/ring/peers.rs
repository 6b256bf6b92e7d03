//! The peers: drivers in five languages, each at a port of its own.

use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use ponos_test_support::network::APART;
use serde_json::{Value, json};

use super::network::Port;
use ponos_tests::driver::{Asker, Driver, Program};

/// How many there are.
pub const PEERS: usize = 5;

/// How long a ring may take until every peer has what it should have.
const HEALED: Duration = Duration::from_secs(60);

/// How often that is looked at.
const LOOK: Duration = Duration::from_millis(50);

/// A peer of the ring.
#[derive(Debug)]
struct Peer {
    driver: Driver,
    port: Port,
}

/// What callers ask the peers with, by their numbers. A peer has none from the end of its process until the next one has joined.
pub type Askers = Arc<Mutex<Vec<Option<Asker>>>>;

/// All of them.
#[derive(Debug)]
pub struct Peers {
    programs: Vec<Program>,
    peers: Vec<Peer>,
    askers: Askers,
}

impl Peers {
    /// Starts them, and waits until they are a ring.
    ///
    /// # Errors
    /// Why it does not begin.
    pub async fn start(programs: &[Program]) -> Result<Self, String> {
        let programs: Vec<Program> =
            programs.iter().cycle().take(PEERS).map(|program| program.after(&APART)).collect();
        let mut peers = Vec::new();
        for (number, program) in programs.iter().enumerate() {
            let peer = Peer { driver: Driver::start(program)?, port: Port::new(number) };
            peer.connect()?;
            peers.push(peer);
        }
        let joined = peers.iter().map(|peer| tokio::spawn(join(peer.driver.asker(), peer.port.clone())));
        for joined in joined.collect::<Vec<_>>() {
            joined.await.map_err(|error| error.to_string())??;
        }
        let askers = peers.iter().map(|peer| Some(peer.driver.asker())).collect();
        let askers = Arc::new(Mutex::new(askers));
        let all = Self { programs, peers, askers };
        all.healed().await?;
        Ok(all)
    }

    /// What callers ask them with, whatever state they are in.
    #[must_use]
    pub fn askers(&self) -> Askers {
        self.askers.clone()
    }

    /// What a peer is asked with.
    #[must_use]
    pub fn asker(&self, number: usize) -> Asker {
        self.peers[number].driver.asker()
    }

    /// The port of a peer.
    #[must_use]
    pub fn port(&self, number: usize) -> &Port {
        &self.peers[number].port
    }

    /// The process of a peer.
    #[must_use]
    pub fn process(&self, number: usize) -> Option<u32> {
        self.peers[number].driver.process()
    }

    /// Ends a peer, and starts it again with nothing. If it leaves, the others get what it has; or else it is killed.
    ///
    /// # Errors
    /// Why it does not leave, or does not come back.
    pub async fn replace(&mut self, number: usize, leaves: bool) -> Result<(), String> {
        let port = self.peers[number].port.clone();
        if leaves {
            let left = self.asker(number).ask("ring.leave", "ring", &json!({})).await?;
            left.map_err(|error| format!("a peer does not leave: {error}"))?;
        }
        let next = Driver::start(&self.programs[number])?;
        std::mem::replace(&mut self.peers[number].driver, next).kill().await?;
        self.askers.lock()[number] = None;
        let peer = &self.peers[number];
        peer.connect()?;
        let asker = peer.driver.asker();
        join(asker.clone(), port).await?;
        self.askers.lock()[number] = Some(asker);
        Ok(())
    }

    /// Waits until every peer has what it should have, and says how long that took.
    ///
    /// # Errors
    /// If it takes too long.
    pub async fn healed(&self) -> Result<Duration, String> {
        let begun = Instant::now();
        for peer in &self.peers {
            let asker = peer.driver.asker();
            loop {
                let status = asker.ask("ring.status", "ring", &json!({})).await;
                let status = status.map_err(|what| format!("{}: {what}", peer.port.address()))?;
                if status.as_ref().is_ok_and(is_complete) {
                    break;
                }
                if begun.elapsed() > HEALED {
                    return Err(format!("after {HEALED:?} {} still says {status:?}", peer.port.address()));
                }
                tokio::time::sleep(LOOK).await;
            }
        }
        Ok(begun.elapsed())
    }
}

fn is_complete(status: &Value) -> bool {
    let members = status["members"].as_array().map_or(0, Vec::len);
    status["ready"] == true && members == PEERS
}

impl Peer {
    fn connect(&self) -> Result<(), String> {
        self.port.connect(self.driver.process().ok_or("a peer has ended at once")?);
        Ok(())
    }
}

/// Has a driver join the ring, and open the store that all use.
async fn join(asker: Asker, port: Port) -> Result<(), String> {
    let all: Vec<String> = (0..PEERS).map(|number| Port::new(number).address()).collect();
    let url = format!("ring://{}/soak?partitions=64&peers={}", port.address(), all.join(","));
    let made = |made: Result<Value, Value>| made.map_err(|error| format!("{}: {error}", port.address()));
    made(asker.make("join_ring", "", &json!({"url": url, "secret": "soak"}), "ring").await?)?;
    made(asker.make("ring.store", "ring", &json!({"name": "soak", "codec": "text"}), "store").await?)?;
    Ok(())
}
