//! Connections between peers: messages go out on a connection of one's own, and come in on those of others.
//!
//! It is gRPC (`tonic`): one call in each direction for all messages, several to a frame, with TLS if the ring has certificates. A
//! connection begins with a proof that its caller knows the ring's secret: it asks for a number, and gives back a keyed hash of it
//! (HMAC-SHA-256). Nothing else is read before that.
//!
//! Guarantees: none but that what comes is whole, and from a peer that knows the secret. Messages are lost when a connection is, and
//! when more than [`QUEUE`] wait: peers send them again.

mod convert;
mod frame;
#[cfg(test)]
mod fuzz_tests;
mod incoming;
mod link;
mod queue;
mod refusal;
mod service;
mod tls;

use std::collections::{BTreeMap, HashMap};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::net::TcpListener;

use self::frame::Known;
use self::link::Link;
pub(crate) use self::tls::Tls;
use crate::error::{Error, Result};
use crate::model::ring::PeerId;
use crate::model::ring::message::Message;
use crate::rt::Tasks;

/// How many requests may wait for a connection, and how many messages of repair.
pub(crate) const QUEUE: usize = 16_384;

/// The largest frame, in bytes: several times the largest value.
const FRAME: usize = 256 << 20;

/// How often the other end of a connection is asked whether it is there, and how long it may be silent then. TCP alone would wait for
/// minutes after a network was down, and try again ever more seldom.
const ASK: Duration = Duration::from_secs(2);
const SILENT: Duration = Duration::from_secs(3);

/// What peers of a ring have in common, and where this one can be reached.
#[derive(Clone)]
pub(crate) struct Settings {
    /// The name of the ring.
    pub(crate) ring: String,
    /// What only its peers know; may be empty.
    pub(crate) secret: String,
    /// Where others reach this process.
    pub(crate) address: String,
    /// If connections are to be encrypted.
    pub(crate) tls: Option<Tls>,
}

/// What has come from a peer.
pub(crate) struct Arrival {
    pub(crate) from: PeerId,
    pub(crate) messages: Vec<Message>,
}

/// What takes in what has come, unless it has ended. It never waits.
pub(crate) type Arrive = Arc<dyn Fn(Arrival) -> bool + Send + Sync>;

/// The connections of a process.
pub(crate) struct Wire {
    shared: Arc<Shared>,
    links: BTreeMap<String, Arc<Link>>,
    /// Those of peers that something was sent to.
    links_of: HashMap<PeerId, Arc<Link>>,
    tasks: Arc<Tasks>,
}

/// What all connections know.
struct Shared {
    settings: Settings,
    /// Who this process is now.
    me: Mutex<PeerId>,
    addresses: Mutex<BTreeMap<PeerId, String>>,
}

impl Shared {
    /// Learns where a peer is from itself, and where others are from what it knows.
    fn learn(&self, Known { peer, address }: Known, known: Vec<Known>) {
        let mut addresses = self.addresses.lock();
        addresses.insert(peer, address);
        for Known { peer, address } in known {
            addresses.entry(peer).or_insert(address);
        }
    }

    fn known(&self) -> Vec<Known> {
        let known = |(peer, address): (&PeerId, &String)| Known { peer: *peer, address: address.clone() };
        self.addresses.lock().iter().map(known).collect()
    }
}

impl Wire {
    /// Begins to listen, and gives what comes to `arrive`.
    ///
    /// # Errors
    /// `Invalid` if nobody can listen there.
    pub(crate) async fn listen(
        at: &str,
        settings: impl FnOnce(SocketAddr) -> Result<Settings>,
        arrive: Arrive,
        tasks: Arc<Tasks>,
    ) -> Result<Self> {
        let refused = |error| Error::invalid(format!("nobody can listen at {at}: {error}"));
        let listener = TcpListener::bind(at).await.map_err(refused)?;
        let settings = settings(listener.local_addr().map_err(refused)?)?;
        let (me, addresses) = (Mutex::default(), Mutex::default());
        let shared = Arc::new(Shared { settings, me, addresses });
        tasks.spawn(service::serve(listener, shared.clone(), arrive, tasks.clone()));
        Ok(Self { shared, links: BTreeMap::new(), links_of: HashMap::new(), tasks })
    }

    /// Where others reach this process.
    pub(crate) fn address(&self) -> &str {
        &self.shared.settings.address
    }

    /// This process is that peer from now on.
    pub(crate) fn name(&self, me: PeerId) {
        *self.shared.me.lock() = me;
        self.shared.addresses.lock().insert(me, self.address().to_owned());
    }

    /// The name of the ring.
    pub(crate) fn ring(&self) -> &str {
        &self.shared.settings.ring
    }

    /// Where peers can be reached that have called, and those that they know.
    pub(crate) fn known(&self) -> Vec<String> {
        self.shared.addresses.lock().values().cloned().collect()
    }

    /// Where a peer can be reached, if that is known.
    pub(crate) fn address_of(&self, peer: PeerId) -> Option<String> {
        self.shared.addresses.lock().get(&peer).cloned()
    }

    /// Sends a message to a peer, if its address is known.
    pub(crate) fn send(&mut self, to: PeerId, message: Message) {
        if let Some(link) = self.links_of.get(&to) {
            link.send(message);
        } else if let Some(link) = self.address_of(to).and_then(|address| self.link(&address)) {
            link.send(message);
            self.links_of.insert(to, link);
        }
    }

    /// Sends a message to an address, unless it is that of this process.
    pub(crate) fn send_to(&mut self, address: &str, message: Message) {
        if let Some(link) = self.link(address) {
            link.send(message);
        }
    }

    /// The connection to an address, unless it is that of this process.
    fn link(&mut self, address: &str) -> Option<Arc<Link>> {
        if address == self.address() {
            return None;
        }
        if let Some(link) = self.links.get(address) {
            return Some(link.clone());
        }
        let link = Arc::new(Link::new(address, self.shared.clone(), &self.tasks));
        self.links.insert(address.to_owned(), link.clone());
        Some(link)
    }

    /// Whether there is a connection to an address.
    pub(crate) fn is_open(&self, address: &str) -> bool {
        self.links.get(address).is_some_and(|link| link.is_open())
    }

    /// Forgets who is not `wanted` any more.
    pub(crate) fn retain(&mut self, wanted: impl Fn(PeerId) -> bool, listed: &[String]) {
        let mut addresses = self.shared.addresses.lock();
        addresses.retain(|peer, _| wanted(*peer));
        self.links_of.retain(|peer, _| addresses.contains_key(peer));
        self.links.retain(|address, _| {
            listed.contains(address) || addresses.values().any(|known| known == address)
        });
    }
}
