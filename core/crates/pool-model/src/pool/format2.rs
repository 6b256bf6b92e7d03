//! The conversion of a pool of format 2 into [imports](Import).
//!
//! Format 2 has a *board* with the settings, limits and groups, and a hash of *cells* for each slot: `j` and a task's name, `i`
//! and a resident's, `n` and a unique name, `s` and a schedule's. A task keeps its id, which is its slot and its name.
//!
//! The result depends only on the stored data. So any number of clients can migrate at once, and each can begin again.

mod records;
mod tasks;

use std::collections::BTreeMap;

use bytes::Bytes;
use smol_str::{SmolStr, format_smolstr};

use super::command::{Import, Row};
use super::control::limit::Limit;
use super::keys::{self, Fields, Key, Timer};
use super::pack::unpack;
use super::produce::schedule::Schedule;
use super::records::{Holder, Schedule as Record, Settings, Spec};
use super::store::Table;
use super::wire::Wire;
use super::{NEVER, SlotId, TaskId, WorkerId};

/// The worker that stands for all workers of format 2. Its eviction is no crash of its tasks.
pub const OLD_WORKERS: WorkerId = 1;

/// The cell of the board that names a later format. Clients of format 2 cannot read a board that has it.
pub const FORMAT_CELL: &[u8] = b"f";
/// The cell whose change makes those clients read the board again.
pub const VERSION_CELL: &[u8] = b"v";
/// The cell with the groups of tenants, behind their version.
pub const ASSIGNMENTS_CELL: &[u8] = b"t";
/// A version of the assignments that no client knows, so that its new tasks are refused.
pub const FENCED_VERSION: u64 = 1 << 52;
/// The beginning of a worker's cell.
pub const MEMBER_PREFIX: &[u8] = b"m";

/// The fields of a hash.
pub type Cells = BTreeMap<String, Bytes>;

/// A migration in progress.
#[derive(Debug)]
pub struct Migration {
    /// The settings of the pool.
    pub settings: Settings,
    /// The cells that are unreadable. Each is kept as the record `?` and its name.
    pub unreadable: Vec<String>,
    groups: Vec<String>,
    /// The counters of limits and batches.
    meters: Cells,
    /// Tasks that wait for others: they are imported last, when their predecessors are there.
    blocked: Vec<tasks::Blocked>,
    /// The tasks of each batch by position, and whether each has failed.
    batches: BTreeMap<String, BTreeMap<usize, (TaskId, bool)>>,
}

/// The settings on a board, and its groups of workers.
fn read_settings(cell: &[u8]) -> Option<(Settings, Vec<String>)> {
    let ((slots, lease), (codec, groups)): ((SlotId, u64), (SmolStr, _)) = unpack(cell)?;
    slots.is_power_of_two().then_some((Settings { slots, lease, codec }, groups))
}

fn row(table: Table, key: Key, value: impl Into<Bytes>) -> Row {
    Row { table, key: key.into(), value: value.into() }
}

impl Import {
    fn put(&mut self, key: Key, value: impl Into<Bytes>) {
        self.rows.push(row(Table::Records, key, value));
    }

    fn put_listed(&mut self, key: Key, value: impl Into<Bytes>) {
        self.entries.push(key.clone().into());
        self.put(key, value);
    }
}

impl Migration {
    /// Begins with a board; nothing if its settings are unreadable. A pool that has lost its board gets `settings`.
    #[must_use]
    pub fn new(board: &Cells, meters: Cells, settings: Settings) -> Option<Self> {
        let (settings, groups) =
            board.get("g").map_or(Some((settings, Vec::new())), |cell| read_settings(cell))?;
        let (unreadable, blocked, batches) = Default::default();
        Some(Self { settings, unreadable, groups, meters, blocked, batches })
    }

    fn keep_unreadable(&mut self, name: String, cell: &Bytes) -> Import {
        let mut import = Import::default();
        import.put(keys::key(b'?').then(&name), cell.clone());
        self.unreadable.push(name);
        import
    }

