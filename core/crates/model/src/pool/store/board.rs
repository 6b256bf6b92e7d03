//! The board of a pool as cells: its nodes, who owns which slot, and what groups of workers there are.
//!
//! The cell of a slot is called by its number and begins with its [name](super::super::cells::owner), so that an engine can
//! tell who may write for its jobs. That of a node is `m` and its id, that of a limit `l`
//! and its name. `g` has the groups, how many slots each has, the lease and the codec; [`ASSIGNED`], which of them serves
//! which tenant. `f` is the number of the format, from format 3 on. Cells of other names are skipped.

use super::super::cells::{self, ASSIGNED, Board, Cell, member_cell};
use super::super::groups::Groups;
use super::super::limit::{Limit, is_on_demand};
use super::super::pack::{pack, unpack};
use super::super::slot::Slot;
use super::super::{Refused, SlotId};
use super::Store;
use crate::format::Unreadable;

impl Store {
    /// Makes it a pool with so many slots for each group of workers, this lease and this codec, if it is none yet.
    ///
    /// # Errors
    /// [`Refused::Conflict`] if it has others.
    pub fn found(&mut self, slots: SlotId, lease: u64, codec: &str) -> Result<(), Refused> {
        if !self.is_founded() {
            self.groups.slots = slots.next_power_of_two();
            (self.lease, self.codec) = (lease, codec.to_owned());
        }
        let is_same = (self.groups.slots, self.lease, &*self.codec) == (slots, lease, codec);
        if is_same { Ok(()) } else { Err(Refused::Conflict) }
    }

    /// Whether it is a pool: some group of workers was opened.
    #[must_use]
    pub const fn is_founded(&self) -> bool {
        !self.groups.names.is_empty()
    }

    /// How many slots each group has.
    #[must_use]
    pub const fn slots(&self) -> SlotId {
        self.groups.slots
    }

    /// The board as cells.
    #[must_use]
    pub fn board(&self) -> Board {
        let mut board = Board::from([(
            "g".to_owned(),
            pack(&((self.groups.slots, self.lease), (self.codec.clone(), self.groups.names.clone()))),
        )]);
        board.extend(self.groups.to_cell().map(|cell| (ASSIGNED.to_owned(), cell)));
        for (node, member) in self.members.iter() {
            board.insert(member_cell(node), pack(member));
        }
        for (name, limit) in &self.limits {
            board.insert(cells::limit_cell(name), limit.to_cell());
        }
        for (id, slot) in (0..).zip(&self.table.slots).filter(|(_, slot)| **slot != Slot::default()) {
            board.insert(cells::slot_cell(id), slot_bytes(slot));
        }
        board
    }

    /// Reads the board from its cells.
    ///
    /// # Errors
    /// If this release must not use the pool.
    pub fn put_board(&mut self, board: &Board) -> Result<(), Unreadable> {
        match board.get("f") {
            Some(version) => Err(Unreadable::marked(version)),
            None => self.put_cells(board).ok_or(Unreadable::Damaged),
        }
    }

    fn put_cells(&mut self, board: &Board) -> Option<()> {
        let mut fresh = Self::new(1);
        if let Some(groups) = board.get("g") {
            let ((slots, lease), (codec, names)): ((SlotId, u64), (String, Vec<String>)) = unpack(groups)?;
            let count = SlotId::try_from(names.len()).ok()?.checked_mul(slots)?;
            (fresh.lease, fresh.codec) = (lease, codec);
            fresh.groups = Groups::new(slots.max(1));
            fresh.groups.names = names;
            fresh.table.grow(Some(count).filter(|count| *count <= MOST)?);
        }
        for (name, value) in board {
            if let Some(node) = name.strip_prefix('m') {
                fresh.members.join(u64::from_str_radix(node, 16).ok()?, unpack(value)?);
            } else if let Some(name) = name.strip_prefix('l') {
                fresh.limits.insert(name.into(), Limit::of_cell(value)?);
                fresh.groups.on_demand.extend(is_on_demand(name).then(|| name.into()));
            } else if name == ASSIGNED {
                fresh.groups.put_cell(value)?;
            } else if let Ok(id) = name.parse() {
                let slot: Slot = unpack(value.get(cells::OWNER..)?)?;
                fresh.table.put(id, slot);
            }
        }
        (self.lease, self.codec, self.groups) = (fresh.lease, fresh.codec, fresh.groups);
        (self.members, self.table, self.limits) = (fresh.members, fresh.table, fresh.limits);
        Some(())
    }
}

/// The most slots that a board may have: one that is made up takes no memory.
const MOST: SlotId = 1 << 22;

fn slot_bytes(slot: &Slot) -> Vec<u8> {
    [&cells::owner(slot.owner().unwrap_or(0), slot.epoch)[..], &pack(slot)].concat()
}

/// What has to be written to make one board of another.
#[must_use]
pub fn difference(before: &Board, after: &Board) -> Vec<Cell> {
    let changed = after.iter().filter(|(name, value)| before.get(*name) != Some(value));
    let changed = changed.map(|(name, value)| (name.clone(), Some(value.clone())));
    let gone = before.keys().filter(|name| !after.contains_key(*name)).map(|name| (name.clone(), None));
    changed.chain(gone).collect()
}
