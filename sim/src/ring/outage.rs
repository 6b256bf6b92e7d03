//! What was out of order when, and which owners a call could count on: the facts by which its success is judged.

use std::ops::Range;

use ponos::model::ring::PeerId;
use ponos::model::ring::membership::quorum::{Level, Owners};
use ponos::model::ring::peer::Peer;

use super::player::name;
use super::world::World;

/// A time in which messages from a seat to another were lost or late. No seat stands for all.
#[derive(Clone, Debug)]
pub struct Outage {
    /// The sender.
    pub from: Option<usize>,
    /// The receiver.
    pub to: Option<usize>,
    /// When it was.
    pub time: Range<u64>,
}

impl Outage {
    /// Whether it was between two seats, in either direction, at some moment of this time.
    #[must_use]
    pub fn parts(&self, one: usize, other: usize, time: &Range<u64>) -> bool {
        let is_on =
            |from, to| self.from.is_none_or(|seat| seat == from) && self.to.is_none_or(|seat| seat == to);
        self.time.start < time.end && time.start < self.time.end && (is_on(one, other) || is_on(other, one))
    }
}

/// The owners of a key at a moment, as the peer of a call knows them.
#[derive(Clone, Debug)]
pub struct Support {
    /// All of them.
    pub owners: Owners,
    /// Those that run in the same view and have the partition, with their seats.
    pub able: Vec<(PeerId, usize)>,
}

/// A call that has failed, or has taken long.
#[derive(Clone, Debug)]
pub struct Stall {
    /// Its number.
    pub call: u64,
    /// How many owners it needs.
    pub level: Level,
    /// Its support at its start, in each view that its peer has taken meanwhile, and at its end.
    pub support: Vec<Support>,
}

impl World {
    /// Notes that a seat cannot take part until a time.
    pub(super) fn note_outage(&mut self, seat: usize, until: u64) {
        self.history.outages.push(Outage { from: Some(seat), to: None, time: self.now..until });
    }

    /// The support for a call through a seat; none if its peer has no owners for the key, or was given up.
    pub(super) fn support(&self, seat: usize, key: u64) -> Option<Support> {
        let partition = self.rules.sizes.partition(&name(key));
        let caller = self.seats[seat].peer.as_ref().filter(|peer| !peer.is_restoring())?;
        let view = caller.view().filter(|view| view.oldest().uses(partition))?;
        if view.lost().contains(&caller.id()) {
            return None;
        }
        let owners = Owners::of(view, partition);
        let able = |owner: PeerId| {
            let (seat, peer) = self.running_peer(owner).filter(|(_, peer)| !peer.is_restoring())?;
            (peer.view()?.id() == view.id() && peer.may_answer(partition)).then_some((owner, seat))
        };
        Some(Support { able: owners.all().filter_map(able).collect(), owners })
    }

    /// The same just after a change of the view. It counts all owners that run, because they cannot be in that view yet.
    pub(super) fn support_in_new_view(&self, seat: usize, key: u64) -> Option<Support> {
        let Support { owners, .. } = self.support(seat, key)?;
        let running = |owner: PeerId| self.running_peer(owner).map(|(seat, _)| (owner, seat));
        Some(Support { able: owners.all().filter_map(running).collect(), owners })
    }

    /// The peer with this id and its seat, if it still runs.
    fn running_peer(&self, id: PeerId) -> Option<(usize, &Peer)> {
        let seat = *self.lives.get(&id)?;
        Some((seat, self.seats[seat].peer.as_ref().filter(|peer| peer.id() == id)?))
    }
}
