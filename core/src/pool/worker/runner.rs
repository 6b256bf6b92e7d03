//! A worker's state, and its life from joining to leaving.
//!
//! Two loops share the state: [`scheduler`](super::scheduler) claims and ends tasks, [`membership`](super::membership) keeps the
//! lease. Each claimed task has a [`Run`]. What a worker holds of waiting tasks is bounded.

mod crew;
mod sharing;
pub(super) mod supervisor;
mod weighing;

use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::rt::{Tasks, set};
use ponos_base::time::settable::Busy;
use ponos_base::time::{self, Instant};
use ponos_engine::pool::{PoolEngine, PoolListener};
use ponos_handler::lease::Lease;
use ponos_handler::{Condition, Runtime};
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::handler::activity::BLOCKED;
use ponos_model::handler::suspect::Suspects;
use ponos_pool_model::pool::command::{End, Notice};
use ponos_pool_model::pool::{NEVER, TaskId};
use smol_str::SmolStr;
use tokio::sync::{Notify, watch};

use self::crew::Crew;
use self::sharing::Share;
use self::supervisor::{Supervisor, UNFETCHED};
use super::Handlers;
use super::observations::Observations;
use super::run::{Run, SharedRun};
use super::session::Session;
use crate::pool::Pool;
use crate::pool::options::WorkOptions;
use crate::pool::shared::meters::KindMeters;

/// How long a worker on standby waits for the one that was woken.
const STANDBY: Duration = Duration::from_millis(25);

/// A worker in its pool, or in one part of that.
pub(crate) struct Runner {
    pub(crate) supervisor: Arc<Supervisor>,
    pub(super) crew: Arc<Crew>,
    /// The number of its part.
    pub(crate) index: usize,
    pub(crate) pool: Pool,
    pub(super) link: Arc<dyn PoolEngine>,
    /// It gets notices as long as this is there.
    _subscriber: Arc<Subscriber>,
    pub(crate) handlers: Arc<Handlers>,
    /// By kind.
    pub(crate) meters: BTreeMap<SmolStr, Arc<KindMeters>>,
    pub(crate) options: WorkOptions,
    pub(crate) tasks: Arc<Tasks>,
    pub(crate) state: Mutex<State>,
    /// Wakes the scheduler.
    pub(super) wake: Notify,
    pub(super) has_pushes: Notify,
    /// Keeps a test's clock from skipping what the scheduler has to do.
    pub(super) busy: Busy,
    pub(crate) runtime: Arc<Runtime<SharedRun>>,
    pub(super) lease: Arc<Lease>,
    /// Shared by the tasks that a closing worker waits for, such as the signals of late branches.
    pub(crate) last_duties: Arc<tokio::sync::RwLock<()>>,
    /// Whether it is about to check the routes.
    pub(super) is_routing: AtomicBool,
    ended: watch::Sender<bool>,
}

/// What a worker knows and does.
#[derive(Default)]
pub(crate) struct State {
    pub(super) session: Session,
    pub(super) is_closing: bool,
    /// The handlers that have not returned, by task and fence.
    pub(super) runs: BTreeMap<(TaskId, u64), Arc<Run>>,
    /// By their fences.
    pub(super) suspects: Suspects<u64>,
    /// When the quarantine has last refused a resident.
    pub(super) resident_refused_at: u64,
    /// How many runs have no end yet.
    pub(super) open: usize,
    /// Ends that the engine has not confirmed.
    pub(super) ends: Vec<End>,
    /// Whether something calls for a sync at once.
    pub(super) must_sync: bool,
    /// Whether its last sync has left it capacity, so that the engine wakes it for new tasks.
    pub(super) is_listed_idle: bool,
    /// When it syncs in case another worker is dead.
    pub(super) standby: Option<Instant>,
    /// When the next timer is due by the engine's clock, as far as it knows.
    pub(super) due: u64,
    /// Whether the language does not fetch its tasks. Then the worker claims none.
    pub(super) is_stalled: bool,
    /// Whether that has lasted for `max_blocked`. Then it does not renew its lease.
    pub(super) is_stuck: bool,
    pub(crate) observations: Observations,
    /// Whether it has stored the options that hold for the whole pool.
    pub(super) has_declared: bool,
    pub(super) share: Share,
}

