//! Read-ahead of the applier. A fetch holds up all clients, so it also brings the rows that are probably read next.

use std::collections::BTreeMap;

use ponos_store::rows::{Key, NO_END, Table, end_of_prefix};

use crate::cache::{Cache, following};
use crate::server::{Need, Wanted};

/// The rows that a miss fetches at first, and at most once a table is read in order.
const FEWEST: usize = 8;
const MOST: usize = 1_024;
/// The rows that are fetched from the front of a table that is not known at all. Most tables have no more.
const FRONT: usize = 64;
/// The bytes that are fetched for each row that is asked for.
const ROW_BYTES: usize = 1 << 10;

/// The most misses of one run.
pub(crate) const MAX_MISSES: usize = 4_096;
/// About the most rows that one fetch reads ahead.
const MAX_ROWS_PER_FETCH: usize = 8_192;

/// The rows that are worth fetching for a miss.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reach {
    /// Only its own: the reader names all that it will need.
    Row,
    /// Also those that may be read next.
    Neighbours,
    /// At least this many from its key on.
    Rows(usize),
}

pub(crate) type Misses = BTreeMap<(Table, Key), Reach>;

fn page(table: Table, from: Key, end: Key, rows: usize) -> Need {
    Need { table, from, end, wanted: Wanted::Page { is_reversed: false, rows, bytes: rows * ROW_BYTES } }
}

/// A key without the last digits of its number, if it ends with one.
fn stem(key: &[u8]) -> Option<&[u8]> {
    let digits = key.iter().rev().take(3).take_while(|byte| byte.is_ascii_digit()).count();
    (digits > 0).then(|| &key[..key.len() - digits])
}

/// The reads for some misses.
pub(crate) fn needs(cache: &Cache, misses: &Misses) -> Vec<Need> {
    let mut numbered: BTreeMap<_, usize> = BTreeMap::new();
    for ((table, key), _) in misses.iter().filter(|(_, reach)| **reach == Reach::Neighbours) {
        stem(key).into_iter().for_each(|stem| *numbered.entry((*table, stem)).or_default() += 1);
    }
    numbered.retain(|_, count| *count > 1);
    let mut needs = Vec::new();
    let mut scans = Vec::new();
    for ((table, key), reach) in misses {
        let is_numbered = || stem(key).is_some_and(|stem| numbered.contains_key(&(*table, stem)));
        match reach {
            Reach::Rows(expected) => scans.push((*table, key, *expected)),
            Reach::Neighbours if !is_numbered() => scans.push((*table, key, 0)),
            _ if cache.hole(*table, key).is_none() => scans.push((*table, key, 0)),
            _ => needs.push(Need {
                table: *table,
                from: key.clone(),
                end: following(key),
                wanted: Wanted::Row,
            }),
        }
    }
    let share = (MAX_ROWS_PER_FETCH / (scans.len() + numbered.len()).max(1)).clamp(1, MOST);
    for (table, key, expected) in scans {
        needs.extend(in_order(cache, table, key, expected, share));
    }
    // The tasks of a batch start by their numbers, but their ids sort by digits. So all of them are fetched at once.
    for (table, stem) in numbered.into_keys() {
        let from = cache.hole(table, stem).map_or_else(|| stem.into(), |hole| hole.from);
        needs.push(page(table, from, end_of_prefix(stem), share));
    }
    needs
}

/// Reads from a key on, and further each time that the last read has ended there: tasks mostly start in the order of their ids.
fn in_order(cache: &Cache, table: Table, key: &Key, expected: usize, share: usize) -> Vec<Need> {
    let rows = |ahead: usize| expected.clamp(ahead.min(share), MOST);
    match cache.hole(table, key) {
        Some(hole) => vec![page(table, hole.from, hole.end, rows(FEWEST.max(hole.readahead * 4)))],
        None => vec![
            page(table, Key::new(), key.clone(), FRONT.min(share)),
            page(table, key.clone(), NO_END.into(), rows(FRONT)),
        ],
    }
}
