//! A node of a pool: it joins, says once a second that it lives, takes the slots that it should have and hands over others, and
//! stops what runs before its lease ends.
//!
//! What it does follows from the board, of which it has a copy, and from its own clock: `model/pool/holding.rs` decides on
//! slots, `model/pool/life.rs` on the lease. One change of the board is under way at a time; what became of it shows on the
//! board, so a lost answer costs nothing.

mod lease;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use smol_str::SmolStr;
use tokio::sync::{Notify, Semaphore, oneshot, watch};

use super::Handlers;
use super::run::Run;
use crate::engine::pool::{PoolEngine, PoolSink, Topic};
use crate::engine::{ClientStatus, Engine};
use crate::error::{Error, Result};
use crate::model::format::Unreadable;
use crate::model::hash::FixedMap;
use crate::model::pool::cells::Board;
use crate::model::pool::cells::{Cell, News, slot_cell};
use crate::model::pool::fence::Fence;
use crate::model::pool::holding::{Action, Activity, Holding, Moving};
use crate::model::pool::job::{Phase, Record};
use crate::model::pool::life::Life;
use crate::model::pool::limit::is_batch;
use crate::model::pool::member::Member;
use crate::model::pool::permits::Permits;
use crate::model::pool::probes::Probes;
use crate::model::pool::queue::{Place, places};
use crate::model::pool::replica::{Heard, Replica};
use crate::model::pool::resident::Turn;
use crate::model::pool::{JobId, NodeId, SlotId, pause};
use crate::pool::board::{self, Drawn, Nodes};
use crate::pool::options::WorkOptions;
use crate::pool::shared::{Shared, error, found};
use crate::pool::unreadable;
use crate::rt::{Tasks, set};
use crate::time::{self, Instant};

/// How many letters a resident gets in one turn.
const LETTERS: usize = 1_000;

/// After how many milliseconds it looks again at what is overdue.
const OVERDUE: u64 = 20;

/// The longest time between two looks at what time has brought.
const LONGEST: Duration = Duration::from_secs(60);

/// With every so many renewals it looks whether it has missed a message: an engine can lose one without losing the connection.
const LOOK: u64 = 5;

/// How long it waits before it asks for something again that has failed.
const AGAIN: Duration = Duration::from_millis(50);

/// How many slots it reads at once. More would keep a thread from renewing the lease if a million tasks wait.
const READS: usize = 32;

/// A worker in its pool.
pub(crate) struct Node {
    pub(super) name: String,
    pub(super) pool: Arc<Shared>,
    pub(in crate::pool) engine: Arc<dyn Engine>,
    pub(super) link: Arc<dyn PoolEngine>,
    /// It is told of changes as long as this is there.
    _ear: Arc<Ear>,
    pub(super) handlers: Handlers,
    pub(super) options: WorkOptions,
    pub(in crate::pool) tasks: Tasks,
    pub(super) state: Mutex<State>,
    /// Wakes its loop.
    pub(super) wake: Notify,
    /// Wakes those who wait for news of their slot.
    pub(super) told: Notify,
    ended: watch::Sender<bool>,
    began: Instant,
    /// For the slots that it reads at once.
    pub(super) reads: Semaphore,
}

/// What a node knows and does.
pub(super) struct State {
    /// The name of the pool, for warnings.
    pool: String,
    pub(super) me: NodeId,
    pub(super) life: Life,
    pub(super) holding: Holding,
    pub(super) replica: Replica,
    /// Its copy of the board, and who should own which slot by it.
    pub(super) drawn: Drawn,
    plan: Vec<Option<NodeId>>,
    pub(super) runs: BTreeMap<Place, Run>,
    /// How many runs have begun whose start is still to be written.
    pub(super) starting: usize,
    /// How many handlers of tasks run,
    pub(super) tasks: usize,
    /// and how many have returned, and the engine does not know it yet.
    pub(super) ending: usize,
    /// One step of a slot at a time.
    pub(super) turns: FixedMap<SlotId, Arc<tokio::sync::Mutex<()>>>,
    /// Slots in which it has paused for a client. To drop the sender ends the pause.
    pub(super) pauses: BTreeMap<SlotId, oneshot::Sender<()>>,
    /// What was heard last of limits that may allow more: a refusal may be older than that.
    pub(super) freed: BTreeMap<SmolStr, u64>,
    /// How many tasks it may start that limits count, without a write for each.
    pub(super) permits: Permits,
    /// The limits that are nearly full.
    pub(super) probes: Probes,
    /// How often the limits themselves have changed, as far as is known: a refusal may be older than that as well.
    pub(super) limited: u64,
    /// Slots of which the engine had newer changes at the last look, each with what was known here.
    pub(super) behind: BTreeMap<SlotId, u64>,
    /// Slots that somebody sees to just now.
    pub(super) tending: BTreeSet<SlotId>,
    /// Whether it is a member.
    joined: bool,
    /// Whether the board may be another than the copy.
    pub(super) stale: bool,
    /// Whether something about the board is under way.
    drawing: bool,
    leaving: bool,
    /// Whether its handlers have been blocked for too long. Then it neither renews its lease nor joins.
    is_stuck: bool,
    /// Until when its loop sleeps, by the engine's clock.
    pub(super) sleeps: u64,
}

