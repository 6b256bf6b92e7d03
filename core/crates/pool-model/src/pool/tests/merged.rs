//! Merged classes: a claim from them costs the same for any number of kinds, and chooses as one from single classes does.

use std::cell::Cell;

use bytes::Bytes;
use ponos_model::hash::mix;
use smol_str::{SmolStr, format_smolstr};

use super::super::command::{Add, Command, End, Ending, Open, Reply, Sync};
use super::super::keys::{self, Key};
use super::super::machine::apply;
use super::super::records::{Extension, Header, Member, Routing, SUSPECTS, Served, Session, Spec, Task};
use super::super::store::{MemoryStore, Store, Table};
use super::super::traffic::Traffic;
use super::super::wire::Wire;
use super::super::{BASE_FORMAT, FORMAT, WorkerId};
use super::audit;
use crate::pool::control::limit::Limit;

/// A store that counts the reads of its index.
struct Counting<'a>(&'a mut MemoryStore, &'a Cell<u64>);

impl Store for Counting<'_> {
    fn get(&self, table: Table, key: &[u8]) -> Option<Bytes> {
        self.0.get(table, key)
    }

    fn set(&mut self, table: Table, key: &[u8], value: Option<Bytes>) {
        self.0.set(table, key, value);
    }

    fn clear(&mut self, table: Table) {
        self.0.clear(table);
    }

    fn insert(&mut self, entry: Key) {
        self.0.insert(entry);
    }

    fn remove(&mut self, entry: &[u8]) {
        self.0.remove(entry);
    }

    fn range(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Key> {
        self.1.set(self.1.get() + 1);
        self.0.range(prefix, from, limit)
    }

    fn heartbeat(&self, worker: WorkerId) -> Option<u64> {
        self.0.heartbeat(worker)
    }

    fn set_heartbeat(&mut self, worker: WorkerId, beat: Option<u64>) {
        self.0.set_heartbeat(worker, beat);
    }
}

struct Pool {
    traffic: Traffic,
    reads: Cell<u64>,
    added: u64,
}

fn name(number: u64) -> SmolStr {
    format_smolstr!("{number}")
}

fn spec(kind: u64, tenant: u64) -> Spec {
    Spec { kind: name(kind), tenant: name(tenant), at_once: 1, ..Spec::default() }
}

impl Pool {
    /// The workers 1, 2 and so on, each for its part of the kinds.
    fn new(kinds: u64, workers: u64) -> Self {
        let mut pool = Self { traffic: Traffic::new(0), reads: Cell::new(0), added: 0 };
        pool.apply(&Command::Open(Open::default()));
        for worker in 1..=workers {
            let own = (worker - 1..kinds).step_by(workers as usize);
            let kinds = own.map(|kind| Served { kind: name(kind), lowest: 0, highest: 0 }).collect();
            pool.apply(&Command::Join((
                worker,
                Member { group: "default".into(), weight: 1, kinds, ..Member::default() },
            )));
        }
        pool.apply(&pool.traffic.route());
        pool
    }

    fn apply(&mut self, command: &Command) -> Reply {
        apply(&mut Counting(&mut self.traffic.store, &self.reads), self.traffic.now, &[command])
            .replies
            .remove(0)
    }

    fn add(&mut self, spec: &Spec) {
        self.added += 1;
        let tasks = vec![(name(self.added), Bytes::new())];
        self.apply(&Command::Add(Add { spec: spec.encode(), tasks, ..Add::default() }));
    }

    fn limit(&mut self, name: Key, limit: Limit) -> Reply {
        self.apply(&Command::Limit((name.into(), limit.bounds())))
    }

    fn is_merged(&self) -> bool {
        self.traffic.record::<Extension>(keys::EXTENSION).is_some_and(|it| it.epoch > 0)
    }

    /// Lets a worker end what it claims until it gets nothing. Returns the tasks in the order of their starts.
    fn work(&mut self, worker: WorkerId, capacity: u32) -> Vec<Task> {
        let profile = self.traffic.profile(worker);
        let mut started = Vec::new();
        let mut ends = Vec::new();
        loop {
            let number = self.traffic.record::<Session>(&keys::session(worker)).expect("a member").number + 1;
            let sync =
                Sync { worker, number, profile, capacity, suspects: SUSPECTS, ends, ..Sync::default() };
            let Reply::Synced(synced) = self.apply(&Command::Sync(sync)) else { panic!("it is refused") };
            let tasks: Vec<_> =
                synced.claimed.into_iter().filter_map(|it| Task::decode(it.id, it.head)).collect();
            if tasks.is_empty() && !synced.more {
                return started;
            }
            ends = tasks
                .iter()
                .map(|task| End { claim: task.claim(), ending: Ending::Done, ..End::default() })
                .collect();
            started.extend(tasks);
        }
    }
}

