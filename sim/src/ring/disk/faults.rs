//! Restarts from a disk, and disk faults.

use ponos_ring_model::PeerId;
use ponos_ring_model::message::Message;
use ponos_ring_model::peer::{Input, Output, Peer};

use super::super::fault::{DiskFault, Fault};
use super::super::world::{Event, World};
use super::Disk;

/// A copy of a disk is noticed only if a heartbeat has shown a later batch. For that, the lines have to work for this long.
const WITNESS_MS: u64 = 6_000;

/// A second process, which runs from a copy of the disk. It gets half of the messages for its id, and its disk takes no time.
pub(in crate::ring) struct Twin(Peer);

impl World {
    /// The peer that a process finds on the disk of a seat, or a new one.
    pub(in crate::ring) fn peer_from_disk(&mut self, seat: usize) -> Peer {
        let image = self.seats[seat].disk.get_or_insert_default().load().unwrap_or_else(|damage| {
            assert!(self.seats[seat].is_damaged, "a sound disk cannot be read: {damage}");
            self.reach("damaged disks");
            self.seats[seat].disk = Some(Disk::default());
            Default::default()
        });
        assert!(
            !std::mem::take(&mut self.seats[seat].is_damaged) || image.state.is_none(),
            "damage is not noticed"
        );
        let me = match &image.state {
            Some(state) => state.me,
            None => self.member(seat),
        };
        if image.state.is_some() {
            self.reach("restarts");
            self.restart_mail(me.id);
        }
        self.seats[seat].life = me.id;
        self.seats[seat].booted = self.now;
        self.registry.ended.remove(&me.id);
        self.history.probes.forget(me.id);
        Peer::with_disk(image, me, self.rules_of(seat), self.chance.below(u64::MAX))
    }

    /// The process of a seat has ended. Its open commit is on the disk or not.
    pub(in crate::ring) fn cut_disk(&mut self, seat: usize) {
        let place = &mut self.seats[seat];
        place.twin = None;
        let Some(disk) = &mut place.disk else { return };
        if self.chance.percent(50) && !disk.is_full {
            disk.flush();
        }
        disk.drop_unflushed();
        // A reboot undoes a step of the clock that the ring has had no time to note.
        place.ahead = disk.flushed_ahead.unwrap_or(place.ahead);
    }

    pub(in crate::ring) fn cut_power(&mut self, seats: &[usize], time: u64) {
        if seats.len() == self.seats.len() {
            self.reach("blackouts");
            self.dark_until = self.now + time;
        }
        for seat in seats {
            let boot = *self.chance.pick(&[0, 0, 300, 4_000, 15_000]);
            self.crash(*seat, time + boot);
        }
    }

    pub(in crate::ring) fn suffer_disk_fault(&mut self, seat: usize, fault: DiskFault) {
        let now = self.now;
        let unmounted = self.seats.iter().filter(|seat| seat.unmounted.is_some()).count();
        // Enough empty peers would begin another ring. And after two losses, only an operator can help.
        let may_unmount = unmounted + 1 < self.rules.min_members && !self.lacks_disk;
        let place = &mut self.seats[seat];
        let Some(disk) = &mut place.disk else { return };
        match fault {
            DiskFault::Slow(flush, time) => {
                disk.slow = (flush, now + time);
                self.note_outage(seat, now + time + 2 * flush);
            }
            DiskFault::Full => disk.is_full = place.peer.is_some(),
            DiskFault::Backup => place.backup = Some((now, disk.clone())),
            DiskFault::Unmounted(time) if place.unmounted.is_none() && may_unmount => {
                self.crash(seat, 100);
                self.reach("unmounted disks");
                self.seats[seat].unmounted = self.seats[seat].disk.replace(Disk::default());
                self.at(now + time, Event::Mount(seat));
            }
            DiskFault::Unmounted(_) => {}
            DiskFault::Damaged | DiskFault::Restored | DiskFault::Copied => {
                self.waiting.push_back(Fault::Disk(seat, fault));
            }
        }
    }

    /// The right disk is back. It is needless if the ring has taken in the peer that has started without it.
    pub(in crate::ring) fn mount(&mut self, seat: usize) {
        let Some(disk) = self.seats[seat].unmounted.take() else { return };
        let life = self.seats[seat].life;
        let was_member = self.history.views.values().any(|view| view.has(life));
        let has_own_id =
            disk.load().ok().and_then(|image| image.state).is_none_or(|state| state.me.id != life);
        if was_member && has_own_id {
            self.lacks_disk = true;
            return self.reach("replaced disks");
        }
        self.crash(seat, 100);
        self.seats[seat].disk = Some(disk);
    }

    /// A fault that takes a memory away. All peers have what they should have.
    pub(in crate::ring) fn spoil_disk(&mut self, seat: usize, fault: DiskFault) {
        let lately = self.now.saturating_sub(WITNESS_MS)..self.now + 1;
        let is_calm = self.history.outages.iter().all(|outage| outage.time.end <= lately.start);
        let backup =
            self.seats[seat].backup.clone().filter(|(at, _)| *at < lately.start).map(|(_, disk)| disk);
        self.lacks_disk = true;
        match (fault, backup) {
            (DiskFault::Damaged, _) => {
                self.crash(seat, 1_000);
                let Some(disk) = &mut self.seats[seat].disk else { return };
                let row = self.chance.below(disk.rows.len() as u64) as usize;
                let bytes = &mut disk.rows[row].1;
                let at = self.chance.below(bytes.len() as u64) as usize;
                bytes[at] ^= 1 << self.chance.below(8);
                self.seats[seat].is_damaged = true;
            }
            (DiskFault::Restored, Some(mut backup)) if is_calm => {
                self.crash(seat, 1_000);
                backup.drop_unflushed();
                // A snapshot of the whole disk keeps that.
                backup.file_id += self.chance.below(2);
                self.seats[seat].disk = Some(backup);
                self.reach("old disks");
            }
            (DiskFault::Copied, _) if is_calm => {
                let Some(Ok(image)) = self.seats[seat].disk.as_ref().map(Disk::load) else { return };
                let Some(me) = image.state.as_ref().map(|state| state.me) else { return };
                let twin = Peer::with_disk(image, me, self.rules_of(seat), self.chance.below(u64::MAX));
                self.seats[seat].twin = Some(Twin(twin));
                self.note_outage(seat, self.now + WITNESS_MS);
            }
            _ => {}
        }
    }

    /// Gives a message to the twin of a seat, or returns it.
    pub(in crate::ring) fn unless_for_twin(
        &mut self,
        seat: usize,
        from: PeerId,
        message: Message,
    ) -> Option<Message> {
        if self.seats[seat].twin.is_none() || self.chance.percent(50) {
            return Some(message);
        }
        self.step_twin(seat, Input::Message(from, message));
        None
    }

    pub(in crate::ring) fn step_twin(&mut self, seat: usize, input: Input) {
        let moment = self.moment(seat);
        let Some(Twin(peer)) = &mut self.seats[seat].twin else { return };
        let outputs = peer.step(moment, input);
        if !peer.is_restoring() {
            self.history
                .early_outputs
                .push(format!("a copy of the disk of seat {seat} serves at {}", self.now));
        }
        for output in outputs {
            match output {
                Output::Save(batch, _) => self.step_twin(seat, Input::Saved(batch)),
                Output::Stale => {
                    self.reach("copied disks");
                    self.seats[seat].twin = None;
                }
                Output::Send(..) | Output::SendSoon(..) | Output::Announce(_) => {
                    self.carry_out(seat, self.seats[seat].life, output);
                }
                _ => {}
            }
        }
    }
}
