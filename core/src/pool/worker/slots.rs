//! The slots of a node: how they are read, how steps are taken as their owner, and what has to be seen to in them.

use std::collections::btree_map::Entry;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

use super::node::{Node, State};
use crate::error::Result;
use crate::model::backoff::doubled;
use crate::model::call::CancelLevel;
use crate::model::pool::backlog::Change;
use crate::model::pool::cells::{Verdict, Write};
use crate::model::pool::fence::Fence;
use crate::model::pool::holding::Action;
use crate::model::pool::job::Token;
use crate::model::pool::queue::places;
use crate::model::pool::replica::{Care, Heard};
use crate::model::pool::store::{Store, job_cell, schedule_cell};
use crate::model::pool::{JobId, Refused, SlotId};
use crate::pool::zones;
use crate::step::{Companion, StepBuilder};
use crate::time;

/// How many jobs that have ended are removed in one step.
const AT_ONCE: usize = 100;

/// How long an owner waits for news that it knows of, before it reads its slot again.
const PATIENCE: Duration = Duration::from_millis(200);

/// How long it waits before it asks again for what has failed.
const AGAIN: Duration = Duration::from_millis(20);

/// The same in milliseconds after the first failure of a write, and the longest pause: others may be waiting for their turns, so an
/// engine that refuses all of them must not be asked without end.
const REFUSED: (u64, u64) = (20, 1_000);

/// What a step gives: its value, the jobs that it has changed, and other cells that it has.
pub(in crate::pool) type Stepped<T> = std::result::Result<(T, Vec<Change>, Vec<String>), Refused>;

impl Node {
    /// Does what is to be done about a slot at once.
    pub(super) fn act(self: &Arc<Self>, state: &mut State, action: Action) {
        match action {
            Action::Begin(slot, _) => {
                state.turns.insert(slot, Arc::default());
                state.replica.outdate(slot);
            }
            Action::Drain(slot) => {
                state.replica.drain(slot);
                state.runs.range(places(slot)).for_each(|(_, run)| run.tell(CancelLevel::Draining));
                self.wake.notify_one(); // if nothing of it runs, it can go at once
            }
            Action::Cancel(slot) => {
                state.runs.range(places(slot)).for_each(|(_, run)| run.stop(CancelLevel::Cancelled));
            }
            Action::Stop(slot) => {
                state.runs.range(places(slot)).for_each(|(_, run)| run.stop(CancelLevel::Fenced));
                state.replica.end(slot);
                state.turns.remove(&slot);
            }
            Action::Claim(..) | Action::HandOver(..) | Action::Release(..) => {}
        }
    }

    /// Takes no step in a slot for some time, so that a client can write; zero ends that. A pause waits for its turn like a step, and
    /// cannot be extended: so the steps that wait are taken between two pauses.
    pub(super) fn pause(&self, state: &mut State, slot: SlotId, length: Duration) {
        state.pauses.retain(|_, pause| !pause.is_closed());
        if length.is_zero() {
            state.pauses.remove(&slot);
        } else if let (Entry::Vacant(pause), Some(turn)) =
            (state.pauses.entry(slot), state.turns.get(&slot).cloned())
        {
            let (end, ended) = tokio::sync::oneshot::channel();
            pause.insert(end);
            self.tasks.spawn(async move {
                let _turn = turn.lock().await;
                tokio::select! {
                    _ = ended => {}
                    () = time::sleep(length) => {}
                }
            });
        }
    }

