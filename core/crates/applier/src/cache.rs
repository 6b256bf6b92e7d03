//! The rows that a client knows of one commit, and the spans of keys in which it knows all rows.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::ops::Bound::{Excluded, Included, Unbounded};

use bytes::Bytes;
use ponos_model::hash::FixedMap;
use ponos_store::rows::{Key, NO_END, Range, Table, Visitor};

use crate::server::{Need, Part, Wanted};

/// About what a row or a span takes beside its bytes.
const OVERHEAD: usize = 128;

/// A row is not known. From this key on, or up to it in a reversed scan, the rows have to be fetched.
#[derive(Debug)]
pub(crate) struct Miss(pub(crate) Key);

/// The value that a write has replaced.
#[derive(Debug)]
pub(crate) enum Before {
    Unknown,
    Known(Option<Bytes>),
}

impl Before {
    pub(crate) fn is(&self, value: Option<&Bytes>) -> bool {
        matches!(self, Self::Known(known) if known.as_ref() == value)
    }
}

/// Keys between two spans.
pub(crate) struct Hole {
    pub(crate) from: Key,
    pub(crate) end: Key,
    /// That of the span that it begins at, or 0.
    pub(crate) readahead: usize,
}

#[derive(Debug)]
struct Row {
    value: Bytes,
    /// The [tick](Cache::tick) at which it was last read or written.
    used: Cell<u64>,
}

#[derive(Clone, Debug)]
struct Span {
    end: Key,
    /// The row limit of the fetch that has reached its end.
    readahead: usize,
}

#[derive(Debug, Default)]
struct Known {
    rows: BTreeMap<Key, Row>,
    /// By their first keys. No two touch.
    spans: BTreeMap<Key, Span>,
}

#[derive(Debug, Default)]
pub(crate) struct Cache {
    tables: FixedMap<Table, Known>,
    /// At least what it takes: only an eviction counts it down for spans.
    bytes: usize,
    tick: u64,
}

/// The key that follows this one.
pub(crate) fn following(key: &[u8]) -> Key {
    key.iter().copied().chain([0]).collect()
}

const fn size(key: &[u8], value: &[u8]) -> usize {
    OVERHEAD + key.len() + value.len()
}

impl Known {
    /// The span that has a key, or ends with it.
    fn span_at(&self, key: &[u8]) -> Option<&Span> {
        let (_, span) = self.spans.range::<[u8], _>((Unbounded, Included(key))).next_back()?;
        (key <= &span.end[..]).then_some(span)
    }

    /// The first key from this one on that is in no span.
    fn known_until<'a>(&'a self, key: &'a [u8]) -> &'a [u8] {
        self.span_at(key).map_or(key, |span| &span.end)
    }

    /// The lowest key from which all are known up to `end`.
    fn known_since<'a>(&'a self, end: &'a [u8]) -> &'a [u8] {
        let before = self.spans.range::<[u8], _>((Unbounded, Excluded(end))).next_back();
        before.filter(|(_, span)| end <= &span.end[..]).map_or(end, |(start, _)| start)
    }

    fn add_span(&mut self, mut start: Key, mut span: Span) {
        while let Some((other_start, other)) =
            self.spans.range::<[u8], _>((Unbounded, Included(&span.end[..]))).next_back()
            && other.end >= start
        {
            let other_start = other_start.clone();
            span.readahead = span.readahead.max(other.readahead);
            span.end = span.end.max(other.end.clone());
            self.spans.remove(&other_start);
            start = start.min(other_start);
        }
        self.spans.insert(start, span);
    }

    /// Forgets that the keys from `from` to before `end` are known.
    fn remove_span(&mut self, from: &Key, end: &Key) {
        while let Some((start, span)) = self.spans.range::<Key, _>(..end).next_back()
            && span.end > *from
        {
            let start = start.clone();
            let span = span.clone();
            self.spans.remove(&start);
            if span.end > *end {
                self.spans.insert(end.clone(), span.clone());
            }
            if start < *from {
                self.spans.insert(start, Span { end: from.clone(), ..span });
            }
        }
    }

    /// Drops the rows that were not used since a tick. It still knows the gaps between runs of such rows, because the server may have
    /// to pass many deleted rows to find those empty again.
    fn evict(&mut self, since: u64) {
        let mut runs: Vec<(Key, Key)> = Vec::new();
        let mut is_in_run = false;
        self.rows.retain(|key, row| {
            let is_cold = row.used.get() < since;
            match runs.last_mut() {
                Some((first, last)) if is_cold && is_in_run && first.first() == key.first() => {
                    last.clone_from(key);
                }
                _ if is_cold => runs.push((key.clone(), key.clone())),
                _ => {}
            }
            is_in_run = is_cold;
            !is_cold
        });
        for (first, last) in runs {
            self.remove_span(&first, &following(&last));
        }
    }

    fn bytes(&self) -> usize {
        let rows: usize = self.rows.iter().map(|(key, row)| size(key, &row.value)).sum();
        rows + self.spans.iter().map(|(start, span)| size(start, &span.end)).sum::<usize>()
    }
}

