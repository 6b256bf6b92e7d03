//! The start and the end of a peer's incarnations.

use ponos_base::time;
use ponos_base::url::PeerUrl;
use ponos_model::error::{Error, Result};
use ponos_ring_model::PeerId;
use ponos_ring_model::disk::Entry;
use ponos_ring_model::disk::image::Image;
use ponos_ring_model::membership::layout::Member;
use ponos_ring_model::membership::placement::Seat;
use ponos_ring_model::peer::{Input, Peer, Rules};

use super::super::inbox::Inbox;
use super::disk::{self, Disk, Flushed};
use super::problems::Warnings;
use super::{CHANCE, Handle, Process};
use crate::wire::journal::{Addresses, Batch};

const START_EMPTY: &str = "move its data_dir away, and start it again; it then gets its keys from the others";

/// Begins an incarnation in a seat, or continues that of an `image`. A new id is above `earlier` and, if the wall clock is right, above
/// those of all earlier incarnations.
pub(super) fn begin(seat: Seat, rules: Rules, image: Option<Image>, earlier: PeerId) -> Peer {
    let began = time::wall_ms().max((earlier >> CHANCE) + 1);
    let me = Member { id: (began << CHANCE) | (time::random_u64() >> (u64::BITS - CHANCE)), seat };
    match image {
        Some(image) => Peer::with_disk(image, me, rules, time::random_u64()),
        None => Peer::new(me, rules),
    }
}

/// Refuses the folder of a peer with another `id`: its volume was mounted in the wrong place.
pub(super) fn check_owner(image: &Image, seat: Seat, url: &PeerUrl) -> Result<()> {
    if url.ring.id.is_empty() || image.state.as_ref().is_none_or(|state| state.me.seat.name == seat.name) {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "data_dir {:?} does not belong to id={}: start it with the id that it has had, or give this peer its own folder",
        url.data_dir.clone().unwrap_or_default(),
        url.ring.id
    )))
}

impl Handle {
    /// Tells the peer what its disk has flushed, and ends it if that fails.
    pub(super) async fn follow_disk(self, mut flushed: Flushed) {
        while flushed.changed().await.is_ok() {
            let Some(batch) = flushed.borrow_and_update().as_ref().ok().copied() else { break };
            self.with(|process| {
                process.disk.iter_mut().for_each(|disk| disk.note_saved(batch));
                process.step(Input::Saved(batch));
            });
        }
        let failure = disk::failure(flushed).await;
        self.with(|process| process.end(failure.message()));
    }
}

impl Process {
    pub(super) fn save(&mut self, number: u64, entries: Vec<Entry>) {
        let Some(disk) = &mut self.disk else { return };
        let has_state = entries.iter().any(|entry| matches!(entry, Entry::State(_)));
        let members = self.peer.view().filter(|_| has_state).map(|view| view.members()).unwrap_or_default();
        let addresses: Addresses =
            members.into_iter().filter_map(|id| Some((id, self.wire.address_of(id)?))).collect();
        disk.save(Batch { number, entries, addresses });
    }

    /// Ends the process. Later calls say why.
    pub(super) fn end(&self, why: &str) {
        if self.handle.end.set(why.to_owned()).is_ok() {
            tracing::error!(target: "ponos::ring", "this peer ends: {why}");
        }
        self.tasks.stop();
    }

    pub(super) fn end_for_stale_disk(&self) {
        self.end(&format!(
            "its data_dir is an old copy, or another process runs from a copy of it: other members know of later writes; {START_EMPTY}"
        ));
    }

    /// There is a later incarnation in its seat.
    pub(super) fn give_way(&mut self) {
        if self.disk.is_some() {
            self.end(&format!("a newer peer has taken its place in the ring; {START_EMPTY}"));
        } else if self.url.ring.id.is_empty() {
            self.begin_anew(0);
        } else {
            // If it began anew, the two would replace each other for ever.
            self.end("a newer one has the same id");
        }
    }

    /// Begins again with nothing, with an id above `earlier`.
    pub(super) fn begin_anew(&mut self, earlier: PeerId) {
        let new = begin(self.seat, self.rules, self.disk.as_mut().map(Disk::erase), earlier);
        let old = std::mem::replace(&mut self.peer, new);
        self.wire.name(&self.peer);
        let steps = self.steps.iter().map(|(command, step)| Input::Define(command.clone(), Some(step.mode)));
        let announced = old.bulletin().entries().clone().into_iter().filter(|(name, _)| !name.is_empty());
        let announced = announced.map(|(name, value)| Input::Announce((name, Some(value))));
        let transient = old.transient_prefixes().iter().cloned().map(Input::Transient);
        self.follow_ups = steps.chain(announced).chain(transient).collect();
        self.inboxes.values_mut().for_each(Inbox::reset);
        self.applies.clear();
        self.calls.clear();
        self.commands.clear();
        self.leaving.clear();
        self.warnings = Warnings::new();
    }

    /// The peer has left. The last member of a ring keeps its data on its disk.
    pub(super) fn left(&mut self) {
        if !self.is_member() {
            self.disk.as_mut().map(Disk::erase);
        }
        for answer in self.leaving.drain(..) {
            let _ = answer.send(());
        }
    }
}
