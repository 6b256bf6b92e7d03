//! The disk of a seat. It keeps the rows that a real one would, and a flush takes time.

mod audit;
mod faults;

use std::collections::VecDeque;

use ponos_ring_model::disk::Entry;
use ponos_ring_model::disk::image::Image;
use ponos_ring_model::peer::Input;

use self::audit::Audit;
pub(super) use self::faults::Twin;
use super::wire::journal::{Addresses, Batch, Commit, Replay};
use super::world::{Event, World};

#[derive(Clone, Debug, Default)]
pub(super) struct Disk {
    /// The flushed rows, each with the number of its last batch.
    rows: Vec<(u64, Vec<u8>)>,
    next_row: u64,
    file_id: u64,
    unflushed: VecDeque<Batch>,
    /// How many of those the open commit has.
    committing: usize,
    /// How long a flush takes, and until when.
    slow: (u64, u64),
    is_full: bool,
    /// How far the wall clock was ahead at the last state that was written, and at the last one that was flushed.
    written_ahead: VecDeque<(u64, i64)>,
    flushed_ahead: Option<i64>,
    audit: Audit,
}

impl Disk {
    pub(super) const fn heal(&mut self) {
        self.slow = (0, 0);
    }

    /// What a process finds on it.
    fn load(&self) -> Result<Image, &'static str> {
        let mut replay = Replay::default();
        self.rows.iter().try_for_each(|(_, row)| replay.add(row))?;
        replay.image.file_id = self.file_id;
        Ok(replay.finish()?.image)
    }

    /// Ends the open commit. Returns its last batch.
    fn flush(&mut self) -> Option<u64> {
        let batches: Vec<Batch> = self.unflushed.drain(..std::mem::take(&mut self.committing)).collect();
        let last = batches.last()?.number;
        self.audit.note_flushed(&batches);
        while let Some((_, ahead)) = self.written_ahead.pop_front_if(|(batch, _)| *batch <= last) {
            self.flushed_ahead = Some(ahead);
        }
        let Commit { rows, trim } = Commit::new(self.next_row, batches);
        self.next_row += rows.len() as u64;
        self.rows.extend(rows);
        if let Some(before) = trim {
            self.rows.retain(|(last_batch, _)| *last_batch >= before);
        }
        Some(last)
    }

    /// Its process has ended, and what it has not flushed is lost.
    fn drop_unflushed(&mut self) {
        self.unflushed.clear();
        self.written_ahead.clear();
        self.committing = 0;
        self.is_full = false;
        self.audit.forget_requests();
    }
}

impl World {
    pub(super) fn save(&mut self, seat: usize, number: u64, entries: Vec<Entry>) {
        if entries.iter().any(|entry| matches!(entry, Entry::Trim(_))) {
            self.reach("compactions");
        }
        let ahead = self.seats[seat].ahead;
        let disk = self.seats[seat].disk.as_mut().expect("only a peer with a disk saves");
        if entries.iter().any(|entry| matches!(entry, Entry::State(_))) {
            disk.written_ahead.push_back((number, ahead));
        }
        disk.unflushed.push_back(Batch { number, entries, addresses: Addresses::new() });
        self.begin_commit(seat);
    }

    fn begin_commit(&mut self, seat: usize) {
        let place = &mut self.seats[seat];
        let Some(disk) = place.disk.as_mut().filter(|disk| disk.committing == 0) else { return };
        disk.committing = disk.unflushed.len();
        if disk.committing > 0 {
            let time = if self.now < disk.slow.1 { disk.slow.0 } else { self.chance.between(1, 8) };
            let event = Event::Flushed(seat, place.starts);
            self.at(self.now + time, event);
        }
    }

    /// The open commit of the process with this number of starts has ended, unless the process has.
    pub(super) fn end_commit(&mut self, seat: usize, start: u64) {
        let place = &mut self.seats[seat];
        let Some(disk) = place.disk.as_mut().filter(|_| place.starts == start && place.peer.is_some()) else {
            return;
        };
        if disk.is_full {
            // The process stops, and an operator makes room.
            self.reach("full disks");
            self.crash(seat, 5_000);
        } else if let Some(batch) = disk.flush() {
            self.later(self.now, seat, Input::Saved(batch));
            self.begin_commit(seat);
        }
    }
}