/// Hears for a node.
#[derive(Default)]
struct Ear(OnceLock<Weak<Node>>);

impl Ear {
    fn tell(&self, tell: impl FnOnce(&Arc<Node>)) {
        if let Some(node) = self.0.get().and_then(Weak::upgrade) {
            tell(&node);
        }
    }
}

impl PoolSink for Ear {
    fn redrawn(&self, from: u64, to: u64, cells: Vec<Cell>) {
        self.tell(|node| node.redrawn(from, to, cells));
    }

    fn news(&self, news: News) {
        self.tell(|node| node.hear(news));
    }

    fn freed(&self, limit: &str, freed: u64) {
        self.tell(|node| node.freed(limit, freed));
    }

    fn ended(&self, _slot: SlotId, _job: &JobId) {}

    fn lost(&self) {}

    fn restored(&self) {
        self.tell(|node| node.tasks.spawn(node.clone().catch_up()));
    }
}

impl std::fmt::Debug for Node {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "{:?}", self.name)
    }
}

/// The loop of a node. Whatever ends it, who waits for that hears it.
struct Living {
    node: Arc<Node>,
    /// Is set when the whole pool is closed here.
    leaves: watch::Receiver<bool>,
}

impl Drop for Living {
    fn drop(&mut self) {
        self.node.ended.send_replace(true);
    }
}

impl State {
    fn new(me: NodeId, handlers: &Handlers, options: &WorkOptions, pool: &Shared) -> Self {
        let moving = Moving { drain_time: time::whole_ms(options.grace), ..Moving::default() };
        Self {
            pool: pool.id.name.clone(),
            me,
            life: Life::new(time::whole_ms(pool.options.lease)),
            holding: Holding::new(me, moving),
            replica: Replica::new(handlers.kinds()),
            drawn: Drawn::default(),
            plan: Vec::new(),
            runs: BTreeMap::new(),
            starting: 0,
            tasks: 0,
            ending: 0,
            turns: FixedMap::default(),
            pauses: BTreeMap::new(),
            freed: BTreeMap::new(),
            permits: Permits::new(options.concurrency as u64),
            probes: Probes::default(),
            limited: 0,
            behind: BTreeMap::new(),
            tending: BTreeSet::new(),
            joined: false,
            stale: false,
            drawing: false,
            leaving: false,
            is_stuck: false,
            sleeps: 0,
        }
    }

    /// The right with which it writes for the jobs of a slot.
    pub(super) fn fence(&self, slot: SlotId) -> Option<Fence> {
        self.holding.epoch(slot).map(|epoch| Fence { node: self.me, slot, epoch })
    }

    /// Whether it may act as the owner of a slot, by its own clock and by what it knows of the board.
    pub(super) fn may_act(&self, fence: Fence, now: u64) -> bool {
        self.fence(fence.slot) == Some(fence) && self.life.is_on(now)
    }

