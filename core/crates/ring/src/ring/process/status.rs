//! The status of a peer, and the owners of keys.

use ponos_ring_model::PartitionId;
use ponos_ring_model::data::record::Key;
use ponos_ring_model::membership::layout::Member;
use ponos_ring_model::message::Load;
use ponos_ring_model::peer::Pulled;

use super::super::{MemberInfo, Owners, RingStatus};
use super::{CHANCE, Process};

impl Process {
    /// The version of the protocol that all members speak.
    pub(in super::super) fn protocol(&self) -> u32 {
        self.peer.protocol()
    }

    /// How many copies the ring keeps. A client that has not found its ring knows that only from its URL.
    pub(in super::super) fn copies(&self) -> Option<usize> {
        let named = (!self.rules.is_client || self.url.names_sizes.0).then_some(self.rules.sizes);
        self.peer.view().map(|view| view.oldest().sizes()).or(named).map(|sizes| sizes.copies)
    }

    /// Who keeps a key: all of them, or those that were heard of a moment ago.
    pub(in super::super) fn owners(&self, key: Key, live: bool) -> Owners {
        self.owners_of(self.position(key).0, live)
    }

    pub(in super::super) fn layout(&self) -> Vec<Owners> {
        let partitions = self.peer.view().map_or(0, |view| view.newest().sizes().partitions);
        (0..partitions).map(|partition| self.owners_of(partition, false)).collect()
    }

    fn owners_of(&self, partition: PartitionId, live: bool) -> Owners {
        let owners = self.peer.view().into_iter().flat_map(|view| view.newest().owners(partition));
        let wanted = owners.filter(|id| !live || self.peer.hears(*id));
        let peers: Vec<String> = wanted.filter_map(|id| self.wire.address_of(id)).collect();
        let here = peers.iter().any(|address| address == self.wire.address());
        let moving = self.peer.view().filter(|view| {
            view.is_moving() && view.newest().owners(partition).any(|id| !view.oldest().owns(id, partition))
        });
        let old = moving.into_iter().flat_map(|view| view.oldest().owners(partition));
        let previous = old.filter_map(|id| self.wire.address_of(id)).collect();
        Owners { here, peers, partition: partition.into(), previous }
    }

    pub(in super::super) fn status(&self) -> RingStatus {
        let Some(view) = self.peer.view() else {
            let problems = if self.rules.is_client { vec![self.missing()] } else { self.problems() };
            return RingStatus { problems, ..RingStatus::default() };
        };
        let layout = view.newest();
        let member = |member: &Member| {
            let beat = self.peer.last_beat(member.id);
            let load = if member.id == self.peer.id() {
                self.peer.load()
            } else {
                beat.map_or(Load::UNKNOWN, |beat| beat.load)
            };
            MemberInfo {
                address: self.wire.address_of(member.id).unwrap_or_default(),
                live: self.peer.hears(member.id),
                partitions: (0..layout.sizes().partitions).filter(|id| layout.owns(member.id, *id)).count(),
                leaving: beat.is_some_and(|beat| beat.leaves),
                keys: load.keys as usize,
                bytes: load.bytes as usize,
                hints: load.hints as usize,
                incoming: load.incoming as usize,
                outgoing: load.outgoing as usize,
            }
        };
        let mut members: Vec<MemberInfo> = layout.members().iter().map(member).collect();
        members.sort_by(|one, other| one.address.cmp(&other.address));
        let Pulled { transferred, repaired } = self.peer.pulled();
        RingStatus {
            members,
            ready: self.peer.is_ready(),
            keys: self.keys(),
            bytes: self.peer.bytes(),
            hints: self.peer.hints(),
            incoming: self.peer.incoming(),
            outgoing: self.peer.outgoing(),
            transferred,
            repaired,
            waiting_for: self.awaited(),
            ignored: self.peer.skew().ignored,
            lag: self.lag.longest(),
            serving: self.peer.is_serving(),
            problems: self.problems(),
            evicted: self.peer.evicted(),
            protocol: self.peer.known_protocol().into(),
            began: view.id().ring.0 >> CHANCE,
        }
    }
}
