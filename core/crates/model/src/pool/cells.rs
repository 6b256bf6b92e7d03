//! What an engine keeps of a pool: cells of bytes with names, and the conditions under which they are written.
//!
//! Guarantees: a request changes all of its cells or none. A write as the owner of a slot is accepted only from a member that
//! owns the slot in that epoch. If it changes cells there, the owner must also have seen all changes by others. Any other write is accepted
//! only if the cells that it has read are unchanged.
//! Changes that are not the owner's are numbered for each slot, and told to it. The board changes from one version to the
//! next, or not at all.
//! Relies on: the cell of a slot on the board begins with its [owner], and that of a node is called as
//! [`member_cell`] says. What else is in cells is no affair of an engine.

use std::collections::BTreeMap;

use smol_str::SmolStr;

use super::fence::Fence;
use super::limit::{Count, ENDLESS, Limit, Meter, is_batch};
use super::permits::Ask;
use super::{JobId, NodeId, Refused, SlotId};

/// A cell with what it is to have; none if it is to go.
pub type Cell = (String, Option<Vec<u8>>);

/// All cells of a board by their names.
pub type Board = BTreeMap<String, Vec<u8>>;

/// How many bytes name a slot's owner.
pub const OWNER: usize = 16;

/// The name of an ownership, as the cell of a slot begins with it: the epoch and the node.
#[must_use]
pub fn owner(node: NodeId, epoch: u64) -> [u8; OWNER] {
    (u128::from(epoch) << 64 | u128::from(node)).to_be_bytes()
}

/// The cell of a slot on the board.
#[must_use]
pub fn slot_cell(slot: SlotId) -> String {
    slot.to_string()
}

/// The cell of a node.
#[must_use]
pub fn member_cell(node: NodeId) -> String {
    format!("m{node:016x}")
}

/// The cell of a limit on the board.
#[must_use]
pub fn limit_cell(name: &str) -> String {
    format!("l{name}")
}

/// The cell of the board that says which group of workers serves which tenant. It begins with its version, in eight bytes.
pub const ASSIGNED: &str = "t";

/// What a change asks of the limits that it concerns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Asks {
    /// Nothing: it is counted.
    #[default]
    Nothing,
    /// That a job may wait, and that its slot is still right: it was found by this version of [`ASSIGNED`], 0 if there was none.
    Wait(u64),
    /// That a job may start, at this moment by the engine's clock.
    Start(u64),
}

/// As whom somebody writes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum By {
    /// As the slot's owner, who has heard of so many changes by others.
    Owner(Fence, u64),
    /// As anybody, who has seen these cells as they are here.
    Anybody(Vec<Cell>),
}

/// A change of the cells of a slot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Write {
    /// Which slot.
    pub slot: SlotId,
    /// As whom it is asked for.
    pub by: By,
    /// A cell that must not be there yet. The number of the change is put in front of its value, in eight bytes.
    pub new: Option<(String, Vec<u8>)>,
    /// More such cells, in any slots: all are written, or none.
    pub more: Vec<(SlotId, String, Vec<u8>)>,
    /// Other cells.
    pub cells: Vec<Cell>,
    /// Jobs that end by this, or report progress: told to callers that wait for them.
    pub ended: Vec<JobId>,
    /// What it does to what limits count.
    pub counts: Vec<Count>,
    /// What it asks of them.
    pub asks: Asks,
}

impl Write {
    /// Whether it has new cells: an engine that is full refuses these.
    #[must_use]
    pub const fn adds(&self) -> bool {
        self.new.is_some() || !self.more.is_empty()
    }
}

/// What has become of a [`Write`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// It is done. Its number, if it is not the owner's.
    Done(u64),
    /// A cell that is to be new is there.
    There,
    /// Cells are not as they were seen.
    Differs,
    /// Tenants were assigned to other groups since the slot was found.
    Moved,
    /// Who writes is not the owner (any more).
    Fenced,
    /// Others have changed what the owner may not have heard of: up to this number.
    Behind(u64),
    /// A limit does not allow it now: which of the counts it is, when it will if time alone brings that, and its
    /// [`Meter::freed`].
    Limited(usize, Option<u64>, u64),
}

/// What is to be told of a change.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Told {
    /// For the owners of slots.
    pub news: Vec<(NodeId, News)>,
    /// For all nodes: limits with their [`Meter::freed`].
    pub freed: Vec<(SmolStr, u64)>,
}