    /// The board is this.
    fn draw(&mut self, drawn: Drawn) {
        let members: Vec<_> =
            self.replica.store.members.iter().map(|(id, member)| (id, member.clone())).collect();
        let limits = self.replica.store.limits().clone();
        if let Err(why) = self.replica.store.put_board(&drawn.1) {
            tracing::warn!(pool = self.pool, error = %why.error("the pool"), "the pool cannot be read");
        }
        let Replica { store, queue, .. } = &mut self.replica;
        if *store.limits() != limits {
            self.limited += 1;
            self.permits.forget();
            // What they allow shows when something asks them.
            limits.keys().chain(store.limits().keys()).for_each(|name| queue.release(name, u64::MAX));
            let tenants = store
                .limits()
                .iter()
                .filter_map(|(name, limit)| Some((name.strip_prefix("tenant/")?, limit)));
            tenants.for_each(|(tenant, limit)| queue.set_weight(tenant, limit.weight));
        }
        let is_same = store.members.iter().map(|(id, member)| (id, member.clone())).eq(members);
        if !is_same {
            self.permits.ask_soon(); // a worker that is gone may have had some
        }
        let is_old = !is_same || self.plan.len() != store.table.slots.len();
        if store.members.is_leaving(self.me) && !self.leaving {
            self.leave(); // all workers of the pool are to go
        } else if is_old {
            self.look_ahead();
        }
        self.drawn = drawn;
    }

    /// Finds who should own which slot.
    fn look_ahead(&mut self) {
        let Replica { store, queue, .. } = &self.replica;
        self.plan = store.plan(queue.kinds(), self.leaving.then_some(self.me));
    }

    /// It is to go.
    fn leave(&mut self) {
        self.leaving = true;
        self.holding.leave();
        self.look_ahead();
    }
}

impl Node {
    /// Joins the pool and begins to work.
    pub(super) async fn begin(
        shared: &Arc<Shared>,
        handlers: Handlers,
        options: WorkOptions,
    ) -> Result<Arc<Self>> {
        let ear = Arc::new(Ear::default());
        let sink: Arc<dyn PoolSink> = ear.clone();
        let link = shared.engine.pool(shared.id.clone(), Arc::downgrade(&sink)).await?;
        let store = shared.board().await?;
        let me = store.new_node(&options.group, &handlers.kinds(), options.weight, time::random_u64());
        let state = State::new(me, &handlers, &options, shared);
        let node = Arc::new(Self {
            name: shared.id.name.clone(),
            pool: shared.clone(),
            engine: shared.engine.clone(),
            link,
            _ear: ear.clone(),
            handlers,
            options,
            tasks: Tasks::new().ok_or_else(|| shared.closed())?,
            state: Mutex::new(state),
            wake: Notify::new(),
            told: Notify::new(),
            ended: watch::Sender::new(false),
            began: time::now(),
            reads: Semaphore::new(READS),
        });
        drop(ear.0.set(Arc::downgrade(&node)));
        time::within(time::now() + shared.timeout, "joining", node.join()).await?;
        node.tasks.spawn(Living { node: node.clone(), leaves: shared.leaves() }.live());
        Ok(node)
    }

    /// Milliseconds by its own clock.
    pub(super) fn now(&self) -> u64 {
        time::whole_ms(time::since(self.began))
    }

    /// A job of one of its slots, as far as it is known here.
    pub(in crate::pool) fn job(&self, slot: SlotId, id: &str) -> Option<Record> {
        self.state.lock().replica.store.job(slot, id).cloned()
    }

    /// What waits for a resident of one of its slots, as its next turn: see [`Inbox::turn`](crate::model::pool::resident::Inbox::turn).
    pub(super) fn turn_of(&self, slot: SlotId, id: &str, first: bool, drain: bool) -> Option<Turn> {
        let mut state = self.state.lock();
        let turn = state.replica.store.part(slot)?.inboxes.get(id)?.turn(first, drain, LETTERS);
        if let Some(run) = state.runs.get_mut(&(slot, id.into())) {
            run.is_at_work = turn.is_some();
            if turn.is_none() && run.moves_when_idle() {
                self.wake.notify_one(); // another worker may wait for it
            }
        }
        turn
    }

    pub(super) fn running(&self) -> usize {
        self.state.lock().runs.len()
    }

    /// It is to go.
    pub(in crate::pool) fn leave(&self) {
        self.state.lock().leave();
        self.wake.notify_one();
    }

    pub(super) fn has_ended(&self) -> bool {
        *self.ended.borrow()
    }

    pub(in crate::pool) async fn ended(&self) {
        set(&mut self.ended.subscribe()).await;
    }

