//! The machine gives the same answers on a cache that is empty, partly filled or tiny as on a whole store.

use std::sync::Arc;

use bytes::Bytes;
use ponos_model::error::Result;
use ponos_pool_model::pool::traffic::Traffic;
use ponos_store::machine::sessions::BatchId;
use ponos_store::machine::{self, Command};
use ponos_store::object::{Kind, Object};
use ponos_store::rows::{Buffer, Key, NO_END, Range, Snapshot, Table, Visitor};
use ponos_store::transaction::Moment;
use proptest::collection::{btree_set, vec};
use proptest::prelude::*;

use crate::applier::Applier;
use crate::batch::{self, Fitness, Header, Outcome, Rank};
use crate::cache::Cache;
use crate::model::Model;
use crate::queue::Admits;
use crate::server::{Commit, Flags, Need, Purpose, Submitted, Wanted};
use crate::turn;

/// A store without rows, whose syncs claim as many tasks as the applier's do.
struct Empty;

impl Snapshot for Empty {
    fn get(&self, _: Table, _: &[u8]) -> Result<Option<Bytes>> {
        Ok(None)
    }

    fn scan(&self, _: Table, _: Range<'_>, _: Visitor<'_>) -> Result<()> {
        Ok(())
    }

    fn tasks_per_sync(&self) -> usize {
        turn::TASKS_PER_SYNC
    }
}

fn fill(cache: &mut Cache, model: &Model, needs: &[Need]) {
    needs
        .iter()
        .zip(model.fetch(0, needs, Purpose::Turn).parts)
        .for_each(|(need, part)| cache.fill(need, part));
}

/// Plays the traffic of a pool through the bytes of batches, with a cache of this size. Each batch runs while the commit of the one
/// before is under way. Returns how many fetches that took.
fn fetches_of_a_pool(seed: u64, cache_bytes: usize) -> usize {
    let pool = Object::new("scope", Kind::Pool, "name", "");
    let mut traffic = Traffic::new(seed);
    let mut model = Model::default();
    let mut applier = Applier::default();
    let mut sent = Commit::default();
    let mut whole = Buffer::default();
    let mut fetches = 0;
    for number in 1..=200 {
        let commands = traffic.step();
        let moment = Moment { now: traffic.now, run: 1 };
        let mut encoded = Vec::new();
        let mut wanted = Vec::new();
        for command in commands {
            ponos_pool_model::pool::machine::apply(&mut traffic.store, traffic.now, &[&command]);
            let command = Command::Pool(pool.clone(), Arc::new(command));
            wanted.push(Ok(machine::apply(Some(&Empty), &mut whole, moment, &command).unwrap().0));
            encoded = batch::append(encoded, &command);
        }
        let header = Header {
            id: BatchId { client: 1, deadline: u64::MAX, number },
            answered: 0,
            fitness: Fitness { rank: Rank::Caller, delay_ms: 0 },
        };
        let submitted = Submitted { data: batch::encode(&header, &encoded), flags: Some(Flags::default()) };
        applier.add_own(vec![batch::decode(&submitted).unwrap()]);
        let is_stored_early = number % 2 == 0;
        assert!(!is_stored_early || model.commit(0, &sent));
        applier.step(moment, Admits::All);
        while applier.draft.is_empty() {
            let needs = applier.take_needs();
            applier.fill(&needs, model.fetch(0, &needs, Purpose::Turn).parts);
            fetches += 1;
            applier.step(moment, Admits::All);
        }
        assert!(is_stored_early || model.commit(0, &sent));
        applier.confirm(sent.mark(), cache_bytes);
        assert!(applier.cache.bytes() <= cache_bytes);
        sent = applier.seal(moment, 2, &[]);
        let (_, message) = sent.messages.iter().find(|(channel, _)| channel.0 == 1).unwrap();
        assert_eq!(batch::decode_outcomes(message), [(header.id, Outcome::Applied(wanted))], "seed {seed}");
    }
    fetches
}

#[test]
#[ignore = "make ci: it is slow"]
fn a_pool_answers_the_same_with_a_cache_of_any_size() {
    for seed in 0..3 {
        let [none, tiny, large] = [0, 8 << 10, 1 << 30].map(|bytes| fetches_of_a_pool(seed, bytes));
        assert!(large < 10 && large < tiny && tiny < none, "{large}, {tiny} and {none} fetches");
        assert!(none < 200 * 6, "a cold turn takes {} fetches", none as f64 / 200.0);
    }
}

const TABLE: Table = Table(9);

#[derive(Clone, Debug)]
enum Action {
    Fetch { from: u8, end: u8, rows: usize, is_reversed: bool },
    Write(u8, bool),
    Evict(usize),
}

fn action() -> impl Strategy<Value = Action> {
    let fetch = (0..16_u8, 0..17_u8, 1..5_usize, any::<bool>());
    prop_oneof![
        3 => fetch.prop_map(|(from, end, rows, is_reversed)| Action::Fetch { from, end, rows, is_reversed }),
        2 => (0..16_u8, any::<bool>()).prop_map(|(key, is_put)| Action::Write(key, is_put)),
        1 => (500..2_000_usize).prop_map(Action::Evict),
    ]
}

/// Keys share their first bytes in fours, so that an eviction has runs.
fn key(number: u8) -> Key {
    if number < 16 { Key::from_slice(&[number / 4, number]) } else { NO_END.into() }
}

fn write(model: &mut Model, number: u8, is_put: bool) {
    let inserted = is_put.then(|| (TABLE, key(number), Bytes::new())).into_iter().collect();
    let after = model.head(0).mark;
    assert!(
        model
            .commit(0, &Commit { after, deleted: vec![(TABLE, key(number))], inserted, ..Commit::default() })
    );
}

proptest! {
    #[test]
    fn the_cache_says_what_the_server_has_or_that_it_does_not_know(
        mut stored in btree_set(0..16_u8, 0..16),
        actions in vec(action(), 1..24),
    ) {
        let mut model = Model::default();
        let mut cache = Cache::default();
        stored.iter().for_each(|number| write(&mut model, *number, true));
        for action in actions {
            match action {
                Action::Fetch { from, end, rows, is_reversed } => {
                    let wanted = Wanted::Page { is_reversed, rows, bytes: usize::MAX };
                    fill(&mut cache, &model, &[Need { table: TABLE, from: key(from), end: key(end), wanted }]);
                    prop_assert!(is_reversed || from >= end || cache.get(TABLE, &key(from)).is_ok());
                }
                Action::Write(number, is_put) => {
                    write(&mut model, number, is_put);
                    cache.set(TABLE, &key(number), is_put.then(Bytes::new));
                    if is_put { stored.insert(number) } else { stored.remove(&number) };
                }
                Action::Evict(limit) => cache.tick(limit),
            }
            for (number, is_reversed) in (0..16).flat_map(|number| [(number, false), (number, true)]) {
                let bound = key(number);
                prop_assert!(cache.get(TABLE, &bound).ok().is_none_or(|row| row.is_some() == stored.contains(&number)));
                let range = if is_reversed { Range { is_reversed, ..Range::between(&[], &bound) } } else { Range::since(&bound) };
                let wanted: Vec<_> =
                    if is_reversed { stored.range(..number).rev().copied().collect() } else { stored.range(number..).copied().collect() };
                let mut found = Vec::new();
                let scanned = cache.scan(TABLE, range, &mut |key, _| {
                    found.push(key[1]);
                    true
                });
                let is_right = if scanned.is_ok() { found == wanted } else { wanted.starts_with(&found) };
                prop_assert!(is_right, "{:?} of {:?}", found, wanted);
            }
        }
    }
}
