//! The roster: the members and clients that a peer exchanges [announcements](super::super::bulletin) with, and whether each is up.
//!
//! A peer is *up* when messages pass both ways, and each side has the announcements that the other made while they did not. So between
//! [`Notice::Up`] and [`Notice::Down`] both act on current announcements. A peer that leaves says farewell first, and is never down.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::super::bulletin::{Bulletin, Entry, Update};
use super::super::mail::Delivery;
use super::super::message::{Beat, Body, FIRST_PROTOCOL};
use super::super::{AGAIN, PeerId};
use super::{Output, Peer};
use crate::liveness::{MAYBE_THERE, THERE};

/// The announcement with which a peer says that all its messages have arrived, and that it sends no more.
const FAREWELL: Bytes = Bytes::new();

/// How many bytes of an update count as a millisecond on the way, before it is sent again.
const BYTES_PER_MS: usize = 1_000;

/// Updates of a peer, for the program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Notice {
    /// It has sent messages on this channel.
    Mail(Bytes, Delivery),
    /// It has made or withdrawn an announcement.
    Announced(Entry),
    /// It is up.
    Up,
    /// It is silent. If it has died, its last messages are lost.
    Down,
    /// It has left, or was given up. Its announcements were withdrawn before.
    Left,
}

/// Whether a peer of the roster is up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Presence {
    /// It is new, and was not up yet.
    #[default]
    New,
    /// It is up.
    Up,
    /// It is silent.
    Down,
    /// It has said farewell.
    Left,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Roster {
    pub(super) own: Bulletin,
    contacts: BTreeMap<PeerId, Contact>,
}

impl Roster {
    /// Whether it has a peer, even one that has said farewell.
    pub(super) fn has(&self, peer: PeerId) -> bool {
        self.contacts.contains_key(&peer)
    }
}

#[derive(Clone, Debug, Default)]
struct Contact {
    presence: Presence,
    added: u64,
    replica: Bulletin,
    /// The version of this peer's announcements that it has.
    acked: u64,
    /// The version that it needs to be up: nobody has waited for it to get that.
    needed: u64,
    /// The version that is on its way to it, and when that is sent again.
    sent: (u64, u64),
}

impl Peer {
    /// The announcements of this peer.
    #[must_use]
    pub const fn bulletin(&self) -> &Bulletin {
        &self.roster.own
    }

    /// All peers that it knows, itself included, with their announcements.
    pub fn roster(&self) -> impl Iterator<Item = (PeerId, Presence, &Bulletin)> {
        let contacts = self.roster.contacts.iter().filter(|(_, contact)| contact.presence != Presence::Left);
        contacts.map(|(id, contact)| (*id, contact.presence, &contact.replica))
    }

    /// Whether a peer is in its roster.
    #[must_use]
    pub fn knows(&self, peer: PeerId) -> bool {
        let contact = self.roster.contacts.get(&peer).filter(|_| !self.is_restoring());
        contact.is_some_and(|contact| contact.presence != Presence::Left)
    }

    /// Whether all peers that are not down have its announcements up to this version.
    #[must_use]
    pub fn is_announced(&self, version: u64) -> bool {
        self.roster.contacts.values().all(|contact| contact.acked.max(contact.needed) >= version)
    }

    /// Whether it has the announcements of all members that are not down.
    #[must_use]
    pub fn is_informed(&self) -> bool {
        let is_member = |id| self.view.as_ref().is_some_and(|view| view.has(id));
        !self.roster().any(|(id, presence, _)| presence == Presence::New && is_member(id))
    }

    pub(super) fn announce(&mut self, entry: Entry) {
        self.roster.own.set(entry);
        self.review_contacts();
    }

    /// Says farewell, and returns whether the others have heard it. Where nobody uses channels, a leave need not wait for that.
    pub(super) fn say_farewell(&mut self) -> bool {
        if self.post.is_unused()
            && self.roster.contacts.values().all(|contact| contact.replica.version() == 0)
        {
            return true;
        }
        self.announce((FAREWELL, Some(Bytes::new())));
        self.is_announced(self.roster.own.version())
    }

    /// Adds the members to the roster.
    pub(super) fn enrol_members(&mut self) {
        for id in self.view.as_ref().map(|view| view.members()).unwrap_or_default() {
            self.enrol(id);
        }
    }

    fn enrol(&mut self, id: PeerId) -> &mut Contact {
        self.roster
            .contacts
            .entry(id)
            .or_insert_with(|| Contact { added: self.now.here, ..Contact::default() })
    }