    /// Has slots read that are new here. One question says in which of them nothing has ever been: mostly that is so in nearly all.
    pub(super) fn read_new(self: &Arc<Self>, state: &State, slots: &[SlotId]) {
        let fences: Vec<Fence> = slots.iter().filter_map(|slot| state.fence(*slot)).collect();
        let node = self.clone();
        self.tasks.spawn(async move {
            let slots = fences.iter().map(|fence| fence.slot).collect();
            let counts = node.link.news(slots).await.map(|(_, counts)| counts).unwrap_or_default();
            let mut state = node.state.lock();
            for (at, fence) in fences.into_iter().enumerate() {
                if state.fence(fence.slot) != Some(fence) {
                    continue; // another worker owned it meanwhile; if it is ours again, another call reads it
                }
                let turn = state.turns.get(&fence.slot).cloned().unwrap_or_default();
                let is_read = match turn.try_lock() {
                    Ok(_turn) if counts.get(at) == Some(&0) => {
                        state.replica.begin(fence.slot);
                        node.take_in(&mut state, fence, 0, &[]).is_some()
                    }
                    _ => false,
                };
                if !is_read {
                    node.read_again(&mut state, fence.slot);
                }
            }
        });
    }

    /// Has a slot read, because something of it is missing.
    pub(super) fn read_again(self: &Arc<Self>, state: &mut State, slot: SlotId) {
        let Some(fence) = state.fence(slot) else { return };
        let (node, turn) = (self.clone(), state.turns.entry(slot).or_default().clone());
        // Nothing is begun on what is known to be old.
        state.replica.outdate(slot);
        self.tasks.spawn(async move {
            let _turn = turn.lock().await;
            node.be_ready(fence).await;
        });
    }

    /// Reads a slot if that has to be done before a step. Whoever calls it has the slot's turn, so no step is under way.
    async fn be_ready(self: &Arc<Self>, fence: Fence) {
        let is_quiet = self.state.lock().replica.is_quiet(fence.slot);
        if !is_quiet {
            Box::pin(self.read(fence)).await;
        }
    }

    /// What the last run of a resident has kept. While the slot is being read nothing of it is here: that is no sign that there is nothing.
    pub(super) async fn kept(self: &Arc<Self>, fence: Fence, id: &str) -> Option<Bytes> {
        let turn = self.state.lock().turns.get(&fence.slot).cloned()?;
        let _turn = turn.lock().await;
        self.be_ready(fence).await;
        let state = self.state.lock();
        let kept = state.replica.store.part(fence.slot)?.inboxes.get(id)?.checkpoint()?;
        Some(Bytes::copy_from_slice(kept))
    }

    /// Reads a slot until it is read, or not ours. Whoever calls it has the slot's turn.
    async fn read(self: &Arc<Self>, fence: Fence) {
        while self.may_act(fence) {
            self.state.lock().replica.begin(fence.slot);
            match self.cells(fence.slot).await {
                Ok((heard, cells)) => {
                    let mut state = self.state.lock();
                    if state.fence(fence.slot) != Some(fence)
                        || self.take_in(&mut state, fence, heard, &cells).is_some()
                    {
                        return;
                    }
                    continue; // something was lost while it was being read
                }
                Err(error) => tracing::debug!(slot = fence.slot, %error, "the slot cannot be read yet"),
            }
            time::sleep(time::jitter(AGAIN)).await;
        }
    }

    /// A slot has been read: these are its cells. Nothing if it is to be read again.
    fn take_in(
        self: &Arc<Self>,
        state: &mut State,
        fence: Fence,
        heard: u64,
        cells: &[(String, Vec<u8>)],
    ) -> Option<()> {
        let cells = cells.iter().map(|(name, value)| (name.as_str(), value.as_slice()));
        let Some(found) = state.replica.load(fence.slot, heard, cells) else { return Some(()) };
        if found == Heard::Missing || !state.replica.is_quiet(fence.slot) {
            return None;
        }
        // Of what has come for them meanwhile they were told when it was not here.
        state.runs.range(places(fence.slot)).for_each(|(_, run)| run.look());
        self.heard(state, fence.slot, found);
        Some(())
    }

    /// The cells of a slot, and at which change by others it was before they were read.
    async fn cells(&self, slot: SlotId) -> Result<(u64, Vec<(String, Vec<u8>)>)> {
        let _place = self.reads.acquire().await;
        let heard = self.link.news(vec![slot]).await?.1.first().copied().unwrap_or(0);
        let (mut cells, mut cursor) = (Vec::new(), 0);
        if heard == 0 {
            return Ok((0, cells)); // nobody has ever asked anything of it
        }
        loop {
            let page = self.link.scan(slot, cursor).await?;
            cells.extend(page.cells);
            cursor = page.cursor;
            if cursor == 0 {
                return Ok((heard, cells));
            }
        }
    }

