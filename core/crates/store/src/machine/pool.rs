//! A pool in the store. Its rules are the [machine of pools](ponos_pool_model::pool::machine).

use std::collections::BTreeSet;

use bytes::Bytes;
use ponos_model::error::Result;
use ponos_pool_model::pool::command::{Add, Command, Reply};
use ponos_pool_model::pool::keys::{self, Key};
use ponos_pool_model::pool::store::{Store, Table};
use ponos_pool_model::pool::{WorkerId, machine};

use super::catalog;
use crate::notice::Event;
use crate::object::Object;
use crate::records::u64_at;
use crate::rows::{self, Buffer, Range, Snapshot};
use crate::transaction::{Moment, Transaction};

/// The tables of a pool: first those of [`Table`] in their order, then these.
pub(super) const INDEX: usize = 4;
pub(super) const HEARTBEATS: usize = 5;

pub(super) type Pool = catalog::Entry<()>;

/// The store that the machine of pools sees.
struct Tables<'t, 'a> {
    tx: &'t mut Transaction<'a>,
    pool: &'t Pool,
}

impl Store for Tables<'_, '_> {
    fn get(&self, table: Table, key: &[u8]) -> Option<Bytes> {
        self.tx.get(self.pool.tables[table as usize], key)
    }

    fn set(&mut self, table: Table, key: &[u8], value: Option<Bytes>) {
        self.tx.set(self.pool.tables[table as usize], key, value);
    }

    fn clear(&mut self, table: Table) {
        self.tx.delete_prefix(self.pool.tables[table as usize], &[]);
    }

    fn insert(&mut self, entry: Key) {
        self.tx.put(self.pool.tables[INDEX], &entry, Bytes::new());
    }

    fn remove(&mut self, entry: &[u8]) {
        self.tx.delete(self.pool.tables[INDEX], entry);
    }

    fn range(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Key> {
        entries(self.tx, self.pool.tables[INDEX], Range::since(from.max(prefix)), prefix, limit)
    }

    fn heartbeat(&self, worker: WorkerId) -> Option<u64> {
        u64_at(&self.tx.get(self.pool.tables[HEARTBEATS], &worker.to_be_bytes())?, 0)
    }

    fn set_heartbeat(&mut self, worker: WorkerId, beat: Option<u64>) {
        let beat = beat.map(|beat| beat.to_be_bytes().to_vec().into());
        self.tx.set(self.pool.tables[HEARTBEATS], &worker.to_be_bytes(), beat);
    }

    fn tasks_per_sync(&self) -> usize {
        self.tx.tasks_per_sync()
    }
}

/// The first `limit` entries of a range, as far as they have a prefix.
fn entries(
    tx: &Transaction<'_>,
    index: rows::Table,
    range: Range<'_>,
    prefix: &[u8],
    limit: usize,
) -> Vec<Key> {
    let mut entries = Vec::new();
    let end = rows::end_of_prefix(prefix);
    let range = Range { end: range.end.or_else(|| Some(range.from.max(&end))), ..range };
    tx.scan(index, range.expecting(limit), |entry, _| {
        let is_wanted = entries.len() < limit && entry.starts_with(prefix);
        if is_wanted {
            entries.push(entry.to_vec());
        }
        is_wanted && entries.len() < limit
    });
    entries
}

/// A pool, or an empty one if it does not exist.
fn or_empty(tx: &Transaction<'_>, object: &Object) -> Result<Pool> {
    Pool::find(tx, object).map(Option::unwrap_or_default)
}

pub(super) fn apply(tx: &mut Transaction<'_>, object: &Object, command: &Command) -> Result<Reply> {
    let pool = match (Pool::find(tx, object)?, command) {
        (Some(pool), _) => pool,
        (None, Command::Open(_) | Command::CreateDirectory(_)) => {
            let pool = Pool::create(tx, object);
            pool.save(tx, object);
            pool
        }
        (None, _) => return Ok(Reply::Closed(())),
    };
    Ok(step(tx, object, &pool, |store, now| machine::apply(store, now, &[command])))
}

/// See [`machine::admit`].
pub(super) fn admit(tx: &mut Transaction<'_>, object: &Object, add: &Add) -> Result<Reply> {
    let Some(pool) = Pool::find(tx, object)? else { return Ok(Reply::Closed(())) };
    Ok(step(tx, object, &pool, |store, now| machine::admit(store, now, add)))
}

/// See [`machine::prefetch`].
///
/// # Errors
/// If the snapshot lacks one of these rows.
pub fn prefetch(base: &dyn Snapshot, moment: Moment, object: &Object, worker: WorkerId) -> Result<()> {
    let read = |tx: &mut Transaction<'_>| {
        if let Some(pool) = Pool::find(tx, object)? {
            machine::prefetch(&mut Tables { tx, pool: &pool }, moment.now, worker);
        }
        Ok(())
    };
    Transaction::run(Some(base), &mut Buffer::default(), moment, read).map(drop)
}

