//! The records and entries that are copied as they are. Each first letter of a key has its rule here.

use std::ops::Range;

use bytes::Bytes;

use super::limits::parts_under;
use super::placement::{self, Placement};
use super::refusal::Refusal;
use super::source::Source;
use crate::pool::history;
use crate::pool::keys::{self, Fields, Timer, letter, part};
use crate::pool::parts::Directory;
use crate::pool::records::{Holder, State, Task};
use crate::pool::store::{MemoryStore, Store};
use crate::pool::wire::Wire;

const RESIDENT: u8 = keys::RESIDENTS[0];
const SCHEDULE: u8 = keys::SCHEDULES[0];
const RETENTION: u8 = keys::OTHER_RETENTION[0];
const TIMER: u8 = keys::TIMERS[0];
/// A cell of format 2 that the migration could not read.
const UNREADABLE_CELL: u8 = b'?';

/// Records and entries of the old workers and the old server.
const OBSOLETE: &[u8] = &[
    keys::MEMBERS[0],
    keys::EXTENSION[0],
    history::KEY[0],
    history::COPY[0],
    letter::SESSION,
    letter::SERVED,
    letter::LOCATION,
    letter::IDLE,
    letter::SIGNALS,
];

/// Those that the new parts get in another way: from the rest of the repartition, or from later claims and sweeps.
const DERIVED: &[u8] = &[
    keys::HEADER[0],
    keys::SETTINGS[0],
    keys::AGE_CURSORS[0],
    keys::ARCHIVE[0],
    keys::DEAD_CURSOR[0],
    keys::NOTES[0],
    keys::PRIORITIES[0],
    keys::SUSPENDED[0],
    State::Ready as u8,
    State::InLine as u8,
    letter::ARCHIVED,
    letter::DEMAND,
    letter::HEAD,
    letter::HOLDS,
    letter::LEDGER,
    letter::MERGED,
    letter::OWN_ID,
    letter::SHARED_RESULT,
    letter::SHELF,
    letter::SHELVED,
    letter::TALLY,
    letter::TIMED_HOLDS,
    letter::TURNS,
];

const NOWHERE: Range<usize> = 0..0;

struct Copier<'a> {
    source: &'a Source,
    placement: &'a Placement,
    directory: &'a Directory,
    parts: &'a mut [MemoryStore],
}

/// To be called when the parts have the heads of all tasks.
pub(super) fn copy(
    source: &Source,
    placement: &Placement,
    directory: &Directory,
    parts: &mut [MemoryStore],
) -> Result<(), Refusal> {
    let mut copier = Copier { source, placement, directory, parts };
    source.store.records().iter().try_for_each(|(key, value)| copier.copy_record(key, value))?;
    source.store.index.iter().try_for_each(|entry| copier.copy_entry(entry))?;
    for task in source.tasks.values().filter(|task| task.head.holds_key) {
        let key = keys::line(&task.spec);
        let line = source.store.records().get(&key).ok_or_else(|| Refusal::DamagedTask(task.id.clone()))?;
        parts[placement[&task.id]].put(&key, line.clone());
    }
    Ok(())
}

fn leave_out(key: &[u8]) -> Result<Range<usize>, Refusal> {
    let is_known = key.first().is_some_and(|first| OBSOLETE.contains(first) || DERIVED.contains(first));
    if is_known { Ok(NOWHERE) } else { Err(Refusal::Unknown(key.to_vec())) }
}

const fn only(index: usize) -> Range<usize> {
    index..index + 1
}

