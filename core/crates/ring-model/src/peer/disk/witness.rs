//! The exchange of [marks](crate::disk::lineage). Every peer is a witness of the disks of the others, also one without a disk.

use std::collections::{BTreeMap, BTreeSet};

use crate::PeerId;
use crate::disk::lineage::{Mark, Marks};
use crate::liveness::THERE;
use crate::membership::view::View;
use crate::message::OWN_TIME;
use crate::peer::{Output, Peer};

#[derive(Clone, Debug, Default)]
pub(in crate::peer) struct Witness {
    /// The last mark that it has accepted from each peer with a disk.
    pub(super) marks: BTreeMap<PeerId, Mark>,
    /// How many starts of other peers it has accepted.
    pub(super) starts: u64,
    /// When it has last got one of the same start.
    heard: BTreeMap<PeerId, u64>,
    /// The peers whose last mark was of a start that it has not accepted.
    restarting: BTreeSet<PeerId>,
}

impl Peer {
    /// The marks for a heartbeat to a peer, or to any.
    pub(in crate::peer) fn marks_for(&self, peer: Option<PeerId>) -> Marks {
        let disk = self.disk.as_ref();
        let known = peer.and_then(|peer| self.witness.marks.get(&peer)).copied();
        Marks {
            receiver: peer.filter(|_| disk.is_some() || known.is_some()),
            own: disk.map(|disk| Mark { token: disk.lineage.token(), batch: disk.journal.saved_batch() }),
            known,
            checked: disk.zip(peer).and_then(|(disk, peer)| disk.checked.get(&peer)).copied(),
        }
    }

    /// Takes in the marks of a heartbeat. Returns whether its sender waits for an answer to them.
    pub(in crate::peer) fn take_marks(&mut self, from: PeerId, marks: Marks) -> bool {
        let is_for_it = marks.receiver == Some(self.me.id);
        let marks = if is_for_it { marks } else { Marks { own: marks.own, ..Marks::default() } };
        let is_new_start = marks.own.is_some_and(|mark| self.accept_mark(from, mark, marks.checked));
        let is_newly_checked = marks.known.is_some_and(|mark| self.check_mark(from, mark));
        is_new_start || is_newly_checked
    }

    /// Returns whether the mark is of a new start. That counts when the last start is silent, and its last mark is on the disk.
    fn accept_mark(&mut self, from: PeerId, mark: Mark, checked: Option<Mark>) -> bool {
        let now = self.now.here;
        let is_silent = self.witness.heard.get(&from).is_none_or(|at| now >= at + THERE);
        let known = self.witness.marks.get(&from).copied();
        let same_start = known.filter(|known| known.token == mark.token);
        if let Some(known) = known.filter(|_| same_start.is_none()) {
            // It is a late heartbeat of an earlier start, or one of an old copy.
            if mark.batch < known.batch {
                return false;
            }
            if !is_silent || checked != Some(known) {
                self.witness.restarting.insert(from);
                return false;
            }
            self.witness.starts += 1;
            self.forget_mail_to(from);
            self.forget_acks_of(from);
        }
        self.witness.restarting.remove(&from);
        let batch = same_start.map_or(mark.batch, |known| known.batch.max(mark.batch));
        self.witness.marks.insert(from, Mark { batch, ..mark });
        self.witness.heard.insert(from, now);
        same_start.is_none()
    }

    /// Ends the peer unless its disk has this mark. Returns whether the witness has not shown that start before.
    fn check_mark(&mut self, witness: PeerId, mark: Mark) -> bool {
        let Some(disk) = &mut self.disk else { return false };
        if disk.lineage.has(mark, disk.journal.saved_batch()) {
            return disk.checked.insert(witness, mark).is_none_or(|before| before.token != mark.token);
        }
        disk.is_stale = true;
        self.is_over = true;
        self.out.push(Output::Stale);
        false
    }

    /// Whether another peer has started again, and serves nothing yet.
    pub(in crate::peer) fn is_restarting(&self, peer: PeerId) -> bool {
        self.witness.restarting.contains(&peer)
    }

    /// The token of this start, if the peer has a disk.
    pub(in crate::peer) fn start_token(&self) -> Option<u64> {
        self.disk.as_ref().map(|disk| disk.lineage.token())
    }

    /// The token of the start of another peer that it has accepted last.
    pub(in crate::peer) fn known_start_of(&self, peer: PeerId) -> Option<u64> {
        self.witness.marks.get(&peer).map(|mark| mark.token)
    }

    /// Whether a peer has accepted this start. One of an earlier release keeps no marks, so it only has to be there.
    pub(super) fn is_accepted_by(&self, peer: PeerId) -> bool {
        let is_old = self.hears(peer) && self.last_beat(peer).is_some_and(|beat| beat.protocol < OWN_TIME);
        let checked = self.disk.as_ref().and_then(|disk| disk.checked.get(&peer));
        peer == self.me.id || is_old || checked.map(|mark| mark.token) == self.start_token()
    }

    /// Forgets the marks of peers that are neither members nor heard.
    pub(in crate::peer) fn forget_marks(&mut self, members: &BTreeSet<PeerId>) {
        let is_known = |peer: &PeerId| {
            members.contains(peer) || self.removed.contains_key(peer) || self.liveness.last(*peer).is_some()
        };
        self.witness.marks.retain(|peer, _| is_known(peer));
        self.witness.heard.retain(|peer, _| is_known(peer));
        self.witness.restarting.retain(is_known);
        if let Some(disk) = &mut self.disk {
            disk.checked.retain(|peer, _| is_known(peer));
        }
    }

    /// Whether the memory of a peer outlasts its process.
    #[must_use]
    pub fn is_on_disk(&self, peer: PeerId) -> bool {
        let is_listed = self.view.as_ref().is_some_and(|view| view.disks().contains(&peer));
        is_listed || self.witness.marks.contains_key(&peer) || (peer == self.me.id && self.has_disk())
    }

    /// The same view, which names the members with disks.
    pub(in crate::peer) fn with_disks(&self, view: View) -> View {
        let disks = view.members().into_iter().filter(|member| self.is_on_disk(*member)).collect();
        view.with_disks(disks)
    }
}
