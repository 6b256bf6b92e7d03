//! Connections between peers: a peer sends on a connection that it has opened, and answers to its requests come back on the same one.
//! A client does not listen, and gets all its messages that way.
//!
//! It is gRPC (`tonic`): one bidirectional stream for all messages, several to a frame, with TLS if the ring has certificates. A
//! connection begins with a [`proof`] of each end that it knows the ring's secret. No message is sent or read before that.
//!
//! Guarantees: none but that what comes is whole, and from a peer that knows the secret. Messages are lost when a connection is, and
//! when too many wait ([`queue`]): peers send them again.

mod applications;
mod convert;
#[cfg(test)]
mod convert_tests;
mod directory;
mod executor;
mod frame;
#[cfg(test)]
mod fuzz_tests;
mod incoming;
#[cfg_attr(not(feature = "disk"), allow(dead_code, reason = "only a disk has rows"))]
pub(crate) mod journal;
mod lending;
mod link;
mod outgoing;
mod proof;
mod queue;
mod refusal;
mod repeats;
mod service;
mod tls;

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use foldhash::HashMap;
use parking_lot::Mutex;
use ponos_base::rt::Tasks;
use ponos_base::time::{self, Instant};
use ponos_model::error::{Error, Result};
use ponos_ring_model::PeerId;
use ponos_ring_model::membership::view::ViewId;
use ponos_ring_model::message::Message;
use ponos_ring_model::peer::Peer;
use tonic::Status;

use self::directory::Directory;
pub(crate) use self::directory::Standing;
use self::frame::{Frame, Known};
pub(crate) use self::lending::Borrower;
use self::link::Link;
pub(crate) use self::link::{Connected, Contact};
use self::queue::Queue;
pub(crate) use self::queue::Urgency;
pub(crate) use self::tls::{Tls, Trust};

/// How many messages of each class may wait for a connection.
pub(crate) const QUEUE: usize = 16_384;

/// The largest frame, in bytes: several times the largest value.
const FRAME: usize = 256 << 20;

/// The HTTP/2 window of a connection, in bytes. That of its stream is what limits memory. This one is far larger because the library
/// derives from it how many small frames may wait before it takes them for an attack.
const WINDOW: u32 = 32 << 20;

/// How often the other end of a connection is asked whether it is there, and how long it may be silent then. TCP alone would wait for
/// minutes after a network was down, and try again ever more seldom.
const ASK: Duration = Duration::from_secs(2);
const SILENT: Duration = Duration::from_secs(3);

/// The time between two tries of addresses at which no peer is known, however many there are.
const TRY: Duration = Duration::from_millis(5);

/// What peers of a ring have in common, and where this one can be reached.
#[derive(Clone)]
pub(crate) struct Settings {
    /// The name of the ring.
    pub(crate) ring: String,
    /// What only its peers know; it may be empty. During a rotation the old secret comes first: earlier releases read only the first proof.
    pub(crate) secrets: Vec<String>,
    /// Where others reach this process; empty for a client.
    pub(crate) address: String,
    /// If connections are to be encrypted.
    pub(crate) tls: Option<Tls>,
    /// Whether callers are outside the runtime: see [`lending`]. It costs a second descriptor for each connection.
    pub(crate) lends_sockets: bool,
}

impl Settings {
    /// The name of the ring for a header, which has only ASCII.
    fn ring_header(&self) -> String {
        percent_encoding::utf8_percent_encode(&self.ring, percent_encoding::CONTROLS).to_string()
    }
}

/// What has come from a peer.
pub(crate) struct Arrival {
    pub(crate) from: PeerId,
    pub(crate) messages: Vec<Message>,
}

/// Takes in what has come, and returns the answers for its sender; none if the peer has ended. It never waits.
pub(crate) type Arrive = Arc<dyn Fn(Arrival) -> Option<Vec<Message>> + Send + Sync>;

