//! A pool in memory: the model's cells under a lock, and who hears of them.

use std::collections::BTreeSet;
use std::future::ready;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use smol_str::SmolStr;

use crate::engine::Reply;
use crate::engine::pool::{Page, PoolEngine, PoolSink, Topic};
use crate::model::pool::cells::Board;
use crate::model::pool::cells::{Cells, Redraw, Verdict, Write};
use crate::model::pool::limit::Meter;
use crate::model::pool::permits::Ask;
use crate::model::pool::{NodeId, SlotId};

/// A pool as all who have it open share it.
#[derive(Default)]
pub(super) struct PoolState {
    cells: Cells,
    ears: Vec<Ear>,
    opened: u64,
}

impl std::fmt::Debug for PoolState {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "PoolState(version {})", self.cells.board().0)
    }
}

/// Who hears, and of what.
struct Ear {
    number: u64,
    sink: Weak<dyn PoolSink>,
    topics: BTreeSet<Topic>,
}

impl PoolState {
    fn tell(&self, topic: Topic, tell: impl Fn(&dyn PoolSink)) {
        let ears = self.ears.iter().filter(|ear| ear.topics.contains(&topic));
        ears.filter_map(|ear| ear.sink.upgrade()).for_each(|sink| tell(&*sink));
    }

    fn tell_freed(&self, limits: &[(SmolStr, u64)]) {
        for (limit, freed) in limits {
            self.tell(Topic::Board, |sink| sink.freed(limit, *freed));
        }
    }

    /// Changes cells of a slot, and tells those whom it concerns.
    pub(super) fn write(&mut self, write: &Write) -> Verdict {
        let (verdict, told) = self.cells.write(write);
        self.tell_freed(&told.freed);
        for (node, news) in told.news {
            self.tell(Topic::Node(node), |sink| sink.news(news.clone()));
        }
        if matches!(verdict, Verdict::Done(_)) {
            for job in &write.ended {
                self.tell(Topic::Ends, |sink| sink.ended(write.slot, job));
            }
        }
        verdict
    }
}

/// A pool that one client has open.
pub(super) struct Attached {
    state: Arc<Mutex<PoolState>>,
    number: u64,
}

impl Attached {
    pub(super) fn new(state: Arc<Mutex<PoolState>>, sink: Weak<dyn PoolSink>) -> Self {
        let mut open = state.lock();
        open.opened += 1;
        let number = open.opened;
        open.ears.push(Ear { number, sink, topics: BTreeSet::new() });
        drop(open);
        Self { state, number }
    }

    fn topics(&self, change: impl FnOnce(&mut BTreeSet<Topic>)) {
        let mut state = self.state.lock();
        if let Some(ear) = state.ears.iter_mut().find(|ear| ear.number == self.number) {
            change(&mut ear.topics);
        }
    }
}

impl Drop for Attached {
    fn drop(&mut self) {
        self.state.lock().ears.retain(|ear| ear.number != self.number);
    }
}

impl PoolEngine for Attached {
    fn listen(&self, topic: Topic) -> Reply<'_, ()> {
        self.topics(|topics| _ = topics.insert(topic));
        Box::pin(ready(Ok(())))
    }

    fn ignore(&self, topic: Topic) {
        self.topics(|topics| _ = topics.remove(&topic));
    }

    fn board(&self) -> Reply<'_, (u64, Board)> {
        let state = self.state.lock();
        let (version, board) = state.cells.board();
        Box::pin(ready(Ok((version, board.clone()))))
    }

    fn redraw(&self, redraw: Redraw) -> Reply<'_, bool> {
        let mut state = self.state.lock();
        let done = state.cells.redraw(&redraw);
        if done {
            let Redraw { from, to, cells, .. } = &redraw;
            state.tell(Topic::Board, |sink| sink.redrawn(*from, *to, cells.clone()));
        }
        Box::pin(ready(Ok(done)))
    }

    fn renew(&self, node: NodeId, beat: u64) -> Reply<'_, bool> {
        Box::pin(ready(Ok(self.state.lock().cells.renew(node, beat))))
    }

    fn beats(&self) -> Reply<'_, Vec<(NodeId, u64)>> {
        Box::pin(ready(Ok(self.state.lock().cells.beats())))
    }

    fn write(&self, write: Write) -> Reply<'_, Verdict> {
        Box::pin(ready(Ok(self.state.lock().write(&write))))
    }

    fn news(&self, slots: Vec<SlotId>) -> Reply<'_, (u64, Vec<u64>)> {
        let cells = &self.state.lock().cells;
        Box::pin(ready(Ok((cells.board().0, cells.news(&slots)))))
    }

    fn meter(&self, name: SmolStr) -> Reply<'_, Meter> {
        Box::pin(ready(Ok(self.state.lock().cells.meter(&name))))
    }

    fn permit(&self, node: NodeId, asks: Vec<Ask>) -> Reply<'_, Vec<u64>> {
        let mut state = self.state.lock();
        let (given, freed) = state.cells.permit(node, &asks);
        state.tell_freed(&freed);
        Box::pin(ready(Ok(given)))
    }

    fn meters(&self) -> Reply<'_, Vec<(SmolStr, Meter)>> {
        Box::pin(ready(Ok(self.state.lock().cells.meters().into_iter().collect())))
    }

    fn read(&self, slot: SlotId, names: Vec<String>) -> Reply<'_, Vec<Option<Vec<u8>>>> {
        Box::pin(ready(Ok(self.state.lock().cells.read(slot, &names))))
    }

    fn destroy(&self) -> Reply<'_, bool> {
        let cells = std::mem::take(&mut self.state.lock().cells);
        Box::pin(ready(Ok(cells != Cells::default())))
    }

    fn scan(&self, slot: SlotId, _cursor: u64) -> Reply<'_, Page> {
        let state = self.state.lock();
        let cells = state.cells.all(slot).map(|(name, value)| (name.clone(), value.clone())).collect();
        Box::pin(ready(Ok(Page { cells, cursor: 0 })))
    }
}
