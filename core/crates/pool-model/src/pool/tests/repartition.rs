//! Pools of random traffic get other numbers of parts. `PONOS_POOL_SEEDS` sets how many there are.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::super::command::{Add, Command, Open};
use super::super::keys::{self, Key, letter};
use super::super::machine::{apply, wind_down};
use super::super::parts::Directory;
use super::super::records::{Bounds, Head, Header, OWN_ID, Routing, Spec, State};
use super::super::repartition::{Refusal, Stores, repartition};
use super::super::store::{MemoryStore, Store, Table};
use super::super::task::is_shadow;
use super::super::traffic::Traffic;
use super::super::wire::Wire;
use super::{audit, random};
use crate::pool::control::limit::Limit;
use crate::pool::inspect::tally::Tally;

const NOW: u64 = 1_800_000_000_000;

fn single(named: MemoryStore) -> Stores {
    Stores { named, parts: Vec::new() }
}

fn pools(stores: &Stores, now: u64) -> Vec<Traffic> {
    let parts = if stores.parts.is_empty() { std::slice::from_ref(&stores.named) } else { &stores.parts };
    let pool = |store: &MemoryStore| {
        let mut pool = Traffic::new(0);
        pool.store = store.clone();
        pool.now = now;
        pool
    };
    parts.iter().map(pool).collect()
}

/// What has to be the same with any number of parts.
fn contents(pools: &[Traffic]) -> BTreeSet<(Key, Bytes)> {
    let mut rows = BTreeSet::new();
    let mut totals = BTreeMap::<Key, Vec<u64>>::new();
    for pool in pools {
        for task in audit::tasks(pool) {
            let archived = pool.store.get(Table::Records, &keys::archived(task.head.at));
            rows.extend(
                archived
                    .filter(|_| task.head.state.has_ended())
                    .map(|record| (keys::head(&*task.id), record)),
            );
            let head = match task.head.state {
                State::Ready | State::Held => {
                    Head { state: State::Ready, worker: 0, group: "".into(), ..task.head }
                }
                _ => task.head,
            };
            rows.insert((keys::head(&*task.id), head.encode()));
        }
        let records = pool.store.records().iter().filter(|(key, _)| b"bqlnADRSUag".contains(&key[0]));
        let pauses =
            pool.store.tables[Table::Limits as usize].iter().filter(|(key, _)| key[0] == letter::PAUSE);
        rows.extend(records.chain(pauses).map(|(key, value)| (key.clone(), value.clone())));
        let entries = pool.store.index.iter().filter(|entry| b"qENRS".contains(&entry[0]));
        rows.extend(entries.map(|entry| (entry.clone(), "entry".into())));
        for key in pool.entries(&keys::tally("")) {
            let mut tally = Tally::decode(pool.store.get(Table::Accounts, &key).unwrap()).unwrap();
            let sums = totals.entry(key).or_insert_with(|| vec![0; 6]);
            sums.iter_mut().zip(tally.totals()).for_each(|(sum, total)| *sum += *total);
        }
    }
    rows.extend(totals.into_iter().map(|(key, sums)| (key, sums.encode())));
    rows
}

/// Random traffic ties any tasks together, so this does what a refusal says.
fn divisible_pool(seed: u64, spreads_tenants: bool) -> Traffic {
    let mut pool = Traffic::new(seed);
    for _ in 0..250 {
        let commands = pool.step();
        apply(&mut pool.store, pool.now, &commands.iter().collect::<Vec<_>>());
    }
    while let Err(Refusal::Apart(pairs)) =
        repartition(single(pool.store.clone()), 2, spreads_tenants, pool.now)
    {
        for (id, _) in pairs {
            apply(&mut pool.store, pool.now, &[&Command::Cancel(id.clone())]);
            if let Some(task) = pool.task(id) {
                apply(&mut pool.store, pool.now, &[&Command::Delete((task.id, task.head.state))]);
            }
        }
    }
    pool
}

fn check_part(part: &Traffic, index: usize, directory: Option<&Directory>) {
    audit::check(part);
    for task in audit::tasks(part) {
        assert!(task.head.state != State::Running && !is_shadow(&task.id));
        let home = directory.and_then(|directory| Some(directory.part(directory.home_of(&task.spec)?)));
        assert!(home.is_none_or(|home| home == index), "{task:?}");
        if task.head.deadline > part.now && !task.head.state.has_ended() {
            assert!(part.store.index.contains(&keys::timer(
                task.head.deadline,
                keys::Timer::Deadline,
                &*task.id
            )));
        }
    }
}

