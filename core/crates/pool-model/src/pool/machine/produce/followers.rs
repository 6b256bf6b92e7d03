//! Tasks that wait for others, and the results that they get from them.

use crate::pool::TaskId;
use crate::pool::constants::{MIN_SHARED_RESULT_BYTES, OPTIONAL_UPGRADE_DELAY_MS, PAGE_ENTRIES};
use crate::pool::keys::{self, Fields, part};
use crate::pool::machine::Machine;
use crate::pool::machine::durable::children::PARENT;
use crate::pool::records::{Cause, InBatch, State, Task};
use crate::pool::task::LAST_OF_BATCH;
use crate::pool::wire::Wire;

impl Machine<'_> {
    /// Stores a new task, behind those of its predecessors that have not ended.
    pub(crate) fn follow(&mut self, mut task: Task, after: &[TaskId], due: u64) {
        for (position, id) in (0..).zip(after) {
            let Some(mut before) = self.task(&**id) else { continue };
            match before.head.state {
                State::Done => self.copy_result(&before, &mut task, position),
                State::Dead | State::Cancelled if task.spec.ends_batch() => task.head.failed += 1,
                State::Cancelled => return self.end(task, State::Cancelled, Cause::Predecessor),
                _ => self.link(&mut before, &mut task, position),
            }
        }
        self.unblock(task, due);
    }

    fn unblock(&mut self, mut task: Task, due: u64) {
        if task.head.pending > 0 {
            self.set_state(&mut task, State::Blocked, due, 0);
        } else {
            self.activate(task, due, State::Delayed);
        }
    }

    /// The caller saves the follower.
    fn link(&mut self, before: &mut Task, task: &mut Task, position: u64) {
        let prefix = keys::followers(&before.id).then([u8::from(!task.spec.ends_batch())]);
        self.store.insert(prefix.number(position).number(task.head.order).then(&*task.id));
        task.head.pending += 1;
        before.head.has_followers = true;
        self.save(before);
    }

    /// Lets a batch that has not ended wait again for a dead letter that is resumed.
    pub(crate) fn rejoin_batch(&mut self, member: &mut Task) {
        let id = member.id.clone();
        let Some((batch, position)) = id.rsplit_once('-').filter(|_| member.spec.batch == InBatch::Member)
        else {
            return;
        };
        let is_counted = self.page(&keys::followers(&id).then([0]), 1).is_empty();
        let waits = |last: &Task| last.head.state == State::Blocked && last.head.failed > 0;
        let last = self.task(format!("{batch}-{LAST_OF_BATCH}")).filter(|last| is_counted && waits(last));
        if let Some((mut last, position)) = last.zip(position.parse().ok()) {
            last.head.failed -= 1;
            self.link(member, &mut last, position);
            self.save(&last);
        }
    }

    /// A follower needs a copy of a result, because it may start long after its predecessor was dropped. It gets nothing if the
    /// result is discarded already.
    fn copy_result(&mut self, before: &Task, task: &mut Task, position: u64) {
        let shared = keys::shared_result(before);
        let holders: u64 = self.record(&shared.clone().then(keys::HOLDERS_SUFFIX)).unwrap_or(0);
        if holders == 0 {
            let result = self.get(&keys::body(&*before.id)).unwrap_or_default();
            if result.is_empty() && before.head.discards {
                return;
            } else if result.len() < MIN_SHARED_RESULT_BYTES
                || task.spec.ends_batch()
                || !self.upgrade(OPTIONAL_UPGRADE_DELAY_MS)
            {
                return self.put_part(task, part::INPUT.to_vec().number(position), result);
            }
            self.put(&shared, result);
        }
        self.put(&shared.clone().then(keys::HOLDERS_SUFFIX), (holders + 1).encode());
        self.put_part(task, part::SHARED_INPUT.to_vec().number(position), shared.into());
    }

    /// To be called before a part that refers to a shared result is deleted. The last one takes the result with it.
    pub(crate) fn release_result(&mut self, key: &[u8]) {
        let Some(shared) = self.get(key) else { return };
        let count = shared.to_vec().then(keys::HOLDERS_SUFFIX);
        match self.record::<u64>(&count) {
            Some(holders @ 2..) => self.put(&count, (holders - 1).encode()),
            _ => [&count[..], &shared].iter().for_each(|key| self.delete(key)),
        }
    }

    /// Tells some followers that a task has ended; returns whether none is left to tell. Those of a dead letter go on waiting,
    /// because it can be resumed, unless it is being dropped.
    pub(crate) fn settle(&mut self, before: &mut Task, is_dropped: bool) -> bool {
        let state = before.head.state;
        let all = keys::followers(&before.id);
        let stays = state == State::Dead && !is_dropped;
        let entries = self.page(&all.clone().then(if stays { &[0][..] } else { &[] }), PAGE_ENTRIES);
        for entry in &entries {
            self.store.remove(entry);
            let (position, rest) = keys::split(&all.clone().then([0]), entry);
            let (order, id) = keys::split(b"", rest);
            if position == PARENT {
                self.tell_parent(before, order, id);
                continue;
            }
            let task =
                self.task(id).filter(|task| (task.head.state, task.head.order) == (State::Blocked, order));
            let Some(mut task) = task else { continue };
            if state == State::Done {
                self.copy_result(before, &mut task, position);
            } else if task.spec.ends_batch() {
                task.head.failed += 1;
            } else {
                self.end(task, State::Cancelled, Cause::Predecessor);
                continue;
            }
            task.head.pending = task.head.pending.saturating_sub(1);
            let due = task.head.at;
            self.unblock(task, due);
        }
        if entries.len() < PAGE_ENTRIES && !stays {
            before.head.has_followers = false;
            self.save(before);
            if before.head.discards {
                self.delete(&keys::body(&*before.id));
            }
        }
        entries.len() < PAGE_ENTRIES
    }
}
