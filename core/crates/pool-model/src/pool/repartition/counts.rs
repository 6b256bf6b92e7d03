//! The numbers that do not follow from the tasks: totals, the limit of the archive, and the longest runs.

use super::source::Source;
use crate::pool::NEVER;
use crate::pool::activity::Notes;
use crate::pool::constants::DEFAULT_ARCHIVE_BYTES;
use crate::pool::inspect::archive::Archive;
use crate::pool::inspect::tally::Tally;
use crate::pool::keys::{self, Key};
use crate::pool::store::{MemoryStore, Store, Table};
use crate::pool::wire::Wire;

/// To be called when the parts have their tasks.
pub(super) fn copy(sources: &[Source], parts: &mut [MemoryStore]) {
    copy_totals(sources, parts);
    limit_archives(sources, parts);
    copy_longest_runs(sources, parts);
}

fn tally(store: &MemoryStore, key: &[u8]) -> Tally {
    store.get(Table::Accounts, key).and_then(Tally::decode).unwrap_or_default()
}

fn tally_keys(store: &MemoryStore) -> Vec<Key> {
    store.range(&keys::tally(""), &[], usize::MAX)
}

/// Only their sums are shown, so the first part gets them all.
fn copy_totals(sources: &[Source], parts: &mut [MemoryStore]) {
    // The machine has counted each task as a new one.
    for part in parts.iter_mut() {
        for key in tally_keys(part) {
            let mut counted = tally(part, &key);
            counted.totals().into_iter().for_each(|total| *total = 0);
            part.set(Table::Accounts, &key, Some(counted.encode()));
        }
    }
    let first = &mut parts[0];
    for source in sources {
        for key in tally_keys(&source.store) {
            let mut sums = tally(first, &key);
            for (sum, total) in sums.totals().into_iter().zip(tally(&source.store, &key).totals()) {
                *sum += *total;
            }
            first.set(Table::Accounts, &key, Some(sums.encode()));
            first.insert(key);
        }
    }
}

/// Each part has the default for itself, and a share of a limit that a worker has set.
fn limit_archives(sources: &[Source], parts: &mut [MemoryStore]) {
    let archives: Vec<Archive> =
        sources.iter().filter_map(|source| source.store.record(keys::ARCHIVE)).collect();
    if archives.is_empty() {
        return;
    }
    let is_default = archives.iter().all(|archive| archive.limit == DEFAULT_ARCHIVE_BYTES);
    let total: u64 = archives.iter().map(|archive| archive.limit.min(NEVER)).sum();
    let share =
        if is_default { DEFAULT_ARCHIVE_BYTES } else { total.min(NEVER).div_ceil(parts.len() as u64) };
    for part in parts {
        let mut archive: Archive = part.record(keys::ARCHIVE).unwrap_or_default();
        // A part that has got more than its share keeps it, until a worker sets the limit.
        archive.limit = share.max(2 * archive.plain_bytes.max(archive.workflow_bytes));
        part.put(keys::ARCHIVE, archive.encode());
    }
}

/// The samples in the notes are those of the old parts, and are left behind.
fn copy_longest_runs(sources: &[Source], parts: &mut [MemoryStore]) {
    let notes = sources.iter().filter_map(|source| source.store.record::<Notes>(keys::NOTES));
    let mut longest: Vec<_> = notes.flat_map(|notes| notes.longest).collect();
    longest.sort_by(|one, other| one.kind.cmp(&other.kind).then(other.took.cmp(&one.took)));
    longest.dedup_by(|one, other| one.kind == other.kind);
    if !longest.is_empty() {
        let notes = Notes { longest, ..Notes::default() }.encode();
        parts.iter_mut().for_each(|part| part.put(keys::NOTES, notes.clone()));
    }
}
