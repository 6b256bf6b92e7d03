//! Changes of the board of a pool: taken on a copy of it, and made if nobody was faster.

use crate::engine::pool::PoolEngine;
use crate::error::Result;
use crate::model::pool::NodeId;
use crate::model::pool::cells::{self, Board, Redraw};
use crate::model::pool::store::{Store, difference};
use crate::time;

/// A board with its version.
pub(super) type Drawn = (u64, Board);

/// Nodes that come and go by a change.
#[derive(Clone, Debug, Default)]
pub(super) struct Nodes {
    pub(super) come: Vec<NodeId>,
    pub(super) gone: Vec<NodeId>,
    /// Taken for dead, each with the count at which it stands.
    pub(super) dead: Vec<(NodeId, u64)>,
}

/// The store that a board stands for.
pub(super) fn read(board: &Board) -> Result<Store> {
    let mut store = Store::copy();
    store.put_board(board).map_err(|why| why.error("the pool"))?;
    Ok(store)
}

/// Changes the board as `step` does it, on the board that is `known` or on the one that there is: what the step gives, and the
/// board as it is then. Nothing if a node that should be dead lives.
pub(super) async fn change<T>(
    engine: &dyn PoolEngine,
    mut known: Option<Drawn>,
    nodes: &Nodes,
    step: impl Fn(&mut Store) -> Result<T>,
) -> Result<Option<(T, Drawn)>> {
    loop {
        let is_new = known.is_none();
        let (from, mut board) = match known.take() {
            Some(known) => known,
            None => engine.board().await?,
        };
        let mut store = read(&board)?;
        // Only what the step changes is written: the other cells keep what a later release has added.
        let known_cells = |store: &Store| if store.is_founded() { store.board() } else { Board::new() };
        let before = known_cells(&store);
        let value = step(&mut store)?;
        let cells = difference(&before, &known_cells(&store));
        if cells.is_empty() {
            return Ok(Some((value, (from, board))));
        }
        let to = time::random_u64().max(1);
        let Nodes { come, gone, dead } = nodes.clone();
        cells::set(&mut board, &cells);
        if engine.redraw(Redraw { from, to, cells, dead, come, gone }).await? {
            return Ok(Some((value, (to, board))));
        }
        // Somebody was faster, or one that is to be dead lives: who has looked just now has seen all others.
        if is_new && !nodes.dead.is_empty() {
            return Ok(None);
        }
    }
}
