//! The machine under random commands. `PONOS_POOL_SEEDS` sets how many runs there are.

use std::collections::BTreeSet;

use super::super::command::{Claim, Command, End, Ending, Leave, Notice, Reply, Sync};
use super::super::keys::{self, Fields};
use super::super::machine::{Applied, apply};
use super::super::records::{Header, Member, SUSPECTS, Served, Session, State, Task};
use super::super::retention::Retention;
use super::super::store::Table;
use super::super::traffic::Traffic;
use super::super::{NEVER, WorkerId};
use super::audit;

/// How long a reservation of a limit lasts, in milliseconds.
const RESERVED: u64 = 25;

/// A pool with what the test has seen of it.
struct Watched {
    pool: Traffic,
    fence: u64,
    /// Workers that were woken, or told to come back, and have not synced since.
    called: BTreeSet<WorkerId>,
}

impl Watched {
    fn apply(&mut self, commands: &[Command]) -> Applied {
        let applied = apply(&mut self.pool.store, self.pool.now, &commands.iter().collect::<Vec<_>>());
        for (command, reply) in commands.iter().zip(&applied.replies) {
            let (Command::Sync(sync), Reply::Synced(synced)) = (command, reply) else { continue };
            if synced.more {
                self.called.insert(sync.worker)
            } else {
                self.called.remove(&sync.worker)
            };
            let claimed = synced.claimed.iter().filter(|_| !sync.recovers);
            let tasks: Vec<_> =
                claimed.filter_map(|task| Task::decode(task.id.clone(), task.head.clone())).collect();
            assert!(tasks.iter().filter(|task| !task.is_resident()).count() <= sync.capacity as usize);
            for task in tasks {
                assert!(task.head.fence > std::mem::replace(&mut self.fence, task.head.fence), "fences rise");
                assert!(commands.len() > 1 || !audit::was_paused(&self.pool, &task), "{task:?} is paused");
                for name in
                    keys::limits_of(&task).iter().filter(|name| commands.len() == 1 && *name != keys::POOL)
                {
                    let (bounds, account) = audit::limit(&self.pool, name);
                    assert!(
                        bounds.is_none_or(|it| !it.paused && account.running <= it.running),
                        "{task:?} breaks a limit"
                    );
                }
            }
        }
        self.called.extend(
            applied
                .notices
                .iter()
                .filter_map(|notice| if let Notice::Wake(worker) = notice { Some(*worker) } else { None }),
        );
        if applied.notices.contains(&Notice::Members(())) {
            self.called.extend(self.pool.store.heartbeats.keys());
        }
        applied
    }

    fn sync(&mut self, worker: WorkerId, sync: Sync) {
        let number =
            self.pool.record::<Session>(&keys::session(worker)).map_or(0, |session| session.number) + 1;
        let profile = self.pool.profile(worker);
        let sync =
            Sync { worker, number, profile, suspects: SUSPECTS, residents: true, signalled: NEVER, ..sync };
        self.called.remove(&worker);
        self.apply(&[Command::Sync(sync)]);
    }

    /// Whether a task waits beside an idle worker because one of its limits is reserved for a better task, for a moment.
    fn has_reservation(&self) -> bool {
        let Some((task, _)) = audit::unused_capacity(&self.pool) else { return false };
        let ends_at = |time| {
            let timer = keys::TIMERS.to_vec().number(time).then(b"L");
            keys::limits_of(&task)
                .iter()
                .any(|limit| self.pool.store.index.contains(&timer.clone().then(limit)))
        };
        (self.pool.now + 1..=self.pool.now + RESERVED).any(ends_at)
    }

    /// Lets each worker with capacity sync once, and then only those that are called. No task may be left beside an idle worker.
    fn check_wake_ups(&mut self, add: &Command) {
        let sync = |capacity| Sync { capacity, ..Sync::default() };
        self.called = self.pool.store.heartbeats.keys().copied().collect();
        for is_first in [true, false] {
            loop {
                let header: Header = self.pool.record(keys::HEADER).unwrap_or_default();
                let is_active = |worker: &u64| {
                    self.pool.record::<Session>(&keys::session(*worker)).is_some_and(|it| !it.draining)
                };
                let timekeeper = self
                    .pool
                    .store
                    .heartbeats
                    .keys()
                    .copied()
                    .find(is_active)
                    .filter(|_| header.due <= self.pool.now);
                match self.called.first().copied().or(timekeeper) {
                    Some(worker) => self.sync(worker, sync(2)),
                    None if self.has_reservation() => self.pool.now += RESERVED,
                    None => break,
                }
            }
            assert_eq!(audit::unused_capacity(&self.pool), None);
            if is_first {
                self.apply(std::slice::from_ref(add));
            }
        }
    }

