//! Repartition: a pool with another number of parts, as a pure function of its stores.
//!
//! Each old part is wound down, so that no task runs and no work is half done. Then each task gets its new part. Its records are
//! copied as they are, and the machine builds all that is derived from tasks: the index, queues, accounts and the archive.
//!
//! Guarantees: every task is in exactly one new part, with all that belongs to it. Every later fence is above all earlier ones.
//! Data that these rules do not know is refused, not dropped.

mod counts;
mod limits;
mod placement;
mod refusal;
mod rows;
mod source;

pub use self::refusal::Refusal;
use self::source::Source;
use super::command::Command;
use super::inspect::archive::Archived;
use super::parts::Directory;
use super::records::{Header, Task};
use super::store::MemoryStore;
use super::wire::Wire;
use super::{BASE_FORMAT, NEVER, keys, machine};

/// All stores of one pool.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stores {
    /// The one under the user's scope: an ordinary pool, or a directory.
    pub named: MemoryStore,
    /// The parts of that directory, in order.
    pub parts: Vec<MemoryStore>,
}

impl Stores {
    /// `None` for an ordinary pool.
    #[must_use]
    pub fn directory(&self) -> Option<Directory> {
        let records = self.named.records();
        Directory::of_records(records.get(keys::HEADER).cloned(), records.get(keys::SETTINGS).cloned())
    }
}

/// Gives a pool `count` parts, which is at least 1. If it has spread its tenants, it goes on doing so.
pub fn repartition(old: Stores, count: usize, spreads_tenants: bool, now: u64) -> Result<Stores, Refusal> {
    let before = old.directory();
    if before.as_ref().map_or(0, Directory::count) != old.parts.len() {
        return Err(Refusal::OtherParts);
    }
    let stores = if before.is_some() { old.parts } else { vec![old.named] };
    let sources = stores.into_iter().map(|store| Source::new(store, now)).collect::<Result<Vec<_>, _>>()?;
    let directory = Directory {
        settings: sources[0].store.record(keys::SETTINGS).ok_or(Refusal::Unreadable)?,
        parts: count as u32,
        spreads_tenants: spreads_tenants || before.is_some_and(|before| before.spreads_tenants),
    };
    let mut parts = divide(&sources, &directory, now)?;
    if count == 1 {
        return Ok(Stores { named: parts.remove(0), parts });
    }
    let mut named = MemoryStore::default();
    machine::apply(&mut named, now, &[&Command::CreateDirectory(directory.encode())]);
    Ok(Stores { named, parts })
}

fn divide(sources: &[Source], directory: &Directory, now: u64) -> Result<Vec<MemoryStore>, Refusal> {
    let placements = placement::of_all(sources, directory)?;
    let mut parts = vec![empty_part(sources, directory); directory.count()];
    let mut arrivals = vec![Vec::new(); directory.count()];
    for (source, placement) in sources.iter().zip(&placements) {
        for task in source.tasks.values() {
            arrivals[placement[&task.id]].push((source, task));
        }
    }
    for (part, tasks) in parts.iter_mut().zip(arrivals) {
        adopt_tasks(part, tasks, now)?;
    }
    for (source, placement) in sources.iter().zip(&placements) {
        rows::copy(source, placement, directory, &mut parts)?;
    }
    limits::copy(sources, directory, &mut parts, now);
    counts::copy(sources, &mut parts);
    Ok(parts)
}

fn empty_part(sources: &[Source], directory: &Directory) -> MemoryStore {
    let mut header = Header { format: BASE_FORMAT, due: NEVER, ..Header::default() };
    for source in sources {
        header.format = header.format.max(source.header.format);
        header.has_aliases |= source.header.has_aliases;
        header.stamp = header.stamp.max(source.header.stamp);
        header.due = header.due.min(source.header.due);
    }
    // Capacity for the stamps that `adopt_tasks` moves apart.
    header.stamp += sources.iter().map(|source| source.tasks.len() as u64).sum::<u64>();
    let mut part = MemoryStore::default();
    part.put(keys::HEADER, header.encode());
    part.put(keys::SETTINGS, directory.settings.encode());
    if sources.iter().any(|source| source.store.records().contains_key(keys::DEAD_CURSOR)) {
        // Each dead letter has got its task of `on_dead` when its part was wound down.
        part.put(keys::DEAD_CURSOR, header.stamp.encode());
    }
    part
}

fn adopt_tasks(part: &mut MemoryStore, mut tasks: Vec<(&Source, &Task)>, now: u64) -> Result<(), Refusal> {
    tasks.sort_by_key(|(_, task)| task.head.at);
    let mut last_end = 0;
    for (source, task) in tasks {
        if part.records().contains_key(&keys::head(&*task.id)) {
            return Err(Refusal::SameId(task.id.clone()));
        }
        let mut task = task.clone();
        let mut archived: Option<Archived> = None;
        if task.head.state.has_ended() {
            archived = source.store.record(&keys::archived(task.head.at));
            // The archive finds a task by this stamp, and two old parts may have used the same one.
            last_end = task.head.at.max(last_end + 1);
            task.head.at = last_end;
        }
        machine::adopt(part, now, &task, archived.as_ref());
    }
    Ok(())
}
