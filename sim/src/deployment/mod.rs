//! All servers of a simulation, and replication between them. Times are milliseconds since the beginning.
//!
//! Servers hold no elections and do not gossip: a fault says when a replica is promoted, and who learns of it when.

mod changes;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use ponos::model::ring::membership::placement::slot;

use crate::redis::{Layout, Server, Settings, Write};
use crate::topology::{SENTINELS, SHARDS, Topology};
use changes::Change;

/// When simulated time begins, in milliseconds since 1970: as the clients have it.
pub const BEGINNING: u64 = 1_700_000_000_000;

/// How long a write takes to a replica while all is well.
pub(crate) const USUAL_LAG: u64 = 1;

/// A server and its process.
#[derive(Debug)]
pub(crate) struct Node {
    pub(crate) server: Server,
    /// It stands still until then.
    pub(crate) frozen: u64,
    /// It refuses connections.
    pub(crate) is_down: bool,
    /// Writes on their way to its replica, with their times of arrival.
    in_flight: VecDeque<(u64, Vec<Write>)>,
}

impl Node {
    fn new(number: usize) -> Self {
        Self { server: Server::numbered(number), frozen: 0, is_down: false, in_flight: VecDeque::new() }
    }
}

/// The servers.
#[derive(Debug)]
pub(crate) struct Deployment {
    topology: Topology,
    pub(crate) nodes: Vec<Node>,
    /// The truth. Without a cluster there is one shard.
    layout: Layout,
    /// How many failovers there have been.
    epoch: u64,
    /// The servers that learn no news.
    stale: BTreeSet<usize>,
    /// What is left to do of failovers and moves, by time.
    changes: BTreeMap<u64, Vec<Change>>,
    /// How long a write takes to a replica.
    pub(crate) lag: u64,
    /// How far the clocks of the servers are ahead.
    pub(crate) ahead: i64,
}

impl Deployment {
    pub(crate) fn new(topology: Topology) -> Self {
        let (count, shards) = match topology {
            Topology::Single => (1, Vec::new()),
            Topology::Sentinel => (SENTINELS.end, vec![[0, 1]]),
            Topology::Cluster => (2 * SHARDS, (0..SHARDS).map(|shard| [shard, shard + SHARDS]).collect()),
        };
        let nodes: Vec<_> = (0..count).map(Node::new).collect();
        shards.iter().for_each(|[primary, replica]| nodes[*replica].server.follow(&nodes[*primary].server));
        let (moved, stale, changes) = Default::default();
        let layout = Layout { shards, moved };
        let mut deployment =
            Self { topology, nodes, layout, epoch: 0, stale, changes, lag: USUAL_LAG, ahead: 0 };
        deployment.announce();
        deployment
    }

    /// The number of the primary that has a key or a scope.
    pub(crate) fn primary(&self, key: &str) -> usize {
        if self.topology == Topology::Single { 0 } else { self.layout.servers(slot(key.as_bytes()))[0] }
    }

    /// As [`Deployment::primary`], unless it is being replaced: no other fault may let it run again early.
    pub(crate) fn settled_primary(&self, key: &str) -> Option<usize> {
        Some(self.primary(key)).filter(|primary| !self.stale.contains(primary))
    }

    pub(crate) fn server(&mut self, number: usize) -> &mut Server {
        &mut self.nodes[number].server
    }

    /// What the clocks of the servers show, in microseconds since 1970.
    pub(crate) const fn clock(&self, now: u64) -> u64 {
        (BEGINNING + now).saturating_add_signed(self.ahead) * 1_000
    }

    /// Does what is due, and says when more is.
    pub(crate) fn advance(&mut self, now: u64) -> Option<u64> {
        while let Some(due) = self.changes.first_entry().filter(|next| *next.key() <= now) {
            due.remove().into_iter().for_each(|change| self.apply(change, now));
        }
        (0..self.layout.shards.len()).for_each(|shard| self.replicate(shard, now));
        let (clock, lag) = (self.clock(now), self.lag);
        let next = self.nodes.iter_mut().flat_map(|node| {
            if now >= node.frozen {
                node.server.unblock(clock);
            }
            let writes = node.server.take_writes();
            if !writes.is_empty() {
                node.in_flight.push_back((now + lag, writes));
            }
            let timeout =
                node.server.next_timeout().map(|at| node.frozen.max(now + at.saturating_sub(clock) / 1_000));
            [timeout, node.in_flight.front().map(|(at, _)| *at)]
        });
        next.flatten().chain(self.changes.keys().next().copied()).min()
    }

    /// Gives a shard's replica the writes that arrive by a time.
    fn replicate(&mut self, shard: usize, until: u64) {
        let [primary, replica] = self.layout.shards[shard];
        while let Some((_, writes)) = self.nodes[primary].in_flight.pop_front_if(|(at, _)| *at <= until) {
            self.server(replica).replay(&writes);
            self.server(primary).acknowledge(writes.len());
        }
    }

    /// Gives a shard's replica all writes now.
    fn catch_up(&mut self, shard: usize) {
        let primary = &mut self.nodes[self.layout.shards[shard][0]];
        primary.in_flight.push_back((0, primary.server.take_writes()));
        self.replicate(shard, u64::MAX);
    }

    /// Ends all trouble. A failover or a move goes on to its end.
    pub(crate) fn calm(&mut self) {
        self.lag = USUAL_LAG;
        for node in &mut self.nodes {
            node.frozen = 0;
            let mut settings = node.server.settings();
            *settings = Settings {
                replica: settings.replica && self.topology != Topology::Single,
                ..Settings::default()
            };
        }
    }
}
