//! Limits: what they count, when they block a start, and how what they have held back is released.

use bytes::Bytes;

use crate::pool::NEVER;
use crate::pool::constants::{LIMIT_RESERVATION_MS, MAX_RELEASED_ENTRIES};
use crate::pool::keys::{self, Class, Fields, Key, Timer};
use crate::pool::machine::{CONFLICT, DONE, Machine, Reply, Table, UPGRADE_DELAY_MS, include};
use crate::pool::records::{Account, Bounds, Queue, State, Task};
use crate::pool::task::is_shadow;
use crate::pool::wire::Wire;

impl Machine<'_> {
    /// A damaged limit pauses its tasks until it is set again: to start them without it could do harm.
    pub(crate) fn bounds(&self, name: &[u8]) -> Option<Bounds> {
        let paused = Bounds { running: NEVER, waiting: NEVER, paused: true, ..Bounds::default() };
        self.store.get(Table::Limits, name).map(|bytes| Bounds::decode(bytes).unwrap_or(paused))
    }

    pub(crate) fn is_limited(&self, name: &[u8]) -> bool {
        self.bounds(name).is_some() || !self.holds(name).is_empty()
    }

    pub(crate) fn is_paused(&self, name: &[u8]) -> bool {
        self.store.get(Table::Limits, &keys::pause(name)).is_some()
    }

    /// Counts a change of a task's state.
    pub(crate) fn count(&mut self, task: &Task, from: State, to: State) {
        if !is_shadow(&task.id) {
            self.tally(task, |tally| tally.count(from, to));
        }
        if from == State::Waiting || to == State::Waiting {
            self.count_suspended(task, i64::from(to == State::Waiting) - i64::from(from == State::Waiting));
        }
        let waiting = i64::from(to.waits()) - i64::from(from.waits());
        let running = i64::from(to.runs()) - i64::from(from.runs());
        if waiting == 0 && running == 0 {
            return;
        }
        for name in keys::limits_of(task) {
            let (mut account, bounds) = (self.account(&name), self.bounds(&name));
            if let Some(bounds) = bounds {
                if running < 0 && account.running >= bounds.running {
                    include(&mut self.freed, &name);
                }
                if waiting > 0 && account.waiting == bounds.waiting {
                    self.note_overdraft(&name);
                }
                if account.waiting.saturating_add_signed(waiting) == 0 {
                    self.note_empty_queue(&name, running < 0 || bounds.interval > 1);
                }
            }
            account.waiting = account.waiting.saturating_add_signed(waiting);
            account.running = account.running.saturating_add_signed(running);
            self.set_account(name, account);
        }
    }

    fn count_suspended(&mut self, task: &Task, change: i64) {
        let name = keys::suspended(task);
        let mut account = self.account(&name);
        account.waiting = account.waiting.saturating_add_signed(change);
        self.set_account(name.clone(), account);
        self.store.insert(name);
    }

    /// Until when a limit blocks starts, if it does. [`NEVER`] means until a task ends, or the limit changes.
    pub(crate) fn blocked(&self, name: &[u8]) -> Option<u64> {
        self.blocked_without_holds(name).max(self.held_until(name, ""))
    }

    fn blocked_without_holds(&self, name: &[u8]) -> Option<u64> {
        if self.is_paused(name) {
            return Some(NEVER);
        }
        let (bounds, account) = (self.bounds(name)?, self.account(name));
        let earliest = account.next.saturating_sub(bounds.tolerance);
        if bounds.paused || account.running >= bounds.running {
            Some(NEVER)
        } else if earliest > self.now * 1_000 {
            Some(earliest.div_ceil(1_000))
        } else {
            self.reserved.iter().any(|reserved| reserved == name).then_some(self.now + LIMIT_RESERVATION_MS)
        }
    }

    /// Makes sure that a limit is looked at again when it stops blocking.
    fn retry_at(&mut self, name: &[u8], until: u64) {
        if until < NEVER {
            self.set_timer(until, Timer::Limit, name);
        }
    }

    pub(crate) fn set_limit(&mut self, name: &[u8], bounds: &Bytes) -> Reply {
        let stored = Some(bounds.clone()).filter(|bounds| !bounds.is_empty());
        if self.store.get(Table::Limits, name) == stored {
            return DONE;
        }
        if name.contains(&keys::SEPARATOR) && !self.upgrade(UPGRADE_DELAY_MS) {
            return CONFLICT;
        }
        self.store.set(Table::Limits, name, stored);
        self.cap_next_start(name);
        include(&mut self.freed, name);
        DONE
    }

    /// A slow rate must not delay the faster one that replaces it, and neither must a hold that has ended.
    pub(crate) fn cap_next_start(&mut self, name: &[u8]) {
        let rate = self.bounds(name).filter(|bounds| bounds.interval > 0);
        let latest = rate.map_or(0, |rate| self.now * 1_000 + rate.interval + rate.tolerance);
        let account = self.account(name);
        self.set_account(name.to_vec(), Account { next: account.next.min(latest), ..account });
    }

    /// Releases what waits for the limits that were freed. Returns those limits.
    pub(crate) fn release_freed(&mut self) -> Vec<Key> {
        let freed = std::mem::take(&mut self.freed);
        freed.iter().for_each(|name| self.release(name));
        freed
    }

    fn release(&mut self, name: &[u8]) {
        self.end_holds(name, self.now);
        let is_key = name.first() == Some(&keys::letter::KEY_LIMIT);
        let prefix = if is_key { keys::held(name) } else { keys::holds(name) };
        // The tasks of a key that cannot start would all be held again.
        let most = self.bounds(name).filter(|_| is_key).map_or(MAX_RELEASED_ENTRIES, |bounds| {
            let capacity = if bounds.interval > 0 {
                0
            } else {
                bounds.running.saturating_sub(self.account(name).running)
            };
            capacity.clamp(2, MAX_RELEASED_ENTRIES as u64) as usize
        });
        let entries = self.page(&prefix, most);
        let blocked = self.blocked(name);
        self.note_demand(name, blocked.is_some() && !entries.is_empty(), true);
        if let Some(until) = blocked {
            return self.retry_at(name, if entries.is_empty() { NEVER } else { until });
        }
        for entry in &entries {
            let (number, subject) = keys::split(&prefix, entry);
            if !is_key {
                self.store.remove(entry);
                self.release_class(name, subject);
            } else if let Some(mut task) = self.listed_task(&prefix, number, subject) {
                self.make_ready(&mut task, number);
            }
        }
        if entries.len() == most {
            self.retry_at(name, self.now);
        }
    }

    /// The subject is a class. Behind a merged one there may be the class whose queues it has suspended.
    fn release_class(&mut self, name: &[u8], subject: &[u8]) {
        let Some(class) = Class::parse(subject) else { return };
        if class.is_merged() && self.get(&self.merged_key(class.version, keys::merged::STATE)).is_none() {
            return;
        }
        if let Some(tenant) = name.strip_prefix(&[keys::letter::TENANT_LIMIT]) {
            let key = self.queue_key(&class, &keys::text(tenant));
            let Some(queue) = self.record::<Queue>(&key).filter(|queue| queue.held) else { return };
            self.store.insert(self.turns_key(&class).number(queue.turn).then(tenant));
            self.put(&key, Queue { held: false, ..queue }.encode());
        } else if let Some(suspended) = Class::parse(&subject[class.key.len()..]) {
            self.resume_queue(&class, &suspended);
        }
        self.touch(&class.key);
    }

    pub(crate) fn hold(&mut self, limit: &[u8], until: u64, turn: u64, subject: &[u8]) {
        self.store.insert(keys::holds(limit).number(turn).then(subject));
        self.wait_for_limit(limit, until);
    }

    pub(crate) fn wait_for_limit(&mut self, limit: &[u8], until: u64) {
        self.note_demand(limit, true, false);
        self.retry_at(limit, until);
    }
}