    /// Messages have surely been lost: catches up as soon as the engine answers.
    pub(super) async fn catch_up(self: Arc<Self>) {
        while self.look_for_news(true).await.is_err() {
            time::sleep(time::jitter(AGAIN)).await;
        }
    }

    /// Looks whether the board has changed, reads slots again that have changes of which it has not heard, and asks limits again.
    ///
    /// If `is_lost` does not say that messages were lost, they may only be late: then a slot is read again if none about it has come since the last look.
    pub(super) async fn look_for_news(self: &Arc<Self>, is_lost: bool) -> Result<()> {
        let before: Vec<(SlotId, Option<u64>)> = {
            let state = self.state.lock();
            state.holding.slots().map(|slot| (slot, state.replica.heard(slot))).collect()
        };
        let slots = before.iter().map(|(slot, _)| *slot).collect();
        let (version, news) = self.link.news(slots).await?;
        let mut state = self.state.lock();
        if state.drawn.0 != version {
            state.stale = true;
            self.wake.notify_one();
        }
        let held: Vec<String> = state.replica.queue.held().map(str::to_owned).collect();
        held.iter().for_each(|name| state.replica.queue.release(name, u64::MAX));
        let is_older = |((slot, before), news): (&(SlotId, Option<u64>), &u64)| {
            before.is_some_and(|before| *news < before) && state.replica.heard(*slot) == *before
        };
        if before.iter().zip(&news).any(is_older) {
            // The engine has lost changes: what is new would have numbers that this worker takes for known.
            self.die(&mut state);
            return Ok(());
        }
        let known = std::mem::take(&mut state.behind);
        for ((slot, _), news) in before.into_iter().zip(news) {
            let Some(heard) = state.replica.heard(slot).filter(|heard| *heard < news) else { continue };
            if is_lost || known.get(&slot) == Some(&heard) {
                self.read_again(&mut state, slot);
            } else {
                state.behind.insert(slot, heard);
            }
        }
        self.pump(&mut state);
        Ok(())
    }

    /// Whether it may act as the owner of a slot, by its own clock and by what it knows of the board.
    pub(super) fn may_act(&self, fence: Fence) -> bool {
        self.state.lock().may_act(fence, self.now())
    }

    /// Takes a step as the owner of a slot: when it returns, the engine has it. It gets the engine's time.
    ///
    /// # Errors
    /// What the step is refused for; `Fenced` also if the lease ends before the engine has answered.
    pub(in crate::pool) async fn own<T: Default>(
        self: &Arc<Self>,
        fence: Fence,
        step: impl Fn(&mut Store, u64) -> Stepped<T>,
    ) -> std::result::Result<T, Refused> {
        self.own_with(fence, None, step).await
    }

    /// Makes a step the companion of something that is written here.
    pub(super) fn companion(&self, step: StepBuilder) -> Result<Companion> {
        step.beside(self.pool.home(), &self.name)
    }