fn one_at_a_time() -> Limit {
    Limit { running: Some(1), ..Limit::default() }
}

/// How often the index is read to run a task. A tenth of the kinds and tenants is limited, and a fifth of the tasks has keys.
fn reads_for_a_task(kinds: u64, tenants: u64, workers: u64) -> u64 {
    const TASKS: u64 = 2_000;
    let mut pool = Pool::new(kinds, workers);
    (0..kinds / 10).for_each(|kind| drop(pool.limit(keys::kind_limit(&*name(kind)), one_at_a_time())));
    (0..tenants / 10)
        .for_each(|tenant| drop(pool.limit(keys::tenant_limit(&*name(tenant)), one_at_a_time())));
    for task in 0..TASKS {
        let routing = if task % 5 == 0 { Routing::Keyed } else { Routing::Shared };
        pool.add(&Spec { routing, key: name(task), ..spec(mix(task) % kinds, mix(task + TASKS) % tenants) });
    }
    pool.reads.set(0);
    let started: usize = (1..=workers).map(|worker| pool.work(worker, 8).len()).sum();
    assert_eq!(started as u64, TASKS);
    pool.reads.get() / TASKS
}

#[test]
#[ignore = "make ci: it is slow"]
fn a_task_costs_about_the_same_for_any_number_of_kinds_tenants_and_limits() {
    let small = reads_for_a_task(1, 1, 1);
    for (kinds, tenants, workers) in [(300, 1, 1), (20, 50, 1), (300, 1_000, 1), (300, 1_000, 10)] {
        let large = reads_for_a_task(kinds, tenants, workers);
        assert!(
            large <= 4 * small,
            "{kinds} kinds, {tenants} tenants, {workers} workers: {large} reads, and {small} with one"
        );
    }
}

#[test]
fn tenants_keep_their_shares_and_their_priorities_across_merged_kinds() {
    let mut pool = Pool::new(30, 1);
    pool.limit(keys::tenant_limit("0"), Limit { weight: 3, ..Limit::default() });
    // The first half fills the merged classes, and the second one enters them.
    for half in [0..300, 300..600] {
        for task in half {
            pool.add(&Spec { priority: (mix(task) % 5) as u8, ..spec(mix(task + 600) % 30, task % 3) });
        }
        let started = pool.work(1, 7);
        assert!(pool.is_merged());
        for (tenant, share) in [("0", 60), ("1", 20), ("2", 20)] {
            let is_own = |task: &&Task| task.spec.tenant == tenant;
            assert_eq!(started[..100].iter().filter(is_own).count(), share);
            assert!(
                started
                    .iter()
                    .filter(is_own)
                    .is_sorted_by_key(|task| (u8::MAX - task.spec.priority, task.head.order))
            );
        }
    }
}

#[test]
fn tenants_share_a_limit_of_a_kind_that_is_always_full() {
    let mut pool = Pool::new(9, 1);
    pool.limit(keys::kind_limit("0"), one_at_a_time());
    pool.limit(keys::tenant_limit("0"), Limit { weight: 3, ..Limit::default() });
    (1..9).for_each(|kind| pool.add(&spec(kind, 9)));
    (0..500).for_each(|task| pool.add(&spec(0, task % 8)));
    let started = pool.work(1, 20);
    assert!(pool.is_merged());
    let starts = |tenant| started[100..200].iter().filter(|task| task.spec.tenant == name(tenant)).count();
    assert_eq!((0..8).map(starts).collect::<Vec<_>>(), [30, 10, 10, 10, 10, 10, 10, 10]);
}

#[test]
fn classes_are_not_merged_while_an_older_release_writes() {
    let mut pool = Pool::new(9, 1);
    for (has_old_write, pause, is_merged) in [(false, 0, true), (true, 9_000, false), (false, 1_000, true)] {
        (0..9).for_each(|kind| pool.add(&spec(kind, 0)));
        if has_old_write {
            pool.apply(&Command::OldWrite(()));
        }
        pool.traffic.now += pause;
        assert_eq!(pool.work(1, 2).len(), 9);
        assert_eq!(pool.is_merged(), is_merged);
        audit::check(&pool.traffic);
    }
}

#[test]
fn the_format_changes_only_when_it_is_needed_and_no_older_release_writes() {
    let mut pool = Pool::new(1, 1);
    pool.apply(&Command::OldWrite(()));
    for (reply, format) in [(Reply::Conflict(()), BASE_FORMAT), (Reply::Done(()), FORMAT)] {
        assert_eq!(pool.limit(keys::tenant_key_limit("acme", "key"), one_at_a_time()), reply);
        assert_eq!(pool.traffic.record::<Header>(keys::HEADER).expect("a header").format, format);
        pool.traffic.now += 60_000;
    }
}
