//! Claims: which task starts next on a worker. Shares, priorities and limits are all decided here.
//!
//! In its [turn](super::turns) a tenant starts its task with the lowest rank, of all classes that the worker can run. A few classes
//! are compared one by one; more are [merged](super::merge).

use super::fronts::Front;
use crate::pool::WorkerId;
use crate::pool::checkpoint::EXPIRED;
use crate::pool::command::{Claimed, Sync};
use crate::pool::constants::MAX_CLAIMED_BYTES;
use crate::pool::keys::{self, Class, Fields, Key, RESIDENT};
use crate::pool::machine::{FEW_CLASSES, Machine, include};
use crate::pool::records::{Cause, SUSPECTS, Session, State, Task};
use crate::pool::wire::Wire;

/// What a worker can still start.
pub(crate) struct Capacity {
    pub(crate) tasks: u32,
    pub(crate) suspects: u8,
    pub(crate) residents: bool,
}

impl Capacity {
    fn fits(&self, class: &Class) -> bool {
        if class.mode == RESIDENT {
            self.residents
        } else {
            self.tasks > 0 && class.suspicion() <= self.suspects
        }
    }
}

/// A class that competes for the next start.
struct Candidate {
    class: Class,
    /// Whether it is for another worker, which is idle.
    is_foreign: bool,
}

