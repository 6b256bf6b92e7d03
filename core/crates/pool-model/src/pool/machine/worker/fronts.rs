//! The contents of a [merged class](super::merge): for each tenant a turn, and the first task of each of its ready queues.
//!
//! Guarantee: each ready queue that a merged class covers has its front there, or is suspended. A queue is suspended when a claim
//! meets it while the limit of its kind blocks it. The suspended queues of a class either wait for that limit or are being resumed:
//! one before each start, and all before a worker rests. So a limit that is often full does not move all of them each time.

use crate::pool::constants::{EFFORT_PER_HELD_QUEUE, PAGE_ENTRIES};
use crate::pool::keys::{self, Class, Fields, Key, merged};
use crate::pool::machine::{Machine, include};
use crate::pool::records::{Queue, Share};
use crate::pool::wire::Wire;

/// The rank and the id of a ready task.
type Ranked<'a> = (u64, &'a [u8]);

/// The next task of a tenant.
pub(crate) struct Front {
    pub(crate) rank: u64,
    /// The class of its ready queue.
    pub(crate) class: Class,
    pub(crate) id: Key,
}

impl Machine<'_> {
    /// The merged classes that cover a class.
    fn covering(&self, class: &[u8]) -> Vec<Class> {
        let class = self.is_merged().then(|| Class::parse(class)).flatten();
        let Some(class) = class.filter(|class| class.mode == 0) else { return Vec::new() };
        if let Some(worker) = class.worker {
            return self
                .seat(worker)
                .map(|seat| Class::merged(Some(worker), "", seat.own))
                .into_iter()
                .collect();
        }
        let shares: Vec<Share> = self.record(&self.shares_key(&class.group, &class.kind)).unwrap_or_default();
        let serving = shares.iter().filter(|share| (share.lowest..=share.highest).contains(&class.version));
        serving.map(|share| Class::merged(None, &class.group, share.number)).collect()
    }

    pub(crate) fn fronts_key(&self, merged: &Class, tenant: &str) -> Key {
        self.merged_key(merged.version, merged::FRONTS).name(tenant)
    }

    fn front_entry(&self, merged: &Class, class: &[u8], tenant: &str, (rank, id): Ranked<'_>) -> Key {
        self.fronts_key(merged, tenant).number(rank).then(class).then(id)
    }

    /// Adds a front. A tenant without a turn gets that of `resumed`, or else the last one.
    pub(crate) fn insert_front(
        &mut self,
        merged: &Class,
        class: &[u8],
        tenant: &str,
        task: Ranked<'_>,
        resumed: Option<&Queue>,
    ) {
        self.store.insert(self.front_entry(merged, class, tenant, task));
        let key = self.queue_key(merged, tenant);
        let queue = self.record::<Queue>(&key);
        // The tenant may have lost its turn because of holds for other kinds.
        if queue.as_ref().is_some_and(|queue| queue.held)
            && !self.holds(&keys::tenant_limit(tenant)).is_empty()
        {
            include(&mut self.freed, &keys::tenant_limit(tenant));
        }
        if queue.is_none() {
            let turn = resumed.map_or_else(|| self.stamp(), |queue| queue.turn);
            let used = resumed.map_or(0, |queue| queue.used);
            self.store.insert(self.turns_key(merged).number(turn).then(tenant));
            self.put_listed(key, Queue { size: 1, turn, used, held: false }.encode());
        }
    }

    /// To be called before a task enters its ready queue.
    pub(crate) fn before_queueing(&mut self, class: &[u8], tenant: &str, task: Ranked<'_>) {
        for merged in self.covering(class) {
            include(&mut self.touched, &merged.key);
            match self.first(&keys::queue(class, tenant)) {
                Some((rank, _)) if rank <= task.0 => continue,
                Some((rank, id)) => self.store.remove(&self.front_entry(&merged, class, tenant, (rank, &id))),
                None => {}
            }
            self.insert_front(&merged, class, tenant, task, None);
        }
    }

    /// To be called after a task has left its ready queue.
    pub(crate) fn after_unqueueing(&mut self, class: &[u8], tenant: &str, task: Ranked<'_>) {
        for merged in self.covering(class) {
            self.store.remove(&self.front_entry(&merged, class, tenant, task));
            if let Some((rank, id)) = self.first(&keys::queue(class, tenant)) {
                self.insert_front(&merged, class, tenant, (rank, &id), None);
            }
        }
    }

    /// The next task of a tenant in a class, of the kinds that are not held for it. In a merged class, queues whose kind is blocked
    /// are suspended on the way.
    pub(crate) fn next_task(&mut self, candidate: &Class, tenant: &str) -> Option<Front> {
        let limit = keys::tenant_limit(tenant);
        if !candidate.is_merged() {
            let (rank, id) = self.first(&keys::queue(&candidate.key, tenant))?;
            let is_held = self.held_until(&limit, &candidate.kind).is_some();
            return (!is_held).then(|| Front { rank, class: candidate.clone(), id });
        }
        loop {
            let mut fronts = self.first_fronts(candidate, tenant).into_iter();
            let front = fronts.find(|front| self.held_until(&limit, &front.class.kind).is_none())?;
            if self.blocked(&keys::kind_limit(&*front.class.kind)).is_none() {
                return Some(front);
            }
            self.effort -= EFFORT_PER_HELD_QUEUE;
            self.store.remove(&self.front_entry(
                candidate,
                &front.class.key,
                tenant,
                (front.rank, &front.id),
            ));
            self.suspend(candidate, &front.class, tenant);
        }
    }

    /// The first front of a tenant; a page of them if it has holds.
    pub(crate) fn first_fronts(&self, merged: &Class, tenant: &str) -> Vec<Front> {
        let prefix = self.fronts_key(merged, tenant);
        let count = if self.holds(&keys::tenant_limit(tenant)).is_empty() { 1 } else { PAGE_ENTRIES };
        let front = |entry: &Key| {
            let (rank, rest) = keys::split(&prefix, entry);
            let class = Class::parse(rest)?;
            Some(Front { rank, id: rest[class.key.len()..].to_vec(), class })
        };
        self.page(&prefix, count).iter().filter_map(front).collect()
    }

    fn suspended_key(&self, merged: &Class, class: &Class) -> Key {
        self.merged_key(merged.version, merged::SUSPENDED).then(&class.key)
    }

    fn suspend(&mut self, merged: &Class, class: &Class, tenant: &str) {
        let suspended = self.suspended_key(merged, class);
        let is_first = self.first(&suspended).is_none();
        let queue: Queue = self.record(&keys::queue(&class.key, tenant)).unwrap_or_default();
        self.store.insert(suspended.number(queue.turn).then(tenant));
        if is_first {
            self.resume_queue(merged, class);
        }
    }

    /// Follows a change of a queue's turn. An entry with the old one would give its tenant a second turn.
    pub(crate) fn move_suspended(&mut self, class: &Class, tenant: &str, from: u64, to: u64) {
        for merged in self.covering(&class.key) {
            let suspended = self.suspended_key(&merged, class);
            let entry = suspended.clone().number(from).then(tenant);
            if self.page(&entry, 1).contains(&entry) {
                self.store.remove(&entry);
                self.store.insert(suspended.number(to).then(tenant));
            }
        }
    }

    /// Resumes the first suspended queue of a class, or lets all of them wait for the limit of their kind.
    pub(crate) fn resume_queue(&mut self, merged: &Class, class: &Class) {
        let suspended = self.suspended_key(merged, class);
        let Some((turn, tenant)) = self.first(&suspended) else { return };
        let limit = keys::kind_limit(&*class.kind);
        if let Some(until) = self.blocked(&limit) {
            return self.hold(&limit, until, turn, &merged.key.clone().then(&class.key));
        }
        self.store.remove(&suspended.clone().number(turn).then(&tenant));
        let tenant = keys::text(&tenant);
        let queue = keys::queue(&class.key, &tenant);
        if let Some((rank, id)) = self.first(&queue) {
            self.insert_front(merged, &class.key, &tenant, (rank, &id), self.record(&queue).as_ref());
        }
        if self.first(&suspended).is_some() {
            let entry =
                self.merged_key(merged.version, merged::RESUMING).number(self.stamp()).then(&class.key);
            self.store.insert(entry);
        }
    }

    /// Goes on with the next class that is being resumed. Returns whether there was one.
    pub(crate) fn resume_next(&mut self, merged: &Class) -> bool {
        if !merged.is_merged() {
            return false;
        }
        let resuming = self.merged_key(merged.version, merged::RESUMING);
        let Some((stamp, class)) = self.first(&resuming) else { return false };
        self.effort -= EFFORT_PER_HELD_QUEUE;
        self.store.remove(&resuming.number(stamp).then(&class));
        if let Some(class) = Class::parse(&class) {
            self.resume_queue(merged, &class);
        }
        true
    }
}
