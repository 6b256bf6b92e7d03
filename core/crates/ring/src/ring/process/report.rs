//! What the model is told of discovery: which members have ended, and whether a listed process is not heard.

use std::collections::BTreeSet;
use std::net::SocketAddr;

use ponos_base::time::{self, Instant};
use ponos_ring_model::PeerId;
use ponos_ring_model::peer::{Doubt, Lease, Report};

use super::{CHANCE, Process};
use crate::discovery::{Fate, Pod, Silent};
use crate::wire::Contact;

impl Process {
    /// What discovery says now. It is also told which members to ask about.
    pub(super) fn next_report(&mut self) -> Report {
        if let Some(entry) = self.finder.own_entry() {
            self.wire.set_entry(&entry);
        }
        let listed = self.finder.found().addresses.clone();
        for address in &listed {
            self.wire.probe(address, self.trust(address));
        }
        let mut silent = self.peer.view().map(|view| view.members()).unwrap_or_default();
        silent.retain(|id| !self.peer.hears(*id));
        let describe =
            |&id: &PeerId| Some(Silent { id, entry: self.wire.entry_of(id)?, started: id >> CHANCE });
        self.finder.ask_about(silent.iter().filter_map(describe).collect());
        let doubt = self.unheard().into_iter().map(|(_, doubt)| doubt).max().unwrap_or_default();
        let mut ended = self.rebooted(&silent);
        let (is_unlisted, found) = (self.finder.is_unlisted(), self.finder.found());
        if found.has_ended {
            self.end("its registry says that it is gone, so the others give it up");
        }
        let with = |fate| silent.iter().copied().filter(|id| found.fates.get(id) == Some(&fate)).collect();
        let here = |at: Instant| time::whole_ms(self.clock.uptime_at(at));
        let lease = found
            .registration
            .as_ref()
            .map(|own| Lease { since: here(own.since), renewed: here(own.renewed) });
        let mut expired: BTreeSet<PeerId> = with(Fate::Expired);
        // A peer with another policy does not stop answering when its registration expires.
        expired.retain(|id| self.peer.last_beat(*id).is_none_or(|beat| beat.loss == self.rules.loss));
        ended.append(&mut with(Fate::Ended));
        Report { ended, expired, doubt, is_unlisted, lease }
    }

    /// The silent members whose pods have another address now, at which a later peer runs. A pod gets a new address only when all its
    /// containers have ended, as in a reboot of its node. The status alone would not do: it may be older than the member.
    fn rebooted(&self, silent: &BTreeSet<PeerId>) -> BTreeSet<PeerId> {
        let has_successor = |member: PeerId| {
            let entry = self.wire.entry_of(member)?;
            let old_address: SocketAddr = self.wire.address_of(member)?.parse().ok()?;
            let has_moved = |pod: &Pod| {
                pod.entry == *entry && pod.addresses.iter().all(|new| new.ip() != old_address.ip())
            };
            let later = self.peer.callers().map(|beat| beat.member.id).filter(|id| *id > member);
            let of_same_pod = later.filter(|id| self.wire.entry_of(*id).as_ref() == Some(&entry));
            let mut addresses = of_same_pod.filter_map(|id| self.wire.address_of(id));
            Some(addresses.any(|address| self.finder.pods_at(&address).iter().any(has_moved)))
        };
        silent.iter().copied().filter(|member| has_successor(*member) == Some(true)).collect()
    }

    /// The listed addresses at which a peer of this ring may run that is not heard.
    pub(super) fn unheard(&self) -> Vec<(String, Doubt)> {
        let heard = self.heard_addresses();
        let listed = self.finder.found().addresses.clone();
        let others = listed.difference(&heard);
        others.filter_map(|address| Some((address.clone(), self.doubt_about(address, &heard)?))).collect()
    }

    fn doubt_about(&self, address: &str, heard: &BTreeSet<String>) -> Option<Doubt> {
        let pods = self.finder.pods_at(address);
        // A pod may have an address of each family, and its peer listens at one.
        let is_heard = |pod: &Pod| pod.addresses.iter().any(|other| heard.contains(&other.to_string()));
        let are_all = |holds: &dyn Fn(&Pod) -> bool| !pods.is_empty() && pods.iter().all(holds);
        match self.wire.contact(address) {
            _ if are_all(&is_heard) => None,
            Contact::Open(_, Some(remote)) if heard.contains(&remote) => None,
            Contact::Open(_, Some(_)) | Contact::Mute => Some(Doubt::Unheard),
            // Neither is enough alone: a status may be old, and a proxy may be cut off from a peer that runs.
            Contact::Closing if are_all(&Pod::is_idle) => None,
            contact => (!contact.is_vacant()).then_some(Doubt::Unreachable),
        }
    }

    pub(super) fn heard_addresses(&self) -> BTreeSet<String> {
        self.wire
            .known()
            .into_iter()
            .filter(|(id, _)| self.peer.hears(*id))
            .map(|(_, address)| address)
            .collect()
    }
}
