//! The entries of a step, and the rule for its outputs: none shows or confirms what is not on the disk.

use ponos_model::hash::stable;

use crate::PartitionId;
use crate::data::record::Key;
use crate::data::stamp::Stamp;
use crate::delay::PROBE;
use crate::disk::{Entry, State};
use crate::membership::view::ViewId;
use crate::membership::vote::Ballot;
use crate::message::{Body, Message};
use crate::peer::{Input, Output, Peer};

/// How far the saved ceiling is ahead of the clock. It is renewed halfway, and a restart waits for it.
pub(super) const CEILING_LEAD_MS: u64 = 2_000;

/// While more bytes wait for the disk, the peer takes no more records. Their senders ask again.
const MAX_UNSAVED_BYTES: usize = 64 << 20;

/// The parts of the state that others rely on. All messages wait while a change of these is unsaved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Commitments {
    view: Option<ViewId>,
    promised: Ballot,
    agreed: Option<Ballot>,
    round: u64,
    sync_changes: u64,
    accepted_starts: u64,
    is_stale: bool,
}

impl Peer {
    /// Whether it has a disk.
    #[must_use]
    pub const fn has_disk(&self) -> bool {
        self.disk.is_some()
    }

    /// Whether the record of a key may be shown at once.
    pub(in crate::peer) fn is_saved(&self, key: &Key) -> bool {
        self.disk.as_ref().is_none_or(|disk| disk.journal.batch_of(key) == 0)
    }

    /// Whether so much waits for the disk that this message would only add to it.
    pub(super) fn is_too_much(&self, body: &Body) -> bool {
        use Body::{Change, Copies, PinnedWrite, Records, TryWrite, Write};
        matches!(body, Write(..) | PinnedWrite(..) | TryWrite(..) | Change(..) | Copies(_) | Records(_))
            && self.disk.as_ref().is_some_and(|disk| disk.journal.unsaved_bytes() > MAX_UNSAVED_BYTES)
    }

    /// Saves the record of a key, or that it has none.
    pub(in crate::peer) fn save_key(&mut self, partition: PartitionId, key: &Key) {
        let Some(disk) = &mut self.disk else { return };
        disk.journal.add(match self.partitions.get(&partition).and_then(|records| records.stored(key)) {
            Some(stored) => Entry::Put(partition, key.clone(), stored.record(), stored.since()),
            None => Entry::Remove(partition, key.clone()),
        });
    }

    /// Pins the values of a key that were `written` at this time or later.
    pub(in crate::peer) fn pin(&mut self, partition: PartitionId, key: &Key, written: Stamp) {
        let pin = self.pins.add(partition, key, written, self.now.here);
        if let Some(disk) = &mut self.disk {
            disk.journal.add(Entry::Pin(partition, stable(key), pin));
        }
    }

    /// Saves a whole partition, from which records were dropped that must not come back.
    pub(in crate::peer) fn save_partition(&mut self, partition: PartitionId) {
        let Some(disk) = &mut self.disk else { return };
        disk.journal.add_copy(Entry::Clear(partition));
        for stored in self.partitions.get(&partition).into_iter().flat_map(|records| records.iter()) {
            let (key, record) = stored.entry();
            disk.journal.add_copy(Entry::Put(partition, key, record, stored.since()));
        }
        self.pins
            .of(partition)
            .for_each(|(hash, pin)| disk.journal.add_copy(Entry::Pin(partition, hash, pin)));
    }

    /// Saves the state if a commitment has changed, or the clock nears the ceiling.
    fn save_state_if_due(&mut self) {
        let Some(disk) = &self.disk else { return };
        let commitments = Commitments {
            view: self.view_id(),
            promised: self.voter.promised,
            agreed: self.voter.agreed.as_ref().map(|(ballot, _)| *ballot),
            round: self.round,
            sync_changes: self.sync.changes(),
            accepted_starts: self.witness.starts,
            is_stale: disk.is_stale,
        };
        let has_changed = disk.commitments != Some(commitments);
        let is_ceiling_near =
            self.stamp_to_cover().is_some_and(|now| now.plus(CEILING_LEAD_MS / 2) > disk.ceiling);
        if has_changed || is_ceiling_near {
            self.save_state();
        }
        if let Some(disk) = self.disk.as_mut().filter(|_| has_changed) {
            disk.commitments = Some(commitments);
            disk.commitments_batch = disk.journal.newest_batch();
        }
    }

    /// The clock, unless the peer gives no stamps yet. Its time may be a wrong guess then, which a ceiling would keep for ever.
    fn stamp_to_cover(&self) -> Option<Stamp> {
        (self.view.is_some() && !self.is_restoring()).then(|| self.clock.now(self.now.time))
    }

