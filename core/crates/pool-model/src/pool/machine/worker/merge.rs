//! Merged classes: the index by which a claim costs the same for any number of kinds.
//!
//! While many classes have ready tasks, each worker claims from two merged classes in their place: one for its own queue prefix, and one
//! for the queue prefix of its group, which it shares with the workers that run the same kinds. This file creates and drops them, and
//! [`fronts`](super::fronts) keeps what they hold.
//!
//! They are derived from the ready queues, so they can be dropped at any time. Release 0.2.0 does not keep them up to date: they
//! are dropped when it has written, and built again when it has been quiet.

use bytes::Bytes;

use crate::pool::WorkerId;
use crate::pool::constants::{
    EFFORT_PER_FILL_PAGE, EFFORT_PER_FILLED_QUEUE, FILL_PAGE_ENTRIES, MERGE_DELAY_MS, MIN_MERGED_MS,
};
use crate::pool::keys::{self, Class, Fields, Key, Timer, merged};
use crate::pool::machine::{Machine, Notice};
use crate::pool::records::{Member, Merged, Seat, Share, State};
use crate::pool::wire::Wire;

/// Up to how many classes a claim compares one by one.
pub const FEW_CLASSES: usize = 4;

impl Machine<'_> {
    pub(crate) const fn is_merged(&self) -> bool {
        self.extension.epoch > 0
    }

    pub(crate) const fn may_merge(&self) -> bool {
        self.extension.old_write + MERGE_DELAY_MS <= self.now
    }

    /// A key of the merged class with this number, or of the [directory](merged::DIRECTORY).
    pub(crate) fn merged_key(&self, number: u32, letter: u8) -> Key {
        merged::prefix(self.extension.epoch, number).then([letter])
    }

    pub(crate) fn merge(&mut self) {
        self.extension.epoch = self.stamp();
        self.wake_all();
    }

    pub(crate) fn unmerge(&mut self) {
        let epoch = std::mem::take(&mut self.extension.epoch);
        self.set_timer(self.now, Timer::Garbage, merged::all(epoch));
    }

    /// Without a backlog, merged classes only add work.
    pub(crate) fn unmerge_if_empty(&mut self) {
        let is_due = self.is_merged() && self.extension.epoch / 1_000 + MIN_MERGED_MS <= self.now;
        if is_due && self.page(&[State::Ready as u8], 1).is_empty() {
            self.unmerge();
        }
    }

    /// Limits wake idle workers through the classes of their last claim. So all claim again when those classes change.
    pub(crate) fn wake_all(&mut self) {
        self.header.woken = self.stamp();
        self.notify(Notice::Members(()));
    }

    fn seat_key(&self, worker: WorkerId) -> Key {
        self.merged_key(merged::DIRECTORY, merged::SEAT).number(worker)
    }

    pub(crate) fn seat(&self, worker: WorkerId) -> Option<Seat> {
        self.record(&self.seat_key(worker))
    }

    pub(crate) fn shares_key(&self, group: &str, kind: &str) -> Key {
        self.merged_key(merged::DIRECTORY, merged::SHARES).name(group).then(kind)
    }

    fn profile_key(&self, profile: u64) -> Key {
        self.merged_key(merged::DIRECTORY, merged::PROFILE).number(profile)
    }

    /// The two merged classes of a worker; nothing while they are being filled, because they could lack the best task.
    pub(crate) fn merged_classes(
        &mut self,
        worker: WorkerId,
        group: &str,
        profile: u64,
    ) -> Option<[Class; 2]> {
        let seat = self.seat(worker).unwrap_or_else(|| self.take_seat(worker, profile));
        let classes = [Class::merged(Some(worker), "", seat.own), Class::merged(None, group, seat.shared)];
        if !seat.is_filled {
            let is_filled = classes.iter().all(|class| self.fill(class, worker));
            self.put_listed(self.seat_key(worker), Seat { is_filled, ..seat }.encode());
            return is_filled.then_some(classes);
        }
        Some(classes)
    }

    fn take_seat(&mut self, worker: WorkerId, profile: u64) -> Seat {
        let own = self.next_number();
        let shared = self.record(&self.profile_key(profile)).unwrap_or_else(|| self.share(worker, profile));
        for number in [own, shared] {
            let key = self.merged_key(number, merged::STATE);
            let mut state: Merged = self.record(&key).unwrap_or_default();
            state.workers += 1;
            self.put_listed(key, state.encode());
        }
        Seat { own, shared, profile, is_filled: false }
    }

    const fn next_number(&mut self) -> u32 {
        self.extension.merged += 1;
        self.extension.merged
    }

    /// Creates the merged class of a profile.
    fn share(&mut self, worker: WorkerId, profile: u64) -> u32 {
        let number = self.next_number();
        self.put_listed(self.profile_key(profile), number.encode());
        let member: Member = self.record(&keys::member(worker)).unwrap_or_default();
        for served in &member.kinds {
            let key = self.shares_key(&member.group, &served.kind);
            let mut shares: Vec<Share> = self.record(&key).unwrap_or_default();
            shares.push(Share { number, lowest: served.lowest, highest: served.highest });
            self.put_listed(key, shares.encode());
            self.effort -= 1;
        }
        number
    }

    /// Drops the merged classes that only this worker has used.
    pub(crate) fn leave_seat(&mut self, worker: WorkerId, member: &Member) {
        let Some(seat) = self.seat(worker) else { return };
        self.delete_listed(&self.seat_key(worker));
        self.leave_merged(seat.own);
        if !self.leave_merged(seat.shared) {
            return;
        }
        self.delete_listed(&self.profile_key(seat.profile));
        for served in &member.kinds {
            let key = self.shares_key(&member.group, &served.kind);
            let mut shares: Vec<Share> = self.record(&key).unwrap_or_default();
            shares.retain(|share| share.number != seat.shared);
            self.put_listed(key, shares.encode());
        }
    }

    /// Returns whether it was the last worker of that class.
    fn leave_merged(&mut self, number: u32) -> bool {
        let key = self.merged_key(number, merged::STATE);
        let mut state: Merged = self.record(&key).unwrap_or_default();
        if state.workers > 1 {
            state.workers -= 1;
            self.put(&key, state.encode());
            return false;
        }
        self.delete_listed(&key);
        self.set_timer(self.now, Timer::Garbage, merged::prefix(self.extension.epoch, number));
        true
    }

    /// Adds the fronts of some queues that are older than a merged class. Returns whether it has all.
    fn fill(&mut self, into: &Class, worker: WorkerId) -> bool {
        let key = self.merged_key(into.version, merged::STATE);
        let mut state: Merged = self.record(&key).unwrap_or_default();
        let prefix = keys::key(State::Ready as u8).then(into.queue_prefix()).then([keys::PLAIN]);
        while !state.is_filled && self.effort > 0 {
            self.effort -= EFFORT_PER_FILL_PAGE;
            let entries = self.store.range(&prefix, &state.cursor, FILL_PAGE_ENTRIES);
            state.is_filled = entries.len() < FILL_PAGE_ENTRIES;
            // The prefix of the entries that need no look: the rest of a queue, or of a class that the worker does not run.
            let mut passed = Key::new();
            for entry in &entries {
                if passed.is_empty() || !entry.starts_with(&passed) {
                    passed = self.fill_from(entry, into, worker);
                }
            }
            state.cursor = passed.then(keys::LAST).into();
        }
        self.put_listed(key, state.encode());
        state.is_filled
    }

    fn fill_from(&mut self, entry: &[u8], into: &Class, worker: WorkerId) -> Key {
        self.effort -= EFFORT_PER_FILLED_QUEUE;
        let Some(class) = Class::parse(&entry[1..]) else { return entry.to_vec() };
        let (front, rest) = entry.split_at(1 + class.key.len());
        if !self.serves(worker, &class) {
            return front.to_vec();
        }
        let tenant = smol_str::SmolStr::decode(Bytes::copy_from_slice(rest)).unwrap_or_default();
        let queue = keys::queue(&class.key, &tenant);
        let (rank, id) = keys::split(&queue, entry);
        self.insert_front(into, &class.key, &tenant, (rank, id), None);
        queue
    }
}