    /// Becomes a member. From then on it hears whatever others change.
    async fn join(&self) -> Result<()> {
        let me = self.state.lock().me;
        self.link.listen(Topic::Board).await?;
        self.link.listen(Topic::Node(me)).await?;
        let member = Member {
            weight: self.options.weight,
            groups: [self.options.group.clone()].into(),
            kinds: self.handlers.kinds(),
            ..Member::default()
        };
        let nodes = Nodes { come: vec![me], ..Nodes::default() };
        let joined = board::change(&*self.link, None, &nodes, |store| {
            found(store, &self.pool.options, &self.options.group)?; // the engine may have lost it
            store.members.join(me, member.clone());
            Ok(())
        });
        let ((), drawn) = joined.await?.ok_or_else(|| Error::internal("nobody was to be dead"))?;
        let mut state = self.state.lock();
        (state.joined, state.stale) = (true, state.drawn.0 != 0 && state.drawn.0 != drawn.0);
        state.draw(drawn);
        Ok(())
    }

    /// The board has changed.
    fn redrawn(&self, from: u64, to: u64, cells: Vec<Cell>) {
        let mut state = self.state.lock();
        if state.drawn.0 == to {
            return;
        }
        if state.drawn.0 == from {
            let mut drawn = std::mem::take(&mut state.drawn);
            drawn.0 = to;
            for (name, value) in cells {
                match value {
                    Some(value) => drop(drawn.1.insert(name, value)),
                    None => drop(drawn.1.remove(&name)),
                }
            }
            state.draw(drawn);
        } else {
            state.stale = true;
        }
        drop(state);
        self.wake.notify_one();
    }

    /// Does something about the board, on the copy; then the copy is as the board was after it.
    async fn redraw<T>(
        self: Arc<Self>,
        nodes: Nodes,
        step: impl Fn(&mut crate::model::pool::store::Store) -> T + Send,
    ) -> Result<Option<T>> {
        let known = self.state.lock().drawn.clone();
        let before = known.0;
        let changed = board::change(&*self.link, Some(known), &nodes, |store| Ok(step(store))).await?;
        let Some((value, drawn)) = changed else { return Ok(None) };
        let mut state = self.state.lock();
        if state.drawn.0 == before {
            state.draw(drawn);
        } else if state.drawn.0 != drawn.0 {
            state.stale = true; // others have changed it meanwhile: which was the last is to be seen
        }
        Ok(Some(value))
    }

    /// Has something about the board done; nothing else about it is done meanwhile.
    fn drawing(self: &Arc<Self>, state: &mut State, what: impl Future<Output = Result<()>> + Send + 'static) {
        state.drawing = true;
        let node = self.clone();
        self.tasks.spawn(async move {
            if let Err(error) = what.await {
                if Unreadable::of(&error).is_some() {
                    tracing::warn!(pool = node.name, %error, "the pool cannot be read");
                    time::sleep(node.pool.options.lease).await;
                }
                tracing::debug!(pool = node.name, %error, "the board is not in reach");
                time::sleep(time::jitter(AGAIN)).await;
            }
            node.state.lock().drawing = false;
            node.wake.notify_one();
        });
    }

    /// Looks at the board as it is now.
    async fn look(self: Arc<Self>) -> Result<()> {
        let before = self.state.lock().drawn.0;
        let drawn = self.link.board().await?;
        let mut state = self.state.lock();
        state.stale = state.drawn.0 != before && state.drawn.0 != drawn.0;
        if !state.stale {
            state.draw(drawn);
        }
        Ok(())
    }
}

/// Whether a flag was set; `false` if nobody can set it any more.
async fn is_set(flag: &mut watch::Receiver<bool>) -> bool {
    flag.wait_for(|set| *set).await.is_ok()
}

impl Living {
    /// Lives until it has left.
    async fn live(mut self) {
        let mut listens = true;
        while let Some(next) = self.node.turn() {
            tokio::select! {
                () = self.node.wake.notified() => {}
                () = time::sleep_until(next) => {}
                is_to_leave = is_set(&mut self.leaves), if listens => {
                    listens = false;
                    if is_to_leave {
                        self.node.leave();
                    }
                }
            }
        }
    }
}