    /// Replaces the workers by ones that run everything, lifts the limits, and lets all tasks end and be deleted.
    fn empty(&mut self) {
        let workers = self.pool.store.heartbeats.keys();
        let mut commands: Vec<_> = workers
            .map(|worker| {
                Command::Leave(Leave { worker: *worker, beat: NEVER, crashed: true, location: "pod".into() })
            })
            .collect();
        let limits = self.pool.store.tables[Table::Limits as usize].keys();
        commands.extend(limits.map(|name| Traffic::lift(name)));
        commands.extend(
            self.pool.entries(keys::SCHEDULES).into_iter().map(|key| Command::Unschedule(key.into())),
        );
        let kinds: Vec<_> =
            (0..3).map(|at| Served { kind: format!("kind{at}").into(), lowest: 0, highest: 9 }).collect();
        for (worker, group) in [(10, "default"), (11, "other")] {
            commands.push(Command::Join((
                worker,
                Member { group: group.into(), weight: 1, kinds: kinds.clone(), ..Member::default() },
            )));
        }
        self.apply(&commands);
        self.apply(&[self.pool.route()]);
        let rows = (0..3).map(|at| keys::retention("default", &format!("kind{at}")));
        for row in rows.chain([keys::OTHER_RETENTION.to_vec()]) {
            self.apply(&[self.pool.retain(&row, &Retention::default())]);
        }
        for _ in 0..1_000 {
            self.pool.now += 61_000;
            self.apply(&[Command::Sweep(Retention::default())]);
            let tasks = audit::tasks(&self.pool);
            let stuck = tasks
                .iter()
                .filter(|task| matches!(task.head.state, State::Parked | State::Open | State::Waiting));
            // A second cancel leaves a task alone that compensates, so that one has to run.
            let end = |task: &Task| {
                let completion = End { claim: task.claim(), ending: Ending::Done, ..End::default() };
                [
                    Command::Cancel(task.id.clone()),
                    Command::RunNow(task.id.clone()),
                    Command::Complete(completion),
                ]
            };
            self.apply(&stuck.flat_map(end).collect::<Vec<_>>());
            for worker in [10, 11] {
                let own = tasks
                    .iter()
                    .filter(|task| task.head.state == State::Running && task.head.worker == worker);
                let end = |task: &Task| End {
                    claim: Claim { id: task.id.clone(), fence: task.head.fence },
                    ending: Ending::Done,
                    ..End::default()
                };
                self.sync(worker, Sync { capacity: 500, ends: own.map(end).collect(), ..Sync::default() });
            }
            if tasks.is_empty()
                && self.pool.entries(keys::TIMERS).is_empty()
                && self.pool.entries(b"O").is_empty()
            {
                return;
            }
        }
        panic!("these never end: {:?}", audit::tasks(&self.pool).first());
    }
}

fn run(seed: u64) -> BTreeSet<u8> {
    let (mut watched, mut seen) =
        (Watched { pool: Traffic::new(seed), fence: 0, called: BTreeSet::new() }, BTreeSet::new());
    for step in 0..400 {
        let commands = watched.pool.step();
        match commands.first() {
            Some(add @ Command::Add(_)) if step > 20 && step % 8 == 0 => watched.check_wake_ups(add),
            _ => drop(watched.apply(&commands)),
        }
        if step % 20 == 0 {
            audit::check(&watched.pool);
            seen.extend(watched.pool.store.index.iter().map(|entry| entry[0]));
        }
    }
    finish(watched.pool, watched.fence);
    seen
}

/// Lets all tasks end, with fences above this one, and checks that they leave no trace.
pub(super) fn finish(pool: Traffic, fence: u64) {
    let mut watched = Watched { pool, fence, called: BTreeSet::new() };
    watched.empty();
    audit::check(&watched.pool);
    // Only the header, the settings (also of the archive and of `on_dead`), the retention,
    // the assignments, the tallies, the notes, the priorities, the budgets, the records of grants and the workers are left.
    let records = watched.pool.store.tables[Table::Records as usize]
        .keys()
        .filter(|key| !b"HXCgFGaKMwYIUVQZ$".contains(&key[0]));
    let entries = watched.pool.store.index.iter().filter(|entry| !b"MiTvP$".contains(&entry[0]));
    let accounts = watched.pool.store.tables[Table::Accounts as usize].keys().filter(|key| key[0] != b'T');
    let left: Vec<_> =
        records.chain(entries).chain(accounts).map(|key| key.escape_ascii().to_string()).collect();
    assert_eq!(left, [""; 0]);
}

#[test]
#[ignore = "make ci: it is slow"]
fn random_commands_keep_the_store_consistent_and_all_tasks_end_without_a_trace() {
    let seeds = std::env::var("PONOS_POOL_SEEDS").map_or(100, |seeds| seeds.parse().expect("a number"));
    let mut seen = BTreeSet::new();
    for seed in 0..seeds {
        seen.extend(
            std::panic::catch_unwind(|| run(seed)).unwrap_or_else(|_| panic!("with the seed {seed}")),
        );
    }
    assert!(
        b"bdywlruapocxhfsRSemNEJ$~".iter().all(|letter| seen.contains(letter)),
        "the commands reach every state"
    );
}
