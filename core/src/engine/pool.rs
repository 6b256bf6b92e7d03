//! What an engine does for pools: it keeps [cells](crate::model::pool::cells), and tells those whom it concerns of changes.
//!
//! # Rules
//! 1. **As the model has it.** [`PoolEngine::redraw`], [`renew`](PoolEngine::renew) and [`write`](PoolEngine::write) decide as
//!    [`Cells`](crate::model::pool::cells::Cells) does, on the state that everything before them has left. What the cells
//!    mean is no affair of the engine: the [store](crate::model::pool::store) has all rules of a pool.
//! 2. **Told.** A [`PoolSink`] hears, in order, of what it [listens](PoolEngine::listen) to. An engine that may lose a message
//!    says so with [`PoolSink::lost`] and [`PoolSink::restored`].
//! 3. **Room.** An engine that is full refuses cells that are to be new, and lets owners go on: what ends makes room.

use smol_str::SmolStr;

use super::Reply;
use crate::error::Error;
use crate::model::pool::cells::Board;
use crate::model::pool::cells::{Cell, News, Redraw, Verdict, Write};
use crate::model::pool::limit::Meter;
use crate::model::pool::permits::Ask;
use crate::model::pool::{JobId, NodeId, SlotId};

/// Names one pool of an engine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PoolId {
    /// The unit of atomicity that the pool belongs to; by default its own name.
    pub scope: String,
    /// Its name inside the scope.
    pub name: String,
}

/// What can be listened to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    /// Changes of the board, and limits that may allow more.
    Board,
    /// What others change in the slots of this node.
    Node(NodeId),
    /// Ends of jobs, and their progress.
    Ends,
}

/// Hears of one pool. Its methods are called in order and must not wait or call the engine.
pub trait PoolSink: Send + Sync {
    /// The board has gone from one version to the next by these cells.
    fn redrawn(&self, from: u64, to: u64, cells: Vec<Cell>);
    /// Somebody has changed cells of a slot of the node that is listened for.
    fn news(&self, news: News);
    /// A limit may allow more than before: what is counted for it has [moved](crate::model::pool::limit::Meter::freed).
    fn freed(&self, limit: &str, freed: u64);
    /// A job has ended, or reported progress.
    fn ended(&self, slot: SlotId, job: &JobId);
    /// From now on something may be missed.
    fn lost(&self);
    /// All is heard again; something may have been missed.
    fn restored(&self);
}

/// Some cells of a slot.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Page {
    /// The cells; one may come twice, and each as new as the scan found it.
    pub cells: Vec<(String, Vec<u8>)>,
    /// Where to go on; 0 at the end.
    pub cursor: u64,
}

/// One pool at an engine.
pub trait PoolEngine: Send + Sync {
    /// From now on the sink hears of this.
    fn listen(&self, topic: Topic) -> Reply<'_, ()>;

    /// The sink is not told of this any more.
    fn ignore(&self, topic: Topic);

    /// The board with its version; 0 if there is none.
    fn board(&self) -> Reply<'_, (u64, Board)>;

    /// Changes the board; whether it was as the change takes it to be.
    fn redraw(&self, redraw: Redraw) -> Reply<'_, bool>;

    /// A node raises its count. Whether it has: not if it is none of them, and not if its count is as high already.
    fn renew(&self, node: NodeId, beat: u64) -> Reply<'_, bool>;

    /// The counts of all nodes.
    fn beats(&self) -> Reply<'_, Vec<(NodeId, u64)>>;

    /// Changes cells of a slot.
    fn write(&self, write: Write) -> Reply<'_, Verdict>;

    /// The version of the board, and how many changes by others each of these slots has seen.
    fn news(&self, slots: Vec<SlotId>) -> Reply<'_, (u64, Vec<u64>)>;

    /// What is counted for one limit or batch.
    fn meter(&self, name: SmolStr) -> Reply<'_, Meter>;

    /// A node keeps some of its permits and wants more. Gives how many more it has of each limit: see
    /// [`Cells::permit`](crate::model::pool::cells::Cells::permit).
    fn permit(&self, node: NodeId, asks: Vec<Ask>) -> Reply<'_, Vec<u64>>;

    /// What is counted for the limits of all tenants and kinds, without permits.
    fn meters(&self) -> Reply<'_, Vec<(SmolStr, Meter)>>;

    /// Cells of a slot by their names.
    fn read(&self, slot: SlotId, names: Vec<String>) -> Reply<'_, Vec<Option<Vec<u8>>>>;

    /// Some cells, from `cursor` on (0 to begin). One that exists throughout the scan is given at least once.
    fn scan(&self, slot: SlotId, cursor: u64) -> Reply<'_, Page>;

    /// Deletes the board and all cells; returns whether there were any.
    fn destroy(&self) -> Reply<'_, bool> {
        Box::pin(std::future::ready(Err(Error::invalid("this engine cannot destroy pools"))))
    }
}