    /// As [`Node::own`], together with a step on maps and streams: both are done, or none.
    ///
    /// `step` has to refuse with `Conflict` what counts already.
    ///
    /// # Errors
    /// `Conflict` also if the companion [was refused](Companion::is_refused).
    pub(in crate::pool) async fn own_with<T: Default>(
        self: &Arc<Self>,
        fence: Fence,
        companion: Option<&Companion>,
        step: impl Fn(&mut Store, u64) -> Stepped<T>,
    ) -> std::result::Result<T, Refused> {
        let turn = self.state.lock().turns.get(&fence.slot).cloned().ok_or(Refused::Fenced)?;
        let _turn = turn.lock().await;
        let mut failures = 0;
        loop {
            let mut stepped = self.step(fence, false, &step);
            if stepped.is_none() {
                Box::pin(self.read(fence)).await;
                stepped = self.step(fence, true, &step);
            }
            let (value, write) = match stepped.unwrap_or(Err(Refused::Fenced)) {
                // An attempt whose answer was lost has done both.
                Err(Refused::Conflict) if companion.is_some_and(Companion::was_tried) => {
                    return Ok(T::default());
                }
                stepped => stepped?,
            };
            let Some(write) = write else { return Ok(value) };
            let names: Vec<String> = write.cells.iter().map(|(name, _)| name.clone()).collect();
            let limits: Vec<_> = write.counts.iter().map(|count| count.name.clone()).collect();
            let written = match companion {
                Some(companion) => Box::pin(companion.write(write)).await,
                None => self.link.write(write).await.ok(),
            };
            match written {
                Some(Verdict::Done(_)) => {
                    let mut state = self.state.lock();
                    // The slot may have been lost and won again meanwhile: then it is read anew.
                    if state.fence(fence.slot) == Some(fence) {
                        let heard = state.replica.done(fence.slot, &names);
                        self.heard(&mut state, fence.slot, heard);
                    }
                    return Ok(value);
                }
                Some(Verdict::Fenced) => {
                    self.tasks.spawn(self.clone().doubt(fence));
                    return Err(Refused::Fenced);
                }
                Some(Verdict::Behind(change)) => {
                    Box::pin(self.undo(fence, names)).await;
                    Box::pin(self.follow(fence, change)).await;
                }
                Some(Verdict::Limited(at, until, freed)) => {
                    Box::pin(self.undo(fence, names)).await;
                    let name = limits.into_iter().nth(at).unwrap_or_default();
                    return Err(Refused::Limited { name, until, freed });
                }
                // What became of it is to be seen; the step is recognised if it was done.
                _ => {
                    Box::pin(self.undo(fence, names)).await;
                    if companion.is_some_and(Companion::is_refused) {
                        return Err(Refused::Conflict);
                    }
                    failures += 1;
                    let pause = doubled(REFUSED.0, REFUSED.1, failures);
                    time::sleep(time::jitter(Duration::from_millis(pause))).await;
                }
            }
        }
    }

    /// Takes a step on what is known here, if the slot `is_read`; nothing if it has to be read before. All under one lock: there are
    /// a few steps for each task.
    fn step<T>(
        &self,
        fence: Fence,
        is_read: bool,
        step: impl Fn(&mut Store, u64) -> Stepped<T>,
    ) -> Option<std::result::Result<(T, Option<Write>), Refused>> {
        let (now, mut state) = (self.engine.now(), self.state.lock());
        if !state.may_act(fence, self.now()) {
            return Some(Err(Refused::Fenced));
        }
        let is_read = is_read || state.replica.is_quiet(fence.slot);
        is_read.then(|| state.replica.step(fence, |store| step(store, now)))
    }

    /// Reads cells again that a step had changed here, and that may be others at the engine.
    async fn undo(self: &Arc<Self>, fence: Fence, names: Vec<String>) {
        while self.may_act(fence) {
            if let Ok(values) = self.link.read(fence.slot, names.clone()).await {
                let cells: Vec<_> = names.into_iter().zip(values).collect();
                let mut state = self.state.lock();
                if state.fence(fence.slot) != Some(fence) {
                    return;
                }
                let heard = state.replica.undone(fence.slot, &cells);
                return self.heard(&mut state, fence.slot, heard);
            }
            time::sleep(time::jitter(AGAIN)).await;
        }
        // Its lease may still be renewed: then what is known here has to be right.
        let mut state = self.state.lock();
        self.read_again(&mut state, fence.slot);
    }

