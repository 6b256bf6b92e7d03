//! Claims: which task starts next on a worker. Shares, priorities and limits are all decided here.
//!
//! Tenants take turns, each for as many starts as its share (deficit round robin, Shreedhar and Varghese, 1995). In its turn a
//! tenant starts its task with the lowest rank, of all classes that the worker can run.

use super::super::WorkerId;
use super::super::command::{Claimed, Sync};
use super::super::keys::{self, Class, Fields, Key, RESIDENT};
use super::super::records::{Cause, Queue, SUSPECTS, Session, State, Task};
use super::super::wire::Wire;
use super::{Machine, include};

/// The most tasks in one reply, and about the most bytes. With a page of timers, a full sync then takes Redis about 5 ms at most.
pub(super) const CLAIMS: usize = 24;
const BYTES: usize = 1 << 20;

/// What a worker can still start.
pub(super) struct Room {
    pub(super) tasks: u32,
    pub(super) suspects: u8,
    pub(super) residents: bool,
}

impl Room {
    fn fits(&self, class: &Class) -> bool {
        if class.mode == RESIDENT { self.residents } else { self.tasks > 0 && class.mode <= self.suspects }
    }
}

/// A class that competes for the next start.
struct Candidate {
    class: Class,
    /// Whether it is for another worker, which is idle.
    is_foreign: bool,
}

impl Machine<'_> {
    /// Claims tasks for a worker until it has no room, or none may start.
    pub(super) fn claim(&mut self, sync: &Sync, session: &Session, room: &mut Room) {
        let freed = self.release_freed();
        let mut candidates = self.candidates(sync.worker, session, !freed.is_empty());
        let mut bytes = 0;
        loop {
            candidates.retain(|each| each.is_foreign || room.fits(&each.class));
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
            let is_long = self.synced.claimed.len() >= CLAIMS || bytes >= BYTES;
            if is_long || self.effort <= 0 {
                self.synced.more = true;
                return;
            }
            self.effort -= candidates.len() as i64;
            let tenant = keys::text(&tenant);
            let Some((at, rank, id)) = self.best(&candidates, &tenant) else {
                self.drop_empty_turns(&candidates, &tenant);
                continue;
            };
            if candidates[at].is_foreign {
                self.give_way(&candidates.remove(at).class, &tenant, &freed);
                continue;
            }
            let class = &candidates[at].class;
            let Some(task) = self.listed_task(&keys::queue(&class.key, &tenant), rank, &id) else {
                self.shrink_queue(&class.key, &tenant);
                continue;
            };
            let Some(size) = self.start(task, sync.worker) else { continue };
            bytes += size;
            if class.mode != RESIDENT {
                room.suspects -= class.mode;
                room.tasks = if class.mode == SUSPECTS { 0 } else { room.tasks - 1 };
            }
            self.use_turn(&candidates, &tenant);
        }
    }

    /// The classes with tasks that a worker can run. If a limit was freed, the classes of idle workers compete for it as well.
    fn candidates(&mut self, worker: WorkerId, session: &Session, has_rivals: bool) -> Vec<Candidate> {
        let mut candidates = Vec::new();
        for lane in [keys::worker_lane(worker), keys::group_lane(&session.group)] {
            let prefix = keys::turns(&lane);
            let mut from = prefix.clone();
            while let Some(class) =
                self.store.range(&prefix, &from, 1).pop().and_then(|entry| Class::parse(&entry[1..]))
            {
                from = keys::turns(&class.key).then([u8::MAX]);
                if self.serves(worker, &class) {
                    // What this worker leaves is for the next idle one. For its own lane that would be itself, without end.
                    if class.worker.is_none() {
                        include(&mut self.touched, &class.key);
                    }
                    candidates.push(Candidate { class, is_foreign: false });
                }
            }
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

    /// The candidate with a tenant's next task, and that task's rank and id.
    fn best(&self, candidates: &[Candidate], tenant: &str) -> Option<(usize, u64, Key)> {
        let first = |(at, each): (usize, &Candidate)| {
            let (rank, id) = self.first(&keys::queue(&each.class.key, tenant))?;
            Some((at, rank, id))
        };
        candidates.iter().enumerate().filter_map(first).min_by_key(|(_, rank, _)| *rank)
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
    fn give_way(&mut self, class: &Class, tenant: &str, freed: &[Key]) {
        self.touched.retain(|touched| *touched != class.key);
        self.wake_for(class);
        for limit in [keys::tenant_limit(tenant), keys::kind_limit(&*class.kind)] {
            if freed.contains(&limit) {
                include(&mut self.reserved, &limit);
            }
        }
    }

    /// Starts a ready task and returns the size of its body, unless it has expired, has another worker now, or its key is limited.
    fn start(&mut self, mut task: Task, worker: WorkerId) -> Option<usize> {
        let (rank, key_limit) = (task.head.at, keys::key_limit(&*task.spec.key));
        if (1..=self.now).contains(&task.head.deadline) {
            self.end(task, State::Dead, Cause::Expired);
        } else if self.header.passes > 0 && self.route(&task) != task.head.worker {
            self.make_ready(&mut task, rank);
        } else if let Some(until) = self.blocked(&key_limit).filter(|_| task.head.counts_for_key) {
            self.set_state(&mut task, State::Held, rank, 0);
            self.retry_at(&key_limit, until);
        } else {
            (task.head.fence, task.head.starts) = (self.stamp(), task.head.starts.saturating_add(1));
            self.set_state(&mut task, State::Running, self.now, worker);
            self.hand_over(&task);
            return Some(task.head.size as usize);
        }
        None
    }

    pub(super) fn hand_over(&mut self, task: &Task) {
        let body = self.get(&keys::body(&*task.id)).unwrap_or_default();
        self.synced.claimed.push(Claimed { id: task.id.clone(), head: task.head.encode(), body });
    }

    /// Counts a start against a tenant's turn. After its share, its queues go to the back.
    fn use_turn(&mut self, candidates: &[Candidate], tenant: &str) {
        let share = self.bounds(&keys::tenant_limit(tenant)).map_or(1, |bounds| bounds.share);
        for Candidate { class, .. } in candidates {
            let key = keys::queue(&class.key, tenant);
            let Some(mut queue) = self.record::<Queue>(&key).filter(|queue| !queue.held) else { continue };
            queue.used += 1;
            if queue.used >= share {
                let turns = keys::turns(&class.key);
                self.store.remove(&turns.clone().number(queue.turn).then(tenant));
                (queue.turn, queue.used) = (self.stamp(), 0);
                self.store.insert(turns.number(queue.turn).then(tenant));
            }
            self.put(&key, queue.encode());
        }
    }
}
