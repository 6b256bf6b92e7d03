//! The servers of a client: which primary has a slot, and the nodes that are in use.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures_util::future::join_all;
use parking_lot::{Mutex, RwLock};
use ponos_base::time;
use ponos_base::url::Callers;
use ponos_engine::ClientStatus;
use ponos_engine::health::Access;
use ponos_model::error::{Error, Result};
use ponos_model::topology::{Endpoint, Owner, Redirect, Slot, SlotMap, UNKNOWN_HOST};
use ponos_net::lending::lone_calls::LoneCalls;
use ponos_ring_model::membership::placement;
use tokio::sync::{Notify, watch};

use super::clock::EngineClock;
use super::connector::Connector;
use super::login::Login;
use super::node::{Node, Role, State};
use super::session::Session;
use crate::answers;
use crate::backpressure::Backpressure;
use crate::fence::Fences;
use crate::findings::WriteStop;

/// How the primaries are found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Topology {
    /// The URL names the only one.
    Single,
    Sentinel,
    Cluster,
}

/// All servers of a client.
pub(crate) struct Servers {
    pub(super) connector: Connector,
    pub(super) topology: Topology,
    /// Whether a script may have keys of one slot only: in a cluster, and behind a proxy that hides one.
    pub(super) is_sharded: AtomicBool,
    /// Whether the user that the client was opened with may run no scripts, and so cannot write.
    pub(super) is_read_only: AtomicBool,
    pub(super) slots: RwLock<SlotMap>,
    /// Made when a slot of theirs is first used.
    nodes: RwLock<BTreeMap<Endpoint, Arc<Node>>>,
    /// Changes when a slot gets another owner, or a connection another state.
    changes: watch::Sender<()>,
    /// Asks for the slots of a cluster to be read again, and names the node that knows best.
    pub(super) refresh: (Notify, Mutex<Option<Endpoint>>),
    /// Why no sentinel names the primary now, if none does.
    sentinel_failure: Mutex<Option<Error>>,
    pub(super) is_closed: AtomicBool,
    pub(crate) clock: EngineClock,
    pub(super) fences: Fences,
    /// What waits for the servers.
    pub(crate) backpressure: Arc<Backpressure>,
    pub(crate) lone_calls: LoneCalls,
    /// On which threads the callers are.
    pub(crate) callers: Callers,
}

impl Servers {
    pub(super) fn new(connector: Connector, topology: Topology, callers: Callers) -> Self {
        let (slots, nodes, changes, refresh, sentinel_failure, is_closed, backpressure) = Default::default();
        let clock = EngineClock::new(&connector.url.prefix);
        let lone_calls = LoneCalls::new(callers);
        let is_sharded = AtomicBool::new(topology == Topology::Cluster);
        Self {
            connector,
            topology,
            is_sharded,
            is_read_only: AtomicBool::new(false),
            slots,
            nodes,
            changes,
            refresh,
            sentinel_failure,
            is_closed,
            clock,
            fences: Fences::new(),
            backpressure,
            lone_calls,
            callers,
        }
    }

    pub(crate) fn is_cluster(&self) -> bool {
        self.topology == Topology::Cluster
    }

    pub(crate) fn is_sharded(&self) -> bool {
        self.is_sharded.load(Ordering::Relaxed)
    }

    pub(crate) fn is_read_only(&self) -> bool {
        self.is_read_only.load(Ordering::Relaxed)
    }

    /// How long a call may take.
    pub(crate) const fn timeout(&self) -> Duration {
        self.connector.timeout
    }

    /// The slot of a key or a channel; without shards all have the same.
    pub(super) fn slot(&self, key: &[u8]) -> Slot {
        if self.is_sharded() { placement::slot(key) } else { 0 }
    }