#[derive(Default)]
struct Subscriber(OnceLock<Weak<Runner>>);

impl PoolListener for Subscriber {
    fn notice(&self, notice: &Notice) {
        let Some(runner) = self.0.get().and_then(Weak::upgrade) else { return };
        let mut state = runner.state.lock();
        match notice {
            Notice::Wake(_) | Notice::Members(()) => state.must_sync = true,
            Notice::Standby(_) if state.standby.is_none() => state.standby = Some(time::now() + STANDBY),
            Notice::Due(at) => state.due = state.due.min(*at),
            Notice::Pushed(pushed) if pushed.worker == state.session.me => {
                state.session.add_push((**pushed).clone());
                runner.has_pushes.notify_one();
            }
            Notice::Standby(_) | Notice::Changed(_) | Notice::Pushed(_) => return,
        }
        drop(state);
        runner.wake_scheduler();
    }

    fn restored(&self) {
        self.notice(&Notice::Members(()));
    }
}

/// Announces the end of a worker, whatever ends it.
struct Ending(Arc<Runner>);

impl Drop for Ending {
    fn drop(&mut self) {
        if !self.0.is_closing() {
            let worker = self.0.state.lock().session.me;
            self.0.link.withdraw(worker);
        }
        self.0.supervisor.note_end_of_runner();
        self.0.lease.change(|lease, _| lease.revoke());
        self.0.busy.rest(None);
        self.0.ended.send_replace(true);
    }
}

impl Runner {
    async fn new(
        supervisor: &Arc<Supervisor>,
        crew: &Arc<Crew>,
        index: usize,
        pool: Pool,
        options: WorkOptions,
    ) -> Result<Arc<Self>> {
        let shared = pool.shared.clone();
        let subscriber = Arc::new(Subscriber::default());
        let listener: Weak<dyn PoolListener> = Arc::<Subscriber>::downgrade(&subscriber);
        let link = if crew.sharing.is_some() {
            shared.engine.unchecked_pool(shared.id.clone(), listener).await?
        } else {
            shared.read(|| shared.engine.pool(shared.id.clone(), listener.clone())).await?
        };
        let lease = match supervisor.has_several_runners() {
            true => Lease::new(Some(shared.options.lease)),
            false => supervisor.runtime.lease.clone(),
        };
        let handlers = crew.handlers.clone();
        let kinds = handlers.kinds.keys();
        let runner = Arc::new(Self {
            supervisor: supervisor.clone(),
            crew: crew.clone(),
            index,
            pool,
            lease,
            link,
            _subscriber: subscriber.clone(),
            meters: kinds.map(|kind| (kind.into(), shared.meters.kinds.get(kind))).collect(),
            runtime: supervisor.runtime.clone(),
            handlers,
            options,
            tasks: supervisor.tasks.clone(),
            state: Mutex::new(State { due: NEVER, ..State::default() }),
            wake: Notify::new(),
            has_pushes: Notify::new(),
            busy: Busy::library(),
            last_duties: Arc::default(),
            is_routing: AtomicBool::new(false),
            ended: watch::Sender::new(false),
        });
        drop(subscriber.0.set(Arc::downgrade(&runner)));
        Ok(runner)
    }

    /// Joins its part and begins to work.
    #[boxed]
    pub(super) async fn begin(self: &Arc<Self>) -> Result<()> {
        self.join().await?;
        self.spawn();
        Ok(())
    }

