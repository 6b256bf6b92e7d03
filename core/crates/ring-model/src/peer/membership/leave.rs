//! A leave: when nothing depends on the peer any more, and whether it still makes progress.

use crate::data::store::Partition;
use crate::membership::view::{View, ViewId, enough};
use crate::peer::{Output, Peer};
use crate::{PartitionId, PeerId};

/// How far a leave was when it last made progress.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Departure {
    view: Option<ViewId>,
    partitions: usize,
    at: u64,
}

impl Peer {
    pub(crate) fn leave(&mut self) {
        if !self.leaves {
            self.departure.at = self.now.here;
        }
        self.leaves = true;
        self.go();
    }

    /// Leaves the ring if that is wanted, and nothing depends on this peer any more.
    pub(crate) fn go(&mut self) {
        if !self.leaves {
            return;
        }
        self.note_progress();
        let may_go = self.may_go();
        self.is_closing |= may_go;
        let is_idle = || self.applying.is_empty() && self.open.values().all(|open| open.request.is_told());
        if may_go && is_idle() && self.is_mail_delivered() && self.say_farewell() {
            self.is_over = true;
            self.out.push(Output::Left);
        }
    }

    /// Whether it has handed everything over, and waits for its calls in flight. It must get no new ones, or it may wait for ever.
    #[must_use]
    pub const fn is_closing(&self) -> bool {
        self.is_closing
    }

    /// For how many milliseconds its leave has made no progress.
    #[must_use]
    pub const fn leave_stalled_for(&self) -> u64 {
        self.now.here.saturating_sub(self.departure.at)
    }

    /// How many partitions have to move before it can leave. They may be those of an earlier hand-over between other members.
    #[must_use]
    pub fn unmoved(&self) -> usize {
        let Some(view) = &self.view else { return 0 };
        if view.is_moving() {
            let beats = view.members().into_iter().filter_map(|id| self.liveness.last(id));
            let incoming: usize = beats.map(|beat| beat.load.incoming as usize).sum();
            // Members of protocol 4 do not say what they lack.
            return if incoming > 0 { incoming } else { self.outgoing() };
        }
        if self.is_stranded() {
            return self.partitions.values().filter(|records| !records.is_empty()).count();
        }
        let records = self
            .partitions
            .iter()
            .filter(|(id, records)| !records.is_empty() && self.strays.contains_key(id));
        records.filter(|(partition, records)| !self.is_handed_over(view, **partition, records)).count()
    }

    fn note_progress(&mut self) {
        let now = Departure { view: self.view_id(), partitions: self.unmoved(), at: self.now.here };
        if now.view != self.departure.view || now.partitions != self.departure.partitions {
            self.departure = now;
        }
    }

    /// Whether no other peer needs this one.
    fn may_go(&self) -> bool {
        let Some(view) = &self.view else { return true };
        if self.rules.is_client {
            return true;
        }
        let members = view.members();
        if members.contains(&self.me.id) {
            // The last one takes what it has with it, when nobody is about to join, or still has something for it.
            return members.len() == 1
                && self.liveness.is_last(self.me.id, self.now.here)
                && !self.is_stranded();
        }
        // Those who stay have to know that: they cannot choose another view without this peer before.
        let knows = |id: &PeerId| self.liveness.view(*id) >= Some(view.id());
        let mut records = self.partitions.iter();
        members.iter().all(|id| knows(id) || !self.liveness.is_there(*id, self.now.here))
            && records.all(|(partition, records)| {
                records.is_empty() || self.is_handed_over(view, *partition, records)
            })
    }

    /// Whether enough owners have what is here of a partition, and all that are there. A silent one gets it from the others.
    fn is_handed_over(&self, view: &View, partition: PartitionId, records: &Partition) -> bool {
        let owners = view.newest().owners(partition);
        let (have, lack): (Vec<_>, Vec<_>) =
            owners.partition(|owner| self.sync.given_to(partition, *owner) > records.changed());
        !view.is_moving()
            && have.len() >= enough(have.len() + lack.len())
            && !lack.iter().any(|owner| self.hears(*owner))
    }
}
