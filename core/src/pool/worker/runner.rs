//! A worker's state, and its life from joining to leaving.
//!
//! Two loops share the state: [`scheduler`](super::scheduler) claims and ends tasks, [`membership`](super::membership) keeps the
//! lease. Each claimed task has a [`Run`]. A worker holds nothing of the tasks that wait.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_macros::boxed;
use smol_str::SmolStr;
use tokio::sync::{Notify, watch};

use super::Handlers;
use super::run::Run;
use super::session::Session;
use crate::engine::pool::{PoolEngine, PoolSink};
use crate::error::Result;
use crate::model::call::CancelLevel;
use crate::model::pool::command::{End, Notice};
use crate::model::pool::lease::Lease;
use crate::model::pool::{NEVER, TaskId};
use crate::pool::Pool;
use crate::pool::meters::KindMeters;
use crate::pool::options::WorkOptions;
use crate::rt::{Tasks, set};
use crate::time::settable::Busy;
use crate::time::{self, Instant};

/// How long a worker on standby waits for the one that was woken.
const STANDBY: Duration = Duration::from_millis(25);

/// A worker in its pool.
pub(crate) struct Runner {
    pub(super) pool: Pool,
    pub(super) link: Arc<dyn PoolEngine>,
    /// It gets notices as long as this is there.
    _subscriber: Arc<Subscriber>,
    pub(super) handlers: Handlers,
    /// By kind.
    pub(super) meters: BTreeMap<SmolStr, Arc<KindMeters>>,
    pub(super) options: WorkOptions,
    pub(super) tasks: Tasks,
    pub(super) state: Mutex<State>,
    /// Wakes the scheduler.
    pub(super) wake: Notify,
    /// Keeps a test's clock from skipping what the scheduler has to do.
    pub(super) busy: Busy,
    /// Wakes the loop of the lease.
    pub(super) renewed: Notify,
    /// Until when it may act, by [`Runner::clock`]. Each poll of a handler reads it.
    pub(super) lease_end: AtomicU64,
    /// Whether it is about to check the routes.
    pub(super) is_routing: AtomicBool,
    closing: watch::Sender<bool>,
    ended: watch::Sender<bool>,
    began: Instant,
}

/// What a worker knows and does.
pub(super) struct State {
    pub(super) session: Session,
    pub(super) lease: Lease,
    /// The handlers that have not returned, by task and fence.
    pub(super) runs: BTreeMap<(TaskId, u64), Arc<Run>>,
    /// How many of them are tasks and not residents,
    pub(super) tasks: usize,
    /// how much of the room for suspects they take,
    pub(super) suspects: u8,
    /// and how many of all have no end yet.
    pub(super) open: usize,
    /// Ends that the engine has not confirmed.
    pub(super) ends: Vec<End>,
    /// Whether something calls for a sync at once.
    pub(super) must_sync: bool,
    /// When it syncs in case another worker is dead.
    pub(super) standby: Option<Instant>,
    /// When the next timer is due by the engine's clock, as far as it knows.
    pub(super) due: u64,
    /// Whether the language does not fetch its tasks. Then the worker claims none.
    pub(super) is_stalled: bool,
    /// Whether that has lasted for `max_blocked`. Then it does not renew its lease.
    pub(super) is_stuck: bool,
}

#[derive(Default)]
struct Subscriber(OnceLock<Weak<Runner>>);

impl PoolSink for Subscriber {
    fn notice(&self, notice: &Notice) {
        let Some(runner) = self.0.get().and_then(Weak::upgrade) else { return };
        let mut state = runner.state.lock();
        match notice {
            Notice::Wake(_) | Notice::Members(()) => state.must_sync = true,
            Notice::Standby(_) if state.standby.is_none() => state.standby = Some(time::now() + STANDBY),
            Notice::Due(at) => state.due = state.due.min(*at),
            Notice::Standby(_) | Notice::Changed(_) => return,
        }
        drop(state);
        runner.wake_scheduler();
    }

    fn restored(&self) {
        self.notice(&Notice::Members(()));
    }
}

impl std::fmt::Debug for Runner {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "{:?}", self.pool.name())
    }
}

/// Announces the end of a worker, whatever ends it.
struct Ending(Arc<Runner>);

impl Drop for Ending {
    fn drop(&mut self) {
        self.0.lease_end.store(0, Ordering::SeqCst);
        self.0.busy.rest(None);
        self.0.ended.send_replace(true);
    }
}