impl Node {
    /// Does what is to be done now: when to look again, unless it has left.
    fn turn(self: &Arc<Self>) -> Option<Instant> {
        let mut state = self.state.lock();
        let (now, state) = (self.now(), &mut *state);
        state.sleeps = 0; // what is done from here on need not wake it
        if !state.joined {
            if state.leaving {
                return None;
            }
            if !state.drawing && !state.is_stuck {
                let node = self.clone();
                self.drawing(state, async move { node.join().await });
            }
            return Some(time::now() + LONGEST);
        }
        if state.life.looks(now) {
            let looked = self.clone().look_at_others(state.me);
            self.tasks.spawn(async move { _ = looked.await });
        }
        if let Some(beat) = state.life.renew(now, self.engine.now()).filter(|_| !state.is_stuck) {
            self.tasks.spawn(self.clone().renew(state.me, beat));
            if beat.is_multiple_of(LOOK) || !state.behind.is_empty() {
                let node = self.clone();
                // If this fails, the next look finds the same.
                self.tasks.spawn(async move { drop(node.look_for_news(false).await) });
            }
        }
        if !state.life.is_on(now) {
            for action in state.holding.stop() {
                self.act(state, action);
            }
            if state.leaving && (self.engine.status() != ClientStatus::Live || state.life.is_over(now)) {
                return None; // nothing runs here any more, and others see that it is silent
            }
        } else if !state.drawing && state.stale {
            self.drawing(state, self.clone().look());
        } else if !state.drawing && self.hold(state, now) {
            return None;
        }
        self.see_to_all(state);
        self.pump(state);
        let next =
            state.life.next_turn().min(if state.life.is_on(now) { state.life.until() } else { u64::MAX });
        let next = next.min(state.holding.next_turn().unwrap_or(u64::MAX)).saturating_sub(now);
        let engine = self.engine.now();
        // What is overdue by now is being done, or waits for something that is: that wakes it.
        let left = |due: u64| if due > engine { due - engine } else { OVERDUE };
        let due = state.replica.next_turn().map_or(u64::MAX, left);
        let sleep = Duration::from_millis(next.min(due).max(1)).min(LONGEST);
        state.sleeps = engine + time::whole_ms(sleep);
        Some(time::now() + sleep)
    }

    /// Takes and hands over slots as the board says. Whether it has left.
    fn hold(self: &Arc<Self>, state: &mut State, now: u64) -> bool {
        if !state.replica.store.members.has(state.me) {
            if !state.leaving {
                self.die(state);
            }
            return state.leaving;
        }
        let State { holding, replica, plan, tending, runs, .. } = state;
        let Replica { store, queue, .. } = &mut *replica;
        let mut plan = Cow::Borrowed(&*plan);
        for (slot, node) in queue.misplaced(self.engine.now(), |slot, kind| store.able(slot, kind)) {
            let at = usize::try_from(slot).expect("it is in the table");
            if !runs.range(places(slot)).any(|(_, run)| !run.is_resident) {
                plan.to_mut()[at] = Some(node);
            }
        }
        let members = &replica.store.members;
        let busy = |slot: SlotId| usize::from(tending.contains(&slot));
        let pinned = |slot: SlotId| runs.range(places(slot)).any(|(_, run)| run.pins());
        let activity =
            |slot: SlotId| Activity { running: replica.running(slot) + busy(slot), pinned: pinned(slot) };
        let actions =
            holding.turn(now, &replica.store.table.slots, &plan, |node| members.has(node), activity);
        let ours: BTreeSet<SlotId> = holding.slots().collect();
        replica.keep(|slot| ours.contains(&slot));
        let (mut asks, mut begun) = (Vec::new(), Vec::new());
        for action in actions {
            if let Action::Begin(slot, _) = action {
                begun.push(slot);
            }
            match action {
                Action::Begin(..) | Action::Drain(_) | Action::Cancel(_) | Action::Stop(_) => {
                    self.act(state, action);
                }
                ask => asks.push(ask),
            }
        }
        if !begun.is_empty() {
            self.read_new(state, &begun);
        }
        if !asks.is_empty() {
            self.drawing(state, self.clone().ask(state.me, state.leaving, asks));
            return false;
        }
        if !state.leaving {
            return false;
        }
        let (me, store) = (state.me, &state.replica.store);
        let owns = store.table.slots.iter().any(|slot| slot.owner() == Some(me));
        let go = !owns && state.holding.is_empty();
        if go || !store.members.is_leaving(me) {
            let nodes = Nodes { gone: if go { vec![me] } else { Vec::new() }, ..Nodes::default() };
            let left = self.clone().redraw(nodes, move |store| {
                if go { store.members.leave(me) } else { drop(store.members.retire(me)) }
            });
            self.drawing(state, async move { left.await.map(drop) });
        }
        false
    }