    pub(super) fn save_state(&mut self) {
        let needed = self.stamp_to_cover().map(|now| now.plus(CEILING_LEAD_MS));
        let Some(disk) = &mut self.disk else { return };
        disk.ceiling = disk.ceiling.max(needed.unwrap_or_default());
        let state = State {
            me: self.me,
            lineage: disk.lineage.clone(),
            is_stale: disk.is_stale,
            file_id: if disk.restoring.is_some() { disk.served_file_id } else { disk.file_id },
            clocks: self.timekeeper.to_save(),
            ceiling: disk.ceiling,
            view: self.view.clone(),
            voter: self.voter.clone(),
            round: self.round,
            synced: self.sync.synced().to_vec(),
            strays: self.strays.clone(),
            removed: self.removed.values().copied().collect(),
            marks: self.witness.marks.clone(),
            tiers: self.tiers,
            mixes: self.mixes,
            turned: self.turned,
            contact: self.contact,
            calm: self.calm,
            horizon: self.eviction.horizon,
        };
        disk.journal.add(Entry::State(Box::new(state)));
    }

    /// The batch that has to be saved before an output leaves. `key` is one whose record it shows.
    fn awaited_batch(&self, output: &Output, key: Option<&Key>) -> u64 {
        let Some(disk) = &self.disk else { return 0 };
        let journal = &disk.journal;
        let message = match output {
            Output::Send(_, message) | Output::SendSoon(_, message) | Output::Announce(message) => message,
            Output::Left | Output::Stale => return journal.newest_batch(),
            _ => return 0,
        };
        let of_content = match message.body.content() {
            // They have no versions, so they do not wait for the ceiling. A slow disk must not make a peer silent.
            Body::Beat(..) | Body::View(_) => 0,
            body if body.is_vote() => 0,
            _ if message.stamp > journal.saved_ceiling() => journal.newest_batch(),
            Body::Written(_) | Body::Taken(..) => journal.newest_batch(),
            Body::Records(_) | Body::Listed(..) => journal.newest_batch(),
            // So the delay of a peer includes its disk, and calls avoid a slow one.
            Body::Found(round, _) if round.request == PROBE => journal.newest_batch(),
            _ => key.map_or(0, |key| journal.batch_of(key)),
        };
        of_content.max(disk.commitments_batch)
    }

    /// Gives an output that may have to wait for the disk. `key` is one whose record it shows.
    pub(in crate::peer) fn show(&mut self, key: Option<&Key>, output: Output) {
        self.save_state_if_due();
        let batch = self.awaited_batch(&output, key);
        let ready = match &mut self.disk {
            Some(disk) => disk.journal.hold(batch, output),
            None => Some(output),
        };
        match ready {
            Some(Output::Send(to, message)) if to == self.me.id => self.own.push_back(message),
            ready => self.out.extend(ready),
        }
    }

    pub(in crate::peer) fn send_to_itself(&mut self, message: Message) {
        // Its own heartbeats must not be late, or it would not count itself.
        if self.has_disk() && !matches!(message.body, Body::Beat(..)) {
            self.show(None, Output::Send(self.me.id, message));
        } else {
            self.own.push_back(message);
        }
    }

    pub(in crate::peer) fn take_saved(&mut self, batch: u64) {
        let Some(disk) = &mut self.disk else { return };
        for output in disk.journal.note_saved(batch) {
            match output {
                Output::Send(to, message) if to == self.me.id => self.own.push_back(message),
                output => self.released.push(output),
            }
        }
    }

    /// The outputs of a peer that has ended, which still wait for the disk.
    pub(in crate::peer) fn last_outputs(&mut self, input: &Input) -> Vec<Output> {
        if let Input::Saved(batch) = input {
            self.take_saved(*batch);
        }
        std::mem::take(&mut self.released)
    }

    /// Ends a step: gives its entries to the driver, and holds back the outputs that depend on unsaved ones.
    pub(in crate::peer) fn save(&mut self) {
        if !self.has_disk() {
            return;
        }
        self.save_state_if_due();
        self.compact(0);
        for output in std::mem::take(&mut self.out) {
            let batch = self.awaited_batch(&output, None);
            let is_allowed = self.may_give_out(&output);
            let ready =
                self.disk.as_mut().filter(|_| is_allowed).and_then(|disk| disk.journal.hold(batch, output));
            self.out.extend(ready);
        }
        self.out.splice(..0, std::mem::take(&mut self.released));
        self.out.extend(self.disk.as_mut().and_then(|disk| disk.journal.seal()));
    }
}