    /// Runs a task until it ends or the client does.
    pub(crate) fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        self.connector.tasks.spawn(task);
    }

    /// The primary of a slot.
    pub(super) fn node(self: &Arc<Self>, slot: Slot) -> Result<Arc<Node>> {
        if self.is_closed.load(Ordering::Relaxed) {
            return Err(Error::closed("the client is closed; open a new one"));
        }
        let Some(node) = self.slots.read().owner(slot).map(|owner| self.node_of(owner)) else {
            self.refresh.0.notify_one();
            return Err(Error::unavailable(format!("no node of the cluster serves the hash slot {slot}")));
        };
        Ok(node)
    }

    /// The node of a primary; a new one begins to connect.
    pub(super) fn node_of(self: &Arc<Self>, owner: &Owner) -> Arc<Node> {
        let known = self.nodes.read().get(&owner.endpoint).cloned();
        known.unwrap_or_else(|| self.add(Node::new(owner.clone(), self.connector.name(&owner.endpoint))))
    }

    /// Adds a node and keeps its connections, unless there is one with its address.
    pub(super) fn add(self: &Arc<Self>, node: Node) -> Arc<Node> {
        let new = Arc::new(node);
        let node =
            self.nodes.write().entry(new.owner.endpoint.clone()).or_insert_with(|| new.clone()).clone();
        if Arc::ptr_eq(&node, &new) {
            self.supervise(new);
        }
        node
    }

    pub(super) fn nodes(&self) -> Vec<Arc<Node>> {
        self.nodes.read().values().cloned().collect()
    }

    pub(super) fn session_in_use(&self, endpoint: &Endpoint) -> Option<Arc<Session>> {
        self.nodes.read().get(endpoint)?.session(Role::Commands).ok()
    }

    /// The ids of the connections for commands.
    pub(crate) fn connections(&self) -> Vec<u64> {
        let sessions = self.nodes().into_iter().filter_map(|node| node.session(Role::Commands).ok());
        sessions.map(|session| session.mux.id()).collect()
    }

    /// A connection to any server: the one in use, or a new one that ends when it is dropped.
    pub(super) async fn any_session(&self, endpoint: &Endpoint) -> Result<Arc<Session>> {
        match self.session_in_use(endpoint) {
            Some(session) => Ok(session),
            None => self.connector.connect(endpoint).await.map(Arc::new),
        }
    }

    /// The nodes that count for the client's status.
    fn nodes_in_use(&self) -> Vec<Arc<Node>> {
        let mut nodes = self.nodes();
        if nodes.iter().any(|node| node.has_scopes.load(Ordering::Relaxed)) {
            nodes.retain(|node| node.has_scopes.load(Ordering::Relaxed));
        }
        nodes
    }

    pub(super) fn set_state(&self, node: &Node, role: Role, state: State) {
        if let State::Up(before) = node.set_state(role, state) {
            before.kill();
            // It may have had channels whose slots are elsewhere by now.
            self.nodes().iter().for_each(|node| node.resubscribe.notify_one());
        }
        if !node.works() {
            self.refresh.0.notify_one();
        }
        self.changes.send_replace(());
    }

    pub(super) fn sentinel_failure(&self) -> Option<Error> {
        self.sentinel_failure.lock().as_ref().map(Error::again)
    }

    /// Returns the failure before.
    pub(super) fn set_sentinel_failure(&self, failure: Option<Error>) -> Option<Error> {
        let kind = failure.as_ref().map(Error::kind);
        let before = std::mem::replace(&mut *self.sentinel_failure.lock(), failure);
        if before.as_ref().map(Error::kind) != kind {
            self.changes.send_replace(());
        }
        before
    }

    /// Changes the owners of slots. Nodes without slots are closed, and channels follow their slots.
    pub(super) fn reassign(self: &Arc<Self>, change: impl FnOnce(&mut SlotMap)) {
        {
            let mut slots = self.slots.write();
            change(&mut slots);
            let primaries = slots.primaries();
            for (_, node) in self.nodes.write().extract_if(.., |endpoint, _| !primaries.contains(endpoint)) {
                ponos_engine::log!(info, server = node.name, "the server is no primary any more");
                node.retired.send_replace(true);
            }
        }
        if self.topology == Topology::Sentinel {
            drop(self.node(0)); // the status is that of the new primary, also while no call needs it
        }
        self.move_channels();
        self.changes.send_replace(());
    }

    /// Learns from a refusal of a cluster node. Returns the node that has the key while its slot moves.
    pub(super) fn follow(self: &Arc<Self>, session: &Session, error: &Error) -> Option<Owner> {
        let refusal = answers::refusal(error).filter(|_| self.is_cluster())?;
        let announced = |endpoint| Owner { endpoint, announcer: Some(session.endpoint.clone()) };
        match Redirect::parse(&refusal.to_string(), &session.endpoint)? {
            Redirect::Ask(endpoint) if endpoint.host == UNKNOWN_HOST => {}
            Redirect::Ask(endpoint) => return Some(announced(endpoint)),
            // Many calls may get the same redirect, and a late one must not undo what was learned since.
            Redirect::Moved(slot, endpoint) => {
                if self.slots.read().owner(slot).is_some_and(|owner| owner.endpoint == session.endpoint) {
                    // Of a node without a host name, only the list of slots has the address.
                    if endpoint.host != UNKNOWN_HOST {
                        self.reassign(|slots| slots.assign(slot..=slot, &announced(endpoint)));
                    }
                    *self.refresh.1.lock() = Some(session.endpoint.clone());
                    self.refresh.0.notify_one();
                }
            }
        }
        None
    }

    /// Waits until something holds that depends on the owners of slots and the states of connections.
    pub(crate) async fn until(&self, holds: impl Fn() -> bool) {
        let mut changes = self.changes.subscribe();
        while !holds() && changes.changed().await.is_ok() {}
    }

    /// As [`Servers::until`], but for at most so long.
    pub(super) async fn within(&self, patience: Duration, holds: impl Fn() -> bool) {
        tokio::select! {
            biased;
            () = self.until(holds) => {}
            () = time::sleep(patience) => {}
        }
    }

    /// The worst status of the primaries in use.
    pub(crate) fn status(&self) -> ClientStatus {
        match self.status_of_connections() {
            ClientStatus::Live if self.nodes_in_use().iter().any(|node| node.health.has_outage()) => {
                ClientStatus::Lost
            }
            status => status,
        }
    }

    /// Notes that a primary has refused a write.
    pub(super) fn note_refused_write(&self, node: &Node, error: &Error) {
        if answers::write_stop(error).is_some_and(WriteStop::stops_all) {
            node.health.fail(Access::Write, error);
            self.changes.send_replace(());
        }
    }

    /// Notes that a primary takes writes.
    pub(super) fn note_writable(&self, node: &Node) {
        if node.health.succeed(Access::Write) {
            self.changes.send_replace(());
        }
    }

    fn status_of_connections(&self) -> ClientStatus {
        if self.is_closed.load(Ordering::Relaxed) {
            return ClientStatus::Closed;
        }
        if self.sentinel_failure().is_some_and(|failure| !failure.passes()) {
            return ClientStatus::Refused;
        }
        let nodes = self.nodes_in_use();
        // A cluster connects to a shard when it is first used. Elsewhere a new node replaces the only primary.
        if !self.is_cluster()
            && nodes.iter().any(|node| Role::BOTH.iter().any(|role| matches!(node.state(*role), State::New)))
        {
            return ClientStatus::Lost;
        }
        let is_found = |status: &ClientStatus| nodes.iter().any(|node| node.status() == *status);
        [ClientStatus::Refused, ClientStatus::Lost].into_iter().find(is_found).unwrap_or(ClientStatus::Live)
    }

    /// A node's connection. One that is just being made is waited for a moment.
    pub(super) async fn settled(&self, node: &Node, role: Role) -> Result<Arc<Session>> {
        let is_settled = || !matches!(node.state(role), State::New | State::Lost);
        self.within(Duration::from_millis(500), is_settled).await;
        node.session(role)
    }

    /// Makes a round trip to each primary in use.
    pub(crate) async fn ping(self: &Arc<Self>) -> Result<()> {
        self.node(self.slot(&self.clock.key))?;
        let pings = self.nodes_in_use().into_iter().map(|node| async move {
            self.settled(&node, Role::Commands).await?.ask(&redis::cmd("PING")).await.map(drop)
        });
        join_all(pings).await.into_iter().collect()
    }

    /// Logs in anew on all connections, and from now on with each new one. If a server refuses it, all is as before.
    /// Returns when the client is live.
    pub(crate) async fn authenticate(&self, login: Login) -> Result<()> {
        let (command, nodes) = (login.command(), self.nodes());
        let sessions: Vec<_> =
            nodes.iter().flat_map(|node| Role::BOTH.map(|role| node.session(role))).flatten().collect();
        let logins: Vec<_> = sessions
            .iter()
            .flat_map(|session| session.with_barrier())
            .map(|session| session.ask(&command))
            .collect();
        let mut errors = join_all(logins).await.into_iter().filter_map(Result::err);
        if let Some(error) = errors.find(|error| answers::refusal(error).is_some()) {
            return Err(answers::greeted(error));
        }
        // A connection that was lost meanwhile comes back with it.
        *self.connector.login.lock() = Some(login);
        for (node, role, _) in self.refused() {
            self.set_state(&node, role, State::Lost); // the login before this one was refused, not this one
        }
        self.until(|| self.status_of_connections() != ClientStatus::Lost).await;
        self.refused().first().map_or(Ok(()), |(.., why)| Err(Error::invalid(&**why)))
    }

    /// The connections that servers refuse, and why.
    fn refused(&self) -> Vec<(Arc<Node>, Role, Arc<str>)> {
        let all = self.nodes().into_iter().flat_map(|node| Role::BOTH.map(|role| (node.clone(), role)));
        all.filter_map(|(node, role)| {
            if let State::Refused(why) = node.state(role) { Some((node, role, why)) } else { None }
        })
        .collect()
    }

    /// Ends all connections and tasks, without waiting for that.
    pub(crate) fn stop(&self) {
        self.is_closed.store(true, Ordering::Relaxed);
        self.connector.tasks.stop();
        self.changes.send_replace(());
    }

    pub(crate) async fn close(&self) {
        self.stop();
        self.connector.tasks.ended().await;
    }
}