impl Runner {
    /// Joins the pool and begins to work.
    #[boxed]
    pub(super) async fn begin(pool: &Pool, handlers: Handlers, options: WorkOptions) -> Result<Arc<Self>> {
        let (shared, subscriber) = (&pool.shared, Arc::new(Subscriber::default()));
        let sink: Arc<dyn PoolSink> = subscriber.clone();
        let link = shared.read(|| shared.engine.pool(shared.id.clone(), Arc::downgrade(&sink))).await?;
        let state = State {
            session: Session::default(),
            lease: Lease::new(time::whole_ms(shared.options.lease)),
            runs: BTreeMap::new(),
            tasks: 0,
            suspects: 0,
            open: 0,
            ends: Vec::new(),
            must_sync: true,
            standby: None,
            due: NEVER,
            is_stalled: false,
            is_stuck: false,
        };
        let runner = Arc::new(Self {
            pool: pool.clone(),
            link,
            _subscriber: subscriber.clone(),
            meters: handlers
                .served()
                .into_iter()
                .map(|served| (served.kind.clone(), shared.meters.kinds.get(&served.kind)))
                .collect(),
            handlers,
            options,
            tasks: Tasks::new().ok_or_else(|| shared.closed())?,
            state: Mutex::new(state),
            wake: Notify::new(),
            busy: Busy::library(),
            renewed: Notify::new(),
            lease_end: AtomicU64::new(0),
            is_routing: AtomicBool::new(false),
            closing: watch::Sender::new(false),
            ended: watch::Sender::new(false),
            began: time::awake(),
        });
        drop(subscriber.0.set(Arc::downgrade(&runner)));
        runner.join().await?;
        let (ending, leaves) = (Ending(runner.clone()), shared.leaves());
        runner.tasks.spawn(async move { ending.0.live(leaves).await });
        Ok(runner)
    }

    /// Lives until it has left. `leaves` is set when the whole pool is closed here, which waits until it is dropped.
    async fn live(self: &Arc<Self>, mut leaves: watch::Receiver<bool>) {
        tokio::select! {
            biased;
            never = self.keep_lease() => match never {},
            () = self.work() => {}
            () = self.limit_closing(&mut leaves) => {}
        }
    }

    /// Returns when a worker that closes has had its grace, and a lease to tell the engine. After that others evict it anyway.
    async fn limit_closing(&self, leaves: &mut watch::Receiver<bool>) {
        let mut closing = self.closing.subscribe();
        tokio::select! {
            biased;
            () = set(&mut closing) => {}
            () = set(leaves) => self.close(),
        }
        let runs: Vec<_> = self.state.lock().runs.values().cloned().collect();
        for run in runs {
            run.returned(self.options.grace).await;
        }
        self.state.lock().session.is_past_grace = true;
        self.wake_scheduler();
        time::sleep(self.pool.shared.options.lease).await;
    }

    /// Milliseconds by its own clock.
    pub(super) fn clock(&self) -> u64 {
        time::whole_ms(time::awake() - self.began)
    }

    pub(super) fn instant(&self, clock: u64) -> Instant {
        self.began + Duration::from_millis(clock)
    }

    pub(super) fn has_lease(&self) -> bool {
        self.clock() < self.lease_end.load(Ordering::SeqCst)
    }

    /// Stops all handlers, because their tasks may be another worker's.
    pub(super) fn fence_runs(&self) {
        self.state.lock().runs.values().for_each(|run| run.stop(CancelLevel::Fenced));
    }

    /// Has the scheduler look at the state, after that was changed.
    pub(super) fn wake_scheduler(&self) {
        if !self.has_ended() {
            self.busy.resume();
        }
        self.wake.notify_one();
    }

    pub(super) fn sync_now(&self) {
        self.state.lock().must_sync = true;
        self.wake_scheduler();
    }

    pub(super) fn running(&self) -> usize {
        self.state.lock().runs.len()
    }

    /// Begins to close.
    pub(super) fn close(&self) {
        let state = self.state.lock();
        if !self.closing.send_replace(true) {
            state.runs.values().for_each(|run| run.drain(self.options.grace));
        }
        drop(state);
        self.wake_scheduler();
    }

    pub(super) fn is_closing(&self) -> bool {
        *self.closing.borrow()
    }

    pub(super) fn has_ended(&self) -> bool {
        *self.ended.borrow()
    }

    pub(super) async fn ended(&self) {
        set(&mut self.ended.subscribe()).await;
    }
}