impl Cache {
    pub(crate) fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, Miss> {
        let known = self.tables.get(&table).ok_or_else(|| Miss(Key::from_slice(key)))?;
        if let Some(row) = known.rows.get(key) {
            row.used.set(self.tick);
            return Ok(Some(row.value.clone()));
        }
        if known.known_until(key) > key { Ok(None) } else { Err(Miss(Key::from_slice(key))) }
    }

    /// Visits the rows of a range as far as they are known.
    pub(crate) fn scan(&self, table: Table, range: Range<'_>, visit: Visitor<'_>) -> Result<(), Miss> {
        let wanted = (range.from, range.end.unwrap_or(NO_END));
        if wanted.0 >= wanted.1 {
            return Ok(());
        }
        let nothing = Known::default();
        let known = self.tables.get(&table).unwrap_or(&nothing);
        let (from, end) = if range.is_reversed {
            (known.known_since(wanted.1).max(wanted.0), wanted.1)
        } else {
            (wanted.0, known.known_until(wanted.0).min(wanted.1))
        };
        let mut rows = known.rows.range::<[u8], _>((Included(from), Excluded(end)));
        while let Some((key, row)) = if range.is_reversed { rows.next_back() } else { rows.next() } {
            row.used.set(self.tick);
            if !visit(key, &row.value) {
                return Ok(());
            }
        }
        if (from, end) == wanted {
            Ok(())
        } else {
            Err(Miss(if range.is_reversed { from } else { end }.into()))
        }
    }

    /// The hole in what it knows that has a key, or follows the span of that key; `None` if it knows nothing of the table.
    pub(crate) fn hole(&self, table: Table, key: &[u8]) -> Option<Hole> {
        let known = self.tables.get(&table)?;
        let from = known.known_until(key);
        let next = known.spans.range::<[u8], _>((Excluded(from), Unbounded)).next();
        let end = next.map_or(NO_END, |(start, _)| start).into();
        Some(Hole { from: from.into(), end, readahead: known.span_at(key).map_or(0, |span| span.readahead) })
    }

    /// Takes in what was read for a need.
    pub(crate) fn fill(&mut self, need: &Need, part: Part) {
        let Need { table, from, end, wanted } = need.clone();
        let (start, span) = match wanted {
            Wanted::Count => return,
            // A row is known without a span.
            Wanted::Row if !part.rows.is_empty() => (end.clone(), Span { end, readahead: 0 }),
            Wanted::Row => (from, Span { end, readahead: 0 }),
            Wanted::Page { is_reversed: true, .. } => (part.cut.unwrap_or(from), Span { end, readahead: 0 }),
            Wanted::Page { rows, .. } => (from, Span { end: part.cut.unwrap_or(end), readahead: rows }),
        };
        for (key, value) in part.rows {
            self.set(table, &key, Some(value));
        }
        let known = self.tables.entry(table).or_default();
        if start < span.end {
            self.bytes += size(&start, &span.end);
            known.add_span(start, span);
        }
    }

    /// Takes in a new table.
    pub(crate) fn add_empty(&mut self, table: Table) {
        self.bytes += size(&[], NO_END);
        self.tables.entry(table).or_default().add_span(Key::new(), Span { end: NO_END.into(), readahead: 0 });
    }

    /// Forgets a dropped table, unless a sweep will still need its rows.
    pub(crate) fn forget_if_empty(&mut self, table: Table) {
        if self.tables.get(&table).is_some_and(|known| known.rows.is_empty()) {
            self.tables.remove(&table);
        }
    }

    /// Takes in a write. Returns what the key had before.
    pub(crate) fn set(&mut self, table: Table, key: &[u8], value: Option<Bytes>) -> Before {
        let known = self.tables.entry(table).or_default();
        let old = match value {
            Some(value) => {
                self.bytes += size(key, &value);
                known.rows.insert(Key::from_slice(key), Row { value, used: Cell::new(self.tick) })
            }
            None => known.rows.remove(key),
        };
        match old {
            Some(old) => {
                self.bytes -= size(key, &old.value);
                Before::Known(Some(old.value))
            }
            None if known.known_until(key) > key => Before::Known(None),
            None => Before::Unknown,
        }
    }

    /// Ends a turn. If it takes more than `limit` bytes, it drops the rows that were not used for longest, until it takes half.
    pub(crate) fn tick(&mut self, limit: usize) {
        self.tick += 1;
        if self.bytes <= limit {
            return;
        }
        let rows = self.tables.values().flat_map(|known| &known.rows);
        let mut uses: Vec<_> = rows.map(|(key, row)| (row.used.get(), size(key, &row.value))).collect();
        uses.sort_unstable();
        let mut kept = 0;
        let newest_dropped = uses.iter().rev().find(|(_, bytes)| {
            kept += bytes;
            kept > limit / 2
        });
        let since = newest_dropped.map_or(0, |(used, _)| used + 1);
        self.tables.values_mut().for_each(|known| known.evict(since));
        self.bytes = self.tables.values().map(Known::bytes).sum();
        if self.bytes > limit - limit / 4 {
            *self = Self::default();
        }
    }

    #[cfg(test)]
    pub(crate) fn bytes(&self) -> usize {
        self.tables.values().map(Known::bytes).sum()
    }
}
