//! Rings: peers that keep data together, in the processes of their users, without a server.
//!
//! Each key is kept on several peers. Any peer takes any call and asks those that have the key. Peers can come, go and die while the
//! ring works: the others make new copies.
//!
//! ```
//! # use ponos_ring as ponos;
//! # let runtime = tokio::runtime::Runtime::new()?;
//! # runtime.block_on(async {
//! use ponos::ring::Ring;
//!
//! let ring = Ring::join("ring://127.0.0.1:0").await?; // a ring of one peer
//! let users = ring.store("users")?;
//! users.set("ann", "admin").await?;
//! assert_eq!(users.get("ann").await?.as_deref(), Some(&b"admin"[..]));
//! ring.leave().await?;
//! # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod backup;
mod channel;
mod checks;
mod command;
mod deadline;
mod events;
mod hosted;
mod inbox;
mod invocation;
mod key_state;
mod lag;
mod leave;
mod lone_call;
mod metrics;
mod options;
mod process;
mod stateful;
mod stores;

use std::any::{Any, TypeId};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::metrics::Calls;
use ponos_base::rt::Tasks;
use ponos_base::time;
pub use ponos_base::url::RingUrl;
use ponos_base::url::{Callers, PeerUrl, Role};
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_net::lending::lone_calls::LoneCalls;
pub use ponos_ring_model::commands::stateful::Mode;
pub use ponos_ring_model::data::siblings::Sibling;
pub use ponos_ring_model::data::stamp::Version;
pub use ponos_ring_model::membership::quorum::Level;

pub use self::channel::{Announcement, Channel};
pub use self::command::ExecuteOptions;
use self::deadline::Deadline;
pub use self::events::{RingEvent, RingEventKind};
pub use self::inbox::{ChannelEvent, PeerId};
pub use self::invocation::Command;
pub use self::key_state::KeyState;
pub use self::options::JoinOptions;
pub use self::process::ChannelPeer;
pub use self::stateful::ApplyOptions;
pub use self::stores::entries::Entries;
pub use self::stores::multistore::{EditOptions, Multistore};
pub use self::stores::store::{
    Condition, Counted, Found, IncrOptions, Kept, ReadOptions, Store, StoreOptions, WriteOptions,
};
#[doc(hidden)]
pub use self::{backup::RingTransfer, hosted::Registered, invocation::Invocation};
pub use crate::discovery::{Discovery, Fate};

use self::process::{Clock, Flushed, Handle, Process};
use self::stores::counting::Counting;
use self::stores::store::Kind;

/// How often it is looked whether the ring is as it should be.
const AGAIN: Duration = Duration::from_millis(20);

/// How long a client with `start_when_down` looks for its ring before it starts without.
const BRIEFLY: Duration = Duration::from_secs(2);

/// This process as a peer of a ring. It is cheap to clone; when the last handle and the last store are dropped, the peer ends as
/// [`Ring::close`] ends it.
#[derive(Clone)]
pub struct Ring {
    shared: Arc<Shared>,
}

struct Shared {
    url: RingUrl,
    leave_timeout: Option<Duration>,
    evicts: bool,
    address: String,
    peer: Handle,
    clock: Arc<Clock>,
    flushed: Option<Flushed>,
    tasks: Arc<Tasks>,
    counting: Mutex<Counting>,
    calls: Calls,
    callers: Callers,
    lone_calls: LoneCalls,
    extensions: Mutex<HashMap<TypeId, Arc<dyn Any + Send + Sync>>>,
}

impl Drop for Shared {
    fn drop(&mut self) {
        // The tasks have handles to their group, so that it does not end by itself.
        self.tasks.stop();
    }
}