/// The connections of a process.
pub(crate) struct Wire {
    shared: Arc<Shared>,
    links: BTreeMap<String, Arc<Link>>,
    /// Those of peers that something was sent to.
    links_of: HashMap<PeerId, Arc<Link>>,
    /// How often this peer has started again from its disk.
    restarts: u64,
    tasks: Arc<Tasks>,
}

/// What all connections know.
struct Shared {
    settings: Settings,
    /// Who this process is now.
    me: Mutex<PeerId>,
    /// Its view.
    view: Mutex<Option<ViewId>>,
    directory: Mutex<Directory>,
    /// The messages for clients that are connected.
    clients: Mutex<HashMap<PeerId, Arc<Queue>>>,
    arrive: Arrive,
    /// Whether the program waits for exactly one call.
    has_lone_call: AtomicBool,
    /// When the next address may be tried at which no peer is known.
    next_try: Mutex<Instant>,
}

impl Shared {
    /// Waits until an address may be tried. Those of known peers never wait behind a long list of dead ones.
    async fn wait_to_try(&self, address: &str) {
        if self.directory.lock().addresses().any(|(_, known)| known == address) {
            return;
        }
        let turn = {
            let mut next = self.next_try.lock();
            let turn = time::now().max(*next);
            *next = turn + TRY;
            turn
        };
        time::sleep_until(turn).await;
    }

    /// Gives a frame to the peer, and returns its answers.
    fn receive(&self, Frame { from, address, messages, known, .. }: Frame) -> Result<Vec<Message>, Status> {
        if !address.is_empty() {
            let mut directory = self.directory.lock();
            directory.learn_from_peer(from, address);
            known.into_iter().for_each(|known| directory.learn(known));
        }
        let wanted = messages.into_iter().filter(|message| message.is_wanted(|| *self.view.lock()));
        let read = wanted.map(frame::Message::read).collect::<Option<Vec<_>>>();
        let messages = read.ok_or_else(|| Status::invalid_argument("a message makes no sense"))?;
        if messages.is_empty() {
            return Ok(messages);
        }
        (self.arrive)(Arrival { from, messages }).ok_or_else(|| Status::unavailable("this peer has ended"))
    }

    fn frame(&self, messages: Vec<frame::Message>) -> Frame {
        Frame { from: *self.me.lock(), messages, ..Frame::default() }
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
        let listener = incoming::bind(at).await.map_err(refused)?;
        let settings = settings(listener.local_addr().map_err(refused)?)?;
        let wire = Self::new(settings, arrive, tasks.clone());
        tasks.spawn(service::serve(listener, wire.shared.clone(), tasks.clone()));
        Ok(wire)
    }

    /// The connections of a client, which does not listen.
    pub(crate) fn new(settings: Settings, arrive: Arrive, tasks: Arc<Tasks>) -> Self {
        let shared = Arc::new(Shared {
            settings,
            me: Mutex::default(),
            view: Mutex::default(),
            directory: Mutex::default(),
            clients: Mutex::default(),
            arrive,
            has_lone_call: false.into(),
            next_try: Mutex::new(time::now()),
        });
        Self { shared, links: BTreeMap::new(), links_of: HashMap::default(), restarts: 0, tasks }
    }

    /// Where others reach this process.
    pub(crate) fn address(&self) -> &str {
        &self.shared.settings.address
    }

    /// This process is that peer from now on.
    pub(crate) fn name(&mut self, me: &Peer) {
        *self.shared.me.lock() = me.id();
        self.restarts = me.restarts();
        self.set_view(me.view().map(|view| view.id()));
        self.set_entry("");
    }

    /// Tells the others what names this process in its registry.
    pub(crate) fn set_entry(&self, entry: &str) {
        let own = Known {
            peer: *self.shared.me.lock(),
            address: self.address().to_owned(),
            entry: entry.to_owned(),
            restarts: self.restarts,
        };
        if !own.address.is_empty() {
            self.shared.directory.lock().learn(own);
        }
    }