impl Copier<'_> {
    const fn everywhere(&self) -> Range<usize> {
        0..self.parts.len()
    }

    fn with_task(&self, id: impl AsRef<[u8]>) -> Range<usize> {
        self.placement.get(&keys::text(id.as_ref())).copied().map_or(NOWHERE, only)
    }

    fn copy_record(&mut self, key: &[u8], value: &Bytes) -> Result<(), Refusal> {
        let indexes = match key {
            [letter::BODY, id @ ..] => self.with_task(id),
            [letter::ALIAS | letter::TOKEN | RESIDENT, ..] => self.with_task(value),
            [letter::PARTS, ..] => {
                let Some((task, name)) = self.source.owner_of(key) else { return Ok(()) };
                if name.starts_with(part::SHARED_INPUT) {
                    self.share_result(task, value);
                }
                self.with_task(&*task.id)
            }
            [letter::UNIQUE | letter::MERGED_ID, ..] => return self.copy_name(key),
            [SCHEDULE, ..] => only(placement::of_schedule(self.source, self.directory, key)),
            [letter::ASSIGNMENT, tenant @ ..] => parts_under(self.directory, &keys::tenant_limit(tenant)),
            [letter::BUDGET | letter::ON_DEAD | RETENTION, ..] => self.everywhere(),
            [letter::WINDOW | UNREADABLE_CELL, ..] => only(0),
            _ => leave_out(key)?,
        };
        for part in &mut self.parts[indexes] {
            part.put(key, value.clone());
            if self.source.store.index.contains(key) {
                part.insert(key.to_vec());
            }
        }
        Ok(())
    }

    /// The followers that share a result may go to several parts, of which each counts its own.
    fn share_result(&mut self, follower: &Task, key: &[u8]) {
        let Some(result) = self.source.store.records().get(key) else { return };
        let part = &mut self.parts[self.placement[&follower.id]];
        let counter = key.to_vec().then(keys::HOLDERS_SUFFIX);
        let holders: u64 = part.record(&counter).unwrap_or(0);
        part.put(&counter, (holders + 1).encode());
        part.put(key, result.clone());
    }

    fn copy_name(&mut self, key: &[u8]) -> Result<(), Refusal> {
        let holder: Holder = self.source.store.record(key).ok_or_else(|| Refusal::Unknown(key.to_vec()))?;
        // A name that is held for a time can outlast its task, and then nothing says which key that had.
        let is_orphan = holder.until > 0 && !self.placement.contains_key(&holder.id);
        let indexes = if is_orphan { self.everywhere() } else { self.with_task(&*holder.id) };
        for part in &mut self.parts[indexes] {
            // Tasks with different keys can have one name in two old parts.
            if part.record(key).is_none_or(|rival| precedence(part, &rival) < precedence(part, &holder)) {
                part.put(key, holder.encode());
            }
        }
        Ok(())
    }

    fn copy_entry(&mut self, entry: &[u8]) -> Result<(), Refusal> {
        let indexes = match entry {
            [letter::FAILING, id @ ..] => self.with_task(id),
            [letter::FOLLOWERS, ..] => {
                self.source.link(entry).map_or(NOWHERE, |link| self.with_task(&*link.awaited.id))
            }
            [TIMER, ..] => return self.copy_timer(entry),
            // These have come with their records.
            [letter::BUDGET | letter::PARTS | letter::TOKEN | RESIDENT | SCHEDULE, ..] => NOWHERE,
            _ if keys::task_of(entry).is_some() => NOWHERE,
            _ => leave_out(entry)?,
        };
        self.parts[indexes].iter_mut().for_each(|part| part.insert(entry.to_vec()));
        Ok(())
    }

    /// A timer goes where the record of its subject is.
    fn copy_timer(&mut self, entry: &[u8]) -> Result<(), Refusal> {
        let mut subject = Bytes::copy_from_slice(keys::split(keys::TIMERS, entry).1);
        let record = match Timer::read(&mut subject) {
            Some(Timer::Deadline) => keys::head(subject),
            Some(Timer::Name | Timer::Schedule) => subject.to_vec(),
            Some(Timer::Balance | Timer::Limit | Timer::Regroup | Timer::Reroute) => return Ok(()),
            _ => return Err(Refusal::Unknown(entry.to_vec())),
        };
        for part in self.parts.iter_mut().filter(|part| part.records().contains_key(&record)) {
            part.insert(entry.to_vec());
        }
        Ok(())
    }
}

/// Of two holders of a name, it is higher for the one that is likely to keep it for longer.
fn precedence(part: &MemoryStore, holder: &Holder) -> (bool, u64, u64) {
    let head = part.records().get(&keys::head(&*holder.id));
    let task = head.and_then(|head| Task::decode(holder.id.clone(), head.clone()));
    (task.as_ref().is_some_and(Task::holds_name), holder.until, task.map_or(0, |task| task.head.order))
}