/// The state of a ring, as this peer knows it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RingStatus {
    /// The peers, by their addresses.
    pub members: Vec<MemberInfo>,
    /// Whether it is safe to stop the next peer: every member is there and has all data that it should have, and none is leaving.
    pub ready: bool,
    /// How many keys this peer keeps.
    pub keys: usize,
    /// About how many bytes of memory they take.
    pub bytes: usize,
    /// How many of them it keeps for other peers, until those confirm that they have them.
    pub hints: usize,
    /// How many partitions it still has to get from other peers.
    pub incoming: usize,
    /// How many partitions it still has to hand over. This shows the progress while it leaves.
    pub outgoing: usize,
    /// How many keys it has got by hand-over since it joined.
    pub transferred: u64,
    /// How many missed writes it has got from hints and by anti-entropy since it joined.
    pub repaired: u64,
    /// The addresses of members that have been silent for 30 seconds, and without which the ring cannot go on for some keys or for all.
    /// Reconnect or restart them, or declare them lost.
    pub waiting_for: Vec<String>,
    /// How many messages it has ignored since it joined, because the clock of their sender is too far from its own.
    pub ignored: u64,
    /// The longest delay of its work in the last minute or two, because the process was busy or stopped. From a second on, others may
    /// suspect it.
    pub lag: Duration,
    /// Whether this peer serves calls: it has not left, and hears most members or most owners of some key. It
    /// stays true during hand-overs, so use it for a readiness probe.
    pub serving: bool,
    /// What is wrong at the moment, in sentences: what the ring waits for and the cure, errors of discovery, peers that can be reached in
    /// one direction only, full peers, and settings that differ from those of the ring.
    pub problems: Vec<String>,
    /// How many keys this peer has evicted since it joined.
    pub evicted: u64,
    /// The version of the protocol that all members speak. It rises when the last peer was upgraded.
    pub protocol: u64,
    /// When the first peer of the ring was started, in milliseconds since 1970. If that changes, all peers had stopped without a
    /// `data_dir`, and the data is gone.
    pub began: u64,
}

/// A peer of a ring.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MemberInfo {
    /// Where it can be reached.
    pub address: String,
    /// Whether it has sent a heartbeat in the last two seconds.
    pub live: bool,
    /// For how many partitions it keeps a copy.
    pub partitions: usize,
    /// Whether it is leaving the ring.
    pub leaving: bool,
    /// How many keys it keeps. Members tell this figure and those below to clients: a peer has 0 for others, except in `incoming`.
    pub keys: usize,
    /// About how many bytes of memory they take.
    pub bytes: usize,
    /// How many of them it keeps for other peers.
    pub hints: usize,
    /// How many partitions it still has to get.
    pub incoming: usize,
    /// How many partitions it still has to hand over.
    pub outgoing: usize,
}

/// The peers that keep a key.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Owners {
    /// Their addresses.
    pub peers: Vec<String>,
    /// Whether this peer is one of them: then it can answer without asking others.
    pub here: bool,
    /// The number of their partition.
    pub partition: usize,
    /// While the partition is handed over, the addresses of its old owners; else none.
    pub previous: Vec<String>,
}

impl Ring {
    /// Joins a ring, or begins one. `ring://127.0.0.1:7400/name?peers=…` says where this peer listens, the name of the ring, and where
    /// the other peers are: `peers=10.0.0.5:7400,10.0.0.6:7400`. Give all peers the same list. The ring begins when more than half of the list
    /// are there.
    ///
    /// A peer without a list begins a ring alone, unless others contact it within two seconds that know its ring: so the first peer can be
    /// restarted as it was started. At port 0, where nobody can know it, it does not wait.
    ///
    /// If two rings of one name meet, because their peers did not know of each other before, they become one: the ring that began first
    /// takes in the peers of the other, with all that they have. Of a key that both have, the later `set` counts; what an `incr` or a
    /// condition has created in the later ring does not replace what the other one has.
    ///
    /// The list can also have names for several peers, which are looked up every two seconds: `dns:peers.example:7400` for all addresses of a
    /// host name, `srv:_ring._tcp.peers.example` for the hosts and ports of a service by its SRV records (with the feature `srv`;
    /// `…@10.0.0.1:8600` names a name server that knows them, such as Consul's), and `file:/etc/peers` for a file with an address in each
    /// line. Then say how many peers begin the ring: `min_members=2`,
    /// which has to be more than half of all that there will be.
    ///
    /// With a registry the ring also replaces dead members by itself: `k8s:app=shop` for pods with these labels, `etcd:10.0.0.9:2379`, or
    /// `zk:10.0.0.9:2181`. The guide has their logins, and the parameter `lost`.
    ///
    /// If other machines can reach a peer, it needs to know who belongs to the ring: give all peers the same `secret`, or certificates: with
    /// `ca`, `cert` and `key` (PEM files) connections are encrypted, and each peer shows a certificate that the authority `ca` has signed.
    ///
    /// With `data_dir=/var/lib/shop`, the peer also keeps its keys in that folder, and acknowledges a write only when it is flushed. So the
    /// ring survives the end of all its peers. That needs the feature `sqlite`.
    ///
    /// Other parameters are `advertise` (where others reach this peer, if it listens at `0.0.0.0`), `copies` (on how many peers each key is
    /// kept, default 3), `partitions`, `id`, `zone`, `weight`, `timeout`, `join_timeout`, `max_value` and `max_memory`; see [`RingUrl`]. `leave_timeout` limits
    /// [`Ring::leave`]. Unless the URL sets `join_timeout`, the join also waits for an earlier hand-over while that makes progress.
    ///
    /// *Errors*: `Invalid` for a bad URL or file of peers, or if the address stays in use for half a second; `Unavailable` if the peer is not in a ring after `join_timeout`: the
    /// message says who was not there, or why it has refused. *Consistency*: when this returns, the peer is a member and takes calls; the keys that it is to keep come later, see
    /// [`RingStatus::ready`]. Wait for that before you stop another peer. *Cost*: a connection to and from each peer.
    pub async fn join(url: &str) -> Result<Self> {
        Self::join_with(url, JoinOptions::default()).await
    }