    /// Takes in where peers were when the last process ended.
    pub(crate) fn recall(&self, addresses: journal::Addresses) {
        let mut directory = self.shared.directory.lock();
        for (peer, address) in addresses {
            directory.learn(Known { peer, address, ..Known::default() });
        }
    }

    /// The peer is in this view, and needs no earlier one.
    pub(crate) fn set_view(&self, view: Option<ViewId>) {
        *self.shared.view.lock() = view;
    }

    /// The name of the ring.
    pub(crate) fn ring(&self) -> &str {
        &self.shared.settings.ring
    }

    /// Where peers can be reached that have called, and those that they know.
    pub(crate) fn known(&self) -> Vec<(PeerId, String)> {
        self.shared.directory.lock().addresses().map(|(peer, address)| (peer, address.to_owned())).collect()
    }

    /// Where a peer can be reached, if that is known.
    pub(crate) fn address_of(&self, peer: PeerId) -> Option<String> {
        self.shared.directory.lock().address(peer).map(str::to_owned)
    }

    /// What names a peer in its registry, if that is known.
    pub(crate) fn entry_of(&self, peer: PeerId) -> Option<String> {
        self.shared.directory.lock().entry(peer).map(str::to_owned)
    }

    /// Says how many calls the program waits for. The messages of a lone call do not wait for others to share their frame.
    pub(crate) fn set_calls(&self, calls: usize) {
        // A write would take the value out of the caches of all other cores.
        if self.shared.has_lone_call.load(Ordering::Relaxed) != (calls == 1) {
            self.shared.has_lone_call.store(calls == 1, Ordering::Relaxed);
        }
    }

    /// Sends a message to a peer, if its address is known.
    pub(crate) fn send(&mut self, to: PeerId, message: Message, urgency: Urgency) {
        if let Some(link) = self.links_of.get(&to) {
            link.send(message, urgency);
        } else if let Some(link) = self.address_of(to).and_then(|address| self.link(&address, Trust::Host)) {
            link.send(message, urgency);
            self.links_of.insert(to, link);
        } else if let Some(client) = self.shared.clients.lock().get(&to) {
            client.send(message, urgency);
        }
    }

    /// Sends a message to an address, unless it is that of this process.
    pub(crate) fn send_to(&mut self, address: &str, trust: Trust, message: Message) {
        if let Some(link) = self.link(address, trust) {
            link.send(message, Urgency::Now);
        }
    }

    /// Begins to connect to an address, unless it does so already.
    pub(crate) fn probe(&mut self, address: &str, trust: Trust) {
        self.link(address, trust);
    }

    /// The connection to an address, unless it is that of this process.
    fn link(&mut self, address: &str, trust: Trust) -> Option<Arc<Link>> {
        if address == self.address() {
            return None;
        }
        let is_enough = |link: &&Arc<Link>| {
            link.trust == Trust::Host || trust == Trust::Authority || self.shared.settings.tls.is_none()
        };
        if let Some(link) = self.links.get(address).filter(is_enough) {
            return Some(link.clone());
        }
        let link = Arc::new(Link::new(address, trust, self.shared.clone(), &self.tasks));
        self.links.insert(address.to_owned(), link.clone());
        Some(link)
    }

    /// What is known of an address.
    pub(crate) fn contact(&self, address: &str) -> Contact {
        self.links.get(address).map(|link| link.contact()).unwrap_or_default()
    }

    /// Forgets the peers that are unknown, and their connections unless those are `listed`.
    pub(crate) fn update(&mut self, standing: impl Fn(PeerId) -> Standing, listed: &BTreeSet<String>) {
        let mut directory = self.shared.directory.lock();
        directory.update(standing);
        let known: BTreeSet<&str> = directory.addresses().map(|(_, address)| address).collect();
        self.links_of.retain(|peer, link| directory.address(*peer) == Some(&link.address));
        self.links.retain(|address, _| listed.contains(address) || known.contains(address.as_str()));
    }
}
