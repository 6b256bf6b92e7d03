//! The limits and pauses of the new parts. A limit that spans them is divided as in a running pool.

use std::collections::BTreeMap;
use std::ops::Range;

use bytes::Bytes;

use super::source::Source;
use crate::pool::command::Command;
use crate::pool::control::limit::placeholder_limit;
use crate::pool::keys::{self, letter};
use crate::pool::machine::apply;
use crate::pool::metering::hold::holds_in;
use crate::pool::parts::Directory;
use crate::pool::parts::balance::{Reading, Survey};
use crate::pool::parts::grant::Ledger;
use crate::pool::records::{Account, Bounds};
use crate::pool::store::{MemoryStore, Store, Table};
use crate::pool::wire::Wire;

/// One round issues the units of a limit, and one receives them. Workers balance whatever further rounds leave.
const BALANCE_ROUNDS: usize = 4;

/// The parts that can have tasks which a limit counts.
pub(super) fn parts_under(directory: &Directory, limit: &[u8]) -> Range<usize> {
    directory.part_of_limit(limit).map_or_else(|| 0..directory.count(), |index| index..index + 1)
}

/// To be called when the parts have their tasks, which get their units first.
pub(super) fn copy(sources: &[Source], directory: &Directory, parts: &mut [MemoryStore], now: u64) {
    let stores = || sources.iter().map(|source| &source.store);
    let rows: BTreeMap<_, _> = stores().flat_map(|store| &store.tables[Table::Limits as usize]).collect();
    // Holds come last, because a new limit would shorten them for release 0.4.0.
    for (name, row) in rows.into_iter().filter(|(_, row)| **row != placeholder_limit()) {
        if let [letter::TIMED_HOLDS, held @ ..] = &name[..] {
            copy_holds(&mut parts[parts_under(directory, held)], held, row, now);
            continue;
        }
        if let [letter::PAUSE, paused @ ..] = &name[..] {
            for part in &mut parts[parts_under(directory, paused)] {
                part.set(Table::Limits, name, Some(row.clone()));
            }
            continue;
        }
        let was_divided = stores().any(|store| store.record::<Ledger>(&keys::ledger(name)).is_some());
        let limit = if was_divided { survey(stores(), name, now).limit() } else { row.clone() };
        let next = stores().map(|store| account(store, name).next).max().unwrap_or(0);
        set_limit(&mut parts[parts_under(directory, name)], name, limit, next, now);
    }
}

/// Only those of handlers: a budget sets its holds again at its next refusal.
fn copy_holds(parts: &mut [MemoryStore], name: &[u8], row: &Bytes, now: u64) {
    for hold in holds_in(Some(row.clone())).into_iter().filter(|hold| hold.budget.is_empty()) {
        let command = Command::Hold((Bytes::copy_from_slice(name), hold));
        parts.iter_mut().for_each(|part| drop(apply(part, now, &[&command])));
    }
}

/// `next` is the time of the rate, so that a burst that is used up stays so.
fn set_limit(parts: &mut [MemoryStore], name: &[u8], limit: Bytes, next: u64, now: u64) {
    if limit.is_empty() {
        return;
    }
    for part in parts.iter_mut() {
        part.set(Table::Accounts, name, Some(Account { next, ..account(part, name) }.encode()));
    }
    // A damaged limit has no units, and goes on pausing its tasks.
    if parts.len() == 1 || Bounds::decode(limit.clone()).is_none() {
        let command = Command::Limit((Bytes::copy_from_slice(name), limit));
        parts.iter_mut().for_each(|part| drop(apply(part, now, &[&command])));
        return;
    }
    let mut writes = survey(parts.iter(), name, now).change(limit);
    for _ in 0..=BALANCE_ROUNDS {
        for (index, grant) in writes {
            apply(&mut parts[index], now, &[&Command::Grant(grant)]);
        }
        writes = survey(parts.iter(), name, now).balance();
    }
}

fn account(store: &MemoryStore, name: &[u8]) -> Account {
    store.get(Table::Accounts, name).and_then(Account::decode).unwrap_or_default()
}

fn survey<'a>(stores: impl Iterator<Item = &'a MemoryStore>, name: &[u8], now: u64) -> Survey {
    let read = |store: &MemoryStore| Reading {
        account: account(store, name),
        ledger: store.get(Table::Records, &keys::ledger(name)).unwrap_or_default(),
        ..Reading::default()
    };
    Survey {
        name: Bytes::copy_from_slice(name),
        parts: stores.map(read).map(Some).collect(),
        now: now * 1_000,
        delay: 0,
    }
}
