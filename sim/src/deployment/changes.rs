//! Failovers and slot moves, step by step. One has to end before the next begins.

use bytes::Bytes;
use ponos::model::ring::membership::placement::slot;
use ponos::model::topology::Slot;

use super::{Deployment, Node};
use crate::fault::{Cause, Failover, GOSSIP};
use crate::redis::{ClusterView, Layout, SentinelView};
use crate::topology::{SENTINELS, SHARDS, STRANGER, Topology};

/// How long an old primary that is back takes writes, before it learns that it was replaced.
const UNAWARE: u64 = 500;
/// How long after the importer of a slot its old owner is told that the move is over.
const HANDOVER: u64 = 3;

/// A step of a failover or a move.
#[derive(Debug)]
pub(super) enum Change {
    /// The replica of this shard becomes its primary, and that is announced.
    Promote(usize),
    /// This server runs again.
    Resume(usize),
    /// The old primary of this shard becomes its replica.
    Demote(usize),
    /// This key goes to the next shard.
    Migrate(Bytes),
    /// This slot goes to the next shard, with the keys that are left.
    Assign(Slot),
    /// This server learns the news, from now on.
    Inform(usize),
    /// All servers learn the news, unless they are stale.
    Announce,
}

impl Deployment {
    fn plan(&mut self, at: u64, change: Change) {
        self.changes.entry(at).or_default().push(change);
    }

    pub(crate) fn fail_over(&mut self, failover: Failover, now: u64) {
        let Failover { key, cause, takes, loses } = failover;
        let shard = self.layout.shard(slot(key.as_bytes()));
        if !loses {
            self.catch_up(shard);
        }
        let (old, back) = (self.layout.shards[shard][0], now + failover.length());
        self.stale.insert(old);
        let node = &mut self.nodes[old];
        node.in_flight.clear();
        node.server.lose_replica();
        match cause {
            Cause::Kill => {
                node.is_down = true;
                node.server.restart(Some(node.server.snapshot()));
            }
            Cause::Stop => node.frozen = back,
            Cause::Isolated => {}
            Cause::Manual if loses => {}
            Cause::Manual => {
                self.apply(Change::Promote(shard), now);
                return self.apply(Change::Demote(shard), now);
            }
        }
        self.plan(now + takes, Change::Promote(shard));
        self.plan(if loses { back - UNAWARE } else { back }, Change::Resume(old));
        self.plan(back, Change::Demote(shard));
    }

    /// Moves the slot of a key to the next shard: key by key, or atomically if it takes no time.
    pub(crate) fn move_slot(&mut self, key: &str, takes: u64, now: u64) {
        let slot = slot(key.as_bytes());
        let [source, target] = self.route(slot).map(|shard| self.layout.shards[shard][0]);
        if takes > 0 {
            let view = ClusterView { layout: self.layout.clone(), moving: Some((slot, target)) };
            self.server(target).set_view(view.clone());
            self.server(source).set_view(view);
            let keys = self.server(source).keys_in_slot(slot);
            let count = keys.len() as u64;
            for (number, key) in (1..).zip(keys) {
                self.plan(now + takes * number / (count + 1), Change::Migrate(key));
            }
        }
        self.plan(now + takes, Change::Assign(slot));
        self.plan(now + takes, Change::Inform(target));
        self.plan(now + takes + HANDOVER.min(takes), Change::Inform(source));
        self.plan(now + takes + GOSSIP, Change::Announce);
    }

    /// Has a sentinel learn nothing until a time.
    pub(crate) fn isolate_sentinel(&mut self, sentinel: usize, until: u64) {
        self.stale.insert(SENTINELS.start + sentinel);
        self.plan(until, Change::Inform(SENTINELS.start + sentinel));
    }

    /// Restarts the sentinels that are not stale, at epoch 0. Returns their numbers.
    pub(crate) fn reset_sentinels(&mut self) -> Vec<usize> {
        let restarted: Vec<usize> = SENTINELS.filter(|number| !self.stale.contains(number)).collect();
        restarted.iter().for_each(|number| self.server(*number).restart(None));
        self.epoch = 0;
        self.announce();
        restarted
    }

    /// Starts the other deployment, unless it runs.
    pub(crate) fn start_stranger(&mut self) {
        self.nodes.extend((self.nodes.len()..=STRANGER).map(Node::new));
        if self.topology == Topology::Cluster {
            let layout = Layout { shards: vec![[STRANGER; 2]], ..Layout::default() };
            self.server(STRANGER).set_view(ClusterView { layout, moving: None });
        } else {
            self.server(STRANGER).monitor(SentinelView { primary: STRANGER - 1, epoch: 99, sentinels: 0..0 });
        }
    }

    pub(super) fn apply(&mut self, change: Change, now: u64) {
        match change {
            Change::Promote(shard) => {
                self.layout.shards[shard].reverse();
                self.epoch += 1;
                self.server(self.layout.shards[shard][0]).settings().replica = false;
                self.announce();
            }
            Change::Resume(number) => (self.nodes[number].is_down, self.nodes[number].frozen) = (false, 0),
            Change::Demote(shard) => {
                let [primary, old] = self.layout.shards[shard];
                self.nodes[old].server.follow(&self.nodes[primary].server);
                self.inform(old);
            }
            Change::Migrate(key) => self.migrate(&key, now),
            Change::Assign(slot) => {
                let left = self.server(self.layout.servers(slot)[0]).keys_in_slot(slot);
                left.iter().for_each(|key| self.migrate(key, now));
                self.layout.moved.insert(slot, self.route(slot)[1]);
            }
            Change::Inform(number) => self.inform(number),
            Change::Announce => self.announce(),
        }
    }

    /// The shard that has a slot, and the one that it moves to.
    fn route(&self, slot: Slot) -> [usize; 2] {
        let source = self.layout.shard(slot);
        [source, (source + 1) % SHARDS]
    }

    /// The replicas follow at once: no client could prevent the loss of a key that a failover takes on its way.
    fn migrate(&mut self, key: &Bytes, now: u64) {
        let shards = self.route(slot(key));
        shards.into_iter().for_each(|shard| self.catch_up(shard));
        let [sources, targets] = shards.map(|shard| self.layout.shards[shard]);
        for (source, target) in sources.into_iter().zip(targets) {
            self.nodes[source].server.migrate(key, &self.nodes[target].server, self.clock(now));
        }
    }

    pub(super) fn announce(&mut self) {
        for number in 0..self.nodes.len().min(STRANGER) {
            if !self.stale.contains(&number) {
                self.inform(number);
            }
        }
    }

    fn inform(&mut self, number: usize) {
        self.stale.remove(&number);
        let server = &mut self.nodes[number].server;
        if self.topology == Topology::Cluster {
            server.set_view(ClusterView { layout: self.layout.clone(), moving: None });
        } else if SENTINELS.contains(&number) {
            server.monitor(SentinelView {
                primary: self.layout.shards[0][0],
                epoch: self.epoch,
                sentinels: SENTINELS,
            });
        }
    }
}
