//! Queries. They read the server's rows directly, and hold no transaction between round trips.
//!
//! A query notes what it reads. All of that is fetched at one moment, and the query runs again, until it lacks nothing.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_model::error::{Error, Result};
use ponos_store::backend::{Found, Query};
use ponos_store::machine::catalog::CATALOG;
use ponos_store::rows::{Key, NO_END, Range, Snapshot, Table, Visitor};
use ponos_store::transaction::Moment;

use crate::cache::{Cache, following};
use crate::server::{Need, Part, Wanted};

/// The rows that a scan fetches at first if it names no number.
const PAGE_ROWS: usize = 64;
/// The bytes that it fetches at first: a little more than a page of the machine has.
const PAGE_BYTES: usize = 5 << 20;
/// The most rows of the catalog that are remembered.
const HINTS: usize = 4_096;

/// The rows of one fetch.
#[derive(Default)]
pub(crate) struct Rows {
    cache: Cache,
    counts: BTreeMap<Need, usize>,
}

impl Rows {
    pub(crate) fn new(needs: &[Need], parts: Vec<Part>) -> Self {
        let mut rows = Self::default();
        for (need, part) in needs.iter().zip(parts) {
            if need.wanted == Wanted::Count {
                rows.counts.insert(need.clone(), part.count);
            }
            rows.cache.fill(need, part);
        }
        rows
    }
}

/// Rows of the catalog as they were last read. With them a query knows its tables at once, and mostly takes one round trip.
#[derive(Default)]
pub(crate) struct Hints(Mutex<BTreeMap<Key, Bytes>>);

impl Hints {
    /// The rows that a query probably reads.
    pub(crate) fn guess(&self, query: &Query, moment: Moment) -> Vec<Need> {
        let recorder = Recorder::new(None, self);
        drop(query(&recorder, moment));
        recorder.needs.into_inner().into_iter().collect()
    }

    /// Runs a query, or returns all that has to be fetched for its next run.
    pub(crate) fn run(
        &self,
        query: &dyn Fn(&dyn Snapshot, Moment) -> Result<Found>,
        moment: Moment,
        rows: &Rows,
    ) -> Result<Result<Found>, Vec<Need>> {
        let recorder = Recorder::new(Some(rows), self);
        let found = query(&recorder, moment);
        if recorder.has_missed.get() {
            Err(recorder.needs.into_inner().into_iter().collect())
        } else {
            Ok(found)
        }
    }

    fn remember(&self, key: &[u8], row: Option<&Bytes>) {
        let mut hints = self.0.lock();
        if hints.len() >= HINTS {
            hints.clear();
        }
        match row {
            Some(row) => hints.insert(key.into(), row.clone()),
            None => hints.remove(key),
        };
    }
}

/// A snapshot that notes all reads. Without rows, it knows only the hints.
struct Recorder<'a> {
    rows: Option<&'a Rows>,
    hints: &'a Hints,
    needs: RefCell<BTreeSet<Need>>,
    has_missed: Cell<bool>,
}

impl<'a> Recorder<'a> {
    fn new(rows: Option<&'a Rows>, hints: &'a Hints) -> Self {
        Self { rows, hints, needs: RefCell::default(), has_missed: Cell::new(false) }
    }

    fn note<T>(&self, need: Need, found: Option<T>) -> Result<T> {
        self.needs.borrow_mut().insert(need);
        self.has_missed.set(self.has_missed.get() || found.is_none());
        found.ok_or_else(|| Error::internal("the row is not fetched"))
    }
}

fn need_of(table: Table, range: Range<'_>, wanted: Wanted) -> Need {
    Need { table, from: range.from.into(), end: range.end.unwrap_or(NO_END).into(), wanted }
}

impl Snapshot for Recorder<'_> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>> {
        let found = match self.rows {
            Some(rows) => rows.cache.get(table, key).ok(),
            None if table == CATALOG => self.hints.0.lock().get(key).cloned().map(Some),
            None => None,
        };
        if let Some(row) = found.as_ref().filter(|_| table == CATALOG && self.rows.is_some()) {
            self.hints.remember(key, row.as_ref());
        }
        self.note(Need { table, from: key.into(), end: following(key), wanted: Wanted::Row }, found)
    }

    fn scan(&self, table: Table, range: Range<'_>, visit: Visitor<'_>) -> Result<()> {
        let mut rows = 0;
        let mut bytes = 0;
        let mut counting = |key: &[u8], value: &Bytes| {
            rows += 1;
            bytes += key.len() + value.len();
            visit(key, value)
        };
        let found = self.rows.and_then(|fetched| fetched.cache.scan(table, range, &mut counting).ok());
        let growth = if found.is_some() { 1 } else { 4 };
        let expected = if range.expected == 0 { PAGE_ROWS } else { range.expected };
        let wanted = Wanted::Page {
            is_reversed: range.is_reversed,
            rows: expected.max(rows * growth),
            bytes: PAGE_BYTES.max(bytes * growth + 1),
        };
        self.note(need_of(table, range, wanted), found)
    }

    fn count(&self, table: Table, range: Range<'_>) -> Result<usize> {
        let need = need_of(table, range, Wanted::Count);
        let found = self.rows.and_then(|rows| rows.counts.get(&need).copied());
        self.note(need, found)
    }
}