    /// Waits until a change by others is heard of; if it does not come, reads the slot.
    async fn follow(self: &Arc<Self>, fence: Fence, change: u64) {
        let deadline = time::now() + PATIENCE;
        loop {
            let told = self.told.notified();
            let heard = self.state.lock().replica.heard(fence.slot);
            if heard.is_none_or(|heard| heard >= change) {
                return;
            }
            let told = async {
                told.await;
                Ok(())
            };
            if time::within(deadline, "news", told).await.is_err() {
                return self.read(fence).await;
            }
        }
    }

    /// Sees to all slots in which time has brought something.
    pub(super) fn see_to_all(self: &Arc<Self>, state: &mut State) {
        let slots: Vec<SlotId> = state.holding.slots().collect();
        slots.into_iter().for_each(|slot| self.see_to(state, slot));
    }

    /// Sees to what is to be done in a slot beside running jobs, if there is something.
    pub(super) fn see_to(self: &Arc<Self>, state: &mut State, slot: SlotId) {
        let needs = state.replica.care(slot, self.engine.now(), self.options.retention()).is_some();
        if let Some(fence) = state.fence(slot).filter(|_| needs)
            && state.tending.insert(slot)
        {
            self.tasks.spawn(self.clone().tend(fence));
        }
    }

    async fn tend(self: Arc<Self>, fence: Fence) {
        let (slot, mut before) = (fence.slot, None);
        loop {
            let care = self.state.lock().replica.care(slot, self.engine.now(), self.options.retention());
            let Some(care) = care.filter(|_| self.may_act(fence)) else { break };
            if before.as_ref() == Some(&care) && care != Care::Sweep {
                time::sleep(time::jitter(AGAIN)).await; // it did not help
            }
            before = Some(care.clone());
            let chance = time::random_u64();
            let done = self.own(fence, |store, now| self.take_care(store, now, fence, &care, chance)).await;
            if let Err(refused) = done {
                tracing::debug!(slot, ?care, ?refused, "it is not as it was seen");
                time::sleep(time::jitter(AGAIN)).await;
            }
        }
        let mut state = self.state.lock();
        state.tending.remove(&slot);
        self.pump(&mut state);
        if !state.holding.may_start(slot) {
            self.wake.notify_one(); // others may wait for the slot
        }
    }

    fn take_care(&self, store: &mut Store, now: u64, fence: Fence, care: &Care, chance: u64) -> Stepped<()> {
        let (changes, cells) = match care {
            Care::Orphans(lost) => (orphans(store, now, fence, lost)?, Vec::new()),
            Care::Expire(id) => (store.expire(now, fence, id, chance)?, Vec::new()),
            Care::Tick(name) => {
                let schedule = store.part(fence.slot).and_then(|part| part.schedules.get(name));
                let zone = schedule.map(zones::of).unwrap_or_default();
                (store.tick(now, fence, name, &zone)?, vec![schedule_cell(name)])
            }
            Care::Sweep => {
                let dead = |store: &Store| store.part(fence.slot).map_or(0, |part| part.backlog.dead());
                let before = dead(store);
                let (gone, changes) = store.sweep(now, fence, self.options.retention(), AT_ONCE)?;
                if let dropped @ 1.. = before.saturating_sub(dead(store)) {
                    tracing::warn!(
                        pool = self.name,
                        dropped,
                        "dead letters are dropped: see keep_dead and keep_dead_for"
                    );
                }
                (changes, gone.iter().map(|id| job_cell(id)).collect())
            }
        };
        Ok(((), changes, cells))
    }
}

/// Sees to jobs that are said to run and do not. Some may be others by now, and are left as they are.
fn orphans(
    store: &mut Store,
    now: u64,
    fence: Fence,
    lost: &[(JobId, Token)],
) -> std::result::Result<Vec<Change>, Refused> {
    let mut changes = Vec::new();
    for (id, left) in lost {
        match store.orphan(now, fence, id, *left) {
            Err(Refused::Conflict) => {}
            seen_to => changes.extend(seen_to?),
        }
    }
    if changes.is_empty() { Err(Refused::Conflict) } else { Ok(changes) }
}

#[cfg(test)]
#[path = "slots_tests.rs"]
mod tests;