    pub(super) fn spawn(self: &Arc<Self>) {
        let ending = Ending(self.clone());
        let leaves = self.supervisor.pool.shared.end.subscribe();
        self.tasks.spawn(async move { ending.0.live(leaves).await });
    }

    /// Lives until it has left. `leaves` is set when its handle of the pool ends, which waits until it is dropped.
    async fn live(self: &Arc<Self>, mut leaves: watch::Receiver<bool>) {
        tokio::select! {
            biased;
            never = self.keep_lease() => match never {},
            never = self.runtime.follow_lease(&self.lease), if self.supervisor.has_several_runners() => match never {},
            never = self.follow_pushes() => match never {},
            () = self.follow_quarantine() => {}
            () = self.work() => drop(self.last_duties.write().await),
            () = self.limit_closing(&mut leaves) => {}
        }
    }

    /// Returns when a worker that closes has had its grace, and a lease to tell the engine. After that others evict it anyway.
    async fn limit_closing(&self, leaves: &mut watch::Receiver<bool>) {
        tokio::select! {
            biased;
            () = self.runtime.until(Condition::IsClosing) => {}
            () = set(leaves) => {}
        }
        self.close();
        self.runtime.until(Condition::IsClosed).await;
        self.state.lock().session.is_past_grace = true;
        self.wake_scheduler();
        time::sleep(self.pool.shared.options.lease).await;
    }

    /// The last run of a suspect may be on another worker or consumer of this client.
    async fn follow_quarantine(&self) {
        for is_closed in [true, false].into_iter().cycle() {
            self.pool.shared.quarantine.until(is_closed).await;
            self.sync_now();
        }
    }

    /// Returns the tasks that a busy language does not fetch. The lease is safe meanwhile, but only for `max_blocked`.
    pub(super) fn follow_silence(&self, length: Duration, has_unfetched_tasks: bool) {
        let mut state = self.state.lock();
        let blocked_since = &mut state.observations.blocked_since;
        if length < BLOCKED {
            *blocked_since = 0;
        } else if *blocked_since == 0 {
            *blocked_since = self.pool.shared.engine.now().saturating_sub(time::whole_ms(length));
        }
        let is_stalled = length >= UNFETCHED
            && (self.runtime.with(|calls| calls.return_queued()) || has_unfetched_tasks || state.is_stalled);
        if std::mem::replace(&mut state.is_stalled, is_stalled) != is_stalled {
            state.must_sync = true;
            self.wake_scheduler();
        }
        drop(state);
        self.set_stuck(length >= self.options.max_blocked);
    }

    /// Has the scheduler look at the state, after that was changed.
    pub(super) fn wake_scheduler(&self) {
        self.notify_scheduler();
        self.pass_capacity_on_if_absent();
    }

    pub(super) fn notify_scheduler(&self) {
        if !self.has_ended() {
            self.busy.resume();
        }
        self.wake.notify_one();
    }

    pub(super) fn sync_now(&self) {
        self.state.lock().must_sync = true;
        self.wake_scheduler();
    }

    /// To be called when it has got more capacity.
    pub(super) fn sync_unless_idle(&self) {
        if self.crew.sharing.is_some() {
            return self.pass_capacity_on();
        }
        let is_listed_idle = self.state.lock().is_listed_idle;
        if !is_listed_idle {
            self.sync_now();
        }
    }

    pub(super) fn running(&self) -> usize {
        self.state.lock().runs.len()
    }

    /// Begins to close.
    pub(super) fn close(&self) {
        let mut state = self.state.lock();
        if !std::mem::replace(&mut state.is_closing, true) {
            self.runtime.with(|calls| calls.close(self.options.grace));
            state.runs.values().for_each(|run| run.drain(self.options.grace));
        }
        drop(state);
        self.wake_scheduler();
    }

    pub(super) fn is_closing(&self) -> bool {
        self.state.lock().is_closing
    }

    pub(super) fn has_ended(&self) -> bool {
        *self.ended.borrow()
    }
}