    /// As [`Ring::join`], with options that need not be in the URL.
    pub async fn join_with(url: &str, options: JoinOptions) -> Result<Self> {
        Self::begin(Role::Peer, url, options).await.map_err(|error| error.at("ring.join", ""))
    }

    /// Connects to a ring as a client, which holds no data and does not listen. It is no member: nothing moves when it comes or goes.
    /// `ring://10.0.0.5:7400/name` names any member; `peers` may name more, or take its place: `ring:///name?peers=k8s:app=shop`.
    ///
    /// *Errors*: `Invalid` for a bad URL; `Unavailable` if no ring is found within `join_timeout`, unless it has `start_when_down`. *Consistency*: its calls are as those of
    /// a peer. *Cost*: a connection to each member.
    pub async fn connect(url: &str) -> Result<Self> {
        Self::connect_with(url, JoinOptions::default()).await
    }

    /// As [`Ring::connect`], with options that need not be in the URL.
    pub async fn connect_with(url: &str, options: JoinOptions) -> Result<Self> {
        Self::begin(Role::Client, url, options).await.map_err(|error| error.at("ring.connect", ""))
    }

    #[boxed]
    async fn begin(role: Role, url: &str, options: JoinOptions) -> Result<Self> {
        let discovery = options.discovery.clone();
        let callers = options.callers;
        let lends_sockets = matches!(callers, Callers::Far(_));
        let all = Arc::new(options.with(role, url)?);
        let tasks =
            Arc::new(Tasks::new().ok_or_else(|| Error::invalid("a ring is joined inside a tokio runtime"))?);
        let (address, peer) = Process::begin(all.clone(), discovery, lends_sockets, tasks.clone())
            .await
            .inspect_err(|_| tasks.stop())?;
        let PeerUrl { ring: url, leave_timeout, .. } = &*all;
        let (url, leave_timeout, counting) = (url.clone(), *leave_timeout, Mutex::default());
        let parts = peer.with(|process| (process.clock.clone(), process.flushed()));
        let (clock, flushed) = parts.ok_or_else(|| peer.closed())?;
        let ring = Self {
            shared: Arc::new(Shared {
                url,
                leave_timeout,
                evicts: all.evicts,
                address,
                peer,
                clock,
                flushed,
                tasks,
                counting,
                calls: Calls::default(),
                callers,
                lone_calls: LoneCalls::new(callers),
                extensions: Mutex::default(),
            }),
        };
        if let Err(error) = ring.wait_until_joined(&all).await {
            ring.close().await;
            return Err(error);
        }
        Ok(ring)
    }