fn run(seed: u64) {
    let spreads_tenants = seed % 7 < 4;
    let mut old = divisible_pool(seed, spreads_tenants);
    let now = old.now;
    let last_fence = old.record::<Header>(keys::HEADER).unwrap().stamp;
    let mut stores = single(old.store.clone());
    wind_down(&mut old.store, now);
    let expected = contents(&[old]);
    for count in [4, 3, 1] {
        stores = repartition(stores, count, spreads_tenants, now).unwrap();
        let parts = pools(&stores, now);
        assert_eq!(parts.len(), count);
        let found = contents(&parts);
        let difference = found.symmetric_difference(&expected).next();
        assert_eq!(difference.map(|(key, value)| (key.escape_ascii().to_string(), value)), None);
        for (index, part) in parts.into_iter().enumerate() {
            check_part(&part, index, stores.directory().as_ref());
            random::finish(part, last_fence);
        }
    }
}

#[test]
fn a_random_pool_keeps_its_contents_and_all_its_tasks_end_in_the_new_parts() {
    let seeds = std::env::var("PONOS_POOL_SEEDS").map_or(12, |seeds| seeds.parse().expect("a number"));
    for seed in 0..seeds {
        std::panic::catch_unwind(|| run(seed)).unwrap_or_else(|_| panic!("with the seed {seed}"));
    }
}

fn pool_after(commands: &[Command]) -> Stores {
    let mut store = MemoryStore::default();
    apply(&mut store, NOW, &[&Command::Open(Open::default())]);
    apply(&mut store, NOW, &commands.iter().collect::<Vec<_>>());
    single(store)
}

/// Adds a task with an own id, and with a key unless that is empty.
fn add(id: &str, key: &str, after: &[&str]) -> Command {
    let routing = if key.is_empty() { Routing::Shared } else { Routing::Ordered };
    let spec = Spec { routing, key: key.into(), at_once: 1, ..Spec::default() };
    Command::Add(Add {
        spec: (spec, OWN_ID).encode(),
        tasks: vec![(id.into(), Bytes::new())],
        after: after.iter().copied().map(Into::into).collect(),
        ..Add::default()
    })
}

#[test]
fn tied_tasks_with_different_homes_are_refused_with_any_number_of_parts_but_one() {
    let pool = pool_after(&[add("t.first", "a", &[]), add("t.second", "b", &["t.first"])]);
    for count in 2..10 {
        let refusal = repartition(pool.clone(), count, false, NOW).unwrap_err();
        assert_eq!(refusal, Refusal::Apart(vec![("t.second".into(), "t.first".into())]));
    }
    assert!(repartition(pool, 1, false, NOW).is_ok());
}

#[test]
fn two_tasks_with_one_id_are_not_merged() {
    let mut stores = repartition(pool_after(&[]), 2, false, NOW).unwrap();
    for (part, key) in stores.parts.iter_mut().zip(["a", "b"]) {
        apply(part, NOW, &[&add("t.same", key, &[])]);
    }
    assert_eq!(repartition(stores, 1, false, NOW), Err(Refusal::SameId("t.same".into())));
}

#[test]
fn tasks_that_ended_at_one_moment_in_two_parts_get_different_stamps() {
    let mut stores = repartition(pool_after(&[]), 2, false, NOW).unwrap();
    for (part, id) in stores.parts.iter_mut().zip(["t.a", "t.b"]) {
        apply(part, NOW, &[&add(id, "", &[]), &Command::Cancel(id.into())]);
    }
    let stamps = |stores: &Stores| -> BTreeSet<u64> {
        pools(stores, NOW).iter().flat_map(audit::tasks).map(|task| task.head.at).collect()
    };
    assert_eq!(stamps(&stores).len(), 1);
    assert_eq!(stamps(&repartition(stores, 1, false, NOW).unwrap()).len(), 2);
}

#[test]
fn the_grants_of_a_limit_add_up_to_it_and_become_one_again() {
    let name = keys::kind_limit("send");
    let limit = Limit { running: Some(5), waiting: Some(70), ..Limit::default() }.bounds();
    let mut stores = pool_after(&[Command::Limit((name.clone().into(), limit.clone()))]);
    for count in [8, 3, 1] {
        stores = repartition(stores, count, false, NOW).unwrap();
        let grants: Vec<Bounds> =
            pools(&stores, NOW).iter().map(|part| audit::limit(part, &name).0.unwrap()).collect();
        assert_eq!(grants.iter().map(|grant| grant.running).sum::<u64>(), 5);
        assert_eq!(grants.iter().map(|grant| grant.waiting).sum::<u64>(), 70);
    }
    assert_eq!(stores.named.get(Table::Limits, &name), Some(limit));
}

#[test]
fn a_record_of_a_later_release_is_refused() {
    let mut pool = pool_after(&[]);
    pool.named.put(b"%new", Bytes::new());
    assert_eq!(repartition(pool, 2, false, NOW), Err(Refusal::Unknown(b"%new".into())));
}
