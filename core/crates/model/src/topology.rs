//! Topology of Redis servers: which primary has a hash slot, by what cluster nodes and sentinels say.
//!
//! Guarantees: a stale answer never takes a slot from a primary that works. A primary that has failed is replaced by the next
//! answer that names another one.

pub mod members;
pub mod sentinels;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::RangeInclusive;

use smol_str::SmolStr;

/// A hash slot of Redis Cluster.
pub type Slot = u16;

/// All hash slots.
pub const ALL_SLOTS: RangeInclusive<Slot> = 0..=16_383;

/// The host of a cluster node that is to announce a host name and has none. It may be any node.
pub const UNKNOWN_HOST: &str = "?";

/// The address of a server.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Endpoint {
    /// A name or an IP address, without brackets.
    pub host: SmolStr,
    /// The TCP port.
    pub port: u16,
}

impl Endpoint {
    /// The endpoint of a host and a port.
    #[must_use]
    pub fn new(host: &str, port: u16) -> Self {
        Self { host: host.trim_matches(['[', ']']).into(), port }
    }

    /// An endpoint that this server has announced. An empty or hidden host means its own.
    #[must_use]
    pub fn announces(&self, host: &str, port: u16) -> Self {
        Self::new(if host.is_empty() { &self.host } else { host }, port)
    }
}

impl fmt::Display for Endpoint {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (host, port) = (self.host.escape_debug(), self.port);
        if self.host.contains(':') { write!(out, "[{host}]:{port}") } else { write!(out, "{host}:{port}") }
    }
}

/// A cluster node's answer to a command for a slot that another node has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Redirect {
    /// The slot is there from now on.
    Moved(Slot, Endpoint),
    /// The slot is moving, and this key is there already.
    Ask(Endpoint),
}

impl Redirect {
    /// Reads the text of an error of the node `from`.
    #[must_use]
    pub fn parse(text: &str, from: &Endpoint) -> Option<Self> {
        let mut words = text.split(' ');
        let (code, slot) = (words.next()?, words.next()?.parse().ok()?);
        let (host, port) = words.next()?.rsplit_once(':')?;
        let to = from.announces(host, port.parse().ok()?);
        match code {
            "MOVED" => Some(Self::Moved(slot, to)),
            "ASK" => Some(Self::Ask(to)),
            _ => None,
        }
    }
}

/// A range of slots with its servers, as a cluster node lists it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shard {
    /// The slots.
    pub slots: RangeInclusive<Slot>,
    /// The server that takes their writes.
    pub primary: Endpoint,
    /// The id of that node.
    pub primary_id: SmolStr,
    /// The servers that may replace it.
    pub replicas: Vec<Endpoint>,
}

/// The primary of a slot, and the server that has said so.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Owner {
    /// The primary.
    pub endpoint: Endpoint,
    /// None for the server of the URL.
    pub announcer: Option<Endpoint>,
}

/// The primary of each slot. Without a cluster, one primary has them all.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SlotMap {
    /// By the first slot of each range, which ends where the next one begins.
    ranges: BTreeMap<Slot, Option<Owner>>,
}

impl SlotMap {
    /// The primary of a slot, if one is known.
    #[must_use]
    pub fn owner(&self, slot: Slot) -> Option<&Owner> {
        self.ranges.range(..=slot).next_back()?.1.as_ref()
    }

    /// All servers that have a slot.
    #[must_use]
    pub fn primaries(&self) -> BTreeSet<Endpoint> {
        self.ranges.values().flatten().map(|owner| owner.endpoint.clone()).collect()
    }

    /// Assigns slots to a primary, replacing their current owners.
    pub fn assign(&mut self, slots: RangeInclusive<Slot>, owner: &Owner) {
        self.assign_unless(slots, owner, |_| false);
    }

    /// Takes in the shards that the node `from` lists. A primary that `works` redirects by itself, so only its own list takes slots from it.
    pub fn merge(&mut self, from: &Endpoint, shards: &[Shard], works: impl Fn(&Endpoint) -> bool) {
        for shard in shards {
            let owner = Owner { endpoint: shard.primary.clone(), announcer: Some(from.clone()) };
            self.assign_unless(shard.slots.clone(), &owner, |current| current != from && works(current));
        }
    }

    fn assign_unless(
        &mut self,
        slots: RangeInclusive<Slot>,
        owner: &Owner,
        keeps: impl Fn(&Endpoint) -> bool,
    ) {
        if slots.is_empty() || !ALL_SLOTS.contains(slots.end()) {
            return;
        }
        for border in [*slots.start(), slots.end() + 1] {
            self.ranges.insert(border, self.owner(border).cloned());
        }
        for (_, current) in self.ranges.range_mut(slots) {
            if !current.as_ref().is_some_and(|current| keeps(&current.endpoint)) {
                *current = Some(owner.clone());
            }
        }
    }
}

#[cfg(test)]
#[path = "topology_tests.rs"]
mod tests;
