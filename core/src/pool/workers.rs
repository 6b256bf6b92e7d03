//! The workers of a pool in all processes: who they are, and how all of them end.

use std::time::Duration;

use super::Pool;
use super::board::{self, Nodes};
use crate::engine::pool::Topic;
use crate::error::Result;
use crate::model::pool::NodeId;
use crate::time;

/// How long it waits for news of the board before it looks by itself.
const LOOK: Duration = Duration::from_secs(1);

/// Information about a worker, in any process.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct WorkerInfo {
    /// Its id: a random number.
    pub id: u64,
    /// The group of workers that it belongs to.
    pub group: String,
    /// How many slots it owns.
    pub slots: usize,
    /// The kinds of tasks that it has handlers for.
    pub kinds: Vec<String>,
    /// Its share of the pool, relative to the other workers.
    pub weight: u32,
    /// Whether it is closing.
    pub leaving: bool,
}

impl Pool {
    /// Returns the workers of the pool, including those that died within the last lease. A task waits if none
    /// of them has a handler for its kind.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    pub async fn workers(&self) -> Result<Vec<WorkerInfo>> {
        let workers = async {
            let _pass = self.shared.enter()?;
            let store = self.shared.board().await?;
            let slots = |node| store.table.slots.iter().filter(|slot| slot.owner() == Some(node)).count();
            let workers = store.members.iter().map(|(id, member)| WorkerInfo {
                id,
                group: member.groups.first().cloned().unwrap_or_default(),
                slots: slots(id),
                kinds: member.kinds.0.keys().cloned().collect(),
                weight: member.weight,
                leaving: member.leaving,
            });
            Ok(workers.collect())
        };
        workers.await.map_err(|error: crate::error::Error| error.at("pool.workers", self.name()))
    }

    /// Closes all workers of the pool, in all processes, as [`Worker::close`](super::Worker::close) does, and
    /// waits for that. Tasks are kept, and run when there are workers again.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. If you cancel this call, the workers still close.
    /// *Cost*: two round trips, and one for each worker that joins or leaves meanwhile.
    pub async fn shutdown(&self) -> Result<()> {
        let ended = async {
            let _pass = self.shared.enter()?;
            self.shared.link.listen(Topic::Board).await?;
            let nodes = Nodes::default();
            let retired = board::change(&*self.shared.link, None, &nodes, |store| {
                let nodes: Vec<NodeId> = store.members.iter().map(|(node, _)| node).collect();
                nodes.iter().for_each(|node| _ = store.members.retire(*node));
                Ok(nodes)
            });
            let nodes = self.shared.answer(retired).await?;
            let nodes = nodes.map(|(nodes, _)| nodes).unwrap_or_default();
            loop {
                let redrawn = self.shared.redrawn();
                let store = board::read(&self.shared.link.board().await?.1)?;
                if !nodes.iter().any(|node| store.members.has(*node)) {
                    return Ok(());
                }
                // A message may be lost.
                drop(time::within(time::now() + LOOK, "news of the board", redrawn).await);
            }
        };
        ended.await.map_err(|error: crate::error::Error| error.at("pool.shutdown", self.name()))
    }
}