/// What the owner of a slot is told of a change by others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct News {
    /// Which slot.
    pub slot: SlotId,
    /// The number of the change.
    pub number: u64,
    /// The cells as they are now; none if they are to be read, because they are large.
    pub cells: Vec<Cell>,
}

/// A change of the board.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Redraw {
    /// The version that it is made for; 0 if there is no board.
    pub from: u64,
    /// The version that it makes, drawn by chance.
    pub to: u64,
    /// Cells of the board.
    pub cells: Vec<Cell>,
    /// Nodes that are taken for dead, each with the count at which it must still stand.
    pub dead: Vec<(NodeId, u64)>,
    /// Nodes that come, and begin to count.
    pub come: Vec<NodeId>,
    /// Nodes that go, and count no more.
    pub gone: Vec<NodeId>,
}

/// The cells of a slot.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
struct Kept {
    /// How many changes by others there were.
    news: u64,
    /// The last of them that changed what was there.
    turn: u64,
    cells: Board,
}

/// All cells of a pool: the meaning of what every engine does, and what the embedded one keeps.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Cells {
    version: u64,
    board: Board,
    beats: BTreeMap<NodeId, u64>,
    slots: BTreeMap<SlotId, Kept>,
    meters: BTreeMap<SmolStr, Meter>,
    /// How many [permits](super::permits) each node has. Their meters count them as jobs that run.
    permits: BTreeMap<NodeId, BTreeMap<SmolStr, u64>>,
}

impl Cells {
    /// The board with its version.
    #[must_use]
    pub const fn board(&self) -> (u64, &Board) {
        (self.version, &self.board)
    }

    /// Changes the board; whether it was as the change takes it to be.
    pub fn redraw(&mut self, redraw: &Redraw) -> bool {
        let lives = |(node, beat): &(NodeId, u64)| self.beats.get(node).is_some_and(|now| now != beat);
        if redraw.from != self.version || redraw.dead.iter().any(lives) {
            return false;
        }
        self.version = redraw.to;
        set(&mut self.board, &redraw.cells);
        self.beats.extend(redraw.come.iter().map(|node| (*node, 0)));
        let dead = redraw.dead.iter().map(|(node, _)| node);
        dead.chain(&redraw.gone).for_each(|node| _ = self.beats.remove(node));
        true
    }

    /// A node raises its count. Whether it has: not if it is none of them, and not if its count is as high already.
    pub fn renew(&mut self, node: NodeId, beat: u64) -> bool {
        let count = self.beats.get_mut(&node).filter(|count| **count < beat);
        count.map(|count| *count = beat).is_some()
    }

    /// The counts of all nodes.
    #[must_use]
    pub fn beats(&self) -> Vec<(NodeId, u64)> {
        self.beats.iter().map(|(node, beat)| (*node, *beat)).collect()
    }

    /// Changes cells of a slot, and gives what is to be told.
    pub fn write(&mut self, write: &Write) -> (Verdict, Told) {
        if let Some(verdict) = self.refuses(write, self.slot_owner(write.slot)).or_else(|| self.limits(write))
        {
            return (verdict, Told::default());
        }
        let freed = self.count(write);
        let kept = self.slots.entry(write.slot).or_default();
        let (mut number, mut news) = (0, Vec::new());
        if let By::Anybody(seen) = &write.by {
            kept.news += 1;
            number = kept.news;
            if !seen.is_empty() || !write.cells.is_empty() {
                kept.turn = number;
            }
            let numbered = |value: &[u8]| [&number.to_be_bytes()[..], value].concat();
            let new = write.new.as_ref().map(|(name, value)| (name.clone(), Some(numbered(value))));
            let cells: Vec<Cell> = new.into_iter().chain(write.cells.iter().cloned()).collect();
            set(&mut kept.cells, &cells);
            news.push(News { slot: write.slot, number, cells });
        } else {
            set(&mut kept.cells, &write.cells);
        }
        news.extend(write.more.iter().map(|(slot, name, value)| self.add(*slot, name, value)));
        let owner = |slot| self.slot_owner(slot).map(|owner| u128::from_be_bytes(owner) as NodeId);
        let told =
            news.into_iter().filter_map(|news| Some((owner(news.slot).filter(|node| *node != 0)?, news)));
        (Verdict::Done(number), Told { news: told.collect(), freed })
    }

