//! A store that is a copy: what a client knows of a pool that an engine keeps as [cells](super::super::cells).
//!
//! A step is taken on the copy first. What it has changed is written to the engine, on the condition that the copy was right;
//! if it was not, the cells are read again. So the model alone decides what a step does, whoever keeps the pool.
//!
//! The cells of a slot are its jobs (`j` and the id), who has which unique name (`n` and the name), what waits for its
//! residents (`i` and the id of the job) and its schedules (`s` and the name). A job has its place among those of its slot in
//! front, in eight bytes.

use super::super::SlotId;
use super::super::backlog::Change;
use super::super::cells::Cell;
use super::super::job::{Record, Work, resident};
use super::super::pack::{pack, pack_after, unpack};
use super::super::schedule::Schedule;
use super::{Part, Store};

/// The cell of a job.
#[must_use]
pub fn job_cell(id: &str) -> String {
    ["j", id].concat()
}

/// The cell of a unique name, as a task has it.
#[must_use]
pub fn name_cell(name: &str) -> String {
    format!("n{name}")
}

/// The cell of the unique name that the resident of a key has.
#[must_use]
pub fn resident_cell(key: &str) -> String {
    name_cell(&resident(key))
}

/// The cell of what waits for a resident.
#[must_use]
pub fn inbox_cell(id: &str) -> String {
    format!("i{id}")
}

/// The cell of a schedule.
#[must_use]
pub fn schedule_cell(name: &str) -> String {
    format!("s{name}")
}

impl Store {
    /// A copy that knows nothing yet.
    #[must_use]
    pub fn copy() -> Self {
        Self { is_copy: true, ..Self::new(1) }
    }

    /// From now on it knows this slot, which has nothing yet.
    pub fn hold(&mut self, slot: SlotId) {
        let mut part = Part::default();
        part.backlog.changed_names();
        self.parts.insert(slot, part);
    }

    /// It does not know this slot any more.
    pub fn let_go(&mut self, slot: SlotId) {
        self.parts.remove(&slot);
    }

    /// What the engine has in a cell of a slot that it knows. Nothing if the bytes make no sense.
    pub fn put(&mut self, slot: SlotId, name: &str, value: Option<&[u8]>) -> Option<()> {
        let Some(part) = self.parts.get_mut(&slot) else { return Some(()) };
        let (kind, id) = name.split_at_checked(1)?;
        match kind {
            "j" => part.backlog.put(id, read(value, record)?),
            "n" => {
                part.backlog.put_name(id, value)?;
                part.backlog.changed_names(); // who has read it need not write it
            }
            "i" => match read(value, unpack)? {
                Some(inbox) => drop(part.inboxes.insert(id.into(), inbox)),
                None => drop(part.inboxes.remove(id)),
            },
            "s" => match read(value, unpack)? {
                Some(schedule) => drop(part.schedules.insert(id.to_owned(), schedule)),
                None => drop(part.schedules.remove(id)),
            },
            // A pause, or a kind of cell that a later release has added.
            _ => {}
        }
        Some(())
    }

    /// What a cell has to be, as the copy knows it.
    #[must_use]
    pub fn cell(&self, slot: SlotId, name: &str) -> Option<Vec<u8>> {
        let part = self.part(slot)?;
        let (kind, id) = name.split_at_checked(1)?;
        match kind {
            "j" => {
                let record = part.backlog.get(id)?;
                Some(pack_after(&record.seq.to_be_bytes(), record))
            }
            "n" => part.backlog.name(id),
            "i" => part.inboxes.get(id).map(pack),
            _ => part.schedules.get(id).map(pack),
        }
    }

    /// The cells that a step has changed, given the jobs that it says it has; `others` are those that it names itself.
    #[must_use]
    pub fn changed(&mut self, slot: SlotId, changes: &[Change], others: Vec<String>) -> Vec<Cell> {
        let mut names = others;
        let Some(part) = self.parts.get_mut(&slot) else { return Vec::new() };
        names.extend(part.backlog.changed_names().iter().map(|name| name_cell(name)));
        for Change { id, .. } in changes {
            names.push(job_cell(id));
            if part.backlog.get(id).is_some_and(|record| record.spec.work == Work::Resident) {
                names.push(inbox_cell(id));
            }
        }
        names.sort_unstable();
        names.dedup();
        names
            .into_iter()
            .map(|name| (self.cell(slot, &name), name))
            .map(|(value, name)| (name, value))
            .collect()
    }

    /// The cells that have to be known for a step on a job or a name, beside those that are: to be asked for until there are
    /// none.
    #[must_use]
    pub fn missing(&self, slot: SlotId, name: &str) -> Vec<String> {
        let Some(part) = self.part(slot) else { return Vec::new() };
        let Some((kind, id)) = name.split_at_checked(1) else { return Vec::new() };
        match kind {
            // Who wants a name has to know who has it; who writes to a resident, what waits there.
            "n" => {
                part.backlog.holder_of(id).into_iter().flat_map(|id| [job_cell(id), inbox_cell(id)]).collect()
            }
            "j" => {
                let record = part.backlog.get(id);
                let unique = record.and_then(|record| record.spec.unique.as_ref());
                let inbox =
                    record.filter(|record| record.spec.work == Work::Resident).map(|_| inbox_cell(id));
                unique.map(|unique| name_cell(&unique.name)).into_iter().chain(inbox).collect()
            }
            "s" => {
                let last = part.schedules.get(id).and_then(|schedule| schedule.last.as_deref());
                last.map(job_cell).into_iter().collect()
            }
            _ => Vec::new(),
        }
    }
}

/// A value if there is one; nothing if it makes no sense.
fn read<T>(value: Option<&[u8]>, read: impl FnOnce(&[u8]) -> Option<T>) -> Option<Option<T>> {
    match value {
        Some(value) => read(value).map(Some),
        None => Some(None),
    }
}

/// The record in the cell of a job.
#[must_use]
pub fn record(cell: &[u8]) -> Option<Record> {
    let (seq, packed) = cell.split_first_chunk::<8>()?;
    let record: Record = unpack(packed)?;
    Some(Record { seq: u64::from_be_bytes(*seq), ..record })
}

/// The name of a schedule and the schedule, if this is the cell of one.
#[must_use]
pub fn schedule<'a>(name: &'a str, cell: &[u8]) -> Option<(&'a str, Schedule)> {
    Some((name.strip_prefix('s')?, unpack(cell)?))
}