    async fn wait_until_joined(&self, url: &PeerUrl) -> Result<()> {
        let began = time::now();
        let mut deadline = Deadline::after(url.ring.join_timeout);
        while !self.peer(|peer| peer.has_joined())? {
            if url.starts_when_down && time::since(began) >= BRIEFLY.min(url.ring.join_timeout) {
                let why = self.peer(|peer| peer.missing())?;
                tracing::warn!(target: "ponos::ring", "this client starts without its ring, and keeps looking: {why}");
                break;
            }
            // A ring takes in no member during a hand-over.
            if !url.names_join_timeout {
                deadline.note_progress(self.peer(|peer| peer.moving_partitions())?);
            }
            let missing = |peer: &Process| deadline.has_passed().then(|| Error::unavailable(peer.missing()));
            if let Some(error) = self.peer(|peer| peer.finder.refusal().or_else(|| missing(peer)))? {
                return Err(error);
            }
            time::sleep(AGAIN).await;
        }
        Ok(())
    }

    /// Waits until the peer has ended.
    async fn ended(&self) {
        self.shared.tasks.ended().await;
    }

    /// Has the peer do something.
    fn peer<T>(&self, act: impl FnOnce(&mut Process) -> T) -> Result<T> {
        self.shared.peer.with(act).ok_or_else(|| self.closed())
    }

    fn closed(&self) -> Error {
        self.shared.peer.closed()
    }

    fn clock(&self) -> &Clock {
        &self.shared.clock
    }

    /// Adds to the error of a call what the ring waits for, if it does.
    fn explain(&self, error: Error) -> Error {
        self.peer(|peer| peer.explain(error.again())).unwrap_or(error)
    }

    /// Opens a store of this name: a part of the ring's keys with names of its own. *Cost*: none.
    ///
    /// *Errors*: `Invalid` for a bad name (empty, over 200 bytes, with control characters or braces).
    pub fn store(&self, name: &str) -> Result<Store> {
        self.store_with(name, StoreOptions::default())
    }

    /// As [`Ring::store`], with options for all its calls.
    pub fn store_with(&self, name: &str, options: StoreOptions) -> Result<Store> {
        Store::new(self.clone(), name, Kind::One, options).map_err(|error| error.at("ring.store", name))
    }

    /// Opens a store of this name whose keys can have several values. It has nothing in common with a [`Store`] of the same name. *Cost*:
    /// none.
    ///
    /// *Errors*: as [`Ring::store`].
    pub fn multistore(&self, name: &str) -> Result<Multistore> {
        self.multistore_with(name, StoreOptions::default())
    }

    /// As [`Ring::multistore`], with options for all its calls.
    pub fn multistore_with(&self, name: &str, options: StoreOptions) -> Result<Multistore> {
        let store = Store::new(self.clone(), name, Kind::Many, options);
        store.map(Multistore::new).map_err(|error| error.at("ring.multistore", name))
    }

    /// Returns the one value of this type that belongs to this peer, and creates it the first time. An application keeps there what its
    /// handles share. If that holds a [`Ring`] or a [`Store`], dropping the other handles does not end the peer. *Cost*: none.
    #[must_use]
    pub fn extension<T: Any + Default + Send + Sync>(&self) -> Arc<T> {
        let mut extensions = self.shared.extensions.lock();
        let found = extensions.entry(TypeId::of::<T>()).or_insert_with(|| Arc::new(T::default()));
        found.clone().downcast().expect("it is stored under its own type")
    }

    /// Returns who is in the ring, and how much this peer has. *Cost*: none.
    ///
    /// *Errors*: `Closed`.
    pub async fn status(&self) -> Result<RingStatus> {
        self.peer(|peer| peer.status()).map_err(|error| error.at("ring.status", ""))
    }

    /// Returns the events whose numbers are above `after`, and waits if there is none yet. Give 0 first, and then the number of the last
    /// event that you have got.
    ///
    /// *Errors*: `Closed`. *Consistency*: as this peer sees the ring, ten times a second. It remembers 1,000 events: if the numbers have a
    /// gap, read the status. *Cost*: none.
    #[boxed]
    pub async fn events(&self, after: u64) -> Result<Vec<RingEvent>> {
        let placed = |error: Error| error.at("ring.events", "");
        let is_new = |event: &RingEvent| event.number > after;
        let mut latest = self.peer(|peer| peer.events.subscribe()).map_err(placed)?;
        let latest = latest.wait_for(|latest| latest.back().is_some_and(is_new)).await;
        Ok(latest.map_err(|_| placed(self.closed()))?.iter().filter(|event| is_new(event)).cloned().collect())
    }