    /// Writes a new cell.
    fn add(&mut self, slot: SlotId, name: &str, value: &[u8]) -> News {
        let kept = self.slots.entry(slot).or_default();
        kept.news += 1;
        let value = [&kept.news.to_be_bytes()[..], value].concat();
        kept.cells.insert(name.to_owned(), value.clone());
        News { slot, number: kept.news, cells: vec![(name.to_owned(), Some(value))] }
    }

    fn slot_owner(&self, slot: SlotId) -> Option<[u8; OWNER]> {
        self.board.get(&slot_cell(slot)).and_then(|slot| slot.first_chunk().copied())
    }

    /// Why something is not written, if it is as it is seen here.
    fn refuses(&self, write: &Write, slot: Option<[u8; OWNER]>) -> Option<Verdict> {
        let assigned = self.board.get(ASSIGNED).and_then(|cell| cell.first_chunk());
        let assigned = assigned.map_or(0, |version| u64::from_be_bytes(*version));
        if matches!(write.asks, Asks::Wait(known) if known != assigned) {
            return Some(Verdict::Moved);
        }
        let nothing = Kept::default();
        let kept = self.slots.get(&write.slot).unwrap_or(&nothing);
        let has = |slot: &SlotId, name: &String| {
            self.slots.get(slot).is_some_and(|kept| kept.cells.contains_key(name))
        };
        let new = write.new.iter().map(|(name, _)| (&write.slot, name));
        if new
            .chain(write.more.iter().map(|(slot, name, _)| (slot, name)))
            .any(|(slot, name)| has(slot, name))
        {
            return Some(Verdict::There);
        }
        match &write.by {
            By::Owner(fence, heard) => {
                let is_member = self.board.contains_key(&member_cell(fence.node));
                if !is_member || slot != Some(owner(fence.node, fence.epoch)) || *heard > kept.news {
                    return Some(Verdict::Fenced);
                }
                (kept.turn > *heard && !write.cells.is_empty()).then_some(Verdict::Behind(kept.turn))
            }
            By::Anybody(seen) => {
                let is_other = |(name, value): &Cell| kept.cells.get(name) != value.as_ref();
                seen.iter().any(is_other).then_some(Verdict::Differs)
            }
        }
    }

    fn limit(&self, name: &str) -> Option<Limit> {
        self.board.get(&limit_cell(name)).and_then(|cell| Limit::of_cell(cell))
    }

    /// Which limit does not allow something now, if one does not.
    fn limits(&self, write: &Write) -> Option<Verdict> {
        let refused = |(at, count): (usize, &Count)| {
            let meter = self.meter(&count.name);
            if matches!(write.asks, Asks::Start(_)) && count.only_looks() {
                return (meter.waiting + meter.running > 0).then_some(Verdict::Limited(
                    at,
                    None,
                    meter.freed,
                ));
            }
            let limit = self.limit(&count.name)?;
            let allowed = match write.asks {
                Asks::Nothing => Ok(()),
                Asks::Wait(_) => {
                    meter.may_wait(&count.name, &limit, u64::try_from(count.waiting).unwrap_or(0))
                }
                Asks::Start(now) => meter.may_start(now, &count.name, &limit),
            };
            match allowed {
                Err(Refused::Limited { until, freed, .. }) => Some(Verdict::Limited(at, until, freed)),
                _ => None,
            }
        };
        write.counts.iter().enumerate().find_map(refused)
    }

    /// Counts; gives the limits that may allow more than before.
    fn count(&mut self, write: &Write) -> Vec<(SmolStr, u64)> {
        let mut freed = Vec::new();
        for count in &write.counts {
            let limit = self.limit(&count.name);
            let meter = self.meters.entry(count.name.clone()).or_default();
            let is_batch = is_batch(&count.name);
            let was_full = limit.is_some_and(|limit| limit.is_full(meter));
            meter.add(count, limit.is_some() || is_batch);
            if let (Asks::Start(now), Some(limit)) = (write.asks, &limit) {
                meter.started(now, limit);
            }
            if is_batch {
                let is_over = count.waiting + count.running < 0 && meter.waiting + meter.running == 0;
                freed.extend(is_over.then(|| (count.name.clone(), ENDLESS)));
            } else if was_full && count.running < 0 {
                freed.push((count.name.clone(), meter.freed));
            }
            if meter.is_idle() {
                self.meters.remove(&count.name);
            }
        }
        freed
    }