    /// Converts the limits, and the assignments of tenants.
    pub fn board(&mut self, board: &Cells) -> Vec<Import> {
        let convert = |(name, cell): (&String, &Bytes)| {
            let rows = if name == "t" { assignments(cell) } else { limit(name.strip_prefix('l')?, cell) };
            let import = rows.map(|rows| Import { rows, ..Import::default() });
            Some(import.unwrap_or_else(|| self.keep_unreadable(name.clone(), cell)))
        };
        board.iter().filter_map(convert).collect()
    }

    /// Converts a slot, but for the tasks that wait for others.
    pub fn slot(&mut self, slot: SlotId, cells: &Cells) -> Vec<Import> {
        let mut imports = self.tasks(slot, cells);
        for (name, cell) in cells {
            let import = match name.split_at_checked(1) {
                Some(("s", name)) => self.schedule(slot, name, cell),
                Some(("n", name)) => unique_name(slot, name, cell, cells),
                _ => continue,
            };
            imports.push(import.unwrap_or_else(|| self.keep_unreadable(format!("{slot}.{name}"), cell)));
        }
        imports
    }

    fn schedule(&self, slot: SlotId, name: &str, cell: &[u8]) -> Option<Import> {
        let old: records::Schedule = unpack(cell)?;
        let records::Schedule { rule, catch_up, overlap, paused, next, shown, missed, version, .. } = old;
        let (template, body) = (self.template(&old.job), tasks::options(&old.job).body(&old.job.payload));
        let (name, zone) = (name.to_owned(), old.zone);
        let new = Schedule {
            name,
            rule,
            cron: None,
            zone,
            template,
            body,
            catch_up,
            overlap,
            paused,
            next,
            shown,
            extras: Default::default(),
            outcomes: Vec::new(),
        }
        .declare(version);
        let last = old.last.map(|last| format_smolstr!("{slot}.{last}")).unwrap_or_default();
        let (due, plan, timing, template) = (new.due, new.plan, new.timing, new.template);
        let record = Record {
            version,
            revision: 0,
            due,
            timer: due,
            missed,
            last,
            plan,
            timing,
            template,
            paused: None,
        };
        let mut import = Import::default();
        import.put_listed(new.key.to_vec(), record.encode());
        import.entries.extend((due < NEVER).then(|| keys::timer(due, Timer::Schedule, &new.key).into()));
        Some(import)
    }
}

fn assignments(cell: &[u8]) -> Option<Vec<Row>> {
    let tenants: BTreeMap<String, Vec<String>> =
        unpack(cell.get(8..)?).or_else(|| (cell.len() == 8).then(BTreeMap::new))?;
    let assign = |(tenant, groups): (String, Vec<String>)| {
        Some(row(Table::Records, keys::assignment(tenant), groups.into_iter().next()?))
    };
    Some(tenants.into_iter().filter_map(assign).collect())
}

fn limit(name: &str, cell: &[u8]) -> Option<Vec<Row>> {
    let key = match name.split_once('/') {
        Some(("tenant", tenant)) => keys::tenant_limit(tenant),
        Some(("kind", kind)) => keys::kind_limit(kind),
        Some((_, key)) => keys::key_limit(key),
        None => keys::POOL.to_vec(),
    };
    // The machine takes a damaged limit for a pause.
    let bounds = Limit::of_cell(cell).map_or(Bytes::from_static(b"?"), |limit| limit.bounds());
    Some((!bounds.is_empty()).then(|| row(Table::Limits, key, bounds)).into_iter().collect())
}

/// Converts a name that is held for a time. The other names come with their tasks.
fn unique_name(slot: SlotId, name: &str, cell: &[u8], cells: &Cells) -> Option<Import> {
    let (holder, until): (SmolStr, u64) = unpack(cell)?;
    let mut import = Import::default();
    if let Some(name) = name.strip_prefix("task/").filter(|_| until > 0) {
        let job = cells.get(&format!("j{holder}")).and_then(|cell| tasks::decode(cell));
        let tenant = job.map(|(_, job)| job.spec.tenant).unwrap_or_default();
        let (key, until) =
            (keys::unique(&Spec { tenant, unique: name.into(), ..Spec::default() }), until.min(NEVER));
        import.entries.push(keys::timer(until, Timer::Name, &key).into());
        import.put(key, Holder { until, id: format_smolstr!("{slot}.{holder}") }.encode());
    }
    Some(import)
}

#[cfg(test)]
#[path = "format2_tests.rs"]
mod tests;