impl Machine<'_> {
    /// Claims tasks for a worker until it has no capacity, or none may start.
    pub(crate) fn claim(&mut self, sync: &Sync, session: &Session, capacity: &mut Capacity) {
        let freed = self.release_freed();
        let mut candidates = self.candidates(sync, session, capacity, !freed.is_empty());
        let mut bytes = 0;
        loop {
            candidates.retain(|each| each.is_foreign || capacity.fits(&each.class));
            let mut turn: Option<(u64, Key)> = None;
            candidates.retain(|each| {
                let front = self.front(&each.class);
                let has_task = front.is_some();
                turn = turn.take().into_iter().chain(front).min_by_key(|(turn, _)| *turn);
                has_task
            });
            let Some((_, tenant)) = turn.filter(|_| candidates.iter().any(|each| !each.is_foreign)) else {
                return;
            };
            let is_long =
                self.synced.claimed.len() >= self.store.tasks_per_sync() || bytes >= MAX_CLAIMED_BYTES;
            if is_long || self.effort <= 0 {
                self.synced.more = true;
                return;
            }
            self.effort -= candidates.len() as i64;
            let tenant = keys::text(&tenant);
            let Some((at, Front { rank, class, id })) = self.best(&candidates, &tenant) else {
                self.drop_empty_turns(&candidates, &tenant);
                continue;
            };
            if candidates[at].is_foreign {
                self.give_way(&candidates.remove(at).class, &class.kind, &tenant, &freed);
                continue;
            }
            let Some(task) = self.listed_task(&keys::queue(&class.key, &tenant), rank, &id) else {
                self.shrink_queue(&class.key, &tenant, rank, &id);
                continue;
            };
            let Some(size) = self.start(task, sync.worker) else { continue };
            bytes += size;
            if class.mode != RESIDENT {
                capacity.suspects -= class.mode;
                capacity.tasks = if class.mode == SUSPECTS { 0 } else { capacity.tasks - 1 };
            }
            // The turns of a limited kind order its suspended queues.
            if candidates[at].class.is_merged() && self.is_limited(&keys::kind_limit(&*class.kind)) {
                self.use_turn(&class, &tenant);
            }
            for each in &candidates {
                self.use_turn(&each.class, &tenant);
                self.resume_next(&each.class);
            }
        }
    }

    /// The classes of a worker's queue prefixes that have tasks and are not merged. If they are many, they are merged now.
    fn single_classes(&mut self, worker: WorkerId, group: &str) -> Vec<Class> {
        let mut classes = Vec::new();
        for queue_prefix in [keys::worker_queues(worker), keys::group_queues(group)] {
            let prefix = keys::turns(&queue_prefix);
            // Suspects and residents need another capacity than other tasks, so they are never merged.
            let mut from = prefix.clone().then([u8::from(self.is_merged())]);
            while let Some(class) =
                self.store.range(&prefix, &from, 1).pop().and_then(|entry| Class::parse(&entry[1..]))
            {
                if classes.len() == FEW_CLASSES && !self.is_merged() && self.may_merge() {
                    self.merge();
                    return self.single_classes(worker, group);
                }
                from = keys::turns(&class.key).then([u8::MAX]);
                classes.push(class);
            }
        }
        classes
    }

    /// The classes with tasks that a worker can run. If a limit was freed, the classes of idle workers compete for it as well.
    fn candidates(
        &mut self,
        sync: &Sync,
        session: &Session,
        capacity: &Capacity,
        has_rivals: bool,
    ) -> Vec<Candidate> {
        let mut classes = self.single_classes(sync.worker, &session.group);
        classes.retain(|class| self.serves(sync.worker, class));
        // A worker that was woken but is full by now has to pass the wake-up on.
        if self.is_merged() && (capacity.tasks > 0 || self.seat(sync.worker).is_some()) {
            let merged = self.merged_classes(sync.worker, &session.group, sync.profile);
            self.synced.more |= merged.is_none();
            classes.extend(merged.into_iter().flatten());
        }
        let mut candidates = Vec::new();
        for class in classes {
            // What this worker leaves is for the next idle one. For its own queue prefix that would be itself, without end.
            if class.worker.is_none() {
                include(&mut self.touched, &class.key);
            }
            candidates.push(Candidate { class, is_foreign: false });
        }
        let rivals = if has_rivals { self.touched.clone() } else { Vec::new() };
        for class in rivals.iter().filter_map(|key| Class::parse(key)) {
            let is_own = candidates.iter().any(|each| each.class.key == class.key);
            if !is_own && !self.idle_workers(&class, 1).is_empty() {
                candidates.push(Candidate { class, is_foreign: true });
            }
        }
        candidates
    }

    /// The candidate with a tenant's next task, and that task.
    fn best(&mut self, candidates: &[Candidate], tenant: &str) -> Option<(usize, Front)> {
        let front = |(at, each): (usize, &Candidate)| Some((at, self.next_task(&each.class, tenant)?));
        candidates.iter().enumerate().filter_map(front).min_by_key(|(_, front)| front.rank)
    }

    /// Repairs the turns of a tenant that has no tasks, which only damaged records can cause.
    fn drop_empty_turns(&mut self, candidates: &[Candidate], tenant: &str) {
        for Candidate { class, .. } in candidates {
            let turns = keys::turns(&class.key);
            if let Some((turn, name)) = self.first(&turns).filter(|(_, name)| name == tenant.as_bytes()) {
                self.store.remove(&turns.number(turn).then(name));
                self.delete(&keys::queue(&class.key, tenant));
            }
        }
    }

    /// Leaves the next start of the freed limits to the idle worker that has the better task.
    fn give_way(&mut self, class: &Class, kind: &str, tenant: &str, freed: &[Key]) {
        self.touched.retain(|touched| *touched != class.key);
        self.wake_for(class);
        for limit in [keys::tenant_limit(tenant), keys::kind_limit(kind)] {
            if freed.contains(&limit) {
                include(&mut self.reserved, &limit);
            }
        }
    }

    /// Starts a ready task and returns the size of its body, unless it has expired, has another worker now, or its key is limited.
    fn start(&mut self, mut task: Task, worker: WorkerId) -> Option<usize> {
        let rank = task.head.at;
        let blocking = keys::key_limit_of(&task).and_then(|limit| Some((self.blocked(&limit)?, limit)));
        if (1..=self.now).contains(&task.head.deadline) && !self.ask_to_compensate(&mut task, EXPIRED) {
            self.end(task, State::Dead, Cause::Expired);
        } else if self.header.passes > 0 && self.route(&task) != task.head.worker {
            self.make_ready(&mut task, rank);
        } else if let Some((until, key_limit)) = blocking {
            self.set_state(&mut task, State::Held, rank, 0);
            self.wait_for_limit(&key_limit, until);
        } else {
            self.count_start(&mut task);
            task.head.fence = self.stamp();
            self.set_state(&mut task, State::Running, self.now, worker);
            self.hand_over(&task);
            return Some(task.head.size as usize);
        }
        None
    }

    pub(crate) fn hand_over(&mut self, task: &Task) {
        let body = self.get(&keys::body(&*task.id)).unwrap_or_default();
        self.synced.claimed.push(Claimed { id: task.id.clone(), head: task.head.encode(), body });
    }
}