    /// What is counted for a limit.
    #[must_use]
    pub fn meter(&self, name: &str) -> Meter {
        self.meters.get(name).copied().unwrap_or_default()
    }

    /// What is counted for each tenant and kind, without permits.
    #[must_use]
    pub fn meters(&self) -> BTreeMap<SmolStr, Meter> {
        let mut meters = self.meters.clone();
        for (name, permits) in self.permits.values().flatten() {
            if let Some(meter) = meters.get_mut(name) {
                meter.running = meter.running.saturating_sub(*permits);
            }
        }
        meters
    }

    /// A node keeps some of its [permits](super::permits) and wants more; it has none of other limits. Takes back the others, and those
    /// of nodes that are no members any more. Gives how many more it has of each now, and the limits that may allow more than before.
    ///
    /// There are permits only while no more than half of what a limit allows is used.
    pub fn permit(&mut self, node: NodeId, asks: &[Ask]) -> (Vec<u64>, Vec<(SmolStr, u64)>) {
        let is_member = |node: NodeId| self.board.contains_key(&member_cell(node));
        let is_ours = is_member(node);
        let (mut permits, gone): (BTreeMap<_, _>, BTreeMap<_, _>) =
            std::mem::take(&mut self.permits).into_iter().partition(|(node, _)| is_member(*node));
        let mut freed: Vec<_> =
            gone.into_values().flatten().filter_map(|(name, had)| self.take_back(&name, had)).collect();
        let mut own = permits.remove(&node).unwrap_or_default();
        for (name, has) in &mut own {
            let keeps = asks.iter().find(|ask| ask.limit == *name).map_or(0, |ask| ask.keeps.min(*has));
            if keeps < *has {
                freed.extend(self.take_back(name, *has - keeps));
            }
            *has = keeps;
        }
        let mut given = Vec::new();
        for Ask { limit: name, more, .. } in asks {
            let limit = self.limit(name).filter(|limit| is_ours && limit.has_permits());
            let running = self.meter(name).running;
            let room =
                limit.and_then(|limit| limit.running).map_or(0, |most| (most / 2).saturating_sub(running));
            let more = room.min(*more);
            if more > 0 {
                self.meters.entry(name.clone()).or_default().running += more;
                *own.entry(name.clone()).or_default() += more;
            }
            given.push(more);
        }
        own.retain(|_, has| *has > 0);
        if !own.is_empty() {
            permits.insert(node, own);
        }
        self.permits = permits;
        (given, freed)
    }

    /// Permits are not used any more. Gives the limit if nothing could start because of them.
    fn take_back(&mut self, name: &SmolStr, permits: u64) -> Option<(SmolStr, u64)> {
        let limit = self.limit(name);
        let meter = self.meters.entry(name.clone()).or_default();
        let was_full = limit.is_some_and(|limit| limit.is_full(meter));
        meter.running = meter.running.saturating_sub(permits);
        meter.freed += u64::from(limit.is_some());
        let freed = meter.freed;
        if meter.is_idle() {
            self.meters.remove(name);
        }
        was_full.then(|| (name.clone(), freed))
    }

    /// How many changes by others each of these slots has seen.
    #[must_use]
    pub fn news(&self, slots: &[SlotId]) -> Vec<u64> {
        slots.iter().map(|slot| self.slots.get(slot).map_or(0, |kept| kept.news)).collect()
    }

    /// Cells of a slot by their names.
    #[must_use]
    pub fn read(&self, slot: SlotId, names: &[String]) -> Vec<Option<Vec<u8>>> {
        let kept = self.slots.get(&slot);
        names.iter().map(|name| kept?.cells.get(name).cloned()).collect()
    }

    /// All cells of a slot.
    pub fn all(&self, slot: SlotId) -> impl Iterator<Item = (&String, &Vec<u8>)> {
        self.slots.get(&slot).into_iter().flat_map(|kept| &kept.cells)
    }
}

/// Writes cells to a board.
pub fn set(board: &mut Board, cells: &[Cell]) {
    for (name, value) in cells {
        match value {
            Some(value) => drop(board.insert(name.clone(), value.clone())),
            None => drop(board.remove(name)),
        }
    }
}
