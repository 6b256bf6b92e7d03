//! The stored entries of a map.
//!
//! An entry is stored under the hash of its key and the key, so the cursor of a scan fits into a number. A long list has its items
//! in segments, so an append costs the same however long the list is.

use bytes::Bytes;
use ponos_model::error::Result;
use ponos_model::hash;
use ponos_model::map::change::Effect;
use ponos_model::map::items;
use ponos_model::map::value::{self, Entry, Shape};

use super::catalog::{self, numbers};
use crate::records::map::{Segments, Stored, decode_entry, segment_name};
use crate::records::{self, corrupt, u64_at};
use crate::rows::{Key, Range};
use crate::transaction::{Limit, Transaction};

/// The tables of a map.
pub(super) const ENTRIES: usize = 0;
pub(super) const SEGMENTS: usize = 1;
pub(super) const CHANGES: usize = 2;

/// The greatest length of a list without segments, and of a segment that more is appended to.
const SEGMENT: usize = 768;

numbers! {
    /// The head of a map.
    struct Head {
        generation,
        revision,
        /// The id of the last change's write.
        writer,
        seq,
        /// The store's run at the last write.
        run,
        /// The number of its entries, expired ones included.
        keys,
        /// The size of its log.
        log_rows,
        log_bytes,
    }
}

pub(super) type Map = catalog::Entry<Head>;

/// The key of the row that has an entry.
pub(super) fn row_key(key: &[u8]) -> Key {
    let mut row = Key::from_slice(&hash::stable(key).to_be_bytes());
    row.extend_from_slice(key);
    row
}

/// The key of the entry in a row.
pub(super) fn key_in(row: &[u8]) -> &[u8] {
    row.get(8..).unwrap_or_default()
}

impl Map {
    pub(super) fn stored(&self, tx: &Transaction<'_>, key: &str) -> Result<Option<Stored>> {
        tx.get(self.tables[ENTRIES], &row_key(key.as_bytes())).as_ref().map(decode_entry).transpose()
    }

    /// An entry with its whole value, expired or not.
    pub(super) fn entry(&self, tx: &Transaction<'_>, key: &str) -> Result<Option<Entry>> {
        self.stored(tx, key)?.map(|stored| self.assemble(tx, key, stored)).transpose()
    }

    pub(super) fn assemble(&self, tx: &Transaction<'_>, key: &str, stored: Stored) -> Result<Entry> {
        match stored {
            Stored::Inline(entry) => Ok(entry),
            Stored::Long(entry, Segments { count, .. }) => {
                let segments: Result<Vec<_>> =
                    (1..=count).map(|number| self.segment(tx, key, number)).collect();
                Ok(Entry { value: segments?.concat().into(), ..entry })
            }
        }
    }

    fn segment(&self, tx: &Transaction<'_>, key: &str, number: u32) -> Result<Bytes> {
        let segment = tx.get(self.tables[SEGMENTS], &segment_name(key.as_bytes(), number));
        segment.ok_or_else(|| corrupt("a list lacks a segment"))
    }

    /// Stores the effect of a revision.
    pub(super) fn apply(&mut self, tx: &mut Transaction<'_>, effect: &Effect, revision: u64) -> Result<()> {
        let Some(key) = effect.key() else {
            self.clear(tx, ENTRIES);
            self.clear(tx, SEGMENTS);
            self.head.keys = 0;
            return Ok(());
        };
        let old = self.stored(tx, key)?;
        let had_entry = old.is_some();
        let old_segments = if let Some(Stored::Long(_, segments)) = &old { segments.count } else { 0 };
        let mut new = self.changed(tx, key, old, effect)?;
        if !matches!(new, Some(Stored::Long(..))) {
            for number in 1..=old_segments {
                tx.delete(self.tables[SEGMENTS], &segment_name(key.as_bytes(), number));
            }
        }
        if let Some(Stored::Inline(entry) | Stored::Long(entry, _)) = &mut new {
            entry.revision = revision;
        }
        self.head.keys = (self.head.keys + u64::from(new.is_some())).saturating_sub(had_entry.into());
        tx.set(self.tables[ENTRIES], &row_key(key.as_bytes()), new.as_ref().map(Stored::encode));
        Ok(())
    }