    /// Asks for changes of slots; those that are refused are decided on again, by the board as it is then.
    async fn ask(self: Arc<Self>, me: NodeId, leaving: bool, asks: Vec<Action>) -> Result<()> {
        let moving = Moving { drain_time: time::whole_ms(self.options.grace), ..Moving::default() };
        let fence = |slot, epoch| Fence { node: me, slot, epoch };
        let done = self.redraw(Nodes::default(), |store| {
            let mut done_any = leaving && !store.members.is_leaving(me);
            if leaving {
                drop(store.members.retire(me)); // from then on any number of its slots may move at once
            }
            for ask in &asks {
                let done = match *ask {
                    Action::Claim(slot, seen) => store.claim(me, slot, seen).map(drop),
                    Action::HandOver(slot, epoch, to) => store.drain(fence(slot, epoch), to, moving),
                    Action::Release(slot, epoch) => store.release(fence(slot, epoch)),
                    _ => Ok(()),
                };
                done_any |= done.is_ok();
                if let Err(refused) = done {
                    tracing::trace!(?ask, error = %error(&refused), "others were faster");
                }
            }
            done_any
        });
        // It is decided on again, after a pause if that may come to the same.
        let is_done = done.await?.unwrap_or(false);
        if is_done { Ok(()) } else { Err(Error::conflict("others were faster")) }
    }

    /// Whether a slot that the engine says is not ours is so by the board: if not, the engine has lost something, and all is to be
    /// read again.
    pub(super) async fn doubt(self: Arc<Self>, fence: Fence) {
        let Ok((_, board)) = self.link.board().await else { return };
        let name = crate::model::pool::cells::owner(fence.node, fence.epoch);
        let is_ours =
            |board: &Board| board.get(&slot_cell(fence.slot)).is_some_and(|slot| slot.starts_with(&name));
        let mut state = self.state.lock();
        if state.me == fence.node && is_ours(&board) {
            self.die(&mut state);
        } else {
            state.stale = true;
            self.wake.notify_one();
        }
    }

    /// Others have changed something of its slots.
    fn hear(self: &Arc<Self>, news: News) {
        let slot = news.slot;
        let mut state = self.state.lock();
        if let Some(length) = pause::asked(&news) {
            self.pause(&mut state, slot, Duration::from_millis(length));
        }
        let heard = state.replica.hear(news);
        self.heard(&mut state, slot, heard);
        drop(state);
        self.told.notify_waiters();
    }

    /// A limit may allow more than before.
    fn freed(self: &Arc<Self>, limit: &str, freed: u64) {
        let mut state = self.state.lock();
        if !is_batch(limit) {
            state.freed.insert(limit.into(), freed);
        }
        state.replica.queue.release(limit, freed);
        self.pump(&mut state);
    }

    /// What became of news: jobs that nobody wants any more are told, and new ones begin.
    pub(super) fn heard(self: &Arc<Self>, state: &mut State, slot: SlotId, heard: Heard) {
        for (slot, cell) in state.replica.unreported.drain(..) {
            unreadable::warn(&self.name, slot, &cell);
        }
        match heard {
            Heard::Jobs(jobs) => {
                for job in jobs {
                    let is_unwanted =
                        |record: &Record| record.unwanted || record.state.phase() == Phase::Ended;
                    let unwanted = state.replica.store.job(slot, &job).is_some_and(is_unwanted);
                    if let Some(run) = state.runs.get(&(slot, job)) {
                        run.look();
                        if unwanted {
                            run.cancel();
                        }
                    }
                }
                self.see_to(state, slot);
                self.pump(state);
                if state.replica.queue.is_mixed(slot) {
                    self.wake.notify_one(); // it may be better placed elsewhere
                }
            }
            Heard::Later => {}
            Heard::Missing => self.read_again(state, slot),
        }
    }
}
