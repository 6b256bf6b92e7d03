//! What the model is told of discovery: which members have ended, and whether a listed process is not heard.

use std::collections::BTreeSet;

use super::Process;
use crate::discovery::Fate;
use crate::model::ring::PeerId;
use crate::model::ring::peer::{Doubt, Lease, Report};
use crate::time::{self, Instant};
use crate::wire::Contact;

impl Process {
    /// What discovery says now. It is also told which members to ask about.
    pub(super) fn report(&mut self) -> Report {
        let listed = self.finder.found().addresses.clone();
        for address in &listed {
            self.wire.probe(address, self.trust(address));
        }
        let members = self.peer.view().map(|view| view.members()).unwrap_or_default();
        let silent = members.into_iter().filter(|id| !self.peer.hears(*id));
        let silent: Vec<(PeerId, String)> =
            silent.filter_map(|id| Some((id, self.wire.entry_of(id)?))).collect();
        self.finder.ask_about(silent.iter().map(|(_, entry)| entry.clone()).collect());
        let doubt = self.unheard().into_iter().map(|(_, doubt)| doubt).max().unwrap_or_default();
        let (is_unlisted, found) = (self.finder.is_unlisted(), self.finder.found());
        if found.has_ended {
            tracing::error!(target: "ponos::ring", "this peer ends: its registry says that it is gone, so the others give it up");
            self.tasks.stop();
        }
        let with = |fate| {
            silent
                .iter()
                .filter(|(_, entry)| found.fates.get(entry) == Some(&fate))
                .map(|(id, _)| *id)
                .collect()
        };
        let here = |at: Instant| time::whole_ms(at.saturating_duration_since(self.began));
        let lease = found.registration.as_ref().map(|own| {
            self.wire.set_entry(&own.entry);
            Lease { since: here(own.since), renewed: here(own.renewed) }
        });
        let mut expired: BTreeSet<PeerId> = with(Fate::Expired);
        // A peer with another policy does not stop answering when its registration expires.
        expired.retain(|id| self.peer.last_beat(*id).is_none_or(|beat| beat.loss == self.rules.loss));
        Report { ended: with(Fate::Ended), expired, doubt, is_unlisted, lease }
    }

    /// The listed addresses at which a peer of this ring may run that is not heard.
    pub(super) fn unheard(&self) -> Vec<(String, Doubt)> {
        let heard = self.heard_addresses();
        let doubt = |address: &String| match self.wire.contact(address) {
            _ if heard.contains(address) => None,
            Contact::Open(_, Some(remote)) if heard.contains(&remote) => None,
            Contact::Open(_, Some(_)) | Contact::Mute => Some(Doubt::Unheard),
            contact => (!contact.is_vacant()).then_some(Doubt::Unreachable),
        };
        let found = self.finder.found();
        found.addresses.iter().filter_map(|address| Some((address.clone(), doubt(address)?))).collect()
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