    /// The entry after an effect, without its new revision.
    fn changed(
        &self,
        tx: &mut Transaction<'_>,
        key: &str,
        old: Option<Stored>,
        effect: &Effect,
    ) -> Result<Option<Stored>> {
        Ok(Some(match (effect, old) {
            (Effect::Put { value, shape, deadline, .. }, _) => {
                Stored::Inline(Entry { value: value.clone(), revision: 0, expires: *deadline, shape: *shape })
            }
            (Effect::Touch { deadline, .. }, Some(mut stored)) => {
                let (Stored::Inline(entry) | Stored::Long(entry, _)) = &mut stored;
                entry.expires = *deadline;
                stored
            }
            (Effect::Remove { items, .. }, Some(stored)) => {
                let entry = self.assemble(tx, key, stored)?;
                Stored::Inline(Entry { value: items::without(&entry.value, items), ..entry })
            }
            (Effect::Append { items, .. }, Some(stored)) => self.append(tx, key, stored, items)?,
            _ => return Ok(None),
        }))
    }

    fn append(&self, tx: &mut Transaction<'_>, key: &str, stored: Stored, more: &Bytes) -> Result<Stored> {
        let table = self.tables[SEGMENTS];
        let (entry, mut segments) = match stored {
            Stored::Inline(entry) if entry.shape != Shape::List || entry.value.len() < SEGMENT => {
                return Ok(Stored::Inline(Entry { value: items::concat(&entry.value, more), ..entry }));
            }
            Stored::Inline(mut entry) => {
                let segments = Segments { count: 1, bytes: entry.value.len() as u32 };
                tx.put(table, &segment_name(key.as_bytes(), 1), std::mem::take(&mut entry.value));
                (entry, segments)
            }
            Stored::Long(entry, segments) => (entry, segments),
        };
        let mut newest = self.segment(tx, key, segments.count)?;
        if newest.len() + more.len() > SEGMENT {
            newest = Bytes::new();
            segments.count += 1;
        }
        segments.bytes += more.len() as u32;
        tx.put(table, &segment_name(key.as_bytes(), segments.count), items::concat(&newest, more));
        Ok(Stored::Long(entry, segments))
    }

    /// About `most` entries from a cursor on, and the next cursor or 0.
    pub(super) fn scan(
        &self,
        tx: &Transaction<'_>,
        cursor: u64,
        most: usize,
    ) -> Result<(Vec<(value::Key, Entry)>, u64)> {
        let limit = Limit::rows(most.max(1));
        let mut rows = Vec::new();
        let mut bytes = 0;
        let mut last_hash = None;
        let mut next = 0;
        tx.scan(
            self.tables[ENTRIES],
            Range::since(&cursor.to_be_bytes()).expecting(most.saturating_add(1)),
            |row, value| {
                let hash = u64_at(row, 0);
                // Keys of one hash share a page, because a cursor cannot point between them.
                if (rows.len() >= limit.rows || bytes >= limit.bytes) && hash != last_hash {
                    next = hash.unwrap_or(0);
                    return false;
                }
                last_hash = hash;
                let stored = decode_entry(value);
                bytes += if let Ok(Stored::Long(_, segments)) = &stored {
                    segments.bytes as usize
                } else {
                    value.len()
                };
                rows.push((records::map::key(key_in(row)), stored));
                true
            },
        );
        let entries = rows.into_iter().map(|(key, stored)| {
            let key = key?;
            let entry = self.assemble(tx, &key, stored?)?;
            Ok((key, entry))
        });
        Ok((entries.collect::<Result<_>>()?, next))
    }
}
