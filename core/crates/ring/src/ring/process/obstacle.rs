//! The diagnosis of a blocked ring: the pods or addresses that it waits for, and the cure.
//!
//! Only members ask the registry about each other. So they announce what they find, for clients and for peers that want to join.

use std::collections::{BTreeMap, BTreeSet};

use ponos_ring_model::PeerId;
use ponos_ring_model::liveness::THERE;
use ponos_ring_model::message::Loss;
use ponos_ring_model::peer::{Input, Presence};

use super::Process;
use super::problems::named;
use crate::discovery::Pod;
use crate::wire::Contact;

/// The announcement: a channel and a name.
const OBSTACLE: &[u8] = b"ponos.ring\0obstacle";

/// The announcement of a member's errors of discovery, one in each line.
const DISCOVERY: &[u8] = b"ponos.ring\0discovery";

/// After how many milliseconds of silence a member is named. Calls that need it fail by then.
const SILENCE: u64 = 2 * THERE;

impl Process {
    /// What the ring waits for, if it does.
    pub(super) fn obstacle(&self) -> Option<String> {
        let told =
            self.peer.roster().filter(|(_, presence, _)| *presence == Presence::Up && !self.is_member());
        let told = told.filter_map(|(_, _, bulletin)| bulletin.entries().get(OBSTACLE)).next();
        told.map(|text| String::from_utf8_lossy(text).into_owned()).or_else(|| self.own_obstacle())
    }

    pub(super) fn announce_troubles(&mut self) {
        let errors = Some(self.discovery_errors().join("\n")).filter(|errors| !errors.is_empty());
        for (name, text) in [(OBSTACLE, self.own_obstacle()), (DISCOVERY, errors)] {
            let text = text.filter(|_| self.is_member()).map(Into::into);
            if self.peer.bulletin().entries().get(name) != text.as_ref() {
                self.step(Input::Announce((name.into(), text)));
            }
        }
    }

    pub(super) fn discovery_errors(&self) -> Vec<String> {
        let mut errors: Vec<String> =
            self.finder.found().errors().map(|error| error.message().to_owned()).collect();
        errors.dedup();
        errors
    }

    /// The errors of discovery that members have announced. Operators look at a ring through a client, which may use no registry.
    pub(super) fn errors_of_members(&self) -> Vec<String> {
        let mut members = BTreeMap::<String, Vec<String>>::new();
        for (id, _, bulletin) in self.peer.roster().filter(|(_, presence, _)| *presence == Presence::Up) {
            let Some(errors) = bulletin.entries().get(DISCOVERY) else { continue };
            for error in String::from_utf8_lossy(errors).lines() {
                members.entry(error.to_owned()).or_default().extend(self.wire.address_of(id));
            }
        }
        let describe = |(error, addresses)| Some(format!("at {}: {error}", named(addresses)?));
        members.into_iter().filter_map(describe).collect()
    }

    pub(super) fn is_member(&self) -> bool {
        self.peer.view().is_some_and(|view| view.has(self.peer.id()))
    }

    /// The peers whose messages are ignored for their clocks, if it needs them. They are not lost.
    pub(super) fn clock_obstacle(&self) -> Option<String> {
        let needs = |peer: &PeerId| self.peer.view().is_none_or(|view| view.has(*peer));
        let (peer, ahead_ms) = self.peer.skewed_peers().find(|(peer, _)| needs(peer))?;
        let direction = if ahead_ms > 0 { "behind" } else { "ahead of" };
        Some(format!(
            "the clock of this process is more than ten seconds {direction} that of {}, so they ignore each other: set the clocks of both machines",
            self.name_of(peer)
        ))
    }

    fn disk_obstacle(&self) -> Option<String> {
        let missing = self.peer.members_with_missing_disks();
        let missing = missing.into_iter().filter(|id| !self.peer.hears(*id));
        let addresses: Vec<String> = missing.filter_map(|id| self.wire.address_of(id)).collect();
        let names = named(addresses.clone())?;
        Some(format!(
            "{names} have started without their data_dir, and the ring needs what it holds: mount it and restart them; only if it is gone for good, run `ponos ring declare-lost {}`",
            addresses.join(" ")
        ))
    }

    fn own_obstacle(&self) -> Option<String> {
        self.clock_obstacle().or_else(|| self.disk_obstacle()).or_else(|| self.silence_obstacle())
    }

    fn silence_obstacle(&self) -> Option<String> {
        let awaited = self.peer.awaited_for(SILENCE);
        let addresses: Vec<String> = awaited.iter().filter_map(|id| self.wire.address_of(*id)).collect();
        if addresses.is_empty() {
            return None;
        }
        let declare = format!("`ponos ring declare-lost {}`", addresses.join(" "));
        if self.peer.is_held_back() {
            return Some(format!("members have ended, but {}; or run {declare}", self.doubts()));
        }
        // Those that have ended are about to be given up.
        let unproven: BTreeSet<PeerId> = &awaited - &self.report.ended;
        let names = named(unproven.iter().map(|id| self.name_of(*id)))?;
        let pod = |id: &PeerId| self.finder.pod_of(&self.wire.entry_of(*id)?);
        if unproven.iter().all(|id| self.peer.is_on_disk(*id)) {
            return Some(format!(
                "the ring waits for silent members: {names}; start them with their data_dir; only if that is gone for good, run {declare}"
            ));
        }
        let cure = if unproven.iter().any(|id| pod(id).is_some()) {
            "Kubernetes does not say that their processes have ended: restore their nodes or the network, or delete the pods (with --force if a node is gone)"
        } else if unproven.is_subset(&self.report.expired) && self.rules.loss == Loss::Proven {
            "their registrations have expired, which is enough only with lost=registry: restart them at their addresses"
        } else {
            "reconnect them, or restart them at their addresses"
        };
        Some(format!(
            "the ring waits for silent members: {names}; {cure}, or, if they have ended, run {declare}"
        ))
    }

    /// Why a minority does not act on its proofs.
    fn doubts(&self) -> String {
        let with_evidence = |(address, _): (String, _)| {
            let seen = match self.wire.contact(&address) {
                Contact::Closing => "closes each connection",
                Contact::Mute => "accepts connections and does not answer",
                Contact::Open(..) => "sends no heartbeats",
                Contact::Refused(_) => "refuses this peer",
                Contact::Unknown | Contact::Vacant => "cannot be reached",
            };
            format!("{}, which {seen}", self.name_at(&address))
        };
        match named(self.unheard().into_iter().map(with_evidence)) {
            Some(unheard) => format!(
                "the ring waits for {unheard}: a newer state of the ring may be there. Start its peer, or remove it from the registry (delete the pod, or its label)"
            ),
            None => "the ring waits until the registry answers and lists this peer".to_owned(),
        }
    }

    /// An address, with its pod.
    pub(super) fn name_at(&self, address: &str) -> String {
        let pod = self.finder.pods_at(address).pop();
        pod.map_or_else(|| address.to_owned(), |pod| describe(&pod, address))
    }

    /// The address of a member, with its pod.
    pub(super) fn name_of(&self, member: PeerId) -> String {
        let address = self.wire.address_of(member).unwrap_or_default();
        match self.wire.entry_of(member).and_then(|entry| self.finder.pod_of(&entry)) {
            Some(pod) => describe(&pod, &address),
            None => self.name_at(&address),
        }
    }
}

fn describe(pod: &Pod, address: &str) -> String {
    format!("pod {} ({address}, {})", pod.name(), pod.state())
}