    /// A heartbeat has the version of its sender's announcements: so a replica that was lost here is sent again.
    pub(super) fn compare_bulletins(&mut self, from: PeerId, beat: &Beat) {
        let has = self.enrol(from).replica.version();
        if has < beat.announced {
            self.send(from, Body::Noted(has));
        }
        self.review_contact(from);
    }

    pub(super) fn take_update(&mut self, from: PeerId, update: Update) {
        let Some(contact) = self.roster.contacts.get_mut(&from) else { return };
        let changes = contact.replica.take(update).into_iter();
        let updates = changes.filter(|(name, _)| *name != FAREWELL && contact.presence != Presence::Left);
        self.out.extend(updates.map(|entry| Output::Notice(from, Notice::Announced(entry))));
        let version = contact.replica.version();
        self.send(from, Body::Noted(version));
        self.review_contact(from);
    }

    pub(super) fn take_noted(&mut self, from: PeerId, version: u64) {
        let Some(contact) = self.roster.contacts.get_mut(&from) else { return };
        contact.acked = version;
        self.out.push(Output::Progress);
        self.review_contact(from);
    }

    pub(super) fn review_contacts(&mut self) {
        for id in self.roster.contacts.keys().copied().collect::<Vec<_>>() {
            self.review_contact(id);
        }
    }

    /// Whether messages pass both ways. After a long pause of this process that needs a new echo: the other may have given it up.
    pub(super) fn is_in_touch(&self, id: PeerId) -> bool {
        let is_echoed = self.liveness.echoed(id).is_some_and(|at| self.now.here < at + MAYBE_THERE * 2 / 3);
        id == self.me.id || (is_echoed && self.hears(id) && !self.is_restarting(id))
    }

    /// A peer has started again from its disk, without the announcements that it had.
    pub(super) fn forget_acks_of(&mut self, id: PeerId) {
        self.enrol(id).acked = 0;
    }

    fn review_contact(&mut self, id: PeerId) {
        if self.is_restoring() {
            self.enrol(id).added = self.now.here;
            return;
        }
        let (now, is_in_touch, version) = (self.now.here, self.is_in_touch(id), self.roster.own.version());
        let beat = self.liveness.last(id).map(|beat| (beat.protocol, beat.announced));
        let is_forgotten =
            beat.is_none() && id != self.me.id && self.view.as_ref().is_none_or(|view| !view.has(id));
        let is_gone = is_forgotten || beat.is_some_and(|(protocol, _)| protocol == FIRST_PROTOCOL);
        let Some(contact) = self.roster.contacts.get_mut(&id) else { return };
        let is_current =
            contact.acked >= contact.needed && beat.is_none_or(|beat| contact.replica.version() >= beat.1);
        let presence = match contact.presence {
            Presence::New | Presence::Up if is_forgotten => Presence::Down,
            _ if is_gone || contact.replica.entries().contains_key(&FAREWELL) => Presence::Left,
            _ if is_in_touch && is_current => Presence::Up,
            Presence::New if now < contact.added + THERE => Presence::New,
            presence if is_in_touch => presence,
            _ => Presence::Down,
        };
        if presence == Presence::Left || (presence == Presence::Down && !is_in_touch) {
            contact.needed = version;
        }
        if std::mem::replace(&mut contact.presence, presence) != presence {
            self.out.extend(contact.notices().into_iter().map(|notice| Output::Notice(id, notice)));
            self.out.push(Output::Progress);
        }
        let is_due = contact.acked < version && (contact.acked >= contact.sent.0 || now >= contact.sent.1);
        if is_forgotten && presence == Presence::Left {
            self.roster.contacts.remove(&id);
        } else if is_due && is_in_touch && !is_gone {
            let update = self.roster.own.since(contact.acked);
            contact.sent = (version, now + AGAIN + (update.size() / BYTES_PER_MS) as u64);
            self.send(id, Body::Announcements(update));
        }
    }
}

impl Contact {
    /// The notices of its new presence.
    fn notices(&self) -> Vec<Notice> {
        match self.presence {
            Presence::New => Vec::new(),
            Presence::Up => vec![Notice::Up],
            Presence::Down => vec![Notice::Down],
            Presence::Left => {
                let names = self.replica.entries().keys().filter(|name| **name != FAREWELL);
                names.map(|name| Notice::Announced((name.clone(), None))).chain([Notice::Left]).collect()
            }
        }
    }
}
