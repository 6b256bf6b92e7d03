//! Counts the keys of maps, the events and the tasks in the pages of an export. An export and its import count alike.

use std::collections::{BTreeMap, HashSet};
use std::hash::{BuildHasher, RandomState};

use bytes::Bytes;
use ponos_store::records::export::{KeyType, Page};
use ponos_store::records::{self, batch, u64_at};

use crate::{ObjectInfo, Transfer};

/// Where the head of a stream has its first event: see `lua/stream/begin.lua`.
const CUT_AT: usize = 24;

/// With what the record of a task begins, in formats 2 and 3.
const TASK: &[u8] = b"j";

/// What has been counted so far. Keys come in the order of their names, so a stream's head comes before its events.
#[derive(Default)]
pub struct Contents {
    transfer: Transfer,
    /// By stream, the first event that is not trimmed.
    cuts: BTreeMap<String, u64>,
}

impl Contents {
    /// The result of an export or import that has these contents.
    pub fn summary(&self, objects: Vec<ObjectInfo>, bytes: u64, changed: Vec<ObjectInfo>) -> Transfer {
        Transfer { objects, bytes, changed, ..self.transfer }
    }

    /// Counts the items of a page that are new to `count`.
    pub fn add(&mut self, key: &str, page: &[Bytes], count: &mut ItemCount) {
        let (object, part) = key.rsplit_once(':').unwrap_or_default();
        let (kind, _) = object.split_once(':').unwrap_or_default();
        let cut = self.cuts.get(object).copied().unwrap_or(0);
        let Transfer { keys, events, tasks, .. } = &mut self.transfer;
        for item in page.chunks(count.key_type.width()).filter(|item| count.add(item)) {
            match (kind, part, item) {
                ("m", "h", [field, _]) => *keys += u64::from(records::map::is_key(field)),
                ("s", "i", [field, head]) if field.is_empty() => {
                    self.cuts.insert(object.to_owned(), u64_at(head, CUT_AT).unwrap_or(0));
                }
                // Format 1 has the head of a batch in its value.
                ("s", "log", [_, field, value]) => {
                    *events += events_from(cut, field).or_else(|| events_from(cut, value)).unwrap_or(0);
                }
                ("s", "x", [removed, _]) if decimal(removed) >= Some(cut) => {
                    *events = events.saturating_sub(1);
                }
                ("s", "z", _) => *events += 1,
                // Format 2 has a key for each slot.
                ("w", _, [field, _]) if part == "t" || part.starts_with('j') => {
                    *tasks += u64::from(field.starts_with(TASK));
                }
                _ => {}
            }
        }
    }
}

/// Counts the contents of the pages of one scope, whose keys may take turns.
#[derive(Default)]
pub(crate) struct Tally(BTreeMap<String, ItemCount>);

impl Tally {
    pub(crate) fn add(&mut self, page: &Page, contents: &mut Contents) {
        let count = self.0.entry(page.key.clone()).or_insert_with(|| ItemCount::new(page.key_type));
        contents.add(&page.key, &page.items, count);
    }
}

/// How many events of a batch are not trimmed.
fn events_from(cut: u64, head: &[u8]) -> Option<u64> {
    let head = batch::Head::decode(head)?;
    let trimmed = cut.saturating_sub(head.first.seq);
    Some(u64::from(head.count).saturating_sub(trimmed))
}

fn decimal(word: &[u8]) -> Option<u64> {
    str::from_utf8(word).ok()?.parse().ok()
}

/// Counts the items of one key. A scan may give an item twice.
pub struct ItemCount {
    pub key_type: KeyType,
    /// The hashes of their names.
    seen: HashSet<u64>,
    hasher: RandomState,
    pub count: u64,
}

impl ItemCount {
    pub fn new(key_type: KeyType) -> Self {
        Self { key_type, seen: HashSet::new(), hasher: RandomState::new(), count: 0 }
    }

    /// Returns whether the item is new.
    pub fn add(&mut self, item: &[Bytes]) -> bool {
        let is_new = match (self.key_type, item) {
            (KeyType::Hash, [name, _]) | (KeyType::SortedSet, [_, name]) => {
                self.seen.insert(self.hasher.hash_one(name))
            }
            _ => true,
        };
        self.count += u64::from(is_new);
        is_new
    }
}
