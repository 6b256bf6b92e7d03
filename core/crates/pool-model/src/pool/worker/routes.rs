//! Routes: which worker has a key, among those that run a kind.
//!
//! A worker computes them from the members and stores them, so the machine only looks a slot up. For each group and kind there is
//! a list of version ranges, each with the number of a table. A table has the worker of each slot. Kinds that the same workers
//! run share one, so the tasks of a key meet on one worker.

use std::collections::{BTreeMap, BTreeSet};

use bytes::{BufMut, Bytes};

use super::assign::{self, Candidate};
use crate::pool::keys::{Fields, Key, key, letter, split};
use crate::pool::records::{Member, Spec};
use crate::pool::wire::Wire;
use crate::pool::{SlotId, WorkerId};

/// The lowest and the highest version, and the number of their table.
pub(crate) type Range = ((u32, u32), u64);

fn kind_routes(group: &str, kind: &str) -> Key {
    key(letter::KIND_ROUTES).name(group).then(kind)
}

fn route_table(number: u64) -> Key {
    key(letter::ROUTE_TABLE).number(number)
}

/// The rows of the table of routes, for the workers that are not draining.
#[must_use]
pub fn compute(slots: SlotId, members: &[(WorkerId, Member)]) -> Vec<(Bytes, Bytes)> {
    let mut kinds: BTreeMap<Key, Vec<(Candidate, u32, u32)>> = BTreeMap::new();
    for (worker, Member { group, weight, kinds: served, .. }) in members {
        let candidate = Candidate { node: *worker, weight: *weight };
        for each in served {
            kinds.entry(kind_routes(group, &each.kind)).or_default().push((
                candidate,
                each.lowest,
                each.highest,
            ));
        }
    }
    let (mut tables, mut rows) = (Vec::<Vec<Candidate>>::new(), Vec::new());
    for (key, workers) in kinds {
        let edges =
            workers.iter().flat_map(|(_, lowest, highest)| [u64::from(*lowest), u64::from(*highest) + 1]);
        let edges: Vec<u64> = edges.collect::<BTreeSet<_>>().into_iter().collect();
        let mut ranges: Vec<Range> = Vec::new();
        for pair in edges.windows(2) {
            let (lowest, highest) = (pair[0] as u32, (pair[1] - 1) as u32);
            let serving = workers.iter().filter(|(_, from, to)| *from <= lowest && highest <= *to);
            let candidates: Vec<Candidate> = serving.map(|(candidate, ..)| *candidate).collect();
            if candidates.is_empty() {
                continue;
            }
            let number = tables.iter().position(|known| *known == candidates).unwrap_or_else(|| {
                tables.push(candidates);
                tables.len() - 1
            });
            ranges.push(((lowest, highest), number as u64));
        }
        rows.push((key.into(), ranges.encode()));
    }
    rows.extend(
        (0..).zip(&tables).map(|(number, workers)| (route_table(number).into(), table(slots, workers))),
    );
    rows
}

/// The number of workers in two bytes, their ids, and for each slot the index of its worker in two bytes.
fn table(slots: SlotId, workers: &[Candidate]) -> Bytes {
    let mut table = Vec::new();
    table.put_u16(workers.len() as u16);
    workers.iter().for_each(|worker| table.put_u64(worker.node));
    for owner in assign::owners(0..slots, workers) {
        table.put_u16(workers.iter().position(|worker| Some(worker.node) == owner).unwrap_or(0) as u16);
    }
    table.into()
}

/// The worker that has a task's key in a group. `get` reads the table of routes.
pub fn owner(get: impl Fn(&[u8]) -> Option<Bytes>, group: &str, spec: &Spec) -> Option<WorkerId> {
    let ranges = Vec::<Range>::decode(get(&kind_routes(group, &spec.kind))?)?;
    let (_, number) =
        ranges.iter().find(|((lowest, highest), _)| (lowest..=highest).contains(&&spec.version))?;
    let table = get(&route_table(*number))?;
    let short = |at: usize| Some(usize::from(u16::from_be_bytes(*table.get(at..)?.first_chunk()?)));
    let index = short(2 + 8 * short(0)? + 2 * spec.slot as usize)?;
    Some(split(b"", table.get(2 + 8 * index..)?).0)
}

/// How many slots a worker has, in the table that gives it the most.
#[must_use]
pub fn slots_of(worker: WorkerId, rows: &[(Bytes, Bytes)]) -> usize {
    let count = |(key, table): &(Bytes, Bytes)| {
        let (workers, rest) =
            table.split_first_chunk().filter(|_| key.starts_with(&[letter::ROUTE_TABLE]))?;
        let (ids, indexes) = rest.split_at_checked(8 * usize::from(u16::from_be_bytes(*workers)))?;
        let index = ids.chunks(8).position(|id| id == worker.to_be_bytes())? as u16;
        Some(indexes.chunks(2).filter(|each| *each == index.to_be_bytes()).count())
    };
    rows.iter().filter_map(count).max().unwrap_or(0)
}