/// Runs one command on the tables of a pool, and announces its notices.
fn step(
    tx: &mut Transaction<'_>,
    object: &Object,
    pool: &Pool,
    command: impl FnOnce(&mut dyn Store, u64) -> machine::Applied,
) -> Reply {
    let now = tx.now;
    let mut applied = command(&mut Tables { tx, pool }, now);
    applied.notices.into_iter().for_each(|notice| tx.announce(object, Event::Pool(notice)));
    applied.replies.pop().expect("each command has a reply")
}

pub(super) fn renew(tx: &mut Transaction<'_>, object: &Object, worker: WorkerId, beat: u64) -> Result<bool> {
    let pool = or_empty(tx, object)?;
    let mut tables = Tables { tx, pool: &pool };
    let is_higher = tables.heartbeat(worker).is_some_and(|last| last < beat);
    if is_higher {
        tables.set_heartbeat(worker, Some(beat));
    }
    Ok(is_higher)
}

/// Some values of a table.
pub fn rows(tx: &Transaction<'_>, object: &Object, table: Table, keys: &[Key]) -> Result<Vec<Option<Bytes>>> {
    let table = or_empty(tx, object)?.tables[table as usize];
    Ok(keys.iter().map(|key| tx.get(table, key)).collect())
}

/// A whole table.
pub fn table(tx: &Transaction<'_>, object: &Object, table: Table) -> Result<Vec<(Bytes, Bytes)>> {
    Ok(tx.with_prefix(or_empty(tx, object)?.tables[table as usize], &[]))
}

/// The first `limit` entries of a range of the index, as far as they have a prefix.
pub fn index(
    tx: &Transaction<'_>,
    object: &Object,
    range: Range<'_>,
    prefix: &[u8],
    limit: usize,
) -> Result<Vec<Key>> {
    Ok(entries(tx, or_empty(tx, object)?.tables[INDEX], range, prefix, limit))
}

/// The number of entries in a range of the index.
pub fn count(tx: &Transaction<'_>, object: &Object, range: Range<'_>) -> Result<usize> {
    Ok(tx.count(or_empty(tx, object)?.tables[INDEX], range))
}

/// The heartbeats of all workers.
///
/// With the workers of an earlier read, it reads those and the members by their keys. A scan would pass each old version of a heartbeat
/// that a server still keeps. Only an import stores a heartbeat without a member.
pub fn heartbeats(
    tx: &Transaction<'_>,
    object: &Object,
    known: Option<&[WorkerId]>,
) -> Result<Vec<(WorkerId, u64)>> {
    let tables = or_empty(tx, object)?.tables;
    let Some(known) = known else {
        let rows = tx.with_prefix(tables[HEARTBEATS], &[]);
        return Ok(rows.iter().filter_map(|(worker, beat)| u64_at(worker, 0).zip(u64_at(beat, 0))).collect());
    };
    let members = entries(tx, tables[INDEX], Range::since(keys::MEMBERS), keys::MEMBERS, usize::MAX);
    let members = members.iter().map(|entry| keys::split(keys::MEMBERS, entry).0);
    let workers: BTreeSet<_> = known.iter().copied().chain(members).collect();
    let beat_of = |worker: WorkerId| u64_at(&tx.get(tables[HEARTBEATS], &worker.to_be_bytes())?, 0);
    Ok(workers.into_iter().filter_map(|worker| Some((worker, beat_of(worker)?))).collect())
}
