//! Workers: their membership, their syncs, and waking the idle ones.

use bytes::Bytes;

use super::claim::Capacity;
use crate::pool::command::{Claim, End, Leave, Sync, Synced};
use crate::pool::constants::{IDLE_PAGE_ENTRIES, LOAD_SCALE, PAGE_ENTRIES, SIGNALS_PER_SYNC};
use crate::pool::keys::{self, Class, Fields, RESIDENT, Timer};
use crate::pool::machine::{CONFLICT, DONE, FENCED, Machine, Notice, Reply, Table};
use crate::pool::records::{Member, Served, Session, State};
use crate::pool::task::shadow;
use crate::pool::wire::Wire;
use crate::pool::{NEVER, WorkerId};

impl Machine<'_> {
    pub(crate) fn notify(&mut self, notice: Notice) {
        if !self.notices.contains(&notice) {
            self.notices.push(notice);
        }
    }

    pub(crate) fn session(&self, worker: WorkerId) -> Option<Session> {
        self.record(&keys::session(worker))
    }

    /// Saves a worker that is not idle.
    fn set_busy(&mut self, worker: WorkerId, session: &mut Session) {
        self.store.remove(&std::mem::take(&mut session.idle));
        self.put(&keys::session(worker), session.encode());
    }

    fn change_members(&mut self, worker: WorkerId) {
        self.header.members = self.stamp();
        if self.header.timekeeper == worker {
            self.header.timekeeper = 0;
        }
        self.notify(Notice::Members(()));
    }

    pub(crate) fn join(&mut self, worker: WorkerId, member: &Member) -> Reply {
        if self.session(worker).is_none() {
            self.put(
                &keys::session(worker),
                Session { group: member.group.clone(), ..Session::default() }.encode(),
            );
            self.put_listed(keys::member(worker), member.encode());
            member
                .kinds
                .iter()
                .for_each(|served| self.put(&keys::served(worker, &served.kind), served.encode()));
            self.store.set_heartbeat(worker, Some(self.now));
            self.change_members(worker);
        }
        DONE
    }

    pub(crate) fn drain(&mut self, worker: WorkerId) -> Reply {
        if let Some(mut session) = self.session(worker).filter(|session| !session.draining) {
            session.draining = true;
            self.set_busy(worker, &mut session);
            self.change_members(worker);
        }
        DONE
    }

    pub(crate) fn leave(&mut self, leave: &Leave) -> Reply {
        let worker = leave.worker;
        let Some(beat) = self.store.heartbeat(worker) else { return DONE };
        if leave.beat != NEVER && leave.beat != beat {
            return CONFLICT;
        }
        self.store.set_heartbeat(worker, None);
        if let Some(session) = self.session(worker) {
            self.store.remove(&session.idle);
        }
        let member: Member = self.record(&keys::member(worker)).unwrap_or_default();
        member.kinds.iter().for_each(|served| self.delete(&keys::served(worker, &served.kind)));
        self.leave_seat(worker, &member);
        self.delete(&keys::session(worker));
        self.delete_listed(&keys::member(worker));
        self.change_members(worker);
        if leave.crashed {
            if !leave.location.is_empty() {
                self.put(&keys::location(worker), leave.location.clone());
            }
            // A sync does it, because its reply reports the tasks that are given up.
            self.set_timer(self.now, Timer::Worker, Vec::new().number(worker).then([1]));
        } else {
            self.reclaim(worker, false);
        }
        DONE
    }

    /// Returns some claims of a worker that is gone to their queues.
    pub(crate) fn reclaim(&mut self, worker: WorkerId, crashed: bool) {
        let (prefix, signals) = (keys::claims(worker), self.page(&keys::signals(worker), PAGE_ENTRIES));
        signals.iter().for_each(|signal| self.store.remove(signal));
        let claims = self.page(&prefix, PAGE_ENTRIES);
        for claim in &claims {
            let (fence, id) = keys::split(&prefix, claim);
            let Some(task) = self.listed_task(&prefix, fence, id) else { continue };
            if crashed { self.crash(task) } else { self.requeue(task, 0) }
        }
        if claims.len().max(signals.len()) == PAGE_ENTRIES {
            self.set_timer(self.now, Timer::Worker, Vec::new().number(worker).then([u8::from(crashed)]));
        } else if crashed {
            self.delete(&keys::location(worker));
        }
    }

    /// Ends a run, or else the shadow that its task has left when it was deleted.
    fn end_synced_run(&mut self, end: &End) {
        if self.end_run(end, State::Running) == FENCED && !end.lingers {
            let claim = Claim { id: shadow(end.claim.fence), fence: end.claim.fence };
            self.end_run(&End { claim, ..End::default() }, State::Running);
        }
    }

    pub(crate) fn set_routes(&mut self, members: u64, routes: &[(Bytes, Bytes)]) -> Reply {
        if members != self.header.members {
            return CONFLICT;
        }
        if members != self.header.routed {
            self.store.clear(Table::Routes);
            routes.iter().for_each(|(key, value)| self.store.set(Table::Routes, key, Some(value.clone())));
            self.header.routed = members;
            // A pass that is under way goes on, so that frequent changes do not keep it from its end.
            self.header.passes = if self.header.cursor.is_empty() { 1 } else { 2 };
            self.reroute();
            self.notify(Notice::Members(()));
        }
        DONE
    }

    pub(crate) fn sync(&mut self, sync: &Sync) -> Reply {
        let worker = sync.worker;
        let session = self.session(worker).filter(|session| session.number >= sync.confirmed);
        let Some(mut session) = session else { return FENCED };
        if sync.number <= session.number {
            return CONFLICT;
        }
        session.number = sync.number;
        self.set_busy(worker, &mut session);
        sync.ends.iter().for_each(|end| self.end_synced_run(end));
        if !session.draining {
            if self.header.needs_timekeeper(self.now) {
                self.header.timekeeper = worker;
            }
            self.run_timers();
        }
        let mut capacity =
            Capacity { tasks: sync.capacity, suspects: sync.suspects, residents: sync.residents };
        if session.draining || sync.recovers {
            capacity = Capacity { tasks: 0, suspects: 0, residents: false };
        }
        if sync.recovers {
            self.recover(sync);
        }
        self.claim(sync, &session, &mut capacity);
        if capacity.tasks > 0 && !self.synced.more {
            let running = u64::from(sync.running) + u64::from(sync.capacity - capacity.tasks);
            let load = running * LOAD_SCALE / u64::from(sync.weight.max(1));
            let entry = keys::idle(&session.group).number(load).number(self.stamp()).number(worker);
            (session.idle, session.suspects) = (entry.clone().into(), capacity.suspects);
            self.store.insert(entry);
            self.put(&keys::session(worker), session.encode());
        }
        if self.synced.claimed.is_empty() {
            self.unmerge_if_empty();
        }
        self.read_signals(sync);
        let header = &self.header;
        Reply::Synced(Synced {
            stamp: header.stamp,
            due: header.due,
            members: header.members,
            routed: header.routed,
            done: header.done,
            dead: header.dead,
            keeps_time: header.timekeeper == worker,
            draining: session.draining,
            ..std::mem::take(&mut self.synced)
        })
    }

    /// Hands over the claims of a reply that was lost.
    fn recover(&mut self, sync: &Sync) {
        let prefix = keys::claims(sync.worker);
        for claim in
            self.store.range(&prefix, &prefix.clone().number(sync.seen + 1), self.store.tasks_per_sync())
        {
            let (fence, id) = keys::split(&prefix, &claim);
            if let Some(task) = self.listed_task(&prefix, fence, id) {
                self.hand_over(&task);
            }
        }
        self.synced.more = true;
    }

    /// Adds the worker's signals to the reply. A signal stays until the worker has confirmed a reply with it.
    fn read_signals(&mut self, sync: &Sync) {
        let prefix = keys::signals(sync.worker);
        let signals = self.page(&prefix, SIGNALS_PER_SYNC);
        for signal in &signals {
            match keys::split(&prefix, signal) {
                (stamp, _) if stamp <= sync.signalled => self.store.remove(signal),
                (stamp, id) => {
                    self.synced.signalled = stamp;
                    self.synced.signals.push(keys::text(id));
                }
            }
        }
        self.synced.more |= signals.len() == SIGNALS_PER_SYNC;
    }

    pub(crate) fn serves(&self, worker: WorkerId, class: &Class) -> bool {
        if class.is_merged() {
            return self.seat(worker).is_some_and(|seat| [seat.own, seat.shared].contains(&class.version));
        }
        let served = self.record::<Served>(&keys::served(worker, &class.kind));
        served.is_some_and(|served| (served.lowest..=served.highest).contains(&class.version))
    }

    /// The first workers that are idle, and could start a task of a class.
    pub(crate) fn idle_workers(&self, class: &Class, most: usize) -> Vec<WorkerId> {
        let can_start = |worker: &WorkerId| {
            let has_capacity = |session: Session| match class.mode {
                RESIDENT => !session.draining,
                _ => !session.idle.is_empty() && class.suspicion() <= session.suspects,
            };
            self.serves(*worker, class) && self.session(*worker).is_some_and(has_capacity)
        };
        if let Some(worker) = class.worker {
            return Some(worker).filter(can_start).into_iter().collect();
        }
        let (prefix, mut found) = (keys::idle(&class.group), Vec::new());
        let mut from = prefix.clone();
        loop {
            let entries = self.store.range(&prefix, &from, IDLE_PAGE_ENTRIES);
            let workers =
                entries.iter().map(|entry| keys::split(b"", &entry[entry.len().saturating_sub(8)..]).0);
            found.extend(workers.filter(can_start).take(most - found.len()));
            match entries.get(IDLE_PAGE_ENTRIES - 1).filter(|_| found.len() < most) {
                Some(last) => from = last.clone().then(keys::FIRST),
                None => return found,
            }
        }
    }

    /// Wakes one idle worker for a class. That one wakes the next if it leaves tasks behind.
    pub(crate) fn wake_for(&mut self, class: &Class) {
        let workers = self.idle_workers(class, 2);
        let Some(worker) = workers.first().copied() else { return };
        if let Some(mut session) = self.session(worker).filter(|_| class.mode != RESIDENT) {
            self.set_busy(worker, &mut session);
        }
        self.header.woken = self.stamp();
        self.notify(Notice::Wake(worker));
        workers.get(1).into_iter().for_each(|worker| self.notify(Notice::Standby(*worker)));
    }

    pub(crate) fn wake_touched(&mut self) {
        for class in std::mem::take(&mut self.touched).iter().filter_map(|key| Class::parse(key)) {
            // A busy worker meets the limits of this class in its next claim.
            if !self.idle_workers(&class, 1).is_empty() && self.front(&class).is_some() {
                self.wake_for(&class);
            }
        }
    }
}