    /// Returns the owners of each partition, in the order of the partitions. During a hand-over these are the new owners.
    ///
    /// *Errors*: `Closed`. *Consistency*: as this peer knows the ring. *Cost*: none.
    pub fn layout(&self) -> Result<Vec<Owners>> {
        self.peer(|peer| peer.layout()).map_err(|error| error.at("ring.layout", ""))
    }

    /// Declares peers permanently lost, by their addresses, so that a ring goes on without those that its status lists in `waiting_for`. Otherwise
    /// it waits for them: they could still be there, in another part of a split network. Start a lost peer again at its address instead if you
    /// can: then the ring goes on by itself.
    ///
    /// Be sure that their processes have ended. If they go on somewhere, both parts take writes, and of two for one key only the later one
    /// will count.
    ///
    /// *Errors*: `Invalid` if one of them is no member, or has sent a heartbeat in the last two seconds; `Unavailable` if the other members do not agree
    /// in the time for joining (`join_timeout`): all that are left have to answer; `Closed`. *Consistency*: when this returns, the ring takes
    /// calls again. Keys that only the lost peers had are lost. *Cost*: as long as the others need to copy what they lack.
    #[boxed]
    pub async fn declare_lost(&self, peers: &[String]) -> Result<()> {
        let gone = async {
            let lost = self.peer(|peer| peer.declare_lost(peers))??;
            let mut deadline = Deadline::after(self.shared.url.join_timeout);
            while self.peer(|peer| peer.has_any(&lost))? {
                let moving_partitions = self.peer(|peer| peer.moving_partitions())?;
                deadline.note_progress(moving_partitions);
                if deadline.has_passed() {
                    let cause = match moving_partitions {
                        0 => "the other members have not agreed",
                        _ => "the hand-over between the other members makes no progress",
                    };
                    return Err(Error::unavailable(format!("{cause}: all of them have to be there")));
                }
                time::sleep(AGAIN).await;
            }
            Ok(())
        };
        gone.await.map_err(|error: Error| error.at("ring.declare_lost", ""))
    }

    /// Replaces the addresses in `peers`, for a program that finds the other peers by itself. Join with the
    /// first list, and call this when it changes. Names, files and registries in `peers` stay. The list only
    /// says where to look: a member that it lacks stays until it leaves or is silent.
    ///
    /// *Errors*: `Invalid` if an entry is not an address such as "10.0.0.5:7400": the list stays as it was;
    /// `Closed`. *Consistency*: new addresses are called within five seconds. If another ring of this name is
    /// there, the two become one. *Cost*: a connection to each address.
    pub fn set_peers(&self, peers: &[String]) -> Result<()> {
        self.peer(|peer| peer.finder.set_listed(peers))
            .flatten()
            .map_err(|error| error.at("ring.set_peers", ""))
    }

    /// Where others reach this peer; empty for a client.
    #[must_use]
    pub fn address(&self) -> &str {
        &self.shared.address
    }

    /// What its URL says.
    #[must_use]
    pub fn url(&self) -> &RingUrl {
        &self.shared.url
    }

    /// Whether this peer drops its oldest writes at `max_memory` (`evict=oldest`).
    #[must_use]
    pub fn evicts(&self) -> bool {
        self.shared.evicts
    }

    /// Whether this peer has a `data_dir`.
    #[doc(hidden)]
    #[must_use]
    pub fn has_disk(&self) -> bool {
        self.shared.flushed.is_some()
    }

    /// Ends this peer at once, as if it had died: the others make new copies of what it had after 30 seconds, or after ten minutes if they
    /// have a `data_dir`. A second call does nothing.
    pub async fn close(&self) {
        self.shared.tasks.stop_and_wait().await;
        if let Some(mut flushed) = self.shared.flushed.clone() {
            // The folder is free when the last commit has ended.
            let freed = async { Ok(flushed.wait_for(|_| false).await.is_err()) };
            drop(time::within(time::after(self.shared.url.join_timeout), "the last flush", freed).await);
        }
    }
}

impl std::fmt::Debug for Ring {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Ring({:?}, {})", self.shared.url, self.shared.address)
    }
}
